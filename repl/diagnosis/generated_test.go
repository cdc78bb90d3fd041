package diagnosis_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/whytest"
	"conclave/util/testutil/testsize"
)

var (
	printAccounts = flag.Bool("accounts", false, "print every distinct account")
	pairSeed      = flag.Uint64("seed", 1, "the seed of the pairs of faults")
	pairCount     = flag.Int("pairs", 0, "the number of pairs of faults for each cluster")
)

// setup is a cluster with an open transaction T1, which writes the keys.
type setup struct {
	name, script string
	keys         []string
}

// setups returns each protocol on sites, on a cluster whose coordinator is a participant too, and on
// replicated ranges. Most clusters have a node that the transaction does not involve.
func setups() (all []setup) {
	const (
		sites     = "CLUSTER SITES P=1 | Q=1 | R=1 | S=1; SET protocol %s; T1: BEGIN; PUT P 2; PUT Q 2; PUT R 2"
		colocated = "SET protocol %s; SET latency 1ms; SET sync 1ms; T1: BEGIN ON n1; PUT ann 2; PUT zoe 2"
		replicas  = "CLUSTER NODES 6 REPLICAS 3; SET protocol %s; T1: BEGIN ON n5; PUT ann 2; PUT fay 2"
		oneRange  = "CLUSTER NODES 4 REPLICAS %d; T1: BEGIN ON %s; PUT ann 2"
	)
	for _, id := range protocol.Selectable() {
		all = append(all,
			setup{id.String() + " on sites", fmt.Sprintf(sites, id), []string{"P", "Q", "R"}},
			setup{id.String() + " with latency", fmt.Sprintf(colocated, id), []string{"ann", "zoe"}})
		if id.Describe().AllowsReplicas {
			all = append(all, setup{id.String() + " on replicas", fmt.Sprintf(replicas, id), []string{"ann", "fay"}})
		}
	}
	return append(all,
		setup{"one phase", fmt.Sprintf(oneRange, 1, "n3"), []string{"ann"}},
		setup{"one phase on the coordinator", fmt.Sprintf(oneRange, 1, "n1"), []string{"ann"}},
		setup{"one phase on the leader", fmt.Sprintf(oneRange, 3, "n1"), []string{"ann"}},
		setup{"three replicas", "CLUSTER REPLICAS 3; T1: BEGIN; PUT ann 2; PUT zoe 2", []string{"ann", "zoe"}},
		setup{"one phase on replicas", fmt.Sprintf(oneRange, 3, "n3"), []string{"ann"}})
}

// fault is a statement that breaks a commit after a number of steps.
type fault struct {
	stop      int
	statement string
	isRemoved bool // the run takes the same steps, but omits the statement
}

func (f fault) isPartition() bool { return strings.HasPrefix(f.statement, "PARTITION") }

// isNamedIn reports whether an account has the words for the fault.
func (f fault) isNamedIn(text string) bool {
	words := strings.Fields(f.statement)
	switch words[0] {
	case "KILL":
		return mentionsCrash(text, words[1])
	case "DISK":
		return mentionsCrash(text, words[1]) || strings.Contains(text, "disk")
	case "DROP":
		return strings.Contains(strings.NewReplacer("lost in th", "", "are lost,", "", "lost its", "").Replace(text), " lost")
	}
	return strings.Contains(text, map[string]string{
		"PARTITION": "partition", "DELAY": "delayed", "DUP": "twice", "VOTE": "VOTE", "RESOLVE": "operator",
	}[words[0]])
}

// mentionsCrash reports whether a sentence of a text says that a node crashed or was down.
func mentionsCrash(text, node string) bool {
	for sentence := range strings.SplitSeq(strings.ReplaceAll(text, "\n", ". "), ". ") {
		for _, verb := range []string{"crashed", " down"} {
			before, _, found := strings.Cut(sentence, verb)
			if found && slices.Contains(nodesIn(before), node) {
				return true
			}
		}
	}
	return false
}

