package txn

import (
	"reflect"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clock"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
)

// scanningTxn returns an active transaction whose locking scan is pending, and whose other fields
// are all zero.
func scanningTxn() *Txn {
	t := &Txn{replyPending: true}
	t.undo = &undoLog{points: make(Savepoints, 1), entries: make([]undoEntry, 1)}
	t.lockRanges = make([]base.Addr, 1)
	t.locks().held = make([]heldLock, 1)
	t.locks().acquiredByParts = make([]heldLock, 1)
	t.Reply.Votes = make([]Vote, 1)
	t.statement = statement{
		Pending: true, reported: new(Wait), txn: t, op: &Op{Kind: view.OpScan},
		scanState: &scanState{found: make([]msg.Pair, 1)},
	}
	return t
}

// encodedFields returns pointers to the fields that affect the future of a scanningTxn.
func encodedFields(t *Txn) []any {
	l, s, r, undone := t.lockState, &t.statement, &t.Reply, &t.undo.entries[0]
	return []any{
		&t.ID, &t.Node, &t.Protocol, &t.Start, &t.Isolation, &t.Priority, &t.ReadOnly, &t.Pessimistic,
		&t.Locking, &t.Autocommit, &t.AsOf, &t.LowWatermark, &t.TxnWatermark, &t.snapshot, &t.pinned.ts,
		&t.reads, &t.numWaits, &t.wasProbed, &t.seq, &t.lockRanges[0].Range,
		&t.Wait.Key, &t.Wait.Holder, &t.Wait.InDoubt, &t.Wait.UntilTTL,
		&r.Failure.Code, &r.Aborted, &r.Found, &r.Version.TS, &r.Previous.TS, &r.Pairs, &r.Committed,
		&r.CommitTS, &r.Phases, &r.Votes[0].Range, &r.Votes[0].Value, &r.Votes[0].ReadOnly,
		&t.undo.releasesLocks, &t.undo.points[0].Name, &t.undo.points[0].At,
		&undone.Key, &undone.CheckTS, &undone.written, &undone.isGrant, &undone.mode,
		&l.held[0].key, &l.held[0].grant.Number, &l.held[0].mode, &l.held[0].protectsRead,
		&l.acquiredByParts[0].mode, &l.acquired, &l.defersSnapshot, &l.unusedSeq, &l.rangesBefore,
		&l.cancelledSeq, &l.timer.Running, &l.expired, &l.timesCommit, &l.wound.by, &l.wound.key,
		&s.Addr.Epoch, &s.voteTimer.Running, &s.resendTimer.Running, &s.waitID, &s.reported.Holder,
		&s.op.Lock, &s.op.IfLocked, &s.op.Part, &s.op.Key, &s.op.To, &s.op.Value, &s.op.Limit, &s.op.By,
		&s.op.Old, &s.op.New, &s.op.SameSnapshot, &s.readTS, &s.locked,
		&s.rest.Lo, &s.piece.Hi, &s.results, &s.found[0].Key, &s.skipped, &s.done, &s.needsRescan,
		&s.op.Reverse, &s.tombstones, &r.Tombstones,
	}
}

func setNonZero(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString("x")
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case reflect.Map:
		v.Set(reflect.ValueOf(map[string]view.LockMode{"a": view.Shared, "b": 0}))
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

// The fields are set one at a time, which shows one that is lost or is taken for another.
func TestEachFieldSurvivesEncoding(t *testing.T) {
	for i := range encodedFields(scanningTxn()) {
		original, decoded := scanningTxn(), new(Txn)
		setNonZero(reflect.ValueOf(encodedFields(original)[i]).Elem())
		d := codec.NewDecoder(original.AppendState(nil))
		decoded.DecodeState(d)
		if err := d.Done(); err != nil {
			t.Fatalf("field %d: %v", i, err)
		}
		if !reflect.DeepEqual(encodedFields(decoded), encodedFields(original)) {
			t.Errorf("field %d, a %T, does not survive", i, encodedFields(original)[i])
		}
	}
}

// Only then may a grant replace the reads of a locking scan (rule L9).
func TestWhenAScanLocksFirst(t *testing.T) {
	var x *Txn
	var op Op
	var shared effect.Shared
	for obstacle, apply := range map[string]func(){
		"":                  func() {},
		"another client":    func() { x.ReadsWithLock = false },
		"a fixed snapshot":  func() { x.Isolation = base.Snapshot },
		"two-phase locking": func() { x.Locking = true },
		"an own write":      func() { x.Write("k", base.Value{}) },
		"several keys":      func() { op.To = "l" },
		"a batched read":    func() { op.Keys = &[]string{"k"} },
		"SKIP LOCKED":       func() { op.IfLocked = view.SkipLocked },
		"wound-wait":        func() { shared.Settings.Deadlock = base.WoundWait },
		"replicas":          func() { shared.Settings.Replicated = true },
		"a placed oracle":   func() { shared.Oracle.Node = 1 },
		"clocks": func() {
			shared.Settings.Timestamps = timestamp.HLC
			shared.Oracle.Source = (&clock.Clocks{Settings: shared.Settings}).Source()
		},
	} {
		x = &Txn{Isolation: base.ReadCommitted, ReadsWithLock: true}
		op = Op{Kind: view.OpScan, Key: "k", To: "k\x00", Lock: view.Exclusive}
		shared = effect.Shared{Settings: new(base.Settings), Oracle: oracle.New()}
		apply()
		if got := x.mayLockFirst(&op, &shared); got != (obstacle == "") {
			t.Errorf("with %q: got %t", obstacle, got)
		}
	}
}
