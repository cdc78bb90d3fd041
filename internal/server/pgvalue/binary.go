// Package pgvalue converts SQL values to and from the formats of the PostgreSQL protocol: the
// binary format of parameters and results, and the text, CSV and binary formats of COPY.
package pgvalue

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

var be = binary.BigEndian

// AppendTextField appends a value's text with its length, as in a DataRow message. NULL has the
// length -1.
func AppendTextField(b []byte, v types.Value, zone *time.Location) []byte {
	b = append(b, 0xff, 0xff, 0xff, 0xff)
	if v.IsNull() {
		return b
	}
	return setLength(v.AppendText(b, zone), len(b))
}

// AppendBinaryField is AppendTextField for the binary form of a value of type t.
func AppendBinaryField(b []byte, v types.Value, t types.Type) []byte {
	b = append(b, 0xff, 0xff, 0xff, 0xff)
	if v.IsNull() {
		return b
	}
	return setLength(appendBinary(b, v, t), len(b))
}

// setLength fills in the length that precedes the field b[start:].
func setLength(b []byte, start int) []byte {
	be.PutUint32(b[start-4:], uint32(len(b)-start))
	return b
}

// appendBinary appends PostgreSQL's binary form of v. For the types not listed, that is the text.
func appendBinary(b []byte, v types.Value, t types.Type) []byte {
	switch t.Kind {
	case types.Bool:
		return append(b, byte(v.N))
	case types.Int2:
		return be.AppendUint16(b, uint16(v.N))
	case types.Int4, types.OID:
		return be.AppendUint32(b, uint32(v.N))
	case types.Date: // the infinities are the extreme values in both widths
		return be.AppendUint32(b, uint32(min(max(v.N, math.MinInt32), math.MaxInt32)))
	case types.Int, types.Time, types.Timestamp, types.TimestampTZ:
		return be.AppendUint64(b, uint64(v.N))
	case types.Float4:
		return be.AppendUint32(b, math.Float32bits(float32(v.Float())))
	case types.Real:
		return be.AppendUint64(b, math.Float64bits(v.Float()))
	case types.Numeric:
		return appendNumeric(b, v.Text(nil))
	case types.Interval:
		months, days, micros := v.Interval()
		b = be.AppendUint64(b, uint64(micros))
		return be.AppendUint32(be.AppendUint32(b, uint32(days)), uint32(months))
	case types.UUID:
		b, _ = hex.AppendDecode(b, []byte(strings.ReplaceAll(v.S, "-", ""))) // valid by construction
		return b
	case types.Bytea:
		return append(b, v.S...)
	case types.Inet:
		return appendInet(b, v.Inet())
	case types.JSONB:
		return append(append(b, jsonbVersion), v.S...)
	case types.Array:
		return appendArray(b, v.Elements(), t.Scalar())
	}
	return v.AppendText(b, nil)
}

const jsonbVersion = 1

// appendArray appends the number of dimensions, a flag for NULLs, the element type, the length and
// lower bound of the dimension, and the elements.
func appendArray(b []byte, elements []types.Value, elem types.Type) []byte {
	var hasNull uint32
	for _, e := range elements {
		if e.IsNull() {
			hasNull = 1
		}
	}
	b = be.AppendUint32(b, uint32(min(len(elements), 1)))
	b = be.AppendUint32(be.AppendUint32(b, hasNull), elem.OID())
	if len(elements) > 0 {
		b = be.AppendUint32(be.AppendUint32(b, uint32(len(elements))), 1)
	}
	for _, e := range elements {
		b = AppendBinaryField(b, e, elem)
	}
	return b
}

// CheckText rejects what a PostgreSQL string cannot hold.
func CheckText(s string) *sqlerr.Error {
	if !utf8.ValidString(s) || strings.IndexByte(s, 0) >= 0 {
		return errEncoding()
	}
	return nil
}

func errEncoding() *sqlerr.Error {
	return sqlerr.New(sqlerr.InvalidEncoding, `invalid byte sequence for encoding "UTF8"`)
}

// Decode converts a parameter or a field of COPY. nil is NULL.
func Decode(b []byte, t types.Type, isBinary bool, zone *time.Location) (types.Value,
	*sqlerr.Error) {
	switch {
	case b == nil:
		return types.Value{}, nil
	case isBinary:
		return decodeBinary(b, t)
	case t.Kind == types.Int || t.Kind == types.Int4:
		if n, err := strconv.ParseInt(string(b), 10, 32); err == nil { // the string is not allocated
			return types.OfInt(n), nil
		}
	}
	s := string(b)
	if err := CheckText(s); err != nil {
		return types.Value{}, err
	}
	return types.Parse(s, t, zone)
}

// DecodeFields decodes the parameters of a Bind or the fields of a DataRow that another server has
// accepted or sent. A field that cannot be decoded is a text or, in the binary format, a bytea.
func DecodeFields(fields [][]byte, formats []int16, oids []uint32) []types.Value {
	values := make([]types.Value, len(fields))
	for i, field := range fields {
		if field == nil {
			continue
		}
		isBinary := len(formats) > 0 && formats[min(i, len(formats)-1)] == 1
		if i < len(oids) {
			if t, ok := types.FromOID(oids[i]); ok {
				if v, err := Decode(field, t, isBinary, time.UTC); err == nil {
					values[i] = v
					continue
				}
			}
		}
		values[i] = types.OfText(string(field))
		if isBinary {
			values[i].Type = types.Bytea
		}
	}
	return values
}

