package why

import (
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/explain/txntrace"
)

// on returns the participant of a node, which has one range.
func on(node string) txntrace.Actor { return txntrace.Actor{Node: node, Range: "r" + node[1:]} }

// numbered gives each clause an event, in order.
func numbered(clauses ...*clause) []*clause {
	for i, c := range clauses {
		seq := uint64(i + 1)
		c.sources = []*txntrace.Event{{TraceView: &engine.TraceView{Seq: seq}}}
		c.events = []uint64{seq}
	}
	return clauses
}

func textOf(steps []Step) string {
	var texts []string
	for _, step := range steps {
		texts = append(texts, step.Text)
	}
	return strings.Join(texts, " | ")
}

func emptyWriter() *writer { return &writer{Txn: txntrace.Read(nil, 1)} }

// In each case, the last of three clauses may or may not pass the second to join the first.
func TestAClauseMergesUnlessItDependsOnOneInBetween(t *testing.T) {
	tests := []struct {
		rule   string
		change func(first, between, last *clause)
		merges bool
	}{
		{"another node's step is no obstacle", func(_, _, _ *clause) {}, true},
		{"notes may differ", func(_, _, last *clause) { last.note = "x" }, true},
		{"arguments may not differ", func(_, _, last *clause) { last.args = []any{1} }, false},
		{"situations may not differ", func(_, _, last *clause) { last.situation = "x" }, false},
		{"openings may not differ", func(_, _, last *clause) { last.opening = "x" }, false},
		{"roles may not differ", func(_, _, last *clause) { last.who[0].Range = "" }, false},
		{"the first may not have more objects", func(first, _, _ *clause) { first.whom = append(first.whom, on("n5")) }, false},
		{"the last may not have more objects", func(_, _, last *clause) { last.whom = append(last.whom, on("n5")) }, false},
		{"one subject may have several objects", func(first, _, last *clause) { last.to(on("n5")).who = first.who }, true},
		{"nothing passes an election", func(_, between, _ *clause) { between.source().Type = txntrace.EventNewLeader }, false},
		{"nothing passes its cause", func(_, between, last *clause) { last.causes = between.sources }, false},
		{"a subject's steps keep their order", func(_, between, last *clause) { between.who = last.who }, false},
		{"a step of the object is no obstacle", func(_, between, last *clause) { between.who = last.whom }, true},
		{"a barrier of another node is no obstacle", func(_, between, _ *clause) { between.barrier() }, true},
		{"nothing passes a barrier of its object", func(_, between, last *clause) { between.barrier().who = last.whom }, false},
		{"nothing passes a barrier that names its subject", func(_, between, last *clause) { between.barrier().whom = last.who }, false},
		{"nothing passes a barrier of all nodes", func(_, between, _ *clause) { between.barrier().who = nil }, false},
		{"a barrier passes no step that names its node", func(_, between, last *clause) { between.whom = last.barrier().who }, false},
		{"a restart passes that of another node", func(_, between, last *clause) {
			between.barrier()
			last.barrier()
		}, true},
		{"a crash passes no restart", func(_, between, last *clause) {
			between.barrier()
			last.barrier().isCrash = true
		}, false},
	}
	for _, tt := range tests {
		c := numbered(says(on("n1"), "asked").to(on("n4")), says(on("n2"), "voted"), says(on("n3"), "asked").to(on("n4")))
		tt.change(c[0], c[1], c[2])
		if got := len(merge(c)) == 2; got != tt.merges {
			t.Errorf("%s: merged = %t", tt.rule, got)
		}
	}
}

func TestAMergedClauseKeepsTheCausesAndEffectsOfItsParts(t *testing.T) {
	c := numbered(says(on("n1"), "voted"), says(on("n2"), "asked"), says(on("n3"), "asked"), says(on("n4"), "voted"))
	c[3].causes = c[2].sources
	if got, want := textOf(emptyWriter().join(merge(c))), "n1 voted. | n2 and n3 asked. | n4 voted."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	c = numbered(says(on("n1"), "asked"), says(on("n2"), "voted"), says(on("n3"), "asked"), says(on("n3"), "asked"))
	c[3].causes = c[1].sources
	if got, want := textOf(emptyWriter().join(merge(c))), "n1 asked. | n2 voted. | n3 asked."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPredicatesShareASentence(t *testing.T) {
	tests := map[string]func(c []*clause){
		"n1 a, b, and c. | n1 d.":            func([]*clause) {},
		"n1 a and b. | n2 c. | n1 d.":        func(c []*clause) { c[2].who[0] = on("n2") },
		"n1 a. Note. | n1 b, c, and d.":      func(c []*clause) { c[0].note = "Note" },
		"n1 a. | Then n1 b, c, and d.":       func(c []*clause) { c[1].opening = "Then" },
		"n1 a early, b, and c. | n1 d.":      func(c []*clause) { c[0].situation, c[1].situation = "early", "late" },
		"n1 a and b. | At 3s n1 c and d.":    func(c []*clause) { c[1].source().Time, c[2].timed().source().Time = 2e9, 3e9 },
		"n1 a and b, so x. | n1 c and d.":    func(c []*clause) { c[1].template = "b, so x" },
		"n1 a, and b, as x y. | n1 c and d.": func(c []*clause) { c[1].template = "b, as x y" },
		"n1 a, which x. | n1 b, c, and d.":   func(c []*clause) { c[0].template = "a, which x" },
		"n1 a, but x. | n1 b, c, and d.":     func(c []*clause) { c[0].template = "a, but x" },
		"n1 a, unless x. | n1 b, c, and d.":  func(c []*clause) { c[0].template = "a, unless x" },
		"n1 a, because x. | n1 b, c, and d.": func(c []*clause) { c[0].template = "a, because x" },
	}
	for want, change := range tests {
		c := numbered(says(on("n1"), "a"), says(on("n1"), "b"), says(on("n1"), "c"), says(on("n1"), "d"))
		change(c)
		if got := textOf(emptyWriter().join(c)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheShortestNeighboursAreCombined(t *testing.T) {
	for texts, want := range map[string]string{
		"a b c d e f g":                "a | b | c | d | e | f | g",
		"a b c d e f g h":              "a b | c | d | e | f | g | h",
		"a bbbb cc dd eee fff ggg hhh": "a | bbbb | cc dd | eee | fff | ggg | hhh",
		"aa bb c d ee ff gg h i":       "aa | bb | c d | ee | ff | gg | h i",
	} {
		var steps []Step
		for i, text := range strings.Fields(texts) {
			steps = append(steps, Step{Text: text, Events: []uint64{uint64(20 - i)}})
		}
		a := Account{Steps: limitSteps(steps)}
		if got := textOf(a.Steps); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		for _, step := range steps {
			if n := a.StepOf(step.Events[0]); n == 0 || !strings.Contains(a.Steps[n-1].Text, step.Text) {
				t.Errorf("%s: the event of %q is in step %d", want, step.Text, n)
			}
		}
	}
}

func TestClausesAreDroppedFromTheStartAndThenFromTheMiddle(t *testing.T) {
	var clauses []*clause
	for _, i := range []importance{essential, routine, essential, detail, routine} {
		clauses = append(clauses, sentence("").as(i))
	}
	got := []int{nextToDrop(clauses, routine), nextToDrop(clauses, detail), nextToDrop(clauses, essential), nextToDrop(nil, essential)}
	if want := []int{1, 3, 2, -1}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
