package mvcc

import (
	"cmp"
	"encoding/binary"
	"strings"
	"unsafe"

	"conclave/engine/internal/base"
)

// Record holds one key and its versions.
//
// State belongs to the participant, which points it at the key's lock table entry. It is untyped
// because an interface would make each record 16 bytes larger, and a type parameter would make the
// store generic (see "Compile time" in contributing.md). The participant declares the real type in
// its function Pointee, for the snapshots of BACK and EXPLORE.
type Record struct {
	Key    string   // immutable
	keyBuf [16]byte // the start of Key, padded with zeros; it backs a short Key
	State  unsafe.Pointer
	newest Packed   // zero if the key has no version; older is then nil
	older  *history // nil unless the key has several versions
}

// Packed is the stored form of a base.Version: four words instead of five.
type Packed struct {
	ts base.TS
	// txnFlags is the transaction ID, shifted left over the flags present and tombstone. The zero
	// Packed thus means "no version", and the values order like their transaction IDs.
	txnFlags uint64
	data     string
}

const (
	present   = 1
	tombstone = 2
	flagBits  = 2
)

// maxTxn is the largest transaction ID that fits in Packed.txnFlags.
const maxTxn = base.TxnID(1<<(64-flagBits) - 1)

// history holds a key's versions other than the newest, in ascending order. It is never empty.
type history struct {
	all []Packed
	// all[:pruned] is zeroed and unused. The offset makes pruning amortized constant time.
	pruned int
	// inline is the initial backing array of all, so that a short history is one allocation.
	inline [2]Packed
}

// newRecord returns an empty record for key. A short key is copied into the record, so that
// comparing it needs no further cache line and the caller's string is not retained. The use of
// unsafe.String is sound because keyBuf is never written again.
func newRecord[K string | []byte](key K) *Record {
	r := new(Record)
	if n := copy(r.keyBuf[:], key); n == len(key) {
		r.Key = unsafe.String(&r.keyBuf[0], n)
	} else {
		r.Key = string(key)
	}
	return r
}

// compareKeys orders records by key. It first compares the starts of the keys as two integers, like
// PostgreSQL's abbreviated keys, which usually decides without a call or a second cache miss.
func compareKeys(a, b *Record) int {
	for at := 0; at < len(a.keyBuf); at += 8 {
		x, y := binary.BigEndian.Uint64(a.keyBuf[at:]), binary.BigEndian.Uint64(b.keyBuf[at:])
		if x != y {
			return cmp.Compare(x, y)
		}
	}
	return strings.Compare(a.Key, b.Key)
}

func pack(v base.Version) Packed {
	if v.Txn > maxTxn {
		panic("mvcc: transaction ID does not fit in a version")
	}
	p := Packed{ts: v.TS, txnFlags: uint64(v.Txn)<<flagBits | present, data: v.Value.Data}
	if v.Value.Tombstone {
		p.txnFlags |= tombstone
		p.data = ""
	}
	return p
}

func (v *Packed) unpack() base.Version {
	return base.Version{TS: v.ts, Txn: v.Txn(), Value: v.value()}
}

func (v *Packed) value() base.Value {
	return base.Value{Data: v.data, Tombstone: v.txnFlags&tombstone != 0}
}

// compare orders versions by timestamp, then by transaction ID. Only a faulty oracle gives two
// transactions the same timestamp; the store must survive that so that the checkers can report it.
func (v *Packed) compare(o *Packed) int {
	switch a, b := v.txnFlags>>flagBits, o.txnFlags>>flagBits; {
	case v.ts < o.ts || v.ts == o.ts && a < b:
		return -1
	case v.ts == o.ts && a == b:
		return 0
	}
	return 1
}

// live returns the versions that are not pruned. A nil history has none.
func (h *history) live() []Packed {
	if h == nil {
		return nil
	}
	return h.all[h.pruned:]
}

// HasVersion reports whether the key has any version.
func (r *Record) HasVersion() bool { return r.newest.txnFlags != 0 }

// Newest returns the latest version, which may be a tombstone.
func (r *Record) Newest() (base.Version, bool) { return r.newest.unpack(), r.HasVersion() }

// NewestTS returns the timestamp of the latest version, or 0 if there is none. The write-write
// conflict check needs only this (rule P2.3 in protocol.md).
func (r *Record) NewestTS() base.TS { return r.newest.ts }

// UnpackInto stores the version in *to, and reports whether there is a version. Returning it by
// value would copy it twice.
func (v *Packed) UnpackInto(to *base.Version) (found bool) {
	to.TS, to.Txn = v.ts, v.Txn()
	to.Value.Data, to.Value.Tombstone = v.data, v.txnFlags&tombstone != 0
	return v.txnFlags != 0
}

// IsAbsent reports whether there is no value: v is no version, or a tombstone.
func (v *Packed) IsAbsent() bool { return v.txnFlags&(present|tombstone) != present }

// Data returns the value.
func (v *Packed) Data() string { return v.data }

// TS returns the commit timestamp.
func (v *Packed) TS() base.TS { return v.ts }

