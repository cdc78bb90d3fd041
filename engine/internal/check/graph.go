package check

import (
	"cmp"
	"math"
	"slices"

	"conclave/engine/cycles"
)

// Kinds of edge that stand for timestamp order and not for a dependency.
const (
	committedFirst = cycles.Other + iota // From committed before To took its snapshot
	snapshotFirst                        // From took its snapshot before To committed
)

// step is an edge of an anomaly. A timestamp edge also carries its two timestamps.
type step struct {
	cycles.Edge
	fromTS, toTS uint64
}

// dependency returns the step for a dependency.
func dependency(from, to, key int32, kind cycles.Kind) step {
	return step{From: from, To: to, Key: key, Kind: kind}
}

// timestampOrder returns the step for a timestamp edge.
func timestampOrder(from, to, key int32, kind cycles.Kind, fromTS, toTS uint64) step {
	return step{cycles.Edge{From: from, To: to, Key: key, Kind: kind}, fromTS, toTS}
}

// graph builds the whole direct serialization graph of the committed transactions.
func (an *analysis) graph() *cycles.Graph {
	return an.graphOf(edgeBuilder{scopeOf: allVersions, expandGap: (*edgeBuilder).addWholeGap})
}

// graphOf returns the graph of the edges that b builds.
func (an *analysis) graphOf(b edgeBuilder) *cycles.Graph {
	var edges []cycles.Edge
	b.emit = func(e cycles.Edge) { edges = appendDoubling(edges, e) }
	b.run(an)
	return cycles.New(edges, len(an.txns), an.rule)
}

// edgeBuilder builds the dependencies between the committed transactions.
type edgeBuilder struct {
	// scopeOf returns the versions on which a reader's filters are tested, or false to leave out all
	// edges of its reads.
	scopeOf func(reader int32) (filterScope, bool)
	// expandGap adds the edges of a gap. If it is nil, gaps have none.
	expandGap func(*edgeBuilder, gap)
	emit      func(cycles.Edge)

	an       *analysis
	reader   int32       // the transaction whose reads are being visited
	scope    filterScope // of reader
	numEdges int64       // emitted so far
}

func (b *edgeBuilder) run(an *analysis) {
	b.an = an
	for key := range int32(len(an.keys)) {
		chain := an.chain(key)
		for i := 1; i < len(chain); i++ {
			b.add(chain[i-1].txn, chain[i].txn, key, cycles.WW)
		}
	}
	var observeGap func(gap)
	if b.expandGap != nil {
		observeGap = func(g gap) { b.expandGap(b, g) }
	}
	for reader := range int32(len(an.txns)) {
		if !an.txns[reader].committed {
			continue
		}
		if scope, isIncluded := b.scopeOf(reader); isIncluded {
			b.reader = reader
			b.scope = scope
			an.eachRead(reader, b.addRead, observeGap)
		}
	}
}

// addWholeGap adds the edges of every key of a gap.
func (b *edgeBuilder) addWholeGap(g gap) {
	for key := g.from; key < g.to; key++ {
		obs := b.an.absentKey(g, key)
		b.addRead(&obs)
	}
}

// addRead adds the read dependency and the anti-dependency of an observation.
func (b *edgeBuilder) addRead(s *observation) {
	an := b.an
	at := an.position(s)
	if at == notInChain {
		return
	}
	from, next := an.dependencies(s, at, &b.scope)
	// A read that found no value depends on a tombstone only if its snapshot shows which one.
	if writer, exists := an.writerAt(from); exists && (!s.missing || s.op.At != 0) {
		b.add(writer, b.reader, from.key, cycles.WR)
	}
	isPhantom := s.missing && s.op.Kind == Scan
	if writer, exists := an.writerAt(next); exists && (!isPhantom || an.forbidsPhantoms(b.reader)) {
		b.add(b.reader, writer, next.key, s.antiDependencyKind())
	}
}

// add emits an edge, provided that it joins two transactions of the history.
func (b *edgeBuilder) add(from, to, key int32, kind cycles.Kind) {
	if from != to && from != priorWriter && to != priorWriter {
		b.numEdges++
		b.emit(cycles.Edge{From: from, To: to, Key: key, Kind: kind})
	}
}

// appendDoubling is append for a list of millions of edges. The built-in function grows a long list
// by only a quarter, and so copies it five times in all.
func appendDoubling[E any](list []E, element E) []E {
	if len(list) == cap(list) {
		list = slices.Grow(list, len(list))
	}
	return append(list, element)
}

// forbidsPhantoms reports whether an anti-dependency of t on a key that a scan did not return may
// be part of a cycle.
func (an *analysis) forbidsPhantoms(t int32) bool {
	return an.levelOf(t) != RepeatableRead && an.rule(t) != cycles.None
}

// levelOf returns the level at which t is checked.
func (an *analysis) levelOf(t int32) Level {
	if an.level == OwnLevel {
		return an.txns[t].Level
	}
	return an.level
}

// rule returns which of t's anti-dependencies may be part of a cycle, according to the level at
// which t is checked. SERIALIZABLE forbids all cycles. SNAPSHOT forbids only those in which no two
// anti-dependencies are adjacent (Apart), and READ COMMITTED only those without any.
// REPEATABLE READ is like SERIALIZABLE, but its phantoms are not in the graph.
func (an *analysis) rule(t int32) cycles.Rule {
	switch an.levelOf(t) {
	case Serializable, StrictSerializable, RepeatableRead:
		return cycles.All
	case Snapshot, StrictSnapshot:
		return cycles.Apart
	}
	return cycles.None
}

// Special positions in a version chain. beforeFirst is the state before the key's first version.
const (
	beforeFirst = int32(-1)
	notInChain  = int32(-2)
)

// position returns the chain position of the version that was read. For a read that found no value,
// that is the tombstone visible at its snapshot, or the last tombstone if the snapshot is unknown.
func (c *Checker) position(s *observation) int32 {
	chain := c.chain(s.key)
	if s.missing {
		return tombstoneAt(chain, cmp.Or(s.op.At, math.MaxUint64))
	}
	t, known := c.txnIndex(s.Txn)
	if known {
		return c.positionOf(t, s.key)
	}
	if !c.partial || s.TS == 0 {
		return notInChain
	}
	// The writer began before the history, but may have committed during it.
	switch i := newestAt(chain, s.TS); {
	case i < 0:
		return beforeFirst
	case chain[i].ts == s.TS:
		return int32(i)
	}
	return notInChain
}

// tombstoneAt returns the position of the newest tombstone at or below ts, or beforeFirst.
func tombstoneAt(chain []chainEntry, ts uint64) int32 {
	newest := newestAt(chain, ts)
	if newest < 0 {
		return beforeFirst
	}
	return chain[newest].lastTombstone
}
