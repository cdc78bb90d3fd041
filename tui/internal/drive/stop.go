package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/stop"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// A stop is where the active statement has paused: between two of the engine's events or, for a
// typed statement, at a crash point within one. An engine event is the handling of a message, a
// sync or a timer, and adds several events to the trace. A crash point is a named place in it at
// which KILL can crash the node.
//
// This file says what has happened at a stop. Within an event, d.pending.IsMidEvent is set, and
// d.pending has the node and the crash point. If the user restarts that node, the engine is still
// within the event, but the node is not, and d.pending.Node is "". d.revisit.commit follows the
// latest typed commit, whether or not it is revisited.

// The crash points at which the decision of a commit protocol has just become durable.
const (
	decisionLogged  = "decision.logged"  // on the coordinator, even if a range has the decision
	decisionApplied = "decision.applied" // on the node with the transaction record or primary key
)

// These sentences follow the name of a node.
const (
	// Users' tapes, which script the dashboard, wait for the words of atCommitPoint.
	atCommitPoint   = " is at the commit point: "
	atAbortDecision = " has decided to abort: the decision is durable, and not yet sent"
)

// hasJustDecided reports whether the typed commit in flight has reached outcome since the stop
// before.
func (d *Driver) hasJustDecided(outcome txntrace.State) bool {
	commit := &d.revisit.commit
	return Player{d}.isCommitInFlight() && commit.isAtDecision && commit.state == outcome
}

// isAtCommitPoint reports whether the decision to commit is durable, and no other node knows it
// yet.
func (d *Driver) isAtCommitPoint() bool {
	isAtDecisionPoint := d.pending.Point == decisionLogged || d.pending.Point == decisionApplied
	return isAtDecisionPoint && d.hasJustDecided(txntrace.Committed)
}

// addStop adds the sentence of describeStop to a scene.
func (b *sceneBuilder) addStop(s *scene.Scene) {
	if wordings := b.describeStop(); len(wordings) > 0 {
		facts := &s.Step.Facts
		facts.Stop = wordings[0]
		facts.ShorterStops = wordings[1:]
	}
}

// describeStop returns the wordings, longest first, of a sentence on what has just happened in the
// active statement or at a breakpoint. It returns nil if there is neither.
func (b *sceneBuilder) describeStop() []string {
	d := b.driver
	if d.active == nil {
		return b.describeBreakpoint()
	}
	at := stop.Stop{
		Events: b.traceFrom(d.eventStart), IsMidEvent: d.pending.Node != "", Point: d.pending.Point,
		Names: d.namer(), Model: func(txn uint64) *txntrace.Txn { return b.model(txn).Txn },
	}
	hasAborted := d.hasJustDecided(txntrace.Aborted)
	hasCrashedHere := at.IsMidEvent && !slices.Contains(b.c.LiveNodes(), d.pending.Node)
	switch {
	case hasCrashedHere:
		// Describe the crash, and not the decision before it.
	case d.isAtCommitPoint():
		return b.describeCommitPoint(d.pending.Node, d.pending.Point, d.revisit.commit.txn)
	case hasAborted && d.pending.Point == decisionLogged:
		return []string{d.pending.Node + atAbortDecision}
	case hasAborted:
		return []string{"the decision is to abort: " + lang.Escape(at.Sentence())}
	}
	return []string{lang.Escape(at.Sentence())}
}

