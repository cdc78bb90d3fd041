package txn

import (
	"errors"
	"math"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/operation"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// The canonical encoding of a transaction contains exactly the state that affects its future
// behaviour, so two transactions that react alike to all inputs have the same encoding. The content
// depends on the phase:
//
//	Active      the current statement; the writes, reads and locks, sorted by key; the ranges
//	            that were asked for locks, in that order, which is also the order of release
//	Preparing   each participant's request, and its batch until it has replied; the ranges that
//	            were asked for locks
//	Deciding    the participants; the ranges that were asked for locks
//	Notifying   the participants, and which of them have replied
//	Resolving   the same
//	Ended       nothing
//
// A reply is included until it is delivered to the client. The list of participant addresses and
// the number of outstanding replies are derived. The write buffer is omitted after COMMIT, when it
// has been divided into batches, and so is a finished statement.
//
// Only whether a timer is running is encoded; its deadline belongs to the scheduler. After
// decoding, Timers lists the running timers so that they can be registered again.

var errState = errors.New("txn: malformed transaction state")

// AppendState appends the canonical encoding of the transaction.
func (t *Txn) AppendState(b []byte) []byte {
	b = codec.AppendUint(b, uint64(t.ID))
	b = codec.AppendCoordinator(b, t.Node, t.Protocol)
	b = appendTS(b, t.Start)
	b = codec.AppendPriority(append(b, byte(t.Isolation)), t.Priority)
	b = codec.AppendBool(b, t.ReadOnly)
	b = codec.AppendBool(codec.AppendBool(b, t.Pessimistic), t.Locking)
	b = codec.AppendBool(b, t.Autocommit)
	b = appendTS(b, t.AsOf)
	b = append(b, byte(t.Phase))
	b = codec.AppendBool(b, t.replyPending)
	if t.replyPending {
		b = t.Reply.append(b)
	}
	b = t.lockState.orEmpty().appendTimeout(t.Wait.append(b))
	b = t.lockState.orEmpty().wound.append(b)
	if t.Phase != Resolving && t.Phase != Ended {
		b = appendTS(appendTS(b, t.LowWatermark), t.TxnWatermark)
	}
	switch t.Phase {
	case Active:
		return t.appendActive(b)
	case Ended:
		return b
	}
	return t.appendParts(b)
}

// DecodeState reads what AppendState wrote into t, which must be zero. It works in place because a
// Txn is embedded in a larger struct.
func (t *Txn) DecodeState(d *codec.Decoder) {
	t.ID = d.Txn()
	t.Node, t.Protocol = codec.Coordinator(d)
	t.Start = d.TS()
	t.Isolation, t.Priority = base.Isolation(d.Byte()), codec.Priority(d)
	t.ReadOnly, t.Pessimistic, t.Locking = d.Bool(), d.Bool(), d.Bool()
	t.Autocommit, t.AsOf = d.Bool(), d.Snapshot()
	t.Phase = Phase(d.Byte())
	if t.Isolation > base.Serializable || t.Phase > Ended {
		d.Fail(errState)
	}
	t.statement.txn = t
	t.snapshot = t.Start
	t.replyPending = d.Bool()
	if t.replyPending {
		t.Reply = decodeReply(d)
	}
	t.Wait = decodeWait(d)
	t.decodeTimeout(d)
	t.decodeWound(d)
	if t.Phase != Resolving && t.Phase != Ended {
		t.LowWatermark, t.TxnWatermark = d.TS(), d.Watermark()
	}
	switch t.Phase {
	case Active:
		t.decodeActive(d)
	case Ended:
	default:
		t.decodeParts(d)
	}
}

// Timers calls fn for each running timer, in a fixed order, with the kind and argument to pass to
// the coordinator when it fires. A timer that was just decoded has no handle yet.
func (t *Txn) Timers(fn func(kind uint8, arg uint64, timer *effect.Timer)) {
	visit := func(arg uint64, r *Request) {
		if r.voteTimer.Running {
			fn(TimerVote, arg, &r.voteTimer)
		}
		if r.resendTimer.Running {
			fn(TimerResend, arg, &r.resendTimer)
		}
	}
	if l := t.lockState; l != nil && l.timer.Running {
		fn(TimerLock, statementArg, &l.timer)
	}
	visit(statementArg, &t.statement.Request)
	for i := range t.Parts {
		visit(t.Parts[i].timerArg(), &t.Parts[i].Request)
	}
}

func (t *Txn) appendActive(b []byte) []byte {
	b = appendTS(appendTS(b, t.snapshot), t.pinned.ts)
	b = codec.AppendUint(b, uint64(t.writes.len()))
	t.writes.ascend(base.Span{}, func(w base.Write) bool {
		b = codec.AppendWrite(b, &w)
		return true
	})
	b = t.undo.append(b)
	b = codec.AppendReadSet(b, sortReads(slices.Clone(t.reads))) // their order does not matter
	b = t.lockState.orEmpty().appendLocks(b)
	b = codec.AppendAddrs(b, t.lockRanges)
	b = t.appendWaits(b)
	b = codec.AppendUint(b, t.seq)
	b = codec.AppendBool(b, t.statement.Pending)
	if t.statement.Pending {
		b = t.statement.append(b)
	}
	return b
}

func (t *Txn) decodeActive(d *codec.Decoder) {
	t.snapshot, t.pinned.ts = d.Snapshot(), d.Snapshot()
	for i, n, last := 0, d.Count(), ""; i < n && d.Err() == nil; i++ {
		w := codec.Write(d)
		if i > 0 && w.Key <= last {
			d.Fail(errState)
		}
		t.writes.put(w.Key, w.Value, w.CheckTS)
		last = w.Key
	}
	t.undo = decodeUndoLog(d)
	t.reads = codec.ReadSet(d)
	t.locks().decodeLocks(d)
	t.lockRanges = codec.Addrs(d)
	if t.lockState.rangesBefore > len(t.lockRanges) ||
		!slices.Equal(t.reads, sortReads(slices.Clone(t.reads))) {
		d.Fail(errState)
	}
	t.decodeWaits(d)
	t.seq = d.Uint()
	t.statement.Pending = d.Bool()
	if t.statement.Pending {
		t.statement.decode(d)
	}
}

func (t *Txn) appendWaits(b []byte) []byte {
	return codec.AppendBool(codec.AppendUint(b, t.numWaits), t.wasProbed)
}

func (t *Txn) decodeWaits(d *codec.Decoder) { t.numWaits, t.wasProbed = d.Uint(), d.Bool() }

func (t *Txn) appendParts(b []byte) []byte {
	if t.Phase == Preparing || t.Phase == Deciding {
		b = codec.AppendAddrs(b, t.lockRanges)
	}
	if t.Phase == Preparing {
		b = t.appendWaits(b)
	}
	b = codec.AppendUint(b, uint64(len(t.Parts)))
	for i := range t.Parts {
		p := &t.Parts[i]
		b = codec.AppendAddr(b, p.Addr)
		b = append(b, byte(p.Vote))
		b = codec.AppendBool(b, p.Answered)
		b = codec.AppendBool(b, p.isReadOnly())
		if t.Phase != Preparing {
			continue
		}
		b = codec.AppendBool(b, p.Pending)
		if p.Pending {
			b = p.Request.append(b)
		}
		if t.Protocol.Describe().UsesAnchor {
			b = codec.AppendBool(b, p.AllRefused())
		}
		if !p.Answered {
			b = msg.AppendBatch(b, &p.Batch)
		}
	}
	return b
}

func (t *Txn) decodeParts(d *codec.Decoder) {
	if t.Phase == Preparing || t.Phase == Deciding {
		t.lockRanges = codec.Addrs(d)
	}
	if t.Phase == Preparing {
		t.decodeWaits(d)
	}
	t.setParts(codec.List(d, func(d *codec.Decoder) (p Participant) {
		p.Addr = codec.Addr(d)
		p.Vote = VoteValue(d.Byte())
		p.Answered = d.Bool()
		p.wasReadOnly = d.Bool()
		if p.Addr.Range == 0 || p.Vote > VoteNo { // no range has ID 0
			d.Fail(errState)
		}
		if t.Phase != Preparing {
			return p
		}
		p.Pending = d.Bool()
		if p.Pending {
			p.Request.decode(d)
		}
		if t.Protocol.Describe().UsesAnchor && d.Bool() {
			// Only whether all transmissions were rejected is encoded, and this makes AllRefused
			// true.
			p.Refusals = 1
		}
		if !p.Answered {
			p.Batch = msg.DecodeBatch(d)
		}
		return p
	}))
}

// append encodes a pending request. A closed request has no state except its address.
func (r *Request) append(b []byte) []byte {
	b = codec.AppendBool(b, r.voteTimer.Running)
	b = codec.AppendBool(b, r.resendTimer.Running)
	b = codec.AppendUint(b, r.waitID)
	b = codec.AppendBool(b, r.reported != nil)
	if r.reported != nil {
		b = r.reported.append(b)
	}
	return b
}

func (r *Request) decode(d *codec.Decoder) {
	r.voteTimer.Running, r.resendTimer.Running = d.Bool(), d.Bool()
	r.waitID = d.Uint()
	if d.Bool() {
		r.reported = new(decodeWait(d))
	}
}

// append encodes the current statement.
func (s *statement) append(b []byte) []byte {
	b = codec.AppendAddr(b, s.Addr)
	b = s.Request.append(b)
	b = append(b, byte(s.op.Kind), byte(s.op.Lock), byte(s.op.IfLocked), byte(s.op.Part))
	b = codec.AppendString(b, s.op.Key)
	b = codec.AppendString(b, s.op.To)
	b = codec.AppendString(b, s.op.Value)
	b = codec.AppendUint(b, uint64(s.op.Limit))
	b = codec.AppendUint(b, uint64(s.op.By))
	b = appendOptional(b, s.op.Old)
	b = appendOptional(b, s.op.New)
	b = appendTS(b, s.readTS)
	b = codec.AppendBool(codec.AppendBool(b, s.locked), s.op.SameSnapshot)
	b = codec.AppendBool(b, s.op.isTableLock())
	if s.op.Kind == view.OpScan {
		b = codec.AppendList(codec.AppendBool(b, s.op.Reverse), s.op.batchKeys(), codec.AppendString)
		b = msg.AppendPairs(b, s.tombstones)
		b = codec.AppendSpan(b, s.rest)
		b = codec.AppendSpan(b, s.piece)
		b = msg.AppendPairs(msg.AppendPairs(b, s.results), s.found)
		b = codec.AppendList(b, s.skipped, codec.AppendString)
		b = codec.AppendBool(codec.AppendBool(b, s.done), s.needsRescan)
	}
	return b
}

func (s *statement) decode(d *codec.Decoder) {
	s.Addr = codec.Addr(d)
	s.Request.decode(d)
	s.op = &Op{
		Kind: view.OpKind(d.Byte()), Lock: decodeMode(d), IfLocked: view.IfLocked(d.Byte()),
		Part: view.OpPart(d.Byte()),
		Key:  d.String(), To: d.String(), Value: d.String(),
		Limit: decodeInt(d), By: int64(d.Uint()), Old: decodeOptional(d), New: decodeOptional(d),
	}
	if !operation.AccessesKeys(s.op.Kind) {
		d.Fail(errState)
	}
	s.readTS, s.locked = d.Snapshot(), d.Bool()
	s.op.SameSnapshot = d.Bool()
	if isTableLock := d.Bool(); isTableLock {
		s.op.Filter = tooling.TableLock{}
	}
	if s.op.Kind == view.OpScan {
		s.scanState = new(scanState)
		s.op.Reverse = d.Bool()
		if keys := codec.List(d, (*codec.Decoder).String); keys != nil {
			s.op.Keys = &keys
		}
		s.tombstones = msg.DecodePairs(d)
		s.rest, s.piece, s.results = codec.Span(d), codec.Span(d), msg.DecodePairs(d)
		s.found, s.skipped = msg.DecodePairs(d), codec.List(d, (*codec.Decoder).String)
		s.done, s.needsRescan = d.Bool(), d.Bool()
		if !s.locked && len(s.found) == 0 {
			d.Fail(errState)
		}
	}
}

func (r *Reply) append(b []byte) []byte {
	b = msg.AppendReason(b, r.Failure)
	b = codec.AppendBool(b, r.Aborted)
	b = codec.AppendBool(b, r.Found)
	b = codec.AppendVersion(b, r.Version)
	b = codec.AppendVersion(b, r.Previous)
	b = codec.AppendBool(b, r.Pairs != nil)
	b = msg.AppendPairs(msg.AppendPairs(b, r.Pairs), r.Tombstones)
	b = codec.AppendBool(b, r.Committed)
	b = appendTS(b, r.CommitTS)
	b = codec.AppendUint(b, uint64(r.Phases))
	return codec.AppendList(b, r.Votes, func(b []byte, v Vote) []byte {
		b = append(codec.AppendUint(b, uint64(v.Range)), byte(v.Value))
		return codec.AppendBool(b, v.ReadOnly)
	})
}

func decodeReply(d *codec.Decoder) (r Reply) {
	r.Failure, r.Aborted = msg.DecodeReason(d), d.Bool()
	r.Found, r.Version, r.Previous = d.Bool(), codec.Version(d), codec.Version(d)
	// A scan that found nothing has an empty list of pairs; any other reply has nil.
	hasPairs := d.Bool()
	r.Pairs, r.Tombstones = msg.DecodePairs(d), msg.DecodePairs(d)
	if hasPairs && r.Pairs == nil {
		r.Pairs = []msg.Pair{}
	} else if !hasPairs && r.Pairs != nil {
		d.Fail(errState)
	}
	r.Committed, r.CommitTS, r.Phases = d.Bool(), d.TS(), decodeInt(d)
	r.Votes = codec.List(d, func(d *codec.Decoder) Vote {
		v := Vote{Range: base.RangeID(d.Uint32()), Value: VoteValue(d.Byte()), ReadOnly: d.Bool()}
		if v.Value > VoteNo {
			d.Fail(errState)
		}
		return v
	})
	return r
}

func (w *Wait) append(b []byte) []byte {
	b = codec.AppendString(b, w.Key)
	b = codec.AppendUint(b, uint64(w.Holder))
	return codec.AppendBool(codec.AppendBool(b, w.InDoubt), w.UntilTTL)
}

func decodeWait(d *codec.Decoder) Wait {
	return Wait{Key: d.String(), Holder: d.Txn(), InDoubt: d.Bool(), UntilTTL: d.Bool()}
}

func appendTS(b []byte, ts base.TS) []byte { return codec.AppendUint(b, uint64(ts)) }

// appendOptional appends a string that may be nil.
func appendOptional(b []byte, s *string) []byte {
	b = codec.AppendBool(b, s != nil)
	if s != nil {
		b = codec.AppendString(b, *s)
	}
	return b
}

func decodeOptional(d *codec.Decoder) *string {
	if !d.Bool() {
		return nil
	}
	return new(d.String())
}

// decodeInt reads a non-negative int.
func decodeInt(d *codec.Decoder) int {
	n := d.Uint()
	if n > math.MaxInt {
		d.Fail(errState)
		return 0
	}
	return int(n)
}

// Normalize clears the state that is irrelevant to the model checker: the wait that was reported to
// the client, and wasProbed. The latter matters only in chains of at least probeDepth waiters,
// which are too large to explore.
func (t *Txn) Normalize() {
	t.wasProbed = false
	t.Wait, t.statement.reported = Wait{}, nil
	for i := range t.Parts {
		t.Parts[i].reported = nil
	}
}
