package mvcc

import (
	"fmt"
	"slices"

	"github.com/tidwall/btree/v2"

	"conclave/engine/internal/base"
)

// Store holds the keys of one range replica. The index finds a single key, and the tree gives the
// order.
//
// A *Record remains valid until it is removed, even across Split, so callers may keep it. A Store
// is not safe for concurrent use, even for reads.
type Store struct {
	index        index
	last         *Record       // last result of Find; a write usually follows a read
	recent       *recentWrites // nil until the first call of Between
	garbage      garbage
	tree         *recordTree
	scan         *scanBuffer // nil until the first scan
	prefetchSink int         // keeps the compiler from removing the loads of prefetch
}

// recordTree is a B-tree without its methods, which treeOf restores; see "Compile time" in
// contributing.md.
type recordTree btree.Table[*Record]

func treeOf(s *Store) *btree.Table[*Record] { return (*btree.Table[*Record])(s.tree) }

// New returns an empty store.
func New() *Store {
	tree := btree.NewTableOptions(btree.TableOptions[*Record]{Compare: compareKeys})
	return &Store{index: newIndex(), tree: (*recordTree)(tree)}
}

// Len returns the number of records, including those without a version.
func (s *Store) Len() int { return s.index.count }

// Find returns the record of key, or nil.
func (s *Store) Find(key string) *Record {
	if r := s.last; r != nil && r.Key == key {
		return r
	}
	r := s.index.find(hash(key), key)
	if r != nil {
		s.last = r
	}
	return r
}

// Ensure returns the record of key, creating an empty one if needed. A new record retains the bytes
// of a long key.
func (s *Store) Ensure(key string) *Record {
	h := hash(key)
	if r := s.index.find(h, key); r != nil {
		return r
	}
	r := newRecord(key)
	s.index.add(h, r)
	treeOf(s).Insert(r)
	return r
}

// Remove deletes a record, which must be in the store and have no version. It ignores the record's
// State.
func (s *Store) Remove(r *Record) {
	if r.HasVersion() || !s.index.remove(hash(r.Key), r) {
		panic(fmt.Sprintf("mvcc: Remove(%q), has versions: %v, found: %v",
			r.Key, r.HasVersion(), s.Find(r.Key) == r))
	}
	treeOf(s).Delete(r)
	if s.last == r {
		s.last = nil
	}
}

// Split moves the records with keys from at upward into a new store, and returns it. It takes time
// in proportion to the smaller half, so that splitting off one small range after another is cheap.
func (s *Store) Split(at string) *Store {
	middle := treeOf(s).GetAt(s.Len() / 2)
	lowIsSmaller, span := middle != nil && middle.Key >= at, base.Span{Lo: at}
	if lowIsSmaller {
		span = base.Span{}
	}
	small, large := New(), &Store{index: s.index, tree: s.tree}
	s.Ascend(span, func(r *Record) bool {
		if lowIsSmaller && r.Key >= at {
			return false
		}
		small.index.add(hash(r.Key), r)
		treeOf(small).PushBack(r)
		return true
	})
	for r := range treeOf(small).All() {
		large.index.remove(hash(r.Key), r)
		treeOf(large).Delete(r)
	}
	if large.Len() < len(large.index.buckets) { // release unused memory
		large.index.rebuild()
	}
	small.garbage.needsScan, large.garbage.needsScan = true, true
	small.garbage.provisional = slices.Clone(s.garbage.provisional)
	large.garbage.provisional = s.garbage.provisional
	if lowIsSmaller {
		*s = *small
		return large
	}
	*s = *large
	return small
}

// Retimestamp moves the versions that txn wrote at timestamp from to timestamp to. A version stays
// if another transaction wrote the key between the two, because that write depends on it.
func (s *Store) Retimestamp(txn base.TxnID, from, to base.TS) {
	s.Ascend(base.Span{}, func(r *Record) bool {
		r.retimestamp(txn, from, to)
		return true
	})
	s.garbage.needsScan = true // the queue has the old timestamp
	s.recent = nil
}
