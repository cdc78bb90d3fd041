package database_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/internal/server/database"
)

// shortHistory replaces database.HistoryLimit, so that a few hundred transactions cause several cuts.
const shortHistory = 100

func withCheckedDB(t *testing.T, test func(db *testDB, a, b *client)) {
	withDB(t, "", database.Config{Check: true, Level: "serializable"}, func(db *testDB) {
		db.cluster.LimitHistory(shortHistory)
		test(db, db.connect(), db.connect())
	})
}

func (c *client) selectTimes(n int) {
	c.script(strings.Repeat("SELECT n FROM t WHERE k = 2 => 0\n", n))
}

// loseUpdate lets a overwrite an update of b, after b has run numBetween more transactions.
func loseUpdate(a, b *client, numBetween int) {
	a.script("BEGIN; SELECT n FROM t WHERE k = 1")
	b.script("UPDATE t SET n = n + 1 WHERE k = 1 => UPDATE 1")
	b.selectTimes(numBetween)
	a.script("UPDATE t SET n = 7 WHERE k = 1; COMMIT => COMMIT")
}

// Wherever the cuts fall, an anomaly is reported once, and each transaction is counted once.
func TestCheckCoversDroppedTxns(t *testing.T) {
	for numBefore := 0; numBefore < 250; numBefore += 40 {
		withCheckedDB(t, func(db *testDB, a, b *client) {
			numInitial, _, _ := db.cluster.HistorySpan()
			b.selectTimes(numBefore)
			loseUpdate(a, b, 50)
			b.selectTimes(400)
			if kept, _, _ := db.cluster.HistorySpan(); kept > 3*shortHistory {
				t.Errorf("the history has %d transactions", kept)
			}
			report, failed := db.close()
			want := fmt.Sprintf("FAILED in %d transactions\n\nanomaly: lost update", numInitial+numBefore+452)
			if !failed || !strings.Contains(report, want) || strings.Count(report, "SET n = 7") != 1 {
				t.Errorf("after %d transactions, want %q:\n%s", numBefore, want, report)
			}
		})
	}
}

func TestCheckSurvivesLossOfHistory(t *testing.T) {
	for _, script := range []string{
		"CONCLAVE SET history off => ok",
		"CONCLAVE SET history 1 => ok" + strings.Repeat("\nSELECT 1 => 1", 200),
		"AFTER 1s SET history off => ok\nADVANCE 2s => ok",
		"CONCLAVE RESET => ok",
		"CREATE TABLE large AS SELECT repeat('x', 60000) FROM generate_series(1, 3) => SELECT 3\nSELECT 1 => 1",
	} {
		withCheckedDB(t, func(db *testDB, a, b *client) {
			db.cluster.Tooling().LimitHistoryBytes(100_000)
			loseUpdate(a, b, 0)
			a.script(script)
			if report, failed := db.close(); !failed || !strings.Contains(report, "lost update") {
				t.Errorf("%.40s:\n%s", script, report)
			}
		})
	}
}

func TestCheckNamesTxnThatSpansACut(t *testing.T) {
	withCheckedDB(t, func(db *testDB, a, b *client) {
		numInitial, _, _ := db.cluster.HistorySpan()
		loseUpdate(a, b, 500)
		report, failed := db.close()
		if failed || !strings.Contains(report, fmt.Sprintf("T%d spans a cut", numInitial+1)) {
			t.Error(report)
		}
	})
}

// A transaction that is open at a cut matters only if it commits, and has touched data at some time.
func TestSpanningTxnIsJudgedAtItsEnd(t *testing.T) {
	const read = "SELECT n FROM t WHERE k = 1"
	for _, c := range []struct {
		before, after string
		wantLimit     bool
	}{
		{"BEGIN; SELECT 1", "SELECT 2", false},
		{"BEGIN; SELECT 1", "COMMIT", false},
		{"BEGIN; " + read, "SELECT 2", false},
		{"BEGIN; " + read, "ROLLBACK", false},
		{"BEGIN; " + read, "CONCLAVE RESET", false},
		{"SELECT pg_advisory_lock(1)", "SELECT pg_advisory_unlock(1) => t\nCONCLAVE CHECKPOINT n1 => ok", false},
		{"BEGIN; " + read + "; PREPARE TRANSACTION 'p'", "ROLLBACK PREPARED 'p'", false},
		{"BEGIN; " + read, "COMMIT", true},
		{"BEGIN; SELECT 1", read + "; COMMIT; CONCLAVE RESET", true},
		{"BEGIN; UPDATE t SET n = 1 WHERE k = 1; PREPARE TRANSACTION 'p'", "COMMIT PREPARED 'p'", true},
		{"BEGIN; UPDATE t SET n = 1 WHERE k = 1", "FAULT unknown-committed ONCE; COMMIT", true},
	} {
		withCheckedDB(t, func(db *testDB, _, b *client) {
			idle := db.connectAs(database.Identity{User: "ann", Application: "idle", IsAdmin: true})
			idle.script(c.before)
			// Some of these are open at a cut too, and commit.
			b.script(strings.Repeat("BEGIN; SELECT n FROM t WHERE k = 2; COMMIT => COMMIT\n", 3*shortHistory))
			idle.script(c.after)
			report, _ := db.close()
			if strings.Contains(report, "spans a cut") != c.wantLimit ||
				strings.Contains(report, "on connection idle, T") != c.wantLimit {
				t.Errorf("%s, and later %s:\n%s", c.before, c.after, report)
			}
		})
	}
}

