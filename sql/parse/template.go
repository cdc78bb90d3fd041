package parse

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"conclave/sql/types"
)

// Most statements of an application repeat an earlier one with other literals. Such a repeat is not
// parsed: its tree is a copy of the earlier tree, with the new values and positions. The copy is
// equal to what the parser would build, and takes a third of the time.

// templateCache holds the templates of recent statements.
type templateCache struct {
	entries [16]*template // filled from the start, and then replaced in turn
	added   int
	matched [8]literal // a buffer for match
}

// template is a statement of one line of ASCII text, without subqueries.
type template struct {
	st       *Statement // a private copy
	src      string
	at       Pos // of src
	isWire   bool
	literals []literal // those that may differ in a repeat, in the order of the text
}

// literal is an integer or a string in the text of a statement.
type literal struct {
	node     int // its index in Statement.Nodes
	from, to int // its place in the source, without a minus
	value    types.Value
}

// parse returns the tree of the statement in l if that repeats a template, or else nil.
func (c *templateCache) parse(l *lexer) *Statement {
	for _, t := range c.entries[:min(c.added, len(c.entries))] {
		if literals, ok := t.match(l, c.matched[:0]); ok {
			return t.instantiate(l.rest, l.at, literals)
		}
	}
	return nil
}

// add makes a template of st, which was parsed from l, if it is simple enough.
func (c *templateCache) add(st *Statement, l *lexer) {
	if st.Kind > Delete || len(l.rest) > maxShapeText || !isPlainLine(l.rest) || !canCopy(st) {
		return
	}
	t := &template{st: st, src: l.rest, at: l.at, isWire: l.isWire}
	t.st = t.instantiate(t.src, t.at, nil)
	// Elsewhere a literal can influence the rest of the tree, such as the name of a result column.
	t.addLiterals(st.Where)
	for _, row := range st.Rows {
		t.addLiterals(row...)
	}
	for i := 0; st.Kind == Update && i < len(st.Items); i++ {
		t.addLiterals(st.Items[i].Expr)
	}
	slices.SortFunc(t.literals, func(a, b literal) int { return a.from - b.from })
	c.entries[c.added%len(c.entries)] = t
	c.added++
}

// isPlainLine reports whether s is printable ASCII, in which a column is a byte offset.
func isPlainLine(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] >= utf8.RuneSelf-1 {
			return false
		}
	}
	return true
}

// canCopy reports whether st has only the clauses that instantiate copies.
func canCopy(st *Statement) bool {
	rest := *st
	rest.Source = ""
	rest.Kind, rest.Text, rest.Table, rest.Params, rest.Refs, rest.Nodes = 0, "", Name{}, 0, 0, nil
	rest.Items, rest.From, rest.Where, rest.Columns, rest.Rows = nil, nil, nil, nil, nil
	rest.Order, rest.Limit, rest.LimitBy, rest.Locking, rest.HasLocks = nil, 0, nil, Locking{}, false
	rest.GroupBy, rest.Offset, rest.Returning, rest.Distinct = nil, nil, nil, false
	hasQueryOrClause := func(e *Expr) bool {
		return e.Details != nil && (e.Query != nil || e.Filter != nil || e.Order != nil || e.To.Named.Is != "")
	}
	return reflect.ValueOf(&rest).Elem().IsZero() && len(st.From) <= 1 &&
		!slices.ContainsFunc(st.From, isComplexSource) && !slices.ContainsFunc(st.Nodes, hasQueryOrClause)
}

// isComplexSource reports whether s is more than a table, or a join of such sources with ON.
func isComplexSource(s *Source) bool {
	if s.Join != "" {
		return s.Using != nil || isComplexSource(s.Left) || isComplexSource(s.Right)
	}
	return s.Query != nil || s.Function != nil || s.Columns != nil
}

