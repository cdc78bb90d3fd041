package txn

import "conclave/engine/internal/base"

// storage provides the initial capacity of a typical transaction's slices in a single allocation,
// which the next transaction in the same Txn reuses. One that only reads keys does not need it.
type storage struct {
	writes [2]base.Write
	parts  [2]Participant
	addrs  [2]base.Addr
	votes  [2]Vote

	scan    *scanState      // nil until the first scan
	locking *lockingStorage // nil until the first lock
}

// lockingStorage is used in place of storage's arrays by a transaction that takes locks. That is
// usually one of SQL, and has more keys.
type lockingStorage struct {
	writes [8]base.Write
	parts  [4]Participant
	addrs  [4]base.Addr
	votes  [4]Vote

	state           lockState
	held            [8]heldLock
	acquiredByParts [2]heldLock
	ranges          [4]base.Addr
	batchLocks      [8]base.HeldLock
}

func (s *storage) clear(hadLocks bool) {
	scan, locking := s.scan, s.locking
	*s = storage{}
	s.scan, s.locking = scan, locking
	if scan != nil {
		*scan = scanState{}
	}
	if hadLocks {
		acquired := locking.state.acquired
		clear(acquired)
		*locking = lockingStorage{}
		locking.state.acquired = acquired
	}
}

// ensureStorage returns the transaction's storage, allocating it if necessary.
func (t *Txn) ensureStorage() *storage {
	if t.storage == nil {
		t.storage = new(storage)
	}
	return t.storage
}

func (t *Txn) initLockState() {
	s := t.ensureStorage()
	if s.locking == nil {
		s.locking = new(lockingStorage)
	}
	l := s.locking
	l.state.held, l.state.acquiredByParts = l.held[:0], l.acquiredByParts[:0]
	t.lockState, t.lockRanges = &l.state, append(l.ranges[:0], t.lockRanges...)
}

// newScanState returns a zero scanState, which replaces that of the previous scan.
func (t *Txn) newScanState() *scanState {
	s := t.ensureStorage()
	if s.scan == nil {
		s.scan = new(scanState)
	}
	*s.scan = scanState{}
	return s.scan
}

// The following methods return empty slices with zeroed capacity.

func (t *Txn) writeStorage() []base.Write {
	if t.lockState != nil {
		return t.storage.locking.writes[:0]
	}
	return t.ensureStorage().writes[:0]
}

func (t *Txn) partStorage() []Participant {
	if t.lockState != nil {
		return t.storage.locking.parts[:0]
	}
	return t.ensureStorage().parts[:0]
}

func (t *Txn) addrStorage() []base.Addr {
	if t.lockState != nil {
		return t.storage.locking.addrs[:0]
	}
	return t.ensureStorage().addrs[:0]
}

func (t *Txn) voteStorage() []Vote {
	switch {
	case t.lockState != nil:
		return t.storage.locking.votes[:0]
	case t.storage != nil:
		return t.storage.votes[:0]
	}
	return nil
}
