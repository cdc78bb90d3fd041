package fault

import (
	"slices"
	"strconv"

	"conclave/util/text/lazy"
)

// This file finds the arithmetic that a retry has repeated on a column, and the other inputs of that arithmetic.
// The text of n = n - fee does not show whether the retry has changed n, so the run has no verdict. A program that
// is idempotent by design leaves a sign in its first attempt, and passes:
//
//	SET n = n + pending, pending = 0                                  it empties another input
//	SET n = n + (SELECT count(*) FROM queue); DELETE FROM queue       it deletes the rows of an input
//	SET n = CASE WHEN paid THEN n ELSE n - 30 END, paid = true        it gives a constant to a column that the CASE tests

// mayChangeAgain reports whether an assignment of w repeats arithmetic on its own column, without such a sign.
func (p pair) mayChangeAgain(w *write, a assignment) bool {
	isRepeated := slices.ContainsFunc(p.earlier(w), func(e *write) bool {
		_, isSameValue := assignsSame(e, w, a)
		return isSameValue && p.hitsSameRow(e, w) != no
	})
	if !isRepeated || !w.computesFromOld(a) {
		return false
	}
	return !slices.ContainsFunc(p.first.writes, func(e *write) bool { return p.neutralizes(e, w, a) })
}

// computesFromOld reports whether an assignment of w has arithmetic on its own column. That is true of
// greatest(n - 30, 0), and false of greatest(n, now() - $1).
func (w *write) computesFromOld(a assignment) bool {
	uses := w.usesOfOld(a.value, a.column)
	for i := range a.value {
		if !a.value.isArithmeticAt(i) {
			continue
		}
		start, end := a.value.expressionAround(i)
		if a.value.isAt(i, "||") && !w.mayAppend(a.value[start:end], a.column) {
			continue
		}
		if slices.ContainsFunc(uses, func(use int) bool { return start <= use && use < end }) {
			return true
		}
	}
	return false
}

// isArithmeticAt reports whether term i is an arithmetic operator, or concatenates its operands. The minus of
// data - 'key' is neither: it removes a field from JSON.
func (ts terms) isArithmeticAt(i int) bool {
	isBeforeConstant := i+1 < len(ts) && ts[i+1].isConstant
	switch {
	case ts.isAt(i, "-") && isBeforeConstant:
		return startsWithNumber(ts[i+1].text)
	case ts.isAt(i, "concat", "concat_ws"):
		return ts.isAt(i+1, "(")
	}
	return ts.isAt(i, "+", "-", "*", "/", "^", "||")
}

// mayAppend reports whether a chain of || in w can make a column longer each time. It cannot if each operand is the
// column, an empty constant, or a JSON object, which counts as merged. Beside an object, a part of the column such as
// doc->'tags' counts as the column.
func (w *write) mayAppend(chain terms, column string) bool {
	var operands []terms
	for _, operand := range chain.split("||") {
		operands = append(operands, w.resolve(operand.core()).core())
	}
	isMerge := slices.ContainsFunc(operands, terms.isObject)
	return slices.ContainsFunc(operands, func(operand terms) bool {
		constant, isConstant := constantOf(operand)
		isEmpty := isConstant && !changesOperand("||", constant)
		isOwn := (isMerge || operand.isColumn(column)) && w.usesOld(operand, column)
		return !isEmpty && !isOwn && !operand.isObject()
	})
}

// isObject reports whether an operand is itself a JSON object. An array that contains one is not.
func (ts terms) isObject() bool {
	constant, _ := constantOf(ts)
	return isJSONObject(constant) || (ts.isAt(0, "jsonb_build_object") && ts.index(")") == len(ts)-1)
}

// expressionBounds has the words at which an arithmetic expression ends.
var expressionBounds = []string{",", "when", "then", "else", "and", "or", "=", "<>", "!=", "<", "<=", ">", ">="}

// expressionAround returns the bounds of the arithmetic expression whose operator is term i.
func (ts terms) expressionAround(i int) (start, end int) {
	depth := ts[i].depth
	isInside := func(t term) bool { return t.depth > depth || (t.depth == depth && !t.is(expressionBounds...)) }
	start, end = i, i
	for start > 0 && isInside(ts[start-1]) {
		start--
	}
	for end < len(ts) && isInside(ts[end]) {
		end++
	}
	return start, end
}

