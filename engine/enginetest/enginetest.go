// Package enginetest supports the tests that use a cluster, in any package. Only test files may
// import it, which .ci/enginelint enforces.
//
//   - [Cluster], [Begin], [Store] and the other helpers in kit.go run steps that must succeed.
//   - [CheckEnd] checks the state in which a test leaves its cluster.
//   - [Activate] activates a mutant, which is a deliberate bug that the checkers must find.
//   - [Poison] and [WithoutFastPath] turn off optimizations, which must not change any result.
//
// A test that activates mutants has Mutant in its name and starts with NeedMutants. The step
// "mutants" of .ci/run builds the engine with mutants and runs all such tests. To run them for one
// package:
//
//	go test -tags mutants ./internal/fuzz -run Mutant -v
package enginetest

import (
	"regexp"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/node"
)

// Mutant is the number of a mutant.
type Mutant = mutant.ID

// Last is the highest mutant number. Not every lower number is used.
const Last = mutant.Last

// All returns the mutants in order.
func All() []Mutant { return mutant.All() }

// Activate activates m in every cluster of the process, until restore is called. No cluster may be
// running during either call.
func Activate(m Mutant) (restore func()) { return mutant.Activate(m) }

// Poison makes the engine wipe released memory and never reuse it, until restore is called. That
// exposes a use after release.
func Poison() (restore func()) {
	base.Poison = true
	return func() { base.Poison = false }
}

// WithoutFastPath calls fn, and disables the engine's fast path in the clusters that are created
// meanwhile. They buffer the effects (sends, log appends, timers) of each step instead of applying
// them at once, as they do when a crash point or a breakpoint is set, and must produce the same
// results. No other test may create a cluster while fn runs.
func WithoutFastPath(fn func()) {
	node.DefaultTuning.DisableFastPath = true
	defer func() { node.DefaultTuning.DisableFastPath = false }()
	fn()
}

// mutantTests matches the names of the tests that the step "mutants" of .ci/run runs.
var mutantTests = regexp.MustCompile("Mutant|Mistake")

// NeedMutants skips the test unless the build can activate mutants.
func NeedMutants(t *testing.T) {
	t.Helper()
	if !mutantTests.MatchString(t.Name()) {
		t.Fatal("a test that activates mutants must have Mutant in its name")
	}
	if !mutant.Enabled {
		t.Skip("needs -tags mutants")
	}
}
