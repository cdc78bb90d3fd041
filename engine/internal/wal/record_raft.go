package wal

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
)

// This file has the records of a replicated range (rule Q1 in protocol.md). A replica writes
// RaftEntry, Term and Snapshot records to its node's log. The other types occur only inside a
// RaftEntry.

// RaftEntry is an entry of a Raft log. It overwrites any earlier entries at or after its index. It
// is immutable, so replicas may share it.
type RaftEntry struct {
	Range       base.RangeID
	Term, Index uint64
	Commit      uint64 // the leader's commit index; recovery may apply entries up to it
	Record      Record
}

// Term persists a replica's current term and its vote in that term (0 for none).
type Term struct {
	Range base.RangeID
	Term  uint64
	Vote  base.NodeID
}

// Snapshot replaces a replica's state and all its entries (rule Q10). A snapshot without voters
// means that the replica was removed from its group.
type Snapshot struct {
	Range       base.RangeID
	Term, Index uint64 // of the last entry included
	Members     Members
	State       string
}

// NoOp is the entry with which a leader starts its term (rule Q5). The WAL table shows its type as
// EMPTY.
type NoOp struct{}

// Members is a configuration change: the members of the group from this entry on (rule Q11). From
// and To are set while a replica is being moved. To is a learner until it is among the voters.
type Members struct {
	Voters   []base.NodeID
	From, To base.NodeID
}

// IsVoter reports whether node n has a voting replica.
func (r *Members) IsVoter(n base.NodeID) bool { return slices.Contains(r.Voters, n) }

// Has reports whether node n has a replica, as voter or learner.
func (r *Members) Has(n base.NodeID) bool { return n == r.To || r.IsVoter(n) }

// All returns the voters, followed by the learner if there is one.
func (r *Members) All() []base.NodeID {
	if r.To == 0 || r.IsVoter(r.To) {
		return r.Voters
	}
	return append(slices.Clip(r.Voters), r.To)
}

// AnchorCommit is the commit decision in the anchor range, which holds the transaction record. It
// combines the coordinator's Commit with that range's own Committed (rule Q7).
type AnchorCommit struct {
	Committed
	Participants []base.Addr
}

// Commit returns the decision as a Commit record.
func (r *AnchorCommit) Commit() *Commit {
	return &Commit{Txn: r.Txn, StartTS: r.StartTS, CommitTS: r.CommitTS, Participants: r.Participants}
}

// AnchorEnd records that every participant has acknowledged the anchor range's decision (rule Q8a).
type AnchorEnd struct {
	Range   base.RangeID
	Txn     base.TxnID
	StartTS base.TS
}

// Inner returns the record inside a RaftEntry, and any other record unchanged.
func Inner(rec Record) Record {
	if e, is := rec.(*RaftEntry); is {
		return e.Record
	}
	return rec
}

// WritesOf returns the writes that a record carries.
func WritesOf(rec Record) []base.Write {
	switch rec := rec.(type) {
	case *Prepared:
		return rec.Writes
	case *Committed:
		return rec.Writes
	}
	return nil
}

// Implementations of Record.

func (*RaftEntry) Type() Type    { return TypeRaftEntry }
func (*Term) Type() Type         { return TypeTerm }
func (*Snapshot) Type() Type     { return TypeSnapshot }
func (*NoOp) Type() Type         { return TypeNoOp }
func (*Members) Type() Type      { return TypeMembers }
func (*AnchorCommit) Type() Type { return TypeAnchorCommit }
func (*AnchorEnd) Type() Type    { return TypeAnchorEnd }

func (r *RaftEntry) TxnID() base.TxnID { return r.Record.TxnID() }
func (*Term) TxnID() base.TxnID        { return 0 }
func (*Snapshot) TxnID() base.TxnID    { return 0 }
func (*NoOp) TxnID() base.TxnID        { return 0 }
func (*Members) TxnID() base.TxnID     { return 0 }
func (r *AnchorEnd) TxnID() base.TxnID { return r.Txn }

func (r *RaftEntry) RangeID() base.RangeID { return r.Range }
func (r *Term) RangeID() base.RangeID      { return r.Range }
func (r *Snapshot) RangeID() base.RangeID  { return r.Range }
func (*NoOp) RangeID() base.RangeID        { return 0 }
func (*Members) RangeID() base.RangeID     { return 0 }
func (r *AnchorEnd) RangeID() base.RangeID { return r.Range }

func (*NoOp) Detail(nodename.Table) string                 { return "" }
func (*AnchorEnd) Detail(nodename.Table) string            { return "" }
func (r *AnchorCommit) Detail(names nodename.Table) string { return r.Commit().Detail(names) }

