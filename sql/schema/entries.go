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
		isIndexed := slices.Contains(i.Columns, c)
		isInEntry := col.inKey || isIndexed
		canDecode := (isInEntry && IsInvertible(col.Type)) || (isIndexed && isTimestamp(col.Type))
		if skipped>>c&1 == 0 && !canDecode {
			return false
		}
	}
	return true
}

func isTimestamp(k types.Kind) bool { return k == types.Timestamp || k == types.TimestampTZ }

// decodeIndexed is decodePart for a column of a secondary index. It also decodes timestamps, which a row has
// in its value even if they are in its key.
func (t *Table) decodeIndexed(c int, text string, row types.Row) (ok bool) {
	col := &t.Columns[c]
	if !isTimestamp(col.Type) {
		return t.decodePart(c, text, row)
	}
	// A key has the time in UTC, without a zone.
	if row[c], ok = types.ParseISO(text, types.Timestamp); ok {
		row[c].Type = col.Type
		return true
	}
	row[c], ok = parseValue(text, col.Decl)
	return ok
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
// valid. The other columns are undefined, and so are those of the primary key with skipsKey.
func DecodeEntry(t *Table, i *Index, entry string, row types.Row, skipsKey bool) bool {
	rest := entry[len(i.prefix):]
	for _, c := range i.Columns {
		part, after, ok := cutPart(rest)
		if part == nullPart {
			row[c] = types.Value{}
		} else if !t.decodeIndexed(c, FirstPart(part), row) {
			return false
		}
		if !ok {
			return false
		}
		rest = after
	}
	if skipsKey {
		return true
	}
	_, ok := t.decodeKeyParts(rest, row)
	return ok
}
