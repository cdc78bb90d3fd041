package mvcc

import (
	"fmt"
	"testing"

	"conclave/engine/internal/base"
)

// First must stay correct while its list fills up, drops its older half and is built again.
func TestFirstAcrossTrimming(t *testing.T) {
	s := New()
	first := func(after, last base.TS) (got string) {
		s.First(base.Span{}, after, last, last, 3, func(key string, v base.Version, _ base.Value) {
			got += fmt.Sprintf("%s@%d ", key, uint64(v.TS))
		})
		return got
	}
	for ts := base.TS(1); ts <= 3*maxRecentWrites; ts++ {
		s.Install(s.Ensure("b"), put(ts, "v"), 0)
		s.Install(s.Ensure("a"), put(ts, "v"), 0)
		if ts%1000 != 10 {
			continue
		}
		for _, from := range []uint64{uint64(ts) - 1, 1} {
			want := fmt.Sprintf("a@%d b@%d a@%d ", from, from, from+1)
			if got := first(base.TS(from-1), ts); got != want {
				t.Fatalf("at @%d: got %q, want %q", ts, got, want)
			}
		}
	}
}
