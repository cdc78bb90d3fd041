package session

import (
	"cmp"
	"slices"

	"conclave/sql/advisory"
)

// sessionDeadlockVictim returns the statement that has closed a cycle through an advisory lock of session
// scope or a side transaction, such as the draw from a sequence, or nil.
func sessionDeadlockVictim(s *Sessions) *wait {
	if len(s.waiting) < 2 || !s.clients.mayHideDeadlock() {
		return nil
	}
	var blocked []*wait
	for _, w := range s.waiting {
		if ch, is := w.ticket.(*chain); is && !ch.Done() && !ch.isPlacing() && w.client.successor == nil {
			blocked = append(blocked, w)
		}
	}
	isHidden := func(w *wait) bool { return w.ticket.(*chain).awaitsSideTxn || w.client.conn.Advisory.Holders() != nil }
	if !slices.ContainsFunc(blocked, isHidden) {
		return nil
	}
	slices.SortFunc(blocked, func(a, b *wait) int {
		return cmp.Or(a.entry-b.entry, cmp.Compare(a.client.Name, b.client.Name))
	})
	waiters := make([]advisory.Waiter, len(blocked))
	for i, w := range blocked {
		waiters[i] = advisory.Waiter{Locks: &w.client.conn.Advisory, Txn: w.ticket.Txn().ID(),
			Wait: *w.waitsFor(), IsInSideTxn: w.ticket.(*chain).awaitsSideTxn}
	}
	if i := advisory.FindVictim(waiters); i >= 0 {
		return blocked[i]
	}
	return nil
}

// failAsVictim ends the wait of a statement with DEADLOCK.
func (ch *chain) failAsVictim() {
	ch.isVictim = true // the interruption may call Follow at once
	if !ch.ticket.(clusterTicket).Ticket.InterruptWait() {
		ch.isVictim = false
	}
	ch.sessions.settle(ch)
}

// settleAdvisoryLocks passes on the advisory locks that c has given up during a call, before which it had
// numBefore. Each lock has a transaction of its own, whose rollback takes effect only when events run.
func settleAdvisoryLocks(s *Sessions, call *callState, c *client, numBefore int) {
	if call.generation == s.generation && c.conn.Advisory.Len() < numBefore {
		s.settle(nil)
		call.hasAfter = false
	}
}
