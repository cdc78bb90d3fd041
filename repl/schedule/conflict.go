package schedule

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"conclave/repl/lang"
)

// serial checks that no step is followed by another transaction's, except a commit or an abort.
func (s *Schedule) serial() Verdict {
	var order []int
	for i, step := range s.steps {
		if step.Ends() {
			order = append(order, step.Txn)
		} else if next := s.steps[i+1]; next.Txn != step.Txn {
			return no(next, "%v runs while T%d is active: between %v and %v.", next, step.Txn, step,
				s.describeEnd(step.Txn))
		}
	}
	return yes(names(order), "They run in the order %s.", names(order))
}

// precedence builds the precedence graph of the committed transactions.
func (s *Schedule) precedence() *graph {
	isLeftOut := func(step lang.Action) bool { return step.Ends() || !s.commits(step.Txn) }
	g := newGraph(s.committed)
	for e := range conflicts(slices.DeleteFunc(slices.Clone(s.steps), isLeftOut)) {
		g.add(e)
	}
	g.sort()
	return g
}

// conflicts yields an edge for each pair of conflicting steps, and the index of the later step.
func conflicts(steps []lang.Action) iter.Seq2[edge, int] {
	return func(yield func(edge, int) bool) {
		for i := range steps {
			for k := range i {
				if conflict(steps[k], steps[i]) && !yield(edge{from: &steps[k], to: &steps[i]}, i) {
					return
				}
			}
		}
	}
}

func (s *Schedule) conflictSerializable() Verdict {
	g := s.graph
	switch order := names(g.order); {
	case len(g.txns) == 0:
		return yes("nobody commits", "All transactions abort, so there is nothing to order.")
	case len(g.edges) == 0:
		return yes(order, "The graph has no edges, so any serial order is equivalent.")
	case g.cycle == nil:
		return yes(order, "In the order %s every edge points forward. "+
			"Swapping adjacent steps that do not conflict turns the schedule into that serial one.", order)
	}
	v := no(g.formatCycle(), "%s", explainCycle(g.cycle))
	v.LinearBecause = g.wordCycle()
	return v
}

// explainCycle says why no serial order satisfies all edges of a cycle.
func explainCycle(cycle []edge) string {
	var b strings.Builder
	for _, e := range cycle {
		fmt.Fprintf(&b, cmp.Or(e.why, "%v comes before %v"), e.from, e.to)
		fmt.Fprintf(&b, ", so T%d must precede T%d. ", e.from.Txn, e.to.Txn)
	}
	if len(cycle) == 2 {
		return b.String() + "No serial order satisfies both."
	}
	return b.String() + "No serial order satisfies all of these."
}
