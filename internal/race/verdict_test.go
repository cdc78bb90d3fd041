//go:build unix

package race

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/internal/server/statement"
	"conclave/sql/types"
)

// These tests judge runs that are written out, so they need neither a database nor psql.

var counter = &outcome.Table{Name: "t", Columns: []outcome.Column{{Name: "n"}}}

// stateOf returns the changes that leave n in the table's only row, which starts as 0.
func stateOf(n string) outcome.Changes {
	if n == "0" {
		return nil
	}
	return outcome.Changes{{Table: counter, Added: []outcome.Row{{n}}, Removed: []outcome.Row{{"0"}}}}
}

// parseRun reads the steps of a run, which | separates, and after => its outcome: the value of n, and
// each command's output. An output that ends in ! has the exit code 1, and - is no answer.
//
// A step is a command's name, a statement, and after -> its tag, its SQLSTATE, or its values in
// brackets. A name in lower case leaves the transaction open. Each step uses the table of its statement.
func parseRun(text string) *run {
	steps, result, _ := strings.Cut(text, "=> ")
	r := &run{activity: make([]gate.Activity, 3)}
	r.stderr = make([]string, len(r.activity))
	for i, word := range strings.Fields(result) {
		if i == 0 {
			r.outcome.Changes = stateOf(word)
		} else if word == "-" {
			r.outcome.Answers = append(r.outcome.Answers, nil)
		} else {
			answer := &outcome.Answer{Code: strings.Count(word, "!"), Stdout: strings.TrimSuffix(word, "!")}
			r.outcome.Answers = append(r.outcome.Answers, answer)
		}
	}
	for line := range strings.SplitSeq(steps, "|") {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		st := parseStatement(line[2:])
		step := &gate.Request{
			Command: int(strings.ToUpper(line)[0] - 'A'), InTxn: line[0] >= 'a', Txn: len(r.steps),
			Statements: []*gate.Statement{st},
		}
		if own := stepsOf(r.steps, step.Command); len(own) > 0 && own[len(own)-1].InTxn {
			step.Txn = own[len(own)-1].Txn
		}
		var footprint search.Footprint
		if table := (search.Span{From: fmt.Sprint(st.Has("t"))}); st.IsRead() {
			footprint.Read(table)
		} else {
			footprint.Write(table)
		}
		if st.Err != nil {
			r.activity[step.Command].Failed = append(r.activity[step.Command].Failed, st)
		} else {
			r.activity[step.Command].Statements++
		}
		r.turns = append(r.turns, search.Turn{Command: step.Command, Shape: shapeOf(step)})
		r.steps, r.events = append(r.steps, step), append(r.events, report.Event{Request: step})
		step.Footprint = footprint
	}
	return r
}

func parseStatement(text string) *gate.Statement {
	sql, result, _ := strings.Cut(text, " -> ")
	st := &gate.Statement{Statement: statement.Split(sql, false)[0], Tag: result}
	gate.Catalog{Keys: map[string][][]string{"t": nil, "jobs": nil}}.Resolve(st, sql)
	switch {
	case strings.HasPrefix(result, "["):
		st.Tag, st.Rows, st.RowCount = "SELECT 1", [][]types.Value{nil}, 1
		for value := range strings.FieldsSeq(strings.Trim(result, "[]")) {
			known := map[string]types.Value{"t": types.OfBool(true), "f": types.OfBool(false), "NULL": {}}
			v, isKnown := known[value]
			if !isKnown {
				v = types.OfText(value)
			}
			st.Rows[0] = append(st.Rows[0], v)
		}
	case len(result) == 5:
		st.Tag, st.Err = "", &gate.Error{Code: result}
	}
	return st
}

// newBaselines returns baselines in which the serial runs are known, by the name of their order.
func newBaselines(commands []string, serial map[string]string) *baselines {
	b := &baselines{runner: &runner{commands: commands}, byOrder: map[string]*baseline{}}
	for _, line := range commands {
		b.classes = append(b.classes, slices.Index(commands, line))
	}
	b.comparer = outcome.NewComparer(outcome.State{"t": {Table: counter}}, b.classes)
	for name, text := range serial {
		base := &baseline{samples: []*run{parseRun(text)}}
		if base.order, _ = search.Parse(name); strings.HasPrefix(name, "claims") {
			base.order, base.claims = search.Serial(0, 1), []int{0, 1}
		}
		b.byOrder[name] = base
	}
	return b
}

