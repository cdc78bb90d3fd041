package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// These tests compare EXPLORE with runs of the simulator, which only statements of the language drive. The runs use
// neither a Program, nor the engine's interface for the model checker.

// Each result that EXPLORE lists has an example that replays, and each result of a run is listed.
func TestSameResultsAsTheSimulator(t *testing.T) {
	t.Parallel()
	checkScriptCases(t, compareWithSimulator)
}

func compareWithSimulator(t *testing.T, c scriptCase) (isChecked bool) {
	p, errs := Read("x.kv", []byte(c.script))
	if len(errs) > 0 {
		t.Fatalf("%v %v", errs[0], c)
	}
	r, err := p.Run(c.options)
	switch {
	case err != nil:
		t.Logf("%v %v", err, c)
		return false
	case r.Wrong != "":
		if runScript(t, r.Script, true, nil) == "" {
			t.Errorf("%v%s, but this counterexample passes:\n%s", c, r.Wrong, r.Script)
		}
		return true
	case !r.Whole:
		return false
	}
	listed := map[int][]string{}
	for i, thread := range p.threads {
		for k, st := range thread.stmts {
			listed[st.Pos.Line] = r.answers[i][k]
		}
	}
	for seed := range uint64(testsize.Scale(12, 20, 60)) {
		sim := simulate(t, c, seed)
		if wrong := sim.compare(listed); wrong != "" {
			t.Fatalf("%v%s in this run:\n%s", c, wrong, strings.Join(sim.log, "\n"))
		}
	}
	checkExamples(t, c.script, c.options)
	return true
}

// simulation is one run of a script.
type simulation struct {
	sessions *session.Sessions
	random   *rand.Rand
	// rest has the statements after the set-up that have not started, and checks has the script's CHECKs.
	rest, checks []lang.Statement
	faultsLeft   faultCounts
	crashed      []string // by the simulation, and still down
	// results has the result of each statement after the set-up, by its line.
	results   map[int]string
	isWaiting map[string]bool
	violation string
	log       []string
}

// simulate runs a script. Seed 0 runs it as it is written, except that a statement waits for the previous one of its
// session. Other seeds choose the order of statements and events, and the faults.
func simulate(t *testing.T, c scriptCase, seed uint64) *simulation {
	stmts, _ := lang.ParseFile("x.kv", []byte(c.script))
	numSetup := newSimulation(t, seed).countSetup(stmts)
	sim := newSimulation(t, seed)
	for _, st := range stmts[:numSetup] {
		sim.execute(st)
	}
	clear(sim.results)
	for _, st := range stmts[numSetup:] {
		if _, isCheck := st.Node.(lang.Check); isCheck {
			sim.checks = append(sim.checks, st)
		} else {
			sim.rest = append(sim.rest, st)
		}
	}
	if seed > 0 {
		sim.faultsLeft = faultCounts{c.options.Crashes, c.options.Drops, c.options.Dups}
		sim.operate("SET sync 1ms; AUTO OFF")
	}
	// A timer may fire only if nothing else can happen, and then may let a session go on.
	for hasRun := true; hasRun; hasRun = len(sim.enabledStatements()) > 0 {
		for sim.takeStep(seed > 0) {
		}
		sim.operate("RUN")
	}
	sim.operate("AUTO ON; CHECK")
	for _, check := range sim.checks {
		sim.operate(check.Canonical())
	}
	return sim
}

func newSimulation(t *testing.T, seed uint64) *simulation {
	s, err := session.New(session.Config{Policy: session.KeepGoing, Seed: seed + 1})
	if err != nil {
		t.Fatal(err)
	}
	s.ExpectBack()
	return &simulation{
		sessions: s, random: rand.New(rand.NewPCG(seed, 3)), results: map[int]string{}, isWaiting: map[string]bool{},
	}
}

// countSetup returns the number of statements in the set-up, as HELP set-up defines it. It runs them, to see when main
// has a transaction open.
func (sim *simulation) countSetup(stmts []lang.Statement) (count int) {
	other := slices.IndexFunc(stmts, func(st lang.Statement) bool { return st.Session != "" })
	if other < 0 {
		return slices.IndexFunc(stmts, func(st lang.Statement) bool { return !lang.RowOf(st.Node).Does.Has(lang.Sets) })
	}
	for i, st := range stmts[:other] {
		sim.execute(st)
		if sim.sessions.TxnOf("main") == 0 {
			count = i + 1
		}
	}
	return count
}

func sessionOf(st lang.Statement) string {
	if st.Session == "" {
		return "main"
	}
	return st.Session
}

// enabledStatements returns the index in rest of the next statement of each session that is not waiting.
func (sim *simulation) enabledStatements() (indexes []int) {
	seen := map[string]bool{}
	for i, st := range sim.rest {
		name := sessionOf(st)
		if !seen[name] && !sim.isWaiting[name] {
			indexes = append(indexes, i)
		}
		seen[name] = true
	}
	return indexes
}

