package mvcc

import (
	"fmt"
	"testing"

	"conclave/engine/internal/base"
)

// TestRetimestamp moves T2's version from @10 to other timestamps, among versions of T1.
func TestRetimestamp(t *testing.T) {
	for _, c := range []struct {
		others []base.TS
		to     base.TS
		want   string
	}{
		{nil, 5, "[T2@5]"},
		{[]base.TS{3, 12}, 5, "[T1@3 T2@5 T1@12]"},
		{[]base.TS{3, 20}, 15, "[T1@3 T2@15 T1@20]"},
		{[]base.TS{3, 12}, 15, "[T1@3 T2@10 T1@12]"},
		{[]base.TS{12, 20}, 15, "[T2@10 T1@12 T1@20]"},
	} {
		s := New()
		r := s.Ensure("x")
		s.Install(r, base.Version{TS: 10, Txn: 2}, 0)
		for _, ts := range c.others {
			s.Install(r, base.Version{TS: ts, Txn: 1}, 0)
		}
		s.Install(s.Ensure("y"), base.Version{TS: 30, Txn: 1}, 0)
		s.Ensure("z")
		s.Retimestamp(2, 10, c.to)
		var got []string
		r.Versions(func(v base.Version) bool {
			got = append(got, fmt.Sprintf("%v@%d", v.Txn, v.TS))
			return true
		})
		if fmt.Sprint(got) != c.want {
			t.Errorf("%v to @%d: got %v, want %s", c.others, c.to, got, c.want)
		}
	}
}
