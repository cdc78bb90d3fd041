// Package types defines the SQL types and their values: text input and output, comparison, casts
// and arithmetic, all with PostgreSQL's results.
//
// A Type is static: the binder assigns one to each expression. A Value carries only the Kind of its
// representation, so a smallint and a bigint are both Int, and a varchar is Text.
package types

import (
	"fmt"
	"strings"
)

// Kind is a type without its modifiers.
type Kind uint8

// The kinds. As a static type, Null means unknown: NULL and a quoted literal have it until their
// context gives them a type. Code compares kinds with < and >, so their order matters.
const (
	Null Kind = iota
	Int       // bigint
	Text
	Bool
	Real // double precision
	Int2
	Int4
	Numeric
	Float4
	Varchar
	Char
	Name
	OID
	Date
	Time
	Timestamp
	TimestampTZ
	Interval
	UUID
	Bytea
	JSON
	JSONB
	Array
	Void
	Inet
	Enum
)

// kinds describes each kind as pg_type does.
var kinds = [...]struct {
	name, short string
	// These are PostgreSQL's object identifiers of the type and of its array type.
	oid, arrayOID uint32
	size          int16
	class         Kind
}{
	Null:        {"unknown", "unknown", 705, 1009, -2, Null},
	Int:         {"bigint", "int8", 20, 1016, 8, Int},
	Text:        {"text", "text", 25, 1009, -1, Text},
	Bool:        {"boolean", "bool", 16, 1000, 1, Bool},
	Real:        {"double precision", "float8", 701, 1022, 8, Real},
	Int2:        {"smallint", "int2", 21, 1005, 2, Int},
	Int4:        {"integer", "int4", 23, 1007, 4, Int},
	Numeric:     {"numeric", "numeric", 1700, 1231, -1, Numeric},
	Float4:      {"real", "float4", 700, 1021, 4, Float4},
	Varchar:     {"character varying", "varchar", 1043, 1015, -1, Text},
	Char:        {"character", "bpchar", 1042, 1014, -1, Char},
	Name:        {"name", "name", 19, 1003, 64, Text},
	OID:         {"oid", "oid", 26, 1028, 4, Int},
	Date:        {"date", "date", 1082, 1182, 4, Date},
	Time:        {"time without time zone", "time", 1083, 1183, 8, Time},
	Timestamp:   {"timestamp without time zone", "timestamp", 1114, 1115, 8, Timestamp},
	TimestampTZ: {"timestamp with time zone", "timestamptz", 1184, 1185, 8, TimestampTZ},
	Interval:    {"interval", "interval", 1186, 1187, 16, Interval},
	UUID:        {"uuid", "uuid", 2950, 2951, 16, UUID},
	Bytea:       {"bytea", "bytea", 17, 1001, -1, Bytea},
	JSON:        {"json", "json", 114, 199, -1, JSON},
	JSONB:       {"jsonb", "jsonb", 3802, 3807, -1, JSONB},
	Array:       {"anyarray", "array", 2277, 0, -1, Array},
	Void:        {"void", "void", 2278, 0, 4, Text},
	Inet:        {"inet", "inet", 869, 1041, -1, Inet},
	Enum:        {"anyenum", "anyenum", 3500, 0, -1, Enum},
}

// String returns the name that conclave's own dialect uses for the kind.
func (k Kind) String() string {
	if k <= Real {
		return [...]string{"NULL", "INT", "TEXT", "BOOL", "REAL"}[k]
	}
	return strings.ToUpper(kinds[k].short)
}

// Class returns the kind that represents values of this kind: Int for Int2, Text for Varchar.
func (k Kind) Class() Kind { return kinds[k].class }

// ShortName returns PostgreSQL's internal name of the kind, such as int4.
func (k Kind) ShortName() string { return kinds[k].short }

// IsNumber reports whether the kind is an integer, numeric or floating-point type.
func (k Kind) IsNumber() bool { return k.Class() == Int || k == Numeric || k.IsFloat() }

// IsFloat reports whether the kind is real or double precision.
func (k Kind) IsFloat() bool { return k == Real || k == Float4 }

