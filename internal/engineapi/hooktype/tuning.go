package hooktype

// Tuning holds the options of a cluster that users cannot set. The zero value is the default.
type Tuning struct {
	// IsShared is set by a server, where one client's wait holds up all the others.
	IsShared bool
	// DisableFastPath makes every step buffer its effects, as it does when a crash point is set.
	DisableFastPath bool
	// MinCheckpointSize, if not 0, replaces the WAL size of 4 MiB up to which a node takes no
	// automatic checkpoint.
	MinCheckpointSize int64
	// StallEvents, if not 0, replaces the million events that a wait lets pass without progress.
	StallEvents uint64
}

// WholeTrace is the limit of a trace that is to keep the events of a whole script. Such a trace drops
// repeated rounds long before it is full, so its size does not depend on the length of a wait. The
// number is odd to keep it apart from the limits that users choose.
const WholeTrace = 1<<20 + 1
