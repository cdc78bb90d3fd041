package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/repl/session"
)

// In this scenario SQL reads a table with reverse scans and batched reads (rules R6 and R7 in
// docs/internals/protocol.md), while other clients move, delete and insert its rows. The table and its
// index span several ranges. Each query subtracts what a plain scan finds, so its result must be 0.
var readScenario = onAnyOf(&scenario{
	name: "reads", events: []string{covReverseScan, covBatchedRead},
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		lines = withSource(pick(r, "oracle", "oracle", "hlc"), p, r, lines)
		return append(lines, "SET inquiry 500ms",
			"CREATE TABLE item (id INT PRIMARY KEY, n INT NOT NULL, v INT NOT NULL);",
			"CREATE INDEX by_n ON item (n);",
			"SPLIT item/B25 ON n2", "SPLIT item/B50 ON n1", "SPLIT item@by_n/8 ON n2",
			"INSERT INTO item SELECT g, g * 7 % 20, g FROM generate_series(10, 59) g;")
	},
	next: func(gen *generator) string {
		if gen.chance(5) {
			return fmt.Sprintf("SPLIT item/B%d", 10+gen.IntN(50))
		}
		return ""
	},
	checkers: checkers{newReadChecker},
}, itemClients, itemClients, combine("", itemClients, replicaScenario), combine("", itemClients, moveScenario))

const (
	covReverseScan = "reads: a reverse scan"
	covBatchedRead = "reads: a batched read"
)

var itemClients = &scenario{
	begin: func(c *client) string {
		c.remaining, c.isTransfer = nil, false
		if c.chance(400) {
			return c.itemStatement()
		}
		c.remaining = slices.Repeat([]func() string{c.itemStatement}, 1+c.IntN(3))
		mode := c.oneOf("", "", " PESSIMISTIC", " LOCKING")
		if mode == " LOCKING" { // each of its reads has a snapshot of its own, so two may see different phantoms
			c.remaining[0] = func() string { return "SELECT sum(v) FROM " + c.someItems("item") + ";" }
			c.remaining = append(c.remaining[:1], c.changeItem)
		}
		return "BEGIN " + c.oneOf("READ COMMITTED", "SNAPSHOT", "SERIALIZABLE") + mode
	},
}

// itemStatement returns a write of the table, or a query whose result must be 0.
func (c *client) itemStatement() string {
	if c.chance(500) {
		return c.changeItem()
	}
	query := "(SELECT coalesce(sum(id * 1000 + v), 0) FROM " + c.someItems("%[1]s") + ")"
	// OFFSET 0 keeps the planner from using the keys of the table.
	return "SELECT " + fmt.Sprintf(query, "item") + " - " + fmt.Sprintf(query, "(SELECT * FROM item OFFSET 0) t") +
		" AS " + differenceColumn + ";"
}

const differenceColumn = "difference"

// someItems returns a subquery of a table that takes a reverse scan or a batched read.
func (c *client) someItems(table string) string {
	var ids []string
	for _, i := range c.Perm(60)[:35] {
		ids = append(ids, fmt.Sprint(5+i))
	}
	limit := fmt.Sprint(" LIMIT ", 1+c.IntN(40))
	return "(SELECT * FROM " + table + c.oneOf(
		" ORDER BY id DESC"+limit,
		" WHERE v > 20 ORDER BY n DESC"+limit,
		" ORDER BY n DESC, id DESC"+limit+" OFFSET 32",
		" WHERE n > 2",
		" WHERE id IN ("+strings.Join(ids, ", ")+")") + ") items"
}

func (c *client) changeItem() string {
	id, n := 5+c.IntN(60), c.IntN(20)
	return c.oneOf(
		fmt.Sprintf("UPDATE item SET n = %d, v = v + 1 WHERE id IN (%d, %d);", n, id, 69-id),
		fmt.Sprintf("UPDATE item SET v = v + 1 WHERE n = %d;", n),
		fmt.Sprintf("DELETE FROM item WHERE id = %d;", id),
		fmt.Sprintf("INSERT INTO item VALUES (%d, %d, 0) ON CONFLICT DO NOTHING;", id, n),
		"SELECT id FROM item ORDER BY "+c.oneOf("id", "n")+" DESC LIMIT 2 FOR UPDATE SKIP LOCKED;")
}

func newReadChecker() checker {
	return checker{
		onTrace: func(sim *simulation, e *engine.TraceView) {
			switch {
			case e.Statement() == "":
			case e.Payload.IsReverse:
				sim.covered[covReverseScan]++
			case e.Payload.NumKeys > 0:
				sim.covered[covBatchedRead]++
			}
		},
		onResult: func(sim *simulation, r *session.Result) {
			isDifference := strings.HasSuffix(r.Statement, " AS "+differenceColumn) && r.Rows != nil
			if isDifference && !sim.ledger.heuristicUsed && r.Rows.Rows[0][0].N != 0 {
				sim.fail("table", "%s is %d, want 0", r.Statement, r.Rows.Rows[0][0].N)
			}
		},
	}
}
