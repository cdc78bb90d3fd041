// Package bindtest binds statements without a cluster, for the tests of the binder and the planner.
package bindtest

import (
	"testing"

	"conclave/sql/bind"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// catalog has only tables. The methods for sequences and enums panic.
type catalog struct {
	bind.Catalog
	tables map[string]*schema.Table
}

func (c catalog) Table(name parse.Name) (*schema.Table, *sqlerr.Error) {
	if table := c.tables[name.Is]; table != nil {
		return table, nil
	}
	return nil, sqlerr.New(sqlerr.UndefinedTable, "there is no table %s", name.Is)
}

// Bind binds a statement as the server does. definitions is a script of CREATE TABLE statements.
func Bind(t testing.TB, definitions, sql string) (*bind.Statement, *sqlerr.Error) {
	t.Helper()
	c := catalog{tables: map[string]*schema.Table{}}
	for _, definition := range parse.Split(definitions) {
		table, err := schema.New(mustParse(t, definition), true)
		if err != nil {
			t.Fatalf("%s: %v", definition, err)
		}
		c.tables[table.Name] = table
	}
	return bind.Bind(mustParse(t, sql), c, &builtin.Env{Postgres: true}, nil)
}

func mustParse(t testing.TB, sql string) *parse.Statement {
	t.Helper()
	st, err := parse.Postgres(sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return st
}
