package rafttrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Kind is the kind of an Event.
type Kind uint8

// The kinds of event.
const (
	Fault    Kind = iota // a crash, a restart, a partition, a DROP or a HEAL; Source says which
	StepDown             // Node ends its leadership of Term
	Campaign             // Node asks for votes in Term
	Vote                 // Node answers the campaign of Peer
	Win                  // Node becomes leader of Term
	Serve                // Node has committed its log up to Last, and begins to serve
	Repair               // Node takes entries that it has missed from its leader Peer
	Omission             // the rule that SET without leaves out has changed a step of Node
	Gap                  // NumCampaigns campaigns up to here are left out
)

// Event is one step of an election, or of the repairs after it.
type Event struct {
	Kind   Kind
	Source *engine.TraceView // the first trace event of the step
	Node   string
	// Peer is, for a Campaign, the leader that has handed over to Node, or "". For a StepDown, it is another leader of
	// the same term that Node has heard from, or "".
	Peer string
	Term uint64

	// NewerTerm is the term of which a leader has learned at a StepDown. It is 0 if there is none.
	NewerTerm uint64
	// IsPreVote marks the answer to a PreVote, and a Campaign that has got no further.
	IsPreVote bool
	// Refusal is why a Vote is not granted, as a Reason of package view, or "". VotedFor is the candidate that has the
	// vote instead, if the trace shows one.
	Refusal, VotedFor string
	// A Vote that has not arrived and is not lost is in flight.
	HasArrived, IsLost bool
	// IsLate marks a granted Vote that has arrived at a later time than its candidate has won, or campaigned again.
	IsLate bool
	// HasWon marks a Campaign that has made Node leader.
	HasWon       bool
	NumCampaigns int
	// NumAppends is how many entries the replicas have appended before the event.
	NumAppends int

	// A Repair brings the entries from First to Last, or a snapshot up to Last. Last of a Win is the index of its
	// no-op, or 0 if it has none.
	First, Last uint64
	IsSnapshot  bool
	Discarded   []Entry

	campaign   *Event // of a Vote
	isAnswered bool   // of a Campaign
	// end is the Win of a Campaign, or else the next Campaign of Node. It is nil if there is neither.
	end *Event
}

// IsTimeout reports whether the election timer has started a Campaign.
func (e *Event) IsTimeout() bool { return e.Source.Reason() == view.ReasonTimeout }

// recordSnapshot is the type of the WAL record that holds a snapshot.
const recordSnapshot = "SNAPSHOT"

// reader turns the trace of a group into events.
type reader struct {
	group    *view.Raft
	events   []*Event
	replicas map[string]*replica
	votes    map[uint64]*Event // by the number of their message
	// firstLogged has the sequence number of each entry's first append, and repairedAt that of the latest restart or HEAL.
	firstLogged map[Entry]uint64
	repairedAt  uint64
	numAppends  int
}

// replica is what the trace has shown of a replica so far.
type replica struct {
	log       []loggedEntry
	votedFor  string
	heardTerm uint64 // the highest term of a message that it has received
	handedBy  string // the sender of the latest TimeoutNow
	campaign  *Event // its latest
	win       *Event // its latest
	// delivery is the AppendEntries or InstallSnapshot that it is handling, and repair the event of that, if it is one.
	delivery *engine.TraceView
	repair   *Event
}

type loggedEntry struct {
	Entry
	lsn uint64
}

// readAll returns the events of all elections in a trace.
func readAll(trace []engine.TraceView, g *view.Raft) []*Event {
	r := &reader{group: g, replicas: map[string]*replica{}, votes: map[uint64]*Event{}, firstLogged: map[Entry]uint64{}}
	for i := range trace {
		v := &trace[i]
		switch {
		case v.EventKind() == engine.TraceAppend:
			r.readRecord(v)
		case v.Payload.Group == g.Range && v.Message != 0:
			r.readMessage(v)
		case v.Payload.Group == g.Range:
			r.readRoleChange(v)
		default:
			r.readFault(v)
		}
	}
	return r.events
}

func (r *reader) replica(node string) *replica {
	if r.replicas[node] == nil {
		r.replicas[node] = &replica{}
	}
	return r.replicas[node]
}

