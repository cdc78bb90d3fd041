package tooling

// Coverage says what a check of a history cannot see. It is zero if the check is complete.
type Coverage struct {
	// IsPartial means that transactions ran before the history, in this run or in an earlier one.
	IsPartial bool
	// FirstTxn is the first transaction of a partial history, or 0 if that is empty.
	FirstTxn uint64
	// NumOversize counts the transactions whose operations were too large to keep.
	NumOversize   int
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
