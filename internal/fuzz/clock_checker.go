package fuzz

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// clockAssumptions follows the statements of a run that concern clocks, and works out which
// guarantees of docs/internals/protocol.md the run must keep. The zero value is a run with the defaults.
type clockAssumptions struct {
	// The extremes of all offsets so far, and of all rates as their difference from 100%.
	minOffset, maxOffset time.Duration
	minRate, maxRate     int64

	usedLeases bool
}

func (c *clockAssumptions) onResult(r *session.Result) {
	if r.Error != nil {
		return
	}
	switch st := r.Stmt.(type) {
	case lang.Clock:
		c.minOffset, c.maxOffset = min(c.minOffset, st.Offset.D), max(c.maxOffset, st.Offset.D)
		rate := cmp.Or(st.Rate.V, 100) - 100
		c.minRate, c.maxRate = min(c.minRate, rate), max(c.maxRate, rate)
	case lang.Set:
		c.usedLeases = c.usedLeases || st.Name == "leader-lease" && st.Min.D > 0
	}
}

func sourceOf(sim *simulation) engine.TimestampSource {
	source, _ := sim.Cluster().Clocks()
	return source
}

// isWithinBound reports whether the clocks have always agreed as closely as the source assumes.
func (c *clockAssumptions) isWithinBound(sim *simulation) bool {
	bound, _ := time.ParseDuration(sim.sessions.Setting("max-offset"))
	switch sourceOf(sim) {
	case engine.Oracle:
		return true
	case engine.LocalClocks:
		bound = 0
	}
	return c.maxOffset-c.minOffset <= bound
}

// leasesAreSafe reports whether the assumptions of rule Q16 hold.
func (c *clockAssumptions) leasesAreSafe(sim *simulation) bool {
	return !c.usedLeases || 10*(100+c.minRate) >= 9*(100+c.maxRate) && c.isWithinBound(sim)
}

// allows reports whether wrong clocks excuse a kind of violation. They never excuse a lost or
// partial commit.
func (c *clockAssumptions) allows(sim *simulation, kind string) bool {
	isIsolation := strings.HasPrefix(kind, "CHECK G") || kind == "INVARIANT" || kind == "table"
	switch {
	case kind == "availability": // a slow leader's timers can outlast vote-timeout
		return c.minRate < -10
	case !isIsolation || kind == "CHECK G1a" || kind == "CHECK G1b" || kind == "CHECK G0":
		return false
	case !c.leasesAreSafe(sim):
		sim.covered[covSlowLeader] = 1
		return true
	}
	// The SQL catalog assumes that a new snapshot sees every acknowledged commit.
	return !c.isWithinBound(sim) && (sourceOf(sim) == engine.LocalClocks || kind == "table")
}

// checkRealTime runs CHECK STRICT at the weakest level of the run's transactions, if the clocks are
// within their bound.
func (c *clockAssumptions) checkRealTime(sim *simulation) {
	if !c.isWithinBound(sim) || sim.ledger.heuristicUsed {
		return
	}
	txns := sim.Cluster().History().Txns
	hasLevel := func(level engine.Level) bool {
		return slices.ContainsFunc(txns, func(t engine.HistoryTxn) bool {
			return t.Level == level && len(t.Ops) > 0
		})
	}
	switch {
	case hasLevel(engine.CheckReadCommitted):
	case hasLevel(engine.CheckSnapshot):
		sim.exec("CHECK STRICT SNAPSHOT")
	default:
		sim.exec("CHECK STRICT")
	}
}

// reportRealTime records the anomalies of a CHECK STRICT that the source rules out: under hlc the
// stale reads, and otherwise all that involve real time.
func (c *clockAssumptions) reportRealTime(sim *simulation, r *session.Result) {
	for _, a := range r.Anomalies {
		switch {
		case !strings.HasSuffix(a.Name, "-realtime") || !c.isWithinBound(sim):
		case sourceOf(sim) == engine.HybridClocks && a.CommonName != "stale read":
			sim.covered[covCausalReverse] = 1
		default:
			sim.fail("CHECK "+a.Name, "CHECK STRICT finds %s: %s", a.Name, strings.Join(a.Cycle, ", "))
		}
	}
}

// meetPercolatorLocks requests a key of every abandoned Percolator lock, which stays until then
// (rule E2). No other transaction is running, so the request must not be a deadlock victim.
func (sim *simulation) meetPercolatorLocks() {
	for _, l := range sim.Cluster().PercolatorLocks() {
		key := lang.Quote(cmp.Or(l.Key, "!"))
		results := sim.exec("main: BEGIN SERIALIZABLE; GET " + key + " FOR UPDATE")
		for _, r := range append(results, sim.exec("AWAIT main")...) {
			if r.Session == "main" && r.Error != nil && r.Error.Code == errcode.Deadlock {
				sim.fail(loneVictim, "the only transaction is aborted: %s", r.Error.Message)
			}
		}
		sim.exec("main: ROLLBACK")
	}
}

// loneVictim is the kind of the violation above.
const loneVictim = "lone victim"
