package txn

import (
	"maps"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/slab"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// heldLock is a lock that was granted to the transaction.
type heldLock struct {
	key   string
	grant base.Grant
	mode  view.LockMode
	// protectsRead is set if, under two-phase locking, the key was read after a savepoint. ROLLBACK TO
	// then keeps a shared lock.
	protectsRead bool
}

// lockState holds a transaction's locks and its lock-timeout. It is allocated on first use.
type lockState struct {
	held  []heldLock
	index map[string]int // positions in held; built on demand if held is long

	// The state of the current statement. SQL runs one statement as several operations, its parts.

	acquired        map[string]view.LockMode // keys locked by this read, with their prior modes
	acquiredByParts []heldLock               // the same for all operations of the statement
	parent          string                   // see LockWithParent; cleared once it is granted
	batch           []string                 // see LockAsBatch
	rangesBefore    int                      // len(Txn.lockRanges) before the operation
	timer           effect.Timer             // the lock-timeout
	expired         bool                     // the lock-timeout has expired
	waited          base.Time                // time spent waiting by earlier autocommit attempts
	timesCommit     bool                     // the lock-timeout applies to COMMIT too

	defersSnapshot bool   // the current operation is a LOCK that precedes the snapshot
	unusedSeq      uint64 // Txn.seq after the last such operation

	cancelledSeq uint64 // the largest request number sent in an UNLOCK
	wound        wound
}

// maxUnindexed is the number of locks up to which find searches linearly.
const maxUnindexed = 16

// locks returns the transaction's lockState, allocating it if necessary.
func (t *Txn) locks() *lockState {
	if t.lockState == nil {
		t.initLockState()
	}
	return t.lockState
}

// all returns the held locks. l may be nil.
func (l *lockState) all() []heldLock {
	if l == nil {
		return nil
	}
	return l.held
}

// find returns the lock of a key, or nil.
func (l *lockState) find(key string) *heldLock {
	if len(l.held) <= maxUnindexed {
		for i := len(l.held) - 1; i >= 0; i-- { // a write usually follows the lock of its key
			if l.held[i].key == key {
				return &l.held[i]
			}
		}
		return nil
	}
	if l.index == nil {
		l.index = map[string]int{}
	}
	for i := len(l.index); i < len(l.held); i++ {
		l.index[l.held[i].key] = i
	}
	if i, has := l.index[key]; has {
		return &l.held[i]
	}
	return nil
}

// mode returns the mode in which a key is locked, or 0 if it is not locked.
func (l *lockState) mode(key string) view.LockMode {
	if h := l.find(key); h != nil {
		return h.mode
	}
	return 0
}

// renewLock records another grant of a held lock, and reports whether the transaction may continue.
// If the grant differs, it lost that lock in between, and another transaction may have written the
// key (rule L5 in protocol.md). It may then continue only if the new grant came with a conflict
// check, which would have found such a write (L2).
func (t *Txn) renewLock(h *heldLock, g base.Grant, mode view.LockMode) bool {
	canContinue := h.grant == g || t.lockCheckTS() != base.Unchecked
	if canContinue {
		h.grant = g
	}
	h.mode = mode
	return canContinue
}

// GrantOf returns the grant of the lock on key that t has relied on, even if that lock is lost.
func GrantOf(t *Txn, key string) (g base.Grant, found bool) {
	for _, h := range t.lockState.all() {
		if h.key == key {
			return h.grant, true
		}
	}
	return g, false
}

// lockCheckTS returns the timestamp of the conflict check that accompanies a lock grant (L2). There
// is none if the statement's snapshot is allocated after the grant.
func (t *Txn) lockCheckTS() base.TS {
	if t.readsLatest() || t.lockState.orEmpty().defersSnapshot {
		return base.Unchecked
	}
	return t.Start
}

// addLockRange records that a range may hold a lock or a queued request of the transaction.
func (t *Txn) addLockRange(addr base.Addr) {
	for _, a := range t.lockRanges {
		if a.Range == addr.Range {
			return
		}
	}
	t.lockRanges = append(t.lockRanges, addr)
}

// beginLocking starts a statement that takes locks.
func (s *statement) beginLocking(out *effect.List) {
	t := s.txn
	t.locks().rangesBefore = len(t.lockRanges)
	s.readTS = t.snapshot
	if s.op.Kind == view.OpScan {
		s.beginLockingScan(out)
		return
	}
	s.startRequest(out)
}

// key returns the key that determines where the statement's next request goes. A locking scan
// alternates between two requests: one reads on from the start of the rest of its span, and the
// other locks the first key that it has found.
func (s *statement) key() string {
	switch {
	case s.scanState == nil:
		return s.op.Key
	case s.locked:
		return s.rest.Lo
	}
	return s.found[0].Key
}

// wantedMode returns the lock mode to request for key, which is never weaker than the one held.
func (s *statement) wantedMode(key string) view.LockMode {
	if s.op.Lock != view.Shared {
		return view.Exclusive
	}
	return max(view.Shared, s.txn.locks().mode(key))
}

func (s *statement) sendLock(key string, out *effect.List) {
	t := s.txn
	m := slab.New(&out.Locks)
	m.Seq, m.Key, m.Start, m.CheckTS = t.seq, key, t.Start, t.lockCheckTS()
	m.FoundTS, m.Reads = s.foundTS(out), s.readsWithLock(&out.Shared)
	m.NeedsValue = m.Reads && s.scanState != nil
	m.Header, m.Shared, m.NoWait = t.Head(s.Addr), s.wantedMode(key) == view.Shared, s.op.noWait()
	m.Parent, m.Batch = t.lockState.parent, t.lockState.batch
	m.IsTableLock = s.op.isTableLock()
	t.addLockRange(s.Addr)
	out.Send(m)
}

func (s *statement) handleLockReply(m *msg.LockReply, out *effect.List) {
	t := s.txn
	if t.isCancelledGrant(m) {
		t.restoreLock(m.Key, m.Seq, out)
		t.restoreLock(m.Parent.Key, m.Seq, out)
		for i := 1; i < len(m.Batch); i++ {
			t.restoreLock(m.Batch[i].Key, m.Seq, out)
		}
	}
	if !s.isCurrent(m.Seq) || s.locked || m.Key != s.key() {
		return
	}
	s.Close(out)
	t.wasProbed = t.wasProbed || m.Overtook // the overtaken requests now wait for this one (L10)
	if t.lockState.batch != nil {
		s.takeBatch(m, out)
		return
	}
	if t.lockState.parent != "" && !s.takeParent(m, out) {
		return
	}
	if m.Failure.Code == msg.NewerVersion && s.op.Filter == (tooling.UniqueClaim{}) {
		s.stopWaiting(m.Failure, out)
		return
	}
	if m.Failure.Code != msg.None {
		t.AbortActive(m.Failure, out)
		return
	}
	if s.scanState != nil && s.locksFirst && !s.takeGrantedVersion(m, out) {
		return
	}
	// A locking read remembers the prior mode, to restore it if the key is not returned.
	// For a GET that is part of a statement and skips nothing, acquiredByParts is enough.
	if l := t.locks(); s.op.Lock != 0 &&
		(s.op.Part == 0 || s.scanState != nil || s.op.IfLocked == view.SkipLocked) {
		if l.acquired == nil {
			l.acquired = map[string]view.LockMode{}
		}
		l.acquired[m.Key] = l.mode(m.Key)
	}
	if !s.recordGrant(m.Key, m.Grant, s.wantedMode(m.Key), out) {
		return
	}
	if t.lockState.defersSnapshot {
		t.RenewStart(out)
	}
	s.locked = true
	switch {
	// The snapshot stays, unless the statement must see what the previous holder wrote.
	case !t.readsLatest():
	case t.Locking && s.scanState == nil && !s.op.readsValue():
	// An autocommit statement is retried after a conflict instead. That could starve it in a long
	// queue, so a part of a SQL statement that has waited does take a new snapshot.
	case t.Autocommit && !t.Locking && (s.op.Part == 0 || t.numWaits == 0):
	case m.HasRead && s.scanState == nil:
		s.finishWithGrant(m, out)
		return
	case m.IsUnchanged, m.HasRead: // the scan has what a second pass would read
		t.snapshot, s.needsRescan = s.readTS, false
	case s.scanState != nil:
		s.needsRescan = true
	default:
		s.runAtNewSnapshot(out)
		return
	}
	s.perform(out)
}

// recordGrant adds a lock, and keeps its prior mode for a later operation that fails the SQL
// statement, and for ROLLBACK TO. It returns false if it has aborted the transaction.
func (s *statement) recordGrant(
	key string, g base.Grant, mode view.LockMode, out *effect.List,
) bool {
	t, l := s.txn, s.txn.lockState
	held, prior := l.find(key), view.LockMode(0)
	if held != nil {
		prior = held.mode
	}
	if s.op.Part != 0 {
		l.acquiredByParts = append(l.acquiredByParts, heldLock{key: key, mode: prior})
	}
	if t.undo != nil {
		t.undo.recordLock(key, prior)
	}
	if held == nil {
		l.held = append(l.held, heldLock{key: key, grant: g, mode: mode})
	} else if !t.renewLock(held, g, mode) {
		t.AbortActive(msg.Reason{Code: msg.LockLost, Key: key}, out)
		return false
	}
	return true
}

// isCancelledGrant reports whether m may grant a request that was cancelled. That happens if the
// UNLOCK was lost or overtook the request.
func (t *Txn) isCancelledGrant(m *msg.LockReply) bool {
	return t.Phase == Active && t.lockState != nil && m.Seq <= t.lockState.cancelledSeq &&
		m.Failure.Code == msg.None
}

// restoreLock undoes what a cancelled request may have done to the lock on a key. key may be empty.
func (t *Txn) restoreLock(key string, seq uint64, out *effect.List) {
	if key != "" && t.lockState.mode(key) != view.Exclusive {
		t.unlock(key, seq, out)
	}
}

// unlock sends an UNLOCK, which reduces the participant's lock on key to the mode that the
// transaction has recorded (L8).
func (t *Txn) unlock(key string, seq uint64, out *effect.List) {
	l := t.locks()
	l.cancelledSeq = max(l.cancelledSeq, seq)
	m := &msg.Unlock{Seq: seq, Key: key, Shared: l.mode(key) == view.Shared}
	m.Header = t.Head(out.RoutingTable().Locate(key).Addr())
	out.Send(m)
}

// releaseUnused restores the locks that the statement acquired to their prior modes, except for the
// keys in returned. A range in which no lock remains is removed from lockRanges, so that COMMIT
// does not involve it.
func (s *statement) releaseUnused(returned []msg.Pair, out *effect.List) {
	t, l := s.txn, s.txn.locks()
	for i := range returned {
		delete(l.acquired, returned[i].Key)
	}
	if len(l.acquired) > 0 {
		for _, key := range slices.Backward(slices.Sorted(maps.Keys(l.acquired))) {
			if h := l.find(key); h != nil && h.mode != l.acquired[key] {
				h.mode = l.acquired[key]
				t.unlock(key, t.seq, out)
			}
		}
		l.held, l.index = slices.DeleteFunc(l.held, func(h heldLock) bool { return h.mode == 0 }), nil
	}
	used := slices.DeleteFunc(t.lockRanges[l.rangesBefore:], func(a base.Addr) bool {
		return !slices.ContainsFunc(returned, func(p msg.Pair) bool {
			return out.RoutingTable().Locate(p.Key).ID == a.Range
		})
	})
	t.lockRanges = t.lockRanges[:l.rangesBefore+len(used)]
}
