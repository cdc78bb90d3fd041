package exec

import (
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// readOnlyError returns the error for a command in a read-only transaction. format has one verb,
// for the transaction.
func (r *Executor) readOnlyError(format, command string) *sqlerr.Error {
	err := sqlerr.New(sqlerr.ReadOnlyTransaction, format, phrase.Txn(r.Txn.ID)).
		Advise("End it, and BEGIN a read-write transaction.")
	return sqlerr.WithWireMessage(err, "cannot execute %s in a read-only transaction", command)
}

// mayChangeSequence fails the statement in a read-only transaction, and reports whether the run
// continues. An autocommit SELECT is read-only only because it writes no row, so it may.
func (r *Executor) mayChangeSequence(function string) bool {
	if o := &r.Txn.Options; !r.isAutocommit() && (o.ReadOnly || o.AsOf != 0) {
		r.fail(r.readOnlyError("%s is read-only, so it cannot change a sequence", function))
	}
	return !r.halted
}

// commandName returns what PostgreSQL calls a statement that writes or locks.
func (r *Executor) commandName() string {
	st := r.Statement
	switch {
	case st == nil, r.Call != nil && r.Call.rows != nil:
		return "COPY FROM"
	case st.Kind == parse.Select && st.HasLocks:
		return "SELECT " + parse.LockingClause(st)
	case st.Kind == parse.CreateTable && st.Query != nil:
		return "CREATE TABLE AS"
	// ALTER INDEX and the statements on objects other than tables have the kind of ALTER TABLE.
	case st.Kind == parse.AlterTable && st.Command != "ALTER", st.Kind == parse.Maintenance:
		return st.Command
	}
	return commandTags[st.Kind]
}
