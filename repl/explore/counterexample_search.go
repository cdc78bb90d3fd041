package explore

// The first violation that a search finds may have a fault that it does not need, and its path names every
// message. So the search is repeated as for --examples: with fewer faults (example_search.go), and sequentially
// (example_short.go). The counterexample is the first that these searches find.

// maxCounterexampleStates bounds the sequential searches for a counterexample together, and likewise the other
// searches. It takes about half a second to reach.
const maxCounterexampleStates = 8_000

// simplestCounterexample returns a counterexample with the fewest faults, and a sequential one if there is a choice.
// It prefers lasting damage to a violation that ends by itself, even if that takes more faults. s must have found
// a violation. o has the user's options, from which those of a preview differ.
func (s *search) simplestCounterexample(o Options) counterexample {
	sequential := repeatedSearch{program: s.program, statesLeft: maxCounterexampleStates}
	interleaved := sequential
	first := s.violatingRun()
	for total := 0; total <= s.limits.total(); total++ {
		budgets := s.limits.budgetsOf(total)
		for _, budget := range budgets {
			if budget.dups > 0 { // a sequential search duplicates no message
				continue
			}
			if c, isFound := sequential.findCounterexample(o.sequential(budget)); isFound {
				return c
			}
		}
		if total == first.numFaults() {
			if c, isLasting := s.lastingCounterexample(); isLasting {
				return c
			}
		}
		if total >= first.numFaults() {
			continue
		}
		for _, budget := range budgets {
			if c, isFound := interleaved.findCounterexample(o.withFaults(budget)); isFound {
				return c
			}
		}
	}
	const runsOn = false
	w := s.newCounterexampleWriter()
	c, _ := s.record(w, w, runsOn)
	return c
}

// violatingRun returns the path to the violation that s has found.
func (s *search) violatingRun() example {
	return s.newExample(goal{}, witness{state: s.violatingState})
}

// repeatedSearch runs searches of one program that share a limit on states.
type repeatedSearch struct {
	program    *Program
	statesLeft int
}

// findCounterexample runs a search, and returns its counterexample if the violation lasts.
func (r *repeatedSearch) findCounterexample(o Options) (c counterexample, isFound bool) {
	o.States = min(o.States, r.statesLeft)
	o.Together = false
	s, err := r.program.search(o)
	if err != nil || o.States <= 0 {
		return c, false
	}
	s = s.complete()
	r.statesLeft -= len(s.states)
	if s.violation == "" {
		return c, false
	}
	return s.lastingCounterexample()
}
