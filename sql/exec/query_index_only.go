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
	if !schema.DecodeEntry(rd.table, rd.index, rd.entries[0], row) {
		r.fail(invalidRow(rd.table, rd.entries[0]))
	}
	rd.entries = rd.entries[1:]
	return !r.halted
}

// inRowOrder returns the entries of the rows from a key on, in the order of the rows' keys.
// It reuses the memory of entries.
func (rd *reader) inRowOrder(entries []string, from string) []string {
	from = strings.TrimPrefix(from, rd.table.Key.Prefix())
	if !isInRowOrder(rd.index, entries) {
		return sortByRowKey(rd.index, entries, from)
	}
	first, _ := slices.BinarySearchFunc(entries, from, func(entry, from string) int {
		return strings.Compare(schema.KeyOfEntry(rd.index, entry), from)
	})
	return entries[first:]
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

// sortByRowKey is inRowOrder for entries that need a sort. from is a row's key without its prefix.
func sortByRowKey(index *schema.Index, entries []string, from string) []string {
	type located struct{ rowKey, entry string }
	list := make([]located, 0, len(entries))
	for _, entry := range entries {
		if rowKey := schema.KeyOfEntry(index, entry); rowKey >= from {
			list = append(list, located{rowKey, entry})
		}
	}
	slices.SortFunc(list, func(a, b located) int { return strings.Compare(a.rowKey, b.rowKey) })
	for i, l := range list {
		entries[i] = l.entry
	}
	return slices.Compact(entries[:len(list)])
}
