package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// In this scenario clients write a table at all isolation levels while its indexes are created and
// dropped and nodes fail. At the end the table must satisfy its constraints, its indexes must
// match its rows, and no child row of another table may have lost its parent.
// One UPDATE transfers money between two rows, so a partially applied statement or
// a lost update changes their sum. scenario_sql_waits.go adds transactions that wait for each other.
var sqlScenario = &scenario{
	name: "sql",
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		if r.IntN(3) == 0 {
			lines = append(lines, "SET dialect postgres")
		}
		return createTables(p, r, lines)
	},
	begin: func(c *client) string {
		c.remaining, c.isTransfer = nil, false
		if c.plan.seed%3 == 0 || c.chance(100) {
			return c.beginWaits()
		}
		if c.chance(400) {
			return c.oneOf(c.sql(), c.sql(), insertKim+" ON CONFLICT DO NOTHING;",
				countOrphans+";", insertPlayer)
		}
		next := c.sql
		if c.chance(400) {
			next = c.parentOrChild
		}
		c.remaining = slices.Repeat([]func() string{next}, 1+c.IntN(3))
		if c.chance(300) {
			c.remaining = []func() string{fixed(deletePlayers), fixed(deleteTeam)}
		}
		return "BEGIN " + c.oneOf("READ COMMITTED", "READ COMMITTED", "SNAPSHOT", "SERIALIZABLE") +
			c.oneOf("", " PESSIMISTIC")
	},
	checkers: checkers{newSQLChecker},
}

func createTables(_ *plan, r *rand.Rand, lines []string) []string {
	return slices.Concat(lines, []string{
		// while the table's node is down, every client waits for it, for minutes
		"SET inquiry 500ms",
		"CREATE TABLE pay (name TEXT PRIMARY KEY, sign INT, money INT, a INT, b INT, code " +
			"INT, " +
			"CHECK (a + b < 5)) LAYOUT " + []string{"ROWS", "COLUMNS"}[r.IntN(2)] + ";",
		"INSERT INTO pay VALUES ('ann', -1, 0, 0, 0), ('zoe', 1, 0, 0, 0);",
		"CREATE TABLE remark (id SERIAL PRIMARY KEY, name TEXT REFERENCES pay" +
			[]string{"", " ON DELETE CASCADE ON UPDATE SET NULL"}[r.IntN(2)] + ");",
		createPairs, createCodes,
		"CREATE TABLE team (id INT PRIMARY KEY);",
		"INSERT INTO team SELECT generate_series(1, 20);",
		"CREATE TABLE player (id SERIAL PRIMARY KEY, team INT REFERENCES team" +
			[]string{"", " ON DELETE CASCADE"}[r.IntN(2)] + ");",
	}, createWaitTables)
}

func newSQLChecker() checker { return checker{onResult: checkSQLResult, onEnd: checkTable} }

const (
	createPairs  = "CREATE INDEX pairs ON pay (a, b);"
	createCodes  = "CREATE UNIQUE INDEX codes ON pay (code);"
	selectSum    = "SELECT SUM(money) FROM pay WHERE name IN ('ann', 'zoe')"
	insertKim    = "INSERT INTO pay (name, a, b) VALUES ('kim', 0, 0)"
	countOrphans = "SELECT COUNT(*) FROM remark WHERE name NOT IN (SELECT name FROM pay)"
)

// The clients add players to the first team while others remove it. A team is never inserted again,
// so unlike a remark, a player that has lost its parent is still an orphan at the end.
const (
	firstTeam     = "(SELECT id FROM team LIMIT 1)"
	insertPlayer  = "INSERT INTO player (team) VALUES (" + firstTeam + ");"
	deletePlayers = "DELETE FROM player WHERE team = " + firstTeam + ";"
	deleteTeam    = "DELETE FROM team WHERE id = " + firstTeam + ";"
	countTeamless = "SELECT COUNT(*) FROM player WHERE team NOT IN (SELECT id FROM team)"
)

// parentOrChild returns a statement that adds a child of one row, or removes that row. These race
// too rarely among the statements of sql.
func (c *client) parentOrChild() string {
	if c.chance(150) {
		return "DELETE FROM remark WHERE name = 'kim';"
	}
	return c.oneOf("INSERT INTO remark (name) VALUES ('kim');",
		"DELETE FROM pay WHERE name = 'kim';")
}

