package enginetest

import "conclave/engine/internal/node"

// WithoutFastPath calls fn with the engine's fast path disabled. All clusters then buffer the
// effects (sends, log appends, timers) of each step instead of applying them at once, as they do
// when a crash point or a breakpoint is set, and must produce the same results. The switch is
// global, so no other test may use a cluster while fn runs.
func WithoutFastPath(fn func()) {
	node.DisableFastPath = true
	defer func() { node.DisableFastPath = false }()
	fn()
}
