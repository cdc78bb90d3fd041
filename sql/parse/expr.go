package parse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file parses expressions by precedence climbing. A level is the precedence of an operator.

// Operator precedence, from lowest to highest, as in PostgreSQL.
const (
	levelOr = iota + 1
	levelAnd
	levelNot
	levelIs
	levelCompare
	levelIn
	levelConcat // and all operators not listed
	levelAdd
	levelMul
	levelPower
	levelZone
	levelSign
	levelCast
)

// maxExprSize limits the size of an expression, and so the recursion depth of code that walks it.
const maxExprSize = 10_000

// expr parses a whole expression. Its size does not count toward that of an enclosing one.
func (p *parser) expr() *Expr {
	outer := p.size
	e := p.binary(levelOr)
	p.size = outer
	return e
}

func (p *parser) exprs() (list []*Expr) {
	for more := true; more; more = p.accept(",") {
		list = append(list, p.expr())
	}
	return list
}

// node returns a new expression node. Nodes are allocated in batches.
func (p *parser) node(op Op, at Pos, left *Expr) *Expr {
	if len(p.free) == 0 {
		p.free = make([]Expr, 4)
	}
	e := &p.free[0]
	p.free = p.free[1:]
	e.Op, e.Pos, e.L = op, at, left
	if len(p.nodes) <= maxShapeNodes {
		e.index, p.nodes = uint16(len(p.nodes)), append(p.nodes, e)
	}
	if e.IsColumn() || e.IsAggregate() {
		e.Ref = int32(p.st.Refs)
		p.st.Refs++
	}
	return e
}

// callOf returns a call of a function or operator.
func (p *parser) callOf(name string, at Pos, args ...*Expr) *Expr {
	e := p.node(Call, at, nil)
	e.Name, e.List, e.Details = name, args, &Details{IsOperator: wordLen(name) == 0}
	return e
}

// countOperator counts one operator or parenthesis toward maxExprSize.
func (p *parser) countOperator() {
	p.size++
	if p.size > maxExprSize {
		p.failAs(sqlerr.StatementTooComplex, p.tok.pos,
			"an expression can have at most %d operators and parentheses", maxExprSize)
	}
}

// operator returns the next operator and its precedence, which is 0 if there is none. Cast stands
// for all that postfix parses, and Call for the operators that are implemented as functions.
func (p *parser) operator() (Op, int) {
	switch p.tok.class {
	case Sign:
		switch p.tok.text {
		case ",", ")":
			return Literal, 0
		case "!=":
			return Ne, levelCompare
		case "::", "[":
			return Cast, levelCast
		case "^":
			return Call, levelPower
		case "->", "->>", "#>", "#>>", "~", "~*", "!~", "!~*", "@>", "<@", "?", "&", "|",
			"&&", "?|", "?&", "#-", "<<", ">>", "<<=", ">>=", "~~", "~~*", "!~~", "!~~*":
			return Call, levelConcat
		}
		for op := Eq; op <= Mod; op++ {
			if p.tok.text == opNames[op] {
				return op, levels[op]
			}
		}
	case Word:
		for _, op := range [...]Op{And, Or, Not, In, Between, Like} {
			if isKeyword(p.tok.text, opNames[op]) {
				return op, levels[op]
			}
		}
		switch {
		case p.peekAny("IS", "ISNULL", "NOTNULL"):
			return IsNull, levelIs
		case p.peekIs("ILIKE"):
			return Like, levelIn
		case p.peekIs("COLLATE"), p.peekPair("AT", "TIME"):
			return Cast, levelZone
		case p.peekPair("OPERATOR", "("):
			return Call, levelConcat
		}
	}
	return Literal, 0
}

// levels holds the precedence of operators that follow an operand. In that position NOT starts NOT
// IN, NOT BETWEEN or NOT LIKE.
var levels = [...]int{
	Or: levelOr, And: levelAnd, Not: levelIn, In: levelIn, Between: levelIn, Like: levelIn,
	Eq: levelCompare, Ne: levelCompare, Lt: levelCompare, Le: levelCompare, Gt: levelCompare,
	Ge: levelCompare, Concat: levelConcat, Add: levelAdd, Sub: levelAdd, Mul: levelMul,
	Div: levelMul, Mod: levelMul,
}

