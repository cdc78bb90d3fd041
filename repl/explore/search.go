package explore

import (
	"math"
	"slices"
	"time"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/repl/lang/trait"
)

// Options sets the fault budget and the resource limits of a search.
type Options struct {
	Crashes, Drops, Dups int
	// If HasDelays is set, a run may deviate only Delays times from the oldest message or sync (delays.go).
	HasDelays bool
	Delays    int

	States int  // maximum states; 0 means DefaultStates, or no limit if Memory is set
	Memory Size // maximum memory for states; 0 means no limit
	Jobs   int  // number of workers; 0 means one per core
	// Expect requires the script's expectations to hold in every order.
	Expect bool
	// NoReduction limits the search to its basic reductions. It then visits many more states, and
	// finds the same results.
	NoReduction bool
	// Examples makes Run search on, for the examples with the fewest faults.
	Examples bool
	// Together makes the report list the combinations of results that one run can have.
	Together bool

	// Progress and Stop are called before each round, and so several times a second. The search ends when Stop
	// returns true. Either may be nil.
	Progress func(Progress)
	Stop     func() bool
	// Preview, if not nil, receives the results of each preview (preview.go) as text.
	Preview func(text string)

	isSequential bool // see schedule
	isReference  bool // see runOptions
}

// DefaultStates is the default limit on states, about 200 MB.
const DefaultStates = 1_000_000

// faultCounts counts faults, as a budget or as the number used on a path.
type faultCounts struct{ crashes, drops, dups int }

func (f *faultCounts) count(tr transition) {
	switch {
	case tr.crashes():
		f.crashes++
	case tr.kind == engine.TransitionDrop:
		f.drops++
	case tr.kind == engine.TransitionDup:
		f.dups++
	}
}

// state is a discovered state, stored as the last step of a shortest path to it.
type state struct {
	parent     int32
	unfinished int32 // unfinished children, plus one until this state is expanded
	omitted    int32 // see Fingerprinter.Omitted
	by         transition
	then       span // the independent transitions taken after by, in search.independent
}

// span is a range of indexes into a slice.
type span struct{ from, n uint32 }

// search is a breadth-first search over the states of the real engine.
type search struct {
	program *Program
	options Options
	runOptions
	nodes     []string // the nodes that may be crashed
	seen      map[engine.Fingerprint]int32
	states    []state
	edges     []edge
	terminals []terminal
	idle      []int32 // the states in which only a timer or a fault is enabled (retries.go)
	workers   []*worker

	isReplicated bool

	expanded    int          // number of states expanded and merged
	expansions  []*expansion // one for each of states[expanded:]; nil until a worker expands it
	depth       int32        // depth of states[expanded]
	nextLevel   int          // index of the first state of the next depth
	claims      claims
	lookahead   bool // workers look ahead in this round (lookahead.go)
	noLookahead bool // lookahead is disabled
	// pollDeadline is the time at which Options.Progress and Options.Stop are due again.
	pollDeadline time.Time

	resultSets
	previews *previews
	goals    *goalSet // nil unless this is a search for examples
	// terminalLimits has the limits of the first terminal state that has the most.
	terminalLimits []verdict.Limit
	setLimits      []verdict.Limit // of the SETs and the invariants of the setup
	unfinished     unfinished      // in the terminal states so far

	allPoints       bool // for tests: also crash at redundant points
	exact           bool // distinguish the start order of read-only transactions
	independent     []transition
	findIndependent func(*runner) (transition, bool) // replaced by tests
	onTerminal      func(*runner, terminal)          // for tests

	violation      string // the violation found, or ""
	violatingState int32  // the violating state
	stuck          stuck
	full           bool // Options.States or Options.Memory was reached
	stopped        bool
	needsProbes    bool // deadlock probes were skipped, but one may find a cycle
}

type edge struct {
	from, to int32
	isFault  bool // see transition.isFault
}

