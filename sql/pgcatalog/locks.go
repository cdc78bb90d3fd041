package pgcatalog

import (
	"strings"

	"conclave/engine/view"
	"conclave/sql/advisory"
	"conclave/sql/tablelock"
	"conclave/sql/types"
)

// lockModes has PostgreSQL's nearest mode for each lock type, shared and exclusive. A writer holds
// a shared lock on its table's descriptor, and DDL an exclusive one.
var lockModes = map[string][2]string{
	"relation": {"RowExclusiveLock", "AccessExclusiveLock"},
	"tuple":    {"ShareLock", "ExclusiveLock"},
}

// lock is a lock or an intent that a transaction holds on a key, or waits for.
type lock struct {
	Key       string
	Txn       uint64
	ID        uint32 // of the transaction's connection, or 0 if it has none
	IsGranted bool
	Mode      string // as in view.Lock, if it is granted
	BlockedBy uint32 // the ID of the blocking transaction's connection, or 0
}

// idsByTxn returns the ID of the connection of each open transaction.
func idsByTxn(connections []Activity) map[uint64]uint32 {
	ids := map[uint64]uint32{}
	for _, a := range connections {
		if a.Txn != 0 {
			ids[a.Txn] = a.ID
		}
		for _, holder := range a.Holders {
			ids[holder] = a.ID
		}
	}
	return ids
}

// locks returns the granted locks, and then those that connections wait for.
func (c *Catalog) locks() (all []lock) {
	if cluster := c.source.Cluster(); cluster != nil {
		ids := idsByTxn(c.source.Activity())
		granted, _ := cluster.LockViews("") // fails only for an unknown node
		for _, l := range granted {
			all = append(all, lock{Key: l.Key, Txn: l.Txn, ID: ids[l.Txn], IsGranted: true, Mode: l.Mode})
		}
	}
	return append(all, c.lockWaits()...)
}

// lockWaits returns the locks that connections wait for.
func (c *Catalog) lockWaits() (all []lock) {
	connections := c.source.Activity()
	ids := idsByTxn(connections)
	for _, a := range connections {
		if w := a.Wait; w.Reason == view.WaitLock || w.Reason == view.WaitInDoubt {
			all = append(all, lock{Key: w.Key, Txn: a.Txn, ID: a.ID, BlockedBy: ids[w.Txn]})
		}
	}
	return all
}

// preparedRows lists pg_prepared_xacts.
func (c *Catalog) preparedRows(add func(...any)) {
	if cluster := c.source.Cluster(); cluster != nil {
		for _, p := range cluster.Prepared() {
			user, at := c.source.PreparedBy(p.Name)
			add(int(p.Txn), p.Name, valueIf(!at.IsZero(), types.OfTime(at)), user, c.database)
		}
	}
}

// lockRows lists pg_locks. The key of a table's descriptor is its name, and the keys of its rows
// and index entries continue with one of / # @.
func (c *Catalog) lockRows(add func(...any)) {
	for _, l := range c.locks() {
		lockType, table := "relation", l.Key
		if i := strings.IndexAny(l.Key, "/#@"); i >= 0 {
			lockType, table = "tuple", l.Key[:i]
		}
		mode := lockModes[lockType][0]
		isWait := tablelock.TableOfWaitKey(l.Key) != ""
		if isWait && l.IsGranted {
			continue
		}
		if isWait || l.Key == tablelock.ReadKey(table) {
			lockType, mode = "relation", "RowShareLock"
		}
		if l.Mode == view.LockExclusive || l.Mode == view.LockIntent {
			mode = lockModes[lockType][1]
		}
		row := []any{lockType, databaseOID(table[:strings.IndexByte(table, ':')+1]), oidOf(table),
			int64(l.Txn),
			valueIf(l.ID != 0, l.ID), valueIf(l.IsGranted, mode), l.IsGranted}
		if _, ids := advisory.ParseKey(l.Key); len(ids) == 1 { // a bigint is shown in two halves
			row = append(row, uint32(ids[0]>>32), uint32(ids[0]), 1)
		} else if ids != nil {
			row = append(row, uint32(ids[0]), uint32(ids[1]), 2)
		}
		if len(row) > 7 {
			row[0], row[2] = "advisory", nil
		}
		add(row...)
	}
}

// blockingPIDs implements pg_blocking_pids. As in PostgreSQL, 0 stands for a prepared transaction.
func (c *Catalog) blockingPIDs(args values) any {
	var pids values
	for _, l := range c.lockWaits() {
		if int64(l.ID) == args[0].N {
			pids = append(pids, types.OfInt(int64(l.BlockedBy)))
		}
	}
	return types.OfArray(types.Int4, pids)
}
