//go:build unix

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/pgtest"
)

// BenchmarkPgbenchBesidePostgres runs pgbench's own workloads at scale 1, with four clients.
func BenchmarkPgbenchBesidePostgres(b *testing.B) {
	postgres := pgtest.Start(b, nil)
	for _, flags := range []string{"-M simple", "-M prepared", "-S -M simple", "-S -M prepared"} {
		b.Run(flags, func(b *testing.B) {
			compareRates(b, postgres, "pgbench -i -q && pgbench -c 4 -T 2 "+flags, "")
		})
	}
}

// repeatQuery is a script that runs $TABLE, and then repeats the query on its standard input.
const repeatQuery = `psql -c "$TABLE" && psql -c 'VACUUM ANALYZE' && pgbench -n -T 1 -f -`

const indexedTable = `
	DROP TABLE IF EXISTS t;
	CREATE TABLE t (id int PRIMARY KEY, ts int, name text, state text);
	CREATE INDEX ON t (ts); CREATE INDEX ON t (name); CREATE INDEX ON t (state);
	INSERT INTO t SELECT g, g, 'name' || g * 7919 % 5000, 'new' FROM generate_series(1, 100000) g`

// BenchmarkQueriesBesidePostgres has one client of pgbench repeat a query.
func BenchmarkQueriesBesidePostgres(b *testing.B) {
	postgres := pgtest.Start(b, nil)
	b.Setenv("TABLE", indexedTable)
	for _, query := range []struct{ name, text string }{
		{"max", "SELECT max(id) FROM t"},
		{"or", "SELECT * FROM t WHERE id = 5 OR ts = 77"},
		{"limit", "SELECT * FROM t WHERE ts > 500 ORDER BY ts LIMIT 10"},
		{"page", "SELECT * FROM t ORDER BY ts LIMIT 1000"},
		{"queue", "SELECT * FROM t WHERE state IN ('new', 'retry') ORDER BY id LIMIT 1 FOR UPDATE"},
		{"count", "SELECT count(*) FROM t"},
		{"join", "SELECT count(*) FROM t a JOIN t b ON b.id = a.ts"},
		{"range", "SELECT sum(id) FROM t WHERE ts > 95000"},
		{"strings", "SELECT count(*) FROM t WHERE name >= 'name10' AND name < 'name12'"},
		{"groups", "SELECT name, count(*) FROM t GROUP BY name ORDER BY name LIMIT 10"},
	} {
		b.Run(query.name, func(b *testing.B) { compareRates(b, postgres, repeatQuery, query.text) })
	}
}

// migratedTable returns the statements that create a table of 2,000 rows as a migration does.
func migratedTable(numColumns int) string {
	columns := []string{"id int PRIMARY KEY", "owner int", "amount int", "name text"}
	kinds := []string{
		"int DEFAULT 12345", "text DEFAULT 'some text'", "boolean DEFAULT true",
		"varchar(20) DEFAULT 'word'", "numeric(8, 2) DEFAULT 12.5", "timestamptz DEFAULT now()",
	}
	for i := len(columns); i < numColumns; i++ {
		columns = append(columns, fmt.Sprintf("c%d %s", i, kinds[i%len(kinds)]))
	}
	return `BEGIN; DROP TABLE IF EXISTS t; CREATE TABLE t (` + strings.Join(columns, ", ") + `);
		CREATE INDEX ON t (owner); COMMIT;
		INSERT INTO t (id, owner, amount, name)
		SELECT g, g % 200, g % 1000, 'name' || g FROM generate_series(1, 2000) g`
}

