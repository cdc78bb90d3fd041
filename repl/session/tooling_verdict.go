package session

import "conclave/repl/session/internal/settings"

// This file has what EXPLORE and COMPARE ask a session, to find the limits of their verdicts.

// TxnSetting returns the ID of a session's open transaction, and the value of the setting isolation, mode
// or protocol with which that runs. The ID is 0 if the session has no open transaction.
func (t Tooling) TxnSetting(session, name string) (txn uint64, value string) {
	c := t.sessions.clients.find(session)
	if c == nil || c.Txn == nil {
		return 0, ""
	}
	return c.Txn.ID(), c.txnSettings().Value(name)
}

// txnSettings returns the isolation level, the mode and the protocol of the open transaction. The other
// settings are zero.
func (c *client) txnSettings() settings.Settings {
	return settings.OfTxn(c.conn.Txn.Options, c.protocol)
}

// CanCommitWrites reports whether a session's open transaction has written, and a COMMIT could run
// now: the transaction has not failed, and no statement of the session is waiting.
func (t Tooling) CanCommitWrites(session string) bool {
	c := t.sessions.clients.find(session)
	if c == nil || c.Txn == nil {
		return false
	}
	return c.Txn.HasWritten() && !c.conn.HasFailed() && len(c.waits) == 0
}

// FailedStatement returns the Session and the Statement of the result that has caused f. Both are "" if f is
// no error of a statement.
func (f Failure) FailedStatement() (session, statement string) { return f.session, f.canonical }