// binary parses an expression whose operators have at least precedence minLevel.
func (p *parser) binary(minLevel int) *Expr {
	e := p.operand()
	for previous := 0; ; {
		op, level := p.operator()
		if level < minLevel {
			return e
		} else if level == levelCompare && previous == level {
			p.rejectOnWire("comparisons cannot be chained: use AND, or parentheses")
		}
		previous = level
		p.countOperator()
		p.rejectLongerOperator(op)
		at, not := p.tok.pos, false
		switch {
		case level == levelIs:
			e, not = p.isTest(e)
		case level == levelIn:
			not = p.accept("NOT")
			e = p.predicate(e)
			if not && e.Name != "=" && (e.Op == Any || e.Op == All) { // x NOT LIKE ANY is NOT x LIKE ALL
				e.Op = Any + All - e.Op
			}
		case op == Cast:
			e = p.postfix(e)
		case op == Call:
			name := p.operatorName()
			if p.peekAny("ANY", "SOME", "ALL") && p.peekSecond().is("(") {
				e = p.node(Eq, at, e)
				p.quantified(e)
				e.Name = name
				break
			}
			e = p.callOf(name, at, e, p.binary(level+1))
		default:
			p.take(op.String())
			if e = p.node(op, at, e); level != levelCompare || !p.quantified(e) {
				e.R = p.binary(level + 1)
			} else {
				previous = 0
			}
		}
		if not {
			e = p.node(Not, at, e)
		}
	}
}

// operatorName consumes an operator, which may be written OPERATOR(pg_catalog.op).
func (p *parser) operatorName() string {
	wrapped := p.acceptPhrase("OPERATOR", "(")
	if wrapped {
		p.acceptPhrase("pg_catalog", ".")
	}
	name := p.tok.text
	p.takeAny()
	if wrapped {
		p.require(")")
	}
	return name
}

// quantified parses ANY or ALL after the comparison e, if one of them is next.
func (p *parser) quantified(e *Expr) bool {
	if p.tok.class != Word || !p.peekAny("ANY", "SOME", "ALL") || !p.peekSecond().is("(") {
		return false
	}
	e.Name, e.Op, e.Details = e.Op.String(), Any, new(Details)
	if p.acceptAny("ANY", "SOME", "ALL") == "ALL" {
		e.Op = All
	}
	if p.startsQuery() || p.isWire && p.peekPair("(", "(") && p.parenthesesHoldQuery() {
		e.Query = p.subquery()
		return true
	}
	p.require("(")
	e.R = p.expr()
	p.require(")")
	return true
}

// isTest parses IS and what follows it.
func (p *parser) isTest(left *Expr) (e *Expr, not bool) {
	e = p.node(IsNull, p.tok.pos, left)
	if word := p.acceptAny("ISNULL", "NOTNULL"); word != "" {
		return e, word == "NOTNULL"
	}
	p.require("IS")
	switch not = p.accept("NOT"); {
	case p.acceptPhrase("DISTINCT", "FROM"):
		e.Op, e.R = IsDistinct, p.binary(levelCompare)
	case p.peekAny("NORMALIZED", "NFC", "NFD", "NFKC", "NFKD", "DOCUMENT"):
		p.rejectUnsupported("IS " + strings.ToUpper(p.tok.text))
	case p.peekAny("TRUE", "FALSE"):
		// x IS TRUE becomes NOT (x IS DISTINCT FROM TRUE).
		e.Op, e.R, not = IsDistinct, p.operand(), !not
	case p.acceptSilently("UNKNOWN"):
		e.Name = "unknown"
	default:
		p.require("NULL")
	}
	return e, not
}

