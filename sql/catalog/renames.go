package catalog

import "slices"

// RENAME TO drops a table under its old name, so a concurrent writer conflicts with it even if an equal table takes
// that name. If the same table gets the name back, the writer's rows belong to it, and the conflict is withdrawn.

// TableID identifies a table, whatever its name becomes.
type TableID struct {
	firstName string
	// creator is the ID of the transaction that has created the table, or 0 if the catalog has not seen that.
	creator uint64
}

// NamedTable records that t has given a name to a table. from is its former name, or "" if it is new.
func NamedTable(c *Catalog, t *Txn, name, from string) {
	id := TableID{firstName: name, creator: t.ID}
	if from != "" {
		id = c.ownerSeenBy(t, from)
	}
	t.accesses = append(t.accesses, access{kind: tableNamed, name: name, id: &id, isLocked: true})
}

// ownerSeenBy returns the table that has a name in the view of t.
func (c *Catalog) ownerSeenBy(t *Txn, name string) TableID {
	if i := t.last(tableNamed, name); i >= 0 {
		return *t.accesses[i].id
	}
	return c.lastOwnerOf(name)
}

// hasNewOwner reports whether t has given a name to another table than the one that others know by it.
func (c *Catalog) hasNewOwner(t *Txn, name string) bool {
	return c.ownerSeenBy(t, name) != c.lastOwnerOf(name)
}

// LatestNameOf returns the latest name that t has given to the table that others know by name, and whether t has
// renamed that table.
func LatestNameOf(c *Catalog, t *Txn, name string) (latest string, isRenamed bool) {
	id := c.lastOwnerOf(name)
	for _, a := range slices.Backward(t.accesses) {
		if a.kind == tableNamed && *a.id == id {
			return a.name, c.ownerSeenBy(t, a.name) == id
		}
	}
	return "", false
}

// lastOwnerOf returns the latest committed table that has had a name.
func (c *Catalog) lastOwnerOf(name string) TableID {
	if owner := c.entry(name).owner; owner.firstName != "" {
		return owner
	}
	return TableID{firstName: name}
}

// ReplacementOf returns the latest table that has had a name, if one of that name has been dropped or renamed
// since a catalog clock.
func ReplacementOf(c *Catalog, name string, since uint64) (id TableID, isReplaced bool) {
	if t := c.committer(tableNamed, name); t != nil && c.Store.Outcome(t.ID) == Committed {
		return c.ownerSeenBy(t, name), true
	}
	if c.clock == since || !c.isInvalidatedByCommitted(&access{name: name, conflicting: DropsTable, since: since}) {
		return id, false
	}
	return c.lastOwnerOf(name), true
}

// WroteReplacement follows t's first WroteRowsOf on a table, if the rows belong to the result of ReplacementOf.
func WroteReplacement(t *Txn, name string, id TableID) {
	t.accesses[t.last(rowWrite, name)].id = &id
}

// mayWriteDroppedTable reports whether the table of an access has been dropped or renamed, or will be if a pending
// transaction commits.
func (c *Catalog) mayWriteDroppedTable(a *access) bool {
	if a.id == nil {
		return c.hasChanged(a.name, DropsTable, a.since)
	}
	mayDrop := func(t *Txn) bool { return HasEffect(t, a.name, DropsTable) && c.Store.Outcome(t.ID) != Committed }
	id, _ := ReplacementOf(c, a.name, a.since)
	return id != *a.id || slices.ContainsFunc(c.pending, mayDrop)
}

// MovedRowNumbers records that t has read seen from the counter of a table's row numbers, in order to move it.
func MovedRowNumbers(t *Txn, key string, seen int64) {
	position := &counterPosition{count: seen}
	t.accesses = append(t.accesses, access{kind: rowNumbersMoved, name: key, position: position, isLocked: true})
}

// withdrawDrops removes the effect DropsTable from each table that t has given its name back. If a writer has
// reserved row numbers that the moved counter lacks, the renamed tables count as new ones instead.
func (c *Catalog) withdrawDrops(t *Txn) {
	repeatsNumbers := false
	for i := range t.accesses {
		named := &t.accesses[i]
		if named.kind == rowNumbersMoved {
			if count, _, err := c.latestCount(named.name); err != nil || count != named.position.count {
				repeatsNumbers = true
			}
		}
		if named.kind != tableNamed {
			continue
		}
		if repeatsNumbers {
			named.id.creator = t.ID
		}
		if *named.id != c.lastOwnerOf(named.name) {
			continue
		}
		for k := range t.accesses[:i] {
			if a := &t.accesses[k]; a.name == named.name {
				a.change.Effects &^= DropsTable
			}
		}
	}
}

// noteOwner records that a committed transaction has given a name to a table.
func (c *Catalog) noteOwner(name string, id TableID) {
	cached := c.entry(name)
	if id == c.lastOwnerOf(name) {
		cached.noteCommit(committedChange{Change{Effects: DropsTable}, cached.formerOwnerDroppedAt})
		return
	}
	cached.owner = id
	for _, ch := range cached.changes {
		if ch.Effects == DropsTable {
			cached.formerOwnerDroppedAt = ch.at
		}
	}
}
