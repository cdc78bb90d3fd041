// Package parse turns the text of a SQL statement into a syntax tree. It knows nothing about tables
// or dialects.
//
//	update t set n=n+1 where id = 7;           End finds the ; or =>           (end.go)
//	└────┘ ╵ └─┘ ╵╵╵╵╵ └───┘ └┘ ╵ ╵            the lexer produces tokens       (lex.go)
//	Statement{Kind: Update, Table: t, ...}     the parser builds a tree        (parse.go, expr.go)
//	UPDATE t SET n = n + 1 WHERE id = 7        and the canonical text          (cursor.go)
//
// The parser is recursive descent. It records the alternatives that it tried at the position where
// it stopped, for error messages and completion.
//
// A tree is immutable once built, so goroutines can share a statement.
package parse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// Parse parses one statement, without its semicolon. at is the position of src, for errors.
func Parse(src string, at Pos) (*Statement, *Error) {
	return run(lexer{rest: src, at: at}, false)
}

// Descriptor parses one statement of a table's descriptor, the SQL text that stores its schema.
func Descriptor(src string) (*Statement, *Error) {
	return run(lexer{rest: src}, true)
}

// Postgres parses one statement that a PostgreSQL client has sent. Equal texts may share a tree.
func Postgres(src string) (*Statement, *sqlerr.Error) {
	recent := recentTrees.Get().(map[string]*Statement)
	defer recentTrees.Put(recent)
	if st := recent[src]; st != nil {
		return st, nil
	}
	st, err := run(lexer{rest: src, at: Pos{Line: 1, Col: 1}, isWire: true}, false)
	if err != nil {
		return nil, sqlerr.WithPosition(clientError(err), err.Pos)
	}
	if len(recent) == maxRecentTrees {
		clear(recent)
	}
	if len(src) <= maxShapeText {
		recent[src] = st
	}
	return st, nil
}

// recentTrees recycles maps from the texts that clients have sent to their trees. Many texts repeat
// exactly: BEGIN, a query without literals, and a statement that a driver prepares each time anew.
var recentTrees = sync.Pool{New: func() any { return map[string]*Statement{} }}

// maxRecentTrees is the size at which such a map is cleared.
const maxRecentTrees = 64

const unexpectedEnd = "syntax error at end of input"

// IsUnexpectedEnd reports whether an error of Postgres says that the statement is incomplete.
func IsUnexpectedEnd(err *sqlerr.Error) bool { return sqlerr.WireMessage(err) == unexpectedEnd }

// clientError returns err as a client of the server gets it.
func clientError(err *Error) *sqlerr.Error {
	switch {
	case err.feature != "":
		return sqlerr.Unsupported(err.feature)
	case err.Message != "":
		return sqlerr.New(cmp.Or(err.State, sqlerr.SyntaxError), "%s", err.Message)
	case err.Found == "":
		return sqlerr.New(sqlerr.SyntaxError, unexpectedEnd)
	}
	return sqlerr.New(sqlerr.SyntaxError, `syntax error at or near "%s"`,
		phrase.Cut(err.Found, 60)).Advise("Expected %s.", phrase.Or(QuoteSigns(err.Wanted)))
}

// QuoteSigns returns the alternatives of an Error with their punctuation in quotes, so that a comma
// can be told from those of the list.
func QuoteSigns(wanted []string) []string {
	quoted := slices.Clone(wanted)
	for i, w := range quoted {
		if len(w) == 1 {
			quoted[i] = "`" + w + "`"
		}
	}
	return quoted
}

// parsers recycles parsers with their text buffers and templates.
var parsers = sync.Pool{New: func() any { return &parser{templates: new(templateCache)} }}

// run returns the tree of the statement in l.
func run(l lexer, isStored bool) (*Statement, *Error) {
	p := parsers.Get().(*parser)
	defer parsers.Put(p)
	if isStored {
		return p.run(&l, isStored)
	}
	if st := p.templates.parse(&l); st != nil {
		return st, nil
	}
	st, err := p.run(&l, isStored)
	if err == nil && st.Nodes != nil {
		p.templates.add(st, &l)
	}
	return st, err
}

