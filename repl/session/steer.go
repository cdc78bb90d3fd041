package session

import (
	"slices"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
)

// This file is the API for a user interface such as the dashboard, which steps the cluster and
// moves back and forth in a run. The journal is the list of the statements run so far; replaying it
// rebuilds the cluster.

// Mark is a point in a run that Return can restore: the journal up to there, and the state of the
// script's failures.
type Mark struct {
	journal journal.Journal
	clients []clientMark
	script  script
}

// clientMark is a session's last result and open errors. A replay cannot recover them, because BACK
// has a result but is not journaled.
type clientMark struct {
	name      string
	last      *Result
	lastEntry int
	open      []Failure
}

// SnapshotIfReplayIsCostly takes a snapshot if a Return to the current point would replay many events. It does
// nothing before ExpectBack.
func (t Tooling) SnapshotIfReplayIsCostly() {
	s := t.sessions
	s.maybeSnapshotAfterEvents(s.snapshots.eventGap(&s.journal))
}

// Mark returns the current point. Its cost does not depend on the length of the run, except that after
// ExpectBack it takes a snapshot if a Return to this point would replay many events.
func (s *Sessions) Mark() Mark {
	s.Tooling().SnapshotIfReplayIsCostly()
	m := Mark{journal: s.journal.Prefix(s.journal.Len()), script: s.script}
	m.script.failures = slices.Clip(m.script.failures)
	m.script.passed = slices.Clip(m.script.passed)
	for _, c := range s.clients.all {
		last := c.shareLast()
		// A resumed result is stored in its wait, which restoring a memory snapshot may overwrite.
		if last != nil && last.Resumed {
			last = new(*last)
		}
		m.clients = append(m.clients, clientMark{c.Name, last, c.lastEntry, slices.Clone(c.openErrors)})
	}
	return m
}

// Return restores a marked point by replaying its journal, whatever BACK, RESET or Return has done
// since. If it is interrupted it fails and changes nothing.
func (s *Sessions) Return(m Mark) error {
	s.interrupt.setRunning(true)
	defer s.interrupt.setRunning(false)
	if s.dir != nil {
		return s.dir.refusal(lang.Back{})
	}
	if m.journal.Dropped {
		return errs.New(errcode.Limit, "cannot go back: the journal was dropped (SET journal).")
	}
	rebuilt, err := s.rebuild(m.journal)
	if err != nil {
		return err
	}
	s.replaceState(rebuilt)
	s.script = m.script
	for _, saved := range m.clients {
		if c := s.clients.find(saved.name); c != nil {
			c.last, c.lastEntry, c.openErrors = saved.last, saved.lastEntry, slices.Clone(saved.open)
		}
	}
	return nil
}

// EntriesKept returns how many of the journal entries at m have not been undone since. It differs
// from Entered after a BACK that has created its session, which adds an entry (recordSession).
func (t Tooling) EntriesKept(m Mark) int {
	n := min(t.sessions.journal.Len(), m.journal.Len())
	for n > 0 && t.sessions.journal.ID(n-1) != m.journal.ID(n-1) {
		n--
	}
	return n
}

// ObservePlayback sets the function that reports whether a dashboard runs a statement event by
// event. WHY then blames the pause for a wait, and not AUTO OFF.
func (t Tooling) ObservePlayback(isPlaying func() bool) { t.sessions.isPlayingBack = isPlaying }

// ReplayedEvents returns the number of events that BACK and Return have run again.
func (t Tooling) ReplayedEvents() uint64 { return t.sessions.numReplayedEvents }

// DropSnapshots makes the next BACK or Return replay the run from its start, and undoes ExpectBack.
func (t Tooling) DropSnapshots() {
	t.sessions.snapshots = snapshots{}
	t.sessions.expectsBack = false
}

// CanReturn reports whether Return and BACK are available.
func (t Tooling) CanReturn() bool {
	s := t.sessions
	return s.dir == nil && !s.journal.Dropped && s.enlisted.checkReplay() == nil
}

