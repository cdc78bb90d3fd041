package explore

import (
	"slices"

	"conclave/engine"
	"conclave/util/text/phrase"
)

// Most states of a search differ only in the order of messages. Delay-bounded scheduling (Emmi, Qadeer and
// Rakamarić 2011) leaves most of those orders out. Messages and syncs complete oldest first, and whatever
// overtakes the oldest spends one delay of a budget: another message or sync, a statement, a timer or a recovery.
// While none is pending, statements and timers run in every order. Nodes crash at every point.
//
// Such a search proves nothing, but every run that it finds is real. It uses no partial-order reduction. That
// reduction takes one order in place of others, and the budget may not allow the rest of that order.

// schedule says which orders of messages and syncs a search tries. The zero value means all.
type schedule struct {
	isBounded bool
	maxDelays int
	// isSequential keeps only the runs of a script under AUTO ON: during a statement, a node crashes only at a
	// crash point, and a message is lost only in its turn. It needs isBounded, with no delay.
	isSequential bool
}

// String describes the budget of a bounded schedule.
func (s schedule) String() string {
	if s.maxDelays == 0 {
		return "no delay"
	}
	return "up to " + phrase.Count(s.maxDelays, "delay")
}

// applySchedule removes the enabled transitions that the schedule forbids, and marks those that spend a delay.
func (run *runner) applySchedule(regular, faults []transition) (_, _ []transition) {
	if !run.schedule.isBounded {
		return regular, faults
	}
	event, isPending := run.cluster.Explorer().Oldest()
	if !isPending {
		return regular, faults
	}
	oldest := pack(event, run.program.names)
	if run.schedule.isSequential {
		isOtherFault := func(tr transition) bool { return tr.kind != engine.TransitionDrop || tr.message != oldest.message }
		return append(regular[:0], oldest), slices.DeleteFunc(faults, isOtherFault)
	}
	return run.chargeDelays(regular, oldest), run.chargeDelays(faults, oldest)
}

// chargeDelays marks the transitions that overtake the oldest event, or removes them if the budget is spent. A
// crash overtakes nothing, and neither does the loss or duplication of the oldest message.
func (run *runner) chargeDelays(list []transition, oldest transition) []transition {
	for i, tr := range list {
		isOldest := tr == oldest || (tr.message != 0 && tr.message == oldest.message)
		list[i].spendsDelay = !isOldest && !tr.crashes()
	}
	if run.numDelays < run.schedule.maxDelays {
		return list
	}
	return slices.DeleteFunc(list, func(tr transition) bool { return tr.spendsDelay })
}

// findForced returns the oldest event if the budgets allow no other transition. The search then need not store
// the state, and checks the history at the end of such a sequence, as it does after independent transitions.
func (run *runner) findForced() (tr transition, found bool) {
	mayCrash := run.mayAnyNodeCrash() || run.crashTarget != 0
	if mayCrash || run.isLossy() || run.numDelays < run.schedule.maxDelays {
		return tr, false
	}
	event, found := run.cluster.Explorer().Oldest()
	return pack(event, run.program.names), found
}
