package verdict

import (
	"fmt"

	"conclave/util/text/phrase"
)

// This file has the limits of a check of a history.

// PartialHistory means that transactions of the run precede those of the checked history.
type PartialHistory struct {
	gap
	// First is the ID of the first transaction in the history. It is 0 if the history is empty.
	First uint64
}

// Message implements Limit.
func (l PartialHistory) Message() string {
	subject := "earlier transactions"
	if l.First != 0 {
		subject = "transactions before " + phrase.Txn(l.First)
	}
	return subject + " were not checked: no earlier history was kept"
}

// EarlierRuns means that the run has started from the data of a folder. The transactions that wrote it are
// no part of this run.
type EarlierRuns struct {
	notChecked
	First uint64 // as in PartialHistory
}

// Message implements Limit.
func (l EarlierRuns) Message() string { return PartialHistory{First: l.First}.Message() }

// OversizeTxn means that the history lacks the operations of a transaction that has overlapped a writer.
type OversizeTxn struct {
	gap
	Txn uint64
}

// Message implements Limit.
func (l OversizeTxn) Message() string {
	return "the reads of " + phrase.Txn(l.Txn) + ", which overlapped a writer, were too many to keep, and were not checked"
}

// UnknownWrites means that transactions whose outcome is unknown have written to nodes that are down.
type UnknownWrites struct {
	notChecked
	Count int
	Nodes []string
	// Txn and Key identify the first of the writes.
	Txn uint64
	Key string
}

// Message implements Limit.
func (l UnknownWrites) Message() string {
	first := phrase.Txn(l.Txn) + "'s write to " + phrase.Clip(l.Key)
	if l.Count == 1 {
		return fmt.Sprintf("%s on %s, whose outcome is unknown, was not checked", first, l.Nodes[0])
	}
	return fmt.Sprintf("%s on %s, whose outcome is unknown, were not checked, such as %s",
		phrase.Count(l.Count, "write"), phrase.And(l.Nodes), first)
}

// DownNodes means that committed writes are only on nodes that are down, which may have lost them.
type DownNodes struct {
	notChecked
	Nodes []string
}

// Message implements Limit.
func (l DownNodes) Message() string {
	return phrase.Who(l.Nodes, "is down, and was", "are down, and were") + " not checked for lost writes"
}

// UnloggedAbort means that operators have committed an aborted transaction on every participant. The
// history then shows a whole commit.
type UnloggedAbort struct {
	gap
	Txn uint64
}

// Message implements Limit.
func (l UnloggedAbort) Message() string {
	return "not checked: " + phrase.Txn(l.Txn) + " aborted, but RESOLVE committed all its writes, " +
		"and no log records the abort"
}

// UnknownVersionOrder means that a history does not give the order of its versions, and that the verdict
// depends on that order.
type UnknownVersionOrder struct {
	gap
	Anomaly string // of one possible order
}

// Message implements Limit.
func (l UnknownVersionOrder) Message() string {
	return "the order of versions is unknown, and one possible order has " + l.Anomaly +
		`; specify it with "commit" or install lines`
}

// NoOperations means that no transaction of a history file has read or written.
type NoOperations struct{ gap }

// Message implements Limit.
func (NoOperations) Message() string {
	return "no transaction has an operation, so nothing was checked"
}

// NothingCommitted means that no transaction of a Jepsen history is known to have committed.
type NothingCommitted struct{ gap }

// Message implements Limit.
func (NothingCommitted) Message() string {
	return "the history has no committed read or write, so nothing was checked"
}