// Txn returns the transaction that wrote the version.
func (v *Packed) Txn() base.TxnID { return base.TxnID(v.txnFlags >> flagBits) }

// PackedAt returns the newest version at or below ts, which may be a tombstone (rule R3), or the
// zero version. The result is valid until the record changes.
func (r *Record) PackedAt(ts base.TS) *Packed {
	if r.newest.ts <= ts {
		return &r.newest
	}
	return r.older.at(ts)
}

// Versions calls fn for the versions, oldest first, until it returns false.
func (r *Record) Versions(fn func(base.Version) bool) {
	older := r.older.live()
	for i := range older {
		if !fn(older[i].unpack()) {
			return
		}
	}
	if r.HasVersion() {
		fn(r.newest.unpack())
	}
}

// Last returns the last n versions, newest first, and the number of older ones.
func (r *Record) Last(n int) (last []base.Version, before int) {
	if !r.HasVersion() {
		return nil, 0
	}
	older := r.older.live()
	n = min(n-1, len(older))
	last = append(last, r.newest.unpack())
	for i := range n {
		last = append(last, older[len(older)-1-i].unpack())
	}
	return last, len(older) - n
}

// install adds a version, which is normally the newest. A duplicate is ignored. An older version is
// inserted in order; that happens if an operator resolves an in-doubt transaction late. A new
// history comes from pool.
func (r *Record) install(v Packed, pool *base.Pool[history]) {
	if !r.HasVersion() {
		r.newest = v
		return
	}
	switch order := v.compare(&r.newest); {
	case order > 0:
		r.push(r.newest, pool)
		r.newest = v
	case order < 0:
		r.insert(v, pool)
	}
}

// retimestamp implements Store.Retimestamp for one key.
func (r *Record) retimestamp(txn base.TxnID, from, to base.TS) {
	older := r.older.live()
	for v := &r.newest; v.ts >= min(from, to); {
		switch {
		case v.ts == from && v.Txn() == txn:
			v.ts = to
			return
		case v.ts < to || len(older) == 0:
			return
		}
		v, older = &older[len(older)-1], older[:len(older)-1]
	}
}

// prune drops the versions older than the newest one at or below the low watermark, and then a
// tombstone if it is the only version left (rule G1). It reports whether it dropped anything.
func (r *Record) prune(low base.TS, pool *base.Pool[history]) bool {
	if r.older == nil {
		return r.dropTombstone(low)
	}
	if r.newest.ts > low {
		return r.older.prune(low)
	}
	pool.Free(r.older)
	r.older = nil
	r.dropTombstone(low)
	return true
}

// dropTombstone drops the only version, if it is a tombstone at or below low.
func (r *Record) dropTombstone(low base.TS) bool {
	if r.newest.ts > low || r.newest.txnFlags&tombstone == 0 {
		return false
	}
	r.newest = Packed{}
	return true
}

// push appends v, the previous newest version, to the history.
func (r *Record) push(v Packed, pool *base.Pool[history]) {
	if r.older == nil {
		r.older = pool.New()
		r.older.all = r.older.inline[:0]
	}
	r.older.all = append(r.older.all, v)
}

// insert puts v, which is older than the newest, into the history.
func (r *Record) insert(v Packed, pool *base.Pool[history]) {
	older := r.older.live()
	at := len(older)
	for at > 0 && v.compare(&older[at-1]) < 0 {
		at--
	}
	if at > 0 && v.compare(&older[at-1]) == 0 {
		return
	}
	r.push(v, pool)
	older = r.older.live()
	copy(older[at+1:], older[at:])
	older[at] = v
}

// prune drops the versions older than the newest one at or below low.
func (h *history) prune(low base.TS) bool {
	drop := countUpTo(h.live(), low) - 1
	if drop <= 0 {
		return false
	}
	clear(h.live()[:drop]) // release the values
	h.pruned += drop
	live := h.live()
	switch {
	case len(live) > h.pruned:
		// Compact only when at least half is pruned, to amortize the copy.
	case cap(h.all) >= minShrinkCap && len(live) <= cap(h.all)/8:
		h.all, h.pruned = append([]Packed(nil), live...), 0
	default:
		n := copy(h.all, live)
		clear(h.all[n:])
		h.all, h.pruned = h.all[:n], 0
	}
	return true
}

// minShrinkCap is the capacity from which a nearly empty history is reallocated. Otherwise a key
// that was written often during one long snapshot would keep the memory forever.
const minShrinkCap = 64

// at returns the newest version at or below ts, or the zero version.
func (h *history) at(ts base.TS) *Packed {
	older := h.live()
	if n := countUpTo(older, ts); n > 0 {
		return &older[n-1]
	}
	return &absent
}

// absent is the zero version. It must not be modified.
var absent Packed

// countUpTo returns how many of the sorted versions have a timestamp at or below ts.
func countUpTo(versions []Packed, ts base.TS) int {
	low, high := 0, len(versions)
	for low < high {
		mid := int(uint(low+high) / 2)
		if versions[mid].ts <= ts {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}
