package jepsen

import (
	"slices"

	"conclave/engine/cycles"
)

// Placeholders for the writer of an element.
const (
	noWriter    = int32(-1)
	manyWriters = int32(-2) // more than one transaction wrote it
)

// inferList infers dependencies from the operations on a list-append key. The longest list that was
// read from key k gives the order of its appends. ops holds indexes in History.ops, grouped by
// transaction.
func (ck *checker) inferList(k int32, ops []int32) {
	v := ck.newVersionOrder(k, len(ck.keys[k].order))
	v.order = ck.keys[k].order
	v.locateAppends(ops)
	v.addEdges(ops)
}

// inferVersioned infers dependencies for a register with :versions, by treating each write as an
// append. Here op.length holds the version number: 0 is the initial state, and a negative number a
// version that was never installed.
func (ck *checker) inferVersioned(k int32, ops []int32) {
	var numbers []int32                // the version numbers, except the initial version 0
	abortedWriter := map[int32]int32{} // the aborted writer of each value
	for _, at := range ops {
		o := &ck.ops[at]
		if o.length > 0 {
			numbers = append(numbers, o.length)
		}
		if o.kind == write && ck.txns[o.txn].outcome == aborted {
			abortedWriter[o.value] = o.txn
		}
	}
	slices.Sort(numbers)
	numbers = slices.Compact(numbers)
	v := ck.newVersionOrder(k, len(numbers))
	for _, at := range ops {
		o := &ck.ops[at]
		if o.length > 0 { // renumber, since some versions may be missing
			i, _ := slices.BinarySearch(numbers, o.length)
			o.length = int32(i + 1)
		}
		w, isAborted := abortedWriter[o.value]
		switch {
		case o.kind == write && o.length > 0:
			v.writer[o.length] = o.txn
		case o.kind == read && o.length < 0 && isAborted && w != o.txn:
			ck.reportEdge(g1a, w, o.txn, cycles.WR, k, "%s aborted, but %s read its write to %s")
		}
	}
	v.addEdges(ops)
}

func (ck *checker) newVersionOrder(k int32, length int) *versionOrder {
	v := &versionOrder{
		checker: ck, key: k, writer: make([]int32, length+1), intermediate: make([]bool, length+1),
		updater: make([]int32, length+1),
	}
	for i := range v.writer {
		v.writer[i], v.updater[i] = noWriter, noWriter
	}
	return v
}

// addEdges adds the dependencies among the key's readers and writers.
func (v *versionOrder) addEdges(ops []int32) {
	v.addWriteEdges(v.keys[v.key].reader)
	for from := 0; from < len(ops); {
		to := from + 1
		for to < len(ops) && v.ops[ops[to]].txn == v.ops[ops[from]].txn {
			to++
		}
		v.checkTxn(ops[from:to])
		from = to
	}
	v.addAntiDependencies(v.newest, v.unseen, v.key)
}

// versionOrder is the version order of one key. Position n is the nth element of the key's list, so
// a read of length n saw the version at position n. Position 0 is the empty list.
type versionOrder struct {
	*checker
	key          int32
	order        []int32
	writer       []int32 // the writer of each 1-based position
	intermediate []bool  // by position: its writer appended again later
	updater      []int32 // by length: a transaction that read this prefix and then appended
	unseen       []int32 // writers of elements that no read saw
	newest       []int32 // readers of the whole list
}

// locateAppends finds the position of each append in the order.
func (v *versionOrder) locateAppends(ops []int32) {
	positions := make(map[int32]int32, len(v.order))
	for i, e := range v.order {
		if at, twice := positions[e]; twice {
			v.reportTxn(duplicateElements, v.keys[v.key].reader, "%s read %s twice in %s, at %d and at %d",
				v.valueText(e), v.keyText(v.key), at, i+1)
			v.writer[i+1] = manyWriters
			continue
		}
		positions[e] = int32(i + 1)
	}
	for i, at := range ops {
		o := &v.ops[at]
		if o.kind != write {
			continue
		}
		o.length = positions[o.value]
		switch w := &v.writer[o.length]; {
		case o.length == 0:
			if v.txns[o.txn].outcome != aborted {
				v.unseen = append(v.unseen, o.txn)
			}
		case *w != noWriter:
			*w = manyWriters
			v.duplicateWrites++
		default:
			*w = o.txn
			v.intermediate[o.length] = v.appendsAgain(ops[i+1:], o.txn)
		}
	}
}

// appendsAgain reports whether transaction t has another append among rest, the key's remaining
// operations.
func (v *versionOrder) appendsAgain(rest []int32, t int32) bool {
	for _, at := range rest {
		if v.ops[at].txn != t {
			return false
		}
		if v.ops[at].kind == write {
			return true
		}
	}
	return false
}

// writerAt returns the writer of a position, or noWriter if it is unknown or aborted.
func (v *versionOrder) writerAt(at int32) int32 {
	if w := v.writer[at]; w >= 0 && v.txns[w].outcome != aborted {
		return w
	}
	return noWriter
}

