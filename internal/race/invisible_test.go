//go:build unix

package race

import (
	"io"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/race/gate"
	"conclave/repl"
	"conclave/util/text/progress"
)

func extended(statements ...string) (messages []pgproto3.FrontendMessage) {
	for _, sql := range statements {
		messages = append(messages, &pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{})
	}
	return append(messages, &pgproto3.Sync{})
}

func simple(sql string) []pgproto3.FrontendMessage {
	return []pgproto3.FrontendMessage{&pgproto3.Query{String: sql}}
}

// A client gets the same messages from a gate that holds its statements as from an open one.
func TestStepsAreInvisibleWithPostgres(t *testing.T) {
	url := startPostgres(t)
	opts := &Options{Upstream: &url, Init: []string{"testdata/schema.sql", "testdata/routines.sql"}}
	e, err := openEnvironment(t.Context(), opts, repl.Process(nil).Config(), progress.New(os.Stderr))
	check(t, err)
	defer e.close()
	check(t, e.prepare(t.Context()))
	for _, insert := range []string{
		"INSERT INTO guests VALUES ('a') RETURNING who", "INSERT INTO guests VALUES ('a'), ('too many')",
		"INSERT INTO guests VALUES (NULL)",
	} {
		for i, messages := range [][]pgproto3.FrontendMessage{
			simple(insert), extended(insert), extended(insert, "SELECT 1"), extended("BEGIN", insert, "COMMIT"),
			simple("BEGIN;" + insert + "; COMMIT; DELETE FROM jobs"), simple("BEGIN; COMMIT;" + insert),
			slices.Concat(simple("BEGIN"), simple(insert), simple("COMMIT")),
			slices.Concat(extended("BEGIN"), extended(insert), extended("COMMIT")),
			simple("BEGIN;" + insert + "; COMMIT; SELEC 1"), slices.Concat(simple("BEGIN"), simple(insert+"; COMMIT; '")),
		} {
			messages = slices.Concat(messages, messages, simple("ROLLBACK"), simple("SELECT count(*) FROM guests, jobs"))
			want, _ := exchange(t, e, messages)
			e.gate.Begin(e.db.Catalog(), gate.HoldUnlessPlain)
			if got, _ := exchange(t, e, messages); got != want {
				t.Errorf("%s in form %d:\n got %s\nwant %s", insert, i, got, want)
			}
		}
	}
}

// The first command is held inside its transactions for longer than it allows itself to be idle.
func TestIdleTimeoutWithPostgres(t *testing.T) {
	url := startPostgres(t)
	for _, upstream := range []*string{nil, &url} {
		opts := races(`echo "SET idle_in_transaction_session_timeout = 500; UPDATE jobs SET worker = 'a';" | script`,
			"sleep 0.6; add 1 1")
		opts.Upstream, opts.Strict, opts.Replay = upstream, true, schedule("A1,B,A")
		if r := race(t, opts); r.Code != 0 || !r.Complete {
			t.Errorf("%+v", r)
		}
	}
}

// PostgreSQL closes the connection after Terminate, and a client may wait for that.
func TestTerminateEndsTheConnection(t *testing.T) {
	e := newEnvironment(t)
	conn, err := pgconn.Connect(t.Context(), e.endpoints[0].URL())
	check(t, err)
	defer conn.Conn().Close()
	conn.Frontend().Send(&pgproto3.Terminate{})
	check(t, conn.Frontend().Flush())
	check(t, conn.Conn().SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = io.ReadAll(conn.Conn())
	check(t, err)
}
