package view

import "slices"

// Pair is a key and its value.
type Pair struct {
	Key, Value string
}

// Participant is a range that participated in a commit, with its vote.
type Participant struct {
	Node    string
	Vote    string // VoteYes, VoteNo or VoteNone
	Replica string // display name: its node, or "r4@n1" if the node has several ranges
	Range   string // such as "r4"
	// ReadOnly means that the range only had locks or reads to validate, so its commit changes no
	// data. It is never set after a restart of the coordinator, whose log does not say.
	ReadOnly bool
}

// Commit is the result of a commit.
type Commit struct {
	CommitTS     uint64        // 0 if nothing was written
	Phases       int           // rounds of the commit protocol; 0 if nothing was written
	Participants []Participant // in key order; shared, so it must not be modified
}

// WrittenOn returns the nodes on which writes have committed without waiting for the other
// participants. A commit that has failed has such nodes only if it ran without a commit protocol.
func (c *Commit) WrittenOn() (nodes []string) {
	if c.Phases != 1 {
		return nil
	}
	for _, p := range c.Participants {
		if p.Vote == VoteYes && !p.ReadOnly && !slices.Contains(nodes, p.Node) {
			nodes = append(nodes, p.Node)
		}
	}
	return nodes
}

// Result is the result of an operation.
type Result struct {
	Value  string // Get, Incr, CPut
	Found  bool   // whether there is a Value
	Pairs  []Pair // Scan
	Commit Commit
	Err    error
}

// Wait describes what a statement is waiting for.
type Wait struct {
	Key    string
	Txn    uint64 // a transaction that blocks it now; 0 if its request is no longer queued
	Reason string // WaitLock, WaitInDoubt, WaitTTL, WaitStep, WaitBreakpoint, WaitSync or WaitRetry
	// DownNode is, for WaitRetry, the node that the last attempt found down, or "".
	DownNode string
}

// Completion is the result of an operation, with the time at which it ended.
type Completion struct {
	Result
	At  int64    // the virtual time at which it ended
	Now Counters // the cluster's counters when the result was taken
}
