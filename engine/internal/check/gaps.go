package check

import (
	"cmp"
	"slices"
)

// A scan depends on every key in its span, including the keys that it did not return. In a job
// queue those are all earlier jobs, so visiting each key for each scan takes quadratic time. This
// file instead summarizes a run of such keys in logarithmic time.

// gap is a run of keys [from, to) that a scan did not return, and that its transaction had not
// written before.
type gap struct {
	txn, op  int32 // indexes in Checker.txns and Checker.ops
	from, to int32
}

// gapIndex holds the gaps of a history, and the timestamps at which their keys change.
type gapIndex struct {
	gaps    []gap
	numKeys int32
	changes []keyChange // by timestamp
}

// keyChange says that a key has a version with timestamp ts.
type keyChange struct {
	ts  uint64
	key int32
}

// allGaps returns the gaps of all scans, and their total number of keys.
func (c *Checker) allGaps() (gaps []gap, numKeys int64) {
	if len(c.scans) == 0 {
		return nil, 0
	}
	for t := range int32(len(c.txns)) {
		c.eachRead(t, func(*observation) {}, func(g gap) {
			gaps = append(gaps, g)
			numKeys += int64(g.to - g.from)
		})
	}
	return gaps, numKeys
}

func (c *Checker) newGapIndex(gaps []gap) *gapIndex {
	index := &gapIndex{gaps: gaps, numKeys: int32(len(c.keys))}
	if len(gaps) == 0 {
		return index
	}
	index.changes = make([]keyChange, 0, len(c.chains))
	for key := range index.numKeys {
		for _, v := range c.chain(key) {
			index.changes = append(index.changes, keyChange{v.ts, key})
		}
	}
	slices.SortFunc(index.changes, func(a, b keyChange) int { return cmp.Compare(a.ts, b.ts) })
	return index
}

// sweep summarizes each gap as of a timestamp. It visits versions and gaps in timestamp order, with
// a segment tree over the keys. A node's summary, of type S, is computed on demand, and all gaps
// share it until one of the node's keys changes.
type sweep[S any] struct {
	// timestampOf returns the timestamp as of which a gap is summarized, or false to skip the gap.
	timestampOf func(gap) (uint64, bool)
	// leaf summarizes one key. Its result may change only at the timestamps of the key's versions.
	leaf func(key int32, ts uint64) S
	join func(left, right S) S
	// visit is called for each of the O(log keys) nodes that together cover a gap.
	visit func(gap, S)

	// nodes is the tree. The children of node i are 2i and 2i+1, and the second half holds the leaves.
	nodes []sweepNode[S]
}

type sweepNode[S any] struct {
	summary S
	// isCurrent implies that the summaries of the node's children are current too.
	isCurrent bool
}

func (s *sweep[S]) run(index *gapIndex) {
	type query struct {
		gap
		ts uint64
	}
	queries := make([]query, 0, len(index.gaps))
	for _, g := range index.gaps {
		if ts, ok := s.timestampOf(g); ok {
			queries = append(queries, query{g, ts})
		}
	}
	slices.SortFunc(queries, func(a, b query) int { return cmp.Compare(a.ts, b.ts) })
	s.nodes = make([]sweepNode[S], 2*index.numKeys)
	changes := index.changes
	for _, q := range queries {
		for ; len(changes) > 0 && changes[0].ts <= q.ts; changes = changes[1:] {
			for i := index.numKeys + changes[0].key; s.nodes[i].isCurrent; i /= 2 {
				s.nodes[i].isCurrent = false
			}
		}
		for lo, hi := index.numKeys+q.from, index.numKeys+q.to; lo < hi; lo, hi = lo/2, hi/2 {
			if lo%2 == 1 {
				s.visit(q.gap, s.summaryOf(lo, q.ts))
				lo++
			}
			if hi%2 == 1 {
				hi--
				s.visit(q.gap, s.summaryOf(hi, q.ts))
			}
		}
	}
}

func (s *sweep[S]) summaryOf(i int32, ts uint64) S {
	node := &s.nodes[i]
	if node.isCurrent {
		return node.summary
	}
	if firstLeaf := int32(len(s.nodes) / 2); i >= firstLeaf {
		node.summary = s.leaf(i-firstLeaf, ts)
	} else {
		node.summary = s.join(s.summaryOf(2*i, ts), s.summaryOf(2*i+1, ts))
	}
	node.isCurrent = true
	return node.summary
}
