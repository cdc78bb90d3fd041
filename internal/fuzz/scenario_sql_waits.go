package fuzz

import (
	"fmt"
	"slices"

	"conclave/repl/session"
)

// Part of the SQL scenario: pessimistic READ COMMITTED transactions that wait for each other's rows,
// and must then test those rows again. Each writes what it has seen, or returns it:
//
//   - The two rows of scale add up to 0 in every snapshot. A statement that reads one before its
//     wait and one after it stores another sum in shelf.drift.
//   - An upsert sets clash to the difference between the two tags, which must be equal.
//   - A join FOR UPDATE returns the difference between the two sides of its condition.
//   - A stock row on shelf 1 must survive, because only other shelves are deleted. Once committed
//     there it never leaves, so their number never falls.

var createWaitTables = []string{
	"CREATE TABLE scale (id INT PRIMARY KEY, weight INT);",
	"INSERT INTO scale VALUES (-1, 0), (1, 0);",
	"CREATE TABLE shelf (id INT PRIMARY KEY, tag INT UNIQUE, drift INT, clash INT);",
	"INSERT INTO shelf VALUES (1, 1, 0, 0), (2, 2, 0, 0), (3, 3, 0, 0);",
	"CREATE TABLE stock (id SERIAL PRIMARY KEY, shelf INT REFERENCES shelf ON DELETE CASCADE);",
	"INSERT INTO stock (shelf) VALUES (2), (2), (3), (3);",
	"CREATE TABLE tally (id INT PRIMARY KEY, saved INT);",
	"INSERT INTO tally VALUES (1, 0);",
}

const (
	shiftWeight = "WITH locked AS (UPDATE shelf SET clash = clash WHERE id = 1) " +
		"UPDATE scale SET weight = weight + id;"
	storeDrift = "UPDATE shelf SET drift = drift + weight + (SELECT weight FROM scale WHERE id = 1) " +
		"FROM scale WHERE scale.id = -1 AND shelf.id = 1;"
	lockJoin = "SELECT shelf.id - stock.shelf FROM stock JOIN shelf ON shelf.id = stock.shelf FOR UPDATE"
	// saveStock moves rows to shelf 1, and counts them.
	saveStock = "WITH moved AS (UPDATE stock SET shelf = 1 WHERE shelf = %d RETURNING id) " +
		"UPDATE tally SET saved = saved + (SELECT COUNT(*) FROM moved);"
	auditShelves = "SELECT SUM(abs(drift)), SUM(abs(clash)), (SELECT saved FROM tally) - " +
		"(SELECT COUNT(*) FROM stock WHERE shelf = 1), " +
		"(SELECT COUNT(*) FROM stock WHERE shelf NOT IN (SELECT id FROM shelf)) FROM shelf"
)

// auditFaults describes what a value other than 0 means in each column of auditShelves.
var auditFaults = []string{
	"a statement has read two snapshots", "an upsert has changed a row that did not conflict",
	"CASCADE has deleted a row of another parent", "a row of stock has no shelf",
}

// beginWaits returns the BEGIN of such a transaction, or the audit.
func (c *client) beginWaits() string {
	if c.chance(150) {
		return auditShelves + ";"
	}
	c.remaining = slices.Repeat([]func() string{c.waitingStatement}, 1+c.IntN(3))
	return "BEGIN READ COMMITTED PESSIMISTIC"
}

// waitingStatement mostly returns one of the few statements that the run's seed selects, because
// only those conflict in the way that one check is for.
func (c *client) waitingStatement() string {
	id, tag := 2+c.IntN(2), 2+c.IntN(3)
	restock := fmt.Sprintf("WITH added AS (INSERT INTO shelf VALUES (%d, NULL, 0, 0) "+
		"ON CONFLICT DO NOTHING) INSERT INTO stock (shelf) VALUES (%[1]d);", id)
	groups := [][]string{
		{shiftWeight, storeDrift},
		{fmt.Sprintf("UPDATE shelf SET tag = %d WHERE id = %d;", tag, id),
			fmt.Sprintf("INSERT INTO shelf VALUES (%d, %d, 0, 0) ON CONFLICT (tag) "+
				"DO UPDATE SET clash = shelf.clash + abs(shelf.tag - excluded.tag);", id, tag)},
		{fmt.Sprintf(saveStock, id), fmt.Sprintf("DELETE FROM shelf WHERE id = %d;", id), restock},
		{fmt.Sprintf(saveStock, id), lockJoin + ";", restock},
	}
	group := int(c.plan.seed % uint64(len(groups)))
	if c.chance(100) {
		group = c.IntN(len(groups))
	}
	return c.oneOf(groups[group]...)
}

func checkWaitResult(sim *simulation, r *session.Result) {
	switch {
	case r.Rows == nil:
	case r.Statement == auditShelves && r.HasAuto:
		for i, cell := range r.Rows.Rows[0] {
			if cell.N != 0 {
				sim.fail("table", "%s", auditFaults[i])
			}
		}
	case r.Statement == lockJoin:
		for _, row := range r.Rows.Rows {
			if row[0].N != 0 {
				sim.fail("table", "a join FOR UPDATE has returned rows that do not match")
			}
		}
	}
}
