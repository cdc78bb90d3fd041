package exec

import (
	"strings"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has CREATE INDEX, DROP INDEX, and the keys of partial indexes and expression indexes.

func (d *definer) createIndex() {
	st := d.Statement
	e := d.editExisting(st.Table, false)
	if e == nil {
		return
	}
	t := e.after
	switch owner := d.names().indexOwner(beside(t, st.Index)); {
	case owner != "" && st.If:
		d.edits = nil
		d.skip("the index " + schema.FormatName(st.Index.Is) + " already exists")
		return
	case owner != "":
		d.fail(sqlerr.New(sqlerr.DuplicateTable, "%s already has an index %s", d.names().format(owner),
			schema.FormatName(st.Index.Is)).At(st.Index.Pos).
			Advise("Choose another name, or DROP INDEX it first."))
	}
	d.takeIndexName(t, st.Index)
	i, err := t.NewIndex(st)
	d.fail(err)
	if i.Name == "" {
		i.Name = t.ChooseIndexName(&i)
	}
	t.Indexes = append(t.Indexes, i)
	d.report("index", i.Name, "created")
}

func (d *definer) dropIndexes() {
	for _, name := range d.Statement.Names {
		var e *edit
		if owner := d.names().indexOwner(name); owner != "" {
			e = d.edit(owner)
		}
		switch {
		case e != nil && e.after.Index(name.Is) != nil && !e.after.Index(name.Is).Constraint:
			e.after.DropIndex(name.Is)
			d.report("index", name.Is, "dropped")
		case e != nil && e.after.HasConstraint(name.Is):
			d.fail(sqlerr.New(sqlerr.DependentObjects, "the index %s belongs to a constraint",
				schema.FormatName(name.Is)).Advise("Use ALTER TABLE ... DROP CONSTRAINT."))
		case d.Statement.If:
			d.skip("there is no index " + schema.FormatName(name.Is))
		default:
			err := sqlerr.New(sqlerr.UndefinedObject, "there is no index %s", schema.FormatName(name.Is))
			sqlerr.WithWireMessage(err, `index "%s" does not exist`, name.Is)
			d.fail(schema.Suggest(err.At(name.Pos), name.Is, indexNames(d.allTables()...)))
		}
	}
}

// indexValues evaluates a computed index for a row. It returns nil if the row is not in the index.
func indexValues(r *Executor, t *schema.Table, i *schema.Index, row types.Row) (values types.Row) {
	rules, err := bind.RulesOf(t, r.Env.Postgres)
	r.fail(err)
	if err != nil {
		return nil
	}
	rule := rules.Indexes[i.Name]
	if rule.Where != nil && !r.evalOn(rule.Where, row).IsTrue() {
		return nil
	}
	for _, e := range rule.Values {
		values = append(values, r.evalOn(e, row))
	}
	return values
}

// ownedKey is Table.OwnedKey for any index. It returns "" if the row conflicts with no other in it.
func ownedKey(r *Executor, t *schema.Table, i *schema.Index, row types.Row) string {
	if !i.Unique {
		return ""
	} else if !i.IsComputed() {
		return t.OwnedKey(i, row)
	}
	if values := indexValues(r, t, i, row); values != nil {
		return t.UniqueKeyOf(i, values)
	}
	return ""
}

// describeExpressions describes the key of a row in an index with expressions, as Table.DescribeValues and
// keyDetail do for columns.
func describeExpressions(r *Executor, t *schema.Table, i *schema.Index, row types.Row) (text, detail string) {
	defer func(was bool) { r.halted = was }(r.halted) // a halted run evaluates nothing
	r.halted = false
	var names, equations []string
	values := indexValues(r, t, i, row)
	for n, value := range values {
		name := i.Elements[n].Operand()
		names = append(names, name)
		equations = append(equations, name+" = "+schema.FormatValue(value))
	}
	return strings.Join(equations, ", "), r.keyDetail(strings.Join(names, ", "), values)
}

// changesIndex reports whether an update changes the keys of a row in an index.
func changesIndex(c *rowChange, i *schema.Index) bool {
	if !i.IsComputed() && !schema.IsLegacyIndex(i) {
		return schema.CompareColumns(i.Columns, c.before, c.after) != 0
	}
	for _, column := range c.table.DependsOn(i) {
		if c.before[column] != c.after[column] { // an expression or a legacy key can tell 1.0 from 1.00
			return true
		}
	}
	return false
}

// hasDeferrableIndex reports whether t has a deferrable unique constraint.
func hasDeferrableIndex(t *schema.Table) bool {
	for i := range t.Indexes {
		if t.Indexes[i].Deferral != parse.NotDeferrable {
			return true
		}
	}
	return false
}
