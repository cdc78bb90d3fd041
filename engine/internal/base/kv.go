package base

// Span is the key interval [Lo, Hi). An empty Hi means that there is no upper bound.
type Span struct {
	Lo, Hi string
}

// Contains reports whether key lies in the span.
func (s Span) Contains(key string) bool {
	return key >= s.Lo && (s.Hi == "" || key < s.Hi)
}

// Empty reports whether no key can lie in the span.
func (s Span) Empty() bool { return s.Hi != "" && s.Lo >= s.Hi }

// Intersect returns the intersection of the two spans, which may be empty.
func (s Span) Intersect(o Span) Span {
	if o.Lo > s.Lo {
		s.Lo = o.Lo
	}
	if s.Hi == "" || o.Hi != "" && o.Hi < s.Hi {
		s.Hi = o.Hi
	}
	return s
}

// Overlaps reports whether some key lies in both spans.
func (s Span) Overlaps(o Span) bool { return !s.Intersect(o).Empty() }

// KeySpan returns the span that contains only key.
func KeySpan(key string) Span { return Span{Lo: key, Hi: key + "\x00"} }

// IsKey reports whether s is the KeySpan of s.Lo.
func (s Span) IsKey() bool {
	return len(s.Hi) == len(s.Lo)+1 && s.Hi[len(s.Lo)] == 0 && s.Hi[:len(s.Lo)] == s.Lo
}

// PrefixSpan returns the span of all keys that begin with prefix.
func PrefixSpan(prefix string) Span {
	for last := len(prefix) - 1; last >= 0; last-- {
		if prefix[last] < 0xff {
			return Span{Lo: prefix, Hi: prefix[:last] + string([]byte{prefix[last] + 1})}
		}
	}
	return Span{Lo: prefix}
}

// Value is the value of a key in a version or an intent. A tombstone marks a deleted key.
type Value struct {
	Data      string
	Tombstone bool
}

// Version is a committed value, with its commit timestamp and the transaction that wrote it.
type Version struct {
	TS    TS
	Txn   TxnID
	Value Value
}

// Unchecked is the CheckTS of a write that conflicts with no version: a blind write under READ
// COMMITTED.
const Unchecked = MaxTS

// Write is one buffered write of a transaction.
type Write struct {
	Key   string
	Value Value
	// CheckTS is the timestamp of the write-write conflict check: a newer version of the key is a
	// conflict (rule P2.3 in protocol.md). It is the transaction's start_ts, the statement's
	// snapshot for INCR and CPUT under READ COMMITTED, or Unchecked.
	CheckTS TS
}

// Read is an entry in the read set of a SERIALIZABLE transaction: a key or a span of keys.
type Read struct {
	Span  Span
	Point bool // only the key Span.Lo was read; Span.Hi is empty
	// IsTableLock is set in a point read that replaces an exclusive table lock of a prepared
	// transaction (rule L18 in protocol.md).
	IsTableLock bool
	// ScanTS is the snapshot of a scan under two-phase locking, against which it is validated (rule
	// L12 in protocol.md). It is 0 for any other read, and is not logged.
	ScanTS TS
}

// AsSpan returns the keys that were read as a span, also for a point read.
func (r Read) AsSpan() Span {
	if r.Point {
		return KeySpan(r.Span.Lo)
	}
	return r.Span
}

// Covers reports whether the read includes key.
func (r Read) Covers(key string) bool {
	if r.Point {
		return key == r.Span.Lo
	}
	return r.Span.Contains(key)
}

// HeldLock is a lock that a transaction was granted and believes that it still holds.
type HeldLock struct {
	Key   string
	Grant Grant
}