// sql returns a random statement on the table.
func (c *client) sql() string {
	guest, n := c.oneOf("'bob'", "'kim'", "'tom'"), c.IntN(5)
	where := " WHERE " + c.oneOf("name = "+guest, "name = 'zoe'", "a < 2",
		fmt.Sprint("code = ", n), "b > 0")
	return c.oneOf(
		"UPDATE pay SET money = money + sign"+c.oneOf(";", " WHERE name IN ('ann', 'zoe');"),
		fmt.Sprintf("INSERT INTO pay (name, a, b, code) VALUES (%s, 1, 0, %d);", guest, n%3),
		fmt.Sprintf("INSERT INTO pay (name, a, b, code) VALUES (%s, 0, 0, %d) ON CONFLICT %s;",
			guest, n, c.oneOf("DO NOTHING", "(name) DO UPDATE SET code = excluded.code")),
		"INSERT INTO remark (name) VALUES ("+guest+");",
		c.oneOf("DELETE FROM remark", "DELETE FROM pay", "DELETE FROM pay")+
			" WHERE name = "+guest+";",
		fmt.Sprintf("UPDATE pay SET %s = %d%s;", c.oneOf("a", "b"), n, where),
		"UPDATE pay SET code = "+c.oneOf("code + 1", "NULL", "1", "2")+where+";",
		c.oneOf("DELETE FROM pay", "UPDATE pay SET name = "+c.oneOf("'bob'", "'tom'"))+where+
			" AND sign IS NULL;",
		c.oneOf(selectSum, "SELECT * FROM pay"+where+" FOR "+c.oneOf("SHARE",
			"UPDATE SKIP LOCKED"))+";",
		c.oneOf(createPairs, createPairs, createCodes, createCodes,
			"DROP INDEX pairs;", "DROP INDEX codes;"))
}

// checkSQLResult checks the sum of the money and the foreign key. Under READ COMMITTED a
// transaction may see its own write of one row together with a newer version of another, so only
// autocommit statements are checked.
func checkSQLResult(sim *simulation, r *session.Result) {
	if sim.ledger.heuristicUsed {
		return
	}
	checkWaitResult(sim, r)
	if r.Statement == selectSum && r.HasAuto && r.Rows.Rows[0][0].N != 0 {
		sim.fail("table", "the sum of the money is %d, want 0", r.Rows.Rows[0][0].N)
	}
	// A later statement can remove an orphan or give it a parent, so the end is too late to look.
	if r.Statement == countOrphans && r.HasAuto && r.Rows.Rows[0][0].N != 0 {
		sim.fail("table", "%d remarks reference a row that does not exist", r.Rows.Rows[0][0].N)
	}
	if lang.TreeOf(r.Stmt) != nil && r.Error != nil && r.Error.Code == errcode.Type {
		sim.fail("table", "%s", r.Error.Message)
	}
}

func checkTable(sim *simulation) {
	rows := func(query string) [][]result.Cell {
		if r := sim.exec("main: " + query + ";"); len(r) > 0 && r[0].Rows != nil {
			return r[0].Rows.Rows
		}
		return nil
	}
	tables := sim.sessions.Tables()
	if sim.ledger.heuristicUsed || len(tables) == 0 {
		return
	}
	rows(selectSum)
	rows(countOrphans)
	rows(auditShelves)
	if count := rows(countTeamless); count != nil && count[0][0].N != 0 {
		sim.fail("table", "%d players reference a team that does not exist", count[0][0].N)
	}
	// An index entry is a key under pay@. A unique index also has a key under pay# for each value.
	var want, got []string
	for _, row := range rows("SELECT name, a, b, code FROM pay") {
		name, a, b, code := row[0].S, row[1].N, row[2].N, fmt.Sprint(row[3].N)
		if a+b >= 5 {
			sim.fail("table", "row %s violates the CHECK constraint", name)
		}
		// In an index key, a letter before a number of several digits keeps the numeric order.
		if row[3].N >= 10 {
			code = "B" + code
		}
		for _, index := range tables[0].Indexes {
			switch {
			case !index.Unique:
				want = append(want, fmt.Sprintf("pay@pairs/%d/%d/%s", a, b, name))
			case row[3].State == result.Null:
				want = append(want, "pay@codes/%null/"+name)
			default:
				want = append(want, "pay@codes/"+code+"/"+name, "pay#codes/"+code)
			}
		}
	}
	got = append(sim.sessions.Keys("pay#", 100), sim.sessions.Keys("pay@", 100)...)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		sim.fail("table", "the indexes have %s; the rows need %s", strings.Join(got, " "),
			strings.Join(want, " "))
	}
}
