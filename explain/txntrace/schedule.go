package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// The limits of a schedule.
const (
	maxScheduleTxns   = 4
	maxScheduleEvents = 1000 // of each transaction
	maxOperations     = 14
)

// Operation is a read, a write or the end of a transaction.
type Operation struct {
	*Event    // the reply to the client, or the event that ended the transaction
	Of        *Txn
	Statement *Event // nil for an end
}

// Schedule returns the reads and writes of the keys over which the transaction is in conflict with others, and the ends
// of those transactions, in the order of the trace. It returns nil if no conflict explains the ending, if a fault has hit
// one of them, or if the schedule is long. anomaly is the result of Anomaly.
func (t *Txn) Schedule(anomaly *Anomaly) (schedule []Operation) {
	ids := t.conflictingTxns(anomaly)
	if t.Cluster == nil || len(ids) == 0 || len(ids) > maxScheduleTxns {
		return nil
	}
	var accesses []Operation
	for _, id := range ids {
		txn := t
		if id != t.ID {
			txn = t.Related(id)
		}
		if !txn.HasBegun || len(txn.Events) > maxScheduleEvents || FaultsAmong(txn.Lineage()) != nil {
			return nil
		}
		accesses = append(accesses, txn.accesses()...)
		if txn.Ending.State == Committed {
			schedule = append(schedule, Operation{Event: txn.Ending.Commit, Of: txn})
		} else if txn.Ending.State == Aborted && txn != t {
			schedule = append(schedule, Operation{Event: txn.Ending.Abort, Of: txn})
		}
	}
	contested := filter(accesses, func(write Operation) bool {
		// A statement that has failed after its wait is not among the accesses.
		isOthersWrite := write.Of != t && write.isWrite()
		if wait := t.Coordinator.Wait; wait != nil && isOthersWrite && write.Statement.Key() == wait.Key() {
			return true
		}
		return slices.ContainsFunc(accesses, func(a Operation) bool { return a.Of != write.Of && write.writesKeyOf(a) })
	})
	conflicts := filter(accesses, func(a Operation) bool {
		return slices.ContainsFunc(contested, func(write Operation) bool { return write.writesKeyOf(a) })
	})
	if len(conflicts) == 0 || len(conflicts) > maxOperations {
		return nil
	}
	// Without any write, its reads would not have been validated.
	isOwnWrite := func(a Operation) bool { return a.Of == t && a.isWrite() }
	if i := slices.IndexFunc(accesses, isOwnWrite); i >= 0 && t.Ending.State == Aborted && !slices.ContainsFunc(conflicts, isOwnWrite) {
		conflicts = append(conflicts, accesses[i])
	}
	schedule = append(schedule, conflicts...)
	slices.SortStableFunc(schedule, func(a, b Operation) int { return cmp.Compare(a.Seq, b.Seq) })
	return schedule
}

// conflictingTxns returns the transactions of the conflict that explains the ending, including this one, or nil.
func (t *Txn) conflictingTxns(anomaly *Anomaly) []uint64 {
	if anomaly != nil {
		return anomaly.Txns
	}
	for _, e := range t.Ancestry(t.Ending.Abort) {
		if e.Type == EventSend && e.Reason() == view.ReasonWriteConflict && e.Payload.Version != 0 {
			return []uint64{t.ID, e.Payload.Other}
		}
	}
	if v := t.Overwritten(); v.CommitTS != 0 && t.IsReadCommitted() {
		return []uint64{t.ID, v.Txn}
	}
	result := t.ReadResult()
	if result == nil {
		return nil
	}
	unseen := t.unseenVersion()
	switch {
	case unseen != nil:
		return []uint64{t.ID, unseen.Payload.Other}
	case result.Change.CommitTS != 0:
		return []uint64{t.ID, result.Change.Txn}
	case result.Uncommitted != nil:
		return []uint64{t.ID, result.Uncommitted.Txn}
	case t.Coordinator.Wait != nil:
		return append([]uint64{t.ID}, view.Items(t.Coordinator.Wait.Payload.Holders)...)
	}
	return nil
}

// accesses returns the statements that have read or written. A CPUT that has failed its condition has read.
func (t *Txn) accesses() (accesses []Operation) {
	for _, e := range t.Events {
		if !e.isRead() && !IsWriteOf(e.TraceView, e.Key()) {
			continue
		}
		if reply := t.NextReply(e); reply != nil && (isSuccess(reply.TraceView) || operation.HasRejectedValue(reply.TraceView)) {
			accesses = append(accesses, Operation{Event: reply, Of: t, Statement: e})
		}
	}
	return accesses
}

func (op Operation) isWrite() bool { return !op.Statement.isRead() && isSuccess(op.TraceView) }

func (op Operation) writesKeyOf(other Operation) bool {
	return op.isWrite() && writesKeyOf(op.Statement.TraceView, other.Statement)
}

// writesKeyOf reports whether an event is a client's write of a key that a statement accesses.
func writesKeyOf(v *engine.TraceView, statement *Event) bool {
	if statement.Statement() != "SCAN" {
		return IsWriteOf(v, statement.Key())
	}
	return IsWriteOf(v, v.Key()) && statement.Payload.ReadsKey(v.Key())
}