// BenchmarkMigratedBesidePostgres has one client repeat the statements of a typical test suite.
func BenchmarkMigratedBesidePostgres(b *testing.B) {
	postgres := pgtest.Start(b, nil)
	const variables = "\\set id random(1, 2000)\n\\set owner random(0, 199)\n"
	for _, query := range []struct{ name, text string }{
		{"key", "SELECT * FROM t WHERE id = :id"},
		{"index", "SELECT * FROM t WHERE owner = :owner"},
		{"update", "UPDATE t SET amount = amount + 1 WHERE id = :id"},
		{"last", "SELECT * FROM t ORDER BY id DESC LIMIT 10"},
		{"count", "SELECT count(*) FROM t"},
		{"sum", "SELECT sum(amount) FROM t WHERE amount > 500"},
	} {
		for _, numColumns := range []int{4, 40} {
			for _, mode := range []string{"simple", "extended", "prepared"} {
				b.Run(fmt.Sprintf("%s/%d/%s", query.name, numColumns, mode), func(b *testing.B) {
					b.Setenv("TABLE", migratedTable(numColumns))
					compareRates(b, postgres, repeatQuery+" -M "+mode, variables+query.text+";\n")
				})
			}
		}
	}
}

// BenchmarkDjangoBesidePostgres migrates a Django application, and runs its tests. It reports the
// medians of conclave's seconds, and of PostgreSQL's seconds divided by those. CONCLAVE_TEST_PYTHON
// names a Python with Django, if that is not python3.
func BenchmarkDjangoBesidePostgres(b *testing.B) {
	postgres := pgtest.Start(b, nil)
	const script = `"${CONCLAVE_TEST_PYTHON:-python3}" -B ` +
		"internal/server/frameworks/testdata/python/django_suite.py"
	all := samples{}
	for b.Loop() {
		ours, theirs := runOnBoth(b, postgres, script, "")
		for _, phase := range []string{"migrations", "tests"} {
			all.add(phase+"-s", figureOf(b, ours, phase))
			all.add(phase+"-ratio", figureOf(b, theirs, phase)/figureOf(b, ours, phase))
		}
	}
	all.reportMedians(b)
}

// compareRates runs a shell script that ends with pgbench. It reports the medians of conclave's
// rate, and of that rate divided by PostgreSQL's.
func compareRates(b *testing.B, postgres pgtest.Server, script, stdin string) {
	all := samples{}
	for b.Loop() {
		ours, theirs := runOnBoth(b, postgres, script, stdin)
		all.add("tps", figureOf(b, ours, "tps"))
		all.add("ratio", figureOf(b, ours, "tps")/figureOf(b, theirs, "tps"))
	}
	all.reportMedians(b)
}

// runOnBoth runs a shell script against `conclave serve` and then against PostgreSQL, and returns
// its outputs.
func runOnBoth(b *testing.B, postgres pgtest.Server, script, stdin string) (ours, theirs string) {
	run := func(cmd *exec.Cmd) string {
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		if err != nil {
			b.Fatalf("%v: %v\n%s", cmd.Args, err, out)
		}
		return string(out)
	}
	onPostgres := exec.Command("sh", "-c", script)
	onPostgres.Env = append(os.Environ(), "PGHOST=127.0.0.1", fmt.Sprint("PGPORT=", postgres.Port),
		"PGUSER=test", "PGDATABASE=postgres")
	return run(exec.Command("conclave", "serve", "--", "sh", "-c", script)), run(onPostgres)
}

// figureOf returns the number in the line of an output that starts with "name = ".
func figureOf(b *testing.B, output, name string) (figure float64) {
	_, rest, _ := strings.Cut(output, "\n"+name+" = ")
	if _, err := fmt.Sscan(rest, &figure); err != nil {
		b.Fatalf("no %s in the output: %v\n%s", name, err, output)
	}
	return figure
}

// samples holds the figures of a benchmark's rounds, by their unit.
type samples map[string][]float64

func (s samples) add(unit string, figure float64) { s[unit] = append(s[unit], figure) }

func (s samples) reportMedians(b *testing.B) {
	// A zero hides the metric.
	b.ReportMetric(0, "ns/op")
	for unit := range s {
		b.ReportMetric(s.median(unit), unit)
	}
}

func (s samples) median(unit string) float64 {
	slices.Sort(s[unit])
	return s[unit][len(s[unit])/2]
}
