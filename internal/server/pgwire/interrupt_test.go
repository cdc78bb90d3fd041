package pgwire

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// The server is blocked in sending the rows of these statements until the client reads them.
const (
	largeSelect = "SELECT repeat('x', 100000) FROM generate_series(1, 200)"
	largeCopy   = "COPY (" + largeSelect + ") TO STDOUT"
)

const totalBalance = "SELECT sum(balance) FROM accounts"

// senders has the ways to send several statements that share an implicit transaction.
var senders = map[string]func(c *client, statements ...string) *pgconn.MultiResultReader{
	"query": func(c *client, statements ...string) *pgconn.MultiResultReader {
		return c.PgConn().Exec(c.ctx, strings.Join(statements, ";"))
	},
	"pipeline": func(c *client, statements ...string) *pgconn.MultiResultReader {
		var batch pgconn.Batch
		for _, sql := range statements {
			batch.ExecParams(sql, nil, nil, nil, nil)
		}
		return c.PgConn().ExecBatch(c.ctx, &batch)
	},
}

// cancelDuringResults sends a cancel request once the results have begun, and returns how they end.
func (c *client) cancelDuringResults(results *pgconn.MultiResultReader) error {
	results.NextResult()
	if err := c.PgConn().CancelRequest(c.ctx); err != nil {
		c.t.Fatal(err)
	}
	return results.Close()
}

func connectWithSmallBuffer(t *testing.T) *client {
	c := startServer(t, Config{}).connect()
	if err := c.PgConn().Conn().(*net.TCPConn).SetReadBuffer(1 << 20); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCancelDuringRows(t *testing.T) {
	for name, send := range senders {
		for _, large := range []string{largeSelect, largeCopy} {
			t.Run(name+" "+large[:4], func(t *testing.T) {
				c := connectWithSmallBuffer(t)
				before := c.run(totalBalance)
				if err := c.cancelDuringResults(send(c, charge, large)); stateOf(err) != "57014" {
					t.Errorf("got %v, want 57014", err)
				}
				c.script(totalBalance + " => " + before)
			})
		}
	}
}

// One of conclave's statements has committed before its rows are sent, so a cancel request during
// them reaches only the next statement.
func TestCancelBetweenStatements(t *testing.T) {
	const largeScan = "SCAN PREFIX large"
	for name, send := range senders {
		t.Run(name, func(t *testing.T) {
			c := connectWithSmallBuffer(t)
			c.script("CREATE TABLE large (id int PRIMARY KEY, pad text) => CREATE TABLE")
			c.script("INSERT INTO large SELECT g, repeat('x', 100000) FROM generate_series(1, 200) g => INSERT 0 200")
			if err := c.cancelDuringResults(send(c, largeScan)); err != nil {
				t.Errorf("a statement that has ended fails with %v", err)
			}
			before := c.run(totalBalance)
			if err := c.cancelDuringResults(send(c, charge, largeScan, charge)); stateOf(err) != "57014" {
				t.Errorf("got %v, want 57014", err)
			}
			c.script(totalBalance + " => " + before)
		})
	}
}

func TestStatementTimeoutDuringRows(t *testing.T) {
	withFakeClock(t, func(t *testing.T, s *fakeClockServer) {
		c := s.connect()
		before := c.run(totalBalance)
		c.script("SET statement_timeout = '1s' => SET")
		for name, send := range senders {
			for _, large := range []string{largeSelect, largeCopy} {
				results := send(c, charge, large)
				results.NextResult()
				<-time.After(2 * time.Second) // of the fake clock
				if err := results.Close(); stateOf(err) != "57014" {
					t.Errorf("%s of %s: got %v, want 57014", name, large, err)
				}
				c.script(totalBalance + " => " + before)
			}
		}
	})
}
