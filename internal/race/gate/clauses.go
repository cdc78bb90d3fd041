package gate

import (
	"slices"

	"conclave/internal/server/statement"
	"conclave/internal/sql/parse"
)

// HasName reports whether a keyword or name, in lower case unless it is quoted, is in the statement.
func (st *Statement) HasName(name string) bool {
	for other := range st.Names() {
		if other == name {
			return true
		}
	}
	return false
}

func (st *Statement) namesAny(set map[string]bool) bool {
	return slices.ContainsFunc(slices.Collect(st.Names()), func(name string) bool { return set[name] })
}

// Aggregates lists the functions whose result depends on rows that are absent.
var Aggregates = []string{"count", "sum", "min", "max", "avg", "exists"}

// IsRead reports whether the statement is a query.
func (st *Statement) IsRead() bool { return st.Kind == statement.Query || st.Kind == statement.Call }

// SkipsLocked reports whether the statement has SKIP LOCKED, with which a worker claims jobs.
func (st *Statement) SkipsLocked() bool {
	return st.HasName("locked") && st.HasName("skip") && st.HasLockingClause()
}

// Columns returns the names of the result's columns, if the client has asked for them.
func (st *Statement) Columns() []string {
	if st.prepared == nil {
		return nil
	}
	return st.prepared.columnNames
}

// Assignment is an element of the SET clause of an UPDATE, or of INSERT ... ON CONFLICT.
type Assignment struct {
	Column     string
	Start, End int  // its offsets in the text
	IsRelative bool // the new value is computed from the old one, as in n = n + 1
}

// Assignments returns the first SET clause of a statement.
func Assignments(sql string) (all []Assignment) {
	st := &Statement{Statement: statement.Statement{Text: sql}}
	depth, isInside, startsElement, isExcluded := 0, false, true, false
	for t, source := range st.tokens() {
		name := nameOf(t)
		switch {
		case !isInside:
			isInside = t.IsWord("SET")
			continue
		case t.IsSign("("), t.IsSign("["):
			depth++
		case depth > 0 && (t.IsSign(")") || t.IsSign("]")):
			depth--
		case depth > 0:
		case t.IsSign(","):
			startsElement = true
			continue
		case t.IsWord("WHERE"), t.IsWord("FROM"), t.IsWord("RETURNING"), t.IsSign(")"), t.IsSign(";"):
			return all
		}
		if startsElement {
			all, startsElement = append(all, Assignment{Column: name, Start: t.Offset}), false
		} else if a := &all[len(all)-1]; name == a.Column && t.Class != parse.String && !isExcluded {
			a.IsRelative = true
		}
		all[len(all)-1].End = t.Offset + len(source)
		isExcluded = name == "excluded" || isExcluded && t.IsSign(".")
	}
	return all
}

// Commits reports whether a transaction has committed with this request.
func (r *Request) Commits() bool {
	n := len(r.Statements)
	return !r.InTxn && r.Err == nil && (n == 0 || r.Statements[n-1].Tag != "ROLLBACK")
}

// Target returns the table of an INSERT, UPDATE, DELETE or MERGE, or its schema if that is not public.
func (st *Statement) Target() string {
	for name := range st.Names() {
		if !slices.Contains([]string{"insert", "update", "delete", "merge", "into", "from", "only", "public"}, name) {
			return name
		}
	}
	return ""
}
