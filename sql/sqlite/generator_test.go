package sqlite

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// generator generates a random table t and random statements on it.
type generator struct {
	*rand.Rand
	key  []string
	open bool // a transaction with a savepoint is open
}

// The first letter of a column is its type.
var columns = []string{"i1", "i2", "i3", "t1", "t2", "b1"}

// literals exercise the key and value encodings: separators, signs and numbers of several lengths.
var literals = map[byte][]string{
	'i': strings.Fields("-1000 -100 -99 -10 -9 -1 0 1 2 3 9 10 11 99 100 1000"),
	't': {"''", "'a'", "'a b'", "'a/'", "'a/b'", "'a-b'", "'a%2Fb'", "'a0'", "'ab'", "'A'", "'it''s'",
		`'"'`, "'i2=1'", "'%null'", "'NULL'", "'k'", "'zoe'", "'é'", "';--'", "'a\nb'"},
	'b': {"TRUE", "FALSE"},
}

func (a *generator) pick(words ...string) string { return words[a.IntN(len(words))] }

func (a *generator) pickColumns(limit int) (list []string) {
	for _, i := range a.Perm(len(columns))[:1+a.IntN(limit)] {
		list = append(list, columns[i])
	}
	return list
}

func commas(list []string) string { return strings.Join(list, ", ") }

func (a *generator) literal(kind byte) string {
	if a.IntN(14) == 0 {
		return "NULL"
	}
	return a.pick(literals[kind]...)
}

func (a *generator) expr(kind byte, depth int) string {
	if depth == 0 || a.IntN(4) == 0 {
		for range 4 {
			if c := a.pick(columns...); c[0] == kind {
				return c
			}
		}
		return a.literal(kind)
	}
	sub := func(kind byte) string { return a.expr(kind, depth-1) }
	switch kind {
	case 'i':
		return "(" + a.pick("", "", "- ") + sub('i') + a.pick(" + ", " - ", " * ") + sub('i') +
			a.pick("", " / 3", " % 7", " / -2", " - 1") + ")"
	case 't':
		return sub('t') + " || " + sub(a.pick("t", "i")[0])
	}
	if k := a.pick("i", "t", "b")[0]; a.IntN(2) == 0 {
		return "(" + a.predicate(sub(k), k, sub) + ")"
	}
	return "(" + a.pick("", "NOT ") + sub('b') + a.pick(" AND ", " OR ") + sub('b') +
		a.pick("", " AND "+sub('b')) + ")"
}

// predicate returns a random comparison of left with values.
func (a *generator) predicate(left string, kind byte, value func(byte) string) string {
	not, op := a.pick("", "", "", " NOT"), a.pick(" = ", " = ", " < ", " <= ", " > ", " >= ", " <> ", " != ")
	switch n := a.IntN(10); {
	case n == 0:
		return left + " IS" + not + " NULL"
	case n < 3:
		return fmt.Sprintf("%s%s IN (%s, %s, %s)", left, not, value(kind), value(kind), value(kind))
	case n == 3:
		return fmt.Sprintf("%s%s BETWEEN %s AND %s", left, not, value(kind), value(kind))
	case n == 4 && kind == 't':
		return left + not + " LIKE " + a.pick("'a%'", "'a/%'", "'_'", "'%b'", "'a_b'", "'%a%b%'", value('t'))
	case n == 5:
		return value(kind) + op + left
	case n == 6:
		return fmt.Sprintf("(%s = %s OR %s%s%s)", left, value(kind), left, op, value(kind))
	}
	return left + op + value(kind)
}

func (a *generator) where() string {
	var terms []string
	for range a.IntN(3) {
		c := a.pick(a.pick(columns...), a.pick(a.key...))
		terms = append(terms, a.pick(a.expr('b', 2), a.predicate(c, c[0], a.literal), a.predicate(c, c[0], a.literal)))
	}
	if terms == nil {
		return ""
	}
	return " WHERE " + strings.Join(terms, " AND ")
}

