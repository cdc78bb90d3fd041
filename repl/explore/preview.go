package explore

import "conclave/engine/safety"

// A breadth-first search reaches the ends of its runs last, so a large one has no results to show for a long
// time. It therefore pauses for previews: searches with a small budget of delays (delays.go), which reach the
// ends quickly. A preview starts at a fixed number of states, and so at the same point on any number of cores.

// The numbers of states at which previews start.
const (
	earlyPreview = 5_000
	latePreview  = 100_000
)

// previewThresholds returns, for each number of delays, the number of states at which that preview starts.
//
// An early preview only slows down a search that ends soon. It pays if its results are shown, if a low limit may end
// the search first, or if a rule is left out, whose violation a preview often finds first.
func (p *Program) previewThresholds(o Options) []int {
	hasLowLimit := o.States < DefaultStates || o.Memory > 0
	if o.Preview != nil || hasLowLimit || p.missingRule() != safety.Nothing {
		return []int{earlyPreview, latePreview}
	}
	return []int{latePreview, latePreview}
}

// previews holds what the previews of a search have found.
type previews struct {
	thresholds []int
	numStarted int
	numStates  int // of all previews; they count against Options.States
	results    resultSets
	// last is the schedule of the latest preview, and isCutShort means that it has not run to its end.
	last       schedule
	isCutShort bool
	// violating is the preview that has found a violation, or nil.
	violating *search
}

// maybePreview runs the next preview if it is due. It must be called after each expansion has been merged.
func (s *search) maybePreview() {
	p := s.previews
	if p.numStarted == len(p.thresholds) || len(s.states) < p.thresholds[p.numStarted] {
		return
	}
	hasEnded := s.isDone() || s.expanded+1 == len(s.states)
	if hasEnded || s.isAtLimit() {
		return
	}
	bounded, _ := s.program.search(s.previewOptions(p.numStarted)) // the setup has succeeded before
	bounded = bounded.complete()
	p.numStarted++
	p.numStates += len(bounded.states)
	p.last = bounded.schedule
	p.isCutShort = bounded.full || bounded.stopped
	p.results.merge(&bounded.resultSets)
	s.stopped = bounded.stopped
	switch {
	case bounded.violation != "":
		p.violating = bounded
	case !p.isCutShort && s.options.Preview != nil:
		s.options.Preview(bounded.report().previewText(s.advice()))
	}
}

// previewOptions returns the options of a preview, which may use what the search has left of its limits.
func (s *search) previewOptions(delays int) Options {
	o := s.options
	o.HasDelays = true
	o.Delays = delays
	o.States -= len(s.states) + s.previews.numStates
	if o.Memory > 0 {
		o.Memory -= s.memory()
	}
	if show := o.Progress; show != nil {
		o.Progress = func(bounded Progress) {
			total := s.progress()
			total.States += bounded.States
			total.Memory += bounded.Memory
			show(total)
		}
	}
	return o
}
