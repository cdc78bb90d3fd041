package tooling

// Restart is what a node has found in its log after its latest crash or, if it is down, what it
// will find.
type Restart struct {
	Node string
	// IsForecast is true if the node is still down.
	IsForecast bool

	// CheckpointLSN is the last record that the checkpoint covers. It is 0 if the log is whole.
	CheckpointLSN uint64
	// NumReplayed counts the records after the checkpoint.
	NumReplayed int
	// TornLSN is the invalid last record that recovery drops, or 0.
	TornLSN uint64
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
	// Decided has the transactions for which the node, as coordinator, has a COMMIT record without
	// END.
	Decided []uint64
	// Unlogged has the transactions that the node coordinated, or that held or awaited its locks, when
	// it crashed, and of which it finds no record.
	Unlogged []uint64
	// NumReplicas counts the node's Raft replicas, which restart as followers.
	NumReplicas int
}

// RestoredTxn is a transaction that restarts in doubt.
type RestoredTxn struct {
	Txn uint64
	// LockedKeys has the first of the keys and spans that it locks again, and NumLocks counts them
	// all.
	LockedKeys []string
	NumLocks   int
}
