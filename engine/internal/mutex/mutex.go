package mutex

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
	"conclave/util/osfile/signals"
)

// Mutex is the lock of a cluster.
type Mutex struct {
	mu        sync.Mutex
	lastTxnID atomic.Uint64 // of the most recently begun transaction

	// dirty means that events may be pending, or that the coordinator of an open transaction has
	// crashed. While it is false, a PUT can buffer its write without taking mu (CanWriteUnlocked).
	// Every write reads it, so the padding keeps it out of the contended cache line of mu.
	_     [48]byte
	dirty atomic.Bool
	_     [60]byte

	beginQueue  sync.Mutex    // held by the first of the callers that wait in Begin
	batchEnd    atomic.Uint64 // the lastTxnID at which it is that caller's turn; 0 if none waits
	interrupted atomic.Bool
	sched       *scheduler.Scheduler
	clients     *client.Clients
	parked      []*waiter // callers that wait for another transaction (wait.go)

	// These channels signal the end of a background sync, to the parked callers and to the caller
	// of SyncInBackground. They are nil for a cluster in memory (syncs.go).
	synced, syncedForOwner chan struct{}
	alwaysBackground       bool // SyncInBackground has been called
}

// Init connects the zero Mutex to a cluster.
func (m *Mutex) Init(sched *scheduler.Scheduler, clients *client.Clients) {
	m.sched, m.clients = sched, clients
	sched.Interrupted = func() bool {
		signals.Poll()
		return m.interrupted.Load()
	}
	clients.Init(sched, m)
}

// Of returns the mutex that guards c.
func Of(c *client.Clients) *Mutex { return c.Mutex.(*Mutex) }

// Lock locks the cluster for a caller that may leave events pending.
func (m *Mutex) Lock() {
	m.mu.Lock()
	m.setDirty(true)
}

// Unlock unlocks the cluster.
func (m *Mutex) Unlock() { m.mu.Unlock() }

// With calls fn with the cluster locked. fn must not schedule events; in return, With does not
// make later writes take the mutex, as Lock does.
func (m *Mutex) With(fn func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	fn()
}

// LockToRun is Lock for a caller that is about to run events.
func (m *Mutex) LockToRun() {
	m.Lock()
	m.clearInterrupt()
}

// clearInterrupt forgets an earlier Interrupt. It loads the flag first, because the flag is rarely
// set and an atomic store costs as much as a lock.
func (m *Mutex) clearInterrupt() {
	if m.interrupted.Load() && !m.sched.InAlarm {
		m.interrupted.Store(false)
	}
}

// Interrupt asks the caller that is running events to stop. It does not take the mutex.
func (m *Mutex) Interrupt() { m.interrupted.Store(true) }

func (m *Mutex) setDirty(dirty bool) {
	if m.dirty.Load() != dirty {
		m.dirty.Store(dirty)
	}
}

// CanWriteUnlocked reports whether a write of t may skip the mutex.
func CanWriteUnlocked(t *client.Txn) bool { return t.CanBuffer() && !Of(t.Clients()).dirty.Load() }

// Begin starts a transaction.
func (m *Mutex) Begin(o *client.Options) (*client.Txn, error) {
	m.lockToBegin()
	defer m.mu.Unlock()
	return m.begin(o)
}

// TryBegin is like Begin for a client that reads no error message, such as one of LOAD. It returns
// nil in place of an error, and the errors of the transaction have no diagnosis.
func (m *Mutex) TryBegin(o *client.Options) *client.Txn {
	m.lockToBegin()
	defer m.mu.Unlock()
	if m.clients.IsDown(o.Node) {
		return nil
	}
	t, err := m.begin(o)
	if err != nil {
		return nil
	}
	t.OmitDiagnosis()
	return t
}

