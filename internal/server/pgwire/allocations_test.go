package pgwire

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	wire "github.com/jackc/pgx/v5/pgproto3"

	"conclave/engine"
	"conclave/util/testutil/golden"
)

const allocationTables = `CREATE TABLE t (id int PRIMARY KEY, a int, b int UNIQUE, s text, d numeric);
	CREATE INDEX ON t (a); CREATE TABLE log (n int, m int DEFAULT 1);
	INSERT INTO t SELECT g, g % 50, g, 'some text ' || g % 50, g * 1.5 FROM generate_series(1, 200) g;
	CREATE TABLE c (id int PRIMARY KEY, t int REFERENCES t, n int CHECK (n >= 0));
	INSERT INTO c SELECT g, g, 0 FROM generate_series(1, 20) g`

// Each line is a transaction, in which $1 is a different number each time. The first ones also run
// as prepared statements.
const (
	frequentStatements = `SELECT a FROM t WHERE id = $1
		SELECT id, s FROM t WHERE b = $1
		UPDATE c SET n = n + 1 WHERE id = $1
		INSERT INTO log VALUES ($1, 0)
		BEGIN; UPDATE t SET s = 'x' WHERE id = $1; SELECT n FROM c WHERE id = $1; DELETE FROM c WHERE id = $1; ROLLBACK`
	otherStatements = `SELECT count(*), sum(a) FROM t
		SELECT s, count(*) FROM t GROUP BY s ORDER BY 2 LIMIT 1
		SELECT count(*) FROM t x JOIN t y ON x.a + 0 = y.b + 0
		SELECT sum(t.a) FROM c JOIN t ON t.id = c.t
		SELECT sum((SELECT a FROM t WHERE id = c.t)), sum((SELECT count(*) FROM t WHERE d = c.t)) FROM c
		SELECT count(*) FROM t WHERE a + 0 IN (1, 2, 3, 4, 5, 6, 7, 8, $1) OR b + 0 = ANY ('{1,2,3}')
		SELECT count(*) FROM t WHERE a + 0 IN (SELECT n FROM c) OR EXISTS (SELECT FROM c WHERE n + 0 = a)
		SELECT count(*) FROM (SELECT a FROM t UNION ALL SELECT b FROM t) u
		SELECT id FROM t ORDER BY a LIMIT 40
		SELECT sum((SELECT a + 1 FROM t WHERE id = c.t)), count(DISTINCT t) FROM c
		SELECT count(*) FROM t WHERE d IN (SELECT d FROM t) OR d IN (1, 2, 3, 4, 5, 6, 7, 8, 9)
		SELECT count(*) FROM t WHERE d IN (0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, $1)
		SELECT count(*) FROM (SELECT a FROM t ORDER BY s) o
		BEGIN; ALTER TABLE c ADD m int DEFAULT 0; TRUNCATE c; ROLLBACK
		BEGIN; INSERT INTO log (n) SELECT a FROM t; ROLLBACK
		BEGIN; UPDATE t SET a = a + 1 WHERE id <= 30; ROLLBACK
		BEGIN; INSERT INTO c VALUES ($1, 1, 0) ON CONFLICT (id) DO UPDATE SET n = 1; ROLLBACK
		BEGIN; SET LOCAL lock_timeout = 1; SAVEPOINT s; SELECT 1 FROM t WHERE id = $1 FOR UPDATE; COMMIT`
)

// scriptedSocket gives a connection one request for each read, and discards the replies.
type scriptedSocket struct {
	recordedSocket
	t       *testing.T
	request []byte
}

func (s *scriptedSocket) Read(p []byte) (int, error) {
	n := copy(p, s.request)
	s.request = s.request[n:]
	return n, nil
}

func (s *scriptedSocket) Write(p []byte) (int, error) {
	if p[0] == 'E' || p[len(p)-1] == 'E' {
		s.t.Fatalf("%q", p)
	}
	return len(p), nil
}

// encodeTransaction returns the messages of the nth run of a transaction.
func encodeTransaction(text string, isPrepared bool, n int) (request []byte) {
	for i, statement := range strings.Split(text, "; ") {
		name, value := fmt.Sprint(i, text), fmt.Sprint(n%20+1)
		messages := []wire.FrontendMessage{&wire.Query{String: strings.ReplaceAll(statement, "$1", value)}}
		if isPrepared {
			bind := &wire.Bind{PreparedStatement: name}
			if strings.Contains(statement, "$1") {
				bind.Parameters = [][]byte{[]byte(value)}
			}
			messages = []wire.FrontendMessage{bind, describeBound, runUnnamed, syncMessage}
		}
		if isPrepared && n == 0 {
			messages = slices.Insert(messages, 0, wire.FrontendMessage(&wire.Parse{Name: name, Query: statement}))
		}
		for _, m := range messages {
			request, _ = m.Encode(request)
		}
	}
	return request
}

