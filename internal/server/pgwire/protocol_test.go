package pgwire

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/util/testutil/fuzzseed"
)

func TestPgx(t *testing.T) {
	c := startServer(t, Config{}).connect()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c.script("CREATE TABLE t (id bigserial, s text, n numeric(6,2), at timestamptz) => CREATE TABLE")
	at := time.Date(2024, 2, 29, 1, 2, 3, 4000, time.UTC)
	copied, err := c.CopyFrom(c.ctx, pgx.Identifier{"t"}, []string{"s", "n", "at"},
		pgx.CopyFromRows([][]any{{"a", 1.5, at}, {nil, nil, nil}}))
	check(err)
	const query = "SELECT s, n, at FROM t WHERE id = ANY($1) LIMIT $2"
	var s, n string
	var gotAt time.Time
	check(c.QueryRow(c.ctx, query, []int{1, 9}, 1).Scan(&s, &n, &gotAt))
	if copied != 2 || s != "a" || n != "1.50" || !gotAt.Equal(at) {
		t.Errorf("copied %d rows, and read %s, %s, %v", copied, s, n, gotAt)
	}

	var batch pgx.Batch // a pipeline is one transaction
	batch.Queue("INSERT INTO accounts VALUES ($1, 0)", 2)
	batch.Queue("INSERT INTO accounts VALUES ($1, 0)", 1)
	if err := c.SendBatch(c.ctx, &batch).Close(); stateOf(err) != "23505" {
		t.Errorf("the batch returned %v", err)
	}
	var out bytes.Buffer
	_, err = c.PgConn().CopyTo(c.ctx, &out, "COPY accounts TO STDOUT (FORMAT csv, HEADER)")
	if check(err); out.String() != "id,balance\n1,100\n42,100\n" {
		t.Errorf("COPY wrote %q", out.String())
	}

	const star = "SELECT * FROM accounts WHERE id = $1"
	_, err = c.Exec(c.ctx, star, 1)
	check(err)
	c.script("ALTER TABLE accounts ADD note text => ALTER TABLE")
	if _, err = c.Exec(c.ctx, star, 1); stateOf(err) != "0A000" {
		t.Errorf("after a change of its columns, the prepared statement returned %v", err)
	}
}

// exchange sends messages, and returns the types of the replies up to ReadyForQuery.
func (c *client) exchange(messages ...pgproto3.FrontendMessage) string {
	frontend := c.PgConn().Frontend()
	for _, m := range messages {
		frontend.Send(m)
	}
	replies, err := "", frontend.Flush()
	for err == nil && !strings.HasSuffix(replies, "Z") {
		var m pgproto3.BackendMessage
		if m, err = frontend.Receive(); err == nil {
			encoded, _ := m.Encode(nil)
			replies += string(encoded[:1])
		}
	}
	return replies
}

func TestPortals(t *testing.T) {
	c := startServer(t, Config{}).connect()
	fetch, sync := &pgproto3.Execute{Portal: "p", MaxRows: 2}, &pgproto3.Sync{}
	c.script("BEGIN => BEGIN")
	got := []string{
		c.exchange(&pgproto3.Parse{}, &pgproto3.Bind{}, &pgproto3.Execute{}, sync),
		c.exchange(&pgproto3.Parse{Query: "SELECT generate_series(1, 3)"},
			&pgproto3.Bind{DestinationPortal: "p"}, fetch, sync),
		c.exchange(fetch, sync),
		c.exchange(&pgproto3.Parse{Query: "DELETE FROM accounts"}, &pgproto3.Bind{},
			&pgproto3.Execute{MaxRows: 1}, sync),
		c.exchange(&pgproto3.Query{String: "COMMIT"}),
		c.exchange(fetch, &pgproto3.Parse{}, sync),
	}
	if want := "[12IZ 12DDsZ DCZ 12CZ CZ EZ]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
	c.script("SELECT count(*) FROM accounts => 0")
}

