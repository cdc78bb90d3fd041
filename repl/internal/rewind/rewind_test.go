package rewind

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
)

// object has a field of every kind.
type object struct {
	number int
	small  [3]byte
	name   string
	next   *object
	list   []*object
	bytes  []byte
	pairs  []struct{ a, b uint16 }
	any    any
	table  map[string]*object
	inner  struct {
		deep *int
		ring [2]objectRef
	}
}

type objectRef struct{ to *object }

// dumpTo prints everything reachable from obj, each object once.
func (obj *object) dumpTo(b *strings.Builder, seen map[*object]int) {
	if obj == nil || seen[obj] != 0 {
		fmt.Fprint(b, "#", seen[obj])
		return
	}
	seen[obj] = len(seen) + 1
	fmt.Fprint(b, "(", obj.number, obj.small, obj.name, obj.bytes, obj.pairs)
	if obj.inner.deep != nil {
		fmt.Fprint(b, *obj.inner.deep)
	}
	switch held := obj.any.(type) {
	case *object:
		held.dumpTo(b, seen)
	case objectRef:
		held.to.dumpTo(b, seen)
	default:
		fmt.Fprint(b, held)
	}
	obj.next.dumpTo(b, seen)
	for _, r := range obj.inner.ring {
		r.to.dumpTo(b, seen)
	}
	for _, o := range obj.list {
		o.dumpTo(b, seen)
	}
	for _, key := range slices.Sorted(maps.Keys(obj.table)) {
		fmt.Fprint(b, key)
		obj.table[key].dumpTo(b, seen)
	}
	b.WriteByte(')')
}

func dump(obj *object) string {
	var b strings.Builder
	obj.dumpTo(&b, map[*object]int{})
	return b.String()
}

// reachable appends the objects reachable through next and list.
func (obj *object) reachable(list []*object) []*object {
	if obj == nil || slices.Contains(list, obj) {
		return list
	}
	list = obj.next.reachable(append(list, obj))
	for _, o := range obj.list {
		list = o.reachable(list)
	}
	return list
}

// mutate makes a random change to a random object.
func mutate(t *rapid.T, root *object) {
	all := root.reachable(nil)
	one := func() *object { return rapid.SampledFrom(all).Draw(t, "object") }
	x, n := one(), rapid.IntRange(0, 300).Draw(t, "n")
	switch rapid.IntRange(0, 13).Draw(t, "what") {
	case 0:
		x.number, x.small[n%3] = n, byte(n)
	case 1:
		x.name = fmt.Sprint("name", n)
	case 2:
		x.next = &object{number: n, next: x.next}
	case 3:
		x.list = append(x.list, &object{number: n}, one())
	case 4:
		x.list = x.list[:len(x.list)/2]
	case 5:
		x.bytes = append(x.bytes, byte(n), 2, 3)
	case 6:
		x.pairs = append(x.pairs, struct{ a, b uint16 }{uint16(n), 1})
	case 7:
		x.any = []any{one(), objectRef{one()}, n, "text", nil}[n%5]
	case 8:
		if x.table == nil {
			x.table = map[string]*object{}
		}
		x.table[fmt.Sprint(n%3)] = one()
	case 9:
		delete(x.table, fmt.Sprint(n%3))
	case 10:
		x.inner.deep = &n
	case 11:
		x.inner.ring[n%2].to = one()
	case 12:
		x.next = nil
	case 13:
		if len(x.bytes) > 0 {
			x.bytes = x.bytes[1:]
			x.bytes = append(x.bytes, 9)
		}
	}
}

// Back, Undo and Redo restore every state in a random tree of steps.
func TestRestoresEveryState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		root := &object{}
		for range 5 {
			mutate(t, root)
		}
		type state struct {
			parent int
			step   *Step
			dump   string
		}
		states := []state{{parent: -1, dump: dump(root)}}
		tape, at := New(root), 0
		expect := func(what string) {
			if now := dump(root); now != states[at].dump {
				t.Fatalf("%s:\n%s\nwant\n%s", what, now, states[at].dump)
			}
		}
		for range rapid.IntRange(1, 30).Draw(t, "moves") {
			switch rapid.IntRange(0, 2).Draw(t, "move") {
			case 0: // change the objects and revert
				mutate(t, root)
				mutate(t, root)
				tape.Back()
				expect("after Back")
			case 1: // take a step
				mutate(t, root)
				mutate(t, root)
				states = append(states, state{at, tape.Step(), dump(root)})
				at = len(states) - 1
			case 2: // move to another state through the root
				for ; at > 0; at = states[at].parent {
					tape.Undo(states[at].step)
				}
				expect("at the root")
				var path []int
				for to := rapid.IntRange(0, len(states)-1).Draw(t, "to"); to > 0; to = states[to].parent {
					path = append(path, to)
				}
				for _, next := range slices.Backward(path) {
					tape.Redo(states[next].step)
					at = next
					expect("after Redo")
				}
			}
		}
	})
}

// The compiler stores some pointer-sized types directly in an interface, and which ones depends on
// the Go version. Back must restore the memory behind all of them.
func TestBackFollowsInterfaceValues(t *testing.T) {
	type pair struct{ _, b int } // b is not the first word
	type padded struct {
		_ struct{}
		p *pair
	}
	type twoWords struct{ _, p *pair }
	for name, wrap := range map[string]func(*pair) any{
		"pointer":            func(p *pair) any { return p },
		"one field":          func(p *pair) any { return struct{ p *pair }{p} },
		"empty first field":  func(p *pair) any { return padded{p: p} },
		"array of such":      func(p *pair) any { return [1]padded{{p: p}} },
		"two words":          func(p *pair) any { return twoWords{p: p} },
		"map":                func(p *pair) any { return map[int]*pair{0: p} },
		"beside a typed nil": func(p *pair) any { return []any{(*pair)(nil), p} },
	} {
		t.Run(name, func(t *testing.T) {
			p := new(pair)
			root := wrap(p)
			tape := New(&root)
			p.b = 1
			if tape.Back(); p.b != 0 {
				t.Error("Back did not restore the value")
			}
		})
	}
}
