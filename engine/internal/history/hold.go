package history

import (
	"math"

	"conclave/engine/internal/check"
)

// hold keeps a history from dropping transactions that have not been checked. Its fields are the
// size of the history after the latest Cut.
type hold struct {
	count int   // recorder.count
	spent int64 // budget.spent
}

// Hold makes the limit and the budget apply only in Cut. The history must have a budget, and must
// stay enabled.
func (st *Store) Hold() { st.hold = &hold{st.recorder.count, st.budget.spent} }

// Growth returns how much a held history has grown since the latest Cut, in percent of its limit
// or of its budget, whichever is larger. It returns 0 if the history is not held.
func (st *Store) Growth() (percent int64) {
	if st.hold == nil {
		return 0
	}
	percent = 100 * (st.budget.spent - st.hold.spent) / st.budget.max
	if st.limit > 0 {
		percent = max(percent, 100*int64(st.recorder.count-st.hold.count)/int64(st.limit))
	}
	return percent
}

// Cut returns a checker with all of a held history, and then enforces the limit and the budget. The
// transactions that it drops are those whose IDs are below firstKept.
func (st *Store) Cut() (checker *check.Checker, firstKept uint64) {
	checker = st.NewChecker()
	st.hold = nil
	st.trim()
	st.enforceBudget()
	st.Hold()
	numKept, firstKept, _ := st.Span()
	if numKept == 0 {
		return checker, math.MaxUint64
	}
	return checker, firstKept
}