// faultsOf returns every fault that can be injected into a cluster at a stop.
func faultsOf(c *engine.Cluster) (statements []string) {
	nodes := c.NodeNames()
	for _, node := range nodes {
		statements = append(statements, "KILL "+node, "PARTITION "+node, "DISK "+node+" FULL", "DISK "+node+" FAIL",
			"VOTE "+node+" NO")
	}
	statements = append(statements, "PARTITION n1 n2")
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to {
				statements = append(statements, "DROP "+from+" "+to, "DELAY "+from+" "+to+" 3s", "DUP "+from+" "+to)
			}
		}
	}
	for _, m := range c.Messages() {
		statements = append(statements, "DROP "+m.Message)
	}
	for _, d := range c.InDoubt() {
		statements = append(statements, "RESOLVE T1 COMMIT ON "+d.Node, "RESOLVE T1 ABORT ON "+d.Node)
	}
	return statements
}

// run is a commit that is played step by step.
type run struct {
	t       *testing.T
	s       *session.Sessions
	script  []string
	stop    int
	checker whytest.Checker

	// The script at the moments at which the advice of WHY is followed.
	adviceAt [][]string

	isControl bool // a fault is left out, and the run only serves for comparison
}

func startRun(t *testing.T, su setup) *run {
	s, err := session.New(session.Config{Policy: session.Prompt, Trace: 100_000})
	if err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, s: s}
	if last := r.exec(su.script); last.Error != nil {
		t.Fatalf("%s: %s", su.script, last.Error.Message)
	}
	r.exec("AUTO OFF; T1: COMMIT")
	return r
}

// exec runs a line, and returns the result of its last statement.
func (r *run) exec(line string) (last session.Result) {
	r.script = append(r.script, line)
	statements, errs := lang.ParseFile("-", []byte(line))
	if len(errs) > 0 {
		r.t.Fatalf("%s: %v", line, errs[0])
	}
	for _, st := range statements {
		for _, result := range r.s.Execute(st, session.Place{File: "-"}) {
			if !result.Resumed {
				last = result
			}
		}
	}
	return last
}

func (r *run) stepTo(stop int) {
	for ; r.stop < stop; r.stop++ {
		r.exec("STEP POINT")
	}
}

// countStops returns the number of stops of a commit without faults.
func countStops(t *testing.T, su setup) int {
	r := startRun(t, su)
	for total := uint64(0); total != r.s.Cluster().TraceTotal() || r.stop == 0; {
		total = r.s.Cluster().TraceTotal()
		r.stepTo(r.stop + 1)
	}
	return r.stop
}

// observation is the state of T1 at one moment of a run.
type observation struct {
	outcome string // from the logs and the participants, not from the account
	why     string
	account *why.Account
	trace   []engine.TraceView
	untruth error // where the account contradicts the trace
}

func (r *run) observe() observation {
	c := r.s.Cluster()
	status, _ := c.Status(1)
	outcome := status.Outcome
	isLogged := func(r view.NodeRecord) bool { return r.Record == view.RecordCommitted }
	switch {
	case status.Split:
		outcome = "split"
	case outcome == view.OutcomeUnknown && status.Heuristics == nil && slices.ContainsFunc(status.Records, isLogged):
		outcome = "committed on a node that is down"
	}
	if slices.ContainsFunc(c.InDoubt(), func(d engine.InDoubtView) bool { return d.Txn == 1 }) {
		outcome += ", in doubt"
	}
	answer := r.exec("WHY T1").Text
	r.script = r.script[:len(r.script)-1]
	model := txntrace.Of(c, 1)
	o := observation{outcome: outcome, why: answer, account: why.From(model, nil), trace: c.Trace(0)}
	if !r.isControl {
		o.untruth = r.checker.Check(model)
	}
	return o
}

// moment is the index of an observation of a run.
type moment int

const (
	afterFaults moment = iota // the cluster is paused
	afterTime
	afterRepair
)

// play injects faults into a commit, and observes it at each moment.
func play(t *testing.T, su setup, faults []fault) (*run, []observation) {
	r := startRun(t, su)
	for _, f := range faults {
		r.stepTo(f.stop)
		if f.isRemoved {
			r.isControl = true
		} else {
			r.exec(f.statement)
		}
	}
	seen := []observation{r.observe()}
	r.adviceAt = [][]string{slices.Clone(r.script)}
	for _, line := range []string{"AUTO ON", "ADVANCE 4s"} {
		r.exec(line)
		r.adviceAt = append(r.adviceAt, slices.Clone(r.script))
	}
	seen = append(seen, r.observe())
	for _, node := range r.s.Cluster().NodeNames() {
		r.exec("DISK " + node + " OK")
	}
	r.exec("HEAL; RECOVER ALL; ADVANCE 4s")
	for _, key := range su.keys { // only a request resolves a lock of Percolator
		r.exec("reader" + key + ": GET " + key)
	}
	r.exec("ADVANCE 4s")
	return r, append(seen, r.observe())
}