// neutralizes reports whether e, a write of the first attempt, has emptied another input of an assignment of w, or
// has given a constant to a column that its CASE tests. An input that the attempt also fills does not count, since the
// retry fills it again. Nor does an input that makes the result NULL, as the sum of no rows does.
func (p pair) neutralizes(e, w *write, a assignment) bool {
	sources := w.withSources(a.value)
	replacesNull := sources.has("coalesce", "case")
	if e.verb == "delete" {
		mayBeNull := a.value.has("select") && !replacesNull && !sources.has("count")
		return sources.readsTable(e.table) && !insertsInto(p.first.writes, e.table) && !mayBeNull
	}
	isInputOf := func(expression terms, column string) bool {
		isOfSameRow := e.table == w.table && column != a.column && p.hitsSameRow(e, w) != no
		return (isOfSameRow && w.usesOld(expression, column)) || w.withSources(expression).readsColumn(e.table, column)
	}
	for _, set := range e.assignments() {
		isEmptied := e.empties(set) && isInputOf(a.value, set.column) && p.first.onlyEmpties(e.table, set.column)
		mayBeNull := e.assignsNull(set) && !replacesNull
		isTested := slices.ContainsFunc(a.value.caseTests(), func(test terms) bool { return isInputOf(test, set.column) })
		if (isEmptied && !mayBeNull) || (isTested && e.assignsConstant(set)) {
			return true
		}
	}
	return false
}

// mayChangeOnlyOtherColumns reports whether a row that the retry has changed can still have its old value in the
// column of a. That is so if the first attempt has changed what the assignment reads in another table, so that the
// retry may add 0, and the retry also sets a column such as updated_at.
func (p pair) mayChangeOnlyOtherColumns(w *write, a assignment) bool {
	sources := w.withSources(a.value)
	changesInput := func(e *write) bool {
		isRead := func(set assignment) bool { return sources.has(set.column) }
		isOtherSource := e.table != w.table && sources.readsTable(e.table)
		return isOtherSource && (e.verb != "update" || slices.ContainsFunc(e.assignments(), isRead))
	}
	setsOtherColumn := func(other *write) bool {
		isOther := func(set assignment) bool { return set.column != a.column }
		return other.table == w.table && slices.ContainsFunc(other.assignments(), isOther)
	}
	return slices.ContainsFunc(p.first.writes, changesInput) && slices.ContainsFunc(p.retry.writes, setsOtherColumn)
}

// onlyEmpties reports whether the attempt gives a column no other value than 0 or NULL. Arithmetic on the column is
// judged by itself, so it does not count.
func (a *attempt) onlyEmpties(table, column string) bool {
	for _, w := range a.writes {
		for _, set := range w.assignments() {
			if w.table == table && set.column == column && !w.empties(set) && !w.computesFromOld(set) {
				return false
			}
		}
	}
	return true
}

// empties reports whether an assignment of w sets its column to 0 or NULL.
func (w *write) empties(a assignment) bool {
	value := w.resolve(a.value).core()
	if len(value) != 1 {
		return false
	}
	number, err := strconv.ParseFloat(value[0].text, 64)
	return w.assignsNull(a) || (err == nil && number == 0)
}

// assignsNull reports whether an assignment of w sets its column to NULL.
func (w *write) assignsNull(a assignment) bool {
	value := w.resolve(a.value).core()
	return len(value) == 1 && (value[0].isNull || value[0].is("null"))
}

// timeText matches a constant that has a date or a time of day, or that PostgreSQL reads as the present.
var timeText = lazy.Regexp(`(?i)\d{4}-\d\d-\d\d|\d\d:\d\d|^(now|today)$`)

// assignsConstant reports whether an assignment of w sets its column to NULL, or to a constant that is no time. A CASE
// that tests a time is usually the window of a rate limit, within which the retry counts again.
func (w *write) assignsConstant(a assignment) bool {
	constant, isConstant := constantOf(w.resolve(a.value.core()).core())
	_, isUnixTime := parseTime(constant)
	return w.assignsNull(a) || (isConstant && !isUnixTime && !timeText().MatchString(constant))
}

// caseTests returns the conditions of each CASE in the terms, and the operand of CASE x WHEN.
func (ts terms) caseTests() (tests []terms) {
	for i, t := range ts {
		if t.is("case", "when") && !ts.isAt(i+1, "when") {
			tests = append(tests, ts[i+1:].before("when", "then"))
		}
	}
	return tests
}

// withSources returns an expression of w, followed by the parts of the statement from which it takes values: the FROM
// clause of an UPDATE, and the queries of WITH.
func (w *write) withSources(expression terms) terms {
	all := slices.Clone(expression)
	from := w.own.after("set").after("from").before("where", "returning")
	for i, t := range expression {
		if expression.isAt(i+1, ".") && from.has(t.text) {
			all = append(all, from...)
			break
		}
	}
	for i, t := range slices.Backward(w.terms) { // a query of WITH can name the earlier ones
		isQueryName := t.depth == 0 && w.terms.isAt(i+1, "as") && w.terms.isAt(i+2, "(")
		if isQueryName && all.readsTable(t.text) {
			all = append(all, w.terms[i+2:].before(")")...)
		}
	}
	return all
}

// readsTable reports whether the terms name a table other than as the qualifier of a column.
func (ts terms) readsTable(table string) bool {
	for i, t := range ts {
		if t.is(table) && !ts.isAt(i+1, ".") {
			return true
		}
	}
	return false
}

func (ts terms) readsColumn(table, column string) bool { return ts.readsTable(table) && ts.has(column) }
