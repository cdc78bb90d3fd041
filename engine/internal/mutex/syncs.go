package mutex

import (
	"conclave/engine/internal/client"
	"conclave/engine/internal/scheduler"
)

// On real files, the syncs that a blocking call causes run in the background, and the caller parks
// until its operation ends. Other callers use the cluster meanwhile, and their records share the
// next sync (group commit). When a sync is done, one parked caller wakes and runs the events that
// follow from it, for all of them.

// UseFiles turns on background syncs for blocking calls. It returns the function to call after each
// of them.
func (m *Mutex) UseFiles() (onSync func()) {
	m.synced, m.syncedForOwner = make(chan struct{}, 1), make(chan struct{}, 1)
	return func() {
		for _, c := range [...]chan struct{}{m.synced, m.syncedForOwner} {
			select {
			case c <- struct{}{}:
			default: // a signal is already pending
			}
		}
	}
}

// CloseFiles must be called once, when no background sync is left.
func (m *Mutex) CloseFiles() { close(m.syncedForOwner) }

// SyncInBackground turns on background syncs for tickets too, for good. The returned channel
// receives a value after each sync.
func (m *Mutex) SyncInBackground() <-chan struct{} {
	if m.synced != nil {
		m.alwaysBackground = true
		m.sched.World.SetBackgroundSyncs(true)
	}
	return m.syncedForOwner
}

// beginBlockingCall is called with the mutex held, before a blocking caller runs events. While
// events run only on request, no caller would complete a background sync.
func (m *Mutex) beginBlockingCall() {
	if m.synced != nil {
		m.sched.World.SetBackgroundSyncs(m.alwaysBackground || !m.sched.Manual && !m.sched.Paused)
	}
}

// FinishSyncs completes the work that blocking calls have left to background syncs, such as the
// second phase of a commit. The caller, who holds the mutex, then finds the cluster as it would be
// in memory, and its own syncs run inline.
func (m *Mutex) FinishSyncs() {
	if m.synced != nil && !m.alwaysBackground {
		m.finishSyncs()
	}
}

func (m *Mutex) finishSyncs() {
	w := m.sched.World
	w.SetBackgroundSyncs(false)
	for w.HasPendingSyncs() && m.sched.Settle(nil) == scheduler.Interrupted {
	}
}

// maxSyncWakeups is how often a caller is woken, without being blocked by a transaction, before it
// assumes that only a timeout will end its operation.
const maxSyncWakeups = 64

// afterWakeup is called when a parked caller has the mutex again. No caller advances virtual time
// while a sync is pending, and busy callers can keep one pending forever. An operation that seems
// to need a timeout therefore makes them wait, and runs to its end with inline syncs.
func (m *Mutex) afterWakeup(ticket *client.Ticket, wakeups *int) {
	m.beginBlockingCall()
	*wakeups++
	if !ticket.IsRunnable() {
		*wakeups = 0
	}
	if *wakeups > maxSyncWakeups {
		m.sched.World.BeginInline()
		defer m.sched.World.EndInline()
		ticket.RunEvents()
	}
}
