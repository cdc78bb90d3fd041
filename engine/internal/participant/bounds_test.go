package participant

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/wal"
)

// forEachBound runs check for a span, an unbounded span and a point read, with each key that is at
// one of their bounds or next to it.
func forEachBound(t *testing.T, check func(t *testing.T, reads []base.Read, key string, isRead bool)) {
	keys := []string{"a\xff", "b", "b\x00", "c\xff", "d", "d\x00"}
	for read, covered := range map[base.Read][]string{
		{Span: base.Span{Lo: "b", Hi: "d"}}:     keys[1:4],
		{Span: base.Span{Lo: "b"}}:              keys[1:],
		{Span: base.Span{Lo: "b"}, Point: true}: keys[1:2],
	} {
		for _, key := range keys {
			t.Run(fmt.Sprintf("%v %q", read, key), func(t *testing.T) {
				check(t, []base.Read{read}, key, slices.Contains(covered, key))
			})
		}
	}
}

// Of two PREPARED records, recovery aborts the earlier one if and only if they conflict (C5).
// Otherwise its COMMITTED record, which follows both, must install its write.
func TestRecoveryAtBounds(t *testing.T) {
	forEachBound(t, func(t *testing.T, reads []base.Read, key string, isRead bool) {
		reader := &wal.Prepared{Txn: 1, StartTS: 1, Reads: reads, Writes: []base.Write{{Key: "a"}}}
		writer := &wal.Prepared{Txn: 2, StartTS: 2, Writes: []base.Write{{Key: key}}}
		for earlier, later := range map[*wal.Prepared]*wal.Prepared{reader: writer, writer: reader} {
			p, _ := newParticipant()
			p.Apply(earlier)
			p.Apply(later)
			if p.IsInDoubt(earlier.Txn) == isRead || !p.IsInDoubt(later.Txn) {
				t.Errorf("%v, then %v: in doubt are %+v", earlier.Txn, later.Txn, p.InDoubt())
			}
			if isRead {
				continue
			}
			p.Apply(&wal.Committed{Txn: earlier.Txn, CommitTS: 3})
			if rec := p.keys.Find(earlier.Writes[0].Key); rec == nil || rec.NewestTS() != 3 {
				t.Errorf("the committed write of %v is lost", earlier.Txn)
			}
		}
	})
}

// A read intent blocks, notifies and wakes the requests for exactly the keys that were read.
func TestReadIntentAtBounds(t *testing.T) {
	forEachBound(t, func(t *testing.T, reads []base.Read, key string, isRead bool) {
		lt := newTestTable()
		reader := lt.prepare(1, reads)
		if held := lt.heldByOther(lt.keys.Ensure(key), 3); held != isRead {
			t.Errorf("held is %v", held)
		}
		lt.request(newLock(2, key, true)) // makes T3 wait at any key
		lt.request(newLock(3, key, false))
		if got := lt.waitsFor(3); slices.Contains(got, 1) != isRead {
			t.Errorf("T3 waits for %v", got)
		}
		if contended := lt.contendedKeys(reader) != nil; contended != isRead {
			t.Errorf("contended is %v", contended)
		}
		lt.removeIntents(reader)
		if woken := slices.Contains(lt.released(), key); woken != isRead {
			t.Errorf("woken is %v", woken)
		}
	})
}

func TestValidationAtBounds(t *testing.T) {
	forEachBound(t, func(t *testing.T, reads []base.Read, key string, isRead bool) {
		p, _ := newParticipant()
		p.Apply(&wal.Committed{Txn: 1, CommitTS: 3, OnePhase: true, Writes: []base.Write{{Key: key}}})
		for start, isStale := range map[base.TS]bool{2: isRead, 3: false} {
			conflict, _ := p.checkBatch(2, &msg.Batch{Start: start, Reads: reads}, &base.Settings{})
			if (conflict != nil) != isStale {
				t.Errorf("start %d: the conflict is %v", start, conflict)
			}
		}
	})
}

// A range grants the lock on a parent key only if it has that key.
func TestParentLockAtBounds(t *testing.T) {
	forEachBound(t, func(t *testing.T, reads []base.Read, key string, inRange bool) {
		lt, span, m := newTestTable(), reads[0].AsSpan(), newLock(1, "b", false)
		m.Parent = key
		if granted := lt.grantParent(m, &span, 1, new(msg.LockReply), lt.out); granted != inRange {
			t.Errorf("granted is %v", granted)
		}
	})
}

func TestEmptyFromIncludesItsKey(t *testing.T) {
	p, _ := newParticipant()
	p.Apply(&wal.Committed{Txn: 1, CommitTS: 2, OnePhase: true, Writes: []base.Write{{Key: "k"}}})
	if at, after := p.EmptyFrom("k"), p.EmptyFrom("k\x00"); at || !after {
		t.Errorf("empty from the key: %v, and from its successor: %v", at, after)
	}
}

// A checkpoint omits the outcomes of exactly those transactions that are too old to prepare (G2).
func TestCheckpointAtWatermark(t *testing.T) {
	for start, isOld := range map[base.TS]bool{4: true, 5: false} {
		p, _ := newParticipant()
		p.advanceWatermark(5)
		p.rememberAborted(1, start, msg.RolledBack)
		p = DecodeDurable(codec.NewDecoder(p.AppendDurable(nil, nil)), 1, 2)
		if omitted := p.txns.Get(1) == nil; omitted != isOld || p.isTooOld(start) != isOld {
			t.Errorf("start %d: omitted is %v, too old is %v", start, omitted, p.isTooOld(start))
		}
	}
}

func TestSnapshotNeedsAscendingIDsAndKnownPhases(t *testing.T) {
	for name, damage := range map[string]func(*Participant){
		"no damage":                  func(*Participant) {},
		"a transaction twice":        func(p *Participant) { p.txns.Get(2).id = 1 },
		"a transaction record twice": func(p *Participant) { p.txnRecords.Get(2).txn = 1 },
		"an unknown phase":           func(p *Participant) { p.txns.Get(2).phase = aborted + 1 },
	} {
		p, _ := newParticipant()
		for id := base.TxnID(1); id <= 2; id++ {
			p.rememberAborted(id, 1, msg.RolledBack)
			p.txnRecords.Put(id, &txnRecord{txn: id})
		}
		damage(p)
		d := codec.NewDecoder(p.AppendSnapshot(nil, nil))
		DecodeSnapshot(d, 1)
		if err := d.Done(); (err == nil) != (name == "no damage") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
