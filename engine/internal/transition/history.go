package transition

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
)

// The history, the input of CHECK, is part of a state, because an old read may turn out to be wrong
// later. Most of it soon cannot, and this file leaves that out of the fingerprint.
//
// A timestamp is unresolved if the cluster holds it somewhere, and it is neither a start timestamp
// nor a commit timestamp that a client has been told. Only at such a timestamp, or at one that is
// allocated later, can a version still appear or disappear. The horizon is the smallest unresolved
// timestamp, and the versions below it are final. So are the results of these checks:
//
//	a read below the horizon     it returned the newest version in its snapshot, and that version
//	                             was committed
//	a commit below the horizon   no other transaction wrote its keys since its start
//	a retired, aborted writer    none of its writes was installed (package codec defines retired)
//
// That leaves the dependency cycles. The reads of an aborted transaction are on none. Other reads
// are left out only with tooling.Reductions.ForgetReads: below SERIALIZABLE, timestamps that pass
// the checks above order all dependencies, so that no forbidden cycle exists.
//
// The history must have passed CHECK when something is first left out, even if the fingerprint is
// then that of a known state. Fingerprinter.Omitted tells the model checker when that is.

// addAbstractHistory adds what CHECK may still depend on. The cluster must have been added.
//
// It also sorts the start timestamps into two lists for the canonicalizer, which renumbers them:
//
//	live       of writers for which the cluster still has state. Their order matters.
//	detached   of read-only transactions and retired writers. Nothing compares two of these, so
//	           states that differ only in their order get the same fingerprint.
func (f *Fingerprinter) addAbstractHistory(s *State) {
	f.txns = f.txns[:0]
	s.Histories(func(t *check.Txn) { f.txns = append(f.txns, *t) })
	horizon := f.horizon(s)
	f.liveIDs = f.canon.AppendLive(f.liveIDs[:0])
	f.live, f.detached = f.live[:0], append(f.detached[:0], s.ReadOnly.starts...)
	for i := range f.txns {
		f.addAbstractTxn(s, &f.txns[i], uint64(horizon))
	}
	slices.Sort(f.detached)
	f.canon.SetStarts(f.live, f.detached)
}

// horizon returns the smallest unresolved timestamp, or MaxTS if there is none.
func (f *Fingerprinter) horizon(s *State) base.TS {
	f.resolved = append(f.resolved[:0], s.ReadOnly.starts...)
	for i := range f.txns {
		t := &f.txns[i]
		if !s.ReadOnly.has(t.ID) {
			f.resolved = append(f.resolved, base.TS(t.Start))
		}
		if t.Answer == check.Committed {
			f.resolved = append(f.resolved, base.TS(t.Commit))
		}
	}
	slices.Sort(f.resolved)
	horizon := base.MaxTS
	for ts := range f.canon.Timestamps {
		if _, isResolved := slices.BinarySearch(f.resolved, ts); !isResolved {
			horizon = min(horizon, ts)
		}
	}
	return horizon
}

// addAbstractTxn adds what CHECK may still need of one transaction, which may be nothing. It
// modifies t, which is a copy.
func (f *Fingerprinter) addAbstractTxn(s *State, t *check.Txn, horizon uint64) {
	hasReads, hasWrites := f.dropFinalReads(s, t, horizon)
	switch {
	case s.ReadOnly.has(t.ID): // its start is already in f.detached
		if !hasReads {
			return
		}
		t.ID = 0 // no other history refers to a read-only transaction
	case slices.Contains(f.liveIDs, base.TxnID(t.ID)):
		f.live = append(f.live, base.TS(t.Start))
	case !hasReads && !hasWrites: // it is retired, and has left nothing to check
		return
	case hasWrites: // it is a retired writer
		f.detached = append(f.detached, base.TS(t.Start))
		// An aborted one has installed nothing, and never will.
		if !hasReads && t.Answer == check.Aborted {
			f.Omitted++
			return
		}
		// Later reads are checked against the writes of a committed one, so those stay. Its start
		// served only the check for a write conflict, which is final below the horizon.
		if !hasReads && t.Answer == check.Committed && t.Commit < horizon {
			f.Omitted++
			t.Start = 0
		}
	}
	f.canon.AddUnordered(historyFormat, func(b []byte) []byte { return appendHistory(b, t) })
}

// dropFinalReads removes from t.Ops the reads below the horizon that can be on no forbidden cycle.
// It reports whether reads and writes remain.
func (f *Fingerprinter) dropFinalReads(s *State, t *check.Txn,
	horizon uint64) (hasReads, hasWrites bool) {
	mayDrop := s.World.Reductions.ForgetReads || t.Answer == check.Aborted
	f.ops = f.ops[:0]
	for _, op := range t.Ops {
		isRead := op.Kind == check.Read || op.Kind == check.Scan
		if isRead && mayDrop && max(op.At, t.Start) < horizon {
			f.Omitted++
			continue
		}
		f.ops = append(f.ops, op)
		hasReads, hasWrites = hasReads || isRead, hasWrites || !isRead
	}
	t.Ops = f.ops
	return hasReads, hasWrites
}

// has reports whether a transaction is read-only.
func (r *ReadOnlyTxns) has(id uint64) bool {
	_, found := slices.BinarySearch(r.ids, base.TxnID(id))
	return found
}