func TestCheckSaysIfNoCommitsOverlapped(t *testing.T) {
	const (
		read       = "SELECT n FROM t WHERE k = 1"
		write      = "UPDATE t SET n = 1 WHERE k = 2"
		withRace   = "overlapped, so isolation was not tested: conclave race"
		withNoData = "overlapped, except for some that touched no data"
	)
	// a runs the first and the third part of a case, and b the second and then a COMMIT.
	for _, c := range []struct{ first, second, third, want string }{
		{read, write, "CONCLAVE RESET; " + write, withRace},
		{"BEGIN; " + read, write, "ROLLBACK", withRace},
		{"BEGIN; " + read, "BEGIN; " + write + "; ROLLBACK", "ROLLBACK", "not tested: no client committed"},
		{"BEGIN; SELECT 1", write, "COMMIT", withNoData},
		{"BEGIN; " + read, "SELECT 1", "COMMIT", withNoData},
		{"CREATE TABLE s (id serial); BEGIN", "NODES", "INSERT INTO s DEFAULT VALUES; COMMIT", withRace},
		{"BEGIN; " + read, write, "COMMIT", ""},
		{"BEGIN; " + read, write, "COMMIT; CONCLAVE RESET; " + write, ""},
		{"BEGIN; " + read, "BEGIN; " + write, "COMMIT", ""},
		{"BEGIN; " + read, "PUT a 1", "COMMIT", ""},
		{"BEGIN; " + write + "; PREPARE TRANSACTION 'p'", read, "COMMIT PREPARED 'p'", ""},
	} {
		withCheckedDB(t, func(db *testDB, a, b *client) {
			a.script("BEGIN; " + read) // the overlap of a setup does not count
			b.script(write)
			a.script("COMMIT")
			db.EndSetup()
			a.script(c.first)
			b.script(c.second)
			a.script(c.third)
			b.script("COMMIT")
			report, failed := db.close()
			wantCount := min(len(c.want), 1)
			if failed || !strings.Contains(report, c.want) || strings.Count(report, "warning") != wantCount {
				t.Errorf("%+v:\n%s", c, report)
			}
		})
	}
}

// Short transactions leave the verdict complete, even if one is open at every cut.
func TestCutsAmongShortTxnsStateNoLimit(t *testing.T) {
	withCheckedDB(t, func(db *testDB, a, b *client) {
		for range 200 {
			a.script("COMMIT; BEGIN; UPDATE t SET n = n + 1 WHERE k = 1 => UPDATE 1")
			b.script("COMMIT; BEGIN; UPDATE t SET n = n + 1 WHERE k = 2 => UPDATE 1")
		}
		if report, failed := db.close(); failed || !strings.HasSuffix(report, " transactions\n") {
			t.Error(report)
		}
	})
}

func TestCheckWithoutClientTxn(t *testing.T) {
	for query, wantLimit := range map[string]bool{"NODES": true, "TABLE t": false, "PUT a 1": false} {
		withCheckedDB(t, func(db *testDB, a, _ *client) {
			db.EndSetup()
			a.run(query)
			report, failed := db.close()
			if failed || strings.Contains(report, "nothing of the program was checked") != wantLimit {
				t.Errorf("%s:\n%s", query, report)
			}
		})
	}
}

func TestSettingsWithoutEffectWarn(t *testing.T) {
	for query, want := range map[string]string{
		"CONCLAVE SET isolation serializable": "PGOPTIONS",
		"CONCLAVE SET mode locking":           "BEGIN ISOLATION LEVEL",
		"AFTER 1s SET isolation serializable": "PGOPTIONS",
		"CONCLAVE SET history off":            "--check",
		"CONCLAVE SET dialect conclave":       "postgres dialect",
		"CONCLAVE SET history 50000":          "[]",
		"CONCLAVE SET one-phase off":          "[]",
	} {
		withCheckedDB(t, func(_ *testDB, a, b *client) {
			b.script("BEGIN; SELECT 1 => 1")
			rows := a.run(query)
			if notices := fmt.Sprint(a.SQL.Notices); !strings.Contains(notices, want) || strings.Contains(rows, ",") {
				t.Errorf("%s: the rows %q, and the notices %s", query, rows, notices)
			}
		})
	}
}
