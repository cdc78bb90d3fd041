package stalltest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/session"
)

var (
	numScripts = flag.Uint64("scripts", 30, "the number of random scripts")
	firstSeed  = flag.Uint64("seed", 0, "the seed of the first random script")
)

// Scripts with delays, sync times and clock rates around the election timeout return, and the advice of
// their errors works.
func TestRandomScriptsReturn(t *testing.T) {
	numStalls := 0
	for i := range *numScripts {
		seed := *firstSeed + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			u := newUser(t, fewEvents)
			for _, line := range newGenerator(seed).script() {
				u.enter(line)
			}
			u.enter("AFTER CLEAR / AUTO ON")
			for _, key := range []string{"bob1", "mia1", "zoe1"} {
				u.followAdvice("GET "+key, seed%2 == 0)
			}
			u.checkWorksAfterRepair()
			numStalls += u.numStalls
		})
	}
	t.Log(numStalls, "stalls")
	if *numScripts >= 30 && numStalls == 0 {
		t.Error("no script has stalled, so the test shows nothing")
	}
}

var (
	advisedRepair   = regexp.MustCompile(`CLOCK n\d+ RATE 100%|HEAL|RECOVER( n\d+)+|ADVANCE [\dhms]+`)
	advisedElection = regexp.MustCompile(`SET election [\d.hms]*s`)
)

// followAdvice repeats a statement, and does what its errors say, until it succeeds. An election is a
// matter of chance, and a repair can reveal the next fault, so it allows a few attempts.
func (u *user) followAdvice(statement string, prefersElection bool) {
	u.t.Helper()
	const maxAttempts = 4
	for range maxAttempts {
		r, _ := u.enter("reader: " + statement)
		if r.Status == session.OK {
			return
		}
		if r.Error == nil {
			u.fail("the last statement waits")
		}
		repairs := advisedRepair.FindAllString(r.Error.Error(), -1)
		if election := advisedElection.FindString(r.Error.Error()); election != "" && prefersElection {
			repairs = []string{election}
		}
		for _, repair := range repairs {
			u.enter("operator: " + repair)
		}
	}
	u.fail("the advice has not helped")
}

// generator writes a random script.
type generator struct {
	*rand.Rand
	numNodes     int
	isReplicated bool
	// killed is the node that the script has killed last, or "".
	killed string
}

func newGenerator(seed uint64) *generator { return &generator{Rand: rand.New(rand.NewPCG(seed, 0))} }

func (g *generator) oneOf(choices ...string) string { return choices[g.IntN(len(choices))] }

// node returns a node other than the one that was killed last, and other than some more.
func (g *generator) node(except ...string) string {
	for {
		if name := fmt.Sprint("n", 1+g.IntN(g.numNodes)); name != g.killed && !slices.Contains(except, name) {
			return name
		}
	}
}

func (g *generator) key() string { return g.oneOf("bob", "mia", "zoe") }

func (g *generator) script() []string {
	g.numNodes = 3 + g.IntN(5)/3
	g.isReplicated = g.IntN(5) > 0
	cluster := fmt.Sprintf("CLUSTER NODES %d SEED %d", g.numNodes, g.IntN(1000))
	protocol := g.oneOf("two-phase", "percolator", "three-phase", "basic")
	if g.isReplicated {
		cluster += " REPLICAS 3"
		protocol = g.oneOf("two-phase", "percolator")
	}
	lines := []string{cluster, "SET protocol " + protocol, g.setting()}
	for range g.IntN(3) {
		lines = append(lines, g.work())
	}
	if g.IntN(2) == 0 {
		lines = append(lines, g.waiter())
	}
	// A quorum with no replica to spare needs every clock and link that is left.
	if g.IntN(3) > 0 {
		lines = append(lines, g.crash())
	}
	for range 1 + g.IntN(3) {
		lines = append(lines, g.timingFault())
	}
	for range g.IntN(7) {
		if g.IntN(4) == 0 {
			lines = append(lines, g.change())
		} else {
			lines = append(lines, g.work())
		}
	}
	return append(lines, "AWAIT waiter", "AWAIT "+g.oneOf("a", "b", "c"))
}

// waiter returns lines that leave a statement waiting for a lock, or for a transaction in doubt.
func (g *generator) waiter() string {
	key := g.key()
	request := " / waiter: " + g.oneOf("PUT "+key+" 3", "MSET bob 3 mia 3 zoe 3", "BEGIN; LOCK "+key, "GET "+key)
	if g.IntN(3) > 0 {
		return "holder: BEGIN; LOCK " + key + request
	}
	node := g.node()
	point := g.oneOf("prepare.logged", "decision.appended", "decision.logged", "decision.sent.first")
	return "KILL " + node + " AT " + point + " / holder: BEGIN ON " + node + "; MSET bob 4 mia 4 zoe 4; COMMIT" + request
}

func (g *generator) setting() string {
	return g.oneOf("SET sync 10ms", "SET sync 50ms", "LATENCY 10ms", "LATENCY 50ms", "LATENCY 1ms 40ms",
		"SET leader-lease 100ms", "SET lock-timeout 5s", "SET mode pessimistic", "SET election 50ms")
}

// change returns a fault, a repair or a setting.
func (g *generator) change() string {
	if g.IntN(6) == 0 {
		return g.crash()
	}
	return g.oneOf(g.timingFault(), g.timingFault(), g.setting(), "RECOVER ALL", "HEAL")
}

func (g *generator) timingFault() string {
	if g.IntN(2) == 0 {
		return "CLOCK " + g.node() + " RATE " + g.oneOf("1%", "10%", "50%", "200%", "500%", "1000%", "1000%")
	}
	from := g.node()
	return fmt.Sprintf("DELAY %s %s %s", from, g.node(from), g.oneOf("80ms", "150ms", "200ms", "400ms", "1s", "3s"))
}

func (g *generator) crash() string {
	g.killed = g.node()
	return "KILL " + g.killed + g.oneOf("", "", "", " AT prepare.logged", " AT decision.sent.first")
}

func (g *generator) work() string {
	name := g.oneOf("a", "b", "c")
	move := "MOVE " + g.key() + " TO " + g.node()
	if g.isReplicated {
		move = strings.Replace(move, " TO ", " FROM "+g.node()+" TO ", 1)
	}
	return name + ": " + g.oneOf(
		"PUT "+g.key()+" 1", "PUT "+g.key()+" 2", "GET "+g.key(), "MSET bob 1 zoe 1", "MSET bob 2 mia 2 zoe 2",
		"BEGIN; LOCK "+g.key(), "COMMIT", "ROLLBACK", move, "LEAD "+g.key()+" ON "+g.node(),
		"GET bob / "+g.waiter(), "AWAIT "+name, "AWAIT waiter", "ADVANCE 2s",
		"AUTO OFF; MSET bob 3 mia 3 / RUN; AUTO ON", "AFTER 5s "+g.oneOf("HEAL", "GET bob"),
		"SAGA "+name+"; DO PUT bob 4 & PUT zoe 4 UNDO DELETE zoe; SAGA CANCEL",
	)
}
