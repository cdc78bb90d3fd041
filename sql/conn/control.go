package conn

import (
	"cmp"
	"strings"

	"conclave/engine"
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// This file runs the statements with which a socket controls its transaction.

// control runs a statement of a kind from Begin to SetTransaction.
func (c *Conn) control(kind parse.Kind, u *parse.Utility) (Result, *sqlerr.Error) {
	var err *sqlerr.Error
	switch kind {
	case parse.Begin:
		if u.IsRetry {
			if err = c.beginRetry(); err != nil {
				break
			}
		} else if c.block.isExplicit {
			c.notify("WARNING", sqlerr.ActiveTransaction, "there is already a transaction in progress")
		}
		c.Begin()
		err = c.setModes(u.Modes)
	case parse.Commit, parse.Rollback:
		return c.endBlock(u, kind == parse.Commit)
	case parse.PrepareTransaction:
		return c.prepareTransaction(u)
	case parse.CommitPrepared, parse.RollbackPrepared:
		if err = c.forbidBlock(u.Tag); err == nil {
			err = c.backend.FinishPrepared(u.Name, kind == parse.CommitPrepared)
		}
	case parse.Savepoint:
		err = c.savepoint(u.Name)
	case parse.Release:
		err = c.release(u.Name)
	case parse.RollbackTo:
		err = c.rollbackTo(u.Name)
	case parse.SetTransaction:
		err = c.setModes(u.Modes)
	}
	return Result{Tag: u.Tag}, err
}

func (c *Conn) commit() *sqlerr.Error {
	if err := c.checkDeferred(); err != nil {
		return err
	}
	err := c.backend.Commit()
	c.End(err == nil)
	return err
}

// checkDeferred runs the checks of deferred constraints, and rolls back if one fails.
func (c *Conn) checkDeferred() (err *sqlerr.Error) {
	if call := exec.CheckDeferred(&c.Txn); call != nil {
		_, err = c.backend.Run(call, "SET CONSTRAINTS ALL IMMEDIATE -- at COMMIT")
	}
	if err != nil {
		c.block.failure = err
		c.rollback()
	}
	return err
}

func (c *Conn) rollback() {
	c.backend.Rollback()
	c.End(false)
}

// CommitImplicit commits the transaction, unless BEGIN has opened it.
func (c *Conn) CommitImplicit() *sqlerr.Error {
	if c.block.isExplicit {
		return nil
	}
	return c.commit()
}

// FailureOf returns the error that has failed the transaction of a socket, or nil. A backend can ask
// for it during Rollback.
func FailureOf(c *Conn) *sqlerr.Error { return c.block.failure }

// Abort reacts to an error. As in PostgreSQL, the locks since the latest savepoint are released at once.
func (c *Conn) Abort(err *sqlerr.Error) {
	b := &c.block
	b.failure = cmp.Or(b.failure, err)
	if !b.isExplicit {
		c.rollback()
		return
	}
	b.hasFailed = true
	if n := len(b.savepoints); n == 0 {
		c.backend.Rollback()
	} else if c.Txn.ID != 0 {
		_ = c.backend.Savepoint(engine.OpRollbackTo, b.savepoints[n-1].name) // ROLLBACK TO reports a failure
	}
}

func (c *Conn) warnOutsideBlock() {
	if !c.block.isExplicit {
		c.notify("WARNING", sqlerr.NoActiveTransaction, "there is no transaction in progress")
	}
}

// endBlock runs COMMIT or ROLLBACK. The COMMIT of a failed block rolls back, and is no error.
func (c *Conn) endBlock(u *parse.Utility, commits bool) (result Result, err *sqlerr.Error) {
	if u.Chains {
		if err := c.requireBlock(u.Tag + " AND CHAIN"); err != nil {
			return result, err
		}
	}
	c.warnOutsideBlock()
	options, isolation := c.Txn.Options, c.block.isolation
	options.RetryOf = 0
	if commits && !c.block.hasFailed {
		result.Tag, err = "COMMIT", c.commit()
	} else {
		result.Tag = "ROLLBACK"
		c.rollback()
	}
	if u.Chains && err == nil {
		c.Begin()
		c.Txn.Options, c.block.isolation = options, isolation
	}
	return result, err
}

// prepareTransaction runs PREPARE TRANSACTION. Outside any block it does nothing but warn, and the
// implicit transaction commits as usual.
func (c *Conn) prepareTransaction(u *parse.Utility) (Result, *sqlerr.Error) {
	c.warnOutsideBlock()
	switch b := &c.block; {
	case b.hasFailed:
		c.rollback()
	case b.isExplicit || b.isImplicitBlock:
		if err := c.checkDeferred(); err != nil {
			return Result{}, err
		}
		err := c.backend.PrepareTxn(u.Name)
		c.End(err == nil)
		return Result{Tag: u.Tag}, err
	}
	return Result{Tag: "ROLLBACK"}, nil
}

// priorities maps Modes.Priority to the engine's type. Any other value is the normal priority.
var priorities = map[string]engine.Priority{"high": engine.PriorityHigh, "low": engine.PriorityLow}

// setModes changes the modes of the open transaction. The executor enforces a READ ONLY that comes
// after the transaction has begun in the store.
func (c *Conn) setModes(m parse.Modes) *sqlerr.Error {
	if m == (parse.Modes{}) {
		return nil
	}
	o := &c.Txn.Options
	isolation, priority := cmp.Or(m.Isolation, c.block.isolation), o.Priority
	if m.Priority != "" {
		priority = priorities[m.Priority]
	}
	readOnly := m.ReadOnly == "on" || m.ReadOnly == "" && o.ReadOnly
	switch {
	case c.Txn.ID == 0: // no query has run yet, so any change is allowed
	case isolation != c.block.isolation:
		return sqlerr.New(sqlerr.ActiveTransaction,
			"SET TRANSACTION ISOLATION LEVEL must be called before any query")
	case priority != o.Priority:
		return sqlerr.New(sqlerr.ActiveTransaction, "transaction priority must be set before any query")
	case o.ReadOnly && !readOnly:
		return sqlerr.New(sqlerr.ActiveTransaction,
			"transaction read-write mode must be set before any query")
	}
	c.block.isolation = isolation
	o.Isolation, o.ReadOnly, o.Priority = isolationLevels[isolation], readOnly, priority
	return nil
}

func (c *Conn) savepoint(name string) *sqlerr.Error {
	err := c.requireBlock("SAVEPOINT")
	switch {
	case name == "cockroach_restart":
		// CockroachDB's clients take the release of this savepoint for the commit, and would ignore a
		// fault at COMMIT.
		return sqlerr.Unsupported("CockroachDB's retry savepoint").
			Advise("Retry the whole transaction after SQLSTATE 40001.")
	case err != nil:
		return err
	case len(c.block.savepoints) >= maxSavepoints:
		return sqlerr.New(sqlerr.ProgramLimitExceeded, "more than %d savepoints", maxSavepoints)
	}
	if err = c.backend.Savepoint(engine.OpSavepoint, name); err == nil {
		c.AddSavepoint(name)
	}
	return err
}

// requireSavepoint returns an error for the statement named what, unless the savepoint exists.
func (c *Conn) requireSavepoint(what, name string) *sqlerr.Error {
	if err := c.requireBlock(what); err != nil || c.findSavepoint(name) >= 0 {
		return err
	}
	return sqlerr.New(sqlerr.InvalidSavepoint, "savepoint %q does not exist", name)
}

func (c *Conn) release(name string) *sqlerr.Error {
	if err := c.requireSavepoint("RELEASE SAVEPOINT", name); err != nil {
		return err
	}
	err := c.backend.Savepoint(engine.OpRelease, name)
	if err == nil {
		c.Released(name)
	}
	return err
}

// rollbackTo returns to a savepoint, unless the whole transaction has ended.
func (c *Conn) rollbackTo(name string) *sqlerr.Error {
	err := c.requireSavepoint("ROLLBACK TO SAVEPOINT", name)
	if err != nil {
		return err
	}
	if c.Txn.ID != 0 {
		err = c.backend.Savepoint(engine.OpRollbackTo, name)
	}
	if c.block.failure != nil && (err != nil || c.Txn.ID == 0) {
		return c.errWholeTxnEnded()
	}
	if err != nil {
		return err
	}
	c.RolledBackTo(name)
	if c.Txn.HasRolledBackCounters() { // no statement may follow before COMMIT
		_, err = c.backend.Run(exec.EmptyStatement(), "ROLLBACK TO "+parse.QuoteName(name))
	}
	return err
}

// errWholeTxnEnded returns the error of a ROLLBACK TO that cannot recover from the block's failure. It
// repeats that failure, so that the client's retry loop sees the original SQLSTATE.
//
// The engine can also abort a transaction whose failure invites no retry, as when its coordinator crashes
// after a division by zero. The client then gets 40001.
func (c *Conn) errWholeTxnEnded() *sqlerr.Error {
	failure := *c.block.failure
	isAbortedByEngine := c.Txn.ID != 0
	if isAbortedByEngine && !strings.HasPrefix(failure.State, "40") {
		return sqlerr.New(sqlerr.SerializationFailure, "could not serialize access: the whole transaction was aborted").
			Advise("No savepoint is left. ROLLBACK, and retry.")
	}
	return failure.Advise("This error has ended the whole transaction: ROLLBACK, and retry.")
}
