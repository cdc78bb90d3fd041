package session

import (
	"conclave/engine/tooling"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/util/gctuning"
)

// Tooling has the operations on sessions that only conclave's own packages need. It is no part of
// the supported API: its methods may change in any release. Each is in the file of its subject.
type Tooling struct{ sessions *Sessions }

// Tooling returns the operations that are outside the supported API.
func (s *Sessions) Tooling() Tooling { return Tooling{s} }

// ToolingConfig has the options that only conclave's own commands and tests need. It is no part of
// the supported API: its fields may change in any release.
type ToolingConfig struct {
	// IsProvisional makes a new data folder count as empty until engine.Tooling.Establish.
	IsProvisional bool
	// Tuning applies to each cluster. Only tests set it.
	Tuning tooling.Tuning
	// KeepsWholeHistory means that neither SET history n nor a long LOAD drops a transaction from the
	// history. The caller must bound the memory.
	KeepsWholeHistory bool
	// PassesErrors lets scripts go on after an error such as CONFLICT. It is for commands that have no
	// flag --keep-going, so their advice does not name that flag.
	PassesErrors bool
	// LeavesViolations means that no statement returns a violation of background work. It is for a caller
	// that reports those itself.
	LeavesViolations bool
	// OwnsCluster means that the caller writes no key through Sessions.Cluster. A query then need not validate
	// the columns that it does not use.
	OwnsCluster bool

	// TuneGC, if not nil, applies a policy of the garbage collector during a large CHECK, LOAD or EXPLORE.
	TuneGC func(gctuning.Policy) (end func())

	// Exercises provides the exercises of EXERCISE. If it is nil, there are none.
	Exercises Exercises
	// RubricFile, if not "", is the file of the exercise whose set-up the sessions start with. Nodes and the
	// other defaults of CLUSTER apply to that set-up too.
	RubricFile string

	// HandleLimit receives the limits of a verdict of EXPLORE or COMPARE. If it is nil, the limits are
	// part of the verdict's text.
	HandleLimit func(verdict.Limit)
	// HandlePreview, if not nil, receives the first results of an EXPLORE that is still searching.
	HandlePreview func(text string)
	// HandleSearch, if not nil, receives the number of states of such an EXPLORE, a few times a second.
	HandleSearch func(st lang.Explore, numStates int)
	// HandleHint, if not nil, receives the PlacementHint from Tooling.ReportHint. It is for a command
	// that runs a script in sessions of its own.
	HandleHint func(hint string)
	// HandleWarning, if not nil, receives each line of a warning from Tooling.ReportWarnings. It is
	// for a command that runs a script without printing its results.
	HandleWarning func(line string)
}

// UseGCPolicy calls TuneGC, if there is one.
func (c *ToolingConfig) UseGCPolicy(p gctuning.Policy) (end func()) {
	if c.TuneGC == nil {
		return func() {}
	}
	return c.TuneGC(p)
}
