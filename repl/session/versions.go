package session

import (
	"conclave/engine/protocol/timestamp"
	"conclave/explain/txnname"
	"conclave/repl/lang"
)

// handleVersions lists versions. If garbage collection is on, it says which of them must stay.
func handleVersions(s *Sessions, call *callState, st lang.Versions) *Error {
	if err := s.inspector().Versions(call.shared(), st); err != nil || s.settings.KeepVersions {
		return err
	}
	low, txn, isHeld := s.cluster.Tooling().LowWatermark()
	holder := "no snapshot holds it back"
	switch {
	case txn != 0:
		holder = "the snapshot of " + txnname.Namer(s.txnName).Full(txn) + " holds it"
	case s.jobs.HolderOf(low) != "":
		holder = "service " + s.jobs.HolderOf(low) + " holds it"
	case isHeld:
		holder = "a snapshot holds it"
	}
	call.Note("the low watermark is "+timestamp.Format(low)+": "+holder,
		"a key's old versions go at its next write, unless a snapshot can still read them")
	return nil
}
