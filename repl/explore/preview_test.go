package explore

import (
	"strings"
	"testing"
)

// exploreWithPreviews is mustExplore with previews that start at the given numbers of states.
func exploreWithPreviews(t *testing.T, script string, o Options, thresholds ...int) *Report {
	t.Helper()
	p, errs := Read("x.kv", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	s, err := p.search(o)
	if err != nil {
		t.Fatal(err)
	}
	s.previews.thresholds = thresholds
	r, err := s.runAndReport()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestPreviewsDoNotChangeAnExhaustiveReport(t *testing.T) {
	t.Parallel()
	o := Options{Crashes: 1, States: DefaultStates}
	want := exploreWithPreviews(t, transfer, o).Text()
	var shown []string
	o.Preview = func(text string) { shown = append(shown, text) }
	if got := exploreWithPreviews(t, transfer, o, 10, 30).Text(); got != want {
		t.Errorf("with previews:\n%s\nwithout:\n%s", got, want)
	}
	if len(shown) != 2 || !strings.Contains(shown[0], "no delay") || !strings.Contains(shown[1], "up to 1 delay") ||
		!strings.Contains(shown[0], "committed, OUTCOME_UNKNOWN") {
		t.Errorf("the previews are %q", shown)
	}
}

func TestEarlyPreviewRunsOnlyIfItPays(t *testing.T) {
	for _, c := range []struct {
		script  string
		o       Options
		isEarly bool
	}{
		{transfer, Options{States: DefaultStates}, false},
		{transfer, Options{States: DefaultStates, Preview: func(string) {}}, true},
		{transfer, Options{States: 20_000}, true},
		{transfer, Options{States: DefaultStates, Memory: 1 << 20}, true},
		{"SET without all-acks\n" + plainTransfer, Options{States: DefaultStates}, true},
	} {
		p, _ := Read("x.kv", []byte(c.script))
		if got := p.previewThresholds(c.o); (got[0] == earlyPreview) != c.isEarly {
			t.Errorf("%s%+v: the previews start at %v states", c.script, c.o, got)
		}
	}
}

func TestIncompleteReportHasTheResultsOfItsPreview(t *testing.T) {
	t.Parallel()
	o := Options{States: 1500, Together: true, Jobs: 1}
	r := exploreWithPreviews(t, exam, o, 300)
	text := r.Text()
	if !strings.Contains(text, "T3 GET y   0, 2, 99") || len(r.together.rows) != 10 || r.explored("", r.allLimits()).NoVerdict == "" {
		t.Errorf("want all results, and no verdict:\n%s", text)
	}
	if total := r.States + r.previews.numStates; total != o.States || !strings.Contains(text, "limit of 1,500 states") {
		t.Errorf("%d states in all:\n%s", total, text)
	}
	o.Jobs = 4
	if parallel := exploreWithPreviews(t, exam, o, 300).Text(); parallel != text {
		t.Errorf("one core:\n%s\nfour:\n%s", text, parallel)
	}
}

func TestInterruptedReportHasTheResultsOfItsPreview(t *testing.T) {
	t.Parallel()
	hasPreview := false
	r := exploreWithPreviews(t, exam, Options{
		States: DefaultStates, Preview: func(string) { hasPreview = true }, Stop: func() bool { return hasPreview },
	}, 50)
	if text := r.Text(); !strings.Contains(text, "T3 GET z   0, 99") || !strings.Contains(text, "it was interrupted") {
		t.Error(text)
	}
}

func TestViolationInAPreviewEndsTheSearch(t *testing.T) {
	t.Parallel()
	weak := strings.Replace(skew, "serializable", "snapshot", 1) + "CHECK SERIALIZABLE\n"
	r := exploreWithPreviews(t, weak, Options{States: DefaultStates, Examples: true}, 5)
	if !r.schedule.isBounded || !strings.Contains(firstFailure(t, r.Script, nil), "G2-item") {
		t.Error(r.Text())
	}
}
