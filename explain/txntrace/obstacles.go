package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// This file finds the causes of events that did not happen: why a reply or a decision did not arrive.

// Obstacles returns the events that kept the messages of a range from getting through, among those that
// were sent between two sequence numbers. Each fault appears once. concerns selects among the messages
// other than Raft's. The failures of Raft's messages are returned only if there is no other obstacle.
func (t *Txn) Obstacles(rng string, since, until uint64, concerns func(*Message) bool) []*Event {
	var found, ofRaft []*Event
	for _, m := range t.Messages {
		isInPeriod := m.Sent.Seq >= since && m.Sent.Seq < until
		if !isInPeriod || (m.To.Range != rng && m.From.Range != rng) {
			continue
		}
		failure := m.failureBefore(until)
		switch {
		case failure == nil:
		case m.IsRaft && failure.Fault.Kind != FaultCrash: // a crash matters only if it ends the quorum
			ofRaft = addFailure(ofRaft, failure)
		case !m.IsRaft && concerns(m):
			found = addFailure(found, failure)
		}
	}
	for _, f := range t.Faults {
		isOfRange := f.Kind == FaultCrash && slices.Contains(t.node(f.Event.Node).ranges, rng)
		if isOfRange && f.HasEffect && f.Event.isBetween(since, until) {
			found = addFailure(found, f.Event)
		}
	}
	if noQuorum := t.noQuorum(rng, until); noQuorum != nil {
		return append([]*Event{noQuorum}, found...)
	}
	if len(found) > 0 || len(ofRaft) == 0 {
		return found
	}
	// A follower that is down has left the quorum to the replicas whose messages have failed.
	for _, f := range t.Faults {
		if f.Kind == FaultCrash && f.isActiveAt(until) && slices.Contains(t.replicas[rng], f.Event.Node) {
			ofRaft = append(ofRaft, f.Event)
		}
	}
	return ofRaft
}

// addFailure appends the consequences of faults, except where the list has one of that fault.
func addFailure(list []*Event, events ...*Event) []*Event {
	for _, e := range events {
		if !slices.ContainsFunc(list, func(other *Event) bool { return other.Fault == e.Fault }) {
			list = append(list, e)
		}
	}
	return list
}

// failureBefore returns the event that the message had failed by a sequence number, or nil. A message
// on a delayed link counts as failed, whether it arrived by then or not.
func (m *Message) failureBefore(until uint64) *Event {
	switch {
	case m.Failure != nil && m.Failure.Seq < until:
		return m.Failure
	case m.delay == nil:
		return nil
	case m.late == nil:
		m.late = &Event{TraceView: m.Sent.TraceView, Type: EventFailure, Msg: m, Fault: m.delay}
	}
	return m.late
}

// noQuorum returns the event that a range had no quorum just before a sequence number, or none that the running
// coordinator could reach. It returns nil if it had one.
func (t *Txn) noQuorum(rng string, seq uint64) *Event {
	var isolated string
	faults := t.quorumFaults(rng, "", seq)
	if t.coordinatorCrashBefore(seq) == nil {
		if faults == nil {
			isolated = t.Coordinator.Node
			faults = t.quorumFaults(rng, isolated, seq)
		} else if cutOff := t.isolationAfterCommit(rng, faults); cutOff != nil {
			isolated = t.Coordinator.Node
			faults = cutOff
		}
	}
	if faults == nil {
		return nil
	}
	// Its place in the trace is that of the range's last request or of the last fault, whichever is later.
	e := &Event{Type: EventNoQuorum, QuorumFaults: faults}
	after := slices.MaxFunc(faults, func(a, b *Fault) int { return cmp.Compare(a.Event.Seq, b.Event.Seq) }).Event
	if request := t.Last(seq, func(e *Event) bool { return e.Type == EventSend && e.Msg.To.Range == rng }); request != nil {
		if first := request.Msg.First(); first.Sent.Seq > after.Seq {
			after = first.Sent
		}
	}
	isOwnEntry := func(r *Record) bool { return r.Range == rng && r.IsEntry() && r.isBetween(after.Seq, seq) }
	if entry := findFirst(t.Records, isOwnEntry); entry != nil && !entry.IsDurable { // a leader appends before it replicates
		after = entry.Event
	}
	e.TraceView = &engine.TraceView{Node: isolated, Range: rng, Seq: after.Seq, Time: after.Time}
	p := t.participant(rng)
	if p.noQuorum == nil || !slices.Equal(p.noQuorum.QuorumFaults, faults) {
		p.noQuorum = e
	} else if e.Seq < p.noQuorum.Seq { // one event stands for the whole outage, at its first effect
		*p.noQuorum = *e
	}
	return p.noQuorum
}

