package pgwire

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/sql/memory"
	"conclave/util/testutil/testsize"
)

const megabyteString = "(SELECT repeat('a', 1000000) s) x"

// Each kind of memory counts toward the budget, and is given back.
func TestMemoryBudget(t *testing.T) {
	testsize.NeedFull(t)
	budget := memory.NewBudget(16 << 20)
	s := serveDB(t, openDBWithBudget(t, budget), Config{})
	c := s.connect()
	c.script("CREATE TABLE wide (k int PRIMARY KEY, a text) => CREATE TABLE")
	copies := "s" + strings.Repeat(", s", 29)
	for name, query := range map[string]string{
		"a wide row":  "SELECT " + copies + " FROM " + megabyteString,
		"many rows":   "SELECT s FROM " + megabyteString + ", generate_series(1, 30)",
		"a sort":      "SELECT g FROM generate_series(1, 1000000) g ORDER BY -g LIMIT 1 OFFSET 900000",
		"arguments":   "SELECT length(concat(" + copies + ")) FROM " + megabyteString,
		"a hash key":  "SELECT count(*) FROM (SELECT DISTINCT " + copies + " FROM " + megabyteString + ") d",
		"an array":    "SELECT cardinality(array_agg(s)) FROM " + megabyteString + ", generate_series(1, 30)",
		"a literal":   "SELECT '{1" + strings.Repeat(",1", 400_000) + "}'::int[] IS NULL",
		"JSON":        "SELECT ('[1' || repeat(',1', 400000) || ']')::jsonb IS NULL",
		"elements":    "SELECT string_to_array(repeat('a', 400000), NULL) IS NULL",
		"a tree":      "SELECT 1 IN (1" + strings.Repeat(",1", 100_000) + ")",
		"statements":  strings.Repeat("SELECT 1;", 10_000),
		"a message":   "SELECT 1 --" + strings.Repeat("x", 10<<20),
		"many writes": "INSERT INTO wide SELECT g, s FROM " + megabyteString + ", generate_series(1, 30) g",
	} {
		if got := c.run(query); got != "53200" && got != "54000" {
			t.Errorf("%s: got %.40q", name, got)
		}
		c.script("SELECT count(*) FROM wide => 0")
		if used := budget.Used(); used != 0 {
			t.Errorf("%s: %d bytes remain in use", name, used)
		}
	}
	// The budget must end this COPY before its last line, which is invalid.
	lines := strings.Repeat("1\t"+strings.Repeat("a", 100_000)+"\n", 200) + "x\ty\n"
	c.script("CREATE TABLE copied (k int, a text) => CREATE TABLE")
	_, err := c.PgConn().CopyFrom(c.ctx, strings.NewReader(lines), "COPY copied FROM STDIN")
	if stateOf(err) != "53200" {
		t.Errorf("COPY of long rows: %v", err)
	}
	for _, arg := range []any{make([]int32, 400_000), "{1" + strings.Repeat(",1", 400_000) + "}"} {
		if _, err := c.Exec(c.ctx, "SELECT $1::int[] IS NULL", arg); stateOf(err) != "53200" {
			t.Errorf("a parameter of type %T: %v", arg, err)
		}
	}
}

// What a connection keeps between statements counts too. Others go on meanwhile.
func TestMemoryOfOneConnection(t *testing.T) {
	for name, step := range map[string]struct{ first, repeated, last string }{
		"cursors": {"SELECT 1", "DECLARE c%d CURSOR WITH HOLD FOR SELECT s FROM " + megabyteString, "CLOSE ALL"},
		"writes":  {"BEGIN", "INSERT INTO wide SELECT %d, s FROM " + megabyteString, "ROLLBACK"},
		"plans":   {"SELECT 1", "PREPARE p%d AS SELECT 1 IN (1" + strings.Repeat(",1", 5000) + ")", "DISCARD ALL"},
	} {
		budget := memory.NewBudget(16 << 20)
		s := serveDB(t, openDBWithBudget(t, budget), Config{})
		c := s.connect()
		c.run("CREATE TABLE wide (k int PRIMARY KEY, a text)")
		c.run(step.first)
		n := 0
		for n < 20 && c.run(fmt.Sprintf(step.repeated, n)) != "53200" {
			n++
		}
		if n < 2 || n == 20 {
			t.Errorf("%s: %d fit into the budget", name, n)
		}
		s.connect().script("UPDATE accounts SET balance = 1 WHERE id = 1 => UPDATE 1")
		c.run(step.last)
		c.script("SELECT 1 => 1")
		if used := budget.Used(); used != 0 {
			t.Errorf("%s: %d bytes remain in use", name, used)
		}
	}
}

// While a slow pattern is matched, other connections run, and a cancel request ends it. Each of these
// would take minutes.
func TestSlowPatterns(t *testing.T) {
	testsize.NeedFull(t)
	s := startServer(t, Config{})
	c, observer := s.connect(), s.connect()
	for _, expr := range []string{
		"repeat('a', 1000000) LIKE '%' || repeat('a', 50000) || '_b%'",
		"repeat('a', 1000000) ILIKE '%' || repeat('_a', 20000) || 'b%'",
		"repeat('a', 1000000) ~ (repeat('a?', 20000) || 'b')",
		"regexp_replace(repeat('a', 1000000), 'a*b|a', '', 'g')",
		"btrim(repeat('é', 500000), repeat('ü', 499999) || 'é')",
		"('[' || repeat('1,', 200000) || '2]')::jsonb @> ('[' || repeat('2,', 200000) || '2]')::jsonb",
	} {
		result := make(chan string, 1)
		go func() { result <- c.run("SELECT " + expr) }()
		for len(result) == 0 && observer.run("SELECT count(*) FROM pg_stat_activity WHERE state = 'active'") != "2" {
			continue
		}
		observer.run(fmt.Sprintf("SELECT pg_cancel_backend(%d)", c.PgConn().PID()))
		expect(t, result, "57014")
	}
}

func TestNewerProtocolIsOffered30(t *testing.T) {
	s := startServer(t, Config{})
	for _, minor := range []uint32{1, 2, 3, 9999} {
		socket, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", s.port))
		if err != nil {
			t.Fatal(err)
		}
		wire := pgproto3.NewFrontend(socket, socket)
		wire.Send(&pgproto3.StartupMessage{ProtocolVersion: 3<<16 | minor, Parameters: map[string]string{"user": "a"}})
		if err := wire.Flush(); err != nil {
			t.Fatal(err)
		}
		m, err := wire.Receive()
		if offer, is := m.(*pgproto3.NegotiateProtocolVersion); !is || offer.NewestMinorProtocol != 3<<16 {
			t.Errorf("3.%d: got %#v, %v", minor, m, err)
		}
		if m, err := wire.Receive(); m == nil || fmt.Sprintf("%T", m) != "*pgproto3.AuthenticationOk" {
			t.Errorf("3.%d: then got %#v, %v", minor, m, err)
		}
		socket.Close()
	}
}
