package schema

import (
	"slices"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Building and changing a Table. After the last change, Table.Seal computes the derived fields and
// the stored form; until then the table is unsealed.

// rowID is the name of the hidden column that numbers the rows of a table without a primary key. No
// declared column can have an empty name.
const rowID = ""

// New builds an unsealed table from a CREATE TABLE statement in the given dialect.
func New(st *parse.Statement, postgres bool) (*Table, *sqlerr.Error) {
	name := st.Table.Is
	if err := checkTableName(name); err != nil {
		return nil, err
	}
	t := &Table{Name: name, Prefix: st.Prefix, ByColumn: st.ByColumn, Storage: parse.StorageOf(st)}
	for i := range st.Fields {
		if err := t.AddColumn(&st.Fields[i], postgres); err != nil {
			return nil, err
		}
	}
	for _, c := range st.Constraints {
		if err := t.AddConstraint(c); err != nil {
			if err.State == sqlerr.UndefinedColumn && c.Kind != "FOREIGN" {
				sqlerr.WithPosition(err, c.Name.Pos)
			}
			return nil, err
		}
	}
	return t, nil
}

func checkTableName(name string) *sqlerr.Error {
	if name != "saga" && name != "when" {
		return nil
	}
	return sqlerr.New(sqlerr.ReservedName,
		"sagas and services use the keys under %s/", name).
		Advise("Give the table another name.")
}

// Clone returns a copy of t that can be edited.
func (t *Table) Clone() *Table {
	c := *t
	c.Columns, c.Indexes, c.Checks = slices.Clone(t.Columns), slices.Clone(t.Indexes),
		slices.Clone(t.Checks)
	c.ForeignKeys, c.Children, c.Compiled = slices.Clone(t.ForeignKeys), slices.Clone(t.Children),
		nil
	c.partComments = slices.Clone(t.partComments)
	return &c
}

// AddColumn appends a column.
func (t *Table) AddColumn(f *parse.Field, postgres bool) *sqlerr.Error {
	c := NewColumn(f.Name.Is, f.Decl.In(postgres))
	c.NotNull, c.Sequence = f.NotNull || f.Sequence != nil, f.Sequence
	c.DefaultExpr, c.DefaultText = f.Default, f.DefaultText
	switch {
	case t.Column(c.Name) >= 0:
		return sqlerr.New(sqlerr.DuplicateColumn, "%s already has a column %s", FormatTable(t),
			FormatName(c.Name)).At(f.Name.Pos)
	case f.Decl.Named.Is != "":
		return sqlerr.New(sqlerr.UndefinedObject, "there is no type %s", FormatName(f.Decl.Named.Is))
	case c.Sequence != nil && c.Type != types.Int:
		return sqlerr.New(sqlerr.InvalidParameter, "an identity column must have an integer type").
			At(f.Name.Pos)
	}
	t.Columns = append(t.Columns, c)
	return nil
}

// DropColumn removes a column, and the indexes and constraints that contain it.
func (t *Table) DropColumn(c int) {
	renumber := func(columns []int) []int {
		columns = slices.Clone(columns)
		for i := range columns {
			if columns[i] > c {
				columns[i]--
			}
		}
		return columns
	}
	t.Checks = slices.DeleteFunc(t.Checks, func(k Check) bool {
		return slices.Contains(t.CheckColumns(k), c)
	})
	t.Indexes = slices.DeleteFunc(t.Indexes, func(i Index) bool {
		return slices.Contains(t.DependsOn(&i), c)
	})
	t.ForeignKeys = slices.DeleteFunc(t.ForeignKeys, func(fk ForeignKey) bool {
		return slices.Contains(fk.Columns, c)
	})
	if slices.Contains(t.Key.Columns, c) {
		t.Key.Columns, t.keyName = nil, ""
	}
	t.Key.Columns, t.Columns = renumber(t.Key.Columns), slices.Delete(t.Columns, c, c+1)
	for i := range t.Indexes {
		t.Indexes[i].Columns = renumber(t.Indexes[i].Columns)
	}
	for i := range t.ForeignKeys {
		t.ForeignKeys[i].Columns = renumber(t.ForeignKeys[i].Columns)
	}
	t.dropComments()
}

// HasConstraint reports whether a constraint or an index of t has the name.
func (t *Table) HasConstraint(name string) bool {
	return t.hasIndex(name) || t.HasRule(name)
}

// IsConstraint is HasConstraint without the indexes of CREATE INDEX, whose names a constraint can share.
func (t *Table) IsConstraint(name string) bool {
	return t.HasRule(name) || t.hasIndex(name) && (t.Index(name) == nil || t.Index(name).Constraint)
}

func (t *Table) hasIndex(name string) bool {
	return t.HasKey() && name == t.KeyName() || t.Index(name) != nil
}

// HasRule reports whether a CHECK or a foreign key of t has the name.
func (t *Table) HasRule(name string) bool {
	return slices.ContainsFunc(t.Checks, func(c Check) bool { return c.Name == name }) ||
		slices.ContainsFunc(t.ForeignKeys, func(fk ForeignKey) bool { return fk.Name == name })
}

// ChooseName returns an unused name for a constraint or an index, formed as in PostgreSQL.
func (t *Table) ChooseName(columns []int, suffix string) string {
	base := t.LocalName()
	for _, c := range columns {
		base += "_" + t.Columns[c].Name
	}
	return t.unusedName(base, suffix)
}

// ChooseIndexName is ChooseName for an index, which can have expressions.
func (t *Table) ChooseIndexName(i *Index) string {
	return t.unusedName(t.LocalName()+"_"+strings.Join(t.ElementNames(i), "_"), "idx")
}

// ElementNames returns distinct names for the elements of an index, formed as in PostgreSQL.
func (t *Table) ElementNames(i *Index) (names []string) {
	for _, e := range t.ElementsOf(i) {
		base := "expr"
		if e.Expr.IsColumn() {
			base = e.Expr.Value.S
		} else if e.Operand() == e.Text {
			base = e.Expr.Name
		}
		name := base
		for n := 1; slices.Contains(names, name); n++ {
			name = base + strconv.Itoa(n)
		}
		names = append(names, name)
	}
	return names
}

func (t *Table) unusedName(base, suffix string) string {
	// An index's name is part of its keys, in which these characters are separators.
	base = strings.NewReplacer("/", "_", "@", "_", "#", "_").Replace(base) + "_" + suffix
	name := base
	for n := 1; t.HasConstraint(name); n++ {
		name = base + strconv.Itoa(n)
	}
	return name
}

// AddConstraint adds a constraint. It does not look at the parent of a foreign key.
func (t *Table) AddConstraint(c parse.Constraint) *sqlerr.Error {
	columns, err := t.Resolve(c.Columns...)
	if err != nil {
		return err
	}
	name := func(columns []int, suffix string) string {
		if c.Name.Is == "" {
			return t.ChooseName(columns, suffix)
		}
		return c.Name.Is
	}
	switch {
	case c.Kind == "PRIMARY" && t.HasKey():
		return sqlerr.New(sqlerr.InvalidTableDef, "%s already has a primary key",
			FormatTable(t))
	case t.IsConstraint(c.Name.Is), t.hasIndex(c.Name.Is) && (c.Kind == "PRIMARY" || c.Kind == "UNIQUE"):
		return t.errConstraintExists(c.Name)
	case c.Kind == "PRIMARY":
		if hidden := t.Column(rowID); hidden >= 0 {
			t.DropColumn(hidden)
		}
		// Resolve again, because dropping the hidden column can renumber the others.
		t.Key.Columns, _ = t.Resolve(c.Columns...)
		t.keyName = c.Name.Is
	case c.Kind == "UNIQUE":
		t.Indexes = append(t.Indexes, Index{
			Name: name(columns, "key"), Columns: columns, Constraint: true,
			Unique: c.Deferral == parse.NotDeferrable, Deferral: c.Deferral,
		})
	case c.Kind == "CHECK":
		check := Check{Text: c.Check.Name.Is, Expr: c.Check.Expr}
		// As in PostgreSQL, the name includes a column only if there is exactly one.
		if columns = t.CheckColumns(check); len(columns) > 1 {
			columns = nil
		}
		check.Name = name(columns, "check")
		t.Checks = append(t.Checks, check)
	default:
		fk := ForeignKey{name(columns, "fkey"), columns, c.Parent.Is, nil, c.OnDelete, c.OnUpdate,
			c.Deferral}
		for _, n := range c.ParentColumns {
			fk.ParentColumns = append(fk.ParentColumns, n.Is)
		}
		t.ForeignKeys = append(t.ForeignKeys, fk)
	}
	return nil
}

// DropIndex removes an index.
func (t *Table) DropIndex(name string) {
	t.Indexes = slices.DeleteFunc(t.Indexes, func(i Index) bool { return i.Name == name })
	t.dropComments()
}

// DropConstraint removes a constraint.
func (t *Table) DropConstraint(name string) {
	if t.HasKey() && name == t.KeyName() {
		t.Key.Columns, t.keyName = nil, ""
	}
	t.Indexes = slices.DeleteFunc(t.Indexes, func(i Index) bool { return i.Name == name && i.Constraint })
	t.Checks = slices.DeleteFunc(t.Checks, func(c Check) bool { return c.Name == name })
	t.ForeignKeys = slices.DeleteFunc(t.ForeignKeys, func(fk ForeignKey) bool {
		return fk.Name == name
	})
	t.dropComments()
}

// derive computes the fields that follow from the others. A table without a key gets a hidden one.
func (t *Table) derive() {
	if len(t.Key.Columns) == 0 && t.IsTable() {
		c := NewColumn(rowID, types.Of(types.Int))
		c.Hidden, c.Sequence = true, &Sequence{Start: 1, Step: 1}
		t.Key.Columns, t.Columns = []int{len(t.Columns)}, append(t.Columns, c)
	}
	t.Key.Unique, t.Key.prefix = true, t.Name+"/"
	for i := range t.Columns {
		c := &t.Columns[i]
		c.inKey, c.label = slices.Contains(t.Key.Columns, i), string(appendQuoted(nil, c.Name))+"="
		c.NotNull, c.Default = c.NotNull || c.inKey, types.Value{}
		if e := c.DefaultExpr; e != nil && e.Op == parse.Literal {
			c.Default = e.Value
		}
	}
	for i := range t.Indexes {
		t.Indexes[i].prefix = t.Name + "@" + t.Indexes[i].Name + "/"
	}
	isAmbiguous := func(c int) bool { return types.HasSeveralTexts(t.Columns[c].Decl.Elem) }
	for _, i := range t.AllIndexes() {
		i.isLegacy = !t.HasCanonicalKeys && !i.HasExpression() && slices.ContainsFunc(i.Columns, isAmbiguous)
	}
}

// ValidateIndexes fails if a column of an index has a type without an order.
func (t *Table) ValidateIndexes() *sqlerr.Error {
	for _, i := range t.AllIndexes() {
		for _, c := range i.Columns {
			if t.Columns[c].Type == types.JSON && !i.HasExpression() {
				return sqlerr.New(sqlerr.UndefinedObject, "a json column cannot be indexed").
					WithCode(errcode.Type)
			}
		}
	}
	return nil
}
