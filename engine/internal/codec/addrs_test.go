package codec

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
)

// A long list is shared only with an equal one, and not with one that merely begins alike.
func TestSharedAddrs(t *testing.T) {
	long := make([]base.Addr, max(maxPlainAddrs, maxRun)+2)
	for i := range long {
		long[i] = base.Addr{Range: base.RangeID(i + 1), Epoch: 1}
	}
	otherEpoch := slices.Clone(long)
	otherEpoch[len(long)-1].Epoch = 2
	lists := [][]base.Addr{
		long, long, otherEpoch, long[:maxPlainAddrs+1], long[1:][:maxPlainAddrs+1],
		long[:maxPlainAddrs], long[:1],
	}
	var b []byte
	for _, list := range lists {
		b = AppendAddrs(b, list)
	}
	d := NewDecoder(b)
	for i, want := range lists {
		if got := SharedAddrs(d); !slices.Equal(got, want) {
			t.Fatalf("list %d is %v, want %v", i, got, want)
		}
	}
}
