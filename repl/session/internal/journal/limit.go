package journal

import (
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
)

// A cluster can be rebuilt only from all of its statements, so a journal cannot be trimmed at the
// front. When it reaches its limit it is dropped entirely, and BACK and SAVE fail until CLUSTER or
// RESET starts a new one.

// Base is the state in which a journal starts: a new cluster with these settings, topology and
// invariants.
type Base struct {
	Settings   settings.Settings
	Topology   settings.Topology
	Invariants []lang.Invariant
	// Own has what the user has declared, if a lesson or an exercise has declared something since.
	// Otherwise it is nil. It is shared, and so never modified.
	Own *Base
}

// IsFull reports whether the journal has reached limit.
func (j *Journal) IsFull(limit settings.Limit) bool {
	return limit != settings.KeepAll && j.count >= limit.Max()
}

// DropNote returns the note for the statement at which the journal was dropped.
func DropNote(limit settings.Limit) string {
	if limit == settings.KeepNone {
		return "no journal is kept from here on"
	}
	return "the journal was full and is dropped: BACK and SAVE are unavailable"
}

// CheckKept returns an error that starts with what if the journal was dropped, or else nil.
func (j *Journal) CheckKept(limit settings.Limit, what string) *result.Error {
	switch {
	case !j.Dropped:
		return nil
	case limit == settings.KeepNone:
		return errs.New(errcode.Limit, "%s: no journal is kept.", what).
			Advise("SET journal on, then CLUSTER or RESET, starts one.")
	case limit == settings.KeepAll:
		return errs.New(errcode.Limit, "%s: the journal was dropped.", what).
			Advise("CLUSTER or RESET starts a new one.")
	}
	return errs.New(errcode.Limit, "%s: the journal exceeded its limit of %s statements and "+
		"was dropped.", what, limit).Advise("CLUSTER or RESET starts a new one.")
}
