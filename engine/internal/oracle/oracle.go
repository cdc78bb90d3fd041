// Package oracle is the timestamp oracle. It allocates timestamps, and tracks which snapshots are
// open and which transactions have not finished on every node.
//
// Until it is placed on a node, allocating a timestamp sends no message and cannot fail (rules O1
// and O2 in protocol.md). The oracle persists a high-water mark ahead of the timestamps it
// returns, so that after a restart it continues above all of them:
//
//	allocated  1 2 3 4 5 . . .       high-water mark 1024 is on disk
//	restart                          the next timestamp is 1025
//
// Each timestamp comes with two watermarks, which PREPARE and COMMIT carry to the participants:
//
//   - The low watermark is the oldest open snapshot. Versions that only older snapshots could read
//     may be garbage collected (rule G1).
//   - The transaction watermark is the start timestamp of the oldest unfinished transaction. The
//     outcomes of transactions that started earlier may be forgotten (rule G2).
//
// See Peng and Dabek 2010 (Percolator), section 2.3.
package oracle

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/clock"
	"conclave/engine/internal/mutant"
)

// batch is the number of timestamps reserved each time the high-water mark advances.
const batch = 1 << 10

// Stamp is a timestamp with the watermarks at the time of its allocation.
type Stamp struct {
	TS           base.TS
	LowWatermark base.TS
	TxnWatermark base.TS
}

// Oracle allocates strictly increasing timestamps.
type Oracle struct {
	next       base.TS
	persisted  base.TS // high-water mark: no larger timestamp was allocated
	snapshots  openSet // start timestamps of open snapshots
	pinned     openSet // snapshots registered with Pin
	unfinished openSet

	// OnReserve, if not nil, is called with each new high-water mark before it is used.
	OnReserve func(mark base.TS)

	Node base.NodeID // where the oracle has been placed, or 0

	// Source, if not nil, replaces the counter (source.go). It must be set before the first
	// allocation.
	Source     clock.Source
	fromClocks uint64 // the number of timestamps that Source has allocated
}

// New returns an oracle whose first timestamp is 1.
func New() *Oracle { return &Oracle{next: 1} }

// After returns an oracle whose first timestamp follows last.
func After(last base.TS) *Oracle { return &Oracle{next: last + 1, persisted: last} }

// IsRemote reports whether coordinators must ask for their timestamps with messages.
func (o *Oracle) IsRemote() bool { return o.Node != 0 && o.Source == nil }

// Last returns the last timestamp allocated, or 0.
func (o *Oracle) Last() base.TS { return o.next - 1 }

func (o *Oracle) allocate() base.TS {
	ts := o.next
	if ts > o.persisted {
		o.reserve()
	}
	o.next++
	return ts
}

func (o *Oracle) reserve() {
	o.persisted = o.next + batch - 1
	if o.OnReserve != nil {
		o.OnReserve(o.persisted)
	}
}

// Begin allocates a start timestamp, and registers it as an open snapshot and an unfinished
// transaction (rule B1).
func (o *Oracle) Begin() Stamp {
	ts := o.allocate()
	o.snapshots.add(ts)
	o.unfinished.add(ts)
	return o.stamp(ts)
}

// Next allocates a commit timestamp, or the snapshot of one statement.
func (o *Oracle) Next() Stamp { return o.stamp(o.allocate()) }

func (o *Oracle) stamp(ts base.TS) Stamp {
	return Stamp{TS: ts, LowWatermark: o.lowWatermarkOr(ts), TxnWatermark: o.unfinished.minOr(ts)}
}

func (o *Oracle) lowWatermarkOr(fallback base.TS) base.TS {
	return min(o.snapshots.minOr(fallback), o.pinned.minOr(fallback))
}

// EndSnapshot closes the snapshot of the transaction that began at start. It is idempotent, because
// a crashed coordinator cannot know whether a participant has already called it.
func (o *Oracle) EndSnapshot(start base.TS) { o.snapshots.remove(start) }

// Pin registers a snapshot at an existing timestamp, for AS OF or a change feed. Pins are counted
// separately, because ts may also be another transaction's start timestamp.
func (o *Oracle) Pin(ts base.TS) { o.pinned.add(ts) }

// Unpin undoes one Pin.
func (o *Oracle) Unpin(ts base.TS) { o.pinned.remove(ts) }

// EndTxn records that the transaction that began at start has finished on every node (rule G2). It
// is idempotent.
func (o *Oracle) EndTxn(start base.TS) { o.unfinished.remove(start) }

// ResumeTxn registers a transaction from before a restart as unfinished.
func (o *Oracle) ResumeTxn(start base.TS) { o.unfinished.add(start) }

// UnfinishedCount returns the number of transactions that have not finished on every node.
func (o *Oracle) UnfinishedCount() int { return o.unfinished.len() }

// IsUnfinished reports whether EndTxn is still outstanding for the transaction that began at start.
func (o *Oracle) IsUnfinished(start base.TS) bool { return o.unfinished.has(start) }

// Registered returns the timestamps of the open snapshots, of the pinned ones, and of the
// unfinished transactions, each in ascending order.
func (o *Oracle) Registered() (snapshots, pinned, unfinished []base.TS) {
	return o.snapshots.all(), o.pinned.all(), o.unfinished.all()
}

// ChangeCount returns a number that increases whenever a timestamp is allocated, or a snapshot or
// transaction ends.
func (o *Oracle) ChangeCount() uint64 {
	// An allocation adds at most two entries to the sets, so with the factor 4 it still increases
	// the result. Removing an entry increases it by one.
	return 4*o.Count() - uint64(o.snapshots.len()+o.pinned.len()+o.unfinished.len())
}

// Restart simulates a restart of the oracle, which continues above the persisted high-water mark.
// The open snapshots and transactions are kept, as if their owners had registered them again.
func (o *Oracle) Restart() {
	o.next = o.persisted + 1
	if mutant.Active(mutant.OracleReusesTimestamps) {
		o.next -= batch
	}
}
