package database

import (
	"conclave/explain/verdict"
	"conclave/internal/server/fault"
)

// clientTxn is what the report needs to know of a transaction of a client.
type clientTxn struct {
	id uint64 // 0 for the transaction of a statement of the language
	// number counts the clients' transactions from 1, in the order in which they began.
	number uint64
	// hasData is true once the transaction has read or written a key. SELECT 1 does neither.
	hasData bool
}

// overlapTracker finds out whether the clients have given the check anything to judge: whether two of
// their committed transactions have overlapped. It is kept across RESET. DB's mutex guards it.
type overlapTracker struct {
	numBegun uint64
	// numSetup is the number of transactions that --setup began.
	numSetup uint64
	// all covers the committed transactions, and withData only those that have read or written.
	all, withData commitSequence
}

// commitSequence follows commits in the order in which they end.
type commitSequence struct {
	// begunAtLatest is the number of transactions that had begun at the latest commit. It is 0 before
	// the first commit.
	begunAtLatest uint64
	hasOverlap    bool
}

// add adds the commit of t. If t had begun at the previous commit, the two transactions overlap.
func (s *commitSequence) add(t clientTxn, numBegun uint64) {
	s.hasOverlap = s.hasOverlap || t.number <= s.begunAtLatest
	s.begunAtLatest = numBegun
}

func (o *overlapTracker) begin(id uint64) clientTxn {
	o.numBegun++
	return clientTxn{id: id, number: o.numBegun}
}

// end records the outcome of t. A transaction whose outcome is unknown counts as committed.
func (o *overlapTracker) end(t clientTxn, outcome fault.Outcome) {
	mayHaveCommitted := outcome == fault.Committed || outcome == fault.Unknown
	if !mayHaveCommitted || t.number <= o.numSetup {
		return
	}
	o.all.add(t, o.numBegun)
	if t.hasData {
		o.withData.add(t, o.numBegun)
	}
}

// endSetup forgets the transactions so far.
func (o *overlapTracker) endSetup() {
	*o = overlapTracker{numBegun: o.numBegun, numSetup: o.numBegun}
}

// limits returns a limit if the clients have not tested isolation. hasPassed says that the check has
// found no anomaly.
func (o *overlapTracker) limits(hasPassed bool) []verdict.Limit {
	switch {
	case o.numBegun == o.numSetup:
		return []verdict.Limit{verdict.NoClientTxn{}}
	case hasPassed && !o.withData.hasOverlap:
		hasCommit := o.all.begunAtLatest > 0
		return []verdict.Limit{verdict.NoOverlap{HasCommit: hasCommit, HasEmptyOverlap: o.all.hasOverlap}}
	}
	return nil
}

// recordEnd records the outcome of a client's transaction for the report.
func (db *DB) recordEnd(t clientTxn, outcome fault.Outcome) {
	db.overlap.end(t, outcome)
	if db.parts != nil {
		db.parts.spanning.end(t, outcome)
	}
}
