package msg

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/lock"
	"conclave/engine/view"
)

// Inquire asks the coordinator for the outcome of a transaction (rule D3 in protocol.md).
type Inquire struct{ toCoordinator }

// PeerInquire (ASK) asks another participant for the outcome (D4, cooperative termination).
// Header.Range is the recipient, and Header.Node is the coordinator that did not answer.
type PeerInquire struct {
	toParticipant
	From  base.Addr // the sender
	Start base.TS
	// Expired is true if the sender's Percolator lock is older than lock-ttl (E2).
	Expired bool
}

// Status is what a coordinator or participant knows about a transaction's outcome.
type Status uint8

// The answers to Inquire and PeerInquire.
const (
	Pending   Status = iota + 1 // the coordinator has no durable decision yet (D3)
	Committed                   // the decision is commit
	Aborted                     // decided, presumed, or aborted because of this inquiry
	InDoubt                     // the peer is prepared too (D4)
	NoRecord                    // the outcome is unknown, or has been forgotten (D4, G2)
)

// String returns the status as the trace prints it.
func (s Status) String() string {
	return [...]string{
		"", view.StatusPending, view.StatusCommitted, view.StatusAborted, view.StatusPrepared,
		view.StatusUnknown,
	}[s]
}

// Outcome answers Inquire and PeerInquire. Header.Range is the participant that asked. From is the
// participant that answers, or zero for the coordinator.
type Outcome struct {
	toParticipant
	From                       base.Addr
	Status                     Status
	AwaitsClient               bool // with Pending: a client decides, which may take long (C8)
	CommitTS                   base.TS
	LowWatermark, TxnWatermark base.TS
}

// IsFromCoordinator reports whether the coordinator has sent m, and not another participant.
func (m *Outcome) IsFromCoordinator() bool { return m.From.Range == 0 }

// Probe is a deadlock probe on its way to the participant where the last transaction of Path waits.
// That participant forwards it to the coordinator of each holder, as a HolderProbe (L3).
type Probe struct {
	toParticipant
	Path       lock.Path
	Exhaustive bool // follow every wait, however long the path is
}

// HolderProbe (CHASE) is a deadlock probe on its way to the coordinator of Header.Txn, which blocks
// the last transaction of Path. The coordinator forwards it along its own waits (L3).
type HolderProbe struct {
	toCoordinator
	Path       lock.Path
	Exhaustive bool // copied from the Probe
}

// Victim informs the coordinator of Header.Txn that its wait number Wait is part of a deadlock, and
// that it was chosen as the victim (L3). It passes between two coordinators, so Header.Range is
// zero.
type Victim struct {
	toCoordinator
	Wait  uint64
	Cycle lock.Path
}

// The methods below implement Message.

func (*Inquire) Kind() string     { return view.MsgInquire }
func (*PeerInquire) Kind() string { return view.MsgAskPeer }
func (*Outcome) Kind() string     { return view.MsgOutcome }
func (*Probe) Kind() string       { return view.MsgProbe }
func (*HolderProbe) Kind() string { return view.MsgDeadlockProbe }
func (*Victim) Kind() string      { return view.MsgVictim }

func (*Inquire) Facts() base.Facts { return base.Facts{} }

func (m *PeerInquire) Facts() base.Facts {
	if m.Expired {
		return base.Facts{Status: "expired"}
	}
	return base.Facts{}
}

func (m *Outcome) Facts() base.Facts {
	f := base.Facts{Status: m.Status.String()}
	if m.Status == Committed {
		f.TS = uint64(m.CommitTS)
	}
	return f
}

func (m *Probe) Facts() base.Facts       { return pathFacts(m.Path) }
func (m *HolderProbe) Facts() base.Facts { return pathFacts(m.Path) }
func (m *Victim) Facts() base.Facts      { return pathFacts(m.Cycle) }

func pathFacts(p lock.Path) base.Facts { return base.Facts{Who: p.Txns(), Text: p.String()} }
