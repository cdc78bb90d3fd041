package pgwire

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"

	wire "github.com/jackc/pgx/v5/pgproto3"

	"conclave/sql/memory"
)

// A connection reuses its messages, its unnamed portal, its call and its buffers. Nothing of one use
// may show in another.
func TestReusedStateDoesNotLeak(t *testing.T) {
	c := startServer(t, Config{}).connect()
	bind := func(portal, value string, formats ...int16) any {
		return &wire.Bind{DestinationPortal: portal, PreparedStatement: "s", Parameters: [][]byte{[]byte(value)},
			ParameterFormatCodes: []int16{1}, ResultFormatCodes: formats}
	}
	run := func(portal string) any { return &wire.Execute{Portal: portal} }
	c.wantReplies("C[BEGIN] Z[T] 1 2 2 2 Z[T]", "BEGIN", &wire.Parse{Name: "s", Query: "SELECT $1::bytea AS b"},
		bind("a", "AA", 1), bind("", "BB", 0), bind("c", "CC"), syncMessage)
	c.wantReplies("1 Z[T]", parseUnnamed("SELECT '"+strings.Repeat("x", 9000)+"'"), syncMessage)
	c.wantReplies(`D[AA] C[SELECT 1] D[\x4242] C[SELECT 1] D[\x4343] C[SELECT 1] Z[T]`,
		run("a"), run(""), run("c"), syncMessage)

	// A description has its own formats and names, and the unnamed portal its own rows and error.
	c.wantReplies("1 2 T[longer:23:1 b:23:1] D[\x00\x00\x00\x01|\x00\x00\x00\x01] s 1 2 T[a:25:0] D[z] C[SELECT 1] Z[T]",
		parseUnnamed("SELECT id AS longer, id AS b FROM accounts"), &wire.Bind{ResultFormatCodes: []int16{1}},
		describeBound, &wire.Execute{MaxRows: 1}, parseUnnamed("SELECT 'z' AS a"), bindUnnamed, describeBound,
		runUnnamed, syncMessage)

	// The rows of a suspended portal outlast other statements.
	c.wantReplies("1 2 D[1|100] s Z[T]", parseUnnamed("SELECT * FROM accounts"),
		&wire.Bind{DestinationPortal: "p"}, &wire.Execute{Portal: "p", MaxRows: 1}, syncMessage)
	c.script("UPDATE accounts SET balance = 7 RETURNING balance, id => 7|1,7|42")
	c.wantReplies("D[42|100] C[SELECT 1] Z[T]", run("p"), syncMessage)

	// A write keeps its arguments while the bound portals run before it.
	one := func(portal, value string) any {
		return &wire.Bind{DestinationPortal: portal, Parameters: [][]byte{[]byte(value)}}
	}
	c.wantReplies("1 2 1 2 C[UPDATE 1] D[42|7] C[SELECT 1] Z[T]",
		parseUnnamed("SELECT * FROM accounts WHERE id = $1"), one("q", "42"),
		parseUnnamed("UPDATE accounts SET balance = $1 WHERE id = 42"), one("", "8"), runUnnamed, run("q"),
		syncMessage)
	c.script("SELECT balance FROM accounts => 7,8")
}

func TestBoundPortalsRunInTheOrderOfTheirNames(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("CREATE SEQUENCE s; BEGIN => BEGIN")
	c.wantReplies("1 Z[T]", parseUnnamed("SELECT nextval('s') FROM accounts WHERE id = 1"), syncMessage)
	names := strings.Fields("a b c d e f g h i j k l")
	for _, name := range names {
		c.wantReplies("2 Z[T]", &wire.Bind{DestinationPortal: name}, syncMessage)
	}
	c.script("DELETE FROM accounts => DELETE 2")
	for i, name := range names {
		c.wantReplies(fmt.Sprintf("D[%d] C[SELECT 1] Z[T]", i+1), &wire.Execute{Portal: name}, syncMessage)
	}
}

// As in PostgreSQL, EXECUTE gets its columns at Bind.
func TestExecuteOfLaterStatement(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.wantReplies("1 C[PREPARE] Z[I] 2 D[1] C[SELECT 1] Z[I]", &wire.Parse{Name: "s", Query: "EXECUTE p"},
		"PREPARE p AS SELECT 1", &wire.Bind{PreparedStatement: "s"}, runUnnamed, syncMessage)
}

