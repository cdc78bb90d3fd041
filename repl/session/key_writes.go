package session

import (
	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/keyguard"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
)

// keyGuard returns the guard of a statement of session c.
func (s *Sessions) keyGuard(c *client) keyguard.Guard {
	guard := s.keyGuardWith(&c.conn.Env, c.Txn)
	if c.Txn != nil {
		guard.SQLTxn = &c.conn.Txn
	}
	return guard
}

// keyGuardWith returns the guard of writes in txn, which may be nil. It sets the dialect of env.
func (s *Sessions) keyGuardWith(env *builtin.Env, txn Txn) keyguard.Guard {
	env.Postgres = s.isPostgres()
	return keyguard.Guard{
		Catalog: s.catalog, Store: s.store, Cluster: s.cluster, Txn: txn, Env: env, Now: s.sqlNow(), Format: s.format,
	}
}

// admitKeyOps refuses the operations of a key-value statement if one of them could damage a table. Otherwise it
// tells the catalog of them, and they must be submitted as it has left them, and be followed by rowCheck.
func (s *Sessions) admitKeyOps(c *client, ops []engine.Op, rowCheck *keyguard.RowCheck) *Error {
	mayHaveTables := s.catalog.MayHaveTables()
	if mayHaveTables {
		if err := s.keyGuard(c).Admit(ops, rowCheck); err != nil {
			return errs.From(err)
		}
	}
	for i := range ops {
		op := &ops[i]
		s.catalog.Sees(&c.conn.Txn, op)
		// A write that changes nothing must not be blamed for the row that an INSERT has created.
		if c.Txn != nil && !(mayHaveTables && s.catalog.MayOwn(op.Key) && s.keyGuard(c).Repeats(op)) {
			c.conn.Txn.WroteKey(op)
		}
	}
	return nil
}

// CheckCommit implements catalog.KeyChecker.
func (h *host) CheckCommit(t *catalog.Txn, committing []*catalog.Txn) error {
	s := h.sessions()
	if c := s.clients.find(s.Owner(t.ID)); c != nil {
		return s.keyGuardWith(&c.conn.Env, nil).CheckCommit(t, committing)
	}
	return h.KeyGuard(nil).CheckCommit(t, committing)
}

// AllowsTakenPrefix implements catalog.KeyChecker.
func (h *host) AllowsTakenPrefix() bool { return h.format.Has(saveformat.UncheckedCommits) }

// submitAuto starts an operation in a transaction of its own. The catalog must approve the commit of a write.
func (s *Sessions) submitAuto(o engine.TxnOptions, op engine.Op) Ticket {
	if s.cluster == nil || !operation.Of(op.Kind).Writes() {
		return s.store.SubmitAuto(o, op)
	}
	return clusterTicket{s.cluster.Tooling().SubmitApproved(o, op, s.catalog)}
}

// admitStep refuses a DO whose writes or compensation could damage a table. Its saga stays open.
func (s *Sessions) admitStep(c *client, st lang.Do) *Error {
	if !s.catalog.MayHaveTables() || c.Txn != nil || c.Saga == nil { // the last two have errors of their own
		return nil
	}
	if err := s.keyGuard(c).AdmitStep(OpsOf(lang.Do{Writes: st.Writes}), OpsOf(lang.Do{Writes: st.Undo})); err != nil {
		return errs.From(err)
	}
	return nil
}
