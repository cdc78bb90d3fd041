package txn

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
)

// uncertainty is the uncertainty interval of a snapshot under hybrid logical clocks (rules K5 and
// K6 in protocol.md). A version with a timestamp in it may have been committed before the
// snapshot was taken, by a node whose clock is ahead:
//
//	──────────┼─────────●─────────┼─────────●─────────▸ timestamps
//	       snapshot  uncertain  limit    certainly later
type uncertainty struct {
	limit   base.TS // 0 if there is no interval
	hasRead bool    // the client has the result of a read at this snapshot, which fixes it
}

// UncertaintyLimit returns the end of the snapshot's uncertainty interval, or 0 if it has none.
func (t *Txn) UncertaintyLimit() base.TS {
	if t.uncertainty.limit <= t.snapshot {
		return 0
	}
	return t.uncertainty.limit
}

// beginUncertainty starts the interval of a snapshot that was just read from a clock (K5).
func (t *Txn) beginUncertainty(out *effect.List) {
	t.uncertainty = uncertainty{limit: out.Oracle.Source.UncertaintyLimit(t.Node)}
	if limit := t.UncertaintyLimit(); limit != 0 {
		out.Trace(effect.UncertaintySet, t.ID, base.Facts{TS: uint64(t.snapshot), Count: uint64(limit)})
	}
}

// handleReadFailure handles a READ or SCAN that returned no data. After an uncertain version the
// statement restarts at a later snapshot, unless the client has already seen the current one (K6).
func (s *statement) handleReadFailure(failure *msg.Reason, out *effect.List) {
	t := s.txn
	if failure.Code != msg.Uncertain {
		t.SetReply(Reply{Failure: *failure}, out)
		return
	}
	facts := base.Facts{
		Key: failure.Key, TS: uint64(failure.TS), Count: uint64(t.uncertainty.limit),
		Value: timestamp.Reading(uint64(s.readTS)).String(), Status: view.UncertainRestart,
	}
	if t.uncertainty.hasRead && !mutant.Active(mutant.RestartAfterRead) {
		facts.Status = view.UncertainAbort
		out.Trace(effect.UncertainRead, t.ID, facts)
		t.AbortActive(*failure, out)
		return
	}
	out.Trace(effect.UncertainRead, t.ID, facts)
	out.Clocks.Counters.UncertaintyRestarts++
	t.advanceSnapshot(out)
	s.readTS = t.snapshot
	s.pinSnapshot()
	if scan := s.scanState; scan != nil {
		*scan = scanState{rest: s.op.span(), skipped: scan.skipped, needsRescan: scan.needsRescan}
	}
	s.perform(out)
}

// advanceSnapshot takes a new snapshot and keeps the uncertainty limit, so that the number of
// restarts is bounded. The failed read's reply has advanced the clock beyond the uncertain version.
func (t *Txn) advanceSnapshot(out *effect.List) {
	if t.readsLatest() {
		t.snapshot = out.NextSnapshotTS(t.ID, t.Node)
		return
	}
	out.Oracle.EndSnapshot(t.Start)
	out.Oracle.EndTxn(t.Start)
	t.Start = out.NextStartTS(t.ID, t.Node).TS
	t.snapshot = t.Start
	t.advanceWriteChecks()
}

// advanceWriteChecks makes the new start timestamp the check timestamp of the buffered writes, and
// of those that ROLLBACK TO can restore (P2.3). None of them depends on a read.
func (t *Txn) advanceWriteChecks() {
	for _, w := range slices.Clone(t.writes.all()) {
		t.writes.remove(w.Key) // put would keep the older timestamp
		t.writes.put(w.Key, w.Value, t.Start)
	}
	if t.undo != nil {
		for i := range t.undo.entries {
			t.undo.entries[i].CheckTS = t.Start
		}
	}
}

// CheckBlindWrites gives the planned writes that have no conflict check one against the
// coordinator's clock (K3). If messages carry no clock, that clock may be behind a key's newest
// version, and the write would be installed below it.
func (t *Txn) CheckBlindWrites(out *effect.List) {
	check := base.TS(0)
	for i := range t.Parts {
		writes := t.Parts[i].Batch.Writes
		for k := range writes {
			if writes[k].CheckTS != base.Unchecked {
				continue
			}
			if check == 0 {
				check = out.NextSnapshotTS(t.ID, t.Node)
			}
			writes[k].CheckTS = check
		}
	}
}
