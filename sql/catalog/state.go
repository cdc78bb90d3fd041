package catalog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// State encodes the catalog state that can affect t, for the model checker's fingerprints. It has
// no transaction ID or reading of the clock, only how they compare with those of t.
func (c *Catalog) State(t *Txn) string {
	if c.tables == nil {
		return ""
	}
	var b strings.Builder
	fmt.Fprintln(&b, c.Random, c.hasObjects, t.locks, t.tablesRead, t.drawn, t.deferrals, t.counters)
	fmt.Fprintln(&b, t.changedRows, t.lockedParents, t.removed, t.hasRolledBackCounters,
		t.hasForgottenLocks, t.hasDrawn, t.sources, t.lockedCounters)
	if t.rowFunctions != nil && t.rowFunctions.tables != nil {
		fmt.Fprintln(&b, t.rowFunctions.tables, t.rowFunctions.len())
	}
	for _, key := range slices.Sorted(maps.Keys(c.rowIDs)) {
		fmt.Fprintln(&b, key, *c.rowIDs[key])
	}
	var skipped []string
	for key, state := range c.counters {
		if state.floor != 0 || state.gap != (gap{}) {
			skipped = append(skipped, fmt.Sprintln(key, state.floor, state.gap))
		}
	}
	slices.Sort(skipped)
	fmt.Fprintln(&b, skipped)
	for _, name := range slices.Sorted(maps.Keys(c.tables)) {
		e := c.tables[name]
		fmt.Fprintln(&b, name, e.table != nil, e.stale, e.damaged, e.renamedTo)
		fmt.Fprintln(&b, e.owner.firstName, e.formerOwnerDroppedAt > t.beganAt)
		fmt.Fprintln(&b, e.schemaChangedAt > t.beganAt, c.recentChanges(name, t.beganAt))
	}
	for _, l := range c.exclusive {
		fmt.Fprintln(&b, l.table, l.txn == t.ID, l.blocksReads)
	}
	for _, r := range c.replaced {
		fmt.Fprintln(&b, r.keys, r.number)
	}
	for _, a := range t.accesses {
		fmt.Fprintln(&b, a.kind, a.name, a.isLocked, a.tablesRead, a.exclusive, a.saved, a.change)
		if a.kind == rowsReplaced {
			fmt.Fprintln(&b, a.keys)
		}
		if r := a.rewrite; r != nil {
			fmt.Fprintln(&b, r.Kind, r.Rows, r.NewKeys, r.ReplacesSequence, r.FoundKeys)
		}
		if o := a.original; o != nil {
			fmt.Fprintln(&b, o.Part, o.IsRemovedWithRows)
			for _, set := range o.ReadSets {
				fmt.Fprintln(&b, set.Reads, set.NumStored, set.NumDeleted, set.IsErased)
			}
		}
		if k := a.continuation; k != nil {
			fmt.Fprintln(&b, k.seen, k.own, k.others)
		}
		if a.position != nil {
			fmt.Fprintln(&b, a.position.count)
		}
		if a.change.Effects&drawsValues != 0 {
			fmt.Fprintln(&b, c.hasChanged(a.name, ReplacesSequence, t.firstDrawAt))
		}
		fmt.Fprintln(&b, c.certainlyConflicts(&a), c.mayConflict(&a), c.overlapsValidation(&a), a.id != nil)
	}
	return b.String()
}

// recentChanges describes the changes of a table that are committed after the clock since, or are
// committing. The order of their commits does not matter, so the list is sorted.
func (c *Catalog) recentChanges(table string, since uint64) (list []string) {
	for _, ch := range c.tables[table].changes {
		if ch.at > since {
			list = append(list, fmt.Sprint("committed", ch.Change))
		}
	}
	for _, t := range c.pending {
		for _, a := range t.accesses {
			if a.name == table {
				list = append(list, fmt.Sprint(a.kind, a.change))
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
