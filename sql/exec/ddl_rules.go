package exec

import (
	"cmp"
	"slices"

	"conclave/sql/bind"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// PostgreSQL resolves the names and literals of a default, a check or an index once, when that is
// defined. Here it is stored as text (schema.Stored), which is therefore respelled so that it keeps
// the meaning that it had then.

// resolveRules resolves the expressions that an edit adds, and checks the indexes that it affects.
func (d *definer) resolveRules(e *edit) {
	if e.movedFrom != nil || e.oldNames != nil || e.follows { // RENAME only respells them
		return
	}
	t, old := e.after, schema.StoredExprs(cmp.Or(e.before, new(schema.Table)).Clone())
	var indexes []*schema.Index
	for _, s := range schema.StoredExprs(t) {
		columns := t.CheckColumns(schema.Check{Expr: *s.Expr})
		if s.Column != nil {
			columns = []int{t.Column(s.Column.Name)}
		}
		isNew := !slices.ContainsFunc(old, func(o schema.Stored) bool { return *o.Expr == *s.Expr })
		if s.Column != nil && !isNew {
			e.castLostEnumsToText(s)
		}
		switch {
		case s.Index != nil && !d.Env.Postgres && !s.Index.Unique && !s.Index.HasExpression():
			continue // conclave's dialect never evaluates the predicate
		case isNew:
			d.resolveNew(s, t)
		case slices.ContainsFunc(columns, e.changesKind):
			d.keepTypes(s, e)
		case !slices.ContainsFunc(columns, e.converts):
			continue
		}
		if s.Index != nil && !slices.Contains(indexes, s.Index) {
			indexes = append(indexes, s.Index)
		}
	}
	for _, i := range indexes {
		d.checkIndex(t, i)
	}
}

// converts reports whether the edit gives a column new values.
func (e *edit) converts(c int) bool { return e.converted[e.after.Columns[c].Name] != nil }

// changesKind reports whether the edit gives a column a type in which a literal can have another value.
func (e *edit) changesKind(c int) bool {
	col := &e.after.Columns[c]
	if e.sourceOf(col) < 0 {
		return false
	}
	was, is := e.before.Columns[e.sourceOf(col)].Decl, col.Decl
	return was.Kind.Class() != is.Kind.Class() || was.Elem.Class() != is.Elem.Class() || was.Name() != is.Name()
}

// resolveNew binds a new expression in the session, and stores what its names and times stand for.
func (d *definer) resolveNew(s schema.Stored, t *schema.Table) {
	literals, err := bind.Literals(*s.Expr, s, t, d.Env, d.names())
	d.fail(err)
	for _, l := range literals {
		if l.Type.Kind == types.Enum {
			d.fail(d.names().CheckLabel(l.Type, l.Value.S))
		}
	}
	s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
		literals, _ = bind.Literals(tree, s, t, d.Env, d.names()) // again, for their positions in the text
		for _, l := range literals {
			inUTC, err := types.Parse(l.Source.Value.S, l.Type, nil)
			// In conclave's dialect, a literal such as 'now' keeps following the clock.
			if v := d.eval(l); v != inUTC && (err == nil || d.Env.Postgres) {
				spellings[l.Pos()] = types.OfText(v.Text(d.Env.Zone)).Literal()
			}
		}
		for _, cast := range schema.FindAll(tree, schema.IsCastToEnum) {
			enum, _ := d.names().Type(cast.To)
			if enum != nil && usesEnum(enum.Name)(t) {
				spellings[cast.To.Named.Pos] = schema.SpellEnum(enum.EnumType())
			} else {
				d.fail(errCastToOtherType())
			}
		}
		for _, l := range schema.SequencesIn(tree) {
			name := schema.ParseName(l.Value.S)
			if owner, c := d.names().SequenceOwner(name); owner == nil {
				d.fail(schema.NoRelation("sequence", name))
			} else {
				spellings[l.Pos] = types.OfText(owner.Qualified(owner.SequenceName(&owner.Columns[c]))).Literal()
			}
		}
	})
}

func errCastToOtherType() *sqlerr.Error {
	return sqlerr.Unsupported("a cast in a table's definition to a type that none of its columns has")
}

