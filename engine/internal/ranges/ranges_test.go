package ranges

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine/internal/base"
)

// The model of the directory is a list of ranges that is searched linearly.
func TestDirectoryMatchesModel(t *testing.T) {
	key := rapid.StringMatching(`[a-e]{1,3}`)
	rapid.Check(t, func(t *rapid.T) {
		splits := rapid.SliceOfNDistinct(key, 0, 4, rapid.ID[string]).Draw(t, "cuts")
		slices.Sort(splits)
		d, nodes := New(splits), len(splits)+1
		model := []Descriptor{}
		for i := range len(splits) + 1 {
			model = append(model, Descriptor{ID: base.RangeID(i + 1), Epoch: 1, Node: base.NodeID(i + 1)})
		}
		setBounds(model, splits)
		for range rapid.IntRange(0, 6).Draw(t, "splits") {
			at := key.Draw(t, "at")
			i := locate(model, at)
			if model[i].Span.Lo == at {
				continue
			}
			node := base.NodeID(rapid.IntRange(1, nodes).Draw(t, "node"))
			right := Descriptor{ID: d.NextID(), Epoch: 1, Node: node}
			for range 2 { // a replayed split has no effect
				d.Split(model[i].ID, model[i].Epoch+1, at, right.ID, 1, node)
			}
			model[i].Epoch++
			model = slices.Insert(model, i+1, right)
			splits = append(splits, at)
			slices.Sort(splits)
			setBounds(model, splits)
		}
		if !slices.Equal(d.All(), model) {
			t.Fatalf("%+v\nis not\n%+v", d.All(), model)
		}
		checkLookups(t, d, model, key.Draw(t, "key"), key.Draw(t, "to"))
	})
}

// Lookups cross the boundaries of blocks.
func TestDirectoryWithManyRanges(t *testing.T) {
	const n = 4 * maxBlock
	key := func(i int) string { return fmt.Sprintf("%04d", i) }
	d, model := New(nil), make([]Descriptor, n)
	model[0] = Descriptor{ID: 1, Epoch: 1, Node: 1}
	var splits []string
	for i := 1; i < n; i++ {
		at := i * 389 % n
		model[at] = Descriptor{ID: d.NextID(), Epoch: 1, Node: 1}
		d.Split(d.Locate(key(at)).ID, 1, key(at), d.NextID(), 1, 1)
		splits = append(splits, key(i))
	}
	if setBounds(model, splits); !slices.Equal(d.All(), model) {
		t.Fatal("All differs from the model")
	}
	for i := range n - 1 {
		end := min(i+1+i%(2*maxBlock), n-1)
		if !slices.Equal(d.Overlapping(base.Span{Lo: key(i), Hi: key(end)}), model[i:end]) ||
			!slices.Equal(d.Overlapping(base.Span{Lo: key(i), Hi: key(i + 1)}), model[i:i+1]) ||
			*d.Locate(key(i)) != model[i] || *d.ByID(model[i].ID) != model[i] {
			t.Fatalf("a lookup of %+v differs from the model", model[i])
		}
	}
}

func setBounds(model []Descriptor, splits []string) {
	for i := range model {
		model[i].Span = base.Span{}
		if i > 0 {
			model[i].Span.Lo = splits[i-1]
		}
		if i < len(splits) {
			model[i].Span.Hi = splits[i]
		}
	}
}

func locate(model []Descriptor, key string) int {
	return slices.IndexFunc(model, func(d Descriptor) bool { return d.Span.Contains(key) })
}

// checkLookups compares the directory's lookups with the model.
func checkLookups(t *rapid.T, d *Directory, model []Descriptor, key, to string) {
	if got := *d.Locate(key); got != model[locate(model, key)] {
		t.Fatalf("%s is in %+v", key, got)
	}
	for _, hi := range []string{"", max(key, to)} {
		span := base.Span{Lo: min(key, to), Hi: hi}
		if span.Empty() {
			continue
		}
		want := slices.DeleteFunc(slices.Clone(model), func(r Descriptor) bool {
			return span.Intersect(r.Span).Empty()
		})
		if got := d.Overlapping(span); !slices.Equal(got, want) {
			t.Fatalf("%+v overlaps %+v, not %+v", span, got, want)
		}
	}
	for _, r := range model {
		on := slices.DeleteFunc(slices.Clone(model), func(o Descriptor) bool { return o.Node != r.Node })
		name := r.Node.String()
		if len(on) > 1 {
			name = fmt.Sprintf("%v@%v", r.ID, r.Node)
		}
		if d.NodeOf(r.ID) != r.Node || *d.ByID(r.ID) != r || d.Name(r.ID, "") != name {
			t.Fatalf("%v: %v, %+v, %s", r.ID, d.NodeOf(r.ID), d.ByID(r.ID), d.Name(r.ID, ""))
		}
	}
	if none := d.NextID(); d.NodeOf(none) != 0 || d.ByID(none) != nil {
		t.Fatalf("range %v exists, but should not", none)
	}
}

func TestEvenSplits(t *testing.T) {
	for nodes, want := range map[int]string{
		1: "", 2: "n", 3: "j s", 4: "h n u", 5: "g l q v", 26: "b c d e f g h i j k l m n o p q r s t u v w x y z",
	} {
		if got := strings.Join(EvenSplits(nodes), " "); got != want {
			t.Errorf("%d nodes: %s, not %s", nodes, got, want)
		}
	}
}

// With more than 26 nodes, the numbers of two-letter keys per node differ by at most one.
func TestEvenSplitsManyNodes(t *testing.T) {
	for nodes := 27; nodes <= 99; nodes++ {
		splits := EvenSplits(nodes)
		if !ValidSplits(splits, nodes) {
			t.Fatalf("%d nodes: %q", nodes, splits)
		}
		d, on := New(splits), map[base.NodeID]int{}
		for pair := range 26 * 26 {
			on[d.Locate(string([]byte{'a' + byte(pair/26), 'a' + byte(pair%26)})).Node]++
		}
		for node := range base.NodeID(nodes) {
			if n := on[node+1]; n < 676/nodes || n > 676/nodes+1 {
				t.Errorf("%d nodes: n%d has %d pairs of letters", nodes, node+1, n)
			}
		}
	}
}

func TestValidSplits(t *testing.T) {
	for splits, valid := range map[string]bool{
		"": true, "a": true, "a b": true, "b a": false, "a a": false, "a b c a": false,
	} {
		keys := strings.Fields(splits)
		if got := ValidSplits(keys, len(keys)+1); got != valid {
			t.Errorf("%q: %v", splits, got)
		}
		if ValidSplits(keys, len(keys)) || ValidSplits(keys, len(keys)+2) {
			t.Errorf("%q is accepted for the wrong number of nodes", splits)
		}
	}
	if ValidSplits([]string{""}, 2) {
		t.Error("the empty key is accepted as a split key")
	}
}
