package explore

import (
	"strings"
	"testing"
	"time"

	"conclave/util/testutil/testsize"
)

// The report does not depend on the number of workers, whether the search completes, hits a limit
// or finds a violation.
func TestReportIsIndependentOfJobs(t *testing.T) {
	testsize.NeedFull(t)
	weak := strings.Replace(skew, "serializable", "snapshot", 1) + "CHECK SERIALIZABLE\n"
	for _, c := range []struct {
		script, want string
		o            Options
	}{
		{transfer, "Exhaustive.", Options{Crashes: 2, Drops: 1}},
		{reader, "the memory limit of 300 KB", Options{Crashes: 2, Memory: 300 << 10}},
		{weak, "VIOLATION after", Options{Drops: 1, Dups: 1}},
	} {
		c.o.Jobs = 1
		one := mustExplore(t, c.script, c.o).Text()
		widest := 0
		c.o.Jobs, c.o.Progress = 5, func(p Progress) { widest = max(widest, p.Left) }
		if many := mustExplore(t, c.script, c.o).Text(); one != many || !strings.Contains(one, c.want) {
			t.Errorf("one core:\n%s\nmany:\n%s", one, many)
		}
		if widest < 2*batchSize {
			t.Errorf("%s: a frontier of %d states is too small for two workers", c.want, widest)
		}
	}
}

// A round whose time is up ends after one state, and the report stays the same.
func TestShortRoundsDoNotChangeReport(t *testing.T) {
	weak := strings.Replace(skew, "serializable", "snapshot", 1) + "CHECK SERIALIZABLE\n"
	defer func(before time.Duration) { roundTime = before }(roundTime)
	for script, o := range map[string]Options{transfer: {Crashes: 1, Dups: 1}, weak: {Drops: 1}} {
		roundTime = time.Hour
		want := mustExplore(t, script, o).Text()
		roundTime = 0
		for _, o.Jobs = range []int{1, 3} {
			expanded, longestRound := 0, 0
			o.Progress = func(p Progress) {
				longestRound = max(longestRound, p.States-p.Left-expanded)
				expanded = p.States - p.Left
			}
			if got := mustExplore(t, script, o).Text(); got != want {
				t.Errorf("with short rounds on %d cores:\n%s\nwith long ones:\n%s", o.Jobs, got, want)
			}
			if o.Jobs == 1 && longestRound != 1 {
				t.Errorf("a round has expanded %d states after its deadline", longestRound)
			}
		}
	}
}

func TestLookaheadDoesNotChangeReport(t *testing.T) {
	weak := strings.Replace(skew, "serializable", "snapshot", 1) + "CHECK SERIALIZABLE\n"
	for script, o := range map[string]Options{transfer: {Crashes: 1, Dups: 1}, weak: {Drops: 1}} {
		p, _ := Read("x.kv", []byte(script))
		report := func(noLookahead bool) (text string, ahead int) {
			o.States, o.Progress = DefaultStates, func(p Progress) { ahead += p.Ahead }
			s, err := p.search(o)
			if err != nil {
				t.Fatal(err)
			}
			s.noLookahead = noLookahead
			s.run()
			return s.report().Text(), ahead
		}
		want, _ := report(true)
		if got, ahead := report(false); got != want || ahead == 0 {
			t.Errorf("with %d states ahead:\n%s\nwithout:\n%s", ahead, got, want)
		}
	}
}

// A search that stops one state before a violation reports that it covered exactly the shorter
// paths.
func TestCoveredDepth(t *testing.T) {
	weak := strings.Replace(skew, "serializable", "snapshot", 1) + "CHECK SERIALIZABLE\n" +
		"op: HEAL\n" // disables the reduction, so every transition counts
	whole := mustExplore(t, weak, Options{})
	partial := mustExplore(t, weak, Options{States: whole.States - 1})
	if partial.Wrong != "" || partial.covered.Depth != whole.Length-1 {
		t.Errorf("the violation is at depth %d, but the report is\n%s", whole.Length, partial.Text())
	}
}

func TestSizes(t *testing.T) {
	for text, want := range map[string]Size{
		"500MB": 500 << 20, "4g": 4 << 30, "1.5GiB": 3 << 29, "64 kb": 64 << 10, "200": 200 << 20,
		"": 0, "0": 0, "-1GB": 0, "much": 0, "NaN": 0, "1e30": 0, "5MM": 0,
	} {
		var z Size
		if err := z.Set(text); z != want || (err != nil) != (want == 0) {
			t.Errorf("%q is %d, %v", text, z, err)
		}
	}
}
