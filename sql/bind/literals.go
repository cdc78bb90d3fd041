package bind

import (
	"slices"
	"time"

	"conclave/sql/parse"
	"conclave/sql/types"
)

// Literal is a literal that has become a parameter, so that statements with other values can use
// the same plan.
type Literal struct {
	Index int        // for parse.Shape.Literal
	Type  types.Type // the type to which its context converts it
}

// Convert converts the value of a literal as binding would. It returns false if that fails, or
// needs more than the value, as for 'now'.
func (l Literal) Convert(v types.Value, zone *time.Location) (types.Value, bool) {
	if v.Type == types.Text {
		parsed, err := types.Parse(v.S, l.Type.Base(), zone)
		if v = parsed; err != nil || l.Type.Len == 0 {
			return v, err == nil
		}
	}
	v, err := types.Cast(v, l.Type, false, zone)
	return v, err == nil
}

// Parameterize replaces literals of a statement that has no parameters with parameters, and opens
// them in its shape. It returns them with their values.
//
// It takes only literals whose values influence neither binding nor planning: the operands of
// comparisons and arithmetic in the outermost WHERE, and the values that INSERT and UPDATE assign.
func Parameterize(bound *Statement, st *parse.Statement, shape *parse.Shape) ([]Literal,
	[]types.Value) {
	p, q := parameterizer{shape: shape}, bound.Query
	if st.Kind == parse.Select {
		p.visit(q.Where, nil)
		return p.literals, p.values
	}
	w := q.From.Write
	for i, e := range w.Set {
		p.visit(e, st.Items[i].Expr)
	}
	for i, row := range st.Rows {
		for k, e := range row {
			p.visit(w.Source.From.Values[i][k], e)
		}
	}
	p.visit(w.Source.Where, nil)
	return p.literals, p.values
}

type parameterizer struct {
	shape    *parse.Shape
	literals []Literal
	values   []types.Value
}

// visit replaces the literals in e, which may be nil. typed is the syntax in the place of e. The
// two differ if e is a constant that the binder has computed, as for a cast; then e is kept.
func (p *parameterizer) visit(e *Expr, typed *parse.Expr) {
	switch {
	case e == nil:
	case e.Op == Const && e.Source == typed:
		if i := p.shape.Open(typed); i >= 0 {
			p.literals, p.values = append(p.literals, Literal{i, e.Type}), append(p.values, e.Value)
			e.Op, e.Slot, e.Value = Param, len(p.literals)-1, types.Value{}
		}
	case e.Op == And, e.Op == Or, e.Op == Not, e.Op == Compare, e.Op == In, e.Op == Arithmetic:
		for _, arg := range e.Args {
			p.visit(arg, directOperand(e.Source, arg.Source))
		}
	}
}

// directOperand returns e if it is an operand of parent that is bound only once, or else nil. The
// left side of BETWEEN is bound for each of the two comparisons.
func directOperand(parent, e *parse.Expr) *parse.Expr {
	if parent != nil && (e == parent.L && parent.Op != parse.Between || e == parent.R ||
		slices.Contains(parent.List, e)) {
		return e
	}
	return nil
}
