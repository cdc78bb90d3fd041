package schema

import (
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/sql/types"
)

// The encoding of rows as keys and values; the package comment shows each kind of key. A key is a
// prefix followed by one part for each indexed column. With LAYOUT COLUMNS (Table.ByColumn), each
// column of a row has its own key. A row holds a uniqueness key for its value in each unique index,
// so that two writers of that value conflict.

// appendInt appends an order-preserving encoding of n. From 10 upward, a leading letter encodes the
// number of digits. For a negative number the letter and digits are complemented, and the plain
// number follows in parentheses for readability:
//
//	-Y57(-42)  <  -Z2(-7)  <  0  <  7  <  B42  <  C100
func appendInt(b []byte, n int64) []byte {
	var buf [20]byte
	digits := strconv.AppendInt(buf[:0], n, 10)
	switch {
	case n >= 10:
		b = append(b, 'A'+byte(len(digits)-1))
	case n < 0:
		b = append(b, '-', 'Z'-byte(len(digits)-2))
		for _, d := range digits[1:] {
			b = append(b, '9'-d+'0')
		}
		return append(append(append(b, '('), digits...), ')')
	}
	return append(b, digits...)
}

var (
	escaper   = strings.NewReplacer("%", "%25", "/", "%2F")
	unescaper = strings.NewReplacer("%25", "%", "%2F", "/")
)

// nullPart stands for NULL in a key. No escaped string is equal to it.
const nullPart = "%null"

// appendPart appends a value as one part of a key. The last part is written verbatim; any other has
// its slashes escaped and is followed by a slash.
func appendPart(b []byte, v types.Value, last bool) []byte {
	switch {
	case v.Type == types.Int:
		b = appendInt(b, v.N)
	case v.Type == types.Null:
		b = append(b, nullPart...)
	case last:
		b = append(b, keyText(v)...)
	default:
		b = append(b, escaper.Replace(keyText(v))...)
	}
	if !last {
		b = append(b, '/')
	}
	return b
}

// keyValue returns the value that stands for v in the keys of t.
func (t *Table) keyValue(v types.Value) types.Value {
	if v.Type == types.Array && !t.HasCanonicalKeys {
		return types.OfText(v.S)
	}
	return v
}

// keyText returns a text for v that is equal for equal values. Except for JSON and arrays, the texts sort as
// the values do.
func keyText(v types.Value) string {
	switch v = v.Canonical(); v.Type {
	case types.Numeric:
		return decimalKey(v.S)
	case types.Real, types.Float4:
		// N has the IEEE 754 bits. They sort as unsigned numbers once the sign bit of a positive
		// number, or every bit of a negative one, is flipped.
		bits := uint64(v.N) ^ 1<<63
		if v.N < 0 {
			bits = ^uint64(v.N)
		}
		return fmt.Sprintf("%016x", bits)
	case types.Timestamp, types.TimestampTZ:
		if v.IsFinite() {
			return v.AsTime(nil).Format("2006-01-02T15:04:05.000000")
		}
	case types.Time, types.Interval:
		return string(appendInt(nil, v.N))
	case types.Bytea:
		return hex.EncodeToString([]byte(v.S))
	}
	return v.String()
}

// decimalKey encodes a numeric like appendInt, with _ for the point, which sorts after the slash:
//
//	-Y57_4~  <  -Y57~  <  0  <  0_5  <  7  <  B42_5
func decimalKey(s string) string {
	s, negative := strings.CutPrefix(strings.Replace(s, ".", "_", 1), "-")
	// n is the number of digits before the point. Above 26 the letters run out, and n is written in
	// five digits. The final ~ sorts a negative number after those that extend its digits.
	n := strings.IndexByte(s+"_", '_')
	switch {
	case negative:
		s = strings.Map(func(r rune) rune {
			if r == '_' {
				return r
			}
			return '9' - r + '0'
		}, s)
		if n > 26 {
			return fmt.Sprintf("-0%05d%s~", math.MaxUint16-n, s)
		}
		return "-" + string(rune('Z'-n+1)) + s + "~"
	case n > 26:
		return fmt.Sprintf("a%05d%s", n, s)
	case n > 1:
		return string(rune('A'+n-1)) + s
	}
	return s
}

