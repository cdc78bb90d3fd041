package drive

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
)

// To revisit a commit is to go back to before its statement, and to run that statement again, step
// by step, as far as its decision. The place that the user has left is kept as the present:
//
//	BEGIN ── PUT ──┬── COMMIT ── GET ── present ◂─────────────────┐
//	               └── COMMIT, as far as its decision ──┬── its other steps
//	                                                    └── KILL n1 ── another ending
//
// The commit's last step leads back to the present. A statement that changes the cluster drops the
// present instead, and undoing that statement brings it back. An earlier commit can be revisited
// from within a later one, so a present may have a present of its own.

// revisitState is the part of the driver's state that a revisit needs.
type revisitState struct {
	// commit is the latest commit, which may be in flight. Its txn is 0 if there is none.
	commit typedCommit
	// previous is the commit before it, which trackLatestCommit restores if the latest turns out
	// not to count.
	previous typedCommit
	// present is nil unless a commit is being revisited.
	present *Place
	// omitted is the revisited commit's intervention, which this run of it leaves out, or "".
	omitted string
	// numChanges counts the typed changes other than faults, and each typed SAY, ASK and PAUSE. A
	// warning says how many are lost with the present.
	numChanges int
	// followsSpread means that SPREAD has begun the revisit. hasLaterStatements means that the commit
	// was not the last statement before that SPREAD.
	followsSpread, hasLaterStatements bool
}

func (s *state) isRevisiting() bool { return s.revisit.present != nil }

func (s *state) hasTypedCommit() bool { return s.revisit.commit.txn != 0 }

// typedCommit is a typed statement that has sent a commit request.
type typedCommit struct {
	st            lang.Statement
	firstActionID int // of the action that has started st
	txn           uint64
	// intervention is the first statement with which the user changed the cluster during the
	// commit.
	intervention string

	state        txntrace.State // of txn; kept up to date only while st plays
	isAtDecision bool           // the latest step of st has decided txn
}

func (c *typedCommit) isDecided() bool {
	return c.state == txntrace.Committed || c.state == txntrace.Aborted
}

// trackLatestCommit records stmt as the latest commit if it has sent a commit request from trace
// event start on. The first request is the statement's own, and later ones come from the statements
// that it has unblocked. PLAY has many requests of its own, of which the last one counts. An
// autocommit write that waits for a lock does not count: after COMMIT, KILL n1 and a PUT that
// blocks, the user wants to go back into the COMMIT.
func (r *revisitState) trackLatestCommit(c *engine.Cluster, stmt *activeStmt, start uint64) {
	if stmt.is(scriptStmt) || stmt.is(clockStmt) || c.TraceTotal() < start {
		return
	}
	// A write that sends a commit request is an autocommit.
	isWrite := hasTrait(stmt.st.Node, lang.Alters)
	if endsTxn := hasTrait(stmt.st.Node, lang.Ends); !endsTxn && !isWrite && !stmt.isSchedule() {
		return
	}
	requests := []string{view.MsgPrepare, view.MsgOnePhase}
	if isA[lang.CommitPrepared](stmt.st.Node) {
		requests = []string{view.MsgCommit}
	}
	for _, e := range readTraceFrom(c, start) {
		isRequest := e.EventKind() == engine.TraceSend && slices.Contains(requests, e.MessageType())
		isNextInSchedule := stmt.isSchedule() && e.Txn != r.commit.txn
		isNew := r.commit.firstActionID != stmt.firstActionID || isNextInSchedule
		if isRequest && isNew {
			r.previous = r.commit
			r.commit = typedCommit{st: stmt.st, firstActionID: stmt.firstActionID, txn: e.Txn}
			r.commit.intervention = stmt.intervention
		}
		isOwn := r.commit.firstActionID == stmt.firstActionID && e.Txn == r.commit.txn
		if isWrite && isOwn && e.EventKind() == engine.TraceWait {
			r.commit = r.previous
		}
	}
}

// noteChange records a typed statement that changes the cluster. active is the statement in flight,
// or nil.
func (r *revisitState) noteChange(st lang.Statement, active *activeStmt) {
	r.followsSpread = false
	r.hasLaterStatements = false
	if !IsFault(st) {
		r.numChanges++
	}
	if active == nil || active.is(clockStmt) {
		return
	}
	active.intervention = cmp.Or(active.intervention, statementText(st))
	if active.firstActionID == r.commit.firstActionID {
		r.commit.intervention = active.intervention
	}
}

// noteIfNarration counts a typed SAY, ASK or PAUSE, which SAVE would write. One that is typed during
// a revisit is no part of the present.
func (r *revisitState) noteIfNarration(st lang.Statement) {
	if r.present == nil && (isA[lang.Say](st.Node) || isPause(st)) {
		r.numChanges++
	}
}

