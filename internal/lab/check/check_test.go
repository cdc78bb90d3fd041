package check

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/internal/lab/labtest"
	"conclave/internal/lab/wire"
	"conclave/util/testutil/testsize"
)

func checkerOf(options string) *Checker {
	return &Checker{Start: func(seed int) wire.Process { return labtest.New(options, seed) }}
}

func runStage(t testing.TB, c *Checker, stage Stage) Result {
	t.Helper()
	result, err := c.Run(t.Context(), stage)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

var rightSolutions = map[string]string{
	"presumed abort":                   "",
	"only the participants poll":       "no-resend no-acks",
	"presumed nothing, only c resends": "presumed-nothing no-polling no-unilateral-abort",
	"cooperative termination":          "cooperative",
	"PREPARE is sent three times":      "patient",
	"votes come unasked":               "prepares-at-work presumed-nothing",
	"polling without a pause":          "busy-polling",
	"other records follow the vote":    "logs-notes",
	"the decision is relayed":          "cooperative relays",
	"the whole state is logged":        "logs-state drops-work-at-restart",
	"recovery forgets a commit":        "forgets-commits",
	"retries are counted":              "counts-retries",
}

func TestRightSolutionsPass(t *testing.T) {
	names := slices.Sorted(maps.Keys(rightSolutions))
	inAllStages := testsize.Pick(nil, testsize.EveryNth(t, names, len(names)))
	for _, name := range testsize.Sample(t, names, 2) {
		options := rightSolutions[name]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := checkerOf(options)
			quick := Stages[6] // which has every kind of fault
			quick.MaxFaults = 1
			stages := []Stage{quick}
			if slices.Contains(inAllStages, name) {
				stages = Stages
			}
			for _, stage := range stages {
				r := runStage(t, c, stage)
				if r.Failure != nil {
					t.Fatalf("stage %d: %+v", stage.Number, r.Failure)
				}
				t.Logf("stage %d: %d states, %d faults, and %+v", stage.Number, r.States, r.Covered, r.Narrow)
			}
		})
	}
}

var bugs = []struct {
	options string
	stage   int
	rule    Rule
	faults  int
}{
	{"does-nothing no-unilateral-abort", 1, Termination, 0},
	{"never-answers", 1, Termination, 0},
	{"always-aborts", 1, NoNeedlessAbort, 0},
	{"stalls-in-chatter", 1, NoNeedlessAbort, 0}, // no timeout is ever free
	{"floods", 1, Program, 0},
	{"unknown-node", 1, Program, 0},
	{"unknown-txn", 1, Program, 0},
	{"set-order", 1, Determinism, 0},
	{"rare-order", 1, Determinism, 0},     // shows only if a step is repeated
	{"global-request", 1, Determinism, 0}, // shows only backwards
	{"always-commits", 2, Consent, 0},
	{"last-vote-decides", 2, Consent, 0},
	{"throws-on-late-vote", 2, Program, 0},
	{"waits-for-ever", 3, Termination, 1},
	{"too-slow no-unilateral-abort presumed-nothing", 3, Termination, 1},
	{"no-resend no-polling", 3, Termination, 1},
	{"presumed-nothing no-polling resends-once", 3, Termination, 2},
	{"aborts-in-doubt", 3, Agreement, 1},
	{"global-variable", 3, Determinism, 0},
	{"commits-at-timeout", 3, Consent, 1},
	{"presumes-commit", 3, Consent, 1},
	{"forgets-at-first-ack", 3, Agreement, 1},
	{"counts-votes", 4, Consent, 1},
	{"aborts-on-any-no", 4, Finality, 1},
	{"obeys-late-abort", 4, Finality, 1},
	{"presumes-abort-while-voting", 4, Agreement, 1},
	{"commits-on-late-yes", 4, Finality, 1}, // only a delay has that many early timeouts
	{"votes-yes-after-giving-up", 4, Agreement, 1},
	{"does-not-log-yes", 5, Agreement, 1},
	{"record-without-txn", 5, Agreement, 1},
	{"votes-before-log", 5, Agreement, 1},
	{"prepares-lost-work", 5, Agreement, 1},
	{"aborts-at-restart", 5, Agreement, 1},
	{"silent-recovery", 5, Termination, 1},
	{"does-not-log-commit", 5, Finality, 1},
	{"answers-before-log", 6, Agreement, 1},
	{"sends-before-log", 6, Agreement, 1},
	{"ignores-own-log", 6, Agreement, 1},
	{"gives-up-late", 6, Agreement, 1}, // only an outage has that many timeouts
	{"gives-up-very-late", 6, Agreement, 1},
	{"forgets-late", 5, Agreement, 1},
	{"presumed-nothing no-polling stops-resending-late", 5, Termination, 1},
	{"presumed-nothing answers-before-log-late", 7, Finality, 2}, // a fault after the last retry
	{"presumed-nothing no-resend resends-at-restart stops-polling-late", 7, Termination, 2},
	{"never-reads-log", 5, Agreement, 1},
	{"c-reads-last-record", 9, Agreement, 2},
	{"p-reads-last-record", 9, Agreement, 1},
	{"answers-for-another", 9, Consent, 2},
	{"polls-for-first", 9, Termination, 1},
	{"needs-two-votes", 8, Consent, 0},
	{"mixes-votes", 9, Consent, 0},
}