func describeVerdict(v *verdict, err error) string {
	if v == nil || err != nil {
		return strings.TrimSuffix(fmt.Sprint(err), "<nil>")
	}
	text := fmt.Sprintf("%s of %s near %v: %s", v.Kind, search.Name(v.Command), v.Nearest,
		strings.Join(v.cause, "/"))
	for i, isSet := range []bool{v.IsByClaims, v.IsLost, v.IsSilent} {
		if isSet {
			text += []string{", by claims", ", lost", ", silent"}[i]
		}
	}
	return strings.Join(strings.Fields(text), " ")
}

const (
	writes    = "UPDATE t SET n = 1 -> UPDATE 1"
	misses    = "UPDATE t SET n = 1 WHERE n = 0 -> UPDATE 0"
	reads     = "SELECT n FROM t -> "
	claimJob  = "SELECT id FROM jobs FOR UPDATE SKIP LOCKED -> "
	claims    = "a " + claimJob + "[1] | b " + claimJob + "[2] | "
	bothWrite = "A " + writes + " | B " + writes + " "
)

func TestVerdictsOnRaces(t *testing.T) {
	b := newBaselines([]string{"x", "y"}, map[string]string{
		"A,B": bothWrite + "=> 12 first late!", "B,A": bothWrite + "=> 21 second first",
		"A": "=> 1 first -", "B": "=> 2 - first",
	})
	const race, rejectedWrite = "race of B near A,B: t.n/answer of y", "UPDATE t SET n = WHERE n ="
	const conflict = "conflict of B near A,B: "
	for text, want := range map[string]string{
		"=> 12 first late!": "", "=> 21 second first": "",
		bothWrite + "=> 1 first late!":  "race of A near A,B: t.n",
		bothWrite + "=> 1 second first": "race of A near B,A: t.n",
		bothWrite + "=> 1 first first":  race,
		bothWrite + "=> 21 first first": "race of A near B,A: answer of x",
		bothWrite + "=> 1 first late":   race,
		bothWrite + "=> 1 first no":     race,
		bothWrite + "=> 1 first no!":    race, // B has made its write

		// B gives up. That is harmless only if the rest is what A alone leaves.
		"B " + misses + " => 1 first no":                 conflict + rejectedWrite,
		"A " + misses + " => 2 no first":                 "conflict of A near B,A: " + rejectedWrite,
		"A " + misses + " | B " + misses + " => 0 no no": conflict + rejectedWrite,
		"A " + misses + " | B " + misses + " => 1 no no": "race of B near A,B: t.n/answer of x/answer of y",
		"B " + misses + " => 2 first no":                 race,
		"B " + misses + " => 1 first first":              race, // it claims to have succeeded
		"B " + misses + " => 1 first second":             conflict + rejectedWrite,
		"B " + misses + " => 1 first late!":              conflict + rejectedWrite,

		// It does not matter how B has noticed.
		"B SELECT pg_try_advisory_lock(1) -> [f] => 1 first no":      conflict + "SELECT pg_try_advisory_lock ( )",
		"B " + claimJob + "SELECT 0 => 1 first no":                   conflict + strings.TrimSuffix(claimJob, " -> "),
		"b " + reads + "[1] | B ROLLBACK -> ROLLBACK => 1 first no!": conflict + "SELECT n FROM t",
		"b " + writes + " | B ROLLBACK -> ROLLBACK => 1 first no!":   conflict + "UPDATE t SET n =",
		"=> 1 first no!": strings.TrimSpace(conflict),

		"B COMMIT -> 40001 => 1 first late!":                   "error of B near A,B: COMMIT /40001",
		"B COMMIT -> 40001 => 1 first first":                   race,
		"B COMMIT -> 23505 => 1 first late!":                   "error of B near A,B: COMMIT /23505",
		"B END -> 23505 | B COMMIT -> 40P01 => 1 first no!":    "error of B near A,B: COMMIT /40P01",
		"B COMMIT -> 23505 | B SELECT -> 25P02 => 1 first no!": "error of B near A,B: COMMIT /23505",
	} {
		r := parseRun(text)
		r.schedule = search.Serial(1, 0)
		v, err := b.judge(t.Context(), r)
		if got := describeVerdict(v, err); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		} else if v != nil && (v.Schedule.String() != "B,A" || len(v.Events) != len(r.events)) {
			t.Errorf("%s: the finding is %+v", text, v.Finding)
		}
	}
	if got := describeVerdict(b.judge(t.Context(), &run{stall: new(stallError)})); got != "" {
		t.Errorf("a run without an outcome: %s", got)
	}
}

