package database_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/internal/server/database"
)

// createParents returns the SQL of a table p of 200 rows, and a table c whose rows refer to the first 50 of them.
// p.u is p.id without an index, and p.i with one.
func createParents(numChildren int) string {
	return fmt.Sprintf(`CREATE TABLE p (id int PRIMARY KEY, u int, i int, v int); CREATE INDEX ON p (i); `+
		`CREATE TABLE c (id int PRIMARY KEY, p int); CREATE TABLE z (n int); INSERT INTO z VALUES (0); `+
		`INSERT INTO p SELECT g, g, g, 1 FROM generate_series(1, 200) g; `+
		`INSERT INTO c SELECT g, 1 + g %% 50 FROM generate_series(1, %d) g`, numChildren)
}

// hasWriteSkew reports whether CHECK finds that a query depends on a concurrent change.
func (s sqlStore) hasWriteSkew(begin, query, change string) bool {
	s.run("a", begin+"; "+query)
	s.run("b", s.begin+"; SELECT n FROM z; "+change+"; COMMIT")
	s.run("a", "UPDATE z SET n = 1; COMMIT")
	return s.cluster.Tooling().Search(engine.CheckSerializable).Anomalies != nil
}

// A hash table has rows that were never probed. The smaller c is joined on trial, the medium one after 200 lookups,
// and the larger one changes its role with p.
func TestJoinDependsOnProbedRows(t *testing.T) {
	const probed, unprobed = "UPDATE p SET v = 2 WHERE id = 30", "UPDATE p SET v = 2 WHERE id = 190"
	cases := []struct{ query, used, unused string }{
		{"SELECT sum(p.v) FROM c JOIN p ON p.id = c.p", probed, unprobed},
		{"SELECT p.v FROM c LEFT JOIN p ON p.u = c.p", probed, unprobed},
		{"SELECT sum(p.v) FROM c JOIN p ON p.u = c.p", "UPDATE p SET u = 7 WHERE id = 190", "UPDATE p SET u = 0 WHERE id = 190"},
		{"SELECT count(*) FROM c JOIN p ON p.i = c.p", "INSERT INTO p VALUES (0, 0, 7)", "INSERT INTO p VALUES (0, 0, 70)"},
		{"SELECT count(p.v) FROM c LEFT JOIN p ON p.id = c.p - 1", "INSERT INTO p VALUES (0)", "INSERT INTO p VALUES (-1)"},
		{"SELECT count(*) FROM c LEFT JOIN p ON p.id = c.p AND p.v > c.p", "UPDATE p SET v = 31 WHERE id = 30", probed},
		{"SELECT sum(q.v) FROM c LEFT JOIN (SELECT u, v FROM p) q ON q.u = c.p", probed, unprobed},
		{"SELECT count(*) FROM c WHERE EXISTS (SELECT FROM p WHERE p.id = c.p)", "DELETE FROM p WHERE id = 30", unprobed},
		{"SELECT count(*) FROM c WHERE EXISTS (SELECT FROM p WHERE p.id = c.p AND 1 / (190 - p.u) >= 0)", probed, unprobed},
		{"SELECT sum(p.v) FROM c FULL JOIN p ON p.id = c.p", unprobed, "SELECT 1"},
	}
	for _, numChildren := range []int{150, 600, 2500} {
		for _, c := range cases {
			isExact := numChildren <= 2000 || !strings.Contains(c.query, "p.v > c.p")
			// After 2,000 runs, a subquery copies its table.
			if !isExact || (numChildren > 2000 && strings.Contains(c.query, "1 / ")) {
				continue
			}
			for name, withStore := range sqlStores {
				for change, want := range map[string]bool{c.used: true, c.unused: false} {
					withStore(t, func(s sqlStore) {
						s.run("a", createParents(numChildren))
						if got := s.hasWriteSkew(s.begin, c.query, change); got != want {
							t.Errorf("%s, %d rows: %s, and %s: cycle %v", name, numChildren, c.query, change, got)
						}
					})
				}
			}
		}
	}
}

// Neither the new parent nor the changed child would alter the result alone.
func TestLockingHashJoinDependsOnANewPair(t *testing.T) {
	const query = "SELECT c.id FROM c JOIN p ON p.u = c.p FOR UPDATE OF c"
	for change, want := range map[string]bool{
		"INSERT INTO p VALUES (0, 777); INSERT INTO c VALUES (0, 777)": true,
		"UPDATE p SET v = 2 WHERE id = 190":                            false,
	} {
		withServer(t, func(s sqlStore) {
			s.run("a", createParents(20))
			if got := s.hasWriteSkew(s.begin, query, change); got != want {
				t.Errorf("%s: cycle %v", change, got)
			}
		})
	}
}

var smallJoins = []string{
	"SELECT count(*) FROM c JOIN p ON p.id = c.p",
	"SELECT count(*) FROM c JOIN p ON p.i = c.p AND p.v > 0",
	"SELECT count(p.v) FROM c LEFT JOIN p ON p.id = c.p AND p.i > 0",
	"SELECT count(*) FROM c WHERE EXISTS (SELECT FROM p WHERE p.id = c.p)",
}

// messagesOf runs a script, and returns the number of its messages.
func (db *testDB) messagesOf(c *client, script string) int64 {
	before := db.cluster.Counters().Messages
	c.script(script)
	return db.cluster.Counters().Messages - before
}

