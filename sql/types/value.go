package types

import (
	"cmp"
	"encoding/hex"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/util/text/kvtext"
)

// Value is one SQL value. The zero value is NULL. Type says how to read N and S.
type Value struct {
	Type Kind
	// N holds an Int, a Bool as 0 or 1, the bits of a float64, a Date in days and a timestamp in
	// microseconds since 2000-01-01, the microseconds of a Time or Interval, or an Array's element
	// kind.
	N int64
	// S holds a string, the bytes of a Bytea, the months and days of an Interval, or the text form
	// of a Numeric, UUID, JSON value or Array.
	S string
}

// Row has a value for each column.
type Row []Value

// OfInt returns an integer value.
func OfInt(n int64) Value { return Value{Type: Int, N: n} }

// OfText returns a text value.
func OfText(s string) Value { return Value{Type: Text, S: s} }

// OfReal returns a double precision value.
func OfReal(f float64) Value { return Value{Type: Real, N: int64(math.Float64bits(f))} }

// OfFloat4 returns a real value.
func OfFloat4(f float32) Value { return Value{Type: Float4, N: OfReal(float64(f)).N} }

// OfBool returns a boolean value.
func OfBool(b bool) Value {
	if b {
		return Value{Type: Bool, N: 1}
	}
	return Value{Type: Bool}
}

// IsNull reports whether v is NULL.
func (v Value) IsNull() bool { return v.Type == Null }

// IsTrue reports whether a boolean value is TRUE, and so neither FALSE nor NULL.
func (v Value) IsTrue() bool { return v.N != 0 }

// Float returns a number as a float64.
func (v Value) Float() float64 {
	switch v.Type {
	case Real, Float4:
		return math.Float64frombits(uint64(v.N))
	case Numeric:
		f, _ := strconv.ParseFloat(v.S, 64) // out of range gives an infinity
		return f
	}
	return float64(v.N)
}

// Compare orders two values of one type. NULL sorts last, and strings compare bytewise.
func (v Value) Compare(w Value) int {
	switch {
	case v.Type == Int && w.Type == Int:
		return cmp.Compare(v.N, w.N)
	case v.Type == Null || w.Type == Null:
		// Null is the smallest Kind, so the reversed comparison puts it last.
		return cmp.Compare(w.Type, v.Type)
	case v.Type.IsFloat() || w.Type.IsFloat():
		return cmp.Compare(-w.Float(), -v.Float()) // negated, so that NaN is the largest
	}
	switch v.Type {
	case Text, UUID, Bytea, JSON:
		return strings.Compare(v.S, w.S)
	case JSONB:
		return CompareJSON(DecodeJSON(v.S), DecodeJSON(w.S))
	case Char:
		return strings.Compare(v.Trimmed(), w.Trimmed())
	case Numeric:
		return compareDecimals(v.S, w.S)
	case Inet:
		return compareInet(v.Inet(), w.Inet())
	case Enum:
		if v.S == w.S || v.N == w.N { // an element of an array has no position
			return strings.Compare(v.S, w.S)
		}
	case Interval:
		return cmp.Compare(v.Span(), w.Span())
	case Array:
		return slices.CompareFunc(v.Elements(), w.Elements(), Value.Compare)
	}
	return cmp.Compare(v.N, w.N)
}

// Trimmed returns a string without the padding of a char(n).
func (v Value) Trimmed() string {
	if v.Type == Char {
		return strings.TrimRight(v.S, " ")
	}
	return v.S
}

// HasSeveralTexts reports whether equal values of a kind can have different texts, as 1.5 and 1.50 do.
func HasSeveralTexts(k Kind) bool {
	switch k {
	case Numeric, Real, Float4, Char, Interval, JSONB:
		return true
	}
	return false
}

// Canonical returns the representative of the values that compare equal to v, for hashing.
func (v Value) Canonical() Value {
	switch v.Type {
	case Char:
		v.S = v.Trimmed()
	case Enum:
		v.N = 0
	case Numeric:
		v.S = trimZeros(v.S)
	case JSONB:
		if strings.Contains(v.S, ".") {
			return OfJSONB(withoutZeros(DecodeJSON(v.S)))
		}
	case Array:
		if k := Kind(v.N); HasSeveralTexts(k) {
			elements := v.Elements()
			for i, e := range elements {
				elements[i] = e.Canonical()
			}
			return OfArray(k, elements)
		}
	case Interval:
		return OfInterval(0, 0, v.Span())
	case Real, Float4:
		if f := v.Float(); f == 0 {
			v.N = 0
		} else if math.IsNaN(f) {
			v.N = OfReal(math.NaN()).N
		}
	}
	return v
}

