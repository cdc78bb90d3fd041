package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// manyMessages is a message count for DROP and DUP that is large enough to act as a one-way
// partition, or as a link that duplicates everything.
const manyMessages = 40

// The first indexes of faults.
const (
	faultCrash = iota
	faultNetwork
	faultDisk
	faultCorruption
	faultSplit
	faultOracle
	faultResolve
)

// faults lists the faults and operator actions. share is the relative frequency of each, seeds is
// how many seeds in a thousand enable it, and favourite says whether a seed may make it dominant.
// line returns the statement.
var faults = []struct {
	share, seeds int
	favourite    bool
	line         func(*generator) string
}{
	faultCrash:      {14, 750, true, (*generator).crash},
	faultNetwork:    {8, 670, true, (*generator).networkFault},
	faultDisk:       {2, 200, true, (*generator).diskFault},
	faultCorruption: {1, 170, false, (*generator).corruptLog},
	faultSplit:      {1, 250, true, (*generator).splitRange},
	faultOracle:     {1, 170, false, func(*generator) string { return OracleLine }},
	faultResolve:    {8, 70, false, (*generator).resolveInDoubt},
	{1, 200, false, (*generator).changeSetting},
	{1, 1000, false, (*generator).breakpoint},
	{2, 1000, false, func(gen *generator) string { return "CHECKPOINT " + gen.anyNode() }},
	{1, 700, true, (*generator).restart},
}

// chooseFaults chooses which faults a seed has and how frequent each is. Most seeds disable some
// faults and amplify a few, which reaches states that a uniform mix does not (swarm testing).
func (p *plan) chooseFaults(r *rand.Rand) {
	p.shares = make([]int, len(faults))
	for i, f := range faults {
		if r.IntN(1000) < f.seeds {
			p.shares[i] = f.share
		}
	}
	for range 2 {
		if i := r.IntN(len(faults)); faults[i].favourite {
			p.favour(i)
		}
	}
	if r.IntN(2) == 0 {
		p.restartRate = 50 + r.IntN(400)
	}
	p.points = generalPoints()
	if r.IntN(3) == 0 {
		r.Shuffle(len(p.points), func(i, k int) {
			p.points[i], p.points[k] = p.points[k], p.points[i]
		})
		p.points = p.points[:1+r.IntN(4)]
	}
}

// favour makes faults[i] about as frequent as all other faults together.
func (p *plan) favour(i int) { p.shares[i] = 24 }

// fault returns a statement that injects a random fault, or "" if the chosen fault is not
// applicable now.
func (gen *generator) fault() string {
	all := 0
	for _, share := range gen.shares {
		all += share
	}
	k := gen.IntN(all)
	for i, share := range gen.shares {
		k -= share
		if k < 0 {
			return faults[i].line(gen)
		}
	}
	panic("fuzz: fault shares do not add up")
}

// breakpoint returns a BREAK at a random point. It returns "" if AUTO is OFF or the plan never
// steps.
func (gen *generator) breakpoint() string {
	if gen.manual || gen.stepping == 0 {
		return ""
	}
	return "BREAK " + gen.randomPoint()
}

func (gen *generator) randomPoint() string { return gen.points[gen.IntN(len(gen.points))] }

// crash kills a node, immediately or at a crash point, or recovers one.
func (gen *generator) crash() string {
	c := gen.Cluster()
	down := nodes(c, view.NodeDown)
	if len(down) > 0 && gen.chance(450) {
		return gen.oneOf("RECOVER ALL", "RECOVER "+down[gen.IntN(len(down))], "RECOVER "+down[0])
	}
	up := nodes(c, view.NodeUp)
	switch {
	case gen.chance(250) && len(up) > 0:
		return "KILL " + up[gen.IntN(len(up))]
	case len(c.ArmedCrashPoints()) > 3:
		return "KILL CLEAR"
	case gen.chance(200):
		// Crash the node before its n-th effect from now, with small n more likely.
		return fmt.Sprintf(effectLine, gen.anyNode(), 1+gen.IntN(1<<(1+gen.IntN(6))))
	case gen.chance(300) && gen.IntN(3) == 0:
		return fmt.Sprintf("KILL %s AT %s %d", gen.anyNode(), gen.randomPoint(), 2+gen.IntN(3))
	}
	return "KILL " + gen.anyNode() + " AT " + gen.randomPoint()
}

