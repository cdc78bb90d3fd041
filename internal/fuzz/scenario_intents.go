package fuzz

import (
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covAbortForgotten = "a node recovered after aborting a prepared transaction in memory only"
	intentConflict    = "intents" // a violation kind
)

// In this scenario serializable transactions prepare and then abort. The abort is not logged, so
// the log has only their PREPARED record (rule C5 in docs/internals/protocol.md). Other transactions then
// prepare the same keys, and the node restarts. Recovery must restore the intents (prepared writes)
// and read intents (prepared reads) of the later transactions only, because those of the aborted
// ones conflict with them. It must keep both of two transactions whose spans only touch.
var intentScenario = &scenario{
	name:   "intents",
	events: []string{covAbortForgotten},
	plan: func(p *plan, _ *rand.Rand) {
		p.makeSmall(2)
		// The write-skew theme makes clients read and write the same two keys. The client is
		// picked anew for each statement, so that transactions interleave.
		p.theme, p.level, p.sameClientRate, p.length = themeWriteSkew, "SERIALIZABLE", 0, p.length+100
	},
	begin: func(c *client) string {
		if c.chance(500) {
			return ""
		}
		c.planAdjacentSpans()
		return "BEGIN SERIALIZABLE"
	},
	next: func(gen *generator) string {
		// Restart a node that has just voted yes, if it has also aborted a prepared transaction.
		e := gen.lastEvent(engine.TraceSend, view.MsgVote)
		if e == nil || e.Status() != view.VoteYes || !gen.protocol.abortedInMemory(e.Node) {
			return ""
		}
		gen.covered[covAbortForgotten]++
		gen.queue = append(gen.queue, "RECOVER "+e.Node)
		return "KILL " + e.Node
	},
	checkers: checkers{func() checker { return checker{onResult: checkIntentsAfterRecovery} }},
}

// abortedInMemory reports whether, since it last started, a node has aborted a transaction that it
// had prepared.
func (c *protocolChecker) abortedInMemory(node string) bool {
	// knownAborted holds the transactions for which a node voted no or received ABORT.
	for aborted := range c.knownAborted {
		if aborted.node == node && c.written[txnEvent{node, view.RecordPrepared, aborted.txn}] {
			return true
		}
	}
	return false
}

// checkIntentsAfterRecovery checks that no transaction has a read intent on a key on which another
// transaction has a write intent (P2.4, P2.5).
func checkIntentsAfterRecovery(sim *simulation, r *session.Result) {
	if _, is := r.Stmt.(lang.Recover); !is {
		return
	}
	locks, _ := sim.Cluster().LockViews("")
	for _, read := range locks {
		conflicts := func(l engine.LockView) bool {
			return l.Mode == view.LockIntent && l.Key == read.Key && l.Txn != read.Txn
		}
		if i := slices.IndexFunc(locks, conflicts); i >= 0 && read.Mode == view.LockReadIntent {
			sim.fail(intentConflict, "%s has a read intent of %s and an intent of %s on %s",
				read.Node, phrase.Txn(read.Txn), phrase.Txn(locks[i].Txn), read.Key)
		}
	}
}