// run parses the statement in l, and leaves p ready for the next. Recording the valid alternatives
// is slow, so it is done only after a failure, by parsing again from the start.
func (p *parser) run(l *lexer, isStored bool) (*Statement, *Error) {
	defer p.reset()
	p.lexer, p.isStored = *l, isStored
	p.input = l.rest
	p.parse()
	if p.err != nil {
		again := parser{lexer: *l, isStored: isStored, trackWanted: true}
		again.parse()
		return nil, again.err
	}
	// If the source is already canonical, sharing it saves an allocation.
	st := p.st
	st.Source = l.rest
	st.Text = l.rest
	if string(p.text) != l.rest {
		st.Text = string(p.text)
	}
	if len(p.nodes) <= maxShapeNodes && len(p.text) <= maxShapeText {
		st.Nodes = p.nodes
	}
	return st, nil
}

// reset keeps only the parser's templates, and its text buffer unless that is large.
func (p *parser) reset() {
	*p = (parser{text: p.text[:0], templates: p.templates})
	if cap(p.text) > 2*maxShapeText {
		p.text = nil
	}
}

// Next returns what can follow src, the start of a statement, and the statement's table if src
// names it.
func Next(src string) (wanted []string, table string) {
	// No rule accepts the appended NUL, so the parser fails there and lists what it would accept.
	p := parser{rest: src + " \x00", at: Pos{Line: 1, Col: 1}, trackWanted: true}
	p.parse()
	if p.err == nil || p.err.Found != "\x00" {
		return nil, ""
	}
	if from := p.st.From; len(from) > 1 || len(from) == 1 && from[0].Left != nil {
		return p.err.Wanted, ""
	}
	return p.err.Wanted, p.st.Table.Is
}

// Token is a token of a statement.
type Token struct {
	Class  Class
	Text   string // without its quotes
	Offset int
}

// Tokens splits the text of a PostgreSQL client into tokens. On a lexical error it also returns the
// tokens before the error.
func Tokens(src string) (tokens []Token, err *sqlerr.Error) {
	s := Scanner{lexer{rest: src, isWire: true}, len(src)}
	for t, ok := s.Next(); ok; t, ok = s.Next() {
		if t.Class == tBad {
			return tokens, sqlerr.New(sqlerr.SyntaxError, "%s", t.Text)
		}
		tokens = append(tokens, t)
	}
	return tokens, nil
}

// CutWord returns the first word of a client's statement in upper case, and the text after it. The
// word is "" if the statement starts with another token.
func CutWord(text string) (word, rest string) {
	l := lexer{rest: text, isWire: true}
	l.next()
	if l.tok.class != Word {
		return "", text
	}
	return strings.ToUpper(l.tok.text), l.rest
}

// EstimateMemory returns about how many bytes the trees and plans of a client's query take.
func EstimateMemory(query string) int {
	const perByte, perToken, perStatement = 4, 200, 2000
	if len(query) < 1000 { // too short to be worth the lexing
		return perStatement + 40*len(query)
	}
	size := perStatement + perByte*len(query)
	for l := (lexer{rest: query, isWire: true}); l.rest != ""; size += perToken {
		rest := l.rest
		l.next()
		if l.tok.class == tBad { // a command may follow, which has another lexer
			size += perToken * len(rest) / 2
		} else if l.tok.is(";") {
			size += perStatement
		} else if l.tok.class == String {
			size += types.DecodedSize(l.tok.text)
		}
	}
	return size
}

