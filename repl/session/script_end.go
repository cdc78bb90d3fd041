package session

import (
	"cmp"
	"fmt"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/session/internal/admin"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// Ending is what End reports.
type Ending struct {
	Results  []Result // of waiting statements that have finished
	Notes    []string // "T5 of alice was still open: it is rolled back"
	Failures []Failure
}

// End closes the run: at the end of input, at QUIT, or after a failure. Unmatched errors and unfinished
// work become failures, and open transactions are rolled back. Ending.Failures holds only new failures,
// and none if the script had already halted.
func (s *Sessions) End() Ending {
	var e Ending
	known := len(s.script.failures)
	s.runningEntry = -1
	if s.external != nil {
		e.Results = s.external.waits.awaitAtEnd()
	}
	if !s.script.halted {
		s.closeErrors(s.clients.all...)
		if s.tracksFailures() {
			s.addFailures(append(s.unfinishedWork(), s.unexpectedWaits()...)...)
		} else {
			for _, f := range unfiredCrashPoints(&s.admin) {
				e.Notes = append(e.Notes, f.Message) // at the prompt it is only a note
			}
		}
	}
	e.Failures = s.script.failures[known:]
	e.Notes = append(e.Notes, s.play.stop()...)
	e.Notes = append(e.Notes, s.endBackground()...)
	e.Notes = append(e.Notes, s.inspector().UndecidedNotes()...)

	// Cancel waiters first: if the lock holders were rolled back first, the waiters would run.
	for _, w := range s.clients.cancelOrder(blockers(s.cluster)) {
		e.Notes = append(e.Notes, s.cancelAtEnd(w.client, w))
	}
	for _, w := range s.takeResumed() {
		e.Results = append(e.Results, w.result)
	}
	for _, c := range s.clients.all {
		if note := s.rollbackAtEnd(c); note != "" {
			e.Notes = append(e.Notes, note)
		}
	}
	e.Notes = append(e.Notes, s.closeCoordinator()...)
	if s.external != nil {
		s.external.Close()
	}
	s.closeDirAtEnd()
	s.quit = true
	return e
}

// cancelOrder returns all blocked statements, each waiter before the transaction it waits for (a
// topological order of the wait-for graph). Ties and cycles are resolved in session order.
func (cs *clientSet) cancelOrder(holderOf func(*wait) string) (order []*wait) {
	var remaining []*wait
	index := map[string]int{}   // of each transaction in remaining
	waiters := map[string]int{} // how many statements wait for each transaction
	for _, c := range cs.all {
		for _, w := range c.waits {
			index[w.result.Txn] = len(remaining)
			remaining = append(remaining, w)
			if holder := holderOf(w); holder != "" {
				waiters[holder]++
			}
		}
	}
	// take appends remaining[i] to the order. It then takes the statement of the transaction that
	// this one waited for, if that has no other waiter and its index is below scanned.
	take := func(i, scanned int) {
		for remaining[i] != nil {
			order = append(order, remaining[i])
			holder := holderOf(remaining[i])
			remaining[i] = nil
			if holder == "" {
				return
			}
			waiters[holder]--
			if at, waits := index[holder]; waits && waiters[holder] == 0 && at < scanned {
				i = at
			}
		}
	}
	for i, w := range remaining {
		if w != nil && waiters[w.result.Txn] == 0 {
			take(i, i)
		}
	}
	for i := range remaining {
		take(i, len(remaining))
	}
	return order
}

// holder returns the name of the other transaction that the statement waits for, or "".
func (w *wait) holder() string {
	if on := w.waitsFor().Txn; on != 0 && phrase.Txn(on) != w.result.Txn {
		return phrase.Txn(on)
	}
	return ""
}

// cancelAtEnd cancels a blocked statement, and returns a note on its fate.
func (s *Sessions) cancelAtEnd(c *client, w *wait) string {
	what := fmt.Sprintf("%s of %s was still waiting", w.result.Statement, phrase.Session(c.Name))
	if id := w.result.Txn; id != "" {
		what += " in " + id
	}
	wasUndecided := awaitsOtherNodesToDecide(s.cluster, w.result.Txn)
	// Cancel the statement, and run the events that this causes.
	err := w.ticket.Cancel()
	s.settle(nil)
	switch {
	case w.isAdmin():
		s.waiting.remove(w)
		return what
	case err == nil:
		s.waiting.remove(w)
		c.clearTxn()
		if remaining := s.admin.RemainingWrites(&w.result, false); remaining != "" {
			return what + ": it is rolled back, but " + remaining
		}
		return what + ": it is rolled back"
	case errs.From(err).Code == errcode.OutcomeUnknown:
		s.waiting.remove(w)
		c.clearTxn()
		return what + ": its outcome is unknown"
	}
	if committed := takePartialCommit(s, w); committed != "" {
		return what + ": " + committed + " had already committed, and the rest is rolled back"
	}
	if wasUndecided {
		return what + ": it was too late to roll it back"
	}
	return what + ": it was already decided"
}

// awaitsOtherNodesToDecide reports whether the coordinator of txn has no decision, but may no longer abort.
func awaitsOtherNodesToDecide(cluster *engine.Cluster, txn string) bool {
	if cluster == nil {
		return false
	}
	id, _ := phrase.ParseTxn(txn)
	progress, _ := cluster.CommitProgress(id)
	return progress.Phase == view.PhasePrecommitting || progress.Phase == view.PhaseAwaitingAnchor
}

// rollbackAtEnd rolls back a session's open transaction. It returns a note, unless the transaction
// had already failed.
func (s *Sessions) rollbackAtEnd(c *client) string {
	if c.Txn == nil || len(c.waits) > 0 {
		return ""
	}
	id, failed := c.TxnName(), c.conn.HasFailed()
	s.rollBackQuietly(c)
	c.clearTxn()
	if failed {
		return ""
	}
	return phrase.TxnOf(id, c.Name) + " was still open: it is rolled back"
}

// blockers returns a function that names the transaction blocking a statement: the lock holder or,
// for a shared request, the exclusive request queued ahead of it.
func blockers(cluster *engine.Cluster) func(*wait) string {
	ahead := map[string]string{}
	if cluster != nil {
		for _, v := range cluster.Waits() {
			ahead[phrase.Txn(v.Txn)] = phrase.Txn(v.Behind)
		}
	}
	return func(w *wait) string { return cmp.Or(ahead[w.result.Txn], w.holder()) }
}

// unfiredCrashPoints returns a failure for each armed crash point that has not been hit.
func unfiredCrashPoints(a *admin.Admin) (list []Failure) {
	for _, m := range a.Unreached() {
		list = append(list, Failure{
			File: m.Place.File, Line: m.Place.Line, Code: errcode.Expectation, Message: m.Message,
		})
	}
	return list
}
