package account

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/view"
)

// Recovery takes a corrupt last record for a torn write, and drops it (rule W2). No protocol survives
// that, so such a loss explains an ending better than any message does. Raft restores a lost entry from
// the other replicas, so only the records of unreplicated ranges are followed.

// eventCorrupt is the trace event of CORRUPT. Its Count is the LSN.
const eventCorrupt = "corrupt"

func (h *history) readCorruption(v *engine.TraceView) {
	for _, r := range h.records {
		isTarget := r.Node == v.Node && r.LSN == v.Says.Count
		isInNodeLog := !r.isEntry() && !r.isLost
		if isTarget && isInNodeLog && r.Word != view.RecordEnd {
			r.corruption = h.addFault(faultCorruption, v)
			r.corruption.corrupt = r
		}
	}
}

// noteCorruptLoss notes that a restart has dropped a record, if that was corrupt.
func (h *history) noteCorruptLoss(r *record) {
	if crash := h.node(r.Node).crash; crash != nil && r.corruption != nil {
		crash.corrupt = r
		crash.hasEffect = true
	}
}

// corruptions returns the corruptions that a restart has met, or that the next one will meet.
func (h *history) corruptions() (events []*event) {
	for _, r := range h.records {
		if r.corruption != nil && (r.isLost || h.node(r.Node).crash != nil) {
			events = append(events, r.corruption.event)
		}
	}
	for _, f := range h.faults {
		if f.kind == faultCrash && f.corrupt != nil {
			events = append(events, f.end)
		}
	}
	return events
}

// corruptLoss returns the first corrupt record that a restart has dropped, or nil.
func (h *history) corruptLoss() *record {
	for _, r := range h.records {
		if r.corruption != nil && r.isLost {
			return r
		}
	}
	return nil
}

// lostWrites returns the dropped corrupt record that had the only copy of a participant's writes, after the
// participant had replied. It returns nil if there is none.
func (h *history) lostWrites(p *participant) *record {
	r := h.corruptLoss()
	if r == nil || r.by != p.actor {
		return nil
	}
	hadReplied := p.vote != nil && p.vote.Seq <= r.corruption.event.Seq
	if !hadReplied {
		return nil
	}
	if r == p.prepared || r.Says.Status == view.StatusOnePhase {
		return r
	}
	return nil
}

// describeCorruptLoss words the loss of a corrupt record for the summary.
func describeCorruptLoss(r *record) string {
	return fmt.Sprintf("the %s record of %s was corrupted, and recovery dropped it", r.Word, r.Node)
}