func TestArgumentsCountTowardTheBudget(t *testing.T) {
	c := serveDB(t, openDBWithBudget(t, memory.NewBudget(1<<20)), Config{}).connect()
	const count = 60_000 // each takes 4 bytes in the message, and 32 in the portal
	oids := make([]uint32, count)
	for i := range oids {
		oids[i] = 23
	}
	c.wantReplies("1 Z[I]", &wire.Parse{Name: "many", Query: "SELECT $1::int", ParameterOIDs: oids}, syncMessage)
	for _, portal := range []string{"", "p"} {
		c.wantReplies("C[BEGIN] Z[T] ERROR[53200] Z[E] ERROR[34000] Z[E] C[ROLLBACK] Z[I]", "BEGIN",
			&wire.Bind{DestinationPortal: portal, PreparedStatement: "many", Parameters: make([][]byte, count)},
			syncMessage, &wire.Describe{ObjectType: 'P', Name: portal}, syncMessage, "ROLLBACK")
	}

	// The elements of arrays and JSON take far more memory than their text.
	elements := strings.Repeat("1,", 50_000) + "1"
	binaryArray := append([]byte{0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 23, 0, 0, 0x9c, 0x40, 0, 0, 0, 1},
		bytes.Repeat([]byte{0xff}, 4*40_000)...)
	for _, test := range []struct {
		typeName, value string
		format          int16
		want            string
	}{
		{"int[]", "{" + elements + "}", 0, "ERROR[53200]"}, {"jsonb", "[" + elements + "]", 0, "ERROR[53200]"},
		{"jsonb", "\x01[" + elements + "]", 1, "ERROR[53200]"}, {"int[]", string(binaryArray), 1, "ERROR[53200]"},
		{"text[]", "{" + strings.Repeat("x", 160_000) + "}", 0, "2"},
		{"bytea", string(binaryArray), 1, "2"}, {"text", "[" + elements + "]", 0, "2"},
	} {
		c.wantReplies("1 "+test.want+" Z[I]", parseUnnamed("SELECT $1::"+test.typeName),
			&wire.Bind{Parameters: [][]byte{[]byte(test.value)}, ParameterFormatCodes: []int16{test.format}},
			syncMessage)
	}
}

func TestCursorIsChargedForItsQuery(t *testing.T) {
	budget := memory.NewBudget(1 << 30)
	c := serveDB(t, openDBWithBudget(t, budget), Config{}).connect()
	c.script("DECLARE c CURSOR WITH HOLD FOR SELECT 1 IN (1" + strings.Repeat(",1", 5000) + ") => DECLARE CURSOR")
	for _, isOpen := range []bool{true, false} {
		if c.script("SELECT 1 => 1"); (budget.Used() > 0) != isOpen {
			t.Errorf("with an open cursor (%v), %d bytes are in use", isOpen, budget.Used())
		}
		c.script("CLOSE ALL => CLOSE CURSOR ALL")
	}
}

// countingSocket is a recordedSocket that counts its writes, and fails them from the nth on.
type countingSocket struct {
	recordedSocket
	writes, failsAt int
}

func (s *countingSocket) Write(p []byte) (int, error) {
	if s.writes++; s.writes == s.failsAt {
		return 0, errors.New("broken pipe")
	}
	return s.recordedSocket.Write(p)
}

// serveInput serves a client that logs in, sends the messages, and leaves. A string is raw input.
func serveInput(server *Server, failsAt int, messages ...any) (*connection, *countingSocket) {
	in, _ := startupMessage("user", "bob").Encode(nil)
	for _, m := range messages {
		if raw, is := m.(string); is {
			in = append(in, raw...)
		} else {
			in, _ = m.(wire.FrontendMessage).Encode(in)
		}
	}
	socket := &countingSocket{recordedSocket{in: bytes.NewReader(in)}, 0, failsAt}
	c := newConnection(server, socket)
	c.serve()
	return c, socket
}

func (s *countingSocket) replies() (all string) {
	for frontend := wire.NewFrontend(&s.out, io.Discard); ; {
		m, err := frontend.Receive()
		if err != nil {
			return all + "EOF"
		}
		all += summarize(m) + " "
	}
}

