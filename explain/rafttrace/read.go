package rafttrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// recordSnapshot is the type of the WAL record that holds a snapshot.
const recordSnapshot = "SNAPSHOT"

// reader turns the trace of a group into events.
type reader struct {
	group    *view.Raft
	events   []Event
	replicas map[string]*replica
	// votes maps the number of a message that carries a vote to that vote.
	votes map[uint64]*Vote
	// requests maps the number of a request for a vote or a pre-vote to its campaign.
	requests   map[uint64]*Campaign
	network    network
	numAppends int
}

// replica is what the trace has shown of a replica's elections so far.
type replica struct {
	// campaign is the replica's latest campaign, and win its latest victory. Either may be nil.
	campaign *Campaign
	win      *Win
	// transferredBy is the sender of a TimeoutNow that the replica has not acted on.
	transferredBy string
	// corrupt has the events that have appended the records of the group which are corrupt now.
	corrupt []*engine.TraceView
}

// readAll returns the events of all elections in a trace.
func readAll(trace []engine.TraceView, g *view.Raft) []Event {
	r := &reader{group: g, replicas: map[string]*replica{}, votes: map[uint64]*Vote{}, requests: map[uint64]*Campaign{}}
	for i := range trace {
		v := &trace[i]
		switch {
		case v.EventKind() == engine.TraceAppend && v.Range == g.Range:
			r.readRecord(v)
		case v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordStart:
			r.readRestart(v)
		case v.Event == view.EventCorrupt:
			r.readCorruption(v, trace[:i])
		case v.Payload.Group != g.Range:
			r.readFault(v)
		case v.Message != 0:
			r.readMessage(v)
		case v.Event == view.PointEntryCommitted:
			r.readCommit(v)
		default:
			r.readRoleChange(v)
		}
	}
	return r.events
}

func headerOf(v *engine.TraceView) Header { return Header{Source: v, Node: v.Node} }

func (r *reader) replica(node string) *replica {
	if r.replicas[node] == nil {
		r.replicas[node] = &replica{}
	}
	return r.replicas[node]
}

func (r *reader) add(e Event) { r.events = append(r.events, e) }

func (r *reader) readFault(v *engine.TraceView) {
	isReplica := func(node string) bool {
		return slices.ContainsFunc(r.group.Replicas, func(c view.RaftReplica) bool { return c.Node == node })
	}
	switch v.Event {
	case view.EventCrash, view.EventRecover:
		if !isReplica(v.Node) {
			return
		}
		if c := r.replica(v.Node).campaign; c != nil && v.Event == view.EventCrash {
			c.loseAnswers()
		}
	case view.EventDrop, view.EventDelay:
		if !isReplica(v.Payload.Link.From) || !isReplica(v.Payload.Link.To) {
			return
		}
	case view.EventPartition, view.EventHeal:
	default:
		return
	}
	r.network = r.network.after(v)
	r.add(&Fault{Header: headerOf(v), NumAppends: r.numAppends})
}

// readCorruption reads a CORRUPT. A second one of the same record repairs it.
func (r *reader) readCorruption(v *engine.TraceView, earlier []engine.TraceView) {
	self := r.replica(v.Node)
	for i := range slices.Backward(earlier) {
		record := &earlier[i]
		if record.EventKind() != engine.TraceAppend || record.Node != v.Node || record.LSN != v.AffectedLSN() {
			continue
		}
		if j := slices.Index(self.corrupt, record); j >= 0 {
			self.corrupt = slices.Delete(self.corrupt, j, j+1)
		} else if record.Range == r.group.Range {
			self.corrupt = append(self.corrupt, record)
		}
		return
	}
}

// readRestart reads a START record. Recovery has dropped the records from its LSN on.
func (r *reader) readRestart(start *engine.TraceView) {
	self := r.replica(start.Node)
	for _, record := range self.corrupt {
		if record.LSN >= start.LSN {
			r.add(&CorruptLoss{Header: headerOf(start), Record: record})
		}
	}
	self.corrupt = nil
}

// loseAnswers records the crash of the candidate. The trace has no event for an answer that finds it down.
func (c *Campaign) loseAnswers() {
	c.hasCrashed = true
	for _, vote := range c.Votes {
		if vote.Fate == InFlight {
			vote.Fate = Lost
		}
	}
}

