// Package routing is a node's cache of the range directory (rules X2 and X3 in protocol.md).
// It exists only while the directory is placed on a node. Nothing invalidates an entry: the node
// finds out that it is stale by using it.
//
//	n1                         n2: former owner            n3: leader
//	│── READ kim, r2 ─────────────▸│                           │
//	│◂─ WRONG_RANGE: r2 is on n3 ──│                           │
//	│── READ kim, r2 ──────────────┼──────────────────────────▸│
//
// A hint replaces the cached bounds if its epoch is higher, and the cached leader if its term is
// higher. Without such a hint the node tries each cached replica once, and then asks the directory.
// Terms only grow and replicas are few, so every search ends.
//
// The package only keeps the entries. Package node sends the messages.
package routing

import (
	"slices"
	"sort"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
)

// Cache is the routing table of one node. The zero value is empty.
//
// Ranges are split but never merged, so of two descriptors that overlap, one contains the other,
// and the smaller one is newer.
type Cache struct {
	entries []*Entry // in key order; they do not overlap
	byID    []*Entry // indexed by range

	table       *ranges.Directory // the result of Table, or nil if the bounds have changed since
	tableSplits int               // the directory's SplitCount when table was built
}

// Entry is the route to one range. Its Leader and Target are 0 until the node has learned one.
type Entry struct {
	msg.Hint
	Target base.NodeID // where the next request goes: Leader, or another replica during a search
	State  State
	Timer  effect.Timer // runs while the node waits for a reply, or backs off

	LeaderIsDown bool          // Leader has refused a request during this search
	tried        []base.NodeID // the nodes that have failed during this search
}

// State is the progress of the search for a range's leader.
type State uint8

// The states of an Entry.
const (
	Sending    State = iota // requests go to Target
	LookingUp               // a LOOKUP is in flight
	BackingOff              // a search has failed; the requests are resent when Timer fires
)

// Entries returns the entries in key order.
func (c *Cache) Entries() []*Entry { return c.entries }

// Get returns the entry of a range, or nil.
func (c *Cache) Get(id base.RangeID) *Entry {
	if int(id) >= len(c.byID) {
		return nil
	}
	return c.byID[id]
}

// Learn merges a hint into the cache, and reports whether the range has a new Target.
func (c *Cache) Learn(h *msg.Hint) (redirected bool) {
	if h.Addr.Epoch != 0 {
		c.learnBounds(h.Addr, h.Span)
	}
	e := c.Get(h.Addr.Range)
	if e == nil || h.Term < e.Term {
		return false
	}
	if h.Replicas != nil {
		e.Replicas = h.Replicas
	}
	if h.Leader == 0 || h.Term == e.Term {
		return false
	}
	// A node that has failed in an earlier term may be the leader now.
	redirected = h.Leader != e.Target || e.State != Sending || slices.Contains(e.tried, h.Leader)
	e.Leader, e.Target, e.Term = h.Leader, h.Leader, h.Term
	e.endSearch(Sending)
	return redirected
}

// learnBounds records the span of a range at an epoch, unless the cache has newer bounds for any of
// its keys.
func (c *Cache) learnBounds(addr base.Addr, span base.Span) {
	e := c.Get(addr.Range)
	if e != nil && e.Addr.Epoch >= addr.Epoch {
		return
	}
	if e != nil { // a range keeps its first key, and so its position
		e.Addr, e.Span, c.table = addr, span, nil
		return
	}
	i := sort.Search(len(c.entries), func(i int) bool { return c.entries[i].Span.Lo >= span.Lo })
	if i < len(c.entries) && span.Contains(c.entries[i].Span.Lo) {
		return
	}
	if i > 0 && c.entries[i-1].Span.Contains(span.Lo) { // the new range was split off this one
		i--
		c.byID[c.entries[i].Addr.Range] = nil
		c.entries = slices.Delete(c.entries, i, i+1)
	}
	for int(addr.Range) >= len(c.byID) {
		c.byID = append(c.byID, nil)
	}
	e = &Entry{Addr: addr, Span: span}
	c.entries, c.byID[addr.Range], c.table = slices.Insert(c.entries, i, e), e, nil
}

// EntryFor returns the entry along which a request to addr is sent. After a miss that is an entry
// without a leader, which keeps older bounds from replacing those that the request was built for.
func (c *Cache) EntryFor(addr base.Addr, dir *ranges.Directory) *Entry {
	if e := c.Get(addr.Range); e == nil || e.Addr.Epoch < addr.Epoch {
		d := dir.ByID(addr.Range)
		c.learnBounds(d.Addr(), d.Span)
	}
	return c.Get(addr.Range)
}

// Table returns the ranges by which the node's coordinators divide their keys: the cached ones, and
// those of dir where the cache has a gap. A request for a gap is not sent before a LOOKUP has
// returned that same descriptor, or a newer one.
func (c *Cache) Table(dir *ranges.Directory) *ranges.Directory {
	if c.table != nil && c.tableSplits == dir.SplitCount {
		return c.table
	}
	c.table, c.tableSplits = dir, dir.SplitCount
	var ordered []ranges.Descriptor
	isStale := false
	for _, d := range dir.All() {
		if isStale && ordered[len(ordered)-1].Span.Contains(d.Span.Lo) {
			continue // the node does not know of this split
		}
		if e := c.Get(d.ID); e != nil && e.Addr.Epoch != d.Epoch {
			d.Epoch, d.Span, isStale = e.Addr.Epoch, e.Span, true
		}
		ordered = append(ordered, d)
	}
	if isStale {
		c.table = ranges.Restore(ordered, dir.NextID())
	}
	return c.table
}

// TryNext gives up on Target, and reports whether there is a replica left to try.
func (e *Entry) TryNext() bool {
	e.tried = append(e.tried, e.Target)
	for _, n := range e.Replicas {
		if !slices.Contains(e.tried, n) {
			e.Target = n
			return true
		}
	}
	return false
}

// TryLeader makes the leader that the directory names the Target, and reports whether it is yet to
// be tried. The directory may name one in a term that the cache knows from another replica.
func (e *Entry) TryLeader(h *msg.Hint) bool {
	if h.Term < e.Term || slices.Contains(e.tried, h.Leader) {
		return false
	}
	e.Leader, e.Target, e.LeaderIsDown = h.Leader, h.Leader, false
	return true
}

// Confirm records that Target has served a request.
func (e *Entry) Confirm() {
	e.Leader = e.Target
	e.endSearch(Sending)
}

// BackOff ends a search that has found no leader.
func (e *Entry) BackOff() {
	e.Target = e.Leader
	e.endSearch(BackingOff)
}

func (e *Entry) endSearch(next State) { e.State, e.tried, e.LeaderIsDown = next, nil, false }