// A command that only reads has no write to leave out. Whatever its exit code, its new answer is a wrong one,
// unless it has missed a lock or the database has aborted it.
func TestVerdictsOnReaders(t *testing.T) {
	const tries = "B SELECT pg_try_advisory_lock(1) -> "
	const steps = "A " + writes + " | " + tries + "[t] | B " + reads + "[1] "
	b := newBaselines([]string{"x", "y"}, map[string]string{
		"A,B": steps + "=> 1 ok 1", "B,A": steps + "=> 1 ok 0", "A": "=> 1 ok -",
	})
	for text, want := range map[string]report.Kind{
		steps + "=> 1 ok 7":                report.Race,
		steps + "=> 1 ok no!":              report.Race,
		tries + "[f] => 1 ok no!":          report.Conflict,
		"B " + reads + "40001 => 1 ok no!": report.Error,
		"B " + reads + "55P03 => 1 ok no!": report.Error,
		"B " + reads + "22012 => 1 ok no!": report.Race,
		"B " + reads + "P0004 => 1 ok no":  report.Race,
		tries + "P0001 => 1 ok no!":        report.Error,
		tries + "[f] => 1 ok no":           report.Conflict,
		tries + "[t] => 1 ok no":           report.Race,
	} {
		if v, err := b.judge(t.Context(), parseRun(text)); v == nil || v.Kind != want {
			t.Errorf("%s: got %s", text, describeVerdict(v, err))
		}
	}
}

// B makes no write, and exits with 0. It prints usual when it succeeds serially, and short:5 when it refuses.
func TestNumbersReportNoFailure(t *testing.T) {
	for _, c := range []struct {
		step, usual, got string
		want             report.Kind
	}{
		{misses, "ok,balance=103", "ok,balance=102", report.Race},
		{misses, "ok:1,000.50", "ok:-7", report.Race},
		{misses, "stock=2", "stock=0", report.Race},
		{misses, "ok,balance=110", "ok,balance=", report.Race},
		{misses, "110", "0", report.Race},
		{misses, "ids=[7]", "ids=[]", report.Conflict},
		{misses, "balance=110;rows=1", "balance=;rows=0", report.Conflict},
		{claimJob + "SELECT 0", "job=2", "job=", report.Conflict},
		{misses, "balance=200", "balance=400", report.Race},
		{misses, "balance=410", "balance=409", report.Race},
		{"COMMIT -> 40001", "ok:103", "ok:102", report.Race},
		{misses, "ok:103", "stale:102", report.Conflict},
		{misses, "ok:103", "short:4", report.Conflict},
		{misses, "103", "102!", report.Conflict},
		{misses, "200", "409", report.Conflict},
		{"COMMIT -> 40001", "201", "500", report.Error},
		{claimJob + "SELECT 0", "jobs=2", "jobs=0", report.Conflict},
	} {
		b := newBaselines([]string{"x", "y"}, map[string]string{
			"A,B": bothWrite + "=> 3 ok " + c.usual, "B,A": "=> 1 ok short:5", "A": "=> 1 ok -",
		})
		if v, err := b.judge(t.Context(), parseRun("B "+c.step+" => 1 ok "+c.got)); v == nil || v.Kind != c.want {
			t.Errorf("%+v: got %s", c, describeVerdict(v, err))
		}
	}
}

