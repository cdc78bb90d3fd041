package base

import (
	"slices"
	"sort"
)

// ExpiryQueue is a queue ordered by timestamp, whose items are removed once a watermark has passed
// them. Adding items in timestamp order, the usual case, is a plain append. The zero value is
// empty.
type ExpiryQueue[T any] struct {
	items []expiryItem[T] // in ascending order of timestamps
	head  int             // index of the first item; earlier slots were popped and are zero
}

type expiryItem[T any] struct {
	ts    TS
	value T
}

// Len returns the number of items.
func (q *ExpiryQueue[T]) Len() int { return len(q.items) - q.head }

// Add inserts an item after all items with the same or a smaller timestamp.
func (q *ExpiryQueue[T]) Add(ts TS, value T) {
	item := expiryItem[T]{ts, value}
	if n := len(q.items); n == q.head || q.items[n-1].ts <= ts {
		q.items = append(q.items, item)
		return
	}
	at := sort.Search(q.Len(), func(i int) bool { return q.items[q.head+i].ts > ts })
	q.items = slices.Insert(q.items, q.head+at, item)
}

// HasExpired reports whether the first item's timestamp is below the watermark.
func (q *ExpiryQueue[T]) HasExpired(watermark TS) bool {
	return q.head < len(q.items) && q.items[q.head].ts < watermark
}

// Pop removes and returns the first item. The queue must not be empty.
func (q *ExpiryQueue[T]) Pop() T {
	value := q.items[q.head].value
	q.items[q.head] = expiryItem[T]{}
	q.head++
	switch {
	case q.head == len(q.items):
		q.items, q.head = q.items[:0], 0
	case 4*q.head >= 3*len(q.items): // amortized: at most one move for every three pops
		n := copy(q.items, q.items[q.head:])
		clear(q.items[n:])
		q.items, q.head = q.items[:n], 0
	}
	return value
}
