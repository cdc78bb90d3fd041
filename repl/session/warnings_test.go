package session

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/testutil/rulefile"
)

// typist enters lines as the prompt does.
type typist struct {
	sess      *Sessions
	numPastes int

	// What the latest input has led to.
	output   string
	warnings []result.Warning
	fix      string
}

// enter enters lines, as one paste unless paste is notPasted.
func (u *typist) enter(paste int, lines ...string) {
	u.output = ""
	u.warnings = nil
	u.fix = ""
	u.sess.Tooling().SetPaste(paste)
	for _, line := range lines {
		stmts, _ := lang.ParseLine(line, 1)
		u.run(stmts)
	}
}

func (u *typist) run(stmts []lang.Statement) {
	skipped := u.sess.Line(stmts, func(rest []lang.Statement) bool {
		u.sess.Stream(rest[0], Place{File: "-"}, u.record)
		return true
	})
	u.output += skipped + "\n"
}

func (u *typist) record(r *Result) {
	u.output += outputOf([]Result{*r})
	if r.Error != nil {
		u.fix = r.Error.Fix
	}
	for _, w := range r.Warnings {
		u.warnings = append(u.warnings, w)
		u.fix = w.Fix
	}
}

// TestWarnings runs the rules in testdata/warnings, and again with a replay after each line. Their lines are:
//
//	statements     typed lines, separated by " / "; each expectation must hold
//	<paste> lines  the same, as one paste
//	! CODE text    their next warning has the code, and contains the text; any other warning is a failure
//	+ text         their output contains the text
//	- text         their output does not contain it
//	<fix> line     their last fix is the line, or is empty. It is entered, and must cause no error
func TestWarnings(t *testing.T) {
	markers := []string{"!", "+", "-", "<paste>", "<fix>"}
	rulefile.Each(t, "testdata/warnings/*.txt", markers, func(t *testing.T, rule rulefile.Rule) {
		checkWarnings(t, rule.Lines, false)
		if !t.Failed() {
			checkWarnings(t, rule.Lines, true)
		}
	})
}

func checkWarnings(t *testing.T, lines []rulefile.Line, replays bool) {
	u := &typist{sess: newOnEngine(t, Config{})}
	var owedFix string
	for _, line := range append(slices.Clip(lines), rulefile.Line{Place: "the end"}) {
		fail := func(problem string) {
			t.Fatalf("%s (replays: %v): %s\n%s\n%s", line.Place, replays, line, problem, u.output)
		}
		if line.Marker != "!" && len(u.warnings) > 0 {
			fail("an unexpected warning precedes it")
		}
		switch line.Marker {
		case "!":
			code, text, _ := strings.Cut(line.Text, " ")
			if len(u.warnings) == 0 || u.warnings[0].Code != code || !strings.Contains(u.warnings[0].Message, text) {
				fail(fmt.Sprint("the warnings are ", u.warnings))
			}
			owedFix = u.warnings[0].Fix
			u.warnings = u.warnings[1:]
			continue
		case "+", "-":
			if strings.Contains(u.output, line.Text) != (line.Marker == "+") {
				fail("the output differs")
			}
			continue
		case "<fix>":
			if u.fix != line.Text {
				fail("the fix is " + u.fix)
			}
			owedFix = ""
			u.enter(notPasted, u.fix)
			if strings.Contains(u.output, ": error ") {
				fail("the fix has failed")
			}
		case "<paste>":
			u.numPastes++
			u.enter(u.numPastes, strings.Split(line.Text, " / ")...)
		default:
			u.enter(notPasted, strings.Split(line.Text, " / ")...)
		}
		if owedFix != "" {
			fail("the rule does not run the fix " + owedFix)
		}
		skipsExpectation := strings.Contains(u.output, "skipped: ") && strings.Contains(line.Text, "=>")
		if skipsExpectation || strings.Contains(u.output, errcode.Expectation) {
			fail("an expectation does not hold")
		}
		if replays {
			if err := u.sess.Return(u.sess.Mark()); err != nil {
				fail(err.Error())
			}
		}
	}
}

// transferForm is a way to move 7 of 12 units from bob to zoe.
type transferForm struct {
	setup, debit, credit string
	balances             [2]string // the statements that read them
}

