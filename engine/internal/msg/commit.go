package msg

import (
	"fmt"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/view"
)

// These are the messages of two-phase and one-phase commit. LowWatermark and TxnWatermark tell a
// participant which old versions and outcomes it may discard; package oracle defines them.

// Batch is the part of a transaction that belongs to one participant: its writes in key order, the
// reads to validate, and the locks that it relies on.
type Batch struct {
	Start  base.TS
	Writes []base.Write
	Reads  []base.Read
	Locks  []base.HeldLock
}

// Prepare asks a participant for its vote (rule P2 in protocol.md).
type Prepare struct {
	toParticipant
	Batch
	Participants               []base.Addr
	LowWatermark, TxnWatermark base.TS
}

// Vote answers Prepare. Reason explains a no vote.
type Vote struct {
	toCoordinator
	Yes    bool
	Reason Reason
}

// Commit informs a participant of the decision to commit (C2, C3).
type Commit struct {
	toParticipant
	CommitTS                   base.TS
	LowWatermark, TxnWatermark base.TS
}

// Abort informs a participant of the decision to abort (C1, C5). Start determines how long the
// participant must remember the outcome.
type Abort struct {
	toParticipant
	Start    base.TS
	NeedsAck bool // the coordinator resends it until it is acknowledged (C14)
}

// Ack confirms that the participant's record of the decision is durable (C3, C14), or that the
// transaction is not prepared there.
type Ack struct{ toCoordinator }

// OnePhase asks the only participant of a transaction to validate and commit it (C6).
type OnePhase struct {
	toParticipant
	Batch
	KeepSnapshot bool    // the snapshot must stay open, as more checks will use it (G1)
	CommitTS     base.TS // always 0, except under mutant OnePhaseTSFromCoordinator
}

// OnePhaseReply (ENDED) answers OnePhase and Withdraw. The transaction either committed at CommitTS
// or aborted for Reason.
type OnePhaseReply struct {
	toCoordinator
	CommitTS base.TS // 0 if it did not commit
	Reason   Reason
}

// Withdraw asks a participant to cancel a one-phase request and report the outcome. A participant
// that has not committed the transaction aborts it before it answers (C6).
type Withdraw struct {
	toParticipant
	Start base.TS
}

// The methods below implement Message.

func (*Prepare) Kind() string       { return view.MsgPrepare }
func (*Vote) Kind() string          { return view.MsgVote }
func (*Commit) Kind() string        { return view.MsgCommit }
func (*Abort) Kind() string         { return view.MsgAbort }
func (*Ack) Kind() string           { return view.MsgAck }
func (*OnePhase) Kind() string      { return view.MsgOnePhase }
func (*OnePhaseReply) Kind() string { return view.MsgOnePhaseReply }
func (*Withdraw) Kind() string      { return view.MsgWithdraw }

// facts lists the first few written keys.
func (b *Batch) facts() base.Facts {
	var keys []string
	for i := range b.Writes {
		if i == 3 {
			keys = append(keys, fmt.Sprintf("and %d more", len(b.Writes)-i))
			break
		}
		keys = append(keys, b.Writes[i].Key)
	}
	return base.Facts{Text: strings.Join(keys, " ")}
}

func (m *Prepare) Facts() base.Facts  { return m.facts() }
func (m *OnePhase) Facts() base.Facts { return m.facts() }
func (m *Commit) Facts() base.Facts   { return base.Facts{TS: uint64(m.CommitTS)} }
func (*Abort) Facts() base.Facts      { return base.Facts{} }
func (*Ack) Facts() base.Facts        { return base.Facts{} }
func (*Withdraw) Facts() base.Facts   { return base.Facts{} }

func (m *Vote) Facts() base.Facts {
	if m.Yes {
		return base.Facts{Status: view.VoteYes}
	}
	return m.Reason.Facts(view.VoteNo)
}

func (m *OnePhaseReply) Facts() base.Facts {
	if m.CommitTS != 0 {
		return base.Facts{Status: view.StatusCommitted, TS: uint64(m.CommitTS)}
	}
	return m.Reason.Facts(view.StatusAborted)
}