func (m *Mutex) begin(o *client.Options) (*client.Txn, error) {
	t, err := m.clients.Begin(o)
	m.lastTxnID.Store(uint64(m.clients.LastTxnID()))
	if m.clients.HasLostTxn() {
		m.setDirty(true)
	}
	return t, err
}

// BeginContext starts a transaction that is rolled back when ctx ends.
func (m *Mutex) BeginContext(ctx context.Context, o *client.Options) (*client.Txn, error) {
	m.lockToBegin()
	defer m.mu.Unlock()
	return m.beginContext(ctx, o)
}

// BeginAttempt is BeginContext for an attempt of Update or View, and chooses its coordinator.
// unavailable is the coordinator of the last attempt that ended with ErrUnavailable, or 0.
func (m *Mutex) BeginAttempt(
	ctx context.Context, o client.Options, unavailable base.NodeID,
) (*client.Txn, error) {
	m.lockToBegin()
	defer m.mu.Unlock()
	o.Node = m.sched.NextCoordinator(unavailable)
	return m.beginContext(ctx, &o)
}

func (m *Mutex) beginContext(ctx context.Context, o *client.Options) (*client.Txn, error) {
	if err := ctx.Err(); err != nil {
		e := view.Errorf(view.ErrCanceled, "the context ended before BEGIN (%v).", err)
		e.Cause = err
		return nil, e
	}
	t, err := m.begin(o)
	if err == nil && ctx.Done() != nil {
		stop := context.AfterFunc(ctx, func() { m.handleContextEnd(t) })
		t.SetContext(&client.Context{Source: ctx, Stop: stop})
	}
	return t, err
}

// handleContextEnd runs on a goroutine of its own, and uses the cluster like a blocking caller.
func (m *Mutex) handleContextEnd(t *client.Txn) {
	m.Lock()
	defer m.Unlock()
	m.beginBlockingCall()
	t.HandleContextEnd()
}

// Tuning of lockToBegin.
const (
	// batchTxns is how many transactions the running callers may begin while another one waits.
	batchTxns = 1000
	// yieldsPerPoll is the pause between polls. It is longer than a busy client's transaction.
	yieldsPerPoll = 200
	// maxBackoffs bounds the wait for open transactions, whose clients may be idle.
	maxBackoffs = 20
)

// lockToBegin takes the mutex for Begin. Under contention, new transactions queue up: the first in
// the queue lets the running callers complete a batch, and then lets open transactions finish.
// After their batch the running callers join the queue, and do not compete for the mutex.
//
// Batching pays because each handover moves the cluster to another core's cache, which costs as
// much as fifty transactions. Overlapping transactions are also more expensive: every write must
// keep the previous version, every outcome must be remembered, and more of them conflict.
func (m *Mutex) lockToBegin() {
	if !m.isBatchOver() && m.mu.TryLock() {
		return
	}
	if m.synced != nil { // with real files, transactions must overlap to share their syncs
		m.mu.Lock()
		return
	}
	m.beginQueue.Lock()
	defer m.beginQueue.Unlock()
	m.batchEnd.Store(m.lastTxnID.Load() + batchTxns)
	defer m.batchEnd.Store(0)
	m.awaitBatch()
	m.mu.Lock()
	for n := 0; n < maxBackoffs && m.clients.HasShortTxns(); n++ {
		m.Unlock()
		runtime.Gosched()
		m.mu.Lock()
	}
}

func (m *Mutex) isBatchOver() bool {
	end := m.batchEnd.Load()
	return end != 0 && m.lastTxnID.Load() >= end
}

// awaitBatch waits until the running callers have completed their batch, or have paused. It polls
// rarely, because each poll takes the mutex's cache line away from its holder. It does not sleep,
// because the cluster would be idle from their pause until it wakes.
func (m *Mutex) awaitBatch() {
	for !m.isBatchOver() {
		before := m.lastTxnID.Load()
		for range yieldsPerPoll {
			runtime.Gosched()
		}
		if m.lastTxnID.Load() == before {
			return
		}
	}
}
