package msg

import (
	"errors"
	"math"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/lock"
)

// The canonical encoding of a message is one byte for its kind, then the header, then the fields in
// declaration order. Lists are written in the given order, so the sender must sort them. An empty
// list is decoded as nil.

var errMessage = errors.New("msg: malformed message")

// kind is the first byte of an encoded message.
type kind byte

const (
	kindRead kind = 1 + iota
	kindReadReply
	kindScan
	kindScanReply
	kindLock
	kindLockReply
	kindWaiting
	kindRelease
	kindWrongRange
	kindPrepare
	kindVote
	kindCommit
	kindAbort
	kindAck
	kindOnePhase
	kindOnePhaseReply
	kindWithdraw
	kindInquire
	kindPeerInquire
	kindOutcome
	kindProbe
	kindHolderProbe
	kindVictim
	kindPrecommit
	kindPreAck
	kindPoll
	kindState
	kindUnlock
	kindDecide
	kindDecideReply
	kindEnd
	kindAnchorCommit
	kindAnchorAck
	kindRedirect
	kindLookup
	kindLookupReply
	kindGetTimestamp
	kindTimestamp
	kindValidate
	kindValidateReply
	kindWound
	kindLimit
)

// encodable is implemented by every message, which TestEveryMessageHasAnEncoding verifies.
type encodable interface {
	Message
	kind() kind
	append(b []byte) []byte // appends the fields after the header
	decode(d *codec.Decoder)
}

// Append appends the canonical encoding of m, which must be a message of this package.
func Append(b []byte, m Message) []byte {
	e := m.(encodable)
	b = append(b, byte(e.kind()))
	h := m.Head()
	b = codec.AppendUint(b, uint64(h.Txn))
	b = codec.AppendAddr(b, h.Range)
	b = codec.AppendCoordinator(b, h.Node, h.Protocol)
	return e.append(codec.AppendPriority(b, h.Priority))
}

// Decode reads what Append wrote. Malformed input sets the decoder's error, and the result is then
// nil or incomplete.
func Decode(d *codec.Decoder) Message {
	m := newMessage(kind(d.Byte()))
	if m == nil {
		d.Fail(errMessage)
		return nil
	}
	h := m.Head()
	h.Txn = d.Txn()
	h.Range = codec.Addr(d)
	h.Node, h.Protocol = codec.Coordinator(d)
	h.Priority = codec.Priority(d)
	m.decode(d)
	return m
}

// constructors holds a function for each kind that returns an empty message.
var constructors = [kindLimit]func() any{
	kindRead:          construct[Read],
	kindReadReply:     construct[ReadReply],
	kindScan:          construct[Scan],
	kindScanReply:     construct[ScanReply],
	kindLock:          construct[Lock],
	kindLockReply:     construct[LockReply],
	kindWaiting:       construct[Waiting],
	kindUnlock:        construct[Unlock],
	kindRelease:       construct[Release],
	kindWrongRange:    construct[WrongRange],
	kindPrepare:       construct[Prepare],
	kindVote:          construct[Vote],
	kindCommit:        construct[Commit],
	kindAbort:         construct[Abort],
	kindAck:           construct[Ack],
	kindOnePhase:      construct[OnePhase],
	kindOnePhaseReply: construct[OnePhaseReply],
	kindWithdraw:      construct[Withdraw],
	kindInquire:       construct[Inquire],
	kindPeerInquire:   construct[PeerInquire],
	kindOutcome:       construct[Outcome],
	kindProbe:         construct[Probe],
	kindHolderProbe:   construct[HolderProbe],
	kindVictim:        construct[Victim],
	kindPrecommit:     construct[Precommit],
	kindPreAck:        construct[PreAck],
	kindPoll:          construct[Poll],
	kindState:         construct[State],
	kindDecide:        construct[Decide],
	kindDecideReply:   construct[DecideReply],
	kindEnd:           construct[End],
	kindAnchorCommit:  construct[AnchorCommit],
	kindAnchorAck:     construct[AnchorAck],
	kindRedirect:      construct[Redirect],
	kindLookup:        construct[Lookup],
	kindLookupReply:   construct[LookupReply],
	kindGetTimestamp:  construct[GetTimestamp],
	kindTimestamp:     construct[Timestamp],
	kindValidate:      construct[Validate],
	kindValidateReply: construct[ValidateReply],
	kindWound:         construct[Wound],
}

