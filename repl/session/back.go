package session

import (
	"cmp"
	"fmt"
	"maps"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/util/text/phrase"
)

// The journal is the list of the statements run so far. Runs are deterministic, so BACK undoes
// statements by replaying the journal without them. An error is open while an EXPECT may still
// match it, and becomes a failure of the script otherwise.

// handleBack replays the journal up to the first undone statement, on a new cluster or from a
// snapshot (snapshots.go). If it is interrupted, nothing changes.
func handleBack(s *Sessions, call *callState, st lang.Back) *Error {
	if err := s.journal.CheckKept(s.settings.Journal, "cannot go back"); err != nil {
		return err
	}
	first, n := s.journal.FindUndo(st, call.Place.File)
	switch {
	case first < 0 && st.Commit:
		return errs.New(errcode.Limit, "there is no COMMIT to go back to.").
			Advise("To undo an autocommit statement, use BACK without COMMIT.")
	case first < 0:
		return errs.New(errcode.Limit, "BACK %s goes too far: the run has %s to undo.", st.N,
			phrase.Count(n, "statement"))
	}
	first, err := s.undoPoint(first)
	if err != nil {
		return err
	}
	undone := s.journal.Entry(first)
	// If an undone error halts the script, BACK does not take place, and the state must stay as it
	// is. Restoring a snapshot would overwrite that state, so the snapshots are dropped first.
	stillOpen, failures := s.clients.splitOpenErrors(first)
	if len(failures) > 0 {
		s.snapshots = snapshots{}
	}
	log := s.journal.Before(first)
	// After SPREAD, a user goes back to the commit in order to run it again on the new ranges.
	if !st.Commit {
		log.Spread = s.journal.SpreadBefore(first)
	}
	rebuilt, err := s.rebuild(log)
	if err != nil {
		return err
	}
	takesPlace := s.addFailures(failures...)
	if takesPlace {
		s.replaceState(rebuilt)
	}
	for _, c := range s.clients.all {
		c.openErrors = stillOpen[c.Name]
	}
	if !takesPlace {
		call.silent = true
		return nil
	}
	what := undone.Text()
	if n > 1 {
		what = fmt.Sprintf("%s, starting with %s", phrase.Count(n, "statement"), what)
	}
	call.Tell("undone: "+what, s.journal.DescribeNextUndo(s.setupEntries()))
	return nil
}

// replayFromStart returns new sessions that have run exactly the statements of log. It starts from
// a new cluster, whereas rebuild uses a memory snapshot if it can.
func (s *Sessions) replayFromStart(log journal.Journal) (*Sessions, *Error) {
	rebuilt, err := newSessions(s.config.forReplay())
	if err != nil {
		return nil, errs.From(err)
	}
	base := log.Base
	if log.Spread != nil { // it may change the first cluster
		base = cmp.Or(base, new(rebuilt.declared()))
		rebuilt.journal = log
		rebuilt.runningEntry = -1
	}
	if err := rebuilt.startFrom(base); err != nil {
		return nil, errs.From(err)
	}
	return rebuilt, rebuilt.replayAfter(snapshot{}, log, s)
}

// replayAfter replays the entries of log that follow a memory snapshot, and takes further snapshots
// as it goes. A replay skips most read-only statements, which leaves their sessions with an
// outdated last result. Each snapshot records these sessions. An interrupt of caller ends it.
func (s *Sessions) replayAfter(from snapshot, log journal.Journal, caller *Sessions) *Error {
	defer caller.interrupt.forwardTo(&s.interrupt)()
	s.journal, s.replaying = log, true
	isLast, outdated := log.LastPerSession(from.entries), map[string]bool{}
	maps.Copy(outdated, from.outdatedSessions)
	emit := func(*Result) {}
	if observe := caller.observeReplay; observe != nil {
		emit = func(r *Result) { observe(s, r) }
	}
	for i := from.entries; i < log.Len() && !caller.cancelled(); i++ {
		traits := log.Traits(i)
		s.replayEntry(i, isLast[i], emit)
		switch {
		// The entry belongs to no session, or leaves its session's last result in place.
		case traits.Has(journal.Steered | journal.KeepsLast):
		case traits.Has(journal.NewCluster):
			clear(outdated)
		// replayEntry has skipped it.
		case traits.Has(journal.ReadOnly) && !isLast[i]:
			outdated[log.Session(i)] = true
		case len(outdated) > 0:
			delete(outdated, log.Session(i))
		}
		if s.snapshots.isDue(i+1, &log, s.eventsSinceSnapshot()) {
			s.snapshots.take(s, i+1, outdated)
		}
	}
	s.replaying = false
	caller.numReplayedEvents += s.eventsOfRun() - from.events
	if caller.cancelled() {
		return errs.New(errcode.Unavailable, "interrupted: nothing is undone.")
	}
	return nil
}

// replayEntry replays entry i. A read-only statement runs only if its result is the last of its
// session. A statement that touches files never runs: its recorded result is used.
func (s *Sessions) replayEntry(i int, last bool, emit func(*Result)) {
	traits := s.journal.Traits(i)
	e := s.journal.Entry(i)
	s.runningEntry, s.interrupt.stopPoll = i, e.FirstPoll
	s.format = e.Statement.Format
	defer s.clients.restoreMissing(e.Missing)
	switch {
	// A user interface ran this AUTO, STEP or RUN. StopAt repeats the user's interruptions.
	case traits.Has(journal.Steered):
		s.cluster.StopAt(e.EventStops()...)
		s.steer(e.Statement.Node, emit)
		return
	case traits.Has(journal.External):
		c, _ := s.clients.resolve(e.Original().Session)
		if e.Result != nil {
			c.last, c.lastEntry = e.Result, i
		}
		return
	case traits.Has(journal.Expect):
		c, _ := s.clients.resolve(e.Original().Session)
		if expect, isExpect := e.Statement.Node.(lang.Expect); isExpect {
			c.expectWaits(expect)
		}
		return
	// A CHECK returns a pending violation, which must not be returned again.
	case len(s.violations.pending) > 0 && isCheck(e.Statement.Node):
	// The statement is skipped, but it may have been the first use of its session.
	case traits.Has(journal.ReadOnly) && !traits.Has(journal.KeepsLast) && !last &&
		// In the postgres dialect, even a failed EXPLAIN or a syntax error fails the transaction.
		(s.settings.Dialect != settings.Postgres || !isSQL(e.Statement.Node)):
		s.clients.resolve(e.Original().Session)
		return
	}
	if s.cluster != nil {
		s.cluster.StopAt(e.EventStops()...)
	}
	s.run(e.Original(), e.At, emit)
}

// replaceState takes over the state of rebuilt.
func (s *Sessions) replaceState(rebuilt *Sessions) {
	s.state, s.snapshots = rebuilt.state, rebuilt.snapshots
	s.runningEntry = -1
	s.stateReplaced()
}

// splitOpenErrors divides the open errors for a BACK to entry cut. Those of earlier entries stay
// open. The others become failures, because no EXPECT can match them once they are undone; one
// without canFailScript is only dropped. The results are copies, which no snapshot covers.
func (cs *clientSet) splitOpenErrors(cut int) (stillOpen map[string][]Failure, failures []Failure) {
	stillOpen = map[string][]Failure{}
	for _, c := range cs.all {
		for _, f := range c.openErrors {
			if f.entry < cut {
				stillOpen[c.Name] = append(stillOpen[c.Name], f)
			} else if f.canFailScript {
				failures = append(failures, f)
			}
		}
	}
	return stillOpen, inOrder(failures)
}
