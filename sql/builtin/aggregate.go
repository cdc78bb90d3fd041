package builtin

import (
	"math"
	"strings"

	"github.com/cockroachdb/apd/v3"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// IsAggregate reports whether name is an aggregate function.
func IsAggregate(name string) bool {
	switch name {
	case "count", "sum", "avg", "min", "max", "string_agg", "array_agg", "bool_and", "bool_or",
		"every", "json_agg", "jsonb_agg":
		return true
	}
	return isDispersion(name) || isObjectAgg(name)
}

// JSONAggOfLines is json_agg of rows or arrays, of which PostgreSQL starts each on a new line.
const JSONAggOfLines = "json_agg of lines"

func isObjectAgg(name string) bool {
	return name == "json_object_agg" || name == "jsonb_object_agg"
}

// AggregateArity returns the number of arguments of an aggregate other than count(*).
func AggregateArity(name string) int {
	if name == "string_agg" || isObjectAgg(name) {
		return 2
	}
	return 1
}

// isDispersion reports whether name is a variance or a standard deviation.
func isDispersion(name string) bool {
	switch name {
	case "variance", "var_samp", "var_pop", "stddev", "stddev_samp", "stddev_pop":
		return true
	}
	return false
}

// AggregateType returns the type of an aggregate of values of type arg, and whether it accepts
// them.
func AggregateType(name string, arg types.Type, postgres bool) (types.Type, bool) {
	k, isInt := arg.Kind, arg.Kind.Class() == types.Int
	if isDispersion(name) {
		t, _ := AggregateType("avg", arg, postgres)
		return t, k.IsNumber()
	}
	switch name {
	case "count":
		return types.Of(types.Int), true
	case "sum":
		if isInt && k == types.Int && postgres {
			k = types.Numeric
		} else if isInt {
			k = types.Int
		}
		return types.Of(k), k.IsNumber() || k == types.Interval
	case "avg":
		if isInt {
			k = types.Numeric
		} else if k.IsFloat() {
			k = types.Real
		}
		return types.Of(k), k.IsNumber() || k == types.Interval
	case "min", "max":
		if k == types.Varchar {
			return types.Of(types.Text), true
		}
		// PostgreSQL has no min or max of bool, nor of the kinds from UUID on, except arrays.
		return arg.Base(), k != types.JSON &&
			(!postgres || k != types.Bool && (k < types.UUID || k >= types.Array))
	case "string_agg":
		return types.Of(types.Text), k.IsString()
	case "array_agg":
		return types.ArrayType(arg), k != types.Array
	case "json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg":
		return typeNamed(name[:strings.IndexByte(name, '_')]), true
	}
	// The remaining aggregates are bool_and, bool_or and every.
	return arg, k == types.Bool
}

// KeepsNull reports whether an aggregate takes NULL as a value, instead of ignoring it.
func KeepsNull(name string) bool {
	return name == "array_agg" || name == "json_agg" || name == "jsonb_agg" || isObjectAgg(name) ||
		name == JSONAggOfLines
}

// Accumulator is the state of an aggregate over one group. The zero value has seen no row.
type Accumulator struct {
	// count is the number of rows added.
	count int64
	// value is the sum, minimum or maximum so far. For an aggregate that collects its inputs in
	// values, value.N is their size in bytes. For a variance, values[0] is the sum of the squares.
	value  types.Value
	values []types.Value
	// pending is the part of a sum of numerics that is not yet in value, as digits of which
	// pendingScale follow the point. It spares most rows the conversion of the sum from and to text.
	pending      int64
	pendingScale int32
}

// Add adds the arguments of one row to the aggregate name, whose result has the given kind.
func (a *Accumulator) Add(c *Context, name string, kind types.Kind,
	args []types.Value) (err *sqlerr.Error) {
	a.count++
	if name == "count" {
		return nil
	}
	switch v := args[0]; name {
	case "sum", "avg":
		if v.Type == types.Numeric && a.count > 1 {
			return a.addNumeric(v)
		}
		a.value, err = addUp(c, a.value, v, kind)
	case "min", "bool_and", "every":
		if a.count == 1 || v.Compare(a.value) <= 0 {
			a.value = v
		}
	case "max", "bool_or":
		if a.count == 1 || v.Compare(a.value) >= 0 {
			a.value = v
		}
	default:
		if isDispersion(name) {
			return a.addSquare(v)
		}
		// args[1] is the separator, or the value for the key v.
		if name == "string_agg" && a.count > 1 {
			a.values = append(a.values, args[1])
		} else if isObjectAgg(name) {
			a.values, v = append(a.values, v), args[1]
		}
		a.values, a.value.N = append(a.values,
			v), a.value.N+int64(len(v.S))+1
		if a.value.N > 1<<20 {
			return TooLong()
		}
	}
	return err
}

// Kept returns the number of values that the accumulator holds.
func (a *Accumulator) Kept() int { return len(a.values) }

// addNumeric adds v to a sum that is not empty.
func (a *Accumulator) addNumeric(v value) (err *sqlerr.Error) {
	coefficient, scale, isShort := types.SplitShortDecimal(v)
	if !isShort {
		a.value, err = types.DecimalOp('+', a.value, v)
		return err
	}
	if scale != a.pendingScale || max(a.pending, -a.pending) > math.MaxInt64/2 {
		err = a.flushPending()
	}
	a.pending += coefficient
	a.pendingScale = scale
	return err
}

// flushPending adds the pending part of a sum to its value. Even a zero can raise its scale.
func (a *Accumulator) flushPending() *sqlerr.Error {
	if a.pending == 0 && a.pendingScale == 0 {
		return nil
	}
	pending, err := types.OfDecimal(apd.New(a.pending, -a.pendingScale))
	a.value = exact('+', a.value, pending, &err)
	a.pending = 0
	return err
}

// addUp adds v to a sum. Integers turn into a numeric when they exceed 64 bits.
func addUp(c *Context, sum, v value, kind types.Kind) (value, *sqlerr.Error) {
	switch {
	case sum.IsNull():
		return v, nil
	case v.Type == types.Interval:
		return add(c, sum, v)
	case v.Type.IsFloat():
		return types.FloatOp('+', sum, v, kind)
	// Both operands are within half the range of int64, so their sum cannot overflow.
	case sum.Type == types.Int && max(sum.N, v.N) < math.MaxInt64/2 &&
		min(sum.N, v.N) > math.MinInt64/2:
		return types.OfInt(sum.N + v.N), nil
	}
	return types.DecimalOp('+', sum, v)
}

// Result returns the value of the aggregate, which has type t.
func (a *Accumulator) Result(c *Context, name string, t types.Type) (types.Value, *sqlerr.Error) {
	if err := a.flushPending(); err != nil {
		return value{}, err
	}
	switch n := types.OfInt(a.count); {
	case name == "count":
		return n, nil
	case a.count == 0:
		return value{}, nil
	case name == "sum":
		return types.Cast(a.value, t, true, nil)
	case isDispersion(name):
		return a.dispersion(name, t)
	case name == "avg" && t.Kind == types.Interval:
		return divideInterval(a.value, n.Float())
	case name == "avg":
		return Arithmetic('/', a.value, n, t.Kind)
	case name == "string_agg":
		return join(c, a.values, "")
	case name == "array_agg":
		return types.OfArray(t.Elem, a.values), nil
	case isObjectAgg(name):
		v, err := jsonObject(c, a.values, t.Kind)
		if err == nil && t.Kind == types.JSON { // PostgreSQL pads the braces
			v.S = "{ " + v.S[1:len(v.S)-1] + " }"
		}
		return v, err
	case a.values != nil:
		for i := 1; i < len(a.values) && name == JSONAggOfLines; i++ {
			if v := a.values[i]; !v.IsNull() {
				a.values[i] = value{Type: types.JSON, S: "\n " + toJSON(c, v)}
			}
		}
		return jsonArray(c, a.values, t.Kind)
	}
	return a.value, nil
}

// addSquare adds v to the sum, and its square to the sum of the squares. Both are exact numerics,
// so that their difference loses no digits.
func (a *Accumulator) addSquare(v value) (err *sqlerr.Error) {
	if a.count == 1 {
		a.value, a.values = types.OfInt(0), []value{types.OfInt(0)}
	}
	if v.Type.IsFloat() { // with all its digits, which a cast would not keep
		v = types.OfText(types.OfReal(v.Float()).Text(nil))
	}
	if v, err = types.Cast(v, types.Of(types.Numeric), true, nil); err != nil {
		return err
	}
	a.value, a.values[0] = exact('+', a.value, v, &err), exact('+', a.values[0],
		exact('*', v, v, &err), &err)
	return err
}

// exact is types.DecimalOp for a chain of operations. It does nothing once *err is set.
func exact(op byte, x, y value, err **sqlerr.Error) (v value) {
	if *err == nil {
		v, *err = types.DecimalOp(op, x, y)
	}
	return v
}

// dispersion returns the variance (n Σx² - (Σx)²) / (n m), or its square root. m is n for a
// population, and n-1 for a sample.
func (a *Accumulator) dispersion(name string, t types.Type) (v value, err *sqlerr.Error) {
	n, m := a.count, a.count-1
	if strings.HasSuffix(name, "_pop") {
		m = n
	}
	if m == 0 {
		return value{}, nil
	}
	v = exact('-', exact('*', types.OfInt(n), a.values[0], &err),
		exact('*', a.value, a.value, &err), &err)
	if err != nil || v.Decimal().IsZero() {
		v, _ = types.Cast(types.OfInt(0), t, true, nil)
		return v, err
	}
	if v = exact('/', v, types.OfInt(n*m), &err); err == nil && strings.HasPrefix(name, "stddev") {
		d := v.Decimal()
		_, _ = apd.BaseContext.WithPrecision(uint32(len(v.S))+20).Sqrt(d, d) // d is positive
		v, err = types.Round(d, v.Scale(), apd.RoundHalfUp)
	}
	if err != nil {
		return v, err
	}
	return types.Cast(v, t, true, nil)
}