func construct[M any]() any { return new(M) }

// KindOf returns the Kind of the message that Append wrote, without decoding it,
// or "" for other bytes.
func KindOf(encoded []byte) string {
	if m := newMessage(kind(encoded[0])); m != nil {
		return m.Kind()
	}
	return ""
}

func newMessage(k kind) encodable {
	if k == 0 || k >= kindLimit {
		return nil
	}
	return constructors[k]().(encodable)
}

func (*Read) kind() kind          { return kindRead }
func (*ReadReply) kind() kind     { return kindReadReply }
func (*Scan) kind() kind          { return kindScan }
func (*ScanReply) kind() kind     { return kindScanReply }
func (*Lock) kind() kind          { return kindLock }
func (*LockReply) kind() kind     { return kindLockReply }
func (*Waiting) kind() kind       { return kindWaiting }
func (*Release) kind() kind       { return kindRelease }
func (*WrongRange) kind() kind    { return kindWrongRange }
func (*Prepare) kind() kind       { return kindPrepare }
func (*Vote) kind() kind          { return kindVote }
func (*Commit) kind() kind        { return kindCommit }
func (*Abort) kind() kind         { return kindAbort }
func (*Ack) kind() kind           { return kindAck }
func (*OnePhase) kind() kind      { return kindOnePhase }
func (*OnePhaseReply) kind() kind { return kindOnePhaseReply }
func (*Withdraw) kind() kind      { return kindWithdraw }
func (*Inquire) kind() kind       { return kindInquire }
func (*PeerInquire) kind() kind   { return kindPeerInquire }
func (*Outcome) kind() kind       { return kindOutcome }
func (*Probe) kind() kind         { return kindProbe }
func (*HolderProbe) kind() kind   { return kindHolderProbe }
func (*Victim) kind() kind        { return kindVictim }

// Reads, scans and locks.

func (m *Read) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendString(b, m.Key)
	return appendTS(appendTS(b, m.ReadTS), m.UncertaintyLimit)
}

func (m *Read) decode(d *codec.Decoder) {
	m.Seq, m.Key, m.ReadTS, m.UncertaintyLimit = d.Uint(), d.String(), d.Snapshot(), d.TS()
}

func (m *ReadReply) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendBool(b, m.Found)
	b = codec.AppendVersion(b, m.Version)
	return AppendReason(b, m.Failure)
}

func (m *ReadReply) decode(d *codec.Decoder) {
	m.Seq, m.Found = d.Uint(), d.Bool()
	m.Version = codec.Version(d)
	m.Failure = DecodeReason(d)
}

func (m *Scan) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendSpan(b, m.Span)
	b = appendTS(appendTS(b, m.ReadTS), m.UncertaintyLimit)
	b = codec.AppendUint(b, uint64(m.Limit))
	b = codec.AppendList(codec.AppendBool(b, m.Reverse), m.Keys, codec.AppendString)
	return codec.AppendList(b, m.OwnWrites, codec.AppendString)
}

func (m *Scan) decode(d *codec.Decoder) {
	m.Seq, m.Span, m.ReadTS, m.UncertaintyLimit = d.Uint(), codec.Span(d), d.Snapshot(), d.TS()
	limit := d.Uint()
	if limit > math.MaxInt {
		d.Fail(errMessage)
	}
	m.Limit = int(limit)
	m.Reverse, m.Keys = d.Bool(), codec.List(d, (*codec.Decoder).String)
	m.OwnWrites = codec.List(d, (*codec.Decoder).String)
}