// predicate parses IN, BETWEEN or LIKE and its right-hand side.
func (p *parser) predicate(left *Expr) *Expr {
	e := p.node(In, p.tok.pos, left)
	switch {
	case p.accept("IN"):
		if p.startsQuery() || p.peekPair("(", "(") && p.parenthesesHoldQuery() {
			e.Op, e.Name, e.Details = Any, "=", &Details{Query: p.subquery()}
			break
		}
		p.require("(")
		e.List = p.exprs()
		p.require(")")
	case p.accept("BETWEEN"):
		if p.peekIs("SYMMETRIC") && !p.peekSecond().is("AND") {
			p.rejectUnsupported("BETWEEN SYMMETRIC")
		}
		low := p.binary(levelConcat)
		p.require("AND")
		e.Op, e.List = Between, []*Expr{low, p.binary(levelConcat)}
	default:
		e.Op = Like
		if p.acceptSilently("ILIKE") {
			// This is PostgreSQL's operator for ILIKE.
			e.Name = "~~*"
		} else {
			p.require("LIKE")
		}
		if name := cmp.Or(e.Name, "~~"); p.quantified(e) {
			e.Name = name
			break
		}
		e.R = p.binary(levelConcat)
		if p.acceptSilently("ESCAPE") {
			e.R = p.callOf("like_escape", e.Pos, e.R, p.binary(levelConcat))
		}
	}
	return e
}

// postfix parses a cast, a subscript, COLLATE or AT TIME ZONE.
func (p *parser) postfix(e *Expr) *Expr {
	switch at := p.tok.pos; {
	case p.acceptSilently("::"):
		e = p.cast(e)
		if p.isWire {
			// PostgreSQL reports the position of the operator, not that of the type.
			e.Pos = at
		}
		return e
	case p.acceptSilently("["):
		if !p.peekIs(":") {
			e = p.callOf("[]", at, e, p.expr())
		}
		p.rejectAny("slices of arrays", ":")
		p.require("]")
	case p.acceptPhrase("AT", "TIME", "ZONE"):
		return p.callOf("timezone", at, p.binary(levelSign), e)
	default:
		p.collation()
	}
	return e
}

// collation parses COLLATE, and returns the name. Only those that order by bytes are accepted.
func (p *parser) collation() string {
	p.require("COLLATE")
	p.acceptPhrase("pg_catalog", ".")
	name := p.tok.text
	if !slices.Contains([]string{"c", "posix", "default", "ucs_basic"}, strings.ToLower(name)) {
		p.rejectOtherForm("collations other than C")
	}
	p.takeAny()
	return name
}

// cast parses the name of a type, and returns the cast of e to it.
func (p *parser) cast(e *Expr) *Expr {
	p.acceptPhrase("pg_catalog", ".")
	// A cast to regclass, regtype and the like is a catalog lookup, so it becomes a call.
	if name := strings.ToLower(p.tok.text); p.tok.class != String && slices.Contains(oidAliases, name) {
		e = p.callOf(name, p.tok.pos, e)
		p.take(name)
		if p.arraySuffix() {
			e.Name = "_" + name
		}
		return e
	}
	if p.isWire && p.tok.class == QuotedName && p.tok.text == "char" && !p.peekSecond().is("[") {
		e = p.callOf("char", p.tok.pos, e)
		p.take(types.InternalChar)
		return e
	}
	e = p.node(Cast, p.tok.pos, e)
	e.Details = &Details{To: p.typeName()}
	return e
}

func (p *parser) operand() *Expr {
	switch t := p.tok; t.class {
	case Number:
		return p.number(t.pos, "")
	case String:
		if t.canonical == "" {
			if p.isWire && (!utf8.ValidString(t.text) || strings.Contains(t.text, "\x00")) {
				p.failAs(sqlerr.InvalidEncoding, t.pos, "this string has a zero byte, or is not UTF-8")
			}
			t.canonical = types.OfText(t.text).Literal()
		}
		return p.takeLiteral(t.pos, t.canonical, types.OfText(t.text))
	case Parameter:
		n, err := strconv.ParseUint(t.text, 10, 16)
		if err != nil || n == 0 {
			p.failAs(sqlerr.UndefinedParameter, t.pos, "there is no parameter $%.20s", t.text)
		}
		e := p.node(Param, t.pos, nil)
		e.Value.N, p.st.Params = int64(n), max(p.st.Params, int(n))
		p.takeAny()
		return e
	case Sign:
		return p.signed()
	case Word:
		if e := p.keywordOperand(); e != nil {
			return e
		}
	}
	return p.reference()
}