func TestBuggySolutionsFail(t *testing.T) {
	for _, bug := range bugs {
		isSlow := (bug.stage >= 7 && bug.faults > 0) || strings.HasSuffix(bug.options, "very-late")
		if isSlow && !testsize.IsFull() {
			continue
		}
		t.Run(bug.options, func(t *testing.T) {
			t.Parallel()
			c := checkerOf(bug.options)
			for _, stage := range testsize.PickExhaustive(nil, Stages[:bug.stage-1]) {
				if f := runStage(t, c, stage).Failure; f != nil {
					t.Fatalf("stage %d already fails: %s: %s", stage.Number, f.Rule, f.Summary)
				}
			}
			f := runStage(t, c, Stages[bug.stage-1]).Failure
			if f == nil || f.Rule != bug.rule || f.Faults != bug.faults {
				t.Fatalf("want %s with %d faults, got %+v", bug.rule, bug.faults, f)
			}
			if !testsize.IsExhaustive() || bug.rule == Determinism {
				return
			}
			if alone := runStage(t, checkerOf(bug.options), Stages[bug.stage-1]).Failure; !reflect.DeepEqual(alone, f) {
				t.Errorf("the stage alone gives\n%+v\nand after the others\n%+v", alone, f)
			}
		})
	}
}

// Each kind of fault is the only one that exposes some bug, in every stage that has that kind.
func TestEachFaultIsNeeded(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault   Faults
		options string
		stages  []int
		others  Faults // which do not expose it
	}{
		{Loss, "no-resend no-polling", []int{3, 4, 7, 8}, Duplication | EarlyTimeout},
		{Duplication, "counts-votes", []int{4, 7, 8}, allFaults},
		{EarlyTimeout, "presumes-abort-while-voting", []int{4, 7, 8}, allFaults &^ Delay},
		{Delay, "votes-yes-after-giving-up", []int{4, 7, 8, 9}, Duplication | EarlyTimeout},
		{ParticipantCrash, "votes-before-log", []int{5, 7, 8}, allFaults},
		{CoordinatorCrash, "answers-before-log", []int{6, 7, 8}, allFaults},
	} {
		checker := checkerOf(c.options)
		for _, number := range testsize.Pick(c.stages[:1], c.stages) {
			stage := Stages[number-1]
			stage.Faults &= c.others | c.fault
			if runStage(t, checker, stage).Failure == nil {
				t.Errorf("stage %d misses %s", number, c.options)
			}
		}
		if !testsize.IsFull() {
			continue
		}
		without := Stages[6]
		without.Faults, without.MaxFaults = c.others&^c.fault, 1
		if f := runStage(t, checker, without).Failure; f != nil {
			t.Errorf("%s fails without its fault: %s", c.options, f.Summary)
		}
	}
}

// Both the checker and the simulator find what only a long delay exposes, and the run replays.
func TestLongDelays(t *testing.T) {
	t.Parallel()
	for _, options := range []string{"commits-on-late-yes", "votes-yes-after-giving-up"} {
		r := runStage(t, checkerOf(options), Stages[3])
		if r.Failure == nil {
			t.Fatalf("%s passes", options)
		}
		if err := replayInSimulator(labtest.New(options, 0).Ask, r); err != nil {
			t.Errorf("%s: %v", options, err)
		}
		if findBrokenRun(labtest.New(options, 0)) == nil {
			t.Errorf("the simulator misses %s", options)
		}
	}
}

