// Package schema describes tables, and maps them and their rows to keys.
//
//	t                 the table's descriptor: the text of its CREATE statements
//	t/bob             a row, by primary key: balance=100 city=Oslo
//	t/bob/balance     with LAYOUT COLUMNS, one column of the row: 100
//	t@i/Oslo/bob      an entry of the secondary index i
//	t#i/Oslo          if i is UNIQUE, the uniqueness key: two writers of the value conflict on it
//	t#/id             the counter of the sequence of the column id
package schema

import (
	"cmp"
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// Sequence holds the options of a SERIAL or identity column.
type Sequence = parse.Sequence

// Column is a column of a table or of a result.
type Column struct {
	Name    string
	Type    types.Kind // the kind of its values
	NotNull bool
	Default types.Value // the default, if that is a literal

	// Decl is the declared type, such as varchar(20).
	Decl        types.Type
	Hidden      bool // the row number of a table without a primary key
	DefaultText string
	DefaultExpr *parse.Expr
	Sequence    *Sequence
	Comment     string

	inKey bool
	label string // the prefix of its value in an encoded row, such as balance=
}

// NewColumn returns a column of a result.
func NewColumn(name string, t types.Type) Column {
	return Column{Name: name, Type: t.Kind.Class(), Decl: t}
}

// Index is an index on some columns. The primary key is an Index without a name.
type Index struct {
	Name       string
	Columns    []int
	Unique     bool
	Constraint bool // it belongs to a UNIQUE constraint

	prefix   string // the prefix of its keys
	isLegacy bool   // see IsLegacyIndex

	// Deferral is set for a deferrable unique constraint. Its index is not Unique, and allows duplicates
	// until they are checked.
	Deferral parse.Deferral
	Elements []Element // nil if it has only columns, without options
	Where    Check     // its Expr is nil unless the index is partial
	Method   string    // "" for btree
}

// Check is a CHECK constraint.
type Check struct {
	Name, Text string
	Expr       *parse.Expr
}

// ForeignKey is a FOREIGN KEY constraint. An action is "" for NO ACTION.
type ForeignKey struct {
	Name               string
	Columns            []int
	Parent             string
	ParentColumns      []string
	OnDelete, OnUpdate string
	Deferral           parse.Deferral
}

// Table is a parsed descriptor. It is immutable once Seal has been called: a schema change edits a
// clone. Key is the primary key, and Indexes has the secondary indexes. Lists of columns hold
// positions in Columns.
type Table struct {
	Name     string
	Columns  []Column
	Key      Index
	Indexes  []Index
	ByColumn bool // LAYOUT COLUMNS

	Checks      []Check
	ForeignKeys []ForeignKey
	Children    []string // the tables whose foreign keys reference this one
	Compiled    any      // the binder's cache of its defaults and checks

	// Prefix is the start of Name that stands for the database and the schema; see names.go.
	Prefix           string
	Comment          string
	Storage          parse.Storage
	SkipsForeignKeys bool // DISABLE TRIGGER ALL
	// These are set in objects that are not tables; see object.go.
	Class     string
	IsDropped bool
	Owner     Owner

	// HasCanonicalKeys says that the keys have the canonical text of an array, and not the text of the row.
	// It is set once the table gets an index for which the two can differ.
	HasCanonicalKeys bool
	// ExpressionsVersion is the version of the expressions that have computed the uniqueness keys; see index.go.
	// It is 0 until the table needs one.
	ExpressionsVersion int

	// lifetime says what else drops a sequence that is an object, apart from DROP SEQUENCE and its owner.
	lifetime parse.Lifetime

	partComments []partComment
	keyName      string
	create       string // the CREATE TABLE of the descriptor
	descriptor   string
}

// Descriptor returns the value of the table's key.
func (t *Table) Descriptor() string { return t.descriptor }

// HasKey reports whether the table has a declared primary key.
func (t *Table) HasKey() bool {
	return len(t.Key.Columns) > 0 && !t.Columns[t.Key.Columns[0]].Hidden
}

// KeyName returns the name of the primary key constraint.
func (t *Table) KeyName() string { return cmp.Or(t.keyName, t.LocalName()+"_pkey") }

// NameOf returns the name of an index or of the primary key.
func (t *Table) NameOf(i *Index) string { return cmp.Or(i.Name, t.KeyName()) }

// Column returns the index of the named column, or -1.
func (t *Table) Column(name string) int {
	for i := range t.Columns {
		if t.Columns[i].Name == name {
			return i
		}
	}
	return -1
}

// Resolve returns the indexes of the named columns.
func (t *Table) Resolve(names ...parse.Name) ([]int, *sqlerr.Error) {
	columns := make([]int, len(names))
	for i, n := range names {
		columns[i] = t.Column(n.Is)
		if columns[i] < 0 {
			return nil, Suggest(sqlerr.New(sqlerr.UndefinedColumn, "%s has no column %s",
				FormatTable(t), FormatName(n.Is)).At(n.Pos), n.Is, t.ColumnNames())
		}
	}
	return columns, nil
}

// Index returns the named index, or nil.
func (t *Table) Index(name string) *Index {
	if i := slices.IndexFunc(t.Indexes, func(i Index) bool { return i.Name == name }); i >= 0 {
		return &t.Indexes[i]
	}
	return nil
}

// ForeignKey returns the named foreign key, or nil.
func (t *Table) ForeignKey(name string) *ForeignKey {
	if i := slices.IndexFunc(t.ForeignKeys, func(fk ForeignKey) bool { return fk.Name == name }); i >= 0 {
		return &t.ForeignKeys[i]
	}
	return nil
}

// AllIndexes returns the primary key, followed by the other indexes.
func (t *Table) AllIndexes() []*Index {
	all := []*Index{&t.Key}
	for i := range t.Indexes {
		all = append(all, &t.Indexes[i])
	}
	return all
}

// UniqueOn returns the primary key or a unique index on exactly these columns, or nil.
func (t *Table) UniqueOn(columns []int) *Index {
	for _, i := range t.AllIndexes() {
		if i.IsKey() && len(i.Columns) == len(columns) &&
			len(Union(columns, i.Columns)) == len(columns) {
			return i
		}
	}
	return nil
}

// Referenced returns the columns of t that a foreign key references. A missing one is -1.
func (t *Table) Referenced(fk *ForeignKey) (columns []int) {
	for _, name := range fk.ParentColumns {
		columns = append(columns, t.Column(name))
	}
	return columns
}

// ColumnNames returns the names of all columns that are not hidden.
func (t *Table) ColumnNames() (names []string) {
	for _, c := range t.Columns {
		if !c.Hidden {
			names = append(names, c.Name)
		}
	}
	return names
}

// Visible returns the indexes of the columns that are not hidden.
func (t *Table) Visible() []int {
	columns := make([]int, 0, len(t.Columns))
	for c := range t.Columns {
		if !t.Columns[c].Hidden {
			columns = append(columns, c)
		}
	}
	return columns
}

// ColumnList returns the names of the columns, separated by commas.
func (t *Table) ColumnList(columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = parse.QuoteName(cmp.Or(t.Columns[c].Name, "rowid"))
	}
	return strings.Join(names, ", ")
}