// keywordOperand parses an operand that starts with a keyword, or returns nil.
func (p *parser) keywordOperand() *Expr {
	switch t := p.tok; {
	case p.acceptSilently("NULL"):
		return p.literal(t.pos, types.Value{})
	case p.acceptSilently("TRUE"), p.acceptSilently("FALSE"):
		return p.literal(t.pos, types.OfBool(isKeyword(t.text, "TRUE")))
	case p.acceptSilently("NOT"):
		p.countOperator()
		return p.node(Not, t.pos, p.binary(levelNot))
	case p.acceptSilently("CASE"):
		return p.caseExpr(t.pos)
	case p.peekPair("ARRAY", "["):
		e := p.node(ArrayOf, t.pos, nil)
		p.require("ARRAY", "[")
		p.rejectAny("arrays of several dimensions", "[")
		if !p.peekIs("]") {
			p.countOperator()
			e.List = p.exprs()
		}
		p.require("]")
		return e
	// A word before = is no typed literal. This common case skips the lookup below.
	case strings.HasPrefix(p.rest, " ="):
	case len(t.text) == 1 && strings.Contains("bBxX", t.text) && strings.HasPrefix(p.rest, "'"):
		p.rejectUnsupported("bit strings")
	case p.peekIs("U") && (strings.HasPrefix(p.rest, "&'") || strings.HasPrefix(p.rest, `&"`)):
		p.rejectUnsupported("Unicode escapes after U&")
	case p.isWire && p.peekPair("COLLATION", "FOR"):
		p.rejectUnsupported("COLLATION FOR")
	case p.isTypedLiteral():
		e := p.cast(nil)
		if p.tok.class != String {
			p.unexpected()
		}
		e.L = p.operand()
		if e.Op == Cast && e.To.Type.Kind == types.Interval && p.peekAny(intervalFields...) {
			p.intervalUnit(e.L)
		}
		return e
	}
	return nil
}

var intervalFields = []string{"YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND"}

// intervalUnit parses the unit of a literal such as INTERVAL '3' DAY, and appends it to the string.
func (p *parser) intervalUnit(literal *Expr) {
	if _, err := strconv.Atoi(literal.Value.S); p.peekSecond().is("TO") ||
		err != nil && (!p.peekIs("SECOND") || strings.ContainsAny(literal.Value.S, ": ")) {
		p.rejectUnsupported(intervalRestrictions)
	}
	literal.Value.S += " " + p.acceptAny(intervalFields...)
	p.rejectAny(intervalRestrictions, "(")
}

// isTypedLiteral reports whether a type and a string are next, as in DATE '2024-01-31'.
func (p *parser) isTypedLiteral() bool {
	word := strings.ToLower(p.tok.text)
	if _, known := typeNames[word]; !known {
		return strings.HasPrefix(p.afterGap(), "'") && isUnsupportedType(word)
	}
	ahead := p.lexer
	if ahead.next(); ahead.tok.is("PRECISION") || ahead.tok.is("VARYING") {
		ahead.next()
	}
	if ahead.tok.is("(") { // modifiers
		for ahead.next(); ahead.tok.class == Number || ahead.tok.is(","); {
			ahead.next()
		}
		if !ahead.tok.is(")") {
			return false
		}
		ahead.next()
	}
	t := ahead.tok
	return t.class == String || p.peekAny("TIMESTAMP", "TIME") && (t.is("WITH") || t.is("WITHOUT"))
}

func (p *parser) caseExpr(at Pos) *Expr {
	p.countOperator()
	e := p.node(Case, at, nil)
	if !p.peekIs("WHEN") {
		e.L = p.expr()
	}
	p.require("WHEN")
	for more := true; more; more = p.accept("WHEN") {
		when := p.expr()
		p.require("THEN")
		e.List = append(e.List, when, p.expr())
	}
	if p.accept("ELSE") {
		e.R = p.expr()
	}
	p.require("END")
	return e
}

