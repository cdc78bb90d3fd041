package connect

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/internal/server/pgwire"
	"conclave/repl"
	"conclave/repl/session"
	"conclave/repl/session/remote"
)

// patience bounds the waits of a test that fails.
const patience = time.Minute

// testServer is `conclave serve` on a free loopback port.
type testServer struct {
	t       *testing.T
	db      *database.DB
	address string
	// stop ends the server, and returns its report.
	stop func() string
}

// serverOptions configures a testServer. The zero value is the default.
type serverOptions struct {
	session  session.Config
	database database.Config
	wire     pgwire.Config
}

func startServer(t *testing.T, o serverOptions) *testServer {
	o.database.Language = console.New(o.session)
	o.database.Level = database.DefaultLevel
	db, err := database.Open(o.database)
	if err != nil {
		t.Fatal(err)
	}
	listener := listen(t)
	server := pgwire.New(db, o.wire)
	go server.Serve(listener)
	stop := sync.OnceValue(func() string {
		listener.Close()
		server.Close()
		report, _ := db.Close()
		return report
	})
	t.Cleanup(func() { stop() })
	return &testServer{t, db, listener.Addr().String(), stop}
}

func listen(t *testing.T) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener
}

func noEnv(string) (string, bool) { return "", false }

// sessions returns the names of the cluster's sessions.
func (s *testServer) sessions() string {
	cluster := console.Live(s.db)
	defer cluster.Unlock()
	return strings.Join(cluster.Lock().Names(), " ")
}

// eventually waits for a state that no message announces, such as the server's reaction to a disconnect.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ticker := time.NewTicker(2 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(patience); !holds(); <-ticker.C {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// sql opens a PostgreSQL connection. Its notices go to the channel.
func (s *testServer) sql(login string) (*pgconn.PgConn, <-chan string) {
	config, err := pgconn.ParseConfig("postgres://" + login + "@" + s.address + "/x?sslmode=disable&application_name=app")
	if err != nil {
		s.t.Fatal(err)
	}
	notices := make(chan string, 10)
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { notices <- n.Message }
	conn, err := pgconn.ConnectConfig(s.t.Context(), config)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close(context.Background()) })
	return conn, notices
}

// hintOf returns the advice in the error of a PostgreSQL client.
func hintOf(err error) string {
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		return failure.Hint
	}
	return ""
}

// terminal is a client that a test types at.
type terminal struct {
	*Conn
	t      *testing.T
	status remote.Status
	// hangUp is Close, but may be called again.
	hangUp func()
}

func (s *testServer) terminal(name string) *terminal { return s.terminalAt(s.address, name) }

func (s *testServer) terminalAt(target, name string) *terminal {
	s.t.Helper()
	conn, err := Dial(target, name, noEnv)
	if err != nil {
		s.t.Fatal(err)
	}
	x := &terminal{Conn: conn, t: s.t, hangUp: sync.OnceFunc(conn.Close)}
	s.t.Cleanup(x.hangUp)
	return x
}

// send sends a request, and returns all that is printed, on one line. It calls onWait, unless that is nil, when a
// statement says that it waits.
func (x *terminal) send(kind remote.Kind, line string, onWait func()) string {
	var printed []string
	loss := x.Exchange(&remote.Request{Kind: kind, Line: []byte(line), IsTyped: true}, func(r *remote.Reply) {
		x.status = r.Status
		printed = append(printed, strings.Fields(r.Text+" "+r.Note)...)
		if r.Text != "" && !r.EndsStatement && onWait != nil {
			onWait()
		}
	})
	if loss != nil {
		printed = append(printed, "(lost)")
	}
	return strings.Join(printed, " ")
}

func (x *terminal) run(line string) string { return x.send(remote.Run, line, nil) }

// expect runs a line, whose output must match a regular expression.
func (x *terminal) expect(line, pattern string) {
	x.t.Helper()
	checkMatch(x.t, line, x.run(line), pattern)
}

// block runs a line until it waits. Its output then arrives on the channel.
func (x *terminal) block(line string) <-chan string {
	x.t.Helper()
	waits, printed := make(chan struct{}, 10), make(chan string, 1)
	go func() { printed <- x.send(remote.Run, line, func() { waits <- struct{}{} }) }()
	select {
	case <-waits:
	case text := <-printed:
		x.t.Fatalf("%s did not wait: %s", line, text)
	}
	return printed
}

func checkMatch(t *testing.T, what, got, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(got) {
		t.Fatalf("%s:\n got %s\nwant %s", what, got, pattern)
	}
}

// pipe runs the program's prompt on piped input: locally if conn is nil. It returns both outputs and the exit code.
func pipe(t *testing.T, conn remote.Conn, input string, colour repl.Colour) (stdout, stderr string, code int) {
	return pipeWithOptions(t, conn, input, &repl.Options{Colour: colour, LookupEnv: noEnv})
}

// pipeWithOptions is pipe for any options, to which it adds the standard files.
func pipeWithOptions(t *testing.T, conn remote.Conn, input string, o *repl.Options) (stdout, stderr string, code int) {
	dir := t.TempDir()
	open := func(name, text string) *os.File {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Error(err)
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			t.Error(err)
		}
		return f
	}
	contents := func(f *os.File) string {
		defer f.Close()
		text, _ := io.ReadAll(io.NewSectionReader(f, 0, 1<<30))
		return string(text)
	}
	o.Stdin, o.Stdout, o.Stderr = open("in", input), open("out", ""), open("err", "")
	defer o.Stdin.Close()
	if conn != nil {
		o.Remote = conn
	}
	code = repl.Run(o)
	return contents(o.Stdout), contents(o.Stderr), code
}
