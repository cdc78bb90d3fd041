package repl

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

const numFailingLines = 8 * maxHeldFailures

var failingLines = strings.Repeat("CPUT a 1 2\n", numFailingLines)

func TestPrintedFailuresAreNotKept(t *testing.T) {
	for name, test := range map[string]struct {
		opts       Options
		isTerminal bool
		script     string
	}{
		"text":                 {script: failingLines},
		"json":                 {script: failingLines, opts: Options{JSON: true}},
		"raw":                  {script: failingLines, opts: Options{Raw: true}},
		"terminal":             {script: failingLines, isTerminal: true},
		"source":               {script: "SOURCE failing.kv"},
		"behind an open error": {script: "idle: " + failingLines, isTerminal: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newKeepGoingRunner(t, test.opts)
			if test.isTerminal {
				r.shown.messages = map[errorPlace]string{}
			}
			longest := 0
			r.onResult = func(res *session.Result) {
				r.emit(res)
				longest = max(longest, len(r.sess.Load().Failures()),
					len(r.shown.summary), len(r.shown.messages), len(r.shown.older))
			}
			stmts, _ := lang.ParseFile("run.kv", []byte(test.script))
			r.runAll(stmts, session.Place{File: "run.kv"})
			r.finish()
			if longest > 3*maxHeldFailures {
				t.Errorf("a list has held %d of %d failures", longest, numFailingLines)
			}
			checkEachLineIsReportedOnce(t, r.opts.Stderr.Name())
		})
	}
}

// newKeepGoingRunner returns a runner that prints to a file, and for which any SOURCE reads failingLines.
func newKeepGoingRunner(t *testing.T, o Options) *runner {
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { out.Close() })
	o.Stdout, o.Stderr = out, out
	o.KeepGoing = true
	o.LookupEnv = os.LookupEnv
	config := o.Config()
	config.ReadFile = func(string) ([]byte, error) { return []byte(failingLines), nil }
	r := newRunner(&o)
	if err := r.startCluster(config); err != nil {
		t.Fatal(err)
	}
	return r
}

func checkEachLineIsReportedOnce(t *testing.T, outputFile string) {
	output, err := os.ReadFile(outputFile)
	if err != nil {
		t.Fatal(err)
	}
	numReports := map[string]int{}
	for _, place := range regexp.MustCompile(`\.kv:\d+`).FindAllString(string(output), -1) {
		numReports[place]++
	}
	for line := 1; line <= numFailingLines; line++ {
		if n := numReports[fmt.Sprint(".kv:", line)]; n != 1 {
			t.Fatalf("line %d is reported %d times", line, n)
		}
	}
}

func TestImporterGetsEveryFailure(t *testing.T) {
	sess, err := session.New(session.Config{Policy: session.KeepGoing})
	if err != nil {
		t.Fatal(err)
	}
	stmts, _ := lang.ParseFile("run.kv", []byte(failingLines))
	for _, st := range stmts {
		sess.Execute(st, session.Place{File: "run.kv"})
	}
	sess.End()
	if got := len(sess.Failures()); got != numFailingLines {
		t.Errorf("got %d failures, want %d", got, numFailingLines)
	}
}