func (m *ScanReply) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = AppendPairs(AppendPairs(b, m.Pairs), m.Tombstones)
	b = codec.AppendBool(b, m.More)
	return AppendReason(b, m.Failure)
}

func (m *ScanReply) decode(d *codec.Decoder) {
	m.Seq, m.Pairs, m.Tombstones, m.More = d.Uint(), DecodePairs(d), DecodePairs(d), d.Bool()
	m.Failure = DecodeReason(d)
}

func (m *Lock) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendString(codec.AppendString(b, m.Key), m.Parent)
	b = appendTS(appendTS(appendTS(b, m.Start), m.CheckTS), m.FoundTS)
	b = codec.AppendBool(codec.AppendBool(codec.AppendBool(b, m.Shared), m.NoWait), m.Reads)
	b = codec.AppendBool(codec.AppendBool(b, m.NeedsValue), m.IsTableLock)
	return codec.AppendList(b, m.Batch, codec.AppendString)
}

func (m *Lock) decode(d *codec.Decoder) {
	m.Seq, m.Key, m.Parent, m.Start, m.CheckTS = d.Uint(), d.String(), d.String(), d.TS(), d.TS()
	m.FoundTS, m.Shared, m.NoWait, m.Reads = d.TS(), d.Bool(), d.Bool(), d.Bool()
	m.NeedsValue, m.IsTableLock = d.Bool(), d.Bool()
	m.Batch = codec.List(d, (*codec.Decoder).String)
}

func (m *LockReply) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendString(b, m.Key)
	b = codec.AppendGrant(b, m.Grant)
	b = codec.AppendBool(AppendReason(b, m.Failure), m.Overtook)
	b = codec.AppendBool(codec.AppendBool(b, m.IsUnchanged), m.HasRead)
	b = appendHeldLock(codec.AppendVersion(b, m.Version), m.Parent)
	return codec.AppendList(b, m.Batch, func(b []byte, g BatchGrant) []byte {
		return codec.AppendVersion(appendHeldLock(b, g.HeldLock), g.Version)
	})
}

func (m *LockReply) decode(d *codec.Decoder) {
	m.Seq, m.Key, m.Grant = d.Uint(), d.String(), codec.Grant(d)
	m.Failure, m.Overtook, m.IsUnchanged = DecodeReason(d), d.Bool(), d.Bool()
	m.HasRead, m.Version, m.Parent = d.Bool(), codec.Version(d), decodeHeldLock(d)
	m.Batch = codec.List(d, func(d *codec.Decoder) BatchGrant {
		return BatchGrant{decodeHeldLock(d), codec.Version(d)}
	})
}

func appendHeldLock(b []byte, l base.HeldLock) []byte {
	return codec.AppendGrant(codec.AppendString(b, l.Key), l.Grant)
}

func decodeHeldLock(d *codec.Decoder) base.HeldLock {
	return base.HeldLock{Key: d.String(), Grant: codec.Grant(d)}
}

func (m *Waiting) append(b []byte) []byte {
	b = codec.AppendUint(b, m.Seq)
	b = codec.AppendString(b, m.Key)
	b = codec.AppendList(b, m.Holders, func(b []byte, h Holder) []byte {
		b = codec.AppendUint(b, uint64(h.Txn))
		b = codec.AppendUint(b, uint64(h.Coordinator))
		return codec.AppendBool(b, h.Prepared)
	})
	b = codec.AppendBool(codec.AppendBool(b, m.Confirmed), m.InDoubt)
	b = codec.AppendBool(codec.AppendBool(b, m.Overtook), m.UntilTTL)
	return codec.AppendUint(b, uint64(m.Older))
}

func (m *Waiting) decode(d *codec.Decoder) {
	m.Seq, m.Key = d.Uint(), d.String()
	m.Holders = codec.List(d, func(d *codec.Decoder) (h Holder) {
		h.Txn, h.Coordinator, h.Prepared = d.Txn(), base.NodeID(d.Uint32()), d.Bool()
		return h
	})
	m.Confirmed, m.InDoubt, m.Overtook, m.UntilTTL = d.Bool(), d.Bool(), d.Bool(), d.Bool()
	m.Older = d.Txn()
}

