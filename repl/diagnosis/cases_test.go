package diagnosis_test

import (
	"os"
	"strings"
	"testing"

	"conclave/repl/session"
	"conclave/util/testutil/golden"
)

func newRun(t *testing.T, trace int) *run {
	s, err := session.New(session.Config{Policy: session.Prompt, Trace: trace})
	if err != nil {
		t.Fatal(err)
	}
	return &run{t: t, s: s}
}

// Each line of cases.txt is a run that ends with WHY, in which \n ends a PLAY. The golden file has each line with its answer.
func TestCases(t *testing.T) {
	src, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for line := range strings.Lines(string(src)) {
		got.WriteString(line)
		if strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#") {
			continue
		}
		why := newRun(t, 0).exec(strings.ReplaceAll(line, `\n`, "\n"))
		if why.Error != nil {
			t.Errorf("%s: %s", line, why.Error.Message)
		}
		if n := len(strings.Fields(why.Text)); n >= 160 {
			t.Errorf("%s: %d words", line, n)
		}
		got.WriteString("    " + strings.ReplaceAll(why.Text, "\n", "\n    ") + "\n")
	}
	golden.Hold(t, "testdata/cases.golden", got.String())
}

func TestTruncatedTraceIsNotGuessedFrom(t *testing.T) {
	r := newRun(t, 1000)
	r.exec("BEGIN; PUT ann 1; PUT zoe 1; DROP n3 n1; COMMIT")
	for range 100 {
		before := r.exec("WHY T1").Text
		r.exec("PUT joe 1")
		isWhole := strings.HasPrefix(before, "T1 aborted, because the vote of n3 was lost.")
		if !isWhole && !strings.HasPrefix(before, "T1 aborted, but the trace does not reach back") {
			t.Fatal(before)
		}
	}
	if last := r.exec("WHY T1"); len(last.Account.Steps) > 0 {
		t.Errorf("the trace cannot have T1 any more:\n%s", last.Text)
	}
}

// EXPLORE asks WHY in a paused cluster without a trace.
func TestBlockedStatementIsExplainedWithoutATrace(t *testing.T) {
	why := newRun(t, -1).exec("BEGIN; MSET ann 1 zoe 1; KILL n1 AT votes.in; COMMIT; AUTO OFF; b: GET zoe; STEP; WHY b").Text
	if !strings.Contains(why, "T1 is in doubt on n3, and its coordinator n1 is down.") {
		t.Error(why)
	}
}

// The events that an account reads are those of its transaction, however long the run is.
func TestCostDoesNotDependOnTheRun(t *testing.T) {
	eventsRead := func(others int) int {
		r := newRun(t, 100_000)
		puts := strings.Repeat("PUT joe 1; ", others)
		r.exec(puts + "a: BEGIN; PUT ann 1; PUT zoe 1; main: " + puts + "a: COMMIT; main: " + puts)
		return len(r.s.Cluster().Tooling().TxnEvents(uint64(others + 1)))
	}
	if short, long := eventsRead(2), eventsRead(100); short != long || short == 0 {
		t.Errorf("it reads %d events in a short run, and %d in a long one", short, long)
	}
}
