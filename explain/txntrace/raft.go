package txntrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// recordMembers is the type of a Raft configuration change.
const recordMembers = "MEMBERS"

// readRaftEvent reads an event of a participant's Raft group that belongs to no transaction.
func (t *Txn) readRaftEvent(p *Participant, v *engine.TraceView) {
	isNewTerm := p.noOp == nil || p.noOp.Payload.Term < v.Payload.Term
	switch {
	case v.EventKind() == engine.TraceLost && p.Pending != nil: // it matters while the transaction waits for the range
		m := newMessage(&Event{TraceView: v})
		m.fail(v, t.causeOfLoss(m, v))
		t.Messages = append(t.Messages, m)
	case v.EventKind() == engine.TraceStepsDown:
		if p.server == v.Node {
			p.server = ""
		}
		if p.Pending != nil && p.Node == v.Node && p.stepDown == nil {
			p.stepDown = &Event{TraceView: v}
		}
	case v.EventKind() == engine.TraceOmission && v.Settings.Without == safety.ElectionRestriction:
		p.voteForOlderLog[v.Payload.Node] = &Event{TraceView: v}
	case v.EventKind() == engine.TraceOmission && !beginsTerm(v):
		p.raftOmission = &Event{TraceView: v}
	case v.EventKind() == engine.TraceElected:
		p.elected = v
	case beginsTerm(v) && isNewTerm:
		p.noOp = v
		p.oldLeader = p.Node
		p.wasElectedInMove = p.moveTarget == v.Node && p.Node != v.Node
	case v.EventKind() == engine.TraceAppend && v.RecordType() == recordMembers:
		p.moveTarget = v.Payload.Node
	case v.EventKind() == engine.TraceLeaderReady && p.oldLeader != "":
		t.readNewLeader(p, v)
	}
}

// beginsTerm reports whether an event appends the no-op of a new leader, or takes its place without the rule
// own-term-commit. Its payload has the index and the term.
func beginsTerm(v *engine.TraceView) bool {
	isOmitted := v.EventKind() == engine.TraceOmission && v.Settings.Without == safety.OwnTermCommit
	return isOmitted || v.RecordType() == view.RecordNoOp
}

// commitEntry notes that a leader has found an entry on a majority.
func (t *Txn) commitEntry(v *engine.TraceView) {
	entry := findLast(t.Records, func(r *Record) bool { // a later entry replaces an earlier one with its index
		return r.Range == v.Payload.Group && r.Payload.Index == v.Payload.Index && !r.IsLost
	})
	if entry != nil {
		entry.becomeDurable(v)
	}
}

// settleEntries notes the fate of a range's pending entries once a new leader serves it. The leader has
// committed those that precede its no-op in its log, and no other can be committed (Raft §5.4.2).
func (t *Txn) settleEntries(p *Participant, v *engine.TraceView) {
	for _, r := range t.Records {
		switch {
		case !r.IsPending() || r.Range != p.Range || !r.IsEntry():
		case r.LSNOn[v.Node] != 0 && r.Payload.Index < p.noOp.Payload.Index:
			r.becomeDurable(v)
		default:
			t.lose(r, v)
		}
	}
}

// IsOverwritten reports whether the leader that appended a lost entry has replaced it by those of a later term
// (Raft §5.3).
func (t *Txn) IsOverwritten(r *Record) bool {
	isUncommitted := r.IsEntry() && r.IsLost && r.LeaderWithout == ""
	return isUncommitted && slices.ContainsFunc(t.Trace, func(v engine.TraceView) bool {
		isInSameLog := v.EventKind() == engine.TraceAppend && v.Node == r.Node && v.Range == r.Range
		isOfLaterTerm := v.Payload.Index != 0 && v.Payload.Term > r.Payload.Term
		return isInSameLog && isOfLaterTerm && r.LSNOn[r.Node] != 0
	})
}