func TestNumberOfWrites(t *testing.T) {
	server := New(openDB(t), Config{})
	query := func(sql string) any { return &wire.Query{String: sql} }
	for _, test := range []struct {
		messages []any
		want     int
	}{
		{[]any{query("SELECT generate_series(1, 100); SELECT 1")}, 1},
		{[]any{parseUnnamed("TABLE accounts"), bindUnnamed, runUnnamed, syncMessage, &wire.Flush{}}, 1},
		{[]any{query(strings.Repeat("DISCARD PLANS;", 4000))}, 2},
	} {
		if _, socket := serveInput(server, 0, test.messages...); socket.writes-1 != test.want {
			t.Errorf("%.80v: %d writes, want %d", test.messages[0], socket.writes-1, test.want)
		}
	}

	// After a failed write nothing more is sent or run, and a large buffer is not kept.
	c, socket := serveInput(server, 2, query("SELECT repeat('x', 300000) FROM accounts"),
		query("DELETE FROM accounts"))
	if socket.writes != 2 || cap(c.out) > 4*flushSize {
		t.Errorf("%d writes, and a buffer of %d bytes", socket.writes, cap(c.out))
	}
	_, socket = serveInput(server, 0, query("SELECT count(*) FROM accounts"))
	wantParts(t, socket.replies(), "D[2]", "S[is_superuser=on]", "S[session_authorization=bob]",
		"S[application_name=]")
}

func TestEndsOfInput(t *testing.T) {
	server := New(openDB(t), Config{})
	for input, want := range map[string]string{
		"": "Z[T] EOF", "Q\x00\x00": "Z[T] EOF", "Q\x00\x00\x00\x09ab": "Z[T] EOF",
		"S\x00\x00\x00\x03": "FATAL[08P01] EOF", "S\x00\x00\x00\x00": "FATAL[08P01] EOF",
		"Q\x00\x00\x00\x06ab": "FATAL[08P01] EOF", "D\x00\x00\x00\x04": "FATAL[08P01] EOF",
		"E\x00\x00\x00\x05\x00": "FATAL[08P01] EOF", "B\x00\x00\x00\x07\x00\x00\x00": "FATAL[08P01] EOF",
	} {
		_, socket := serveInput(server, 0, &wire.Query{String: "BEGIN"}, input)
		if got := socket.replies(); !strings.HasSuffix(got, want) {
			t.Errorf("%q: got %s", input, got[strings.Index(got, "Z"):])
		}
	}
}

func TestEndedConnectionsAreForgotten(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		patient := s.pipe()
		for range maxLoggingIn + 1 {
			s.pipe().Close()
			time.Sleep(time.Microsecond)
		}
		frontend := wire.NewFrontend(patient, patient)
		frontend.Send(startupMessage("user", "bob"))
		if err := frontend.Flush(); err != nil {
			t.Errorf("a client that logs in has been dropped for others that have left: %v", err)
		}
		patient.Close()

		// A client that does not read why it is disconnected keeps no goroutine.
		gone := s.connect()
		gone.script("SET idle_in_transaction_session_timeout = '1s'; BEGIN => BEGIN")
		time.Sleep(3 * time.Second)
		s.connect().script(fmt.Sprintf("SELECT pg_cancel_backend(%d) => f", gone.PgConn().PID()))
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.sockets) != 1 {
			t.Errorf("the server has %d sockets", len(s.sockets))
		}
	})
}

func TestScriptWithLongCopyAndSleep(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		script := "CREATE TABLE t (s text);\nSELECT pg_sleep(1);\nCOPY t FROM stdin;\n" +
			strings.Repeat("x", 5000) + "\n\\.\n"
		if err := RunScript(s.db, "x.sql", script); err != nil {
			t.Fatal(err)
		}
		s.connect().script("SELECT length(s) FROM t => 5000")
	})
}

func TestStatementKeepsItsComments(t *testing.T) {
	c := startServer(t, Config{}).connect()
	const own = "SELECT query FROM pg_stat_activity"
	for _, text := range []string{"/* a */ " + own, own} {
		c.script("SELECT 1;; " + text + "; => " + text)
		c.wantReplies("1 2 D["+text+"] C[SELECT 1] Z[I]", parseUnnamed(" "+text), bindUnnamed, runUnnamed,
			syncMessage)
	}
}

func TestErrorsOfSettingsAndCommands(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script(`RESET no_such_parameter => 42704
		SHOW no_such_parameter => 42704
		SELECT current_setting('shared_buffers', true) => 0A000
		SELECT current_setting('no_such_parameter', true) IS NULL => t
		CLUSTER accounts => 0A000
		FAULTS nothing => 42601
		GET a; SELECT ';' => ;
		SELECT 1; LOCK TABLE accounts => LOCK TABLE
		LOCK TABLE accounts => 25P01
		ALTER INDEX accounts RENAME TO a => 0A000`)
	c.wantReplies("1 2 ERROR[25P01] Z[I]", parseUnnamed("LOCK TABLE accounts"), bindUnnamed, runUnnamed, syncMessage)
	wantParts(t, c.failure("FAULTS x"), "FAULTS takes no argument")
	wantParts(t, c.failure("SELECT 1 / 0"), "!STATUS")
	wantParts(t, c.failure("SHOW no_such_parameter"), "CONCLAVE SHOW")
	wantParts(t, c.failure("SELECT 'conclave does not support'::int"), "!upstream")
}

