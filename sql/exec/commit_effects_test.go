package exec_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"conclave/repl/session"
)

const linkedTables = `CREATE TABLE p (id INT PRIMARY KEY, v INT); CREATE TABLE other (id INT PRIMARY KEY);` +
	`CREATE TABLE t (id INT PRIMARY KEY, v INT, p INT REFERENCES p); CREATE TABLE c (t INT REFERENCES t);` +
	`INSERT INTO p VALUES (1, 1); INSERT INTO t VALUES (1, 10), (2, 20) => OK`

var changesOfT = []string{
	"ALTER TABLE t ALTER v TYPE INT USING v * 100",
	"ALTER TABLE t ADD w INT",
	"ALTER TABLE t ADD CHECK (v > 0)",
	"CREATE INDEX ON t (v)",
	"TRUNCATE t CASCADE",
	"LOCK TABLE t",
}

// In conclave's dialect no table lock orders a change and a write. The later COMMIT fails, whatever the data.
func TestChangeConflictsWithItsTableAndLinkedOnes(t *testing.T) {
	others := map[string]string{
		"INSERT INTO t VALUES (3, 30)":     "CONFLICT",
		"INSERT INTO p VALUES (3, 30)":     "CONFLICT",
		"INSERT INTO c VALUES (NULL)":      "CONFLICT",
		"ALTER TABLE p ALTER v TYPE INT":   "CONFLICT",
		"INSERT INTO other VALUES (3)":     "OK",
		"ALTER TABLE other ADD w INT":      "OK",
		"SELECT count(*) FROM t, p, other": "OK",
	}
	for _, begin := range []string{"BEGIN", "BEGIN READ COMMITTED", "BEGIN PESSIMISTIC READ COMMITTED"} {
		for _, change := range changesOfT {
			for other, want := range others {
				for _, last := range [][2]string{{"a", "b"}, {"b", "a"}} {
					lines := fmt.Sprintf("%s\nb: %s; %s => OK\na: %s; %s => OK\n%s: COMMIT => OK\n%s: COMMIT => %s",
						linkedTables, begin, other, begin, change, last[0], last[1], want)
					t.Run(begin+"/"+change+"/"+other+"/"+last[1], func(t *testing.T) { checkLines(t, lines) })
				}
			}
		}
	}
}

// In the postgres dialect, table locks order a change and the writers that it concerns.
func TestTableLocksOrderChangesAndWrites(t *testing.T) {
	for _, change := range changesOfT {
		t.Run(change, func(t *testing.T) {
			checkLines(t, "SET dialect postgres; SET latency 1ms => OK\n"+linkedTables+`
				before: BEGIN; INSERT INTO t VALUES (3, 30) => OK
				linked: BEGIN; UPDATE p SET v = 2 => OK
				a: BEGIN; `+change+` => OK
				before: COMMIT => OK
				linked: COMMIT => OK
				after: BEGIN; INSERT INTO t VALUES (4, 40) => OK
				a: COMMIT => OK
				after: COMMIT => OK
				main: SELECT v FROM t WHERE id = 4 => 40`)
		})
	}
}

// LOCK TABLE is a real lock among its holders, in conclave's dialect too.
func TestHoldersOfTableLockTakeTurns(t *testing.T) {
	checkLines(t, "SET isolation read-committed; SET latency 1ms => OK\n"+linkedTables+`
		a: BEGIN; LOCK TABLE p; INSERT INTO t VALUES (3, 30); UPDATE p SET v = v + 1 => OK
		b: BEGIN; LOCK TABLE p => OK
		a: COMMIT => OK
		b: INSERT INTO t VALUES (4, 40); UPDATE p SET v = v + 1; COMMIT => OK
		SELECT v FROM p => 3`)
}

// Two-phase locking at the level SNAPSHOT admits a new row after the copy.
func TestRemovalLosesNoRowThatItsCopyHasMissed(t *testing.T) {
	for _, begin := range []string{"BEGIN LOCKING SNAPSHOT", "BEGIN READ COMMITTED; LOCK TABLE t"} {
		checkLines(t, `CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1) => OK
			a: `+begin+`; CREATE TABLE copy AS SELECT * FROM t => OK
			b: INSERT INTO t VALUES (2) => OK
			a: DROP TABLE t; COMMIT => CONFLICT`)
	}
}

func TestAlterSequenceConflictsWithDrawAndSetval(t *testing.T) {
	for _, begin := range []string{
		"BEGIN", "BEGIN READ COMMITTED",
		"BEGIN; SELECT nextval('s')", "BEGIN PESSIMISTIC READ COMMITTED; SAVEPOINT x",
	} {
		for _, count := range []string{"SELECT setval('s', 1) => 1", "SELECT 1 => 1"} {
			for _, other := range []string{"SELECT setval('s', 101)", "SELECT nextval('s')"} {
				checkLines(t, "CREATE SEQUENCE s; "+count+`
					a: `+begin+`; ALTER SEQUENCE s INCREMENT 10; SELECT nextval('s') => OK
					b: `+other+` => OK
					a: COMMIT => CONFLICT`)
			}
		}
	}
}

// Each element of runs is one run of the program on the same data folder.
func TestNoValueRepeatsAfterRestart(t *testing.T) {
	for name, runs := range map[string][]string{
		"a RENAME that is rolled back": {`
			CREATE SEQUENCE s; CREATE TABLE t (id SERIAL, v INT) => OK
			BEGIN; ALTER SEQUENCE s RENAME TO r; ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME id TO k => OK
			SELECT nextval('r') => 1
			INSERT INTO u (v) VALUES (0) RETURNING k => 1
			ROLLBACK => OK`, `
			SELECT nextval('s') => 2
			INSERT INTO t (v) VALUES (0) RETURNING id => 2`,
		},
		"a DROP that ROLLBACK TO undoes": {`
			CREATE SEQUENCE s; BEGIN PESSIMISTIC; SAVEPOINT x; DROP SEQUENCE s; ROLLBACK TO x; SELECT nextval('s') => 1
			ROLLBACK => OK`, `
			SELECT nextval('s') => 2`,
		},
		"a prepared ALTER that has drawn": {`
			CREATE SEQUENCE s; BEGIN; SELECT nextval('s'); ALTER SEQUENCE s INCREMENT 2; SELECT nextval('s') => 3
			PREPARE TRANSACTION 'alter' => OK`, `
			SELECT nextval('s') => CONFLICT
			COMMIT PREPARED 'alter'; SELECT nextval('s') => 5`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			for _, lines := range runs {
				s := newSessions(t, session.Config{Dir: dir})
				checkLinesIn(t, s, lines)
				s.End()
			}
		})
	}
}

// The release b92fdb04 has written this folder with the script beside it. Its RENAME has moved counters.
func TestPreparedChangesOfReleasedFolder(t *testing.T) {
	checkFolder(t, "b92fdb04", `
		SELECT nextval('moved') => 3
		INSERT INTO renamed (v) VALUES (0) RETURNING id => 3
		BEGIN; INSERT INTO child VALUES (2, NULL); COMMIT => CONFLICT
		COMMIT PREPARED 'truncate'; SELECT count(*) FROM parent => 0
		COMMIT PREPARED 'table'; INSERT INTO later (v) VALUES (0) RETURNING id => 3
		COMMIT PREPARED 'sequence'; SELECT nextval('stepped') => 21
		BEGIN; ALTER TABLE written ADD w INT; COMMIT => CONFLICT
		ROLLBACK PREPARED 'row'; SELECT count(*) FROM written => 0`)
}
