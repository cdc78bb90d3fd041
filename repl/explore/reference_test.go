package explore

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// The reference search has no partial-order reduction and no further reduction. It crashes every node at every crash
// point, keeps every log in the state, and delays every sync. So it depends on no analysis of the script.

func TestSameFindingsAsTheReferenceSearch(t *testing.T) {
	t.Parallel()
	checkScriptCases(t, compareWithReference)
}

func compareWithReference(t *testing.T, c scriptCase) (isChecked bool) {
	p, errs := Read("x.kv", []byte(c.script))
	if len(errs) > 0 {
		t.Fatalf("%v %v", errs[0], c)
	}
	reduced, err := p.search(c.options)
	if err != nil {
		t.Logf("%v %v", err, c)
		return false
	}
	// The reference also has the terminal states in which a node is down that the script does not use.
	describe := func(run *runner, e terminal) string {
		isUnusedAndDown := func(node string) bool {
			return slices.Contains(run.crashed, node) && !slices.Contains(reduced.nodes, node)
		}
		if slices.ContainsFunc(run.cluster.NodeNames(), isUnusedAndDown) {
			return ""
		}
		return describeTerminal(run, e)
	}
	o := c.options
	o.isReference = true
	o.States *= 4
	want := findingsWith(t, c.script, o, describe)
	if want == nil {
		return false
	}
	o.isReference = false
	got := findingsWith(t, c.script, o, describe)
	var differences []string
	// The reference also delays the syncs of an election, and so lets a request to a moving range time out.
	mayTimeOutEarly := strings.Contains(c.script, "a: MOVE")
	for _, line := range slices.Sorted(maps.Keys(want)) {
		if !got[line] && !mayTimeOutEarly {
			differences = append(differences, "missed: "+line)
		}
	}
	for _, line := range slices.Sorted(maps.Keys(got)) {
		if !want[line] {
			differences = append(differences, "not in the reference: "+line)
		}
	}
	if len(differences) > 0 {
		t.Errorf("%v%s", c, strings.Join(differences, "\n"))
	}
	return true
}

// findingsWith is findingsOf with another description of terminal states. A state that it describes as "" is left out.
func findingsWith(t *testing.T, script string, o Options, describe func(*runner, terminal) string) findings {
	terminals := findings{}
	var searched *search
	found, _ := findingsOf(t, script, o, func(s *search) {
		searched = s
		s.onTerminal = func(run *runner, e terminal) { terminals[describe(run, e)] = true }
	})
	if found == nil || found[violationFound] {
		return found
	}
	// Another search may choose to crash a node that the set-up has left down, and such a path has no end.
	if n := countDeadEnds(searched); n > 0 && o.isReference {
		t.Errorf("%d states lead to no terminal state, with %+v\n%s", n, o, script)
	}
	delete(terminals, "")
	maps.Copy(found, terminals)
	return found
}

// countDeadEnds returns the number of states from which no terminal state can be reached. There are such states if an
// event does not change the fingerprint, and the search then misses all that follows the event.
func countDeadEnds(s *search) int {
	parents := map[int32][]int32{}
	for _, e := range s.edges {
		parents[e.to] = append(parents[e.to], e.from)
	}
	canEnd := map[int32]bool{}
	var mark func(state int32)
	mark = func(state int32) {
		if !canEnd[state] {
			canEnd[state] = true
			for _, parent := range parents[state] {
				mark(parent)
			}
		}
	}
	for _, e := range s.terminals {
		mark(e.state)
	}
	return len(s.states) - len(canEnd)
}