// DescribeValues formats some columns of a row for a message: name = 'bob'.
func (t *Table) DescribeValues(columns []int, row types.Row) string {
	var parts []string
	for _, c := range columns {
		if !t.Columns[c].Hidden {
			parts = append(parts, FormatName(t.Columns[c].Name)+" = "+FormatValue(row[c]))
		}
	}
	return strings.Join(parts, ", ")
}

// CheckColumns returns the columns that a CHECK constraint refers to.
func (t *Table) CheckColumns(c Check) (columns []int) {
	c.Expr.Find(func(e *parse.Expr) bool {
		if !e.IsColumn() {
			return false
		}
		if i := t.Column(e.Value.S); i >= 0 && !slices.Contains(columns, i) {
			columns = append(columns, i)
		}
		return false
	})
	return columns
}

// Union returns a followed by the elements of b that are not in a.
func Union(a, b []int) []int {
	a = slices.Clip(a)
	for _, c := range b {
		if !slices.Contains(a, c) {
			a = append(a, c)
		}
	}
	return a
}

// Overlap reports whether two lists of columns have one in common.
func Overlap(a, b []int) bool {
	return slices.ContainsFunc(a, func(c int) bool { return slices.Contains(b, c) })
}

// CompareColumns orders two rows by some of their columns.
func CompareColumns(columns []int, a, b types.Row) (order int) {
	for i := 0; i < len(columns) && order == 0; i++ {
		order = a[columns[i]].Compare(b[columns[i]])
	}
	return order
}

// Suggest sets the advice of e to the closest of names, or else to a list of all of them.
func Suggest(e *sqlerr.Error, name string, names []string) *sqlerr.Error {
	if near := phrase.Nearest(name, names); near != "" {
		return e.Advise("Did you mean %s?", parse.QuoteName(near))
	}
	if len(names) == 0 {
		return e
	}
	return e.Advise("There %s %s.", phrase.Form(len(names), "is only", "are"),
		phrase.Cut(phrase.And(names), 200))
}

// FormatValue formats a value for a message.
func FormatValue(v types.Value) string { return phrase.Cut(v.Literal(), 60) }

// FormatName formats an identifier for a message.
func FormatName(name string) string { return phrase.Cut(parse.QuoteName(name), 60) }
