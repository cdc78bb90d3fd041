//go:build unix

package race

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
	"conclave/repl"
	"conclave/util/testutil/pgtest"
	"conclave/util/testutil/testsize"
	"conclave/util/text/progress"
	"conclave/util/text/shellword"
)

// result is what a run of the command has printed.
type result struct {
	Code     int
	Stderr   string
	Complete bool
	Runs     int
	Findings []struct {
		Kind, Schedule, ID, Fix, Replay string
		Run                             int
		Accepted                        bool
	}
	Notes, Ignored []string
	Warnings       []struct{ Code, Message string }
	Commands       []struct {
		Name, Stdout string
		Tables       []string
	}
	Cases []struct{ Search, Name, Verdict, Reason string }
}

func (r result) kinds() (kinds []string) {
	for _, f := range r.Findings {
		kinds = append(kinds, f.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func (r result) ids() (ids []string) {
	for _, f := range r.Findings {
		ids = append(ids, f.ID)
	}
	return ids
}

// race runs the command with --json, on testdata/schema.sql.
func race(t *testing.T, opts Options) (r result) {
	opts.JSON = true
	code, stdout, stderr := runCommand(t, opts)
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		t.Fatalf("%v:\n%s%s", err, stdout, stderr)
	}
	r.Code, r.Stderr = code, stderr
	return r
}

// runCommand returns the exit code and the output.
func runCommand(t *testing.T, opts Options) (code int, out, errors string) {
	opts.Init, opts.TimeLimit = append([]string{"testdata/schema.sql"}, opts.Init...), time.Hour
	if err := opts.Prepare(); err != nil {
		t.Fatal(err)
	}
	o, dir := repl.Process(nil), t.TempDir()
	if !strings.Contains(fmt.Sprint(opts.Commands), "SCRATCH=") { // see withVariables
		t.Setenv("SCRATCH", dir)
	}
	o.Stdout, _ = os.Create(filepath.Join(dir, "stdout"))
	o.Stderr, _ = os.Create(filepath.Join(dir, "stderr"))
	defer o.Stdout.Close()
	defer o.Stderr.Close()
	code = Run(o, opts)
	stdout, _ := os.ReadFile(o.Stdout.Name())
	stderr, _ := os.ReadFile(o.Stderr.Name())
	return code, string(stdout), string(stderr)
}

// programs returns the commands that run functions of testdata/programs.sh.
func programs(calls ...string) (commands []string) {
	for _, call := range calls {
		commands = append(commands, ". testdata/programs.sh; "+call)
	}
	return commands
}

func schedule(text string) *search.Schedule {
	s, _ := search.Parse(text)
	return &s
}

var one, two = 1, 2

func races(calls ...string) Options { return Options{Commands: programs(calls...), Only: "races"} }

func quickly(opts Options) Options {
	opts.Preemptions = &one
	return opts
}

// with adds a file of testdata to the initial state.
func with(file string, opts Options) Options {
	opts.Init = []string{"testdata/" + file + ".sql"}
	return opts
}

// withVariables makes the programs set variables, and SCRATCH, which a parallel test cannot set for them.
func withVariables(t *testing.T, opts Options, variables string) Options {
	prefix := fmt.Sprintf("export SCRATCH=%s %s; ", shellword.Quote(t.TempDir()), variables)
	opts.Commands = slices.Clone(opts.Commands)
	for i := range opts.Commands {
		opts.Commands[i] = prefix + opts.Commands[i]
	}
	if opts.App != "" {
		opts.App = prefix + opts.App
	}
	return opts
}

// startPostgres starts a server, and returns its URL.
func startPostgres(t *testing.T) string {
	url := pgtest.Start(t, nil).URL()
	bypassPsqlWrapper(t)
	return url
}

// bypassPsqlWrapper avoids Debian's wrapper of psql, which takes longer to start than psql does.
func bypassPsqlWrapper(t *testing.T) {
	folders, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(folders, os.Getenv("PATH")), ":"))
}