// Run model-checks the program.
func (p *Program) Run(o Options) (*Report, error) {
	if o.States == 0 {
		o.States = DefaultStates
		if o.Memory > 0 {
			o.States = math.MaxInt32
		}
	}
	s, err := p.search(o)
	if err != nil {
		return nil, err
	}
	if !o.HasDelays {
		s.previews.thresholds = p.previewThresholds(o)
	}
	return s.runAndReport()
}

// runAndReport runs the search, and then those for its examples.
func (s *search) runAndReport() (*Report, error) {
	asked := s.options
	o := asked
	s = s.complete()
	if bounded := s.previews.violating; bounded != nil {
		s = bounded
		o.HasDelays = true
		o.Delays = bounded.schedule.maxDelays
	}
	r := s.report()
	if s.violation != "" {
		r.counterexample = s.simplestCounterexample(asked)
		r.Wrong = s.program.withMissingRule(r.counterexample.violation)
		r.Script = r.counterexample.script(r.Wrong)
	}
	if !o.Examples {
		return r, nil
	}
	if err := r.minimizeExamples(o); err != nil {
		return nil, err
	}
	return r, r.shortenExamples(o)
}

// complete runs the search. If that turns out to need the deadlock probes that it has skipped,
// complete runs and returns a new search that delivers them.
func (s *search) complete() *search {
	s.run()
	if !s.needsProbes {
		return s
	}
	again, _ := s.program.search(s.options) // the setup has succeeded before
	again.reductions.SkipProbes, again.onTerminal = false, s.onTerminal
	again.goals = s.goals
	again.previews = s.previews
	*s = search{} // frees its states
	again.run()
	return again
}

// search returns a new search. It fails if the program's setup does.
func (p *Program) search(o Options) (*search, error) {
	s := &search{
		program: p, options: o, seen: map[engine.Fingerprint]int32{},
		findIndependent: (*runner).findIndependent, resultSets: newResultSets(p),
		previews: &previews{results: newResultSets(p)},
	}
	s.schedule = schedule{isBounded: o.HasDelays, maxDelays: o.Delays, isSequential: o.isSequential}
	s.together = o.Together
	s.limits = faultCounts{o.Crashes, o.Drops, o.Dups}
	s.expect = o.Expect
	s.isReference = o.isReference
	run, err := p.start(s.runOptions)
	if err != nil {
		return nil, err
	}
	s.setLimits = run.setLimits
	s.isReplicated = run.cluster.Replicas() > 1
	s.nodes, s.exact = p.involvedNodes(run.cluster, o.Crashes), o.NoReduction
	s.hasOwnCrashes = p.explores(withTrait(trait.CrashesNode)) || len(run.cluster.ArmedCrashPoints()) > 0
	if o.isReference {
		s.nodes = run.cluster.NodeNames()
		s.allPoints = true
		s.exact = true
		return s, nil
	}
	kind, _ := p.worstObstacle()
	s.reduce = kind.AllowsPartialOrder()
	if kind.AllowsFurther() && !p.stopOnError && !o.NoReduction {
		s.reductions = p.reductions(o.Crashes+p.maxOwnCrashes() >= len(run.cluster.NodeNames()))
		// The reductions begin only after the script's own crashes, and have not seen the probes before that.
		s.reductions.SkipProbes = s.reductions.SkipProbes && (s.reductions.OneWriter || !s.hasOwnCrashes)
	}
	return s, nil
}

// crashTargets returns the values of crashTarget to branch on when left crashes remain. The node of
// the last crash is chosen in advance (0 for no crash), so that events on the other nodes can be
// independent.
func (s *search) crashTargets(left int) []uint8 {
	list := []uint8{0}
	for _, n := range s.nodes {
		if left == 1 && s.choosesTarget() {
			list = append(list, nodeNumber(n, s.program.names))
		}
	}
	return list
}

func (s *search) isDone() bool {
	isCutShort := s.full || s.stopped || s.needsProbes
	hasReachedGoals := s.goals != nil && len(s.goals.open) == 0
	hasViolation := s.violation != "" || s.previews.violating != nil
	return hasViolation || isCutShort || hasReachedGoals
}

