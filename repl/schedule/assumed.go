package schedule

import (
	"fmt"
	"slices"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// A verdict depends on an assumed commit if the transaction could end later, or abort, and so
// change the verdict. An assumed commit is as early as it can be.

// AssumedCommits returns, for each property whose verdict depends on commits that st does not
// have, text such as "assumed commit c1".
func AssumedCommits(st lang.Schedule) map[string]string {
	s := complete(st)
	if s.isPartial || s.added == nil {
		return nil
	}
	byProperty := map[string]string{}
	add := func(property string, txns []int) {
		txns = slices.Compact(slices.Sorted(slices.Values(txns)))
		txns = slices.DeleteFunc(txns, func(txn int) bool { return !s.isAdded(s.endOf(txn)) })
		if len(txns) > 0 {
			byProperty[property] = describeAssumed(txns)
		}
	}
	add("recoverable", s.decideRecoverable())
	if s.cascadeless().Holds == "yes" {
		add("cascadeless", s.writersReadBy(func(int) bool { return true }))
	}
	if s.strict().Holds == "yes" {
		add("strict", s.firstInConflicts(false))
	}
	if s.strict2PL().Holds == "yes" {
		add("strict-2pl", s.firstInConflicts(true))
	}
	return byProperty
}

func describeAssumed(txns []int) string {
	const maxListed = 2
	if len(txns) > maxListed {
		return phrase.Count(len(txns), "assumed commit")
	}
	text := phrase.Form(len(txns), "assumed commit")
	for _, txn := range txns {
		text += fmt.Sprintf(" c%d", txn)
	}
	return text
}

// decideRecoverable returns the transactions whose commits decide the verdict: for a yes the
// writers, and for a no the readers that commit too early. It returns nil if no other ends would
// turn the no into a yes.
func (s *Schedule) decideRecoverable() (txns []int) {
	if s.recoverable().Holds == "yes" {
		return s.writersReadBy(s.commits)
	}
	if !s.mayBecomeRecoverable() {
		return nil
	}
	for read, w := range s.dirtyReads() {
		followsWriter := s.commits(w.Txn) && s.end[w.Txn] < s.end[read.Txn]
		if s.commits(read.Txn) && !followsWriter {
			txns = append(txns, read.Txn)
		}
	}
	return txns
}

// mayBecomeRecoverable reports whether each written commit can follow the commits of all
// transactions that it reads from, directly or indirectly.
func (s *Schedule) mayBecomeRecoverable() bool {
	writers := map[int][]int{}
	for read, w := range s.readsFrom(func(int, int) bool { return true }) {
		writers[read.Txn] = append(writers[read.Txn], w.Txn)
	}
	never := len(s.steps)
	known := map[int]int{}
	var earliestCommit func(txn int) int
	earliestCommit = func(txn int) int {
		if at, isKnown := known[txn]; isKnown {
			return at
		}
		// A transaction that aborts, or is in a cycle of reads, can never commit.
		known[txn] = never
		if s.commits(txn) {
			at := s.end[txn]
			for _, writer := range writers[txn] {
				at = max(at, earliestCommit(writer))
			}
			known[txn] = at
		}
		return known[txn]
	}
	return !slices.ContainsFunc(s.committed, func(txn int) bool {
		return !s.isAdded(s.endOf(txn)) && earliestCommit(txn) > s.end[txn]
	})
}

// writersReadBy returns the transactions from which the included transactions read.
func (s *Schedule) writersReadBy(include func(reader int) bool) (txns []int) {
	for read, w := range s.readsFrom(func(int, int) bool { return true }) {
		if include(read.Txn) {
			txns = append(txns, w.Txn)
		}
	}
	return txns
}

// firstInConflicts returns the transactions with a write that conflicts with a later step. If reads
// is set, a read counts too.
func (s *Schedule) firstInConflicts(reads bool) (txns []int) {
	for i, step := range s.steps {
		conflicts := func(later lang.Action) bool { return conflict(step, later) }
		if (step.Kind == 'w' || reads) && slices.ContainsFunc(s.steps[i:], conflicts) {
			txns = append(txns, step.Txn)
		}
	}
	return txns
}
