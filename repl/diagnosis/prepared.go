package diagnosis

import (
	"time"

	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// explainPreparedByName applies to a transaction of PREPARE name, which only a client can decide.
// If so, it adds the sentences of WHY for it and returns true.
func (e *explanation) explainPreparedByName(txn uint64) bool {
	p, is := e.Cluster.PreparedByID(txn)
	d := e.findInDoubt(txn, "")
	if !is || (d != nil && d.Verdict == view.DecisionCommit) {
		return false
	}
	name, ago := e.quoteKey(p.Name), ""
	if now := e.Cluster.Now(); d != nil && d.Since >= 0 && now-d.Since >= int64(time.Second) {
		ago = ", " + time.Duration(now-d.Since).Round(time.Second).String() + " ago"
	}
	isOfOtherAccount := e.account != nil && e.account.Txn != txn
	if e.account == nil || isOfOtherAccount { // its own account says the same
		e.addf("%s was prepared as %s%s, and is still undecided. No timeout or restart ends it%s.",
			e.txnWithOwner(txn), name, ago, provisoOf(e.modelOf(txn)))
	}
	if locks, waiting := e.describeLocks(txn); locks != "" && e.client == "" && !isOfOtherAccount {
		e.addf("It holds %s, and %s.", locks, waiting)
	}
	plan := e.plan(repair.Need{Coordinator: p.Coordinator})
	if plan.IsImpossible() {
		e.adviseByPlan(e.modelOf(txn), advice{}, plan)
		return true
	}
	if len(plan) > 0 {
		e.addf("Its coordinator %s is down: run %s first.", p.Coordinator, plan.Line())
	}
	e.addf("COMMIT PREPARED %s or ROLLBACK PREPARED %s ends it, from any idle session.",
		name, name)
	return true
}
