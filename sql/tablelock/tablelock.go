// Package tablelock decides which connection of the server gets a table lock, and which waits.
//
// The engine's locks have two modes. PostgreSQL's table locks have eight, and a queue in which a
// request can pass the waiters that its own transaction blocks. A Manager follows those rules (see
// "Explicit Locking" in PostgreSQL's manual). It only keeps the books: the caller does the waiting.
package tablelock

import (
	"slices"
	"strconv"
	"strings"
)

// Mode is the mode of a table lock.
type Mode uint8

// The modes, from the weakest to the strongest.
const (
	AccessShare Mode = 1 << iota
	RowShare
	RowExclusive
	ShareUpdateExclusive
	Share
	ShareRowExclusive
	Exclusive
	AccessExclusive
)

// Modes has each mode by its name in LOCK TABLE.
var Modes = map[string]Mode{
	"ACCESS SHARE": AccessShare, "ROW SHARE": RowShare, "ROW EXCLUSIVE": RowExclusive,
	"SHARE UPDATE EXCLUSIVE": ShareUpdateExclusive, "SHARE": Share,
	"SHARE ROW EXCLUSIVE": ShareRowExclusive, "EXCLUSIVE": Exclusive, "ACCESS EXCLUSIVE": AccessExclusive,
}

// weak is the set of the modes of queries and writes, which are compatible with each other.
const weak = AccessShare | RowShare | RowExclusive

// compatible returns the set of the modes that other transactions can hold together with m.
func (m Mode) compatible() Mode {
	switch m {
	case AccessShare:
		return ^AccessExclusive
	case RowShare:
		return ^(Exclusive | AccessExclusive)
	case RowExclusive:
		return weak | ShareUpdateExclusive
	case ShareUpdateExclusive:
		return weak
	case Share:
		return AccessShare | RowShare | Share
	case ShareRowExclusive:
		return AccessShare | RowShare
	case Exclusive:
		return AccessShare
	}
	return 0
}

// Lock is a lock on a table, or a request for one.
type Lock struct {
	Table string // the stored name
	Mode  Mode
}

func (l Lock) conflicts(other Lock) bool {
	return l.Mode.compatible()&other.Mode == 0 && l.Table == other.Table
}

// ReadKey returns the key that stands for the rows of a table in the engine's lock table.
func ReadKey(table string) string { return table + "#" }

// IsReadKey reports whether key is the ReadKey of a table.
func IsReadKey(key string) bool { return strings.HasSuffix(key, "#") }

// WaitKey returns the key on which a connection waits for a lock on a table.
func WaitKey(table string, connection uint32) string {
	return table + "##" + strconv.Itoa(int(connection))
}

// TableOfWaitKey is the inverse of WaitKey. It returns "" for any other key.
func TableOfWaitKey(key string) string {
	if i := strings.IndexAny(key, "/#@"); i >= 0 && strings.HasPrefix(key[i:], "##") {
		return key[:i]
	}
	return ""
}

// Owner is the locks of one connection. The zero value has none.
type Owner struct {
	Held         []Lock // in the order of their grants; a savepoint is a position in this list
	wanted       Lock   // its request, while it is in the queue
	hasOvertaken bool   // Overtake has moved that request
	isVoid       bool   // Reset has discarded the locks in Held
}

func (o *Owner) excludes(l Lock) bool { return !o.isVoid && slices.ContainsFunc(o.Held, l.conflicts) }

// Manager has the table locks of all connections. The zero value has none.
type Manager struct {
	holders   []*Owner
	queue     []*Owner
	numStrong int // of the held locks whose mode is not weak
}

// Acquire grants a lock and returns true, or else queues the request. The caller must then call it
// again once no owner Blocks the request, or Withdraw that. With noWait the request passes no waiter.
func (m *Manager) Acquire(o *Owner, l Lock, noWait bool) bool {
	if slices.Contains(o.Held, l) {
		return true
	}
	if l.Mode&weak == 0 || m.numStrong > 0 || m.HasWaiters() {
		m.enqueue(o, l, noWait)
		blocks := func(other *Owner) bool { return m.Blocks(other, o) }
		if slices.ContainsFunc(m.holders, blocks) || slices.ContainsFunc(m.queue, blocks) {
			return false
		}
		m.Withdraw(o)
	}
	if len(o.Held) == 0 {
		m.holders = append(m.holders, o)
	}
	if l.Mode&weak == 0 {
		m.numStrong++
	}
	o.Held = append(o.Held, l)
	return true
}

// enqueue puts a new request before the first waiter that its owner blocks, or else at the end. To
// wait behind that waiter would be a deadlock.
func (m *Manager) enqueue(o *Owner, l Lock, noWait bool) {
	if o.wanted == l {
		return
	}
	at := slices.IndexFunc(m.queue, func(w *Owner) bool {
		return w.wanted.Table == l.Table && o.excludes(w.wanted)
	})
	if at < 0 || noWait {
		at = len(m.queue)
	}
	m.queue, o.wanted, o.hasOvertaken = slices.Insert(m.queue, at, o), l, false
}

// Withdraw removes the request of o from the queue, if it has one.
func (m *Manager) Withdraw(o *Owner) {
	m.queue = slices.DeleteFunc(m.queue, func(w *Owner) bool { return w == o })
	o.wanted = Lock{}
}

// HasWaiters reports whether a request is queued.
func (m *Manager) HasWaiters() bool { return len(m.queue) > 0 }

// Blocks reports whether the request of waiter conflicts with a lock or an earlier request of o.
func (m *Manager) Blocks(o, waiter *Owner) bool {
	isAhead := slices.Index(m.queue, o) < slices.Index(m.queue, waiter)
	return o != waiter && (o.excludes(waiter.wanted) || isAhead && o.wanted.conflicts(waiter.wanted))
}

// Overtake moves the request of o to the front of the queue, at most once. That resolves a deadlock
// that only the order of the queue causes.
func (m *Manager) Overtake(o *Owner) {
	if at := slices.Index(m.queue, o); at > 0 && !o.hasOvertaken {
		m.queue, o.hasOvertaken = slices.Insert(slices.Delete(m.queue, at, at+1), 0, o), true
	}
}

// Release releases all but the first n locks of o.
func (m *Manager) Release(o *Owner, n int) {
	for _, l := range o.Held[n:] {
		if l.Mode&weak == 0 {
			m.numStrong--
		}
	}
	o.Held = o.Held[:n]
	if n == 0 {
		o.isVoid = false
		m.holders = slices.DeleteFunc(m.holders, func(h *Owner) bool { return h == o })
	}
}

// Reset makes the held locks block nothing. Their owners must still release them.
func (m *Manager) Reset() {
	for _, o := range m.holders {
		o.isVoid = true
	}
}
