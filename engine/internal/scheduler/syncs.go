package scheduler

import "conclave/engine/internal/base"

// A background sync of real files takes real time, and is no event until it is done. Meanwhile
// Settle and a short Advance return to their caller, who calls Settle again later. All other ways
// of running events wait for the sync.

// maxBackgroundAdvance is the longest Advance that does not wait for syncs. A server keeps virtual
// time up with the wall clock in such steps.
const maxBackgroundAdvance = 100 * base.Millisecond

// fireDuringSyncs is FireNext while a background sync is pending. Events that are due now come
// first, so that the syncs that they request start together.
func (s *Scheduler) fireDuringSyncs(until base.Time) bool {
	if s.fire(min(until, s.World.Sim.Now())) {
		return true
	}
	s.World.PollSyncs()
	return s.fire(min(until, s.World.SyncHorizon()))
}

// AwaitsSync reports whether the end of a background sync will let more events run.
func (s *Scheduler) AwaitsSync() bool { return s.World.HasPendingSyncs() && !s.Manual && !s.Paused }
