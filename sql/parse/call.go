package parse

import (
	"slices"
	"strings"

	"conclave/sql/types"
)

// This file parses function calls and type names. Keywords inside a call are translated to plain
// arguments, so position(a IN b) becomes the call position(b, a).

// function parses a word followed by a parenthesis: an aggregate, EXISTS, ARRAY, CAST, ROW or a
// call.
func (p *parser) function() *Expr {
	p.countOperator()
	if p.tok.class == QuotedName {
		if QuoteName(p.tok.text) != p.tok.text || slices.Contains(withOwnSyntax, p.tok.text) {
			return p.quotedCall()
		}
		p.tok.class = Word
	}
	name := Name{Is: strings.ToLower(p.tok.text), Pos: p.tok.pos}
	for op := Count; op <= Avg; op++ {
		if p.acceptSilently(op.String()) {
			e := p.node(op, name.Pos, nil)
			e.Details = new(Details)
			p.openParen()
			if op != Count || !p.accept("*") {
				e.Distinct = p.acceptSilently("DISTINCT")
				if !e.Distinct {
					p.acceptAll()
				}
				e.L = p.expr()
			}
			return p.endCall(e)
		}
	}
	switch name.Is {
	case "exists", "array":
		p.take(strings.ToUpper(name.Is))
		e := p.node(Exists, name.Pos, nil)
		e.Name, e.Details = name.Is, (&Details{Query: p.subquery()})
		if name.Is == "array" {
			e.Op = Subquery
		}
		return e
	case "cast":
		p.take("CAST")
		p.openParen()
		e := p.expr()
		p.require("AS")
		e = p.cast(e)
		p.require(")")
		return e
	case "row":
		p.take("ROW")
		p.openParen()
		if p.isWire && p.peekIs(")") {
			p.rejectUnsupported("rows without fields")
		}
		e := p.node(RowOf, name.Pos, nil)
		e.List = p.exprs()
		p.require(")")
		return e
	}
	return p.call(p.name(aValue))
}

// withOwnSyntax lists the words after which a parenthesis does not start a plain list of arguments.
var withOwnSyntax = []string{"array", "cast", "exists", "extract", "position", "row", "trim"}

// quotedCall parses a call whose name needs its quotes, such as "position"(s, 'a'). Its arguments have
// no keywords.
func (p *parser) quotedCall() *Expr {
	e := p.callOf(p.tok.text, p.tok.pos)
	p.take(`"` + strings.ReplaceAll(p.tok.text, `"`, `""`) + `"`)
	if p.openParen(); !p.peekIs(")") {
		e.List = p.arguments()
	}
	return p.endCall(e)
}

// call parses the arguments of a function, with the keywords that some of them take.
func (p *parser) call(name Name) *Expr {
	e := p.callOf(name.Is, name.Pos)
	switch p.openParen(); {
	case p.isWire && strings.HasPrefix(name.Is, "xml"):
		p.rejectUnsupported("XML")
	case p.peekIs(")"):
	case name.Is == "extract":
		e.List = []*Expr{p.literal(p.tok.pos, types.OfText(strings.ToLower(p.tok.text)))}
		p.takeAny()
		p.require("FROM")
		e.List = append(e.List, p.expr())
	case name.Is == "position":
		part := p.binary(levelConcat)
		p.require("IN")
		e.List = []*Expr{p.expr(), part}
	case name.Is == "trim":
		p.trim(e)
	case name.Is == "make_interval" && p.peekNamedArgument():
		p.intervalArguments(e)
	case name.Is == "overlay":
		e.List = p.exprs()
		if p.acceptSilently("PLACING") {
			e.List = append(e.List, p.expr())
			p.require("FROM")
			e.List = append(e.List, p.expr())
			if p.acceptSilently("FOR") {
				e.List = append(e.List, p.expr())
			}
		}
	default:
		e.Distinct = p.acceptSilently("DISTINCT")
		if !e.Distinct && p.isWire {
			p.acceptAll()
		}
		e.List = p.arguments()
		if name.Is != "substring" {
			break
		}
		if p.acceptSilently("FROM") {
			e.List = append(e.List, p.expr())
		} else if p.peekIs("FOR") {
			e.List = append(e.List, p.literal(e.Pos, types.OfInt(1)))
		}
		if p.acceptSilently("FOR") {
			if p.isWire && p.tok.class == String && e.List[len(e.List)-1].Value.Type == types.Text {
				p.rejectUnsupported("SIMILAR TO")
			}
			e.List = append(e.List, p.expr())
		}
	}
	return p.endCall(e)
}