// takeStep runs a statement, an event other than a timer, or a fault. It returns false if only a fault is possible.
func (sim *simulation) takeStep(isRandom bool) bool {
	enabled := sim.enabledStatements()
	if !isRandom {
		if len(enabled) > 0 {
			sim.start(enabled[0])
		}
		return len(enabled) > 0
	}
	cluster := sim.sessions.Cluster()
	var steps []func() bool
	add := func(format string, args ...any) {
		steps = append(steps, func() bool { return sim.operate(fmt.Sprintf(format, args...)) })
	}
	for _, m := range cluster.Messages() {
		// The language gives a node's message to itself no time, and EXPLORE does not reorder those of Raft.
		if m.From == m.To || m.Raft != "" {
			return sim.operate("DELIVER " + m.Message)
		}
		add("DELIVER %s", m.Message)
	}
	if sim.random.IntN(6) == 0 && sim.injectFault() {
		return true
	}
	for _, i := range enabled {
		steps = append(steps, func() bool { return sim.start(i) })
	}
	for _, node := range cluster.LiveNodes() {
		add("STEP %s", node)
	}
	sim.random.Shuffle(len(steps), func(i, k int) { steps[i], steps[k] = steps[k], steps[i] })
	return slices.ContainsFunc(steps, func(step func() bool) bool { return step() })
}

// injectFault uses a part of the fault budget or recovers a node, and reports whether it could.
func (sim *simulation) injectFault() bool {
	live, messages := sim.sessions.Cluster().LiveNodes(), sim.sessions.Cluster().Messages()
	left := &sim.faultsLeft
	switch {
	case len(sim.crashed) > 0 && sim.random.IntN(2) == 0:
		sim.operate("RECOVER " + sim.crashed[0])
		sim.crashed = sim.crashed[1:]
	case left.crashes > 0 && len(live) > 0:
		left.crashes--
		node := live[sim.random.IntN(len(live))]
		sim.crashed = append(sim.crashed, node)
		sim.operate("KILL " + node)
	case left.drops > 0 && len(messages) > 0:
		left.drops--
		sim.operate("DROP " + messages[0].Message)
	case left.dups > 0 && len(messages) > 0:
		left.dups--
		sim.operate("DUP " + messages[0].Message)
	default:
		return false
	}
	return true
}

// start runs the statement rest[i]. It returns true.
func (sim *simulation) start(i int) bool {
	st := sim.rest[i]
	sim.rest = slices.Delete(sim.rest, i, i+1)
	st.Session = sessionOf(st)
	sim.execute(st)
	return true
}

// operate runs statements that are not in the script. It reports whether the last one has done anything.
func (sim *simulation) operate(line string) (hasActed bool) {
	stmts, errs := lang.ParseLine(line, 0)
	if len(errs) > 0 {
		panic(errs[0])
	}
	for _, st := range stmts {
		st.Session = fmt.Sprint("op", len(sim.log)) // a RECOVER may leave its session waiting
		r := sim.execute(st)
		_, isStep := st.Node.(lang.Step)
		hasActed = r.Error == nil && (!isStep || !strings.Contains(fmt.Sprint(r.Told), "nothing"))
		if isStep && !hasActed {
			sim.log = sim.log[:len(sim.log)-1]
		}
	}
	return hasActed
}

// execute runs a statement, records the results that follow, and returns the first of them.
func (sim *simulation) execute(st lang.Statement) session.Result {
	sim.log = append(sim.log, sessionOf(st)+": "+st.Canonical())
	results := sim.sessions.Execute(st, session.Place{File: "x.kv"})
	for i := range results {
		r := &results[i]
		if r.Error != nil && (r.Error.Code == errcode.Anomaly || r.Error.Code == errcode.Invariant) {
			sim.violation = r.Error.Message
		}
		if kill, isKill := r.Stmt.(lang.KillClient); isKill {
			sim.isWaiting[kill.Session] = false
		}
		if r.By != "" {
			continue
		}
		sim.isWaiting[r.Session] = r.Status == session.Waiting
		isPassive := lang.RowOf(r.Stmt).Does.Has(lang.Orders | lang.Inspects)
		if r.Line > 0 && r.Status != session.Waiting && !isPassive {
			sim.results[r.Line] = summarize(r)
		}
	}
	return results[0]
}

// compare describes a result that is not among those listed for its line, or a violation. Otherwise it returns "".
func (sim *simulation) compare(listed map[int][]string) string {
	for line, result := range sim.results {
		if !slices.Contains(listed[line], result) {
			return fmt.Sprintf("EXPLORE lists %q for line %d, which returns %s", listed[line], line, result)
		}
	}
	if sim.violation != "" {
		return "EXPLORE finds no violation, but " + sim.violation
	}
	return ""
}
