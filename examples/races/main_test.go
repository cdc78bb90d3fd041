//go:build unix

package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/internal/race"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/testutil/pgtest"
	"conclave/util/testutil/testport"
	"conclave/util/testutil/testsize"
)

// TestMain makes the test binary stand in for the example and for curl, under their names.
func TestMain(m *testing.M) {
	switch filepath.Base(os.Args[0]) {
	case "races":
		main()
	case "request":
		request(os.Args[1], os.Args[2])
	default:
		os.Exit(m.Run())
	}
}

func request(method, url string) {
	req, _ := http.NewRequest(method, url, nil)
	response, err := http.DefaultClient.Do(req)
	if err != nil {
		log.Fatal(err)
	}
	_, _ = io.Copy(os.Stdout, response.Body)
}

// example is a command line, in which FIXED and SHOP stand for the flag and the server's address.
type example struct {
	name, only string
	args       []string
	code       int
	report     []string // parts of the report
}

var examples = []example{
	{"lost update", "races", []string{"./races FIXED withdraw 60"}, 1,
		[]string{"race: lost update", "serial    insufficient funds", "FOR UPDATE", "--replay A1,B,A"}},
	{"check then insert", "races", []string{"./races FIXED signup ann@example.com"}, 1,
		[]string{"race: check, then insert", "unique index", "users.id", "users.created_at"}},
	{"write skew", "races", []string{"./races FIXED leave alice", "./races FIXED leave bob"}, 1,
		[]string{"race: write skew", "doctors (name = bob)", "SERIALIZABLE"}},
	{"oversold", "races", []string{
		"--app", "./races FIXED shop SHOP", "--ready", "./request GET http://SHOP/up",
		"./request POST http://SHOP/orders?item=7",
	}, 1, []string{"race: lost update", "this run  stock = -1", "orders.receipt"}},
	{"deadlock", "races", []string{"./races FIXED transfer 1 2", "./races FIXED transfer 2 1"}, 0,
		[]string{"error (warning)", "waits for A", "ERROR 40P01", "same order"}},
	{"charged twice", "faults", []string{"./races FIXED charge order-17"}, 1,
		[]string{"fault: ", "this run  balance = 40", "idempotency key", "--replay A:unknown-committed@1"}},
}

// enterFolder changes to a folder with the programs and the schema.
func enterFolder(t *testing.T) {
	dir := t.TempDir()
	program, _ := os.Executable()
	here, _ := os.Getwd()
	for name, target := range map[string]string{
		"races": program, "request": program, "race.md": here + "/../../docs/guides/finding-races.md",
		"schema.sql": here + "/schema.sql", "unique.sql": here + "/unique.sql",
	} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
}

// conclave runs a command line, and returns its exit code and its output.
func conclave(t *testing.T, args ...string) (int, string) {
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	o := repl.Process(nil)
	o.Stdout, o.Stderr = out, out
	code := command.New(command.Scripts(), race.Command()).Run(o, args)
	text, _ := os.ReadFile(out.Name())
	return code, string(text)
}

func (e example) run(t *testing.T, fixed string, flags ...string) (int, string) {
	shop := testport.Address(t).String()
	args := append([]string{"race", "--init", "schema.sql"}, flags...)
	if fixed != "" {
		args = append(args, "--init", "unique.sql", "--strict")
	}
	for _, arg := range e.args {
		args = append(args, strings.NewReplacer("FIXED ", fixed, "SHOP", shop).Replace(arg))
	}
	return conclave(t, args...)
}

// check runs the bug and its fix, and returns the report of the bug.
func (e example) check(t *testing.T, flags ...string) string {
	code, report := e.run(t, "", flags...)
	isMissing := func(part string) bool { return !strings.Contains(report, part) }
	if code != e.code || slices.ContainsFunc(e.report, isMissing) || strings.Count(report, "Replay:") != 1 {
		t.Errorf("want exit code %d and one finding with %q, got %d:\n%s", e.code, e.report, code, report)
	}
	for line := range strings.Lines(report) {
		if len([]rune(line)) > 81 {
			t.Errorf("this line is too long: %s", line)
		}
	}
	code, fixed := e.run(t, "-fixed ", flags...)
	if code != 0 || !strings.Contains(fixed, "No findings") || !strings.Contains(fixed, "was complete") {
		t.Errorf("the fix has exit code %d:\n%s", code, fixed)
	}
	return report
}

func TestBugsAndFixes(t *testing.T) {
	testsize.NeedFull(t)
	enterFolder(t)
	for _, e := range examples[1:] {
		t.Run(e.name, func(t *testing.T) { e.check(t, "--only", e.only, "--preemptions", "1") })
	}
}

// TestWithPostgres runs both searches. Unless tests are exhaustive, it leaves the embedded back end to
// TestBugsAndFixes, and most examples to TestSpellings in internal/race.
func TestWithPostgres(t *testing.T) {
	url := pgtest.Start(t, nil).URL()
	enterFolder(t)
	for _, e := range testsize.EveryNth(t, examples, 3) {
		if testsize.IsExhaustive() {
			t.Run(e.name+"/embedded", func(t *testing.T) { e.check(t) })
		}
		t.Run(e.name+"/upstream", func(t *testing.T) { e.check(t, "--upstream", url) })
	}
}

// TestManualShowsReport covers the first example. It is the sample that always runs.
func TestManualShowsReport(t *testing.T) {
	testsize.NeedFull(t)
	enterFolder(t)
	report := examples[0].check(t)
	report = regexp.MustCompile(`(?m)^conclave: .*\n`).ReplaceAllString(report, "") // progress
	if manual, err := os.ReadFile("race.md"); err != nil || !strings.Contains(string(manual), report) {
		t.Errorf("docs/guides/finding-races.md (%v) does not show this output:\n%s", err, report)
	}
}

// TestReplayAndSave replays a finding as JSON, and runs the script that is saved of it.
func TestReplayAndSave(t *testing.T) {
	testsize.NeedFull(t)
	enterFolder(t)
	for _, c := range []struct {
		example                example
		kind, schedule, script string
	}{
		{examples[4], "error", "A1,B,A,B", "WHERE id = 1 => WAITING"},
		{examples[5], "fault", "A:unknown-committed@1", "COMMIT => COMMITTED\nmain: SAY Fault unknown-committed"},
	} {
		_, report := c.example.run(t, "", "--replay", c.schedule, "--json", "--save", "bug.kv")
		if want := fmt.Sprintf(`{"kind":%q,"schedule":%q`, c.kind, c.schedule); !strings.Contains(report, want) {
			t.Errorf("want %s in %s", want, report)
		}
		script, _ := os.ReadFile("bug.kv")
		if code, out := conclave(t, "bug.kv"); code != 0 || !strings.Contains(string(script), c.script) {
			t.Errorf("want %q and exit code 0, got %d:\n%s\n%s", c.script, code, script, out)
		}
	}
}
