package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// outageScript returns a script that mixes clock offsets, foreign keys and schema changes with a node that stays
// down. The scenarios recover their nodes soon, and so rarely show that a statement needs a node that it does not use.
func outageScript(seed uint64) []string {
	r := rand.New(rand.NewPCG(seed, 0))
	// These names put each table on another node.
	tables := []string{"e", "m", "z"}
	r.Shuffle(len(tables), func(i, j int) { tables[i], tables[j] = tables[j], tables[i] })
	parent, child := tables[0], tables[1]

	lines := []string{
		"SET timestamps " + pick(r, "hlc", "hlc", "truetime", "local", "oracle"),
		"SET dialect " + pick(r, "conclave", "conclave", "postgres"),
	}
	// max-offset is 10ms, so some pairs of these offsets exceed it.
	for range 1 + r.IntN(2) {
		lines = append(lines, fmt.Sprintf("CLOCK n%d OFFSET %dms", 1+r.IntN(3), pick(r, -8, -3, 3, 5, 8)))
	}
	for _, table := range tables {
		reference := ""
		if table == child {
			reference = " REFERENCES " + parent + pick(r, "", " ON DELETE CASCADE")
		}
		lines = append(lines,
			fmt.Sprintf("CREATE TABLE %s (id INT PRIMARY KEY%s, w INT);", table, reference),
			fmt.Sprintf("INSERT INTO %s VALUES (1, 1), (2, 2);", table))
	}
	inTransaction := func(statement string) []string {
		if r.IntN(2) == 0 {
			return []string{statement}
		}
		return []string{fmt.Sprint("BEGIN ON n", 1+r.IntN(3)), statement, "COMMIT"}
	}
	lines = append(lines, "early: BEGIN "+pick(r, "LOCKING", "READ COMMITTED", "SNAPSHOT"))
	for range 1 + r.IntN(3) {
		// A write of a key spreads the time of its coordinator's clock.
		lines = slices.Concat(lines,
			inTransaction("PUT "+pick(r, "ann", "mia", "zoe")+" 1"),
			inTransaction(randomSchemaChange(r, pick(r, tables...), parent)))
	}
	lines = append(lines, fmt.Sprint("KILL n", 1+r.IntN(3)))
	for range 4 {
		lines = append(lines, inTransaction(randomWrite(r, pick(r, tables...)))...)
	}
	return append(lines, "early: "+randomWrite(r, pick(r, tables...)), "early: COMMIT")
}

func randomSchemaChange(r *rand.Rand, table, parent string) string {
	return fmt.Sprintf(pick(r,
		"CREATE INDEX ON %s (w);",
		"CREATE INDEX ON %s (id, w);",
		"ALTER TABLE %s ADD CHECK (w > 0);",
		"ALTER TABLE %s ALTER w SET DEFAULT 7;",
		"ALTER TABLE %s ADD FOREIGN KEY (w) REFERENCES "+parent+";",
	), table)
}

func randomWrite(r *rand.Rand, table string) string {
	return fmt.Sprintf(pick(r,
		"UPDATE %s SET w = 2;",
		"UPDATE %s SET w = 1 WHERE id = 2;",
		"INSERT INTO %s VALUES (3, 1);",
		"DELETE FROM %s WHERE id = 2;",
	), table)
}
