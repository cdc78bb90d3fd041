package oracle

import (
	"slices"

	"conclave/engine/internal/base"
)

// openSet is a multiset of timestamps, optimized for insertion in ascending order and for finding
// the minimum. Removal marks an entry as closed; trim reclaims closed entries.
type openSet struct {
	entries []entry // sorted from head on
	head    int     // entries before head are unused
	closed  int     // number of closed entries from head on
}

type entry struct {
	ts     base.TS
	closed bool
}

func (s *openSet) add(ts base.TS) {
	if n := len(s.entries); n == s.head || s.entries[n-1].ts <= ts {
		s.entries = append(s.entries, entry{ts: ts})
		return
	}
	s.entries = slices.Insert(s.entries, s.find(ts), entry{ts: ts})
}

// find returns the index of the first entry at or above ts. It tries both ends first.
func (s *openSet) find(ts base.TS) int {
	low, high := s.head, len(s.entries)
	switch {
	case low == high || s.entries[low].ts >= ts:
		return low
	case s.entries[high-1].ts >= ts && s.entries[high-2].ts < ts:
		return high - 1
	}
	for low < high {
		mid := int(uint(low+high) / 2)
		if s.entries[mid].ts < ts {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// remove closes one entry of ts, if there is one.
func (s *openSet) remove(ts base.TS) {
	if s.head == len(s.entries)-1 && s.entries[s.head].ts == ts { // common case: the only entry
		s.entries, s.head = s.entries[:0], 0
		return
	}
	for i := s.find(ts); i < len(s.entries) && s.entries[i].ts == ts; i++ {
		if !s.entries[i].closed {
			s.entries[i].closed = true
			s.closed++
			s.trim()
			return
		}
	}
}

// trim drops the closed entries at the head, and compacts the set when most entries are closed, so
// that one long transaction does not keep all later ones in memory.
func (s *openSet) trim() {
	for s.head < len(s.entries) && s.entries[s.head].closed {
		s.head++
		s.closed--
	}
	switch gone := s.head + s.closed; {
	case s.head == len(s.entries):
		s.entries, s.head = s.entries[:0], 0
	case gone > 64 && gone > 2*s.len():
		kept := s.entries[:0]
		for _, e := range s.entries[s.head:] {
			if !e.closed {
				kept = append(kept, e)
			}
		}
		s.entries, s.head, s.closed = kept, 0, 0
	}
}

// has reports whether ts is open.
func (s *openSet) has(ts base.TS) bool {
	for i := s.find(ts); i < len(s.entries) && s.entries[i].ts == ts; i++ {
		if !s.entries[i].closed {
			return true
		}
	}
	return false
}

// len returns the number of open entries.
func (s *openSet) len() int { return len(s.entries) - s.head - s.closed }

// all returns the open timestamps in ascending order.
func (s *openSet) all() (open []base.TS) {
	for _, e := range s.entries[s.head:] {
		if !e.closed {
			open = append(open, e.ts)
		}
	}
	return open
}

// minOr returns the smallest open timestamp, or fallback if the set is empty.
func (s *openSet) minOr(fallback base.TS) base.TS {
	if s.head == len(s.entries) {
		return fallback
	}
	return s.entries[s.head].ts
}