// describeCommitPoint returns the wordings of the sentence for a node at the commit point. A
// replicated decision has been sent already, but only to the replicas of its own range. Their nodes
// may lead the other ranges, which still do not know it.
func (b *sceneBuilder) describeCommitPoint(node, point string, txn uint64) []string {
	opening := node + atCommitPoint
	t := b.model(txn)
	decision := t.CommitPoint()
	if point == decisionLogged && decision != nil && decision.By.Range != "" {
		return describeLearnedCommit(node, decision, t.Protocol)
	}
	if b.c.Replicas() == 1 || decision == nil || !decision.IsEntry() {
		return []string{opening + "the decision is durable, and not yet sent"}
	}
	majority := "on a majority of " + decision.Range
	var uninformed []string
	for _, p := range t.Ending.Uninformed {
		if p.Range != decision.Range {
			uninformed = append(uninformed, p.Range)
		}
	}
	if len(uninformed) == 0 {
		return []string{opening + "the decision is " + majority}
	}
	untold := phrase.Who(uninformed, "has", "have") + " not been told"
	return []string{
		opening + "the decision is " + majority + ", and " + untold,
		opening + "decided " + majority + "; " + untold,
		opening + majority + "; " + untold,
		opening + majority + "; the others are not told",
	}
}

// describeLearnedCommit returns the wordings for a coordinator that does not log the decision itself, and has just
// heard that a range has: the primary under Percolator, or else the range with the transaction record.
func describeLearnedCommit(coordinator string, decision *txntrace.Record, p protocol.ID) []string {
	place := "a majority of " + decision.Range
	switch {
	case p == protocol.Percolator && decision.IsEntry():
		place += ", the primary"
	case p == protocol.Percolator:
		place = "the primary, " + decision.Node
	}
	passed := "the commit point was on " + place
	return []string{
		passed + "; " + coordinator + " has learned that, and not yet announced it",
		passed + "; " + coordinator + " now knows",
		passed,
	}
}

// describeBreakpoint returns the wordings of the sentence for a breakpoint, or for the crash point at which the
// STEP POINT of a saved run has stopped. It returns nil if a caption explains it, or the user has caused other
// events since.
func (b *sceneBuilder) describeBreakpoint() []string {
	if b.hasCaption() || len(b.trace) == 0 {
		return nil
	}
	at, _ := b.c.PausedAt()
	if !b.driver.atBreakpoint() {
		if !b.driver.script.isSaved() || !b.c.Tooling().AtStop() {
			return nil
		}
		pending := b.c.Tooling().Pending()
		at = engine.BreakpointView{Node: pending.Node, Point: pending.Point, Txn: b.trace[len(b.trace)-1].Txn}
	}
	state := b.model(at.Txn).Ending.State
	switch {
	case b.trace[len(b.trace)-1].Event != at.Point:
		return nil
	case at.Point == decisionLogged && state == txntrace.Committed:
		return b.describeCommitPoint(at.Node, at.Point, at.Txn)
	case at.Point == decisionLogged && state == txntrace.Aborted:
		return []string{at.Node + atAbortDecision}
	}
	here := stop.Stop{
		Events:     stop.SinceLastInput(b.trace),
		IsMidEvent: true,
		Point:      at.Point,
		Names:      b.driver.namer(),
		Model:      func(txn uint64) *txntrace.Txn { return b.model(txn).Txn },
	}
	return []string{lang.Escape(here.Sentence())}
}

