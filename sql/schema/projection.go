package schema

import (
	"math/bits"
	"strings"

	"conclave/sql/types"
)

// The decoding of only some columns of a row that is known to be valid, and is stored in one pair.

// minSeekDistance is the number of skipped columns from which it is faster to search for the next
// label than to step over them.
const minSeekDistance = 4

// NumLeading returns the least n for DecodeLeading that covers the columns that are used.
func NumLeading(t *Table, isUsed func(column int) bool) int {
	for c := len(t.Columns) - 1; c >= 0; c-- {
		col := &t.Columns[c]
		if (col.inKey && !IsInvertible(col.Type)) || (!col.inKey && isUsed(c)) {
			return c + 1
		}
	}
	return 0
}

// DecodeKey decodes the columns that a row has only in its key, and reports whether they are valid.
func DecodeKey(t *Table, key string, row types.Row) bool {
	_, ok := t.decodeKey(key, row)
	return ok
}

// DecodeLeading decodes those of the first n columns that a row has in its value, except those in
// the bit set skipped, which has no column of the key. The other such columns are undefined.
func DecodeLeading(t *Table, value string, row types.Row, n int, skipped uint64) bool {
	// value has the columns from next on.
	next, ok := 0, true
	for c := 0; ok && c < n; c++ {
		c += bits.TrailingZeros64(^(skipped >> c))
		col := &t.Columns[c]
		if col.inKey && IsInvertible(col.Type) {
			continue
		}
		if c-next >= minSeekDistance {
			at := strings.Index(value, col.label)
			if at < 0 {
				row[c] = types.Value{}
				continue
			}
			if endsWithColumn(value[:at]) {
				value, next = value[at:], c
			}
		}
		value, ok = t.decodeValue(value, row[:c+1], next, skipped)
		next = c + 1
	}
	return ok
}

// endsWithColumn reports whether a prefix of an encoded row is certain to consist of whole columns,
// so that it ends neither in a label nor in quotes.
func endsWithColumn(prefix string) bool {
	if prefix == "" {
		return true
	}
	hasEscapes := strings.Contains(prefix, `\`)
	return strings.HasSuffix(prefix, " ") && !hasEscapes && strings.Count(prefix, `"`)%2 == 0
}
