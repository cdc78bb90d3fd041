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
		t.hasForgottenLocks, t.lockedCounters)
	for _, key := range slices.Sorted(maps.Keys(c.rowIDs)) {
		fmt.Fprintln(&b, key, *c.rowIDs[key])
	}
	for _, name := range slices.Sorted(maps.Keys(c.tables)) {
		e := c.tables[name]
		fmt.Fprintln(&b, name, e.table != nil, e.stale, e.renamedTo)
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
		fmt.Fprintln(&b, a.conflicting, a.ordered, a.count, c.conflictsOf(&a))
	}
	return b.String()
}

// recentChanges describes the changes of a table that are committed after the clock since, or are
// committing. The order of their commits does not matter, so the list is sorted.
func (c *Catalog) recentChanges(table string, since uint64) (list []string) {
	for _, ch := range c.tables[table].changes {
		if ch.at > since {
			list = append(list, fmt.Sprint("committed", ch.change))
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