// B makes no write, exits with 0, and runs a query. The serial runs store the word "carol".
func TestValuesReportNoFailure(t *testing.T) {
	const name, status = "SELECT name FROM t -> ", "SELECT CASE WHEN n = 1 THEN 'saved' ELSE 'stale' END FROM t -> "
	const renames = "UPDATE t SET name = 'carol' RETURNING name -> "
	for _, c := range []struct {
		usualQuery, usual, query, got string
		want                          report.Kind
	}{
		{name + "[carol]", "saved,name=carol", name + "[bob]", "saved,name=bob", report.Race},
		{name + "[carol]", "saved,name=Carol", name + "[bob o'neil]", "saved,name=Bob_O'Neil", report.Race},
		{name + "[carol]", "carol", name + "[bob]", "bob", report.Race},
		{name + "[carol]", `{"name":"carol","n":1}`, name + "[NULL]", `{"name":null,"n":2}`, report.Race},
		{name + "[carol]", "saved,name=carol", name + "[NULL]", "saved,name=", report.Race},
		{name + "[NULL]", "saved,name=None", name + "[bob]", "saved,name=bob", report.Race},
		{name + "[110]", "ok,balance=110", name + "SELECT 0", "ok,balance=None", report.Race},
		{name + "[110]", "ok,balance=110", name + "SELECT 0", "ok,balance=<nil>", report.Race},
		{renames + "[carol]", "saved,name=carol", name + "[bob]", "saved,name=bob", report.Race},

		{name + "[carol]", "saved,name=carol", name + "[bob]", "stale,name=bob", report.Conflict},
		{name + "[carol]", "saved,name=carol", name + "[bob]", "saved,name=unchanged", report.Conflict},
		{name + "[carol]", "saved", name + "[cancelled]", "cancelled", report.Conflict},
		{name + "[carol]", "name=carol;rows=1", name + "[NULL]", "name=None;rows=0", report.Conflict},
		{name + "[carol]", "carol;200", name + "[bob]", "bob;409", report.Conflict},
		{name + "[carol]", "carol", name + "SELECT 0", "null", report.Conflict},
		{name + "[carol]", `{"error":null}`, name + "[bob]", `{"error":"stale"}`, report.Conflict},
		{name + "[t]", "saved=true", name + "[f]", "saved=false", report.Conflict},
		{name + `[{"rows":1}]`, `{"rows":1}`, name + `[{"rows":0}]`, `{"rows":0}`, report.Conflict},
		{status + "[saved]", "status=saved", status + "[stale]", "status=stale", report.Conflict},
		{claimJob + "[bob]", "job=bob", claimJob + "SELECT 0", "job=None", report.Conflict},
	} {
		b := newBaselines([]string{"x", "y"}, map[string]string{
			"A,B": bothWrite + "| B " + c.usualQuery + " => carol ok " + c.usual, "B,A": "=> 1 ok short:5", "A": "=> 1 ok -",
		})
		r := parseRun("B " + misses + " | B " + c.query + " => 1 ok " + c.got)
		if v, err := b.judge(t.Context(), r); v == nil || v.Kind != c.want {
			t.Errorf("%+v: got %s", c, describeVerdict(v, err))
		}
	}
}

// B changes one row in each serial order, and none in the run.
func TestZeroReportsFailureOnlyAsRowCount(t *testing.T) {
	for _, c := range []struct {
		first, second, got string
		want               report.Kind
	}{
		{"updated=1", "updated=1", "updated=0", report.Conflict},
		{"rows=1;n=102", "rows=1;n=103", "rows=0;n=102", report.Conflict},
		{"stock=1", "stock=2", "stock=0", report.Race},
		{"errors=0;n=102", "errors=0;n=103", "errors=0;n=101", report.Race},
	} {
		b := newBaselines([]string{"x", "y"}, map[string]string{
			"B,A": bothWrite + "=> 3 ok " + c.first, "A,B": bothWrite + "=> 3 ok " + c.second, "A": "=> 1 ok -",
		})
		if v, err := b.judge(t.Context(), parseRun("B "+misses+" => 1 ok "+c.got)); v == nil || v.Kind != c.want {
			t.Errorf("%+v: got %s", c, describeVerdict(v, err))
		}
	}
}

func TestMissingNumberReportsNoFault(t *testing.T) {
	b := newBaselines([]string{"x"}, map[string]string{"A": "A " + writes + " => 1 ok:110"})
	for answer, isFault := range map[string]bool{"ok:": true, "ok:None": true, "None": false, "ok:!": false, "ok:0": false, "failed:": false} {
		r := parseRun("A " + writes + " => 0 " + answer)
		r.schedule = *schedule("A:conflict@1")
		r.hit = r.steps[0]
		if v, err := b.judge(t.Context(), r); (v != nil) != isFault {
			t.Errorf("%s: got %s", answer, describeVerdict(v, err))
		}
	}
}

