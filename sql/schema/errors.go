package schema

import (
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// FormatTable formats the name of t for a message, with its schema unless that is Public. Unlike
// the stored name, the result is valid in a statement.
func FormatTable(t *Table) string {
	return FormatQualified(parse.Name{Schema: t.Schema(), Is: t.LocalName()})
}

// FormatQualified is FormatTable for a name.
func FormatQualified(n parse.Name) string {
	if n.Schema == "" || n.Schema == Public {
		return FormatName(n.Is)
	}
	return FormatName(n.Schema) + "." + FormatName(n.Is)
}

// NoRelation returns the error for a missing table, index or sequence. noun says which it is.
func NoRelation(noun string, n parse.Name) *sqlerr.Error {
	return WordAsNoRelation(
		sqlerr.New(sqlerr.UndefinedTable, "there is no %s %s", noun, FormatQualified(n)), n)
}

// WordAsNoRelation gives err PostgreSQL's message for a missing relation, and returns err.
func WordAsNoRelation(err *sqlerr.Error, n parse.Name) *sqlerr.Error {
	name := n.Is
	if n.Schema != "" {
		name = n.Schema + "." + name
	}
	return sqlerr.WithWireMessage(err, `relation "%s" does not exist`, name)
}

// NoConstraint returns the error for a constraint that t lacks.
func NoConstraint(t *Table, n parse.Name) *sqlerr.Error {
	err := sqlerr.New(sqlerr.UndefinedObject, "%s has no constraint %s", FormatTable(t),
		FormatName(n.Is))
	return sqlerr.WithWireMessage(err.At(n.Pos), `constraint "%s" of relation "%s" does not exist`,
		n.Is, t.LocalName())
}
