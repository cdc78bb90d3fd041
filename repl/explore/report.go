package explore

import (
	"fmt"
	"maps"
	"slices"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Report is the result of a search. Choices counts transitions, and Ends counts terminal states.
type Report struct {
	States, Choices, Ends int
	// Whole reports whether the search was exhaustive. Why says what has stopped it early, or is "". A search
	// with a budget of delays is never exhaustive.
	Whole bool
	Why   string
	// Orders is the number of paths to a terminal state that the reductions have left, or 0 if the
	// state graph has a cycle.
	Orders float64
	// Wrong describes the invariant violation, or is "" if none was found. Script is the
	// counterexample. Length is the number of transitions after which the search has found a violation.
	Wrong  string
	Length int
	Script string
	// Unfired describes a KILL ... AT of the script that fires in no order, or is "". It fails the search.
	Unfired string

	covered  Progress
	stopped  bool
	program  *Program
	limits   faultCounts
	schedule schedule
	// previews is nil unless the results include those of previews.
	previews *previews
	// smallerSearch names a search that ends, if this one is known to be too large. Otherwise it is "".
	smallerSearch string
	advice        string // see search.advice
	// unfiredInBudget is like Unfired for a search with a budget of delays, in which it is no failure.
	unfiredInBudget []armedPoint
	together        *togetherTable // nil without Options.Together
	expect          bool
	answers         answerSets
	// problems has the reason of each write whose value could not be computed.
	problems   []string
	outcomes   map[string]outcome
	blocked    int
	blockedWhy string // the WHY text of one blocked terminal state
	blockedAt  int    // transitions to that state

	counterexample counterexample // zero if Wrong is ""

	examples []example // those of the listed results, of the combinations, and of a blocked state
	// hasInterruptedExamples means that Options.Stop has ended the search for the examples.
	hasInterruptedExamples bool

	verdictLimits []verdict.Limit
}

// report summarizes the search.
func (s *search) report() *Report {
	r := &Report{
		States: len(s.states), Choices: len(s.edges), Ends: len(s.terminals), program: s.program,
		limits: s.limits, stopped: s.stopped, Wrong: s.program.withMissingRule(s.violation),
		covered: s.progress(), schedule: s.schedule, smallerSearch: s.smallerSearch(), advice: s.advice(),
	}
	switch {
	case s.full && !s.isOutOfStates():
		r.Why = fmt.Sprintf("the memory limit of %v was reached at %s", s.options.Memory,
			phrase.Count(len(s.states), "state"))
	case s.full:
		r.Why = fmt.Sprintf("the limit of %s was reached", phrase.Count(s.options.States, "state"))
	case s.stopped:
		r.Why = "it was interrupted"
	case s.violation != "":
		r.Why = "it stopped at the first violation"
	}
	switch {
	case r.Why == "" && s.schedule.isBounded:
		r.unfiredInBudget = s.unfinished.armed
	case r.Why == "":
		r.Whole = true
		r.Unfired = s.unfinished.unfired()
	case s.violation == "" && s.previews.numStarted > 0:
		r.previews = s.previews
		s.merge(&s.previews.results)
	}
	r.expect, r.answers, r.outcomes = s.expect, s.answers, s.outcomes
	r.answers.sort()
	r.problems = slices.Sorted(maps.Keys(s.problems))
	r.examples = s.listExamples()
	if s.together {
		r.together = s.program.newTogetherTable(s.combinations)
		for _, row := range r.together.rows {
			r.examples = append(r.examples, row.example)
		}
	}
	r.verdictLimits = s.verdictLimits()
	if paths, finite := s.countPaths(); finite {
		for _, e := range s.terminals {
			r.Orders += paths[e.state]
		}
	}
	if e := s.firstBlocked; s.numBlocked > 0 {
		r.blocked = s.numBlocked
		r.blockedAt = len(e.path) - 1
		r.blockedWhy = s.program.replay(e.runOptions, e.path).explainWait()
		r.examples = append(r.examples, e)
	}
	if s.violation != "" {
		r.Length = len(s.path(s.violatingState)) - 1
	}
	return r
}

// smallerSearch returns advice for the two textbook searches that are too large, or else "".
func (s *search) smallerSearch() string {
	if s.isReplicated && s.limits.crashes > 1 {
		return "Raft with two crashes has too many orders for a full search. Allow one crash instead."
	}
	isFullWithCrash := s.limits.crashes > 0 && !s.schedule.isBounded
	if isFullWithCrash && len(s.nodes) > 2 && s.program.contains(selectsThreePhase) {
		return "Three-phase commit with a crash on three sites has too many orders for a full search. " +
			"Use two sites instead, or allow one delay: " + s.program.spellOption("--delays 1", "DELAYS 1") + "."
	}
	return ""
}

func selectsThreePhase(st lang.Stmt) bool {
	set, isSet := st.(lang.Set)
	return isSet && set.Word == engine.ThreePhase.String()
}

// allLimits returns the limits of the verdict, with that of a search that has ended early. The text of the
// report describes such an end apart from the warnings.
func (r *Report) allLimits() []verdict.Limit {
	if r.Why == "" || r.Wrong != "" {
		return r.verdictLimits
	}
	return append([]verdict.Limit{verdict.IncompleteSearch{Reason: r.Why}}, r.verdictLimits...)
}
