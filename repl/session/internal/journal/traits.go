package journal

import (
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
)

// Traits classifies a statement in one byte, so that a replay can skip it without parsing it.
type Traits uint8

// The traits. All but Steered are those of the statement's row in the statement table.
const (
	ReadOnly      = Traits(trait.Inspects)
	KeepsLast     = Traits(trait.KeepsLastResult)
	External      = Traits(trait.External)
	Expect        = Traits(trait.Expects)
	NewCluster    = Traits(trait.ReplacesCluster)
	OutsideEffect = Traits(trait.OutsideEffect)
	Steered       = Traits(1 << 7) // run by Sessions.Control, in no session
)

// Has reports whether t includes any of others.
func (t Traits) Has(others Traits) bool { return t&others != 0 }

// TraitsOf returns the traits of a statement: those of its row, and those that its arguments add.
//
// External and OutsideEffect are independent. SOURCE is External, but only reads its file. LOAD with
// TO file writes a file, but is not External, because a replay must repeat its transactions.
func TraitsOf(st lang.Stmt) Traits {
	// Only the low byte of the row's traits matters to a replay.
	traits := Traits(lang.RowOf(st).Does & 0xff)
	switch st := st.(type) {
	case lang.Diagram:
		return traits.withOutput(st.File)
	case lang.Timeline:
		return traits.withOutput(st.File)
	case lang.Schedule:
		return traits.withOutput(st.File)
	case lang.Load:
		return traits.withOutput(st.File)
	case lang.After:
		return traits | (TraitsOf(st.Then) & OutsideEffect)
	}
	return traits
}

// withOutput adds the traits of the clause TO file. file is empty if the statement has no such clause.
func (t Traits) withOutput(file string) Traits {
	switch {
	case file == "":
		return t
	case t.Has(ReadOnly):
		return t | OutsideEffect | External
	}
	return t | OutsideEffect
}

// KeepsLastResult reports whether st, if it succeeds, leaves its session's last result in place.
func KeepsLastResult(st lang.Stmt) bool { return TraitsOf(st).Has(KeepsLast) }

// IsExternal reports whether st uses files or the terminal, so that a replay must not run it.
func IsExternal(st lang.Stmt) bool { return TraitsOf(st).Has(External) }
