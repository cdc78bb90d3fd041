package participant

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mvcc"
)

// testTable is a lock table without a participant.
type testTable struct {
	lockTable
	out *effect.List
}

func newTestTable() *testTable {
	_, out := newParticipant()
	return &testTable{lockTable{keys: mvcc.New(), lockPool: new(lockPool)}, out}
}

func newLock(id base.TxnID, key string, shared bool) *msg.Lock {
	m := &msg.Lock{Key: key, Shared: shared, Seq: 1}
	m.Txn = id
	return m
}

// request grants a lock or queues the request, and reports whether it was granted.
func (lt *testTable) request(m *msg.Lock) bool {
	rec := lt.keys.Ensure(m.Key)
	if lt.mustWait(rec, &m.Header, m.Shared) {
		lt.enqueue(rec, m).prioritizeUpgrade()
		return false
	}
	lt.grant(m, rec, 1)
	return true
}

// prepare places the intents of a transaction that writes the given keys.
func (lt *testTable) prepare(id base.TxnID, reads []base.Read, writes ...string) *txn {
	t := &txn{id: id, preparedState: new(preparedState)}
	t.prepare.Reads = reads
	for _, key := range writes {
		t.prepare.Writes = append(t.prepare.Writes, base.Write{Key: key})
	}
	lt.placeIntents(t, make([]*record, len(writes)))
	return t
}

// waitsFor returns the ends of the wait-for edges of a transaction.
func (lt *testTable) waitsFor(id base.TxnID) (ids []base.TxnID) {
	lt.edges(lt.waiters.Get(id), func(other base.TxnID, _ base.NodeID) { ids = append(ids, other) })
	return ids
}

// released returns the keys whose queues are to be served, in order.
func (lt *testTable) released() (keys []string) {
	for lt.hasQueuesToServe() {
		keys = append(keys, lt.nextQueue().Key)
	}
	return keys
}

// For each way in which T1 can hold key k, T2 is granted a lock or waits as the table in the comment
// of lockTable says. When both have ended, nothing is left of the key.
func TestLockTableConflicts(t *testing.T) {
	locked := func(shared bool) func(*testTable) func() {
		return func(lt *testTable) func() {
			lt.request(newLock(1, "k", shared))
			return func() { lt.release(1, lt.out) }
		}
	}
	prepared := func(reads []base.Read, writes ...string) func(*testTable) func() {
		return func(lt *testTable) func() {
			t := lt.prepare(1, reads, writes...)
			return func() { lt.removeIntents(t) }
		}
	}
	for name, c := range map[string]struct {
		hold                            func(*testTable) (end func())
		admitsShared, admitsExclusively bool
	}{
		"shared lock":      {locked(true), true, false},
		"exclusive lock":   {locked(false), false, false},
		"intent":           {prepared(nil, "k"), false, false},
		"read intent":      {prepared([]base.Read{{Point: true, Span: base.Span{Lo: "k"}}}), true, false},
		"span":             {prepared([]base.Read{{Span: base.Span{Lo: "k", Hi: "l"}}}), true, false},
		"span up to k":     {prepared([]base.Read{{Span: base.Span{Lo: "a", Hi: "k"}}}), true, true},
		"intent elsewhere": {prepared(nil, "j"), true, true},
	} {
		for shared, admits := range map[bool]bool{true: c.admitsShared, false: c.admitsExclusively} {
			lt := newTestTable()
			end := c.hold(lt)
			if granted := lt.request(newLock(2, "k", shared)); granted != admits {
				t.Fatalf("%s, shared %v: granted is %v", name, shared, granted)
			}
			if !admits && !slices.Equal(lt.waitsFor(2), []base.TxnID{1}) {
				t.Errorf("%s, shared %v: T2 waits for %v", name, shared, lt.waitsFor(2))
			}
			end()
			if woken := slices.Contains(lt.released(), "k"); woken == admits {
				t.Errorf("%s, shared %v: woken is %v", name, shared, woken)
			}
			lt.release(2, lt.out)
			if lt.keys.Find("k") != nil || lt.holders.Len()+lt.waiters.Len()+len(lt.spanIntents) > 0 {
				t.Errorf("%s, shared %v: the table is not empty", name, shared)
			}
		}
	}
}

