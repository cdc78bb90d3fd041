package rafttrace

import (
	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// Event is one step of an election, or of the repairs after it: a pointer to one of the types below.
type Event interface{ Head() *Header }

// Header holds the fields that all events have.
type Header struct {
	// Source is the first trace event of the step.
	Source *engine.TraceView
	// Node is the node that takes the step, or "" for a fault of the network.
	Node string
}

// Head returns h. It makes every struct that embeds a Header an Event.
func (h *Header) Head() *Header { return h }

// Fault is a crash, a restart, a partition, a DROP, a DELAY or a HEAL. Source says which.
type Fault struct {
	Header
	// NumAppends is how many entries the replicas have appended before the fault.
	NumAppends int
}

// CorruptLoss is a restart of Node that has dropped a record of the group, which CORRUPT had damaged.
type CorruptLoss struct {
	Header
	// Record is the event that has appended the record.
	Record *engine.TraceView
}

// StepDown is the end of Node's leadership of Term.
type StepDown struct {
	Header
	Term uint64
	// Reason is one of the reasons of package view why a leader steps down.
	Reason string
	// Peer is the replica whose message has made Node step down, if any, and PeerTerm is its term.
	Peer     string
	PeerTerm uint64
	// Disruptor is the replica that has raised the term without a PreVote, although Node had a majority without it
	// (a disruptive server, in Ongaro's thesis §9.6). It is "" if Node has stepped down for any other reason.
	Disruptor string
	// HasReturned means that Disruptor was cut off from Node when it raised the term, and is so no longer.
	HasReturned bool
}

// Campaign is Node's request for votes in Term.
type Campaign struct {
	Header
	Term uint64
	// IsPreVote means that the campaign has got no further than its PreVote.
	IsPreVote bool
	// HasAsked means that Node has sent a request for votes or pre-votes. A crash can come before that.
	HasAsked bool
	// TransferredBy is the leader that has told Node to campaign, or "".
	TransferredBy string
	// Votes has the answers so far.
	Votes  []*Vote
	HasWon bool
	// Unreached has the voters to which its request was lost.
	Unreached []string
	// LaterTerm is the term of which Node has learned while it was a candidate, which ends a campaign, or 0.
	LaterTerm uint64

	// network is that of the campaign's beginning.
	network network
	// hasHadPreVote means that Node has asked for pre-votes.
	hasHadPreVote bool
	// end is the Win of the campaign, or else the next Campaign of Node. It is nil if there is neither.
	end Event
	// hasCrashed means that Node has crashed since the campaign began, so no further answer counts.
	hasCrashed bool
}

// IsTimeout reports whether the election timer has started the campaign.
func (c *Campaign) IsTimeout() bool { return c.Source.Reason() == view.ReasonTimeout }

// Vote is Node's answer to a campaign.
type Vote struct {
	Header
	Campaign *Campaign
	// Refusal is why the vote is not granted, as a Reason of package view, or "".
	Refusal string
	// VotedFor is the candidate that has the vote instead, if that is the Refusal.
	VotedFor string
	Fate     Fate
}

// Fate is what has become of the message of a Vote.
type Fate uint8

// The fates of a vote.
const (
	InFlight Fate = iota
	Lost
	Arrived
	// Late is a granted vote that has arrived at a later time than its candidate has won, or campaigned again.
	Late
	// Outdated is a granted vote that has arrived after its candidate has learned of Campaign.LaterTerm.
	Outdated
)

// Win is the election of Node as leader of Term.
type Win struct {
	Header
	Term uint64
	// NoOpIndex is the index of the leader's no-op, or 0 if it has appended none.
	NoOpIndex uint64
}

// Serve is the moment at which the leader of Term has committed its log up to CommitIndex, and begins to serve.
type Serve struct {
	Header
	Term, CommitIndex uint64
}

// Commit is the commit, by the leader of Term, of an entry for which one of Raft's properties is violated.
type Commit struct {
	Header
	Term  uint64
	Entry view.EntryID
}

// Repair is a message from the Leader of Term from which Node takes entries that it has missed, or that replace its own.
type Repair struct {
	Header
	Leader string
	Term   uint64
	// The repair brings the entries from First to Last. Those of a snapshot begin at 1.
	First, Last uint64
	IsSnapshot  bool
	Discarded   []view.EntryID
	// HasDiverged means that Node had applied an entry that Leader lacks.
	HasDiverged bool
}

// Omission is a step of Node that has changed because SET without leaves out Rule.
type Omission struct {
	Header
	Rule safety.Rule
}

// Gap stands for NumCampaigns campaigns up to here, which are left out.
type Gap struct {
	Header
	NumCampaigns int
}
