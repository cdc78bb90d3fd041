package lang

import (
	"cmp"
	"strings"

	"conclave/sql/parse"
)

// InOneLine formats statements as a single line.
func InOneLine(stmts []Statement) string {
	var b strings.Builder
	for i, st := range stmts {
		text := st.Canonical()
		if bad, isInvalid := st.Node.(Invalid); isInvalid {
			text = bad.Err.Text
		}
		if st.Txn != 0 {
			keyword := Keyword(st.Node)
			text = keyword + " " + st.Txn.String() + strings.TrimPrefix(text, keyword)
		}
		switch {
		case st.Arrow:
			text = " =>" + strings.TrimPrefix(text, "EXPECT")
		case st.Session != "" && (i == 0 || stmts[i-1].Session != st.Session):
			text = st.Session + ": " + text
		}
		if i > 0 && !st.Arrow {
			b.WriteString("; ")
		}
		b.WriteString(text)
	}
	return strings.TrimSpace(b.String())
}

// Pasted converts several pasted lines into one equivalent line; current is the current session.
// Comments and SAY are dropped, because they would swallow what follows. A session prefix applies
// to the rest of a line, so later statements get an explicit prefix. Text from the first syntax
// error on is kept as it is.
func Pasted(text, current string) string {
	lines := strings.Split(text, "\n")
	if len(lines) == 1 {
		return text
	}
	var p Parser
	var all []Statement
	parsedLines := 0
	breaksString := false // a string in the lines after those has a line break
	for i, line := range lines {
		stmts, errs := p.Line(nil, line, i+1)
		breaksString = p.Open() && len(errs) == 0 && (breaksString || parse.InString(&p.pending.end))
		if len(errs) > 0 {
			break
		}
		if !p.Open() {
			all, parsedLines = append(all, stmts...), i+1
		}
	}
	// OneLine would put a space into that string, whereas the canonical form has an escape.
	if breaksString {
		if stmts, errs := p.End(nil); len(errs) == 0 {
			all = append(all, stmts...)
			parsedLines = len(lines)
		}
	}
	kept, prefix := all[:0], ""
	for _, st := range all {
		if _, isSay := st.Node.(Say); isSay {
			continue
		}
		if prefix = cmp.Or(st.Session, prefix); prefix != "" {
			st.Session = cmp.Or(st.Session, current)
		}
		if use, is := st.Node.(Use); is {
			current = use.Session
		}
		kept = append(kept, st)
	}
	rest := OneLine(strings.Join(lines[parsedLines:], "\n"))
	if len(kept) == 0 || rest == "" {
		return InOneLine(kept) + rest
	}
	if first := (&lexer{src: rest, atStmtStart: true}).all()[0]; prefix != "" &&
		first.kind != kPrefix {
		rest = current + ": " + rest
	}
	return InOneLine(kept) + "; " + rest
}

// Alone is like ParseLine for one of a series of typed lines. The only state that it keeps from
// earlier lines is the set of sessions that a comment can name, and the names of the nodes.
func (p *Parser) Alone(line string) ([]Statement, []*Error) {
	*p = Parser{Typed: true, commentSessions: p.commentSessions, names: p.names}
	return p.parseText(nil, line, 1)
}
