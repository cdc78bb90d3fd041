package pgwire

import (
	"net"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// The request arrives between two statements, because the server is blocked in sending the rows of the
// first until the client reads them.
func TestCancelBetweenStatements(t *testing.T) {
	const large = "SELECT repeat('x', 100000) FROM generate_series(1, 200)"
	for name, send := range map[string]func(*client) *pgconn.MultiResultReader{
		"query": func(c *client) *pgconn.MultiResultReader {
			return c.PgConn().Exec(c.ctx, charge+";"+large+";"+charge)
		},
		"pipeline": func(c *client) *pgconn.MultiResultReader {
			var batch pgconn.Batch
			for _, sql := range []string{charge, large, charge} {
				batch.ExecParams(sql, nil, nil, nil, nil)
			}
			return c.PgConn().ExecBatch(c.ctx, &batch)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := startServer(t, Config{}).connect()
			if err := c.PgConn().Conn().(*net.TCPConn).SetReadBuffer(1 << 20); err != nil {
				t.Fatal(err)
			}
			const total = "SELECT sum(balance) FROM accounts"
			before := c.run(total)
			results := send(c)
			results.NextResult()
			if err := c.PgConn().CancelRequest(c.ctx); err != nil {
				t.Fatal(err)
			}
			if err := results.Close(); err == nil || stateOf(err) != "57014" {
				t.Errorf("got %v, want 57014", err)
			}
			c.script(total + " => " + before)
		})
	}
}