// arguments parses the positional arguments of a call.
func (p *parser) arguments() (list []*Expr) {
	for more := true; more; more = p.accept(",") {
		if p.peekNamedArgument() || (p.tok.class == Word && strings.HasPrefix(p.afterGap(), ":=")) {
			p.rejectUnsupported("named arguments")
		} else if p.peekIs("VARIADIC") && p.isWire {
			p.rejectUnsupported("VARIADIC")
		}
		list = append(list, p.expr())
	}
	return list
}

func (p *parser) peekNamedArgument() bool {
	return p.tok.class == Word && strings.HasPrefix(p.afterGap(), "=>")
}

// intervalParameters are those of make_interval, which is nearly always called with their names.
var intervalParameters = []string{"YEARS", "MONTHS", "WEEKS", "DAYS", "HOURS", "MINS", "SECS"}

// intervalArguments parses the named arguments of make_interval. The omitted ones are zero.
func (p *parser) intervalArguments(e *Expr) {
	e.List = make([]*Expr, len(intervalParameters))
	for more := true; more; more = p.accept(",") {
		i := slices.IndexFunc(intervalParameters, p.peekIs)
		if i < 0 || e.List[i] != nil || !p.peekNamedArgument() {
			p.fail(p.tok.pos, "make_interval takes each of these by name at most once: %s",
				strings.ToLower(strings.Join(intervalParameters, ", ")))
			break
		}
		// The lexer has no token for =>, so skip it before the name is consumed.
		p.skipSpace()
		p.skip(len("=>"))
		p.take(intervalParameters[i] + " =>")
		e.List[i] = p.expr()
	}
	for i := range e.List {
		if e.List[i] == nil {
			e.List[i] = p.literal(e.Pos, types.OfInt(0))
		}
	}
}

// trim parses the arguments of trim([side] [characters FROM] s), and makes e a call of ltrim, rtrim
// or btrim with s first.
func (p *parser) trim(e *Expr) {
	side := p.acceptAny("LEADING", "TRAILING", "BOTH")
	e.Name = map[string]string{"LEADING": "ltrim", "TRAILING": "rtrim", "BOTH": "btrim",
		"": "btrim"}[side]
	if !p.peekIs("FROM") {
		e.List = p.exprs()
	}
	if p.acceptSilently("FROM") {
		e.List = append(p.exprs(), e.List...)
	}
}

// endCall parses the end of a call, with the clauses of an aggregate.
func (p *parser) endCall(e *Expr) *Expr {
	if p.acceptPhrase("ORDER", "BY") {
		e.Order = p.orderList()
	}
	p.require(")")
	if p.acceptPhrase("FILTER", "(", "WHERE") {
		e.Filter = p.expr()
		p.require(")")
	}
	p.rejectAny("window functions", "OVER")
	return e
}

// typeNames maps the first word of a type to its kind.
var typeNames = map[string]types.Kind{
	"int": types.Int4, "integer": types.Int4, "int4": types.Int4, "smallint": types.Int2,
	"int2": types.Int2, "tinyint": types.Int2, "bigint": types.Int, "int8": types.Int,
	"numeric": types.Numeric, "decimal": types.Numeric, "dec": types.Numeric, "real": types.Float4,
	"float4": types.Float4, "float": types.Real, "float8": types.Real, "double": types.Real,
	"text": types.Text, "varchar": types.Varchar, "char": types.Char, "character": types.Char,
	"bpchar": types.Char, "name": types.Name, "oid": types.OID, "bool": types.Bool,
	"boolean": types.Bool, "date": types.Date, "time": types.Time, "timestamp": types.Timestamp,
	"datetime": types.Timestamp, "timestamptz": types.TimestampTZ, "interval": types.Interval,
	"uuid": types.UUID, "bytea": types.Bytea, "json": types.JSON, "jsonb": types.JSONB, "inet": types.Inet,
}

