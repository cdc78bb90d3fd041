package parse

import (
	"cmp"
	"slices"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file parses the statements that work on whole tables. p.isStored is set for a descriptor:
// the SQL text in which a table's schema is stored. Only a descriptor can use EPOCH and REFERENCED
// BY.

// definition parses a statement that works on whole tables, and reports whether one was next.
func (p *parser) definition(st *Statement) bool {
	p.want("SELECT", "UPDATE", "INSERT", "DELETE", "CREATE", "DROP")
	if p.grantOnSchema(st) {
		return true
	}
	word := p.acceptAny("CREATE", "DROP", "ALTER", "TRUNCATE", "LOCK", "VACUUM", "ANALYZE",
		"COMMENT")
	if word == "" {
		return false
	}
	st.Definition = &Definition{Command: word}
	if word == "CREATE" && p.extension(st) || word == "ALTER" && p.alterIndex(st) {
		return true
	}
	if word == "CREATE" || word == "DROP" || word == "ALTER" {
		// Skip the words before the kind of object, so that the error can name an unsupported one.
		if !p.acceptPhrase("OR", "REPLACE") && p.peekPair("CONSTRAINT", "TRIGGER") {
			p.require("CONSTRAINT")
		}
		if word == "CREATE" {
			st.storage.IsUnlogged = p.acceptSilently("UNLOGGED")
		}
		if p.object(st, word) {
			return true
		}
		object := strings.ToUpper(p.tok.text)
		if feature := cmp.Or(unsupportedObjects[object], rareObjects[object]); feature != "" {
			p.rejectUnsupported(feature)
		}
	}
	switch word {
	case "CREATE":
		p.create(st)
	case "DROP":
		p.drop(st)
	case "ALTER":
		p.alter(st)
	case "TRUNCATE":
		st.Kind = Truncate
		p.acceptSilently("TABLE")
		p.names(st, ATable)
		st.Restart = !p.acceptPhrase("CONTINUE", "IDENTITY") && p.accept("RESTART", "IDENTITY")
		st.Cascade = p.cascade()
	case "LOCK":
		p.lock(st)
	default:
		p.maintenance(st)
	}
	return true
}

// extension parses CREATE EXTENSION, and reports whether it was next. It accepts only those that
// applications install to generate UUIDs, which are built in, and the one that old dumps all name.
func (p *parser) extension(st *Statement) bool {
	if !p.acceptSilently("EXTENSION") {
		return false
	}
	st.Kind, st.Command = Maintenance, "CREATE EXTENSION"
	p.acceptPhrase("IF", "NOT", "EXISTS")
	if !slices.Contains([]string{"pgcrypto", "uuid-ossp", "plpgsql"}, strings.ToLower(p.tok.text)) {
		p.rejectOtherForm("extensions")
	}
	for p.tok.class != tEnd {
		p.takeAny()
	}
	return true
}

// cascade parses an optional RESTRICT or CASCADE, and reports whether it was CASCADE.
func (p *parser) cascade() bool { return !p.acceptSilently("RESTRICT") && p.accept("CASCADE") }

// names parses a list of tables or indexes. The first also becomes st.Table or st.Index.
func (p *parser) names(st *Statement, what string) {
	for more := true; more; more = p.accept(",") {
		st.Names = append(st.Names, p.tableName(what))
	}
	if what == ATable {
		st.Table = st.Names[0]
	} else {
		st.Index = st.Names[0]
	}
}

// lock parses LOCK TABLE. It sets Share for the modes that do not exclude writers, which are those
// weaker than the mode SHARE.
func (p *parser) lock(st *Statement) {
	st.Kind = LockTable
	p.acceptSilently("TABLE")
	p.names(st, ATable)
	st.LockMode = "ACCESS EXCLUSIVE"
	if p.accept("IN") {
		st.LockMode = p.lockMode()
		st.Share = st.LockMode == "ACCESS SHARE" || strings.HasPrefix(st.LockMode, "ROW") ||
			st.LockMode == "SHARE UPDATE EXCLUSIVE"
		p.require("MODE")
	}
	st.NoWait = p.accept("NOWAIT")
}

func (p *parser) lockMode() string {
	for _, mode := range []string{"ACCESS SHARE", "ROW SHARE", "ROW EXCLUSIVE",
		"SHARE UPDATE EXCLUSIVE", "SHARE ROW EXCLUSIVE"} {
		if words := strings.Fields(mode); p.acceptPhrase(words[0], words[1], words[2:]...) {
			return mode
		}
	}
	switch {
	case p.accept("SHARE"):
		return "SHARE"
	case p.accept("ACCESS", "EXCLUSIVE"):
		return "ACCESS EXCLUSIVE"
	}
	p.require("EXCLUSIVE")
	return "EXCLUSIVE"
}

func (p *parser) drop(st *Statement) {
	what := ATable
	st.Kind = DropTable
	if !p.accept("TABLE") {
		p.require("INDEX")
		st.Kind, what = DropIndex, AnIndex
		if p.peekIs("CONCURRENTLY") && p.peekSecond().class != tEnd {
			st.forbidsBlock = p.accept("CONCURRENTLY")
		}
	}
	st.If = p.accept("IF", "EXISTS")
	p.names(st, what)
	st.Cascade = p.cascade()
}

func (p *parser) create(st *Statement) {
	if !p.accept("TABLE") {
		p.createIndex(st)
		return
	}
	st.Kind, st.If, st.Table = CreateTable, p.accept("IF", "NOT", "EXISTS"), p.newName()
	p.storedPrefix(st)
	p.table(st)
}

// newName parses the name of a new table, index or constraint.
func (p *parser) newName() Name {
	n := p.tableName(aName)
	if strings.ContainsAny(n.Is, "/@#") {
		p.fail(n.Pos, "this name becomes part of keys, so it cannot contain /, @ or #")
	}
	return n
}

// table parses what follows the name in CREATE TABLE.
func (p *parser) table(st *Statement) {
	if p.acceptSilently("AS") {
		p.rejectAny("CREATE TABLE ... AS EXECUTE", "EXECUTE")
		st.Query = p.nested((*parser).fullQuery)
		st.NoData = !p.acceptPhrase("WITH", "DATA") && p.acceptPhrase("WITH", "NO", "DATA")
		return
	} else if p.peekPair("(", ")") && p.isWire {
		p.rejectUnsupported("tables without columns")
	} else if p.peekAny("OF", "WITH", "USING") || p.namesColumnsOnly() {
		p.rejectUnsupported("this form of CREATE TABLE")
	}
	var names []Name
	p.require("(")
	for more := true; more; more = p.accept(",") {
		p.rejectAny("CREATE TABLE ... LIKE", "LIKE")
		if !p.constraint(&st.Constraints, nil) {
			f := p.field(&st.Constraints)
			st.Fields, names = append(st.Fields, f), append(names, f.Name)
		}
	}
	p.require(")")
	p.requireDistinct(names)
	for _, c := range st.Constraints {
		switch {
		case c.Kind == "CHECK":
			st.Checks = append(st.Checks, c.Check)
		case c.Kind == "PRIMARY" && st.Columns != nil:
			p.failAs(sqlerr.InvalidTableDef, c.Name.Pos,
				"a table has one primary key: for a composite key write PRIMARY KEY (a, b)")
		case c.Kind == "PRIMARY":
			st.Columns = c.Columns
		}
	}
	st.storage.Parameters = p.storageParameters()
	// MySQL's ENGINE clause is accepted and ignored.
	if p.acceptPhrase("ENGINE", "=") {
		p.takeAny()
	}
	if p.accept("LAYOUT") && !p.accept("ROWS") {
		p.require("COLUMNS")
		st.ByColumn = true
		p.acceptSilently("FORMAT4") // see CutFormat4
	}
}

// CutFormat4 returns the text of a CREATE TABLE without the option FORMAT4, and whether it had that. Saved runs of
// formats 5 and 6 can have the option, which must not become part of the table's descriptor.
func CutFormat4(text string) (rest string, found bool) { return strings.CutSuffix(text, " FORMAT4") }

// namesColumnsOnly reports whether the (a, b) AS of CREATE TABLE ... AS is next.
func (p *parser) namesColumnsOnly() bool {
	ahead := p.lexer
	for ahead.tok.is("(") || ahead.tok.is(",") {
		ahead.next()
		ahead.next()
	}
	closes := ahead.tok.is(")")
	ahead.next()
	return closes && ahead.tok.is("AS")
}

// constraint parses a constraint, appends it to list, and reports whether it consumed anything.
// Inside a column's definition, column holds that column's name; for a table constraint it is nil.
func (p *parser) constraint(list *[]Constraint, column []Name) bool {
	c := Constraint{Name: Name{Pos: p.tok.pos}, Columns: column}
	if p.acceptSilently("CONSTRAINT") {
		c.Name = p.newName()
	}
	switch {
	case p.accept("PRIMARY", "KEY"):
		c.Kind = "PRIMARY"
	case p.accept("UNIQUE"):
		c.Kind = "UNIQUE"
		p.acceptPhrase("NULLS", "DISTINCT")
	case column == nil && (p.peekPair("EXCLUDE", "USING") || p.peekPair("EXCLUDE", "(")):
		p.rejectUnsupported("exclusion constraints")
	case p.accept("CHECK", "("):
		c.Kind, c.Check = "CHECK", p.itemWithText((*parser).expr)
		p.require(")")
	case column == nil && p.accept("FOREIGN", "KEY"), column != nil && p.peekIs("REFERENCES"):
		c.Kind = "FOREIGN"
	case c.Name.Is != "" && column == nil:
		p.unexpected()
	default:
		return c.Name.Is != "" // the name of NOT NULL or DEFAULT is not kept
	}
	if column == nil && c.Kind != "CHECK" {
		c.Columns = p.columnList()
	}
	if c.Kind == "FOREIGN" {
		p.references(&c)
	} else if c.Kind != "CHECK" {
		p.include()
		p.storageParameters()
	}
	c.Deferral = p.deferral()
	switch {
	case c.Deferral == NotDeferrable:
	case c.Kind == "PRIMARY":
		p.rejectUnsupported("deferrable primary keys")
	case c.Kind == "CHECK":
		p.failAs(sqlerr.FeatureNotSupported, c.Name.Pos, "a CHECK constraint cannot be deferrable")
	}
	*list = append(*list, c)
	return true
}

func (p *parser) references(c *Constraint) {
	p.require("REFERENCES")
	c.Parent = p.tableName(ATable)
	if p.peekIs("(") {
		c.ParentColumns = p.columnList()
	}
	if !p.acceptPhrase("MATCH", "SIMPLE") && p.peekIs("MATCH") {
		p.rejectUnsupported("MATCH FULL and MATCH PARTIAL")
	}
	for previous := (*string)(nil); p.accept("ON"); {
		action := &c.OnDelete
		if !p.accept("DELETE") {
			p.require("UPDATE")
			action = &c.OnUpdate
		}
		if action == previous {
			p.rejectOnWire("this action of the foreign key is given twice")
		}
		previous = action
		switch {
		case p.accept("NO", "ACTION"):
		case p.accept("RESTRICT"):
			*action = "RESTRICT"
		case p.accept("CASCADE"):
			*action = "CASCADE"
		case p.acceptPhrase("SET", "DEFAULT"):
			*action = "SET DEFAULT"
		default:
			p.require("SET", "NULL")
			*action = "SET NULL"
		}
		p.rejectAny("referential actions on some of the columns", "(")
	}
}

// SystemColumns lists the columns that every table has in PostgreSQL, and none has here.
var SystemColumns = []string{"xmin", "xmax", "cmin", "cmax", "ctid", "tableoid"}

// field parses a column's definition, and appends its constraints to list.
func (p *parser) field(list *[]Constraint) Field {
	f := Field{Name: p.name(aName)}
	switch p.acceptAny("SERIAL", "SERIAL4", "BIGSERIAL", "SERIAL8", "SMALLSERIAL", "SERIAL2") {
	case "":
		f.Decl = p.typeName()
	case "SERIAL", "SERIAL4":
		f.Decl, f.Sequence = TypeName{Type: types.Of(types.Int4), IsLoose: true}, p.sequence("")
	case "BIGSERIAL", "SERIAL8":
		f.Decl.Type, f.Sequence = types.Of(types.Int), p.sequence("")
	default:
		f.Decl.Type, f.Sequence = types.Of(types.Int2), p.sequence("")
	}
	f.Type = f.Decl.In(false).Kind.Class()
	if slices.Contains(SystemColumns, f.Name.Is) && p.isWire {
		p.failAs(sqlerr.DuplicateColumn, f.Name.Pos, "%s is the name of a system column", f.Name.Is)
	}
	for column, isNullable := []Name{f.Name}, false; ; {
		if isNullable && (f.NotNull || f.Sequence != nil) {
			p.rejectOnWire("the column %s is declared both NULL and NOT NULL", QuoteName(f.Name.Is))
		}
		switch {
		case p.constraint(list, column):
		case p.acceptSilently("NULL"):
			isNullable = true
		case p.accept("NOT", "NULL"):
			f.NotNull = true
		case f.Default == nil && f.Sequence == nil && p.accept("DEFAULT"):
			p.defaultValue(&f)
		case p.acceptAny("AUTO_INCREMENT", "AUTOINCREMENT") != "":
			f.Sequence = p.sequence("")
		case f.Default == nil && p.acceptSilently("GENERATED"):
			if f.Sequence != nil {
				p.rejectOnWire("the column %s already has a sequence", QuoteName(f.Name.Is))
			}
			f.Sequence = p.identity()
		case p.peekIs("COLLATE"):
			if p.isWire && !f.Decl.Type.Scalar().Kind.IsString() {
				p.failAs(sqlerr.DatatypeMismatch, p.tok.pos, "only a string has a collation")
			}
			p.collation()
		default:
			return f
		}
	}
}

func (p *parser) defaultValue(f *Field) {
	from := len(p.text)
	f.Default, p.size = p.binary(levelConcat), 0 // stop before NOT NULL
	f.DefaultText = strings.TrimSpace(string(p.text[from:]))
}

// identity parses what follows GENERATED in the definition of a column.
func (p *parser) identity() *Sequence {
	when := p.generatedWhen()
	p.require("AS")
	p.rejectAny("generated columns", "(")
	p.require("IDENTITY")
	return p.sequence(when)
}

func (p *parser) generatedWhen() string {
	if p.accept("ALWAYS") {
		return "ALWAYS"
	}
	p.require("BY", "DEFAULT")
	return "BY DEFAULT"
}
