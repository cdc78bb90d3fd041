package repl

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/util/draw/palette"
	"conclave/util/osfile/tty"
	"conclave/util/testutil/fuzzseed"
	"conclave/util/testutil/golden"
	"conclave/util/text/kvtext"
)

var sixteenColours = func() (style Style) {
	style.Palette = palette.For(func(string) (string, bool) { return "", false })
	return style
}()

// resultOf returns a successful result for line, after applying modify to it if that is not nil.
func resultOf(line string, modify func(r *session.Result)) session.Result {
	stmts, _ := lang.ParseLine(line, 1)
	r := session.Result{
		File: "x.kv", Line: 7, Session: "main", Statement: stmts[0].Canonical(),
		Status: session.OK, Stmt: stmts[0].Node, Time: 1200 * time.Microsecond,
	}
	if modify != nil {
		modify(&r)
	}
	return r
}

func errorResult(line, txn, code, message, advice string) session.Result {
	return resultOf(line, func(r *session.Result) {
		r.Status, r.Txn = session.Failed, txn
		r.Error = &session.Error{Code: code, Message: message + advice, Advice: advice}
	})
}

func valueResult(line string, v result.Optional) session.Result {
	return resultOf(line, func(r *session.Result) { r.HasValue, r.Value = true, v })
}

// unsafeText contains characters that must be escaped before they reach a terminal.
const unsafeText = "a\x1b[31m\x00\u202e\u009b\u2028\xff\t\"\\x\\"

var votesYes = []result.Participant{
	{Node: "n1", Vote: "yes", Replica: "n1"}, {Node: "n3", Vote: "yes", Replica: "n3"},
}

func results() []session.Result {
	return slices.Concat(transactions(), values(), errorsAndWaits(), inspections(), otherResults())
}

func transactions() []session.Result {
	return []session.Result{
		resultOf("PUT bob 10", func(r *session.Result) {
			r.Txn = "T1"
			r.HasAuto, r.Auto = true, engine.CommitInfo{CommitTS: 2, Phases: 1, Participants: votesYes[:1]}
		}),
		resultOf("BEGIN", func(r *session.Result) {
			r.Session, r.Txn, r.Notes = "alice", "T3", []string{"new session alice"}
			r.Begun = &result.Begun{StartTS: 5, Node: "n1"}
		}),
		resultOf("BEGIN AS OF 3", func(r *session.Result) {
			r.Txn, r.Begun = "T4", &result.Begun{StartTS: 6, AsOf: 3, Node: "n2"}
			r.Notes = []string{"n1 is down: n2 coordinates"}
		}),
		resultOf("PUT bob 3", func(r *session.Result) { r.Txn = "T3" }),
		resultOf("COMMIT", func(r *session.Result) {
			r.Txn, r.Outcome, r.CommitTS, r.HasPhases, r.Phases = "T3", "committed", 7, true, 2
			r.Participants, r.Cost = votesYes, result.Cost{Messages: 8, Records: 6}
		}),
		resultOf("COMMIT", func(r *session.Result) {
			r.Txn, r.Outcome, r.CommitTS, r.HasPhases, r.Phases = "T5", "committed", 8, true, 1
			r.Participants, r.Cost = votesYes[:1], result.Cost{Messages: 2, Records: 1}
		}),
		resultOf("COMMIT", func(r *session.Result) {
			r.Txn, r.Outcome, r.HasPhases = "T6", "committed", true
		}),
		resultOf("ROLLBACK", func(r *session.Result) { r.Txn, r.Outcome = "T7", "rolledback" }),
	}
}

func values() []session.Result {
	return []session.Result{
		valueResult("GET joe", result.Optional{S: "9"}),
		valueResult("GET zoe", result.Optional{Null: true}),
		valueResult("GET nil", result.Optional{S: "nil"}),
		valueResult("GET e", result.Optional{}),
		valueResult("GET x", result.Optional{S: unsafeText}),
		resultOf("INCR n", func(r *session.Result) {
			r.Txn, r.HasValue, r.Value = "T9", true, result.Optional{S: "12"}
			r.HasAuto, r.Auto = true, engine.CommitInfo{CommitTS: 9, Phases: 1, Participants: votesYes[:1]}
		}),
		resultOf("SCAN", func(r *session.Result) {
			r.Pairs = []session.Pair{{Key: "bob", Value: "3"}, {Key: "joe the smith", Value: "9"},
				{Key: unsafeText, Value: "界"}}
		}),
		resultOf("SCAN z", func(r *session.Result) { r.Pairs = []session.Pair{} }),
	}
}

