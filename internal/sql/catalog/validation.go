package catalog

import (
	"slices"

	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// Effects (conflicts.go) only show that two transactions may conflict. A conversion of a column and a new
// CHECK on it do so only if a converted value fails the check. Before COMMIT refuses a transaction for
// its effects, it therefore validates the tables as the commit would leave them. Like the rest of the
// catalog, validation sends no message and takes no virtual time. Without a Validator, or if a crash hides
// some of the data, the effects decide.

// Validator examines the data. An order lists transactions as they would commit.
type Validator interface {
	// WouldRefuse reports whether the store would refuse one of the transactions.
	WouldRefuse(order []*Txn) bool
	// IsSound reports whether the tables would have their constraints and index entries intact, and
	// whether the last transaction would find the rows that its rewrites expect.
	IsSound(c *Catalog, tables []string, order []*Txn) bool
}

// SetValidator sets the Validator for later commits.
func SetValidator(c *Catalog, v Validator) { c.validator = v }

// Rewrite is what a statement that replaces or removes the rows of a table expects of them.
type Rewrite struct {
	// Table is the schema with which the statement has read the rows.
	Table *schema.Table
	// Rows has the rows that must be unchanged. It is empty if locks or the store ensure that.
	Rows []types.Row
	// NeedsAllRows is set if the table must have no row that the transaction does not write.
	NeedsAllRows bool
}

// Rewrote records a Rewrite of t.
func Rewrote(t *Txn, r Rewrite) {
	t.accesses = append(t.accesses, access{kind: rowsRewritten, name: r.Table.Name, rewrite: &r})
}

// RewritesOf returns what Rewrote has recorded for a table.
func RewritesOf(t *Txn, table string) (list []*Rewrite) {
	for _, a := range t.accesses {
		if a.kind == rowsRewritten && a.name == table {
			list = append(list, a.rewrite)
		}
	}
	return list
}

// checkAccesses fails if t conflicts with a concurrent transaction.
func (c *Catalog) checkAccesses(t *Txn) error {
	var suspect *access
	mayConflict := false
	for i := range t.accesses {
		a := &t.accesses[i]
		switch {
		case c.certainlyConflicts(a):
			return c.conflictError(a)
		case !mayConflict && c.mayConflict(a):
			suspect = a
			mayConflict = true
		case suspect == nil && c.overlapsValidation(a):
			suspect = a
		}
	}
	if suspect == nil || c.isLeftToStore(t) {
		return nil
	}
	tables, parents := c.relatedTables(t)
	if !c.validate(t, tables) {
		return c.conflictError(suspect)
	}
	// Validation has found parents without locking their guards, so a concurrent transaction that
	// changes them must be validated too. That one passes the duty on only if it has a conflict of its own.
	for i := 0; mayConflict && i < len(parents); i++ {
		c.hasValidatedParents = true
		Changed(c, t, parents[i], Change{Effects: validatesParents}, 0, true)
	}
	return nil
}

// overlapsValidation reports whether a changes a table in which the validation of a concurrent transaction
// has found parents.
func (c *Catalog) overlapsValidation(a *access) bool {
	const removesParents = UpdatesRows | RemovesParents
	return c.hasValidatedParents && a.change.Effects&removesParents != 0 &&
		c.hasChanged(a.name, validatesParents, a.since)
}

// isLeftToStore reports whether the store will refuse t. The catalog then need not, and the store's error
// names the key.
func (c *Catalog) isLeftToStore(t *Txn) bool {
	return c.validator != nil && c.validator.WouldRefuse([]*Txn{t})
}

// ordersWith returns the orders in which t and a pending transaction can commit. A prepared transaction
// has its intents, and so comes first.
func (t *Txn) ordersWith(pending *Txn) [][]*Txn {
	if pending.outcomeUnknown {
		return [][]*Txn{{pending, t}}
	}
	return [][]*Txn{{pending, t}, {t, pending}}
}

// cannotBothCommit reports whether the store will refuse t or a pending transaction.
func (c *Catalog) cannotBothCommit(t, pending *Txn) bool {
	canCommit := func(order []*Txn) bool { return !c.validator.WouldRefuse(order) }
	return c.validator != nil && !slices.ContainsFunc(t.ordersWith(pending), canCommit)
}

// relatedTables returns the tables on which t has effects, with their parents and children. parents has
// those among them that a foreign key references.
func (c *Catalog) relatedTables(t *Txn) (tables, parents []string) {
	viewers := append([]*Txn{t, new(Txn)}, c.pending...)
	for _, a := range t.accesses {
		if a.change.Effects == 0 {
			continue
		}
		tables = append(tables, a.name)
		for _, viewer := range viewers {
			table := c.Look(viewer, a.name)
			if !table.IsTable() {
				continue
			}
			tables = append(tables, table.Children...)
			if len(table.Children) > 0 {
				parents = append(parents, a.name)
			}
			for _, fk := range table.ForeignKeys {
				parents = append(parents, fk.Parent)
			}
		}
	}
	tables = append(tables, parents...)
	slices.Sort(tables)
	return slices.Compact(tables), parents
}

// validate reports whether the tables are sound after the commit of t, whatever becomes of a pending
// transaction that uses them. It gives up if there are several of those, as their orders multiply.
func (c *Catalog) validate(t *Txn, tables []string) bool {
	if c.validator == nil {
		return false
	}
	orders := [][]*Txn{{t}}
	for _, other := range c.pending {
		usesTables := slices.ContainsFunc(tables, func(name string) bool { return other.effectsOn(name) != 0 })
		switch {
		case !usesTables || c.Store.Outcome(other.ID) == Committed:
		case len(orders) > 1:
			return false
		default:
			orders = append(orders, t.ordersWith(other)...)
		}
	}
	for _, order := range orders {
		if !c.validator.WouldRefuse(order) && !c.validator.IsSound(c, tables, order) {
			return false
		}
	}
	return true
}
