package fuzz

import (
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/phrase"
)

const (
	covLateVictim = "a VICTIM message arrived after the wait had ended"
	falseVictim   = "victim" // a violation kind
)

// In this scenario clients lock two keys in random order and deadlock. The VICTIM message is
// delayed; meanwhile the other client rolls back and the victim proceeds. The victim may be aborted
// only if it is still waiting (rule L3 in docs/internals/protocol.md).
var deadlockScenario = &scenario{
	name:   "deadlocks",
	events: []string{covLateVictim},
	plan: func(p *plan, r *rand.Rand) {
		p.makeSmall(3)
		// The client is picked anew for each statement, so that transactions interleave.
		p.numClients, p.sameClientRate, p.faultRate, p.length =
			2+r.IntN(2), 0, p.faultRate/3, p.length+100
		p.reorderRate = 50 + r.IntN(45)
	},
	begin: func(c *client) string {
		for _, i := range c.Perm(len(c.letters)) {
			c.remaining = append(c.remaining,
				func() string { return "PUT " + c.letters[i] + "1 " + c.freshValue() })
		}
		return "BEGIN READ COMMITTED PESSIMISTIC ON " + c.anyNode()
	},
	next: (*generator).delayVictimMessage,
	checkers: checkers{func() checker {
		v := &victimChecker{waiting: map[uint64]bool{}}
		return checker{onTrace: v.onTrace}
	}},
}

// victimChecker checks that a VICTIM message has no effect on a transaction that is not waiting.
type victimChecker struct {
	// transactions that received WAITING and have not replied to their client since
	waiting map[uint64]bool
	// the non-waiting transaction that received VICTIM in the current event, or 0
	late uint64
}

func (v *victimChecker) onTrace(sim *simulation, e *engine.TraceView) {
	aborts := e.EventKind() == engine.TraceDeadlock ||
		e.EventKind() == engine.TraceSend && (e.MessageType() == view.MsgAbort || e.MessageType() == view.MsgRelease)
	if v.late != 0 && e.Txn == v.late && aborts {
		sim.fail(falseVictim, "%s is aborted as a deadlock victim, but is not waiting (L3)",
			phrase.Txn(e.Txn))
	}
	switch e.EventKind() {
	case engine.TraceDeliver, engine.TraceSubmit, engine.TraceTimeout, engine.TraceRefused:
		v.late = 0
	}
	switch {
	case e.EventKind() == engine.TraceReply:
		delete(v.waiting, e.Txn)
	case e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgWaiting:
		v.waiting[e.Txn] = true
	case e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgVictim && !v.waiting[e.Txn]:
		sim.covered[covLateVictim]++
		v.late = e.Txn
	}
}

// delayVictimMessage returns a statement that lets other events overtake a VICTIM message in
// flight.
func (gen *generator) delayVictimMessage() string {
	all := gen.Cluster().Messages()
	isVictim := func(m engine.MessageView) bool { return m.Kind == view.MsgVictim }
	i := slices.IndexFunc(all, isVictim)
	if i < 0 || !gen.manual || gen.chance(20) {
		return ""
	}
	late := all[i]
	others := slices.DeleteFunc(all, func(m engine.MessageView) bool {
		// a probe would let the victim detect the cycle itself
		return isVictim(m) || m.Kind == view.MsgDeadlockProbe
	})
	var victim *client
	for _, c := range gen.txnClients {
		if gen.sessions.TxnOf(c.name) == late.Txn {
			victim = c
		} else if gen.ledger.waiting[c.name] && gen.chance(700) {
			return c.name + ": ROLLBACK"
		}
	}
	switch {
	case victim == nil:
		return ""
	case !gen.ledger.waiting[victim.name] && gen.chance(600):
		return "DELIVER " + late.Message
	case !gen.ledger.waiting[victim.name]:
		return victim.name + ": " + victim.next()
	case len(others) > 0:
		return "DELIVER " + others[gen.IntN(len(others))].Message
	}
	return "STEP " + gen.anyNode()
}