var transferForms = []transferForm{
	{"MSET bob 10 zoe 2", "INCR bob -7", "INCR zoe 7", [2]string{"GET bob", "GET zoe"}},
	{"MSET bob 10 zoe 2", "PUT bob 3", "PUT zoe 9", [2]string{"GET bob", "GET zoe"}},
	{"MSET bob 10 zoe 2", "CPUT bob 10 3", "CPUT zoe 2 9", [2]string{"GET bob", "GET zoe"}},
	{
		"CREATE TABLE acct (name TEXT PRIMARY KEY, n INT); INSERT INTO acct VALUES ('bob', 10), ('zoe', 2)",
		"UPDATE acct SET n = n - 7 WHERE name = 'bob'", "UPDATE acct SET n = n + 7 WHERE name = 'zoe'",
		[2]string{"SELECT n FROM acct WHERE name = 'bob'", "SELECT n FROM acct WHERE name = 'zoe'"},
	},
}

// withOneMistake returns variants of a script that have one fault or typo. A fault lasts for one line, or to the end.
func withOneMistake(script []string) (variants [][]string) {
	for at, line := range script {
		for _, fault := range []string{"KILL n1", "KILL n2", "KILL n3", "KILL ALL", "PARTITION n3", "DROP n1 n3"} {
			faulty := slices.Insert(slices.Clone(script), at, fault)
			variants = append(variants, faulty, slices.Insert(slices.Clone(faulty), at+2, "HEAL; RECOVER ALL"))
		}
		keyword, rest, _ := strings.Cut(line, " ")
		for _, typo := range []string{
			line[1:], line[:1] + line[2:], line[1:2] + line[:1] + line[2:], keyword + "X " + rest,
			keyword + rest, line + ` "`, line + " 1 1", strings.Replace(line, "WHERE", "WHRE", 1),
		} {
			variants = append(variants, slices.Replace(slices.Clone(script), at, at+1, typo))
		}
	}
	return variants
}

// After any one mistake in a transfer, the sum holds, or COMMIT names the missing write, and its fix lets
// ROLLBACK restore the sum. A paste always keeps the sum.
func TestTransferWithOneMistake(t *testing.T) {
	numWarned := 0
	for _, setting := range []string{"mode optimistic", "mode pessimistic", "mode locking", "dialect postgres"} {
		for _, form := range transferForms {
			for _, script := range withOneMistake([]string{"BEGIN", form.debit, form.credit, "COMMIT"}) {
				form.check(t, setting, script, 1)
				if form.check(t, setting, script, notPasted) {
					numWarned++
				}
			}
		}
	}
	if numWarned < 100 {
		t.Errorf("only %d transfers have lost a write", numWarned)
	}
}

func (f transferForm) check(t *testing.T, setting string, script []string, paste int) (isWarned bool) {
	u := &typist{sess: newOnEngine(t, Config{})}
	u.enter(notPasted, "SET "+setting, f.setup)
	u.enter(paste, script...)
	report := fmt.Sprintf("%s, paste %d: %q\n%s", setting, paste, script, u.output)
	isMissingWrite := func(w result.Warning) bool { return w.Code == "MISSING_WRITE" }
	if i := slices.IndexFunc(u.warnings, isMissingWrite); i >= 0 {
		w := u.warnings[i]
		isNamed := func(line string) bool { return strings.Contains(w.Message, line) }
		if paste != notPasted || !slices.ContainsFunc(script, isNamed) || !strings.Contains(u.output, ": error ") {
			t.Errorf("a wrong warning: %s", report)
		}
		u.enter(notPasted, w.Fix)
		isWarned = true
	}
	exec(t, u.sess, "ROLLBACK; HEAL; RECOVER ALL; ADVANCE 1m")
	sum := 0
	for _, read := range f.balances {
		r := exec(t, u.sess, read)[0]
		n, _ := strconv.Atoi(cmp.Or(r.Selected(1), r.Value.S))
		sum += n
	}
	if sum != 12 {
		t.Errorf("the sum is %d: %s", sum, report)
	}
	return isWarned
}

