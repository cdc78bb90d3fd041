package background

import (
	"cmp"
	"slices"

	"conclave/engine"
)

// jobSet holds the unfinished jobs, indexed by what they wait for. The Runner gets a turn after every
// event, so a turn must not visit the jobs that the event has not affected.
//
// Jobs that can continue in the same turn do so in the order in which they started. That order
// decides the numbers of their transactions, which saved runs record.
type jobSet struct {
	byKey      map[string][]*job // all jobs, by the key of their program
	numStarted int
	numFailing int // the jobs with failures above 0

	ready     jobQueue // their operation or their backoff has ended
	runnable  jobQueue // includes every job for which isRunnable holds
	backoffs  jobQueue // by retryAt
	deadlines jobQueue // DO and SAGA END, by deadlineAt
	queued    jobQueue // the expiries with isQueued

	overdue   jobList // taken from deadlines, but not interrupted yet
	detaching jobList // includes every job for which mayDetach holds
}

// jobList is a set of jobs, in the order in which they started.
type jobList []*job

func compareStart(a, b *job) int { return cmp.Compare(a.number, b.number) }

func (l *jobList) add(j *job) {
	if i, found := slices.BinarySearchFunc(*l, j, compareStart); !found {
		*l = slices.Insert(*l, i, j)
	}
}

func (s *jobSet) isEmpty() bool { return len(s.byKey) == 0 }

func (s *jobSet) add(j *job) {
	if s.byKey == nil {
		s.byKey = map[string][]*job{}
	}
	s.numStarted++
	j.number = s.numStarted
	j.deadlineAt = engine.Never
	key := j.program.Key()
	s.byKey[key] = append(s.byKey[key], j)
}

// remove ends a job, whatever its state.
func (s *jobSet) remove(j *job) {
	s.resetFailures(j)
	j.done = true
	key := j.program.Key()
	s.byKey[key] = slices.DeleteFunc(s.byKey[key], func(other *job) bool { return other == j })
	if len(s.byKey[key]) == 0 {
		delete(s.byKey, key)
	}
}

func (s *jobSet) all() (list jobList) {
	for _, jobs := range s.byKey {
		list = append(list, jobs...)
	}
	slices.SortFunc(list, compareStart)
	return list
}

func (s *jobSet) addFailure(j *job) {
	if j.failures == 0 {
		s.numFailing++
	}
	j.failures++
}

func (s *jobSet) resetFailures(j *job) {
	if j.failures > 0 {
		s.numFailing--
	}
	j.failures = 0
}

// reindex must be called after a job has advanced, or its saga's deadline has moved.
func (s *jobSet) reindex(j *job) {
	if j.done {
		return
	}
	s.runnable.add(j)
	if j.mayDetach() {
		s.detaching.add(j)
	}
	if left, hasDeadline := j.timeLeft(); hasDeadline {
		if at := int64(j.runner.now() + left); at != j.deadlineAt {
			j.deadlineAt = at
			s.deadlines.addAt(j, at)
		}
	}
}

// markReady makes the next turn advance a job.
func (s *jobSet) markReady(j *job) {
	s.ready.add(j)
	s.runnable.add(j)
}

// advanceReady advances the ready jobs. One that becomes ready after its place in the order has been
// passed waits for the next turn.
func (s *jobSet) advanceReady() {
	var passed []*job
	for latest := 0; len(s.ready) > 0; {
		j := s.ready.removeFirst()
		if j.number < latest {
			passed = append(passed, j)
			continue
		}
		latest = j.number
		j.advance()
	}
	for _, j := range passed {
		s.ready.add(j)
	}
}

func (s *jobSet) hasRunnable() bool {
	_, found := s.runnable.first(func(e jobEntry) bool { return e.job.isRunnable() })
	return found
}

// nextDetach returns the earliest detachAt of all jobs.
func (s *jobSet) nextDetach() int64 {
	at := engine.Never
	for _, j := range s.detaching {
		at = min(at, j.detachAt())
	}
	return at
}

func isCurrentBackoff(e jobEntry) bool  { return e.at == e.job.retryAt }
func isCurrentDeadline(e jobEntry) bool { return e.at == e.job.deadlineAt }
