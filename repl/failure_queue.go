package repl

import (
	"slices"

	"conclave/internal/sessionapi/sessionhook"
	"conclave/repl/session"
)

// failureQueue orders a script's failures as they occurred.
//
// An error becomes a failure only when its session runs another statement, because until then an
// EXPECT may match it. So a later error of another session can become a failure first. That failure
// waits in the queue while the earlier error is open.
type failureQueue struct {
	// numQueued is the number of the session's failures that have entered the queue.
	numQueued int
	waiting   []session.Failure
}

// takeReady removes and returns the failures that no open error precedes.
func (q *failureQueue) takeReady(sess *session.Sessions) []session.Failure {
	q.addNew(sess)
	numReady := 0
	for numReady < len(q.waiting) && !sessionhook.Sessions.HasOpenErrorBefore(sess, q.waiting[numReady]) {
		numReady++
	}
	ready := q.waiting[:numReady]
	q.waiting = q.waiting[numReady:]
	return ready
}

// takeAll removes and returns all failures, at the end of a script.
func (q *failureQueue) takeAll(sess *session.Sessions) []session.Failure {
	q.addNew(sess)
	all := q.waiting
	q.waiting = nil
	return all
}

// addNew inserts the failures that the session has confirmed since the last call.
func (q *failureQueue) addNew(sess *session.Sessions) {
	for _, f := range sess.Failures()[q.numQueued:] {
		i := len(q.waiting)
		for i > 0 && sessionhook.Sessions.OccurredBefore(f, q.waiting[i-1]) {
			i--
		}
		q.waiting = slices.Insert(q.waiting, i, f)
		q.numQueued++
	}
}