// isolationAfterCommit returns the partition of an outage, if it had cut the coordinator off from a one-phase commit
// before any replica crashed. Those crashes have then changed nothing. It returns nil otherwise.
func (t *Txn) isolationAfterCommit(rng string, outage []*Fault) []*Fault {
	crash := findFirst(outage, func(f *Fault) bool { return f.Kind == FaultCrash })
	commit := t.CommitPoint()
	isOnePhase := commit != nil && commit.Payload.IsOnePhase
	if crash == nil || !isOnePhase || commit.DurableAt.Seq > crash.Event.Seq {
		return nil
	}
	if earlier := t.quorumFaults(rng, t.Coordinator.Node, crash.Event.Seq); len(earlier) == 1 && slices.Contains(outage, earlier[0]) {
		return earlier
	}
	return nil
}

// whyUnanswered returns the obstacles to the coordinator's request, up to a sequence number.
func (t *Txn) whyUnanswered(request *Message, until uint64) []*Event {
	isRequestOrReply := func(m *Message) bool {
		return m.Kind == request.Kind || m.Request.Is(request.Kind) || m.Is(view.MsgWrongRange)
	}
	found := t.Obstacles(request.To.Range, request.First().Sent.Seq, until, isRequestOrReply)
	// Once the only transmission is lost or answered, a crash changes nothing.
	if request.Previous == nil && t.lastSent[request.route()] == request && len(found) > 1 {
		end := request.Failure
		if request.Reply != nil {
			end = request.Reply.Sent
		}
		found = filter(found, func(e *Event) bool { return e.Type != EventFault || !end.isBetween(0, e.Seq) })
	}
	sufficient := filter(found, func(e *Event) bool { return t.sufficesAlone(e, request, until) })
	if len(sufficient) > 0 {
		// With replicas, a fault may have moved the leader to the link that another fault has hit.
		isReplicated := len(t.replicas[request.To.Range]) > 1
		return filter(found, func(e *Event) bool { return slices.Contains(sufficient, e) || (isReplicated && !e.IsDelay()) })
	}
	if len(found) == 0 { // the request may have waited for a lock, and the notice of that was lost
		isNotice := func(m *Message) bool { return m.Is(view.MsgWaiting) }
		found = t.Obstacles(request.To.Range, request.First().Sent.Seq, until, isNotice)
	}
	if len(found) == 0 { // the request may have lacked a route
		return t.whyUnrouted(request.First().Sent.Seq, until)
	}
	return found
}

// sufficesAlone reports whether an obstacle would have kept the reply to a request away until a sequence number
// without the other obstacles. A delay of 30ms does not explain a timeout of 1s, for example, and neither does a DROP
// that has lost only the first of ten transmissions.
func (t *Txn) sufficesAlone(obstacle *Event, request *Message, until uint64) bool {
	f := obstacle.Fault
	first := request.First()
	transmissions := filter(t.Messages, func(m *Message) bool {
		return m.route() == first.route() && m.Sent.Seq >= first.Sent.Seq && m.Sent.Seq < until
	})
	switch {
	case obstacle.Type == EventNoQuorum:
		return true
	case f.Kind == FaultDelay:
		now := findLast(t.Events, func(e *Event) bool { return e.Seq <= until }).Time
		return first.Sent.Time+int64(f.Event.Payload.Link.Delay) >= now
	case f.Kind == FaultDrop:
		// The latest transmission may still be in flight.
		recent := first
		if n := len(transmissions); n > 1 {
			recent = transmissions[n-2]
		}
		return slices.ContainsFunc(t.Messages, func(m *Message) bool {
			return m.Failure.isBetween(recent.Sent.Seq, until) && m.Failure.Fault == f
		})
	}
	// A crash or a partition stops no reply that was sent before it.
	hasReplied := slices.ContainsFunc(transmissions, func(m *Message) bool {
		return m.Reply != nil && m.Reply.Sent.Seq < f.Event.Seq
	})
	return f.isActiveAt(until) && !hasReplied
}

