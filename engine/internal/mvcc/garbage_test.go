package mvcc

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

// However a version entered the store, it is pruned when the low watermark reaches its successor.
func TestNextGarbageFindsAllVersions(t *testing.T) {
	three := []base.Version{put(1, "a"), put(3, "b"), put(6, "c")}
	build := func(low base.TS, versions ...base.Version) *Store {
		s := New()
		for _, v := range versions {
			s.Install(s.Ensure("key"), v, low)
		}
		s.Install(s.Ensure("one"), put(2, "a"), low)
		return s
	}
	reread := func(s *Store) *Store {
		again := New()
		again.DecodeVersions(codec.NewDecoder(s.AppendVersions(nil)))
		return again
	}
	lower, upper := build(1, three...), build(1, three...)
	higher := upper.Split("a")
	lower.Split("one")
	for _, c := range []struct {
		from string
		s    *Store
		want string
	}{
		{"with a snapshot open", build(1, three...), "@3 key, @6 key"},
		{"with gc off", build(0, three...), "@3 key, @6 key"},
		{"from a checkpoint", reread(build(1, three...)), "@3 key, @6 key"},
		{"two versions from a checkpoint", reread(build(1, three[:2]...)), "@3 key"},
		{"from the upper half", higher, "@3 key, @6 key"},
		{"from the lower half", lower, "@3 key, @6 key"},
		{"a deletion", build(1, del(4)), "@4 key"},
		{"a deletion from a checkpoint", reread(build(1, del(4))), "@4 key"},
	} {
		var got []string
		for low := range base.TS(9) {
			for r := c.s.NextGarbage(low); r != nil; r = c.s.NextGarbage(low) {
				got = append(got, fmt.Sprintf("%v %s", low, r.Key))
			}
		}
		if got := strings.Join(got, ", "); got != c.want {
			t.Errorf("%s: pruned %s, want %s", c.from, got, c.want)
		}
	}
}

func TestHasGarbageAfterCollectionWasOff(t *testing.T) {
	s := New()
	for i, want := range []bool{false, true} {
		s.Install(s.Ensure("a"), put(base.TS(i+1), "v"), 0)
		if s.HasGarbage() != want {
			t.Errorf("HasGarbage is not %t with %d versions", want, i+1)
		}
	}
}

// scansStore reports whether fn walks the store's tree. It hides the tree, so that a walk panics.
func scansStore(s *Store, fn func()) (scans bool) {
	tree := s.tree
	s.tree = nil
	defer func() {
		s.tree = tree
		scans = recover() != nil
	}()
	fn()
	return false
}

// A commit does not scan the store, except for the first one after gc is switched on. The queue has no
// more entries than there are versions for gc to collect.
func TestWorkOfACommit(t *testing.T) {
	const numKeys, commitsPerPhase, readerLag = 8, 40, 5
	s, ts := New(), base.TS(readerLag)
	for i := range numKeys {
		s.Install(s.Ensure(fmt.Sprint(i)), put(1, "v"), 0)
	}
	off := func() base.TS { return 0 }
	on := func() base.TS { return ts }
	onWithReader := func() base.TS { return ts - readerLag }
	for _, phase := range []struct {
		name               string
		low                func() base.TS
		numScans, maxQueue int
	}{
		{"off", off, 0, 0},
		{"switched on", on, 1, 0},
		{"on with a reader", onWithReader, 0, readerLag},
		{"on", on, 0, 0},
		{"switched off", off, 0, 0},
		{"switched on with a reader", onWithReader, 1, readerLag},
	} {
		numScans := 0
		for i := range commitsPerPhase {
			ts++
			collect := func() {
				for s.HasGarbage() && s.NextGarbage(phase.low()) != nil {
				}
			}
			s.Install(s.Find(fmt.Sprint(i%numKeys)), put(ts, "v"), phase.low())
			if scansStore(s, collect) {
				numScans++
				collect()
			}
			if n := s.garbage.queue.Len(); n > phase.maxQueue {
				t.Fatalf("with gc %s, commit %d leaves %d records in the queue", phase.name, i, n)
			}
		}
		if numScans != phase.numScans {
			t.Errorf("with gc %s, %d commits scan the store, want %d", phase.name, numScans, phase.numScans)
		}
	}
}
