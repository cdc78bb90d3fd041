package txntrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Recovery takes a corrupt last record for a torn write, and drops it (rule W2). No protocol survives
// that, so such a loss explains an ending better than any message does. Raft restores a lost entry from
// the other replicas, so a corrupt entry is a fault only once a leader has won without it.

func (t *Txn) readCorruption(v *engine.TraceView) {
	for _, r := range t.Records {
		isTarget := r.Node == v.Node && r.LSN == v.AffectedLSN()
		switch {
		case r.IsLost || r.RecordType() == view.RecordEnd:
		case r.IsEntry() && r.LSNOn[v.Node] == v.AffectedLSN():
			r.corruptReplica = v
		case !r.IsEntry() && isTarget:
			t.addCorruption(r, v)
		}
	}
}

func (t *Txn) addCorruption(r *Record, v *engine.TraceView) {
	r.Corruption = t.addFault(FaultCorruption, v)
	r.Corruption.Corrupt = r
}

func (r *Record) isLostToCorruption() bool { return r.Corruption != nil && r.IsLost }

// corruptions returns the corruptions that a restart has met, or that the next one will meet.
func (t *Txn) corruptions() (events []*Event) {
	for _, f := range t.Faults {
		switch {
		case f.Corrupt == nil:
		case f.Kind == FaultCrash:
			events = append(events, f.End)
		case f.Corrupt.IsLost || t.IsDown(f.Corrupt.Node):
			events = append(events, f.Corrupt.Corruption.Event)
		}
	}
	return events
}

// CorruptLoss returns the first corrupt record that a restart has dropped, or nil.
func (t *Txn) CorruptLoss() *Record { return findFirst(t.Records, (*Record).isLostToCorruption) }

// LostWrites returns the record that had the only copy of a participant's writes, and that a corruption or a missing
// rule has cost after the participant had replied. It returns nil if there is none.
func (t *Txn) LostWrites(p *Participant) *Record {
	if !p.HasWrites || p.Vote == nil {
		return nil
	}
	return findFirst(t.Records, func(r *Record) bool {
		hadWrites := r.Range == p.Range && (r == p.Prepared || r.Payload.IsOnePhase)
		isCorrupted := r.isLostToCorruption() && p.Vote.Seq <= r.Corruption.Event.Seq
		isExposed := r.isLostToOmission() && p.Vote.Msg.First().Sent.Seq < r.LostAt.Seq
		return hadWrites && (isCorrupted || isExposed)
	})
}

// HasLostDecision reports whether a restart has dropped a corrupt COMMIT record.
func (t *Txn) HasLostDecision() bool {
	return slices.ContainsFunc(t.Records, func(r *Record) bool {
		return r.RecordType() == view.RecordCommit && r.isLostToCorruption()
	})
}

// LogDamage returns the LSN of the first damaged record of a node that is down, or 0. Recovery truncates the log
// there, unless a valid record follows, which prevents the restart.
func (t *Txn) LogDamage(node string) (lsn uint64, preventsRestart bool) {
	if t.Cluster == nil || !t.IsDown(node) {
		return 0, false
	}
	log, _ := t.Cluster.Records(node, 0)
	first := slices.IndexFunc(log, func(v engine.RecordView) bool { return v.Type == view.RecordDamaged })
	if first < 0 {
		return 0, false
	}
	isValid := func(v engine.RecordView) bool { return v.Type != view.RecordDamaged }
	return log[first].LSN, slices.ContainsFunc(log[first:], isValid)
}
