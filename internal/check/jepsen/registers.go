package jepsen

import (
	"cmp"
	"slices"

	"conclave/engine/cycles"
)

// access is a transaction's read or write of an rw-register key.
type access struct {
	txn, value int32
	last       bool // for a write: the transaction's final write of the key
	first      bool // for a read: the transaction's first operation on the key
	writes     bool // for a first read: the transaction later wrote the key
}

// inferRegister infers dependencies from the operations on an rw-register key. It handles the reads
// of each value together: they follow the writer of that value, and precede the writers known to
// follow it.
func (ck *checker) inferRegister(k int32, ops []int32) {
	reads, writes := ck.accesses(ops)
	byValue := func(a, b access) int { return cmp.Compare(a.value, b.value) }
	slices.SortStableFunc(reads, byValue)
	slices.SortStableFunc(writes, byValue)
	writersAfter := ck.nextWriters(writes)
	var roots []int32 // writers whose preceding version is unknown
	hasPredecessor := map[int32]bool{}
	nilWritten := len(writes) > 0 && writes[0].value == nilValue
	var initialReaders []int32
	for len(reads) > 0 {
		value := reads[0].value
		n := 1
		for n < len(reads) && reads[n].value == value {
			n++
		}
		from, _ := slices.BinarySearchFunc(writes, access{value: value}, byValue)
		to := from
		for to < len(writes) && writes[to].value == value {
			to++
		}
		group := reads[:n]
		reads = reads[n:]
		if value == nilValue && nilWritten || to > from+1 && !sameTxn(writes[from:to]) {
			continue // the value has several possible writers, so its reads imply no dependency
		}
		readers, updaters := firstReaders(group)
		if len(updaters) > 1 {
			ck.reportLostUpdate(updaters[0], updaters[1], k)
		}
		switch {
		case value == nilValue:
			initialReaders = readers
		case from == to:
			ck.unwrittenReads += n
			ck.addAntiDependencies(readers, updaters, k)
		default:
			w := &writes[to-1]
			if ck.txns[w.txn].outcome != aborted {
				for _, t := range updaters {
					hasPredecessor[t] = true
				}
			}
			ck.addReadEdges(k, w, group)
			ck.addAntiDependencies(readers, updaters, k)
			if ck.txns[w.txn].outcome == committed {
				ck.addAntiDependencies(readers, writersAfter(ck.txns[w.txn].ended), k)
			}
		}
	}
	for i := range writes {
		w := &writes[i]
		if i > 0 && w.value == writes[i-1].value && w.txn != writes[i-1].txn {
			ck.duplicateWrites++
		}
		if w.last && ck.txns[w.txn].outcome != aborted && !hasPredecessor[w.txn] {
			roots = append(roots, w.txn)
		}
	}
	if !ck.orderedByTime(roots) {
		ck.unorderedKeys++
	}
	ck.addAntiDependencies(initialReaders, roots, k)
}

// orderedByTime reports whether the transactions are totally ordered by real time, which may be
// used only if the level requires real-time order.
func (ck *checker) orderedByTime(txns []int32) bool {
	if len(txns) > 1 && ck.model.order != realTimeOrder {
		return false
	}
	slices.SortFunc(txns, ck.byStartTime)
	for i := 1; i < len(txns); i++ {
		if ck.txns[txns[i]].began < ck.txns[txns[i-1]].ended {
			return false
		}
	}
	return true
}

func (ck *checker) byStartTime(a, b int32) int {
	return cmp.Compare(ck.txns[a].began, ck.txns[b].began)
}

// accesses returns the reads and writes of a key. It omits a transaction's reads of its own writes.
func (ck *checker) accesses(ops []int32) (reads, writes []access) {
	for i, at := range ops {
		o := &ck.ops[at]
		first := i == 0 || ck.ops[ops[i-1]].txn != o.txn
		switch o.kind {
		case write:
			writes = append(writes, access{txn: o.txn, value: o.value, last: true})
			if n := len(writes); n > 1 && writes[n-2].txn == o.txn {
				writes[n-2].last = false
			}
			if n := len(reads); n > 0 && reads[n-1].txn == o.txn && reads[n-1].first {
				reads[n-1].writes = true
			}
		case read:
			wrote := len(writes) > 0 && writes[len(writes)-1].txn == o.txn
			if !wrote && (first || reads[len(reads)-1].value != o.value) {
				reads = append(reads, access{txn: o.txn, value: o.value, first: first})
			}
		}
	}
	return reads, writes
}

// firstReaders returns the transactions whose first operation on the key is one of these reads, and
// those of them that then wrote the key.
func firstReaders(reads []access) (readers, updaters []int32) {
	for _, r := range reads {
		if r.first {
			readers = append(readers, r.txn)
		}
		if r.writes {
			updaters = append(updaters, r.txn)
		}
	}
	return readers, updaters
}

func sameTxn(writes []access) bool {
	return !slices.ContainsFunc(writes, func(w access) bool { return w.txn != writes[0].txn })
}

// addReadEdges adds WR edges from a write to its readers, and reports reads that are anomalies in
// themselves.
func (ck *checker) addReadEdges(k int32, w *access, reads []access) {
	for _, r := range reads {
		switch {
		case ck.txns[w.txn].outcome == aborted:
			ck.reportEdge(g1a, w.txn, r.txn, cycles.WR, k, "%s aborted, but %s read its write to %s")
			continue
		case w.txn == r.txn:
			ck.reportTxn(futureRead, r.txn, "%s read %s in %s before writing it", ck.valueText(w.value),
				ck.keyText(k))
		case !w.last:
			ck.reportEdge(g1b, w.txn, r.txn, cycles.WR, k, "%s overwrote its own value, but %s read the "+
				"earlier one in %s")
		}
		ck.addEdge(w.txn, r.txn, k, cycles.WR)
	}
}

// nextWriters returns a function that gives the writers that directly follow a time in real-time
// order: those that began after it and before any such writer ended. All later writers follow one
// of these.
func (ck *checker) nextWriters(writes []access) func(moment int32) []int32 {
	if ck.model.order != realTimeOrder {
		return func(int32) []int32 { return nil }
	}
	var txns []int32
	for _, w := range writes {
		if w.last && ck.txns[w.txn].outcome != aborted && ck.txns[w.txn].began > 0 {
			txns = append(txns, w.txn)
		}
	}
	slices.SortFunc(txns, ck.byStartTime)
	earliestEnd := make([]int32, len(txns)+1) // the earliest end among txns[i:]
	earliestEnd[len(txns)] = never
	for i := len(txns) - 1; i >= 0; i-- {
		earliestEnd[i] = min(earliestEnd[i+1], ck.txns[txns[i]].ended)
	}
	return func(moment int32) []int32 {
		from, _ := slices.BinarySearchFunc(txns, moment, func(t, moment int32) int {
			return cmp.Compare(ck.txns[t].began, moment+1)
		})
		to := from
		for to < len(txns) && ck.txns[txns[to]].began < earliestEnd[from] {
			to++
		}
		return slices.Clone(txns[from:to])
	}
}
