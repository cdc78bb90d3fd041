package pgwire

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"

	"conclave/engine"
	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
	"conclave/repl/session/traffic"
	"conclave/sql/exec"
	"conclave/sql/sqlerr"
)

// These tests run on the fake clock of package synctest, so they take no time, and can compare
// durations exactly.

// fakeClockServer is a server whose clients connect through pipes.
type fakeClockServer struct {
	*Server
	t     *testing.T
	shown []string // what the sessions have been given for a dashboard
}

func withFakeClock(t *testing.T, test func(*testing.T, *fakeClockServer)) {
	withFakeClockOn(t, session.Config{}, test)
}

func withFakeClockOn(t *testing.T, config session.Config, test func(*testing.T, *fakeClockServer)) {
	synctest.Test(t, func(t *testing.T) {
		s := &fakeClockServer{t: t}
		db, err := database.Open(database.Config{
			Language: observedLanguage{console.New(config), s},
			Init:     func(db *database.DB) error { return RunScript(db, "init.sql", accounts) },
		})
		if err != nil {
			t.Fatal(err)
		}
		s.Server = New(db, Config{})
		defer db.Close()
		defer func() { s.Close() }() // the test may replace the server
		test(t, s)
	})
}

func (s *fakeClockServer) pipe() net.Conn {
	near, far := net.Pipe()
	s.t.Cleanup(func() { near.Close() })
	s.Handle(far)
	return near
}

func (s *fakeClockServer) connect() *client {
	config, _ := pgx.ParseConfig("postgres://alice@127.0.0.1/test?sslmode=disable")
	dialed := false
	config.DialFunc = func(context.Context, string, string) (net.Conn, error) {
		if dialed { // pgx sends a cancel request when a connection breaks
			return nil, net.ErrClosed
		}
		dialed = true
		return s.pipe(), nil
	}
	conn, err := pgx.ConnectConfig(context.Background(), config)
	if err != nil {
		s.t.Fatal(err)
	}
	_ = conn.PgConn().Conn().SetDeadline(time.Now().Add(10 * time.Minute))
	return &client{conn, s.t, context.Background()}
}

// takes runs a script, which must last from want to want plus a tenth.
func (c *client) takes(want time.Duration, script string) {
	c.t.Helper()
	start := time.Now()
	c.script(script)
	if got := time.Since(start); got < want || got > want+want/10 {
		c.t.Errorf("%s took %v, want %v", script, got, want)
	}
}

// background starts a query, and returns when it has ended or waits.
func (c *client) background(sql string) <-chan string {
	result := make(chan string, 1)
	go func() { result <- c.run(sql) }()
	synctest.Wait()
	return result
}

type observedLanguage struct {
	database.Language
	s *fakeClockServer
}

type observedConsole struct {
	database.Console
	s *fakeClockServer
}

type observedSession struct {
	database.Session
	s *fakeClockServer
}

func (l observedLanguage) Start() (database.Console, error) {
	c, err := l.Language.Start()
	return observedConsole{c, l.s}, err
}

func (c observedConsole) NewSession(application string) database.Session {
	return observedSession{c.Console.NewSession(application), c.s}
}

func (o observedSession) ShowAnswer(statement string, _ *exec.Answer, err *sqlerr.Error, _ bool) {
	o.s.shown = append(o.s.shown, fmt.Sprint(strings.Fields(statement)[0], " ", err == nil))
}

func (o observedSession) ShowEnd(commit *engine.CommitInfo, _ *sqlerr.Error) {
	o.s.shown = append(o.s.shown, map[bool]string{true: "commit", false: "rollback"}[commit != nil])
}

func (o observedSession) SetWaiting(statement string, ticket *engine.Ticket) {
	o.s.shown = append(o.s.shown, map[bool]string{true: "waits", false: "resumes"}[ticket != nil])
	o.Session.SetWaiting(statement, ticket)
}

