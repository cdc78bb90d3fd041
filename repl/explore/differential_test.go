package explore

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/util/testutil/testsize"
)

// These tests run each script with and without Options.NoReduction, and compare what the searches
// find. For a longer run:
//
//	go test ./repl/explore -run 'SameFindings' -compare 500 -compare-states 30000
//	go test -tags mutants ./repl/explore -run 'SameMutants' -compare 100
var (
	compareScripts = flag.Int("compare", testsize.PickExhaustive(4, exhaustiveScripts),
		"how many generated scripts to explore with and without --no-reduction")
	compareFrom   = flag.Uint64("compare-from", 0, "the seed of the first such script")
	compareStates = flag.Int("compare-states", 1500,
		"skip a script if its search with --no-reduction has more states than this")
)

// exhaustiveScripts is the value of -compare from which the searches are compared under every mutant.
const exhaustiveScripts = 10

// findings is what a search reports or must preserve, as a set of lines: each possible result of
// each statement, the combinations of Options.Together, and for each terminal state which COMMITs committed,
// which nodes are up or in doubt, whether it is blocked, and the data. If the search found a violation, that is the only line.
type findings map[string]bool

const violationFound = "a violation"

// findingsOf explores a script, after passing the search to tamper if that is not nil. It returns
// nil if the search reaches its limit.
func findingsOf(t *testing.T, script string, o Options, tamper func(*search)) (findings, int) {
	t.Helper()
	p, errs := Read("x.kv", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	s, err := p.search(o)
	if err != nil {
		t.Fatalf("%v\n%s", err, script)
	}
	found := findings{}
	s.onTerminal = func(run *runner, e terminal) { found[describeTerminal(run, e)] = true }
	if tamper != nil {
		tamper(s)
	}
	switch s = s.complete(); {
	case s.violation != "":
		return findings{violationFound: true}, len(s.states)
	case s.full:
		return nil, len(s.states)
	}
	for i, thread := range s.answers {
		for k, set := range thread {
			for _, text := range set {
				found[p.label(i, k)+" => "+text] = true
			}
		}
	}
	for key := range s.combinations {
		found["together "+key] = true
	}
	return found, len(s.states)
}

func describeTerminal(run *runner, e terminal) string {
	text := fmt.Sprintf("up %v, blocked %t, committed", run.cluster.LiveNodes(), e.blocked)
	for i := range run.threads {
		text += fmt.Sprint(" ", run.threads[i].appendCommitted(nil))
	}
	for _, n := range run.cluster.NodeViews() {
		text += fmt.Sprintf(", %d in doubt on %s", n.InDoubt, n.Node)
	}
	for _, v := range run.cluster.VersionViews("") {
		text += fmt.Sprintf(", %s=%s", v.Key, v.Value)
	}
	return text
}

// comparison is the result of exploring a script with and without Options.NoReduction.
type comparison struct {
	// differences has the findings of only one search.
	differences []string
	// isComplete is false if the script is too large to compare.
	isComplete bool
	// isReduced is false if the two searches have as many states, and so were probably the same search.
	isReduced bool
}

func compareSearches(t *testing.T, script string, o Options, tamper func(*search)) comparison {
	t.Helper()
	o.NoReduction = true
	want, states := findingsOf(t, script, o, nil)
	if want == nil {
		return comparison{}
	}
	o.NoReduction = false
	o.States *= 4
	got, reduced := findingsOf(t, script, o, tamper)
	t.Logf("%d states, reduced to %d; violation: %t", states, reduced, want[violationFound])
	c := comparison{isComplete: true, isReduced: reduced != states}
	for _, line := range slices.Sorted(maps.Keys(want)) {
		if !got[line] {
			c.differences = append(c.differences, "missed: "+line)
		}
	}
	for _, line := range slices.Sorted(maps.Keys(got)) {
		if !want[line] {
			c.differences = append(c.differences, "only in the reduced search: "+line)
		}
	}
	return c
}

// checkSameFindings requires that both searches of a script end, differ in size, and find the same.
func checkSameFindings(t *testing.T, script string, o Options) {
	t.Helper()
	if c := compareSearches(t, script, o, nil); len(c.differences) > 0 || !c.isReduced {
		t.Errorf("%+v: complete %t, reduced %t\n%s%s", o, c.isComplete, c.isReduced, script,
			strings.Join(c.differences, "\n"))
	}
}

// checkGeneratedScripts compares the two searches on -compare scripts. Some may be too large, or have nothing to
// reduce. So it goes on until a quarter of that number have had two complete searches of different sizes.
func checkGeneratedScripts(t *testing.T, stream uint64, generate func(*rand.Rand) (string, Options)) {
	t.Helper()
	maxTried := 5 * *compareScripts
	numTried, numReduced := 0, 0
	for ; numTried < *compareScripts || 4*numReduced < *compareScripts; numTried++ {
		if numTried == maxTried {
			t.Fatalf("only %d of %d scripts were small enough, and were reduced", numReduced, numTried)
		}
		seed := *compareFrom + uint64(numTried)
		script, o := generate(rand.New(rand.NewPCG(seed, stream)))
		c := compareSearches(t, script, o, nil)
		if len(c.differences) > 0 {
			t.Errorf("seed %d, %+v\n%s%s", seed, o, script, strings.Join(c.differences, "\n"))
		}
		if c.isReduced {
			numReduced++
		}
	}
	t.Logf("%d of %d scripts were compared and reduced", numReduced, numTried)
}

const (
	// deadlock takes two locks in opposite orders.
	deadlock = "CLUSTER NODES 2\nalice: BEGIN PESSIMISTIC; PUT bob 1; PUT zoe 1; COMMIT\n" +
		"carol: BEGIN PESSIMISTIC; PUT zoe 2; PUT bob 2; COMMIT\n"
	// readSkew is legal at its own level, and violates the level of its CHECK.
	readSkew = "CLUSTER NODES 1\nalice: BEGIN; PUT ann 1; PUT bob 1; COMMIT\n" +
		"carol: BEGIN READ COMMITTED; GET ann; GET bob; COMMIT\nCHECK SNAPSHOT\n"
)

func TestSameFindingsOnFixedScripts(t *testing.T) {
	t.Parallel()
	cases := map[string]Options{transfer: {Crashes: testsize.Pick(1, 2)}, increments: {Drops: 1}}
	if testsize.IsFull() {
		maps.Copy(cases, map[string]Options{
			deadlock: {}, readSkew: {}, transfer + "carol: GET bob\n": {Crashes: 1},
		})
	}
	for script, o := range cases {
		o.States = 20_000
		checkSameFindings(t, script, o)
	}
}

func TestSameFindingsOnGeneratedScripts(t *testing.T) {
	t.Parallel()
	checkGeneratedScripts(t, 35, generateCase)
}

// The reductions of two-phase commit also serve the basic protocol, whose aborts are logged and acknowledged,
// and two-phase locking.
func TestSameFindingsUnderBasicAndLocking(t *testing.T) {
	t.Parallel()
	const basic = "SET protocol basic\n"
	const textbook = "SET protocol presumed-nothing; SET votes all; SET ask-peers off\n"
	cases := map[string]Options{
		// A crash of either node can abort the transfer.
		strings.Replace(transfer, "\n", "\n"+basic, 1): {Crashes: 1},
		// Each transaction can be refused at one node, and be prepared at the other.
		strings.Replace(blind, "\n", "\n"+basic, 1): {},
		// A no voter logs twice, and the coordinator waits for a vote after a no.
		strings.Replace(blind, "\n", "\n"+textbook, 1):    {},
		strings.Replace(transfer, "\n", "\n"+textbook, 1): {Crashes: 1},
	}
	if testsize.IsFull() {
		cases[lockingSkew] = Options{}
	}
	for script, o := range cases {
		o.States = 50_000
		checkSameFindings(t, script, o)
	}
	replaced := regexp.MustCompile(`SET (protocol|mode) .*\n| PESSIMISTIC`)
	checkGeneratedScripts(t, 41, func(random *rand.Rand) (string, Options) {
		script, o := generateCase(random)
		for strings.Contains(script, "REPLICAS") {
			script, o = generateCase(random)
		}
		settings := []string{
			basic, "SET mode locking\n", basic + "SET mode locking\n",
			textbook, "SET votes all\n", basic + "SET votes all; SET ask-peers off\n",
		}[random.IntN(6)]
		return strings.Replace(replaced.ReplaceAllString(script, ""), "\n", "\n"+settings, 1), o
	})
}

func TestSameFindingsUnderDeadlockPrevention(t *testing.T) {
	t.Parallel()
	policies := []string{"SET deadlock wound-wait\n", "SET deadlock wait-die\n"}
	for _, policy := range policies {
		for _, script := range testsize.Sample(t, []string{deadlock, blind}, 2) {
			checkSameFindings(t, strings.Replace(script, "\n", "\n"+policy, 1), Options{States: 50_000})
		}
	}
	checkGeneratedScripts(t, 43, func(random *rand.Rand) (string, Options) {
		script, o := generateCase(random)
		return strings.Replace(script, "\n", "\n"+policies[random.IntN(2)], 1), o
	})
}

// The comparison notices when a reduction is applied although its condition does not hold.
func TestComparisonDetectsUnsoundReductions(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	for name, c := range map[string]struct {
		script string
		o      Options
		tamper func(*search)
	}{
		"a statement never comes after a crash": {transfer, Options{Crashes: 1}, func(s *search) {
			s.findIndependent = func(run *runner) (transition, bool) {
				if run.threads[0].open && run.canRunNext(0) {
					return transition{kind: runStatement}, true
				}
				return run.findIndependent()
			}
		}},
		"the locks of two writers never meet": {deadlock, Options{},
			func(s *search) { s.reductions.OneWriter = true }},
	} {
		c.o.States = 20_000
		if len(compareSearches(t, c.script, c.o, c.tamper).differences) == 0 {
			t.Errorf("%s, and the findings are the same", name)
		}
	}
}

// A search that skips the deadlock probes starts again if, and only if, they can find a cycle.
func TestProbesAreDeliveredWhenNeeded(t *testing.T) {
	for script, needed := range map[string]bool{deadlock: true, blind: false} {
		p, _ := Read("x.kv", []byte(script))
		s, err := p.search(Options{States: DefaultStates})
		if err != nil {
			t.Fatal(err)
		}
		s = s.complete()
		text := s.report().Text()
		if s.reductions.SkipProbes == needed || strings.Contains(text, "DEADLOCK") != needed {
			t.Errorf("probes skipped: %t\n%s", s.reductions.SkipProbes, text)
		}
	}
}

// A crash can leave the PREPARE of an aborted transaction in a queue. That closes a cycle, which no probe follows.
func TestLatePrepareNeedsNoProbes(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	p, _ := Read("x.kv", []byte("SET prepare ordered\nalice: BEGIN; PUT joe 1; PUT zoe 1; COMMIT\n"+
		"carol: BEGIN; PUT joe 2; PUT zoe 2; COMMIT\n"))
	s, err := p.search(Options{Crashes: 1, States: DefaultStates})
	if err != nil {
		t.Fatal(err)
	}
	s.run()
	if t.Logf("%d states", len(s.states)); s.needsProbes {
		t.Error("the search would start again with the probes")
	}
}

// minKilledByBoth is the least number of scripts on which TestSameMutantsAreKilled must compare.
const minKilledByBoth = 5

// With a mutant active, the reduced search finds a violation whenever the other one does, also in
// the scripts that were chosen for other mutants.
func TestSameMutantsAreKilled(t *testing.T) {
	enginetest.NeedMutants(t)
	compared := 0
	for i, mu := range mutations {
		if compared >= minKilledByBoth && *compareScripts < exhaustiveScripts {
			break
		}
		t.Run(mu.m.String(), func(t *testing.T) {
			defer enginetest.Activate(mu.m)()
			for k := range uint64(max(2, *compareScripts/10)) {
				seed := *compareFrom + k*uint64(len(mutations)) + uint64(i)
				script, o := generateCase(rand.New(rand.NewPCG(seed, 35)))
				other := mutations[(i+1+int(k))%len(mutations)]
				if k%2 == 0 && !strings.Contains(other.script, "op:") {
					script, o = other.script, other.o
				}
				o.States, o.NoReduction = *compareStates, true
				if want, _ := findingsOf(t, script, o, nil); !want[violationFound] {
					continue
				}
				o.States, o.NoReduction = 4*o.States, false
				if got, _ := findingsOf(t, script, o, nil); !got[violationFound] {
					t.Errorf("%+v: the reduced search finds no violation in\n%s", o, script)
				}
				t.Logf("killed by both searches, seed %d", seed)
				compared++
			}
		})
	}
	if t.Logf("compared %d scripts", compared); compared < minKilledByBoth {
		t.Errorf("only %d scripts exposed a mutant, want at least %d", compared, minKilledByBoth)
	}
}

// generateCase returns a small script with a fault budget. The more faults, the fewer statements.
func generateCase(r *rand.Rand) (string, Options) {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	o := []Options{
		{}, {Crashes: 1}, {Crashes: 1}, {Crashes: 1}, {Crashes: 2}, {Drops: 1}, {Dups: 1},
		{Drops: 2}, {Crashes: 1, Drops: 1}, {Crashes: 1, Dups: 1}, {Drops: 1, Dups: 1},
	}[r.IntN(11)]
	o.States = *compareStates
	faults := 2*o.Crashes + o.Drops + o.Dups
	lines := []string{pick("CLUSTER NODES 2", "CLUSTER NODES 2", "CLUSTER NODES 3"),
		pick("", "", "", "SET protocol basic", "SET protocol three-phase", "SET protocol none")}
	if r.IntN(12) == 0 {
		lines, faults = []string{"CLUSTER REPLICAS 3"}, faults+2
	}
	lines = append(lines, pick("", "SET prepare ordered"), pick("", "", "SET one-phase off"),
		pick("", "", "", "SET isolation serializable", "SET isolation read-committed"),
		pick("", "", "", "SET mode pessimistic"), pick("", "", "", "", "", "", "SET sync 0s"),
		pick("", "", "", "", "", "", "", "", "", "SET gc on"), pick("", "PUT bob 1; PUT zoe 1"))
	for i, name := range []string{"alice", "carol", "dave"} {
		if i == 1 && faults > 2 && r.IntN(2) == 0 || i == 2 && (faults > 1 || r.IntN(2) == 0) {
			break
		}
		lines = append(lines, pick("", "", "USE "+name+" ON n2"),
			name+": "+generateSession(r, i == 0 || r.IntN(2+faults) == 0))
	}
	lines = append(lines, pick("", "", "", "", "", "", "CHECK SNAPSHOT", "CHECK SERIALIZABLE"))
	lines = slices.DeleteFunc(lines, func(l string) bool { return l == "" })
	return strings.Join(lines, "\n") + "\n", o
}

// generateSession returns one autocommit statement, or a transaction.
func generateSession(r *rand.Rand, isTxn bool) string {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	statement := func(key string) string {
		return pick("GET "+key, "GET "+key, "PUT "+key+" 5", "PUT "+key+" 6", "INCR "+key,
			"DELETE "+key, "CPUT "+key+" 1 2", "SCAN")
	}
	first, second := pick("bob", "joe", "zoe"), pick("bob", "zoe")
	if !isTxn {
		return statement(second)
	}
	begin := pick("BEGIN", "BEGIN", "BEGIN PRIORITY HIGH", "BEGIN PESSIMISTIC", "BEGIN ON n2")
	body := pick(
		"PUT "+first+" 3; PUT "+second+" 4", "PUT bob 7; PUT zoe 7", "PUT zoe 8; PUT joe 8",
		statement(first)+"; "+statement(second), "GET "+first+"; PUT "+second+" 9",
		"LOCK "+first+"; "+statement(second), statement(second))
	if r.IntN(8) == 0 {
		begin, body = pick("BEGIN READ ONLY", "BEGIN AS OF 2", "BEGIN AS OF 6"), "GET zoe; GET "+first
	}
	return begin + "; " + body + "; " +
		pick("COMMIT", "COMMIT", "COMMIT", "COMMIT", "COMMIT; GET "+second, "ROLLBACK")
}
