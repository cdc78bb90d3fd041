package check

import "testing"

// countingFilter selects nothing, and counts its tests.
type countingFilter struct{ numTests *int }

func (f countingFilter) Matters(string, *string, *string) bool {
	*f.numTests++
	return false
}

// smallTable returns a serial history in which each transaction scans a table with a filter, and updates
// one of its keys. One more key follows the table.
func smallTable(rounds int, filter Filter) *scanHistory {
	const numKeys = 10
	h := newScanHistory(numKeys + 1)
	for round := range rounds {
		t := h.begin(Snapshot, 0)
		h.scan(t, 0, numKeys-1).Filter = filter
		h.write(t, Write, round%numKeys)
	}
	return h
}

func TestFiltersAreTestedOnlyNearCycles(t *testing.T) {
	numTests := 0
	filter := countingFilter{&numTests}
	h := smallTable(200, filter)
	// Each scan is tested on the version that its own transaction writes.
	if found := Anomalies(&h.History, StrictSerializable); found != nil || numTests > len(h.Txns) {
		t.Errorf("a serial history: %d tests, and found %v", numTests, found)
	}
	last := len(h.keys) - 1
	for overlap := range 2 {
		txn := h.begin(ReadCommitted, overlap)
		h.scan(txn, 0, last-1).Filter = filter
		h.read(txn, last, txn.Start)
		h.write(txn, Write, last)
	}
	numTests = 0
	if found := Anomalies(&h.History, Snapshot); len(found) != 1 || numTests > len(h.Txns) {
		t.Errorf("a lost update of another key: %d tests, and found %v", numTests, found)
	}
}

// A check ends soon after it is cancelled, in whichever step that happens.
func TestCancelledCheckEnds(t *testing.T) {
	numTests := 0
	h := smallTable(150, countingFilter{&numTests})
	// An old transaction joins all others into one component, so every version is tested.
	old := h.begin(ReadCommitted, len(h.Txns))
	h.scan(old, 0, 0)
	h.write(old, Write, 0)
	check := func(cancelAtPoll int) (found []Anomaly, numPolls int) {
		numTests = 0
		c := checkerFor(&h.History)
		c.CancelWhen(func() bool {
			numPolls++
			return numPolls == cancelAtPoll
		})
		return c.Anomalies(Serializable), numPolls
	}
	found, numPolls := check(0)
	if found == nil || numTests < 10*workPerPoll {
		t.Fatalf("without a cancellation: %d tests, and found %v", numTests, found)
	}
	for poll := 1; poll <= numPolls; poll++ {
		if found, n := check(poll); found != nil || n != poll || numTests > poll*workPerPoll {
			t.Errorf("cancelled at poll %d: %d polls, %d tests, and found %v", poll, n, numTests, found)
		}
	}
}