// TestVerdictsWithPostgres needs psql, also on the embedded cluster.
func TestVerdictsWithPostgres(t *testing.T) {
	url := startPostgres(t)
	t.Cleanup(func() { checkNoScratchDatabase(t, url) })
	for _, c := range verdicts {
		if c.isRespelled() && !testsize.IsExhaustive() {
			continue
		}
		backends := map[string]*string{"embedded": nil, "upstream": &url}
		if c.needsUpstream {
			delete(backends, "embedded")
		} else if c.opts.Replay == nil && !testsize.IsExhaustive() {
			delete(backends, "upstream")
		}
		for backend, upstream := range backends {
			t.Run(c.name+"/"+backend, func(t *testing.T) {
				t.Parallel() // the confirmation of a finding waits for a second
				opts := withVariables(t, c.opts, "")
				opts.Upstream = upstream
				opts.Strict = true
				r := race(t, opts)
				if strings.Join(r.kinds(), " ") != c.kinds || r.Code != min(len(c.kinds), 1) || !r.Complete {
					t.Errorf("want the kinds %q and a complete search, got %+v", c.kinds, r)
				}
				t.Logf("%d runs, %v", r.Runs, r.ids())
				const serialRuns = 4 // at most, for these commands
				if c.kinds == "race" && c.opts.Preemptions == nil && len(r.Findings) > 0 && r.Findings[0].Run > serialRuns+5 {
					t.Errorf("the race is found only in run %d", r.Findings[0].Run)
				}
			})
		}
	}
}

func checkNoScratchDatabase(t *testing.T, url string) {
	out, err := exec.Command("psql", url, "-XAtc", "SELECT datname FROM pg_database").CombinedOutput()
	if err != nil || strings.Contains(string(out), "conclave") {
		t.Errorf("a scratch database is left (%v):\n%s", err, out)
	}
}

func TestNoVerdictWithPostgres(t *testing.T) {
	url := startPostgres(t)
	for message, opts := range map[string]Options{
		"statements differ":           {Commands: programs("more_each_time")},
		"differ between two runs":     {Commands: programs("every_other_time"), Only: "faults"},
		"fails even in a serial run":  {Commands: programs("sql 'SELECT * FROM missing'; true")},
		"one column of type boolean":  {Commands: programs("add 1 1"), Invariants: []string{"SELECT 1"}},
		"did you mean accounts.id":    {Commands: programs("add 1 1"), Ignore: []string{"acounts.id"}},
		"altered or dropped a table":  {Commands: programs("sql 'ALTER TABLE log ADD IF NOT EXISTS n int'")},
		"answers: 403 (exit code 22)": {Commands: programs("total >/dev/null; echo 403; exit 22")},
		"no command writes":           {Commands: programs("sql 'BEGIN; DELETE FROM log; ROLLBACK; SELECT md5(entry) FROM log'")},
		"pg_dump --no-owner":          {Commands: programs("sql 'DELETE FROM missing'")},
		"It runs:\n  SELECT max(balance) FROM accounts": {
			Commands: programs("add 1 1"), App: programs("poll 'SELECT max(balance) FROM accounts'")[0], Ready: "true",
		},
		"cannot restore the initial rows of totals": {
			Commands: programs("refresh_total"), Init: []string{"testdata/views.sql"}, Setup: programs("add 1 1"),
		},
		"--setup failed with exit co": {Commands: programs("add 1 1"), Setup: programs("sql 'SELECT 1/0'")},
	} {
		opts.Upstream = &url
		if r := race(t, opts); r.Code != 2 || r.Complete || !strings.Contains(r.Stderr, message) {
			t.Errorf("want exit code 2 and %q, got %+v", message, r)
		}
	}

	r := race(t, Options{Commands: programs("with_directory_lock"), Upstream: &url, Only: "races"})
	if r.Code != 2 || r.Complete || !strings.Contains(fmt.Sprint(r.Notes), "while another is held") {
		t.Errorf("want a note about a lock outside the database, got %+v", r)
	}
	r = race(t, Options{Commands: programs("in_procedure"), Upstream: &url, Only: "faults",
		FailOn: []string{"incomplete"}})
	if r.Code != 1 || r.Complete || !strings.Contains(fmt.Sprint(r.Notes), `could not be injected`) {
		t.Errorf("want a note about the faults that are skipped, got %+v", r)
	}
	r = race(t, Options{Commands: programs("add 1 1; kill -INT $PPID; sleep 60"), Upstream: &url})
	if r.Code != exitInterrupted || r.Complete {
		t.Errorf("after Ctrl-C: %+v", r)
	}
	checkNoScratchDatabase(t, url)
}

