package tui

import (
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/scripts"
	"conclave/util/testutil/testsize"
)

// markedFacts returns the facts of the scene that have marks of changes.
func (s *harness) markedFacts() string {
	f := facts{}
	f.addStep(s.m.scene)
	f.addPictures(s.m.scene)
	lines := []string{f["changed"], f["sessions"], f["replicas"], f["messages"], f["finished"], f["raft"]}
	for _, n := range s.m.scene.Nodes {
		f.addCard(n, s.m.scene.Step.Cards[n.Name])
		lines = append(lines, f[n.Name+".keys"], f[n.Name+".locks"], f[n.Name+".log"])
	}
	return strings.Join(lines, "\n")
}

func TestGoingBackShowsAStepAsItWas(t *testing.T) {
	t.Parallel()
	names := []string{"in-doubt", "election"}
	for _, l := range testsize.Sample(t, lesson.Course(scripts.Lessons), 1) {
		names = append(names, l.Name)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			s := newHarness(t, name, 80, 24)
			var steps []string
			for !s.m.driver.Ended() {
				steps = append(steps, s.markedFacts())
				s.m.driver.Next()
				s.m.refreshScene()
			}
			// A run to the end builds no scenes on its way.
			s = newHarness(t, name, 80, 24)
			s.m.driver.Go(len(steps))
			for i, want := range slices.Backward(steps) {
				if _, err := s.m.driver.BackBeat(); err != nil {
					t.Fatal(err)
				}
				s.m.refreshScene()
				if got := s.markedFacts(); got != want {
					t.Fatalf("step %d has\n%s\nbut it had\n%s", i, got, want)
				}
			}
		})
	}
}

func TestEachKeyThatGoesBackRestoresTheMarks(t *testing.T) {
	t.Parallel()
	const commit = "BEGIN; PUT bob 1; PUT zoe 2; COMMIT"
	const schedule = "SET mode locking; PLAY r1(A) r2(B) w1(B) w2(A)"
	open := func(script string) *harness { return newHarness(t, script, 80, 24) }
	for _, test := range []struct {
		s    *harness
		keys []string
	}{
		{open("in-doubt").press("space"), []string{"space", "B"}},
		{open("in-doubt").press("space"), []string{":KILL n1", "enter", "u"}},
		{open("PUT a 1\nPUT a 2\n").press("space"), []string{"n", "b"}},
		{open("").pauseAt(commit, 2), []string{"right", "left"}},
		{open("").pauseAt(schedule, 2), []string{"right", "left"}},
		{open("").enter(commit), []string{"left", "enter"}},
		{open("").enter("PUT a 1", "PUT b 1").press("esc", "B", "esc").enter("PUT c 1"), []string{"left", "enter"}},
	} {
		want := test.s.markedFacts()
		if got := test.s.press(test.keys...).markedFacts(); got != want || !strings.Contains(got, "▸") {
			t.Errorf("after %v:\n%s\nbefore:\n%s", test.keys, got, want)
		}
	}
}
