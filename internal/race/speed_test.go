//go:build unix

package race

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/race/report"
	"conclave/repl"
	"conclave/util/testutil/pgtest"
	"conclave/util/text/progress"
)

// counters is a correct web application. /N adds one to counter N under a lock, and to counter 0.
type counters struct {
	url  string
	idle chan *pgconn.PgConn
}

func (c *counters) run(statements ...string) (err error) {
	var conn *pgconn.PgConn
	select {
	case conn = <-c.idle:
	default:
		conn, err = pgconn.Connect(context.Background(), c.url)
	}
	for i := 0; i < len(statements) && err == nil; i++ {
		err = send(conn, statements[i])
	}
	if err == nil {
		c.idle <- conn
	} else if conn != nil {
		conn.Conn().Close()
	}
	return err
}

func (c *counters) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	where := " WHERE id = " + r.URL.Path[1:]
	if c.run("BEGIN", "SELECT n FROM counters"+where+" FOR UPDATE", "UPDATE counters SET n = n + 1"+where,
		"UPDATE counters SET n = n + 1 WHERE id = 0", "COMMIT") != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

// BenchmarkSuite reports the time of a suite of five commands, as a multiple of the time of two requests
// for each of its runs. It needs curl. CONCLAVE_TEST_POSTGRES adds PostgreSQL.
func BenchmarkSuite(b *testing.B) {
	for _, backend := range []string{"embedded", "upstream"} {
		b.Run(backend, func(b *testing.B) {
			var upstream *string
			if backend == "upstream" {
				url := pgtest.Start(b, nil).URL()
				upstream = &url
			}
			for b.Loop() {
				b.ReportMetric(measureSuite(b, upstream), "ratio")
			}
		})
	}
}

func measureSuite(b *testing.B, upstream *string) (ratio float64) {
	const requests = 100
	ctx, app := context.Background(), &counters{idle: make(chan *pgconn.PgConn, 8)}
	server := httptest.NewServer(app)
	defer server.Close()
	opts := &Options{Init: []string{filepath.Join(b.TempDir(), "schema.sql")}, App: "exec sleep 600", Ready: "true",
		Upstream: upstream, Names: strings.Split("12345", "")}
	opts.setDefaults()
	for _, name := range opts.Names {
		opts.Commands = append(opts.Commands, fmt.Sprintf("curl -fs %s/%s", server.URL, name))
	}
	check(b, os.WriteFile(opts.Init[0], []byte(`CREATE TABLE counters (id int PRIMARY KEY, n int);
		INSERT INTO counters SELECT i, 0 FROM generate_series(0, 5) i`), 0o600))

	start, result := time.Now(), new(report.Result)
	e, err := openEnvironment(ctx, opts, repl.Process(nil).Config(), progress.NewLogged(os.Stderr))
	check(b, err)
	defer e.close()
	check(b, e.prepare(ctx))
	app.url = e.shared.URL()
	check(b, runSuite(ctx, e, result))
	suite, runs := time.Since(start), 0
	for _, r := range result.Reports {
		runs += r.Runs
	}
	if result.First() != nil || result.Failures() != "" {
		b.Fatal(result.Text(80, nil), result.Failures())
	}

	start = time.Now()
	for range requests {
		check(b, e.runSetup(ctx, opts.Commands[0]))
	}
	return float64(suite) / float64(2*time.Duration(runs)*time.Since(start)/requests)
}