func (r *reader) readRoleChange(v *engine.TraceView) {
	h := headerOf(v)
	switch v.EventKind() {
	case engine.TraceCampaign:
		r.beginCampaign(&Campaign{Header: h, Term: v.Term() + 1, IsPreVote: true})
	case engine.TraceElected:
		win := &Win{Header: h, Term: v.Term()}
		r.replica(v.Node).win = win
		r.endCampaign(win)
		r.add(win)
	case engine.TraceLeaderReady:
		r.add(&Serve{Header: h, Term: v.Term(), CommitIndex: v.EntryIndex()})
	case engine.TraceStepsDown:
		facts := &v.Payload.Raft
		stepDown := &StepDown{Header: h, Term: v.Term(), Reason: v.Reason(), Peer: facts.Peer, PeerTerm: facts.PeerTerm}
		r.findDisruptor(stepDown)
		r.add(stepDown)
	case engine.TraceOmission:
		if rule, _ := safety.Lookup(v.Status()); rule.GuardsRaftLog() {
			r.add(&Omission{Header: h, Rule: rule})
		}
	}
}

// findDisruptor sets the Disruptor of a step-down, if it has one.
func (r *reader) findDisruptor(e *StepDown) {
	if e.Reason != view.ReasonNewerTerm {
		return
	}
	for _, self := range r.replicas {
		if self.win != nil && self.win.Term > e.Term { // the leader was replaced already
			return
		}
	}
	i := lastIndex(r.events, func(c *Campaign) bool { return !c.IsPreVote && c.Term == e.PeerTerm })
	if i < 0 {
		return
	}
	c := r.events[i].(*Campaign)
	wasWorking := c.network.hasMajorityWithout(r.group, e.Node, c.Node) && r.network.hasMajorityWithout(r.group, e.Node, c.Node)
	if wasWorking && c.IsTimeout() && !c.hasHadPreVote {
		e.Disruptor = c.Node
		e.HasReturned = !c.network.connects(e.Node, c.Node) && r.network.connects(e.Node, c.Node)
	}
}

func (r *reader) beginCampaign(c *Campaign) {
	c.network = r.network
	r.endCampaign(c)
	r.replica(c.Node).campaign = c
	r.add(c)
}

// endCampaign records that a Win or another Campaign ends the latest campaign of its node.
func (r *reader) endCampaign(end Event) {
	if c := r.replica(end.Head().Node).campaign; c != nil && c.end == nil {
		c.end = end
		_, c.HasWon = end.(*Win)
	}
}

// readCommit reads a leader's commit of an entry. It adds an event only for the first commit that a violation names.
func (r *reader) readCommit(v *engine.TraceView) {
	for _, violation := range r.group.Violations {
		if violation.Index != v.Payload.Index || violation.Nodes[0] != v.Node {
			continue
		}
		entry := view.EntryID{Index: violation.Index, Term: violation.Terms[0]}
		if lastIndex(r.events, func(c *Commit) bool { return c.Entry == entry }) >= 0 {
			continue
		}
		commit := &Commit{Header: headerOf(v), Term: r.group.FirstTerm, Entry: entry}
		if win := r.replica(v.Node).win; win != nil {
			commit.Term = win.Term
		}
		r.add(commit)
	}
}

func (r *reader) readMessage(v *engine.TraceView) {
	kind, vote := v.MessageType(), r.votes[v.Message]
	isDelivery := v.EventKind() == engine.TraceDeliver
	switch {
	case v.EventKind() == engine.TraceSend:
		switch kind {
		case view.MsgRequestVote, view.MsgPreVote:
			if c := r.replica(v.Node).campaign; c != nil {
				c.HasAsked = true
				c.hasHadPreVote = c.hasHadPreVote || kind == view.MsgPreVote
				r.requests[v.Message] = c
			}
		case view.MsgRequestVoteReply, view.MsgPreVoteReply:
			r.readVote(v)
		}
	case isDelivery && kind == view.MsgTimeoutNow:
		self := r.replica(v.Node)
		self.transferredBy = v.Peer
		self.campaign = nil
	case v.EventKind() == engine.TraceLost && r.requests[v.Message] != nil:
		if c := r.requests[v.Message]; c.IsPreVote == (kind == view.MsgPreVote) {
			c.Unreached = append(c.Unreached, v.Peer)
		}
	// Of a duplicated message, the first copy that arrives counts.
	case vote == nil, vote.Fate != InFlight && vote.Fate != Lost:
	case isDelivery:
		vote.Fate = vote.fateOnArrival(v.Time)
	default:
		vote.Fate = Lost
	}
}

