package pgwire

import (
	"fmt"
	"strings"
	"testing"
)

// These tests use enough rows for a statement to read in pages and to write in batches.

// TestBulkLoad loads a table as pgbench does. The keys are not the row numbers, so ADD PRIMARY KEY
// moves the rows.
func TestBulkLoad(t *testing.T) {
	const rows = 3000
	c := startServer(t, Config{}).connect()
	var data strings.Builder
	for i := range rows {
		fmt.Fprintf(&data, "%d\t%d\té\n", 2*i+1, i%2)
	}
	c.script("CREATE TABLE t (id int, n int, pad char(4)); BEGIN; TRUNCATE t => TRUNCATE TABLE")
	_, err := c.PgConn().CopyFrom(c.ctx, strings.NewReader(data.String()), "COPY t FROM STDIN")
	if err != nil {
		t.Fatal(err)
	}
	checkFewLocks := func() {
		t.Helper()
		if locks := c.run("LOCKS"); strings.Count(locks, ",") > 3 {
			t.Errorf("the rows are locked one by one: %.200s", locks)
		}
	}
	checkFewLocks()
	c.script(`COMMIT => COMMIT
		ALTER TABLE t ADD PRIMARY KEY (n) => 23505
		BEGIN; ALTER TABLE t ADD PRIMARY KEY (id) => ALTER TABLE`)
	checkFewLocks()
	c.script(`COMMIT => COMMIT
		SELECT count(*), sum(id), sum(n) FROM t => 3000|9000000|1500
		SELECT n, concat('[', pad, ']') FROM t WHERE id = 5999 => 1|[é   ]
		GET t/D5999 => n=1 pad=é
		SELECT id FROM t WHERE id = 2 => SELECT 0
		CHECK => ~no anomaly`)
}

// A small schema change waits for a locked row within the statement, where a timeout can end it.
func TestSmallRewriteLocksItsRows(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script("CREATE TABLE t (n int); INSERT INTO t VALUES (1) => INSERT 0 1")
	a.script("BEGIN; SELECT n FROM t FOR UPDATE => 1")
	b.script("BEGIN; SET lock_timeout = 1; ALTER TABLE t ADD m int DEFAULT 1 => 55P03")
}

// The pages of a scan share one snapshot. A prepared transaction holds the scan up in its first
// page, while another moves an amount from there to the last page.
func TestPagedScanHasOneSnapshot(t *testing.T) {
	s := startServer(t, Config{})
	reader, writer := s.connect(), s.connect()
	writer.script(`INSERT INTO accounts SELECT g, 0 FROM generate_series(100, 2600) g => INSERT 0 2501
		BEGIN; UPDATE accounts SET balance = 0 WHERE id = 42; PREPARE TRANSACTION 'p' => ~PREPARE`)
	sum := reader.start(writer, "SELECT sum(balance), count(*) FROM accounts")
	writer.script(`UPDATE accounts SET balance = 100 - balance WHERE id IN (1, 2600) => UPDATE 2
		ROLLBACK PREPARED 'p' => ROLLBACK PREPARED`)
	expect(t, sum, "200|2503")
}

// A read of the row that the prepared transaction has written would wait, and time out.
func TestOrderedReadGetsFewRowsBeyondItsLimit(t *testing.T) {
	startServer(t, Config{}).connect().script(`
		CREATE TABLE t (id int PRIMARY KEY, ts int, n int); CREATE INDEX ON t (ts) => CREATE INDEX
		INSERT INTO t SELECT g, g, g FROM generate_series(1, 100) g => INSERT 0 100
		BEGIN; UPDATE t SET n = 0 WHERE id = 15; PREPARE TRANSACTION 'p' => ~PREPARE
		SET lock_timeout = 1 => SET
		SELECT n FROM t ORDER BY ts LIMIT 10 => 1,2,3,4,5,6,7,8,9,10
		SELECT n FROM t ORDER BY ts LIMIT 15 => 55P03`)
}

// A locking scan of several pages visits each row once, its own writes included, and waits for a
// row in a later page.
func TestPagedUpdate(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script(`INSERT INTO accounts SELECT g, 0 FROM generate_series(100, 699) g => INSERT 0 600
		BEGIN; DELETE FROM accounts WHERE id BETWEEN 300 AND 399 => DELETE 100
		INSERT INTO accounts SELECT g, 0 FROM generate_series(700, 999) g => INSERT 0 300`)
	b.script("BEGIN; UPDATE accounts SET balance = 5 WHERE id = 650 => UPDATE 1")
	updated := a.start(b, "UPDATE accounts SET balance = balance + 1")
	b.script("COMMIT => COMMIT")
	expect(t, updated, "UPDATE 802")
	a.script("COMMIT; SELECT sum(balance) FROM accounts => 1007")
}

func TestOversizeTxnCountsIfItOverlapsAWriter(t *testing.T) {
	const insert = "INSERT INTO t (v) SELECT repeat('x', 50000) FROM generate_series(1, 90) => INSERT 0 90"
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script("CREATE TABLE t (id serial, v text) => CREATE TABLE\n" + insert + "\nCHECK => ~no anomaly")
	a.script("BEGIN => BEGIN\n" + insert)
	b.script("UPDATE accounts SET balance = 0 WHERE id = 1 => UPDATE 1")
	a.script("COMMIT => COMMIT\nCHECK => ~which overlapped a writer")
}

// A crash fault whose commit misses its crash point removes only its own armed crash point.
func TestCrashFaultKeepsOtherCrashPoints(t *testing.T) {
	c := startServer(t, Config{}).connect()
	// A one-phase commit that this setting turns into two phases never reaches a one-phase point.
	c.script("CONCLAVE SET one-phase off; KILL n3 AT precommit.received; FAULT crash EVERY 1 => ~armed")
	for range 8 {
		c.run("UPDATE accounts SET balance = 0 WHERE id = 1")
		c.script("ADVANCE 1s => ~ok\nADVANCE 11s => ~ok\nNODES => ~precommit.received")
	}
}
