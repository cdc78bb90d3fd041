package mvcc

import (
	"fmt"
	"math/rand/v2"
	"slices"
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

// The lists of recent writes are a cache, so a feed must equal a scan of all versions, also after
// late commits, garbage collection, new timestamps and splits.
func TestFeedMatchesScan(t *testing.T) {
	for seed := range uint64(40) {
		s, random := New(), rand.New(rand.NewPCG(seed, 1))
		key := func() string { return string(rune('a' + random.IntN(5))) }
		for now := base.TS(30); now < 600; now += 10 {
			switch random.IntN(16) {
			case 0:
				s.Retimestamp(base.TxnID(now-10), now-10, now-1)
			case 1:
				s = []*Store{s, s.Split(key())}[random.IntN(2)]
			case 2, 3:
				s.Install(s.Ensure(key()), del(now-15), 0)
			default:
				low := base.TS(seed%2) * now
				s.Install(s.Ensure(key()+"1"), put(now, fmt.Sprint(now)), low)
				s.Install(s.Ensure(key()), put(now, fmt.Sprint(now)), low)
			}
			span := base.Span{Lo: key(), Hi: []string{"", "d", "f"}[random.IntN(3)]}
			after := 5 * base.TS(random.IntN(int(now/5)))
			checkFeed(t, s, span, after, now-5*base.TS(random.IntN(5)), now)
		}
	}
}

// Between must notice that its list has dropped versions.
func TestFeedAtEdgeOfTrimmedList(t *testing.T) {
	const last = maxRecentWrites + 1
	s := New()
	s.trackWrites(0)
	for ts := base.TS(1); ts <= last; ts++ {
		s.Install(s.Ensure("a"), put(ts, "v"), 0)
	}
	for after := base.TS(last/2 - 2); after <= last/2+2; after++ {
		checkFeed(t, s, base.Span{}, after, after+5, last)
	}
}

// changeList has a line for each change. The lines sort by timestamp and key.
type changeList []string

func (l *changeList) add(key string, v base.Version, old base.Value) {
	*l = append(*l, fmt.Sprintf("%05d %s %v to %v", v.TS, key, old, v.Value))
}

func checkFeed(t *testing.T, s *Store, span base.Span, after, upTo, last base.TS) {
	t.Helper()
	var want, all, first changeList
	s.Ascend(span, func(r *Record) bool {
		old := base.Value{Tombstone: true}
		r.Versions(func(v base.Version) bool {
			if after < v.TS && v.TS <= upTo {
				want.add(r.Key, v, old)
			}
			old = v.Value
			return true
		})
		return true
	})
	s.Between(span, after, upTo, last, all.add)
	s.First(span, after, upTo, last, 3, first.add)
	slices.Sort(want)
	slices.Sort(all)
	if !slices.Equal(all, want) || !slices.Equal(first, want[:min(3, len(want))]) {
		t.Fatalf("%v after %v up to %v:\nBetween %q\nFirst   %q\nwant    %q", span, after, upTo, all, first, want)
	}
}
