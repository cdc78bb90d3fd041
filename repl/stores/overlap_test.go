package main

import (
	"context"
	"fmt"
	"testing"

	"conclave-stores/driver"
	"conclave-stores/remote"
	"conclave/engine"
	"conclave/repl/session"
)

const overlapSetup = `CREATE TABLE t (id INT PRIMARY KEY, v INT); CREATE INDEX i ON t (v);
	INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
	CREATE TABLE p (id INT PRIMARY KEY, u INT UNIQUE); INSERT INTO p VALUES (1, 1);
	CREATE TABLE c (id INT PRIMARY KEY, u INT REFERENCES p (u)); INSERT INTO c VALUES (1, 1);
	CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE SEQUENCE s`

func addToV(n int) string { return fmt.Sprintf("ALTER TABLE t ALTER v TYPE INT USING v + %d", n) }

// A transaction runs first, another session then runs second, and the transaction commits. The two write
// different keys, so the store sees no conflict.
func TestDataDecidesOverlaps(t *testing.T) {
	const (
		conflict  = "=> ERROR CONFLICT"
		replacesU = "ALTER TABLE p DROP u, ADD u INT UNIQUE"
		usesMood  = "CREATE TABLE e (m mood)"
	)
	tests := []struct{ name, first, second, want, afterwards string }{
		{
			name: "converted values pass a check", first: addToV(1), second: "ALTER TABLE t ADD CHECK (v > 0)",
			afterwards: "SELECT id FROM t WHERE v = 4 => 3",
		},
		{
			name: "converted values fail a check", first: addToV(1), second: "ALTER TABLE t ADD CHECK (v < 4)",
			want: conflict, afterwards: "SELECT max(v) FROM t => 3",
		},
		{name: "a check passes converted values", first: "ALTER TABLE t ADD CHECK (v > 0)", second: addToV(1)},
		{
			name: "a check fails converted values", first: "ALTER TABLE t ADD CHECK (v < 4)", second: addToV(1),
			want: conflict,
		},
		{
			name:   "a savepoint undoes the violation",
			first:  addToV(1) + "; SAVEPOINT x; " + addToV(10) + "; ROLLBACK TO x",
			second: "ALTER TABLE t ADD CHECK (v < 5)",
		},
		{
			name:   "a savepoint undoes the repair",
			first:  addToV(10) + "; SAVEPOINT x; " + addToV(-10) + "; ROLLBACK TO x",
			second: "ALTER TABLE t ADD CHECK (v < 5)", want: conflict,
		},
		{name: "TRUNCATE misses an index", first: "TRUNCATE t", second: "CREATE UNIQUE INDEX k ON t (v)", want: conflict},
		{name: "a replaced column is filled", first: replacesU + "; UPDATE p SET u = id", second: "SELECT 1"},
		{name: "a replaced column stays empty", first: replacesU, second: "SELECT 1", want: "=> ERROR FOREIGN_KEY"},
		{name: "an enum gets a label", first: usesMood, second: "ALTER TYPE mood ADD VALUE 'glad'", want: conflict},
		{name: "an enum stays", first: usesMood, second: "CREATE TABLE f (m mood)"},
		{
			name: "a sequence is dropped", first: "CREATE TABLE e (n INT DEFAULT nextval('s'))",
			second: "DROP SEQUENCE s", want: conflict,
		},
		{name: "an index name is taken", first: "CREATE INDEX k ON t (v)", second: "CREATE INDEX k ON c (u)", want: conflict},
		{
			name: "an index name is free again", first: "CREATE INDEX k ON t (v)",
			second: "CREATE TABLE e (n INT); BEGIN; CREATE INDEX k ON c (u); SELECT * FROM c; ROLLBACK",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			forEachStore(t, func(t *testing.T, testdb testDB) {
				connect(t, testdb.url()).run(overlapSetup)
				client := connect(t, testdb.url())
				client.run("USE a; BEGIN; " + test.first + "; USE main; " + test.second)
				client.run("a: COMMIT " + test.want + "; " + test.afterwards)
			})
		})
	}
}

// Under READ COMMITTED, a rewrite must not overwrite a later change of a row. USING NULL loses none.
func TestRewriteLosesNoChangeOnEtcd(t *testing.T) {
	client := connect(t, sharedEtcd(t).newDB().url())
	client.run("CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 1)")
	client.run("a: BEGIN READ COMMITTED; a: " + addToV(1) + "; main: UPDATE t SET v = 7; a: COMMIT => ERROR CONFLICT")
	client.run("a: BEGIN READ COMMITTED; a: ALTER TABLE t ALTER v TYPE INT USING NULL; main: UPDATE t SET v = 8; a: COMMIT")
}

