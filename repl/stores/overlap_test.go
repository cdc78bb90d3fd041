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
func TestOverlapsOfSchemaChanges(t *testing.T) {
	const (
		conflict  = "=> ERROR CONFLICT"
		replacesU = "ALTER TABLE p DROP u, ADD u INT UNIQUE"
		usesMood  = "CREATE TABLE e (m mood)"
	)
	tests := []struct{ name, first, second, want, afterwards string }{
		{
			name: "a conversion misses a check", first: addToV(1), second: "ALTER TABLE t ADD CHECK (v > 0)",
			want: conflict, afterwards: "SELECT max(v) FROM t => 3",
		},
		{name: "a check misses a conversion", first: "ALTER TABLE t ADD CHECK (v > 0)", second: addToV(1), want: conflict},
		{name: "a conversion misses a row", first: addToV(1), second: "INSERT INTO t VALUES (4, 4)", want: conflict},
		{name: "a parent is added", first: "CREATE INDEX ON c (u)", second: "INSERT INTO p VALUES (2)", want: conflict},
		{
			name:   "a savepoint undoes the change",
			first:  "SAVEPOINT x; " + addToV(10) + "; ROLLBACK TO x",
			second: "ALTER TABLE t ADD CHECK (v < 5)",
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

// Under READ COMMITTED, a rewrite must not overwrite a later change of a row.
func TestRewriteLosesNoChangeOnEtcd(t *testing.T) {
	client := connect(t, sharedEtcd(t).newDB().url())
	client.run("CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 1)")
	client.run("a: BEGIN READ COMMITTED; a: " + addToV(1) + "; main: UPDATE t SET v = 7; a: COMMIT => ERROR CONFLICT")
}

// The removal of a copied table conflicts with a change that the copy has missed.
func TestCopyLosesNoChangeOnPostgres(t *testing.T) {
	client := connect(t, sharedPostgres(t).newDB().url())
	client.run("CREATE TABLE t (id INT PRIMARY KEY, v INT, x INT); CREATE TABLE n (v INT); INSERT INTO t VALUES (1, 1)")
	const copies = "a: BEGIN READ COMMITTED; LOCK TABLE t; INSERT INTO t VALUES (2, 2); INSERT INTO n SELECT v FROM t"
	client.run(copies + "; main: UPDATE t SET v = 7; a: TRUNCATE t; COMMIT => ERROR CONFLICT")
}

// etcd has no lock that would make a draw wait for ALTER SEQUENCE.
func TestAlteredSequenceRepeatsNoValueOnEtcd(t *testing.T) {
	client := connect(t, sharedEtcd(t).newDB().url())
	client.run("CREATE SEQUENCE s; SELECT nextval('s')")
	client.run("a: BEGIN READ COMMITTED; ALTER SEQUENCE s INCREMENT 2; main: SELECT nextval('s') => 2")
	client.run("a: COMMIT => ERROR CONFLICT")
}

// A counter keeps its key, and another process gives a new table or sequence with the old name another.
func TestRenameRepeatsNoValue(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		client := connect(t, testdb.url())
		client.run("CREATE TABLE t (id SERIAL PRIMARY KEY, v INT); CREATE SEQUENCE s")
		client.run("BEGIN; ALTER TABLE t RENAME TO u; INSERT INTO u (v) VALUES (0) RETURNING id => 1; ROLLBACK")
		client.run("INSERT INTO t (v) VALUES (0) RETURNING id => 2; ALTER TABLE t RENAME TO u; ALTER SEQUENCE s RENAME TO r")
		other := connect(t, testdb.url())
		other.run("CREATE TABLE t (id SERIAL PRIMARY KEY, v INT); INSERT INTO t (v) VALUES (0) RETURNING id => 1")
		other.run("CREATE SEQUENCE s; SELECT nextval('s') => 1")
		client.run("INSERT INTO u (v) VALUES (0) RETURNING id => 3; SELECT nextval('r') => 1")
	})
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

		const replacesU = "a: BEGIN; a: ALTER TABLE p DROP u, ADD u INT UNIQUE; a: UPDATE p SET u = id"
		client.run(replacesU)
		before, _, _ := server.HistorySpan()
		client.run("a: COMMIT")
		if after, _, _ := server.HistorySpan(); after != before || db.numUnnamed == 0 {
			t.Errorf("%d reads have added %d transactions to the history", db.numUnnamed, after-before)
		}

		db.failure = driver.Errorf(engine.ErrUnavailable, "there are too many connections.")
		client.run(replacesU)
		assertContains(t, client.run("a: COMMIT => ERROR UNAVAILABLE"),
			"COMMIT must check the rows of p, but cannot read them: there are too many connections.")
	})
}
