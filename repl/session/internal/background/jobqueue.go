package background

import "container/heap"

// jobQueue is a priority queue of jobs, ordered by a time and then by the order in which the jobs
// started. The zero value is empty.
//
// An entry is not removed when its job changes. Instead, first drops the entries that are outdated.
type jobQueue []jobEntry

type jobEntry struct {
	at  int64 // virtual time; 0 in a queue that is ordered by start alone
	job *job
}

func (q *jobQueue) add(j *job)             { q.addAt(j, 0) }
func (q *jobQueue) addAt(j *job, at int64) { heap.Push(q, jobEntry{at, j}) }
func (q *jobQueue) removeFirst() *job      { return heap.Pop(q).(jobEntry).job }

// first returns the first entry that is current and whose job is not done, if there is one.
func (q *jobQueue) first(isCurrent func(jobEntry) bool) (_ jobEntry, found bool) {
	for len(*q) > 0 {
		if e := (*q)[0]; !e.job.done && isCurrent(e) {
			return e, true
		}
		q.removeFirst()
	}
	return jobEntry{}, false
}

// takeDue removes the current entries up to a time, and returns their jobs.
func (q *jobQueue) takeDue(now int64, isCurrent func(jobEntry) bool) (due []*job) {
	for {
		if e, found := q.first(isCurrent); !found || e.at > now {
			return due
		}
		due = append(due, q.removeFirst())
	}
}

// Len implements heap.Interface.
func (q jobQueue) Len() int { return len(q) }

// Less implements heap.Interface.
func (q jobQueue) Less(a, b int) bool {
	if q[a].at != q[b].at {
		return q[a].at < q[b].at
	}
	return q[a].job.number < q[b].job.number
}

// Swap implements heap.Interface.
func (q jobQueue) Swap(a, b int) { q[a], q[b] = q[b], q[a] }

// Push implements heap.Interface.
func (q *jobQueue) Push(entry any) { *q = append(*q, entry.(jobEntry)) }

// Pop implements heap.Interface.
func (q *jobQueue) Pop() any {
	last := len(*q) - 1
	e := (*q)[last]
	(*q)[last] = jobEntry{}
	*q = (*q)[:last]
	return e
}
