//go:build unix

package race

import (
	"encoding/xml"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"
)

// writeSuite writes a suite into a new folder, beside a copy of the programs.
func writeSuite(t *testing.T, text string) (path string) {
	dir := t.TempDir()
	path = filepath.Join(dir, "race.toml")
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "RUN", ". ./programs.sh;")), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSuiteWithPostgres(t *testing.T) {
	startPostgres(t)
	path := writeSuite(t, `junit = "report.xml"
setup = ['RUN echo >>starts']
[commands]
lose = "RUN lost_update"
show = "RUN sql 'SELECT balance FROM accounts WHERE id = 1'"
note = "RUN copy_in"
denied = "RUN sql 'TABLE mutex'; exit 22"
silent = "true"
`)
	r := race(t, Options{Suite: path, Commands: []string{"lose", "show", "note", "denied"}})
	var cases []string
	for _, c := range r.Cases {
		cases = append(cases, fmt.Sprint(c.Search, " ", c.Name, ": ", c.Reason))
	}
	const want = `races lose + lose: 1 race
races lose + show: ok
races lose + note: skipped: no data in common
races lose + denied: skipped: no data in common
races show + show: skipped: both only read
races show + note: skipped: no data in common
races show + denied: skipped: both only read
races note + note: ok
races note + denied: skipped: no data in common
races denied + denied: skipped: both only read
faults lose: ok
faults show: skipped: it only reads
faults note: ok
faults denied: incomplete`
	if got := strings.Join(cases, "\n"); got != want || r.Code != 1 || r.Complete {
		t.Fatalf("got\n%s\n%+v", got, r)
	}
	if starts, _ := os.ReadFile(filepath.Join(filepath.Dir(path), "starts")); len(starts) != 1 {
		t.Errorf("the set-up has run %d times in the suite's folder", len(starts))
	}
	var junit struct {
		Suite struct {
			Tests    int `xml:"tests,attr"`
			Failures int `xml:"failures,attr"`
			Skipped  int `xml:"skipped,attr"`
		} `xml:"testsuite"`
	}
	text, _ := os.ReadFile(filepath.Join(filepath.Dir(path), "report.xml"))
	if err := xml.Unmarshal(text, &junit); err != nil || fmt.Sprint(junit.Suite) != "{14 1 8}" {
		t.Errorf("%v: %+v in\n%s", err, junit, text)
	}

	found := r.Findings[0]
	r = race(t, Options{Suite: path, Commands: []string{"lose"}, Replay: schedule(found.Schedule)})
	if !strings.HasSuffix(found.Replay, " lose") || len(r.Findings) != 1 || r.Findings[0].ID != found.ID {
		t.Errorf("the replay of %+v gives %+v", found, r)
	}
	r = race(t, Options{Suite: path, Commands: []string{"silent", "note"}, Only: "races"})
	if r.Code != 2 || !strings.Contains(r.Stderr, "silent: true sent no SQL") || r.Cases[2].Reason != "ok" {
		t.Errorf("a command without a verdict must not stop the others: %+v", r)
	}
	r = race(t, Options{Suite: path, Commands: []string{"show"}})
	if r.Code != 2 || !strings.Contains(r.Stderr, "show answers: 100") {
		t.Errorf("a suite that only reads: %+v", r)
	}
}

func TestSuiteFile(t *testing.T) {
	const text = "init = ['db\\schema.sql']\r\nignore = 'stdout'\r\npreemptions = 0\r\ntimeout = '5s'\r\n" +
		"strict = true\r\nfail-on = ['error,partial']\r\n\r\n[commands]\r\nzebra = 'é'\r\nant = 'b'\r\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	for _, saved := range []string{text, "\ufeff" + text, utf16} {
		opts := Options{Suite: writeSuite(t, saved), Timeout: 1, Ignore: []string{"log"}}
		err := opts.Prepare()
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(opts.Names, opts.Commands, opts.Ignore, *opts.Preemptions, opts.Timeout, opts.Policy, opts.Init)
		want := "[zebra ant] [é b] [stdout log] 0 1ns {[] [error partial] true false} [" + opts.Dir + "/db/schema.sql]"
		if got != want || opts.Dir != filepath.Dir(opts.Suite) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestSuiteFileErrors(t *testing.T) {
	const commands = "[commands]\na = 'true'\n"
	for text, want := range map[string]string{
		"app = 'x'\n\ninvariants = []\n" + commands: "race.toml:3: unknown key invariants: did you mean invariant?",
		"\n[comands]\na = 'true'\n":                 "race.toml:2: unknown key comands: did you mean commands?",
		"timeout = 30\n" + commands:                 `race.toml:1: timeout takes a text in quotes, such as "30s"`,
		"only = 'all'\n" + commands:                 "race.toml:1: only takes races or faults, not all",
		"app = ['a', 'b']\n" + commands:             "race.toml:1: app takes one value",
		"strict = 'yes'\n" + commands:               "race.toml:1: strict takes true or false",
		"fail-on = ['warning']\n" + commands:        "race.toml:1: fail-on takes a list of error,",
		commands + "accept = []\n":                  "race.toml:3: accept is a setting: move it above",
		commands + "b = 7\n":                        "race.toml:3: the command b must be a text",
		commands + "b = \"bin\\server\"\n":          "single quotes",
		commands + "a = 'again'\n":                  "race.toml:3: ",
		"commands = ['true']\n":                     "race.toml:1: commands must be a table",
		"app = 'x'\n":                               "has no commands",
	} {
		opts := Options{Suite: writeSuite(t, text)}
		if err := opts.Prepare(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", text, want, err)
		}
	}
	opts := Options{Suite: writeSuite(t, commands), Commands: []string{"b"}}
	if err := opts.Prepare(); err == nil || !strings.Contains(err.Error(), "has no command b. It has a") {
		t.Error(err)
	}
}

// A list of the command line follows the suite's, and any other flag replaces the suite's setting.
func TestFlagsFollowTheSuite(t *testing.T) {
	filled := func(text string, n int) Options {
		path := "/" + text
		list := func() []string { return []string{path} }
		return Options{
			Init: list(), Setup: list(), Invariants: list(), Ignore: list(), App: text, Ready: text, Upstream: &text,
			Only: text, Save: path, JUnit: path, Timeout: time.Duration(n), TimeLimit: time.Duration(n),
			RunLimit: n, Preemptions: &n, Accept: list(), FailOn: list(),
		}
	}
	suite, onlySuite := filled("suite", 1), Options{}
	if onlySuite.merge(&suite); !reflect.DeepEqual(onlySuite, suite) {
		t.Errorf("without flags, got %+v", onlySuite)
	}
	got, want, both := filled("flag", 2), filled("flag", 2), []string{"/suite", "/flag"}
	want.Init, want.Setup, want.Invariants, want.Ignore, want.Accept, want.FailOn = both, both, both, both, both, both
	if got.merge(&suite); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTimeoutWithoutAUnit(t *testing.T) {
	var opts Options
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	declareFlags(&opts, flags)
	if err := flags.Set("timeout", "5"); err != nil || opts.Timeout != 5*time.Second {
		t.Errorf("got %v, %v", opts.Timeout, err)
	}
}
