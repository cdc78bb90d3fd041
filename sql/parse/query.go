package parse

import (
	"slices"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// This file parses queries. st is the query being parsed, which may be nested; p.st is the
// outermost statement.

// Limits on the shape of a query, and so on the recursion depth of code that walks it.
const (
	maxQueryDepth = 100
	maxSources    = 100  // in one FROM
	maxSetOps     = 1000 // in one query
)

// nested parses a statement inside another.
func (p *parser) nested(parse func(*parser, *Statement)) *Statement {
	st := &Statement{Limit: -1}
	p.depth++
	if p.depth > maxQueryDepth {
		p.failAs(sqlerr.StatementTooComplex, p.tok.pos, "queries can be nested at most %d deep",
			maxQueryDepth)
	} else {
		parse(p, st)
	}
	p.depth--
	return st
}

// subquery parses a query in parentheses.
func (p *parser) subquery() *Statement {
	p.require("(")
	from := len(p.text)
	st := p.nested((*parser).fullQuery)
	if p.err == nil {
		st.Text = string(p.text[from:])
	}
	p.require(")")
	return st
}

// startsQuery reports whether a parenthesis and a query are next.
func (p *parser) startsQuery() bool {
	if !p.peekIs("(") {
		return false
	}
	ahead := p.lexer
	ahead.next()
	return isAtQuery(ahead)
}

// isAtQuery reports whether a lexer is at the first word of a query.
func isAtQuery(ahead lexer) bool {
	first := ahead.tok
	switch ahead.next(); {
	case first.is("VALUES"):
		return ahead.tok.is("(")
	case first.is("WITH"):
		return ahead.tok.class == QuotedName ||
			ahead.tok.class == Word && !isReserved(strings.ToLower(ahead.tok.text))
	}
	return first.is("SELECT") || first.is("TABLE")
}

// fullQuery parses a query with its optional WITH.
func (p *parser) fullQuery(st *Statement) {
	p.with(st)
	p.query(st)
}

func (p *parser) with(st *Statement) {
	more := p.acceptSilently("WITH")
	recursive := more && p.acceptSilently("RECURSIVE")
	for ; more; more = p.accept(",") {
		c := CTE{Name: p.name(aName), Recursive: recursive}

		if p.peekIs("(") {
			c.Columns = p.columnList()
		}
		p.require("AS")
		if !p.acceptPhrase("NOT", "MATERIALIZED") {
			p.acceptSilently("MATERIALIZED")
		}
		p.require("(")
		c.Query = p.nested((*parser).statement)
		if c.Query.Writes() && st != p.st {
			p.rejectUnsupported("a WITH that writes below the top level")
		}
		p.require(")")
		p.rejectAny("SEARCH and CYCLE", "SEARCH", "CYCLE")
		st.With = append(st.With, c)
	}
}

// query parses set operations, and the clauses that apply to their result.
func (p *parser) query(st *Statement) {
	p.intersection(st)
	for n := 0; p.peekIs("UNION") || p.peekIs("EXCEPT"); n++ {
		p.setOp(st, n, (*parser).intersection)
	}
	if p.tok.class == tEnd {
		return
	}
	if p.accept("ORDER", "BY") {
		st.Order = p.orderList()
	}
	p.limit(st)
	if p.accept("FOR") {
		p.locking(st)
		p.limit(st)
	}
}

// intersection parses a chain of INTERSECT, which binds more tightly than UNION and EXCEPT.
func (p *parser) intersection(st *Statement) {
	p.simpleQuery(st)
	for n := 0; p.peekIs("INTERSECT"); n++ {
		p.setOp(st, n, (*parser).simpleQuery)
	}
}

// setOp parses a set operator and its right operand. The query in st becomes the left operand, and
// st becomes the operation. n is the number of operations already in this chain.
func (p *parser) setOp(st *Statement, n int, operand func(*parser, *Statement)) {
	if n == maxSetOps {
		p.failAs(sqlerr.StatementTooComplex, p.tok.pos,
			"a query can have at most %d set operations", n)
	}
	left := *st
	set := &SetOp{Op: p.acceptAny("UNION", "EXCEPT", "INTERSECT"), Left: &left}
	*st = Statement{
		HasLocks: st.HasLocks, SkipsLocked: st.SkipsLocked,
		Explain: st.Explain, With: st.With, Refs: st.Refs, Params: st.Params, Limit: -1, Set: set,
	}
	left.With, set.All = nil, p.acceptAny("ALL", "DISTINCT") == "ALL"
	set.Right = p.nested(operand)
}

// simpleQuery parses an operand of a set operation.
func (p *parser) simpleQuery(st *Statement) {
	switch {
	case p.accept("SELECT"):
		p.selectClauses(st)
	case p.acceptSilently("VALUES"):
		st.Rows = p.rows(0, true)
	case p.acceptSilently("TABLE"):
		// TABLE t means SELECT * FROM t, and the zero Item is *.
		st.Items, st.From = []Item{{}}, []*Source{{Table: p.tableName(ATable)}}
	case p.peekIs("("):
		st.Set = &SetOp{Left: p.subquery()}
	default:
		p.unexpected()
	}
}

func (p *parser) selectClauses(st *Statement) {
	if p.acceptSilently("DISTINCT") {
		st.Distinct = !p.accept("ON", "(")
		if !st.Distinct {
			st.DistinctOn = p.exprs()
			p.require(")")
		}
	} else {
		p.acceptAll()
	}
	if p.isWire && (p.tok.class == tEnd || p.peekIs("FROM") && p.depth == 0 ||
		p.peekAny("UNION", "INTERSECT", "EXCEPT", "WHERE", "INTO", ")")) {
		p.rejectUnsupported("an empty select list")
	}
	if !p.peekIs("FROM") || p.depth == 0 { // EXISTS (SELECT FROM t) has no columns
		st.Items = p.items(st.Items)
	}
	p.rejectAny("SELECT INTO", "INTO")
	if p.accept("FROM") {
		p.from(st)
	} else if n := len(st.Items); n > 0 && st.Items[n-1].Expr == nil && st.Items[n-1].Name.Is == "" {
		p.unexpected()
	}
	st.Where = p.where()
	if p.accept("GROUP", "BY") {
		if p.isWire { // these matter only with grouping sets
			p.acceptAny("ALL", "DISTINCT")
		}
		for more := true; more; more = p.accept(",") {
			if p.peekPair("ROLLUP", "(") || p.peekPair("CUBE", "(") || p.peekPair("GROUPING", "SETS") ||
				p.peekPair("(", ")") {
				p.rejectUnsupported("grouping sets")
			}
			if e := p.expr(); e.Op == RowOf { // GROUP BY (a, b) means GROUP BY a, b
				st.GroupBy = append(st.GroupBy, e.List...)
			} else {
				st.GroupBy = append(st.GroupBy, e)
			}
		}
		for _, e := range st.GroupBy {
			if e.IsColumn() {
				st.Columns = append(st.Columns, Name{Is: e.Value.S, Pos: e.Pos})
			}
		}
	}
	if p.acceptSilently("HAVING") {
		st.Having = p.expr()
	}
}

// acceptAll consumes the ALL that is the opposite of DISTINCT. In a script the word is not reserved:
// before an operator or the end of the item, it names a column.
func (p *parser) acceptAll() {
	if !p.peekIs("ALL") {
		return
	}
	ahead := p.lexer
	ahead.next()
	next := ahead.tok
	ahead.next()
	isStar := next.is("*") && (ahead.tok.is("FROM") || ahead.tok.is(","))
	isOperand := next.class != Sign && next.class != tEnd && !endsItem(strings.ToLower(next.text))
	startsItem := isStar || isOperand || next.is("(")
	if p.isWire || startsItem {
		p.require("ALL")
	}
}

// items parses a select list, and appends it to items.
func (p *parser) items(items []Item) []Item {
	for more := true; more; more = p.accept(",") {
		if at := p.tok.pos; p.accept("*") {
			items = append(items, Item{Name: Name{Pos: at}})
		} else {
			items = append(items, p.item())
		}
	}
	return items
}

// item parses an element of the select list. Without an alias, it is named after its column, its
// aggregate, or else its text.
func (p *parser) item() Item {
	from, at := len(p.text), p.tok.pos
	e := p.expr()
	// A column without a name is t.*, with t in e.Name.
	if e.IsColumn() && e.Value.S == "" {
		return Item{Name: QualifierOf(e)}
	}
	to := len(p.text)
	if p.peekIs("AS") && p.peekSecond().class == Word { // here even a reserved word is a name
		p.require("AS")
		name := Name{Is: strings.ToLower(p.tok.text), Pos: p.tok.pos}
		p.take(QuoteName(name.Is))
		return Item{name, e, true}
	}
	switch alias := p.alias(); {
	case alias.Is != "":
		return Item{alias, e, true}
	case e.IsColumn():
		return Item{Name: Name{Is: e.Value.S, Pos: at}, Expr: e}
	case e.IsAggregate():
		return Item{Name: Name{Is: strings.ToLower(e.Op.String()), Pos: at}, Expr: e}
	}
	return Item{Name: Name{Is: strings.TrimSpace(string(p.text[from:to])), Pos: at}, Expr: e}
}

// alias parses an optional alias. The canonical text always has AS.
func (p *parser) alias() Name {
	switch {
	case p.peekIs("WHERE"):
		return Name{}
	case p.acceptSilently("AS"):
	case p.tok.class == QuotedName, p.tok.class == Word && !endsItem(strings.ToLower(p.tok.text)) &&
		!p.isMisspelledClause():
		p.text = append(p.text, " AS"...)
	default:
		return Name{}
	}
	return p.name(aName)
}

// isMisspelledClause reports whether the next word is the wrong one of two names in a row, as FORM
// is in SELECT a FORM t. Otherwise it is an alias, and the error is at the second name, as in
// PostgreSQL: FROM t a WHER n = 1.
func (p *parser) isMisspelledClause() bool {
	second := p.peekSecond()
	if second.class != Word || endsItem(strings.ToLower(second.text)) {
		return false
	}
	// If both resemble a keyword, as in FORM orders, a client of the server gets PostgreSQL's answer.
	return resemblesClause(p.tok.text) && !(p.isWire && resemblesClause(second.text))
}

// clauseKeywords can follow an alias.
var clauseKeywords = strings.Fields(
	"FROM WHERE SET JOIN INNER LEFT RIGHT USING GROUP HAVING ORDER LIMIT OFFSET FOR UNION RETURNING")

func resemblesClause(word string) bool {
	const maxShortAlias = 2
	const maxLen = len("RETURNING") + 1
	if len(word) <= maxShortAlias || len(word) > maxLen {
		return false
	}
	return slices.ContainsFunc(clauseKeywords, func(keyword string) bool {
		return phrase.IsWithinOneEdit(strings.ToUpper(word), keyword)
	})
}

// endsItem reports whether a lower-case word can start the next clause, and so is not taken as an
// alias unless AS precedes it.
func endsItem(word string) bool {
	switch word {
	case "join", "inner", "left", "right", "full", "cross", "natural", "using", "union", "except",
		"intersect", "having", "offset", "fetch", "returning", "set", "window", "over", "with",
		"between", "overlaps", "tablesample", "within", "similar", "do",
		"commit", "rollback", "begin":
		return true
	}
	return isReserved(word)
}

func (p *parser) where() *Expr {
	if !p.accept("WHERE") {
		return nil
	}
	if p.peekPair("CURRENT", "OF") {
		p.rejectUnsupported("cursors")
	}
	return p.expr()
}

func (p *parser) orderList() (order []Order) {
	for more := true; more; more = p.accept(",") {
		o := Order{Expr: p.expr()}
		p.rejectAny("ORDER BY ... USING", "USING")
		o.Desc, o.NullsFirst = p.direction()
		order = append(order, o)
	}
	return order
}

// direction parses ASC or DESC, and NULLS FIRST or LAST. By default NULL is the largest value.
func (p *parser) direction() (desc, nullsFirst bool) {
	if desc = !p.accept("ASC") && p.accept("DESC"); !p.acceptSilently("NULLS") {
		return desc, desc
	}
	if nullsFirst = p.accept("FIRST"); !nullsFirst {
		p.require("LAST")
	}
	return desc, nullsFirst
}

// limit parses LIMIT, OFFSET and FETCH, in any order.
func (p *parser) limit(st *Statement) {
	for {
		switch at := p.tok.pos; {
		case st.LimitBy == nil && p.accept("LIMIT"):
			st.LimitBy = p.literal(at, types.Value{})
			if !p.acceptSilently("ALL") {
				st.LimitBy = p.expr()
			}
		case st.Offset == nil && p.acceptSilently("OFFSET"):
			st.Offset = p.expr()
			p.acceptAny("ROW", "ROWS")
		case st.LimitBy == nil && p.acceptSilently("FETCH"):
			if !p.accept("NEXT") {
				p.require("FIRST")
			}
			st.LimitBy = p.literal(at, types.OfInt(1))
			if !p.peekAny("ROW", "ROWS") {
				st.LimitBy = p.expr()
			}
			p.acceptAny("ROW", "ROWS")
			p.rejectAny("FETCH WITH TIES", "WITH")
			p.require("ONLY")
		default:
			if e := st.LimitBy; e != nil && e.Op == Literal && e.Value.Type == types.Int {
				st.Limit = int(e.Value.N)
			}
			return
		}
	}
}

// locking parses what follows the FOR of a locking clause.
func (p *parser) locking(st *Statement) {
	st.For, p.st.HasLocks = true, true
	switch {
	case p.acceptPhrase("NO", "KEY", "UPDATE"):
		st.LocksNoKey = true
	case p.acceptPhrase("KEY", "SHARE"):
		st.LocksNoKey, st.Share = true, true
	case p.accept("SHARE"):
		st.Share = true
	default:
		p.require("UPDATE")
	}
	for more := p.acceptSilently("OF"); more; more = p.accept(",") {
		st.LockOf = append(st.LockOf, p.name(ATable))
	}
	st.NoWait = p.accept("NOWAIT")
	st.Skip = !st.NoWait && p.accept("SKIP", "LOCKED")
	p.st.SkipsLocked = p.st.SkipsLocked || st.Skip
	p.rejectAny("several locking clauses in one query", "FOR")
}

func (p *parser) from(st *Statement) {
	count := 0
	for more := true; more; more = p.accept(",") {
		st.From = append(st.From, p.joins(&count))
	}
	// The Table of a SELECT is the leftmost one of its joins.
	for first := st.From[0]; st.Kind == Select && first != nil; first = first.Left {
		st.Table = first.Table
	}
}

// joins parses a source and the joins that follow it. count is the number of sources so far.
func (p *parser) joins(count *int) *Source {
	left := p.source(count)
	for p.want("JOIN"); p.tok.class == Word && !p.peekIs("WHERE") &&
		p.peekAny("JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL"); p.want("JOIN") {
		j := &Source{Join: "INNER", Left: left, Natural: p.acceptSilently("NATURAL")}
		kind := p.acceptAny("INNER", "CROSS", "LEFT", "RIGHT", "FULL")
		if kind == "LEFT" || kind == "RIGHT" || kind == "FULL" {
			j.Join = kind
			p.acceptSilently("OUTER")
		}
		p.require("JOIN")
		if left = j; kind == "CROSS" || j.Natural {
			j.Right = p.source(count)
			continue
		}
		// The right side can itself be a join, as in a JOIN b JOIN c ON ... ON ...
		j.Right = p.joins(count)
		if p.accept("USING") {
			j.Using = p.columnList()
			p.rejectAny("an alias for a join", "AS")
		} else {
			p.require("ON")
			j.On = p.expr()
		}
	}
	return left
}

func (p *parser) source(count *int) *Source {
	s := p.spare
	p.spare = nil
	if s == nil {
		s = new(Source)
	}
	*count++
	if *count > maxSources {
		p.failAs(sqlerr.StatementTooComplex, p.tok.pos, "FROM can have at most %d tables",
			maxSources)
		return s
	}
	if p.peekIs("LATERAL") {
		t := p.peekSecond()
		s.Lateral = (t.is("(") || t.class == Word && !endsItem(strings.ToLower(t.text))) &&
			p.accept("LATERAL")
	}
	switch {
	case p.startsQuery(), p.peekPair("(", "(") && p.parenthesesHoldQuery():
		s.Query = p.subquery()
	case p.acceptSilently("("):
		s = p.joins(count)
		p.require(")")
		if p.alias().Is != "" {
			p.rejectUnsupported("an alias for a join")
		}
		return s
	case p.peekPair("ROWS", "FROM"):
		p.rejectUnsupported("ROWS FROM")
	default:
		p.acceptOnly()
		s.Schema, s.Table = p.qualifiedName(ATable)
		p.acceptDescendants()
		if p.peekIs("(") {

			s.Function, s.Ordinality = p.call(s.Table), p.acceptPhrase("WITH", "ORDINALITY")
		}
	}
	if s.Function != nil && p.definesColumns() {
		p.rejectUnsupported("column definitions for a function")
	}
	s.Alias = p.alias()
	if s.Alias.Is != "" && p.peekIs("(") {
		p.noSpace = true
		s.Columns = p.columnList()
	}
	return s
}

// definesColumns reports whether an alias with typed columns is next: [AS] [name] (column type.
func (p *parser) definesColumns() bool {
	ahead := p.lexer
	if ahead.tok.is("AS") {
		ahead.next()
	}
	if ahead.tok.class == Word && !endsItem(strings.ToLower(ahead.tok.text)) {
		ahead.next()
	}
	opens := ahead.tok.is("(")
	ahead.next()
	ahead.next()
	return opens && ahead.tok.class == Word
}

// parenthesesHoldQuery tells ((SELECT ...) UNION ...) from a join or an expression that starts with
// a subquery, by the token after the inner parentheses.
func (p *parser) parenthesesHoldQuery() bool {
	ahead, inner := p.lexer, 0
	for ahead.next(); ahead.tok.is("(") && inner <= maxQueryDepth; ahead.next() {
		inner++
	}
	if !isAtQuery(ahead) {
		return false
	}
	// Leave the inner parentheses one by one. After each, the query must end or continue.
	for ; inner > 0; inner-- {
		for depth := 1; depth > 0 && ahead.tok.class != tEnd; ahead.next() {
			if ahead.tok.is("(") {
				depth++
			} else if ahead.tok.is(")") {
				depth--
			}
		}
		if t := ahead.tok; !t.is("UNION") && !t.is("EXCEPT") && !t.is("INTERSECT") &&
			!t.is("ORDER") && !t.is(")") {
			return false
		}
	}
	return true
}

// qualifiedName parses a name with an optional schema. pg_catalog and information_schema are returned
// as system, and any other schema in the name.
func (p *parser) qualifiedName(what string) (system string, name Name) {
	name = p.name(what)
	if !p.acceptSilently(".") {
		return "", name
	}
	schema, start := name.Is, name.Pos
	name = Name{Is: strings.ToLower(p.tok.text)}
	if p.tok.class == Word { // here even a reserved word is a name
		p.take(QuoteName(name.Is))
	} else {
		name = p.name(what)
	}
	name.Pos = start
	p.rejectAny("the name of a database before that of a schema", ".")
	if schema == "pg_catalog" || schema == "information_schema" {
		return schema, name
	}
	name.Schema = schema
	return "", name
}

// acceptOnly consumes the ONLY before the name of a table. It has no effect, because tables do not
// inherit.
func (p *parser) acceptOnly() {
	if p.peekIs("ONLY") {
		if t := p.peekSecond(); t.class == QuotedName || t.class == Word &&
			!endsItem(strings.ToLower(t.text)) && !t.is("VALUES") {
			p.require("ONLY")
		}
	}
}

// acceptDescendants consumes the * after the name of a table, which is the opposite of ONLY.
func (p *parser) acceptDescendants() {
	if p.isWire {
		p.acceptSilently("*")
	}
}

// tableName parses the name of a table or index.
func (p *parser) tableName(what string) Name {
	p.acceptOnly()
	schema, name := p.qualifiedName(what)
	if schema != "" {
		p.rejectUnsupported("changes to " + schema)
	}
	p.acceptDescendants()
	return name
}