// respellLiterals replaces the quoted literals of an expression that t has. spell may return "".
func respellLiterals(s schema.Stored, t *schema.Table, spell func(*parse.Expr, *bind.Expr) string) {
	if s.Column != nil {
		s.Column = &t.Columns[t.Column(s.Column.Name)]
	}
	s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
		literals, err := bind.Literals(tree, s, t, &builtin.Env{Postgres: true}, nil)
		if err != nil { // as in bind.RulesOf
			literals, _ = bind.Literals(tree, s, t, new(builtin.Env), nil)
		}
		for _, l := range literals {
			spellings[l.Pos()] = spell(tree, l)
		}
	})
}

// keepTypes writes out the conversions that an expression implied before the edit, so that its literals
// keep their values, and its operators their meaning. If it no longer binds then, the statement
// fails, as in PostgreSQL.
func (d *definer) keepTypes(s schema.Stored, e *edit) {
	text, old := *s.Text, s
	if s.Column != nil {
		old.Column = &e.before.Columns[e.sourceOf(s.Column)]
	}
	s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
		found, err := bind.ImplicitTypes(tree, old, e.before, d.Env.Postgres)
		if err != nil { // as in bind.RulesOf
			found, _ = bind.ImplicitTypes(tree, old, e.before, false)
		}
		for _, operand := range schema.FindAll(tree, func(e *parse.Expr) bool { return found[e].Kind != types.Null }) {
			switch t := found[operand]; {
			case operand.IsColumn() && (operand == tree || !e.changesKind(e.after.Column(operand.Value.S))):
			case t.IsEnum() && s.Column != nil: // the table may lose the enum, whose label is its text
			default:
				spellings[operand.Pos] = "::" + schema.SpellType(t)
			}
		}
	})
	_, err := bind.Literals(*s.Expr, s, e.after, d.Env, nil)
	if err != nil && err.State == sqlerr.UndefinedObject { // it names an enum that the table has lost
		_, err = bind.Literals(*s.Expr, s, e.after, d.Env, d.names())
		err = cmp.Or(err, errCastToOtherType())
	}
	if err != nil {
		// The position is one in the stored expression, and so would mark a wrong place in the statement.
		sqlerr.WithPosition(err, parse.Pos{})
		place := describeStored(s, text)
		d.fail(sqlerr.InStoredText(err, place).Advise("DROP %s first, and define it again afterwards.", place))
	}
}

// describeStored names a stored expression with the given text.
func describeStored(s schema.Stored, text string) string {
	switch {
	case s.Column != nil:
		return "the default of " + schema.FormatName(s.Column.Name)
	case s.Index != nil:
		return "the index " + schema.FormatName(s.Index.Name)
	}
	return "CHECK (" + text + ")"
}

// checkIndex fails if an index depends on more than its row, or a constant part of it fails.
func (d *definer) checkIndex(t *schema.Table, i *schema.Index) {
	if !i.IsComputed() || d.halted {
		return
	}
	rule, err := bind.BindIndex(t, i, d.Env.Postgres)
	d.fail(err)
	d.fail(rule.Check(i, d.Env))
	for _, e := range append(rule.Values, rule.Where) {
		if e != nil && !d.halted {
			d.fold(e)
		}
	}
}

// keepsCheck reports whether t had a check before the statement, which has changed none of its values.
// A check that depends on the clock or the time zone may no longer hold for such rows.
func (d *definer) keepsCheck(t *schema.Table, check schema.Check) bool {
	e := d.find(t.Name)
	return e != nil && e.source() != nil && slices.Contains(e.source().Checks, check) &&
		(e.converted == nil || !slices.ContainsFunc(t.CheckColumns(check), e.converts))
}

// onlyRenames reports whether the statement changes nothing but names, labels or comments.
func (d *definer) onlyRenames() bool {
	st := d.Statement
	if st == nil || st.Kind != parse.AlterTable {
		return false
	} else if o := parse.ObjectOf(st); o != nil {
		return o.Verb == "ALTER"
	}
	return slices.Contains([]string{parse.ActionRenameTable, parse.ActionSetSchema,
		parse.ActionRenameColumn, parse.ActionRenameConstraint, parse.ActionComment}, st.Actions[0].Kind)
}
