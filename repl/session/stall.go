package session

import (
	"conclave/engine/protocol/repair"
	"conclave/repl/result"
)

// The cluster stops waiting for a range that holds elections for ever; see engine.Cluster.Settle.

// HasScheduledStatement reports whether an AFTER is not yet due. One that waits for its session does
// not count, because time alone does not start it.
func (h *host) HasScheduledStatement() bool { return h.timers.HasFuture() }

// LongestTimeout returns the keepalive, while a crashed client has a transaction.
func (h *host) LongestTimeout() int64 {
	if len(h.leases) == 0 {
		return 0
	}
	return int64(h.settings.Keepalive)
}

// minStallEvents is a number of events in which no wait gives up. Shorter statements need not ask.
const minStallEvents = 256

// noteStall tells the user if a statement has stopped waiting, and why.
func (s *Sessions) noteStall(call *callState) {
	if s.cluster == nil || call.after.Events < call.before.Events+minStallEvents {
		return
	}
	plan, hasStalled := s.cluster.Tooling().StallSince(call.before.Events)
	if !hasStalled {
		return
	}
	// After one stall, later statements do not wait long enough to prove another. If no fault is left,
	// the pending events are only the messages of the elections that have now ended.
	isProven := call.after.Events-call.before.Events >= s.cluster.Tooling().StallEvents()
	if !isProven && len(plan) == 0 {
		return
	}
	note := "stopped waiting for a cluster that makes no progress"
	isDiagnosed := call.Result.Error != nil && result.DiagnosisOf(call.Result.Error).Plan.Has(repair.EndlessElections)
	if len(plan) > 0 && !isDiagnosed {
		note += ". " + plan.Faults(repair.None) + " " + describeRepairs(plan) + " ends the elections"
	}
	call.Note(note)
}

// describeRepairs returns the repairs of a plan, and their alternative if there is one.
func describeRepairs(plan repair.Plan) string {
	if alternative := plan.LongerElection(); alternative != "" {
		return plan.Line() + ", or " + alternative + ","
	}
	return plan.Line()
}
