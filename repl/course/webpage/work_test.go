package webpage

import "testing"

func TestCountWrites(t *testing.T) {
	for script, want := range map[string]int{
		"": 0,
		"CLUSTER NODES 3 => OK\nSET gc on\nGET a => NIL\nSELECT 1;\nNODES\n": 0,
		"BEGIN; SCAN; COMMIT; AUTO OFF; GET a; STEP POINT; AUTO ON; RUN\n":   0,
		"PUT a 1 => OK\nDELETE FROM t;\nKILL n1\nVOTE Delhi NO\n":            4,
	} {
		if got := CountWrites(script); got != want {
			t.Errorf("%q has %d writes, want %d", script, got, want)
		}
	}
}
