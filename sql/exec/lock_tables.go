package exec

import (
	"slices"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/advisory"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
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
// To lock a key the run halts, and the current step is called again afterwards.
//
// A client of the server first gets the lock in its exact mode from its Peers. It still locks the keys,
// because a prepared transaction keeps only those.

// usesTableLocks reports whether statements lock their tables. conclave's dialect detects conflicts
// at COMMIT instead.
func (r *Executor) usesTableLocks() bool {
	return r.Env.Postgres && !r.Catalog.Lockless && !r.Inspects()
}

// IsLockTable reports whether the job is LOCK TABLE.
func (j *Job) IsLockTable() bool { return j.Statement != nil && j.Statement.Kind == parse.LockTable }

func (r *Executor) isNoWait() bool { return r.IsLockTable() && r.Statement.NoWait }

// needsHolders reports whether the engine gives the transaction no ordinary locks, so that holders
// (package advisory) must take them. A client's transaction that has become READ ONLY later takes its own:
// a holder would wait for the locks that the transaction already has.
func (r *Executor) needsHolders() bool {
	if peers, isClient := r.Poller.(Peers); isClient {
		return peers.BeganReadOnly()
	}
	return r.Txn.Options.ReadOnly
}

// lockKey queues the request for a table lock, unless the transaction has it.
func (r *Executor) lockKey(key string, mode engine.LockMode) {
	if r.halted || r.Inspects() || r.Txn.LockOf(key) >= mode ||
		mode == engine.Shared && r.Advisory.Has(key) {
		return
	}
	noWait := r.isNoWait()
	filter := r.filterOfLock(key, mode)
	// The engine grants a TableLock to a read-only transaction too, and keeps it durably after PREPARE.
	if filter == nil && r.needsHolders() {
		r.advisory.lock(r, advisory.Request{Key: key, Mode: mode, ForTxn: true, NoWait: noWait})
		r.locksTable = r.halted
		return
	}
	op := engine.Op{Kind: engine.OpLock, Key: key, Lock: mode, SetsSnapshot: r.DefersSnapshot, Filter: filter}
	if noWait {
		op.IfLocked = engine.NoWait
	}
	r.enqueue(op)
	r.locksTable = true
}

// filterOfLock returns tooling.TableLock for a request that keeps writers out of a table, or that a writer
// makes. The engine then makes the writer wait for a prepared transaction too (rule L18 in protocol.md).
func (r *Executor) filterOfLock(key string, mode engine.LockMode) engine.RowFilter {
	if !r.usesTableLocks() || r.Catalog.Shared || tablelock.IsReadKey(key) {
		return nil
	}
	if mode == engine.Exclusive {
		// A table that is not committed yet may exist when the lock is granted.
		if object := r.Catalog.Look(r.Txn, key); object != nil && !object.IsTable() {
			return nil
		}
	}
	return tooling.TableLock{}
}

// lockAmongClients takes a client's table lock, and halts the run if it has had to wait. It reports
// whether the keys must be locked next. As in PostgreSQL, a table that is not committed has no locks.
func (r *Executor) lockAmongClients(name string, mode tablelock.Mode) (locksKeys bool) {
	peers, isClient := r.Poller.(Peers)
	if !isClient || r.halted {
		return !r.halted
	}
	if r.Catalog.Look(r.Txn, name) == nil {
		return !r.hasStatementSnapshots() // a fixed snapshot may still have the table
	}
	hasWaited, err := peers.LockTable(tablelock.Lock{Table: name, Mode: mode}, r.isNoWait())
	if err == nil && r.Inspects() && r.wouldWaitForKeys(name) { // it runs no operation of its own
		err = peers.AwaitLock(tablelock.ReadKey(name), engine.Shared)
	}
	r.fail(err)
	if hasWaited {
		r.forgetSchemas()
		r.halted = true
	}
	return !r.halted
}

// wouldWaitForKeys reports whether the first use of a table has to wait for the DDL of a prepared
// transaction.
func (r *Executor) wouldWaitForKeys(name string) bool {
	_, blocksReads := r.Catalog.OtherExclusive(r.Txn, name)
	mayHoldKey := r.Txn.HasForgottenLocks() || r.Txn.LockOf(name) != 0 || r.Txn.LockOf(tablelock.ReadKey(name)) != 0
	return blocksReads && !mayHoldKey && !r.Txn.HasRead(name)
}

// forgetSchemas follows a wait for a table lock, during which the schemas may have changed.
func (r *Executor) forgetSchemas() {
	r.since, r.replacements = r.Catalog.Since(r.Txn), r.Catalog.Replacements()
	// A writer conflicts with no earlier holder of the lock, so only DDL pays for the exact clock.
	if r.ddl != nil || r.Catalog.UsesClocks() {
		r.since = r.Catalog.SinceWait(r.Txn)
	}
	r.loaded = nil
	r.hasNotedSnapshot = false
}

// lockForWriting locks a table whose rows the statement writes. It returns false if the run is halted.
func (r *Executor) lockForWriting(name string) bool {
	r.rebuildStaleKeys(name)
	if r.lockAmongClients(name, tablelock.RowExclusive) && !r.deferTableLock(name) {
		r.lockTable(name, engine.Shared)
	}
	return !r.halted
}

// lockTable locks the key of a descriptor. It returns false if the run is halted.
func (r *Executor) lockTable(name string, mode engine.LockMode) bool {
	if r.usesTableLocks() {
		r.lockKey(name, mode)
	}
	return !r.halted
}

// lockShared keeps a table from being rewritten. A transaction that writes the table must not ask
// for more, because DDL may hold the read lock while it waits for that transaction.
func (r *Executor) lockShared(name string) {
	if r.usesTableLocks() && r.Txn.LockOf(name) == 0 {
		r.lockKey(tablelock.ReadKey(name), engine.Shared)
	}
}

// lockForReading locks a table that the statement reads, if necessary. In PostgreSQL DDL would wait
// for a transaction that has read the table before, so that one does not wait for DDL.
func (r *Executor) lockForReading(name string) {
	mode := tablelock.AccessShare
	if r.File == nil && r.Statement != nil && r.Statement.HasLocks {
		mode = tablelock.RowShare
	}
	switch {
	case name == r.target || !r.lockAmongClients(name, mode):
	case !r.usesTableLocks() || r.Txn.Options.AsOf != 0 || r.Txn.LockOf(name) != 0:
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
	mode := tablelock.Exclusive
	if blocksReads {
		mode = tablelock.AccessExclusive
	}
	if !r.usesTableLocks() || !r.lockAmongClients(name, mode) {
		return
	}
	r.Catalog.WantsExclusive(r.Txn, name, blocksReads)
	// Another request for both keys is waiting for this transaction, and may have the first.
	if isWanted, _ := r.Catalog.OtherExclusive(r.Txn, name); !isWanted || r.Txn.LockOf(name) == 0 {
		r.lockKey(tablelock.ReadKey(name), engine.Exclusive)
	}
	r.lockKey(name, engine.Exclusive)
}

// lockForEdit locks a table whose schema or rows the statement changes.
func (d *definer) lockForEdit(name string) {
	switch mode := d.editMode(); {
	case mode == tablelock.AccessExclusive:
		d.lockExclusive(name, true)
	case d.lockAmongClients(name, mode):
		d.lockTable(name, engine.Exclusive)
	}
}

// editMode returns the mode in which the statement locks the next table that it edits.
func (d *definer) editMode() tablelock.Mode {
	st, needsAll := d.Statement, excludesReads
	if len(d.edits) > 0 { // the table is the other side of a foreign key
		needsAll = dropsForeignKeys
	}
	switch {
	case st == nil || st.Kind == parse.CreateTable:
		return tablelock.ShareRowExclusive
	case st.Kind == parse.CreateIndex:
		return tablelock.Share
	case st.Kind == parse.AlterTable && st.Actions != nil && !slices.ContainsFunc(st.Actions, needsAll):
		return tablelock.ShareRowExclusive
	}
	return tablelock.AccessExclusive
}

// lockImpliedModes takes the weaker modes that PostgreSQL also holds after it has rebuilt the indexes of a
// table, or added a foreign key. LOCK with NOWAIT gets a mode that is held, even if others are waiting.
func (d *definer) lockImpliedModes(e *edit) {
	if e.truncates || e.converted != nil && e.changesDescriptor() {
		d.lockAmongClients(e.name, tablelock.Share)
	}
	if e.before != nil && len(e.after.ForeignKeys) > len(e.before.ForeignKeys) {
		d.lockAmongClients(e.name, tablelock.ShareRowExclusive)
	}
}

// dropsForeignKeys reports whether an action of ALTER TABLE can drop or rebuild a foreign key.
func dropsForeignKeys(a parse.Action) bool {
	return a.Kind == parse.ActionDropColumn || a.Kind == parse.ActionDropConstraint || a.Kind == parse.ActionSetType
}

// excludesReads reports whether an action of ALTER TABLE needs the mode ACCESS EXCLUSIVE.
func excludesReads(a parse.Action) bool {
	addsForeignKey := a.Field == nil && len(a.Constraints) == 1 && a.Constraints[0].Kind == "FOREIGN"
	return !addsForeignKey && a.Kind != parse.ActionRestart && a.Kind != parse.ActionDisableTriggers &&
		a.Kind != parse.ActionEnableTriggers
}

// lockTables runs LOCK TABLE.
func (d *definer) lockTables() {
	st := d.Statement
	if d.isAutocommit() {
		d.fail(sqlerr.New(sqlerr.NoActiveTransaction, "LOCK TABLE needs an open transaction").
			Advise("BEGIN one first."))
	}
	_, isClient := d.Poller.(Peers)
	for _, typed := range st.Names {
		name := d.names().located(typed)
		switch mode := tablelock.Modes[st.LockMode]; {
		case !d.lockAmongClients(name.Is, mode):
		case isClient && mode == tablelock.AccessShare: // a lock on t# would exclude the mode EXCLUSIVE
			d.lockForReading(name.Is)
		case d.usesTableLocks() && mode <= tablelock.RowShare:
			d.lockShared(name.Is)
		case d.usesTableLocks() && mode >= tablelock.Exclusive:
			d.lockExclusive(name.Is, mode == tablelock.AccessExclusive)
		case st.Share:
			d.lockKey(name.Is, engine.Shared)
		default:
			d.lockKey(name.Is, engine.Exclusive)
		}
		// A read of the descriptor would fix the transaction's snapshot.
		d.isCatalogOnly = d.Env.Postgres && !d.Catalog.Shared
		t := d.table(name.Is)
		if t == nil {
			d.fail(d.noTable(typed))
		}
		d.lockedTables = append(d.lockedTables, t)
		d.report("table", name.Is, "locked")
	}
}