func badBinary(t types.Type) *sqlerr.Error {
	return sqlerr.New("22P03", "incorrect binary data format for type %s", t.Base())
}

func decodeBinary(b []byte, t types.Type) (types.Value, *sqlerr.Error) {
	if size := int(t.Size()); size > 0 && t.Kind.Class() != types.Text && len(b) != size {
		return types.Value{}, badBinary(t)
	}
	switch t.Kind {
	case types.Bool:
		return types.OfBool(b[0] != 0), nil
	case types.Int2:
		return types.OfInt(int64(int16(be.Uint16(b)))), nil
	case types.Int4:
		return types.OfInt(int64(int32(be.Uint32(b)))), nil
	case types.OID:
		return types.OfInt(int64(be.Uint32(b))), nil
	case types.Int:
		return types.OfInt(int64(be.Uint64(b))), nil
	case types.Date, types.Time, types.Timestamp, types.TimestampTZ:
		return decodeTime(b, t)
	case types.Float4:
		return types.OfFloat4(math.Float32frombits(be.Uint32(b))), nil
	case types.Real:
		return types.OfReal(math.Float64frombits(be.Uint64(b))), nil
	case types.Interval:
		months, days := int32(be.Uint32(b[12:])), int32(be.Uint32(b[8:]))
		return types.OfInterval(months, days, int64(be.Uint64(b))), nil
	case types.UUID:
		return types.OfUUID([16]byte(b)), nil
	case types.Bytea:
		return types.Value{Type: types.Bytea, S: string(b)}, nil
	case types.Array:
		return decodeArray(b, t)
	case types.Inet:
		return decodeInet(b, t)
	case types.Numeric:
		if b = numericText(b); b == nil {
			return types.Value{}, badBinary(t)
		}
	case types.JSONB:
		if len(b) == 0 || b[0] != jsonbVersion {
			return types.Value{}, badBinary(t)
		}
		b = b[1:]
	}
	return Decode(b, t, false, nil)
}

// decodeTime decodes a date, time or timestamp. The extreme values mean -infinity and infinity, so
// those of a 32-bit date are widened to 64 bits.
func decodeTime(b []byte, t types.Type) (types.Value, *sqlerr.Error) {
	v := types.Value{Type: t.Kind}
	if t.Kind != types.Date {
		v.N = int64(be.Uint64(b))
	} else if v.N = int64(int32(be.Uint32(b))); v.N == math.MaxInt32 {
		v.N = math.MaxInt64
	} else if v.N == math.MinInt32 {
		v.N = math.MinInt64
	}
	switch {
	case t.Kind == types.Time && (v.N < 0 || v.N > (24*time.Hour).Microseconds()):
		return types.Value{}, sqlerr.New(sqlerr.DatetimeOverflow, "time out of range")
	case t.Kind == types.Time || !v.IsFinite():
		return v, nil
	}
	return types.CheckYear(v)
}

// decodeArray is the inverse of appendArray.
func decodeArray(b []byte, t types.Type) (types.Value, *sqlerr.Error) {
	const header, dimension = 12, 8 // sizes in bytes
	switch {
	case len(b) < header:
		return types.Value{}, badBinary(t)
	case be.Uint32(b) == 0:
		return types.OfArray(t.Elem, nil), nil
	case be.Uint32(b) > 1:
		return types.Value{}, sqlerr.Unsupported("arrays of several dimensions")
	case len(b) < header+dimension:
		return types.Value{}, badBinary(t)
	}
	var elements []types.Value
	rest := b[header+dimension:]
	for range be.Uint32(b[header:]) {
		field, after, ok := cutField(rest)
		if !ok {
			return types.Value{}, badBinary(t)
		}
		v, err := Decode(field, t.Scalar(), true, nil)
		if err != nil {
			return v, err
		}
		elements, rest = append(elements, v), after
	}
	return types.OfArray(t.Elem, elements), nil
}

// cutField splits off a value with its length. It returns false if b is too short.
func cutField(b []byte) (field, rest []byte, ok bool) {
	if len(b) < 4 {
		return nil, nil, false
	}
	switch n := int(int32(be.Uint32(b))); {
	case n < 0:
		return nil, b[4:], true
	case n <= len(b)-4:
		return b[4 : 4+n], b[4+n:], true
	}
	return nil, nil, false
}

// appendInet appends the family, the length of the mask, a flag for cidr, and the address with its size.
func appendInet(b []byte, p netip.Prefix) []byte {
	address, family := p.Addr().AsSlice(), byte(3)
	if p.Addr().Is4() {
		family = 2
	}
	return append(append(b, family, byte(p.Bits()), 0, byte(len(address))), address...)
}

func decodeInet(b []byte, t types.Type) (types.Value, *sqlerr.Error) {
	if len(b) > 4 {
		address, _ := netip.AddrFromSlice(b[4:])
		if p := netip.PrefixFrom(address, int(b[1])); p.IsValid() {
			return types.OfInet(p), nil
		}
	}
	return types.Value{}, badBinary(t)
}
