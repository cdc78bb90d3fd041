package oracle

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine/internal/base"
)

// The model of openSet is an unsorted list.
func TestOpenSetMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var set openSet
		var list []base.TS
		last := base.TS(0)
		for range rapid.IntRange(0, 400).Draw(t, "steps") {
			switch rapid.IntRange(0, 4).Draw(t, "step") {
			case 0, 1: // usually ascending
				last += base.TS(rapid.IntRange(0, 2).Draw(t, "up"))
				set.add(last)
				list = append(list, last)
			case 2:
				ts := base.TS(rapid.IntRange(0, int(last)).Draw(t, "anywhere"))
				set.add(ts)
				list = append(list, ts)
			default:
				ts := base.TS(rapid.IntRange(0, int(last)+1).Draw(t, "gone"))
				set.remove(ts)
				if i := slices.Index(list, ts); i >= 0 {
					list = slices.Delete(list, i, i+1)
				}
			}
			want := base.TS(999_999)
			if len(list) > 0 {
				want = slices.Min(list)
			}
			if got := set.minOr(999_999); got != want {
				t.Fatalf("minimum is %v, want %v, of %v", got, want, list)
			}
			for _, ts := range []base.TS{last / 2, last, last + 1} {
				if set.has(ts) != slices.Contains(list, ts) || set.len() != len(list) {
					t.Fatalf("has(%v) is %t and len is %d, of %v", ts, set.has(ts), set.len(), list)
				}
			}
		}
	})
}

// One long transaction must not keep all later ones in memory.
func TestOpenSetCompacts(t *testing.T) {
	var set openSet
	set.add(1)
	for ts := base.TS(2); ts < 100_000; ts++ {
		set.add(ts)
		set.remove(ts)
	}
	if n := len(set.entries); n > 200 {
		t.Errorf("%d entries for one that is open", n)
	}
}

// A compaction visits every entry, so it must wait until its cost is shared by as many removals.
func TestOpenSetCompactsInAmortizedConstantTime(t *testing.T) {
	const numOpen, numRemovals = 2000, 10_000
	var set openSet
	numVisited := 0
	for ts := base.TS(1); ts <= numOpen+numRemovals; ts++ {
		set.add(ts)
		if ts > numOpen {
			before := len(set.entries)
			set.remove(ts)
			if len(set.entries) < before {
				numVisited += before
			}
		}
	}
	if numVisited == 0 || numVisited > 2*numRemovals {
		t.Errorf("%d removals have visited %d entries", numRemovals, numVisited)
	}
}

// Timestamps increase strictly, also across restarts (rule O1).
func TestTimestampsIncrease(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o, last := New(), base.TS(0)
		for range rapid.IntRange(0, 3000).Draw(t, "steps") {
			s := o.Next
			if rapid.Bool().Draw(t, "begin") {
				s = o.Begin
			}
			if ts := s().TS; ts <= last {
				t.Fatalf("%v after %v", ts, last)
			} else {
				last = ts
			}
			if rapid.IntRange(0, 300).Draw(t, "restart") == 0 {
				o.Restart()
			}
		}
	})
}

// The watermarks are lower bounds of all open snapshots and unfinished transactions (rules G1, G2).
func TestWatermarks(t *testing.T) {
	o := New()
	want := func(s Stamp, ts, low, mark base.TS) {
		t.Helper()
		if s != (Stamp{TS: ts, LowWatermark: low, TxnWatermark: mark}) {
			t.Errorf("got %+v, want %v %v %v", s, ts, low, mark)
		}
	}
	want(o.Next(), 1, 1, 1)
	want(o.Begin(), 2, 2, 2)
	want(o.Begin(), 3, 2, 2)
	o.EndSnapshot(2) // validated, but not yet finished on every node
	want(o.Next(), 4, 3, 2)
	o.Pin(1) // AS OF
	want(o.Next(), 5, 1, 2)
	o.Unpin(1)
	o.EndTxn(2)
	o.EndTxn(2)
	want(o.Next(), 6, 3, 3)
	o.EndSnapshot(3)
	o.EndTxn(3)
	want(o.Next(), 7, 7, 7)
}