func errorsAndWaits() []session.Result {
	return []session.Result{
		errorResult("COMMIT", "T5", "CONFLICT",
			"T5 aborted: bob was written by T6 @10, after T5's snapshot @8. ",
			"T5 had no effect. BEGIN again and retry."),
		errorResult("COMMIT", "T5", "OUTCOME_UNKNOWN",
			"n3, the coordinator of T5, crashed before it replied, so it is not yet known whether "+
				"T5 is committed. ", "Check later with STATUS T5."),
		errorResult("PUT "+`"`+`\x1b`+`"`, "", "SYNTAX", "what is this: "+unsafeText, ""),
		resultOf("COMMIT", func(r *session.Result) {
			r.Status, r.Txn = session.Failed, "T8"
			r.Participants = []result.Participant{
				{Node: "n1", Vote: "yes", Replica: "n1"}, {Node: "n2", Vote: "no", Replica: "n2"}}
			r.Error = &session.Error{Code: "CONFLICT", Message: "T8 lost."}
		}),
		resultOf("GET bob", func(r *session.Result) {
			r.Status = session.Waiting
			r.WaitsFor = &result.WaitsFor{Key: "bob", Txn: 3, Reason: "lock"}
		}),
		resultOf("GET bob", func(r *session.Result) {
			r.Status = session.Waiting
			r.WaitsFor = &result.WaitsFor{Key: "a\xffb", Txn: 3, Reason: "indoubt"}
		}),
		resultOf("COMMIT", func(r *session.Result) {
			r.Status, r.WaitsFor = session.Waiting, &result.WaitsFor{Reason: "step"}
		}),
		resultOf("GET bob", func(r *session.Result) {
			r.Session, r.Resumed = "carol", true
			r.HasValue, r.Value = true, result.Optional{S: "3"}
		}),
	}
}

func inspections() []session.Result {
	return []session.Result{
		resultOf("VERSIONS", func(r *session.Result) { r.Rows = versions() }),
		resultOf("LOCKS", func(r *session.Result) {
			r.Rows = &result.Table{Columns: []result.Column{{Name: "node"}}}
		}),
		resultOf("STATUS T4", func(r *session.Result) {
			r.Subject, r.Outcome, r.CommitTS, r.HasPhases, r.Phases = "T4", "committed", 7, true, 2
			r.Rows = result.NewTable("node", "record")
			r.Rows.Add("n1", "PREPARED")
		}),
		resultOf("STATUS", func(r *session.Result) {
			r.Subject, r.Outcome = "T9", "indoubt"
			r.Rows = result.NewTable("node", "record")
		}),
		resultOf("HELP", func(r *session.Result) { r.Text = "line one\n  line \x1b two\n" }),
		resultOf("CHECK", func(r *session.Result) { r.Anomalies = []result.Anomaly{} }),
		resultOf("CHECK", func(r *session.Result) {
			r.Status = session.Failed
			r.Error = &session.Error{Code: "ANOMALY", Message: "write skew."}
			r.Anomalies = []result.Anomaly{{Name: "G2-item", Txns: []string{"T1", "T2"},
				Cycle: []string{"T1 -rw x-> T2", "T2 -rw y-> T1"}}}
		}),
	}
}

func otherResults() []session.Result {
	return []session.Result{
		resultOf("SAY Bob gives Joe 7. \u202eWatch the locks, the new versions, and the commit "+
			"timestamp, which is drawn only when all have voted.", nil),
		resultOf("EXPECT 3 | NIL", nil),
		resultOf("KILL n3", nil),
		resultOf("USE bob ON n2", nil),
		resultOf("SET isolation serializable", nil),
		resultOf("TIMING ON", nil),
		valueResult("GET joe", result.Optional{S: "9"}),
	}
}

func versions() *result.Table {
	t := result.NewTable("key:d", "commit_ts:n", "value:d", "txn", "synced:b", "waiters:l")
	t.Add("bob", 2, "10", "T1", true, []string(nil))
	t.Add("bob", 10, result.Cell{State: result.Null}, "T3", false, []string{"T4", "T5"})
	t.Add("界 \xff", nil, "a \\x b", nil, nil, nil)
	return t
}

func TestTextGolden(t *testing.T) {
	var text Text
	var out []byte
	for _, r := range results() {
		out = append(out, "> "+lang.Escape(r.Statement)+"\n"...)
		out = text.Append(out, &r)
	}
	golden.Hold(t, "testdata/text.golden", string(out))
}

func TestNarrowColourGolden(t *testing.T) {
	text := Text{Style: sixteenColours, Width: func() int { return 40 }}
	var out []byte
	for _, r := range results() {
		out = text.Append(out, &r)
	}
	golden.Hold(t, "testdata/narrow.golden", strings.ReplaceAll(string(out), "\x1b", "^"))
}

func TestJSONGolden(t *testing.T) {
	var out []byte
	for _, r := range results() {
		out = JSON{}.Append(out, &r)
	}
	golden.Hold(t, "testdata/json.golden", string(out))
}

// TestColourCarriesNoMeaning checks that styled output equals plain output once the styles are
// stripped.
func TestColourCarriesNoMeaning(t *testing.T) {
	painted, bare := Text{Style: sixteenColours}, Text{}
	for _, r := range results() {
		out := ansi.Strip(string(painted.Append(nil, &r)))
		if want := string(bare.Append(nil, &r)); out != want {
			t.Errorf("%q: styled output differs from the plain output %q", r.Statement, want)
		}
	}
}

