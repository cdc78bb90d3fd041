package pgcatalog

import (
	"cmp"
	"hash/crc32"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// oidOf returns the object identifier of a table, or of one of its indexes or constraints. It is a
// hash of the names, so it needs no stored state and is the same in all connections.
func oidOf(names ...string) int {
	return firstUserOID + int(crc32.ChecksumIEEE([]byte(strings.Join(names, "\x00")))>>2)
}

// objects returns the objects of a class in the connection's database. "" is the class of tables.
func (c *Catalog) objects(class string) []*schema.Table {
	return cached(c, "class "+class, func() []*schema.Table {
		return slices.DeleteFunc(slices.Clone(c.all()), func(t *schema.Table) bool {
			return !t.Is(class) || t.Database() != c.conn.Env.Database && class != parse.ClassDatabase
		})
	})
}

func (c *Catalog) tables() []*schema.Table { return c.objects("") }

// schemas returns the names of the schemas of the database, the system's own first.
func (c *Catalog) schemas() []string {
	names := []string{"pg_catalog", "information_schema"}
	key := schema.SchemaKey(c.conn.Env.Database, schema.Public)
	if !slices.ContainsFunc(c.all(), func(t *schema.Table) bool { return t.Name == key }) {
		names = append(names, schema.Public)
	}
	for _, s := range c.objects(parse.ClassSchema) {
		names = append(names, s.LocalName())
	}
	return names
}

func schemaOID(name string) int {
	fixed := map[string]int{"pg_catalog": catalogOID, schema.Public: publicOID,
		"information_schema": informationSchemaOID}
	return cmp.Or(fixed[name], oidOf(name, "", "schema"))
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
	switch kind := c.Decl.Kind; {
	case c.Sequence != nil && c.Sequence.Identity == "":
		return "nextval('" + strings.TrimPrefix(t.Qualified(t.SequenceName(c)), "public.") + "'::regclass)"
	case schema.SequencesIn(c.DefaultExpr) != nil:
		text := strings.ReplaceAll(c.DefaultText, "nextval('public.", "nextval('")
		if name, isPlain := strings.CutSuffix(text, "')"); isPlain {
			return name + "'::regclass)"
		}
		return text
	case c.Default.IsNull(): // there is no default, or it is not a literal
		return c.DefaultText
	case kind == types.Bool:
		v, _ := types.Cast(c.Default, c.Decl, true, nil) // CREATE TABLE has checked the literal
		return strconv.FormatBool(v.IsTrue())
	case kind.IsNumber():
		return c.Default.String()
	case c.Decl.IsEnum():
		name := builtin.EnumText(c.Decl, schema.SchemaOfEnum(c.Decl) != schema.Public)
		return c.Default.Literal() + "::" + name
	}
	return types.OfText(c.Default.String()).Literal() + "::" + c.Decl.Base().String()
}

// eachColumn calls visit for each declared column of each table, with its number from 1.
func (c *Catalog) eachColumn(visit func(t *schema.Table, column *schema.Column, number int)) {
	for _, t := range c.tables() {
		for n, i := range t.Visible() {
			visit(t, &t.Columns[i], n+1)
		}
	}
}

// identityOf returns "ALWAYS" or "BY DEFAULT" for an identity column, and otherwise "".
func identityOf(column *schema.Column) string {
	if column.Sequence == nil {
		return ""
	}
	return column.Sequence.Identity
}

// sequence is the sequence of a SERIAL or identity column, or the column of a sequence object.
type sequence struct {
	table  *schema.Table
	column *schema.Column
}

func (s sequence) name() string { return s.table.SequenceName(s.column) }
func (s sequence) oid() int     { return oidOf(s.table.Name, s.name()) }

func (c *Catalog) sequences() (all []sequence) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, _ int) {
		if column.Sequence != nil {
			all = append(all, sequence{t, column})
		}
	})
	for _, t := range c.objects(parse.ClassSequence) {
		all = append(all, sequence{t, &t.Columns[0]})
	}
	return all
}

// owner returns the column that owns the sequence, or nil.
func (c *Catalog) owner(s sequence) (*schema.Table, int) {
	own := schema.Owner{Table: s.table.Name, Column: s.column.Name}
	if !s.table.IsTable() {
		own = s.table.Owner
	}
	for _, t := range c.tables() {
		if t.Name == own.Table {
			return t, t.Column(own.Column)
		}
	}
	return nil, 0
}

// index is an index of a table, which may be its primary key.
type index struct {
	*schema.Index
	table *schema.Table
	name  string
}

func (i index) oid() int        { return oidOf(i.table.Name, i.name) }
func (i index) isPrimary() bool { return i.Index == &i.table.Key }

func (i index) isUnique() bool { return i.Unique || i.Deferral != parse.NotDeferrable }

func (i index) method() string { return cmp.Or(i.Method, "btree") }

// keys returns the elements of the index, without those of INCLUDE.
func (i index) keys() []schema.Element {
	return slices.DeleteFunc(slices.Clone(i.table.ElementsOf(i.Index)),
		func(e schema.Element) bool { return e.IsIncluded })
}

// predicate returns the WHERE of a partial index as PostgreSQL shows it, or "".
func (i index) predicate() string { return parenthesized(i.Where) }

// parenthesized returns the text of a condition in one pair of parentheses. A lone column needs none.
func parenthesized(c schema.Check) string {
	tokens, _ := parse.Tokens(c.Text)
	depth := 0
	for n, t := range tokens {
		if t.Class == parse.Sign {
			depth += strings.Count(t.Text, "(") - strings.Count(t.Text, ")")
		}
		if depth == 0 && n < len(tokens)-1 {
			return "(" + c.Text + ")"
		}
	}
	return c.Text
}

