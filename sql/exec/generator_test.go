package exec_test

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/util/testutil/testsize"
)

// The tables are small, have NULLs in every column that can, and rows without a partner.
const generatedTables = `CREATE TABLE a (id int PRIMARY KEY, n int, k int);
	CREATE TABLE b (id int PRIMARY KEY, n int, k int);
	INSERT INTO a SELECT g, nullif(g * 5 % 7, 3), nullif(g % 4, 2) FROM generate_series(1, 12) g;
	INSERT INTO b SELECT g, nullif(g * g % 6, 4), nullif(g % 3, 0) FROM generate_series(3, 9) g;
	CREATE INDEX ON a (n); CREATE INDEX ON a (k, n); CREATE INDEX ON b (n)`

// grammar has the forms of each {part} of a query, whose tables have the aliases a and b. A repeated form
// is more likely.
var grammar = map[string][]string{
	"column":  {"[a|b].[id|n|k]"},
	"operand": {"{column}", "{column}", "{column}", "{number}", "{number}", "coalesce({column}, 1)", "NULL::int"},
	"number":  {"[0|1|1|3|5]"},
	"test": {
		"{column} [=|=|<|>=|<>] {number}", "{operand} [=|<|<>] {operand}", "{column} IN ({number}, {number})",
		"{operand} IN ({operand}, {operand})", "[a.k|1] IN (b.n, {number})", "{column} IS [|NOT] NULL",
		"{operand} IS [|NOT] DISTINCT FROM {operand}", "({test} OR {test})", "NOT ({test})",
	},
	"where": {"{test}", "{test}", "{test} AND {test}"},
	"on":    {"a.[id|n] = b.[id|n]", "a.[id|n] = b.[id|n]", "a.n = b.n AND {test}", "a.id [<|>] b.n"},
	"key":   {"[id|n|k] [|DESC] [||NULLS FIRST]"},
	"own":   {"[id|n|k] [=|<|>] {number}", "[n|k] IN ({number}, {number})", "{own} AND {own}"},
	"inner": {
		"SELECT * FROM {b} t WHERE {own}", "SELECT * FROM {b} t ORDER BY id LIMIT 4",
		"SELECT DISTINCT ON (k) * FROM {b} t ORDER BY k, id", "SELECT id + 1 id, k n, n k FROM {b} t",
		"SELECT min(id) id, n, count(*)::int k FROM {b} t GROUP BY n", "SELECT * FROM {b} t",
		"SELECT id, generate_series(n, 2) n, k FROM {b} t",
		"SELECT * FROM (SELECT * FROM {b} t ORDER BY id OFFSET 2) t",
	},
	"rows": {"a.id, b.id, b.n FROM {a} a [|LEFT|LEFT|RIGHT|FULL] JOIN"},
	"query": {
		"SELECT {rows} {b} b ON {on} WHERE {where} ORDER BY 1, 2",
		"SELECT a.id, b.id FROM {a} a [|LEFT] JOIN {b} b ON {on} WHERE {where}",
		"SELECT a.id, b.id FROM {a} a JOIN {b} b ON {on} ORDER BY b.{key}, b.id, a.id LIMIT 3",
		"SELECT {rows} ({inner} {o}) b ON {on} WHERE {where} ORDER BY 1, 2, 3",
		"SELECT * FROM ({inner} {o}) b WHERE {own} ORDER BY 1, 2",
		"WITH w AS ({inner} {o}) SELECT a.id, b.id FROM w a, [w|{b}] b WHERE a.[id|n|k] [=|<|>] {number} AND {test} ORDER BY 1, 2",
		"SELECT id FROM {a} a WHERE [|NOT] EXISTS (SELECT FROM {b} b WHERE {on} AND b.[id|n] = {number})",
		"SELECT id, (SELECT b.id FROM {b} b WHERE {where} ORDER BY b.{key}, id LIMIT 1) FROM {a} a",
		"SELECT id FROM {a} a WHERE {own} ORDER BY {key}, id LIMIT 3 [|FOR UPDATE SKIP LOCKED]",
		"SELECT min([id|n]), max([id|n]) FROM {a} a [|WHERE {own}]",
	},
}

// expand replaces the parts of a grammar in a text by random forms.
func expand(grammar map[string][]string, text string, random *rand.Rand) string {
	before, rest, found := strings.Cut(text, "{")
	if !found {
		return text
	}
	name, after, _ := strings.Cut(rest, "}")
	part := "{" + name + "}"
	if forms := grammar[name]; forms != nil {
		part = expand(grammar, forms[random.IntN(len(forms))], random)
	}
	return before + part + expand(grammar, after, random)
}

// tablesOf is a bind.Catalog of the tables of a store.
type tablesOf struct {
	bind.Catalog
	store *mapStore
}

func (c tablesOf) Table(name parse.Name) (*schema.Table, *sqlerr.Error) {
	return c.store.catalog.Look(&c.store.txn, name.Is), nil
}

func (s *mapStore) plan(query string) plan.Plan {
	bound, err := bind.Bind(mustParse(s.t, query), tablesOf{store: s}, &s.env, nil)
	if err != nil {
		s.t.Fatal(query, err)
	}
	return plan.Build(bound, !s.catalog.Shared)
}

// features returns the optional steps in the plan of a query.
func (s *mapStore) features(query string) map[string]bool {
	p := s.plan(query)
	has := map[string]bool{"EXISTS read first": len(p.Subplans) > len(p.Subqueries)}
	note := func(name string, is bool) { has[name] = has[name] || is }
	var visit func(n plan.Node)
	visit = func(n plan.Node) {
		switch n := n.(type) {
		case nil:
			return
		case *plan.Scan:
			note("candidates", n.Candidates != nil)
			note("any order", n.Order != nil && n.Order.IsAny)
			note("merge", n.Order != nil && n.Order.MergeKeys != nil)
		case *plan.Sort:
			note("swapped join", n.First != nil)
		case *plan.Extremes:
			note("several extremes", true)
		case *plan.Join:
			left, _ := n.Left.(*plan.Scan)
			note("inner join", n.Kind == "INNER" && strings.Contains(query, "LEFT JOIN"))
			note("second table in order", left != nil && left.Name == "b" && left.Order != nil)
			visit(n.Left)
		}
		if input := reflect.ValueOf(n).Elem().FieldByName("Input"); input.IsValid() {
			visit(input.Interface())
		}
	}
	for _, n := range append(p.Subplans, p.Root) {
		visit(n)
	}
	return has
}

// Random queries return what they do with full scans, and reach each of the plans for large tables.
func TestGeneratedQueries(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true})
	s.catalog.Shared, s.env.Postgres = false, true
	s.run(generatedTables)
	s.sortedKeys = slices.Sorted(maps.Keys(s.values))
	random, reached := rand.New(rand.NewPCG(3, 4)), map[string]int{}
	for range testsize.Scale(700, 3000, 30_000) {
		template := chooseAmong(expand(grammar, "{query}", random), random)
		s.compareWithFullScans(template)
		for name, has := range s.features(asPlanned(template)) {
			if has {
				reached[name]++
			}
		}
	}
	for _, name := range []string{"EXISTS read first", "candidates", "any order", "merge", "swapped join",
		"several extremes", "inner join", "second table in order"} {
		if reached[name] < 5 {
			t.Errorf("only %d queries reach a plan with %q", reached[name], name)
		}
	}
}
