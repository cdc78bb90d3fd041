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
