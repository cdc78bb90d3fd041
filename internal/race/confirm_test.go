//go:build unix

package race

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/repl"
	"conclave/util/testutil/testsize"
	"conclave/util/text/progress"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newEnvironment returns an embedded database with the table t, behind its gate.
func newEnvironment(t *testing.T) *environment {
	opts := &Options{Init: []string{filepath.Join(t.TempDir(), "schema.sql")}, Timeout: time.Minute}
	check(t, os.WriteFile(opts.Init[0], []byte(`CREATE TABLE t (id int PRIMARY KEY, s text, n int);
		CREATE TABLE u (s text); INSERT INTO t VALUES (1), (2); INSERT INTO u VALUES ('')`), 0o600))
	e, err := openEnvironment(t.Context(), opts, repl.Process(nil).Config(), progress.NewLogged(os.Stderr))
	check(t, err)
	t.Cleanup(func() { check(t, e.close()) })
	check(t, e.prepare(t.Context()))
	e.isCautious = true // otherwise runs that differ restart the search
	return e
}

// newScriptedExplorer returns an explorer of one command, whose runs print the given words in turn. It
// also returns a run that has printed "bad", after two serial ones that have printed "ok".
func newScriptedExplorer(t *testing.T, e *environment, words string) (*explorer, *run) {
	testsize.NeedShell(t)
	path := filepath.Join(t.TempDir(), "words")
	check(t, os.WriteFile(path, []byte("ok ok bad "+words), 0o600))
	command := fmt.Sprintf("read word rest <%q; echo $rest >%[1]q; echo $word", path)
	x := newExplorer(e, &report.Report{Commands: []string{command}, Races: new(report.Search)})
	all, err := x.of(t.Context(), x.everyone())
	check(t, err)
	all[0].samples[0].endedAt = time.Time{} // spares the wait for the next second
	r, err := x.runner.run(t.Context(), search.Serial(0), runMode{})
	check(t, err)
	return x, r
}

// A finding counts only if each of three replays has it, and no further serial run explains it.
func TestConfirmation(t *testing.T) {
	e := newEnvironment(t)
	changeStatement := func(r *run) { r.turns[0].Shape = "SELECT" }
	for _, c := range []struct {
		name, words    string // a serial run, a replay, and so on
		change         func(x *explorer, r *run)
		findings, runs int
		note           string
	}{
		{"confirmed", "ok bad ok bad ok bad", nil, 1, 9, ""},
		{"the output varies", "ok bad other", nil, 0, 6, ""},
		{"the first replay is right", "ok ok", nil, 0, 5, "its replay gave another"},
		{"the last replay is right", "ok bad ok bad ok ok", nil, 0, 9, `A once answered "bad", and once "ok"`},
		{"the replay has other statements", "ok bad", func(_ *explorer, r *run) { changeStatement(r) },
			0, 5, "The statements differed"},
		{"a serial run has other statements", "ok ok",
			func(x *explorer, _ *run) { changeStatement(x.byOrder["A"].samples[0]) }, 0, 5, "The statements differed"},
		{"the replay has another kind", "ok bad", func(_ *explorer, r *run) {
			r.activity = parseRun("A COMMIT -> 40001").activity
		}, 0, 5, "its replay gave another"},
		{"an invariant that holds in the replay", "ok", func(_ *explorer, r *run) {
			r.outcome.Answers[0].Stdout, r.violated = "ok\n", []string{"SELECT true"}
		}, 0, 4, "its replay gave another"},
	} {
		t.Run(c.name, func(t *testing.T) {
			x, r := newScriptedExplorer(t, e, c.words)
			if c.change != nil {
				c.change(x, r)
			}
			check(t, x.examine(t.Context(), r, x.report.Races))
			notes := strings.Join(x.report.Notes, "\n")
			if len(x.report.Findings) != c.findings || x.runner.count != c.runs || !strings.Contains(notes, c.note) ||
				len(x.report.Notes) != min(len(c.note), 1) || x.report.Races.Skipped != len(x.report.Notes) {
				t.Fatalf("after %d runs: %+v, %+v", x.runner.count, x.report, x.report.Races)
			}
			if c.findings == 0 {
				return
			}
			check(t, x.examine(t.Context(), r, x.report.Races))
			if len(x.report.Findings) != 1 || x.report.Findings[0].Run != 3 || x.runner.count != c.runs {
				t.Errorf("a known finding is confirmed again: %+v", x.report.Findings)
			}
		})
	}
}

