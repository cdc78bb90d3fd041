package warning

import (
	"strings"

	"conclave/sql/parse"
	"conclave/util/text/lazy"
)

// This file has the rules for valid SQL that is nearly always a mistake.

const codeNullComparison = "NULL_COMPARISON"

// ForCondition returns a warning if the condition of a write, which may be nil, compares with NULL.
func ForCondition(where *parse.Expr) Warning {
	isNull := func(e *parse.Expr) bool { return e.Op == parse.Literal && e.Value.IsNull() }
	comparesWithNull := func(e *parse.Expr) bool {
		return (e.Op == parse.Eq || e.Op == parse.Ne) && (isNull(e.L) || isNull(e.R))
	}
	if where == nil || where.Find(comparesWithNull) == nil {
		return Warning{}
	}
	return newf(codeNullComparison, "a comparison with NULL is true of no row: write IS NULL or IS NOT NULL")
}

// reversedOperator matches an UPDATE with an assignment such as n =- 7 before any quote or comment. The
// space after the sign tells it from n=-7.
var reversedOperator = lazy.Regexp(`(?is)^([^'"$#/-]*?(?:\bSET\s|,)\s*)(\w+)\s*=([-+]) (.*)`)

// ForAssignment returns a warning if an UPDATE, as it was typed, has =- or =+ for -= or +=. meant is the
// statement that subtracts or adds.
func ForAssignment(update string) (w Warning, meant string) {
	if !strings.Contains(update, "=- ") && !strings.Contains(update, "=+ ") {
		return Warning{}, ""
	}
	match := reversedOperator().FindStringSubmatch(update)
	if match == nil {
		return Warning{}, ""
	}
	before, column, sign, rest := match[1], match[2], match[3], match[4]
	w = newf(codeSpelling, "=%[1]s replaces the value of %[2]s, because %[1]s is only a sign here", sign, column)
	return w, before + column + " = " + column + " " + sign + " " + rest
}