// String returns the value without quotes, as conclave's dialect prints it and rows store it.
func (v Value) String() string {
	switch v.Type {
	case Null:
		return "NULL"
	case Text, Numeric, UUID, JSON, JSONB:
		return v.S
	case Int:
		return strconv.FormatInt(v.N, 10)
	case Bool:
		return strconv.FormatBool(v.N != 0)
	case Real:
		if f := v.Float(); !math.IsInf(f, 0) {
			return strconv.FormatFloat(f, 'f', -1, 64)
		}
	}
	return v.Text(nil)
}

// Text returns the result of AppendText as a string.
func (v Value) Text(zone *time.Location) string {
	return string(v.AppendText(make([]byte, 0, 40), zone))
}

// AppendText appends PostgreSQL's text form of a value that is not NULL. A nil zone is UTC.
func (v Value) AppendText(b []byte, zone *time.Location) []byte {
	switch v.Type {
	case Int:
		return strconv.AppendInt(b, v.N, 10)
	case Bool:
		return append(b, "ft"[v.N])
	case Real:
		return appendFloat(b, v.Float(), 64, 1e15)
	case Float4:
		return appendFloat(b, v.Float(), 32, 1e6)
	case Date, Time, Timestamp, TimestampTZ:
		return v.appendTime(b, zone)
	case Interval:
		return v.appendInterval(b)
	case Array:
		if Kind(v.N) == TimestampTZ && zone != nil { // S is in UTC
			return appendArray(b, v.Elements(), zone)
		}
	case Bytea:
		return hex.AppendEncode(append(b, `\x`...), []byte(v.S))
	}
	return append(b, v.S...)
}

// appendFloat appends the shortest exact form of f. It uses an exponent if the magnitude is below
// 1e-4, or is large or more.
func appendFloat(b []byte, f float64, bits int, large float64) []byte {
	switch abs := math.Abs(f); {
	case math.IsInf(f, 1):
		return append(b, "Infinity"...)
	case math.IsInf(f, -1):
		return append(b, "-Infinity"...)
	case abs != 0 && (float32(abs) < 1e-4 || abs >= large):
		return append(b, shortestExponent(f, bits)...)
	}
	return strconv.AppendFloat(b, f, 'f', -1, bits)
}

// shortestExponent returns the shortest form with an exponent that is nearer to f than to any other
// float of its size. Package strconv also allows one that is exactly halfway to a neighbour.
func shortestExponent(f float64, bits int) string {
	s := strconv.FormatFloat(f, 'e', -1, bits)
	if math.Abs(f) < 1 || math.Abs(f) > 1e60 { // no form of few digits is halfway there
		return s
	}
	mantissa, _, _ := strings.Cut(strings.TrimPrefix(s, "-"), "e")
	for decimals := max(len(mantissa)-2, 0); ; decimals++ {
		exact, _, _ := big.ParseFloat(s, 10, 256, big.ToNearestEven)
		mirrored := exact.Sub(exact.Add(exact, exact), big.NewFloat(f)) // f, reflected in s
		other, accuracy := mirrored.Float64()
		if other == f || accuracy != big.Exact || bits == 32 && float64(float32(other)) != other {
			return s
		}
		s = strconv.FormatFloat(f, 'e', decimals+1, bits)
	}
}

// Literal returns the value as a single-line SQL literal.
func (v Value) Literal() string {
	s := v.String()
	switch {
	case v.Type == Null || v.Type == Bool || v.Type.IsNumber() && v.IsFinite():
		return strings.ToUpper(s)
	case kvtext.IsSafe(s):
		return "'" + strings.ReplaceAll(s, "'", "''") + "'"
	}
	escaped := strconv.Quote(s)
	return "E'" + strings.ReplaceAll(escaped[1:len(escaped)-1], "'", "''") + "'"
}

// IsFinite reports whether v is neither an infinity nor NaN.
func (v Value) IsFinite() bool {
	switch v.Type {
	case Real, Float4:
		return !math.IsInf(v.Float(), 0) && !math.IsNaN(v.Float())
	case Date, Timestamp, TimestampTZ:
		return v.N != math.MaxInt64 && v.N != math.MinInt64
	}
	return true
}
