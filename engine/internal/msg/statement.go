package msg

import (
	"fmt"
	"strconv"

	"conclave/engine/internal/base"
	"conclave/engine/view"
)

// Read asks for the value of a key at a snapshot.
type Read struct {
	toParticipant
	Seq    uint64 // numbers the transaction's requests, so that a stale reply can be dropped
	Key    string
	ReadTS base.TS
	// UncertaintyLimit ends the uncertainty interval above ReadTS, or is 0 if there is none (K5).
	UncertaintyLimit base.TS
}

// ReadReply (VALUE) answers Read. Found is false if there is no version; a tombstone counts as a
// version.
type ReadReply struct {
	toCoordinator
	Seq     uint64
	Found   bool
	Version base.Version
	Failure Reason // SnapshotTooOld or Uncertain
}

// Scan asks for the key-value pairs of a span at a snapshot, in key order.
type Scan struct {
	toParticipant
	Seq    uint64
	Span   base.Span
	ReadTS base.TS
	Limit  int // 0 for no limit
	// Reverse asks for descending order, so that the limit counts from the end of the span (R6).
	Reverse bool
	// Keys, if not nil, are the only keys of the span to read, in order: a batched read (R7).
	Keys []string
	// OwnWrites lists the keys that the transaction has written, in order. The scan never waits at
	// them (rule R1 in protocol.md).
	OwnWrites []string

	UncertaintyLimit base.TS // as in Read
}

// ScanReply (PAIRS) answers Scan. More is true if the scan stopped at its limit.
type ScanReply struct {
	toCoordinator
	Seq     uint64
	Pairs   []Pair
	More    bool
	Failure Reason
	// Tombstones has the keys of a batched read whose version in the snapshot is a deletion.
	Tombstones []Pair
}

// Covered returns the part of the span that a scan has read when it has found these pairs, and
// has stopped at its limit.
func Covered(span base.Span, pairs []Pair, isReverse bool) base.Span {
	if last := pairs[len(pairs)-1].Key; isReverse {
		span.Lo = last
	} else {
		span.Hi = last + "\x00"
	}
	return span
}

// Lock requests the lock of a key (L1). On granting it, the participant checks that the key has no
// version newer than CheckTS (L2).
type Lock struct {
	toParticipant
	Seq     uint64
	Key     string
	Start   base.TS
	CheckTS base.TS
	FoundTS base.TS // of the version that a scan of this one key has found, or 0 (L9)
	Shared  bool    // request a shared lock (L7)
	NoWait  bool    // the request is cancelled on a confirmed WAITING (L8)
	Reads   bool    // the reply returns the newest version (L9)
	// NeedsValue is set if the key is locked only if it has a value.
	NeedsValue bool
	// IsTableLock is set if the lock stands for the SQL table whose schema key is Key (L18).
	IsTableLock bool
	// Parent, if not empty, is another key of the range, which is locked first, in shared mode. The
	// request fails with Locked if it would have to wait for that key (L9).
	Parent string
	// Batch, if not nil, has Key and further keys of the range. All are locked exclusively and read,
	// or else none is, and the request fails with Locked (L9).
	Batch []string
}

// LockReply (GRANTED) answers Lock with the grant, or with the conflict that prevented it.
type LockReply struct {
	toCoordinator
	Seq     uint64
	Key     string
	Grant   base.Grant
	Failure Reason
	// Overtook is true if requests of a lower priority are queued at the key (L10).
	Overtook bool
	// IsUnchanged is true if the version at Lock.FoundTS is still the newest.
	IsUnchanged bool
	// HasRead is true if Version answers Lock.Reads. Version is zero if the key has no version.
	HasRead bool
	Version base.Version
	Parent  base.HeldLock // answers Lock.Parent
	// Batch answers Lock.Batch, in its order.
	Batch []BatchGrant
}

// BatchGrant is the lock on one key of a batch. Version is the key's newest, or zero if it has
// none.
type BatchGrant struct {
	base.HeldLock
	Version base.Version
}

// Waiting reports that a request is queued at a key, and which transactions hold the key. Confirmed
// is true once the participant has inquired about every prepared holder, so that the wait can be
// reported to the client. InDoubt is true if no reachable node knows a holder's outcome.
type Waiting struct {
	toCoordinator
	Seq       uint64 // of the Read, Scan or Lock; 0 for Prepare and OnePhase
	Key       string
	Holders   []Holder
	Confirmed bool
	InDoubt   bool
	Overtook  bool // as in LockReply
	UntilTTL  bool // a holder's Percolator lock is undecided, and has not expired (E3)
	// Older is, under wait-die, an older transaction that blocks the request, or 0 (L14).
	Older base.TxnID
}