// Split returns the statements in the text of a PostgreSQL client, except empty ones.
func Split(query string) (statements []string) {
	l := lexer{rest: query, isWire: true}
	for l.skipSpace(); l.rest != ""; l.skipSpace() {
		text := l.rest
		// The lexer is not needed if there is no semicolon, or only a final one that cannot be
		// inside a string or a line comment.
		if n := strings.IndexByte(text, ';'); n < 0 || n == len(text)-1 && n > 0 &&
			!strings.ContainsAny(text, `'"$`) && !strings.Contains(text, "--") {
			return append(statements, strings.TrimSuffix(text, ";"))
		}
		var nesting Nesting
		for l.next(); l.tok.class != tEnd && (!l.tok.is(";") || nesting.InBody()); l.next() {
			if nesting.head != headOther {
				nesting.Add(Token{Class: l.tok.class, Text: l.tok.text})
			}
		}
		if l.tok.is(";") {
			text = text[:len(text)-len(l.rest)-1]
		}
		if text != "" {
			statements = append(statements, text)
		}
	}
	return statements
}

// storage holds most of a short statement in one allocation.
type storage struct {
	Statement
	items  [1]Item
	from   [1]*Source
	source Source
	exprs  [3]Expr
	nodes  [3]*Expr
}

func (p *parser) parse() {
	first := new(storage)
	first.Limit, first.Items, first.From = -1, first.items[:0], first.from[:0]
	p.st, p.spare = &first.Statement, &first.source
	p.free, p.nodes = first.exprs[:], first.nodes[:0]
	p.text, p.noSpace = slices.Grow(p.text, len(p.rest)), true
	p.next()
	p.st.Explain = p.acceptSilently("EXPLAIN")
	if p.st.Explain &&
		(p.peekAny("ANALYZE", "VERBOSE") || p.peekIs("(") && !p.startsQuery()) {
		p.rejectUnsupported("options of EXPLAIN")
	}
	if p.peekAny("SELECT", "UPDATE") ||
		!p.definition(p.st) && !p.utility(p.st) && !p.preparedStatement(p.st) {
		p.statement(p.st)
	}
	if p.tok.class != tEnd {
		p.rejectContinuedString()
		p.want(";")
		p.unexpected()
	}
}

// statement parses a query, INSERT, UPDATE or DELETE.
func (p *parser) statement(st *Statement) {
	p.with(st)
	switch {
	case p.peekIs("SELECT"):
	case p.accept("UPDATE"):
		st.Kind = Update
		p.target(st)
		st.Items = p.assignments(st.Items)
		p.changedRows(st, "FROM")
		return
	case p.accept("INSERT", "INTO"):
		p.insert(st)
		return
	case p.accept("DELETE", "FROM"):
		st.Kind = Delete
		p.target(st)
		p.changedRows(st, "USING")
		return
	}
	p.query(st)
}

// target parses the table that UPDATE or DELETE changes, and its alias.
func (p *parser) target(st *Statement) {
	st.Table = p.tableName(ATable)
	st.Alias = p.alias()
}

// changedRows parses the clauses that select the rows of UPDATE and DELETE.
func (p *parser) changedRows(st *Statement, from string) {
	if p.acceptSilently(from) {
		p.from(st)
	}
	st.Where = p.where()
	p.returning(st)
}

func (p *parser) returning(st *Statement) {
	if p.accept("RETURNING") {
		st.Returning = p.items(nil)
	}
}

// assignments parses SET and appends its assignments to items.
func (p *parser) assignments(items []Item) []Item {
	p.require("SET")
	for more := true; more; more = p.accept(",") {
		if !p.peekIs("(") {
			name := p.name(AColumn)
			if p.peekIs(".") {
				p.failAs(sqlerr.UndefinedColumn, name.Pos, "SET takes a column without its table")
			} else if p.peekIs("[") {
				p.rejectUnsupported("assignments to an element of an array")
			}
			p.require("=")
			items = append(items, Item{Name: name, Expr: p.exprOrDefault()})
			continue
		}
		names := p.columnList()
		p.require("=")
		if p.startsQuery() {
			row := p.operand()
			for i, name := range names {
				items = append(items, Item{Name: name, Expr: FieldOf(row, i, len(names))})
			}
			continue
		}
		p.acceptSilently("ROW")
		for i, e := range p.rows(len(names), false)[0] {
			items = append(items, Item{Name: names[min(i, len(names)-1)], Expr: e})
		}
	}
	if len(items) > 1 {
		names := make([]Name, len(items))
		for i := range items {
			names[i] = items[i].Name
		}
		// Assigning a column twice is a syntax error, so clear the SQLSTATE of requireDistinct.
		if ok := p.err == nil; p.requireDistinct(names) != nil && ok && p.err != nil {
			p.err.State = ""
		}
	}
	return items
}

