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
