// Package planted lets packages outside the engine contain mutants: deliberate bugs that tests
// activate through package enginetest, to verify that the checkers find them. In a build without
// the mutants tag, no mutant is ever active.
package planted

import "conclave/engine/internal/mutant"

// The mutants of sagas and services.
const (
	// SagaProgressNotAtomic records a saga's progress outside the transaction of its step.
	SagaProgressNotAtomic = int(mutant.SagaProgressNotAtomic)
	// CompensationRepeated runs a compensation again when its outcome is unknown.
	CompensationRepeated = int(mutant.CompensationRepeated)
	// ServiceOffsetNotAtomic commits a service's consumer offset separately from its writes.
	ServiceOffsetNotAtomic = int(mutant.ServiceOffsetNotAtomic)
)

// Active reports whether the mutant with the given number is active.
func Active(number int) bool { return mutant.Active(mutant.ID(number)) }