func (r *reader) add(kind Kind, v *engine.TraceView) *Event {
	e := &Event{Kind: kind, Source: v, Node: v.Node, Term: v.Term(), NumAppends: r.numAppends}
	r.events = append(r.events, e)
	if kind == Campaign || kind == Win {
		if previous := r.replica(v.Node).campaign; previous != nil && previous.end == nil {
			previous.end = e
			previous.HasWon = kind == Win
		}
	}
	return e
}

func (r *reader) readFault(v *engine.TraceView) {
	isReplica := func(node string) bool {
		return slices.ContainsFunc(r.group.Replicas, func(c view.RaftReplica) bool { return c.Node == node })
	}
	switch v.Event {
	case view.EventCrash, view.EventRecover:
		if !isReplica(v.Node) {
			return
		}
	case view.EventDrop:
		if !isReplica(v.Payload.Link.From) || !isReplica(v.Payload.Link.To) {
			return
		}
	case view.EventPartition, view.EventHeal:
	default:
		return
	}
	if v.Event == view.EventRecover || v.Event == view.EventHeal {
		r.repairedAt = v.Seq
	}
	r.add(Fault, v)
}

func (r *reader) readRoleChange(v *engine.TraceView) {
	self := r.replica(v.Node)
	switch v.EventKind() {
	case engine.TraceCampaign:
		self.campaign = r.add(Campaign, v)
		self.campaign.Term++
		self.campaign.IsPreVote = true
	case engine.TraceElected:
		self.win = r.add(Win, v)
		self.delivery = nil
	case engine.TraceLeaderReady:
		e := r.add(Serve, v)
		if self.win != nil {
			e.Last = self.win.Last
		}
	case engine.TraceStepsDown:
		e := r.add(StepDown, v)
		if self.heardTerm > e.Term {
			e.NewerTerm = self.heardTerm
		} else if self.delivery != nil && self.delivery.Term() == e.Term {
			e.Peer = self.delivery.Peer
		}
	case engine.TraceOmission:
		if v.Settings.Without.GuardsRaftLog() {
			r.add(Omission, v)
		}
	}
}

func (r *reader) readMessage(v *engine.TraceView) {
	self, kind := r.replica(v.Node), v.MessageType()
	switch v.EventKind() {
	case engine.TraceSend:
		self.delivery = nil
		if kind == view.MsgRequestVoteReply || kind == view.MsgPreVoteReply {
			r.readVote(v)
		}
	case engine.TraceLost, engine.TraceRefused:
		if vote := r.votes[v.Message]; vote != nil {
			vote.IsLost = !vote.HasArrived
		}
	case engine.TraceDeliver:
		if vote := r.votes[v.Message]; vote != nil {
			vote.arrive(v.Time)
		}
		// A PreVote names a term that has not begun.
		if kind != view.MsgPreVote && kind != view.MsgPreVoteReply {
			self.heardTerm = max(self.heardTerm, v.Term())
		}
		self.delivery = nil
		self.repair = nil
		switch kind {
		case view.MsgAppendEntries, view.MsgInstallSnapshot:
			self.delivery = v
		case view.MsgTimeoutNow:
			self.handedBy = v.Peer
			self.campaign = nil
		}
	}
}

// arrive records the delivery of a Vote. Of a duplicated message, the first copy counts.
func (e *Event) arrive(time int64) {
	if e.HasArrived {
		return
	}
	e.HasArrived = true
	e.IsLost = false
	end := e.campaign.end
	e.IsLate = e.Refusal == "" && end != nil && end.Source.Time < time
}

// readVote reads the answer to a campaign. It replaces the voter's answer to the PreVote of that campaign.
func (r *reader) readVote(v *engine.TraceView) {
	campaign := r.replica(v.Peer).campaign
	isPreVote := v.MessageType() == view.MsgPreVoteReply
	if campaign == nil || isPreVote != campaign.IsPreVote {
		return
	}
	if isOfEarlierCampaign := !isPreVote && v.Term() < campaign.Term; isOfEarlierCampaign {
		return
	}
	r.dropVotes(campaign, func(e *Event) bool { return e.Node == v.Node })
	e := r.add(Vote, v)
	e.Peer = v.Peer
	e.IsPreVote = isPreVote
	e.Refusal = v.Reason()
	e.campaign = campaign
	campaign.isAnswered = true
	if e.Refusal == view.ReasonAlreadyVoted {
		e.VotedFor = r.replica(v.Node).votedFor
	}
	r.votes[v.Message] = e
}

