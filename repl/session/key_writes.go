package session

import (
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/keyguard"
)

// keyGuard returns the guard of a statement of session c.
func (s *Sessions) keyGuard(c *client) keyguard.Guard {
	guard := keyguard.Guard{Catalog: s.catalog, Store: s.store, Cluster: s.cluster, Txn: c.Txn}
	if c.Txn != nil {
		guard.SQLTxn = &c.conn.Txn
	}
	return guard
}

// admitKeyOps refuses the operations of a key-value statement if one of them could damage a table. Otherwise it
// tells the catalog of them, and they must be submitted as it has left them.
func (s *Sessions) admitKeyOps(c *client, ops []engine.Op) *Error {
	if s.catalog.MayHaveTables() {
		if err := s.keyGuard(c).Admit(ops); err != nil {
			return errs.From(err)
		}
	}
	for i := range ops {
		s.catalog.Sees(&c.conn.Txn, &ops[i])
	}
	return nil
}

// admitStep refuses a DO whose writes or compensation could damage a table. Its saga stays open.
func (s *Sessions) admitStep(c *client, st lang.Do) *Error {
	if !s.catalog.MayHaveTables() || c.Txn != nil || c.Saga == nil { // the last two have errors of their own
		return nil
	}
	err := s.keyGuard(c).Admit(OpsOf(lang.Do{Writes: st.Writes}))
	if err == nil {
		err = s.keyGuard(c).AdmitLater(OpsOf(lang.Do{Writes: st.Undo}))
	}
	if err != nil {
		return errs.From(err)
	}
	return nil
}