func TestDurationsOfTimeouts(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		holder, c := s.connect(), s.connect()
		holder.script("BEGIN; " + charge + " => UPDATE 1")
		const limits = "SET LOCAL lock_timeout = %d; SET LOCAL statement_timeout = %d; " + charge
		c.takes(time.Second, fmt.Sprintf(limits, 1000, 2000)+" => 55P03")
		c.takes(time.Second, fmt.Sprintf(limits, 2000, 1000)+" => 57014")
		c.takes(3*time.Second, "SET LOCAL lock_timeout = 1; "+
			"SELECT pg_sleep(1), pg_sleep(-1), pg_sleep(2), 1 => |||1")
		c.takes(0, "SELECT pg_sleep(1), 1 / (id - 42) FROM accounts => 22012\nSELECT 1 => 1")

		// The limit starts again with each statement, also of the extended protocol.
		c.takes(4*time.Second,
			"SET statement_timeout = '3s'; SELECT pg_sleep(2); SELECT pg_sleep(2), 1 => |1")
		c.wantReplies("1 2 D[] C[SELECT 1] Z[I]",
			parseUnnamed("SELECT pg_sleep(2)"), bindUnnamed, runUnnamed, syncMessage)
		c.takes(3*time.Second, "SELECT pg_sleep(1e30) => 57014")

		// Only an idle block has a limit. A client that has logged in has none.
		c.script("SET idle_in_transaction_session_timeout = '1s' => SET")
		time.Sleep(2 * loginTimeout)
		c.script("BEGIN; SELECT pg_sleep(2), 1 => |1\nCOMMIT => COMMIT")
		time.Sleep(2 * time.Second)
		c.script("BEGIN => BEGIN")
		c.wantReplies("FATAL[25P03] EOF")

		start := time.Now()
		if _, err := s.pipe().Read(make([]byte, 1)); err == nil ||
			time.Since(start) != loginTimeout {
			t.Errorf("a silent client was dropped after %v: %v", time.Since(start), err)
		}
	})
}

// The messages that arrive while a statement waits run after it, and a disconnect ends the wait.
func TestInputDuringWait(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c, other := s.connect(), s.connect()
		c.wantReplies("", "SELECT pg_sleep(1) AS a")
		c.wantReplies("", "")
		c.wantReplies("T[a:2278:0] D[] C[SELECT 1] Z[I] I Z[I] I Z[I]", "")
		c.script("BEGIN; " + charge + " => UPDATE 1")
		c.wantReplies("", "SELECT pg_sleep(100)")
		c.PgConn().Conn().Close()
		other.script("SET LOCAL lock_timeout = '1s'; " + charge + " => UPDATE 1")
	})
}

func TestVirtualTimeFollowsWallClock(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c, holder := s.connect(), s.connect()
		now := func() time.Duration {
			defer s.db.UnlockForDashboard()
			return time.Duration(s.db.LockForDashboard().Cluster().Now())
		}
		advances := func(want time.Duration, during func()) {
			t.Helper()
			before := now()
			if during(); now()-before != want {
				t.Errorf("virtual time has advanced by %v, want %v", now()-before, want)
			}
		}
		advances(3*time.Millisecond, func() {
			for range 6 {
				time.Sleep(time.Millisecond / 2)
				now()
			}
		})
		c.script("AUTO OFF => ~ok")
		advances(0, func() { time.Sleep(time.Second) })
		advances(0, func() { c.script("AUTO ON => ~ok") })

		c.script("BREAK onephase.logged => ~ok")
		paused := holder.background(charge)
		advances(0, func() { time.Sleep(time.Second) })
		c.script("BREAK CLEAR; RUN => ~ok")
		expect(t, paused, "UPDATE 1")

		// Timers fire although no statement arrives.
		holder.script("BEGIN; " + charge + " => UPDATE 1")
		c.script("CONCLAVE SET lock-timeout 1s => ~ok")
		for range 2 {
			c.takes(time.Second, charge+" => 55P03")
		}
		holder.script("ROLLBACK => ROLLBACK")

		// The client waits for a simulated latency, and that time passes only once.
		c.script("ALTER TABLE accounts SPLIT AT VALUES (2); CONCLAVE SET latency 10ms => ~ok")
		start, virtualStart := time.Now(), now()
		c.script("UPDATE accounts SET balance = 0 => UPDATE 2")
		if wall, virtual := time.Since(start), now()-virtualStart; wall == 0 || wall != virtual {
			t.Errorf("the statement took %v, and %v in virtual time", wall, virtual)
		}
	})
}

// A node that a crash fault has taken down returns by itself. FAULTS waits for that if an outcome
// depends on it.
func TestCrashedNodeReturns(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c := s.connect()
		for range 12 {
			c.run("FAULT crash ONCE; " + charge)
			wantParts(t, c.run("FAULTS"), "|crash|", "!|unknown|")
			time.Sleep(time.Second)
			wantParts(t, c.run("NODES"), "!down")
			time.Sleep(11 * time.Second)
		}
		for range 4 { // a paused cluster does not recover, so FAULTS answers at once
			c.run("FAULT crash ONCE; " + charge)
			c.takes(0, "AUTO OFF; FAULTS => ~|crash|\nAUTO ON; NODES => ~down")
			time.Sleep(12 * time.Second)
		}
		c.script("CONCLAVE SET one-phase off => ~ok") // the commit misses the chosen crash point
		for range 6 {
			c.run("FAULT crash ONCE; " + charge)
			c.script("NODES => ~down")
			time.Sleep(12 * time.Second)
		}
		c.run("FAULT crash ONCE; " + charge)
		c.script("CONCLAVE RESET; " + charge + " => UPDATE 1")
	})
}

