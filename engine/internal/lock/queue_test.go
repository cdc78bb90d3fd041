package lock

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine/internal/base"
)

// The queue behaves like a slice that is sorted by priority.
func TestQueueMatchesSlice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q, other Queue[int]
		var model []*Waiter[int]
		var removed []*Waiter[int]
		for i := range rapid.IntRange(0, 100).Draw(t, "steps") {
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				w := &Waiter[int]{Value: i, IsReader: rapid.Bool().Draw(t, "reader")}
				w.IsShared = rapid.Bool().Draw(t, "shared")
				w.Priority = base.Priority(rapid.IntRange(-1, 1).Draw(t, "priority"))
				q.Push(w)
				model = append(model, w)
			case 1:
				if len(model) > 0 {
					i := rapid.IntRange(0, len(model)-1).Draw(t, "removed")
					model[i].Remove()
					removed = append(removed, model[i])
					model = slices.Delete(model, i, i+1)
				}
			case 2: // a removed waiter can join another queue; removing it twice does nothing
				if len(removed) > 0 && !removed[0].Queued() {
					removed[0].Remove()
					other.Push(removed[0])
					removed = removed[1:]
				}
			case 3:
				if len(model) > 0 {
					i := rapid.IntRange(0, len(model)-1).Draw(t, "moved")
					w := model[i]
					w.MoveToFront()
					model = slices.Insert(slices.Delete(model, i, i+1), 0, w)
				}
			}
			slices.SortStableFunc(model, func(a, b *Waiter[int]) int {
				return int(b.Priority - a.Priority)
			})
			checkQueue(t, &q, model)
		}
	})
}

func checkQueue(t *rapid.T, q *Queue[int], model []*Waiter[int]) {
	readers, shared := 0, 0
	w := q.Front()
	for i, m := range model {
		if w != m || !m.Queued() {
			t.Fatalf("waiter %d differs from the model", i)
		}
		if m.IsReader {
			readers++
		} else if m.IsShared {
			shared++
		}
		w = w.Next()
	}
	hasLow := slices.ContainsFunc(model, func(m *Waiter[int]) bool { return m.Priority < 0 })
	if q.NumShared() != shared || q.HasLowerPriority(0) != hasLow {
		t.Fatalf("NumShared() = %d, HasLowerPriority(0) = %v", q.NumShared(), q.HasLowerPriority(0))
	}
	if w != nil || q.Len() != len(model) || q.NumReaders() != readers {
		t.Fatalf("Len() = %d, NumReaders() = %d, extra waiters: %v", q.Len(), q.NumReaders(), w != nil)
	}
}

func TestPushPanicsIfQueued(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("Push did not panic")
		}
	}()
	var one, two Queue[int]
	w := &Waiter[int]{}
	one.Push(w)
	two.Push(w)
}

// The victim is the largest ID in the cycle, not in the part of the path that leads to it (L3).
func TestVictimIsLargestInCycle(t *testing.T) {
	path := Path{}.Extend(Step{Txn: 9, Wait: 1}).Extend(Step{Txn: 3, Wait: 2}).
		Extend(Step{Txn: 7, Wait: 3})
	longer := path.Extend(Step{Txn: 5, Wait: 4})
	if len(path) != 3 || path.String() != "T9 → T3 → T7" || longer.String() != "T9 → T3 → T7 → T5" {
		t.Errorf("%v and %v", path, longer)
	}
	if cycle, closed := longer.Cycle(3); !closed || cycle.Victim(nil) != (Step{Txn: 7, Wait: 3}) {
		t.Errorf("%v, %v", cycle, closed)
	}
	if cycle, closed := longer.Cycle(9); !closed || cycle.Victim(nil).Txn != 9 {
		t.Errorf("%v, %v", cycle, closed)
	}
	if _, closed := longer.Cycle(4); closed {
		t.Error("found a cycle through T4, which is not on the path")
	}
}

func TestVictimHasLowestPriority(t *testing.T) {
	cycle := Path{{Txn: 9, Priority: 1}, {Txn: 2, Priority: -1}, {Txn: 3, Priority: -1}, {Txn: 8}}
	for range cycle {
		if got := cycle.Victim(nil); got.Txn != 3 {
			t.Errorf("the victim of %v is %v", cycle, got.Txn)
		}
		cycle = cycle[1:].Extend(cycle[0])
	}
}

// Queued reports whether the waiter is in a queue.
func (w *Waiter[W]) Queued() bool { return w.queue != nil }
