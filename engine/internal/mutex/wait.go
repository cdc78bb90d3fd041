package mutex

import (
	"context"
	"slices"

	"conclave/engine/internal/client"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// Do runs an operation to completion. The caller parks while another transaction blocks it. A
// ticket is the future for the operation's result. Do returns the pairs of a scan, which only the
// holder of the mutex may take: the end of a context can roll the transaction back at any time.
func Do(h *client.Handle, op *view.Op, result *view.Result) []msg.Pair {
	t := client.Target[client.Txn](h)
	m := Of(t.Clients())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.clearInterrupt()
	m.beginBlockingCall()
	r, ticket := t.Call(op)
	wakeups := 0
	for m.markSettled(); r == nil; m.markSettled() {
		m.park(ticket)
		m.afterWakeup(ticket, &wakeups)
		r = t.Resume(ticket)
	}
	*result = *r
	if op.Kind == view.OpScan && r.Err == nil {
		return t.ScanResult()
	}
	return nil
}

// Scan runs a scan to completion. It calls fn without the mutex, so fn may use the transaction.
func Scan(t *client.Txn, op *view.Op, fn func(key, value string) bool) error {
	var r view.Result
	pairs := Do(t.Handle(), op, &r)
	if r.Err != nil {
		return r.Err
	}
	for i := range pairs {
		if !fn(pairs[i].Key, pairs[i].Value) {
			break
		}
	}
	if len(pairs) > 0 {
		Of(t.Clients()).With(func() { t.ReleaseScanResult(pairs) })
	}
	return nil
}

// Decide runs COMMIT PREPARED or ROLLBACK PREPARED to completion.
func (m *Mutex) Decide(op view.Op) view.Result {
	m.LockToRun()
	defer m.Unlock()
	m.beginBlockingCall()
	ticket, wakeups := m.clients.Decide(op), 0
	for ticket.RunEvents(); !ticket.Ended(); ticket.RunEvents() {
		m.park(ticket)
		m.afterWakeup(ticket, &wakeups)
	}
	m.markSettled()
	return *ticket.Result()
}

// markSettled records that the caller has run all pending events. Writes may then skip the mutex
// again, unless a client has yet to learn that its coordinator has crashed.
func (m *Mutex) markSettled() { m.setDirty(m.clients.HasLostTxn()) }

// waiter is a parked caller.
type waiter struct {
	ticket *client.Ticket // nil once woken
	woken  chan struct{}
	// forSync is true if it waits for a background sync, and not for another transaction.
	forSync bool
}

// OnDone wakes the caller if it is still parked. It implements client.Listener.
func (w *waiter) OnDone() {
	if w.ticket != nil {
		w.ticket.SetListener(nil)
		w.ticket = nil
		close(w.woken)
	}
}

// park releases the mutex until the ticket is done or no longer blocked, the context of its
// transaction ends, or a background sync is done.
func (m *Mutex) park(ticket *client.Ticket) {
	w := &waiter{ticket, make(chan struct{}), ticket.AwaitsSync()}
	ticket.SetListener(w)
	m.parked = append(m.parked, w)
	m.sched.OnSettled = m.wakeUnblocked
	var ctxDone <-chan struct{}
	if ctx := ticket.Txn().Context(); ctx != nil && !w.forSync {
		ctxDone = ctx.Source.(context.Context).Done()
	}
	m.mu.Unlock()
	select {
	case <-w.woken:
	case <-ctxDone:
	case <-m.synced:
	}
	m.mu.Lock()
	w.OnDone()
}

// wakeUnblocked wakes the parked callers that are no longer blocked but have no result yet. Their
// result may now depend on a timeout, so they must advance virtual time themselves.
func (m *Mutex) wakeUnblocked() {
	m.parked = slices.DeleteFunc(m.parked, func(w *waiter) bool {
		if w.ticket != nil && w.mustWake() {
			w.OnDone()
		}
		return w.ticket == nil
	})
	if len(m.parked) == 0 {
		m.sched.OnSettled = nil
	}
}

// mustWake reports whether what the caller has parked for is over.
func (w *waiter) mustWake() bool {
	if w.forSync {
		return !w.ticket.AwaitsSync()
	}
	return !w.ticket.IsBlocked()
}