// numLaterChanges counts the changes that the user had typed after the revisited commit.
func (r *revisitState) numLaterChanges() int {
	return r.latestPresent().revisit.numChanges - r.numChanges
}

// latestPresent returns the place at which the user first went back. There must be a present.
func (r *revisitState) latestPresent() *Place {
	place := r.present
	for place.isRevisiting() {
		place = place.revisit.present
	}
	return place
}

// revisit goes back to the decision of a commit, and returns a note for the user. If it fails,
// nothing has changed.
func (p Player) revisit(commit typedCommit) (note string, err error) {
	// This makes a PLAY show the sequence diagram, which has the decision, and not its timeline.
	p.d.lastMovedBy = byEvent
	return p.revisitAt(commit, func() *Place { return p.findDecision(commit.txn) })
}

// revisitAt goes back to any place in a commit's statement. findStop steps through the statement,
// and returns that place, or nil to give up. Driver.Undo goes to any saved place, earlier or later.
func (p Player) revisitAt(commit typedCommit, findStop func() *Place) (note string, err error) {
	d := p.d
	i := d.undoIndex(commit.firstActionID)
	if i < 0 {
		return "there is no commit to go back into: type one first", nil
	}
	here, results := d.Place(), d.resultQueue
	present, omitted := here, commit.intervention
	// Going back again from the revisited commit's end is still the same revisit.
	if d.isRevisiting() && !p.InFlight() {
		present, omitted = d.revisit.present, d.revisit.omitted
	}
	if err := d.rewindTo(i); err != nil {
		return "", err
	}
	d.revisit.present = present
	d.revisit.omitted = omitted
	// This only starts the statement.
	p.run(typedLine{stmts: []lang.Statement{commit.st}, mayPlay: true, isRevisit: true})
	stop := findStop()
	// The dashboard collects its results from this queue, and must not get the search's.
	d.resultQueue = results
	if stop == nil || d.interrupted.Load() {
		return "", d.Undo(here)
	}
	if omitted != "" {
		note = "the same commit again, without " + omitted
	}
	return note, d.Undo(stop)
}

// onePhaseLogged is the crash point at which a participant has committed on its own.
const onePhaseLogged = "onephase.logged"

// findDecision steps through the statement in flight, and returns the place at which txn is
// decided. If there is none, as when a node crashes first, it returns the last place at which txn
// was committing, or else the start.
func (p Player) findDecision(txn uint64) (stop *Place) {
	d := p.d
	for d.active != nil && !d.interrupted.Load() {
		commit := &d.revisit.commit
		isCurrent := commit.txn == txn
		// With the commit protocol set to none, each node commits alone, and the first stands for
		// the decision.
		if isCurrent && (commit.isDecided() || d.pending.Point == onePhaseLogged) {
			return d.Place()
		}
		isFirstPlace := stop == nil
		if isFirstPlace || (isCurrent && commit.state == txntrace.Committing) {
			stop = d.Place()
		}
		// This skips only retries that change nothing, and so never the decision.
		p.stepSkippingTimerRetries()
	}
	return stop
}

// noteIfCommitDecided updates the state of the commit in flight, if there is one, after a step.
func (p Player) noteIfCommitDecided() {
	d, commit := p.d, &p.d.revisit.commit
	commit.isAtDecision = false
	if p.isCommitInFlight() && !commit.isDecided() {
		// The next scene reuses the model.
		commit.state = d.newSceneBuilder(Room{}).model(commit.txn).Ending.State
		commit.isAtDecision = commit.isDecided()
	}
}

func (p Player) isCommitInFlight() bool {
	return p.d.hasTypedCommit() && p.InFlight() &&
		p.d.active.firstActionID == p.d.revisit.commit.firstActionID
}

// maybeReturnToPresent goes to the present once the revisited commit has ended. If this run has
// omitted an intervention, its ending may differ from the present's, and so stays on the screen
// until the user steps again.
func (p Player) maybeReturnToPresent() {
	d := p.d
	r := &d.revisit
	switch {
	case !d.isRevisiting() || p.InFlight():
	case r.omitted == "":
		p.returnTo(r.present)
	default:
		d.action.notice = "this is the ending without " + r.omitted +
			": a statement goes on from here"
	}
}

// endRevisit goes to the place at which the user first went back, if a commit is being revisited.
func (p Player) endRevisit() {
	if p.d.isRevisiting() {
		p.returnTo(p.d.revisit.latestPresent())
	}
}

// returnTo ends a revisit. It keeps the view, which the user may have switched since.
func (p Player) returnTo(present *Place) {
	d := p.d
	omitted, selectedView := d.revisit.omitted, d.selectedView
	if err := d.Undo(present); err != nil {
		d.action.notice = lang.Escape(err.Error())
	} else if omitted != "" {
		d.action.notice = "back in the run with " + omitted
	}
	d.selectedView = selectedView
}