func TestPasswords(t *testing.T) {
	s := startServer(t, Config{Password: "sesame", AdminPassword: "teacher"})
	for _, user := range []string{"bob", "bob:wrong", "bob:teacher", "admin:sesame"} {
		if _, err := pgx.Connect(t.Context(), s.url(user)); stateOf(err) != "28P01" {
			t.Errorf("%s: got %v", user, err)
		}
	}
	student, admin := s.connectAs("bob:sesame"), s.connectAs("admin:teacher")
	for _, sql := range []string{"FAULT conflict", "FAULT CLEAR", "CONCLAVE RESET", "KILL n2",
		"RECOVER n2", "CONCLAVE SET latency 0s", "ADVANCE 1s", "AUTO ON", "PUT a 1", "AFTER 1h HEAL",
		"ADD NODE", "REBALANCE", "PLACE ORACLE ON n4", "REMOVE NODE n3"} {
		student.script(sql + " => 42501")
		admin.script(sql + "; SELECT 1 => 1")
	}
	student.script("NODES; FAULTS; CHECK; WAL n1; DELETE FROM accounts; WHY => ~is open")
}

// A connection must end with TLS's closing alert. Without it, libpq reports that a cancel request
// has failed.
func TestTLS(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	s := startServer(t, Config{Password: "sesame", TLS: &tls.Config{Certificates: []tls.Certificate{
		{Certificate: [][]byte{certificate}, PrivateKey: private},
	}}})
	url := strings.Replace(s.url("bob:sesame"), "sslmode=disable", "sslmode=require", 1)
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	c := &client{conn, t, t.Context()}
	c.script("SELECT count(*) FROM accounts => 2")
	// After a slow write, pgx reads in the background, and would take the alert.
	if err := c.PgConn().SyncConn(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.PgConn().Frontend().Send(&pgproto3.Terminate{})
	_ = c.PgConn().Frontend().Flush()
	// crypto/tls does not report a missing alert, so look for its record on the socket below.
	if alert, _ := io.ReadAll(c.PgConn().Conn().(*tls.Conn).NetConn()); len(alert) == 0 {
		t.Error("the server closed the socket without an alert")
	}
}

func TestBadClientsDoNotStallOthers(t *testing.T) {
	s := startServer(t, Config{})
	for range maxLoggingIn + 1 {
		silent, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", s.port))
		if err != nil {
			t.Fatal(err)
		}
		defer silent.Close()
	}
	notReading := s.connect().PgConn().Frontend()
	notReading.Send(&pgproto3.Query{String: "SELECT repeat('x', 9999) FROM generate_series(1, 999)"})
	if err := notReading.Flush(); err != nil {
		t.Fatal(err)
	}
	for _, garbage := range []string{"Q\x7f\xff\xff\xff", "?\x00\x00\x00\x04", "B\x00\x00\x00\x05x"} {
		socket := s.connect().PgConn().Conn()
		_, _ = io.WriteString(socket, garbage)
		if reply, _ := io.ReadAll(socket); !bytes.Contains(reply, []byte("FATAL\x00C08P01")) {
			t.Errorf("%q: got %q", garbage, reply)
		}
	}
	s.connect().script("DELETE FROM accounts => DELETE 2")
}

func TestConnectionLimit(t *testing.T) {
	s := startServer(t, Config{})
	for range maxConnections {
		s.connect()
	}
	if _, err := pgx.Connect(t.Context(), s.url("bob")); stateOf(err) != "53300" {
		t.Errorf("got %v", err)
	}
}

// FuzzMessages feeds arbitrary bytes to a connection after its startup. The connection must end
// without an internal error.
func FuzzMessages(tf *testing.F) {
	f := fuzzseed.New(tf)
	encode := func(messages ...pgproto3.FrontendMessage) (b []byte) {
		for _, m := range messages {
			b, _ = m.Encode(b)
		}
		return b
	}
	query := func(sql string) pgproto3.FrontendMessage { return &pgproto3.Query{String: sql} }
	f.Add(encode(query("BEGIN; SET LOCAL a.b TO 1; SAVEPOINT s; SHOW ALL; ROLLBACK TO s; NODES"),
		query("PREPARE p (int) AS SELECT $1; EXECUTE p (1); DECLARE c CURSOR FOR TABLE pg_class")))
	f.Add(encode(query("COPY accounts (id, balance) FROM STDIN (FORMAT csv)"),
		&pgproto3.CopyData{Data: []byte("2,\"3\"\n")}, &pgproto3.CopyDone{}))
	f.Add(encode(
		&pgproto3.Parse{Query: "SELECT $1, $2", ParameterOIDs: []uint32{1700, 1007}},
		&pgproto3.Bind{ParameterFormatCodes: []int16{1}, ResultFormatCodes: []int16{1},
			Parameters: [][]byte{{0, 1, 0, 0, 0, 0, 0, 2, 0, 7}, make([]byte, 12)}},
		&pgproto3.Describe{ObjectType: 'P'}, &pgproto3.Execute{MaxRows: 1}, &pgproto3.Sync{}))
	hello := encode(&pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30,
		Parameters: map[string]string{"user": "u", "statement_timeout": "100"}})
	f.Fuzz(func(t *testing.T, input []byte) {
		db := openDB(t)
		defer db.Close()
		socket := &recordedSocket{in: io.MultiReader(bytes.NewReader(hello), bytes.NewReader(input))}
		newConnection(New(db, Config{}), socket).serve()
		if bytes.Contains(socket.out.Bytes(), []byte("\x00CXX000\x00Minternal error")) {
			t.Fatalf("%q", socket.out.Bytes())
		}
	})
}

