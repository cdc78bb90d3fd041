package scene

// WaitGraph is the wait-for graph: the waits in the lock table, and those for which the step has
// aborted a transaction.
type WaitGraph struct {
	// Txns lists the transactions, most important first. The first CycleLen of them form a cycle,
	// in which each waits for the next.
	Txns     []WaitNode
	CycleLen int
	Omitted  int // the number of transactions that Txns lacks

	// IsPrecedence marks the precedence graph of SCHEDULE, which is drawn with the same code. Its
	// Waits are the conflicts, each from the earlier transaction to the later. Its Txns are drawn
	// in their order, even those without an edge, and edges to the same transaction are not merged
	// into one line, as similar waits are.
	IsPrecedence bool

	Waits []WaitEdge
	Rules []string // say who was aborted and by which rule, oldest first
}

// WaitNode is a transaction in the wait-for graph.
type WaitNode struct {
	ID      uint64
	Name    string // its session's name, or else the transaction's ID, such as "T4"
	Attempt string // "retry" or "retry 2"; "" for a first attempt
	Label   string // its ID, if Name is something else
	// Fate is set if the transaction has just been aborted: "victim" of a deadlock, "dies"
	// (wait-die) or "wounded" (wound-wait).
	Fate string
}

// WaitEdge is an edge from a transaction to one that blocks its request.
type WaitEdge struct {
	From, To WaitNode
	Mode     string // Shared, Exclusive or SnapshotRead; "" if the trace no longer has the request
	Key      string
	Node     string // the cluster's node that has the lock
	IsOver   bool   // an abort has ended it, so the lock table does not have it
}

// The modes of a request, in the notation of textbooks.
const (
	Shared       = "S"
	Exclusive    = "X"
	SnapshotRead = "read" // takes no lock, and waits only for a prepared write
)