// The start of a block decides whether it can be a retry. A statement outside one has its own.
func TestRetryAfterAnEarlierBlock(t *testing.T) {
	s := startServer(t, Config{})
	a, early := s.connect(), s.connect()
	early.script("BEGIN => BEGIN")
	a.script("BEGIN; COMMIT; FAULT unknown-committed => ~armed\n" + charge + " => 40003")
	early.script("BEGIN; " + charge + "; COMMIT => COMMIT")
	wantParts(t, a.run("CHECK"), "!possible duplicate")
	a.script(charge + " => UPDATE 1")
	wantParts(t, a.run("CHECK"), "possible duplicate")
}

// COPY collects short rows into a batch, however they arrive, and inserts long ones at once.
func TestBatchesOfCopy(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("CREATE TABLE t (s text) => CREATE TABLE\nFAULT conflict EVERY 1 => ~armed")
	row := func(length int) any { return &wire.CopyData{Data: []byte(strings.Repeat("x", length-1) + "\n")} }
	const start, half = "COPY t FROM STDIN", 1 << 19
	c.wantReplies("G[0] ERROR[40001] Z[I]", start, row(2), row(2), row(2), &wire.CopyDone{})
	c.wantReplies("G[0] ERROR[40001] Z[I]", start, row(half), row(half), row(2), row(2), &wire.CopyDone{})
	wantParts(t, c.run("FAULTS"), "rows 1 to 3,", "rows 1 to 2,")

	// Each batch is a write, at which a fault can strike.
	c.script("FAULT CLEAR; FAULT deadlock MATCHING 'rows 3 to 4' => ~armed")
	c.wantReplies("G[0] ERROR[40P01] Z[I]", start, row(half), row(half), row(2), row(2), &wire.CopyDone{})
}

func TestLocalSettingsCountTowardTheLimit(t *testing.T) {
	var query strings.Builder
	for i := range 500 {
		fmt.Fprintf(&query, "SET my.s%d = 1; SET LOCAL my.s%[1]d = 2;", i)
	}
	startServer(t, Config{}).connect().script("BEGIN;" + query.String() + "SAVEPOINT s => SAVEPOINT" + `
		SET my.s0 = 3 => 54000
		ROLLBACK TO s; SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY => 54000`)
}

func TestSettingsInTheFingerprint(t *testing.T) {
	server := New(openDB(t), Config{})
	for sql, isEmpty := range map[string]bool{
		"SELECT 1": true, "SET timezone = 'CET'": false, "BEGIN; SET my.a = 1; ROLLBACK": false,
	} {
		if c, _ := serveInput(server, 0, &wire.Query{String: sql}); (c.sql.Fingerprint() == "") != isEmpty {
			t.Errorf("%s: %q", sql, c.sql.Fingerprint())
		}
	}
}

// A connection keeps no reference to a large message or result after it has answered.
func TestIdleConnectionKeepsLittleMemory(t *testing.T) {
	const size = 4 << 20
	c := startServer(t, Config{}).connect()
	inUse := func() int64 {
		var stats runtime.MemStats
		c.wantReplies("3", &wire.Close{ObjectType: 'S'}, &wire.Flush{}) // waits for the previous message
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := inUse()
	for _, query := range []string{
		fmt.Sprintf("SELECT length(v) FROM repeat('x', %d) v", size),
		fmt.Sprintf("SELECT 1 / (length(v) - %d) FROM repeat('x', %[1]d) v", size),
	} {
		if c.run(query); inUse() > before+size/2 {
			t.Errorf("%s leaves %d bytes", query, inUse()-before)
		}
	}
	large, _ := (&wire.CopyData{Data: make([]byte, size)}).Encode(nil) // ignored outside a COPY
	if _, err := c.PgConn().Conn().Write(large); err != nil || inUse() > before+size/2 {
		t.Errorf("a message leaves %d bytes: %v", inUse()-before, err)
	}
}

// Two requests that read the same and insert other values are no retries of each other.
func TestInsertsOfOtherValuesAreNoDuplicates(t *testing.T) {
	c := startServer(t, Config{}).connect()
	const request = "SELECT balance FROM accounts WHERE id = 1; INSERT INTO accounts VALUES (%d, 0) => %s"
	c.script("FAULT unknown-committed => ~armed\n" + fmt.Sprintf(request, 2, "40003"))
	c.script(fmt.Sprintf(request, 3, "INSERT 0 1"))
	wantParts(t, c.run("CHECK"), "!duplicate")
}