// IsDelay reports whether the event is a DELAY, or its effect on a message.
func (e *Event) IsDelay() bool { return e.Fault != nil && e.Fault.Kind == FaultDelay }

// whyUnrouted returns the obstacles to the coordinator's lookups in the directory, between two sequence numbers.
func (t *Txn) whyUnrouted(since, until uint64) []*Event {
	return t.Obstacles("", since, until, func(m *Message) bool { return m.Is(view.MsgLookup, view.MsgRoute) })
}

// Unanswered returns the coordinator's latest request to each range and to the oracle, unless a reply to one of
// its transmissions had arrived by a sequence number. The requests are in the order in which they were sent.
func (t *Txn) Unanswered(until uint64) []*Message {
	latest := map[string]*Message{}   // by range
	isAnswered := map[*Message]bool{} // by first transmission
	statement := t.LastOfKind(until, engine.TraceSubmit)
	for _, m := range t.Messages {
		switch {
		case m.IsOfStatement() && statement.isBetween(m.Sent.Seq, until): // its statement has ended
		case m.IsFromCoordinator() && m.ExpectsReply() && m.Sent.Seq < until:
			latest[m.To.Range] = m
		case m.Request != nil && m.Delivered.isBetween(0, until):
			isAnswered[m.Request.First()] = true
		}
	}
	return filter(t.Messages, func(m *Message) bool { return m == latest[m.To.Range] && !isAnswered[m.First()] })
}

// UnansweredRequest returns the coordinator's request that a timeout ended, or nil.
func (t *Txn) UnansweredRequest(timeout *Event) *Message {
	requests := t.Unanswered(timeout.Seq)
	request := findLast(requests, func(m *Message) bool { return m.To.Node == timeout.Payload.Node })
	if request == nil && len(requests) > 0 { // the range has a new leader, which has not been asked yet
		return requests[len(requests)-1]
	}
	return request
}

// WhyUninformed returns the events that kept a prepared participant from learning the outcome, up to a
// sequence number.
func (t *Txn) WhyUninformed(p *Participant, until uint64) (found []*Event) {
	if p.Prepared == nil {
		return nil
	}
	hasSentOutcome := func(m *Message) bool {
		isToParticipant := m.IsFromCoordinator() && m.To.Range == p.Range
		return m.CarriesOutcome() && isToParticipant && m.Sent.Seq < until
	}
	isOutcomeSent := slices.ContainsFunc(t.Messages, hasSentOutcome)
	if isOutcomeSent {
		found = t.Obstacles(p.Range, p.Prepared.Seq, until, (*Message).CarriesOutcome)
	}
	if crash := t.coordinatorCrashBefore(until); crash != nil {
		found = addFailure(found, crash.Event)
	}
	if abort := t.Coordinator.Abort; abort != nil && !isOutcomeSent && len(found) == 0 { // a crash amid the ABORTs
		isCrash := func(f *Fault) bool {
			return f.Kind == FaultCrash && f.Event.Node == t.Coordinator.Node && f.Event.isBetween(abort.Seq, until)
		}
		if crash := findFirst(t.Faults, isCrash); crash != nil {
			found = []*Event{crash.Event}
		}
	}
	if !isOutcomeSent && len(found) == 0 {
		found = t.WhyUndecided(until)
		// A participant that has missed PRECOMMIT goes on alone, whichever other replies the coordinator lacks.
		if m := t.lastSent[route{view.MsgPrecommit, "", p.Range}]; m != nil && m.First().Failure.isBetween(0, until) {
			found = []*Event{m.First().Failure}
		}
	}
	// Its own inquiries may have failed too. The crashes of its peers follow below.
	for _, e := range t.Obstacles(p.Range, p.Prepared.Seq, until, (*Message).isInquiryOrAnswer) {
		isOfPeer := e.Type != EventNoQuorum && e.Fault.Kind == FaultCrash && e.Fault.Event.Node != p.Node
		isOfRaft := e.Type == EventFailure && e.Msg.IsRaft
		if !isOfPeer && (!isOfRaft || len(found) == 0) {
			found = addFailure(found, e)
		}
	}
	found = addFailure(found, t.peerCrashes(until)...)
	if t.Anchor != nil {
		noQuorum := t.noQuorum(t.Anchor.Range, until)
		if noQuorum != nil && noQuorum.Node == "" && !slices.Contains(found, noQuorum) {
			found = append(found, noQuorum)
		}
	}
	return found
}

