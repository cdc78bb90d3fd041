package session

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/session/internal/errs"
	"conclave/sql/conn"
	"conclave/util/text/phrase"
)

// retryOptions returns the options for BEGIN RETRY: those of the session's last aborted
// transaction, with its age. Node is "" if that transaction's coordinator can begin no other.
func retryOptions(s *Sessions, c *client) (engine.TxnOptions, *Error) {
	o := c.conn.Aborted.Options
	if c.conn.Aborted.ID == 0 {
		return o, errs.New(errcode.NoTxn, "%s has no aborted transaction to retry.",
			phrase.Session(c.Name)).
			Advise("Use BEGIN for the first attempt.")
	}
	if s.cluster == nil || !slices.Contains(s.store.LiveNodes(), o.Node) ||
		!slices.Contains(s.cluster.ActiveNodes(), o.Node) {
		o.Node = ""
	}
	return o, nil
}

// takeAborted returns the note for a BEGIN RETRY that has succeeded, and forgets the aborted
// transaction, so that its age is passed on only once.
func takeAborted(s *Sessions, c *client) (note string) {
	last := c.conn.Aborted
	c.conn.Aborted = conn.AbortedTxn{}
	note = "a retry of " + phrase.Txn(last.ID)
	if s.external != nil {
		return note + ", with its options; " + s.external.Name() + " does not keep its age"
	}
	return note + ", as old as " + phrase.Txn(last.Options.RetryOf)
}

// trackAbort updates what BEGIN RETRY repeats, after the statement of ticket has failed with err.
func trackAbort(s *Sessions, c *client, ticket Ticket, isAutocommit bool, err *Error) {
	switch {
	case err.Code == errcode.OutcomeUnknown: // it may have committed
		c.conn.Aborted = conn.AbortedTxn{}
	case isAutocommit && (err.Code == errcode.Conflict || err.Code == errcode.Deadlock):
		o := c.txnOptions(s)
		if ch, is := ticket.(*chain); is {
			o = ch.sqlTxn.Options
		}
		c.conn.RecordAbort(c.LastTxn, o)
	}
}