func TestMessageToNodeThatIsDownMayBeLost(t *testing.T) {
	t.Parallel()
	if f := runStage(t, checkerOf("no-resend no-polling"), Stages[4]).Failure; f == nil || f.Faults != 1 {
		t.Errorf("got %+v", f)
	}
}

func TestStageSevenHasThreeFaults(t *testing.T) {
	t.Parallel()
	stage := Stages[6]
	stage.Faults &= Loss
	if f := runStage(t, checkerOf("presumed-nothing no-polling resends-twice"), stage).Failure; f == nil || f.Faults != 3 {
		t.Errorf("got %+v", f)
	}
}

// The node has not changed a decision of its own, so the rule is not finality.
func TestCommitAfterAbortByCrash(t *testing.T) {
	m, w := newModel(Stages[4], nil), world{}
	m.crash(&w, 1)
	if v := m.decide(&w, 1, 0, committed, 1); v == nil || v.rule != Agreement {
		t.Errorf("got %+v", v)
	}
}

func TestThirtyRoundsSuffice(t *testing.T) {
	t.Parallel()
	stage := Stages[2]
	stage.MaxFaults = 1
	if f := runStage(t, checkerOf("slow no-unilateral-abort presumed-nothing"), stage).Failure; f != nil {
		t.Error(f.Summary)
	}
}

func TestRunIsShortest(t *testing.T) {
	t.Parallel()
	f := runStage(t, checkerOf("answers-before-log"), Stages[5]).Failure
	var events []Event
	for _, s := range f.Run {
		events = append(events, s.Event)
	}
	want := []Event{Boot, Boot, Boot, Work, Work, Request, Deliver, Deliver, Deliver, Deliver}
	crash := f.Run[len(want)-1]
	hasWantedEvents := slices.Equal(events[:len(want)], want) && len(events) == len(want)+4
	crashesAfterOneEffect := crash.Crashes && len(crash.Effects) == 1 && len(crash.CutOff) == 3
	if !hasWantedEvents || !crashesAfterOneEffect {
		t.Errorf("the run is %+v", f.Run)
	}
}

func TestLimitsNarrowTheSearch(t *testing.T) {
	t.Parallel()
	run := func(options string, stage, maxStates int) Result {
		c := checkerOf(options)
		c.MaxStates = maxStates
		return runStage(t, c, Stages[stage-1])
	}
	if r := run("relays", 4, 500); r.Failure != nil || r.Covered > 0 || len(r.Narrow) == 0 {
		t.Errorf("a right solution: %+v", r)
	}
	if r := run("", 4, 30); r.Failure != nil || r.Covered != -1 {
		t.Errorf("a right solution of which no search ends: %+v", r)
	}
	if r := run("relays answers-before-log", 6, 300); r.Failure == nil || r.Failure.Rule != Agreement || r.Failure.IsShortest {
		t.Errorf("a wrong solution: %+v", r)
	}
	f := run("counts-pings", 1, 100).Failure
	if f == nil || f.Rule != FiniteState || !strings.Contains(f.Summary, `"txns.T1.waited"`) {
		t.Errorf("a counter: %+v", f)
	}
}

func TestThreeProcessesServeAllStages(t *testing.T) {
	started := 0
	c := &Checker{MaxStates: 20, Start: func(seed int) wire.Process {
		started++
		return labtest.New("", seed)
	}}
	for _, stage := range Stages {
		runStage(t, c, stage)
	}
	if started != 3 {
		t.Errorf("%d processes", started)
	}
}

func TestCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c := checkerOf("")
	c.Progress = func(_ Stage, states int) {
		if states > 1000 {
			cancel()
		}
	}
	if r, err := c.Run(ctx, Stages[6]); err == nil || r.States > 5000 {
		t.Errorf("%d states, %v", r.States, err)
	}
}

// BenchmarkStages measures the checker alone, on a solution that runs in the same process.
func BenchmarkStages(b *testing.B) {
	states := 0
	for b.Loop() {
		c := checkerOf("")
		for _, stage := range Stages {
			states += runStage(b, c, stage).States
		}
	}
	b.ReportMetric(float64(states)/float64(b.N), "states/op")
}