// restart kills a node and recovers it immediately, often after a checkpoint. The node must then
// answer its peers' inquiries from its log or checkpoint.
func (gen *generator) restart() string {
	up := nodes(gen.Cluster(), view.NodeUp)
	if len(up) == 0 {
		return "RECOVER ALL"
	}
	node := up[gen.IntN(len(up))]
	if gen.chance(500) && slices.Contains(up, gen.lastInformed) {
		node = gen.lastInformed
	}
	kill, recoverLine := "KILL "+node, "RECOVER "+node
	if gen.chance(400) {
		gen.queue = append(gen.queue, recoverLine)
		return kill
	}
	gen.queue = append(gen.queue, kill, recoverLine)
	return "CHECKPOINT " + node
}

// diskFault fills, fails or repairs a disk. A full disk is usually repaired soon.
func (gen *generator) diskFault() string {
	if node := gen.fullDisk; node != "" && gen.chance(600) {
		gen.fullDisk = ""
		return "DISK " + node + " OK"
	}
	node := gen.anyNode()
	if gen.chance(600) {
		gen.fullDisk = node
		return "DISK " + node + " FULL"
	}
	return "DISK " + node + " " + gen.oneOf("FAIL", "OK")
}

// networkFault drops, duplicates or delays messages, or partitions or heals the network.
func (gen *generator) networkFault() string {
	from, to := gen.anyNode(), gen.anyNode()
	if gen.chance(300) {
		if m := gen.randomMessage(); m != "" {
			return gen.oneOf("DROP ", "DUP ", "DUP ") + m
		}
	}
	switch gen.IntN(10) {
	case 0, 1:
		return gen.partition()
	case 2:
		return fmt.Sprintf("DROP %s %s %d", from, to, manyMessages)
	case 3, 4:
		return fmt.Sprintf("DROP %s %s %d", from, to, 1+gen.IntN(3))
	case 5:
		return fmt.Sprintf("DUP %s %s %d", from, to, 1+gen.IntN(4))
	case 6:
		return fmt.Sprintf("DUP %s %s %d", from, to, manyMessages)
	case 7:
		return fmt.Sprintf("DELAY %s %s %s", from, to, millis(gen.IntN(300)))
	case 8:
		return fmt.Sprintf("DELAY %s %s %s", from, to, millis(1000+gen.IntN(4000))) // a clogged link
	}
	return "HEAL"
}

func (gen *generator) partition() string {
	var sides [2]string
	for _, node := range gen.Cluster().NodeNames() {
		sides[gen.IntN(2)] += " " + node
	}
	if sides[0] == "" || sides[1] == "" {
		return "HEAL"
	}
	return "PARTITION" + sides[0] + " |" + sides[1]
}

// corruptLog flips a bit in the log of a node that is down, attempts a recovery that must fail, and
// flips the bit back.
func (gen *generator) corruptLog() string {
	down := nodes(gen.Cluster(), view.NodeDown)
	if len(down) == 0 {
		return ""
	}
	node := down[gen.IntN(len(down))]
	if len(gen.flips[node]) > 0 {
		return ""
	}
	inside := interiorLSNs(gen.Cluster(), node)
	if len(inside) == 0 {
		return ""
	}
	flip := fmt.Sprintf("CORRUPT %s %d", node, inside[gen.IntN(len(inside))])
	gen.queue = append(gen.queue, "RECOVER "+node, flip)
	if gen.chance(500) {
		gen.queue = append(gen.queue, "RECOVER "+node)
	}
	return flip
}

// splitRange returns a SPLIT at a random key.
func (gen *generator) splitRange() string {
	gen.splits++
	key := gen.letter() + gen.oneOf("1", "c", "m", fmt.Sprintf("x%d", gen.splits))
	if gen.chance(300) {
		return "SPLIT " + key + " ON " + gen.anyNode()
	}
	return "SPLIT " + key
}

// resolveInDoubt returns a RESOLVE, a heuristic decision, for a random in-doubt transaction.
func (gen *generator) resolveInDoubt() string {
	doubts := gen.Cluster().InDoubt()
	if len(doubts) == 0 {
		return ""
	}
	d := doubts[gen.IntN(len(doubts))]
	if !slices.Contains(nodes(gen.Cluster(), view.NodeUp), d.Node) {
		return ""
	}
	return fmt.Sprintf("RESOLVE %s %s ON %s", phrase.Txn(d.Txn), gen.oneOf("COMMIT", "ABORT"), d.Node)
}

// changeSetting changes a setting in the middle of the run.
func (gen *generator) changeSetting() string {
	return gen.oneOf("SET one-phase on", "SET one-phase off", "SET prepare ordered",
		"SET prepare parallel", "SET sync 0s", "SET sync 5ms", "SET gc on", "LATENCY 0s",
		"LATENCY 1ms 10ms", "LATENCY 5ms", "SET checkpoint off", "SET checkpoint on")
}