func TestLateReadNamesTheChangedAnswer(t *testing.T) {
	first, second := &outcome.Answer{Stdout: "order 1"}, &outcome.Answer{Stdout: "order 2"}
	v := new(verdict)
	v.Command = 1
	v.Difference.Answers = []outcome.AnswerDifference{{Got: second, Want: first}, {Command: 1, Got: second, Want: second}}
	v.omitEqualAnswers()
	if v.Command != 0 || len(v.Difference.Answers) != 1 {
		t.Errorf("got %+v", v.Finding)
	}
}

// Workers pass only if they have done the work of a serial run, and no race can have changed its result.
func TestVerdictsOnWorkers(t *testing.T) {
	const jobs, read = "A " + writes + " | B " + writes, "A " + reads + "[1] | "
	const locks, inserts = "SELECT n FROM t FOR UPDATE -> ", " | B INSERT INTO t VALUES (1) -> INSERT 0 1"
	for _, c := range []struct {
		name, run, reference string
		want                 report.Kind
	}{
		{"as the reference", claims + read + jobs + " => 7", jobs, ""},
		{"in another order", claims + jobs + " => 8", jobs, ""},
		{"a locked read", claims + "a " + locks + "[1] | " + jobs + " => 8", jobs, ""},
		{"a read of its own write", claims + "a " + writes + " | " + read + "B " + writes + " => 8", jobs, ""},
		{"no job", "a " + claimJob + "[NULL] | b " + claimJob + "[NULL] | " + jobs + " => 8", jobs, ""},
		{"a job is claimed again", claims + "a " + claimJob + "[1] | " + jobs + " => 8", jobs, ""},
		{"more work without a read", claims + jobs + inserts + " => 7", jobs + inserts, ""},

		{"an unlocked read", claims + read + jobs + " => 8", jobs, report.Race},
		{"a read of another row", claims + "a " + writes + " | A SELECT n FROM t WHERE id = 2 -> [1] | B " + writes + " => 8",
			jobs, report.Race},
		{"a read after its own commit", claims + "A " + writes + " | " + read + "B " + writes + " => 8", jobs, report.Race},
		{"a lock that has ended", claims + "A " + locks + "[1] | " + jobs + " => 8", jobs, report.Race},
		{"an error", claims + jobs + " | B UPDATE t SET n = 1 -> 23505 => 8", jobs, report.Race},
		{"a job is claimed twice", "a " + claimJob + "[1] | b " + claimJob + "[1] | " + jobs + " => 8", jobs, report.Race},
		{"one worker", "a " + claimJob + "[1] | a " + claimJob + "[2] | " + jobs + " => 8", jobs, report.Race},

		{"less work", claims + "A " + writes + " => 8", jobs, report.Queue},
		{"other rows", claims + jobs + " => 0", jobs, report.Queue},
		{"a lock on no row", claims + "a " + locks + "SELECT 0 | " + jobs + " => 8", jobs, report.Queue},
		{"a phantom", claims + "a " + locks + "[1] | " + jobs + inserts + " => 8", jobs + inserts, report.Queue},
		{"a job in two transactions", claims + jobs + " | A " + writes + " => 8", jobs + " | A " + writes, report.Queue},
		{"the reference does more after a read", claims + " => 7", read + jobs + inserts, report.Queue},
		{"the reference loses an update", claims + " => 7", read + "B " + writes + " | A " + writes, report.Queue},
	} {
		b := newBaselines([]string{"x", "y"}, map[string]string{
			"A,B": jobs + " => 1 ok ok", "B,A": jobs + " => 2 ok ok", "claims[0 1]": c.reference + " => 7 ok ok",
		})
		b.byOrder["claims[0 1 0]"] = b.byOrder["claims[0 1]"]
		v, err := b.judge(t.Context(), parseRun(c.run+" ok ok"))
		if got := describeVerdict(v, err); strings.Split(got, " ")[0] != string(c.want) {
			t.Errorf("%s: got %s", c.name, got)
		}
	}
}