// Status tells the dashboard where playback is, and which keys apply.
func (p Player) Status() (s Status) {
	d := p.d
	s.CanGoBack = d.sess.Tooling().CanReturn()
	s.HasCommit = d.hasTypedCommit()
	s.IsRevisit = d.isRevisiting()
	if s.IsRevisit {
		s.PrecedesOthers = d.revisit.hasLaterStatements
		// A change drops the present, and with it the statements that were typed after the
		// revisited commit.
		if later := d.revisit.numLaterChanges(); later > 0 {
			s.Warning = "a change here undoes " + phrase.Count(later, "later statement")
		}
	}
	// isAtScheduleStop holds only while PLAY itself is the active statement. But a PLAY that a
	// fault has left waiting goes on during a later line from the prompt, such as RECOVER, or
	// during the clock.
	isBetweenResumedSteps := d.active.isPromptLineOrClock() && isBetweenScheduleSteps(d.sess)
	s.IsBetweenSteps = d.isAtScheduleStop() || isBetweenResumedSteps
	s.IsInSchedule = d.active.isSchedule()
	// A PLAY that has just ended can be re-entered.
	s.FollowsSchedule = d.active == nil && p.Schedule().CanGoBack()
	switch {
	case d.active.isPromptLineOrClock():
		s.IsClockRunning = p.isClockRunning()
		s.Voters = votersOf(d.sess.Cluster())
		s.IsMidEvent = d.pending.IsMidEvent
		s.Node = d.pending.Node
		if timer, ok := d.pending.countdown(); ok {
			s.IsCountdown = true
			// The period lasts from when the timer was last set until it fires.
			period := d.pending.rounds[timer.TimerID]
			s.Started, s.Deadline = period.started, period.deadline
		}
		s.IsCommitPoint = d.isAtCommitPoint()
		// A sentence needs no room for the scene's lists.
		s.Note = d.newSceneBuilder(Room{}).describeStop()[0]
	case !d.Ended():
		// A script has statements left, and they decide when time passes.
	case p.clockHasWork():
		s.NeedsTime = true
	case d.runsEventsAutomatically():
		// A user who has stopped time, with AUTO OFF or a breakpoint, needs no explanation.
		s.Note = p.whyStopped()
	}
	return s
}

// votersOf returns the nodes that are about to receive a commit request, and that VOTE NO has not
// yet told to refuse it.
func votersOf(c *engine.Cluster) (nodes []string) {
	for _, m := range c.Messages() {
		isRequest := m.Kind == view.MsgPrepare || m.Kind == view.MsgOnePhase
		if isRequest && !c.Tooling().HasNoVote(m.To) {
			nodes = append(nodes, m.To)
		}
	}
	return nodes
}

// whyStopped explains why the clock has nothing to do, or returns "" if that needs no explanation.
func (p Player) whyStopped() string {
	d := p.d
	if r := d.sess.Look(lang.AfterList{}); r.Rows != nil && len(r.Rows.Rows) > 0 {
		return "AFTER has scheduled " + phrase.Count(len(r.Rows.Rows), "statement") +
			": ADVANCE or LOAD lets the time pass"
	}
	switch {
	case !d.clock.hasSettled:
		// The clock has not run to its end since the last change.
		return ""
	case len(d.clock.exhaustedTimers) > 0:
		// The clock has given up on these timers, whose retries were all in vain.
		return p.describeBlocked() + "time has stopped: " + d.clock.exhaustedTimers[0].Node +
			" would only retry, and get no answer"
	}
	return "time has stopped: " + p.describeElections() + "nothing more can change"
}

// describeBlocked names the first transaction that is in doubt and cannot learn its outcome,
// followed by ", and ". Users' tapes, which script the dashboard, wait for these words, so they
// must stay.
func (p Player) describeBlocked() string {
	for _, doubt := range p.d.sess.Cluster().InDoubt() {
		// A participant is blocked if no node that has answered knows the outcome.
		hasAskedInVain := doubt.Stage == view.StageBlocked
		reachesCoordinator := doubt.Reachable
		if !reachesCoordinator || hasAskedInVain {
			return sanitize(p.d.namer().Short(doubt.Txn)) + " is blocked, and "
		}
	}
	return ""
}

// describeElections names the leaders that were elected while the clock ran, followed by ", and ".
func (p Player) describeElections() string {
	var elected []string
	groupsAtClockStart := p.d.clock.groups
	for _, g := range p.d.sess.Cluster().Groups() {
		isOlder := func(old engine.GroupView) bool {
			return old.Range == g.Range && old.Term < g.Term
		}
		hasLeader := g.Serves
		if hasLeader && slices.ContainsFunc(groupsAtClockStart, isOlder) {
			elected = append(elected, g.Leader+" now leads "+g.Range)
		}
	}
	if elected == nil {
		return ""
	}
	return strings.Join(elected, ", ") + ", and "
}
