package raft

import (
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Message is a Raft message between two replicas of a range.
type Message interface {
	msg.Message
	Env() *Envelope
}

// Envelope holds the fields common to all messages. In the Header, Node is the recipient, and Txn,
// used only by the trace, is the transaction whose entry the message carries or acknowledges.
type Envelope struct {
	msg.Header
	From base.NodeID
	Term uint64
}

// Env returns e. It makes every struct that embeds an Envelope a Message.
func (e *Envelope) Env() *Envelope { return e }

// ToParticipant returns false: the message goes to Node, not to the range's leader.
func (*Envelope) ToParticipant() bool { return false }

// Route implements msg.Message.
func (e *Envelope) Route() (*msg.Header, msg.Recipient) { return &e.Header, msg.ForReplica }

// AppendEntries replicates entries to a follower. Without entries it is a heartbeat.
type AppendEntries struct {
	Envelope
	PrevLog      EntryID // the entry that precedes Entries
	Entries      []*wal.RaftEntry
	LeaderCommit uint64
	Compacted    uint64 // the leader has compacted up to this index, so the follower may too
	ReadRound    uint64 // the latest ReadIndex round (rule Q6)
	NeedsReply   bool   // false if the message only announces LeaderCommit
	// The entries up to MissedIndex have been broadcast before, so a follower that lacks one has
	// missed it. Only the trace depends on it, and it is not encoded.
	MissedIndex uint64
}

// AppendEntriesReply answers AppendEntries and InstallSnapshot. On success, the follower's log is
// durable and matches the leader's up to Index. If Reject is set, the follower has no matching
// entry at RejectedIndex, and the leader should retry after Index, or send a snapshot if the
// follower is Uninitialized.
type AppendEntriesReply struct {
	Envelope
	Index, RejectedIndex, ReadRound uint64
	Reject, Uninitialized           bool
}

// InstallSnapshot carries the whole state machine to a follower (rule Q10 in protocol.md).
type InstallSnapshot struct {
	Envelope
	Snapshot *wal.Snapshot
}

// RequestVote requests a vote in Term. With PreVote it only asks whether the vote would be granted
// (rule Q4).
type RequestVote struct {
	Envelope
	PreVote bool
	LastLog EntryID // the candidate's last entry
}

// RequestVoteReply answers RequestVote.
type RequestVoteReply struct {
	Envelope
	PreVote, Granted bool
	Reason           string // why the vote was not granted
	// VotedFor is the candidate that has the vote, if that is the Reason. Only the trace depends on
	// it, and AppendMessage leaves it out.
	VotedFor base.NodeID
}

// TimeoutNow tells the target of a leadership transfer to start an election at once.
type TimeoutNow struct{ Envelope }

// Arena allocates the messages that are sent for every entry, as msg.Arena does for transactions.
type Arena struct {
	appends slab.Slab[AppendEntries]
	replies slab.Slab[AppendEntriesReply]
}

// Reset frees all messages. None may be in flight.
func (a *Arena) Reset() {
	slab.Reset(&a.appends)
	slab.Reset(&a.replies)
}

// Kind returns the name under which the trace and scripts know a message.
func (m *AppendEntries) Kind() string {
	return choose(len(m.Entries) > 0, view.MsgAppendEntries, view.MsgHeartbeat)
}

func (*AppendEntriesReply) Kind() string { return view.MsgAppendEntriesReply }
func (*InstallSnapshot) Kind() string    { return view.MsgInstallSnapshot }
func (*TimeoutNow) Kind() string         { return view.MsgTimeoutNow }

func (m *RequestVote) Kind() string {
	return choose(m.PreVote, view.MsgPreVote, view.MsgRequestVote)
}

func (m *RequestVoteReply) Kind() string {
	return choose(m.PreVote, view.MsgPreVoteReply, view.MsgRequestVoteReply)
}

func choose(cond bool, a, b string) string {
	if cond {
		return a
	}
	return b
}

// facts describes a message for the trace: Who is the range, Count the term, and Value the
// formatted details.
func (e *Envelope) facts(format string, args ...any) base.Facts {
	f := base.Facts{Who: e.Range.Range.String(), Count: e.Term, Value: fmt.Sprintf(format, args...)}
	f.Text = base.JoinWords(f.Who, fmt.Sprintf("term %d", e.Term), f.Value)
	return f
}

func (m *AppendEntries) Facts() (f base.Facts) {
	first := m.PrevLog.Index + 1
	switch n := uint64(len(m.Entries)); {
	case n == 0 && m.NeedsReply:
		return m.facts("still leader?")
	case n == 0:
		return m.facts("committed #%d", m.LeaderCommit)
	case n == 1:
		f = m.facts("#%d %v", first, m.Entries[0].Record.Type())
	default:
		f = m.facts("#%d to #%d", first, m.PrevLog.Index+n)
	}
	f.Index = first
	return f
}

func (m *AppendEntriesReply) Facts() base.Facts {
	if m.Reject {
		f := m.facts("no: lacks #%d", m.RejectedIndex)
		f.Status = view.VoteNo
		return f
	}
	f := m.facts("#%d", m.Index)
	f.Index = m.Index
	return f
}

func (m *InstallSnapshot) Facts() base.Facts { return m.facts("up to #%d", m.Snapshot.Index) }
func (m *TimeoutNow) Facts() base.Facts      { return m.facts("") }

func (m *RequestVote) Facts() base.Facts {
	return m.facts("has #%d of term %d", m.LastLog.Index, m.LastLog.Term)
}

func (m *RequestVoteReply) Facts() base.Facts {
	f := m.facts("%s", choose(m.Granted, "yes", "no: "+m.Reason))
	f.Status, f.Why = choose(m.Granted, view.VoteYes, view.VoteNo), m.Reason
	return f
}

// The first byte of an encoded message.
const (
	kindAppendEntries = iota
	kindAppendEntriesReply
	kindInstallSnapshot
	kindRequestVote
	kindRequestVoteReply
	kindTimeoutNow
)

// AppendMessage appends the canonical encoding of m.
func AppendMessage(b []byte, m Message) []byte {
	switch m := m.(type) {
	case *AppendEntries:
		b = appendUints(append(b, kindAppendEntries), m.PrevLog.Term, m.PrevLog.Index)
		b = appendUints(b, m.LeaderCommit, m.Compacted, m.ReadRound)
		b = appendEntries(appendBools(b, m.NeedsReply), m.Entries)
	case *AppendEntriesReply:
		b = appendUints(append(b, kindAppendEntriesReply), m.Index, m.RejectedIndex, m.ReadRound)
		b = appendBools(b, m.Reject, m.Uninitialized)
	case *InstallSnapshot:
		b = wal.AppendRecord(append(b, kindInstallSnapshot), m.Snapshot)
	case *RequestVote:
		b = appendUints(append(b, kindRequestVote), m.LastLog.Term, m.LastLog.Index)
		b = appendBools(b, m.PreVote)
	case *RequestVoteReply:
		b = appendBools(append(b, kindRequestVoteReply), m.PreVote, m.Granted)
		b = codec.AppendString(b, m.Reason)
	case *TimeoutNow:
		b = append(b, kindTimeoutNow)
	}
	e := m.Env()
	return appendUints(b, uint64(e.Txn), uint64(e.Range.Range), uint64(e.Node), uint64(e.From), e.Term)
}

// DecodeMessage decodes the output of AppendMessage.
func DecodeMessage(d *codec.Decoder) (m Message) {
	switch d.Byte() {
	case kindAppendEntries:
		m = &AppendEntries{
			PrevLog: EntryID{d.Uint(), d.Uint()}, LeaderCommit: d.Uint(), Compacted: d.Uint(),
			ReadRound: d.Uint(), NeedsReply: d.Bool(), Entries: decodeEntries(d),
		}
	case kindAppendEntriesReply:
		m = &AppendEntriesReply{
			Index: d.Uint(), RejectedIndex: d.Uint(), ReadRound: d.Uint(),
			Reject: d.Bool(), Uninitialized: d.Bool(),
		}
	case kindInstallSnapshot:
		m = &InstallSnapshot{Snapshot: wal.ReadRecord(d, wal.TypeSnapshot).(*wal.Snapshot)}
	case kindRequestVote:
		m = &RequestVote{LastLog: EntryID{d.Uint(), d.Uint()}, PreVote: d.Bool()}
	case kindRequestVoteReply:
		m = &RequestVoteReply{PreVote: d.Bool(), Granted: d.Bool(), Reason: d.String()}
	default:
		m = new(TimeoutNow)
	}
	e := m.Env()
	e.Txn, e.Range.Range = d.Txn(), base.RangeID(d.Uint32())
	e.Node, e.From, e.Term = base.NodeID(d.Uint32()), base.NodeID(d.Uint32()), d.Uint()
	return m
}

// AppendAny extends msg.Append to Raft messages. It prefixes them with a zero byte, with which no
// other message starts.
func AppendAny(b []byte, m msg.Message) []byte {
	if raftMsg, ok := m.(Message); ok {
		return AppendMessage(append(b, 0), raftMsg)
	}
	return msg.Append(b, m)
}

// AppendWithoutCounters appends encoded, the output of AppendAny, without the numbers in which a
// Raft message differs from its repeats: the term of an election, and the ReadIndex round.
func AppendWithoutCounters(b, encoded []byte) []byte {
	if encoded[0] != 0 {
		return append(b, encoded...)
	}
	switch encoded[1] {
	case kindAppendEntries:
		return appendWithoutUint(b, encoded, 4)
	case kindAppendEntriesReply:
		return appendWithoutUint(b, encoded, 2)
	case kindRequestVoteReply:
		return appendVoteWithoutTerm(b, encoded)
	case kindRequestVote:
		termAt := len(encoded) - 1 // the term is last, and each of its other bytes has the high bit
		for encoded[termAt-1] >= 0x80 {
			termAt--
		}
		return append(b, encoded[:termAt]...)
	}
	return append(b, encoded...)
}

// appendVoteWithoutTerm appends an encoded RequestVoteReply up to its term, which the trace's
// VotedFor may follow.
func appendVoteWithoutTerm(b, encoded []byte) []byte {
	const numBeforeTerm = 4 // the transaction, the range and two nodes
	d := codec.NewDecoder(encoded[2:])
	d.Bool()
	d.Bool()
	d.StringBytes()
	for range numBeforeTerm {
		d.Uint()
	}
	return append(b, encoded[:len(encoded)-d.Remaining()]...)
}

// appendWithoutUint appends an encoded Raft message without the number that numBefore others
// precede.
func appendWithoutUint(b, encoded []byte, numBefore int) []byte {
	d := codec.NewDecoder(encoded[2:])
	for range numBefore {
		d.Uint()
	}
	b = append(b, encoded[:len(encoded)-d.Remaining()]...)
	d.Uint()
	return append(b, encoded[len(encoded)-d.Remaining():]...)
}

// DecodeAny decodes the output of AppendAny.
func DecodeAny(d *codec.Decoder) msg.Message {
	if ahead := *d; ahead.Byte() == 0 {
		d.Byte()
		return DecodeMessage(d)
	}
	return msg.Decode(d)
}