func TestSmallJoinReadsItsInnerTableOnTrial(t *testing.T) {
	for obstacle, wantsTrial := range map[string]bool{
		"SELECT 1":                                                         true,
		"BEGIN ISOLATION LEVEL REPEATABLE READ":                            true,
		"BEGIN ISOLATION LEVEL SERIALIZABLE":                               false,
		"ALTER TABLE p SPLIT AT VALUES (100)":                              false,
		"INSERT INTO p SELECT g, g, g, 1 FROM generate_series(201, 900) g": false,
	} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			c := db.connect()
			c.script(createParents(150) + " => INSERT")
			if _, err := c.execute(obstacle); err != nil {
				t.Fatal(err)
			}
			for _, query := range smallJoins {
				if n := db.messagesOf(c, query+" => 150"); (n < 40) != wantsTrial {
					t.Errorf("after %s, %s takes %d messages", obstacle, query, n)
				}
			}
		})
	}
}

// The trial meets a row that the statement does not need. It must not wait, nor give up the statement's locks.
func TestTrialDoesNotWait(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c, other := db.connect(), db.connect()
		c.script(createParents(150) + " => INSERT")
		other.script("BEGIN; UPDATE p SET v = 2 WHERE id = 190; PREPARE TRANSACTION 'x' => PREPARE")
		for _, query := range smallJoins {
			c.takes(0, query+" => 150")
		}
		c.takes(0, "BEGIN; UPDATE c SET p = c.p FROM p WHERE p.id = c.p => UPDATE 150")
		if db.cluster.Tooling().IsUnlocked("c") {
			t.Error("the UPDATE has lost the lock on its table")
		}
	})
}

// No lookup sends a request, so the statement does not need the node of p.
func TestTrialNeedsNoFurtherNode(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c := db.connect()
		c.script(createParents(150) + "; UPDATE c SET p = NULL => UPDATE")
		for _, query := range smallJoins {
			if n := db.messagesOf(c, query+" => 0"); n > 2 {
				t.Errorf("%s takes %d messages", query, n)
			}
		}
	})
}

func TestHashTableFailsOnlyWhereLookupsWould(t *testing.T) {
	for _, numChildren := range []int{150, 600} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			db.connect().script(createParents(numChildren) + fmt.Sprintf(` => INSERT
				SELECT count(*) FROM c LEFT JOIN p ON p.id = c.p AND 1 / (190 - p.u) = 0 => %[1]d
				SELECT count(*) FROM c LEFT JOIN p ON p.id = c.p AND 1 / (190 - p.u) + 1 = c.id / c.id => %[1]d
				SELECT count(*) FROM c LEFT JOIN p ON p.id = c.id + 100 AND p.v = 1 / (140 - c.id) => %[1]d
				SELECT count(*) FROM c LEFT JOIN p ON p.id = c.p AND 1 / (30 - p.u) = 0 => 22012
				SELECT count(*) FROM c WHERE EXISTS (SELECT FROM p WHERE p.id = c.p AND 1 / (190 - p.u) = 0) => %[1]d`,
				numChildren))
		})
	}
}

// As in PostgreSQL, a row that has changed is tested again with the partner that it had.
func TestRecheckAfterSemiJoin(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c, other := db.connect(), db.connect()
		c.script(createParents(150) + " => INSERT")
		other.script("BEGIN; ALTER TABLE c ADD n int; COMMIT; BEGIN; UPDATE c SET n = 1 WHERE id = 120 => UPDATE 1")
		result := c.background("UPDATE c SET n = 2 WHERE EXISTS (SELECT FROM p WHERE p.id = c.p)")
		other.script("COMMIT => COMMIT")
		if got := <-result; got != "UPDATE 150" {
			t.Errorf("got %s", got)
		}
	})
}

// Each of these pages has 30 rows, and stops its join at the first of the two rows of p whose i is 61.
var pagedJoins = []string{
	"SELECT c.id, count(p.v) FROM c LEFT JOIN p ON p.i = c.id GROUP BY c.id HAVING c.id % 2 = 0 ORDER BY 1 LIMIT 30",
	"SELECT c.id, count(p.v) FROM c JOIN p ON p.i = c.id GROUP BY c.id ORDER BY 1 LIMIT 30 OFFSET 30",
	"SELECT c.id, p.v FROM c JOIN p ON p.i = c.id AND p.u % 2 = 1 ORDER BY c.id LIMIT 30 OFFSET 1",
	"SELECT c.id, p.v FROM c LEFT JOIN p ON p.i = c.id ORDER BY c.id LIMIT 30 OFFSET 31",
}

// CHECK must count the same rows on the server, which makes a trial, as in a script, which looks each row up.
func TestPagedJoinDependsOnWhatLookupsRead(t *testing.T) {
	for _, query := range pagedJoins {
		for change, want := range map[string]bool{
			"UPDATE p SET v = 2 WHERE id = 31":  true,
			"INSERT INTO p VALUES (300, 1, 59)": true,
			"INSERT INTO p VALUES (300, 1, 60)": true,
			"UPDATE p SET v = 2 WHERE id = 61":  true,
			"UPDATE p SET v = 2 WHERE id = 201": false,
			"INSERT INTO p VALUES (300, 1, 61)": false,
			"UPDATE p SET v = 2 WHERE id = 63":  false,
		} {
			for name, withStore := range sqlStores {
				withStore(t, func(s sqlStore) {
					s.run("a", createParents(150)+"; INSERT INTO p VALUES (201, 1, 61, 1)")
					if got := s.hasWriteSkew(s.begin, query, change); got != want {
						t.Errorf("%s: %s, and %s: cycle %v", name, query, change, got)
					}
				})
			}
		}
	}
}

func TestPagedJoinReadsItsInnerTableOnTrial(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c := db.connect()
		c.script(createParents(150) + " => INSERT")
		for _, query := range pagedJoins {
			if n := db.messagesOf(c, "SELECT count(*) FROM ("+query+") page => 30"); n > 60 {
				t.Errorf("%s takes %d messages", query, n)
			}
		}
	})
}
