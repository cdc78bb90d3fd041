package background

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"conclave/repl/saga"
)

// deadline says when to run the expiry of a saga. The expiry reads the saga's record, so an
// outdated deadline does no harm.
type deadline struct {
	at    time.Duration
	name  string
	owner string
	turn  int // the latest turn that it is known to apply to
	// isRepeat is set if an expiry has run for this deadline, but did not find the record.
	isRepeat bool
}

func deadlineOf(name string, r saga.Record) deadline {
	return deadline{at: r.Deadline, name: name, owner: r.Owner, turn: r.Turn}
}

// deadlines holds the deadlines whose expiry has not started. The zero value is empty.
type deadlines struct {
	pending []deadline // sorted by time and name
	// moved has, by saga name, the deadlines that a restart or STEP SAGA has changed. The next write
	// of the record stores the new time.
	moved map[string]deadline
	// unwritten has the deadlines that have passed before their record was written. That write may
	// still commit, without a client.
	unwritten []deadline
}

func (q *deadlines) search(d deadline) (int, bool) {
	return slices.BinarySearchFunc(q.pending, d, func(a, b deadline) int {
		return cmp.Or(cmp.Compare(a.at, b.at), strings.Compare(a.name, b.name))
	})
}

// add schedules an expiry, unless it is scheduled already.
func (q *deadlines) add(d deadline) {
	if i, found := q.search(d); !found {
		q.pending = slices.Insert(q.pending, i, d)
	} else if d.turn > q.pending[i].turn {
		q.pending[i] = d
	}
}

// remove cancels an expiry, unless a later turn needs it.
func (q *deadlines) remove(d deadline) {
	if i, found := q.search(d); found && q.pending[i].turn <= d.turn {
		q.pending = slices.Delete(q.pending, i, i+1)
	}
}

// move makes a deadline apply at another time than the record says.
func (q *deadlines) move(d deadline, to time.Duration) {
	q.remove(d)
	d.at = to
	q.add(d)
	if q.moved == nil {
		q.moved = map[string]deadline{}
	}
	if d.turn >= q.moved[d.name].turn {
		q.moved[d.name] = d
	}
}

// reset keeps a moved deadline from applying to a turn and the later ones. It may have been moved for
// a write of that turn that has failed, or for a record that has been deleted.
func (q *deadlines) reset(name string, turn int) {
	if d, isMoved := q.moved[name]; isMoved {
		d.turn = min(d.turn, turn-1)
		q.moved[name] = d
	}
}

// effective returns the deadline that applies to a record.
func (q *deadlines) effective(name string, r saga.Record) time.Duration {
	if d, isMoved := q.moved[name]; isMoved && r.Timeout > 0 && r.Turn <= d.turn {
		return d.at
	}
	return r.Deadline
}

// pop removes and returns the earliest deadline.
func (q *deadlines) pop() deadline {
	d := q.pending[0]
	q.pending = q.pending[1:]
	return d
}
