package schema

import (
	"slices"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// The kinds of a partComment, as COMMENT ON names them.
const (
	IndexComment      = "INDEX"
	ConstraintComment = "CONSTRAINT"
)

// partComment is the comment on an index or a constraint.
type partComment struct{ Kind, Name, Text string }

// CommentOn returns the comment on an index or a constraint, or "".
func (t *Table) CommentOn(kind, name string) string {
	for _, c := range t.partComments {
		if c.Kind == kind && c.Name == name {
			return c.Text
		}
	}
	return ""
}

// SetComment runs COMMENT.
func (t *Table) SetComment(a *parse.Action) *sqlerr.Error {
	c := partComment{a.Part, a.Name.Is, a.NewName.Is}
	switch {
	case c.Name == "":
		t.Comment = c.Text
	case c.Kind == "":
		columns, err := t.Resolve(a.Name)
		if err != nil {
			return err
		}
		t.Columns[columns[0]].Comment = c.Text
	case !t.hasPart(c):
		return sqlerr.New(sqlerr.UndefinedObject, "%s has no constraint %s", FormatTable(t),
			FormatName(c.Name)).At(a.Name.Pos)
	default:
		t.partComments = slices.DeleteFunc(t.partComments, func(o partComment) bool {
			return o.Kind == c.Kind && o.Name == c.Name
		})
		if c.Text != "" {
			t.partComments = append(t.partComments, c)
		}
	}
	return nil
}

func (t *Table) hasPart(c partComment) bool {
	return c.Kind == IndexComment && t.hasIndex(c.Name) || c.Kind == ConstraintComment && t.IsConstraint(c.Name)
}

// dropComments drops the comments on the indexes and constraints that t has lost.
func (t *Table) dropComments() {
	t.partComments = slices.DeleteFunc(t.partComments, func(c partComment) bool { return !t.hasPart(c) })
}

func (t *Table) moveComment(kind, old, name string) {
	for i, c := range t.partComments {
		if c.Kind == kind && c.Name == old {
			t.partComments[i].Name = name
		}
	}
}