// addLiterals adds the literals in some expressions, each of which may be nil.
func (t *template) addLiterals(list ...*Expr) {
	for _, e := range list {
		if e == nil {
			continue
		}
		t.addLiterals(e.L, e.R)
		t.addLiterals(e.List...)
		if e.textTo == 0 || e.Value.Type != types.Int && e.Value.Type != types.Text {
			continue
		}
		from := e.Pos.Col - t.at.Col
		if t.src[from] == '-' {
			from++
		}
		// The source must have the canonical spelling, so that it can be copied into the text.
		v, to := readLiteral(t.src, from, t.src[from] == '\'', t.isNegative(e))
		spelling := strings.TrimPrefix(t.st.Text[e.textFrom:e.textTo], " ")
		isKnown := slices.ContainsFunc(t.literals, func(l literal) bool { return l.from == from })
		if v == e.Value && t.src[from:to] == spelling && !isKnown {
			t.literals = append(t.literals, literal{int(e.index), from, to, v})
		}
	}
}

// isNegative reports whether a literal of the template starts with a minus.
func (t *template) isNegative(e *Expr) bool { return t.src[e.Pos.Col-t.at.Col] == '-' }

// readLiteral reads the digits or the string at src[from:]. It returns their value and their end,
// which is from if there is no such literal.
func readLiteral(src string, from int, isString, isNegative bool) (types.Value, int) {
	if isString {
		rest, opens := strings.CutPrefix(src[from:], "'")
		if text, _, closes := strings.Cut(rest, "'"); opens && closes && isPlainLine(text) {
			return types.OfText(text), from + len(text) + len("''")
		}
		return types.Value{}, from
	}
	to := from
	for to < len(src) && isDigit(src[to]) {
		to++
	}
	n, err := strconv.ParseInt(src[from:to], 10, 64)
	if err != nil {
		return types.Value{}, from
	} else if isNegative {
		n = -n
	}
	return types.OfInt(n), to
}

// match reports whether the statement in l differs from the template only in its literals, and
// appends those to a list.
func (t *template) match(l *lexer, literals []literal) ([]literal, bool) {
	src := l.rest
	if l.isWire != t.isWire || len(src) > maxShapeText {
		return nil, false
	}
	oldEnd, end := 0, 0 // of the previous literal, in the two texts
	for _, old := range t.literals {
		if !strings.HasPrefix(src[end:], t.src[oldEnd:old.from]) {
			return nil, false
		}
		from := end + old.from - oldEnd
		v, to := readLiteral(src, from, old.value.Type == types.Text,
			t.isNegative(t.st.Nodes[old.node]))
		if to == from {
			return nil, false
		}
		literals, oldEnd, end = append(literals, literal{old.node, from, to, v}), old.to, to
	}
	return literals, src[end:] == t.src[oldEnd:]
}

// instantiate returns a copy of the template's tree for src, which has the given literals.
func (t *template) instantiate(src string, at Pos, literals []literal) *Statement {
	old, s := t.st, new(storage)
	c := treeCopier{template: t, at: at, newLiterals: literals}
	c.nodes = slices.Grow(s.nodes[:0], len(old.Nodes))[:len(old.Nodes)]
	exprs := slices.Grow(s.exprs[:0], len(old.Nodes))[:len(old.Nodes)]
	for i := range exprs {
		c.nodes[i] = &exprs[i]
	}
	for i, e := range old.Nodes {
		c.copyExpr(&exprs[i], e)
	}
	for _, l := range literals {
		exprs[l.node].Value = l.value
	}
	st := &s.Statement
	st.Kind, st.Params, st.Refs, st.Limit = old.Kind, old.Params, old.Refs, old.Limit
	st.Locking, st.HasLocks, st.Nodes = old.Locking, old.HasLocks, c.nodes
	st.Source = src
	st.Text, st.Table = c.text(src), c.name(old.Table)
	st.Where, st.LimitBy = c.expr(old.Where), c.expr(old.LimitBy)
	st.GroupBy, st.Offset, st.Distinct = c.exprs(old.GroupBy), c.expr(old.Offset), old.Distinct
	st.Items, st.Returning = c.appendItems(s.items[:0], old.Items), c.appendItems(nil, old.Returning)
	st.From = s.from[:0]
	for _, source := range old.From { // there is at most one
		st.From = append(st.From, c.copySource(&s.source, source))
	}
	st.Columns, st.Rows = slices.Clone(old.Columns), slices.Clone(old.Rows)
	for i, name := range st.Columns {
		st.Columns[i] = c.name(name)
	}
	for i, row := range st.Rows {
		st.Rows[i] = c.exprs(row)
	}
	for _, o := range old.Order {
		st.Order = append(st.Order, Order{c.expr(o.Expr), o.Desc, o.NullsFirst})
	}
	return st
}

