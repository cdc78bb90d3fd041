package explore

import "slices"

// A run can also end in retries that never succeed: a coordinator resends its decision across a partition, or a
// participant in doubt asks a peer that may not tell. A timer is then enabled for ever, so no state of that run lacks
// a successor. The run stays in a bottom strongly connected component of the state graph without its faults, and one
// idle state of each such component counts as terminal.

// addEndlessRetries adds those terminal states. The search must have expanded all states.
func (s *search) addEndlessRetries() {
	for _, i := range s.endlessRetries() {
		if s.isPollDue() {
			s.poll()
		}
		if s.isDone() {
			return
		}
		w := s.worker(0)
		w.goTo(i)
		s.addTerminal(i, w.checkTerminal(i))
	}
}

// endlessRetries returns, in ascending order, the first idle state of each bottom component.
//
// The first pass selects each idle state that leads to no terminal state, and to no state selected before it. Such
// a state is in a bottom component unless it leads to one that is selected later, which the second pass rules out.
func (s *search) endlessRetries() []int32 {
	if len(s.idle) == 0 {
		return nil
	}
	graph := s.reverseGraph()
	isMarked := make([]bool, len(s.states))
	for _, end := range s.terminals {
		graph.markAncestors(end.state, isMarked)
	}
	selectUnmarked := func(states []int32) (selected []int32) {
		for _, i := range states {
			if !isMarked[i] {
				selected = append(selected, i)
				graph.markAncestors(i, isMarked)
			}
		}
		slices.Reverse(selected)
		return selected
	}
	latestFirst := selectUnmarked(s.idle)
	clear(isMarked)
	return selectUnmarked(latestFirst)
}

// reverseGraph has the edges that are not faults, in one linked list for each target. A link is an index in edges
// plus one, and 0 ends a list.
type reverseGraph struct {
	edges []edge
	first []int32 // by state
	next  []int32 // by edge
}

func (s *search) reverseGraph() reverseGraph {
	g := reverseGraph{edges: s.edges, first: make([]int32, len(s.states)), next: make([]int32, len(s.edges))}
	for i, e := range s.edges {
		if !e.isFault {
			g.next[i] = g.first[e.to]
			g.first[e.to] = int32(i + 1)
		}
	}
	return g
}

// markAncestors marks a state, and all states that lead to it. The ancestors of a marked state must be marked.
func (g reverseGraph) markAncestors(state int32, isMarked []bool) {
	isMarked[state] = true
	for stack := []int32{state}; len(stack) > 0; {
		to := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		for link := g.first[to]; link != 0; link = g.next[link-1] {
			if from := g.edges[link-1].from; !isMarked[from] {
				isMarked[from] = true
				stack = append(stack, from)
			}
		}
	}
}
