package txn

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
	"conclave/engine/internal/base"
)

// The buffer behaves like a map, both as a slice and as a B-tree.
func TestBufferMatchesMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pattern := rapid.SampledFrom([]string{`[a-d]{1,2}`, `[a-h]{1,3}`}).Draw(t, "keys")
		key := rapid.StringMatching(pattern)
		var b buffer
		model := map[string]base.Write{}
		for range rapid.IntRange(0, 200).Draw(t, "writes") {
			w := base.Write{
				Key: key.Draw(t, "key"), CheckTS: base.TS(rapid.IntRange(1, 9).Draw(t, "check")),
				Value: base.Value{Tombstone: rapid.IntRange(0, 3).Draw(t, "delete") == 0},
			}
			if !w.Value.Tombstone {
				w.Value.Data = rapid.StringN(0, 2, 2).Draw(t, "value")
			}
			b.put(w.Key, w.Value, w.CheckTS)
			if old, again := model[w.Key]; again {
				w.CheckTS = min(w.CheckTS, old.CheckTS) // the stricter check is kept
			}
			model[w.Key] = w
		}
		sorted := slices.Collect(func(yield func(base.Write) bool) {
			for _, w := range model {
				if !yield(w) {
					return
				}
			}
		})
		slices.SortFunc(sorted, func(x, y base.Write) int { return strings.Compare(x.Key, y.Key) })
		if b.len() != len(model) || !slices.Equal(b.all(), sorted) {
			t.Fatalf("%v\nis not\n%v", b.all(), sorted)
		}
		lo, hi := key.Draw(t, "from"), rapid.OneOf(key, rapid.Just("")).Draw(t, "to")
		checkSpan(t, &b, sorted, base.Span{Lo: lo, Hi: hi})
		w, found := b.get(lo)
		if want, is := model[lo]; found != is || w != want {
			t.Fatalf("get(%q) = %v, %v", lo, w, found)
		}
	})
}

// checkSpan checks ascend, with and without an early stop, and keysIn against the sorted model.
func checkSpan(t *rapid.T, b *buffer, sorted []base.Write, span base.Span) {
	var within, first []base.Write
	tombstones := 0
	for _, w := range sorted {
		if span.Contains(w.Key) {
			within = append(within, w)
			if w.Value.Tombstone {
				tombstones++
			}
		}
	}
	var got []base.Write
	b.ascend(span, func(w base.Write) bool { got = append(got, w); return true })
	b.ascend(span, func(w base.Write) bool { first = append(first, w); return len(first) < 3 })
	if !slices.Equal(got, within) || !slices.Equal(first, within[:min(3, len(within))]) {
		t.Fatalf("ascend(%+v) = %v, stopped early %v; want %v", span, got, first, within)
	}
	same := func(key string, w base.Write) bool { return key == w.Key }
	whole := span
	keys, n := b.keysIn(&whole, 0, false)
	if !slices.EqualFunc(keys, within, same) || n != tombstones || whole != span {
		t.Fatalf("keysIn(%+v) = %v, %d; want %v, %d", whole, keys, n, within, tombstones)
	}
	values := len(within) - tombstones
	if values == 0 {
		return
	}
	keys, n = b.keysIn(&span, values, false)
	if len(keys)-n != values || span.Hi != keys[len(keys)-1]+"\x00" {
		t.Fatalf("keysIn with limit %d = %v, span ends at %q", values, keys, span.Hi)
	}
}

// A large buffer is a B-tree of several levels, whose inner nodes compare the first eight bytes of
// the keys. So some keys are shorter than that, and some differ only later.
func TestLargeBufferMatchesMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	prefixes := []string{"", "\x00", "accounts/", "\xff\xff\xff\xff\xff\xff\xff\xff"}
	randomKey := func() string { return prefixes[random.IntN(len(prefixes))] + strconv.Itoa(random.IntN(4000)) }
	var b buffer
	model := map[string]base.TS{}
	for step := 1; step <= 40_000; step++ {
		key, check := randomKey(), base.TS(1+random.IntN(9))
		old, found := model[key]
		if w, has := b.get(key); has != found || w.CheckTS != old {
			t.Fatalf("step %d: get(%q) = %v, %v; want the check timestamp %d", step, key, w, has, old)
		}
		if random.IntN(4) == 0 {
			b.remove(key)
			delete(model, key)
		} else {
			b.put(key, base.Value{}, check)
			model[key] = min(check, cmp.Or(old, check))
		}
		if step%4000 == 0 {
			checkBothDirections(t, &b, slices.Sorted(maps.Keys(model)), base.Span{Lo: randomKey(), Hi: randomKey()})
		}
	}
	if b.tree == nil || b.len() != len(model) {
		t.Fatalf("the buffer has %d writes, want a tree of %d", b.len(), len(model))
	}
}

// checkBothDirections checks that a scan gives those of the sorted keys that are in the span.
func checkBothDirections(t *testing.T, b *buffer, sorted []string, span base.Span) {
	want := slices.DeleteFunc(sorted, func(key string) bool { return !span.Contains(key) })
	for _, isReverse := range []bool{false, true} {
		if got, _ := b.keysIn(&span, 0, isReverse); !slices.Equal(got, want) {
			t.Fatalf("%v, reverse %v: got %d keys, want %d", span, isReverse, len(got), len(want))
		}
	}
}
