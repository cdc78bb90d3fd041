package txn

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/view"
)

// Phase is the state of a transaction at its coordinator, under any protocol.
type Phase uint8

// The phases.
const (
	Active    Phase = iota // the client is running statements
	Preparing              // COMMIT has begun, and there is no decision yet
	Deciding               // the decision is appended but not yet durable
	Notifying              // the decision is durable, and is resent until all have acknowledged
	Resolving              // an unknown outcome was reported; the participants are still queried
	Ended                  // finished
)

// String returns the phase's name in views, where scripts compare it. For Preparing, views show the
// protocol's own name for its current step.
func (p Phase) String() string {
	return [...]string{
		Active:    view.PhaseActive,
		Preparing: "preparing",
		Deciding:  view.PhaseLoggingCommit,
		Notifying: view.PhaseNotifying,
		Resolving: view.PhaseQuerying,
		Ended:     view.TxnEnded,
	}[p]
}

// Options holds the options of BEGIN.
type Options struct {
	Isolation   base.Isolation
	ReadOnly    bool
	Pessimistic bool
	Locking     bool // strict two-phase locking; it implies Pessimistic
	Priority    base.Priority
	Autocommit  bool // a single statement; it needs no second snapshot
	// ReadsWithLock lets one request lock and read a key (L9). Only the server sets it.
	ReadsWithLock bool
	AsOf          base.TS // the timestamp of a historical read, or 0
}

// Mode returns the kind of concurrency control, as views name it.
func Mode(isPessimistic, isLocking bool) string {
	switch {
	case isLocking:
		return view.ModeLocking
	case isPessimistic:
		return view.ModePessimistic
	}
	return view.ModeOptimistic
}

// Txn is a client's transaction on its coordinating node.
type Txn struct {
	ID    base.TxnID
	Node  base.NodeID
	Start base.TS // with a placed oracle, 0 until the first data statement
	Options
	Phase    Phase
	Protocol base.Protocol // as set at BEGIN
	Reply    Reply
	Wait     Wait

	replyPending bool // Reply has not been delivered to the client yet

	snapshot                   base.TS
	LowWatermark, TxnWatermark base.TS // as of the last timestamp allocated (G1, G2)
	writes                     buffer
	undo                       *undoLog    // nil if there is no savepoint
	reads                      []base.Read // the read set, under SERIALIZABLE
	lockState                  *lockState  // nil until needed
	lockRanges                 []base.Addr // ranges that may hold a lock, even if no grant arrived

	uncertainty uncertainty       // of the snapshot
	pinned      pinnedSnapshot    // by the latest read with SetsSnapshot
	tsRequest   *timestampRequest // nil unless the oracle is placed

	numWaits  uint64    // the number of waits so far; identifies a wait in probes
	wasProbed bool      // another transaction is known to have waited for this one (L3, L10)
	seq       uint64    // the number of the latest statement request
	statement statement // the current data operation, while Active

	Parts      []Participant // the participants in key order, from COMMIT on
	Addrs      []base.Addr   // the addresses of Parts
	unanswered int           // the number of Parts that have not Answered
	storage    *storage      // allocated on first use
}

// Init begins a new transaction in t and allocates its start timestamp. It works in place because a
// Txn is embedded in a larger struct. Like the other methods, it performs no I/O but appends
// effects (sends, timers, trace events) to out.
func (t *Txn) Init(id base.TxnID, node base.NodeID, o Options, out *effect.List) {
	var stamp oracle.Stamp
	if !out.Oracle.IsRemote() {
		stamp = out.NextStartTS(id, node)
	}
	t.ID, t.Node, t.Options, t.Protocol = id, node, o, out.Settings.Protocol
	t.Start, t.snapshot = stamp.TS, stamp.TS
	t.LowWatermark, t.TxnWatermark = stamp.LowWatermark, stamp.TxnWatermark
	if o.AsOf != 0 {
		out.Oracle.EndSnapshot(t.Start)
		out.Oracle.Pin(o.AsOf)
		t.snapshot = o.AsOf
	} else if out.Oracle.Source != nil {
		t.beginUncertainty(out)
	}
	t.statement.txn = t
}

// RenewStart replaces the start timestamp of an unused transaction with a new one.
func (t *Txn) RenewStart(out *effect.List) {
	out.Oracle.EndSnapshot(t.Start)
	out.Oracle.EndTxn(t.Start)
	t.Init(t.ID, t.Node, t.Options, out)
}

// Clear prepares t for another Init.
func (t *Txn) Clear() {
	kept := t.storage
	if kept != nil {
		kept.clear(t.lockState != nil)
	}
	*t = Txn{}
	t.storage = kept
}

// Recover initializes t, which must be zero, as a decided transaction found in the log.
func (t *Txn) Recover(id base.TxnID, node base.NodeID, start base.TS, parts []base.Addr) {
	t.ID, t.Node, t.Start, t.Phase, t.Addrs = id, node, start, Notifying, parts
	for _, a := range parts {
		t.Parts = append(t.Parts, Participant{Addr: a, Vote: VoteYes})
	}
	t.StartRound()
	t.statement.txn = t // isCurrent needs it to reject stale replies
}

// Snapshot returns the timestamp at which the transaction reads.
func (t *Txn) Snapshot() base.TS { return t.snapshot }

// IsUnused reports whether the transaction has not read, written or locked anything, other than
// with the locks that precede its snapshot.
func (t *Txn) IsUnused() bool {
	return t.Phase == Active && t.seq == t.lockState.orEmpty().unusedSeq && !t.HasWritten()
}