// Control runs AUTO, STEP or RUN on behalf of a user interface rather than a session. The statement
// is no session's last result, does not affect open errors, and is not counted by BACK. Control
// emits the results of the statements that finish meanwhile.
func (s *Sessions) Control(st lang.Stmt, emit func(*Result)) {
	s.interrupt.setRunning(true)
	defer s.interrupt.setRunning(false)
	s.maybeSnapshot()
	// A dashboard returns to the start of each statement that it plays.
	s.maybeSnapshotAfterEvents(costlyEvents)
	s.steer(st, emit)
}

// steer is the part of Control that a replay repeats.
func (s *Sessions) steer(st lang.Stmt, emit func(*Result)) {
	call := &callState{client: &client{}, emit: emit, before: s.counters(), generation: s.generation}
	call.Result = Result{Stmt: st, Names: s.names(), Status: OK}
	call.IsSteered = true
	e := journal.Entry{Statement: lang.Statement{Node: st}, At: Place{File: "-"}, Steered: true}
	call.entry, _ = s.record(&e, s.canonical(st), call.client)
	s.runningEntry, s.startCounters, s.interrupted = call.entry, call.before, false
	s.interrupt.polls = 0
	_ = s.perform(call, st) // AUTO, STEP and RUN cannot fail
	s.finishBackground(call)
	defer s.returnViolationAfterStep()
	if !s.play.isWatching() {
		s.deliverResumed(emit)
		return
	}
	results := newResultBuffer(&s.play, emit)
	s.deliverResumed(results.add)
	player{s, emit}.continueAfter(st, results)
}

// Look runs an inspection statement on behalf of a user interface. It is not journaled.
func (s *Sessions) Look(st lang.Stmt) Result {
	call := &callState{client: &client{Name: "-"}, entry: -1,
		before: s.counters(), generation: s.generation}
	call.Result = Result{File: "-", Statement: s.canonical(st), Stmt: st, Names: s.names(), Status: OK, Time: -1}
	call.finish(s, s.perform(call, st))
	return call.Result
}

// Done journals a statement whose events have already been run through Control, such as a RUN up to
// the next breakpoint, and emits an OK result for it.
func (s *Sessions) Done(st lang.Statement, at Place, emit func(*Result)) {
	st.Bind(s.names())
	c, _ := s.clients.resolve(st.Session)
	if !s.closeErrors(c) {
		return
	}
	if at.Line == 0 {
		at.Line = st.Pos.Line
	}
	r := Result{
		File: at.File, Line: at.Line, Session: c.Name, Txn: c.TxnName(), Statement: st.Canonical(),
		Status: OK, Stmt: st.Node, Names: s.names(), Time: time.Duration(s.store.Now()),
	}
	entry, _ := s.record(&journal.Entry{Statement: st, At: at}, r.Statement, c)
	s.deliver(c, &r, entry, emit)
}

// Unsteer removes from the journal the entries that Control has added since m. Call it only if the
// other statements since m ended as they would have without steering. A statement that was shown
// event by event then looks as if it had run normally.
func (s *Sessions) Unsteer(m Mark) {
	from := m.journal.Len()
	if s.journal.Dropped || s.journal.Base != m.journal.Base || s.journal.Len() < from {
		return // the journal has been dropped or replaced since m
	}
	moved := make([]int, s.journal.Len()-from) // the new index of each entry, or -1 if it is removed
	kept := s.journal.Prefix(from)
	for i := range moved {
		moved[i] = -1
		if e := s.journal.Entry(from + i); !e.Steered {
			moved[i] = kept.Len()
			kept.Append(&e, lang.CanonicalFor(e.Statement.Node, e.Names))
		}
	}
	s.journal = kept
	for _, c := range s.clients.all {
		s.refreshWaiting(c)
	}
	s.renumberEntries(func(entry int) int {
		if entry >= from && entry < from+len(moved) {
			return moved[entry-from]
		}
		return entry
	})
}

// refreshWaiting updates a session's last result, which may still say that it waits for STEP, with
// what the statement waits for now.
func (s *Sessions) refreshWaiting(c *client) {
	w := c.waiting()
	if w == nil || c.last == nil || c.last.Status != Waiting || c.lastEntry != w.entry {
		return
	}
	last := *c.last
	last.WaitsFor = w.waitsFor()
	last.Told = nil
	s.trackAutocommit(c, &last, w.ticket) // it may be blocked in a later attempt
	w.result.WaitsFor, w.result.Txn = last.WaitsFor, last.Txn
	c.last = &last
}
