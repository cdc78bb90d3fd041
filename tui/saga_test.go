package tui

import (
	"fmt"
	"testing"

	"conclave/repl/session"
)

func TestSagaStaysInViewWhileItsStatementsPlay(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SAGA a")
	for _, line := range []string{
		"DO PUT a 1 UNDO PUT a 0", "SAGA END", "SAGA b TIMEOUT 30s", "DO PUT a 2 UNDO PUT a 1", "ADVANCE 31s",
		"ann: SAGA c", "ann: SAGA CANCEL",
	} {
		s.playFrames(line, func() { s.mustShow("─ saga ") })
	}
}

func TestSagaStaysInViewWhenItsClientIsKilled(t *testing.T) {
	t.Parallel()
	begin := func() *harness {
		return newHarness(t, "", 80, 24).enter("ines: SAGA s TIMEOUT 30s", "ines: DO PUT a 1 UNDO PUT a 0")
	}
	begin().enter("KILL ines").shows("─ saga s", "ines has disconnected", "SAGA s resumes it")
	begin().enter("KILL ines; ADVANCE 31s").shows("─ saga s", "is undone").hides("resumes it")
}

// afterSagas returns a dashboard on which n sagas have finished, in each of the three ways.
func afterSagas(t testing.TB, n int) *harness {
	s := newHarness(t, "", 120, 40)
	endings := []string{"SAGA END", "SAGA CANCEL", "ADVANCE 2s"}
	for i := range n {
		script := fmt.Sprintf("SAGA s%d TIMEOUT 1s; DO PUT a 1 UNDO PUT a 0; %s", i, endings[i%len(endings)])
		for _, st := range parseScript(t, script).Statements() {
			s.m.driver.Sessions().Execute(st, session.Place{File: "-"})
		}
	}
	return s
}

const commitOnTwoNodes = "BEGIN; PUT bob 1; PUT zoe 2; COMMIT"

// The test is not parallel, because it counts the allocations of the whole process.
func TestFramesDoNotReadFinishedSagas(t *testing.T) {
	allocations := func(numSagas int) float64 {
		s := afterSagas(t, numSagas).enter(commitOnTwoNodes)
		return testing.AllocsPerRun(1, func() { s.m.refreshScene() })
	}
	if few, many := allocations(60), allocations(600); many > 1.2*few {
		t.Errorf("a scene takes %.0f allocations after 600 sagas, and %.0f after 60", many, few)
	}
}

func BenchmarkCommitAfterSagas(b *testing.B) {
	for _, numSagas := range []int{0, 1000} {
		b.Run(fmt.Sprint(numSagas), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				s := afterSagas(b, numSagas)
				b.StartTimer()
				s.playFrames(commitOnTwoNodes, func() { s.screen() })
			}
		})
	}
}
