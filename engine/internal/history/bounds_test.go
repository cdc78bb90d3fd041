package history

import (
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// recordWriters records n transactions after last, each of which spends itemBytes of the budget. It
// returns the last of them.
func recordWriters(st *Store, last base.TxnID, n int) base.TxnID {
	for range n {
		last++
		log := st.Begin(&txn.Txn{ID: last})
		log.RecordOp(&txn.Op{Kind: view.OpDelete}, &txn.Reply{}, 1)
		st.End(&log, last, check.Committed, base.TS(last), 1)
	}
	return last
}

// budgetTxns is the number of transactions of recordWriters that fit the budget of these tests. It is
// no multiple of chunkSize, so that the budget is spent in the middle of a chunk.
const budgetTxns = 3*chunkSize + 10

func TestBudgetDropsOnlyTheOldestChunk(t *testing.T) {
	st := newStore()
	st.SetMaxBytes(budgetTxns * itemBytes)
	for last := recordWriters(st, 0, budgetTxns); last < 3*budgetTxns; last = recordWriters(st, last, 1) {
		if count, _, _ := st.Span(); count < budgetTxns-chunkSize || count > budgetTxns+1 {
			t.Fatalf("after %v the history has %d transactions", last, count)
		}
	}
}

// A held history drops nothing that has not been checked. Each Cut applies its bound.
func TestHeldHistoryShrinksOnlyInCut(t *testing.T) {
	for name, bound := range map[string]func(*Store){
		"budget": func(st *Store) { st.SetMaxBytes(budgetTxns * itemBytes) },
		"limit":  func(st *Store) { st.SetMaxBytes(1 << 20); st.SetLimit(budgetTxns) },
	} {
		st := newStore()
		bound(st)
		st.Hold()
		last, numKept := base.TxnID(0), 0
		for range 2 {
			last = recordWriters(st, last, 2*budgetTxns)
			if count, _, _ := st.Span(); count != numKept+2*budgetTxns || st.Growth() != 200 {
				t.Errorf("%s: %d transactions are held, which is a growth of %d %%", name, count, st.Growth())
			}
			_, firstKept := st.Cut()
			numKept, _, _ = st.Span()
			isBounded := budgetTxns-chunkSize <= numKept && numKept <= budgetTxns+chunkSize
			if !isBounded || firstKept != uint64(int(last)-numKept+1) || st.Growth() != 0 {
				t.Errorf("%s: a cut keeps %d transactions from T%d on", name, numKept, firstKept)
			}
		}
	}
}

func TestHeldHistoryKeepsARecordBeyondItsBudget(t *testing.T) {
	st := newStore()
	st.SetMaxBytes(2000)
	st.Hold()
	last := recordWriters(st, 0, 1)
	writes := []base.Write{{Key: strings.Repeat("k", 4000)}}
	st.World.DecisionLog.AddCommitted(1, &wal.Prepared{Txn: last, Writes: writes})
	if sizes := st.Sizes(last); sizes.Txns != 1 || sizes.Records != 1 {
		t.Errorf("before the cut: %+v", sizes)
	}
	if _, firstKept := st.Cut(); firstKept <= uint64(last) || st.Sizes(last).Records != 0 {
		t.Errorf("the cut keeps T%d, and %+v", firstKept, st.Sizes(last))
	}
}

// With a limit, nothing that the store keeps for each transaction may grow with the run.
func TestLimitBoundsAllState(t *testing.T) {
	st := newStore()
	st.SetLimit(chunkSize)
	st.parts = map[base.TxnID][]part{1: {{}}}
	neverEnds := st.Begin(&txn.Txn{ID: 1})
	recordWriters(st, 1, 3*pageRows)
	if r := st.recorder; neverEnds.IsRecorded() || len(r.full) > 0 || r.packed.End()-r.packed.First() > 2 {
		t.Errorf("T1 is recorded: %t; it keeps %d full chunks, and the packed ones from %d to %d",
			neverEnds.IsRecorded(), len(r.full), r.packed.First(), r.packed.End())
	}
	if len(st.parts) > 0 || st.outcomes.packed.First() < 2 {
		t.Errorf("it keeps the parts %v, and the outcomes from page %d on", st.parts, st.outcomes.packed.First())
	}
}

// The invariants keep the PREPARED records of a transaction only until it has ended.
func TestInvariantsKeepNothingOfEndedTransactions(t *testing.T) {
	for name, ends := range map[string][]wal.Record{
		"commit": {&wal.Commit{Txn: 1, CommitTS: 2}},
		"abort":  {&wal.Aborted{Range: 1, Txn: 1}, &wal.Aborted{Range: 2, Txn: 1}},
	} {
		st := newStore()
		st.resetMonitors([]*check.Monitor{{}})
		prepares := []wal.Record{&wal.Prepared{Range: 1, Txn: 1}, &wal.Prepared{Range: 2, Txn: 1}}
		for _, rec := range append(prepares, ends...) {
			st.World.DecisionLog.AddCommitted(1, rec)
		}
		st.catchUp()
		if inv := st.invariants; len(inv.prepared) > 0 || len(inv.applied) > 0 {
			t.Errorf("%s: left are %v and %v", name, inv.prepared, inv.applied)
		}
		if st.resetMonitors(nil); st.invariants != nil {
			t.Errorf("%s: the history is still read without an invariant", name)
		}
	}
}

// planFilter is the filter of a statement without parameters.
type planFilter struct{ plan *tooling.Allocation }

func (planFilter) Matters(string, *string, *string) bool { return true }

func (f planFilter) Allocations() (parameters, plan *tooling.Allocation) { return nil, f.plan }

func TestBudgetCountsPlansOfFilters(t *testing.T) {
	const planBytes, numTxns = 1 << 10, 20 * chunkSize
	shared := &tooling.Allocation{Bytes: planBytes}
	for _, isShared := range []bool{true, false} {
		st := newStore()
		st.SetMaxBytes(numTxns * planBytes / 4)
		for id := base.TxnID(1); id <= numTxns; id++ {
			filter := planFilter{shared}
			if !isShared {
				filter.plan = &tooling.Allocation{Bytes: planBytes}
			}
			log := st.Begin(&txn.Txn{ID: id})
			log.RecordOp(&txn.Op{Kind: view.OpGet, Filter: &tooling.PartialRead{Filter: filter}}, &txn.Reply{}, 1)
			st.End(&log, id, check.Committed, base.TS(id), 1)
		}
		count, _, _ := st.Span()
		if (isShared && count != numTxns) || (!isShared && count > numTxns/4) {
			t.Errorf("the plan is shared: %t; the history has %d transactions", isShared, count)
		}
	}
}

func TestFiltersCanMakeATransactionOversize(t *testing.T) {
	st := newStore()
	st.SetMaxBytes(1 << 20)
	log := st.Begin(&txn.Txn{ID: 1})
	for _, want := range []int{0, 0, 1} {
		filter := planFilter{&tooling.Allocation{Bytes: 1 << 18}}
		log.RecordOp(&txn.Op{Kind: view.OpGet, Filter: filter}, &txn.Reply{}, 1)
		if got := st.OversizeTxns(); got != want {
			t.Errorf("got %d oversize transactions, want %d", got, want)
		}
	}
}
