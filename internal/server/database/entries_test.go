package database_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/internal/server/database"
	"conclave/util/testutil/testsize"
)

// A connection takes no lock on an index entry, unless another transaction may hold the entry without its row.

func TestWriterLocksNoIndexEntry(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c := db.connect()
		c.script(`CREATE INDEX ON t (n) => CREATE INDEX
			BEGIN; UPDATE t SET n = 1 WHERE k = 1; DELETE FROM t WHERE k = 2; INSERT INTO t VALUES (3, 3) => INSERT`)
		locks, err := db.cluster.LockViews("")
		if err != nil || len(locks) == 0 {
			t.Fatal(locks, err)
		}
		if slices.ContainsFunc(locks, func(l view.Lock) bool { return strings.HasPrefix(l.Key, "t@") }) {
			t.Errorf("an entry is locked: %v", locks)
		}
		c.script("COMMIT; SELECT string_agg(k::text, ' ' ORDER BY k) FROM t WHERE n IN (0, 1, 3) => 1 3")
	})
}

func TestSchemaChangeLocksNoIndexEntry(t *testing.T) {
	for _, change := range []string{"CREATE INDEX j ON t (n, k)", "DROP INDEX i", "TRUNCATE t"} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			db.connect().script("CREATE INDEX i ON t (n) => CREATE INDEX\nBEGIN; " + change + "; SELECT 1 => 1")
			locks, _ := db.cluster.LockViews("")
			if slices.ContainsFunc(locks, func(l view.Lock) bool { return strings.HasPrefix(l.Key, "t@") }) {
				t.Errorf("%s locks an entry: %v", change, locks)
			}
		})
	}
}

// A further row adds no request for a read, or for the lock of a free row. Each other lock adds one, and its reply.
func TestMessagesOfEachRow(t *testing.T) {
	for statement, want := range map[string]int64{
		"DELETE FROM child WHERE id <= %d":                                     0,
		"UPDATE child SET n = n + 1 WHERE id <= %d":                            0,
		"SELECT * FROM child WHERE id <= %d FOR UPDATE":                        0,
		"INSERT INTO child SELECT 100 + g, g, 0 FROM generate_series(1, %d) g": 4,
	} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			c := db.connect()
			c.script(`CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent SELECT generate_series(1, 20) => INSERT
				CREATE TABLE child (id int PRIMARY KEY, p int REFERENCES parent, n int) => CREATE TABLE
				CREATE INDEX ON child (p, n); INSERT INTO child SELECT id, id, 0 FROM parent => INSERT`)
			messages := func(numRows int) int64 {
				before := db.cluster.Counters().Messages
				c.script("BEGIN; " + fmt.Sprintf(statement, numRows) + "; ROLLBACK => ROLLBACK")
				return db.cluster.Counters().Messages - before
			}
			if got := messages(20) - messages(10); got != 10*want {
				t.Errorf("%s: ten further rows take %d messages, want %d", statement, got, 10*want)
			}
		})
	}
}

// The statement must wait, and not its COMMIT, which cannot be cancelled.
func TestInsertWaitsForPreparedReaderOfIndex(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		reader, writer := db.connect(), db.connect()
		reader.script(`CREATE INDEX ON t (n) => CREATE INDEX
			BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM t WHERE n = 7 => 0
			UPDATE t SET n = 1 WHERE k = 1; PREPARE TRANSACTION 'reader' => PREPARE`)
		inserted := writer.background("BEGIN; INSERT INTO t VALUES (3, 7)")
		if len(inserted) > 0 {
			t.Fatalf("the INSERT did not wait: %s", <-inserted)
		}
		reader.script("COMMIT PREPARED 'reader' => COMMIT")
		if got := <-inserted; got != "INSERT 0 1" {
			t.Error(got)
		}
	})
}

// indexedStatement returns a statement on the table r, whose columns g and p have indexes.
func (g lockingGenerator) indexedStatement() string {
	return g.withNumbers(g.pick(
		"UPDATE r SET g = # WHERE id = @ RETURNING *",
		"UPDATE r SET p = (p + 1) % 3 WHERE g = # RETURNING *",
		"UPDATE r SET id = @, g = # WHERE id = @ RETURNING *",
		"DELETE FROM r WHERE "+g.pick("id = @", "p = #")+" RETURNING *",
		"INSERT INTO r VALUES (@, #, #, 0)"+g.pick("", " ON CONFLICT DO NOTHING", " ON CONFLICT (id) DO UPDATE SET g = #"),
		"SELECT * FROM r WHERE g = #"+g.pick("", " FOR UPDATE", " FOR SHARE", " FOR UPDATE SKIP LOCKED"),
		"SAVEPOINT s; UPDATE r SET g = #, p = # WHERE id = @; ROLLBACK TO s",
	))
}

var txnNames = regexp.MustCompile(`\bT\d+`)

// runIndexedClients returns the log of two clients' random transactions, and checks the indexes afterwards.
func runIndexedClients(t *testing.T, seed int, locksEntries bool) (log string) {
	withServer(t, func(store sqlStore) {
		store.run("a", createRU+"; CREATE INDEX ON r (g); CREATE INDEX ON r (p, g); "+
			"INSERT INTO r VALUES (1, 0, 0, 0), (2, 1, 0, 0), (3, 1, 2, 0)")
		if locksEntries {
			store.run("a", "BEGIN; INSERT INTO u VALUES (0, 0); PREPARE TRANSACTION 'unrelated'")
		}
		g := lockingGenerator{newScriptGenerator(seed)}
		clients := make([][]*sqlTxn, 2)
		for i := range 6 {
			begin := g.pick("BEGIN", "BEGIN", "BEGIN", store.begin, "BEGIN ISOLATION LEVEL SERIALIZABLE")
			clients[i%2] = append(clients[i%2], newTxn(begin, g.indexedStatement()+"; "+g.indexedStatement()))
		}
		log = interleave(store, g.Rand, clients, func() {})
		for value := range 3 {
			for _, column := range []string{"g", "p"} {
				byIndex := store.run("a", fmt.Sprintf("SELECT * FROM r WHERE %s = %d ORDER BY id", column, value))
				byScan := store.run("a", fmt.Sprintf("SELECT * FROM r WHERE %s + 0 = %d ORDER BY id", column, value))
				if byIndex != byScan {
					t.Errorf("seed %d: the index on %s finds %q, want %q\n%s", seed, column, byIndex, byScan, log)
				}
			}
		}
	})
	return txnNames.ReplaceAllString(log, "T")
}

func TestLocksOnEntriesChangeNoResultAndNoWait(t *testing.T) {
	numRuns, numWaits := testsize.Scale(100, 1000, 10_000), 0
	for seed := range numRuns {
		got, want := runIndexedClients(t, seed, false), runIndexedClients(t, seed, true)
		if got != want {
			t.Fatalf("seed %d, without locks on entries:\n%s\nwith them:\n%s", seed, got, want)
		}
		numWaits += strings.Count(got, "-- waits")
	}
	if numWaits < numRuns/2 {
		t.Errorf("only %d statements have waited", numWaits)
	}
}