// addWriteEdges adds WW edges between consecutive writers, and reports aborted elements. reader is
// the transaction that read the whole order.
func (v *versionOrder) addWriteEdges(reader int32) {
	lastAborted := noWriter // the last aborted writer, if no committed one has followed it
	for at := int32(1); at < int32(len(v.writer)); at++ {
		w := v.writer[at]
		switch {
		case w == noWriter:
			v.unwrittenReads++
		case w == manyWriters:
		case v.txns[w].outcome == aborted:
			lastAborted = w
			v.reportEdge(g1a, w, reader, cycles.WR, v.key, "%s aborted, but %s read its append to %s")
		case v.txns[w].outcome == committed:
			if lastAborted != noWriter {
				v.reportEdge(dirtyUpdate, lastAborted, w, cycles.WW, v.key,
					"%s aborted, but %s appended after its element in %s")
			}
			lastAborted = noWriter
		}
		if before := v.writerAt(at - 1); at > 1 && before != noWriter && v.writerAt(at) != noWriter {
			v.addEdge(before, w, v.key, cycles.WW)
		}
	}
	if last := v.writerAt(int32(len(v.writer) - 1)); len(v.writer) > 1 && last != noWriter {
		for _, t := range v.unseen {
			v.addEdge(last, t, v.key, cycles.WW)
		}
	}
}

// checkTxn processes one transaction's operations on the key.
func (v *versionOrder) checkTxn(ops []int32) {
	t := v.ops[ops[0]].txn
	// seen is the length of the longest prefix that t has read, or -1. hasUpdated is set once t has
	// appended to the key, if its first operation on the key was a read.
	seen, hasUpdated := int32(-1), false
	for i, at := range ops {
		o := &v.ops[at]
		switch {
		case o.kind == write && v.txns[t].outcome == committed:
			if v.isLists && o.length > 0 && o.length <= seen {
				v.reportTxn(futureRead, t, "%s read %s in %s before appending it", v.valueText(o.value),
					v.keyText(v.key))
			}
			if first := &v.ops[ops[0]]; i > 0 && first.kind == read && !hasUpdated && v.isConsistent(first) {
				hasUpdated = true
				v.recordUpdate(first.length, t)
			}
		case o.kind == read && v.isConsistent(o):
			seen = max(seen, o.length)
			v.addReadEdges(t, o.length)
		}
	}
}

// isConsistent reports whether a read's last element matches the key's order.
func (v *versionOrder) isConsistent(o *op) bool {
	if v.versioned {
		return o.length >= 0
	}
	return o.length == 0 || int(o.length) <= len(v.order) && v.order[o.length-1] == o.value
}

// addReadEdges adds the edges of t's read of a prefix of this length: WR from the writer of its
// last element, and RW to the writer of the next. A reader of the whole list joins v.newest.
func (v *versionOrder) addReadEdges(t, length int32) {
	if w := v.writerAt(length); length > 0 && w != noWriter {
		v.addEdge(w, t, v.key, cycles.WR)
		if v.intermediate[length] && w != t {
			v.reportEdge(g1b, w, t, cycles.WR, v.key,
				"%s appended several elements, but %s read only some of them in %s")
		}
	}
	if int(length) == len(v.writer)-1 {
		v.newest = append(v.newest, t)
	} else if next := v.writerAt(length + 1); next != noWriter {
		v.addEdge(t, next, v.key, cycles.RW)
	}
}

// recordUpdate records that t read a prefix of this length and then appended. A second such
// transaction is a lost update.
func (v *versionOrder) recordUpdate(length, t int32) {
	if other := v.updater[length]; other != noWriter {
		v.reportLostUpdate(other, t, v.key)
	}
	v.updater[length] = t
}

// reportBadReads reports the inconsistent reads that were found during parsing.
func (ck *checker) reportBadReads() {
	if i := ck.internal; i != nil {
		ck.reportInternal(i)
	}
	if len(ck.incompatible) == 0 {
		return
	}
	o := &ck.incompatible[0]
	ck.reportPair(incompatibleOrder, o.txn, o.other, o.key,
		"%s and %s read lists in %s, and neither is "+
			"a prefix of the other")
	abortedWriter := map[[2]int32]int32{}
	for i := range ck.ops {
		if o := &ck.ops[i]; o.kind == write && ck.txns[o.txn].outcome == aborted {
			abortedWriter[[2]int32{o.key, o.value}] = o.txn
		}
	}
	for i := range ck.incompatible {
		for _, e := range ck.incompatible[i].list {
			if w, is := abortedWriter[[2]int32{ck.incompatible[i].key, e}]; is {
				ck.reportEdge(g1a, w, ck.incompatible[i].txn, cycles.WR, ck.incompatible[i].key,
					"%s aborted, but %s read its append to %s")
			}
		}
	}
}
