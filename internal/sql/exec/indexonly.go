package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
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
	if !schema.DecodeEntry(rd.table, rd.index, rd.entries[0], row) {
		r.fail(invalidRow(rd.table, rd.entries[0]))
	}
	rd.entries = rd.entries[1:]
	return !r.halted
}

// inRowOrder returns the entries of the rows from a key on, in the order of the rows' keys.
func (rd *reader) inRowOrder(entries []engine.Pair, from string) []string {
	type located struct{ rowKey, entry string }
	from = strings.TrimPrefix(from, rd.table.Key.Prefix())
	list := make([]located, 0, len(entries))
	for _, p := range entries {
		if rowKey := schema.KeyOfEntry(rd.index, p.Key); rowKey >= from {
			list = append(list, located{rowKey, p.Key})
		}
	}
	slices.SortFunc(list, func(a, b located) int { return strings.Compare(a.rowKey, b.rowKey) })
	sorted := make([]string, len(list))
	for i, l := range list {
		sorted[i] = l.entry
	}
	return slices.Compact(sorted)
}