// checker checks the accounts of runs.
type checker struct {
	t       *testing.T
	su      setup
	printed map[string]bool
	outcome map[string][]observation // of the runs without a fault, by script
}

func (k *checker) check(faults ...fault) {
	r, seen := play(k.t, k.su, faults)
	report := func(i int, format string, args ...any) {
		k.t.Errorf("%s\nat moment %d of: %s\n%s", fmt.Sprintf(format, args...), i, strings.Join(r.script, "; "), seen[i].why)
	}
	for i, o := range seen {
		for _, problem := range problemsOf(o, moment(i)) {
			report(i, "%s", problem)
		}
		if text := o.why; *printAccounts && !k.printed[shapeOf(text)] {
			k.printed[shapeOf(text)] = true
			fmt.Printf("# %s, moment %d: %v\n%s\n\n", k.su.name, i, faults, text)
		}
	}
	for _, script := range r.adviceAt {
		k.checkAdvice(script, "WHY T1")
	}
	if strings.HasSuffix(seen[afterTime].outcome, "in doubt") {
		key := k.su.keys[len(k.su.keys)-1]
		k.checkAdvice(append(r.adviceAt[1], "reader: GET "+key), "WHY")
	}
	for n, f := range faults {
		without := k.replayWithout(faults, n)
		for i := 1; i < len(seen); i++ {
			isBlamed := f.isBlamedBy(seen[i].account) && !f.isBlamedBy(without[i].account)
			if isBlamed && !k.changesEnding(faults, n, moment(i), seen[i]) {
				report(i, "%s is given as the cause, and the ending does not depend on it", f.statement)
			}
			isNamed := f.isNamedIn(seen[i].account.Text())
			// A PARTITION may change the outcome only by ending another before a message has met that one. The next
			// check then forbids the word in the account, so WHY must have it after the account.
			endsPartition := n > 0 && f.isPartition() && faults[n-1].isPartition()
			isNamedAsHarmless := endsPartition && strings.Contains(seen[i].why, "The partition lost no message")
			if !isSameOutcome(seen[i].outcome, without[i].outcome) && !isNamed && !isNamedAsHarmless {
				report(i, "%s changes the outcome from %s to %s, and is not named", f.statement, without[i].outcome, seen[i].outcome)
			}
			if isNamed && !f.isNamedIn(without[i].account.Text()) && !f.hasTouched(seen[i], without[i]) {
				report(i, "%s touched nothing of T1, and is named", f.statement)
			}
		}
	}
}

// isBlamedBy reports whether the first sentence gives the fault as the cause of a failure.
func (f fault) isBlamedBy(a *why.Account) bool {
	_, cause, _ := strings.Cut(a.Summary, "because")
	cause, _, _ = strings.Cut(cause, ";")
	cause = strings.NewReplacer("voted no", "VOTE", "refused to commit", "VOTE").Replace(cause)
	return a.State != txntrace.Committed && f.isNamedIn(cause)
}

// changesEnding reports whether the ending would have been different without the nth fault. Of two faults that
// would each have caused it, both count.
func (k *checker) changesEnding(faults []fault, n int, at moment, seen observation) bool {
	differ := func(a, b observation) bool { return a.outcome != b.outcome || a.account.State != b.account.State }
	if differ(seen, k.replayWithout(faults, n)[at]) {
		return true
	}
	alone := slices.Clone(faults)
	for i := range alone {
		alone[i].isRemoved = i != n
	}
	return differ(k.observations(alone)[at], k.replayWithout(alone, n)[at])
}

func isSameOutcome(a, b string) bool {
	return strings.TrimSuffix(a, " on a node that is down") == strings.TrimSuffix(b, " on a node that is down")
}

