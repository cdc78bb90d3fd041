package report

import (
	"encoding/xml"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"conclave/internal/lab/check"
	"conclave/internal/lab/labtest"
	"conclave/internal/lab/wire"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

func run(t *testing.T, options string, stage int) check.Result {
	t.Helper()
	c := &check.Checker{Start: func(seed int) wire.Process { return labtest.New(options, seed) }}
	result, err := c.Run(t.Context(), check.Stages[stage-1])
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// checkSafe checks the width and the characters of a result's text, and the syntax of its XML.
func checkSafe(t *testing.T, r check.Result) {
	t.Helper()
	for line := range strings.SplitSeq(Stage(r), "\n") {
		isInput := r.Failure != nil && line == r.Failure.Input
		if (phrase.Width(line) > width && !isInput) || clean(line) != line {
			t.Errorf("the line %q is too long or unsafe", line)
		}
	}
	for _, document := range []string{SVG(r), string(JUnit([]check.Result{r}))} {
		for d := xml.NewDecoder(strings.NewReader(document)); ; {
			token, err := d.Token()
			if element, ok := token.(xml.StartElement); ok && element.Name.Local == "script" || err != nil && err != io.EOF {
				t.Fatalf("%v %v in\n%s", token, err, document)
			} else if err != nil {
				break
			}
		}
	}
}

func TestReports(t *testing.T) {
	for options, stage := range map[string]int{
		"answers-before-log prints": 6, "counts-votes": 4, "does-not-log-yes": 5, "no-resend no-polling": 3,
		"no-polling no-resend": 5, "presumes-abort-while-voting": 4,
		"aborts-in-doubt": 3, "throws-on-late-vote": 2, "set-order": 1, "needs-two-votes": 8, "mixes-votes": 9,
		"never-reads-log": 5, "commits-on-late-yes": 4, "gives-up-late": 6, "votes-yes-after-giving-up": 4,
	} {
		t.Run(options, func(t *testing.T) {
			t.Parallel()
			r := run(t, options, stage)
			checkSafe(t, r)
			golden.Hold(t, filepath.Join("testdata", strings.Fields(options)[0]+".txt"), Stage(r))
			if options == "answers-before-log prints" || options == "does-not-log-yes" {
				golden.Hold(t, filepath.Join("testdata", strings.Fields(options)[0]+"-linear.txt"), LinearStage(r))
			}
		})
	}
}

// These runs have messages of a node to itself, duplicates, losses at a node that is down, and too
// many rows.
func TestUnusualRunsAreDrawn(t *testing.T) {
	t.Parallel()
	for _, options := range testsize.Pick([]string{"stalls-in-chatter prints"}, []string{
		"stalls-in-chatter prints", "floods", "gives-up-late", "aborts-on-any-no", "obeys-late-abort",
		"does-not-log-commit", "silent-recovery", "ignores-own-log", "cooperative peer-in-doubt-says-abort",
	}) {
		for _, stage := range testsize.Pick([]int{7}, []int{7, 8}) {
			checkSafe(t, run(t, options, stage))
		}
	}
}

func TestProgramTextIsData(t *testing.T) {
	t.Parallel()
	const hostile = "\x1b[2J\u009b\u202e<script>&</script>\r\t日本語"
	long := strings.Repeat(hostile, 20)
	value := wire.Encode(map[string]any{"type": long, "txn": long})
	r := run(t, "answers-before-log", 6)
	r.Stage.Txns = 2
	f := r.Failure
	f.Summary, f.Advice, f.Output, f.Answers[0] = long, long, []string{long}, []string{long}
	f.Nodes[1].State, f.Nodes[1].Log = value, []string{value}
	effects := []wire.Effect{{Kind: wire.Log, Value: value}, {Kind: wire.Send, To: "p1", Value: value}}
	f.Run = append(f.Run, check.Step{Event: check.Timeout, Node: 2, Prints: []string{hostile, long}, Effects: effects, CutOff: effects})
	checkSafe(t, r)
}

// The loss is no fault, so it must not look like one.
func TestLossIsDrawnAfterTheCrashThatCausesIt(t *testing.T) {
	const body = `{"type":"prepare"}`
	d := draw(check.Stages[4], []check.Step{
		{Event: check.Timeout, Effects: []wire.Effect{{Kind: wire.Send, To: "p1", Value: body}}},
		{Event: check.Crash, Node: 1, Crashes: true},
		{Event: check.Lose, Node: 1, Body: body},
	})
	before, after, _ := strings.Cut(strings.Join(d.lines(), "\n"), "crashes")
	if strings.Contains(before, "lost") || !strings.Contains(after, "PREPARE lost: node down") ||
		!strings.Contains(d.diagram("").SVG(), "PREPARE lost") {
		t.Error(before, after)
	}
}

func TestFeedbackNamesTheException(t *testing.T) {
	f := &check.Failure{Output: []string{"Traceback:", "    raise KeyError(txn)", "KeyError: 'T1'"}}
	if got := Feedback([]check.Result{{Failure: f}}); !strings.HasSuffix(got, ": KeyError: 'T1'") {
		t.Error(got)
	}
}

func TestLessonOfARefusal(t *testing.T) {
	f := &check.Failure{Rule: check.Termination, Run: []check.Step{{Event: check.Work, OK: false}}}
	if got := lessonFor(check.Result{Stage: check.Stages[1], Failure: f}); got != "two-phase" {
		t.Errorf("got %q", got)
	}
}

func TestCostsOfPresumedAbort(t *testing.T) {
	t.Parallel()
	if r := run(t, "logs-aborts", 2); r.Commit != presumedAbortCommit.Cost || r.Abort != presumedAbortAbort.Cost {
		t.Errorf("presumed abort costs %+v and %+v", r.Commit, r.Abort)
	}
	r := run(t, "only-forced-records", 2)
	if r.Commit.Records != presumedAbortCommit.forced || r.Abort.Records != presumedAbortAbort.forced {
		t.Errorf("without its unforced records, presumed abort costs %+v and %+v", r.Commit, r.Abort)
	}
	limited := run(t, "presumed-nothing", 2)
	limited.Stage, limited.Covered = check.Stages[6], 2
	limited.Narrow = []check.Scope{{Order: check.OldestFirst, MaxFaults: 3}}
	checkSafe(t, limited)
	golden.Hold(t, "testdata/pass.txt", Headline(limited)+Summary([]check.Result{limited}))
}
