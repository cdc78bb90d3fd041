package catalog

import (
	"conclave/engine"
	"conclave/engine/view"
)

// Previewer shows what commits would do to a store. Transactions are given by their IDs, in the order in which
// they would commit. A shared Store may implement it; its methods then send requests.
type Previewer interface {
	// Preview returns the values that the keys in [from, to) would have after the commits.
	Preview(from, to string, txns []uint64) (map[string]string, error)
	// WrittenKeys returns the sorted keys in [from, to) that a transaction writes or deletes. It sends no request.
	WrittenKeys(from, to string, txn uint64) []string
}

// PreviewError returns the error of a COMMIT whose Preview of some data has failed with err. A shared store
// gives its reason. On a simulated cluster only a crash can hide data.
func PreviewError(data string, err error) error {
	why := "which a crash has made unavailable. RECOVER the nodes that are down, and try again."
	if cause, hasReason := err.(*engine.Error); hasReason {
		why = "but cannot read them: " + cause.Message
	}
	return view.Errorf(engine.ErrUnavailable, "COMMIT must check %s, %s", data, why)
}
