package prompt

import (
	"cmp"

	"conclave/internal/sql/parse"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// FixAfter returns the fix that Tab types on an empty line after the result r, or "". previous is the one
// that it typed before r. A fix stays while the user only inspects the cluster.
func FixAfter(previous string, r *result.Result) string {
	isTyped := r.File == "-" && r.By == ""
	fix := ""
	if r.Error != nil {
		fix = r.Error.Fix
	}
	for _, w := range r.Warnings {
		fix = cmp.Or(w.Fix, fix)
	}
	changesNothing := lang.RowOf(r.Stmt).Does.Has(lang.Inspects)
	switch r.Stmt.(type) {
	// After USE, the fix would run in another session. A line that does not parse may be a missing write, or
	// the rest of the statement that the fix ends.
	case lang.Back, lang.Use, lang.Invalid:
		changesNothing = false
	}
	switch {
	case fix != "" && isTyped:
		return fix
	case changesNothing || r.Resumed || r.By != "":
		return previous
	}
	return ""
}

// EndLine returns stmts with the SQL statement that p still holds after a missing semicolon, so that the fix
// has both statements. An UPDATE or DELETE without WHERE may be unfinished, so it is an error that has no fix.
func EndLine(p *lang.Parser, stmts []lang.Statement) []lang.Statement {
	if !p.Open() {
		return stmts
	}
	stmts, _ = p.End(stmts)
	last := &stmts[len(stmts)-1]
	if tree := lang.TreeOf(last.Node); parse.WritesAllRows(tree) {
		err := &lang.Error{Pos: last.Pos, Code: lang.CodeSyntax, Text: tree.Text}
		err.Message = "the " + lang.Keyword(last.Node) + " that follows has no `;` either"
		*last = lang.Statement{Pos: last.Pos, Session: last.Session, Node: lang.Invalid{Err: err}}
	}
	return stmts
}
