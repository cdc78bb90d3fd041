package schema

import (
	"strings"

	"conclave/sql/parse"
)

// The stored name of an object is the key of its descriptor. It starts with a prefix for its database
// and schema, which is empty for the schema public of the default database.
//
//	t         app.t      shop:t      shop:app.t      a table, a sequence or an enum type
//	public.   app.       shop:public.                a schema
//	                     shop:                       a database

// Public is the schema that every database has from the start.
const Public = "public"

// DatabaseKey returns the stored name of a database, which is also the prefix of its objects.
func DatabaseKey(name string) string { return name + ":" }

// SchemaKey returns the stored name of a schema. database is a result of DatabaseKey, or "".
func SchemaKey(database, name string) string { return database + name + "." }

// PrefixOf returns the prefix of the objects of a schema.
func PrefixOf(database, name string) string {
	if name == Public {
		return database
	}
	return SchemaKey(database, name)
}

// LocalName returns the name of t in its schema or, if it is a schema or a database, its own name.
func (t *Table) LocalName() string {
	name := t.Name[len(t.Prefix):]
	if t.Class == parse.ClassSchema || t.Class == parse.ClassDatabase {
		return name[:len(name)-1]
	}
	return name
}

// Database returns the key of the database that t is in, or "" for the default one.
func (t *Table) Database() string { return t.Prefix[:strings.IndexByte(t.Prefix, ':')+1] }

// Schema returns the name of the schema that t is in.
func (t *Table) Schema() string {
	if name := t.Prefix[len(t.Database()):]; name != "" {
		return name[:len(name)-1]
	}
	return Public
}

// Qualified returns the name of another object in the schema of t, as SQL text.
func (t *Table) Qualified(name string) string {
	return parse.QuoteName(t.Schema()) + "." + parse.QuoteName(name)
}

// ParseName parses the text of a name with an optional schema, such as the argument of nextval. A
// database before the schema is ignored.
func ParseName(text string) (n parse.Name) {
	tokens, _ := parse.Tokens(text)
	for i, t := range tokens {
		switch isDot := i%2 == 1; {
		case len(tokens)%2 == 0 || isDot && t.Text != ".":
			return parse.Name{Is: text}
		case t.Class == parse.Word:
			n.Schema, n.Is = n.Is, strings.ToLower(t.Text)
		case !isDot:
			n.Schema, n.Is = n.Is, t.Text
		}
	}
	return n
}

// RelationsOf returns the names of t, which may be nil, of its indexes and of its sequences.
func RelationsOf(t *Table) (names []string) {
	if !t.IsTable() && !t.Is(parse.ClassSequence) {
		return nil
	}
	for i := range t.Indexes {
		names = append(names, t.Indexes[i].Name)
	}
	names = append(names, t.LocalName())
	if t.IsTable() && t.HasKey() {
		names = append(names, t.KeyName())
	}
	for i := range t.Columns {
		if col := &t.Columns[i]; t.IsTable() && col.Sequence != nil && !col.Hidden {
			names = append(names, t.SequenceName(col))
		}
	}
	return names
}