// treeCopier maps the parts of a template's tree to those of its copy.
type treeCopier struct {
	*template
	at          Pos
	newLiterals []literal // parallel to template.literals
	nodes       []*Expr
}

// growth returns by how many bytes the first n literals together are longer than in the template.
func (c *treeCopier) growth(n int) int {
	if n == 0 {
		return 0
	}
	return c.newLiterals[n-1].to - c.literals[n-1].to
}

func (c *treeCopier) pos(old Pos) Pos {
	if old == (Pos{}) {
		return old
	}
	offset, n := old.Col-c.template.at.Col, 0
	for n < len(c.literals) && c.literals[n].to <= offset {
		n++
	}
	return Pos{Line: c.at.Line, Col: c.at.Col + offset + c.growth(n)}
}

// textOffset is pos for an offset in the canonical text.
func (c *treeCopier) textOffset(old uint16) uint16 {
	n := 0
	for n < len(c.literals) && c.st.Nodes[c.literals[n].node].textTo <= old {
		n++
	}
	return old + uint16(c.growth(n))
}

// text returns the canonical text of src.
func (c *treeCopier) text(src string) string {
	if c.st.Text == c.src {
		return src
	}
	var b strings.Builder
	b.Grow(len(c.st.Text) + c.growth(len(c.literals)))
	end := 0
	for i, old := range c.literals {
		to := int(c.st.Nodes[old.node].textTo)
		b.WriteString(c.st.Text[end : to-(old.to-old.from)])
		b.WriteString(src[c.newLiterals[i].from:c.newLiterals[i].to])
		end = to
	}
	b.WriteString(c.st.Text[end:])
	return b.String()
}

func (c *treeCopier) name(old Name) Name { return Name{old.Is, c.pos(old.Pos), old.Schema} }

func (c *treeCopier) expr(old *Expr) *Expr {
	if old == nil {
		return nil
	}
	return c.nodes[old.index]
}

func (c *treeCopier) exprs(old []*Expr) []*Expr {
	list := slices.Clone(old)
	for i, e := range list {
		list[i] = c.expr(e)
	}
	return list
}

func (c *treeCopier) appendItems(list, old []Item) []Item {
	list = slices.Grow(list, len(old))
	for _, item := range old {
		list = append(list, Item{c.name(item.Name), c.expr(item.Expr), item.HasAlias})
	}
	return list
}

// copySource makes s a copy of old, and returns it.
func (c *treeCopier) copySource(s, old *Source) *Source {
	*s = *old
	s.Table, s.Alias, s.On = c.name(old.Table), c.name(old.Alias), c.expr(old.On)
	if old.Join != "" {
		s.Left, s.Right = c.copySource(new(Source), old.Left), c.copySource(new(Source), old.Right)
	}
	return s
}

func (c *treeCopier) copyExpr(e, old *Expr) {
	*e = *old
	e.Pos, e.L, e.R = c.pos(old.Pos), c.expr(old.L), c.expr(old.R)
	e.List = c.exprs(old.List)
	if old.textTo != 0 {
		e.textFrom, e.textTo = c.textOffset(old.textFrom), c.textOffset(old.textTo)
	}
	if old.Details != nil {
		details := *old.Details
		e.Details = &details
	}
}
