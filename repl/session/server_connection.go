package session

import (
	"slices"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/sql/catalog"
	"conclave/sql/placement"
)

// A connection of `conclave serve` runs its SQL on the engine itself. It has a session only for
// conclave's own commands, and so that WHY and the dashboard show it. These methods keep that session
// up to date.

// AddSession creates a session, unless it exists.
func (t Tooling) AddSession(name string) { t.sessions.clients.resolve(name) }

// RemoveSession forgets a session that has no transaction and is not waiting, so that a server does
// not accumulate those of closed connections. It is not journaled. The current session stays.
func (t Tooling) RemoveSession(name string) {
	s := t.sessions
	c := s.clients.find(name)
	if c == nil || c == s.clients.current || c.Txn != nil || len(c.waits) > 0 {
		return
	}
	delete(s.clients.byName, name)
	s.clients.all = slices.DeleteFunc(s.clients.all, func(o *client) bool { return o == c })
}

// Catalog returns the schemas that all sessions share.
func (t Tooling) Catalog() *catalog.Catalog { return t.sessions.catalog }

// Placer returns the cluster as the next SQL statement of a session sees it.
func (t Tooling) Placer(name string) *placement.Placer {
	s := t.sessions
	s.startCounters = s.counters()
	return s.clients.find(name).placer(s)
}

// BeginTxn begins a transaction on the session's coordinator, and makes it the session's.
func (t Tooling) BeginTxn(name string, o engine.TxnOptions) (*engine.Txn, *Error) {
	s := t.sessions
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
func (t Tooling) AddOwner(name string, txn uint64) { t.sessions.owners.add(txn, name) }

// EndTxn forgets the transaction of BeginTxn.
func (t Tooling) EndTxn(name string) { t.sessions.clients.find(name).Txn = nil }

// AddRollbackCause tells WHY the cause of a transaction's rollback. The cause can follow "because".
func (t Tooling) AddRollbackCause(txn uint64, cause string) {
	t.sessions.rollbackCauses.add(txn, cause)
}

// SetWaiting shows the session as blocked in a statement or, if ticket is nil, as not blocked. The
// caller takes the ticket's result.
func (t Tooling) SetWaiting(name, statement string, ticket *engine.Ticket) {
	c := t.sessions.clients.find(name)
	c.waits = nil
	if ticket != nil {
		w := &wait{client: c, ticket: clusterTicket{ticket}, entry: -1}
		w.result = Result{Statement: statement, Stmt: lang.Select{}, Txn: c.TxnName()}
		w.result.WaitsFor = w.waitsFor()
		c.waits = []*wait{w}
	}
}

// SetLastResult sets the result that the dashboard shows for a session.
func (t Tooling) SetLastResult(name string, r *Result) {
	c := t.sessions.clients.find(name)
	c.last, c.lastCall, c.lastEntry = r, nil, -1
}

// SetReviewer returns the limit of a SET on a server, or nil, and whether the setting keeps its value.
type SetReviewer func(lang.Set) (limit verdict.Limit, isIgnored bool)

// ReviewSets makes each SET ask review first.
func (t Tooling) ReviewSets(review SetReviewer) { t.sessions.config.reviewSet = review }
