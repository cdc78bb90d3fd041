package explore

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/util/testutil/testsize"
)

var randomScripts = flag.Int("scripts", testsize.Scale(1, 5, 10),
	"how many random scripts to explore with and without reduction")

// terminalStates explores a script and returns its terminal states, keyed by the clients' results,
// whether the state is blocked, and the cluster's fingerprint. Each value is the state's index plus
// one.
func terminalStates(
	t *testing.T, script string, o Options, reduce bool,
) (set map[string]int, s *search) {
	t.Helper()
	p, errs := Read("x.kv", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	if o.States == 0 {
		o.States = 20_000
	}
	o.NoReduction = true // the further reductions merge terminal states; see differential_test.go
	s, err := p.search(o)
	if err != nil {
		t.Fatal(err)
	}
	s.reduce = s.reduce && reduce
	set = map[string]int{}
	neverCrashes := func(string) bool { return false }
	var hasher engine.Fingerprinter
	hasher.KeepsReadOnlyOrder = true
	s.onTerminal = func(run *runner, e terminal) {
		var results []string
		var txns []uint64
		for i := range run.threads {
			results = append(results, strings.Join(run.threads[i].results, ","))
			txns = append(txns, run.txnOf(i))
		}
		text := strings.Join(results, " | ")
		fingerprint := hasher.Of(run.cluster, engine.ClientState{Text: text, Txns: txns}, neverCrashes)
		set[fmt.Sprintf("%s, blocked %t, %x", text, e.blocked, fingerprint[:4])] = 1 + int(e.state)
	}
	s.run()
	return set, s
}

// compareReduction explores a script with and without partial-order reduction. Both must find the
// same terminal states, or both a violation.
func compareReduction(t *testing.T, script string, o Options) (whole, states int) {
	t.Helper()
	all, full := terminalStates(t, script, o, false)
	// The full search hit its limit on states, so there is nothing to compare with.
	if full.full {
		return 0, 0
	}
	some, reduced := terminalStates(t, script, o, true)
	if full.violation != "" || reduced.violation != "" {
		if (full.violation == "") != (reduced.violation == "") {
			t.Errorf("%+v: full search finds %q, reduced search %q\n%s", o, full.violation,
				reduced.violation, script)
		}
		return len(full.states), len(reduced.states)
	}
	missing := 0
	for _, e := range slices.Sorted(maps.Keys(all)) {
		if some[e] == 0 {
			if missing++; missing < 5 {
				w := full.program.newExampleWriter()
				full.program.follow(full.newExample(goal{}, witness{state: int32(all[e] - 1)}), w)
				t.Errorf("%+v: the reduced search misses terminal state %s\n%s", o, e, strings.Join(w.lines, "\n"))
			}
		}
	}
	for e := range some {
		if all[e] == 0 {
			t.Errorf("%+v: only the reduced search has terminal state %s\n%s", o, e, script)
			break
		}
	}
	if reduced.full || missing > 0 {
		t.Errorf("%+v: %d of %d terminal states are missing, limit reached: %t", o, missing, len(all),
			reduced.full)
	}
	return len(full.states), len(reduced.states)
}

// Partial-order reduction removes states but loses no terminal state or violation.
func TestReductionIsSound(t *testing.T) {
	t.Parallel()
	disjoint := "CLUSTER NODES 2\nalice: BEGIN; PUT bob 3; PUT zoe 9; COMMIT\n" +
		"carol: BEGIN; GET ann; PUT yan 8; COMMIT\n"
	locking := "CLUSTER NODES 2\nalice: BEGIN; PUT zoe 1; COMMIT\n" +
		"carol: BEGIN; GET zoe; LOCK zoe; COMMIT\n"
	validation := twoSites + "SET mode locking\nT1: BEGIN; GET A; GET B; COMMIT\nT2: PUT B 1\n"
	pairs := "CLUSTER NODES 2\nalice: BEGIN; PUT bob 3; PUT zoe 9; COMMIT\n" +
		"carol: BEGIN; PUT ann 3; PUT yan 8; COMMIT\n" // either may get the smaller timestamp
	cases := map[string]Options{transfer: {Crashes: 1}, increments: {}, blind: {}, locking: {}, validation: {}}
	if testsize.IsFull() {
		maps.Copy(cases, map[string]Options{
			pairs: {}, reader: {}, skew: {}, deadlock: {}, disjoint: {},
			transfer + "carol: GET zoe\n": {Drops: 1}, lockingSkew: {},
		})
	}
	for script, o := range cases {
		whole, reduced := compareReduction(t, script, o)
		t.Logf("%d states, reduced to %d", whole, reduced)
		if reduced >= whole {
			t.Errorf("%+v: %d states, reduced to %d\n%s", o, whole, reduced, script)
		}
	}
}

// A fingerprint with the symmetry of readers and one without it are incomparable, so terminalStates
// uses none. In each of these scripts, one tells apart terminal states that the other merges.
func TestSymmetryOfReadersKeepsTheFindings(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	for script, o := range map[string]Options{
		// A reader that stays open is named after its client, and a finished one after its rank.
		"CLUSTER NODES 1\na: GET k\nb: BEGIN READ ONLY\n": {},
		// A crashed coordinator keeps the ID of a lost reader, which shows its rank again.
		"CLUSTER NODES 2\nUSE b ON n2\na: GET k\nb: GET k\n": {Crashes: 1},
		// A lost reader and a lost writer have the same, empty history. Only symmetry ranks them apart.
		"CLUSTER NODES 2\na: GET z\nb: PUT z 1\n": {Crashes: 1},
	} {
		whole, _ := compareReduction(t, script, o)
		o.States = 20_000
		checkSameFindings(t, script, o)
		if whole == 0 {
			t.Errorf("too many states to compare:\n%s", script)
		}
	}
}

// --no-reduction keeps apart the orders in which two readers begin.
func TestNoReductionHasNoSymmetry(t *testing.T) {
	const script = "CLUSTER NODES 1\nSET deadlock wait-die\na: GET k\nb: GET j\n" // no other reduction
	_, reduced := findingsOf(t, script, Options{States: 1000}, nil)
	if _, whole := findingsOf(t, script, Options{States: 1000, NoReduction: true}, nil); whole <= reduced {
		t.Errorf("%d states, and %d with the reductions", whole, reduced)
	}
}

// A SCAN that is still to come conflicts with a write of any key in its range, not only the first.
func TestReductionKeepsOrdersOfWriteAndLaterScan(t *testing.T) {
	t.Parallel()
	for _, clients := range []string{
		"alice: BEGIN; PUT bob 1; PUT zoe 1; COMMIT\ncarol: BEGIN READ COMMITTED; GET ann; SCAN y; COMMIT",
		"alice: BEGIN PESSIMISTIC; PUT bob 1; COMMIT\ncarol: BEGIN SERIALIZABLE PESSIMISTIC; GET zoe; SCAN a c; COMMIT",
	} {
		whole, _ := compareReduction(t, "CLUSTER NODES 2\n"+clients+"\n", Options{})
		if whole == 0 {
			t.Errorf("too many states to compare:\n%s", clients)
		}
	}
}

// If a transaction has only local participants, the order of its node's log decides whether it ends
// before another transaction allocates a timestamp.
func TestReductionKeepsOrdersOfLocalCommitAndTimestamp(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER NODES 2\nSET one-phase off\nUSE alice ON n2\n" +
		"alice: BEGIN; PUT zoe 1; COMMIT\ncarol: BEGIN; PUT yan 1; COMMIT\n"
	if whole, _ := compareReduction(t, script, Options{}); whole == 0 {
		t.Error("too many states to compare")
	}
}

// A SCAN, and the PREPARE that validates it, go to every range of its span.
func TestReductionConsidersAllRangesOfAScan(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	for _, c := range []struct {
		clients string
		crashes int
	}{
		{"SET gc on\nUSE alice ON n2\nalice: BEGIN; GET yan; COMMIT\n" +
			"carol: BEGIN; GET zoe; SCAN; COMMIT", 1},
		{"alice: BEGIN SERIALIZABLE ON n2; SCAN; PUT bob 1; COMMIT\ncarol: PUT zoe 1", 0},
		{"USE alice ON n2\nalice: SCAN\ncarol: BEGIN; PUT bob 1; COMMIT", 0},
	} {
		script := "CLUSTER NODES 2\n" + c.clients + "\n"
		if whole, _ := compareReduction(t, script, Options{Crashes: c.crashes}); whole == 0 {
			t.Errorf("too many states to compare:\n%s", script)
		}
	}
}

func TestReductionLetsReleaseOvertakeADuplicateLock(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER NODES 2\nalice: BEGIN; LOCK zoe; COMMIT\n"
	if whole, _ := compareReduction(t, script, Options{Dups: 1}); whole == 0 {
		t.Error("too many states to compare")
	}
}

func TestStatementsClaimAllTheirKeys(t *testing.T) {
	for text, want := range map[string]engine.KeyAccess{
		"GET b": {From: "b", To: "b\x00"}, "SCAN b d": {From: "b", To: "d"}, "SCAN b": {From: "b"},
		"SCAN": {}, "SCAN b d LIMIT 1": {From: "b", To: "d"},
		"PUT b 1": {From: "b", To: "b\x00", Writes: true}, "INCR b": {From: "b", To: "b\x00", Writes: true},
		"DELETE b": {From: "b", To: "b\x00", Writes: true},
	} {
		p, errs := Read("x.kv", []byte("alice: "+text+"\ncarol: GET z\n"))
		if len(errs) > 0 {
			t.Fatal(errs)
		}
		var pending engine.PendingInput
		p.threads[0].stmts[0].addClaims(&pending, 0, 0)
		if len(pending.Claims) != 1 || pending.Claims[0] != want {
			t.Errorf("%s claims %+v", text, pending.Claims)
		}
	}
}

// The comparison detects an unsound reduction, here one that treats every message as independent.
func TestUnsoundReductionIsDetected(t *testing.T) {
	all, _ := terminalStates(t, transfer, Options{Crashes: 1}, false)
	p, _ := Read("x.kv", []byte(transfer))
	s, err := p.search(Options{Crashes: 1, States: DefaultStates, NoReduction: true})
	if err != nil {
		t.Fatal(err)
	}
	s.findIndependent = func(run *runner) (tr transition, found bool) {
		if moves := run.cluster.Explorer().Transitions(); len(moves) > 0 {
			return pack(moves[0], ""), true
		}
		return tr, false
	}
	if s.run(); len(s.terminals) >= len(all) {
		t.Errorf("%d terminal states, and %d if no message can be late", len(all), len(s.terminals))
	}
}

// The reduction is sound on random scripts of two or three clients.
func TestReductionOnRandomScripts(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*randomScripts) {
		r := rand.New(rand.NewPCG(seed, 5))
		script := randomScript(r)
		o := []Options{{}, {}, {Crashes: 1}, {Drops: 1}, {Dups: 1}}[r.IntN(5)]
		o.States = 2_000
		whole, states := compareReduction(t, script, o)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
		t.Logf("seed %d: %d states, %d", seed, whole, states)
	}
}