// Row security applies only to a user who is no superuser.
func TestRowSecurityWithPostgres(t *testing.T) {
	url := startPostgres(t)
	check(t, exec.Command("psql", url, "-Xc", "CREATE ROLE app LOGIN CREATEDB").Run())
	url = strings.Replace(url, "test@", "app@", 1)
	for program, kinds := range map[string]string{"lost_update >/dev/null": "race", "lock_row": ""} {
		opts := with("tenants", races("PGOPTIONS='-c app.account=1'; export PGOPTIONS; "+program))
		opts.Upstream, opts.Invariants = &url, []string{"SELECT count(*) = 2 FROM accounts"}
		if r := race(t, opts); strings.Join(r.kinds(), " ") != kinds || !r.Complete {
			t.Errorf("%s: %+v", program, r)
		}
	}
}

// PostgreSQL normalizes a password with SASLprep, which turns º into o. Conclave's own connections
// must do so too.
func TestNonASCIIPasswordWithPostgres(t *testing.T) {
	const rules = "host all test all trust\nhost all app all scram-sha-256\n"
	url := pgtest.Start(t, map[string]string{"pg_hba.conf": rules}).URL()
	bypassPsqlWrapper(t)
	check(t, exec.Command("psql", url, "-Xc", `SET password_encryption = 'scram-sha-256';
		CREATE ROLE app LOGIN CREATEDB PASSWORD U&'clave1\00BA'`).Run())
	url = strings.Replace(url, "test@", "app:clave1º@", 1)
	opts := races("lock_row")
	opts.Upstream = &url
	if r := race(t, opts); len(r.kinds()) > 0 || !r.Complete {
		t.Errorf("%+v", r)
	}
}

// Each run of reorganize prints a checksum of the rows. If one were not restored, that would vary.
func TestLargeTablesWithPostgres(t *testing.T) {
	url := startPostgres(t)
	for _, more := range []string{
		"", "TRUNCATE events;",
		"UPDATE teams SET name = 'blue' WHERE name = 'red'; INSERT INTO teams (name) VALUES ('red');",
	} {
		for _, upstream := range []*string{nil, &url} {
			r := race(t, Options{Commands: programs(`reorganize "` + more + `"`), Only: "faults",
				Init: []string{"testdata/large.sql"}, Upstream: upstream})
			hasPassed := r.Code == 0 && r.Complete
			outputVaries := slices.Contains(r.Ignored, "parts of stdout")
			if !hasPassed || outputVaries || fmt.Sprint(r.Commands[0].Tables) != "[badges events members teams]" {
				t.Errorf("%s: %+v", more, r)
			}
		}
	}
}

func TestAcceptWithPostgres(t *testing.T) {
	startPostgres(t)
	// Both writes are allowed to fail, and they change the same column.
	opts := Options{Only: "faults", Commands: programs(
		`add 1 5; sql 'UPDATE accounts SET balance = 0 WHERE id > 1'; echo ok`)}
	first := race(t, opts)
	if len(first.Findings) != 2 || first.Findings[0].ID == first.Findings[1].ID {
		t.Fatalf("want two findings, got %+v", first)
	}
	opts.Accept = []string{first.Findings[0].ID, "race-00000000"}
	r := race(t, opts)
	listsFailingFirst := len(r.Findings) == 2 && r.Findings[0].ID == first.Findings[1].ID && !r.Findings[0].Accepted
	notesUnknownID := len(r.Notes) == 1 && strings.Contains(r.Notes[0], "race-00000000")
	if r.Code != 1 || !listsFailingFirst || !notesUnknownID {
		t.Errorf("with one of two accepted: %+v", r)
	}
	opts.Accept[1] = first.Findings[1].ID
	if r := race(t, opts); r.Code != 0 || len(r.Notes) > 0 {
		t.Errorf("with both accepted: %+v", r)
	}
	for failOn, code := range map[string]int{"conflict": 1, "error": 0, "incomplete": 0} {
		opts := Options{Commands: programs("optimistic"), Only: "races", FailOn: []string{failOn}}
		if r := race(t, opts); r.Code != code {
			t.Errorf("--fail-on %s: %+v", failOn, r)
		}
	}
}

