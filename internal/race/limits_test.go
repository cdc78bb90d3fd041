//go:build unix

package race

import (
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/internal/race/report"
)

// raceWithJUnit also returns the system-out of the only test case, on one line.
func raceWithJUnit(t *testing.T, opts Options) (r result, output string) {
	opts.JUnit = filepath.Join(t.TempDir(), "races.xml")
	r = race(t, opts)
	text, err := os.ReadFile(opts.JUnit)
	check(t, err)
	var junit struct {
		Output string `xml:"testsuite>testcase>system-out"`
	}
	check(t, xml.Unmarshal(text, &junit))
	return r, strings.Join(strings.Fields(junit.Output), " ")
}

func TestUncopiedSettingsWithPostgres(t *testing.T) {
	url := startPostgres(t)
	check(t, exec.Command("psql", url, "-Xc", `CREATE DATABASE "d'2"`, "-c", `CREATE ROLE app LOGIN CREATEDB;
		ALTER DATABASE "d'2" SET default_transaction_isolation = serializable;
		ALTER ROLE app IN DATABASE "d'2" SET lock_timeout = '1h'; ALTER ROLE app SET work_mem = '8MB'`).Run())
	const setTimeout = `sql "ALTER DATABASE $(sql 'SELECT current_database()') SET lock_timeout = '1h'"`
	for _, c := range []struct {
		database string
		setup    []string
		want     string
	}{
		{"d'2", nil, "lacks the settings default_transaction_isolation and lock_timeout of database d'2"},
		{"d'2", programs(setTimeout), "lacks the setting default_transaction_isolation of"},
		{"postgres", nil, ""},
		{"missing", nil, ""},
	} {
		upstream := regexp.MustCompile(`test@([^/]*)/\w*`).ReplaceAllString(url, "app@$1/"+c.database)
		opts := races("lost_update")
		opts.Upstream = &upstream
		opts.Setup = c.setup
		r, output := raceWithJUnit(t, opts)
		for _, text := range []string{fmt.Sprint(r.Warnings), output} {
			if r.Code != 1 || !strings.Contains(text, c.want) || (c.want == "" && strings.Contains(text, "lacks")) {
				t.Errorf("%s: want %q in %q of %+v", c.database, c.want, text, r)
			}
		}
	}
}

func TestQualifiedPassWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	ids := race(t, races("lost_update")).ids()
	for _, c := range []struct {
		program string
		change  func(*Options)
		want    string
		// isWarning means that JSON has no other key for the fact.
		isWarning bool
	}{
		{"add 1 1", func(*Options) {}, "", false},
		{"lost_update", func(o *Options) { o.Preemptions = new(int) }, "more than 0 preemptions", true},
		{"lock_row", func(o *Options) { o.Replay = schedule("A,B") }, "The search for races that followed it", false},
		{"lost_update", func(o *Options) { o.Accept = ids }, "Accepted: " + ids[0], false},
		{"add 1 1", func(o *Options) { o.Ignore = []string{"accounts.balance"} }, "--ignore: accounts.balance", false},
		{"add 1 1", func(o *Options) { o.Invariants, o.InvariantsOnly = []string{"SELECT true"}, true },
			"only --invariant was checked", false},
		{"sql 'BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO log VALUES (1); COMMIT'", func(*Options) {},
			"Those anomalies were not checked", false},
	} {
		opts := races(c.program)
		c.change(&opts)
		r, output := raceWithJUnit(t, opts)
		if r.Code != 0 || !strings.Contains(output, c.want) {
			t.Errorf("want a pass with %q in %q of %+v", c.want, output, r)
		}
		if c.isWarning && !strings.Contains(fmt.Sprint(r.Warnings), c.want) {
			t.Errorf("want the warning %q in %+v", c.want, r)
		}
		if c.want == "" && (output != "" || r.Warnings != nil) {
			t.Errorf("a complete verdict has %q and %v", output, r.Warnings)
		}
	}
}

func TestIncompleteSearchWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	const (
		brokenReader = "total; exit 2"
		brokenWriter = "sql 'UPDATE accounts SET balance = balance WHERE id = 1'; exit 2"
	)
	for _, c := range []struct {
		calls  []string
		policy report.Policy
		code   int
	}{
		{[]string{"add 1 1", brokenReader}, report.Policy{}, 2},
		{[]string{brokenWriter}, report.Policy{}, 2},
		{[]string{brokenWriter}, report.Policy{AllowsIncomplete: true}, 0},
		{[]string{brokenWriter}, report.Policy{AllowsIncomplete: true, FailOn: []string{"incomplete"}}, 1},
	} {
		opts := races(c.calls...)
		opts.Policy = c.policy
		r := race(t, opts)
		if r.Code != c.code || r.Complete || strings.Count(fmt.Sprint(r.Notes), "so it is not tested") != 1 {
			t.Errorf("%q with %+v: want exit code %d and one untested command, got %+v", c.calls, c.policy, c.code, r)
		}
	}

	// The second command fails on purpose, but only before the first.
	r := race(t, races("add 1 1", `test "$(sql 'SELECT balance FROM accounts WHERE id = 1')" = 101`))
	if r.Code != 0 || !r.Complete {
		t.Errorf("a command that works in one order: %+v", r)
	}
	opts := races("lost_update", brokenReader)
	opts.Commands = append(opts.Commands, opts.Commands[0])
	opts.AllowsIncomplete = true
	opts.Preemptions = &one
	if r := race(t, opts); r.Code != 1 || r.Complete {
		t.Errorf("--allow-incomplete must not excuse a finding: %+v", r)
	}
}

func TestAdviceForACommandThatAlwaysFailsWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	r := race(t, Options{Commands: programs("add 1 5; exit 2"), Only: "faults"})
	if r.Code != 1 || len(r.Findings) != 1 || !strings.Contains(r.Findings[0].Fix, "make it exit with 0") {
		t.Errorf("got %+v", r)
	}
}

func TestExpectedFailureWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	const refused, alsoBroken = "total; exit 2", "total; exit 3"
	for _, c := range []struct {
		calls    []string
		expected string
		code     int
	}{
		{[]string{"add 1 1", refused}, "B", 0},
		{[]string{"add 1 1", refused}, programs(refused)[0], 0},
		{[]string{"add 1 1", refused}, "A", 2},
		{[]string{refused}, "A", 0},
		{[]string{refused, "total"}, "A", 2},
		{[]string{"add 1 1", refused, alsoBroken}, "B", 2},
		{[]string{"lost_update"}, "A", 1},
	} {
		opts := quickly(races(c.calls...))
		opts.ExpectFailure = []string{c.expected}
		if r := race(t, opts); r.Code != c.code || (c.code == 2 && !strings.Contains(fmt.Sprint(r), "--expect-failure")) {
			t.Errorf("%+v: got %+v", c, r)
		}
	}

	suite := filepath.Join(t.TempDir(), "race.toml")
	check(t, os.WriteFile(suite, []byte(`expect-failure = ["overdraw"]
only = "races"
[commands]
pay = "psql -Xc 'UPDATE accounts SET balance = balance - 1'"
overdraw = "psql -Xc 'SELECT 1 FROM accounts'; exit 1"
`), 0o600))
	for _, names := range [][]string{nil, {"pay"}, {"overdraw"}} {
		if r := race(t, Options{Suite: suite, Commands: names}); r.Code != 0 || !r.Complete {
			t.Errorf("%q of the suite: got %+v", names, r)
		}
	}
	for _, opts := range []Options{{Suite: suite}, races(refused)} {
		opts.ExpectFailure = []string{"overdrew"}
		if err := opts.Prepare(); !strings.Contains(fmt.Sprint(err), "overdrew") {
			t.Errorf("an unknown command: %v", err)
		}
	}
}

