package client

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
)

// retryLog has the first attempts of the latest retries, in the order of the retries' IDs. The
// trace does not connect the attempts of a statement, so WHY needs it.
type retryLog []retry

type retry struct{ txn, firstAttempt base.TxnID }

// maxRetries is the length of a retryLog at which its older half is dropped.
const maxRetries = 4000

func (l *retryLog) add(txn, firstAttempt base.TxnID) {
	if len(*l) == maxRetries {
		*l = slices.Delete(*l, 0, maxRetries/2)
	}
	*l = append(*l, retry{txn, firstAttempt})
}

// FirstAttempt returns the first attempt of a recent retry, or 0 for any other transaction.
func (c *Clients) FirstAttempt(txn base.TxnID) base.TxnID {
	byID := func(r retry, id base.TxnID) int { return cmp.Compare(r.txn, id) }
	if i, found := slices.BinarySearchFunc(c.retries, txn, byID); found {
		return c.retries[i].firstAttempt
	}
	return 0
}
