// Package screen paints the dashboard from a scene (the cluster's state) and a UI (the view state).
// The output depends only on the arguments, and painting cannot affect the cluster.
//
// The screen has four parts, in this order at every size and in every theme. Each follows the focus
// of the step (package focus):
//
//	        ╔═ n1 ═══ IN DOUBT ╗┌╌ n3 coord. ╌╌ DOWN ┐   1. cards: a table of the nodes
//	   phase║ T4 voted yes     ║┊ T4 on disk: COMMIT ┊      in focus (card_rows.go)
//	versions║ bob=3 uncommitted║┊ memory lost        ┊
//	   locks║ bob held by T4   ║┊                    ┊
//	disk WAL║ ● PREPARED T4    ║┊ ● COMMIT T4 @8     ┊
//	        ╚════╤═════════════╝└╌╌╌╌┬╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┘
//	 T4 alice    ├────── YES ───────▸│                   2. one picture (picture.go)
//	             ║                   ✗ crash
//	 ! T4 is in doubt on n1 ─────── next  RECOVER n3 ──     the divider, with the most severe alarm
//	▸ carol  T5  GET bob → waits for bob: T4 in doubt    3. the last results, and who waits
//	┃ She must wait: either answer could be wrong.       4. the caption
//
// No part covers another. Only the user opens an overlay.
//
// # Layout
//
// Each kind of fact has a level of importance, in one table (importance.go). Each part of the
// cards, the picture and the text claim the heights at which they would show more facts, and
// allocate grants those claims level by level (layout.go). The same function divides a part's rows
// among its entries. An empty card gives its columns to the cards with data (card_widths.go).
// The table keeps the heights of the previous frame unless an important fact needs the rows
// (layout_still.go). A playing statement gets its rows and columns in advance (layout_playing.go).
//
// Rows that the last step changed have ▸ in the margin and the accent style. Colour never carries
// information alone, so the tests read plain text. Whatever does not fit is counted or ends in an
// ellipsis. Captions and expected results are hidden until they have run.
//
// # Terms
//
//   - A step is what one key press has run: a statement, or a part of one. Scene.Step describes the
//     latest. A row or an event is new (Changed) if it belongs to that step, whose first event is
//     Step.From.
//   - The focus (Step.Focus) is the transactions, keys and nodes that the step is about. The
//     selection (UI.Focus) is what the user has chosen with tab or the mouse.
//   - A card is the box of one node, and its lifeline is the node's vertical line in the sequence
//     diagram. Nodes that have no card for lack of room are listed in the strip, one row above the
//     cards.
//   - The subject (Step.Subject) is the one transaction whose phase the cards show, even after it
//     has ended.
//   - The cards form a table. Its parts (phase, versions, locks, WAL, notes) have the same rows on
//     every card. A card lists an entry for all that it could show. An entry has forms: wordings of
//     increasing height. The bottom border counts what gets no row ("+2 keys"), except the entries
//     from addUncounted. A cell in which no entry fits counts them too.
//   - A statement such as LOCKS answers with a table of its own (Step.Tables). Step.Marks are the
//     entries and arrows that it lists. If all fit on the screen, they are marked, and that table
//     is not drawn.
//   - The Raft, saga, LOAD and traffic views are pictures. Each is shown if its field of the scene
//     is not nil. They are about many transactions, so the cards above them do not show the
//     subject. Scene.Groups has the Raft groups, and is nil without replication. The timeline is a
//     picture of concurrent statements, side by side.
//   - A schedule is a textbook's, such as "r1(X) w2(X) c1". The statement PLAY runs it on the
//     cluster.
//   - An account (package why) is the answer to WHY: a summary of why a transaction has ended or is
//     stuck, and numbered sentences, the steps of the account. The user can have them listed in
//     place of the results. An account is routine if it is that of a commit which no fault has
//     affected.
//   - An event is a message, or a note (IsMark) on one lifeline. Its Seq is its position in the
//     engine's trace. Its Labels are alternatives, longest first. A round is a set of events of
//     which a part would mislead: a broadcast, all replies to one, the equal records of several
//     nodes, or a crash and its restart. An event's own Subject is its topic, such as a new leader.
//     Its Effect, such as success, decides its colour.
//   - The fate of a message is to be delivered, lost by the network, or refused because its
//     receiver is down. Its status is its answer, such as YES or NO. A message of no transaction is
//     Raft's.
//   - The diagram keeps or omits whole rounds, by their importance. A remark is a note that decides
//     nothing.
//   - An inquiry is the message with which a participant in doubt asks for the outcome. In a
//     partial commit (txntrace.Split), only some nodes have committed. An alarm is a sentence on a
//     problem or an outcome.
//   - A caption is the narration of a script, from its SAY statements.
//   - A tone is the colour that the scene asks for, and an ink is a style of the theme. A span is
//     text in one ink. A band is an ink with a background colour. Doubt is the colour of a warning,
//     and Speech of a caption.
//   - Names that packages scene and panel export are public API ("released"), and cannot change.
//     The facts (detail.Facts) are what package drive tells the screen beyond them.
//   - Wire is the panel of the messages in flight: the user has selected a message if
//     UI.Focus.Panel is Wire.
//
// A painter paints one frame: p.s is the scene, p.ui the view state, p.st the theme, p.c the
// canvas, and p.at the regions of the layout. Sizes are in terminal cells: w counts columns, and h
// rows. Put, spans.put and spans.draw return the column after their text, and PutRight returns its
// first column. firstFit, longestFit and fitLabel return the first of a text's wordings that fits,
// or else the last, uncut. Sign reads a cell's character.
//
// The input lines, key help, progress bars and overlay scrolling are bubbles components, adapted by
// package widget.
package screen
