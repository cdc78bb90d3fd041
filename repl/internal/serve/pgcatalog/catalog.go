// Package pgcatalog provides the parts of pg_catalog and information_schema that clients read, as
// virtual tables and functions for the SQL engine. The rows are computed from the table
// descriptors whenever they are read.
package pgcatalog

import (
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/internal/serve/database"
	"conclave/repl/internal/sql/builtin"
	"conclave/repl/internal/sql/parse"
	"conclave/repl/internal/sql/schema"
	"conclave/repl/internal/sql/types"
)

// Version is the version of PostgreSQL that the server claims. Clients choose their SQL by it.
const Version = "15.0"

// The object identifiers that PostgreSQL fixes.
const (
	catalogOID   = 11
	publicOID    = 2200
	ownerOID     = 10
	heapOID      = 2
	btreeOID     = 403
	firstUserOID = 16384
)

// Catalog is the catalog as one connection sees it.
type Catalog struct {
	view           database.View
	database, user string
	settings       func() []types.Row // name and value
}

// New returns the catalog of a connection.
func New(view database.View, databaseName, user string, settings func() []types.Row) *Catalog {
	return &Catalog{view, databaseName, user, settings}
}

// virtualTable defines a table of the catalog.
type virtualTable struct {
	// columns lists "name" for a text column, or else "name:type" with a letter of columnTypes. A
	// suffix "=value" makes the column a constant. The function rows passes to add only the values
	// of the other columns.
	columns string
	rows    func(c *Catalog, add func(values ...any)) // nil if there are none
}

// columnTypes maps the letters of virtualTable.columns to types.
var columnTypes = map[string]types.Type{
	"": types.Of(types.Text), "b": types.Of(types.Bool), "i": types.Of(types.Int4),
	"o": types.Of(types.OID), "t": types.Of(types.TimestampTZ), "a": types.ArrayOf(types.Int2),
}

// Table returns a table of pg_catalog or information_schema, or nil if there is no such table. It
// implements builtin.Env.Virtual.
func (c *Catalog) Table(schemaName, name string) *builtin.Virtual {
	define := pgCatalogTable
	if schemaName == "information_schema" {
		define = informationSchemaTable
	}
	t := define(name)
	if t.columns == "" {
		return nil
	}
	v := new(builtin.Virtual)
	var constants types.Row // a row with only the "name=value" columns filled in
	var computed []int      // the indexes of the other columns
	for i, spec := range strings.Fields(t.columns) {
		spec, text, isConstant := strings.Cut(spec, "=")
		name, letter, _ := strings.Cut(spec, ":")
		v.Columns = append(v.Columns, schema.NewColumn(name, columnTypes[letter]))
		constants = append(constants, types.Value{})
		if !isConstant {
			computed = append(computed, i)
		} else if text != "null" {
			constants[i], _ = types.Parse(text, columnTypes[letter], nil) // checked by the tests
		}
	}
	v.Rows = func() (rows []types.Row) {
		if t.rows == nil {
			return nil
		}
		t.rows(c, func(values ...any) {
			row := slices.Clone(constants)
			for i, value := range values {
				row[computed[i]] = valueOf(value)
			}
			rows = append(rows, row)
		})
		return rows
	}
	return v
}

// valueOf converts a Go value to a SQL value. nil, and any type not listed, is NULL.
func valueOf(value any) types.Value {
	switch v := value.(type) {
	case types.Value:
		return v
	case string:
		return types.OfText(v)
	case bool:
		return types.OfBool(v)
	case int:
		return types.OfInt(int64(v))
	}
	return types.Value{}
}

// valueIf returns value if the condition holds, and otherwise NULL.
func valueIf(condition bool, value any) any {
	if condition {
		return value
	}
	return nil
}

// oidOf returns the object identifier of a table, or of one of its indexes or constraints. It is a
// hash of the names, so it needs no stored state and is the same in all connections.
func oidOf(names ...string) int {
	return firstUserOID + int(crc32.ChecksumIEEE([]byte(strings.Join(names, "\x00")))>>2)
}