func TestSecondBugBesideAnAcceptedOneWithPostgres(t *testing.T) {
	startPostgres(t)
	t.Setenv("LOSES", "views")
	opts := races("count_fields")
	opts.Accept = []string{race(t, opts).Findings[0].ID}
	opts.Commands = programs(" count_fields")
	for loses, code := range map[string]int{"views": 0, "views credits": 1} {
		t.Setenv("LOSES", loses)
		if r := race(t, opts); r.Code != code {
			t.Errorf("%s: %+v", loses, r)
		}
	}
	t.Setenv("LOSES", "1")
	opts = races("count_rows")
	opts.Accept = race(t, opts).ids()
	for loses, code := range map[string]int{"1": 0, "2": 1, "1 2": 1} {
		t.Setenv("LOSES", loses)
		if r := race(t, opts); r.Code != code {
			t.Errorf("the rows %s: %+v", loses, r)
		}
	}
	// The accepted race and the overwrite are in the same run.
	opts = races(`echo 'SELECT balance, version FROM accounts WHERE id = 1 \gset
		UPDATE accounts SET balance = :balance + 1, version = :version + '$$' WHERE id = 1' | script`)
	opts.Accept, opts.Strict = []string{race(t, opts).Findings[0].ID}, true
	if r := race(t, opts); r.Code != 1 || fmt.Sprint(r.kinds()) != "[overwrite race]" {
		t.Errorf("%+v", r)
	}
}

// The application ends after a fault. The login of --ready must outlast its restart.
func TestRestartWithPostgres(t *testing.T) {
	url := startPostgres(t)
	for _, upstream := range []*string{nil, &url} {
		r := race(t, Options{
			Commands: programs("as_user || crash_app"), App: programs("app")[0], Ready: programs("log_in")[0],
			Only: "faults", Init: []string{"testdata/large.sql"}, Upstream: upstream,
		})
		if r.Code != 0 || !r.Complete || !strings.Contains(fmt.Sprint(r.Notes), "was restarted") {
			t.Errorf("%+v", r)
		}
	}
}

// A write that has waited loses no update if it has read only another row.
func TestReadOfAnotherRowWithPostgres(t *testing.T) {
	url := startPostgres(t)
	opts := races(`sql "UPDATE accounts SET balance = (SELECT balance FROM accounts WHERE id = 2) + $$ WHERE id = 1"`)
	opts.Upstream, opts.Strict = &url, true
	if r := race(t, opts); r.Code != 0 {
		t.Errorf("%+v", r)
	}
}

