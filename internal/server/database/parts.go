package database

import (
	"slices"

	"conclave/engine"
	"conclave/explain/verdict"
)

// With Config.Check, no transaction leaves the history unchecked. Whenever the history has grown by
// its limit, it is checked and then cut back to that limit, so consecutive parts overlap:
//
//	transactions   0       20,000    40,000    60,000
//	a part         ├─────────┼─────────┤
//	the next part            ├─────────┼─────────┤

// maxGrowth is how much the history may grow, in percent of its limit, while a cut waits for a
// moment without an open transaction.
const maxGrowth = 125

// partChecker checks the history of one cluster in parts. DB's mutex guards it.
type partChecker struct {
	db    *DB
	found findings
	// names has the names of the anomalies in found. As in one check, each name is reported once.
	names    []string
	spanning spanningTxns
	// hasViolatedInvariant means that found has the first violation of an invariant.
	hasViolatedInvariant bool
}

// newPartChecker returns the checker of the current cluster, or nil without Config.Check.
func (db *DB) newPartChecker() *partChecker {
	if !db.config.Check {
		return nil
	}
	db.cluster().Tooling().HoldHistory()
	return &partChecker{db: db, found: db.missingStart(), spanning: spanningTxns{undecided: map[uint64]string{}}}
}

// maybeCut checks and cuts the history if that is due.
func (p *partChecker) maybeCut() {
	growth := p.db.cluster().Tooling().HistoryGrowth()
	if growth < 100 || p.db.isClosed() {
		return
	}
	hasOpenTxn := slices.ContainsFunc(p.db.conns, func(c *Conn) bool { return c.txn != nil })
	if !hasOpenTxn || growth >= maxGrowth {
		p.cut()
	}
}

func (p *partChecker) cut() {
	db, cluster := p.db, p.db.cluster()
	db.resolveOutcomes()
	p.checkInvariants()
	limits := verdict.LimitsOf(cluster)
	search, spanning := cluster.Tooling().CutHistory(levels[db.config.Level])
	kept := db.historySize()
	p.addAnomalies(search)
	p.spanning.add(db, spanning)
	// A later part can still check the unknown writes of a transaction that is kept.
	_, firstKept, _ := cluster.HistorySpan()
	for _, limit := range limits {
		if writes, ok := limit.(verdict.UnknownWrites); ok && (writes.Txn < firstKept || kept.checked == 0) {
			p.found.addLimits(writes)
		}
		if _, isOversize := limit.(verdict.OversizeTxn); isOversize {
			p.found.addLimits(limit)
		}
	}
}

// finish checks the last part, and returns the findings of all parts.
func (p *partChecker) finish() findings {
	p.addAnomalies(p.db.cluster().Tooling().Search(levels[p.db.config.Level]))
	p.checkInvariants()
	p.found.add(p.db.historySize())
	p.found.addLimits(p.spanning.limits(p.db)...)
	p.found.addLimits(p.db.limitsOfState()...)
	return p.found
}

func (p *partChecker) addAnomalies(search engine.AnomalySearch) {
	p.found.addLimits(verdict.LimitsOfSearch(search)...)
	for _, a := range search.Anomalies {
		if !slices.Contains(p.names, a.Name) {
			p.names = append(p.names, a.Name)
			p.found.anomalies = append(p.found.anomalies, p.db.newDescriber().describeAnomaly(a))
		}
	}
}

// checkInvariants adds the first violation of an invariant. A cut forgets the violations that have been repaired.
func (p *partChecker) checkInvariants() {
	if p.hasViolatedInvariant {
		return
	}
	if paragraph := p.db.describeInvariants(); paragraph != "" {
		p.hasViolatedInvariant = true
		p.found.anomalies = append(p.found.anomalies, paragraph)
	}
}
