package session

import (
	"cmp"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/result"
	"conclave/repl/session/internal/admin"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/catalog"
	sqlexec "conclave/sql/exec"
)

// Aliases of the types of package result that every caller needs.
type (
	Result = result.Result
	Error  = result.Error
	Pair   = result.Pair
)

// The values of Result.Status.
const (
	OK      = result.OK
	Failed  = result.Failed
	Waiting = result.Waiting
)

// Place is the source location of a statement.
type Place = stmt.Place

// Sessions holds the clients of one cluster and executes their statements. Except for Interrupt,
// its methods must be called from one goroutine.
type Sessions struct {
	config   Config
	external *externalStore // nil on the simulated cluster; if set, cluster is nil
	dir      *dataDir       // nil unless the cluster has a data folder
	state
	snapshots    snapshots
	expectsBack  bool
	sourcedAhead int // the statements that the files being sourced have yet to run
	// observeReplay, if not nil, receives the results of the replays that these sessions start.
	observeReplay func(replay *Sessions, r *Result)
	// numReplayedEvents is the sum of eventsOfRun over all replays.
	numReplayedEvents uint64
	// generation counts how often CLUSTER, RESET or BACK has replaced state. Pointers into an
	// earlier generation are invalid.
	generation   int
	lastEntryID  uint64 // never decreases, even after BACK
	savedEntryID uint64 // lastEntryID at the latest SAVE
	// prefixNoteID is the entry that got the note on a missing session prefix, or 0.
	prefixNoteID uint64
	offered      []offeredFix // oldest first
	earlierWork  earlierWork

	calls           callPool
	completion      engine.Completion  // a reused buffer for the result of a ticket
	spareQuery      *query             // a finished query, for reuse
	chainCompletion engine.Completion  // the same for the operations of a chain
	plans           *sqlexec.PlanCache // may be nil

	timing, quit bool
	script       script
	heldFailures []Failure // see Tooling.TakeFailures
	line         lineState
	paste        pasteState
	sources      sourceGuard
	interrupt    interruptState
	watcher      Watcher
	subscriber   *subscriber
	enlisted     enlistState

	counterexample counterexample

	needsExactReplay bool          // see Tooling.SetExactReplay
	failsOnWaits     bool          // see Tooling.FailOnWaits
	isPlayingBack    func() bool   // see Tooling.ObservePlayback; nil without a dashboard
	promptResults    promptResults // see Tooling.SetPromptResults
}

// state is everything that BACK restores. It must be plain data, without closures or goroutines,
// because package rewind snapshots it by reflection.
type state struct {
	store   Store
	cluster *engine.Cluster // the engine behind store, for fault injection and inspection
	origin  origin
	// format is the format of saved runs whose rules apply; see formats.go.
	format saveformat.Number

	// The declarations; see declarations.go.
	settings   settings.Settings
	invariants []lang.Invariant
	own        *journal.Base

	clients        clientSet
	waiting        waitSet
	owners         owners // which session began each transaction
	rollbackCauses rollbackCauses
	admin          admin.Admin
	incomplete     incompleteTxns
	violations     violations
	turnState
	play          playState
	catalog       *catalog.Catalog
	journal       journal.Journal
	runningEntry  int             // journal index of the current statement, or -1
	startCounters engine.Counters // the cluster's counters when that statement started
	replaying     bool            // no journaling, file output or PAUSE during a replay

	// spreadObstacle is the keyword of a statement on this cluster that SPREAD cannot follow, or "".
	spreadObstacle string

	eventsOfEarlierClusters uint64 // see eventsOfRun
}

// New starts a cluster with one session, main.
func New(config Config) (*Sessions, error) {
	s, err := newSessions(config)
	if err == nil {
		s.startCoordinator()
	}
	return s, err
}

