// Package drive steps a script forward and back for the dashboard, and builds the scenes that the
// dashboard shows. It keeps sessions and statements out of the painting and key-handling code.
//
//	key ──▶ Driver.Next, Step, Back ... ──▶ session.Sessions ──▶ cluster
//	                     Driver.Scene   ◀── bounded copies of their state
//
// # Terms
//
//   - An action is one call that changes the state, such as Next, Step or a typed statement.
//     Driver.action records the latest one: the scene before it, against which changes are marked,
//     and its notice.
//   - A caption is the text of consecutive SAY statements, which the screen shows below the
//     results.
//   - A statement group is one caption, or one statement with the EXPECTs that follow it.
//   - A step of the script is what one call of Next runs: one or more groups or, if the script asks
//     for it, a paragraph (its lines up to a blank one). "The latest step" is the latest step of
//     the script, or typed line, that has run a statement. A script can hide statements, with their
//     results and events. Next also runs the step that follows a CLUSTER, SET, INVARIANT or RESET.
//   - The active statement (Driver.active, nil if there is none) is the one that runs event by
//     event. It is also said to be in flight. If it was typed at the prompt, it is said to play,
//     and each of the driver's STEP statements is one of its steps. A standalone statement neither
//     plays nor is in the script.
//   - The clock fires the pending timers after a typed line, and takes the active statement's
//     place.
//   - A timer retry is a timer that fires again although nothing has changed, as when a node
//     repeats an inquiry to a crashed coordinator. The first firing is shown event by event, and
//     the retries run at once.
//   - PLAY is the statement that runs a textbook schedule, such as r1(A) w2(A) c1, whose operations
//     are the steps of the schedule. A schedule stop is the pause before such a step, or at a
//     deadlock.
//   - LOAD runs a workload of many transactions, and shows a chart of it. RUN continues from a
//     breakpoint. AFTER runs a statement later. SCHEDULE analyses a schedule without running it,
//     and CHECK seeks anomalies in the run. DIAGRAM and TIMELINE request those pictures. PAUSE in a
//     script stops automatic playback until a key is pressed.
//   - An answer is a statement's result in a few words, such as "committed @7".
//   - To revisit a typed commit is to go back and run it again as far as its decision. The present
//     is the place that the user has left for that.
//   - The journal lists the statements that the sessions have run. The trace lists the cluster's
//     events, each with a sequence number (Seq), counted from 1.
//   - The focus is what the latest step is about: transactions, keys and nodes. The user can pin a
//     transaction in focus. The subject is the one transaction whose phase every node shows.
//   - A card is the box that shows a node. It is built from the engine's summary of the node, whose
//     Parts are its roles in unfinished transactions, and whose Ranges are the ranges that it
//     leads.
//   - The view is the screen's main content: the nodes' cards (the default), a saga, a Raft group
//     or a timeline.
//   - The picture is the part of the screen below the cards, such as a sequence diagram. The
//     divider is the line below the picture. It shows the first alarm, which is a sentence on a
//     problem or an outcome.
//   - The model of a transaction (package txntrace) holds its events, messages and records. Its
//     account (package why) is what WHY prints: a summary, the steps that led to its state, and the
//     rule.
//   - A transaction is split (txntrace.Split) if it has committed on some nodes only.
//   - An intent is a prepared write. Percolator is a commit protocol in which the lock on one key,
//     the primary, decides the transaction; a reader that meets an expired lock resolves it from
//     the primary.
//   - A service, which WHEN defines, is a session that runs statements by itself when certain keys
//     change.
//   - A victim is a transaction that was aborted to end or to prevent a deadlock.
//   - An inspection is a statement that changes nothing, such as WAL. A notice is a one-line
//     message to the user. A tone (diagram.Tone) selects a colour; Doubt is that of a warning.
//
// # Stepping forward
//
// The driver changes the cluster only by executing statements, so every change is in the sessions'
// journal. (A server's clients run theirs without it.) Step runs a statement event by event, with
// control statements that a user could type:
//
//	AUTO OFF            events no longer run automatically
//	alice: COMMIT       the script's statement, which now waits for STEP
//	STEP, STEP, ...     one per key press, until only background events, such as heartbeats,
//	                    are left
//	AUTO ON
//
// The events and their order are the same as for a statement that runs normally, so stepping does
// not change the trace. Afterwards the control statements are removed from the journal
// (Sessions.Unsteer), so that BACK counts, and SAVE writes, only the original statements.
//
// A statement that the user types, or triggers with a shortcut such as K, runs at once, even in the
// middle of a script statement. After such an intervention the script can no longer fail: an
// expectation that does not hold is shown as a notice.
//
// A line from the dashboard's prompt runs in finer steps, with STEP POINT, which also stops within
// an event, at each point where a node can crash. If the user does not intervene, the driver then
// goes back and runs the statement normally (the rerun), so that its results are those of the REPL.
// Otherwise the control statements stay in the journal, and SAVE writes them. After the line, the
// clock runs its timeouts and elections in the same way. The methods for all this are those of
// Player, which has no state apart from its driver.
//
// # Going back
//
// Before each action the driver pushes an undo entry with the journal position and its own state.
// Going back replays the journal up to that position (Sessions.Return), so no operation needs an
// inverse. Going back by a whole step stops at an entry that starts a step of the script, or a
// typed line. It restores the marks of changes too (back_marks.go).
//
// # Scenes
//
// Scene reads only bounded lists from the engine (Cluster.NodeSummary and the tail of the trace).
// The latest results, called the transcript, are part of the driver's state and give the scene its
// focus. Scene compares the lists with the scene before the last action to mark what has changed.
//
// A sceneBuilder builds one scene, within the size limits of a Room; its field c is the cluster.
// Driver.stepStart is the Seq of the latest step's first event, and Driver.pending has the
// cluster's next events and timers. In a scene, Step describes the latest step, and Words is a text
// for people. A statement's Node is its syntax tree.
package drive
