package session

import (
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// lease keeps the transaction of a disconnected client open until its keepalive expires.
type lease struct {
	client *client // the client at the time of the disconnect
	until  int64   // virtual time of expiry
}

type leases []lease

func (l *leases) add(c *client, now int64, keepalive time.Duration) {
	*l = append(*l, lease{c, now + int64(keepalive)})
}

// handleKillClient disconnects a session, or crashes a service.
func handleKillClient(s *Sessions, call *callState, st lang.KillClient) *Error {
	c := s.clients.find(st.Session)
	if c == nil {
		return errs.New(errcode.NoSuchNode, "there is no node or session %s.", st.Session).
			Advise("Nodes: %s. Sessions: %s.", stmt.NodeList(s.store.NodeNames(), s.names()), s.clients.describe())
	}
	switch isService, err := s.jobs.KillService(c.Name); {
	case err != nil:
		return err
	case isService:
		call.Tell(c.Name + " is stopped")
	default:
		call.Tell(phrase.Session(c.Name) + " has disconnected")
	}
	numAdvisoryLocks := c.conn.Advisory.Len()
	s.disconnect(call, c)
	s.setAlarm()
	settleAdvisoryLocks(s, call, c, numAdvisoryLocks)
	return nil
}

// disconnect moves a session's transaction and waiting statements to an orphaned copy of its
// client. They continue there, and their results are discarded.
func (s *Sessions) disconnect(call *callState, c *client) {
	orphan := &client{waits: c.waits, successor: c}
	orphan.conn.SetFailed(c.conn.HasFailed())
	orphan.Name, orphan.Home, orphan.Txn = c.Name, c.Home, c.Txn
	if c.Saga != nil && c.Saga.Mine {
		name := lang.Quote(c.Saga.Name)
		call.Tell(fmt.Sprintf("saga %s is unchanged: SAGA %s resumes it", name, name))
		call.Tell(s.jobs.DescribeDeadline(c.Saga.Name)...)
	}
	s.jobs.Disconnect(&c.Client, &orphan.Client)
	c.clearTxn()
	c.waits, c.Saga = nil, nil
	c.conn.Reset()
	endSent := false // COMMIT or PREPARE has been submitted
	markSent := func(st lang.Stmt, ticket Ticket) {
		endSent = endSent || lang.RowOf(st).Does.Has(trait.Ends)
		if retrier, ok := ticket.(interface{ DisableRetry() }); ok {
			retrier.DisableRetry()
		}
	}
	for _, w := range orphan.waits {
		w.client = orphan
		markSent(w.result.Stmt, w.ticket)
	}
	if s.inTxnStatement() && s.active.client == c {
		s.active.client = orphan
		s.active.Note(phrase.Session(c.Name) + " has disconnected and does not receive this result")
		markSent(s.active.Result.Stmt, s.active.ticket)
	}
	if orphan.Txn != nil && !endSent {
		s.leases.add(orphan, s.store.Now(), s.settings.Keepalive)
		call.Tell(fmt.Sprintf("%s was left open, with a keepalive of %s",
			s.clients.describeTxn(orphan), s.settings.Keepalive))
	}
}

// enqueue queues the result of a resumed statement, unless its client has disconnected.
func (t *turnState) enqueue(w *wait) {
	// Only an orphaned client has a successor. The results of background work are reported even then.
	if w.client.successor == nil || isBackground(&w.result) {
		t.ready = append(t.ready, w)
	}
}

// expireLeases rolls back the transactions whose keepalive has expired by now.
func (s *Sessions) expireLeases(now int64) {
	s.leases = slices.DeleteFunc(s.leases, func(lease lease) bool {
		if lease.until > now || s.active != nil && s.active.client == lease.client {
			return false
		}
		for _, w := range slices.Clone(lease.client.waits) {
			s.waiting.remove(w)
		}
		if lease.client.Txn != nil {
			s.rollbackCauses.add(lease.client.Txn.ID(), "its client had disconnected, and the keepalive expired")
			lease.client.Txn.Submit(engine.Op{Kind: engine.OpRollback}) // also cancels a waiting operation
		}
		return true
	})
}

// nextExpiry returns when the next lease expires. A lease does not expire while its own client's
// statement, active, is running.
func (l leases) nextExpiry(active *callState) int64 {
	next := engine.Never
	for _, lease := range l {
		if active == nil || active.client != lease.client {
			next = min(next, lease.until)
		}
	}
	return next
}

// expiries returns the time at which each leased transaction will be rolled back.
func (l leases) expiries() map[uint64]time.Duration {
	all := map[uint64]time.Duration{}
	for _, lease := range l {
		if lease.client.Txn != nil && !lease.client.conn.HasFailed() {
			all[lease.client.Txn.ID()] = time.Duration(lease.until)
		}
	}
	return all
}

// Keepalives returns the time at which each open transaction of a crashed client is rolled back.
func (t Tooling) Keepalives() map[uint64]time.Duration { return t.sessions.leases.expiries() }