// randomScript returns a few transactions on a few keys.
func randomScript(r *rand.Rand) string {
	var b strings.Builder
	fmt.Fprintf(&b, "CLUSTER NODES %d\n", 2+r.IntN(2))
	if r.IntN(3) == 0 {
		fmt.Fprintln(&b, "SET prepare ordered")
	}
	if r.IntN(4) == 0 {
		fmt.Fprintln(&b, "SET one-phase off")
	}
	fmt.Fprintf(&b, "SET isolation %s\n",
		[]string{"snapshot", "snapshot", "serializable", "read-committed"}[r.IntN(4)])
	if r.IntN(3) == 0 {
		fmt.Fprintln(&b, "SET mode pessimistic")
	}
	if r.IntN(2) == 0 {
		fmt.Fprintln(&b, "PUT bob 1; PUT joe 1; PUT zoe 1")
	}
	keys := []string{"ann", "bob", "joe", "zoe"}
	one := func() string {
		key := keys[r.IntN(len(keys))]
		return []string{
			"GET " + key, "PUT " + key + " 5", "PUT " + key + " 6", "INCR " + key, "DELETE " + key, "SCAN",
			"SCAN a c", "CPUT " + key + " 1 2",
		}[r.IntN(8)]
	}
	clients := 2 + r.IntN(2)
	for _, name := range []string{"alice", "carol", "dave"}[:clients] {
		if on := r.IntN(3); on == 0 {
			fmt.Fprintf(&b, "USE %s ON n2\n", name)
		}
		if r.IntN(3) == 0 || clients == 3 && r.IntN(2) == 0 {
			fmt.Fprintf(&b, "%s: %s\n", name, one())
			continue
		}
		begin := []string{"BEGIN", "BEGIN", "BEGIN PESSIMISTIC", "BEGIN READ ONLY"}[r.IntN(4)]
		stmts := []string{begin}
		for range 1 + r.IntN(3) {
			stmts = append(stmts, one())
		}
		if begin == "BEGIN" && r.IntN(4) == 0 {
			stmts = append(stmts, "LOCK "+keys[r.IntN(len(keys))])
		}
		stmts = append(stmts, []string{"COMMIT", "COMMIT", "COMMIT", "ROLLBACK"}[r.IntN(4)])
		if r.IntN(5) == 0 {
			stmts = append(stmts, "GET "+keys[r.IntN(len(keys))])
		}
		fmt.Fprintf(&b, "%s: %s\n", name, strings.Join(stmts, "; "))
	}
	return b.String()
}
