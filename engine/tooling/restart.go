package tooling

// Restart is what a node has found in its log after its latest crash or, if it is down, what it
// will find.
type Restart struct {
	Node string
	// IsForecast is true if the node is still down.
	IsForecast bool

	// IsCorrupt is true if the node cannot start, because its disk is damaged. CorruptLSN is the
	// damaged record, or 0 if that is not known. The remaining fields are then zero.
	IsCorrupt  bool
	CorruptLSN uint64

	// CheckpointLSN is the last record that the checkpoint covers. It is 0 if the log is whole.
	CheckpointLSN uint64
	// HasInitialValues is true if the log is whole, and the node has data that is older than the log,
	// as in a cluster of sites.
	HasInitialValues bool
	// NumReplayed counts the records after the checkpoint.
	NumReplayed int
	// TornLSN is the invalid last record that recovery drops, or 0.
	TornLSN uint64
	// WasTornSynced is true if that record had been synced. It is then corrupt, and only looks torn.
	WasTornSynced bool
	// NumLost counts the unsynced records of which nothing has reached the disk.
	NumLost int

	// Redone has the lowest IDs of the transactions whose writes the replay installs, and NumRedone
	// counts them all. Raft's entries are not included, because their fate depends on the other
	// replicas.
	Redone    []uint64
	NumRedone int
	// InDoubt has the transactions that are prepared in an unreplicated range without an outcome, by
	// ID.
	InDoubt []RestoredTxn
	// ImpliedAborts has the transactions that the log leaves prepared, but that recovery aborts,
	// because a later record conflicts with their locks.
	ImpliedAborts []uint64
	// Undecided has the transactions for which the node, as coordinator of basic two-phase commit,
	// has a PREPARING record without a decision. Aborting has those with ABORT, but without END.
	Undecided, Aborting []uint64
	// Decided has the transactions for which the node, as coordinator, has a COMMIT record without
	// END.
	Decided []uint64

	// NumReplicas counts the node's Raft replicas, which restart as followers.
	NumReplicas int
	// InRaftLog has the transactions that have an entry in the log of one of those replicas, by ID.
	InRaftLog []uint64

	// Unfinished has the transactions that the node coordinated, or that held or awaited its locks,
	// when it crashed, by ID. The lists below are subsets of it.
	Unfinished []uint64
	// Open has those that the node coordinated, and that had not begun to commit. The crash has
	// aborted them.
	Open []uint64
	// InRaftSnapshot has those that the snapshot of a replica knows, and that are not in InRaftLog.
	InRaftSnapshot []uint64
	// Unlogged has those of which neither the checkpoint nor the log has a record.
	Unlogged []uint64
}

// RestoredTxn is a transaction that restarts in doubt.
type RestoredTxn struct {
	Txn uint64
	// LockedKeys has the first of the keys and spans that it locks again, and NumLocks counts them
	// all.
	LockedKeys []string
	NumLocks   int
	// IsFromCheckpoint is true if the checkpoint has replaced its PREPARED record.
	IsFromCheckpoint bool
}
