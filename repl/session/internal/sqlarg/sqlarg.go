// Package sqlarg converts the Go arguments of ExecuteSQL to SQL constants.
//
// The place of a parameter is the type that its statement implies for it. An argument becomes the text that pgx
// would send for that type, which as a quoted constant takes its type from the same place. Where that could not
// matter, or the place says too little, the argument becomes a constant of its own type instead.
package sqlarg

import (
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgtype"

	"conclave/sql/types"
)

// Argument is the Go value for a parameter.
type Argument struct {
	// Own is the argument with the type that its Go type implies. It is NULL if there is no such type.
	Own    types.Value
	ownErr error // why there is no such type
	value  any
}

// New returns the argument with the given value.
func New(value any) Argument {
	own, err := ownValue(value)
	return Argument{Own: own, ownErr: err, value: value}
}

// NeedsPlace reports whether the result of ValueFor can depend on the place.
func (a Argument) NeedsPlace() bool {
	_, isString := a.value.(string)
	return a.ownErr != nil || (!isString && !a.Own.IsNull())
}

// ValueFor returns the constant for a place, which is zero if it is unknown. isAssigned means that the parameter is
// the value of a column, and no operand of an expression.
func (a Argument) ValueFor(place types.Type, isAssigned bool) (types.Value, error) {
	v, err := a.Own, a.ownErr
	if !a.keepsOwnType(place.Kind, isAssigned) {
		encoded, encodeErr := encode(a.value, place)
		// With its own type, an argument that pgx refuses gets the usual error of SQL, unless the place is a
		// string: an assignment casts any type to that.
		if encodeErr == nil || a.ownErr != nil || place.Kind.IsString() {
			v, err = encoded, encodeErr
		}
	}
	if v.Type == types.Text && (!utf8.ValidString(v.S) || strings.Contains(v.S, "\x00")) {
		return v, errors.New("text must be UTF-8 without NUL. Pass other data as a []byte for a BYTEA")
	}
	return v, err
}

func (a Argument) keepsOwnType(place types.Kind, isAssigned bool) bool {
	own := a.Own.Type
	_, isTime := a.value.(time.Time)
	switch {
	case place == types.Null:
		return true
	// A time that is out of range must not become a text, merely because its place implies no type.
	case isTime && place == types.Text && !isAssigned:
		return true
	case a.ownErr != nil:
		return false
	case own == place && own != types.Text:
		return true
	// SQL rounds a float for an integer, and refuses one that is out of range. pgx would truncate either.
	case own.IsNumber() && place.IsNumber() && (place != types.Numeric || !isAssigned):
		return true
	case isAssigned, own == types.Text, own == types.Bytea, place == types.JSON, place == types.JSONB:
		return false
	// Other places say nothing about a time: $1 < $2 implies text, and $1 - interval '1 day' an interval.
	case own == types.TimestampTZ:
		return place != types.Date && place != types.Time && place != types.Timestamp
	case own == types.Interval:
		return !place.IsNumber()
	}
	// SELECT $1 implies text too.
	return true
}

// encode returns the text that pgx would send for a value, or NULL.
func encode(value any, place types.Type) (types.Value, error) {
	// pgx sends the bytes of a UUID in the binary format.
	if raw, isBytes := value.([]byte); isBytes && place.Kind == types.UUID && len(raw) == 16 {
		value = [16]byte(raw)
	}
	oid := place.OID()
	// For an array of integers, pgx would truncate each float. With all its digits, SQL refuses a fraction.
	if place.Elem.Class() == types.Int {
		oid = types.ArrayOf(types.Numeric).OID()
	}
	text, err := pgtype.NewMap().Encode(oid, pgtype.TextFormatCode, value, []byte{})
	switch {
	case err != nil:
		return types.Value{}, fmt.Errorf("this %T cannot be converted to %v. Convert it in Go first", value, place)
	case text == nil:
		return types.Value{}, nil
	}
	return types.OfText(string(text)), nil
}

func ownValue(value any) (types.Value, error) {
	// database/sql would make an integer of a duration.
	if pointer, isPointer := value.(*time.Duration); isPointer && pointer != nil {
		value = *pointer
	}
	if d, isDuration := value.(time.Duration); isDuration {
		return types.OfInterval(0, 0, d.Microseconds()), nil
	}
	converted, err := driver.DefaultParameterConverter.ConvertValue(value)
	if err != nil {
		return types.Value{}, fmt.Errorf("%w. %s", err, advice)
	}
	switch v := converted.(type) {
	case nil:
		return types.Value{}, nil
	case string:
		return types.OfText(v), nil
	case int64:
		return types.OfInt(v), nil
	case float64:
		return types.OfReal(v), nil
	case bool:
		return types.OfBool(v), nil
	case []byte:
		if v == nil {
			return types.Value{}, nil
		}
		return types.Value{Type: types.Bytea, S: string(v)}, nil
	case time.Time:
		if year := v.UTC().Year(); year < 1 || year > 9999 {
			return types.Value{}, fmt.Errorf("the year %d is not between 1 and 9999", year)
		}
		return types.OfTime(v), nil
	}
	return types.Value{}, fmt.Errorf("unsupported type %T. %s", value, advice)
}

const advice = "Cast the parameter, or pass a string, an integer that fits int64, a float, a bool, a time.Time, " +
	"a time.Duration, a []byte or nil"
