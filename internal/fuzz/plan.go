package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// initialBalance is the starting balance of every account.
const initialBalance = 100

// plan holds the parameters that a seed chooses: the cluster, the workload and the faults.
type plan struct {
	changesNodes bool // nodes are added and removed during the run
	hasSites     bool // the cluster is one of SITES

	seed       uint64
	scenario   *scenario
	nodes      int
	letters    []string // first letters of keys, which determine their ranges
	numClients int
	length     int // number of statements before the final phase

	bounds *rand.Rand // chooses the bounds of scans and ranges (bounds.go)

	base     *scenario  // the scenario that onAnyOf has chosen
	features []*feature // those of the scenario swarm, and their layers
	layers   []*scenario
	maxSkew  time.Duration // the largest offset of a clock, in either direction

	// theme biases the run so that several rare conditions coincide (theme.go).
	theme theme
	level string // isolation level of all transactions; "" chooses one per transaction
	locks bool   // use LOCK and PESSIMISTIC
	scans bool   // read with SCAN only
	gc    bool

	sameClientRate int   // permille chance that the same client issues the next statement
	stepping       int   // permille chance per statement of toggling AUTO; 1000 keeps it mostly OFF
	reorderRate    int   // percent chance per step of delivering a random message
	faultRate      int   // permille chance per statement of injecting a fault
	shares         []int // relative frequency of each entry of the faults table
	points         []string
	restartRate    int // permille chance of restarting a node right after a disruption
}

func newPlan(seed uint64) plan {
	// The second argument selects a random stream. Each part of a run has its own, so a change in
	// one part does not shift the choices of the others.
	r := rand.New(rand.NewPCG(seed, 1))
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	p := plan{
		scenario: general,
		seed:     seed, nodes: 1 + r.IntN(7), numClients: 2 + r.IntN(4), length: 60 + r.IntN(240),
		locks: oneIn(3), scans: oneIn(4), gc: oneIn(2), faultRate: 20 + r.IntN(120),
		reorderRate: r.IntN(60), bounds: rand.New(rand.NewPCG(seed, 11)),
	}
	if oneIn(2) { // small clusters have more contention
		p.nodes = 2 + r.IntN(2)
	}
	if oneIn(2) {
		p.level = []string{"READ COMMITTED", "SNAPSHOT", "SERIALIZABLE"}[r.IntN(3)]
	}
	switch r.IntN(4) {
	case 0: // AUTO stays ON
	case 1:
		p.stepping = 60
	default:
		p.stepping = 1000
	}
	if oneIn(2) {
		p.sameClientRate = r.IntN(900)
	}
	p.chooseFaults(r)
	keys := 2 + r.IntN(4)
	if oneIn(2) {
		keys = p.chooseTheme(r)
	}
	for i := range keys {
		p.letters = append(p.letters, string(rune('a'+26*i/keys)))
	}
	return p
}

// setup returns the first lines of the run: the cluster, the settings, the accounts and their
// INVARIANT.
func (p *plan) setup() []string {
	r := rand.New(rand.NewPCG(p.seed, 2))
	lines := []string{fmt.Sprintf("CLUSTER NODES %d SEED %d%s", p.nodes, p.seed, p.splitKeys(r))}
	set := func(name, value string) {
		if value != "" {
			lines = append(lines, "SET "+name+" "+value)
		}
	}
	if p.gc {
		set("gc", "on")
	}
	set("sync", pick(r, "", "", "1ms", "5ms", "20ms"))
	set("one-phase", pick(r, "", "", "off"))
	set("prepare", pick(r, "", "", "ordered"))
	set("vote-timeout", pick(r, "", "", "200ms", "3s"))
	set("inquiry", pick(r, "", "", "40ms"))
	set("lock-lease", pick(r, "", "", "100ms", "500ms"))
	if p.level != "" {
		set("isolation", strings.ToLower(p.level))
	}
	if l := pick(r, "", "", "1ms 1ms", "1ms 20ms", "0s 50ms"); l != "" {
		lines = append(lines, "LATENCY "+l)
	}
	lines = append(lines, "main: BEGIN")
	var accounts []string
	for _, letter := range p.letters {
		lines = append(lines, fmt.Sprintf("main: PUT %sm %d", letter, initialBalance))
		accounts = append(accounts, letter+"m")
	}
	lines = append(lines, "main: COMMIT", fmt.Sprintf("INVARIANT money SUM KEYS %s = %d",
		strings.Join(accounts, " "), initialBalance*len(accounts)))
	lines = append(lines, p.themeSettings(r)...)
	if p.scenario.setup != nil {
		return p.scenario.setup(p, r, lines)
	}
	return lines
}

// splitKeys sometimes returns a SPLIT clause that divides the key space unevenly.
func (p *plan) splitKeys(r *rand.Rand) string {
	if r.IntN(3) > 0 || p.nodes == 1 || p.theme != noTheme {
		return ""
	}
	var keys []string
	for len(keys) < p.nodes-1 {
		key := string(rune('b' + r.IntN(25)))
		if !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	p.moveSplitsToKeys(keys)
	slices.Sort(keys)
	return " SPLIT " + strings.Join(keys, " ")
}

// millis formats a number of milliseconds as a duration.
func millis(ms int) string { return (time.Duration(ms) * time.Millisecond).String() }