// peerCrashes returns, if the coordinator has abandoned the transaction, the crashes before a sequence
// number of the participants that are still down, and could otherwise tell their peers the outcome.
func (t *Txn) peerCrashes(until uint64) (crashes []*Event) {
	// Under Percolator, a participant asks only once another transaction needs its key.
	isNeverAsked := t.Protocol.Describe().ResolvesLazily && !slices.ContainsFunc(t.Messages, (*Message).IsInquiry)
	if !t.isAbandoned() || (isNeverAsked && t.coordinatorCrashBefore(until) != nil) {
		return nil
	}
	for _, peer := range t.Voters() {
		crash := t.node(peer.Node).crash
		isDown := crash != nil && crash.Event.Seq < until
		isAsked := t.asksPeers() || peer == t.Anchor
		couldAnswer := isAsked && !peer.IsInDoubt()
		if isDown && couldAnswer && len(t.replicas[peer.Range]) < 2 { // no other replica answers for it
			crashes = append(crashes, crash.Event)
		}
	}
	return crashes
}

// asksPeers reports whether a participant in doubt turns to all other participants.
func (t *Txn) asksPeers() bool {
	descriptor := t.Protocol.Describe()
	return descriptor.CanTerminate || (!descriptor.UsesAnchor && !t.Settings.NoPeerInquiry)
}

// WhyUndecided returns the obstacles to the coordinator's requests that have no reply by a sequence
// number.
func (t *Txn) WhyUndecided(until uint64) (found []*Event) {
	requests := t.Unanswered(until)
	rank := func(m *Message) int { return slices.Index(t.Participants, t.ByRange[m.To.Range]) }
	slices.SortFunc(requests, func(a, b *Message) int { return rank(a) - rank(b) })
	for _, m := range requests {
		if m.Is(view.MsgWithdraw) { // the request that it withdraws has failed first
			found = addFailure(found, t.whyUnanswered(t.ByRange[m.To.Range].Request, until)...)
		}
		found = addFailure(found, slices.DeleteFunc(t.whyUnanswered(m, until), t.isOfFutileInquiry)...)
	}
	return found
}

// FailedRequests returns the events before a sequence number that have made a commit request fail for good: its
// rejection, its loss, the loss of its vote, or the crash of its participant. A late request, or one to replicas,
// may still succeed, so it counts only up to Now.
func (t *Txn) FailedRequests(until uint64) (found []*Event) {
	for _, p := range t.Voters() {
		isReplicated := len(t.replicas[p.Range]) > 1
		switch {
		case p.Request == nil, t.Protocol == protocol.None && t.OutcomeOn(p) == Committed:
		case p.HasRejected() && p.Vote.Seq < until && p.Vote.Msg.Request.Is(view.MsgWithdraw):
			found = append(append(found, t.whyUnanswered(p.Request, p.Vote.Seq)...), p.Vote)
		case p.HasRejected() && p.Vote.Seq < until:
			found = append(found, p.Vote)
		case p.Vote != nil && p.Vote.Seq < until:
			isOnlyVote := p.Vote.Msg.Is(view.MsgVote) && p.Vote.Msg.Previous == nil && !isReplicated
			if lost := p.Vote.Msg.Failure; isOnlyVote && lost.isBetween(0, until) {
				found = addFailure(found, lost)
			}
		case !isReplicated || until == Now:
			isFinal := func(e *Event) bool {
				if e.Type == EventNoQuorum { // a lost request is not resent once the coordinator has crashed
					return p.Request.Failure == nil || !slices.Contains(e.QuorumFaults, t.Coordinator.Crash)
				}
				return e.Fault.Kind != FaultDelay || until == Now
			}
			found = addFailure(found, filter(t.whyUnanswered(p.Request, until), isFinal)...)
		}
	}
	return found
}

