package tooling

// Tuning holds the options of a cluster that users cannot set. The zero value is the default.
type Tuning struct {
	// Server is nil unless the cluster belongs to `conclave serve`.
	Server Server
	// DisableFastPath makes every step buffer its effects, as it does when a crash point is set.
	DisableFastPath bool
	// MinCheckpointSize, if not 0, replaces the WAL size of 4 MiB up to which a node takes no
	// automatic checkpoint.
	MinCheckpointSize int64
	// StallEvents, if not 0, replaces the million events that a wait lets pass without progress.
	StallEvents uint64
}

// Server shares a cluster among clients, of which only one can run events at a time.
type Server interface {
	// IsClientInterrupted reports whether the client that runs the events has been cancelled or
	// terminated, or the server is shutting down. It is called with the cluster's mutex held.
	IsClientInterrupted() bool
}

// WholeTrace is the limit of a trace that is to keep the events of a whole script. Such a trace
// drops repeated rounds long before it is full, so its size does not depend on the length of a
// wait. The number is odd to keep it apart from the limits that users choose.
const WholeTrace = 1<<20 + 1