// isAtLimit reports whether the limits allow no further state.
func (s *search) isAtLimit() bool {
	isOutOfMemory := s.options.Memory > 0 && s.memory() >= s.options.Memory
	return isOutOfMemory || s.isOutOfStates()
}

func (s *search) isOutOfStates() bool { return len(s.states)+s.previews.numStates >= s.options.States }

// add merges the expansion of state from, or the initial states if from is -1. The order does not
// depend on which worker made the expansion.
func (s *search) add(from int32, exp *expansion) {
	if exp.terminal != nil {
		s.addTerminal(from, exp.terminal)
	} else if exp.isIdle {
		s.idle = append(s.idle, from)
	}
	for i := range exp.successors {
		if s.isDone() {
			return
		}
		s.addSuccessor(from, &exp.successors[i])
	}
	if from >= 0 {
		s.release(from)
	}
}

func (s *search) addSuccessor(from int32, succ *successor) {
	s.needsProbes = succ.needsProbes
	if s.needsProbes {
		return
	}
	for _, a := range succ.answers {
		s.addAnswer(a, witness{from, append([]transition{succ.by}, succ.then...)})
	}
	for _, problem := range succ.problems {
		s.problems[problem] = true
	}
	for _, g := range succ.laterOutcomes {
		s.reach(g, witness{from, []transition{succ.by}})
	}
	to, known := s.seen[succ.fingerprint]
	if succ.failed || !known {
		if s.isAtLimit() && !succ.failed {
			s.full = true
			return
		}
		to = int32(len(s.states))
		then := span{uint32(len(s.independent)), uint32(len(succ.then))}
		s.independent = append(s.independent, succ.then...)
		s.states = append(s.states, state{from, 1, succ.omitted, succ.by, then})
		s.expansions = append(s.expansions, succ.next)
		if !succ.failed {
			s.seen[succ.fingerprint] = to
			s.claims.remove(succ.fingerprint)
		}
		if from >= 0 {
			s.states[from].unfinished++
		}
		// A worker checks a new state only if no other worker has claimed it first (lookahead.go).
		if !succ.checked {
			w := s.worker(0)
			w.goTo(to)
			succ.violation = w.checkState()
		}
		s.violation, s.violatingState = succ.violation, to
	}
	if from >= 0 {
		s.edges = append(s.edges, edge{from, to, succ.by.isFault()})
	}
}

// release records that a state has been expanded. A state is finished once all of its children are.
// Workers keep savepoints only at states with several unfinished children (see worker.goTo).
func (s *search) release(i int32) {
	for ; i >= 0; i = s.states[i].parent {
		s.states[i].unfinished--
		if s.states[i].unfinished > 0 {
			return
		}
	}
}

// path returns the transitions that lead to state i. The first one only sets crashTarget.
func (s *search) path(i int32) []transition {
	var path []transition
	for ; i >= 0; i = s.states[i].parent {
		for _, tr := range slices.Backward(s.then(i)) {
			path = append(path, tr)
		}
		path = append(path, s.states[i].by)
	}
	slices.Reverse(path)
	return path
}

// then returns the independent transitions that were taken on entering state i.
func (s *search) then(i int32) []transition {
	then := s.states[i].then
	return s.independent[then.from : then.from+then.n]
}

// replay returns a new runner in the state that a path leads to.
func (s *search) replay(path []transition) *runner { return s.program.replay(s.runOptions, path) }

func (p *Program) replay(o runOptions, path []transition) *runner {
	run, err := p.start(o)
	if len(path) > 0 {
		run.setCrashTarget(path[0].crashTarget)
		path = path[1:]
	}
	for i := 0; i < len(path) && err == nil; i++ {
		err = run.apply(path[i])
	}
	if err != nil {
		panic("explore: replay diverged: " + err.Error())
	}
	return run
}