// Release frees all of a transaction's locks at a participant, and removes its waiting request from
// the queue (P1, L6).
type Release struct{ toParticipant }

// WrongRange reports that the request's range epoch is stale. The sender must look the range up
// again (X1).
type WrongRange struct {
	toCoordinator
	Seq   uint64
	Hints []Hint // set if the directory is placed (X3)
}

// The methods below implement Message.

func (*Read) Kind() string       { return view.MsgRead }
func (*ReadReply) Kind() string  { return view.MsgValue }
func (*Scan) Kind() string       { return view.MsgScan }
func (*ScanReply) Kind() string  { return view.MsgPairs }
func (*Lock) Kind() string       { return view.MsgLock }
func (*LockReply) Kind() string  { return view.MsgGranted }
func (*Waiting) Kind() string    { return view.MsgWaiting }
func (*Release) Kind() string    { return view.MsgRelease }
func (*WrongRange) Kind() string { return view.MsgWrongRange }

func (m *Read) Facts() base.Facts { return base.Facts{Key: m.Key, TS: uint64(m.ReadTS)} }

func (m *Lock) Facts() base.Facts {
	if m.Shared {
		return base.Facts{Key: m.Key, Value: view.LockShared}
	}
	if m.Parent != "" {
		return base.Facts{Key: m.Key, Value: "and " + m.Parent + " " + view.LockShared}
	}
	return base.Facts{Key: m.Key, Value: describeOthers(len(m.Batch))}
}

// describeOthers describes the keys of a batch of locks after the first. It returns "" if there are
// none.
func describeOthers(numKeys int) string {
	if numKeys < 2 {
		return ""
	}
	return "and " + strconv.Itoa(numKeys-1) + " more"
}

func (m *ReadReply) Facts() base.Facts {
	switch {
	case m.Failure.Code != None:
		return readFailureFacts(&m.Failure)
	case !m.Found || m.Version.Value.Tombstone:
		return base.Facts{Status: view.StatusNoValue}
	}
	f := base.Facts{Value: m.Version.Value.Data, TS: uint64(m.Version.TS)}
	if f.Value == "" { // keep the separator, so that an empty value is visible
		f.Text = " " + m.Version.TS.String()
	}
	return f
}

func readFailureFacts(r *Reason) base.Facts {
	if r.Code == Uncertain {
		return base.Facts{Status: r.Code.String(), TS: uint64(r.TS)}
	}
	return base.Facts{Status: view.StatusRefused}
}

func (m *Scan) Facts() base.Facts {
	text := fmt.Sprintf("[%s, %s) %v", m.Span.Lo, m.Span.Hi, m.ReadTS)
	if m.Keys != nil {
		text = DescribeBatch(len(m.Keys), m.Keys[0]) + " " + m.ReadTS.String()
	}
	if m.Reverse {
		text += " reverse"
	}
	if m.Limit > 0 {
		text += fmt.Sprintf(" limit %d", m.Limit)
	}
	return base.Facts{TS: uint64(m.ReadTS), Text: text, Count: uint64(len(m.Keys))}
}

// DescribeBatch returns the text of a batched read in the trace.
func DescribeBatch(numKeys int, first string) string {
	if numKeys == 1 {
		return "batch of 1 key, " + first
	}
	return "batch of " + strconv.Itoa(numKeys) + " keys from " + first
}

func (m *ScanReply) Facts() base.Facts {
	if m.Failure.Code != None {
		return readFailureFacts(&m.Failure)
	}
	return PairsFacts(uint64(len(m.Pairs)))
}

// PairsFacts returns the facts of a ScanReply with n pairs.
func PairsFacts(n uint64) base.Facts {
	return base.Facts{Value: strconv.FormatUint(n, 10), Count: n}
}

func (m *LockReply) Facts() base.Facts {
	if m.Failure.Code != None {
		return base.Facts{Status: view.VoteNo, Why: m.Failure.Code.String()}
	}
	if m.Batch != nil {
		return base.Facts{Key: m.Key, Value: describeOthers(len(m.Batch))}
	}
	if m.Grant == (base.Grant{}) {
		return base.Facts{Key: m.Key, Status: view.StatusNoValue}
	}
	return base.Facts{Key: m.Key, Value: m.Version.Value.Data, TS: uint64(m.Version.TS)}
}

func (m *Waiting) Facts() base.Facts {
	ids := make([]base.TxnID, len(m.Holders))
	for i, h := range m.Holders {
		ids[i] = h.Txn
	}
	f := base.Facts{Key: m.Key, Who: base.JoinNames(ids...)}
	if m.InDoubt {
		f.Status = view.StatusInDoubt
	}
	return f
}

func (*Release) Facts() base.Facts      { return base.Facts{} }
func (m *WrongRange) Facts() base.Facts { return hintFacts(m.Hints...) }