func (*Release) append(b []byte) []byte  { return b }
func (*Release) decode(d *codec.Decoder) {}

func (m *WrongRange) append(b []byte) []byte {
	return codec.AppendList(codec.AppendUint(b, m.Seq), m.Hints, appendHint)
}

func (m *WrongRange) decode(d *codec.Decoder) {
	m.Seq, m.Hints = d.Uint(), codec.List(d, decodeHint)
}

// Commit protocols.

func (m *Prepare) append(b []byte) []byte {
	b = AppendBatch(b, &m.Batch)
	b = codec.AppendAddrs(b, m.Participants)
	return appendTS(appendTS(b, m.LowWatermark), m.TxnWatermark)
}

func (m *Prepare) decode(d *codec.Decoder) {
	m.Batch = DecodeBatch(d)
	m.Participants, m.LowWatermark, m.TxnWatermark = codec.Addrs(d), d.TS(), d.Watermark()
}

func (m *Vote) append(b []byte) []byte { return AppendReason(codec.AppendBool(b, m.Yes), m.Reason) }

func (m *Vote) decode(d *codec.Decoder) { m.Yes, m.Reason = d.Bool(), DecodeReason(d) }

func (m *Commit) append(b []byte) []byte {
	return appendTS(appendTS(appendTS(b, m.CommitTS), m.LowWatermark), m.TxnWatermark)
}

func (m *Commit) decode(d *codec.Decoder) {
	m.CommitTS, m.LowWatermark, m.TxnWatermark = d.TS(), d.TS(), d.Watermark()
}

func (m *Abort) append(b []byte) []byte {
	return codec.AppendBool(appendTS(b, m.Start), m.NeedsAck)
}

func (m *Abort) decode(d *codec.Decoder) {
	m.Start = d.TS()
	m.NeedsAck = d.Bool()
}

func (*Ack) append(b []byte) []byte  { return b }
func (*Ack) decode(d *codec.Decoder) {}

func (m *OnePhase) append(b []byte) []byte {
	return appendTS(codec.AppendBool(AppendBatch(b, &m.Batch), m.KeepSnapshot), m.CommitTS)
}

func (m *OnePhase) decode(d *codec.Decoder) {
	m.Batch, m.KeepSnapshot, m.CommitTS = DecodeBatch(d), d.Bool(), d.TS()
}

func (m *OnePhaseReply) append(b []byte) []byte {
	return AppendReason(appendTS(b, m.CommitTS), m.Reason)
}
func (m *OnePhaseReply) decode(d *codec.Decoder) { m.CommitTS, m.Reason = d.TS(), DecodeReason(d) }

func (m *Withdraw) append(b []byte) []byte  { return appendTS(b, m.Start) }
func (m *Withdraw) decode(d *codec.Decoder) { m.Start = d.TS() }

// Inquiries and deadlock detection.

func (*Inquire) append(b []byte) []byte  { return b }
func (*Inquire) decode(d *codec.Decoder) {}

func (m *PeerInquire) append(b []byte) []byte {
	return codec.AppendBool(appendTS(codec.AppendAddr(b, m.From), m.Start), m.Expired)
}

func (m *PeerInquire) decode(d *codec.Decoder) {
	m.From, m.Start, m.Expired = codec.Addr(d), d.TS(), d.Bool()
}

func (m *Outcome) append(b []byte) []byte {
	b = codec.AppendBool(append(codec.AppendAddr(b, m.From), byte(m.Status)), m.AwaitsClient)
	return appendTS(appendTS(appendTS(b, m.CommitTS), m.LowWatermark), m.TxnWatermark)
}

func (m *Outcome) decode(d *codec.Decoder) {
	m.From, m.Status, m.AwaitsClient = codec.Addr(d), Status(d.Byte()), d.Bool()
	if m.Status > NoRecord {
		d.Fail(errMessage)
	}
	m.CommitTS, m.LowWatermark, m.TxnWatermark = d.TS(), d.TS(), d.Watermark()
}