func (i index) definition() string {
	shown := *i.Index
	shown.Elements = slices.Clone(i.Elements)
	for n, e := range shown.Elements {
		if parse.Eq <= e.Expr.Op && e.Expr.Op <= parse.Mod { // an operator has parentheses of its own
			shown.Elements[n].Text = parenthesized(e.Check)
		}
	}
	text := "INDEX " + parse.QuoteName(i.name) + " ON " + i.table.Qualified(i.table.LocalName()) +
		" USING " + i.method() + " " + i.table.ElementList(&shown)
	if i.isUnique() {
		text = "UNIQUE " + text
	}
	if i.Where.Expr != nil {
		text += " WHERE " + i.predicate()
	}
	return "CREATE " + text
}

func (c *Catalog) indexes() []index { return cached(c, "indexes", c.listIndexes) }

func (c *Catalog) listIndexes() (all []index) {
	for _, t := range c.tables() {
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
	// index enforces the constraint; for a foreign key it is the parent's. It is zero for a CHECK.
	index      index
	foreignKey *schema.ForeignKey
}

func (k constraint) oid() int { return oidOf(k.table.Name, k.name, k.kind) }

func (c *Catalog) constraints() []constraint { return cached(c, "constraints", c.listConstraints) }

func (c *Catalog) listConstraints() (all []constraint) {
	indexes := c.indexes()
	for _, i := range indexes {
		kind := "UNIQUE"
		if i.isPrimary() {
			kind = "PRIMARY KEY"
		} else if !i.Constraint {
			continue
		}
		definition := kind + " (" + i.table.ColumnList(i.Columns) + ")" + i.Deferral.String()
		all = append(all, constraint{i.table, i.name, kind, i.Columns, definition, i, nil})
	}
	for _, t := range c.tables() {
		for _, k := range t.Checks {
			definition := "CHECK (" + parenthesized(k) + ")"
			all = append(all, constraint{t, k.Name, "CHECK", t.CheckColumns(k), definition, index{}, nil})
		}
		for i := range t.ForeignKeys {
			k := &t.ForeignKeys[i]
			all = append(all, constraint{t, k.Name, "FOREIGN KEY", k.Columns, "", referencedIndex(indexes,
				k), k})
		}
	}
	return all
}

// condition returns the expression of a CHECK.
func (k constraint) condition() string {
	return strings.TrimSuffix(strings.TrimPrefix(k.definition, "CHECK ("), ")")
}

func (k constraint) deferral() parse.Deferral {
	switch {
	case k.foreignKey != nil:
		return k.foreignKey.Deferral
	case k.index.Index != nil:
		return k.index.Deferral
	}
	return parse.NotDeferrable
}

// definitionOf returns pg_get_constraintdef. That of a foreign key depends on the search path.
func (c *Catalog) definitionOf(k constraint) string {
	fk, parent := k.foreignKey, k.index.table
	if fk == nil || parent == nil {
		return k.definition
	}
	text := "FOREIGN KEY (" + k.table.ColumnList(k.columns) + ") REFERENCES " +
		c.relationName(oidOf(parent.Name)) + "(" + parent.ColumnList(parent.Referenced(fk)) + ")"
	if fk.OnUpdate != "" {
		text += " ON UPDATE " + fk.OnUpdate
	}
	if fk.OnDelete != "" {
		text += " ON DELETE " + fk.OnDelete
	}
	return text + fk.Deferral.String()
}

// referencedIndex returns the unique index on the columns that a foreign key references.
func referencedIndex(indexes []index, k *schema.ForeignKey) index {
	for _, i := range indexes {
		if i.IsKey() && i.table.Name == k.Parent && len(i.Columns) == len(k.ParentColumns) &&
			!slices.ContainsFunc(i.Columns, func(column int) bool {
				return !slices.Contains(k.ParentColumns, i.table.Columns[column].Name)
			}) {
			return i
		}
	}
	return index{}
}

// relation is a table, an index, a sequence or a type, by the OID that an alias of OID shows as a name.
type relation struct{ schema, name string }

// directory finds the relations, or the types, of a database.
type directory struct {
	byOID  map[int]relation
	byName map[relation]int
}

func newDirectory() directory { return directory{map[int]relation{}, map[relation]int{}} }

func (d directory) add(oid int, schemaName, name string) {
	d.byOID[oid], d.byName[relation{schemaName, name}] = relation{schemaName, name}, oid
}

func (c *Catalog) relations() directory {
	return cached(c, "relations", func() directory {
		d := newDirectory()
		for _, t := range c.tables() {
			d.add(oidOf(t.Name), t.Schema(), t.LocalName())
		}
		for _, i := range c.indexes() {
			d.add(i.oid(), i.table.Schema(), i.name)
		}
		for _, s := range c.sequences() {
			d.add(s.oid(), s.table.Schema(), s.name())
		}
		for _, names := range []iter.Seq[string]{maps.Keys(schemaTables()), maps.Keys(serverTables()),
			maps.Keys(emptyTables)} {
			for name := range names {
				d.add(oidOf("pg_catalog", name), "pg_catalog", name)
			}
		}
		return d
	})
}

func (c *Catalog) enums() directory {
	return cached(c, "enums", func() directory {
		d := newDirectory()
		for _, t := range c.objects(parse.ClassType) {
			d.add(int(t.EnumType().OID()), t.Schema(), t.LocalName())
		}
		return d
	})
}