// typeName parses a type, with its modifiers and an optional [] for an array.
func (p *parser) typeName() (t TypeName) {
	p.acceptPhrase("pg_catalog", ".")
	start := p.tok.pos
	word := strings.ToLower(p.tok.text)
	kind, known := typeNames[word]
	switch p.want("INT", "TEXT", "BOOL", "NUMERIC", "TIMESTAMP"); {
	case p.tok.class != Word && p.tok.class != QuotedName:
		p.unexpected()
	case !known && !isUnsupportedType(word), p.peekSecond().is("."), p.isStored && word == "enum":
		t = p.userType()
		if p.arraySuffix() {
			t.Type = types.ArrayType(t.Type)
		}
		return t
	case !known:
		p.rejectUnsupported("the type " + word)

	}
	p.take(strings.ToUpper(word))
	t.IsLoose = word == "int" || word == "integer" || word == "varchar" || word == "char"
	if word == "double" {
		p.acceptSilently("PRECISION")
	} else if kind == types.Char && p.acceptSilently("VARYING") {
		kind = types.Varchar
	} else if kind == types.Char && word != "bpchar" {
		t.Type.Len = 1
	}
	t.Type.Kind = kind
	if p.peekIs("(") {
		p.modifiers(&t.Type, start)
	}
	if p.acceptPhrase("WITH", "TIME", "ZONE") {
		t.Type.Kind = types.TimestampTZ
		if kind == types.Time {
			p.rejectUnsupported("the type timetz")
		}
	}
	// In SELECT x::interval day, the last word would otherwise be taken as an alias.
	if kind == types.Interval && p.peekAny(intervalFields...) {
		p.rejectUnsupported(intervalRestrictions)
	}
	p.acceptPhrase("WITHOUT", "TIME", "ZONE")
	if p.arraySuffix() {
		t.IsLoose = t.IsLoose && t.Type.Kind.IsString()
		t.Type.Kind, t.Type.Elem = types.Array, t.Type.Kind
	}
	return t
}

// arraySuffix parses the [], [n] or ARRAY of an array type, if one is next. As in PostgreSQL, the
// length n is not enforced.
func (p *parser) arraySuffix() bool {
	isArray := p.acceptSilently("ARRAY")
	if !p.acceptSilently("[") {
		return isArray
	}
	if p.tok.class == Number {
		p.integer("a length")
	}
	p.require("]")
	p.rejectAny("arrays of several dimensions", "[")
	return true
}

// modifiers parses the length, or the precision and scale, of a type whose name is at start.
func (p *parser) modifiers(t *types.Type, start Pos) {
	p.openParen()
	at, n := p.tok.pos, p.integer("a length")
	if p.isWire {
		at = start
	}
	valid := n >= 1
	switch k := t.Kind; {
	case k.IsString():
		// The cap is PostgreSQL's largest declared length.
		t.Len = int32(min(n, 10<<20))
		valid = n >= 0 && (!p.isWire || n > 0 && n <= 10<<20) // in a script, 0 is unlimited
	case k == types.Numeric:
		scale := int64(0)
		if p.accept(",") {
			scale = p.integer("a scale")
		}
		t.Len, t.Scale, valid = int32(n), int32(scale), valid && n <= 1000 && max(scale, -scale) <= 1000
		if valid && (scale < 0 || scale > n) {
			p.rejectUnsupported("a scale that is negative, or greater than the precision")
		}
	// In float(n), n counts bits of mantissa, and a real has 24.
	case k == types.Real && n <= 24:
		t.Kind = types.Float4
	case k == types.Real:
		valid = n <= 53 || !p.isWire
	case k == types.Interval && n < 6:
		p.rejectUnsupported(intervalRestrictions)
	case types.Time <= k && k <= types.TimestampTZ:
		// Len is the number of fractional digits plus 1, because 0 means that none was given.
		t.Len, valid = int32(min(n, 6))+1, n >= 0
	case k != types.Interval:
		p.rejectOnWire("the type %s has no length", *t)
	}
	if !valid {
		p.failAs("22023", at, "this length or precision is out of range")
	}
	p.require(")")
}
