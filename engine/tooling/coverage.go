package tooling

// Coverage says what a check of a history cannot see. It is zero if the check is complete.
type Coverage struct {
	// HasUncheckedTxns means that transactions of this run are missing, and were never checked.
	HasUncheckedTxns bool
	// HasEarlierRuns means that the run has started from the data of a folder.
	HasEarlierRuns bool
	// FirstTxn is the first transaction that a check covers. It is 0 if there is none, or if that
	// has been dropped.
	FirstTxn uint64
	// NumDropped counts the transactions that were checked, and then dropped.
	NumDropped int
	// SpanningTxn is a transaction that was open when others were dropped, and whose commit may
	// have closed a cycle through one of those. It is 0 if there is none.
	SpanningTxn uint64
	// OversizeTxn is a transaction that was too large for its operations to be kept, and that has
	// overlapped a writer. It is 0 if there is none.
	OversizeTxn   uint64
	UnknownWrites []UnknownWrite // in order of transaction and key
	// UnexaminedNodes are down, and should have committed writes that no running node shows.
	UnexaminedNodes []string
}

// UnknownWrite is a write of a transaction whose outcome is unknown, to a range that is down.
type UnknownWrite struct {
	Txn       uint64
	Key, Node string
}

// InvariantState is an invariant with the sum of all commits so far.
type InvariantState struct {
	Name   string
	Holds  bool
	Want   int64
	Sum    string // in decimal
	BadKey string // a key whose value is not an integer, or ""
}