// replayWithout returns the observations of a run without its nth fault.
func (k *checker) replayWithout(faults []fault, n int) []observation {
	rest := slices.Clone(faults)
	rest[n] = fault{stop: rest[n].stop, isRemoved: true}
	return k.observations(rest)
}

func (k *checker) observations(faults []fault) []observation {
	key := fmt.Sprint(faults)
	if k.outcome[key] == nil {
		_, k.outcome[key] = play(k.t, k.su, faults)
	}
	return k.outcome[key]
}

// hasTouched reports whether a fault has changed an event of T1, or has hit a node that had some of its
// events still before it or was in doubt.
func (f fault) hasTouched(with, without observation) bool {
	if !slices.Equal(eventsOfT1(with.trace), eventsOfT1(without.trace)) {
		return true
	}
	words := strings.Fields(f.statement)
	isCrash := words[0] == "KILL" || strings.HasSuffix(f.statement, "FAIL")
	return isCrash && !with.account.IsSettled &&
		slices.ContainsFunc(with.trace, func(v engine.TraceView) bool { return v.Txn == 1 && v.Node == words[1] })
}

func eventsOfT1(trace []engine.TraceView) (events []string) {
	for _, v := range trace {
		if v.Txn == 1 {
			events = append(events, fmt.Sprint(v.Time, v.Node, v.Event, v.MessageType(), v.RecordType(), v.Statement(), v.Peer, v.Status(), v.Reason()))
		}
	}
	return events
}

// shapeOf removes the numbers from a text.
func shapeOf(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, text)
}

func forEachSetup(t *testing.T, test func(k *checker, stops int)) {
	for _, su := range testsize.Sample(t, setups(), 2) {
		t.Run(su.name, func(t *testing.T) {
			k := &checker{t: t, su: su, printed: map[string]bool{}, outcome: map[string][]observation{}}
			test(k, countStops(t, su))
		})
	}
}

// A fault of a link or a disk has the same effect at all stops until the next message or record that it
// meets, so each stop takes every third of those. It does the same with crashes, because the test of
// package txntrace tries every crash point.
func TestEachFaultAtEachStop(t *testing.T) {
	forEachSetup(t, func(k *checker, stops int) {
		var cases []fault
		for stop := range stops + 1 {
			r := startRun(k.t, k.su)
			r.stepTo(stop)
			for i, statement := range faultsOf(r.s.Cluster()) {
				isOfLink := len(strings.Fields(statement)) > 2 && !strings.HasPrefix(statement, "RESOLVE")
				isThinned := isOfLink || strings.HasPrefix(statement, "KILL")
				if !isThinned || (i+stop)%3 == 0 {
					cases = append(cases, fault{stop: stop, statement: statement})
				}
			}
		}
		for _, f := range testsize.EveryNth(k.t, cases, max(len(cases)/testsize.Pick(3, 30), 1)) {
			k.check(f)
		}
	})
}

func TestPairsOfFaults(t *testing.T) {
	forEachSetup(t, func(k *checker, stops int) {
		random := rand.New(rand.NewPCG(*pairSeed, uint64(len(k.su.script))))
		for range max(*pairCount, testsize.Scale(2, 6, 150)) {
			r := startRun(k.t, k.su)
			var pair []fault
			for stop := random.IntN(stops); len(pair) < 2; stop += random.IntN(stops / 2) {
				r.stepTo(stop)
				f := fault{stop: stop, statement: chooseFault(random, r.s.Cluster())}
				r.exec(f.statement)
				pair = append(pair, f)
			}
			k.check(pair...)
		}
	})
}

// chooseFault chooses first a kind of fault and then its place, because there are many more links than
// nodes. It prefers crashes.
func chooseFault(random *rand.Rand, c *engine.Cluster) string {
	all := faultsOf(c)
	kinds := []string{"KILL", "KILL", "KILL", "PARTITION", "DROP m", "DROP n", "DELAY", "DISK", "VOTE", "DUP", "RESOLVE"}
	for {
		kind := kinds[random.IntN(len(kinds))]
		matching := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return !strings.HasPrefix(s, kind) })
		if len(matching) > 0 {
			return matching[random.IntN(len(matching))]
		}
	}
}