// newSessions is New without the coordinator of external participants.
func newSessions(config Config) (*Sessions, error) {
	s := &Sessions{config: config}
	s.format = saveformat.Latest
	s.plans = sqlexec.NewPlanCache()
	s.config.Trace = cmp.Or(config.Trace, settings.Default().Trace)
	s.settings = s.config.defaultSettings()
	if s.config.ReadFile == nil {
		s.config.ReadFile = ReadScript
	}
	if config.Connect != nil {
		store, err := config.Connect()
		if err != nil {
			return s, err
		}
		s.external = &externalStore{Server: store}
		s.external.waits = externalWaits{sessions: s, expected: map[*wait]bool{}}
		s.origin.Base = journal.Base{Settings: s.settings, Topology: s.config.defaultTopology()}
		s.open(store)
		return s, nil
	}
	// The first cluster is then the exercise's.
	if config.Tooling.RubricFile != "" {
		s.own = &journal.Base{Settings: s.settings, Topology: s.config.defaultTopology()}
		s.own.Settings.UseSites(config.Sites != nil)
	}
	var err error
	if config.Dir != "" {
		err = s.openDir()
	} else {
		s.settings.UseSites(config.Sites != nil)
		err = s.startCluster(s.config.defaultTopology())
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// open attaches a store, and resets the sessions to main alone.
func (s *Sessions) open(store Store) {
	s.store, s.catalog = store, newCatalog(store, s.origin.Topology.Seed)
	s.clients = clientSet{byName: map[string]*client{}}
	s.waiting, s.owners = waitSet{}, nil
	s.rollbackCauses = rollbackCauses{}
	s.admin = admin.New(s.cluster, s.origin.Topology.Replicas)
	s.turnState = turnState{jobs: background.NewRunner(store, s.cluster, s.catalog)}
	s.play = playState{}
	s.incomplete = nil
	s.spreadObstacle = ""
	s.violations = violations{}
	s.clients.current = s.clients.add(mainSession)
	s.stateReplaced()
}

// stateReplaced must be called after state is replaced. It points the callbacks in the state at s,
// since a replay builds the state in another Sessions value.
func (s *Sessions) stateReplaced() {
	s.generation++
	store := s.store
	s.interrupt.store.Store(&store)
	s.admin.Host, s.jobs.Host = (*host)(s), (*host)(s)
	s.catalog.KeyChecker = (*host)(s)
	for ticket := range s.waiting {
		if ch, ok := ticket.(*chain); ok {
			ch.sessions = s
		}
	}
	for _, c := range s.clients.all {
		c.source.sessions = s
	}
	s.setAlarm()
}

// Execute runs one statement. It returns its result and those of the waiting statements that it
// resumed, ordered by virtual time, with its own first on a tie. SOURCE returns the results of the
// file's statements and then its own. After QUIT, or a failure that halted the script, Execute
// returns nothing. The steps of a PLAY are in the order in which they took effect.
func (s *Sessions) Execute(st lang.Statement, at Place) []Result {
	var results []Result
	s.Stream(st, at, func(r *Result) { results = append(results, *r) })
	return results
}

// Stream is like Execute, but emits each result as soon as it is known, so that a PAUSE in a
// sourced file comes after the earlier results. A result is valid only until emit returns.
func (s *Sessions) Stream(st lang.Statement, at Place, emit func(*Result)) {
	s.interrupt.setRunning(true)
	defer s.interrupt.setRunning(false)
	s.run(st, at, emit)
}

// SetPolicy changes the policy and returns the previous one. A halted script resumes unless p is
// Stop.
func (s *Sessions) SetPolicy(p Policy) (before Policy) {
	before = s.config.Policy
	s.config.Policy = p
	if p != Stop {
		s.script.halted = false
		s.script.notRun = 0
	}
	return before
}

// Quit reports whether QUIT has run.
func (s *Sessions) Quit() bool { return s.quit }

// Timing reports whether TIMING is ON.
func (s *Sessions) Timing() bool { return s.timing }

// Cluster returns the simulated cluster, for inspection. CLUSTER, RESET and BACK replace it. It is
// nil on an external store.
func (s *Sessions) Cluster() *engine.Cluster { return s.cluster }
