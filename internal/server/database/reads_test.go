package database_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/internal/server/database"
	"conclave/util/testutil/testsize"
)

// Each query depends on one change of the table j, and not on a similar one.
func TestQueryDependsOnRowsThatMatter(t *testing.T) {
	sets := func(id int, assignment string) string {
		return fmt.Sprint("UPDATE j SET ", assignment, " WHERE id = ", id)
	}
	inserts := func(values string) string { return "INSERT INTO j VALUES (" + values + ")" }
	const first = "SELECT id FROM j ORDER BY n LIMIT 1 FOR UPDATE"
	const seat = "SELECT id FROM j WHERE g = 0 AND n = 7"
	for _, c := range []struct{ query, used, unused string }{
		{first, sets(30, "n = -1"), sets(40, "n = 1")},
		{first, sets(10, "n = 0"), sets(40, "s = ''")},
		{first, inserts("5, 0, 0"), inserts("5, 0, 1")},
		{"SELECT id FROM j ORDER BY -n DESC, id LIMIT 1 FOR UPDATE", sets(10, "n = NULL"), sets(30, "n = 0")},
		{"SELECT id FROM j WHERE n = 0 ORDER BY -id LIMIT 4 FOR UPDATE", inserts("5, 0, 0"), inserts("5, 0, 1")},
		{"SELECT id FROM j ORDER BY n + (SELECT 0), id LIMIT 1 FOR UPDATE", sets(30, "n = -1"), sets(30, "s = ''")},

		{"SELECT id FROM j WHERE n = (SELECT 1) FOR UPDATE", sets(20, "n = 1"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n = (SELECT 7)", sets(20, "n = 7"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n = 1 OR EXISTS (SELECT 1 WHERE false)", sets(10, "n = 2"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n = coalesce((SELECT 2 WHERE false), 1)", sets(20, "n = 1"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n = 7 AND g + 0 = (SELECT 0)", sets(20, "n = 7"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n IN (VALUES (7), (1)) FOR UPDATE", sets(20, "n = 7"), sets(20, "n = 2")},
		{"SELECT id FROM j WHERE n IN (SELECT generate_series(1, 1100)) FOR UPDATE", sets(20, "n = 1100"), sets(20, "s = ''")},
		{"SELECT id FROM j WHERE EXISTS (SELECT 1 WHERE n = 1) FOR UPDATE", sets(20, "n = 1"), sets(20, "s = ''")},
		{"SELECT id FROM j WHERE EXISTS (SELECT 1 WHERE n = 7) FOR UPDATE", sets(20, "n = 7"), sets(20, "s = ''")},
		{"SELECT j.id FROM j LEFT JOIN flag USING (n) WHERE g = 0 FOR UPDATE OF j", inserts("5, 0, 7"), inserts("5, 1, 7")},
		{"SELECT j.id FROM j JOIN flag f ON f.n = j.n FOR UPDATE OF j", sets(10, "n = 0"), sets(10, "n = 2")},
		{"SELECT j.id FROM j JOIN flag f ON f.id = j.n + 1 FOR UPDATE OF j", sets(10, "n = 0"), sets(10, "s = ''")},
		{"SELECT id FROM j, generate_series(1, 1100) i WHERE i = n FOR UPDATE", sets(20, "n = 1100"), sets(20, "s = ''")},
		{"SELECT id FROM j, generate_series(1, n) FOR UPDATE", sets(20, "n = 1"), sets(20, "s = ''")},
		{"SELECT id FROM j, generate_series(1, n) FOR UPDATE; " + sets(10, "n = 0"), sets(20, "n = 1"), sets(20, "n = -1")},

		{"SAVEPOINT s; SELECT id FROM j WHERE n = 7; ROLLBACK TO s", sets(20, "n = 7"), sets(20, "n = 8")},
		{"SAVEPOINT s; " + sets(30, "n = 3") + "; SELECT id FROM j WHERE n = 7; ROLLBACK TO s", sets(40, "n = 7"), sets(40, "n = 8")},

		{seat, inserts("5, 0, 7"), inserts("5, 0, 8")},
		{seat, sets(20, "n = 7"), "DELETE FROM j WHERE id = 20"},
		{seat + " FOR UPDATE", sets(10, "g = 0, n = 7"), sets(10, "g = 0")},
	} {
		for name, withStore := range sqlStores {
			for change, want := range map[string]bool{c.used: true, c.unused: false} {
				withStore(t, func(s sqlStore) {
					if got := s.hasCycleAfter(c.query, change); got != want {
						t.Errorf("%s: %s, and %s: cycle %v", name, c.query, change, got)
					}
				})
			}
		}
	}
}

// A row that changes while a LIMIT waits for its lock is an anomaly only if it has lost its place.
func TestRowChangesBeforeItsLock(t *testing.T) {
	for _, c := range []struct {
		clauses, change string
		wantCycle       bool
	}{
		{"ORDER BY p LIMIT 1 OFFSET 1", "p = 5", true},
		{"ORDER BY p LIMIT 1 OFFSET 1", "p = 15", false},
		{"ORDER BY p LIMIT 2", "p = 35", true},
		{"ORDER BY p LIMIT 2", "p = 25", false},
		{"ORDER BY p DESC LIMIT 2", "p = 25", false},
		{"ORDER BY p LIMIT 2", "p = 22 WHERE id = 3; UPDATE r SET p = 25", true},
		{"ORDER BY p LIMIT 2", "n = 1", false},
		{"WHERE p < 35 ORDER BY p LIMIT 2", "p = 35", false},
		{"ORDER BY g LIMIT 2", "g = 35", true},
		{"JOIN (SELECT 1) q ON true ORDER BY p LIMIT 2", "p = 35", true},
		{"JOIN (SELECT 1) q ON true ORDER BY p LIMIT 2", "p = 25", false},
	} {
		for name, withStore := range sqlStores {
			withStore(t, func(s sqlStore) {
				s.run("a", createRU+"; CREATE INDEX ON r (g); INSERT INTO r VALUES (1, 10, 10), (2, 20, 20), (3, 30, 30)")
				s.run("a", s.beginReadCommitted+"; UPDATE r SET "+c.change+" WHERE id = 2")
				s.run("b", s.beginReadCommitted)
				done := s.send("b", "SELECT id FROM r "+c.clauses+" FOR UPDATE OF r")
				s.run("a", "COMMIT")
				result := <-done
				s.run("b", "COMMIT")
				if found := s.cluster.Tooling().Search(engine.CheckSerializable).Anomalies; (found != nil) != c.wantCycle {
					t.Errorf("%s: %+v returned %+v, and CHECK %v", name, c, result, found)
				}
			})
		}
	}
}

// An update can change whether a row matches, and leave its index entry alone.
func TestDependencyThroughAbsentEntry(t *testing.T) {
	const seat = "SELECT id FROM j WHERE g = 5 AND n = 7"
	for name, withStore := range sqlStores {
		check := func(s sqlStore, n int, edge string) {
			found := fmt.Sprint(s.cluster.Tooling().Search(engine.CheckSerializable).Anomalies)
			if (found != "[]") != (n == 7) || (n == 7 && !strings.Contains(found, edge)) {
				t.Errorf("%s, with n = %d: %s", name, n, found)
			}
		}
		for _, n := range []int{7, 8} {
			withStore(t, func(s sqlStore) {
				s.run("a", createJobs+"; "+s.begin+"; "+seat)
				s.run("b", "INSERT INTO j VALUES (1, 5, 0)")
				s.run("b", fmt.Sprint(s.begin, "; SELECT n FROM flag; UPDATE j SET n = ", n, "; COMMIT"))
				s.run("a", "UPDATE flag SET n = 1; COMMIT")
				check(s, n, "scanned j@j_g_idx/5/*")
			})
			withStore(t, func(s sqlStore) {
				s.run("a", fmt.Sprint(createJobs, "; INSERT INTO j VALUES (1, 5, ", n, ")"))
				s.run("a", s.beginReadCommitted+"; SELECT n FROM flag")
				s.run("b", s.begin+"; UPDATE flag SET n = 1; UPDATE j SET n = 0; COMMIT; DELETE FROM j")
				s.run("a", seat+"; COMMIT")
				check(s, n, "-wr j/1->")
			})
		}
	}
}

// A transaction at READ COMMITTED runs a query before and after a change. One of the two reads the table
// u, which the change also writes, so there is a cycle if the other query depends on the change.
func TestReadsAroundAChange(t *testing.T) {
	const (
		fill   = "INSERT INTO r SELECT i, 0, i, 0 FROM generate_series(1, 40) i"
		index  = "CREATE INDEX ON r (g)"
		readsU = "SELECT * FROM u"
		seat   = "SELECT id FROM r WHERE g = 0 AND p = 7"
	)
	for _, c := range []struct {
		setup, before, change, after string
		wantCycle                    bool
	}{
		{index + "; " + fill, readsU, "DELETE FROM r WHERE id = 7", seat, true},
		{fill + "; " + index, readsU, "DELETE FROM r WHERE id = 7", seat, true},
		{fill + "; " + index, readsU, "DELETE FROM r WHERE id = 8", seat, false},
		// The server reads only the index.
		{index + "; " + fill, "SELECT id FROM r WHERE g = 0 AND id % 2 = 1", "DELETE FROM r WHERE id = 7", readsU, true},
		{index + "; " + fill, "SELECT id FROM r WHERE g = 0 AND id % 2 = 1", "DELETE FROM r WHERE id = 8", readsU, false},
		// The row never has an entry in the span of the scan.
		{fill, readsU, "UPDATE r SET g = 1 WHERE id = 7; COMMIT; BEGIN; " + index, seat, true},
		// An UPDATE of no row still assigns a column that its subquery reads.
		{fill, "UPDATE r SET n = 0 WHERE EXISTS (SELECT 1 WHERE n = 9)", "UPDATE r SET n = 1", readsU, false},
	} {
		for name, withStore := range sqlStores {
			for _, dropsSetup := range []bool{false, true} {
				withStore(t, func(s sqlStore) {
					s.run("a", createRU+"; "+c.setup)
					if dropsSetup {
						prepareCut(s, 0)
					}
					s.run("a", s.beginReadCommitted+"; "+c.before)
					s.run("b", "BEGIN; INSERT INTO u VALUES (1); "+c.change+"; COMMIT")
					s.run("a", c.after+"; COMMIT")
					s.cluster.LimitHistory(1)
					_, _, isPartial := s.cluster.HistorySpan()
					found := s.cluster.Tooling().Search(engine.CheckSerializable).Anomalies
					if (found != nil) != c.wantCycle || isPartial != dropsSetup {
						t.Errorf("%s, partial history %v: %+v: found %v", name, isPartial, c, found)
					}
				})
			}
		}
	}
}

// A client's CHECK works on a copy of the history, and also judges an index entry by its row.
func TestClientCheckJudgesEntryByRow(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		a.script(createJobs + "\nBEGIN; SELECT id FROM j WHERE g = 0 AND n = 1")
		b.script("SELECT id FROM j WHERE g = 0 AND n = 2; INSERT INTO j VALUES (2, 0, 2) => INSERT")
		a.script("INSERT INTO j VALUES (1, 0, 1); COMMIT => COMMIT\nCHECK SERIALIZABLE => no anomaly")
	})
}

// A change is found after many harmless ones. Once that is too much work, even a pass has a warning.
func TestCheckFollowsLongChains(t *testing.T) {
	run := func(t *testing.T, numReads, numUpdates int, want string) {
		withDB(t, "", database.Config{Check: true, Level: "serializable"}, func(db *testDB) {
			a, b := db.connect(), db.connect()
			a.script("BEGIN" + strings.Repeat("; SELECT k FROM t WHERE n = -2", numReads))
			a.script("SELECT k FROM t WHERE n = -1")
			b.script(strings.Repeat("UPDATE t SET n = n + 1 WHERE k = 2 => UPDATE 1\n", numUpdates))
			b.script("SELECT count(*) FROM t; UPDATE t SET n = -1 WHERE k = 2 => UPDATE 1")
			a.script("DELETE FROM t WHERE k = 1; COMMIT => COMMIT\nCHECK SERIALIZABLE => " + want)
			if report, _ := db.close(); !strings.Contains(report, want) {
				t.Error(report)
			}
		})
	}
	run(t, 0, 150, "write skew")
	t.Run("above the budget", func(t *testing.T) {
		testsize.NeedFull(t)
		run(t, 1500, 1500, verdict.UntestedVersions{}.Message())
	})
}
