package catalog

import (
	"cmp"
	"slices"
)

// Effects (conflicts.go) only show that two transactions may conflict. A conversion of a column and a new
// CHECK on it do so only if a converted value fails the check. Before COMMIT refuses a transaction for
// its effects, it therefore validates the tables as the commit would leave them. Like the rest of the
// catalog, validation sends no message and takes no virtual time. Without a Validator the effects decide.
// If a crash hides some of the data, COMMIT fails as if it had needed that node.

// Validator examines the data. An order lists transactions as they would commit.
type Validator interface {
	// WouldRefuse reports whether the store would refuse one of the transactions, or their order.
	WouldRefuse(order []*Txn) bool
	// IsSound reports whether the tables would have their constraints and index entries intact, and
	// whether the last transaction would find the rows that its rewrites expect. It fails if a
	// crash hides the data.
	IsSound(c *Catalog, tables []string, order []*Txn) (bool, error)
	// CheckChildren fails if a row that references a table would lack its parent, or if a crash hides the data.
	CheckChildren(c *Catalog, parent string, order []*Txn) error
	// IsCopyCurrent reports whether t would lose no change of an original that its copy has missed, after the
	// commits of the others. It fails if a crash hides the data.
	IsCopyCurrent(c *Catalog, t *Txn, o *Original, others []*Txn) (bool, error)
}

// SetValidator sets the Validator for later commits.
func SetValidator(c *Catalog, v Validator) { c.validator = v }

// NeedsValidator reports whether there is none yet. A transaction that was prepared before a restart can conflict
// with a writer although no schema change has run since.
func NeedsValidator(c *Catalog) bool { return c.validator == nil && !c.Shared }

// checkAccesses fails if t conflicts with a concurrent transaction.
func (c *Catalog) checkAccesses(t *Txn) error {
	var suspect *access
	mayConflict := false
	for i := range t.accesses {
		a := &t.accesses[i]
		switch {
		case c.certainlyConflicts(a) && !c.toleratesReplacement(t, a):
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
	if isSound, err := c.validate(t, tables); !isSound {
		return cmp.Or(err, c.conflictError(suspect))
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

// toleratesReplacement reports whether the only certain conflicts of a are with replacements of its table
// or sequence, and need no refusal: t has used only the new table and sequence, or the store will refuse t if
// the replacement commits.
func (c *Catalog) toleratesReplacement(t *Txn, a *access) bool {
	others := *a
	others.conflicting &^= replacesObject
	if c.certainlyConflicts(&others) {
		return false
	}
	if !c.mayWriteDroppedTable(a) && !c.hasChanged(a.name, ReplacesSequence, t.firstDrawAt) {
		return true
	}
	isUnnoticed := func(pending *Txn) bool { return a.isInvalidatedByTxn(pending) && !c.cannotBothCommit(t, pending) }
	return c.isLeftToStore(t) || (!c.isInvalidatedByCommitted(a) && !slices.ContainsFunc(c.pending, isUnnoticed))
}

// ordersWith returns the orders in which a pending transaction can join an order of commits. A prepared
// transaction has its intents, and so comes first.
func ordersWith(order []*Txn, pending *Txn) (orders [][]*Txn) {
	for i := 0; i == 0 || (i <= len(order) && !pending.outcomeUnknown); i++ {
		orders = append(orders, slices.Insert(slices.Clone(order), i, pending))
	}
	return orders
}

// cannotBothCommit reports whether the store will refuse t or a pending transaction.
func (c *Catalog) cannotBothCommit(t, pending *Txn) bool {
	canCommit := func(order []*Txn) bool { return !c.validator.WouldRefuse(order) }
	return c.validator != nil && !slices.ContainsFunc(ordersWith([]*Txn{t}, pending), canCommit)
}

// These effects can break a foreign key, in its parent and in its child.
const (
	mayBreakParent = UpdatesRows | RemovesRows | RemovesParents | DropsKey
	mayBreakChild  = InsertsRows | UpdatesRows | ConvertsRows | ChecksRows
)

// relatedTables returns the tables on which t has effects, and the other sides of the foreign keys that
// those can break. parents has the tables that such keys reference.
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
			if len(table.Children) > 0 && a.change.Effects&mayBreakParent != 0 {
				tables = append(tables, table.Children...)
				parents = append(parents, a.name)
			}
			for _, fk := range table.ForeignKeys {
				isAffected := func(c int) bool { return a.change.has(mayBreakChild, []string{table.Columns[c].Name}) }
				if slices.ContainsFunc(fk.Columns, isAffected) {
					parents = append(parents, fk.Parent)
				}
			}
		}
	}
	tables = append(tables, parents...)
	slices.Sort(tables)
	return slices.Compact(tables), parents
}

// possibleOrders returns the orders of commits that show whether t is sound, whatever becomes of the pending
// transactions that use the tables. It leaves out those that the store would refuse.
//
// Not every subset of those transactions is needed. A violation involves at most two rows and the descriptor
// that relates them. As the others have been checked against each other, t has a part in it, so two others
// suffice to show it. If both only write rows, one of them suffices.
func (c *Catalog) possibleOrders(t *Txn, tables []string) [][]*Txn {
	var schemaChanges, writers []*Txn
	for _, other := range c.pending {
		var effects Effects
		for _, name := range tables {
			effects |= other.effectsOn(name)
		}
		switch {
		case effects == 0 || c.Store.Outcome(other.ID) == Committed:
		case effects&^effectsOfWriter == 0:
			writers = append(writers, other)
		default:
			schemaChanges = append(schemaChanges, other)
		}
	}
	alone := []*Txn{t}
	orders := [][]*Txn{alone}
	others := slices.Concat(schemaChanges, writers)
	for i, first := range others {
		withFirst := ordersWith(alone, first)
		orders = append(orders, withFirst...)
		if i >= len(schemaChanges) {
			continue
		}
		for _, second := range others[i+1:] {
			for _, order := range withFirst {
				orders = append(orders, ordersWith(order, second)...)
			}
		}
	}
	return slices.DeleteFunc(orders, c.validator.WouldRefuse)
}

// validate reports whether the tables are sound after the commit of t, whatever becomes of the pending
// transactions.
func (c *Catalog) validate(t *Txn, tables []string) (bool, error) {
	if c.validator == nil {
		return false, nil
	}
	for _, order := range c.possibleOrders(t, tables) {
		if isSound, err := c.validator.IsSound(c, tables, order); !isSound {
			return false, err
		}
	}
	return true, nil
}

// checkReplacedKeys fails if t has replaced a referenced column, and has not given the children their
// parents again.
func (c *Catalog) checkReplacedKeys(t *Txn) error {
	if c.validator == nil {
		return nil
	}
	first := 0
	for first < len(t.accesses) && t.accesses[first].change.Effects&ReplacesKey == 0 {
		first++
	}
	if first == len(t.accesses) {
		return nil
	}
	c.hasReplacedKeys = true
	tables, _ := c.relatedTables(t)
	for _, order := range c.possibleOrders(t, tables) {
		for _, name := range tables {
			// ChangesText also marks the new name of a table that has been renamed since.
			if !HasEffect(t, name, ChangesText) {
				continue
			}
			if err := c.validator.CheckChildren(c, name, order); err != nil && len(order) > 1 {
				return c.conflictError(&t.accesses[first])
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}