func TestLockTableQueueOrder(t *testing.T) {
	lt := newTestTable()
	lt.request(newLock(1, "k", true))
	lt.request(newLock(2, "k", true))
	lt.request(newLock(3, "k", false))
	if lt.request(newLock(4, "k", true)) || !slices.Equal(lt.waitsFor(4), []base.TxnID{3}) {
		t.Fatal("a shared request must wait for an earlier exclusive one, and only for that")
	}
	urgent := newLock(5, "k", true)
	urgent.Priority = base.PriorityHigh
	if !lt.request(urgent) {
		t.Error("a shared request must overtake an exclusive one of a lower priority")
	}
	lt.request(newLock(2, "k", false))
	if first := entryOf(lt.keys.Find("k")).queue.Front(); first.Value.m.Head().Txn != 2 {
		t.Error("an upgrade must go to the front of the queue")
	}
	if got := lt.waitsFor(2); !slices.Equal(got, []base.TxnID{1, 5}) {
		t.Errorf("the upgrade waits for %v", got)
	}
	lt.release(3, lt.out)
	if !slices.Equal(lt.released(), []string{"k"}) {
		t.Error("a request that leaves the queue must wake the shared requests behind it")
	}
}

func TestLockTableServesHighestPriorityFirst(t *testing.T) {
	lt := newTestTable()
	lt.request(newLock(1, "a", false))
	lt.request(newLock(1, "b", false))
	lt.request(newLock(2, "a", false))
	urgent := newLock(3, "b", false)
	urgent.Priority = base.PriorityHigh
	lt.request(urgent)
	lt.release(1, lt.out)
	if got := lt.released(); !slices.Equal(got, []string{"b", "a"}) {
		t.Errorf("the queues are served in the order %v", got)
	}
}

// releaseLocks and convertLocks read a holder's keys after they have returned it to the pool. That is
// safe because the pool neither clears nor reuses a holder before Recycle.
func TestFreedHolderIsIntactUntilRecycle(t *testing.T) {
	lt := newTestTable()
	for _, key := range []string{"a", "b"} {
		lt.request(newLock(1, key, false))
	}
	freed := lt.holders.Get(1)
	lt.removeHolder(freed, lt.out)
	lt.request(newLock(2, "c", false))
	if len(freed.records) != 2 || freed.records[0].Key != "a" || freed.records[1].Key != "b" {
		t.Fatal("a freed holder has changed within its step")
	}
	lt.holderPool.Recycle()
	lt.request(newLock(3, "d", false))
	if lt.holders.Get(3) != freed {
		t.Error("the holder is not reused after Recycle")
	}
}

func TestLockTableUnlock(t *testing.T) {
	lt := newTestTable()
	m := newLock(1, "k", false)
	m.Seq = 5
	held := base.HeldLock{Key: "k", Grant: lt.grant(m, nil, 1)}
	unlock := func(seq uint64, keepShared bool) {
		m := &msg.Unlock{Key: "k", Seq: seq, Shared: keepShared}
		m.Txn = 1
		lt.unlock(m, lt.out)
	}
	if unlock(4, false); !lt.stillHolds(1, held) {
		t.Fatal("a delayed UNLOCK has released the lock of a later statement")
	}
	if unlock(5, true); !lt.stillHolds(1, held) || !lt.request(newLock(2, "k", true)) {
		t.Fatal("a downgrade must keep the lock, and admit shared requests")
	}
	if unlock(5, false); lt.stillHolds(1, held) || lt.holders.Get(1) != nil {
		t.Fatal("the lock is still held")
	}
	if lt.request(newLock(1, "k", true)); lt.stillHolds(1, held) {
		t.Error("a lock that was acquired again must have another grant")
	}
}
