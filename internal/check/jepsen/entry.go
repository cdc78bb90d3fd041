package jepsen

import (
	"fmt"
	"slices"
)

// A Jepsen history is a sequence of entries. A client's transaction has two: its invocation, and
// its completion as :ok (committed), :fail (aborted) or :info (unknown). Entries of the nemesis,
// which injects faults, are ignored.

// addEntry adds the entry that was just parsed to the history.
func (r *reader) addEntry() error {
	if r.nemesis {
		return nil
	}
	seen := &r.workload
	switch {
	case r.invalid != nil:
		return r.invalid
	case (seen.appends || seen.lists) && (seen.writes || seen.values):
		return fmt.Errorf("line %d: the history mixes rw-register and list-append operations; "+
			"it must have only one kind", r.line)
	}
	r.clock++
	t, open := r.open[r.process]
	switch r.typ {
	case ":invoke":
		if open {
			return fmt.Errorf("line %d: process %s invokes again before its operation of line %d "+
				"has completed with :ok, :fail or :info", r.line, r.h.process(r.process), r.h.txns[t].line)
		}
		t = r.begin(r.clock)
		r.open[r.process] = t
		r.setOps(t)
		return nil
	case ":ok", ":fail", ":info":
	default:
		return fmt.Errorf("line %d: :type must be :invoke, :ok, :fail or :info", r.line)
	}
	if !open {
		if r.typ == ":info" && len(r.ops) == 0 {
			return nil // an informational entry
		}
		// A completion without an invocation: the start time is unknown.
		t = r.begin(0)
	}
	delete(r.open, r.process)
	tx := &r.h.txns[t]
	tx.line = int32(r.line)
	switch r.typ {
	case ":ok":
		tx.outcome, tx.ended = committed, r.clock
	case ":fail":
		tx.outcome = aborted
	default:
		if r.hasInstalledWrite() {
			tx.outcome = committed
		}
	}
	if len(r.ops) > 0 {
		r.setOps(t)
	}
	return nil
}

// hasInstalledWrite reports whether :versions shows that one of the transaction's writes was
// installed, in which case it committed whatever its client saw.
func (r *reader) hasInstalledWrite() bool {
	for i, version := range r.versions {
		if i < len(r.ops) && r.ops[i].kind == write && version > 0 {
			return true
		}
	}
	return false
}

// begin adds a transaction that starts at moment, or 0 if that is unknown, and returns its index.
func (r *reader) begin(moment int32) int32 {
	r.h.txns = append(r.h.txns, txn{
		began: moment, ended: never, line: int32(r.line), process: r.process,
	})
	return int32(len(r.h.txns) - 1)
}

// setOps gives a transaction the entry's operations. Read results count only if it committed.
func (r *reader) setOps(t int32) {
	tx := &r.h.txns[t]
	if int(tx.count) != len(r.ops) {
		tx.ops, tx.count = int32(len(r.h.ops)), int32(len(r.ops))
		r.h.ops = append(r.h.ops, r.ops...)
	}
	ops := r.h.opsOf(t)
	copy(ops, r.ops)
	for i := range ops {
		ops[i].txn = t
		if len(r.versions) == len(ops) {
			r.h.versioned, ops[i].length = true, r.versions[i]
		}
		if ops[i].kind == read && tx.outcome != committed {
			ops[i].kind = unknownRead
		}
	}
	if tx.outcome != committed {
		return
	}
	r.checkInternal(t, ops)
	for i := range ops {
		if ops[i].kind == read && ops[i].length > 0 {
			r.extendOrder(&ops[i], r.listOf(i))
		}
	}
}

// listOf returns the list that the entry's ith operation read.
func (r *reader) listOf(i int) []int32 { return r.lists[r.first[i]:][:r.ops[i].length] }

// checkInternal checks that a transaction's reads agree with its own earlier reads and writes.
func (r *reader) checkInternal(t int32, ops []op) {
	r.before = r.before[:0]
	first := r.h.txns[t].ops
	for i := range ops {
		o := &ops[i]
		// before is the index in ops of the previous operation on this key, or -1 if that belongs
		// to another transaction.
		before := r.last[o.key] - 1 - first
		if before < 0 || before >= int32(i) {
			before = -1
		}
		r.before = append(r.before, before)
		r.last[o.key] = first + int32(i) + 1
		if o.kind == read && before >= 0 && r.h.internal == nil && !r.agreesWithEarlier(ops, i) {
			r.h.internal = &badRead{
				txn: t, key: o.key, list: slices.Clone(r.listOf(i)), value: o.value, earlier: ops[before],
			}
		}
	}
}

// agreesWithEarlier reports whether read i is consistent with the transaction's earlier operations
// on the key.
func (r *reader) agreesWithEarlier(ops []op, i int) bool {
	k := r.before[i]
	if !r.workload.appends && !r.workload.lists {
		return ops[k].value == ops[i].value
	}
	list := r.listOf(i)
	// The list must end with the transaction's own appends. What remains must equal its previous
	// read, if there was one.
	for ; k >= 0 && ops[k].kind == write; k = r.before[k] {
		if len(list) == 0 || list[len(list)-1] != ops[k].value {
			return false
		}
		list = list[:len(list)-1]
	}
	return k < 0 || slices.Equal(list, r.listOf(int(k)))
}

// extendOrder updates a key's version order, the longest list read so far, from another read. It
// records the read if the two are incompatible.
func (r *reader) extendOrder(o *op, list []int32) {
	k := &r.h.keys[o.key]
	common := min(len(list), len(k.order))
	fits := slices.Equal(list[:common], k.order[:common])
	switch {
	case !fits && len(list) > len(k.order):
		r.h.incompatible = append(r.h.incompatible,
			badRead{txn: k.reader, key: o.key, list: k.order, other: o.txn})
		k.order, k.reader = slices.Clone(list), o.txn
	case !fits:
		r.h.incompatible = append(r.h.incompatible, badRead{
			txn: o.txn, key: o.key, list: slices.Clone(list), other: k.reader,
		})
	case len(list) > len(k.order):
		k.order, k.reader = append(k.order, list[common:]...), o.txn
	}
}