// create, next and query return a statement for conclave and its equivalent for SQLite.
func (a *generator) create() (ours, theirs string) {
	a.key = a.pickColumns(3)
	var fields []string
	for _, c := range columns {
		fields = append(fields, c+map[byte]string{'i': " INT", 't': " TEXT", 'b': " BOOL"}[c[0]]+
			a.pick("", "", "", " NOT NULL")+a.pick("", " DEFAULT "+a.literal(c[0]))+
			a.pick("", "", "", " CHECK ("+c+" <> "+a.literal(c[0])+" OR i1 < 3)"))
	}
	text := "CREATE TABLE t (" + commas(fields) + ", PRIMARY KEY (" + commas(a.key) + "))"
	return text + a.pick("", " LAYOUT ROWS", " LAYOUT COLUMNS"), text + " WITHOUT ROWID"
}

func (a *generator) next() (ours, theirs string) {
	switch n := a.IntN(40); {
	case n < 12:
		ours = a.insert()
	case n < 17:
		ours = a.update()
	case n == 17:
		ours = "DELETE FROM t WHERE " + a.expr('b', 2) + strings.Replace(a.where(), "WHERE", "AND", 1)
	case n < 20:
		ours = a.pick("CREATE INDEX "+a.pick("x", "y")+" ON t ("+commas(a.pickColumns(2))+")",
			"CREATE UNIQUE INDEX u ON t ("+a.pick("i3", "i3, t2", "t2, i3")+")", "DROP INDEX "+a.pick("x", "u"))
	case n < 23 && a.open:
		ours = a.pick("COMMIT", "COMMIT", "ROLLBACK", "SAVEPOINT statement", "ROLLBACK TO statement")
		a.open = strings.Contains(ours, " ")
	case n < 22:
		ours, a.open = "BEGIN; SAVEPOINT statement", true
	default:
		return a.query()
	}
	return ours, ours
}

func (a *generator) insert() string {
	names := a.pickColumns(len(columns))
	if a.IntN(4) > 0 {
		names = columns
	}
	rows := make([]string, 1+a.IntN(2))
	for i := range rows {
		var values []string
		for _, c := range names {
			values = append(values, a.literal(c[0]))
		}
		rows[i] = "(" + commas(values) + ")"
	}
	return "INSERT INTO t (" + commas(names) + ") VALUES " + commas(rows)
}

func (a *generator) update() string {
	var sets []string
	for _, c := range a.pickColumns(2) {
		value := a.expr(c[0], 1)
		switch {
		case slices.Contains(a.key, c), c == "i3", c == "t2":
			value = a.literal(c[0])
		case c[0] == 'i':
			value += " % 1000"
		}
		sets = append(sets, c+" = "+value)
	}
	return "UPDATE t SET " + commas(sets) + a.where()
}

func (a *generator) query() (ours, theirs string) {
	items, ties, group := a.pick("*", a.expr('i', 2)+", "+a.expr('t', 2)+", "+a.expr('b', 3)), a.key, ""
	by := a.pick(a.key[0], a.pick(columns...), "1", "i1 + i2")
	if a.IntN(4) == 0 {
		items = fmt.Sprintf("COUNT(*) AS n, COUNT(t1), SUM(%s) + 1, MIN(%s), MAX(%s), AVG(i2)",
			a.expr('i', 1), a.pick(columns...), a.pick(columns...))
		if ties, by = []string{"n"}, a.pick("n", "MAX(i1)"); a.IntN(2) == 0 {
			ties = a.pickColumns(2)
			items, group = items+", "+commas(ties), " GROUP BY "+commas(ties)
		}
	}
	ours = "SELECT " + items + " FROM t" + a.where() + group
	theirs = ours + " ORDER BY "
	switch a.IntN(4) {
	case 0:
		ours, theirs = ours+" ORDER BY "+by, theirs+by+" NULLS LAST, "
	case 1:
		ours, theirs = ours+" ORDER BY "+by+" DESC", theirs+by+" DESC NULLS FIRST, "
	}
	limit := a.pick("", fmt.Sprint(" LIMIT ", a.IntN(5)))
	if ours += limit; a.open {
		ours += a.pick("", "", " FOR UPDATE", " FOR SHARE", " FOR UPDATE SKIP LOCKED")
	}
	return ours, theirs + strings.Join(ties, " NULLS LAST, ") + " NULLS LAST" + limit
}
