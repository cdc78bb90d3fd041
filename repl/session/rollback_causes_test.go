package session

import "testing"

func TestRollbackCausesKeepTheFirstCauseOfRecentTransactions(t *testing.T) {
	const last = 3 * maxRollbackCauses
	causes := rollbackCauses{}
	for txn := range uint64(last + 1) {
		causes.add(txn, "first")
		causes.add(txn, "second")
	}
	if got := causes[last-maxRollbackCauses/2]; got != "first" || len(causes) > maxRollbackCauses {
		t.Errorf("%d causes are kept, and a recent one is %q", len(causes), got)
	}
}
