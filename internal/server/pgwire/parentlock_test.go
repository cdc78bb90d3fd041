package pgwire

import (
	"testing"
	"time"
)

// An UPDATE of one row asks for the locks on its table and its row together.

const counters = `
	CREATE TABLE t (id int PRIMARY KEY, n int) => CREATE TABLE
	INSERT INTO t VALUES (1, 0), (2, 0) => INSERT 0 2`

func TestEveryWriteLocksItsTable(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b := s.connect(), s.connect()
		a.script(counters)
		for _, write := range []string{
			"UPDATE t SET n = 1 WHERE id = 1 => UPDATE 1",
			"UPDATE t SET n = 1 WHERE id = 3 => UPDATE 0",
			"UPDATE t SET n = 1 WHERE id = NULL => UPDATE 0",
			"UPDATE t SET n = 1 WHERE id IN (1, 2) => UPDATE 2",
			"UPDATE t SET n = 1 WHERE n = 0 => UPDATE 2",
			"UPDATE t SET id = 3 WHERE id = 1 => UPDATE 1",
			"DELETE FROM t WHERE id = 1 => DELETE 1",
			"DELETE FROM t WHERE false => DELETE 0",
		} {
			a.script("BEGIN; SAVEPOINT s => SAVEPOINT\n" + write)
			b.script("BEGIN; LOCK t IN SHARE MODE NOWAIT => 55P03\nROLLBACK => ROLLBACK")
			a.script("ROLLBACK TO s => ROLLBACK")
			b.script("BEGIN; LOCK t NOWAIT; COMMIT => COMMIT")
			a.script("ROLLBACK => ROLLBACK")
		}
	})
}

func TestWriteOfOneRowWaitsForDDL(t *testing.T) {
	for _, test := range []struct{ ddl, write, want, check string }{
		{"CREATE UNIQUE INDEX ON t ((id + n))", "UPDATE t SET n = 1 WHERE id = 1", "23505", "0,0"},
		{"ALTER TABLE t ADD m int", "UPDATE t SET m = 1, n = 5 WHERE id = 1", "UPDATE 1", "5,0"},
		{"LOCK t IN SHARE MODE", "UPDATE t SET n = n + 1 WHERE id = 1", "UPDATE 1", "1,0"},
		{"LOCK t IN SHARE MODE", "UPDATE t SET nothing = 1 WHERE id = 1", "42703", "0,0"},
	} {
		withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
			a, b := s.connect(), s.connect()
			a.script(counters + "\nBEGIN; " + test.ddl + "; SELECT 1 => 1")
			result := b.start(a, test.write)
			a.script("COMMIT => COMMIT")
			expect(t, result, test.want)
			a.script("SELECT n FROM t ORDER BY id => " + test.check)
		})
	}
}

// The row is in another range than its table, so the second UPDATE starts again.
func TestRestartedWriteHasItsOwnLockTimeout(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b, c := s.connect(), s.connect(), s.connect()
		a.script(counters + `
			CREATE TABLE u (id int PRIMARY KEY, n int); INSERT INTO u VALUES (1, 0), (2, 0) => INSERT 0 2
			CONCLAVE SPLIT u/2 => ~
			CONCLAVE SET lock-timeout 1s => ~
			BEGIN; UPDATE u SET n = 1 WHERE id = 2 => UPDATE 1`)
		c.script("BEGIN; UPDATE t SET n = 1 WHERE id = 1 => UPDATE 1")
		result := b.background("BEGIN; UPDATE t SET n = 2 WHERE id = 1")
		c.script("SELECT pg_sleep(0.5); COMMIT => COMMIT")
		expect(t, result, "UPDATE 1")
		b.takes(time.Second, "UPDATE u SET n = 2 WHERE id = 2 => 55P03")
	})
}

// The engine loses the table's lock in a crash while the row's request waits. DDL still waits for the writer.
func TestDDLWaitsAfterLostTableLock(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b, c := s.connect(), s.connect(), s.connect()
		a.script(counters + "\nBEGIN; UPDATE t SET n = 1 WHERE id = 1 => UPDATE 1")
		result := b.start(a, "UPDATE t SET n = 0 - 1 WHERE id = 1")
		c.script(`CONCLAVE LOCKS => ~n2|t/1
			CONCLAVE KILL n2 => ~
			CONCLAVE DROP n1 n2 => ~
			CONCLAVE RECOVER n2 => ~
			CONCLAVE LOCKS => SELECT 0`)
		altered := c.start(a, "ALTER TABLE t ADD CHECK (n >= 0)")
		a.script("ROLLBACK => ROLLBACK")
		expect(t, result, "UPDATE 1")
		expect(t, altered, "23514")
	})
}

func TestWhyNamesTheTableOfAWait(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b := s.connect(), s.connect()
		a.script(counters + "\nSET application_name = ann => SET\nBEGIN; SELECT count(*) FROM t => 2")
		b.script("SET application_name = bob => SET")
		result := b.start(a, "TRUNCATE t")
		a.script("WHY bob => ~stands for the table t\nCOMMIT => COMMIT")
		expect(t, result, "TRUNCATE TABLE")
	})
}

// RESET discards a transaction with its table locks, although its client has not noticed yet.
func TestResetReleasesTableLocks(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b, c := s.connect(), s.connect(), s.connect()
		a.script(counters + "\nBEGIN; LOCK t => LOCK TABLE")
		result := b.start(c, "SELECT * FROM t")
		c.script("CONCLAVE RESET => ok" + counters)
		expect(t, result, "40001")
		a.script("ROLLBACK; BEGIN; LOCK t => LOCK TABLE")
		b.script("BEGIN; LOCK t NOWAIT => 55P03")
	})
}
