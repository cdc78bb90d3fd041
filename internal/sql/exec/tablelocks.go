package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/internal/sql/advisory"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/sqlerr"
)

// The postgres dialect builds PostgreSQL's table locks from two keys: that of the descriptor, t,
// and the read lock t#, which never has a value.
//
//	                                                 t#          t
//	FOR UPDATE, FOR SHARE; ACCESS SHARE, ROW SHARE   shared
//	INSERT, UPDATE, DELETE; ROW EXCLUSIVE                        shared
//	CREATE INDEX, a new foreign key; SHARE                       exclusive
//	other DDL, TRUNCATE; [ACCESS] EXCLUSIVE          exclusive   exclusive
//
// t# is locked first, so a transaction that holds it can still write while DDL waits. A plain read
// locks t# only if the catalog knows of a request for an exclusive lock, and so waits for that one.
// In the other order, the server takes t# on behalf of the clients that have read; see ExcludesReader.
// To lock a key the run halts, and the current step is called again afterwards.

func readLockKey(table string) string { return table + "#" }

// usesTableLocks reports whether statements lock their tables. conclave's dialect detects conflicts
// at COMMIT instead.
func (r *Executor) usesTableLocks() bool {
	return r.Env.Postgres && !r.Catalog.Lockless && !r.Inspects()
}

// IsLockTable reports whether the job is LOCK TABLE.
func (j *Job) IsLockTable() bool { return j.Statement != nil && j.Statement.Kind == parse.LockTable }

// lockKey queues the request for a table lock, unless the transaction has it.
func (r *Executor) lockKey(key string, mode engine.LockMode) {
	if r.halted || r.Inspects() || r.Txn.LockOf(key) >= mode ||
		mode == engine.Shared && r.Advisory.Has(key) {
		return
	}
	noWait := r.IsLockTable() && r.Statement.NoWait
	if r.Txn.Options.ReadOnly { // the engine gives it no locks, so a holder takes them
		r.advisory.lock(r, advisory.Request{Key: key, Mode: mode, ForTxn: true, NoWait: noWait})
		r.locksTable = r.halted
		return
	}
	op := engine.Op{Kind: engine.OpLock, Key: key, Lock: mode, SetsSnapshot: r.DefersSnapshot}
	if noWait {
		op.IfLocked = engine.NoWait
	}
	r.enqueue(op)
	r.locksTable = true
}

// lockTable locks the key of a descriptor. It returns false if the run is halted.
func (r *Executor) lockTable(name string, mode engine.LockMode) bool {
	if !r.usesTableLocks() {
		return !r.halted
	}
	// A new writer queues behind DDL that is still waiting for readers. An old one would deadlock.
	if isWanted, _ := r.Catalog.OtherExclusive(r.Txn, name); isWanted && mode == engine.Shared &&
		r.Env.QueuesBehindDDL() && !r.Txn.HasForgottenLocks() {
		r.lockShared(name)
	}
	r.lockKey(name, mode)
	return !r.halted
}

// ExcludesReader reports whether the exclusive lock on a key, for which the run asks, must wait for
// another transaction that has read a table without a lock.
func (r *Executor) ExcludesReader(key string, reader *catalog.Txn) bool {
	table, isReadLock := strings.CutSuffix(key, "#")
	if !r.locksTable || !isReadLock || !reader.HasRead(table) || reader.LockOf(key) != 0 {
		return false
	}
	_, blocksReads := r.Catalog.OtherExclusive(reader, table)
	return blocksReads
}

// lockShared keeps a table from being rewritten. A transaction that writes the table must not ask
// for more, because DDL may hold the read lock while it waits for that transaction.
func (r *Executor) lockShared(name string) {
	if r.usesTableLocks() && r.Txn.LockOf(name) == 0 {
		r.lockKey(readLockKey(name), engine.Shared)
	}
}

// lockForReading locks a table that the statement reads, if necessary. In PostgreSQL DDL would wait
// for a transaction that has read the table before, so that one does not wait for DDL.
func (r *Executor) lockForReading(name string) {
	switch o := &r.Txn.Options; {
	case !r.usesTableLocks() || r.halted || o.ReadOnly && !r.Env.LocksTablesWhenReadOnly() ||
		o.AsOf != 0 || r.Txn.LockOf(name) != 0 || name == r.Parent():
	case r.Locks():
		r.lockShared(name)
	case !r.Txn.HasRead(name):
		if _, blocksReads := r.Catalog.OtherExclusive(r.Txn, name); blocksReads {
			r.lockShared(name)
		} else {
			r.Txn.Read(name)
		}
	}
}

// lockExclusive excludes writers and locking reads, and with blocksReads also plain reads.
func (r *Executor) lockExclusive(name string, blocksReads bool) {
	if !r.usesTableLocks() || r.halted {
		return
	}
	r.Catalog.WantsExclusive(r.Txn, name, blocksReads)
	// Another request for both keys is waiting for this transaction, and may have the first.
	if isWanted, _ := r.Catalog.OtherExclusive(r.Txn, name); !isWanted || r.Txn.LockOf(name) == 0 {
		r.lockKey(readLockKey(name), engine.Exclusive)
	}
	r.lockKey(name, engine.Exclusive)
}

// lockForEdit locks a table whose schema or rows the statement changes.
func (d *definer) lockForEdit(name string) {
	if st := d.Statement; st == nil || st.Kind == parse.CreateTable || st.Kind == parse.CreateIndex ||
		st.Kind == parse.AlterTable && st.Actions != nil && !slices.ContainsFunc(st.Actions,
			excludesReads) {
		d.lockTable(name, engine.Exclusive)
	} else {
		d.lockExclusive(name, true)
	}
}

// excludesReads reports whether an action of ALTER TABLE needs the mode ACCESS EXCLUSIVE.
func excludesReads(a parse.Action) bool {
	addsForeignKey := a.Field == nil && len(a.Constraints) == 1 && a.Constraints[0].Kind == "FOREIGN"
	return !addsForeignKey && a.Kind != parse.ActionRestart && a.Kind != parse.ActionDisableTriggers &&
		a.Kind != parse.ActionEnableTriggers
}

// lockTables runs LOCK TABLE. Txn.Own means autocommit.
func (d *definer) lockTables() {
	st := d.Statement
	if d.Txn.Own {
		d.fail(sqlerr.New(sqlerr.NoActiveTransaction, "LOCK TABLE needs an open transaction").
			Advise("BEGIN one first."))
	}
	for _, typed := range st.Names {
		name := d.names().located(typed)
		switch mode := st.LockMode; {
		case d.usesTableLocks() && (mode == "ACCESS SHARE" || mode == "ROW SHARE"):
			d.lockShared(name.Is)
		case d.usesTableLocks() && (mode == "EXCLUSIVE" || mode == "ACCESS EXCLUSIVE"):
			d.lockExclusive(name.Is, mode != "EXCLUSIVE")
		case st.Share:
			d.lockKey(name.Is, engine.Shared)
		default:
			d.lockKey(name.Is, engine.Exclusive)
		}
		// A read of the descriptor would fix the transaction's snapshot.
		d.isCatalogOnly = d.Env.Postgres && !d.Catalog.Shared
		if d.table(name.Is) == nil {
			d.fail(d.noTable(typed))
		}
		d.report("table", name.Is, "locked")
	}
}
