package database_test

import (
	"testing"

	"conclave/internal/server/database"
)

const createRows = "INSERT INTO t SELECT g, 0 FROM generate_series(3, 600) g => INSERT"

// While a statement waits at row 300, it holds the rows before that one, and no later row.
func TestWaitingStatementHoldsNoLaterRow(t *testing.T) {
	const holdsRow, holdsAdvisoryLock = "SELECT 1 FROM t WHERE k = 300 FOR UPDATE", "SELECT pg_advisory_xact_lock(300)"
	for _, c := range []struct{ obstacle, statement, want string }{
		{holdsRow, "UPDATE t SET n = 1", "UPDATE 600"},
		{holdsRow, "DELETE FROM t", "DELETE 600"},
		{holdsRow, "UPDATE t SET n = g FROM generate_series(1, 600) g WHERE k = g", "UPDATE 600"},
		{holdsRow, "UPDATE t SET n = 1 WHERE 1 / (301 - k) >= 0", "22012"},
		{holdsRow, "SELECT 1 FROM t FOR UPDATE; SELECT 1", "1"},
		{"SELECT 1 FROM t WHERE k = 300 FOR KEY SHARE", "DELETE FROM t", "DELETE 600"},
		{holdsAdvisoryLock, "UPDATE t SET n = length(pg_advisory_xact_lock(k)::text)", "UPDATE 600"},
		{holdsAdvisoryLock, "DELETE FROM t WHERE pg_advisory_xact_lock(k)::text = ''", "DELETE 600"},
		{"SELECT 1 FROM u WHERE k = 300 FOR UPDATE",
			"DELETE FROM t WHERE EXISTS (SELECT 1 FROM u WHERE u.k = t.k FOR SHARE)", "DELETE 600"},
	} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			holder, observer := db.connect(), db.connect()
			holder.script(createRows + "\nCREATE TABLE u (k int PRIMARY KEY); INSERT INTO u SELECT k FROM t => INSERT")
			holder.script("BEGIN; " + c.obstacle + "; SELECT 1 => 1")
			result := db.connect().background(c.statement)
			if got := observer.run("SELECT count(*) FROM (SELECT 1 FROM t WHERE k <> 300 FOR UPDATE SKIP LOCKED) f"); got != "300" {
				t.Errorf("%s leaves %s rows free", c.statement, got)
			}
			holder.script("COMMIT => COMMIT")
			if got := <-result; got != c.want {
				t.Errorf("%s: got %s", c.statement, got)
			}
		})
	}
}

// The rows of the second batch change while the statement waits for a row of the first.
func TestBatchLocksTheLatestVersions(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		other := db.connect()
		other.script(createRows + `
			BEGIN; UPDATE t SET n = 10 WHERE k IN (1, 400); UPDATE t SET n = 99 WHERE k = 401 => UPDATE 1
			DELETE FROM t WHERE k = 402 => DELETE 1`)
		result := db.connect().background("UPDATE t SET n = n + 1 WHERE n < 50")
		other.script("COMMIT => COMMIT")
		if got := <-result; got != "UPDATE 598" {
			t.Errorf("got %s", got)
		}
		other.script("SELECT string_agg(n::text, ' ' ORDER BY k) FROM t WHERE k BETWEEN 399 AND 403 => 1 11 99 1")
	})
}

func TestCascadeLocksItsChildrenAtOnce(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c, other := db.connect(), db.connect()
		c.script(`CREATE TABLE child (id int PRIMARY KEY, k int REFERENCES t ON DELETE CASCADE) => CREATE
			INSERT INTO child SELECT g, 1 FROM generate_series(1, 300) g => INSERT`)
		if n := db.messagesOf(c, "BEGIN; DELETE FROM t WHERE k = 1; ROLLBACK => ROLLBACK"); n > 40 {
			t.Errorf("the DELETE takes %d messages", n)
		}
		other.script("BEGIN; SELECT id FROM child WHERE id = 290 FOR KEY SHARE => 290")
		result := c.background("DELETE FROM t WHERE k = 1")
		if len(result) > 0 {
			t.Error("the DELETE does not wait for FOR KEY SHARE")
		}
		other.script("COMMIT => COMMIT")
		<-result
		other.script("SELECT count(*) = 0 FROM child => t")
	})
}

// FOR UPDATE and DELETE conflict with FOR KEY SHARE on each row of its batch, also on the first and the last one.
func TestBatchLocksEveryGuard(t *testing.T) {
	for _, k := range []string{"3", "4", "5"} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			c, other := db.connect(), db.connect()
			c.script(createRows + "\nBEGIN; SELECT count(*) FROM (SELECT 1 FROM t WHERE k BETWEEN 3 AND 5 FOR UPDATE) f => 3")
			other.script("SELECT k FROM t WHERE k = " + k + " FOR KEY SHARE NOWAIT => 55P03")
			c.script("ROLLBACK; BEGIN; DELETE FROM t WHERE k BETWEEN 3 AND 5 => DELETE 3")
			other.script("SELECT k FROM t WHERE k = " + k + " FOR KEY SHARE NOWAIT => 55P03")
		})
	}
}
