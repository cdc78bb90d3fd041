package routing

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
)

// The cache learns descriptors of any age in any order, while the ranges are split.
func TestBoundsOnlyGetNewer(t *testing.T) {
	for seed := range uint64(200) {
		random, dir := rand.New(rand.NewPCG(seed, 1)), ranges.New([]string{"m"})
		var c Cache
		history, learned := slices.Clone(dir.All()), []ranges.Descriptor{}
		for range 20 {
			key, d := string(rune('b'+random.IntN(20))), history[random.IntN(len(history))]
			switch old := *dir.Locate(key); {
			case random.IntN(3) == 0 && old.Span.Lo != key:
				right := dir.Reserve()
				dir.Split(old.ID, old.Epoch+1, key, right, 1, old.Node)
				history = append(history, *dir.ByID(old.ID), *dir.ByID(right))
			case random.IntN(4) == 0:
				if e := c.Get(d.ID); e == nil || e.Addr.Epoch < d.Epoch {
					learned = append(learned, *dir.ByID(d.ID))
				}
				if e := c.EntryFor(d.Addr(), dir); e == nil || e.Addr.Epoch < d.Epoch {
					t.Fatalf("seed %d: the entry for %v is %+v", seed, d, e)
				}
			default:
				c.Learn(&msg.Hint{Addr: d.Addr(), Span: d.Span})
				learned = append(learned, d)
			}
			if err := checkBounds(&c, dir, learned); err != nil {
				t.Fatalf("seed %d: %v, after %v", seed, err, learned)
			}
		}
	}
}

// checkBounds checks that the cache has exactly the learned descriptors that contain no other one, and
// that its table covers all keys with those and with the directory's.
func checkBounds(c *Cache, dir *ranges.Directory, learned []ranges.Descriptor) error {
	want := map[base.RangeID]ranges.Descriptor{}
	for _, d := range learned {
		isNewer := func(o ranges.Descriptor) bool {
			return o.ID == d.ID && o.Epoch > d.Epoch || o.ID != d.ID && d.Span.Contains(o.Span.Lo)
		}
		if !slices.ContainsFunc(learned, isNewer) {
			want[d.ID] = d
		}
	}
	for i, e := range c.Entries() {
		if d := want[e.Addr.Range]; e.Addr != d.Addr() || e.Span != d.Span || c.Get(d.ID) != e ||
			i > 0 && c.Entries()[i-1].Span.Lo >= e.Span.Lo {
			return fmt.Errorf("entry %d is %+v", i, e)
		}
	}
	for id := range dir.NextID() + 1 {
		if _, isWanted := want[id]; isWanted != (c.Get(id) != nil) {
			return fmt.Errorf("the entry of %v is %+v", id, c.Get(id))
		}
	}
	end, table := "", c.Table(dir)
	for _, d := range table.All() {
		known, isCached := want[d.ID]
		if !isCached {
			known = *dir.ByID(d.ID)
		}
		if d.Span.Lo != end || d.Span != known.Span || d.Epoch != known.Epoch {
			return fmt.Errorf("the table has %+v", d)
		}
		end = d.Span.Hi
	}
	if end != "" || c.Table(dir) != table {
		return fmt.Errorf("the table ends at %q, or is built twice", end)
	}
	return nil
}

// Each case starts with n1 as the leader in term 5, and n1 to n3 as the replicas (rule X3).
func TestSearchForALeader(t *testing.T) {
	type step func(c *Cache, e *Entry) bool
	hint := func(leader base.NodeID, term uint64, replicas ...base.NodeID) *msg.Hint {
		return &msg.Hint{Addr: base.Addr{Range: 1}, Leader: leader, Term: term, Replicas: replicas}
	}
	learn := func(h *msg.Hint) step { return func(c *Cache, _ *Entry) bool { return c.Learn(h) } }
	lookUp := func(h *msg.Hint) step { return func(_ *Cache, e *Entry) bool { return e.TryLeader(h) } }
	next := func(_ *Cache, e *Entry) bool { e.LeaderIsDown = true; return e.TryNext() }
	confirm := func(_ *Cache, e *Entry) bool { e.Confirm(); return true }
	backOff := func(_ *Cache, e *Entry) bool { e.BackOff(); return true }
	unknown := &msg.Hint{Addr: base.Addr{Range: 2}, Leader: 2, Term: 6}
	for name, test := range map[string]struct {
		steps []step
		want  string // the result of the last step, the target, the leader, and the rest of the entry
	}{
		"an older term":          {[]step{learn(hint(2, 4, 7))}, "false n1 n1 5 [n1 n2 n3] 0 [] false"},
		"the same term":          {[]step{learn(hint(2, 5, 7))}, "false n1 n1 5 [n7] 0 [] false"},
		"a term without leader":  {[]step{learn(hint(0, 6))}, "false n1 n1 5 [n1 n2 n3] 0 [] false"},
		"another range":          {[]step{learn(unknown)}, "false n1 n1 5 [n1 n2 n3] 0 [] false"},
		"a new leader":           {[]step{learn(hint(2, 6))}, "true n2 n2 6 [n1 n2 n3] 0 [] false"},
		"the same leader":        {[]step{learn(hint(1, 6))}, "false n1 n1 6 [n1 n2 n3] 0 [] false"},
		"it ends a backoff":      {[]step{backOff, learn(hint(1, 6))}, "true n1 n1 6 [n1 n2 n3] 0 [] false"},
		"the next replica":       {[]step{next}, "true n2 n1 5 [n1 n2 n3] 0 [n1] true"},
		"it is the new leader":   {[]step{next, learn(hint(2, 6))}, "false n2 n2 6 [n1 n2 n3] 0 [] false"},
		"it serves":              {[]step{next, confirm}, "true n2 n2 5 [n1 n2 n3] 0 [] false"},
		"all have failed":        {[]step{next, next, next}, "false n3 n1 5 [n1 n2 n3] 0 [n1 n2 n3] true"},
		"the last has won since": {[]step{next, next, next, learn(hint(3, 6))}, "true n3 n3 6 [n1 n2 n3] 0 [] false"},
		"the search fails":       {[]step{next, backOff}, "true n1 n1 5 [n1 n2 n3] 2 [] false"},
		"the directory knows":    {[]step{next, lookUp(hint(4, 5))}, "true n4 n4 5 [n1 n2 n3] 0 [n1] false"},
		"it names a failed node": {[]step{next, lookUp(hint(1, 5))}, "false n2 n1 5 [n1 n2 n3] 0 [n1] true"},
		"it is behind":           {[]step{next, lookUp(hint(4, 4))}, "false n2 n1 5 [n1 n2 n3] 0 [n1] true"},
	} {
		var c Cache
		first := hint(1, 5, 1, 2, 3)
		first.Addr.Epoch = 1
		result := c.Learn(first)
		e := c.Get(1)
		for _, s := range test.steps {
			result = s(&c, e)
		}
		got := fmt.Sprint(result, e.Target, e.Leader, e.Term, e.Replicas, e.State, e.tried, e.LeaderIsDown)
		if got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}