func TestReportWithPostgres(t *testing.T) {
	startPostgres(t)
	const lockAccount = "SELECT id FROM accounts WHERE id = 1 FOR UPDATE;"
	const manyColumns = "1 AS a, 2 AS b, 3 AS c, 4 AS d, 5 AS e, 6 AS f, 7 AS g"
	for _, c := range []struct{ program, has, lacks string }{
		{"renew", "Add FOR UPDATE to the SELECT", "in the transaction that"},
		{"lost_update", "in the transaction that updates it", "Add FOR UPDATE"},
		{"like", "take it from RETURNING", "FOR UPDATE"},
		{"sql 'INSERT INTO log VALUES (1)'; sql 'SELECT count(*) FROM log'", "answer (warning)", "RETURNING"},
		{"add 1 $$", "except for the values below", "Fix:"}, {"deposit", "add --invariant", "rows are right"},
		{"max_id", "Fix: Run each command as one SERIALIZABLE transaction", "FOR UPDATE"},
		{"number_in_one_statement", "in one transaction, and begin it with a common lock", "LOCK TABLE"},
		{"take_job_if_any", "Read the row with SELECT ... FOR UPDATE", "Add FOR UPDATE"},
		{"order_once", "first lock the row of accounts", "--upstream"},
		{"order_once '" + lockAccount + "'", "No findings", "--upstream"},
		{"order_once 'SELECT id FROM accounts WHERE id = 1 FOR SHARE;'", "SERIALIZABLE", "first lock"},
		{"order_once '" + repeatableRead + "'", "SERIALIZABLE", "first lock"},
		{"order_once '" + repeatableRead + lockAccount + "'", "does not renew the snapshot", "first lock"},
		{"order_once 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE;'", "Those anomalies were not checked", "check, then"},
		{`[ "$(sql 'SELECT count(*) FROM mutex')" = 1 ] || sql "INSERT INTO mutex VALUES ('$$')"`,
			"check, then insert", "FOR UPDATE"},
		{"edit 1 '" + manyColumns + `, length(session) AS "Profile_session"' "session = repeat('x', :Profile_session + 1)"`,
			"(Profile_session = 5, …)", "(1, 2, 3"},
	} {
		_, out, _ := runCommand(t, Options{Commands: programs(c.program), Only: "races"})
		if text := strings.Join(strings.Fields(out), " "); !strings.Contains(text, c.has) ||
			strings.Contains(strings.Split(text, "Replay:")[0], c.lacks) {
			t.Errorf("want %q and no %q in\n%s", c.has, c.lacks, out)
		}
	}
	path := writeSuite(t, `only = "races"
[commands]
balance = "RUN set_and_show balance"
version = "RUN set_and_show version"
save = "RUN save_whole"
delete = "RUN sql 'DELETE FROM jobs WHERE id = 1'"`)
	const causes = `1. race: deleted row inserted again: jobs; save + delete
2. race: stale answer; balance
3. race: stale answer; balance + version (+1)
`
	if _, out, _ := runCommand(t, Options{Suite: path}); !strings.HasPrefix(out, causes) {
		t.Errorf("want the causes first:\n%s", out)
	}
	// The second command has the same warning as the first.
	_, out, _ := runCommand(t, Options{Commands: programs("add 1 5 && add 2 5", "add 1 7 && add 2 7"), Only: "faults"})
	if strings.Count(out, "partial (warning)") != 1 || !strings.Contains(out, "No findings") ||
		!strings.Contains(out, "2 warnings: 2 partial failures.") || !strings.Contains(out, "changes  accounts") {
		t.Errorf("want one warning in full, and what the commands do:\n%s", out)
	}
}

func TestLinearReportWithPostgres(t *testing.T) {
	startPostgres(t)
	t.Setenv("CONCLAVE_ACCESSIBLE", "1")
	_, out, _ := runCommand(t, races("lost_update"))
	if !strings.Contains(out, "\n1. A") || !strings.Contains(out, " gives ") || strings.ContainsAny(out, "─│") {
		t.Errorf("want the timeline as sentences:\n%s", out)
	}
}

func TestNoVerdict(t *testing.T) {
	testsize.NeedShell(t)
	for message, opts := range map[string]Options{
		"sent no SQL":                   {Commands: []string{"true"}},
		"exit code 3\n  no such table":  {Commands: []string{"true"}, Setup: []string{"echo no such table; exit 3"}},
		"--app has ended with exit cod": {Commands: []string{"true"}, App: "exit 1", Ready: "false"},
		"missing.sql":                   {Commands: []string{"true"}, Init: []string{"missing.sql"}},
	} {
		if r := race(t, opts); r.Code != 2 || r.Complete || !strings.Contains(r.Stderr, message) {
			t.Errorf("want exit code 2 and %q, got %+v", message, r)
		}
	}
}