func TestViolatedInvariantIsReportedOnce(t *testing.T) {
	e := newEnvironment(t)
	e.opts.Invariants, e.opts.InvariantsOnly = []string{"SELECT false", "SELECT true"}, true
	x, r := newScriptedExplorer(t, e, "")
	x.byOrder["A"].samples[0].commits = make([]*gate.Request, 2)
	for range 2 {
		check(t, x.examine(t.Context(), r, x.report.Races))
	}
	if f := x.report.Findings; len(f) != 1 || f[0].Invariant != "SELECT false" || f[0].Commits != 2 {
		t.Errorf("got %+v", f)
	}
}

func TestRepeatedFindingsAndNotes(t *testing.T) {
	x := &explorer{report: &report.Report{Commands: []string{"x"}}}
	for _, text := range []string{"A:conflict@1", "A:conflict@2", "A:deadlock@1", "A:deadlock@2", "A"} {
		v := &verdict{cause: []string{"t"}, Kind: report.Fault, Schedule: *schedule(text)}
		if !x.isKnown(v) {
			x.report.Findings = append(x.report.Findings, &v.Finding)
		}
	}
	if f := x.report.Findings; len(f) != 1 || fmt.Sprintf("%q", f[0].OtherFaults) != `["deadlock"]` {
		t.Errorf("got %+v", f)
	}
	var part report.Search
	x.noteUnconfirmed(&part, nil, &run{stall: new(stallError)})
	x.noteOnce(&part, "reason ", "one")
	x.noteOnce(&part, "reason ", "two")
	if n := x.report.Notes; part.Skipped != 3 || len(n) != 2 ||
		!strings.HasSuffix(n[0], "has left its schedule.") {
		t.Errorf("got %+v, %q", part, n)
	}
}

