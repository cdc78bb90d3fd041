package mvcc

import (
	"cmp"
	"slices"
	"sort"

	"conclave/engine/internal/base"
)

// recentWrites lists versions in commit order, so that a change feed need not visit every key. It
// is a cache: the first call of Between or First creates it, and it may be dropped at any time.
type recentWrites struct {
	writeList              // the latest versions of all keys, for Between
	spans     []*writeList // for First, least recently built first
}

// writeList lists the versions in a span, ordered by timestamp and key. Some may have been pruned.
type writeList struct {
	span     base.Span
	above    base.TS // every version with a later timestamp is listed
	capacity int     // at this length the older half is dropped
	list     []recentWrite
}

type recentWrite struct {
	ts base.TS
	r  *Record
}

func (w recentWrite) compare(o recentWrite) int {
	if w.ts != o.ts {
		return cmp.Compare(w.ts, o.ts)
	}
	return cmp.Compare(w.r.Key, o.r.Key)
}

const (
	// maxRecentWrites bounds the list of Between. A reader that is further behind scans all keys once.
	maxRecentWrites = 1 << 12
	// maxSpanLists is the number of spans for which First keeps a list.
	maxSpanLists = 8
)

// firstAfter returns the index of the first version with a timestamp above ts.
func (l *writeList) firstAfter(ts base.TS) int {
	return sort.Search(len(l.list), func(i int) bool { return l.list[i].ts > ts })
}

func (l *writeList) add(w recentWrite) {
	if len(l.list) == l.capacity {
		l.above = l.list[l.capacity/2].ts
		l.list = slices.Delete(l.list, 0, l.firstAfter(l.above))
	}
	if w.ts > l.above && l.span.Contains(w.r.Key) {
		i, _ := slices.BinarySearchFunc(l.list, w, recentWrite.compare)
		l.list = slices.Insert(l.list, i, w)
	}
}

func (c *recentWrites) add(ts base.TS, r *Record) {
	c.writeList.add(recentWrite{ts, r})
	for _, l := range c.spans {
		l.add(recentWrite{ts, r})
	}
}

// ChangeFunc receives a version of a key, and the value that it replaced.
type ChangeFunc = func(key string, v base.Version, old base.Value)

// visit passes a version of r to fn.
func (r *Record) visit(v base.Version, fn ChangeFunc) {
	old := r.PackedAt(v.TS - 1)
	fn(r.Key, v, base.Value{Data: old.Data(), Tombstone: old.IsAbsent()})
}

// trackWrites creates the cache if necessary. last is the latest allocated timestamp.
func (s *Store) trackWrites(last base.TS) {
	if s.recent == nil {
		s.recent = &recentWrites{above: last, capacity: maxRecentWrites}
	}
}

// First is like Between, but visits only the first limit versions, by timestamp and key. The first
// call for a span sorts its versions. Later ones take amortized time proportional to limit.
func (s *Store) First(span base.Span, after, upTo, last base.TS, limit int, fn ChangeFunc) {
	s.trackWrites(last)
	l := s.listFor(span, after)
	for _, w := range l.list[l.firstAfter(after):] {
		if limit == 0 || w.ts > upTo {
			return
		}
		if v := w.r.PackedAt(w.ts); v.ts == w.ts {
			w.r.visit(v.unpack(), fn)
			limit--
		}
	}
}

// listFor returns a list that has every version in span with a timestamp above after. A new list
// has capacity for as many further writes as it has versions, which pays for building it again.
func (s *Store) listFor(span base.Span, after base.TS) *writeList {
	lists := s.recent.spans
	if i := slices.IndexFunc(lists, func(l *writeList) bool { return l.span == span }); i >= 0 {
		if lists[i].above <= after {
			return lists[i]
		}
		lists = slices.Delete(lists, i, i+1)
	} else if len(lists) == maxSpanLists {
		lists = slices.Delete(lists, 0, 1)
	}
	l := &writeList{span: span}
	s.Ascend(span, func(r *Record) bool {
		r.Versions(func(v base.Version) bool {
			l.list = append(l.list, recentWrite{v.TS, r})
			return true
		})
		return true
	})
	slices.SortFunc(l.list, recentWrite.compare)
	l.capacity = max(maxRecentWrites, 2*len(l.list))
	s.recent.spans = append(lists, l)
	return l
}

// Between calls fn, in no particular order, for each version in span with after < ts <= upTo, and
// passes the value that the version replaced. last is the latest timestamp that the oracle has
// allocated.
func (s *Store) Between(span base.Span, after, upTo, last base.TS, fn ChangeFunc) {
	visit := func(r *Record, v base.Version) {
		if after < v.TS && v.TS <= upTo {
			r.visit(v, fn)
		}
	}
	s.trackWrites(last)
	if after < s.recent.above {
		s.Ascend(span, func(r *Record) bool {
			r.Versions(func(v base.Version) bool { visit(r, v); return true })
			return true
		})
		return
	}
	for _, w := range s.recent.list[s.recent.firstAfter(after):] {
		if v := w.r.PackedAt(w.ts); v.ts == w.ts && span.Contains(w.r.Key) {
			visit(w.r, v.unpack())
		}
	}
}
