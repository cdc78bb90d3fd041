package types_test

import (
	"cmp"
	"testing"
	"time"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The expected values are PostgreSQL's. See the chapters "Data Types" and "Functions and Operators"
// of its manual. An error is given by its SQLSTATE.

func mustParse(t *testing.T, kind types.Kind, text string) types.Value {
	t.Helper()
	v, err := types.Parse(text, types.Of(kind), time.UTC)
	if err != nil {
		t.Fatalf("%v %q: %v", kind, text, err)
	}
	return v
}

func textOrState(v types.Value, err *sqlerr.Error) string {
	if err != nil {
		return err.State
	}
	return v.Text(time.UTC)
}

func TestCast(t *testing.T) {
	for _, c := range []struct {
		rule       string
		from, to   types.Kind
		text, want string
	}{
		{"a number may have spaces around it", types.Text, types.Int2, " -32768 ", "-32768"},
		{"smallint has 16 bits", types.Text, types.Int2, "32768", "22003"},
		{"integer has 32 bits", types.Int, types.Int4, "-2147483649", "22003"},
		{"the text of an integer has no fraction", types.Text, types.Int4, "1.0", "22P02"},
		{"numeric rounds half away from zero", types.Numeric, types.Int4, "-2.5", "-3"},
		{"a float rounds half to even", types.Real, types.Int4, "2.5", "2"},
		{"rounding can overflow", types.Numeric, types.Int2, "32767.5", "22003"},
		{"2^63 is no bigint", types.Real, types.Int, "9223372036854775808", "22003"},
		{"numeric keeps its scale", types.Text, types.Numeric, "1.500e1", "15.00"},
		{"a float of 15 digits has no exponent", types.Text, types.Real, "1e14", "100000000000000"},
		{"a float of 16 digits has an exponent", types.Text, types.Real, "1e15", "1e+15"},
		{"real overflows", types.Real, types.Float4, "1e39", "22003"},
		{"a boolean may be a unique prefix", types.Bool, types.Text, "of", "false"},
		{"o is both on and off", types.Text, types.Bool, "o", "22P02"},
		{"2000 is a leap year", types.Text, types.Date, "2000-02-29", "2000-02-29"},
		{"1900 is no leap year", types.Text, types.Date, "1900-02-29", "22008"},
		{"a date is rounded down, also before 2000", types.Timestamp, types.Date, "1999-12-31 23:59:59", "1999-12-31"},
		{"timestamp ignores a zone", types.Text, types.Timestamp, "2020-01-01 01:00+02", "2020-01-01 01:00:00"},
		{"timestamptz applies a zone", types.Text, types.TimestampTZ, "2020-01-01 01:00-02:30", "2020-01-01 03:30:00+00"},
		{"hours do not become days", types.Text, types.Interval, "14 months 25 hours", "1 year 2 mons 25:00:00"},
		{"a fraction of a month becomes days", types.Text, types.Interval, "1.5 months", "1 mon 15 days"},
		{"jsonb sorts short keys first, and keeps the last", types.Text, types.JSONB, `{"aa":1,"b":2,"b":3}`, `{"b": 3, "aa": 1}`},
	} {
		got := textOrState(types.Cast(mustParse(t, c.from, c.text), types.Of(c.to), true, time.UTC))
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestArithmetic(t *testing.T) {
	for _, c := range []struct {
		rule           string
		kind           types.Kind
		a, op, b, want string
	}{
		{"division truncates towards zero", types.Int4, "-7", "/", "2", "-3"},
		{"a remainder has the sign of the dividend", types.Int4, "-7", "%", "2", "-1"},
		{"a remainder needs a divisor", types.Int4, "1", "%", "0", "22012"},
		{"a sum overflows its own type", types.Int2, "32767", "+", "1", "22003"},
		{"a difference reaches the minimum", types.Int, "-1", "-", "9223372036854775807", "-9223372036854775808"},
		{"the minimum has no negative", types.Int, "0", "-", "-9223372036854775808", "22003"},
		{"a product overflows", types.Int, "-1", "*", "-9223372036854775808", "22003"},
		{"a quotient overflows", types.Int, "-9223372036854775808", "/", "-1", "22003"},
		{"a sum has the larger scale", types.Numeric, "1.5", "+", "1.50", "3.00"},
		{"a product adds the scales", types.Numeric, "1.5", "*", "1.50", "2.250"},
		{"a quotient has at least 16 digits", types.Numeric, "20", "/", "3", "6.6666666666666667"},
		{"numeric has no negative zero", types.Numeric, "-1", "*", "0.0", "0.0"},
		{"a float does not overflow to infinity", types.Real, "1e308", "*", "10", "22003"},
		{"an infinite operand is no overflow", types.Real, "Infinity", "+", "1", "Infinity"},
		{"a float is not divided by zero", types.Real, "1", "/", "0", "22012"},
	} {
		a, b := mustParse(t, c.kind, c.a), mustParse(t, c.kind, c.b)
		var got string
		switch c.kind {
		case types.Numeric:
			got = textOrState(types.DecimalOp(c.op[0], a, b))
		case types.Real:
			got = textOrState(types.FloatOp(c.op[0], a, b, c.kind))
		default:
			got = textOrState(types.IntOp(c.op[0], a.N, b.N, c.kind))
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestAddInterval(t *testing.T) {
	for _, c := range []struct{ rule, start, interval, want string }{
		{"a month ends on its last day", "2024-01-31", "1 month", "2024-02-29 00:00:00"},
		{"months are added before days", "2023-01-28", "1 month 3 days", "2023-03-03 00:00:00"},
		{"a year before a leap day has none", "2024-02-29", "-1 year", "2023-02-28 00:00:00"},
	} {
		start, interval := mustParse(t, types.Timestamp, c.start), mustParse(t, types.Interval, c.interval)
		if got := textOrState(types.AddInterval(start, interval, time.UTC)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestCompare(t *testing.T) {
	for _, c := range []struct {
		rule string
		kind types.Kind
		a, b string
		want int
	}{
		{"the scale does not count", types.Numeric, "1.0", "1.00", 0},
		{"numbers do not sort as text", types.Numeric, "9", "10", -1},
		{"both zeros are equal", types.Real, "-0", "0", 0},
		{"NaN is the largest float", types.Real, "Infinity", "NaN", -1},
		{"NaN equals itself", types.Real, "NaN", "NaN", 0},
		{"text counts trailing spaces", types.Text, "a", "a ", -1},
		{"char ignores trailing spaces", types.Char, "a", "a ", 0},
		{"a month counts as 30 days", types.Interval, "1 month", "720 hours", 0},
		{"a JSON string is less than a number", types.JSONB, `"z"`, "1", -1},
		{"a shorter JSON array is less", types.JSONB, "[9]", "[1, 1]", -1},
	} {
		a, b := mustParse(t, c.kind, c.a), mustParse(t, c.kind, c.b)
		forward, backward := cmp.Compare(a.Compare(b), 0), cmp.Compare(b.Compare(a), 0)
		if forward != c.want || backward != -c.want {
			t.Errorf("%s: got %d, and %d in reverse; want %d", c.rule, forward, backward, c.want)
		}
		if isSame := a.Canonical() == b.Canonical(); isSame != (c.want == 0) {
			t.Errorf("%s: exactly the equal values must have the same canonical form", c.rule)
		}
	}
}