// Identical commands have one name in a finding, and an answer of either is serial for both.
func TestVerdictsOnTwins(t *testing.T) {
	b := newBaselines([]string{"x", "x"}, map[string]string{"A,B": "=> 2 one two", "A": "=> 1 one -"})
	for text, want := range map[string]string{
		"=> 2 two one": "", "=> 2 no no": "race of B near A,B: answer of x",
		"B " + misses + " => 1 one one": "race of B near A,B: t.n/answer of x",
	} {
		if got := describeVerdict(b.judge(t.Context(), parseRun(text))); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

// A wrong answer is only a warning if a reference run shows that a read after the last write is its reason.
func TestVerdictsOnLateReads(t *testing.T) {
	b := newBaselines([]string{"x", "y"}, map[string]string{"A,B": "=> 2 1 2", "B,A": "=> 2 2 1"})
	like := func(first, last string) string {
		return "A " + reads + first + " | A " + writes + " | A " + reads + last + " | B " + reads + "[0] "
	}
	token := strings.Repeat("x", 11)
	for _, c := range []struct {
		run, reference string
		want           report.Kind
	}{
		{like("[0]", "[2]") + "=> 2 2 2", like("[0]", "[1]") + "=> 2 1 2", report.Answer},
		{like("[0]", "[2]") + "=> 2 2! 2", like("[0]", "[1]") + "=> 2 1 2", report.Race},
		{like("[0]", "[2]") + "=> 3 2 2", like("[0]", "[1]") + "=> 2 1 2", report.Race},
		{like("[0]", "[2]") + "=> 2 2 2", like("[0]", "[1]") + "=> 2 1 1", report.Race},
		{like("[0]", "[2]") + "=> 2 2 2", like("[1]", "[1]") + "=> 2 1 2", report.Race},
		{like("[0]", "[2]") + "=> 2 2 2", like("[0]", "[1]") + "| B SELECT => 2 1 2", report.Race},
		{like("[0]", "[2]") + "=> 2 2 2", "A " + reads + "[0] => 2 1 2", report.Race},
		{like("[0]", "[2]") + "=> 2 2 2", "stalls", report.Race},
		{like("[a"+token+"]", "[2]") + "=> 2 2 2", like("[b"+token+"]", "[1]") + "=> 2 1 2", report.Answer},
		{like("[a"+token+"]", "[2]") + "=> 2 2 2", like("["+token+"]", "[1]") + "=> 2 1 2", report.Race},
		{"A " + writes + " | A " + reads + "[2] => 2 2 2", "A " + writes + " | A " + reads + "[1] => 2 1 2", report.Answer},
		{"A " + reads + "[0] | A " + writes + " => 2 2 2",
			"A " + reads + "[0] | A " + writes + " => 2 1 2", report.Race},
	} {
		r := parseRun(c.run)
		if c.reference == "stalls" {
			r.reference = parseRun(like("[0]", "[1]") + "=> 2 1 2")
			r.reference.stall = new(stallError)
		} else {
			r.reference = parseRun(c.reference)
		}
		if v, err := b.judge(t.Context(), r); err != nil || v == nil || v.Kind != c.want {
			t.Errorf("%+v: got %s", c, describeVerdict(v, err))
		}
	}
	for text, want := range map[string]lateRead{
		"A " + reads + "[1] | A " + reads + "[1]":                               {},
		"A " + writes + " | A COMMIT | A " + reads + "[1] | A " + reads + "[1]": {1, 2},
		"A " + writes + " | A " + reads + "[1] | A " + writes:                   {3, 0},
	} {
		if got := findLateRead(parseRun(text).steps); got != want {
			t.Errorf("%s: got %+v", text, got)
		}
	}
	for pair, want := range map[[2]string]bool{
		{writes, misses}: false, {writes, "UPDATE u SET n = 1 -> UPDATE 1"}: false,
		{writes, "UPDATE t SET n = 1 -> UPDATE 2"}:                               false,
		{"DELETE FROM t RETURNING n -> [1]", "DELETE FROM t RETURNING n -> [2]"}: true,
	} {
		if sameResult(parseStatement(pair[0]), parseStatement(pair[1])) != want {
			t.Errorf("%q: want %t", pair, want)
		}
	}
}

// The command B reads, and then commits n = 1 and n = 2. A fault hits one of its steps.
func TestVerdictsOnFaults(t *testing.T) {
	const steps = "B " + reads + "[0] | B " + writes + " | B DELETE FROM t -> DELETE 1 "
	b := newBaselines([]string{"x", "y"}, map[string]string{"B": steps + "=> 2 - ok"})
	normal := b.byOrder["B"].samples[0]
	normal.states, normal.commits = []outcome.Changes{stateOf("1"), stateOf("2")}, normal.steps[1:]
	_ = b.comparer.Ignore("stdout")
	for _, c := range []struct {
		hit           int
		outcome, want string
	}{
		{1, "2 - error!", ""}, {1, "0 - error!", ""}, {1, "0 - error", ""}, {1, "0 - ok!", ""}, {-1, "3 - ok", ""},
		{1, "0 - ok", "fault of B near B: t.n/UPDATE t SET n = ;, lost, silent"},
		{2, "1 - ok", "fault of B near B: t.n/DELETE FROM t ;, lost, silent"},
		{2, "1 - error!", "partial of B near B: t.n, lost"},
		{2, "3 - error!", "fault of B near B: t.n/DELETE FROM t ;"},
		{0, "3 - ok", "fault of B near B: t.n, silent"},
	} {
		r := parseRun(steps + "=> " + c.outcome)
		if r.schedule = *schedule("B:conflict@1"); c.hit >= 0 {
			r.hit = r.steps[c.hit]
		}
		v, err := b.judge(t.Context(), r)
		if got := describeVerdict(v, err); got != c.want || v != nil && v.Commits != 2 {
			t.Errorf("%+v: got %s", c, got)
		}
	}
	r := parseRun(steps + "=> 3 - ok")
	r.steps[0].Txn = 1 // now the read is in the transaction of the first write
	r.schedule, r.hit = *schedule("B:conflict@1"), r.steps[0]
	if got := describeVerdict(b.judge(t.Context(), r)); !strings.Contains(got, "t.n/UPDATE") {
		t.Errorf("got %s", got)
	}
	normal.steps = normal.steps[1:] // now that write is the first step
	if got := describeVerdict(b.judge(t.Context(), r)); !strings.Contains(got, "t.n/UPDATE") {
		t.Errorf("got %s", got)
	}
}

func TestSteeringOfReferenceRuns(t *testing.T) {
	// A writes in its second step, and reads in its fourth. B's second step is a write too.
	late, claimed := runMode{lateReads: []lateRead{{2, 3}, {2, 0}, {}}}, runMode{claims: []int{0, 1, 0}}
	early := runMode{lateReads: []lateRead{{1, 1}, {1, 0}, {}}} // both write at once, and A then reads
	for _, c := range []struct {
		mode          runMode
		steps         string // the commands of those so far; the last is the current one
		enabled       search.Set
		planned, want int // -1 leaves the turn to the schedule
	}{
		{runMode{}, "00", 0b11, 1, -1}, {late, "", 0b11, 0, -1},
		{late, "000", 0b11, 1, 0}, {late, "000", 0b10, 1, -1}, {late, "00", 0b11, 1, -1},
		{late, "111", 0b11, 0, -1},
		{late, "001", 0b11, 1, 0}, {late, "001", 0b10, 1, -1}, {late, "01", 0b11, 1, -1},
		{late, "0011", 0b11, 1, -1}, {late, "110", 0b11, 0, -1}, {late, "0001", 0b11, 1, 0},
		{early, "0", 0b11, 1, 0}, {early, "02", 0b111, 1, 0}, {early, "2", 0b111, 1, -1},
		{claimed, "", 0b11, 1, 0}, {claimed, "0", 0b11, 1, 0}, {claimed, "0", 0b110, 2, 1},
		{claimed, "01", 0b101, 2, 0}, {claimed, "0101", 0b101, 2, -1},
	} {
		s := &scheduler{runner: &runner{environment: &environment{gate: gate.New("", nil)}}, mode: c.mode, current: -1}
		s.result = new(run)
		for _, digit := range c.steps {
			s.current, _ = strconv.Atoi(string(digit))
			s.result.steps = append(s.result.steps, parseRun(search.Name(s.current)+" "+claimJob+"[1]").steps...)
		}
		if got, ok := s.steer(c.planned, c.enabled); ok != (c.want >= 0) || ok && got != c.want {
			t.Errorf("%+v: got %d, %t", c, got, ok)
		}
	}
}