func (m *Probe) append(b []byte) []byte {
	return codec.AppendBool(lock.AppendPath(b, m.Path), m.Exhaustive)
}
func (m *Probe) decode(d *codec.Decoder) { m.Path, m.Exhaustive = lock.DecodePath(d), d.Bool() }

func (m *HolderProbe) append(b []byte) []byte {
	return codec.AppendBool(lock.AppendPath(b, m.Path), m.Exhaustive)
}
func (m *HolderProbe) decode(d *codec.Decoder) {
	m.Path, m.Exhaustive = lock.DecodePath(d), d.Bool()
}

func (m *Victim) append(b []byte) []byte {
	return lock.AppendPath(codec.AppendUint(b, m.Wait), m.Cycle)
}

func (m *Victim) decode(d *codec.Decoder) { m.Wait, m.Cycle = d.Uint(), lock.DecodePath(d) }

// Types that also occur in the state of coordinators and participants.

func appendTS(b []byte, ts base.TS) []byte { return codec.AppendUint(b, uint64(ts)) }

// AppendReason appends all fields of a reason, whether or not its code uses them.
func AppendReason(b []byte, r Reason) []byte {
	if r == (Reason{}) {
		return append(b, 0, 0, 0, 0, 0, 0, 0, 0)
	}
	b = append(b, byte(r.Code))
	b = codec.AppendString(b, r.Key)
	b = codec.AppendUint(b, uint64(r.Txn))
	b = appendTS(appendTS(b, r.TS), r.ReadTS)
	b = codec.AppendUint(b, uint64(r.Range)<<32|uint64(r.Node))
	return append(codec.AppendBool(b, r.ByPriority), byte(r.Policy))
}

// DecodeReason reads what AppendReason wrote.
func DecodeReason(d *codec.Decoder) Reason {
	r := Reason{Code: DecodeCode(d), Key: d.String(), Txn: d.Txn(), TS: d.TS(), ReadTS: d.TS()}
	where := d.Uint()
	r.Node, r.Range = base.NodeID(where), base.RangeID(where>>32)
	r.ByPriority, r.Policy = d.Bool(), base.DeadlockPolicy(d.Byte())
	return r
}

// DecodeCode reads a one-byte Code.
func DecodeCode(d *codec.Decoder) Code {
	c := Code(d.Byte())
	if c >= numCodes {
		d.Fail(errMessage)
		return None
	}
	return c
}

// AppendPairs appends the pairs of a scan in order.
func AppendPairs(b []byte, pairs []Pair) []byte {
	b = codec.AppendUint(b, uint64(len(pairs)))
	for i := range pairs {
		b = codec.AppendVersion(codec.AppendString(b, pairs[i].Key), pairs[i].Version())
	}
	return b
}

// DecodePairs reads what AppendPairs wrote.
func DecodePairs(d *codec.Decoder) []Pair {
	return codec.List(d, func(d *codec.Decoder) Pair {
		key, v := d.String(), codec.Version(d)
		if v.Value.Tombstone {
			d.Fail(errMessage)
		}
		return Pair{Key: key, Value: v.Value.Data, TS: v.TS, Txn: v.Txn}
	})
}

// AppendBatch appends a batch.
func AppendBatch(b []byte, m *Batch) []byte {
	b = appendTS(b, m.Start)
	b = codec.AppendWrites(b, m.Writes)
	b = codec.AppendReadSet(b, m.Reads)
	return codec.AppendList(b, m.Locks, appendHeldLock)
}

// DecodeBatch reads what AppendBatch wrote.
func DecodeBatch(d *codec.Decoder) Batch {
	return Batch{
		Start: d.TS(), Writes: codec.Writes(d), Reads: codec.ReadSet(d),
		Locks: codec.List(d, decodeHeldLock),
	}
}
