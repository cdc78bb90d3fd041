package exec

import (
	"cmp"
	"slices"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The errors of violated constraints. Each has a sentence for scripts, and PostgreSQL's message and
// detail for connections, whose drivers parse them.

// setViolated sets the fields that identify a constraint.
func setViolated(err *sqlerr.Error, t *schema.Table, constraint string) {
	err.Wire.Schema = t.Schema()
	err.Table = t.LocalName()
	err.Constraint = constraint
}

// constraintPrefix returns the start of a message about a violated constraint. Only the postgres
// dialect has one, because its clients look for the constraint's name.
func (r *Executor) constraintPrefix(constraint string) string {
	if !r.Env.Postgres {
		return ""
	}
	return `the constraint "` + constraint + `" is violated: `
}

func (r *Executor) notNullViolation(t *schema.Table, col *schema.Column, row types.Row) *sqlerr.Error {
	err := sqlerr.New(sqlerr.NotNullViolation, "%s of %s cannot be NULL",
		schema.FormatName(col.Name), schema.FormatTable(t)).Advise("Give it a value.")
	setViolated(err, t, "")
	err.Column = col.Name
	if r.ddl != nil {
		err.Advise("Give it a value in every existing row, with UPDATE or a new column's DEFAULT.")
		addFailedRow(err, t, row)
		return sqlerr.WithWireMessage(err, `column "%s" of relation "%s" contains null values`,
			col.Name, err.Table)
	}
	err.Wire.Detail = r.rowDetail(t, row)
	return sqlerr.WithWireMessage(err,
		`null value in column "%s" of relation "%s" violates not-null constraint`, col.Name, err.Table)
}

// addFailedRow adds to the advice of a schema change's error at which row it has failed, if that has a primary key.
// A conversion may have made that key NULL, which then names no row.
func addFailedRow(err *sqlerr.Error, t *schema.Table, row types.Row) {
	if key := t.DescribeValues(t.Key.Columns, row); key != "" && !hasNull(row, t.Key.Columns) {
		err.Fix = strings.TrimSpace(err.Fix + " The first row that fails has " + key + ".")
	}
}

func (r *Executor) checkViolation(t *schema.Table, check schema.Check, row types.Row) *sqlerr.Error {
	shown := schema.Union(t.Key.Columns, t.CheckColumns(check))
	err := sqlerr.New(sqlerr.CheckViolation, "%sCHECK (%s) fails for the row with %s",
		r.constraintPrefix(check.Name), check.Text, t.DescribeValues(shown, row)).
		Advise("Nothing was changed.")
	setViolated(err, t, check.Name)
	if r.ddl != nil {
		// PostgreSQL's message names no row.
		if r.ddl.convertsColumn() {
			err.Advise("After the conversion, a row would have %s.", t.DescribeValues(shown, row))
		} else if r.Env.Postgres {
			err.Advise("Correct the row with %s first.", t.DescribeValues(shown, row))
		}
		return sqlerr.WithWireMessage(err,
			`check constraint "%s" of relation "%s" is violated by some row`, check.Name, err.Table)
	}
	err.Wire.Detail = r.rowDetail(t, row)
	return sqlerr.WithWireMessage(err, `new row for relation "%s" violates check constraint "%s"`,
		err.Table, check.Name)
}

const alreadyHas = "%s already has a row with %s"

func (r *Executor) duplicate(w *write, format string) *sqlerr.Error {
	t := w.table
	i := cmp.Or(w.unique, &t.Key)
	if main := r.mainInsert(); main != nil && main.Table == t && w.key != "" {
		r.sequences.unused = r.sequences.rows - int64(w.n+1)
	}
	var values, key string
	column := -1
	if i.HasExpression() {
		values, key = describeExpressions(r, t, i, w.after)
	} else {
		values = t.DescribeValues(i.Columns, w.after)
		key = r.keyDetail(t.ColumnList(i.Columns), valuesOf(w.after, i.Columns))
		column = i.Columns[0]
	}
	err := sqlerr.New(sqlerr.UniqueViolation, format, schema.FormatTable(t), values).
		Advise("The primary key allows only one.")
	if i.Name != "" {
		err.Advise("The unique index %s allows only one.", schema.FormatName(i.Name))
	}
	setViolated(err, t, t.NameOf(i))
	message := `duplicate key value violates unique constraint "` + err.Constraint + `"`
	if r.Env.Postgres {
		err.What = message + ": " + err.What
	}
	err.Detail = key + " already exists."
	if r.ddl != nil {
		message = `could not create unique index "` + err.Constraint + `"`
		err.Wire.Detail = key + " is duplicated."
	}
	return r.File.Locate(sqlerr.WithWireMessage(err, "%s", message), w.n, column)
}

// violation returns the error of the foreign key. format has three verbs: for the parent table, the
// referenced values, and the child table.
func (task *referenceTask) violation(r *Executor, format string, parent types.Row) *sqlerr.Error {
	err := sqlerr.New(sqlerr.ForeignKeyViolation, format, schema.FormatTable(task.parent),
		task.parent.DescribeValues(task.referenced, parent), schema.FormatTable(task.child))
	err.What = r.constraintPrefix(task.fk.Name) + err.What
	setViolated(err, task.child, task.fk.Name)
	return err
}

// failWithoutParent fails for a child that references the values of row. n is the child's row number in
// an imported file.
func (task *referenceTask) failWithoutParent(r *Executor, row types.Row, n int) {
	err := task.violation(r, "%s has no row with %s, which %s references", row)
	key := r.keyDetail(unquotedNames(task.child, task.fk.Columns), valuesOf(row, task.referenced))
	err.Detail = key + ` is not present in table "` + task.parent.LocalName() + `".`
	sqlerr.WithWireMessage(err, `insert or update on table "%s" violates foreign key constraint "%s"`,
		err.Table, err.Constraint)
	err.Advise("Insert that row first.")
	if r.ddl != nil && r.ddl.convertsColumn() {
		err.Advise("The foreign key must hold for the converted values. To convert both sides, drop it first.")
	}
	r.fail(r.File.Locate(err, n, task.fk.Columns[0]))
}

// failStillReferenced fails for a parent that is missing, although it has a child.
func (task *referenceTask) failStillReferenced(r *Executor, c rowChange) {
	if task.wasDeferred && !task.wasRemovedFirst(c.before) {
		task.failWithoutParent(r, c.before, 0)
		return
	}
	err := task.violation(r, "the row of %s with %s is still referenced by %s", c.before)
	key := r.keyDetail(unquotedNames(task.parent, task.referenced), valuesOf(c.before, task.referenced))
	err.Detail = key + ` is still referenced from table "` + err.Table + `".`
	sqlerr.WithWireMessage(err,
		`update or delete on table "%s" violates foreign key constraint "%s" on table "%s"`,
		task.parent.LocalName(), err.Constraint, err.Table)
	r.fail(err.Advise("Delete those rows first, or declare ON DELETE CASCADE."))
}

// wasRemovedFirst reports whether the earliest deferred check of a missing parent is that of its
// removal. PostgreSQL runs the checks in the order of the writes.
func (task *referenceTask) wasRemovedFirst(parent types.Row) bool {
	first := slices.IndexFunc(task.changes, func(c rowChange) bool {
		return schema.CompareColumns(task.referenced, c.before, parent) == 0
	})
	return first >= 0 && task.changes[first].wasParent
}

// unquotedNames lists columns as PostgreSQL does for a foreign key. For an index it quotes them.
func unquotedNames(t *schema.Table, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = t.Columns[c].Name
	}
	return strings.Join(names, ", ")
}

// keyDetail formats a key as PostgreSQL does: Key (id)=(7).
func (r *Executor) keyDetail(columns string, values types.Row) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = r.detailText(v)
	}
	return "Key (" + columns + ")=(" + strings.Join(texts, ", ") + ")"
}

// rowDetail formats a row as PostgreSQL does: Failing row contains (7, null).
func (r *Executor) rowDetail(t *schema.Table, row types.Row) string {
	const maxValueBytes = 64
	var texts []string
	for _, c := range t.Visible() {
		text := r.detailText(row[c])
		if len(text) > maxValueBytes {
			text = strings.ToValidUTF8(text[:maxValueBytes], "") + "..."
		}
		texts = append(texts, text)
	}
	return "Failing row contains (" + strings.Join(texts, ", ") + ")."
}

func (r *Executor) detailText(v types.Value) string {
	if v.IsNull() {
		return "null"
	}
	if r.Env.HasISOIntervals {
		v = v.WithISOIntervals()
	}
	return v.Text(r.Env.Zone)
}
