package database

import (
	"cmp"

	"conclave/internal/sql/conn"
	"conclave/internal/sql/sqlerr"
)

// A dashboard lists the statements of every connection. A Session lists those that it has seen succeed, in
// ShowAnswer and Run. This file lists all others, such as BEGIN and SET, and all failures.

// ListedStatement is a statement of a PostgreSQL client with its outcome.
type ListedStatement struct {
	Text string
	Tag  string        // of CommandComplete, such as "COMMIT"
	Err  *sqlerr.Error // nil after a success
	ListedTxn
}

// ListedTxn is the transaction of a statement. Txn is 0 if there is none, and CommitTS unless it has committed.
type ListedTxn struct {
	Txn, CommitTS uint64
	Phases        int
}

// ListSuccess lists st, which is the attempted statement, unless the session has done so.
func (c *Conn) ListSuccess(st *conn.Statement, tag string) {
	if !c.isListed || c.attempt.isLogged {
		return
	}
	cmd, isCommand := st.Command.(*Command)
	if isOfSession := isCommand && cmd.statement != nil && cmd.statement.TerminalToKill() == ""; isOfSession {
		return
	}
	c.list(ListedStatement{Text: st.Text, Tag: tag})
}

// ListFailure lists the attempted statement with its error.
func (c *Conn) ListFailure(err *sqlerr.Error) {
	if !c.isListed || c.host != nil {
		return
	}
	text := c.attempt.text
	if c.attempt.ended.Txn != 0 {
		// Sync has no text, and commits the implicit transaction.
		text = cmp.Or(text, "COMMIT")
	}
	c.list(ListedStatement{Text: text, Err: err})
}

func (c *Conn) list(st ListedStatement) {
	c.lock()
	defer c.db.unlock()
	st.ListedTxn = c.attempt.ended
	if c.txn != nil && !c.discarded {
		st.Txn = c.txn.ID()
	}
	c.session.List(st)
}