func TestMixedLevelsWithPostgres(t *testing.T) {
	url := startPostgres(t)
	// attempt retries a transaction after any error.
	attempt := func(level string, statements ...string) string {
		return "until psql -XqAt -v ON_ERROR_STOP=1 -c 'BEGIN ISOLATION LEVEL " + level + "' -c '" +
			strings.Join(statements, "' -c '") + "' -c COMMIT >/dev/null; do :; done"
	}
	const (
		// withdraw is for write skew: it empties an account only if the other is not empty.
		withdraw = "UPDATE accounts SET balance = 0 WHERE id = %d AND (SELECT min(balance) FROM accounts) > 0"
		deposit  = "UPDATE accounts SET balance = balance + 1 WHERE id = %d"
	)
	on := fmt.Sprintf
	locking := attempt("READ COMMITTED", "SELECT 1 FROM accounts ORDER BY id FOR UPDATE", on(withdraw, 2))
	for _, c := range []struct {
		name               string
		a, b               string
		embedded, upstream int
	}{
		{"one level", attempt("SERIALIZABLE", on(withdraw, 1)), attempt("SERIALIZABLE", on(withdraw, 2)), 0, 0},
		{"other rows", attempt("SERIALIZABLE", on(deposit, 1)), attempt("READ COMMITTED", on(deposit, 2)), 0, 0},
		{"one row", attempt("SERIALIZABLE", on(deposit, 1)), attempt("READ COMMITTED", on(deposit, 1)), 0, 0},
		{"a reader", attempt("SERIALIZABLE", on(withdraw, 1)), attempt("READ COMMITTED", "TABLE accounts"), 0, 0},
		{"a harmless conflict", attempt("SERIALIZABLE", on(withdraw, 1)), attempt("REPEATABLE READ", on(deposit, 2)), 2, 0},
		{"write skew", attempt("SERIALIZABLE", "SELECT 1 FROM accounts", on(withdraw, 1)), locking, 2, 1},
		{"write skew in autocommit",
			"PGOPTIONS='-c default_transaction_isolation=serializable' psql -Xqc '" + on(withdraw, 1) + "' || true", locking, 2, 1},
	} {
		opts := Options{Commands: []string{c.a, c.b}, Only: "races", Preemptions: &one}
		r := race(t, opts)
		if r.Code != c.embedded || strings.Contains(fmt.Sprint(r.Notes), "different isolation") != (r.Code == 2) {
			t.Errorf("%s: got %+v", c.name, r)
		}
		opts.Upstream = &url
		if r := race(t, opts); r.Code != c.upstream {
			t.Errorf("%s, upstream: got %+v", c.name, r)
		}
	}
}

func TestSwallowedCommitWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	const (
		pay = `if sql 'UPDATE accounts SET balance = balance - 30 WHERE id = 1' >/dev/null; then n=1; else n=0; fi
			balance=$(sql 'SELECT balance FROM accounts WHERE id = 1'); `
		logsFirst = `sql 'INSERT INTO log VALUES (1)' >/dev/null || exit 1; `
	)
	for program, want := range map[string]string{
		pay + `echo "paid, balance $balance"`:                    "[fault]",
		pay + `echo "{\"ok\": true, \"balance\": $balance}"`:     "[fault]",
		pay + `echo "paid $n, balance $balance"`:                 "[]",
		pay + `echo "charged $((n * 30)), balance $balance"`:     "[]",
		pay + `echo "errors: $((1 - n)), balance $balance"`:      "[]",
		pay + `echo "$((500 - n * 300)) $balance"`:               "[]",
		pay + `[ $n = 1 ] && echo paid; echo "balance $balance"`: "[]",
		pay + `echo "balance $balance"; [ $n = 1 ]`:              "[]",
		logsFirst + pay + `echo "paid, balance $balance"`:        "[partial]",
	} {
		r := race(t, Options{Commands: programs(program), Only: "faults"})
		if got := fmt.Sprint(r.kinds()); got != want {
			t.Errorf("%s: got %s, want %s", program, got, want)
		}
	}
}