// Most of the server's speed comes from reusing plans, messages, operators and buffers. The golden
// file has a limit on the objects and bytes that each transaction allocates. -update only raises a
// limit; to lower the limits, delete the file first.
func TestAllocations(t *testing.T) {
	skipIfCountsDiffer(t)
	const path = "testdata/allocations.golden"
	recorded, _ := os.ReadFile(path) // golden.Hold reports a missing file
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a collection empties the pools
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c, socket := connectScripted(t, s, allocationTables)
		defer c.db.Close()
		for range 20 { // the trace reaches its full size, with a request for each row
			measureAllocations(c, socket, "SELECT s FROM t ORDER BY a LIMIT 30 FOR SHARE", false, measuredRuns)
		}

		var b strings.Builder
		for i, list := range []string{frequentStatements, frequentStatements + "\n" + otherStatements} {
			for text := range strings.Lines(list) {
				text = strings.TrimSpace(text)
				objects, size := measureAllocations(c, socket, text, i == 0, measuredRuns)
				title := []string{"prepared ", ""}[i] + text + "\n"
				var maxObjects, maxSize uint64
				_, limits, _ := strings.Cut("\n"+string(recorded), "\n"+title)
				if _, _ = fmt.Sscanf(limits, "%d objects, %d bytes", &maxObjects, &maxSize); objects > maxObjects ||
					size > maxSize {
					maxObjects, maxSize = objects+objects/50, size+size/20
				}
				fmt.Fprintf(&b, "%s    %d objects, %d bytes\n", title, maxObjects, maxSize)
			}
		}
		golden.Hold(t, path, b.String())
	})
}

func skipIfCountsDiffer(t *testing.T) {
	if info, _ := debug.ReadBuildInfo(); testing.CoverMode() != "" ||
		slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("instrumented code allocates more")
	}
}

// pgbenchTransaction is pgbench's default one, in the form of frequentStatements.
const pgbenchTransaction = "BEGIN; " +
	"UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = $1; " +
	"SELECT abalance FROM pgbench_accounts WHERE aid = $1; " +
	"UPDATE pgbench_tellers SET tbalance = tbalance + $1 WHERE tid = 1; " +
	"UPDATE pgbench_branches SET bbalance = bbalance + $1 WHERE bid = 1; " +
	"INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) " +
	"VALUES (1, 1, $1, 1, CURRENT_TIMESTAMP); END"

func TestPgbenchCounts(t *testing.T) {
	skipIfCountsDiffer(t)
	// Two of the tables share a range here. With a fourth participant, the counts are 24 and 10.
	const maxMessages, maxRecords = 20, 8
	const runs = 60 // only about one run in ten grows no table
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c, socket := connectScripted(t, s, strings.Replace(pgbenchTables, "100000", "20", 1))
		defer c.db.Close()
		counters := func() engine.Counters {
			defer s.db.UnlockForDashboard()
			return s.db.LockForDashboard().Cluster().Counters()
		}
		measureAllocations(c, socket, pgbenchTransaction, false, measuredRuns) // reserves row numbers
		for _, isPrepared := range []bool{true, false} {
			maxObjects, before := map[bool]uint64{true: 88, false: 112}[isPrepared], counters()
			objects, _ := measureAllocations(c, socket, pgbenchTransaction, isPrepared, runs)
			after := counters()
			messages, records := after.Messages-before.Messages, after.Records-before.Records
			if objects > maxObjects || messages/runs > maxMessages || records/runs > maxRecords {
				t.Errorf("prepared: %v: %d allocations, %d messages and %d log records; "+
					"want at most %d, %d and %d", isPrepared, objects, messages/runs,
					records/runs, maxObjects, maxMessages, maxRecords)
			}
		}
	})
}

// connectScripted runs a script, and returns a connection that has logged in.
func connectScripted(t *testing.T, s *fakeClockServer, script string) (*connection, *scriptedSocket) {
	if err := RunScript(s.db, "tables.sql", script); err != nil {
		t.Fatal(err)
	}
	socket := &scriptedSocket{t: t}
	socket.request, _ = startupMessage("user", "bob").Encode(nil)
	c := newConnection(s.Server, socket)
	if err := c.startup(); err != nil {
		t.Fatal(err)
	}
	return c, socket
}

const measuredRuns = 12

// measureAllocations returns the least that any of several runs of a transaction allocates, which
// leaves out the growth of long-lived tables.
func measureAllocations(c *connection, socket *scriptedSocket, text string, isPrepared bool,
	runs int) (objects, size uint64) {
	objects, size = 1<<60, 1<<60
	for n := range runs {
		var before, after runtime.MemStats
		socket.request = encodeTransaction(text, isPrepared, n)
		runtime.ReadMemStats(&before)
		for len(socket.request)+c.in.Buffered() > 0 {
			m, err := c.receive()
			if err == nil {
				err = c.handle(m)
			}
			if c.releaseMemory(); err != nil {
				socket.t.Fatal(err)
			}
		}
		runtime.ReadMemStats(&after)
		objects, size = min(objects, after.Mallocs-before.Mallocs), min(size, after.TotalAlloc-before.TotalAlloc)
	}
	return objects, size
}
