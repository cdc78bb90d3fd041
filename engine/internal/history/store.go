package history

import (
	"cmp"
	"maps"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/node"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/txn"
)

// Store holds the recorded history of a run. With only World set, it records nothing.
type Store struct {
	World         *node.World
	OldestStartTS func() base.TS // returns the start timestamp of the oldest open transaction
	// IsOpen reports whether a transaction's client has yet to end it.
	IsOpen func(base.TxnID) bool
	// unreported is the result of the next TakeUnreportedViolation.
	unreported error
	// Reserved translates IDs to the serial numbers by which transactions are stored.
	Reserved base.ReservedIDs
	// Cancelled, if not nil, is polled by Export and NewChecker, which return nil once it is true.
	// The checker goes on polling it.
	Cancelled func() bool

	outcomes   *outcomeTable // nil unless outcomes are recorded
	recorder   *recorder     // nil unless the history is recorded
	limit      int           // transactions to retain; 0 is unlimited
	budget     *budget       // nil unless the size of the history is limited
	hold       *hold         // nil unless only Cut may drop transactions
	invariants *invariants   // nil if no invariant is set

	// parts has the parts of each commit under protocol none that has failed, or whose outcome
	// is unknown.
	parts map[base.TxnID][]part

	// The last timestamp and transaction before the cluster was recovered, or 0 (recovered.go).
	recoveredTS  base.TS
	recoveredTxn base.TxnID
}

// KeepOutcomes starts recording the outcomes that are reported to clients.
func (st *Store) KeepOutcomes() {
	st.outcomes = &outcomeTable{skipped: st.recoveredTxn}
}

// Enable starts recording the history, unless it is being recorded. last is the most recently begun
// transaction: the history is partial if any has begun since the cluster started.
func (st *Store) Enable(last base.TxnID) {
	if st.recorder == nil {
		st.startRecording(&recorder{partial: last > st.recoveredTxn})
	}
}

func (st *Store) startRecording(r *recorder) {
	r.limit, r.reserved = st.limit, st.Reserved
	st.recorder, st.World.DecisionLog = r, new(trace.DecisionLog)
	if st.recoveredTxn > 0 && !r.partial {
		st.addRecoveredPrepares()
	}
	st.attachBudget()
}

// Disable stops recording, and discards the history together with the invariants.
func (st *Store) Disable() {
	if st.recorder == nil {
		return
	}
	for _, c := range st.recorder.chunks {
		c.dropped = true
	}
	st.recorder, st.World.DecisionLog, st.invariants = nil, nil, nil
}

// IsEnabled reports whether the history is being recorded.
func (st *Store) IsEnabled() bool { return st.recorder != nil }

// SetLimit bounds the history to the last txns transactions. 0 is unlimited.
func (st *Store) SetLimit(txns int) {
	st.limit = txns
	if st.recorder != nil {
		st.recorder.limit = txns
		st.trim()
	}
}

// recordsNothing reports whether all recording is off. Begin and End only test it and leave the
// work to begin and end, so that they are small enough to be inlined.
func (st *Store) recordsNothing() bool { return st.recorder == nil && st.outcomes == nil }

// Begin records the start of a transaction and returns its log.
func (st *Store) Begin(t *txn.Txn) (log TxnLog) {
	if !st.recordsNothing() {
		log = st.begin(t)
	}
	return log
}

func (st *Store) begin(t *txn.Txn) (log TxnLog) {
	if st.outcomes != nil {
		// If a placed oracle has yet to allocate it, a lower bound will do.
		row := st.outcomes.row(st.Reserved.Serial(t.ID))
		row.start = cmp.Or(t.Start, st.World.Shared.Oracle.Last()+1)
	}
	if st.recorder != nil {
		if st.budget != nil {
			st.enforceBudget()
		}
		log = st.recorder.begin(t)
		if st.recorder.count%chunkSize == 0 {
			st.trim()
		}
	}
	return log
}

// End records the outcome that is reported to a transaction's client.
func (st *Store) End(log *TxnLog, id base.TxnID, outcome check.Outcome, ts base.TS, phases int) {
	if !st.recordsNothing() {
		st.end(log, id, outcome, ts, phases)
	}
}

func (st *Store) end(log *TxnLog, id base.TxnID, outcome check.Outcome, ts base.TS, phases int) {
	if st.recorder != nil {
		st.recorder.end(log, outcome, ts)
	}
	if st.outcomes != nil && outcome != check.Unknown {
		row := st.outcomes.row(st.Reserved.Serial(id))
		row.commit, row.phases, row.outcome = ts, int8(phases), outcome
	}
}

// RecordParts is called when the client of t is told that its commit has failed, or that the
// outcome is unknown. If each range of t commits alone, no log lists them all, so Status needs
// this list.
func (st *Store) RecordParts(t *node.Txn) {
	if t.Phases() == 1 && t.NumParticipants() > 1 {
		if st.parts == nil {
			st.parts = map[base.TxnID][]part{}
		}
		for _, p := range t.Parts {
			if writes := p.Batch.Writes; len(writes) > 0 {
				written := part{rangeID: p.Addr.Range, key: writes[0].Key, isReported: p.Vote == txn.VoteYes}
				written.isRejected = !written.isReported && p.Answered
				st.parts[t.ID] = append(st.parts[t.ID], written)
			}
		}
	}
}

// trim enforces the history's limit. It drops the oldest transactions, with their outcomes and
// their entries in the decision log. It runs once per chunk, so the cost is amortized.
func (st *Store) trim() {
	if st.hold != nil || !st.recorder.dropOldest() {
		return
	}
	first := base.TxnID(st.recorder.first)
	maps.DeleteFunc(st.parts, func(id base.TxnID, _ []part) bool { return id < first })
	if st.outcomes != nil {
		st.outcomes.dropBefore(first)
	}
	log := st.World.DecisionLog
	end := log.End()
	if st.invariants != nil {
		st.checkUnacknowledged() // before Compact drops their changes
		// Keep the entries that the invariant monitors have not read yet.
		end = st.invariants.next
		horizon := uint64(st.World.Shared.Oracle.Settled(st.OldestStartTS()))
		for _, m := range st.invariants.monitors {
			m.Compact(horizon)
		}
	}
	at := log.First()
	for ; at < end; at++ {
		if _, id := log.PositionAt(at); st.Reserved.Serial(id) >= first {
			break
		}
	}
	log.Drop(at)
}

// EachTxn calls fn for each recorded transaction, in order. The transactions remain valid as long
// as the history does.
func (st *Store) EachTxn(fn func(*check.Txn)) {
	if st.recorder != nil {
		st.recorder.each(fn, nil)
	}
}

// Sizes holds the entry counts of a Store and their memory use.
type Sizes struct{ Txns, Records, HistoryBytes, Outcomes, OutcomesBytes int64 }

// Sizes returns the store's sizes. last is the ID of the latest transaction.
func (st *Store) Sizes(last base.TxnID) (s Sizes) {
	if st.recorder != nil {
		log := st.World.DecisionLog
		s.Txns, s.Records = int64(st.recorder.count), int64(log.Len())
		s.HistoryBytes = st.recorder.size() + log.Bytes()
	}
	if st.outcomes != nil {
		s.Outcomes, s.OutcomesBytes = st.outcomes.size(last)
	}
	return s
}
