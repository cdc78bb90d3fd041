package schema

import (
	"slices"

	"conclave/sql/types"
)

// The decoding of index entries, for a query that needs no other columns (an index-only scan).

// Covers reports whether the entries of a secondary index hold all columns of t, except for those in the
// bit set skipped.
func Covers(t *Table, i *Index, skipped uint64) bool {
	if t.ByColumn || i.Elements != nil {
		return false
	}
	for c := range t.Columns {
		col := &t.Columns[c]
		isInEntry := col.inKey || slices.Contains(i.Columns, c)
		if skipped>>c&1 == 0 && !(isInEntry && isInvertible(col.Type)) {
			return false
		}
	}
	return true
}

// KeyOfEntry returns the part of an entry that is the row's key without its prefix.
func KeyOfEntry(i *Index, entry string) string {
	key := entry[len(i.prefix):]
	for range i.Columns {
		_, key, _ = cutPart(key)
	}
	return key
}

// DecodeEntry fills row from an entry of an index for which Covers holds, and reports whether the entry is
// valid. The other columns become NULL.
func DecodeEntry(t *Table, i *Index, entry string, row types.Row) bool {
	clear(row)
	rest := entry[len(i.prefix):]
	for _, c := range i.Columns {
		part, after, ok := cutPart(rest)
		if !ok || part != nullPart && !t.decodePart(c, FirstPart(part), row) {
			return false
		}
		rest = after
	}
	_, ok := t.decodeKeyParts(rest, row)
	return ok
}
