package tooling

// Progress is how far a transaction has come on one node. If the node's ranges differ, the largest
// value counts, so that the node has an outcome only when none of them is undecided.
type Progress uint8

// ProgressByNode has the progress in each replica, by the names of its node and then of its range.
type ProgressByNode map[string]map[string]Progress

// The values of Progress.
const (
	NoProgress Progress = iota // the node has not prepared it, has forgotten it, or is down
	Aborted
	Committed
	HeuristicAbort
	HeuristicCommit
	Prepared
)
