package trace

import (
	"conclave/engine/internal/effect"
	"conclave/engine/tooling"
)

// A full trace makes space in one of two ways. If the cluster has not been waiting, it drops its
// oldest events, which costs almost nothing. Otherwise the oldest events of the window move to the
// archive, which drops the repeated rounds:
//
//	          archive                              window
//	PREPARED  COMMIT  crash  ask  ask (900 more) │ ask  ask  ask  ask ◂── new events
//
// The archive drops its oldest events only for events that repeat nothing. So the few repeats that
// it keeps of each series can take the trace beyond its limit, if hundreds of statements are
// waiting.

// waitMeter estimates whether enough recent events belong to a wait to make the archive worth its
// cost. An event belongs to a wait if it follows a timer or a blocked request, with no statement in
// between.
type waitMeter struct {
	isWaiting bool
	since     int // the index of the first event of the wait that has not been counted
	until     int // the index of the event up to which a full trace uses the archive
}

// waitRatio is the number of events for which each event of a wait keeps the archive in use.
const waitRatio = 16

// NoteWait tells the recorder that a timer fires, or that a request is blocked.
func (r *Recorder) NoteWait() {
	if !r.wait.isWaiting {
		r.wait.isWaiting = true
		r.wait.since = r.events.End()
	}
}

func beginsWait(what effect.What) bool { return what == effect.Blocked || what == effect.LockWait }

// countWait counts the events of the current wait.
func (r *Recorder) countWait() {
	if w := &r.wait; w.isWaiting {
		end := r.events.End()
		w.until = min(max(w.until, end)+waitRatio*(end-w.since), end+r.limit)
		w.since = end
	}
}

// wholeTraceWindow is the size of the window of a trace whose limit is tooling.WholeTrace.
const wholeTraceWindow = 10_000

// minWindow is the number of latest events among which no repeat is dropped.
func (r *Recorder) minWindow() int {
	if r.limit == tooling.WholeTrace {
		return wholeTraceWindow
	}
	return r.limit/8 + 1
}

// trim drops the events that exceed the limit, and sets the time of the next trim.
func (r *Recorder) trim() {
	if r.reserved != 0 { // the slot must keep its index
		return
	}
	r.countWait()
	end := r.events.End()
	interval := min(slack, r.minWindow()) // between two trims, while the archive is in use
	capacity := r.limit
	if r.archive != nil {
		capacity -= interval
	}
	isFull := r.archive.len()+end-r.first > capacity
	switch {
	case r.limit == tooling.WholeTrace && end-r.first > r.minWindow():
		r.moveToArchive(r.minWindow(), 0)
	case isFull && end < r.wait.until:
		r.moveToArchive(r.minWindow(), r.limit-interval)
	case isFull:
		r.dropOldest(capacity)
	}
	r.events.Drop(max(r.events.First(), r.first-slack))
	// A trace that stays full is trimmed halfway through each page of the list, so that a freed page
	// is ready when the next one is needed.
	r.trimAt = end + slack - (end+slack/2)%slack
	if free := r.limit - (end - r.first); r.archive != nil {
		r.trimAt = end + interval
	} else if !isFull && free < slack {
		r.trimAt = end + free + 1
	}
}

// moveToArchive shrinks the window until the trace has at most capacity events, or the window has
// minWindow.
func (r *Recorder) moveToArchive(minWindow, capacity int) {
	if r.archive == nil {
		r.archive = newArchive(r.first)
	}
	a, end := r.archive, r.events.End()
	a.classify(&r.events, r.first)
	a.classifier.limitSeries(2 * r.limit)
	for ; end-r.first > minWindow && a.len()+end-r.first > capacity; r.first++ {
		a.add(&r.events, r.first, r.minWindow())
	}
	// The window should not begin inside a dropped round. If rounds always overlap, it has to.
	for stop := min(r.first+minWindow/2, end); r.first <= a.droppedTo && r.first < stop; r.first++ {
		a.add(&r.events, r.first, r.minWindow())
	}
	for a.numOriginals > max(r.limit-2*r.minWindow(), 0) {
		a.dropOldest()
	}
}

// dropOldest drops the oldest events until at most capacity are left.
func (r *Recorder) dropOldest(capacity int) {
	end := r.events.End()
	for r.archive.len() > 0 && r.archive.len()+end-r.first > capacity {
		r.archive.dropOldest()
	}
	if r.archive.len() == 0 {
		r.archive = nil
		r.first = r.oldest()
	}
}

// Each read or write of a long value leaves copies of it in the trace, so the number of events does
// not bound its size. That is checked after a long event; longEvent exceeds a page of the list.
const (
	longEvent = 20 << 10
	maxBytes  = 32 << 20
)

// limitBytes drops all events if they take more than maxBytes, even without their repeats. Keeping
// the latest would not do, because they may refer back to older ones.
func (r *Recorder) limitBytes() {
	if r.reserved != 0 || r.encodedSize() <= maxBytes {
		return
	}
	if r.wait.isWaiting {
		r.moveToArchive(0, 0)
		r.events.Drop(r.first)
		r.sent = 0
	}
	if r.encodedSize() > maxBytes/2 {
		r.Clear()
	}
}

func (r *Recorder) encodedSize() int64 {
	if r.archive == nil {
		return r.events.Bytes()
	}
	return r.events.Bytes() + r.archive.events.Bytes()
}

// Resize changes the number of events that are kept.
func (r *Recorder) Resize(limit int) {
	r.first = r.oldest()
	r.limit = limit
	r.trim()
}

// Clear drops all events.
func (r *Recorder) Clear() {
	r.archive = nil
	r.first = r.events.End()
	r.events.Drop(r.first)
	r.sent = 0
}
