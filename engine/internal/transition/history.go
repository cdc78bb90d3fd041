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
// are left out only with node.Reductions.ForgetReads: below SERIALIZABLE, timestamps that pass the
// checks above order all dependencies, so that no forbidden cycle exists.
//
// The history must have passed CHECK when something is first left out, even if the fingerprint is
// then that of a known state. Fingerprinter.Omitted tells the model checker when that is.

// addAbstractHistory adds what CHECK may still depend on. The cluster must have been added.
func (f *Fingerprinter) addAbstractHistory(s *State) {
	f.txns, f.resolved = f.txns[:0], append(f.resolved[:0], s.ReadOnly.starts...)
	s.Histories(func(t *check.Txn) {
		f.txns = append(f.txns, *t)
		if !s.ReadOnly.has(t.ID) {
			f.resolved = append(f.resolved, base.TS(t.Start))
		}
		if t.Answer == check.Committed {
			f.resolved = append(f.resolved, base.TS(t.Commit))
		}
	})
	horizon := base.MaxTS
	for ts := range f.canon.Timestamps {
		if ts < horizon && !slices.Contains(f.resolved, ts) {
			horizon = ts
		}
	}
	f.live, f.detached = f.live[:0], append(f.detached[:0], s.ReadOnly.starts...)
	for i := range f.txns {
		f.addAbstractTxn(s, &f.txns[i], uint64(horizon))
	}
	slices.Sort(f.detached)
	f.canon.SetStarts(f.live, f.detached)
}

// addAbstractTxn adds the history of one transaction, which it may modify.
func (f *Fingerprinter) addAbstractTxn(s *State, t *check.Txn, horizon uint64) {
	forgetsReads := s.World.Reductions.ForgetReads || t.Answer == check.Aborted
	f.ops = f.ops[:0]
	reads, writes := false, false
	for _, op := range t.Ops {
		isRead := op.Kind == check.Read || op.Kind == check.Scan
		if isRead && forgetsReads && max(op.At, t.Start) < horizon {
			f.Omitted++
			continue
		}
		f.ops, reads, writes = append(f.ops, op), reads || isRead, writes || !isRead
	}
	t.Ops = f.ops
	switch {
	case s.ReadOnly.has(t.ID):
		if !reads {
			return
		}
		t.ID = 0 // no other history refers to a read-only transaction
	case f.canon.IsLive(base.TxnID(t.ID)):
		f.live = append(f.live, base.TS(t.Start))
	case !reads && !writes:
		return
	case writes:
		f.detached = append(f.detached, base.TS(t.Start))
		if !reads && t.Answer == check.Aborted {
			f.Omitted++
			return
		}
		if !reads && t.Answer == check.Committed && t.Commit < horizon {
			f.Omitted++
			t.Start = 0
		}
	}
	f.canon.AddUnordered(historyFormat, func(b []byte) []byte { return appendHistory(b, t) })
}

// has reports whether a transaction is read-only.
func (r *ReadOnlyTxns) has(id uint64) bool {
	_, found := slices.BinarySearch(r.ids, base.TxnID(id))
	return found
}
