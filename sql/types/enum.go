package types

import (
	"hash/crc32"
	"slices"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// The type of an enum carries its name and labels, so that a value can be parsed without the
// catalog. The value has its label in S, and its position among the labels in N.

// EnumOf returns an enum type. name is the key of its descriptor, and local its name in its schema.
func EnumOf(name, local string, labels []string) Type {
	return Type{Kind: Enum, detail: strings.Join(append([]string{name, local}, labels...), "\x00")}
}

// Aliased returns t under another name, which changes only how its values are written and
// subscripted: regclass for an OID, or int2vector for an array.
func (t Type) Aliased(name string) Type {
	t.detail = name
	return t
}

// InternalChar is the alias of a text of one byte in the catalog, which PostgreSQL calls "char".
const InternalChar = `"char"`

// Name returns the name that EnumOf or Aliased has given to t or its elements, or "".
func (t Type) Name() string {
	name, _, _ := strings.Cut(t.detail, "\x00")
	return name
}

// IsEnum reports whether t is an enum, or an array of one.
func (t Type) IsEnum() bool { return t.Kind == Enum || t.Elem == Enum }

// IsVector reports whether t is int2vector or oidvector: an array whose subscripts start at 0.
func (t Type) IsVector() bool { return t.Kind == Array && strings.HasSuffix(t.Name(), "vector") }

// LocalName returns the name of an enum without its schema.
func (t Type) LocalName() string {
	_, rest, _ := strings.Cut(t.detail, "\x00")
	local, _, _ := strings.Cut(rest, "\x00")
	return local
}

// Labels returns the labels of an enum, in order.
func (t Type) Labels() []string { return strings.Split(t.detail, "\x00")[2:] }

// WithEnum returns t, which is an enum or an array of one, with another enum in its place.
func (t Type) WithEnum(enum Type) Type {
	t.detail = enum.detail
	return t
}

// enumOID returns the object identifier of an enum. That of its array type is the next.
func (t Type) enumOID() uint32 {
	const firstUserOID = 16384
	return firstUserOID + crc32.ChecksumIEEE([]byte(t.Name()+"\x00type"))>>3<<1
}

// parseEnum parses a label. A type without labels accepts any: it is that of the elements of an
// array value, which has been checked.
func parseEnum(label string, t Type) (Value, *sqlerr.Error) {
	if t.detail == "" {
		return Value{Type: Enum, S: label}, nil
	}
	n := slices.Index(t.Labels(), label)
	if n < 0 {
		return Value{}, sqlerr.New(sqlerr.InvalidText, "invalid input value for enum %s: %q",
			t.LocalName(), phrase.Cut(label, 60)).
			Advise("Its labels are %s.", phrase.Cut(phrase.And(t.Labels()), 200))
	}
	return Value{Type: Enum, N: int64(n), S: label}, nil
}

// isOtherEnum reports whether a and b are two different enums.
func isOtherEnum(a, b Type) bool {
	return a.IsEnum() && b.IsEnum() && a.detail != "" && b.detail != "" && a.Name() != b.Name()
}