// columnNumber returns pg_attribute.attnum of a table's ith column.
func columnNumber(t *schema.Table, i int) int { return slices.Index(t.Visible(), i) + 1 }

func columnNumbers(t *schema.Table, columns []int) types.Value {
	numbers := make([]types.Value, len(columns))
	for i, column := range columns {
		numbers[i] = types.OfInt(int64(columnNumber(t, column)))
	}
	return types.OfArray(types.Int2, numbers)
}

// defaultOf returns the default expression of a column as PostgreSQL shows it, or "".
func defaultOf(t *schema.Table, c *schema.Column) string {
	if c.Sequence != nil && c.Sequence.Identity == "" {
		return "nextval('" + t.Name + "_" + c.Name + "_seq'::regclass)"
	}
	return c.DefaultText
}

// index is an index of a table, which may be its primary key.
type index struct {
	*schema.Index
	table *schema.Table
	name  string
}

func (i index) oid() int        { return oidOf(i.table.Name, i.name) }
func (i index) isPrimary() bool { return i.Index == &i.table.Key }

func (i index) definition() string {
	unique := ""
	if i.Unique {
		unique = "UNIQUE "
	}
	return "CREATE " + unique + "INDEX " + parse.QuoteName(i.name) + " ON public." +
		parse.QuoteName(i.table.Name) + " USING btree (" + i.table.ColumnList(i.Columns) + ")"
}

func (c *Catalog) indexes() (all []index) {
	for _, t := range c.view.Tables() {
		if t.HasKey() {
			all = append(all, index{&t.Key, t, t.KeyName()})
		}
		for i := range t.Indexes {
			all = append(all, index{&t.Indexes[i], t, t.Indexes[i].Name})
		}
	}
	return all
}

// constraint is a row of pg_constraint.
type constraint struct {
	table      *schema.Table
	name       string
	kind       string // PRIMARY KEY, UNIQUE, CHECK or FOREIGN KEY
	columns    []int
	definition string
	indexOID   int // of the index that enforces it, or 0
	foreignKey *schema.ForeignKey
}

func (k constraint) oid() int { return oidOf(k.table.Name, k.name, k.kind) }

func (c *Catalog) constraints() (all []constraint) {
	for _, i := range c.indexes() {
		kind := "UNIQUE"
		if i.isPrimary() {
			kind = "PRIMARY KEY"
		} else if !i.Constraint {
			continue
		}
		definition := kind + " (" + i.table.ColumnList(i.Columns) + ")"
		all = append(all, constraint{i.table, i.name, kind, i.Columns, definition, i.oid(), nil})
	}
	for _, t := range c.view.Tables() {
		for _, k := range t.Checks {
			definition := "CHECK (" + k.Text + ")"
			all = append(all, constraint{t, k.Name, "CHECK", t.CheckColumns(k), definition, 0, nil})
		}
		for i := range t.ForeignKeys {
			k := &t.ForeignKeys[i]
			definition := "FOREIGN KEY (" + t.ColumnList(k.Columns) + ") " +
				strings.Replace(k.References(), " (", "(", 1)
			all = append(all, constraint{t, k.Name, "FOREIGN KEY", k.Columns, definition, 0, k})
		}
	}
	return all
}

// findRelation returns the identifier of the table or index that the text of a regclass names.
func (c *Catalog) findRelation(text string) (oid int, found bool) {
	if n, err := strconv.Atoi(text); err == nil {
		return n, true
	}
	tokens, _ := parse.Tokens(text)
	if len(tokens) == 0 {
		return 0, false
	}
	last := tokens[len(tokens)-1] // after the schema
	name := last.Text
	if last.Class == parse.Word {
		name = strings.ToLower(name)
	}
	for _, t := range c.view.Tables() {
		if t.Name == name {
			return oidOf(name), true
		}
	}
	for _, i := range c.indexes() {
		if i.name == name {
			return i.oid(), true
		}
	}
	return oidOf("pg_catalog", name), pgCatalogTable(name).columns != ""
}
