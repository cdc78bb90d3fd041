package tui

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// The tests of truth check that what a screen shows has happened. This test checks the converse. It
// lists the facts that the engine has, finds them in the screen's text, and applies three rules:
//
//  1. Every essential fact of a small transaction is on the screen.
//  2. No fact is cut or omitted while it would fit in blank rows, in the width of an empty card, or
//     in the place of something less important. But the table keeps its heights rather than
//     move for a fact below the first two levels, which can then use only the rows of its place.
//  3. After a line, no record is cut or omitted while it would fit in the rows that would stay blank
//     through a commit, or in those of all but three old results.
//
// It prints the shortest failing lecture for each kind of omission, and with -v the share of the
// screens that pass.

var numLectures = flag.Int("lectures", 0, "the number of lectures in TestScreensAreComplete")

func TestScreensAreComplete(t *testing.T) {
	for _, size := range truthSizes {
		t.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(t *testing.T) {
			t.Parallel()
			tally := &omissionTally{counts: map[string]int{}, examples: map[string]failedScreen{}}
			for seed := range testsize.Seeds(t, cmp.Or(*numLectures, testsize.Scale(2, 21, 105))) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					tally.playLecture(newHarness(t, "", size[0], size[1]), seed)
				})
			}
			tally.report(t)
		})
	}
}

// failedScreen is a screen with an omission, and the lines that lead to it.
type failedScreen struct {
	omission
	seed   int
	lines  []string
	screen string
}

// omissionTally counts screens, and their omissions by kind.
type omissionTally struct {
	numScreens, numPassed, numBreakingRule1 int

	counts   map[string]int
	examples map[string]failedScreen
}

// playLecture checks the screen after each line, and in each of its pauses. A large screen is
// rarely short of rows, and slow to read, so only the exhaustive run checks all its pauses.
func (o *omissionTally) playLecture(s *harness, seed int) {
	pausesPerLargeScreen := testsize.PickExhaustive(8, 1)
	lines := generateLecture(seed)
	for i, line := range lines {
		before := s.markLecture()
		if s.start(line, 0); s.m.hasLineInFlight() {
			s.press("space")
		}
		for steps := 0; s.m.hasLineInFlight(); steps++ {
			pause := fmt.Sprintf("(paused after %d steps)", steps)
			if s.m.h <= 24 || (seed+i+steps)%pausesPerLargeScreen == 0 {
				o.check(s, before, seed, append(slices.Clip(lines[:i+1]), pause))
			}
			s.press("right")
		}
		o.check(s, before, seed, lines[:i+1])
	}
}

func (o *omissionTally) check(s *harness, before lectureMark, seed int, lines []string) {
	screen := s.screen()
	omissions := s.omissions(screen, before)
	for _, fault := range s.decidingMarkFaults(screen) {
		s.t.Errorf("%s, in lecture %d:\n%s\n%s", fault, seed, strings.Join(lines, " ⏎ "), screen)
	}
	o.numScreens++
	if len(omissions) == 0 {
		o.numPassed++
	}
	if slices.ContainsFunc(omissions, func(m omission) bool { return m.reason == isEssential }) {
		o.numBreakingRule1++
	}
	for _, m := range omissions {
		kind := fmt.Sprintf("%s: %s (level %d) %s", m.part, m.kind, m.level, m.reason)
		o.counts[kind]++
		if example, has := o.examples[kind]; !has || len(lines) < len(example.lines) {
			o.examples[kind] = failedScreen{m, seed, lines, screen}
		}
	}
}

func (o *omissionTally) report(t *testing.T) {
	for _, kind := range slices.Sorted(maps.Keys(o.counts)) {
		e := o.examples[kind]
		rows := strings.Split(e.screen, "\n")
		for _, y := range e.rows {
			rows[y] += "  ← less important"
		}
		t.Errorf("MISSING %s, %d times, such as %s %q in lecture %d:\n%s\n%s",
			kind, o.counts[kind], e.node, e.text, e.seed,
			strings.Join(e.lines, " ⏎ "), strings.Join(rows, "\n"))
	}
	t.Logf("%d of %d screens pass (%.1f %%); %d break rule 1", o.numPassed, o.numScreens,
		100*float64(o.numPassed)/float64(o.numScreens), o.numBreakingRule1)
}

// omission is a fact that a screen lacks, with the reason why it must have it.
type omission struct {
	*lectureFact
	reason string
	rows   []int // the rows of the screen that it could use
}

const (
	isEssential      = "is essential"
	isCut            = "is cut"
	fitsBlankRows    = "fits in blank rows"
	fitsRowsForLog   = "fits in rows that the log must take"
	fitsEmptyCard    = "fits in an empty card's width"
	fitsLesserPlaces = "fits in place of something less important"
)

// omissions applies the rules to a screen.
func (s *harness) omissions(screen string, before lectureMark) (list []omission) {
	page := readPage(screen)
	expected := s.expectFacts(before, page)
	var missing []*lectureFact
	for _, f := range expected.facts {
		if !page.find(f) && f.level != blank {
			missing = append(missing, f)
		}
	}
	isSmall := expected.isSmallTxn(s.m.h)
	hasGap := map[string]bool{}
	for _, f := range missing {
		isFixed := f.level > supporting
		goesFirst := func(o *lectureFact) bool { return o.place == f.place && o.level < f.level }
		var reason string
		switch {
		case f.level == essential && isSmall:
			reason = isEssential
		case page.hasBeginningOf(f) && !f.mayBeCut:
			reason = isCut
		case f.series != "" && hasGap[f.series] && !f.mayFollowGap:
		case f.part == "WAL" && f.level > supporting && slices.ContainsFunc(missing, goesFirst):
			// A short record must not take the place of a more important one that has no room.
		case f.part == "WAL" && !expected.isPaused:
			reason = page.findRoom(f, isFixed, page.numRowsForLog())
		default:
			reason = page.findRoom(f, isFixed, 0)
		}
		hasGap[f.series] = true
		if reason != "" {
			rows := page.rowsBelow(f.level, f.place, isFixed)
			list = append(list, omission{f, reason, rows})
		}
	}
	return list
}
