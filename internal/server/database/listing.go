package database

import (
	"cmp"
	"strings"

	"conclave/sql/conn"
	"conclave/sql/exec"
	"conclave/sql/sqlerr"
)

// A dashboard lists the statements of every connection. A Session lists conclave's own statements that succeed,
// in Run. This file lists SQL, and all failures. It does so when the client gets its reply, because a statement
// that has run can still fail: during pg_sleep, while its rows are sent, or in its implicit commit.

// ListedStatement is a statement of a PostgreSQL client with its outcome.
type ListedStatement struct {
	Text string
	Tag  string        // of CommandComplete, such as "COMMIT"
	Err  *sqlerr.Error // nil after a success
	// HasAnswer means that the answer which ShowAnswer has kept last is the whole answer of this statement.
	HasAnswer bool
	ListedTxn
}

// ListedTxn is the transaction of a statement. Txn is 0 if there is none, and CommitTS unless it has committed.
type ListedTxn struct {
	Txn, CommitTS uint64
	Phases        int
}

// showAnswer passes the outcome of a run to the session, which keeps it if it is that of the client's statement.
func (c *Conn) showAnswer(text string, answer *exec.Answer, err *sqlerr.Error) {
	// The text of an EXECUTE is followed by the prepared statement.
	keep := err == nil && strings.HasPrefix(text, c.attempt.sent)
	if keep {
		c.attempt.numAnswers++
	}
	c.session.ShowAnswer(text, answer, err, keep)
}

// ListSuccess lists st, which is the attempted statement, unless the session has done so.
func (c *Conn) ListSuccess(st *conn.Statement, tag string) {
	if !c.isListed {
		return
	}
	cmd, isCommand := st.Command.(*Command)
	if isOfSession := isCommand && cmd.statement != nil && cmd.statement.TerminalToKill() == ""; isOfSession {
		return
	}
	c.list(ListedStatement{Text: st.Text, Tag: tag, HasAnswer: c.attempt.numAnswers == 1})
}

// ListFailure lists the attempted statement with its error.
func (c *Conn) ListFailure(err *sqlerr.Error) {
	if !c.isListed || c.host != nil {
		return
	}
	text := c.attempt.sent
	if c.attempt.ended.Txn != 0 {
		// Sync has no text, and commits the implicit transaction.
		text = cmp.Or(text, "COMMIT")
	}
	c.list(ListedStatement{Text: cmp.Or(text, c.attempt.text), Err: err})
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
