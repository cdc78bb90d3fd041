package session

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/repl/lang"
	"conclave/repl/load"
	"conclave/util/testutil/rulefile"
	"conclave/util/testutil/testsize"
)

var ruleMarkers = []string{"+", "-", "=", ">", "<file>", "<interrupt>", "<during>", "<control>", "<end>", "<store>"}

// TestRules runs the rules in testdata/rules, in the format of package rulefile. Each script is typed
// at the prompt of a new cluster:
//
//	statements      each expectation must hold, and each error must be expected
//	+ text          the output of the previous line of statements contains the text
//	- text          that output does not contain the text
//	= text          that output has the text as a whole line
//	> name text     appends a line to a file that the statements can read
//	<file> name     has the content of a file as its output
//	<interrupt>     presses Ctrl-C after the next event
//	<during> text   enters statements 10 ms after the start of each later LOAD
//	<control> text  runs AUTO, STEP or RUN for a user interface
//	<end>           ends the run, with the notes on unfinished work as its output
//	<store> key value  writes a key past the sessions and their checks, as an earlier release may have
//
// A label such as L7 or P2.4 is a rule of docs/internals/protocol.md.
func TestRules(t *testing.T) {
	rulefile.Each(t, "testdata/rules/*.txt", ruleMarkers, func(t *testing.T, rule rulefile.Rule) {
		disk := files{}
		s := newOnEngine(t, Config{Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write, Lessons: course})
		checkLines(t, s, disk, rule.Lines)

		name := filepath.Base(rule.Path)
		// The replay of these cases adds little, because they keep no state in the sessions.
		isOfEngine := slices.Contains([]string{"locks.txt", "cluster.txt", "faults.txt", "admin.txt"}, name)
		isSampled := (rule.Row == 0 && !isOfEngine) || name == "replay.txt"
		// SAVE only approximates an interrupted statement.
		canReplay := !t.Failed() && !s.Quit() && name != "interrupt.txt" &&
			!slices.ContainsFunc(rule.Lines, func(line rulefile.Line) bool { return line.Marker == "<store>" })
		if canReplay && (isSampled || testsize.IsFull()) {
			checkReplays(t, s, disk)
		}
		enginetest.CheckEnd(t, s.cluster)
	})
}

// checkRule checks a script that is written in a test.
func checkRule(t *testing.T, s *Sessions, disk files, script string) {
	rules, err := rulefile.Parse("script", "# "+t.Name()+"\n"+script, ruleMarkers)
	if err != nil {
		t.Fatal(err)
	}
	checkLines(t, s, disk, rules[0].Lines)
}

func checkLines(t *testing.T, s *Sessions, disk files, lines []rulefile.Line) {
	statements := "at the start"
	output := s.Tooling().Recovered()
	for _, line := range lines {
		text := line.Text
		switch line.Marker {
		case "+", "-":
			if strings.Contains(output, text) != (line.Marker == "+") {
				t.Errorf("%s: %s\nwant %s\n%s", line.Place, statements, line, output)
			}
		case "=":
			isText := func(line string) bool { return strings.TrimSpace(line) == text }
			if !slices.ContainsFunc(strings.Split(output, "\n"), isText) {
				t.Errorf("%s: %s\nwant %s\n%s", line.Place, statements, line, output)
			}
		case ">":
			name, content, _ := strings.Cut(text, " ")
			disk[name] += content + "\n"
		case "<file>":
			statements = line.String()
			output = disk[text]
		case "<interrupt>":
			s.cluster.StopAt(s.cluster.EventCount() + 1)
		case "<during>":
			s.Watch(enterDuringLoad(parse(t, text)))
		case "<control>":
			statements = line.String()
			output = outputOf(control(t, s, text))
		case "<store>":
			key, value, _ := strings.Cut(text, " ")
			s.catalog.Sees(nil, &engine.Op{Kind: engine.OpPut, Key: key})
			s.cluster.Settle(s.cluster.SubmitAuto(engine.TxnOptions{}, engine.Op{Kind: engine.OpPut, Key: key, Value: value}))
		case "<end>":
			statements = line.String()
			output = strings.Join(s.End().Notes, "\n")
		default:
			statements = line.String()
			output = outputOf(exec(t, s, text))
		}
		if failures := s.Failures(); len(failures) > 0 {
			t.Errorf("%s: %s\n%s: %s", line.Place, statements, failures[0].Code, failures[0].Message)
			return
		}
	}
	for _, f := range s.Pending() {
		t.Errorf("at the end: %s: %s", f.Code, f.Message)
	}
}

func enterDuringLoad(stmts []lang.Statement) Watcher {
	return func(r *load.Report) (entered []lang.After) {
		for _, st := range stmts {
			if after, err := Meanwhile(st); err == nil && r.Passed == 10*time.Millisecond {
				entered = append(entered, after)
			}
		}
		return entered
	}
}

// control passes each statement of a line to Control, and returns the results.
func control(t *testing.T, s *Sessions, line string) (results []Result) {
	for _, st := range parse(t, line) {
		s.Control(st.Node, func(r *Result) { results = append(results, *r) })
	}
	return results
}

func outputOf(results []Result) string {
	var b strings.Builder
	for _, r := range results {
		writeResult(&b, r)
		fmt.Fprintln(&b, r.Text)
		if r.Subject != "" {
			fmt.Fprintf(&b, "subject=%s\n", r.Subject)
		}
		if r.Error != nil {
			fmt.Fprintf(&b, "sqlstate=%s\n", r.Error.State)
		}
		for _, a := range r.Anomalies {
			fmt.Fprintf(&b, "anomaly=%s\n", a.TextbookName)
		}
	}
	return b.String()
}

// checkReplays checks that SAVE and BACK both reproduce a run.
func checkReplays(t *testing.T, s *Sessions, disk files) {
	const inspection = "main: VERSIONS; LOCKS; TXNS; RANGES; SHOW; AFTER; SAGAS; WHENS; PREPARED; HISTORY"
	s.SetPolicy(Prompt)
	exec(t, s, "SAVE saved.kv")
	want := outputOf(exec(t, s, inspection))

	restored := newOnEngine(t, Config{Policy: Stop, ReadFile: files{"saved.kv": disk["saved.kv"]}.read})
	exec(t, restored, "SOURCE saved.kv")
	if got := outputOf(exec(t, restored, inspection)); got != want {
		t.Errorf("the saved script differs in %s\n%v", firstDiff(want, got), restored.Failures())
	}
	exec(t, s, "RESET; BACK")
	if got := outputOf(exec(t, s, inspection)); got != want {
		t.Errorf("after BACK, the run differs in %s", firstDiff(want, got))
	}
}
