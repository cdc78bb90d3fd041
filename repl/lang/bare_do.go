package lang

import (
	"strings"

	"conclave/sql/parse"
)

// A DO at the end of a line is either a saga's step that lacks its writes, or the start of a block of SQL, whose
// body must not run. The parser holds the line until the next token shows which.

// tentative describes such a DO, or an openPrefix. Either ends before a line that does not continue it.
type tentative struct {
	lineEnd      int // the offset of the end of the last line that has a part of it
	openComments int // for a DO, the block comments that have been opened since, and not closed

	// hasUsage is set if a user who types the statement gets its usage, instead of a prompt for the next line.
	hasUsage bool
	// mayEndInKey is set if the open comment starts within a word, as in LOCK acct/* x. Unless its end
	// makes the statement valid, it is no comment, and the lines since lineEnd are statements.
	mayEndInKey bool
}

func (h *pendingLines) isTentative() bool {
	return h.kind == openDo || (h.kind == openPrefix && !h.tooLong)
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
	l.openSQL.tentative = tentative{lineEnd: len(l.src), openComments: open}
}

// endsBefore reports whether p holds a tentative statement, and line does not continue it.
func (p *Parser) endsBefore(line string) bool {
	if p.pending == nil || !p.pending.isTentative() {
		return false
	}
	line = p.withoutPastedPrompt(line)
	if p.pending.kind == openPrefix {
		return !p.continuesPrefix(line)
	}
	rest, _ := parse.SkipBlank(line, p.pending.tentative.openComments)
	return rest != "" && !parse.StartsCode(rest)
}

// continueDo advances over a line that has no token, or that makes the DO a statement of SQL.
func (h *pendingLines) continueDo(line string) {
	rest, open := parse.SkipBlank(line, h.tentative.openComments)
	h.tentative.openComments = open
	if rest != "" {
		h.kind = openStatement
	}
}

// endTentative parses the held lines as if the statement had not waited. The lines after it, which
// are usually comments, are read again, and the last may stay open.
func (p *Parser) endTentative(out []Statement) ([]Statement, []*Error) {
	h := p.pending
	p.pending = nil
	text := h.text.String()
	own, later := text[:h.tentative.lineEnd], text[h.tentative.lineEnd:]
	out, errs := p.parseText(out, own, h.first)
	isInComment := h.end.Quoted() && !parse.InString(&h.end)
	hasSkippedLines := isInComment && strings.Contains(own, "\n") && !h.tentative.mayEndInKey
	if hasSkippedLines && len(errs) > 0 {
		errs[len(errs)-1].Message += ". Its /* starts a comment, which is not closed with */"
	}
	lineNo := h.first + strings.Count(own, "\n")
	for line := range strings.Lines(later) {
		var more []*Error
		out, more = p.Line(out, line, lineNo)
		errs = append(errs, more...)
		lineNo++
	}
	return out, errs
}