func TestTimeoutEndsChildren(t *testing.T) {
	testsize.NeedShell(t)
	// The child holds the FIFO open, so reading it returns only once that has ended.
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := os.OpenFile(fifo, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	r := race(t, Options{Commands: []string{"sleep 600 >" + shellword.Quote(fifo) + " & wait"}, Timeout: 200 * time.Millisecond})
	if r.Code != 2 || !strings.Contains(r.Stderr, "timed out") {
		t.Errorf("want a timeout, got %+v", r)
	}
	_ = reader.SetDeadline(time.Now().Add(time.Minute))
	if _, err := reader.Read(make([]byte, 1)); os.IsTimeout(err) {
		t.Error("the child is still running")
	}
}

func TestReplayCommandHasNoPassword(t *testing.T) {
	for given, want := range map[string]string{
		"postgres://ann:secret@db/shop?sslmode=disable": "postgres://ann@db/shop?sslmode=disable",
		"postgresql://db/shop?password=secret&user=ann": "postgresql://db/shop?user=ann",
		`host=db password='se\'c ret'`:                  "host=db",
	} {
		if got := withoutPassword(given); got != want {
			t.Errorf("%s: got %s", given, got)
		}
	}
}

// BenchmarkReset measures what follows each run: reading the changed rows, and restoring the initial
// state. There are ten tables, and one row of three of them is changed. CONCLAVE_TEST_POSTGRES adds
// PostgreSQL.
func BenchmarkReset(b *testing.B) {
	for _, backend := range []string{"embedded", "upstream"} {
		for _, rows := range []int{20, 200_000} {
			b.Run(fmt.Sprint(backend, "/", rows), func(b *testing.B) {
				opts := &Options{Init: []string{filepath.Join(b.TempDir(), "schema.sql")}}
				if backend == "upstream" {
					url := pgtest.Start(b, nil).URL()
					opts.Upstream = &url
				}
				benchmarkReset(b, opts, rows)
			})
		}
	}
}

// benchmarkReset gives the first table the given number of rows, and the others twenty.
func benchmarkReset(b *testing.B, opts *Options, rows int) {
	var schema strings.Builder
	for i := range 10 {
		fmt.Fprintf(&schema, `CREATE TABLE t%d (id serial PRIMARY KEY, name text UNIQUE, n int);
			INSERT INTO t%[1]d (name, n) SELECT 'row ' || i, i FROM generate_series(1, %d) i;`, i, rows)
		rows = 20
	}
	check := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	check(os.WriteFile(opts.Init[0], []byte(schema.String()), 0o600))
	ctx := context.Background()
	e, err := openEnvironment(ctx, opts, repl.Process(nil).Config(), progress.NewLogged(os.Stderr))
	check(err)
	defer e.close()
	check(e.prepare(ctx))
	client, err := pgconn.Connect(ctx, e.shared.URL())
	check(err)
	runner := &runner{environment: e, comparer: outcome.NewComparer(e.db.Initial, []int{0})}
	for b.Loop() {
		b.StopTimer()
		for i := range 3 {
			check(client.Exec(ctx, "UPDATE t"+strconv.Itoa(i)+" SET n = 0 WHERE id = 1").Close())
		}
		b.StartTimer()
		r := new(run)
		check(runner.collect(ctx, r))
		if len(runner.comparer.CompareRows(r.outcome.Changes, nil)) != 3 {
			b.Fatal("the changes are not seen, or were not undone")
		}
	}
}

func TestLevelInInitFileWithPostgres(t *testing.T) {
	url := startPostgres(t)
	for text, upstream := range map[string]*string{
		"SET default_transaction_isolation = serializable": &url,
		"CONCLAVE SET mode locking":                        nil,
	} {
		opts := races("add 1 1")
		opts.Init = []string{filepath.Join(t.TempDir(), "level.sql")}
		opts.Upstream = upstream
		opts.Strict = true
		check(t, os.WriteFile(opts.Init[0], []byte(text), 0o600))
		if r := race(t, opts); r.Code != 0 || len(r.Warnings) != 1 || r.Warnings[0].Code != "NO_EFFECT" {
			t.Errorf("%s: %+v", text, r)
		}
	}
}

// The first file of every test creates tables in the default database.
func TestConnectToSecondDatabaseIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shop.sql")
	if err := os.WriteFile(file, []byte("\\c shop\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := race(t, Options{Init: []string{file}, Commands: programs("add 1 5"), Only: "races"})
	const want = `shop.sql:1: race works in one database, and "shop" would be a second one. Leave out`
	if r.Code != 2 || r.Runs != 0 || !strings.Contains(r.Stderr, want) {
		t.Errorf("got %+v", r)
	}
}
