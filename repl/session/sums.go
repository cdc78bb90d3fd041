package session

import (
	"conclave/engine"
	"conclave/repl/internal/service"
	"conclave/repl/lang/saveformat"
	"conclave/repl/saga"
)

// recordFilter returns the Skips of an engine.Invariant on the current cluster. It leaves the records of sagas
// and services out of the sum. A user's own key under saga/ or when/ counts.
func (s *Sessions) recordFilter() func(engine.CommittedValue) bool {
	// BACK and SPREAD move the cluster and its jobs to other Sessions, which become the host of the jobs.
	jobs := s.jobs
	return func(v engine.CommittedValue) bool {
		current := jobs.Host.(*host).sessions()
		if current.format.Has(saveformat.SumsCountRecords) {
			return false
		}
		return saga.IsRecord(v.Key, v.Value) || current.isOffset(v)
	}
}

// isOffset reports whether a service has written v as its offset. An offset may be an integer, so its form
// does not tell. But a data folder does not store the writer, so for an earlier run the form must decide.
func (s *Sessions) isOffset(v engine.CommittedValue) bool {
	name, isOffsetKey := service.NameOfKey(v.Key)
	if !isOffsetKey {
		return false
	}
	offset, hasForm := service.ParsePosition(v.Value)
	if v.IsRecovered {
		return hasForm && offset.TS < v.TS
	}
	return hasForm && s.owners.of(v.Txn) == name
}
