package lang

import (
	"slices"
	"strings"

	"conclave/sql/parse"
)

// This file has what a reader of typed and pasted lines needs of a Parser; see package input.

// EndBefore returns the statements that p holds if they end in a tentative statement that line does not continue, and
// otherwise nil. A caller that runs each line as a unit runs these first, and then passes line to p.
func (p *Parser) EndBefore(line string) (stmts []Statement) {
	if p.endsBefore(line) {
		stmts, _ = p.endTentative(nil)
	}
	return stmts
}

// EndUnlessContinued returns the statements that p holds if they must not wait for the user to type, and otherwise
// nil. They may wait for next, a line that has already been pasted, unless it is "".
func (p *Parser) EndUnlessContinued(next string) (stmts []Statement) {
	h := p.pending
	switch {
	case h == nil:
	case h.kind == openContinuation && !h.isContinuedBy(next):
		stmts, _ = p.End(nil)
	case h.isTentative() && h.tentative.hasUsage && (next == "" || p.endsBefore(next)):
		stmts, _ = p.endTentative(nil)
	}
	return stmts
}

// Clone returns a parser that parses the next lines as p would, and shares nothing with p that it could change.
func (p *Parser) Clone() Parser {
	c := *p
	c.toks = nil
	c.cursor = cursor{}
	c.commentSessions.names = slices.Clip(p.commentSessions.names)
	if p.pending != nil {
		pending := *p.pending
		pending.text = strings.Builder{}
		pending.text.WriteString(p.pending.text.String())
		c.pending = &pending
	}
	return c
}

// ParserStatus is what a reader of lines needs to know of those that a Parser has seen.
type ParserStatus struct {
	// BodyEnd is the last line with a part of a body, among the statements of several lines that have been parsed.
	BodyEnd int

	HasUsage     bool // the open statement is one whose usage a user gets who types it
	InText       bool // the latest line has ended within a string, a comment or a body
	InString     bool // the latest line has ended within a string
	InTranscript bool // a line has started with a prompt since the latest call of Typing
}

// Status returns the status of p.
func (p *Parser) Status() ParserStatus {
	status := ParserStatus{BodyEnd: p.bodyEnd, InTranscript: p.pasted}
	if h := p.pending; h != nil {
		status.HasUsage = h.tentative.hasUsage
		status.InText = h.end.Quoted() || parse.InBody(&h.end)
		status.InString = parse.InString(&h.end)
	}
	return status
}
