package conn

import (
	"cmp"

	"conclave/engine"
	"conclave/sql/sqlerr"
)

// AbortedTxn is what BEGIN RETRY needs of a connection's last aborted transaction.
type AbortedTxn struct {
	ID        uint64            // 0 if there is none to retry
	Options   engine.TxnOptions // RetryOf is the ID of its first attempt
	isolation string            // the level's name in SQL
}

// RecordAbort makes the transaction id, which had the options o, the one that BEGIN RETRY repeats.
func (c *Conn) RecordAbort(id uint64, o engine.TxnOptions) {
	o.RetryOf = cmp.Or(o.RetryOf, id)
	c.Aborted = AbortedTxn{id, o, c.block.isolation}
}

// beginRetry opens a block with the options and the age of the last aborted transaction.
func (c *Conn) beginRetry() *sqlerr.Error {
	switch {
	case c.block.isExplicit || c.Txn.ID != 0:
		return sqlerr.New(sqlerr.ActiveTransaction, "there is already a transaction in progress").
			Advise("ROLLBACK it before BEGIN RETRY.")
	case c.Aborted.ID == 0:
		return sqlerr.New(sqlerr.NoActiveTransaction, "there is no aborted transaction to retry").
			Advise("Use BEGIN for the first attempt.")
	}
	c.Begin()
	c.Txn.Options, c.block.isolation = c.Aborted.Options, c.Aborted.isolation
	c.Aborted = AbortedTxn{}
	return nil
}