// dropVotes removes some of the answers to a campaign.
func (r *reader) dropVotes(campaign *Event, matches func(*Event) bool) {
	for i := len(r.events) - 1; i >= 0 && r.events[i] != campaign; i-- {
		if e := r.events[i]; e.campaign == campaign && matches(e) {
			r.events = slices.Delete(r.events, i, i+1)
		}
	}
}

func (r *reader) readRecord(v *engine.TraceView) {
	self := r.replica(v.Node)
	switch {
	// A restarted node appends START after the last record that has survived, so later entries are gone.
	case v.RecordType() == view.RecordStart:
		self.log = slices.DeleteFunc(self.log, func(e loggedEntry) bool { return e.lsn >= v.LSN })
		self.delivery = nil
	case v.Range != r.group.Range:
	case v.RecordType() == view.RecordTerm:
		self.votedFor = v.Payload.Node
		if self.votedFor == v.Node {
			r.readCandidacy(self, v)
		}
	case v.RecordType() == recordSnapshot:
		r.readSnapshot(self, v)
	case v.EntryIndex() != 0:
		r.readEntry(self, v)
	}
}

// readCandidacy reads a replica's vote for itself, which ends its PreVote if it has had one.
func (r *reader) readCandidacy(self *replica, v *engine.TraceView) {
	if self.campaign == nil || !self.campaign.IsPreVote {
		self.campaign = r.add(Campaign, v)
		self.campaign.Peer = self.handedBy
	}
	self.handedBy = ""
	self.campaign.Term = v.Term()
	self.campaign.IsPreVote = false
	r.dropVotes(self.campaign, func(*Event) bool { return true })
}

func (r *reader) readSnapshot(self *replica, v *engine.TraceView) {
	switch {
	case self.delivery != nil:
		e := r.repairOf(self, v)
		e.IsSnapshot = true
		e.Last = v.Payload.Index
		// The snapshot replaces the whole log. The leader has none of the older entries from its no-op on.
		win := r.replica(e.Peer).win
		for _, old := range self.log {
			conflicts := win != nil && win.Last != 0 && old.Index >= win.Last && old.Term < win.Term
			if conflicts || old.Index > e.Last {
				e.Discarded = append(e.Discarded, old.Entry)
			}
		}
	// LOGS has replaced the group's past.
	case v.Payload.Index == 1:
		r.events = nil
		self.campaign = nil
		self.heardTerm = 0
	}
	self.log = nil
}

func (r *reader) readEntry(self *replica, v *engine.TraceView) {
	entry := Entry{v.EntryIndex(), v.Term()}
	r.numAppends++
	if r.firstLogged[entry] == 0 {
		r.firstLogged[entry] = v.Seq
	}
	if win := self.win; win != nil && win.Term == entry.Term && win.Last == 0 && v.RecordType() == view.RecordNoOp {
		win.Last = entry.Index
	}
	var discarded []Entry
	for len(self.log) > 0 && self.log[len(self.log)-1].Index >= entry.Index {
		discarded = slices.Insert(discarded, 0, self.log[len(self.log)-1].Entry)
		self.log = self.log[:len(self.log)-1]
	}
	self.log = append(self.log, loggedEntry{entry, v.LSN})
	if self.delivery == nil {
		return
	}
	wasMissed := entry.Term < self.delivery.Term() || r.firstLogged[entry] < r.repairedAt
	if discarded != nil || wasMissed || self.repair != nil {
		e := r.repairOf(self, v)
		e.Discarded = append(e.Discarded, discarded...)
		e.Last = entry.Index
		if e.First == 0 {
			e.First = entry.Index
		}
	}
}

// repairOf returns the Repair of the message that a replica is handling, which it adds if necessary.
func (r *reader) repairOf(self *replica, v *engine.TraceView) *Event {
	if self.repair == nil {
		self.repair = r.add(Repair, v)
		self.repair.Peer = self.delivery.Peer
		self.repair.Term = self.delivery.Term()
	}
	return self.repair
}