// TestOutputIsEscaped checks that both printers escape control characters and bidirectional
// overrides, and print at least one line per result.
func TestOutputIsEscaped(t *testing.T) {
	for _, p := range []Printer{&Text{}, JSON{}} {
		for _, r := range results() {
			out := string(p.Append(nil, &r))
			if !strings.HasSuffix(out, "\n") || strings.TrimSpace(out) == "" {
				t.Errorf("%s: no line: %q", r.Statement, out)
			}
			for line := range strings.Lines(out) {
				line = strings.TrimSuffix(line, "\n")
				if lang.Escape(line) != line {
					t.Errorf("%s: raw bytes in %q", r.Statement, line)
				}
			}
		}
	}
}

func TestJSONIsValid(t *testing.T) {
	for _, r := range results() {
		var v map[string]any
		if err := json.Unmarshal(JSON{}.Append(nil, &r), &v); err != nil {
			t.Errorf("%s: %v", r.Statement, err)
		}
	}
}

// decode reverses the \xNN escapes in the data fields of --json, as a consumer would.
func decode(s string) string {
	var out []byte
	for i := 0; i < len(s); i++ {
		run := len(s[i:]) - len(strings.TrimLeft(s[i:], `\`))
		if i += run; i == len(s) || s[i] != 'x' {
			out = append(out, s[i-run:min(i+1, len(s))]...)
			continue
		}
		out = append(out, s[i-run:i-run+run/2]...)
		if run%2 == 0 {
			out = append(out, 'x')
			continue
		}
		out = append(out, unhex(s[i+1])<<4|unhex(s[i+2]))
		i += 2
	}
	return string(out)
}

func unhex(c byte) byte { return byte(strings.IndexByte("0123456789abcdef", c)) }

func FuzzJSONString(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add(unsafeText)
	f.Add(`\xff \\x \x`)
	f.Add("\\\xff \\xff \\\\\xff \\\\x \\\\")
	f.Fuzz(func(t *testing.T, s string) {
		out := lang.AppendJSON(nil, s, true)
		var back string
		if err := json.Unmarshal(out, &back); err != nil {
			t.Fatalf("%q: %s: %v", s, out, err)
		}
		if kvtext.EscapeUnsafe(string(out)) != string(out) {
			t.Fatalf("%q: raw bytes in %s", s, out)
		}
		if decode(back) != s {
			t.Fatalf("%q decodes to %q", s, decode(back))
		}
	})
}

func TestTableStaysAligned(t *testing.T) {
	var text Text
	lines := strings.Split(string(text.appendTable(nil, versions())), "\n")
	at := strings.Index(lines[0], "txn")
	for _, l := range lines[1:3] {
		if l[at] != 'T' {
			t.Errorf("the txn column is misaligned in %q", l)
		}
	}
}

func TestChoiceOfColour(t *testing.T) {
	in := func(term, noColour string) func(string) string {
		return func(name string) string {
			return map[string]string{"TERM": term, "NO_COLOR": noColour}[name]
		}
	}
	xterm := in("xterm-256color", "")
	for _, c := range []struct {
		what     string
		colour   Colour
		terminal bool
		getenv   func(string) string
		want     bool
	}{
		{"a terminal", ColourAuto, true, xterm, true},
		{"a pipe", ColourAuto, false, xterm, false},
		{"NO_COLOR", ColourAuto, true, in("xterm-256color", "1"), false},
		{"TERM=dumb", ColourAuto, true, in("dumb", ""), false},
		{"never", ColourNever, true, xterm, false},
		{"always, in a pipe", ColourAlways, false, xterm, true},
	} {
		lookupEnv := func(name string) (string, bool) { return c.getenv(name), true }
		if got := tty.UsesColour(string(c.colour), c.terminal, lookupEnv); got != c.want {
			t.Errorf("%s: %v", c.what, got)
		}
	}
}

func TestTextOfAScheduleWhoseNamesAreNotItsIDs(t *testing.T) {
	for script, want := range map[string]string{
		"PLAY w1(x=20) r2(x) a1\n": "rolled back T1 has changed nothing",
		"PLAY r2(x) r2(y) r1(y) w1(y=y+20) c1 r3(x) r3(y) c3 w2(x=x-11) c2\nCHECK SERIALIZABLE => ERROR ANOMALY\n": "on keys",
	} {
		got := outputOfPipe(t, "MSET x 0 y 0\n"+script)
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestPromptText(t *testing.T) {
	for _, c := range []struct {
		at   session.Standing
		want string
	}{
		{session.Standing{Session: "main", Up: 3, All: 3}, "kv> "},
		{session.Standing{Session: "alice", Txn: "T7", Up: 3, All: 3}, "kv alice[T7]> "},
		{session.Standing{Session: "main", Txn: "T7", Written: true, Up: 3, All: 3},
			"kv[T7*]> "},
		{session.Standing{Session: "main", Txn: "T7", Failed: true, Up: 3, All: 3}, "kv[T7!]> "},
		{session.Standing{Session: "main", Up: 2, All: 3}, "kv(2/3)> "},
		{session.Standing{Session: "bob", Txn: "T9", Up: 0, All: 5}, "kv bob[T9](0/5)> "},
	} {
		if got := prompt.Text(c.at); got != c.want {
			t.Errorf("%+v: %q, want %q", c.at, got, c.want)
		}
	}
}