// HasWritten reports whether a write is buffered.
func (t *Txn) HasWritten() bool { return t.writes.len() > 0 }

// WritesIn returns the writes to a span, in key order.
func (t *Txn) WritesIn(span base.Span) (writes []base.Write) {
	t.writes.ascend(span, func(w base.Write) bool {
		writes = append(writes, w)
		return true
	})
	return writes
}

// BufferedWrites returns up to limit writes of an active transaction, in key order, and the number
// of further writes.
func (t *Txn) BufferedWrites(limit int) (writes []base.Write, more int) {
	if t.Phase != Active {
		return nil, 0
	}
	t.writes.ascend(base.Span{}, func(w base.Write) bool {
		writes = append(writes, w)
		return len(writes) < limit
	})
	return writes, t.writes.len() - len(writes)
}

// FirstBufferedWrite returns the write of an active transaction with the smallest key at or after
// from.
func (t *Txn) FirstBufferedWrite(from string) (first base.Write, exists bool) {
	if t.Phase != Active {
		return first, false
	}
	t.writes.ascend(base.Span{Lo: from}, func(w base.Write) bool {
		first = w
		exists = true
		return false
	})
	return first, exists
}

// Head returns the header for a message to a participant.
func (t *Txn) Head(addr base.Addr) msg.Header {
	meta := msg.TxnMeta{Protocol: t.Protocol, Priority: t.Priority}
	return msg.Header{Txn: t.ID, Range: addr, Node: t.Node, TxnMeta: meta}
}

// SetReply finishes the current operation with the reply r.
func (t *Txn) SetReply(r Reply, out *effect.List) {
	*t.NewReply(out) = r
}

// NewReply finishes the current operation, and returns an empty reply for the caller to fill in.
func (t *Txn) NewReply(out *effect.List) *Reply {
	t.Reply = Reply{}
	t.replyPending = true
	if t.lockState != nil {
		t.endOperation(out)
	}
	out.Answer(t.ID)
	return &t.Reply
}

// ReplyDelivered is called when the client receives Reply. It also clears Wait.
func (t *Txn) ReplyDelivered() {
	t.replyPending = false
	t.Wait = Wait{}
}

// End ends the transaction on this node and at the oracle. The participants know the outcome or
// will inquire.
func (t *Txn) End(out *effect.List) {
	t.Phase = Ended
	if t.lockState != nil {
		out.StopTimer(&t.lockState.timer)
	}
	if t.tsRequest != nil {
		t.CloseTimestampRequest(out)
	}
	out.Oracle.EndTxn(t.Start)
	out.Forget(t.ID)
}

// EndSnapshot closes the snapshot, which allows its versions to be garbage collected (rule G1 in
// protocol.md). It must stay open while a PREPARE is in flight. Otherwise a newer tombstone
// could be collected before the conflict check has seen it (P2.3).
func (t *Txn) EndSnapshot(out *effect.Shared) {
	if t.AsOf != 0 {
		out.Oracle.Unpin(t.AsOf)
	} else {
		out.Oracle.EndSnapshot(t.Start)
	}
}

// AbortActive aborts an active transaction, even during a statement. It releases the locks at once
// (L6) and reports the reason to the client.
func (t *Txn) AbortActive(reason msg.Reason, out *effect.List) {
	t.statement.abandon(out)
	t.SetReply(Reply{Failure: reason, Aborted: true}, out)
	t.EndSnapshot(&out.Shared)
	t.ReleaseLocks(out)
	t.End(out)
}

// ReleaseLocks sends RELEASE to each range that may hold a lock or a queued request and is not a
// participant (L6).
func (t *Txn) ReleaseLocks(out *effect.List) {
	for _, a := range t.lockRanges {
		if t.FindPart(a.Range) == nil {
			m := &msg.Release{}
			m.Header = t.Head(a)
			out.Send(m)
		}
	}
}

// Receive handles a reply to the current statement, or a WAITING for any request.
func (t *Txn) Receive(m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.ReadReply:
		t.HandleReadReply(m, out)
	case *msg.ScanReply:
		t.statement.handleScanReply(m, out)
	case *msg.LockReply:
		t.statement.handleLockReply(m, out)
	case *msg.Waiting:
		t.handleWaiting(m, out)
	case *msg.WrongRange: // look the range up again (X1)
		if t.statement.isCurrent(m.Seq) && m.Range == t.statement.Addr {
			t.statement.startRequest(out)
		}
	}
}

// HandleRefused fails the statement if its request was returned because the node is down. The
// request had no effect there (D1).
func (t *Txn) HandleRefused(m msg.Message, reason msg.Reason, out *effect.List) {
	seq := uint64(0)
	switch m := m.(type) {
	case *msg.Read:
		seq = m.Seq
	case *msg.Scan:
		seq = m.Seq
	case *msg.Lock:
		seq = m.Seq
	}
	if t.statement.isCurrent(seq) {
		t.statement.fail(reason, out)
	}
}

// HandleTimeout fails a statement whose request has timed out.
func (t *Txn) HandleTimeout(reason msg.Reason, out *effect.List) { t.statement.fail(reason, out) }

// ResendStatement resends the statement's request if that is due (P5, Q9).
func (t *Txn) ResendStatement(out *effect.List) {
	if s := &t.statement; s.NeedsResend(out.Settings) {
		s.send(out)
		s.scheduleResend(statementArg, out)
	}
}