// exprOrDefault parses an expression, or returns nil for DEFAULT.
func (p *parser) exprOrDefault() *Expr {
	if p.acceptSilently("DEFAULT") {
		return nil
	}
	return p.expr()
}

func (p *parser) insert(st *Statement) {
	st.Kind, st.Table = Insert, p.tableName(ATable)
	if p.peekIs("AS") {
		st.Alias = p.alias()
	}
	p.want("(")
	if p.peekIs("(") && !p.startsQuery() && !p.peekPair("(", "(") {
		st.Columns = p.columnList()
	}
	if p.peekPair("OVERRIDING", "USER") {
		p.rejectUnsupported("OVERRIDING USER VALUE")
	}
	st.Overriding = p.acceptPhrase("OVERRIDING", "SYSTEM", "VALUE")
	switch {
	case p.accept("VALUES"):
		width := len(st.Columns)
		if p.isWire {
			// As in PostgreSQL, the values are counted against the columns after those are looked up.
			width = anyWidth
		}
		st.Rows = p.rows(width, true)
		p.rejectAny("clauses after the VALUES of an INSERT (put them in parentheses)",
			"UNION", "ORDER", "LIMIT")
	case p.acceptPhrase("DEFAULT", "VALUES"):
		st.Rows = [][]*Expr{nil}
	default:
		st.Query = p.nested((*parser).fullQuery)
		if q := WithoutParentheses(st.Query); q.Rows != nil && !q.hasOuterClauses() {
			st.Rows, st.Query = q.Rows, nil
		}
	}
	if p.accept("ON") {
		p.require("CONFLICT")
		st.Conflict = p.onConflict()
	}
	p.returning(st)
}

// anyWidth leaves the lengths of rows to package bind.
const anyWidth = -1

// rows parses one row of VALUES, or several. width is their length, or 0 if the first row sets it, or
// anyWidth.
func (p *parser) rows(width int, several bool) (rows [][]*Expr) {
	previousLen := max(width, 0)
	for more := true; more; more = several && p.accept(",") {
		at, row := p.tok.pos, make([]*Expr, 0, previousLen)
		p.require("(")
		for more := true; more; more = p.accept(",") {
			row = append(row, p.exprOrDefault())
		}
		p.require(")")
		first := row[0]
		isWireValue := p.isWire && first != nil
		if isWireValue && several {
			at = first.Pos
		}
		switch {
		case isWireValue && first.IsColumn() && first.Value.S == "":
			p.rejectUnsupported("whole rows as values")
		case width > 0 && len(row) != width:
			p.fail(at, "each row needs one value for each column: %d, not %d", width, len(row))
		case width == 0 && rows != nil && len(row) != previousLen:
			p.fail(at, "%s", DescribeUnevenRows(previousLen, len(row)))
		}
		rows = append(rows, row)
		previousLen = len(row)
	}
	return rows
}

// DescribeUnevenRows is the message for a row of VALUES whose length is not that of the first row.
// Either row may be the wrong one.
func DescribeUnevenRows(firstLen, rowLen int) string {
	return fmt.Sprintf("the rows of VALUES differ in length: the first has %s, and this row has %d",
		phrase.Count(firstLen, "value"), rowLen)
}

func (p *parser) onConflict() *OnConflict {
	c := new(OnConflict)
	if p.peekIs("(") {
		p.conflictTarget(c)
	} else if p.accept("ON", "CONSTRAINT") {
		c.Constraint = p.name(aName)
	}
	p.require("DO")
	if p.accept("NOTHING") {
		return c
	}
	p.require("UPDATE")
	if c.target == nil && c.Constraint.Is == "" {
		p.fail(p.tok.pos, "ON CONFLICT DO UPDATE needs the columns or the name of a unique constraint")
	}
	c.Set = p.assignments(nil)
	c.Where = p.where()
	return c
}
