package prompt

import (
	"strings"

	"conclave/internal/engineapi/hooktype"
	"conclave/internal/sql/parse"
	"conclave/repl/lang"
)

// Entry collects what a prompt runs as a unit: a line, and the lines that continue its SQL.
type Entry struct {
	Stmts []lang.Statement // a syntax error is one of type lang.Invalid
	lines []string
}

// Text returns the entry as one line, for the history.
func (e *Entry) Text() string { return lang.OneLine(strings.Join(e.lines, "\n")) }

// EndBefore completes the entry if line turns out to be no part of it, and reports whether so.
func (e *Entry) EndBefore(p *lang.Parser, line string) bool {
	held := lang.Internal(hooktype.Key{}).EndBefore(p, line)
	e.Stmts = append(e.Stmts, held...)
	return held != nil
}

// Add parses the next line, and reports whether the entry is complete.
func (e *Entry) Add(p *lang.Parser, line string, lineNo int) bool {
	e.lines = append(e.lines, line)
	stmts, _ := p.Line(nil, line, lineNo)
	e.Stmts = append(e.Stmts, stmts...)
	if len(stmts) > 0 && p.Open() {
		e.endSecondStatement(p)
	}
	return !p.Open()
}

// endSecondStatement ends the SQL that p still holds after a missing semicolon, so that the fix has both
// statements. An UPDATE or DELETE becomes an error that has no fix. SQL that does not parse stays open, because
// the rest of it, such as the body of a DO, would otherwise run.
func (e *Entry) endSecondStatement(p *lang.Parser) {
	tree, syntaxErr := parse.Parse(lang.OpenSQL(p.Held()), parse.Pos{})
	if syntaxErr != nil {
		return
	}
	e.Stmts, _ = p.End(e.Stmts)
	if parse.UpdatesOrDeletes(tree) {
		last := &e.Stmts[len(e.Stmts)-1]
		err := &lang.Error{Pos: last.Pos, Code: lang.CodeSyntax, Text: tree.Text}
		err.Message = "the " + lang.Keyword(lang.SQLStatement(tree)) + " that follows has no `;` either"
		*last = lang.Statement{Pos: last.Pos, Session: last.Session, Node: lang.Invalid{Err: err}}
	}
}
