package repl

import (
	"slices"

	"conclave/internal/sessionapi/sessionhook"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// maxHeldFailures bounds each list in which failures wait to be reported, so that the memory of an
// endless script does not grow.
const maxHeldFailures = 1000

// failureQueue orders a script's failures as they occurred.
//
// An error becomes a failure only when its session runs another statement, because until then an
// EXPECT may match it. So a later error of another session can become a failure first. That failure
// waits in the queue while the earlier error is open.
type failureQueue struct {
	waiting []session.Failure
}

// takeReady removes and returns the failures that no open error precedes. The error of an idle session
// stays open until the script ends, so a full queue also gives up its oldest failures.
func (q *failureQueue) takeReady(sess *session.Sessions) []session.Failure {
	q.addNew(sess)
	numReady := max(0, len(q.waiting)-maxHeldFailures)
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
	for _, f := range sessionhook.Sessions.TakeFailures(sess) {
		i := len(q.waiting)
		for i > 0 && sessionhook.Sessions.OccurredBefore(f, q.waiting[i-1]) {
			i--
		}
		q.waiting = slices.Insert(q.waiting, i, f)
	}
}

// maybeReportBacklog reports failures early if many have accumulated. Otherwise those of a SOURCE
// wait for the end of its file, and the summary on a terminal waits for the end of the script.
func (r *runner) maybeReportBacklog() {
	if sess := r.sess.Load(); len(sess.Failures()) > maxHeldFailures {
		r.reportFailures(r.failures.takeReady(sess))
	}
	if len(r.shown.summary) > maxHeldFailures {
		r.reportSummary()
	}
}

// reportSummary prints the places of the failures whose errors have been shown as results.
func (r *runner) reportSummary() {
	for _, line := range r.shown.summary {
		r.printError(lang.Escape(line))
	}
	r.shown.summary = nil
}
