package background

import (
	"errors"
	"slices"

	"conclave/engine"
)

// lockWaits ends the backoff of a job when the lock that it has met is released. Under wait-die, or
// with a lock timeout, a transaction fails instead of waiting in the lock's queue, so no event tells
// the job of the release.
type lockWaits struct {
	groups []lockGroup
	// woken is the job that was retried last, or nil. The waiters often need the same key, so the next
	// one is retried only when this one has finished or waits again.
	woken *job
}

// lockGroup holds the jobs that one transaction has blocked. To check the key of every job in each turn
// would take quadratic time, so that is done only if the locks of the blocker have changed.
type lockGroup struct {
	blocker uint64
	jobs    jobList // may include jobs that no longer wait
	// numHolds is the blocker's count of locks when the keys of all jobs were last found locked, or 0.
	numHolds int
}

// lockWait is the lock that a job has met.
type lockWait struct {
	key     string // "" if the job's last attempt has not failed at a lock
	blocker uint64 // the transaction that has blocked the job, or 0
	// wasWoken is set once a release has ended a backoff of the job.
	wasWoken bool
}

// update takes the outcome of an attempt.
func (l *lockWait) update(cluster *engine.Cluster, err error) {
	earlierKey := l.key
	l.key = ""
	var cause *engine.Error
	if cluster == nil || !errors.As(err, &cause) || cause.Key == "" {
		return
	}
	hasMetLock := cause.Kind == engine.ErrDeadlock || cause.Kind == engine.ErrLocked
	// After a release, another waiter may write the key first.
	hasLostRace := cause.Kind == engine.ErrConflict && l.wasWoken
	isEarlierLocked := earlierKey != "" && !cluster.Tooling().IsUnlocked(earlierKey)
	switch {
	case !hasMetLock && !hasLostRace:
	// The attempt has met a brief lock, such as another job's, before it reached the lasting one.
	case isEarlierLocked && l.blocker < cause.Other:
		l.key = earlierKey
	// There is no release to wait for, and retries at once might never end.
	case l.wasWoken && cause.Other == l.blocker && cluster.Tooling().IsUnlocked(cause.Key):
	default:
		l.key = cause.Key
		l.blocker = cause.Other
	}
}

// add registers a job that begins a backoff, if a lock is the cause.
func (w *lockWaits) add(j *job) {
	if j.lock.key == "" {
		return
	}
	i := slices.IndexFunc(w.groups, func(g lockGroup) bool { return g.blocker == j.lock.blocker })
	if i < 0 {
		i = len(w.groups)
		w.groups = append(w.groups, lockGroup{blocker: j.lock.blocker})
	}
	w.groups[i].jobs.add(j)
	if j.runner.cluster.Tooling().IsUnlocked(j.lock.key) {
		w.groups[i].numHolds = 0
	}
}

// retryReleased retries the jobs whose keys are no longer locked.
func (w *lockWaits) retryReleased() {
	for i := 0; i < len(w.groups); {
		if w.woken != nil && !w.woken.done && w.woken.isRunnable() {
			break
		}
		w.woken = w.groups[i].nextReleased()
		if w.woken == nil {
			i++
			continue
		}
		w.woken.retryAt = 0
		w.woken.lock.wasWoken = true
		w.woken.advance()
	}
	w.groups = slices.DeleteFunc(w.groups, func(g lockGroup) bool { return len(g.jobs) == 0 })
}

// nextReleased returns a job that backs off although its key is unlocked, or nil.
func (g *lockGroup) nextReleased() *job {
	for len(g.jobs) > 0 && !g.isWaiting(g.jobs[0]) {
		g.jobs = g.jobs[1:]
	}
	if len(g.jobs) == 0 {
		return nil
	}
	cluster := g.jobs[0].runner.cluster.Tooling()
	numHolds := cluster.NumHolds(g.blocker)
	candidates := g.jobs
	if numHolds > 0 && numHolds == g.numHolds {
		candidates = g.jobs[:1]
	}
	lockedKey := ""
	for _, j := range candidates {
		if !g.isWaiting(j) || j.lock.key == lockedKey {
			continue
		}
		if cluster.IsUnlocked(j.lock.key) {
			return j
		}
		lockedKey = j.lock.key
	}
	g.numHolds = numHolds
	return nil
}

func (g *lockGroup) isWaiting(j *job) bool {
	isBackingOff := !j.done && j.retryAt != 0
	return isBackingOff && j.lock.key != "" && j.lock.blocker == g.blocker
}