// The removal of a copied table conflicts only with a change that the copy has missed.
func TestCopyLosesNoChangeOnPostgres(t *testing.T) {
	client := connect(t, sharedPostgres(t).newDB().url())
	client.run("CREATE TABLE t (id INT PRIMARY KEY, v INT, x INT); CREATE TABLE n (v INT); INSERT INTO t VALUES (1, 1)")
	const copies = "a: BEGIN READ COMMITTED; LOCK TABLE t; INSERT INTO t VALUES (2, 2); INSERT INTO n SELECT v FROM t"
	client.run(copies + "; main: UPDATE t SET v = 7; a: TRUNCATE t; COMMIT => ERROR CONFLICT")
	client.run(copies + "; main: UPDATE t SET x = 7; a: TRUNCATE t; COMMIT => COMMITTED")
}

// etcd has no lock that would make a draw wait for ALTER SEQUENCE. After the value 1, INCREMENT 2 goes on with 3.
func TestAlteredSequenceRepeatsNoValueOnEtcd(t *testing.T) {
	client := connect(t, sharedEtcd(t).newDB().url())
	client.run("CREATE SEQUENCE s; CREATE SEQUENCE r; SELECT nextval('s'), nextval('r')")
	client.run("a: BEGIN READ COMMITTED; ALTER SEQUENCE s INCREMENT 2; main: SELECT nextval('s') => 2; a: COMMIT")
	client.run("a: BEGIN READ COMMITTED; ALTER SEQUENCE r INCREMENT 2; main: SELECT nextval('r'), nextval('r')")
	client.run("a: COMMIT => ERROR CONFLICT")
}

// A draw that has waited for ALTER SEQUENCE uses the new increment.
func TestAlteredSequenceRepeatsNoValueOnPostgres(t *testing.T) {
	client := connect(t, sharedPostgres(t).newDB().url())
	client.run("CREATE SEQUENCE s INCREMENT 2; SELECT nextval('s') => 1")
	client.run("a: BEGIN; ALTER SEQUENCE s INCREMENT 1; b: SELECT nextval('s') => WAITING; a: COMMIT")
	client.run("AWAIT b; b: SELECT currval('s') => 2; SELECT nextval('s') => 3")
}

func TestAlterTableDoesNotReadItsSequences(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		client := connect(t, testdb.url())
		client.run("SET isolation serializable; CREATE SEQUENCE s; CREATE TABLE t (n INT DEFAULT nextval('s'))")
		client.run("a: BEGIN; ALTER TABLE t ADD v INT; main: ALTER SEQUENCE s INCREMENT 5; a: COMMIT")
	})
}

// If etcd refuses the transaction anyway, the client gets etcd's reason.
func TestOverlapKeepsErrorOfEtcd(t *testing.T) {
	client := connect(t, sharedEtcd(t).newDB().url())
	client.run(overlapSetup)
	message := client.run("a: BEGIN; a: " + addToV(1) + "; main: UPDATE t SET v = 7; a: COMMIT => ERROR CONFLICT")
	assertContains(t, message, "was changed at revision")

	client.run("INSERT INTO t SELECT n, n FROM generate_series(10, 59) n")
	client.run("a: BEGIN; a: " + addToV(100) + "; main: ALTER TABLE t ADD CHECK (v < 100); a: COMMIT => ERROR LIMIT")
}

// watchedDB counts the transactions that have no name, as those of a validation, and can fail them.
type watchedDB struct {
	driver.DB
	numUnnamed int
	failure    error
}

func (db *watchedDB) Begin(ctx context.Context, o driver.Options) (driver.Txn, error) {
	if o.Name == "" {
		db.numUnnamed++
		if db.failure != nil {
			return nil, db.failure
		}
	}
	return db.DB.Begin(ctx, o)
}

func TestReadsOfValidation(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		db := &watchedDB{DB: open(t, testdb.url())}
		server := remote.New(db)
		s, err := session.New(session.Config{Connect: func() (session.Server, error) { return server, nil }})
		must(t, err)
		defer s.End()
		client := testClient{s, t}

		client.run(overlapSetup)
		client.run("a: BEGIN; a: UPDATE t SET v = 0 WHERE id = 1; main: DELETE FROM t WHERE id = 2; a: COMMIT")
		client.run("BEGIN READ COMMITTED; INSERT INTO t VALUES (4, 4); " + addToV(1) + "; COMMIT")
		if db.numUnnamed > 0 {
			t.Errorf("%d reads, although no schema change overlaps another transaction", db.numUnnamed)
		}

		client.run("a: BEGIN; a: " + addToV(1) + "; main: ALTER TABLE t ADD CHECK (v > 0)")
		before, _, _ := server.HistorySpan()
		client.run("a: COMMIT")
		if after, _, _ := server.HistorySpan(); after != before || db.numUnnamed == 0 {
			t.Errorf("%d reads have added %d transactions to the history", db.numUnnamed, after-before)
		}

		db.failure = driver.Errorf(engine.ErrUnavailable, "there are too many connections.")
		client.run("a: BEGIN; a: " + addToV(1) + "; main: ALTER TABLE t ADD CHECK (v > 1)")
		assertContains(t, client.run("a: COMMIT => ERROR UNAVAILABLE; SELECT max(v) FROM t => 6"),
			"COMMIT must check the rows of t, but cannot read them: there are too many connections.")
	})
}
