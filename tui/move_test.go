package tui

import "testing"

func TestMoveDrawsItsMessages(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"PUT k 1\nADD NODE\nMOVE k TO n4\n",
		"CLUSTER REPLICAS 3\nPUT k 1\nADD NODE\nMOVE k FROM n2 TO n4\n",
	} {
		newHarness(t, script, 80, 24).press("g").shows("InstallSnapshot")
		s := newHarness(t, script, 120, 40).press("g")
		s.shows("InstallSnapshot")
		s.shows("TimeoutNow")
	}
}
