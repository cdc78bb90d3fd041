package types

import (
	"encoding/hex"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// This file converts values between types. The kind Null is the unknown type of a quoted literal.
// Kind.Class gives the kind that represents a type's values: Int for all integer types, for
// example.

// Coercion is a context in which a value changes its type. Each context also allows the casts of
// the earlier ones. Never marks a cast that none allows.
type Coercion uint8

// The contexts.
const (
	Implicit   Coercion = iota // an operand or argument
	Assignment                 // the value of a column
	Explicit                   // CAST
	Never
)

// ranks orders the kinds of each category. The tens digit is the category: numbers, strings or
// timestamps. A kind is cast implicitly to those of a higher rank in its category.
var ranks = [Enum + 1]int{
	Int2: 11, Int4: 12, Int: 13, OID: 14, Numeric: 15, Float4: 16, Real: 17,
	Char: 21, Varchar: 22, Name: 23, Text: 24, Date: 31, Timestamp: 32, TimestampTZ: 33,
}

func sameCategory(a, b Kind) bool { return ranks[a] != 0 && ranks[a]/10 == ranks[b]/10 }

// Distance estimates how far an implicit cast moves a value, in order to choose among overloads.
// Like PostgreSQL, it favours double precision and timestamptz over the kinds in between.
func Distance(from, to Kind) int {
	switch {
	case from == to:
		return 0
	case to == Real || to == Text || to == TimestampTZ:
		return 10
	}
	return 10 + max(ranks[to]-ranks[from], 1)
}

// CoercionOf returns the weakest context that allows a cast.
func CoercionOf(from, to Type) Coercion {
	a, b := from.Kind, to.Kind
	switch {
	case isOtherEnum(from, to):
		return Never
	case a == Array && b == Array:
		return CoercionOf(Of(from.Elem), Of(to.Elem))
	case a == b, a == Null, a.IsString() && b.IsString(), sameCategory(a, b) && ranks[a] < ranks[b]:
		return Implicit
	case sameCategory(a, b), b.IsString(), a == JSON && b == JSONB, a == JSONB && b == JSON,
		b == Time && (a == Timestamp || a == TimestampTZ):
		return Assignment
	case a.IsString(), a == Bool && b.Class() == Int, a.Class() == Int && b == Bool,
		a == JSONB && (b.IsNumber() || b == Bool):
		return Explicit
	}
	return Never
}

// Common returns the type to which values of two types are converted in order to be compared or
// to share a column.
func Common(a, b Type) (Type, bool) {
	switch {
	case a == b:
		return a, true
	case isOtherEnum(a, b):
		return a, false
	case a.Kind == Null:
		return b.Base(), true
	case a.Kind == Array && b.Kind == Array:
		elem, ok := Common(a.Scalar(), b.Scalar())
		return ArrayType(elem), ok
	case b.Kind == Null, a.Kind == b.Kind, a.Kind.IsString() && b.Kind.IsString():
		return a.Base(), true
	case ranks[a.Kind] < ranks[b.Kind]:
		return b.Base(), sameCategory(a.Kind, b.Kind)
	}
	return a.Base(), sameCategory(a.Kind, b.Kind)
}

// Cast converts v to a type for which CoercionOf is not Never. An explicit cast truncates a string
// that is too long.
func Cast(v Value, to Type, explicit bool, zone *time.Location) (Value, *sqlerr.Error) {
	switch k := to.Kind; {
	case v.Type == Null:
		return v, nil
	case k.IsString():
		s := v.Trimmed()
		if v.Type == Bool || v.Type == Char && k == Char {
			s = v.String()
		} else if v.Type == Inet {
			s = v.Inet().String()
		} else if !v.Type.IsString() {
			s = v.Text(zone)
		}
		return fitString(s, to, explicit)
	case v.Type.IsString(), v.Type == JSON && k != JSON, v.Type == JSONB && k != JSONB:
		if v.Type == JSONB && k != JSON && !isJSONScalar(v.S, k) {
			return Value{}, sqlerr.New(sqlerr.InvalidParameter, "this JSON value is no %s", to.Base())
		}
		if v.Type == JSONB && k.Class() == Int {
			n, err := parseNumeric(v.S)
			if err != nil {
				return n, err
			}
			return castNumber(n, to)
		}
		if k == Array { // its elements may have to be truncated
			array, err := Parse(v.S, to.Base(), zone)
			if err != nil || to.Len == 0 {
				return array, err
			}
			return Cast(array, to, explicit, zone)
		}
		return Parse(v.S, to, zone)
	case k == Enum:
		return parseEnum(v.S, to)
	case k.IsNumber():
		return castNumber(v, to)
	case k == Bool:
		return OfBool(v.N != 0), nil
	case k == Array:
		elements := v.Elements()
		for i, e := range elements {
			var err *sqlerr.Error
			elements[i], err = Cast(e, to.Scalar(), explicit, zone)
			if err != nil {
				return Value{}, err
			}
		}
		return OfArray(to.Elem, elements), nil
	case k == Time && !v.IsFinite():
		return Value{}, nil
	case Date <= k && k <= TimestampTZ:
		return castTime(v, to, zone), nil
	}
	return v, nil
}

// isJSONScalar reports whether a jsonb text is a boolean, for the kind Bool, or else a number.
func isJSONScalar(s string, k Kind) bool {
	if k == Bool {
		return s == "true" || s == "false"
	}
	return s[0] == '-' || '0' <= s[0] && s[0] <= '9'
}

// fitString applies the length of varchar(n) or char(n). Excess spaces are always dropped, other
// excess characters only with truncate. A char(n) is padded with spaces.
func fitString(s string, t Type, truncate bool) (Value, *sqlerr.Error) {
	if limit := int(t.Len); limit > 0 && (len(s) > limit || t.Kind == Char) {
		if n := utf8.RuneCountInString(s); n > limit {
			kept := string([]rune(s)[:limit])
			if !truncate && strings.Trim(s[min(len(kept), len(s)):], " ") != "" {
				err := sqlerr.New(sqlerr.StringTooLong, "the value is too long for type %s", t)
				return Value{}, sqlerr.WithWireMessage(err, "value too long for type %s", t)
			}
			s = kept
		} else if t.Kind == Char {
			s = Pad(s, limit)
		}
	}
	const maxName = 63
	if t.Kind == Name && len(s) > maxName {
		s = strings.ToValidUTF8(s[:maxName], "")
	}
	return Value{Type: t.Kind.Class(), S: s}, nil
}

// Pad appends spaces to s until it has n characters. Padding an empty string rarely allocates.
func Pad(s string, n int) string {
	return s + strings.Repeat(" ", max(0, n-utf8.RuneCountInString(s)))
}

func castNumber(v Value, to Type) (_ Value, err *sqlerr.Error) {
	switch k := to.Kind; {
	case k.IsFloat():
		f, err := fitFloat(v.Float(), k, v.IsFinite())
		if isZero := v.Float() == 0 && strings.Trim(v.S, "0.") == ""; f.Float() == 0 && !isZero {
			return Value{}, outOfRange(k)
		}
		return f, err
	case k == Numeric:
		return castNumeric(v, to)
	case v.Type == Numeric:
		if v, err = roundHalfUp(v, 0); err != nil {
			return v, err
		}
		return parseInt(v.S, to)
	case v.Type.IsFloat():
		f := math.RoundToEven(v.Float())
		if !(f >= math.MinInt64 && f < math.MaxInt64) {
			return Value{}, outOfRange(k)
		}
		return fitInt(int64(f), k)
	}
	return fitInt(v.N, to.Kind)
}

func castNumeric(v Value, to Type) (_ Value, err *sqlerr.Error) {
	switch v.Type {
	case Int:
		v = Value{Type: Numeric, S: v.String()}
	case Real:
		// A float64 has 15 reliable decimal digits, and a float32 has 6.
		v, err = parseNumeric(strconv.FormatFloat(v.Float(), 'g', 15, 64))
	case Float4:
		v, err = parseNumeric(strconv.FormatFloat(v.Float(), 'g', 6, 64))
	}
	if err != nil || to.Len == 0 {
		return v, err
	}
	// A number that is far too long is refused without the cost of rounding it.
	const margin = 40
	if v.Scale() != to.Scale && numWholeDigits(v) <= max(int(to.Len-to.Scale), 0)+margin {
		v, err = roundHalfUp(v, to.Scale)
	}
	if numWholeDigits(v) > int(to.Len-to.Scale) {
		return Value{}, sqlerr.New(sqlerr.OutOfRange, "overflow: %s does not fit in %s",
			phrase.Cut(v.S, 40), to)
	}
	return v, err
}

// numWholeDigits returns the number of digits before the point of a Numeric, without a leading zero.
func numWholeDigits(v Value) int {
	whole, _, _ := strings.Cut(strings.TrimLeft(v.S, "-0"), ".")
	return len(whole)
}

func invalid(s string, t Type) *sqlerr.Error {
	state := sqlerr.InvalidText
	if Date <= t.Kind && t.Kind <= Interval {
		state = sqlerr.InvalidDatetime
	}
	return sqlerr.New(state, "%s is not a valid %s", phrase.Cut(OfText(s).Literal(), 60), t.Base())
}

func parseInt(s string, t Type) (Value, *sqlerr.Error) {
	n, err := strconv.ParseInt(s, 10, 64)
	switch {
	case err == nil:
		return fitInt(n, t.Kind)
	case errors.Is(err, strconv.ErrRange):
		return Value{}, outOfRange(t.Kind)
	}
	return Value{}, invalid(s, t)
}

// Parse converts PostgreSQL's text form of a value. A nil zone is UTC.
func Parse(text string, t Type, zone *time.Location) (Value, *sqlerr.Error) {
	s := strings.Trim(text, whiteSpace)
	switch t.Kind.Class() {
	case Null, Text, Char:
		if t.Kind == Null {
			t.Kind = Text
		}
		return fitString(text, t, false)
	case Int:
		return parseInt(s, t)
	case Bool:
		return parseBool(s)
	case Numeric:
		v, err := parseNumeric(s)
		if err != nil {
			return v, err
		}
		return castNumeric(v, t)
	case Real, Float4:
		f, err := strconv.ParseFloat(s, 8*int(t.Size()))
		mantissa, _, _ := strings.Cut(strings.ToLower(s), "e")
		if errors.Is(err, strconv.ErrRange) ||
			err == nil && f == 0 && strings.ContainsAny(mantissa, "123456789") {
			return Value{}, outOfRange(t.Kind)
		} else if err != nil || strings.Contains(s, "_") {
			return Value{}, invalid(s, t)
		}
		return fitFloat(f, t.Kind, false)
	case Interval:
		return parseInterval(s)
	case UUID:
		return parseUUID(text)
	case Enum:
		return parseEnum(text, t)
	case Inet:
		return parseInet(s)
	case Bytea:
		return parseBytea(text)
	case JSON, JSONB:
		return parseJSON(text, t.Kind)
	case Array:
		return parseArray(s, t, zone)
	}
	return parseTime(s, t, zone)
}

// parseBool accepts any prefix of the names below, except "o", which could be on or off.
func parseBool(s string) (Value, *sqlerr.Error) {
	word := strings.ToLower(s)
	for i, name := range [...]string{"false", "true", "no", "yes", "0", "1", "off", "on"} {
		if word != "" && word != "o" && strings.HasPrefix(name, word) {
			return OfBool(i%2 == 1), nil
		}
	}
	return Value{}, invalid(s, Of(Bool))
}

// parseUUID accepts 32 digits, optionally in braces, with a hyphen allowed after any four.
func parseUUID(text string) (Value, *sqlerr.Error) {
	s := text
	if strings.HasPrefix(s, "{") && strings.HasSuffix(s, "}") {
		s = s[1 : len(s)-1]
	}
	var b [16]byte
	for i := 0; i < len(b); i += 2 {
		if i > 0 {
			s = strings.TrimPrefix(s, "-")
		}
		if n, _ := hex.Decode(b[i:], []byte(s[:min(4, len(s))])); n < 2 || i == 14 && len(s) > 4 {
			return Value{}, invalid(text, Of(UUID))
		}
		s = s[4:]
	}
	return OfUUID(b), nil
}

// OfUUID returns a UUID value.
func OfUUID(b [16]byte) Value {
	h := hex.EncodeToString(b[:])
	return Value{Type: UUID, S: h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]}
}

// parseBytea accepts the hex format and the escape format.
func parseBytea(s string) (Value, *sqlerr.Error) {
	if digits, isHex := strings.CutPrefix(s, `\x`); isHex {
		groups := strings.Fields(digits)
		b, err := hex.DecodeString(strings.Join(groups, ""))
		if err != nil || slices.ContainsFunc(groups, func(g string) bool { return len(g)%2 == 1 }) {
			return Value{}, sqlerr.New(sqlerr.InvalidParameter, "invalid hexadecimal data")
		}
		return Value{Type: Bytea, S: string(b)}, nil
	}
	b := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' {
			b = append(b, s[i])
			continue
		}
		if strings.HasPrefix(s[i:], `\\`) {
			b = append(b, '\\')
			i++
			continue
		}
		const numDigits = 3
		digits := s[i+1 : min(i+1+numDigits, len(s))]
		n, err := strconv.ParseUint(digits, 8, 8)
		if err != nil || len(digits) < numDigits {
			return Value{}, invalid(s, Of(Bytea))
		}
		b = append(b, byte(n))
		i += numDigits
	}
	return Value{Type: Bytea, S: string(b)}, nil
}
