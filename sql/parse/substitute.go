package parse

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/types"
)

// NumParameters returns the highest n of a $n in st. The parameters in the body of a PREPARE do not
// count, because EXECUTE supplies them.
func NumParameters(st *Statement) int {
	highest := 0
	for t := range Scan(st.Text, false) {
		if t.Class == Parameter && st.Kind != Prepare {
			n, _ := strconv.Atoi(t.Text)
			highest = max(highest, n)
		}
	}
	return highest
}

// AssignedParameters returns the indexes, from 0, of the parameters that st assigns as they are: to a column, or
// to a parameter of a prepared statement.
func AssignedParameters(st *Statement) map[int]bool {
	var values []*Expr
	var items []Item
	switch {
	case st.Kind == Execute:
		values = st.Prepared.Args
	case st.Kind == Insert && st.Query != nil:
		items = st.Query.Items
	case st.Kind == Insert:
		values = slices.Concat(st.Rows...)
	case st.Kind == Update:
		items = st.Items
	}
	if st.Conflict != nil {
		items = slices.Concat(items, st.Conflict.Set)
	}
	for _, item := range items {
		values = append(values, item.Expr)
	}
	assigned := map[int]bool{}
	for _, e := range values {
		if e != nil && e.Op == Param {
			assigned[int(e.Value.N)-1] = true
		}
	}
	for _, cte := range st.With {
		maps.Copy(assigned, AssignedParameters(cte.Query))
	}
	return assigned
}

// Substitute returns the canonical text of st with a constant in place of each parameter. It works on
// tokens, so a $1 in a string or a quoted name stays. args must have NumParameters values. The parameters
// whose indexes in args are listed in kept stay too.
//
//	SELECT n - $1 FROM t WHERE s = $2    becomes    SELECT n - (-5) FROM t WHERE s = 'it''s'
func Substitute(st *Statement, args []types.Value, kept ...int) string {
	var b strings.Builder
	var previous Token
	copiedTo, hasKeys := 0, false
	for t, source := range Scan(st.Text, false) {
		hasKeys = hasKeys || t.IsWord("BY") || t.IsWord("DISTINCT")
		n, _ := strconv.Atoi(t.Text)
		hasArgument := t.Class == Parameter && 1 <= n && n <= len(args)
		if hasArgument && !slices.Contains(kept, n-1) {
			b.WriteString(st.Text[copiedTo:t.Offset])
			b.WriteString(formatConstant(args[n-1], hasKeys && mayPrecedeKey(previous)))
			copiedTo = t.Offset + len(source)
		}
		previous = t
	}
	b.WriteString(st.Text[copiedTo:])
	return b.String()
}

// mayPrecedeKey reports whether an element of ORDER BY, GROUP BY or DISTINCT ON can start after t.
func mayPrecedeKey(t Token) bool {
	isUnary := t.IsSign("+") || t.IsSign("-")
	return isUnary || t.IsWord("BY") || t.IsSign(",") || t.IsSign("(")
}

// formatConstant returns an expression for v that is one operand wherever it is written. A string
// gets its type from its context, as a parameter does. mayBeKey means that a bare integer could be
// read as the number of a column, as in ORDER BY 2.
func formatConstant(v types.Value, mayBeKey bool) string {
	switch v.Type {
	case types.Int:
		digits := parenthesizeNegative(v.Literal())
		if !mayBeKey {
			return digits
		}
		if v.N < math.MinInt32 || v.N > math.MaxInt32 {
			return digits + "::bigint"
		}
		return digits + "::integer"
	case types.Real:
		return formatFloat(v)
	case types.Bytea:
		return v.Literal() + "::bytea"
	case types.TimestampTZ:
		return v.Literal() + "::timestamptz"
	case types.Interval:
		return v.Literal() + "::interval"
	}
	return v.Literal()
}

// formatFloat prefers a decimal literal to a cast, so that arithmetic with a NUMERIC stays exact.
func formatFloat(v types.Value) string {
	f := v.Float()
	isNegativeZero := f == 0 && math.Signbit(f)
	if !v.IsFinite() || isNegativeZero {
		return "'" + v.String() + "'::float8"
	}
	digits := strconv.FormatFloat(f, 'g', -1, 64)
	if !strings.ContainsAny(digits, ".e") {
		digits += ".0"
	}
	return parenthesizeNegative(digits)
}

// parenthesizeNegative keeps a minus with its number, since :: binds more tightly.
func parenthesizeNegative(number string) string {
	if strings.HasPrefix(number, "-") {
		return "(" + number + ")"
	}
	return number
}