// recordedSocket reads fixed input and keeps the output.
type recordedSocket struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (s *recordedSocket) Read(p []byte) (int, error)     { return s.in.Read(p) }
func (s *recordedSocket) Write(p []byte) (int, error)    { return s.out.Write(p) }
func (*recordedSocket) SetDeadline(time.Time) error      { return nil }
func (*recordedSocket) SetReadDeadline(time.Time) error  { return nil }
func (*recordedSocket) SetWriteDeadline(time.Time) error { return nil }

// runTool runs one of PostgreSQL's programs against the server, or skips the test.
func (s *testServer) runTool(input, name string, args ...string) string {
	s.t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		s.t.Skipf("%s is not installed", name)
	}
	cmd := exec.Command(name, append(args, s.url("bob"))...)
	cmd.Stdin, cmd.Env = strings.NewReader(input), []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}

func TestPsql(t *testing.T) {
	out := startServer(t, Config{}).runTool(`
CREATE TABLE t (id serial PRIMARY KEY, a int REFERENCES accounts, s varchar(9) UNIQUE CHECK (s > ''));
\copy t (a, s) FROM stdin CSV
42,"x,y"
\.
\copy t TO stdout
\dt
\d t
\d accounts
\d t_pkey
\d t_id_seq
\d+ t
\dt+
\df
\du
\l
`, "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", "-")
	out = strings.Join(strings.Fields(out), " ")
	for _, want := range []string{
		"1 42 x,y", "public | accounts | table", "not null | nextval('t_id_seq'::regclass)",
		"s | character varying(9)", `"t_pkey" PRIMARY KEY, btree (id)`,
		`"t_s_key" UNIQUE CONSTRAINT, btree (s)`, `"t_s_check" CHECK (`,
		`"t_a_fkey" FOREIGN KEY (a) REFERENCES accounts(id)`, `Referenced by: TABLE "t"`,
		`primary key, btree, for table "public.t"`, "Owned by: public.t.id",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}

// TestPgbench loads 100,000 rows, so it runs only if CONCLAVE_TEST_PGBENCH is set.
func TestPgbench(t *testing.T) {
	if os.Getenv("CONCLAVE_TEST_PGBENCH") == "" {
		t.Skip("CONCLAVE_TEST_PGBENCH is not set")
	}
	s := startServer(t, Config{})
	s.runTool("", "pgbench", "-i", "-q")
	for _, mode := range []string{"simple", "extended", "prepared"} {
		if out := s.runTool("", "pgbench", "-n", "-c4", "-t50", "-M", mode); !strings.Contains(out,
			"200/200") {
			t.Errorf("%s:\n%s", mode, out)
		}
	}
	s.connect().script(`
		SELECT (SELECT sum(abalance) FROM pgbench_accounts) = sum(delta), count(*) FROM pgbench_history => t|600
		SELECT (SELECT sum(bbalance) FROM pgbench_branches) = sum(tbalance) FROM pgbench_tellers => t
		CHECK => ~no anomaly`)
}