// IsInvertible reports whether a value of the kind can be recovered from its key. A key column of
// any other kind is also stored in the row's value.
func IsInvertible(k types.Kind) bool {
	// The kinds up to Bool are Null, Int, Text and Bool.
	return k <= types.Bool || k == types.UUID || k == types.Date
}

// Prefix returns the prefix of the index's keys.
func (i *Index) Prefix() string { return i.prefix }

// Escape returns a string as it appears in a part of a key that is not the last.
func Escape(s string) string { return escaper.Replace(s) }

// FirstPart returns the string with which the rest of a key starts, if that is not its last part.
func FirstPart(rest string) string {
	// Parts are short, so one loop is faster than a search for each of the two characters.
	for i := range len(rest) {
		switch rest[i] {
		case '/':
			return rest[:i]
		case '%':
			part, _, _ := cutPart(rest)
			return unescaper.Replace(part)
		}
	}
	return rest
}

// cutPart is strings.Cut at the first slash. It makes fewer calls, which matters for short parts.
func cutPart(rest string) (part, after string, found bool) {
	if i := strings.IndexByte(rest, '/'); i >= 0 {
		return rest[:i], rest[i+1:], true
	}
	return rest, "", false
}

// OrderedPrefix returns the part of a string that decides its place among keys in which it is not the
// last part: up to its first byte that is not greater than '/'. "a b/" sorts before "a/", although
// "a b" sorts after "a".
func OrderedPrefix(s string) string {
	for i := range len(s) {
		if s[i] <= '/' {
			return s[:i]
		}
	}
	return s
}

// WithPart returns prefix followed by one more key part.
func WithPart(prefix string, v types.Value, last bool) string {
	return string(appendPart(append(make([]byte, 0, keyBuffer), prefix...), v, last))
}

// IsLastPart reports whether the nth column of an index is the last part of its keys.
func (t *Table) IsLastPart(i *Index, n int) bool {
	return i == &t.Key && !t.ByColumn && n == len(i.Columns)-1
}

// IndexPrefix returns the index's prefix followed by the row's values of its columns. For the
// primary key that is the row's key or, with LAYOUT COLUMNS, the prefix of the row's keys.
func (t *Table) IndexPrefix(i *Index, row types.Row) string {
	return string(t.appendParts(append(make([]byte, 0, keyBuffer), i.prefix...), i, row))
}

// keyBuffer is the size of the buffer on the stack in which a key is built.
const keyBuffer = 128

// appendParts appends the row's values of the columns of an index.
func (t *Table) appendParts(b []byte, i *Index, row types.Row) []byte {
	for n, c := range i.Columns {
		b = appendPart(b, t.keyValue(row[c]), t.IsLastPart(i, n))
	}
	return b
}

// IndexEntry returns the key of a row's entry in a secondary index.
func (t *Table) IndexEntry(i *Index, row types.Row) string {
	b := t.appendParts(append(make([]byte, 0, keyBuffer), i.prefix...), i, row)
	b = t.appendParts(b, &t.Key, row)
	if t.ByColumn {
		b = b[:len(b)-1]
	}
	return string(b)
}

// RowKeyOf returns the key of the row that an index entry points to.
func (t *Table) RowKeyOf(i *Index, entry string) string {
	key := KeyOfEntry(i, entry)
	if t.ByColumn {
		key += "/"
	}
	return t.Key.prefix + key
}

// UniquePrefix returns the prefix of a unique index's uniqueness keys.
func (t *Table) UniquePrefix(i *Index) string { return t.Name + "#" + i.Name + "/" }

