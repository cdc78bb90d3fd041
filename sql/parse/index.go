package parse

import (
	"slices"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// IndexClause holds what follows the table in CREATE INDEX, or the target of ON CONFLICT.
type IndexClause struct {
	Method   string // "" for btree
	Elements []IndexElement
	Include  []Name
	Where    Item // named by its text; its Expr is nil in an index of all rows
}

// IndexElement is a column or an expression of an index.
type IndexElement struct {
	Item // named by its text
	// These change no result, but the catalog shows them.
	Collation, Class string
	Desc, NullsFirst bool
}

// IndexOf returns the clauses of CREATE INDEX.
func IndexOf(st *Statement) *IndexClause { return st.index }

// TargetOf returns the indexed values and the predicate of ON CONFLICT, or nil.
func TargetOf(c *OnConflict) *IndexClause { return c.target }

// createIndex parses what follows CREATE.
func (p *parser) createIndex(st *Statement) {
	st.Kind, st.Unique = CreateIndex, p.accept("UNIQUE")
	p.require("INDEX")
	if p.peekIs("CONCURRENTLY") && (p.isWire || !p.peekSecond().is("ON")) {
		st.forbidsBlock = p.accept("CONCURRENTLY")
	}
	if !p.peekIs("ON") {
		st.If, st.Index = p.accept("IF", "NOT", "EXISTS"), p.newName()
	}
	p.require("ON")
	st.Table, st.index = p.tableName(ATable), new(IndexClause)
	if p.acceptSilently("USING") {
		method := p.name(aName)
		if p.isWire && !slices.Contains(strings.Fields("btree hash gist gin brin spgist"), method.Is) {
			p.failAs(sqlerr.UndefinedObject, method.Pos, "access method %q does not exist", method.Is)
		} else if p.isWire && st.Unique && method.Is != "btree" {
			p.rejectUnsupported("a unique index that is no btree")
		} else if method.Is != "btree" {
			st.index.Method = method.Is
		}
	}
	st.index.Elements, st.Columns = p.indexElements()
	if !p.isWire && !p.isStored {
		p.requireDistinct(st.Columns)
	}
	st.index.Include = p.include()
	p.acceptPhrase("NULLS", "DISTINCT")
	p.storageParameters()
	st.index.Where = p.indexPredicate()
}

// indexElements parses the elements in parentheses. It also returns those that are columns.
func (p *parser) indexElements() (elements []IndexElement, columns []Name) {
	p.require("(")
	for more := true; more; more = p.accept(",") {
		e := p.indexElement()
		elements = append(elements, e)
		if e.Expr.IsColumn() {
			columns = append(columns, Name{Is: e.Expr.Value.S, Pos: e.Expr.Pos})
		}
		if len(elements) > maxColumns {
			p.fail(p.tok.pos, "an index can have at most %d columns", maxColumns)
		}
	}
	p.require(")")
	return elements, columns
}

// operatorClass matches the names of PostgreSQL's operator classes, and of those of pg_trgm.
var operatorClass = lazy.Regexp(`^(quad_|kd_)?[a-z\d]+(_pattern|_path|_trgm|_lsn|_image|_inclusion|_bloom|_minmax(_multi)?)*_ops$`)

func (p *parser) indexElement() (e IndexElement) {
	switch {
	case p.acceptSilently("("):
		e.Item = p.itemWithText((*parser).expr)
		p.require(")")
	case p.peekSecond().is("(") || p.peekSecond().is("."):
		e.Item = p.itemWithText((*parser).reference)
	default:
		column := p.name(AColumn)
		e.Expr = p.node(Column, column.Pos, nil)
		e.Expr.Value.S = column.Is
	}
	if e.Expr.IsColumn() {
		e.Name.Is = QuoteName(e.Expr.Value.S)
	}
	if p.peekIs("COLLATE") {
		e.Collation = p.collation()
	}
	if p.peekSecond().is(".") && p.tok.class == Word { // the schema of an operator class
		p.name(aName)
		p.require(".")
	}
	if p.tok.class != String && strings.HasSuffix(strings.ToLower(p.tok.text), "_ops") {
		e.Class = p.name(aName).Is
		if p.isWire && !operatorClass().MatchString(e.Class) {
			p.failAs(sqlerr.UndefinedObject, p.tok.pos, "operator class %q does not exist", e.Class)
		} else if p.isWire && p.peekIs("(") {
			p.rejectUnsupported("parameters of an operator class")
		}
	}
	e.Desc, e.NullsFirst = p.direction()
	return e
}

// itemWithText parses an expression, and names it by its canonical text.
func (p *parser) itemWithText(parse func(*parser) *Expr) Item {
	from, at := len(p.text), p.tok.pos
	e := parse(p)
	return Item{Name: Name{Is: strings.TrimSpace(string(p.text[from:])), Pos: at}, Expr: e}
}

func (p *parser) indexPredicate() Item {
	if !p.acceptSilently("WHERE") {
		return Item{}
	}
	return p.itemWithText((*parser).expr)
}

// include parses the optional INCLUDE of an index, which changes no result.
func (p *parser) include() []Name {
	if !p.peekPair("INCLUDE", "(") {
		return nil
	}
	p.require("INCLUDE")
	return p.columnList()
}

// conflictTarget parses the target of ON CONFLICT, in which a column can be repeated.
func (p *parser) conflictTarget(c *OnConflict) {
	var columns []Name
	c.target = new(IndexClause)
	c.target.Elements, columns = p.indexElements()
	c.target.Where = p.indexPredicate()
	for _, name := range columns {
		if !slices.ContainsFunc(c.Columns, func(n Name) bool { return n.Is == name.Is }) {
			c.Columns = append(c.Columns, name)
		}
	}
}
