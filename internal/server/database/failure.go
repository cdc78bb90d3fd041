package database

import (
	"conclave/internal/server/fault"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// attempt is the statement that a connection is parsing, binding or running. If it fails, the log of
// the transaction lists it with its SQLSTATE. Only the connection's goroutine uses it.
type attempt struct {
	text string
	args []types.Value
	// isLogged is true once the statement has run without an error. It can still fail, by an injected
	// fault or during pg_sleep.
	isLogged bool
	// isAborting is true while the server rolls back to the latest savepoint, which the client has not
	// asked for yet.
	isAborting bool
	// ended is the transaction that the statement has ended, if any.
	ended ListedTxn
	// sent is the statement as the client has sent it. text differs while the server runs another one on its
	// behalf, such as the check of deferred constraints.
	sent string
	// numAnswers counts the successful runs of sent. A COPY has one for each batch of rows.
	numAnswers int
}

// Attempt names the statement to which a later Abort refers. text is "" if there is none.
func (c *Conn) Attempt(text string) { c.attempt = attempt{text: text, sent: text} }

// Abort logs that the attempted statement has failed with err, and fails the transaction.
func (c *Conn) Abort(err *sqlerr.Error) {
	switch {
	case c.log == nil:
	case c.attempt.isLogged:
		c.log.FailLatest(err.State)
	default:
		c.log.LogFailure(fault.Statement{Text: c.attempt.text, Args: c.attempt.args}, err.State)
	}
	c.attempt.isAborting = true
	c.SQL.Abort(err)
	// The store has aborted the transaction after most conflicts. The others must not differ, because the error
	// says that the transaction has changed nothing.
	if err.State == sqlerr.SerializationFailure && err != c.injected.Err {
		c.Rollback()
	}
	c.attempt = attempt{}
}
