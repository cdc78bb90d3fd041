package session

import (
	"cmp"
	"slices"
	"time"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
)

// On an external store a statement can wait for something outside the run, such as a lock
// of another process. A script cannot foresee such an external wait. It therefore blocks until the
// result arrives at the points that need the result: an EXPECT, the session's next statement, and
// the script's end. If the script expects the wait, with => WAITING, it does not block, because its
// own later statements must end the wait.

// maxExternalWait is how long a script waits for another process.
const maxExternalWait = time.Minute

// externalWaits blocks a script for its external waits.
type externalWaits struct {
	sessions *Sessions
	expected map[*wait]bool // the waits that the script has matched with EXPECT WAITING
}

// isExternal reports whether w is an unexpected wait that no session of this run can end.
func (e *externalWaits) isExternal(w *wait) bool {
	on := w.waitsFor()
	// on.Txn is the holder of the lock, or 0 if that is no transaction of this run.
	return !e.expected[w] && (on.Txn == 0 || on.Reason != view.WaitLock)
}

// awaitBefore is called before st runs. If st needs the result of its session's blocked statement,
// awaitBefore waits for as long as that wait is external, and returns true.
func (e *externalWaits) awaitBefore(st lang.Statement) bool {
	s := e.sessions
	c := s.clients.find(cmp.Or(st.Session, s.clients.current.Name))
	if c == nil || c.waiting() == nil || !s.tracksFailures() {
		return false
	}
	switch node := st.Node.(type) {
	case lang.Invalid: // a syntax error
		return false
	case lang.Expect:
		if c.last != nil && slices.ContainsFunc(node.Alternatives, c.last.Fits) {
			e.expected[c.waiting()] = true
			return false
		}
	default:
		// Other statements can run while their session is blocked.
		if !needsUnblockedSession(node) {
			return false
		}
	}
	e.await(c.waiting(), s.store.Now())
	return true
}

// await blocks while w is an external wait for a lock, at most until maxExternalWait after the time
// since. For an external wait of another kind it calls Store.Await only once.
func (e *externalWaits) await(w *wait, since int64) {
	s := e.sessions
	for !w.ticket.Done() && e.isExternal(w) &&
		s.store.Now()-since < int64(maxExternalWait) {
		if !s.awaitTicket(w.ticket) || w.waitsFor().Reason != view.WaitLock {
			return
		}
	}
}

// awaitAtEnd waits for the external waits at the end of a script, and returns the results
// that arrive. Each statement that is still waiting afterwards is a failure.
func (e *externalWaits) awaitAtEnd() (results []Result) {
	s := e.sessions
	if !s.tracksFailures() || s.script.halted || s.cancelled() {
		return nil
	}
	s.interrupt.setRunning(true)
	defer s.interrupt.setRunning(false)
	since := s.store.Now()
	for before := -1; len(results) > before; { // a result may leave another session waiting
		before = len(results)
		for _, c := range s.clients.all {
			if w := c.waiting(); w != nil && !s.cancelled() {
				e.await(w, since)
			}
		}
		for _, w := range s.takeResumed() {
			if e.expected[w] {
				results = append(results, w.result)
				continue
			}
			s.deliver(w.client, &w.result, w.entry, func(r *Result) { results = append(results, *r) })
		}
	}
	for _, c := range s.clients.all {
		if w := c.waiting(); w != nil && e.isExternal(w) && !s.cancelled() {
			s.addFailures(w.externalFailure())
		}
	}
	return results
}

// externalFailure returns the failure of a script that ends during an external wait.
func (w *wait) externalFailure() Failure {
	f := Failure{File: w.result.File, Line: w.result.Line, Code: errcode.OutcomeUnknown}
	f.Message = w.result.Statement + " was still waiting for the server, and may have committed."
	if w.waitsFor().Reason == view.WaitLock {
		f.Code = errcode.Locked
		f.Message = w.result.Statement + " was still waiting for a lock of another process."
	}
	return f
}
