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
		{"lost_update", func(o *Options) { o.Replay, o.Only = schedule("A,B"), "" }, "--replay checks one", true},
		{"lost_update", func(o *Options) { o.Accept = ids }, "Accepted: " + ids[0], false},
		{"add 1 1", func(o *Options) { o.Ignore = []string{"accounts.balance"} }, "--ignore: accounts.balance", false},
		{"add 1 1", func(o *Options) { o.Invariants, o.InvariantsOnly = []string{"SELECT true"}, true },
			"only --invariant was checked", false},
		{"sql 'BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO log VALUES (1); COMMIT'", func(*Options) {},
			"the verdict needs --upstream", false},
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
