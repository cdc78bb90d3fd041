package fuzz

import (
	"math/rand/v2"
	"strconv"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const covResolverQueried = "a peer queried a node that had made a heuristic decision"

// In this scenario coordinators crash, an operator makes a heuristic decision (RESOLVE) at one
// participant, and the other participants query that one. A heuristic decision may damage data on
// its own node only (rule D7 in docs/internals/protocol.md).
var heuristicScenario = &scenario{
	name:   "guesses",
	events: []string{covResolverQueried},
	plan: func(p *plan, r *rand.Rand) {
		p.makeSmall(3)
		// AUTO stays ON (0), is toggled now and then (60), or is mostly OFF (1000).
		p.stepping = []int{0, 60, 1000}[r.IntN(3)]
	},
	begin: (*client).beginMultiRange,
	next: func(gen *generator) string {
		c := gen.Cluster()
		switch down := len(nodes(c, view.NodeDown)) > 0; {
		case !down && len(c.ArmedCrashPoints()) == 0 && gen.chance(200):
			return "KILL n3 AT " + gen.oneOf("votes.in", "decision.appended", "decision.logged",
				"client.told")
		case down && gen.chance(300):
			gen.queue = append(gen.queue, "ADVANCE "+millis(1+gen.IntN(3000)), "RECOVER ALL")
			return gen.resolveInDoubt()
		case gen.chance(20):
			return gen.resolveInDoubt()
		}
		return ""
	},
	checkers: checkers{func() checker {
		g := heuristicChecker{}
		return checker{onResult: g.onResult, onTrace: g.onTrace, onEnd: g.onEnd}
	}},
}

// resolveOften is a layer that adds heuristic decisions to another scenario. Three-phase commit and
// replicated ranges have their own rules for them, under which every transaction must terminate.
var resolveOften = &scenario{
	next: func(gen *generator) string {
		if gen.chance(150) {
			return gen.resolveInDoubt()
		}
		return ""
	},
	// After a heuristic commit, a retransmitted PREPARE gets an ack instead of a vote (P2.1).
	// The vote then times out although every range has a quorum.
	allows: func(sim *simulation, kind string) bool {
		return kind == "availability" && sim.ledger.heuristicUsed
	},
}

// heuristicChecker maps each transaction to the nodes where an operator has resolved it.
type heuristicChecker map[uint64]map[string]bool

func (h heuristicChecker) onResult(_ *simulation, r *session.Result) {
	if st, is := r.Stmt.(lang.Resolve); is && hasTakenEffect(r) {
		txn := uint64(st.Txn)
		if h[txn] == nil {
			h[txn] = map[string]bool{}
		}
		h[txn][st.Node.String()] = true
	}
}

// onTrace detects a heuristic commit that has spread to another node.
func (h heuristicChecker) onTrace(sim *simulation, e *engine.TraceView) {
	switch resolved := h[e.Txn]; {
	case resolved[e.Node] && e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgAskPeer:
		sim.covered[covResolverQueried]++
	case resolved != nil && !resolved[e.Node] &&
		e.EventKind() == engine.TraceAppend && e.RecordType() == view.RecordCommitted:
		if sim.protocol.written[txnEvent{"", view.RecordCommit, e.Txn}] { // on any node
			return
		}
		sim.fail(heuristicSpread,
			"%s commits %s without a commit decision or a RESOLVE on that node (D7)",
			e.Node, phrase.Txn(e.Txn))
	}
}

// onEnd detects a heuristic abort that has spread to another node.
func (h heuristicChecker) onEnd(sim *simulation) {
	for _, t := range sim.ledger.all {
		txn, _ := strconv.ParseUint(t.txn[1:], 10, 64)
		if h[txn] == nil || t.reported != reportedCommitted {
			continue
		}
		for _, node := range nodes(sim.Cluster(), "") {
			wrote := func(word string) bool { return sim.protocol.written[txnEvent{node, word, txn}] }
			if !h[txn][node] && wrote(view.RecordPrepared) && !wrote(view.RecordCommitted) {
				sim.fail(heuristicSpread, "%s committed, but not on %s, which made no heuristic decision (D7)",
					t.txn, node)
			}
		}
	}
}

// heuristicSpread is the kind of the violations above.
const heuristicSpread = "heuristic"
