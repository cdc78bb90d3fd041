package verdict

import (
	"testing"

	"conclave/engine/cycles"
)

func TestNameOfGSingle(t *testing.T) {
	const x, y = 1, 2
	for _, test := range []struct {
		missed  cycles.Kind // at x
		closing cycles.Edge
		want    string
	}{
		{cycles.RW, cycles.Edge{Kind: cycles.WW, Key: x}, "lost update"},
		{cycles.RW, cycles.Edge{Kind: cycles.WR, Key: y}, "read skew"},
		{cycles.RW, cycles.Edge{Kind: cycles.WW, Key: y}, "read skew"},
		{cycles.RW, cycles.Edge{Kind: cycles.WR, Key: x}, "non-repeatable read"},
		{cycles.RWRange, cycles.Edge{Kind: cycles.WR, Key: x}, "phantom"},
		{cycles.RW, cycles.Edge{Kind: cycles.Other}, "stale read"},
	} {
		if got := CycleName("G-single", []cycles.Edge{{Kind: test.missed, Key: x}, test.closing}); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