// The first confirmation runs each order again, and the later ones only the nearest.
func TestOrdersThatAreRunAgain(t *testing.T) {
	orders := map[string]string{"A,B": "", "B,A": "", "claims": ""}
	x := &explorer{baselines: newBaselines([]string{"x", "y"}, orders)}
	for nearest, want := range map[string]string{
		"B,A": "A,B B,A; B,A; ", "claims": "A,B B,A claims[0 1]; claims[0 1]; ",
	} {
		got := ""
		for round := range 2 {
			var names []string
			for _, base := range x.resampleList(&verdict{nearest: x.byOrder[nearest]}, round) {
				names = append(names, base.name())
			}
			got += strings.Join(names, " ") + "; "
		}
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// send runs a statement. After "blindly" it does not ask for the names of the columns.
func send(conn *pgconn.PgConn, sql string) error {
	ctx := context.Background()
	sql, isBlind := strings.CutPrefix(sql, "blindly ")
	if !isBlind {
		return conn.Exec(ctx, sql).Close()
	}
	wire := conn.Frontend()
	for _, m := range []pgproto3.FrontendMessage{
		&pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Sync{},
	} {
		wire.Send(m)
	}
	for err := wire.Flush(); ; {
		var m pgproto3.BackendMessage
		if err == nil {
			m, err = wire.Receive()
		}
		if _, isReady := m.(*pgproto3.ReadyForQuery); isReady || err != nil {
			return err
		}
	}
}

// record sends statements through the gate, in order. Each follows the name of its command.
func record(t *testing.T, e *environment, script string) *run {
	r, conns := new(run), map[int]*pgconn.PgConn{}
	e.gate.Begin(e.db.Catalog(), gate.HoldNone)
	for line := range strings.SplitSeq(script, " | ") {
		command, done := int(line[0]-'A'), make(chan error)
		if conns[command] == nil {
			conn, err := pgconn.Connect(t.Context(), e.endpoints[command].URL())
			check(t, err)
			defer conn.Close(t.Context())
			conns[command] = conn
		}
		go func() { done <- send(conns[command], line[2:]) }()
		r.events = append(r.events, passSteps(t, e, command, done)...)
	}
	return r
}

// The column t.s is opaque. An update of it may be lost if its writer has read it before another's commit.
func TestOverwrites(t *testing.T) {
	e := newEnvironment(t)
	words := strings.NewReplacer("reads", "SELECT s FROM t", "writes", "UPDATE t SET s = 'x' WHERE id = 1")
	for script, want := range map[string]string{
		"A reads | B reads | A writes | B writes":                                    "B",
		"A reads | B reads | B writes | A writes":                                    "A",
		"A reads | B SELECT s AS t_s FROM t | A writes | B writes":                   "B",
		"A reads | B SELECT s AS other FROM t | A writes | B writes":                 "B",
		"A reads | B SELECT n FROM t | A writes | B writes":                          "",
		"A reads | B SELECT s FROM u | A writes | B writes":                          "",
		"A reads | B UPDATE t SET n = 1 RETURNING s | A writes | B writes":           "B",
		"A reads | B UPDATE t SET n = length(s) | A writes | B writes":               "",
		"A reads | A writes | B reads | B writes":                                    "",
		"A reads | B blindly reads | A writes | B writes":                            "B",
		"A reads | B blindly SELECT * FROM t | A writes | B writes":                  "B",
		"A reads | B blindly SELECT n FROM t | A writes | B writes":                  "",
		"A reads | B blindly UPDATE t SET n = length(s) | A writes | B writes":       "",
		"B SELECT count(*) FROM (SELECT s FROM t) c | A writes | B writes":           "",
		"B reads | A UPDATE t SET s = 'y' | B UPDATE t SET s = coalesce('x', s)":     "B",
		"B reads | A writes | B UPDATE t SET s = coalesce(NULL, s)":                  "",
		"A reads | A writes | A writes":                                              "",
		"B reads | A writes | B writes":                                              "B",
		"B reads | A UPDATE t SET s = s || 'x' | B writes":                           "B",
		"B reads | A writes | B DELETE FROM t WHERE id = 2":                          "B",
		"B BEGIN | B reads WHERE id = 2 FOR UPDATE | A writes | B writes | B COMMIT": "",
		"B SELECT n FROM t WHERE s = '' | A writes | B writes":                       "",
		"A reads | B reads | A writes | B reads | B writes":                          "",
		"A reads | A writes | B reads | A reads | B writes":                          "",
		"A reads | B reads | A writes | B UPDATE t SET s = s || 'x'":                 "",
		"A reads | B reads | A writes | B UPDATE t SET n = 1":                        "",
		"A reads | B reads | A writes AND false | B UPDATE t SET s = 'x'":            "",
		"A reads | A BEGIN | A writes | B reads | A COMMIT | B writes":               "B",
		"A reads | B reads | A writes | B BEGIN | B writes | B COMMIT":               "B",
		"A reads | B reads | A writes | B BEGIN | B writes | B ROLLBACK | B reads":   "",
		"A reads | B reads | A BEGIN | A writes | A ROLLBACK | B writes":             "",
	} {
		r, got := record(t, e, words.Replace(script)), ""
		opaque := outcome.Opaque{Table: counter, Column: "s", Rows: 1}
		if command, found := overwriter(r, opaque); found {
			got = search.Name(command)
		}
		for _, event := range slices.Backward(r.events) { // a step that waits has no effect yet
			r.events = append(r.events, report.Event{Kind: report.Waits, Request: event.Request})
		}
		if command, found := overwriter(r, opaque); found != (want != "") || found && search.Name(command) != want {
			t.Errorf("%s: the waits change the result", script)
		}
		opaque.Rows = 9 // only equal conditions now show that the commands have written one row
		isOneRow := want != "" && strings.Contains(script, "A writes") && strings.Contains(script, "B writes")
		if _, found := overwriter(r, opaque); got != want || found != isOneRow {
			t.Errorf("%s: got %q, and with two rows %t", script, got, found)
		}
	}
}

// A write that repeats the final value is no change, and a field is lost only if it was read.
func TestOverwritesOfValuesAndFields(t *testing.T) {
	const setsFinal, setsOther = "UPDATE t SET n = 'final value' -> UPDATE 1", "UPDATE t SET n = 'other' -> UPDATE 1"
	const setsField = "UPDATE t SET n = jsonb_set(n, '{sum}', '1') -> UPDATE 1"
	const creates, read = "A INSERT INTO t VALUES ('final value') -> INSERT 0 1 | ", "B " + reads + "[x] | "
	for _, c := range []struct {
		steps, field string
		want         bool
	}{
		{read + "A " + setsFinal + " | B " + setsFinal, "", true}, // both have computed it from one read
		{creates + read + "A " + setsFinal + " | B " + setsFinal, "", false},
		{creates + read + "A " + setsOther + " | B " + setsFinal, "", true},
		{"B SELECT n->>'sum' FROM t | A " + setsField + " | B " + setsField, "sum", true},
		{"B SELECT n->>'tax' FROM t | A " + setsField + " | B " + setsField, "sum", false},
	} {
		o := outcome.Opaque{Table: counter, Column: "n", Field: c.field, Rows: 1, Values: []string{"final value"}}
		if _, found := overwriter(parseRun(c.steps), o); found != c.want {
			t.Errorf("%s: want %t", c.steps, c.want)
		}
	}
}

// A run with the outcome of a serial order is still a warning if it overwrites an opaque column.
func TestVerdictOnAnOverwrite(t *testing.T) {
	const script = "A SELECT s FROM t | B SELECT s FROM t | A UPDATE t SET s = 'x' | B UPDATE t SET s = 'y'"
	table := &outcome.Table{Name: "t", Columns: []outcome.Column{{Name: "s"}}}
	leaving := func(s string) outcome.Outcome {
		return outcome.Outcome{Changes: outcome.Changes{{Table: table, Added: []outcome.Row{{s}}}}}
	}
	b := newBaselines([]string{"x", "x"}, map[string]string{"A,B": ""})
	b.comparer.Learn("A,B", []outcome.Outcome{leaving("one"), leaving("two")})
	r := record(t, newEnvironment(t), script)
	b.byOrder["A,B"].samples[0].outcome, r.outcome = leaving("one"), leaving("three")
	v, err := b.judge(t.Context(), r)
	if got := describeVerdict(v, err); got != "overwrite of B near A,B: t/s" || v.Opaque.Column != "s" {
		t.Errorf("got %s", got)
	}
}

// An interrupt during a reference run or a confirmation is an error, and leaves no finding.
func TestInterruptedVerdicts(t *testing.T) {
	x, r := newScriptedExplorer(t, newEnvironment(t), "")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	late := parseRun("A " + writes + " | A " + reads + "[1] => 0 bad")
	late.schedule = r.schedule
	for _, r := range []*run{r, late} {
		if err := x.examine(ctx, r, x.report.Races); err == nil || x.report.Findings != nil {
			t.Errorf("got %v and %+v", err, x.report.Findings)
		}
	}
}

func TestProgressOfAConfirmation(t *testing.T) {
	x, r := newScriptedExplorer(t, newEnvironment(t), "ok ok")
	out, err := os.Create(filepath.Join(t.TempDir(), "progress"))
	check(t, err)
	defer out.Close()
	synctest.Test(t, func(*testing.T) { x.runner.progress = progress.NewLogged(out) }) // long ago, so a line is due
	check(t, x.examine(t.Context(), r, x.report.Races))
	if got, _ := os.ReadFile(out.Name()); string(got) != "conclave: confirming A; 3 runs, 0 findings\n" {
		t.Errorf("got %q", got)
	}
}

// A client gets the same messages whether or not the commit of its statement is held.
func TestHeldCommitsAreInvisible(t *testing.T) {
	e := newEnvironment(t)
	const insert = "/* comment */ INSERT INTO t SELECT max(id) + %s FROM t RETURNING id"
	for _, sql := range []string{fmt.Sprintf(insert, "1"), fmt.Sprintf(insert, "0"), fmt.Sprintf(insert, "missing")} {
		for _, messages := range [][]pgproto3.FrontendMessage{
			{&pgproto3.Query{String: sql}},
			{&pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Sync{}},
		} {
			want, _ := exchange(t, e, messages)
			e.gate.Begin(e.db.Catalog(), gate.HoldUnlessPlain)
			got, steps := exchange(t, e, messages)
			if wantSteps := 2 - strings.Count(want, "ErrorResponse"); got != want || steps != wantSteps {
				t.Errorf("%s in %d steps:\n got %s\nwant %s", sql, steps, got, want)
			}
		}
	}
}

// exchange sends messages through the gate. It returns the replies, and the number of steps.
func exchange(t *testing.T, e *environment, messages []pgproto3.FrontendMessage) (replies string, steps int) {
	conn, err := pgconn.Connect(t.Context(), e.endpoints[0].URL())
	check(t, err)
	done := make(chan error)
	go func() {
		wire := conn.Frontend()
		readies := 0
		for _, m := range messages {
			wire.Send(m)
			switch m.(type) {
			case *pgproto3.Query, *pgproto3.Sync:
				readies++
			}
		}
		err := wire.Flush()
		for err == nil && strings.Count(replies, "ReadyForQuery") < readies {
			var m pgproto3.BackendMessage
			m, err = wire.Receive()
			replies += fmt.Sprintf("%T %+[1]v\n", m)
		}
		done <- err
	}()
	steps = len(passSteps(t, e, 0, done))
	check(t, conn.Close(t.Context()))
	e.gate.Open()
	check(t, e.restore(t.Context()))
	return replies, steps
}

// passSteps lets the steps of a command run until done has a result, and returns them.
func passSteps(t *testing.T, e *environment, command int, done <-chan error) (steps []report.Event) {
	for {
		select {
		case err := <-done:
			check(t, err)
			return steps
		case <-e.gate.Changed():
		}
		if p := e.gate.Pending(command); len(p.Held) > 0 {
			e.gate.Pass(p.Held[0])
		} else if len(p.Answered) > 0 {
			steps = append(steps, report.Event{Request: p.Answered[0]})
			e.gate.Pass(p.Answered[0])
		}
	}
}