func (r *RaftEntry) Detail(names nodename.Table) string {
	return withPosition(r.Record.Detail(names), r.Term, r.Index)
}

func (r *Term) Detail(names nodename.Table) string {
	if r.Vote == 0 {
		return fmt.Sprintf("term %d", r.Term)
	}
	return fmt.Sprintf("vote for %v; term %d", r.Vote.Name(names), r.Term)
}

func (r *Snapshot) Detail(nodename.Table) string {
	return withPosition(r.content(), r.Term, r.Index)
}

func (r *Snapshot) content() string {
	if len(r.Members.Voters) == 0 {
		return "the replica is removed"
	}
	return fmt.Sprintf("%d bytes", len(r.State))
}

func (r *Members) Detail(names nodename.Table) string {
	voters := base.JoinWords(base.NodeNames(names, r.Voters)...)
	if r.To == 0 {
		return voters
	}
	return fmt.Sprintf("%s, moving %v to %v", voters, r.From.Name(names), r.To.Name(names))
}

// withPosition appends the term and index to a detail: `bob=3; term 2 #5`.
func withPosition(detail string, term, index uint64) string {
	if detail != "" {
		detail += "; "
	}
	return fmt.Sprintf("%sterm %d #%d", detail, term, index)
}

func (r *RaftEntry) appendTo(b []byte) []byte {
	b = codec.AppendUint(codec.AppendUint(b, uint64(r.Range)), r.Term)
	b = codec.AppendUint(codec.AppendUint(b, r.Index), r.Index-r.Commit)
	return r.Record.appendTo(append(b, byte(r.Record.Type())))
}

func (r *RaftEntry) decode(d *codec.Decoder) {
	r.Range, r.Term, r.Index = base.RangeID(d.Uint32()), d.Uint(), d.Uint()
	r.Commit = r.Index - d.Uint()
	t := Type(d.Byte())
	if t == TypeRaftEntry { // entries do not nest
		t = 0
	}
	r.Record = ReadRecord(d, t)
}

func (r *Term) appendTo(b []byte) []byte {
	b = codec.AppendUint(codec.AppendUint(b, uint64(r.Range)), r.Term)
	return codec.AppendUint(b, uint64(r.Vote))
}

func (r *Term) decode(d *codec.Decoder) {
	r.Range, r.Term, r.Vote = base.RangeID(d.Uint32()), d.Uint(), base.NodeID(d.Uint32())
}

func (r *Snapshot) appendTo(b []byte) []byte {
	b = codec.AppendUint(codec.AppendUint(b, uint64(r.Range)), r.Term)
	return codec.AppendString(r.Members.appendTo(codec.AppendUint(b, r.Index)), r.State)
}

func (r *Snapshot) decode(d *codec.Decoder) {
	r.Range, r.Term, r.Index = base.RangeID(d.Uint32()), d.Uint(), d.Uint()
	r.Members.decode(d)
	r.State = d.String()
}

// appendTo writes one byte, because every record must have a payload (see PayloadBit).
func (*NoOp) appendTo(b []byte) []byte { return append(b, 0) }

func (*NoOp) decode(d *codec.Decoder) {
	if d.Byte() != 0 {
		d.Fail(ErrUnknownType)
	}
}

func (r *Members) appendTo(b []byte) []byte {
	node := func(b []byte, n base.NodeID) []byte { return codec.AppendUint(b, uint64(n)) }
	return node(node(codec.AppendList(b, r.Voters, node), r.From), r.To)
}

func (r *Members) decode(d *codec.Decoder) {
	node := func(d *codec.Decoder) base.NodeID { return base.NodeID(d.Uint32()) }
	r.Voters, r.From, r.To = codec.List(d, node), node(d), node(d)
}

func (r *AnchorCommit) appendTo(b []byte) []byte {
	return codec.AppendAddrs(r.Committed.appendTo(b), r.Participants)
}

func (r *AnchorCommit) decode(d *codec.Decoder) {
	r.Committed.decode(d)
	r.Participants = codec.Addrs(d)
}

func (r *AnchorEnd) appendTo(b []byte) []byte {
	b = codec.AppendUint(codec.AppendUint(b, uint64(r.Range)), uint64(r.Txn))
	return codec.AppendUint(b, uint64(r.StartTS))
}

func (r *AnchorEnd) decode(d *codec.Decoder) {
	r.Range, r.Txn, r.StartTS = base.RangeID(d.Uint32()), d.Txn(), d.TS()
}
