package explore

import (
	"maps"
	"slices"

	"conclave/engine/errcode"
	"conclave/engine/view"
)

// The first path that the search finds to a result is short, but may have a fault that the result does
// not need, and a reader would blame that fault. So --examples searches again with smaller budgets: first
// without faults, then with one, and so on. Each example takes the first path that these searches find.
//
// They also look for what becomes of a transaction whose client got OUTCOME_UNKNOWN (example_outcome.go).

// laterOutcomes are the outcomes for which an OUTCOME_UNKNOWN gets an example each.
var laterOutcomes = []string{view.OutcomeCommitted, view.OutcomeAborted}

// goalSet holds the goals of a search for examples, which ends when it has reached them all.
type goalSet struct {
	open  map[goal]bool
	found map[goal]example
}

// reach records the path to a goal, if the search is still looking for that.
func (s *search) reach(g goal, w witness) {
	if s.goals != nil && s.goals.open[g] {
		delete(s.goals.open, g)
		s.goals.found[g] = s.newExample(g, w)
	}
}

// minimizeExamples gives each example a path with the fewest faults, and replaces that of an
// OUTCOME_UNKNOWN by one for each later outcome. o has the options of the report's search.
func (r *Report) minimizeExamples(o Options) error {
	maxFaults := r.listGoals()
	found := map[goal]example{}
	for total := 0; total <= r.limits.total(); total++ {
		for _, budget := range r.limits.budgetsOf(total) {
			maps.DeleteFunc(maxFaults, func(g goal, n int) bool {
				_, isFound := found[g]
				return isFound || n < total
			})
			if len(maxFaults) == 0 || r.hasInterruptedExamples {
				r.replaceExamples(found)
				return nil
			}
			goals := &goalSet{open: map[goal]bool{}, found: found}
			for g := range maxFaults {
				goals.open[g] = true
			}
			if err := r.searchGoals(o.withFaults(budget), goals); err != nil {
				return err
			}
		}
	}
	r.replaceExamples(found)
	return nil
}

// withFaults returns o with another budget of faults.
func (o Options) withFaults(budget faultCounts) Options {
	o.Crashes = budget.crashes
	o.Drops = budget.drops
	o.Dups = budget.dups
	return o
}

// searchGoals runs a search that ends when it has reached the goals.
func (r *Report) searchGoals(o Options, goals *goalSet) error {
	s, err := r.program.search(o)
	if err != nil {
		return err
	}
	s.goals = goals
	r.hasInterruptedExamples = s.complete().stopped
	return nil
}

// listGoals returns the goals to search for, each with the most faults that its path may have. A later outcome
// may need one fault more than OUTCOME_UNKNOWN itself. The bound ends the search for an impossible outcome.
func (r *Report) listGoals() map[goal]int {
	maxFaults := map[goal]int{}
	for _, e := range r.examples {
		maxFaults[e.goal] = e.numFaults() - 1
		for _, g := range e.laterGoals() {
			maxFaults[g] = e.numFaults() + 1
		}
	}
	return maxFaults
}

// laterGoals returns a goal for each later outcome if g is an OUTCOME_UNKNOWN, and otherwise nil.
func (g goal) laterGoals() (goals []goal) {
	if g.text != errcode.OutcomeUnknown {
		return nil
	}
	for _, outcome := range laterOutcomes {
		goals = append(goals, goal{answer: g.answer, later: outcome})
	}
	return goals
}

// replaceExamples puts the examples that were found in the place of the report's own.
func (r *Report) replaceExamples(found map[goal]example) {
	var list []example
	for _, e := range r.examples {
		var later []example
		for _, g := range e.laterGoals() {
			if next, isFound := found[g]; isFound {
				later = append(later, next)
			}
		}
		better, isFound := found[e.goal]
		switch {
		case later != nil:
			list = slices.Concat(list, later)
		case isFound:
			list = append(list, better)
		default:
			list = append(list, e)
		}
	}
	r.examples = list
}

func (f faultCounts) total() int { return f.crashes + f.drops + f.dups }

// budgetsOf returns the budgets within f that have the given total, those with the most crashes first.
func (f faultCounts) budgetsOf(total int) (budgets []faultCounts) {
	for crashes := min(f.crashes, total); crashes >= 0; crashes-- {
		for drops := min(f.drops, total-crashes); drops >= 0; drops-- {
			if dups := total - crashes - drops; dups <= f.dups {
				budgets = append(budgets, faultCounts{crashes, drops, dups})
			}
		}
	}
	return budgets
}