// IsString reports whether the kind is a character type.
func (k Kind) IsString() bool { return k.Class() == Text || k == Char }

// Type is the static type of a column or an expression.
type Type struct {
	Kind Kind
	Elem Kind // of an Array
	// Len is the length of a string or the precision of a numeric. For a timestamp or time, it is
	// the number of fractional digits plus 1. It is 0 if there is no limit. In an array, Len and
	// Scale are those of the elements.
	Len   int32
	Scale int32 // of a numeric

	detail string // the name and labels of an enum, or an alias; see enum.go
}

// Of returns the type of a kind, without modifiers.
func Of(k Kind) Type { return Type{Kind: k} }

// ArrayOf returns the type of arrays of a kind.
func ArrayOf(k Kind) Type { return Type{Kind: Array, Elem: k} }

// Base returns t without modifiers.
func (t Type) Base() Type { return Type{Kind: t.Kind, Elem: t.Elem, detail: t.detail} }

// ArrayType returns the type of arrays of t, without modifiers.
func ArrayType(t Type) Type { return Type{Kind: Array, Elem: t.Kind, detail: t.detail} }

// Scalars lists the built-in kinds that a column or an element of an array can have.
func Scalars() (all []Kind) {
	for k := Int; k < Array; k++ {
		all = append(all, k)
	}
	return append(all, Inet)
}

// Scalar returns the type of the elements of an array, and any other type as it is.
func (t Type) Scalar() Type {
	if t.IsVector() {
		t.detail = ""
	}
	if t.Kind == Array {
		t.Kind, t.Elem = t.Elem, Null
	}
	return t
}

// FromOID returns the type with PostgreSQL's object identifier oid.
func FromOID(oid uint32) (Type, bool) {
	for k := Int; k <= Inet && oid != 0; k++ {
		switch oid {
		case kinds[k].oid:
			return Of(k), k != Array
		case kinds[k].arrayOID:
			return ArrayOf(k), true
		}
	}
	return Type{}, oid == 0 || oid == kinds[Null].oid
}

// OID returns PostgreSQL's object identifier of the type.
func (t Type) OID() uint32 {
	switch {
	case t.detail == InternalChar && t.Kind == Text:
		return 18
	case t.Kind == Enum:
		return t.enumOID()
	case t.Elem == Enum:
		return t.enumOID() + 1
	}
	if t.Kind == Array {
		return kinds[t.Elem].arrayOID
	}
	return kinds[t.Kind].oid
}

// Size returns pg_type.typlen: the size of a value in bytes, or a negative number if it varies.
func (t Type) Size() int16 { return kinds[t.Kind].size }

// Modifier returns pg_attribute.atttypmod.
func (t Type) Modifier() int32 {
	switch t = t.Scalar(); {
	case t.Len == 0:
		return -1
	// PostgreSQL adds 4, the size of a value's length header, for numerics and strings.
	case t.Kind == Numeric:
		return t.Len<<16 | t.Scale + 4
	case t.Kind.IsString():
		return t.Len + 4
	}
	return t.Len - 1
}

// String returns the type as PostgreSQL's format_type does.
func (t Type) String() string {
	switch name := kinds[t.Kind].name; {
	case t.Kind == Enum && t.detail != "":
		return t.LocalName()
	case t.Elem == Enum, t.Kind == Array && t.Len > 0:
		return t.Scalar().String() + "[]"
	case t.Kind == OID && t.detail != "":
		return t.detail
	case t.Kind == Array:
		return kinds[t.Elem].name + "[]"
	case t.Len == 0 && t.Kind == Char:
		return "bpchar"
	case t.Len == 0:
		return name
	case t.Kind == Numeric:
		return fmt.Sprintf("numeric(%d,%d)", t.Len, t.Scale)
	case t.Kind.IsString():
		return fmt.Sprintf("%s(%d)", name, t.Len)
	default:
		return strings.Replace(name, " ", fmt.Sprintf("(%d) ", t.Len-1), 1)
	}
}
