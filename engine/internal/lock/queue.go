package lock

import "conclave/engine/internal/base"

// Waiter is an element of a key's queue. Value holds what the participant needs to retry the
// request.
type Waiter[W any] struct {
	IsReader bool // a read, which may overtake waiters that want to hold the key
	IsShared bool // a request for a shared lock
	Priority base.Priority
	Value    W

	queue      *Queue[W]
	prev, next *Waiter[W]
}

// Next returns the waiter after w, or nil.
func (w *Waiter[W]) Next() *Waiter[W] { return w.next }

// Queue holds the waiters of one key, by descending priority and then in arrival order. The zero
// value is empty.
type Queue[W any] struct {
	head, tail *Waiter[W]
	length     int
	readers    int
	shared     int
}

// Front returns the first waiter, or nil.
func (q *Queue[W]) Front() *Waiter[W] { return q.head }

// Len returns the number of waiters.
func (q *Queue[W]) Len() int { return q.length }

// NumReaders returns the number of waiting reads.
func (q *Queue[W]) NumReaders() int { return q.readers }

// NumShared returns the number of waiting requests for a shared lock.
func (q *Queue[W]) NumShared() int { return q.shared }

// HasLowerPriority reports whether some waiter has a lower priority than p.
func (q *Queue[W]) HasLowerPriority(p base.Priority) bool {
	return q.tail != nil && q.tail.Priority < p
}

// MoveToFront moves w, which must be in a queue, ahead of all other waiters of its priority.
func (w *Waiter[W]) MoveToFront() {
	q := w.queue
	w.Remove()
	var prev *Waiter[W]
	for next := q.head; next != nil && next.Priority > w.Priority; next = next.next {
		prev = next
	}
	q.insertAfter(prev, w)
}

// Push inserts w, which must not be in a queue, behind all waiters of its own or a higher priority.
func (q *Queue[W]) Push(w *Waiter[W]) {
	if w.queue != nil {
		panic("lock: waiter is already in a queue")
	}
	prev := q.tail
	for prev != nil && prev.Priority < w.Priority {
		prev = prev.prev
	}
	q.insertAfter(prev, w)
}

// insertAfter links w in after prev, or at the front if prev is nil.
func (q *Queue[W]) insertAfter(prev, w *Waiter[W]) {
	w.queue, w.prev = q, prev
	if prev == nil {
		w.next, q.head = q.head, w
	} else {
		w.next, prev.next = prev.next, w
	}
	if w.next == nil {
		q.tail = w
	} else {
		w.next.prev = w
	}
	q.length++
	if w.IsReader {
		q.readers++
	} else if w.IsShared {
		q.shared++
	}
}

// Remove removes w from its queue, if it is in one.
func (w *Waiter[W]) Remove() {
	q := w.queue
	if q == nil {
		return
	}
	if w.prev == nil {
		q.head = w.next
	} else {
		w.prev.next = w.next
	}
	if w.next == nil {
		q.tail = w.prev
	} else {
		w.next.prev = w.prev
	}
	w.queue, w.prev, w.next = nil, nil, nil
	q.length--
	if w.IsReader {
		q.readers--
	} else if w.IsShared {
		q.shared--
	}
}
