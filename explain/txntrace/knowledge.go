package txntrace

import (
	"slices"

	"conclave/engine/protocol"
	"conclave/engine/view"
)

// This file says what a single node knows of the transaction, which may be less than the trace shows.

// coordinatorDecidesAlone reports whether the outcome follows from the coordinator's log.
func (t *Txn) coordinatorDecidesAlone() bool {
	descriptor := t.Protocol.Describe()
	return t.HasAskedForVotes() && !descriptor.UsesAnchor && !descriptor.CanTerminate
}

// IsCoordinatorUninformed reports whether the coordinator has crashed or given up while others could decide, and
// has the outcome neither from a reply nor from a record on its node (rules H6, Q8).
func (t *Txn) IsCoordinatorUninformed() bool {
	c := &t.Coordinator
	if c.FirstRequest == nil || !t.isAbandoned() || t.coordinatorDecidesAlone() {
		return false
	}
	if c.AbortReason != "" { // it has reported an abort
		return false
	}
	if t.hasFoundAbortAtRestart() {
		return false
	}
	var since uint64
	if c.Crash != nil {
		since = c.Crash.Event.Seq
	}
	informed := map[string]bool{} // the ranges whose outcome it has
	for _, m := range t.Messages {
		hasOutcome := m.Status() == view.StatusCommitted || m.Status() == view.StatusAborted
		if hasOutcome && m.To.Node == c.Node && m.Delivered.isBetween(since, Now) {
			informed[m.From.Range] = true
		}
	}
	for _, r := range t.RecordsOn(c.Node) {
		isApplied := r.IsDurable && !t.isUnapplied(r, c.Node)
		if r.IsOutcome() && !r.IsHeuristic && isApplied {
			informed[r.Range] = true
		}
	}
	if t.Protocol == protocol.None { // each part has its own outcome
		return len(informed) < len(t.Voters())
	}
	return len(informed) == 0 && !c.Abort.isBetween(since, Now)
}

// hasFoundAbortAtRestart reports whether the coordinator has restarted on the node of the only participant. No other
// node can have committed, so a log without the commit record shows the abort.
func (t *Txn) hasFoundAbortAtRestart() bool {
	c := &t.Coordinator
	hasRestarted := c.Crash != nil && c.Crash.End != nil
	isAlone := len(t.Voters()) == 1 && t.Voters()[0].Node == c.Node
	return hasRestarted && isAlone && t.Ending.State == Aborted
}

// Unaware returns the participants in doubt whose nodes do not have the outcome in their logs either. A Raft entry
// does not count, because only the leader of its range acts on it.
func (t *Txn) Unaware() []*Participant {
	return filter(t.Ending.Uninformed, func(p *Participant) bool {
		return !slices.ContainsFunc(t.RecordsOn(p.Node), func(r *Record) bool {
			isOutcome := (r.IsOutcome() || r.RecordType() == view.RecordAbort) && !r.IsHeuristic
			return isOutcome && !r.IsEntry() && r.Corruption == nil && !t.IsMissingOnDisk(r)
		})
	})
}

// UnappliedEntry returns the first Raft entry that a node has in its log and does not know to be committed, or nil.
func (t *Txn) UnappliedEntry(node string) *Record {
	return findFirst(t.Records, func(r *Record) bool { return r.RecordType() != view.RecordEnd && t.isUnapplied(r, node) })
}

// isUnapplied returns false without a cluster, because the trace lacks a follower's commit index.
func (t *Txn) isUnapplied(r *Record, node string) bool {
	replica := t.replicaStates[Actor{node, r.Range}]
	return r.LSNOn[node] != 0 && replica.Committed < r.Payload.Index && r.Payload.Index <= replica.Last
}

// IsLostOn reports whether a node has lost the transaction's locks, or has crashed since its latest request.
func (t *Txn) IsLostOn(node string) bool {
	request := t.Last(Now, func(e *Event) bool { return e.isArrival() && e.Node == node && e.Msg.ExpectsReply() })
	if request != nil && t.HasCrashedBetween(node, request.Seq, Now) {
		return true
	}
	return slices.ContainsFunc(t.ParticipantsOn(node), func(p *Participant) bool { return p.lockLoss != nil })
}

// HasForgotten reports whether a participant that is in doubt knew the outcome before a restart or a change of leader.
// Its node did if it sent or received the outcome, even as the coordinator.
func (t *Txn) HasForgotten(p *Participant) bool {
	if len(p.Learnings) > 0 {
		return p.Learned == nil
	}
	crash := findLast(t.Faults, func(f *Fault) bool { return f.Event.Node == p.Node && f.IsRestartInDoubt() })
	hasOutcome := func(e *Event) bool { return e.Node == p.Node && e.Msg.CarriesOutcome() }
	return crash != nil && t.Last(crash.Event.Seq, hasOutcome) != nil
}

// MayStillAbort reports whether a participant of three-phase commit can abort in spite of a decision to commit. It has
// missed PRECOMMIT and has not crashed, so it may become a backup coordinator that finds no sign of that decision (H4).
func (t *Txn) MayStillAbort() bool {
	return t.Protocol.Describe().CanTerminate && slices.ContainsFunc(t.Ending.Uninformed, func(p *Participant) bool {
		hasCrashed := t.HasCrashedBetween(p.Node, p.Prepared.Seq, Now)
		return p.Learned == nil && !t.IsPrecommitted(p.Range, Now) && !hasCrashed
	})
}

// HasRestartedPrecommit reports whether a PRECOMMITTED participant has restarted in doubt. A backup coordinator that
// has not crashed ignores its state (H5).
func (t *Txn) HasRestartedPrecommit() bool {
	isPrecommit := func(r *Record) bool { return r.RecordType() == view.RecordPrecommitted }
	return slices.ContainsFunc(t.Faults, func(f *Fault) bool {
		return f.IsRestartInDoubt() && slices.ContainsFunc(f.Restart.Read, isPrecommit)
	})
}

// IgnoredPrecommits returns the ranges that told a backup coordinator that they were PRECOMMITTED, before it aborted.
func (t *Txn) IgnoredPrecommits(abort *Record) (ranges []string) {
	for _, m := range t.Messages {
		isPrecommitted := m.Is(view.MsgStateReply) && m.Status() == view.StatusPrecommitted
		if isPrecommitted && m.To.Range == abort.Range && m.Delivered.isBetween(abort.Backup.Seq, abort.Seq) {
			ranges = append(ranges, m.From.Range)
		}
	}
	return ranges
}

// UnaskedPeers returns the participants on other nodes that were up and knew the outcome when a node was blocked, but
// that it did not ask because of SET ask-peers off.
func (t *Txn) UnaskedPeers(blocked *Event) []*Participant {
	if !blocked.Settings.NoPeerInquiry {
		return nil
	}
	return filter(t.Voters(), func(p *Participant) bool {
		var knewBy *Event
		for _, e := range p.Learnings {
			if e.Seq < blocked.Seq {
				knewBy = e
			}
		}
		if p.HasRejected() && p.Vote.Seq < blocked.Seq {
			knewBy = p.Vote
		}
		isPeer := p.Node != blocked.Node && p.Heuristic == nil
		return isPeer && knewBy != nil && !t.HasCrashedBetween(p.Node, knewBy.Seq, blocked.Seq)
	})
}
