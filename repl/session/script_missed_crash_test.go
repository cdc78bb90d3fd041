package session

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	advisedLine    = regexp.MustCompile(`^  (?:in|move) line (\d+).*, write (.*)$`)
	advisedSetting = regexp.MustCompile(`^  before the .*, add (.*)$`)
)

// followAdvice makes the edits that advice names. It adds a setting at the start of the line with the first BEGIN, or
// else of the first line.
func followAdvice(t *testing.T, script string, advice []string) string {
	t.Helper()
	lines := strings.Split(script, " / ")
	setting := ""
	for _, edit := range advice[1:] {
		if m := advisedLine.FindStringSubmatch(edit); m != nil {
			number, _ := strconv.Atoi(m[1])
			lines[number-1] = m[2]
		} else if m := advisedSetting.FindStringSubmatch(edit); m != nil {
			setting = m[1] + "; "
		} else {
			t.Fatalf("%s: cannot follow %q", script, edit)
		}
	}
	edited := strings.Join(lines, " / ")
	start := max(strings.Index(edited, "BEGIN"), 0)
	return edited[:start] + setting + edited[start:]
}

func TestAdviceAfterMissedCrashMakesItHappen(t *testing.T) {
	const begin = "BEGIN / PUT alice 1 / PUT zoe 2 / "
	for _, c := range []struct{ script, cause string }{
		{begin + "KILL n2 AT vote.sent / COMMIT / RECOVER n2 / SCAN", "T1 wrote nothing there"},
		{begin + "KILL n3 AT votes.in / COMMIT / RECOVER n3 / SCAN", "n1 was the coordinator"},
		{begin + "KILL n2 n3 AT ack.sent / COMMIT / RECOVER n2 n3", "T1 wrote nothing there"},
		{begin + "KILL n3 AT vote.sent 2 / COMMIT / RECOVER n3", "n3 has reached vote.sent only 1 time."},
		{begin + "KILL n2 AT precommit.logged / COMMIT / RECOVER n2", "needs SET protocol three-phase"},
		{begin + "KILL n1 AT commit.wait / COMMIT / RECOVER n1", "needs SET timestamps truetime"},
		{begin + "COMMIT / KILL n3 AT vote.sent / RECOVER n3", "n3 has not reached vote.sent since line 5"},
		{"KILL n2 AT vote.sent / PUT bob 1 / MSET a 1 z 1 / PUT bob 2 / RECOVER n2", "T2 wrote nothing there"},
		{"KILL n2 AT vote.sent / PUT zoe 1 / RECOVER n2", "its only key is on n3"},
		{"KILL n2 AT votes.in / MSET x 1 y 2 / RECOVER n2", "so the commit took one phase"},
		{"CLUSTER REPLICAS 3 / KILL n2 AT vote.sent / MSET a 1 z 1 / RECOVER n2", "only the leader n1 votes"},
	} {
		advice := runForAdvice(t, Config{}, c.script).scriptReport().Describe(false)
		said := strings.Join(advice, "\n")
		if !strings.Contains(said, c.cause) || strings.Contains(said, "=> ERROR") {
			t.Errorf("%s: the advice is %q, want the cause %q and no expectation", c.script, said, c.cause)
			continue
		}
		// The dashboard has four rows of 80 columns for the advice, less its label, indents and ragged ends.
		if sentences := joinAdvice(advice); len(sentences) > 270 {
			t.Errorf("%s: the advice has %d characters: %s", c.script, len(sentences), sentences)
		}
		// RECOVER succeeds only after a crash, and a crash point that stays armed is a failure.
		edited := followAdvice(t, c.script, advice)
		if failures := runForAdvice(t, Config{}, edited).Failures(); len(failures) > 0 {
			t.Errorf("%s\n%s\n%s: %v", c.script, said, edited, failures)
		}
	}
}

func TestNodeUpWithoutCrashPointCanBeExpected(t *testing.T) {
	s := runForAdvice(t, Config{}, "KILL n3 AT vote.sent / RECOVER n2 / SCAN")
	if said := s.scriptReport().StopSentences(); !strings.Contains(said, "RECOVER n2 => ERROR NODE_UP") {
		t.Errorf("the advice is %q", said)
	}
}