// fateOnArrival returns the fate of a vote that reaches its candidate now.
func (vote *Vote) fateOnArrival(now int64) Fate {
	c := vote.Campaign
	switch {
	case vote.Refusal != "":
		return Arrived
	case c.LaterTerm != 0:
		return Outdated
	case c.end != nil && c.end.Head().Source.Time < now:
		return Late
	}
	return Arrived
}

// readVote reads the answer to a campaign. It replaces the voter's earlier answer to that campaign.
func (r *reader) readVote(v *engine.TraceView) {
	campaign := r.replica(v.Peer).campaign
	isPreVote := v.MessageType() == view.MsgPreVoteReply
	if campaign == nil || isPreVote != campaign.IsPreVote {
		return
	}
	if isOfEarlierCampaign := !isPreVote && v.Term() < campaign.Term; isOfEarlierCampaign {
		return
	}
	r.dropVotes(campaign, func(vote *Vote) bool { return vote.Node == v.Node })
	vote := &Vote{Header: headerOf(v), Campaign: campaign, Refusal: v.Reason(), VotedFor: v.Payload.Node}
	if campaign.hasCrashed {
		vote.Fate = Lost
	}
	campaign.Votes = append(campaign.Votes, vote)
	r.votes[v.Message] = vote
	r.add(vote)
}

// dropVotes removes some of the answers to a campaign.
func (r *reader) dropVotes(campaign *Campaign, matches func(*Vote) bool) {
	for _, vote := range campaign.Votes {
		if matches(vote) {
			i := lastIndex(r.events, func(other *Vote) bool { return other == vote })
			r.events = slices.Delete(r.events, i, i+1)
		}
	}
	campaign.Votes = slices.DeleteFunc(campaign.Votes, matches)
}

func (r *reader) readRecord(v *engine.TraceView) {
	if v.EntryIndex() != 0 {
		r.numAppends++
	}
	facts, isSnapshot := &v.Payload.Raft, v.RecordType() == recordSnapshot
	switch {
	case facts.RepairedUpTo != 0:
		r.add(&Repair{
			Header: headerOf(v), Leader: facts.Peer, Term: facts.PeerTerm,
			First: max(v.EntryIndex(), 1), Last: facts.RepairedUpTo, IsSnapshot: isSnapshot,
			Discarded: view.Items(facts.Discarded), HasDiverged: facts.HasDiverged,
		})
	case v.RecordType() == view.RecordTerm && v.Payload.Node == v.Node:
		r.readCandidacy(v)
	case v.RecordType() == view.RecordTerm:
		c := r.replica(v.Node).campaign
		isCandidate := c != nil && !c.IsPreVote && c.end == nil && c.LaterTerm == 0
		if isCandidate && v.Term() > c.Term {
			c.LaterTerm = v.Term()
		}
	case v.RecordType() == view.RecordNoOp:
		if win := r.replica(v.Node).win; win != nil && win.Term == v.Term() && win.NoOpIndex == 0 {
			win.NoOpIndex = v.EntryIndex()
		}
	// LOGS has replaced the group's past.
	case isSnapshot && v.Payload.Index == 1:
		r.events = nil
		clear(r.replicas)
	}
}

// readCandidacy reads a replica's vote for itself, which ends its PreVote if it has had one.
func (r *reader) readCandidacy(v *engine.TraceView) {
	self := r.replica(v.Node)
	if self.campaign == nil || !self.campaign.IsPreVote {
		r.beginCampaign(&Campaign{Header: headerOf(v), TransferredBy: self.transferredBy})
	}
	self.transferredBy = ""
	self.campaign.Term = v.Term()
	self.campaign.IsPreVote = false
	self.campaign.Unreached = nil
	r.dropVotes(self.campaign, func(*Vote) bool { return true })
}
