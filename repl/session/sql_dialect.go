package session

import (
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	sqlexec "conclave/sql/exec"
	sqlparse "conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// There are two SQL dialects, conclave and postgres (SET dialect). They share one implementation,
// and Env.Postgres selects PostgreSQL's behaviour in these places:
//
//	difference                                      where
//	widths of INT, VARCHAR(n) and CHAR(n)           parse.TypeName.In
//	types of literals and aggregates, column names  package bind
//	READ COMMITTED and writers that wait            settings.Settings.Apply
//	the snapshot is taken at the first statement    conn.Conn.PrepareRun
//	an error aborts the transaction                 client.applyToBlock, query.Next
//	FOR UPDATE outside a transaction                exec.Executor.begin
//	table locks                                     exec/lock_tables.go
//	ROLLBACK TO releases locks                      Sessions.dispatch
//	placement of new tables                         placement.Placer.Spread
//	LOCK t and DELETE FROM are SQL                  Sessions.readAsSQL, lang.Parser

// isPostgres reports whether the sessions have the postgres dialect.
func (s *Sessions) isPostgres() bool { return s.settings.Dialect == settings.Postgres }

// virtualEpoch is the value of now() when a cluster starts.
var virtualEpoch = types.OfTime(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)).N

// sqlNow returns the value of now() for a statement, as a SQL timestamp in
// microseconds. On the simulated cluster it follows virtual time.
func (s *Sessions) sqlNow() int64 {
	// The data outlives the run, and with it virtual time.
	if s.external != nil || s.dir != nil {
		return types.OfTime(time.Now()).N
	}
	return virtualEpoch + s.startCounters.Now/int64(time.Microsecond)
}

// applyToBlock is called for each result of the session, and updates its transaction block. In the
// postgres dialect, an error fails the block.
func (c *client) applyToBlock(r *Result, set *settings.Settings) {
	if c.Txn == nil && len(c.waits) == 0 {
		c.conn.EndImplicit(r.Status == OK)
	}
	switch {
	case r.Status == OK && c.Txn != nil:
		c.trackSavepoints(r.Stmt, set)
	case r.Status == Failed:
		postgres := set.Dialect == settings.Postgres
		// BUSY means that the statement was not run, so it does not affect the transaction.
		if postgres && c.Txn != nil && r.Error.Code != errcode.Busy && isSQLOrData(r.Stmt) {
			c.conn.SetFailed(true)
		}
		setSQLState(r.Error, postgres || isReadAsSQL(r.Stmt))
	}
}

// trackSavepoints tells the session's block about a statement that has succeeded.
func (c *client) trackSavepoints(st lang.Stmt, set *settings.Settings) {
	fold := func(name string) string {
		if set.Dialect == settings.Postgres {
			return strings.ToLower(name)
		}
		return name
	}
	switch st := st.(type) {
	case lang.Savepoint:
		c.conn.AddSavepoint(fold(st.Name))
	case lang.Release:
		c.conn.Released(fold(st.Name))
	case lang.RollbackTo:
		c.conn.RolledBackTo(fold(st.Name))
	default:
		return
	}
	c.missing.trackSavepoints(st, c.conn.NumSavepoints())
}

// setSQLState gives an error its SQLSTATE, or removes it. Any statement keeps that of a feature that
// is not supported, and that of a failed disk.
func setSQLState(e *Error, needsState bool) {
	switch {
	case e.State == sqlerr.FeatureNotSupported, errs.IsDiskFailure(e):
	case !needsState:
		e.State = ""
	case e.State == "":
		e.State = sqlerr.StateOf(e.Code)
	}
}

// isReadAsSQL reports whether the reader has taken st for SQL, even with a syntax error.
func isReadAsSQL(st lang.Stmt) bool {
	bad, isInvalid := st.(lang.Invalid)
	return isInvalid && (bad.Err.InSQL || bad.Err.State != "") || lang.TreeOf(st) != nil
}

// isSQL reports whether st is SQL, or has a syntax error that the postgres dialect treats as one of SQL.
func isSQL(st lang.Stmt) bool {
	if bad, isInvalid := st.(lang.Invalid); isInvalid {
		return mayBeSQLOrData(bad.Err)
	}
	return lang.TreeOf(st) != nil
}

// isSQLOrData reports whether st is SQL, or reads or writes keys.
func isSQLOrData(st lang.Stmt) bool {
	return isSQL(st) || lang.RowOf(st).Does.Has(trait.Transactional)
}

// canRecover reports whether st is a ROLLBACK TO that can recover the session's failed transaction.
func (c *client) canRecover(st lang.Stmt) bool {
	_, is := st.(lang.RollbackTo)
	return is && c.Txn != nil && c.conn.Txn.HasSavepoint() && c.Txn.State() == view.TxnActive
}

// readAsSQL applies the postgres dialect to a key-value operation that is also a statement of SQL.
// The name of a savepoint is folded to lower case. If LOCK t can be read as LOCK TABLE t, that
// statement is returned.
func (s *Sessions) readAsSQL(c *client, op *engine.Op) *sqlparse.Statement {
	switch {
	case s.settings.Dialect != settings.Postgres:
	case op.Kind.OnSavepoint():
		op.Key = strings.ToLower(op.Key)
	case c.terminal != nil: // it runs no SQL, so its LOCK names a key
	case op.Kind == engine.OpLock && op.Lock != engine.Shared &&
		!strings.ContainsAny(op.Key, " -#"):
		text := "LOCK TABLE " + op.Key
		if s.catalog.Look(&c.conn.Txn, op.Key) != nil { // the lexer has removed the quotes of a name
			text = "LOCK TABLE " + sqlparse.QuoteName(op.Key)
		}
		if op.IfLocked == engine.NoWait {
			text += " NOWAIT"
		}
		st, _ := sqlparse.Parse(text, sqlparse.Pos{})
		return st
	}
	return nil
}

// showIsolation runs SHOW transaction_isolation, which uses PostgreSQL's names for the levels. name
// is the column's name, and level the default of all sessions.
func (call *callState) showIsolation(name string, level engine.Isolation) {
	if call.client.Txn != nil {
		level = call.client.conn.Txn.Options.Isolation
	} else if own, isSet := call.client.conn.OwnIsolation(); isSet {
		level = own
	}
	call.Table(name).Add(sqlexec.IsolationName(level))
	call.Result.Rows.Columns[0].SQL = true
}
