package builtin

import "conclave/sql/sqlerr"

// Replayer is a Poller whose statement may come from a saved run, which must fail as it did even if
// this version has the feature that it lacked.
type Replayer interface {
	// SavedRefusal returns the error that the run records, or nil. If isForced is set, the executor
	// returns it after binding. A feature that a release refused only during evaluation must return
	// it from there, so that the statement takes the same locks and sequence values.
	SavedRefusal() (err *sqlerr.Error, isForced bool)
}

// SavedRefusal returns the SavedRefusal of p, if p is a Replayer.
func SavedRefusal(p Poller) (err *sqlerr.Error, isForced bool) {
	if replayer, isReplayer := p.(Replayer); isReplayer {
		return replayer.SavedRefusal()
	}
	return nil, false
}
