package scene

import "conclave/repl/diagram"

// NodeFacts is what a node's card needs beyond its Node and its Card.
type NodeFacts struct {
	// Phases has the node's state in the subject for each of its roles, the participant's first. A
	// node that is down has only the role OnDisk, whose state is what its log says.
	Phases        []RolePhase
	IsCoordinator bool // of the subject, even if the node is down
	HasDiskFault  bool
	HasFailed     bool // as a participant of the subject, it has voted no or has crashed

	// HasDecidedAsBackup means that the node has logged the subject's outcome as the backup
	// coordinator of three-phase commit.
	HasDecidedAsBackup bool

	// Restart is the line that restarts a node that is down. It is "" if none does.
	Restart string

	// PrimaryKey is the key that the subject's secondary lock on the node names in Percolator, or "".
	PrimaryKey string

	// OpenTxns lists the transactions that the node coordinates, and that have not begun to commit.
	OpenTxns []uint64

	// IsReplicated means that the keys in the node's title are only those that it leads.
	IsReplicated bool
	// IsFormerLeader means that the node no longer leads the keys in its title.
	IsFormerLeader bool
	// CompactSpan describes the keys of a node with several ranges as "keys j–r, +1". It is "" for any other node.
	CompactSpan string
	// RangeStart is the shortest description of the node's keys, "from bob", or "" if they have no
	// lower bound.
	RangeStart string
	// SchemaKeys has the node's keys that hold the definition of an SQL table.
	SchemaKeys []string
	// SagaKeys has the node's keys that hold the state of a saga.
	SagaKeys []string

	// Keys has the node's keys that the subject has read, written or locked, and those of an anomaly
	// that it is part of.
	Keys []string
	// Writes has the subject's writes to those keys, even while its coordinator still buffers them.
	Writes []Write
	// ReadIntents has the keys that a serializable subject has only read, and locks when it
	// prepares.
	ReadIntents []string
	// Reads has, by key, the versions that the subject has read in any step.
	Reads map[string][]Read

	Records map[uint64]RecordFacts // by LSN
}

// RecordFacts is what a card needs beyond a Record.
type RecordFacts struct {
	CommitTS     uint64 // or 0
	Participants string // as the record's Detail lists them, or ""
	RaftGroup    string // the range in whose Raft log it is an entry, or ""
	IsOnFollower bool   // it is a Raft entry of a range that the node does not lead

	// ShortDetail is the Detail of a replicated decision in fewer cells. It is "" for any other record.
	ShortDetail string
}

// OverwrittenEntry is the Record.Type of a Raft entry that a later leader has replaced. The WAL is
// append-only, so the entry is still on the disk.
const OverwrittenEntry = "overwritten"

// RolePhase is the state of a node in one of its roles in a transaction.
type RolePhase struct {
	Role, State string // Role is Coordinator, Participant, Replica (a Raft follower) or OnDisk
	Tone        diagram.Tone
	HasVoted    bool // the participant has sent its vote
	IsPrimary   bool // the participant has, or had, Percolator's primary lock
	IsPresumed  bool // the coordinator has restarted without a decision, and logs no ABORT
	IsLearned   bool // the coordinator has crashed undecided, and others have decided to abort
	HasOutcome  bool // the transaction has committed or aborted, so no vote is awaited
	Changed     bool // by the last action
}

// Write is a key and its new value, formatted for display.
type Write struct {
	Key, Value string
	InRecord   string // as a log record lists it
	IsDelete   bool
	IsLeader   bool // the node leads the key's range, and so has its lock
}

// Values of RolePhase.State and Phase.State. A coordinator has further ones, such as "votes 1/2".
const (
	StateActive       = "ACTIVE"
	StateWaiting      = "WAITING"
	StatePreparing    = "PREPARING"
	StatePrepared     = "PREPARED"
	StatePrecommitted = "PRECOMMITTED"
	StateCommitting   = "COMMITTING"
	StateCommitted    = "COMMITTED"
	StateAborting     = "ABORTING"
	StateAborted      = "ABORTED"
	// StatePartial means that, without a commit protocol, only some participants have committed.
	StatePartial         = "PARTIAL"
	StateHeuristicCommit = "HEURISTIC COMMIT"
	StateHeuristicAbort  = "HEURISTIC ABORT"
	// StateReadOnly means that the transaction has committed, and has only read or locked on the
	// node.
	StateReadOnly = "READ ONLY"
	// StateNoRecord means that no message has reached the node, or that the node has lost an open
	// transaction.
	StateNoRecord = "NO RECORD"
	// StateForgotten means that a missing rule has let the coordinator forget a commit that a
	// participant still needed.
	StateForgotten = "FORGOTTEN"
	// StateUnknown means that the node does not know the outcome.
	StateUnknown = "UNKNOWN"
)