// UniqueKey returns a row's uniqueness key. It returns "" if the index is not unique or a value is
// NULL, because NULLs never collide.
func (t *Table) UniqueKey(i *Index, row types.Row) string {
	for _, c := range i.Columns {
		if !i.Unique || row[c].Type == types.Null {
			return ""
		}
	}
	key := t.IndexPrefix(i, row)
	return t.UniquePrefix(i) + key[len(i.prefix):len(key)-1]
}

// PrefixEnd returns the smallest key that is greater than all keys with the prefix, or "" if there
// is none.
func PrefixEnd(prefix string) string {
	b := append(make([]byte, 0, keyBuffer), prefix...)
	for i := len(b) - 1; i >= 0; i-- {
		if b[i] != 0xff {
			b[i]++
			return string(b[:i+1])
		}
	}
	return ""
}

// decodeKey fills the primary key columns of row from key, and returns the rest of the key.
func (t *Table) decodeKey(key string, row types.Row) (rest string, ok bool) {
	return t.decodeKeyParts(key[len(t.Key.prefix):], row)
}

// decodeKeyParts is decodeKey for a key without its prefix.
func (t *Table) decodeKeyParts(parts string, row types.Row) (rest string, ok bool) {
	if t.IsLastPart(&t.Key, 0) {
		return "", t.decodePart(t.Key.Columns[0], parts, row)
	}
	rest = parts
	for n, c := range t.Key.Columns {
		text := rest
		if t.IsLastPart(&t.Key, n) {
			rest = ""
		} else if text, rest, ok = strings.Cut(rest, "/"); !ok {
			return "", false
		} else if strings.Contains(text, "%") {
			text = unescaper.Replace(text)
		}
		if !t.decodePart(c, text, row) {
			return "", false
		}
	}
	return rest, true
}

// decodePart sets column c of row from an unescaped part of a key, if its kind is invertible. It reports
// whether the part is valid.
func (t *Table) decodePart(c int, text string, row types.Row) (ok bool) {
	switch kind := t.Columns[c].Type; {
	case !IsInvertible(kind):
		return true
	// Only an integer of several characters has a prefix to remove: see appendInt.
	case kind != types.Int || len(text) < 2:
	case text[0] == '-':
		_, text, _ = strings.Cut(text[:len(text)-1], "(")
	case int(text[0]) == 'A'+len(text)-2 && text[1] > '0':
		text = text[1:]
		if n, length := leadingInt(text); length == len(text) {
			row[c] = types.OfInt(n)
			return true
		}
	default:
		return false
	}
	row[c], ok = parseValue(text, t.Columns[c].Decl)
	return ok
}

// RowKey returns the key of a row or, with LAYOUT COLUMNS, the prefix of its keys.
func (t *Table) RowKey(row types.Row) string { return t.IndexPrefix(&t.Key, row) }

// KeysOf returns all keys that the row with the given RowKey can have.
func (t *Table) KeysOf(key string) (keys []string) {
	if !t.ByColumn {
		return []string{key}
	}
	for _, c := range t.Columns {
		keys = append(keys, key+c.Name)
	}
	slices.Sort(keys)
	return keys
}

// RowSpan returns the span of the keys of the row with the given RowKey.
func (t *Table) RowSpan(key string) Span {
	if t.ByColumn {
		return PrefixSpan(key)
	}
	return Span{From: key}
}

// SpanAround returns the span of the row to which a key belongs, or else of the key alone.
func (t *Table) SpanAround(key string) Span {
	if t.ByColumn && t.IsRowKey(key) {
		rowKey, _ := t.SplitColumnKey(key)
		return PrefixSpan(rowKey)
	}
	return Span{key, key + "\x00"}
}

// SplitColumnKey divides a key among the rows of a table with LAYOUT COLUMNS into a RowKey and the name of a column.
func (t *Table) SplitColumnKey(key string) (rowKey, column string) {
	var inline [8]types.Value
	column, _ = t.decodeKey(key, slices.Grow(inline[:0], len(t.Columns))[:len(t.Columns)])
	return strings.TrimSuffix(key, column), column
}

