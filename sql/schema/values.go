package schema

import (
	"encoding/json"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/sql/types"
)

// The encoding of a row's other columns as the value of its key, and the decoding of whole rows.

// parseValue is the inverse of types.Value.String.
func parseValue(text string, t types.Type) (types.Value, bool) {
	switch kind := t.Kind.Class(); kind {
	case types.Int:
		if n, length := leadingInt(text); length > 0 && length == len(text) {
			return types.OfInt(n), true
		}
		n, err := strconv.ParseInt(text, 10, 64)
		return types.OfInt(n), err == nil
	case types.Bool:
		return types.OfBool(text == "true"), text == "true" || text == "false"
	case types.Text, types.Char, types.JSON, types.JSONB:
		return types.Value{Type: kind, S: text}, kind < types.JSON || json.Valid([]byte(text))
	case types.Date, types.Timestamp, types.TimestampTZ:
		if v, ok := types.ParseISO(text, kind); ok {
			return v, true
		}
	case types.Numeric:
		if isPlainDecimal(text) {
			return types.Value{Type: kind, S: text}, true
		}
	}
	v, err := types.Parse(text, t.Base(), nil)
	return v, err == nil
}

// isPlainDecimal reports whether s is a short positive numeric in its canonical form.
func isPlainDecimal(s string) bool {
	whole, fraction, hasPoint := strings.Cut(s, ".")
	if len(s) >= 40 || whole == "" {
		return false
	}
	hasLeadingZero := len(whole) > 1 && whole[0] == '0'
	hasTrailingPoint := hasPoint && fraction == ""
	if hasLeadingZero || hasTrailingPoint {
		return false
	}
	return hasOnlyDigits(whole) && hasOnlyDigits(fraction)
}

func hasOnlyDigits(s string) bool {
	for i := range len(s) {
		if s[i]-'0' > 9 {
			return false
		}
	}
	return true
}

// appendQuoted appends s as it appears in an encoded row: in quotes, if it needs them.
func appendQuoted(b []byte, s string) []byte {
	switch {
	case s != "" && !hasSeparator(s):
		return append(b, s...)
	case unescapedLength(s) == len(s):
		return append(append(append(b, '"'), s...), '"')
	}
	return strconv.AppendQuote(b, s)
}

// hasSeparator reports whether s has a character that needs quotes in an encoded row.
func hasSeparator(s string) bool {
	for i := range len(s) {
		switch s[i] {
		case ' ', '"', '=', '\n':
			return true
		}
	}
	return false
}

// unescapedLength returns the number of leading bytes of s that are ASCII and need no escape in quotes.
// Such text bypasses package strconv, which works rune by rune.
func unescapedLength(s string) int {
	for i := range len(s) {
		if !needsNoEscape[s[i]] {
			return i
		}
	}
	return len(s)
}

var needsNoEscape = func() (all [256]bool) {
	for c := ' '; c <= '~'; c++ {
		all[c] = c != '"' && c != '\\'
	}
	return all
}()

// cutQuoted returns the text in the quotes at the start of s, and the rest. An unclosed quote stays in
// the rest.
func cutQuoted(s string) (text, rest string) {
	if n := strings.IndexByte(s[1:], '"'); n >= 0 && strings.IndexByte(s[1:1+n], '\\') < 0 {
		return s[1 : 1+n], s[n+2:]
	}
	quoted, _ := strconv.QuotedPrefix(s)
	text, _ = strconv.Unquote(quoted)
	return text, s[len(quoted):]
}

// isPadded reports whether the column's type is char(n), whose values are padded with spaces.
func (c *Column) isPadded() bool { return c.Type == types.Char && c.Decl.Len > 0 }