// readNewLeader reads the event that a range has a new leader, which is ready to serve.
func (t *Txn) readNewLeader(p *Participant, v *engine.TraceView) {
	old := p.oldLeader
	if p.Learned != nil && p.Learned.Record == nil && p.Learned.Node != v.Node {
		p.Learned = nil // an abort without an entry was only in the old leader's memory
	}
	isMidProtocol := (p.Pending != nil && !t.hasOutlivedCoordinator(p)) || p.IsInDoubt()
	hadLocks := t.node(old).locks > 0 || p.lockLoss != nil
	isLoggingOutcome := p.Learned != nil && p.Learned.Record != nil && p.Learned.Record.IsPending()
	hasLostEntry := t.loseOverwritten(p, p.noOp, v)
	isUnfinished := isMidProtocol || hadLocks || isLoggingOutcome || hasLostEntry
	t.settleEntries(p, v)
	p.server = v.Node
	t.updateDoubt(p, v.Seq)
	if !isUnfinished && !slices.ContainsFunc(t.Participants, (*Participant).IsInDoubt) {
		p.Node = v.Node
		return
	}
	e := &Event{TraceView: v, Type: EventNewLeader, Fault: t.causeOfElection(old, p.noOp), Elected: p.elected}
	// A fault that has ended has not kept the old leader from transferring its leadership.
	if p.wasElectedInMove && (e.Fault == nil || e.Fault.End != nil) {
		e.IsMove = true
		e.Fault = nil
	}
	e.order = p.noOp.Seq // it resends the range's messages before it announces that it leads
	t.newLeaders = append(t.newLeaders, e)
	if len(t.ParticipantsOn(old)) == 1 {
		t.loseLocks(old, e)
	} else if t.node(old).locks > 0 && p.Prepared == nil {
		p.lockLoss = e
	}
	t.locate(Actor{v.Node, p.Range})
}

// causeOfElection returns the fault that ended the term of a leader, or nil. noOp is its successor's first entry.
func (t *Txn) causeOfElection(old string, noOp *engine.TraceView) *Fault {
	return findLast(t.Faults, func(f *Fault) bool {
		isRelevant := (f.End == nil || !f.PrecedesTxn) && f.Event.Seq < noOp.Seq
		isOwnCrash := f.Kind == FaultCrash && f.Event.Node == old && isRelevant
		return isOwnCrash || (f.End == nil && f.separates(old, noOp.Node))
	})
}

// IsLeaderless reports whether a request has found its range without a leader, up to a sequence number: a replica
// has rejected the last transmission that has ended, and none has won an election since.
func (t *Txn) IsLeaderless(request *Message, until uint64) bool {
	for request != nil && !request.Delivered.isBetween(0, until) && !request.Failure.isBetween(0, until) {
		request = request.Previous
	}
	if request == nil || request.NotLeader == nil {
		return false
	}
	return !slices.ContainsFunc(t.Trace, func(v engine.TraceView) bool {
		isElection := v.EventKind() == engine.TraceElected && v.Payload.Group == request.To.Range
		return isElection && request.NotLeader.Seq < v.Seq && v.Seq < until
	})
}

// ElectionDelays returns the DELAYs that keep the ranges in doubt from replacing a crashed leader, and those that did
// so until the latest timeout.
func (t *Txn) ElectionDelays() (delays []*Event) {
	for _, p := range t.Ending.Uninformed {
		if t.IsDown(p.Node) {
			delays = append(delays, t.whyNoSuccessor(p.Range, Now, t.linkFaults)...)
		}
	}
	if timeout := t.LastOfKind(Now, engine.TraceTimeout); timeout != nil {
		delays = append(delays, t.CausesOf(timeout)...)
	}
	return filter(delays, func(e *Event) bool { return e.Type == EventFault && e.IsDelay() })
}

// whyNoSuccessor returns what has prolonged the election of a range whose leader has crashed or stepped down, up to a
// sequence number: the DELAYs between its running replicas, and the first message that each DROP between them has lost.
// links has the faults that were then in effect. It returns nil if the range has no quorum, or has elected a successor.
func (t *Txn) whyNoSuccessor(rng string, until uint64, links map[linkFault]*Fault) (causes []*Event) {
	crashes := filter(t.Faults, func(f *Fault) bool { return f.Kind == FaultCrash && f.isActiveAt(until) })
	var since uint64 // the end of the leader's term
	if crash := findLast(crashes, func(f *Fault) bool { return slices.Contains(t.node(f.Event.Node).ranges, rng) }); crash != nil {
		since = crash.Event.Seq
	} else if p := t.ByRange[rng]; p != nil && p.stepDown.isBetween(0, until) {
		since = p.stepDown.Seq
	} else {
		return nil
	}
	isSuccessor := func(e *Event) bool { return e.Payload.Group == rng && e.isBetween(since, until) }
	if slices.ContainsFunc(t.newLeaders, isSuccessor) || t.quorumFaults(rng, "", until) != nil {
		return nil
	}
	running := filter(t.replicas[rng], func(node string) bool {
		return !slices.ContainsFunc(crashes, func(f *Fault) bool { return f.Event.Node == node })
	})
	for _, from := range running {
		for _, to := range running {
			if f := links[linkFault{FaultDelay, from, to}]; f != nil {
				causes = append(causes, f.Event)
			}
		}
	}
	for _, m := range t.Messages {
		isOfElection := m.IsRaft && m.To.Range == rng && slices.Contains(running, m.To.Node)
		if isOfElection && m.Failure.isBetween(since, until) && m.Failure.Fault.Kind == FaultDrop {
			causes = addFailure(causes, m.Failure)
		}
	}
	return causes
}