// OwnedKey returns the key that exists exactly if some row has the same values as row in i, a
// unique index or the primary key. It returns "" if one of the values is NULL.
func (t *Table) OwnedKey(i *Index, row types.Row) string {
	switch {
	case i != &t.Key:
		return t.UniqueKey(i, row)
	case t.ByColumn:
		return t.RowKey(row) + t.Columns[i.Columns[0]].Name
	}
	return t.RowKey(row)
}

// GuardKey returns the key whose lock protects a row's values in a unique index or the primary key,
// but not its other columns. Foreign keys lock it. For the primary key it sorts next to the row,
// and never has a value.
func (t *Table) GuardKey(i *Index, row types.Row) string {
	if i != &t.Key {
		return t.UniqueKey(i, row)
	}
	return t.GuardOfRow(t.RowKey(row))
}

// GuardOfRow returns the guard of the primary key of the row with a RowKey.
func (t *Table) GuardOfRow(rowKey string) string { return rowKey + t.guardSuffix() }

// guardSuffix follows the RowKey in the guard of the primary key.
func (t *Table) guardSuffix() string {
	last := t.Key.Columns[len(t.Key.Columns)-1]
	if t.Columns[last].Type.IsString() && !t.ByColumn {
		// Without the NUL, this would be the key of a row whose string ends in #key.
		return "\x00#key"
	}
	return "#key"
}

// GuardOfStoredKey returns the guard of the row that exists for as long as key does. key has the prefix of
// t's rows. It returns false for a guard, and for a column outside the primary key in LAYOUT COLUMNS.
func GuardOfStoredKey(t *Table, key string) (guard string, hasGuard bool) {
	if !t.ByColumn {
		return key + t.guardSuffix(), !strings.HasSuffix(key, t.guardSuffix())
	}
	rowKey, isKeyColumn := strings.CutSuffix(key, "/"+t.Columns[t.Key.Columns[0]].Name)
	return rowKey + "/" + t.guardSuffix(), isKeyColumn
}

// Prefixes returns the key prefixes of the given secondary indexes.
func (t *Table) Prefixes(indexes ...Index) (all []string) {
	for _, i := range indexes {
		all = append(all, i.prefix)
		if i.Unique {
			all = append(all, t.UniquePrefix(&i))
		}
	}
	return all
}

// Span is the keys in [From, To). If To is "", it is the single key From.
type Span struct{ From, To string }

// PrefixSpan returns the span of the keys with a prefix.
func PrefixSpan(prefix string) Span { return Span{prefix, PrefixEnd(prefix)} }

// Read returns the GET or SCAN of the span.
func (s Span) Read() engine.Op {
	if s.To == "" {
		return engine.Op{Kind: engine.OpGet, Key: s.From}
	}
	return engine.Op{Kind: engine.OpScan, Key: s.From, To: s.To}
}

// IsRowKey reports whether a key is among those of the table's rows.
func (t *Table) IsRowKey(key string) bool { return strings.HasPrefix(key, t.Key.prefix) }

// DescribeKey returns the primary key of the row that a key belongs to, as in (id)=(42). It returns
// "" if the key is not that of a row.
func (t *Table) DescribeKey(key string) string {
	row := make(types.Row, len(t.Columns))
	if !t.IsRowKey(key) {
		return ""
	} else if _, ok := t.decodeKey(key, row); !ok {
		return ""
	}
	parts := strings.SplitN(key[len(t.Key.prefix):], "/", len(t.Key.Columns))
	for n, c := range t.Key.Columns {
		if !row[c].IsNull() {
			parts[n] = row[c].String()
		}
	}
	return "(" + t.ColumnList(t.Key.Columns) + ")=(" + strings.Join(parts, ", ") + ")"
}
