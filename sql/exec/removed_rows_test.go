package exec_test

import (
	"strings"
	"testing"
)

// checkInEachSetup runs lines in both dialects, with both layouts, and with and without a child table.
// t(id, v, u) has the rows (1, 10, 1) and (2, 20, 2), and u is unique.
func checkInEachSetup(t *testing.T, mode, level, lines string) {
	t.Helper()
	for _, dialect := range []string{"conclave", "postgres"} {
		for _, layout := range []string{"ROWS", "COLUMNS"} {
			for _, parent := range []string{"p", "t"} {
				setup := "SET dialect " + dialect + "; SET mode " + mode + "; SET isolation " + level + ` => OK
					CREATE TABLE t (id INT PRIMARY KEY, v INT, u INT UNIQUE) LAYOUT ` + layout + ` => OK
					CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE c (id INT REFERENCES ` + parent + `) => OK
					INSERT INTO t VALUES (1, 10, 1), (2, 20, 2) => OK`
				name := strings.Join([]string{dialect, mode, level, layout, parent}, " ")
				t.Run(name, func(t *testing.T) { checkLines(t, setup+lines) })
			}
		}
	}
}

var removalsOfRow1 = []string{"DELETE FROM t WHERE id = 1", "UPDATE t SET id = 5, u = 5 WHERE id = 1"}

func TestWriterFollowsMovedRow(t *testing.T) {
	for _, mode := range []string{"pessimistic", "locking"} {
		for _, where := range []string{"", " WHERE v = 10", " WHERE id < 9", " WHERE u = 1", " WHERE id IN (1, 5)"} {
			checkInEachSetup(t, mode, "read committed", `
				a: BEGIN; UPDATE t SET id = 5 WHERE id = 1 => OK
				b: UPDATE t SET v = v + 1`+where+` => OK
				a: COMMIT => OK
				SELECT v FROM t WHERE id = 5 => 11`)
		}
		checkInEachSetup(t, mode, "read committed", `
			a: BEGIN; UPDATE t SET id = 0 WHERE id = 2 => OK
			b: BEGIN; UPDATE t SET v = v + 1 => OK
			a: COMMIT => OK
			b: COMMIT; SELECT sum(v) FROM t => 32`)
	}
}

func TestFixedSnapshotAfterRemoval(t *testing.T) {
	for _, mode := range []string{"optimistic", "pessimistic"} {
		for _, level := range []string{"snapshot", "serializable"} {
			for _, removal := range removalsOfRow1 {
				for _, statement := range []string{
					"SELECT v FROM t WHERE id = 1 FOR KEY SHARE",
					"SELECT v FROM t FOR KEY SHARE",
					"INSERT INTO t VALUES (1, 0, 7)",
					"INSERT INTO t VALUES (7, 0, 1)",
					"INSERT INTO t VALUES (1, 0, 7) ON CONFLICT DO NOTHING",
					"INSERT INTO t VALUES (7, 0, 1) ON CONFLICT DO NOTHING",
					"UPDATE t SET u = 1 WHERE id = 2",
				} {
					checkInEachSetup(t, mode, level, `
						a: BEGIN; SELECT count(*) FROM t => 2
						b: `+removal+` => OK
						a: `+statement+` => CONFLICT`)
				}
			}
			checkInEachSetup(t, mode, level, `
				a: BEGIN; INSERT INTO t VALUES (3, 0, 3) => OK
				a: INSERT INTO t VALUES (3, 0, 4), (4, 0, 3), (1, 0, 5) ON CONFLICT DO NOTHING => OK
				a: SAVEPOINT s; INSERT INTO t VALUES (3, 0, 4) => UNIQUE
				a: ROLLBACK TO s; INSERT INTO t VALUES (1, 0, 4) => UNIQUE`)
		}
	}
	checkInEachSetup(t, "pessimistic", "snapshot", `
		a: BEGIN; SELECT count(*) FROM t => 2
		b: INSERT INTO t VALUES (3, 0, 3); DELETE FROM t WHERE id = 3 => OK
		a: INSERT INTO t VALUES (3, 0, 4) => CONFLICT`)
}

func TestOptimisticWriteRestoresNoRow(t *testing.T) {
	for _, removal := range []string{"DELETE FROM k WHERE id = 1", "UPDATE k SET id = 5 WHERE id = 1"} {
		for _, write := range []string{"UPDATE k SET v = 5 WHERE id = 1", "UPDATE k SET v = 5"} {
			checkInEachSetup(t, "optimistic", "read committed", `
				CREATE TABLE k (id INT PRIMARY KEY, v INT); INSERT INTO k VALUES (1, 10) => OK
				a: BEGIN; `+write+` => OK
				b: `+removal+` => OK
				a: COMMIT => CONFLICT
				SELECT count(*) FROM k WHERE id = 1 => 0`)
		}
	}
}

func TestDoNothingWaitsForRemoval(t *testing.T) {
	checkInEachSetup(t, "pessimistic", "read committed", `
		a: BEGIN; DELETE FROM t WHERE id = 1 => OK
		b: INSERT INTO t VALUES (1, 7, 7) ON CONFLICT DO NOTHING => OK
		a: COMMIT => OK
		SELECT v FROM t WHERE id = 1 => 7`)
}
