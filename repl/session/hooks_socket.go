package session

import (
	"slices"

	"conclave/engine"
	"conclave/internal/sql/placement"
	"conclave/internal/verdict"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/sql"
)

// A connection of `conclave serve` runs its SQL on the engine itself. It has a session only for
// conclave's own commands, and so that WHY and the dashboard show it. These hooks keep that session
// up to date.

// AddSession creates a session, unless it exists.
func (hooks) AddSession(s *Sessions, name string) { s.clients.resolve(name) }

// RemoveSession forgets a session that has no transaction and is not waiting, so that a server does
// not accumulate those of closed connections. It is not journaled. The current session stays.
func (hooks) RemoveSession(s *Sessions, name string) {
	c := s.clients.find(name)
	if c == nil || c == s.clients.current || c.Txn != nil || len(c.waits) > 0 {
		return
	}
	delete(s.clients.byName, name)
	s.clients.all = slices.DeleteFunc(s.clients.all, func(o *client) bool { return o == c })
}

// Catalog returns the schemas that all sessions share.
func (hooks) Catalog(s *Sessions) *sql.Catalog { return s.catalog }

// Placer returns the cluster as the next SQL statement of a session sees it.
func (hooks) Placer(s *Sessions, name string) *placement.Placer {
	s.startCounters = s.counters()
	return s.clients.find(name).placer(s)
}

// BeginTxn begins a transaction on the session's coordinator, and makes it the session's.
func (hooks) BeginTxn(s *Sessions, name string, o engine.TxnOptions) (*engine.Txn, *Error) {
	c := s.clients.find(name)
	s.startCounters = s.counters()
	node, _, unavailable := s.coordinatorFor(&c.Client)
	if unavailable != nil {
		return nil, unavailable
	}
	o.Node = node
	txn, err := s.cluster.Begin(o)
	if err != nil {
		return nil, errs.From(err)
	}
	c.Txn = clusterTxn{txn}
	c.protocol = s.settings.Protocol
	s.recordOwner(&c.Client, c.Txn)
	return txn, nil
}

// AddOwner records that a transaction belongs to a session.
func (hooks) AddOwner(s *Sessions, name string, txn uint64) { s.owners.add(txn, name) }

// EndTxn forgets the transaction of BeginTxn.
func (hooks) EndTxn(s *Sessions, name string) { s.clients.find(name).Txn = nil }

// AddRollbackCause tells WHY the cause of a transaction's rollback. The cause can follow "because".
func (hooks) AddRollbackCause(s *Sessions, txn uint64, cause string) {
	s.rollbackCauses.add(txn, cause)
}

// DescribeAsCause words the error of a statement for AddRollbackCause.
func (hooks) DescribeAsCause(err *Error) string { return describeAsCause(err) }

// SetWaiting shows the session as blocked in a statement or, if ticket is nil, as not blocked. The
// caller takes the ticket's result.
func (hooks) SetWaiting(s *Sessions, name, statement string, ticket *engine.Ticket) {
	c := s.clients.find(name)
	c.waits = nil
	if ticket != nil {
		w := &wait{client: c, ticket: clusterTicket{ticket}, entry: -1}
		w.result = Result{Statement: statement, Stmt: lang.Select{}, Txn: c.TxnName()}
		w.result.WaitsFor = w.waitsFor()
		c.waits = []*wait{w}
	}
}

// SetLastResult sets the result that the dashboard shows for a session.
func (hooks) SetLastResult(s *Sessions, name string, r *Result) {
	c := s.clients.find(name)
	c.last, c.lastCall, c.lastEntry = r, nil, -1
}

// setReviewer returns the limit of a SET on a server, or nil, and whether the setting keeps its value.
type setReviewer = func(lang.Set) (limit verdict.Limit, isIgnored bool)

// ReviewSets makes each SET ask review first.
func (hooks) ReviewSets(s *Sessions, review setReviewer) { s.config.reviewSet = review }