func TestSchemaChangeCorrectsNoMissingRows(t *testing.T) {
	const failedCopy, failedCheck = "INSERT INTO copy SELECT * FROM t;", "ALTER TABLE t ADD CHECK (n IS NOT NULL);"
	for _, test := range []struct {
		failed, next string
		isWarned     bool
	}{
		{failedCopy, "ALTER TABLE copy RENAME TO renamed;", true},
		{failedCopy, "INSERT INTO copy SELECT id, id FROM t;", false},
		{failedCheck, "DELETE FROM t;", true},
		{failedCheck, "ALTER TABLE t ADD CHECK (id IS NOT NULL);", false},
	} {
		u := &typist{sess: newOnEngine(t, Config{})}
		u.enter(notPasted, "CREATE TABLE t (id INT PRIMARY KEY, n INT);", "INSERT INTO t VALUES (1, NULL);",
			"CREATE TABLE copy (id INT PRIMARY KEY, n INT NOT NULL);", "BEGIN", test.failed, test.next, "COMMIT")
		isMissingWrite := func(w result.Warning) bool { return w.Code == "MISSING_WRITE" }
		if slices.ContainsFunc(u.warnings, isMissingWrite) != test.isWarned {
			t.Errorf("want a warning: %v\n%s", test.isWarned, u.output)
		}
	}
}

func TestStaleFixUndoesNoOtherStatement(t *testing.T) {
	for _, mistake := range []string{
		"INCR zoe, 7", "PUT zoe zoe+7", "amy: INCR zoe, 7",
	} {
		u := &typist{sess: newOnEngine(t, Config{})}
		u.enter(notPasted, strings.Split("PUT zoe 2 / "+mistake, " / ")...)
		u.enter(notPasted, "GET zoe", "LOCKS", "PUT bob 5", strings.ToLower(u.fix))
		if !strings.Contains(u.output, "would now undo a later statement") || strings.Contains(u.output, "undone") {
			t.Errorf("%s: the fix has run:\n%s", mistake, u.output)
		}
	}
}

func TestCorrectWorkDrawsNoWarning(t *testing.T) {
	text, err := os.ReadFile("testdata/correct_work.txt")
	if err != nil {
		t.Fatal(err)
	}
	for paragraph := range strings.SplitSeq(string(text), "\n\n") {
		// At a terminal, every rule checks every statement.
		u := &typist{sess: newOnEngine(t, Config{Screen: true})}
		for line := range strings.Lines(paragraph) {
			line, code, mustFail := strings.Cut(strings.TrimSpace(line), " # ")
			u.enter(notPasted, line)
			hasFailed := strings.Contains(u.output, ": error "+code)
			if len(u.warnings) > 0 || u.fix != "" || hasFailed != mustFail {
				t.Errorf("%s\n%s", line, u.output)
			}
		}
	}
}

// A write must not take the words of each missing write apart again.
func TestMissingWritesAddNoAllocations(t *testing.T) {
	allocations := func(numFailed int) float64 {
		sess := newOnEngine(t, Config{})
		exec(t, sess, "CREATE TABLE t (id INT PRIMARY KEY, n INT NOT NULL); BEGIN")
		id := 0
		insert := func(n string) {
			id++
			exec(t, sess, fmt.Sprintf("INSERT INTO t VALUES (%d, %s)", id, n))
		}
		for range numFailed {
			insert("NULL")
		}
		return testing.AllocsPerRun(100, func() { insert("0") })
	}
	if one, many := allocations(1), allocations(150); many > 1.2*one {
		t.Errorf("an INSERT has %v allocations after one failed write, and %v after 150", one, many)
	}
}

// Correcting the writes that fit in the list must not hide the one that did not fit.
func TestFullListOfMissingWritesStillWarns(t *testing.T) {
	const numListed = 200
	u := &typist{sess: newOnEngine(t, Config{})}
	u.enter(notPasted, "BEGIN")
	for i := range numListed + 1 {
		u.enter(notPasted, fmt.Sprintf("CPUT k%d old new", i))
	}
	for i := range numListed {
		u.enter(notPasted, fmt.Sprintf("PUT k%d new", i))
	}
	u.enter(notPasted, "COMMIT")
	if got := fmt.Sprint(u.warnings); !strings.Contains(got, "too many to check") {
		t.Errorf("the warnings are %s", got)
	}
}
