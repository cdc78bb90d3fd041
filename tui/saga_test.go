package tui

import "testing"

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
