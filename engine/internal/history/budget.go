package history

import (
	"slices"

	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/tooling"
)

// A limit on the number of transactions does not bound the size of the history, because one scan or
// commit can involve a million keys. A budget does, in three ways:
//
//   - The oldest chunks of transactions are dropped when the newer ones have spent the budget.
//   - If the newest chunk or a single log record exceeds it, the history starts again, empty.
//   - An oversize transaction loses its operations: one whose keys and values need more than a
//     sixteenth of the budget, or whose filters need more than half. The checker still learns from
//     the decision log which versions it installed.

// budget bounds the bytes of a history. Its sizes are estimates.
type budget struct {
	max   int64
	spent int64 // by all operations and log records so far, including dropped ones
	// isCounter, which may be nil, selects the keys whose writes change no read of a transaction.
	isCounter func(key string) bool
}

// itemBytes estimates the size of an operation or of a result of a scan, without key and value.
const itemBytes = 64

// oversize is the value of TxnLog.bytes for a transaction whose operations are not kept.
const oversize = -1

// SetMaxBytes bounds the size of the history from now on.
func (st *Store) SetMaxBytes(n int) {
	st.budget = &budget{max: int64(n)}
	if st.recorder != nil {
		st.attachBudget()
	}
}

// SetCounterKeys sets budget.isCounter. The history must have a budget.
func (st *Store) SetCounterKeys(isCounter func(key string) bool) { st.budget.isCounter = isCounter }

// attachBudget makes the recorder and the decision log charge the budget, if there is one.
func (st *Store) attachBudget() {
	if st.budget == nil {
		return
	}
	st.recorder.budget, st.World.DecisionLog.Admit = st.budget, st.admitRecord
	for _, c := range st.recorder.chunks {
		c.budget, c.spentBefore = st.budget, 0
	}
}

// isExceededSince reports whether the history from chunk c on is too large. b may be nil.
func (b *budget) isExceededSince(c *chunk) bool { return b != nil && b.spent-c.spentBefore > b.max }

// enforceBudget drops transactions until the history fits its budget.
func (st *Store) enforceBudget() {
	isExceeded := func() bool {
		return len(st.recorder.chunks) > 0 && st.budget.isExceededSince(st.recorder.chunks[0])
	}
	if isExceeded() {
		st.trim()
		if isExceeded() {
			st.restart()
		}
	}
}

// restart discards the history and starts a partial one. It refuses if the history is held, or if
// an invariant is set, because that needs every log record.
func (st *Store) restart() (done bool) {
	if st.hold != nil || st.invariants != nil {
		return false
	}
	st.Disable()
	st.startRecording(&recorder{partial: true})
	return true
}

// admitRecord charges a record of the decision log. Leaving out a record would make the versions
// that it overwrote look lost, so the history restarts if the record is too large to keep.
func (st *Store) admitRecord(bytes int) bool {
	if int64(bytes) > st.budget.max && st.restart() {
		return false
	}
	st.budget.spent += int64(bytes)
	return true
}

// charge adds an operation to the budget, and reports whether it is to be recorded.
func (l *TxnLog) charge(op *txn.Op, reply *txn.Reply) bool {
	if l.bytes == oversize {
		if operation.Of(op.Kind).Writes() {
			l.noteOversizeWrite()
		}
		return false
	}
	bytes := itemBytes + len(op.Key) + len(op.Value) + len(reply.Version.Value.Data)
	for i := range reply.Pairs {
		bytes += itemBytes + len(reply.Pairs[i].Key) + len(reply.Pairs[i].Value)
	}
	if op.Keys != nil { // each key without a value has an entry too
		bytes += (len(*op.Keys) - len(reply.Pairs)) * (itemBytes + len(op.Key))
	}
	b := l.chunk.budget
	filterBytes := 0
	if sized, isSized := op.Filter.(tooling.SizedFilter); isSized {
		parameters, plan := sized.Allocations()
		filterBytes = b.takeUncharged(parameters) + b.takeUncharged(plan)
	}
	hasLargeData := int64(l.bytes)+int64(bytes) > b.max/16
	hasLargeFilters := int64(l.filterBytes)+int64(filterBytes) > b.max/2
	if hasLargeData || hasLargeFilters {
		hasWritten := operation.Of(op.Kind).Writes() || slices.ContainsFunc(l.txn().Ops, b.writesData)
		l.chunk.oversize = append(l.chunk.oversize, oversizeTxn{l.txn().ID, hasWritten})
		l.txn().Ops, l.bytes = nil, oversize
		return false
	}
	l.bytes += int32(bytes)
	l.filterBytes += int32(filterBytes)
	b.spent += int64(bytes + filterBytes)
	return true
}

// takeUncharged returns the bytes of an allocation, which may be nil, unless they have been charged
// recently. A plan that stays in use is charged again after each sixteenth of the budget, because
// the chunk that has paid for it is dropped before the later ones that share it.
func (b *budget) takeUncharged(a *tooling.Allocation) int {
	if a == nil || b.spent < a.ChargedUntil {
		return 0
	}
	a.ChargedUntil = b.spent + int64(a.Bytes) + b.max/16
	return a.Bytes
}

// OversizeTxns returns the number of transactions in the history whose operations were not kept.
func (st *Store) OversizeTxns() (n int) {
	if st.recorder != nil {
		for _, c := range st.recorder.chunks {
			n += len(c.oversize)
		}
	}
	return n
}
