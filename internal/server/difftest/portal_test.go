//go:build unix

package difftest

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// exchange sends messages, and returns the first column of the rows and the SQLSTATEs that it gets. The
// last message is Sync, or a Flush after a Bind.
func exchange(t *testing.T, c *pgconn.PgConn, messages ...pgproto3.FrontendMessage) (got []string) {
	for _, m := range messages {
		c.Frontend().Send(m)
	}
	if err := c.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	_, flushes := messages[len(messages)-1].(*pgproto3.Flush)
	for {
		m, err := c.ReceiveMessage(context.Background())
		switch m := m.(type) {
		case nil:
			t.Fatal(err)
		case *pgproto3.DataRow:
			got = append(got, string(m.Values[0]))
		case *pgproto3.ErrorResponse:
			got = append(got, m.Code)
		case *pgproto3.ReadyForQuery:
			return got
		case *pgproto3.BindComplete:
			if flushes {
				return got
			}
		}
	}
}

func TestPortalHasSnapshotOfBind(t *testing.T) {
	check := func(t *testing.T, url string) {
		a, b := connect(t, url), connect(t, url)
		mustRun(t, b, "CREATE TABLE bound (v int); INSERT INTO bound VALUES (0); CREATE SEQUENCE drawn")
		for _, c := range []struct {
			begin, portal, query string
			end                  pgproto3.FrontendMessage
			want                 string
		}{
			{"BEGIN", "p", "SELECT v FROM bound", &pgproto3.Sync{}, "[0]"},
			{"BEGIN ISOLATION LEVEL REPEATABLE READ", "", "SELECT v FROM bound", &pgproto3.Sync{}, "[1]"},
			{"", "", "SELECT v FROM bound", &pgproto3.Flush{}, "[2]"},
			{"BEGIN", "p", "SELECT 1 / (v - 3) FROM bound", &pgproto3.Sync{}, "[22012]"},
			{"BEGIN", "p", "SELECT nextval('drawn')", &pgproto3.Sync{}, "[6]"},
			{"BEGIN", "p", "SELECT v FROM bound FOR UPDATE", &pgproto3.Sync{}, "[6]"},
		} {
			mustRun(t, a, c.begin)
			early := exchange(t, a, &pgproto3.Parse{Query: c.query}, &pgproto3.Bind{DestinationPortal: c.portal}, c.end)
			mustRun(t, b, "UPDATE bound SET v = v + 1; SELECT nextval('drawn')")
			got := exchange(t, a, &pgproto3.Execute{Portal: c.portal}, &pgproto3.Sync{})
			if early != nil || fmt.Sprint(got) != c.want {
				t.Errorf("%s; %s: Bind gives %v and Execute %v, want %s", c.begin, c.query, early, got, c.want)
			}
			mustRun(t, a, "ROLLBACK")
		}
	}
	t.Run("conclave", func(t *testing.T) { check(t, startConclave(t)) })
	t.Run("postgres", func(t *testing.T) { check(t, startPostgres(t)) })
}
