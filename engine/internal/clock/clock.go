// Package clock simulates the nodes' clocks, and the timestamp sources that are built on them.
//
// Each node has two clocks. Its physical clock reads true time plus an offset, and is what
// timestamps are made of. Its monotonic clock only measures durations, at a rate, and runs its
// leader leases and Raft timers. CLOCK sets the offset and the rate.
//
//	true time   ──────────────┼──────────────▸   1002.000 ms
//	n1 +5ms     ──────────────┼────●             1007.000 ms
//	n3 -5ms     ─────────●────┼                   997.000 ms
//
// A transaction that commits on n1 thus has a later timestamp than one that begins on n3 during the
// next 10 ms. The implementations of Source differ in what they do about that.
//
// The rules K1 to K9 are in protocol.md. Sources: Lamport 1978; Kulkarni et al. 2014 (hybrid
// logical clocks); Corbett et al. 2012 (Spanner), sections 3 and 4.1.2.
package clock

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/mutant"
	"conclave/engine/protocol/timestamp"
)

// Reading is the value of a physical or hybrid clock, in microseconds.
type Reading uint64

// Time returns the reading in nanoseconds.
func (r Reading) Time() base.Time { return base.Time(r) * base.Microsecond }

// MinOffset is the lowest offset. True time starts at its opposite, so no reading is negative.
const MinOffset = -base.Second

// NormalRate is the rate of a correct clock, in percent.
const NormalRate = 100

// Clocks holds the clocks of all nodes.
type Clocks struct {
	Time     interface{ Now() base.Time } // virtual time
	Settings *base.Settings
	Counters Counters

	ticks Reading // the number of timestamps allocated from clocks
	nodes []node  // indexed by node ID; it grows on demand
}

// Counters holds the totals that STATS shows.
type Counters struct{ UncertaintyRestarts, CommitWaits, LeaseReads int64 }

// node is the state of one node's clocks. It survives a crash (rule K2).
type node struct {
	offset base.Time
	// highest is the highest reading that the node has put into a timestamp or has received.
	highest Reading
	lastTS  base.TS

	// The monotonic clock read monotonic at the virtual time since, and has run at rate since then.
	rate             int
	since, monotonic base.Time
}

// get returns the state of node n, for reading.
func (c *Clocks) get(n base.NodeID) node {
	if int(n) < len(c.nodes) {
		return c.nodes[n]
	}
	return node{rate: NormalRate}
}

// edit returns the state of node n, for writing.
func (c *Clocks) edit(n base.NodeID) *node {
	for int(n) >= len(c.nodes) {
		c.nodes = append(c.nodes, node{rate: NormalRate})
	}
	return &c.nodes[n]
}

// Set changes the offset and the rate of a node's clocks. The monotonic clock does not jump.
func (c *Clocks) Set(n base.NodeID, offset base.Time, rate int) {
	monotonic, state := c.Monotonic(n), c.edit(n)
	state.offset, state.rate, state.since, state.monotonic = offset, rate, c.Time.Now(), monotonic
}

// Offset returns how far the node's physical clock is ahead of true time.
func (c *Clocks) Offset(n base.NodeID) base.Time { return c.get(n).offset }

// Rate returns the speed of the node's monotonic clock, in percent.
func (c *Clocks) Rate(n base.NodeID) int { return c.get(n).rate }

// LastTS returns the last timestamp that the node has allocated from its clock, or 0.
func (c *Clocks) LastTS(n base.NodeID) base.TS { return c.get(n).lastTS }

// Physical returns the reading of the node's physical clock (rule K1).
func (c *Clocks) Physical(n base.NodeID) Reading { return c.at(c.Offset(n)) }

// Logical returns the node's physical clock, or the highest reading that it has seen if that is
// later.
func (c *Clocks) Logical(n base.NodeID) Reading { return max(c.Physical(n), c.get(n).highest) }

// at returns the reading of a clock with the given offset. True time includes a microsecond for
// each timestamp, because virtual time does not advance while messages take no time.
func (c *Clocks) at(offset base.Time) Reading {
	reading := micros(c.Time.Now() + offset - MinOffset)
	if mutant.Active(mutant.TimeStandsStill) {
		return reading
	}
	return reading + c.ticks
}

// allocate returns a timestamp of node n with a reading of at least atLeast, and above every
// reading that the node has used or received (rule K2).
func (c *Clocks) allocate(n base.NodeID, atLeast Reading) base.TS {
	state := c.edit(n)
	c.ticks++
	state.highest = max(atLeast, state.highest+1)
	state.lastTS = base.TS(timestamp.FromClock(uint64(state.highest), uint32(n)))
	return state.lastTS
}

// Monotonic returns the reading of the node's monotonic clock (rule Q16).
func (c *Clocks) Monotonic(n base.NodeID) base.Time {
	state := c.get(n)
	return state.monotonic + scale(c.Time.Now()-state.since, state.rate, NormalRate)
}

// Duration returns the virtual time in which the node's monotonic clock advances by at least d. If
// c is nil, all clocks are correct.
func (c *Clocks) Duration(n base.NodeID, d base.Time) base.Time {
	if c == nil || c.Rate(n) == NormalRate {
		return d
	}
	duration := scale(d, NormalRate, c.Rate(n))
	if scale(duration, c.Rate(n), NormalRate) < d {
		duration++
	}
	return duration
}

// scale returns d * num / den, rounded down, and at most a quarter of base.Forever.
func scale(d base.Time, num, den int) base.Time {
	n, m := base.Time(num), base.Time(den)
	return min(d/m, base.Forever/4/n)*n + d%m*n/m
}

func micros(d base.Time) Reading { return Reading(d / base.Microsecond) }

// upTo returns the largest timestamp that any node can make of a reading.
func upTo(r Reading) base.TS { return below(r+1) - 1 }

// below returns a timestamp below all that nodes can make of a reading, and above all earlier ones.
func below(r Reading) base.TS { return base.TS(timestamp.FromClock(uint64(r), 0)) }
