package background

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// Timed is a statement scheduled by AFTER.
type Timed struct {
	Time      time.Duration // when it is due or, once it has run, when it ran
	Session   string
	Statement string // canonical text

	parsed lang.Stmt
	place  stmt.Place // of the AFTER
}

// Sessions is what Timers needs to know about the sessions.
type Sessions interface {
	// IsBusy reports whether the named session cannot run st now.
	IsBusy(session string, st lang.Stmt) bool
}

// Timers is the queue of the statements scheduled by AFTER. The zero value is empty.
type Timers struct {
	// Fired lists the statements that Pop has returned. The caller resets it.
	Fired []Timed

	future   []*Timed   // sorted by time, then by order of scheduling
	deferred [][]*Timed // fell due while their session was busy: one queue for each such session
}

// Add schedules st to run in a session at a virtual time. names has the names of the nodes.
func (q *Timers) Add(at time.Duration, session string, st lang.Stmt, names nodename.Table, place stmt.Place) {
	t := &Timed{Time: at, Session: session, Statement: lang.CanonicalFor(st, names), parsed: st, place: place}
	i := sort.Search(len(q.future), func(i int) bool { return q.future[i].Time > at })
	q.future = slices.Insert(q.future, i, t)
}

// HasDeferred reports whether a due statement is waiting for its session.
func (q *Timers) HasDeferred() bool { return len(q.deferred) > 0 }

// HasFuture reports whether a statement is not yet due.
func (q *Timers) HasFuture() bool { return len(q.future) > 0 }

// NextDue returns the virtual time at which Pop next has work.
func (q *Timers) NextDue(sessions Sessions) int64 {
	switch {
	case q.firstReady(sessions) >= 0:
		return 0
	case len(q.future) > 0:
		return int64(q.future[0].Time)
	}
	return engine.Never
}

// Pop removes and returns the first due statement whose session is free. st is nil if there is
// none.
func (q *Timers) Pop(now time.Duration, sessions Sessions) (session string, st lang.Stmt,
	place stmt.Place) {
	var t *Timed
	if i := q.firstReady(sessions); i >= 0 {
		t, q.deferred[i] = q.deferred[i][0], q.deferred[i][1:]
		if len(q.deferred[i]) == 0 {
			q.deferred = slices.Delete(q.deferred, i, i+1)
		}
	}
	for t == nil {
		if len(q.future) == 0 || q.future[0].Time > now {
			return "", nil, place
		}
		t, q.future = q.future[0], q.future[1:]
		if sessions.IsBusy(t.Session, t.parsed) {
			q.postpone(t)
			t = nil
		}
	}
	t.Time = now
	q.Fired = append(q.Fired, *t)
	return t.Session, t.parsed, t.place
}

// firstReady returns the index of the first deferred queue whose session is free again, or -1.
func (q *Timers) firstReady(sessions Sessions) int {
	return slices.IndexFunc(q.deferred, func(queue []*Timed) bool {
		return !sessions.IsBusy(queue[0].Session, queue[0].parsed)
	})
}

// postpone appends t to the deferred queue of its session.
func (q *Timers) postpone(t *Timed) {
	for i, queue := range q.deferred {
		if queue[0].Session == t.Session {
			q.deferred[i] = append(queue, t)
			return
		}
	}
	q.deferred = append(q.deferred, []*Timed{t})
}

// Pending returns the statements that have not run, sorted by time.
func (q *Timers) Pending() []*Timed {
	all := append(slices.Concat(q.deferred...), q.future...)
	slices.SortStableFunc(all, func(a, b *Timed) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// PendingCheck returns the first CHECK that has not run, or nil, and the place of its AFTER.
func (q *Timers) PendingCheck() (*Timed, stmt.Place) {
	for _, t := range q.Pending() {
		if _, isCheck := t.parsed.(lang.Check); isCheck {
			return t, t.place
		}
	}
	return nil, stmt.Place{}
}

// Clear cancels the pending statements.
func (q *Timers) Clear() { q.future, q.deferred = nil, nil }

// Stop empties the queue at the end of a run, and returns notes on the statements that never ran.
func (q *Timers) Stop() (notes []string) {
	const maxNotes = 10
	pending := q.Pending()
	for _, t := range pending[:min(len(pending), maxNotes)] {
		notes = append(notes, fmt.Sprintf("%s of %s was still pending (AFTER, at %s): it has not run",
			phrase.Clip(t.Statement), t.Session, t.Time))
	}
	if len(pending) > maxNotes {
		notes = append(notes, fmt.Sprintf("and %d more scheduled by AFTER", len(pending)-maxNotes))
	}
	*q = Timers{}
	return notes
}
