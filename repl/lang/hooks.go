package lang

import (
	"maps"
	"slices"
	"strings"

	"conclave/internal/engineapi/hooktype"
	"conclave/internal/sql/parse"
)

// hooks has the operations that only conclave's own packages use.
type hooks struct{}

// Internal returns those operations. No other module can call it.
func Internal(hooktype.Key) hooks { return hooks{} }

// EndBefore returns the statements that p holds if they end in a tentative statement that line does not continue, and
// otherwise nil. A caller that runs each line as a unit runs these first, and then passes line to p.
func (hooks) EndBefore(p *Parser, line string) (stmts []Statement) {
	if p.endsBefore(line) {
		stmts, _ = p.endTentative(nil)
	}
	return stmts
}

// Clone returns a parser that parses the next lines as p would, and shares nothing with p that it could change.
func (hooks) Clone(p *Parser) Parser {
	c := *p
	c.toks = nil
	c.cursor = cursor{}
	c.commentSessions.names = slices.Clip(p.commentSessions.names)
	c.refusals.waiting = maps.Clone(p.refusals.waiting)
	for session, refusal := range c.refusals.waiting {
		own := *refusal
		c.refusals.waiting[session] = &own
	}
	if p.pending != nil {
		pending := *p.pending
		pending.text = strings.Builder{}
		pending.text.WriteString(p.pending.text.String())
		c.pending = &pending
	}
	return c
}

// parserStatus is what a reader of lines needs to know of those that a Parser has seen.
type parserStatus struct {
	// BodyEnd is the last line with a part of a body, among the statements of several lines that have been parsed.
	BodyEnd int

	InString     bool // the latest line has ended within a string
	InTranscript bool // a line has started with a prompt since the latest call of Typing
}

// StatusOf returns the status of p.
func (hooks) StatusOf(p *Parser) parserStatus {
	return parserStatus{
		BodyEnd:      p.bodyEnd,
		InString:     p.pending != nil && parse.InString(&p.pending.end),
		InTranscript: p.pasted,
	}
}