// coordinatorCrashBefore returns the first crash in which the coordinator lost the transaction, if that
// precedes a sequence number.
func (t *Txn) coordinatorCrashBefore(until uint64) *Fault {
	return findFirst(t.Faults, func(f *Fault) bool {
		isCoordinatorCrash := f.Kind == FaultCrash && f.Event.Node == t.Coordinator.Node
		return isCoordinatorCrash && f.HasEffect && f.Event.Seq < until
	})
}

// whyPrecommitUnseen returns, for a backup coordinator's abort, the faults that hid the PRECOMMITTED
// participants from it, and those that kept a PRECOMMIT from a running participant.
func (t *Txn) whyPrecommitUnseen(abort *Record) (faults []*Event) {
	if abort.IsCommit() {
		return nil
	}
	for _, m := range t.RoundBefore(abort.Event) {
		failure := m.failureBefore(abort.Seq)
		isHidden := t.IsPrecommitted(m.To.Range, abort.Seq) || t.IsPrecommitted(m.From.Range, abort.Seq)
		switch {
		case failure == nil || !isHidden:
		case failure.Fault.Kind == FaultCrash || failure.Fault.Kind == FaultPartition:
			faults = addFailure(faults, failure.Fault.Event)
		default:
			faults = addFailure(faults, failure)
		}
	}
	for _, m := range t.Messages {
		isSent := m.Is(view.MsgPrecommit) && m.IsFromCoordinator() && m.Sent.Seq < abort.Seq
		if !isSent || t.IsPrecommitted(m.To.Range, abort.Seq) {
			continue
		}
		hasCrashed := t.HasCrashedBetween(m.To.Node, t.Coordinator.FirstRequest.Seq, abort.Seq)
		if failure := m.failureBefore(abort.Seq); failure != nil && !hasCrashed {
			faults = addFailure(faults, failure)
		}
	}
	return faults
}

// UnreachedPrecommits returns the participants that were COMMITTED when a backup coordinator took over and aborted,
// or else those that were PRECOMMITTED. It also returns that state.
func (t *Txn) UnreachedPrecommits(abort *Record) (_ []*Participant, state string) {
	if abort == nil || abort.Backup == nil || abort.IsCommit() {
		return nil, ""
	}
	reached := t.IgnoredPrecommits(abort)
	inState := func(state string) []*Participant {
		return filter(t.Voters(), func(p *Participant) bool {
			latest := findLast(t.Records, func(r *Record) bool { return r.Range == p.Range && r.Seq < abort.Backup.Seq && !r.IsLost })
			return latest != nil && latest.RecordType() == state && !slices.Contains(reached, p.Range)
		})
	}
	if committed := inState(view.RecordCommitted); len(committed) > 0 {
		return committed, view.RecordCommitted
	}
	return inState(view.RecordPrecommitted), view.RecordPrecommitted
}

// IsPrecommitted reports whether a participant had logged PRECOMMITTED before a sequence number.
func (t *Txn) IsPrecommitted(rng string, before uint64) bool {
	return slices.ContainsFunc(t.Records, func(r *Record) bool {
		wasLogged := r.Seq < before && !r.IsLost
		return r.RecordType() == view.RecordPrecommitted && r.Range == rng && wasLogged
	})
}

