package mvcc

import (
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/internal/base"
)

// collectionRun applies the same commits to a store that keeps all versions, and to one that
// collects garbage and is split.
type collectionRun struct {
	*rand.Rand
	kept        *Store
	collected   map[string]*Store // by key
	now, low    base.TS
	provisional []base.TS           // the timestamps of the heuristic commits, which are also their IDs
	realTS      map[base.TS]base.TS // of those that their coordinator has decided
}

var collectionKeys = []string{"a", "b", "c"}

func (r *collectionRun) commit() {
	key := collectionKeys[r.IntN(len(collectionKeys))]
	s, low := r.collected[key], r.low
	v := put(r.now, r.now.String())
	if r.IntN(4) == 0 {
		v = del(r.now)
	}
	if r.IntN(2) == 0 {
		s.SetProvisional(v.Txn, true)
		r.provisional = append(r.provisional, v.TS)
		// The record of a heuristic commit has no watermark.
		low = 0
	}
	s.Install(s.Ensure(key), v, low)
	r.kept.Install(r.kept.Ensure(key), v, 0)
}

// decide makes the real decision about a heuristic commit. If that is already made, it delivers the
// decision, to one store after another.
func (r *collectionRun) decide() {
	i := r.IntN(len(r.provisional))
	ts, isCommit := r.provisional[i], r.IntN(3) > 0
	if r.realTS[ts] == 0 {
		r.realTS[ts] = r.now
		return
	}
	r.provisional = slices.Delete(r.provisional, i, i+1)
	for _, key := range collectionKeys {
		r.collect()
		r.collected[key].SetProvisional(base.TxnID(ts), false)
		if isCommit {
			r.collected[key].Retimestamp(base.TxnID(ts), ts, r.realTS[ts])
		}
	}
	if isCommit {
		r.kept.Retimestamp(base.TxnID(ts), ts, r.realTS[ts])
	}
}

func (r *collectionRun) split() {
	at := 1 + r.IntN(len(collectionKeys)-1)
	left := r.collected[collectionKeys[at-1]]
	if left != r.collected[collectionKeys[at]] {
		return
	}
	right := left.Split(collectionKeys[at])
	for _, key := range collectionKeys[at:] {
		if r.collected[key] == left {
			r.collected[key] = right
		}
	}
}

func (r *collectionRun) collect() {
	for _, key := range collectionKeys {
		for r.collected[key].NextGarbage(r.low) != nil {
		}
	}
}

func (r *collectionRun) step() {
	r.now++
	switch n := r.IntN(16); {
	case n < 5:
		r.commit()
	case n < 12 && len(r.provisional) > 0:
		r.decide()
	case n < 15:
		r.low = max(r.low, r.now-base.TS(r.IntN(2)))
		r.collect()
	default:
		r.split()
	}
}

// Rule G1: no snapshot at or above the low watermark can tell that garbage was collected, even
// after the real decision has moved a heuristic commit. Nothing is kept beyond that decision.
func TestCollectionChangesNoRead(t *testing.T) {
	for seed := range uint64(1000) {
		r := collectionRun{Rand: rand.New(rand.NewPCG(seed, 0)), kept: New()}
		r.realTS = map[base.TS]base.TS{}
		whole := New()
		// A heuristic commit of other keys keeps no version of these.
		const otherTxn = 1000
		whole.SetProvisional(otherTxn, seed%2 == 0)
		r.collected = map[string]*Store{"a": whole, "b": whole, "c": whole}
		for range 40 {
			r.step()
			for key, s := range r.collected {
				for ts := r.low; ts <= r.now; ts++ {
					got, _ := s.Ensure(key).Visible(ts)
					if want, _ := r.kept.Ensure(key).Visible(ts); got != want {
						t.Fatalf("seed %d: %s at %v is %q, want %q", seed, key, ts, got, want)
					}
				}
			}
		}
		for len(r.provisional) > 0 {
			r.now++
			r.decide()
		}
		r.low = r.now
		r.collect()
		for key, s := range r.collected {
			if _, older := s.Ensure(key).Last(1); older > 0 {
				t.Fatalf("seed %d: %s still has %d old versions", seed, key, older)
			}
		}
	}
}

// Two heuristic commits of a key can both move above a snapshot, the later one first.
func TestVersionBeforeTwoProvisionalOnesIsKept(t *testing.T) {
	const snapshot = 4
	s := New()
	r := s.Ensure("k")
	s.SetProvisional(2, true)
	s.SetProvisional(3, true)
	for _, v := range []base.Version{put(1, "old"), put(2, "first"), put(3, "second")} {
		s.Install(r, v, 0)
	}
	s.NextGarbage(snapshot)
	s.Retimestamp(3, 3, 6)
	s.Retimestamp(2, 2, 5)
	if got, _ := r.Visible(snapshot); got != "old" {
		t.Errorf("the snapshot reads %q", got)
	}
}