// EncodeValue returns the value stored under a row's key: its non-key columns that are not NULL. A
// char(n) is stored without its padding.
func (t *Table) EncodeValue(row types.Row) string {
	b := make([]byte, 0, 1024)
	for c, v := range row {
		if t.Columns[c].inKey && IsInvertible(v.Type) || v.Type == types.Null {
			continue
		}
		if len(b) > 0 {
			b = append(b, ' ')
		}
		if b = append(b, t.Columns[c].label...); v.Type == types.Int {
			b = strconv.AppendInt(b, v.N, 10)
		} else if t.Columns[c].isPadded() {
			b = appendQuoted(b, v.Trimmed())
		} else {
			b = appendQuoted(b, v.String())
		}
	}
	return string(b)
}

// decodeValue fills the non-key columns of row[from:], which may end before those of t. It returns
// the rest of value, and whether the columns are valid. Those in the bit set skipped become NULL,
// except integers, which are cheap to decode, and the columns of the primary key.
func (t *Table) decodeValue(
	value string, row types.Row, from int, skipped uint64,
) (rest string, ok bool) {
	for c := from; c < len(row); c++ {
		col := &t.Columns[c]
		if col.inKey && IsInvertible(col.Type) {
			continue
		}
		if value, ok = strings.CutPrefix(value, col.label); !ok {
			row[c] = types.Value{}
			continue
		}
		if col.Type == types.Int {
			if n, length := leadingInt(value); length > 0 {
				row[c], value = types.OfInt(n), value[min(length+1, len(value)):]
				continue
			}
		}
		text := value
		if strings.HasPrefix(value, `"`) {
			text, value = cutQuoted(value)
			value = strings.TrimPrefix(value, " ")
		} else if n := strings.IndexByte(value, ' '); n >= 0 {
			text, value = value[:n], value[n+1:]
		} else {
			value = ""
		}
		if skipped>>c&1 != 0 && !col.inKey && col.Type != types.Int {
			row[c] = types.Value{}
			continue
		}
		if col.isPadded() {
			text = types.Pad(text, int(col.Decl.Len))
		}
		if row[c], ok = parseValue(text, col.Decl); !ok {
			return "", false
		}
	}
	return value, true
}

// leadingInt returns the integer at the start of s and its length, if it has at most 18 digits and a
// space or nothing follows. Otherwise the length is 0. It is several times faster than strconv.
func leadingInt(s string) (n int64, length int) {
	first := 0
	if s != "" && s[0] == '-' {
		first = 1
	}
	for length = first; length < len(s) && s[length]-'0' <= 9; length++ {
		n = 10*n + int64(s[length]-'0')
	}
	if length == first || length-first > 18 || length < len(s) && s[length] != ' ' {
		return 0, 0
	}
	return n * int64(1-2*first), length
}

// DecodeRow fills row from the leading pairs, and returns how many it consumed. If they hold no
// valid row, it returns the index of the offending pair and false.
func (t *Table) DecodeRow(pairs []engine.Pair, row types.Row) (n int, ok bool) {
	return t.DecodeColumns(pairs, row, 0)
}

// DecodeColumns is DecodeRow for a caller that does not need the columns in the bit set skipped. It
// may leave them NULL, unless they are in the primary key.
func (t *Table) DecodeColumns(pairs []engine.Pair, row types.Row, skipped uint64) (n int, ok bool) {
	if !t.ByColumn {
		_, isKeyValid := t.decodeKey(pairs[0].Key, row)
		rest, ok := t.decodeValue(pairs[0].Value, row[:len(t.Columns)], 0, skipped)
		if !isKeyValid || !ok || rest != "" {
			return 0, false
		}
		return 1, true
	}
	clear(row)
	name, ok := t.decodeKey(pairs[0].Key, row)
	prefix := strings.TrimSuffix(pairs[0].Key, name)
	for ; ok && n < len(pairs) && strings.HasPrefix(pairs[n].Key, prefix); n++ {
		c := t.Column(pairs[n].Key[len(prefix):])
		if c < 0 {
			return n, false
		}
		row[c], ok = parseValue(pairs[n].Value, t.Columns[c].Decl)
		if !ok {
			break
		}
	}
	return n, ok
}
