// Package resultlog keeps the latest statements of a run with their results, for the dashboard's
// list of all results.
//
// A Log is an immutable linked list, newest entry first. A copy is therefore a snapshot, which is
// how going back restores the log, and how the screen reads it while a job adds to it.
package resultlog

import (
	"slices"

	"conclave/tui/internal/scene"
)

// MaxRows is how many of the latest rows a Log lists.
const MaxRows = 5000

// maxEntries is the length at which a Log copies its latest MaxRows rows, and drops the others. The
// excess makes the cost per row constant.
const maxEntries = MaxRows + MaxRows/4

// Row is a statement with its result, formatted as on the main screen.
type Row struct {
	scene.Result
	TxnID     uint64 // 0 if the statement is part of no transaction
	IsFailure bool   // the statement has returned an error
	IsCut     bool   // the row lacks a part of the statement, the answer or the detail

	// Rows sets these.
	Number int // counted from 1, including the dropped rows
	// IsOfOldCluster means that a later statement has replaced the cluster, so TxnID now names
	// another transaction, or none.
	IsOfOldCluster bool
}

// A Source supplies a row when it is listed. A server thus formats only what the user looks at.
type Source interface{ Row() Row }

// Row implements Source.
func (r *Row) Row() Row { return *r }

// Log is a list of rows. The zero value is empty. Two logs are equal if one is a copy of the other.
type Log struct{ last *entry }

// entry is a row, or the start of a new cluster.
type entry struct {
	previous *entry
	source   Source // nil at the start of a cluster
	// numRows counts the rows up to this entry, including the dropped ones, and numKept the entries
	// that can be reached from it.
	numRows, numKept int
	// journalLen is the length of the sessions' journal when the entry was added.
	journalLen int
}

// Add returns the log with a further row.
func (l Log) Add(source Source, journalLen int) Log {
	return l.add(&entry{source: source, numRows: l.NumRows() + 1, journalLen: journalLen})
}

// StartCluster returns a log whose rows so far belong to a cluster that has been replaced.
func (l Log) StartCluster(journalLen int) Log {
	return l.add(&entry{numRows: l.NumRows(), journalLen: journalLen})
}

func (l Log) add(e *entry) Log {
	if l.last != nil && l.last.numKept >= maxEntries {
		l = l.compact()
	}
	e.linkTo(l.last)
	return Log{e}
}

func (e *entry) linkTo(previous *entry) {
	e.previous = previous
	e.numKept = 1
	if previous != nil {
		e.numKept += previous.numKept
	}
}

// compact returns a copy of the latest MaxRows entries.
func (l Log) compact() Log {
	kept := make([]entry, 0, MaxRows)
	for e := l.last; e != nil && len(kept) < MaxRows; e = e.previous {
		kept = append(kept, *e)
	}
	return Log{}.extendBackward(kept)
}

// extendBackward returns the log followed by entries, which are ordered newest first.
func (l Log) extendBackward(entries []entry) Log {
	for i := range slices.Backward(entries) {
		entries[i].linkTo(l.last)
		l.last = &entries[i]
	}
	return l
}

// Truncate returns the log without the rows that were added after the journal had journalLen entries.
func (l Log) Truncate(journalLen int) Log {
	for l.last != nil && l.last.journalLen > journalLen {
		if l.last.previous == nil && l.last.numRows > 1 {
			// Rows have been dropped before this one, and their count must stay.
			return Log{&entry{numRows: l.last.numRows - 1, numKept: 1}}
		}
		l.last = l.last.previous
	}
	return l
}

// Rebase returns the log for a journal that has shrunk to journalLen without undoing a statement, as
// it does when the dashboard removes its own STEP statements.
func (l Log) Rebase(journalLen int) Log {
	var moved []entry
	for ; l.last != nil && l.last.journalLen > journalLen; l.last = l.last.previous {
		e := *l.last
		e.journalLen = journalLen
		moved = append(moved, e)
	}
	return l.extendBackward(moved)
}

// NumRows returns the number of rows, including the dropped ones.
func (l Log) NumRows() int {
	if l.last == nil {
		return 0
	}
	return l.last.numRows
}

// Rows returns the latest MaxRows rows, oldest first, and the number of earlier rows.
func (l Log) Rows() (rows []Row, numDropped int) {
	isOfOldCluster := false
	for e := l.last; e != nil && len(rows) < MaxRows; e = e.previous {
		if e.source == nil {
			isOfOldCluster = true
			continue
		}
		row := e.source.Row()
		row.Number = e.numRows
		row.IsOfOldCluster = isOfOldCluster
		rows = append(rows, row)
	}
	slices.Reverse(rows)
	return rows, l.NumRows() - len(rows)
}
