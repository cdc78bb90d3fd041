package fuzz

import (
	"fmt"
	"hash/fnv"
	"runtime/debug"
	"slices"
	"strings"
	"unicode"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// In a simulation these two SAY lines inject faults that the language has no statement for.
// Anywhere else they are ordinary captions.
const (
	// OracleLine restarts the timestamp oracle (O1).
	OracleLine = "SAY the oracle restarts"
	// effectLine crashes a node between two arbitrary effects, such as two message sends (D1).
	effectLine = "SAY %s crashes before its effect %d"
)

// traceKept is the maximum number of trace events per line.
const traceKept = 1 << 18

// maxEvents is the maximum number of simulated events per statement.
const maxEvents = 2 * traceKept

// violation is an invariant violation.
type violation struct {
	symptom
	message string
}

// symptom identifies the check that has failed, whatever transactions, keys and nodes it failed for.
// Shrinking preserves it.
type symptom struct {
	kind string // "durability", "liveness", "CHECK G1c", ...
	// pattern tells the checks of one kind apart. It is the format of the message, or the message
	// without its digits if another package has worded it.
	pattern string
}

// simulation is one run: it executes statements on its own cluster and passes every result and
// trace event to the checkers.
type simulation struct {
	sessions     *session.Sessions
	lines        []string // the lines executed so far
	finalPhase   int      // index in lines where the final phase begins, or 0
	results      [][]session.Result
	scenario     *scenario
	checkers     []checker // the scenario's own
	ledger       ledger
	protocol     protocolChecker
	flips        corruptionChecker
	clocks       clockAssumptions
	covered      coverage
	memory       traceMemory
	stats        stats
	violations   []violation
	latest       []engine.TraceView // the trace events of the last line
	seen         uint64             // number of trace events processed
	hash         uint64             // of the trace and the results
	engineFailed bool               // the engine panicked or livelocked; do not call it again
	stack        []byte             // the stack trace of the panic
	voided       bool               // an undetectable bit flip has voided the invariants
	// the last line caused a crash, a lost message or a reply to an inquiry
	disrupted    bool
	lastInformed string   // the node that last committed a transaction or reported an outcome
	lostUnlocks  []uint64 // the transactions of which an UNLOCK was lost, or a RELEASE rejected

	config  session.Config
	tempDir string // holds the data folder, if there is one
	pairs   featurePairs

	written       []byte // the last file that a statement wrote
	beforeSourced func() // called before each statement of a sourced file; may be nil

	// rangesAtHeuristics has the number of ranges at the time of each heuristic decision.
	rangesAtHeuristics []int
}

// Cluster returns the current cluster, which CLUSTER and RESET replace.
func (sim *simulation) Cluster() *engine.Cluster { return sim.sessions.Cluster() }

func (s *scenario) newSimulationWith(config session.Config) *simulation {
	sim := &simulation{covered: coverage{}, stats: newStats(), hash: fnvOffset, scenario: s}
	sim.resetCheckers()
	config.WriteFile = func(_ string, text []byte) error {
		sim.written = text
		return nil
	}
	config.ReadFile = func(path string) ([]byte, error) { return []byte(statementFiles[path]), nil }
	config.Sourced = func([]lang.Statement, bool) {
		if sim.beforeSourced != nil {
			sim.beforeSourced()
		}
	}
	config.Tooling.Exercises = grade.BuiltIn{}
	sim.config = config
	var err error
	sim.sessions, err = session.New(config)
	if err != nil {
		panic(err) // the default configuration is always valid
	}
	return sim
}

const (
	fnvOffset = 14695981039346656037
	fnvPrime  = 1099511628211
)

// fail records a violation, unless the scenario allows it or its symptom is already recorded.
func (sim *simulation) fail(kind, format string, args ...any) {
	if sim.scenario.allows != nil && sim.scenario.allows(sim, kind) {
		return
	}
	v := violation{symptom{kind, format}, fmt.Sprintf(format, args...)}
	if format == "%s" || format == "%v" || kind == "panic" {
		v.pattern = strings.Join(strings.FieldsFunc(v.message, unicode.IsDigit), "")
	}
	if !sim.shows(v.symptom) && (!sim.voided || kind == "panic") {
		sim.violations = append(sim.violations, v)
	}
}

// shows reports whether the run has a violation with this symptom.
func (sim *simulation) shows(s symptom) bool {
	return slices.ContainsFunc(sim.violations, func(v violation) bool { return v.symptom == s })
}

// failed reports whether the run should stop. It continues after a trace-only violation, because
// the resulting damage to data makes a better report.
func (sim *simulation) failed() bool {
	return slices.ContainsFunc(sim.violations, func(f violation) bool { return !f.isTraceOnly() })
}

// isTraceOnly reports whether the violation is of a protocol rule that only the trace shows.
func (f *violation) isTraceOnly() bool {
	return slices.Contains([]string{"W4", "C2", "C5", "D4", "Q1", "Q3"}, f.kind)
}

// bestViolation returns the violation that is easiest to understand from a script, or nil. The
// order is CHECK anomalies, INVARIANT failures, wrong results, and trace-only violations.
func (sim *simulation) bestViolation() *violation {
	rank := func(f *violation) int {
		switch {
		case f.isTraceOnly():
			return 3
		case strings.HasPrefix(f.kind, "CHECK "):
			return 0
		case f.kind == "INVARIANT":
			return 1
		}
		return 2
	}
	var best *violation
	for i := range sim.violations {
		if f := &sim.violations[i]; best == nil || rank(f) < rank(best) {
			best = f
		}
	}
	return best
}

// exec executes one line, which may hold several statements, and runs the checkers on the outcome.
func (sim *simulation) exec(line string) (results []session.Result) {
	if sim.engineFailed {
		return nil
	}
	sim.lines = append(sim.lines, line)
	defer func() {
		if err := recover(); err != nil {
			sim.engineFailed = true
			sim.stack = debug.Stack()
			sim.fail("panic", "the engine panics: %v", err)
		}
		sim.results = append(sim.results, results)
	}()
	stmts, _ := lang.ParseLine(line, len(sim.lines))
	for i := range stmts {
		stmts[i].BareName = nil // n1 and r1 are keys here, as in the script that a failure is saved to
	}
	if len(sim.checkers) > 0 && sim.checkers[0].execute != nil {
		for i := 0; i < len(stmts) && !sim.engineFailed; i++ {
			results = append(results, sim.checkers[0].execute(sim, stmts[i])...)
			sim.stats.countStatement(stmts[i].Node, false)
		}
		return results
	}
	for _, st := range stmts {
		sim.flips.beforeStatement(sim, st.Node)
		sim.bounded(st, func() {
			results = append(results, sim.sessions.Execute(st, session.Place{File: "-"})...)
		})
		sim.stats.countStatement(st.Node, sim.finalPhase > 0)
		sim.applyDirective(st.Node)
		switch st.Node.(type) {
		case lang.Cluster, lang.Reset: // the cluster is a new one
			sim.resetCheckers()
		}
	}
	for i := range results {
		sim.onResult(&results[i])
	}
	sim.processTrace()
	return results
}

// bounded calls run, which executes st, and reports a livelock if it exceeds maxEvents.
func (sim *simulation) bounded(st lang.Statement, run func()) {
	c := sim.Cluster()
	limit := c.Counters().Events + maxEvents
	c.StopAt(limit)
	run()
	if c.Counters().Events >= limit {
		sim.fail("livelock", "%s has not ended after %d events", st.Canonical(), maxEvents)
		sim.engineFailed = true
	}
}

// applyDirective executes st if it is one of the SAY lines that have a meaning in a simulation.
func (sim *simulation) applyDirective(st lang.Stmt) {
	node, count := "", 0
	caption, is := st.(lang.Say)
	if !is {
		return
	}
	switch line := "SAY " + caption.Text; line {
	case OracleLine:
		sim.Cluster().RestartOracle()
		sim.stats.Faults["oracle restart"]++
	case folderLine:
		sim.useFolder()
	case reopenLine:
		sim.checkFolder()
	default:
		if n, _ := fmt.Sscanf(line, effectLine, &node, &count); n == 2 {
			_ = sim.Cluster().KillAtEffect(node, count) // a shrunk script may not have that node
		}
	}
}

func (sim *simulation) resetCheckers() {
	sim.seen, sim.clocks = 0, clockAssumptions{usedLeases: sim.clocks.usedLeases} // settings stay
	sim.ledger, sim.protocol, sim.flips, sim.memory = newLedger(), newProtocolChecker(),
		corruptionChecker{}, newTraceMemory()
	sim.checkers, sim.lostUnlocks = nil, nil
	for _, newChecker := range sim.scenario.checkers {
		sim.checkers = append(sim.checkers, newChecker())
	}
}

// onResult passes one statement result to the checkers.
func (sim *simulation) onResult(r *session.Result) {
	sim.addToHash(r.Statement, string(r.Status), r.Txn, r.Value.S, r.Outcome,
		fmt.Sprint(r.Pairs, r.Time))
	sim.ledger.onResult(sim, r)
	sim.flips.onResult(sim, r)
	sim.clocks.onResult(r)
	for _, c := range sim.checkers {
		if c.onResult != nil {
			c.onResult(sim, r)
		}
	}
	if r.Error == nil {
		return
	}
	sim.addToHash(r.Error.Code, r.Error.Message)
	switch {
	case r.Error.Code == errcode.Corrupt:
		sim.covered[covCorruptLog]++
	case sim.ledger.heuristicUsed: // a heuristic decision is allowed to damage data (D7)
	case r.Error.Code == errcode.Invariant && sim.ledger.preservesSum():
		sim.fail("INVARIANT", "%s", r.Error.Message)
	case r.Error.Code == errcode.Anomaly:
		sim.reportAnomalies(r)
	}
}

// reportAnomalies records the anomalies that a CHECK found as violations.
func (sim *simulation) reportAnomalies(r *session.Result) {
	st, _ := r.Stmt.(lang.Check)
	if st.Strict {
		sim.clocks.reportRealTime(sim, r)
	}
	if st.Strict || st.Level != "" {
		return // checked against a stronger level than the transactions requested
	}
	for _, a := range r.Anomalies {
		sim.fail("CHECK "+a.Name, "CHECK finds %s: %s", a.Name, strings.Join(a.Cycle, ", "))
	}
}

// processTrace passes the trace events since the last call to the checkers.
func (sim *simulation) processTrace() {
	c := sim.Cluster()
	fresh := c.TraceTotal() - sim.seen
	sim.disrupted, sim.latest = false, nil
	if fresh == 0 {
		return
	}
	sim.seen += fresh
	trace := c.Trace(int(fresh))
	if uint64(len(trace)) < fresh {
		sim.fail("livelock", "%s produced %d trace events", sim.lines[len(sim.lines)-1], fresh)
		return
	}
	sim.latest = trace
	for i := range trace {
		e := &trace[i]
		switch {
		case e.EventKind() == engine.TraceCrash || e.EventKind() == engine.TraceLost:
			sim.disrupted = true
		case e.EventKind() == engine.TraceAppend && e.RecordType() == view.RecordCommitted:
			sim.lastInformed = e.Node
		case e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgOutcome &&
			e.Status() != view.StatusPending:
			sim.disrupted, sim.lastInformed = true, e.Node
		}
		isLostUnlock := e.EventKind() == engine.TraceLost && e.MessageType() == view.MsgUnlock
		if isLostUnlock || e.EventKind() == engine.TraceNotLeader && i > 0 && releasesLocks(&trace[i-1]) {
			sim.lostUnlocks = append(sim.lostUnlocks, e.Txn)
		}
		if e.EventKind() == engine.TraceResolved {
			sim.rangesAtHeuristics = append(sim.rangesAtHeuristics, len(sim.Cluster().RangeViews()))
		}
		sim.addToHash(e.Node, e.Event, e.Detail)
		sim.hash = (sim.hash ^ uint64(e.Time)) * fnvPrime
		if e.EventKind() == engine.TraceCrash && sim.finalPhase == 0 {
			sim.stats.countCrash(&sim.memory.previous, e)
		}
		sim.covered.observe(&sim.memory, e)
		sim.protocol.observe(sim, e)
		for _, c := range sim.checkers {
			if c.onTrace != nil {
				c.onTrace(sim, e)
			}
		}
	}
}

func (sim *simulation) addToHash(words ...string) {
	h := fnv.New64a()
	for _, w := range words {
		h.Write([]byte(w))
		h.Write([]byte{0})
	}
	sim.hash = (sim.hash ^ h.Sum64()) * fnvPrime
}

// isSettled reports whether every node is up and nothing is in doubt, so that a missing version is
// known to be lost.
func (sim *simulation) isSettled() bool {
	return !slices.ContainsFunc(sim.Cluster().NodeViews(), func(n engine.NodeView) bool {
		return isAbsent(n) || n.InDoubt > 0
	})
}

// isAbsent reports whether a node belongs to the cluster, but is not running.
func isAbsent(n engine.NodeView) bool {
	return n.State == view.NodeDown || n.State == view.NodeRecovering
}

// nodes returns the names of the nodes in a state, or of all that have not been removed if state is
// "". A draining node also counts as up.
func nodes(c *engine.Cluster, state string) []string {
	var list []string
	for _, n := range c.NodeViews() {
		if n.State == state || state == "" && n.State != view.NodeRemoved ||
			state == view.NodeUp && n.State == view.NodeDraining {
			list = append(list, n.Node)
		}
	}
	return list
}
