package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// named is two-phase commit in which a client makes the decision: a prepared transaction in the
// sense of XA and PostgreSQL. To the participants it looks like any other two-phase commit.
//
//	PREPARE name              PREPARE ▸  ◂ VOTE   ● PROMISED   ok
//	  ... any amount of time and crashes; inquiries are answered PENDING ...
//	COMMIT PREPARED name      ● COMMIT    committed     COMMIT ▸  ◂ ACK   ● END
//	ROLLBACK PREPARED name    ● ABORTED   rolled back   ABORT ▸
//
// PROMISED is the name of the wal.PreparedTxn record. Once it is logged, presumed abort no longer
// applies, because recovery would restore the transaction. A rollback must therefore force an
// ABORTED record.
type named struct {
	twoPhase
	name  string
	stage stage
}

// stage is the progress of a named transaction.
type stage uint8

const (
	voting           stage = iota
	loggingPrepared        // PROMISED is appended
	awaitingClient         // PROMISED is durable
	committing             // COMMIT is appended
	aborting               // ABORTED is appended
	awaitingCommitTS       // COMMIT PREPARED waits for its commit timestamp (K7)
)

func newNamed(*Coordinator) Protocol { return &named{} }

// named returns the protocol of a named transaction, or nil for any other.
func (c *Coordinator) named() *named {
	if c.variant != namedVariant {
		return nil
	}
	return c.protocol.(*named)
}

// Prepare handles the client's PREPARE name. It always uses two-phase commit, whatever the settings
// are (rule C7 in protocol.md).
func (c *Coordinator) Prepare(name string, out *effect.List) {
	c.Protocol = protocol.TwoPhase
	c.plan(out)
	c.setVariant(namedVariant)
	c.named().name, c.Phase = name, txn.Preparing
	if len(c.Parts) == 0 {
		c.protocol.Advance(c, out)
		return
	}
	out.Point(crashpoint.PrepareSend, c.ID)
	c.protocol.SendRequests(c, out)
}

// Advance runs after the last vote, and after each record has become durable.
func (n *named) Advance(c *Coordinator, out *effect.List) {
	switch {
	case n.stage == voting: // all have voted yes (C8)
		n.stage = loggingPrepared
		c.EndSnapshot(&out.Shared)
		out.AppendDecision(c.PreparedRecord())
	case n.stage == loggingPrepared:
		n.stage = awaitingClient
		c.SetReply(txn.Reply{Phases: c.Phases(), Votes: c.Votes()}, out)
	case n.stage == awaitingCommitTS:
		n.commit(c, out)
	case n.stage == aborting:
		n.announceAbort(c, msg.Reason{Code: msg.RolledBack}, out)
	case n.stage == committing && len(c.Parts) == 0:
		c.SetReply(txn.Reply{Committed: true}, out)
		c.ReleaseLocks(out)
		c.finish(out)
	case n.stage == committing:
		n.announceCommit(c, out)
	}
}

// Decide commits or rolls back a transaction for which AwaitsClient is true (C9).
func (c *Coordinator) Decide(commit bool, out *effect.List) {
	n := c.named()
	switch n.stage = committing; {
	case !commit:
		n.stage = aborting
		out.AppendDecision(&wal.Aborted{Txn: c.ID, StartTS: c.Start})
	case len(c.Parts) == 0: // no participant will acknowledge, so no END follows
		out.AppendDecision(&wal.Commit{Txn: c.ID, StartTS: c.Start})
	default:
		n.commit(c, out)
	}
}

// commit appends COMMIT as soon as the commit timestamp may be logged.
func (n *named) commit(c *Coordinator, out *effect.List) {
	n.stage = awaitingCommitTS
	if c.awaitCommitTS(out) {
		n.stage = committing
		n.appendCommit(c, out)
	}
}

// RecoverPrepared initializes c, which must be zero, from a PROMISED record that no decision
// follows in the log (C10).
func (c *Coordinator) RecoverPrepared(rec *wal.PreparedTxn, node base.NodeID) {
	c.Txn.Recover(rec.Txn, node, rec.StartTS, rec.Participants)
	for i := range c.Parts {
		c.MarkAnswered(&c.Parts[i])
	}
	c.setVariant(namedVariant)
	c.named().name, c.named().stage, c.Phase = rec.Name, awaitingClient, txn.Preparing
}

// Name returns the name that the client gave in PREPARE, or "".
func (c *Coordinator) Name() string {
	if n := c.named(); n != nil {
		return n.name
	}
	return ""
}

// AwaitsClient reports whether the transaction is durably prepared and waits for COMMIT PREPARED or
// ROLLBACK PREPARED.
func (c *Coordinator) AwaitsClient() bool {
	return c.variant == namedVariant && c.named().stage == awaitingClient
}

// WasPrepared reports whether PROMISED has become durable. A client may have decided since.
func (c *Coordinator) WasPrepared() bool {
	return c.variant == namedVariant && c.named().stage >= awaitingClient
}

// PreparedRecord returns the PROMISED record that a checkpoint must keep (C10), or nil.
func (c *Coordinator) PreparedRecord() *wal.PreparedTxn {
	n := c.named()
	if n != nil &&
		(n.stage == loggingPrepared || n.stage == awaitingClient || n.stage == awaitingCommitTS) {
		return &wal.PreparedTxn{Txn: c.ID, StartTS: c.Start, Name: n.name, Participants: c.Addrs}
	}
	return nil
}

// awaitsNamedSync reports whether a named transaction is waiting for a record to become durable.
func (c *Coordinator) awaitsNamedSync() bool {
	return c.variant == namedVariant && c.Irrevocable() && !c.AwaitsClient() &&
		c.named().stage != awaitingCommitTS
}

// Irrevocable is true after the last vote: from then on only a client can decide.
func (n *named) Irrevocable() bool { return n.stage != voting }

func (n *named) PhaseName() string {
	return [...]string{
		voting:           view.PhaseVoting,
		loggingPrepared:  view.PhaseLoggingPrepare,
		awaitingClient:   view.PhaseAwaitingDecision,
		committing:       view.PhaseLoggingCommit,
		aborting:         view.PhaseLoggingAbort,
		awaitingCommitTS: view.PhaseLoggingCommit,
	}[n.stage]
}

func (n *named) HandleFailure(
	c *Coordinator, p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	if n.stage == voting {
		n.twoPhase.HandleFailure(c, p, m, reason, out)
	}
}

func (n *named) AppendProtocolState(_ *Coordinator, b []byte) []byte {
	return append(codec.AppendString(b, n.name), byte(n.stage))
}

func (n *named) DecodeProtocolState(_ *Coordinator, d *codec.Decoder) {
	n.name, n.stage = d.String(), stage(d.Byte())
	if n.stage > awaitingCommitTS {
		d.Fail(errState)
	}
}
