package explore

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The search runs in rounds. In each round the workers expand the next states in parallel, that is,
// they compute each state's successors. They only read the shared search state. Their results are
// then merged in state order, so the search is the same with any number of workers, and wherever its
// rounds end.

const (
	// states that a worker takes at once; they are neighbours, so replays are short
	batchSize       = 32
	batchesPerRound = 32 // batches per worker and round
	// Each worker fills its own caches and replays its own paths, which costs more than it saves on
	// a small round. Unless Options.Jobs is set, a worker gets at least this many states.
	minShare = 8 * batchSize
)

// roundTime is how long a round may take. Progress is shown and keys are read only between two rounds, and one
// state can take a thousand times as long as another.
var roundTime = 100 * time.Millisecond

// run expands states in the order of their discovery, until none is left.
func (s *search) run() {
	jobs := cmp.Or(s.options.Jobs, runtime.GOMAXPROCS(0))
	if s.onTerminal != nil {
		jobs, s.noLookahead = 1, true
	}
	share := batchSize
	if s.options.Jobs == 0 {
		share = minShare
	}
	s.add(-1, s.worker(0).initialStates())
	s.nextLevel = len(s.states)
	for s.expanded < len(s.states) && !s.isDone() {
		if s.poll(); s.stopped {
			return
		}
		s.lookahead = s.shouldLookAhead()
		n := min(s.nextLevel-s.expanded, jobs*batchesPerRound*batchSize)
		s.round(s.expansions[:n], max(1, min(jobs, n/share)))
		s.mergeExpansions(n)
	}
	if !s.isDone() {
		s.addEndlessRetries()
	}
}

// poll reports the progress, asks whether the search must stop, and sets the deadline for the next poll.
func (s *search) poll() {
	if s.options.Progress != nil {
		s.options.Progress(s.progress())
	}
	s.stopped = s.options.Stop != nil && s.options.Stop()
	s.pollDeadline = time.Now().Add(roundTime)
}

func (s *search) isPollDue() bool { return !time.Now().Before(s.pollDeadline) }

// mergeExpansions merges the expansions of the next n states, stopping at the first that is
// missing.
func (s *search) mergeExpansions(n int) {
	for ; n > 0 && s.expansions[0] != nil; n-- {
		s.add(int32(s.expanded), s.expansions[0])
		s.maybePreview()
		if s.isDone() {
			return
		}
		s.expansions[0], s.expansions = nil, s.expansions[1:]
		s.expanded++
	}
	if s.expanded == s.nextLevel {
		s.depth, s.nextLevel = s.depth+1, len(s.states)
	}
}

// worker returns the ith worker, creating it if necessary. It replaces a worker that has found a
// violation (broken), because that worker's engine may be in any state.
func (s *search) worker(i int) *worker {
	if i == len(s.workers) {
		s.workers = append(s.workers, s.newWorker())
	} else if s.workers[i].broken {
		s.workers[i] = s.newWorker()
	}
	return s.workers[i]
}

// round expands the states whose entries in expansions are nil. It leaves some unexpanded if its
// time is up, or if a worker finds a violation.
func (s *search) round(expansions []*expansion, jobs int) {
	var taken atomic.Int64
	var all sync.WaitGroup
	for i := range jobs {
		w := s.worker(i)
		all.Go(func() { w.work(expansions, &taken) })
	}
	all.Wait()
	if slices.ContainsFunc(s.workers, func(w *worker) bool { return w.broken }) {
		// The violation may have been found by lookahead, one level early. Without lookahead the
		// search finds it again in breadth-first order, and so by the shortest path.
		s.noLookahead = true
	}
}

// work expands batches of a round until none is left, or until the round's time is up. It expands at least one
// state of its first batch that needs it, so the search always advances.
func (w *worker) work(expansions []*expansion, taken *atomic.Int64) {
	for to := 0; to < len(expansions); {
		to = int(taken.Add(batchSize))
		for i := to - batchSize; i < min(to, len(expansions)); i++ {
			if expansions[i] != nil {
				continue
			}
			state := int32(w.expanded + i)
			w.goTo(state)
			expansions[i] = w.expand(rank{w.depth, state}, w.states[state].omitted)
			if w.broken {
				if w.lookahead {
					expansions[i] = nil // the expansion is incomplete
				}
				return
			}
			if w.isPollDue() {
				return
			}
		}
	}
}

// Progress describes how far a search has got.
type Progress struct {
	States int // discovered
	Left   int // discovered but not yet expanded
	Ahead  int // discovered by lookahead, and not yet counted in States
	Depth  int // every interleaving of up to this many transitions has been tried
	Memory Size
}

func (s *search) progress() Progress {
	return Progress{
		States: len(s.states) + s.previews.numStates, Left: len(s.states) - s.expanded, Ahead: s.claims.count(),
		Depth: int(s.depth), Memory: s.memory(),
	}
}
