package lang

import (
	"strings"

	"conclave/internal/sql/parse"
)

// A DO at the end of a line is either a saga's step that lacks its writes, or the start of a block of SQL, whose
// body must not run. The parser holds the line until the next token shows which.

// bareDo is such a DO.
type bareDo struct {
	lineEnd      int // the offset of the end of its line
	openComments int // the block comments that have been opened since, and not closed
}

// isBareDo reports whether text is DO and no other token.
func isBareDo(text string) bool {
	if len(text) < len("DO") || text[0]|0x20 != 'd' || text[1]|0x20 != 'o' {
		return false
	}
	rest, _ := parse.SkipBlank(text[len("DO"):], 0)
	return rest == ""
}

// holdDo lexes a bare DO, and asks for more lines.
func (l *lexer) holdDo(t *token) {
	_, open := parse.SkipBlank(l.src[l.i+len("DO"):], 0)
	l.sql(t)
	l.openSQL.kind = openDo
	l.openSQL.do = bareDo{lineEnd: len(l.src), openComments: open}
}

// endsBefore reports whether p holds a bare DO, and line shows that it is not SQL.
func (p *Parser) endsBefore(line string) bool {
	if p.pending == nil || p.pending.kind != openDo {
		return false
	}
	rest, _ := parse.SkipBlank(p.withoutPastedPrompt(line), p.pending.do.openComments)
	return rest != "" && !parse.StartsCode(rest)
}

// continueDo advances over a line that has no token, or that makes the DO a statement of SQL.
func (h *pendingLines) continueDo(line string) {
	rest, open := parse.SkipBlank(line, h.do.openComments)
	h.do.openComments = open
	if rest != "" {
		h.kind = openStatement
	}
}

// rejectDo parses the held lines as if the DO had not waited. The lines after that of the DO have only comments,
// the last of which may stay open.
func (p *Parser) rejectDo(out []Statement) ([]Statement, []*Error) {
	h := p.pending
	p.pending = nil
	text := h.text.String()
	own, later := text[:h.do.lineEnd], text[h.do.lineEnd:]
	out, errs := p.parseText(out, own, h.first)
	lineNo := h.pos.Line
	for line := range strings.Lines(later) {
		var more []*Error
		out, more = p.Line(out, line, lineNo)
		errs = append(errs, more...)
		lineNo++
	}
	return out, errs
}
