package exec

import (
	"slices"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/types"
)

// An index-only scan takes its rows from the entries of a secondary index, and saves a GET for each. It
// reads the same values: a statement that changes an indexed column also replaces the entry.

// minIndexOnlyEntries is the number of entries from which a scan is index-only. A smaller one gets its rows,
// so that the trace and the history of a small table show which rows were read.
const minIndexOnlyEntries = 32

// manyRows is the number of rows that a statement has examined, from which its further scans are index-only
// however small they are, as the lookups of a join may be.
const manyRows = 128

// isIndexOnly reports whether the reader takes its rows from the entries that it has found.
func (rd *reader) isIndexOnly(numEntries int) bool {
	return (numEntries >= minIndexOnlyEntries || rd.followsManyRows) && rd.isCovered()
}

// isCovered reports whether the reader's index has all the columns that are needed.
func (rd *reader) isCovered() bool {
	return rd.mayReadIndexOnly && schema.Covers(rd.table, rd.index, rd.skipped)
}

// decodeEntry is next for a reader that has entries.
func (rd *reader) decodeEntry(r *Executor, row types.Row) bool {
	if !r.tick() {
		return false
	}
	rd.countWork(1)
	rd.lastKey = rd.entries[0]
	if r.Observer != nil {
		r.noteIndexEntry(rd.table, rd.index, rd.entries[0])
	}
	if !rd.skipsEntries && !schema.DecodeEntry(rd.table, rd.index, rd.entries[0], row, rd.skipsKey) {
		r.fail(invalidRow(rd.table, rd.entries[0]))
	}
	rd.entries = rd.entries[1:]
	return !r.halted
}

// inRowOrder returns some entries of an index in the order of their rows' keys. It reuses their memory.
func inRowOrder(index *schema.Index, entries []string) []string {
	if isInRowOrder(index, entries) {
		return entries
	}
	type located struct{ rowKey, entry string }
	list := make([]located, len(entries))
	for i, entry := range entries {
		list[i] = located{schema.KeyOfEntry(index, entry), entry}
	}
	slices.SortFunc(list, func(a, b located) int { return strings.Compare(a.rowKey, b.rowKey) })
	for i, l := range list {
		entries[i] = l.entry
	}
	return slices.Compact(entries)
}

// isInRowOrder reports whether the keys of the entries' rows ascend, as they do if the indexed column
// is a creation time.
func isInRowOrder(index *schema.Index, entries []string) bool {
	previous := ""
	for _, entry := range entries {
		rowKey := schema.KeyOfEntry(index, entry)
		if rowKey <= previous {
			return false
		}
		previous = rowKey
	}
	return true
}