// quorumFaults returns the faults that keep a node from a quorum of a replicated range just before a sequence
// number, or nil if it can reach one. If node is "", any quorum counts.
func (t *Txn) quorumFaults(rng, node string, seq uint64) (faults []*Fault) {
	replicas := t.replicas[rng]
	if len(replicas) < 2 {
		return nil
	}
	live := slices.Clone(replicas)
	partition := findLast(t.Faults, func(f *Fault) bool { return f.Kind == FaultPartition && f.isActiveAt(seq) })
	for _, f := range t.Faults {
		if f.Kind == FaultCrash && f.isActiveAt(seq) && slices.Contains(live, f.Event.Node) {
			live = slices.DeleteFunc(live, func(node string) bool { return node == f.Event.Node })
			faults = append(faults, f)
		}
	}
	origins := live
	if node != "" {
		origins = []string{node}
	}
	largest := 0
	for _, a := range origins {
		reached := filter(live, func(b string) bool { return !partition.separates(a, b) })
		largest = max(largest, len(reached))
	}
	switch {
	case 2*largest > len(replicas):
		return nil
	case node != "":
		return []*Fault{partition}
	case largest < len(live):
		return append(faults, partition)
	}
	return faults
}

// AsIsolation returns an EventNoQuorum of crashes and a partition as one of that partition alone, if that would have
// kept the coordinator from a quorum without the crashes. It returns any other event unchanged.
func (t *Txn) AsIsolation(e *Event) *Event {
	partition := e.QuorumFaults[len(e.QuorumFaults)-1]
	replicas := t.replicas[e.Range]
	reached := filter(replicas, func(node string) bool { return !partition.separates(t.Coordinator.Node, node) })
	if len(e.QuorumFaults) == 1 || 2*len(reached) > len(replicas) || t.Coordinator.Crash != nil {
		return e
	}
	v := *e.TraceView
	v.Node = t.Coordinator.Node
	return &Event{TraceView: &v, Type: EventNoQuorum, QuorumFaults: []*Fault{partition}}
}

// Absences returns the crashes and the partition that lasted at the commit point and have kept the entry of a
// voter from one of its replicas. It also returns the ranges of those voters.
func (t *Txn) Absences() (faults []*Fault, ranges []string) {
	commit := t.CommitPoint()
	if commit == nil || !commit.IsEntry() {
		return nil, nil
	}
	for _, f := range t.Faults {
		for _, p := range t.Voters() {
			entry := commit
			if p.Range != commit.Range && p.Prepared != nil {
				entry = p.Prepared
			}
			isAbsent := func(node string) bool {
				firstCause := findFirst(t.Faults, func(cause *Fault) bool {
					cutsOff := (cause.Kind == FaultCrash && cause.Event.Node == node) || cause.separates(p.Node, node)
					return cutsOff && cause.isActiveAt(commit.DurableAt.Seq)
				})
				return f == firstCause && !slices.ContainsFunc(t.appends, func(a *logAppend) bool {
					return a.record == entry && a.Node == node && (f.End == nil || a.Seq < f.End.Seq)
				})
			}
			if slices.ContainsFunc(t.replicas[p.Range], isAbsent) {
				faults = append(faults, f)
				ranges = append(ranges, p.Range)
			}
		}
	}
	return slices.Compact(faults), ranges
}

func (t *Txn) addReplicas(rng string, nodes ...string) {
	for _, node := range nodes {
		if !slices.Contains(t.replicas[rng], node) {
			t.replicas[rng] = append(t.replicas[rng], node)
		}
	}
}