func TestRemoveNodeGivesUp(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		holder, admin := s.connect(), s.connect()
		holder.script("BEGIN; " + charge + " => UPDATE 1")
		admin.takes(5*time.Second, "REMOVE NODE n1 => 55006")
		admin.takes(time.Second, "SET LOCAL statement_timeout = '1s'; REMOVE NODE n1 => 55006")
		admin.takes(0, "REMOVE NODE n9 => ~")
		for _, stop := range []string{"SELECT pg_cancel_backend(2)", "CONCLAVE RESET"} {
			start, result := time.Now(), admin.background("REMOVE NODE n1")
			holder.run(stop)
			if expect(t, result, "55006"); time.Since(start) > time.Second {
				t.Errorf("%s has not ended the wait", stop)
			}
		}
	})
}

func TestWhatTheDashboardGets(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		a, b := s.connect(), s.connect()
		report := func() *traffic.Report {
			s.db.LockForDashboard()
			defer s.db.UnlockForDashboard()
			return s.db.Traffic()
		}
		a.script(charge + " => UPDATE 1\nSELECT 1 / (id - 1) FROM accounts => 22012") // not shown
		report()
		a.script("BEGIN; " + charge + " => UPDATE 1")
		result := b.background(charge)
		time.Sleep(100 * time.Millisecond)
		a.script("ROLLBACK => ROLLBACK")
		expect(t, result, "UPDATE 1")
		a.script("BEGIN; PREPARE TRANSACTION 'g' => ~PREPARE\nSELECT 1 / 0 => 22012")
		const want = "[UPDATE true waits rollback resumes UPDATE true commit SELECT false rollback]"
		if got := fmt.Sprint(s.shown); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		time.Sleep(time.Second)
		const latency = 100 * time.Millisecond
		r := report()
		if r.Last() != (traffic.Second{Commits: 1, Aborts: 2, Median: latency, Tail: latency}) ||
			len(r.HotKeys) != 1 || r.HotKeys[0].Writes != 2 || r.HotKeys[0].Waits != 1 {
			t.Errorf("%+v", r)
		}
		a.script("KILL n2 => ~")
		report()
		time.Sleep(time.Second)
		if r := report(); !r.Last().HadNodeDown {
			t.Errorf("%+v", r)
		}
	})
}

// A commit is answered when its sync ends, not at the next tick.
func TestSyncWakesCommit(t *testing.T) {
	withFakeClockOn(t, session.Config{Dir: t.TempDir()}, func(t *testing.T, s *fakeClockServer) {
		s.connect().takes(0, charge+" => UPDATE 1")
	})
}

// A statement that waits for no other transaction can be interrupted only with its transaction.
func TestTimeoutInPausedCluster(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c, teacher := s.connect(), s.connect()
		c.script("BEGIN; DELETE FROM accounts WHERE id = 42; SAVEPOINT s => SAVEPOINT")
		teacher.script("AUTO OFF => ~ok")
		result := c.background("SET LOCAL statement_timeout = '1s'; " + charge)
		time.Sleep(2 * time.Second)
		teacher.script("AUTO ON => ~ok")
		expect(t, result, "57014")
		c.script("ROLLBACK TO s => 57014")
		teacher.script("SELECT balance FROM accounts FOR UPDATE NOWAIT => 100,100")
	})
}

func TestCloseTellsEachClient(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		holder, waiter, sleeper := s.connect(), s.connect(), s.connect()
		holder.script("BEGIN; " + charge + " => UPDATE 1")
		sleeping := sleeper.background("SELECT pg_sleep(100)")
		other := s.connect()
		other.script("BEGIN; DELETE FROM accounts WHERE id = 42 => DELETE 1")
		other.script("PREPARE TRANSACTION 'g' => ~PREPARE")
		waiting := waiter.background("DELETE FROM accounts WHERE id = 42")
		go s.Close()
		expect(t, sleeping, "57P01")
		expect(t, waiting, "57P01")
		holder.wantReplies("FATAL[57P01] EOF")
		s.Server = New(s.db, Config{})
		other.wantReplies("FATAL[57P01] EOF")
		s.connect().script(`ROLLBACK PREPARED 'g' => ROLLBACK PREPARED
			SELECT balance FROM accounts FOR UPDATE NOWAIT => 100,100`)
	})
}
