package exec

import (
	"cmp"
	"slices"

	"conclave/internal/sql/bind"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/sqlerr"
	"conclave/internal/sql/types"
)

// Defaults and CHECK constraints are stored as text, which is later read in UTC. PostgreSQL reads a
// literal in them once, when they are defined. So a literal such as 'now' or '2024-01-01' is
// replaced with one that means the same at any time and in any zone.

// bindNewRules binds the defaults and checks that an edit adds, in the session's dialect, and fixes
// their literals.
func (r *Run) bindNewRules(e *edit) {
	if e.movedFrom != nil || e.oldNames != nil || e.follows { // RENAME only respells them
		return
	}
	t, old := e.after, cmp.Or(e.before, new(schema.Table))
	for i := range t.Columns {
		col := &t.Columns[i]
		if col.DefaultExpr != nil && !slices.ContainsFunc(old.Columns, func(c schema.Column) bool {
			return c.DefaultExpr == col.DefaultExpr
		}) {
			definer{r}.qualifySequences(col)
			if l := col.DefaultExpr.Find(isLiteral); l != nil && col.Decl.Kind == types.Enum {
				r.fail(r.names().CheckLabel(col.Decl, l.Value.S))
			}
			r.fixLiterals(&col.DefaultText, &col.DefaultExpr, t, col)
		}
	}
	for i := range t.Checks {
		check := &t.Checks[i]
		if !slices.ContainsFunc(old.Checks, func(c schema.Check) bool { return c.Expr == check.Expr }) {
			r.fixLiterals(&check.Text, &check.Expr, t, nil)
		}
	}
}

// fixLiterals fixes the literals in the text and the tree of the default of col or, if that is nil,
// of a check.
func (r *Run) fixLiterals(text *string, tree **parse.Expr, t *schema.Table, col *schema.Column) {
	literals, err := bind.TimeLiterals(*tree, t, col, r.Env)
	if err != nil && err.State == sqlerr.UndefinedObject && r.Env.IsClient() && (*tree).Find(r.castsToObject) != nil {
		err = sqlerr.Unsupported("a cast in a table's definition to a type that none of its columns has")
	}
	r.fail(err)
	stored := parse.StoredExpr(*text)
	if len(literals) == 0 || stored == nil {
		return
	}
	literals, _ = bind.TimeLiterals(stored, t, col, r.Env) // again, for their positions in text
	values := map[int]string{}
	for _, l := range literals {
		inUTC, err := types.Parse(l.Source.Value.S, l.Type, nil)
		// In conclave's dialect, a literal such as 'now' keeps following the clock.
		if v := r.eval(l); v != inUTC && (err == nil || r.Env.Postgres) {
			values[l.Pos().Col] = v.Text(r.Env.Zone)
		}
	}
	if len(values) > 0 && !r.halted {
		*text = parse.ReplaceStrings(*text, values)
		*tree = parse.StoredExpr(*text)
	}
}

func isLiteral(e *parse.Expr) bool { return e.Op == parse.Literal }

// castsToObject reports whether e is a cast to an enum, or to the row type of a table.
func (r *Run) castsToObject(e *parse.Expr) bool {
	return e.Op == parse.Cast && e.To.Named.Is != "" && r.names().peek(r.names().locate(e.To.Named)) != nil
}