// WhyAllUninformed returns the events that still keep the prepared participants from learning the outcome.
func (t *Txn) WhyAllUninformed() (causes []*Event) {
	end := t.Ending
	for _, p := range end.Uninformed {
		causes = append(causes, t.whyStillUninformed(p)...)
	}
	// A fault that is over does not explain why the participants are still waiting.
	// But under some protocols, a coordinator that has restarted cannot decide, and neither can a participant.
	descriptor := t.Protocol.Describe()
	cannotDecideAfterRestart := (descriptor.CanTerminate || descriptor.UsesAnchor) && t.loggedDecision() == nil
	needsTermination := descriptor.CanTerminate && t.Coordinator.Crash != nil
	isOver := func(e *Event) bool {
		outlastsRestart := cannotDecideAfterRestart && e.Fault == t.Coordinator.Crash
		if e.Fault == nil || e.Fault.End == nil || outlastsRestart {
			return false
		}
		return !needsTermination || !e.Fault.IsRestartInDoubt()
	}
	// While the only node with the decision is down, it does not matter that one in doubt is down too.
	needsCoordinator := !descriptor.CanTerminate && !descriptor.UsesAnchor && end.State == InDoubt
	if needsCoordinator && t.IsDown(t.Coordinator.Node) && !t.canEndDoubtWithoutCoordinator() {
		causes = slices.DeleteFunc(causes, func(e *Event) bool {
			isItsCrash := func(p *Participant) bool { return e.Fault != nil && e.Fault == t.node(p.Node).crash }
			return e.Fault != t.Coordinator.Crash && slices.ContainsFunc(end.Uninformed, isItsCrash)
		})
	}
	if needsCoordinator && t.IsDown(t.Coordinator.Node) && t.loggedDecision() == nil {
		causes = slices.DeleteFunc(causes, t.hasKeptPeerUnprepared)
	}
	if !descriptor.CanTerminate && !descriptor.UsesAnchor {
		causes = slices.DeleteFunc(causes, t.isOfFutileInquiry)
	}
	if active := slices.DeleteFunc(slices.Clone(causes), isOver); len(active) > 0 {
		return active
	}
	return causes
}

// whyStillUninformed is WhyUninformed at present. Of a participant that has crashed, it leaves out the delays, and
// every other fault if the participant had the outcome before, or was down before the transaction was decided.
func (t *Txn) whyStillUninformed(p *Participant) []*Event {
	causes := t.WhyUninformed(p, Now)
	crash := t.node(p.Node).crash
	switch {
	case crash == nil, p.Prepared.IsEntry(), !slices.ContainsFunc(causes, func(e *Event) bool { return e.Fault == crash }):
		return causes
	case t.HasForgotten(p), t.Ending.State == Committed && crash.Event.Seq < t.Ending.Commit.Seq:
		return []*Event{crash.Event}
	}
	return slices.DeleteFunc(causes, (*Event).IsDelay)
}

// hasKeptPeerUnprepared reports whether the fault of an event has kept a participant from preparing on its request.
// Without that fault, the participant would be in doubt too, and could not tell its peers the outcome either.
func (t *Txn) hasKeptPeerUnprepared(e *Event) bool {
	return e.Fault != t.Coordinator.Crash && slices.ContainsFunc(t.Voters(), func(p *Participant) bool {
		isOfFault := func(obstacle *Event) bool { return obstacle.Fault != nil && obstacle.Fault == e.Fault }
		return slices.ContainsFunc(t.whyUnprepared(p, Now), isOfFault)
	})
}

// canEndDoubtWithoutCoordinator reports whether a running participant could get an outcome from a peer that is not in
// doubt, or would decide alone.
func (t *Txn) canEndDoubtWithoutCoordinator() bool {
	canAnswer := func(p *Participant) bool { return !p.IsInDoubt() && !t.IsDown(p.Node) }
	return t.LoneOutcome() != Unknown || (t.asksPeers() && slices.ContainsFunc(t.Voters(), canAnswer))
}

// isOfFutileInquiry reports whether an event is the loss or delay of a message that could have told
// nothing: one between two participants in doubt, or an inquiry to or from a node that is down.
func (t *Txn) isOfFutileInquiry(e *Event) bool {
	isInDoubt := func(a Actor) bool { return a.Range != "" && t.ByRange[a.Range].IsInDoubt() }
	isOfNetwork := e.Type == EventFailure && e.Fault.Kind != FaultCrash && !e.Msg.IsRaft
	if !isOfNetwork {
		return false
	}
	m := e.Msg
	asksForOutcome := m.IsInquiry() || m.Is(view.MsgWithdraw)
	isEitherDown := t.IsDown(m.To.Node) || t.IsDown(m.From.Node)
	return (isInDoubt(m.From) && isInDoubt(m.To)) || (asksForOutcome && isEitherDown)
}
