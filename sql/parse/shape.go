package parse

import (
	"slices"

	"conclave/sql/types"
)

// Applications send the same statement again and again with other literals. A Shape recognizes such
// repeats, so that they can share a plan.
//
//	SELECT n FROM t WHERE id = 7 LIMIT 1       the template
//	SELECT n FROM t WHERE id = _ LIMIT 1       its shape, with the literal 7 left open
//	SELECT n FROM t WHERE id = 42 LIMIT 1      a statement that matches

// Only a statement of at most this many expression nodes and bytes of text has a shape.
const (
	maxShapeNodes = 128
	maxShapeText  = 4096
)

// Shape is a statement, the template, in which some literals are left open.
type Shape struct {
	template *Statement
	open     []int // the open literals as indexes into template.Nodes, in the order of the text
}

// NewShape returns the shape of st in which no literal is open. It returns false if st is too
// large, or was not made by the parser.
func NewShape(st *Statement) (Shape, bool) { return Shape{template: st}, st.Nodes != nil }

// Open leaves a node of the template open, if it is a number or a string as typed. It returns the
// index of that node for Literal, or -1.
func (s *Shape) Open(e *Expr) int {
	i := slices.Index(s.template.Nodes, e)
	if i < 0 || e.textTo == 0 {
		return -1
	}
	if at, found := slices.BinarySearch(s.open, i); !found {
		s.open = slices.Insert(s.open, at, i)
	}
	return i
}

// Matches reports whether st differs from the template only in the values of the open literals.
func (s *Shape) Matches(st *Statement) bool {
	t := s.template
	if len(st.Nodes) != len(t.Nodes) || st.Kind != t.Kind || st.Nodes == nil {
		return false
	}
	var from, stFrom uint16 // the ends of the previous open literal in the two texts
	for _, i := range s.open {
		a, b := t.Nodes[i], st.Nodes[i]
		if b.textTo <= stFrom || !haveSameType(a.Value, b.Value) ||
			t.Text[from:a.textFrom] != st.Text[stFrom:b.textFrom] {
			return false
		}
		from, stFrom = a.textTo, b.textTo
	}
	return t.Text[from:] == st.Text[stFrom:]
}

// haveSameType reports whether two literals get the same type in both dialects. The type of an
// integer depends on whether it fits in 32 bits.
func haveSameType(a, b types.Value) bool {
	return a.Type == b.Type && (a.N == int64(int32(a.N))) == (b.N == int64(int32(b.N)))
}

// Literal returns the value that a matching statement has for the open literal with index i.
func (s *Shape) Literal(st *Statement, i int) types.Value { return st.Nodes[i].Value }

// Position returns the position in a matching statement of the template's node e.
func (s *Shape) Position(st *Statement, e *Expr) Pos {
	if i := slices.Index(s.template.Nodes, e); i >= 0 {
		return st.Nodes[i].Pos
	}
	return Pos{}
}
