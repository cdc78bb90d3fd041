package blobs

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
)

// known is a list, and the same as a slice of strings.
type known struct {
	list  List
	all   []string // by index; those before first are gone
	first int
}

// TestAListIsWhatWasPutIntoIt compares lists with slices of strings, those too that have parted.
func TestAListIsWhatWasPutIntoIt(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lists := []*known{{}}
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			k := lists[rapid.IntRange(0, len(lists)-1).Draw(t, "list")]
			at := rapid.IntRange(k.first, len(k.all)).Draw(t, "at")
			switch rapid.IntRange(0, 5).Draw(t, "what") {
			case 0, 1:
				long := rapid.SampledFrom([]int{0, 1, 500}).Draw(t, "length")
				for range rapid.IntRange(0, 700).Draw(t, "n") {
					s := strings.Repeat(string(rune('a'+len(k.all)%26)), long+len(k.all)%2)
					k.all = append(k.all, s)
					k.list.Add(func(b []byte) []byte { return append(b, s...) })
				}
			case 2:
				lists = append(lists, &known{k.list.To(at), slices.Clone(k.all[:at]), k.first})
			case 3:
				k.list, k.all = k.list.To(at), k.all[:at]
			case 4:
				k.list.Drop(at)
				k.first = at
			case 5:
				if len(lists) == 1 && at < len(k.all) { // else others have it too
					k.all[at] = rapid.SampledFrom([]string{"", "xyz", k.all[at]}).Draw(t, "other")
					k.list.Set(at, []byte(k.all[at]))
				}
			}
			for _, k := range lists {
				k.check(t)
			}
		}
	})
}

func (k *known) check(t *rapid.T) {
	l, least := &k.list, int64(0)
	var got []string
	for i := l.First(); i < l.End(); i++ {
		got = append(got, string(l.At(i)))
		least += int64(len(l.At(i)) + 4)
	}
	if l.First() != k.first || l.Len() != len(got) || !slices.Equal(got, k.all[k.first:]) {
		t.Fatalf("from %d on there are %d, and not from %d on %d", l.First(), len(got), k.first, len(k.all)-k.first)
	}
	next := l.End()
	for i, b := range l.Backward {
		if next--; i != next || string(b) != k.all[i] {
			t.Fatalf("backward, %d is %q, in the place of %d", i, b, next)
		}
	}
	if next != k.first {
		t.Fatalf("backward, it ends at %d, not at %d", next, k.first)
	}
	if l.Bytes() < least || len(k.all) > 0 && l.Bytes() > least+2*(fullText+1000) {
		t.Fatalf("%d of %d bytes take %d", len(got), least, l.Bytes())
	}
}