// signed parses an operand that starts with a sign or a parenthesis.
func (p *parser) signed() *Expr {
	at := p.tok.pos
	switch {
	case p.startsQuery(), p.peekPair("(", "(") && p.parenthesesHoldQuery():
		e := p.node(Subquery, at, nil)
		e.Details = &Details{Query: p.subquery()}
		return e
	case p.acceptSilently("("):
		p.countOperator()
		e := p.binary(levelOr)
		if p.acceptSilently(",") {
			row := p.node(RowOf, at, nil)
			row.List, e = append([]*Expr{e}, p.exprs()...), row
		}
		p.require(")")
		if p.peekIs(".") {
			p.rejectUnsupported("fields of composite values")
		}
		return e
	case p.peekAny("@", "~", "|", "||", "!") && p.isWire:
		p.rejectUnsupported("prefix operators other than + and -")
	case p.acceptSilently("-"):
		p.noSpace = !p.peekIs("-") // -- would start a comment
		if p.tok.class == Number && !p.peekSecond().is("::") {
			return p.number(at, "-")
		}
		p.countOperator()
		return p.node(Neg, at, p.binary(levelSign))
	case p.acceptSilently("+"):
		p.noSpace = true
		p.countOperator()
		e := p.node(Add, at, p.literal(at, types.OfInt(0)))
		e.R = p.binary(levelSign)
		return e
	}
	return p.reference()
}

// reference parses a column or a call. For t.*, the column's name is "".
func (p *parser) reference() *Expr {
	isName := p.tok.class == Word || p.tok.class == QuotedName
	if isName && strings.HasPrefix(p.afterGap(), "(") {
		return p.function()
	}
	p.want(aValue)
	name, table, schema := p.name(AColumn), "", ""
	at := name.Pos
	for n := 0; n < 2 && p.acceptSilently("."); n++ {
		switch schema, table = table, name.Is; {
		case p.acceptSilently("*"):
			name.Is = ""
		case p.peekSecond().is("("):
			if table != "public" && table != "pg_catalog" && table != "information_schema" && p.isWire {
				p.rejectUnsupported("functions")
			}
			return p.function()
		case p.tok.class == Word: // here even a reserved word is a name
			name.Is = strings.ToLower(p.tok.text)
			p.take(QuoteName(name.Is))
		default:
			name = p.name(AColumn)
		}
	}
	e := p.node(Column, at, nil)
	e.Value.S, e.Name = name.Is, table
	if schema != "" {
		e.Details = &Details{schema: schema}
	}
	return e
}

func (p *parser) literal(at Pos, v types.Value) *Expr {
	e := p.node(Literal, at, nil)
	e.Value = v
	return e
}

// takeLiteral consumes a number or a string, and notes its place in the canonical text. The offsets
// overflow only in a statement that is too long to have a Shape.
func (p *parser) takeLiteral(at Pos, spelling string, v types.Value) *Expr {
	e := p.literal(at, v)
	e.textFrom = uint16(len(p.text))
	p.take(spelling)
	e.textTo = uint16(len(p.text))
	return e
}

// number parses an integer, or a numeric if it has a fraction or exceeds 64 bits.
func (p *parser) number(at Pos, sign string) *Expr {
	n, err := strconv.ParseInt(sign+p.tok.text, 10, 64)
	v := types.OfInt(n)
	if err != nil {
		var invalid *sqlerr.Error
		if v, invalid = types.Parse(sign+p.tok.text, types.Of(types.Numeric), nil); invalid != nil {
			state := sqlerr.OutOfRange
			if invalid.State == sqlerr.FeatureNotSupported {
				state = invalid.State
			}
			p.failAs(state, at, "this number is out of range")
		}
	}
	return p.takeLiteral(at, p.tok.text, v)
}

// oidAliases lists the types whose values are OIDs that are written as names.
var oidAliases = strings.Fields(`regclass regtype regnamespace regproc regprocedure regrole regoper
regoperator regconfig regdictionary regcollation`)
