package parse

import (
	"strings"
	"unicode"
)

// A script arrives a line at a time. This file tells its reader whether the next line can belong to a statement.

// Attempt says how far the parser gets in a text. If neither flag is set, the text is a whole statement.
type Attempt struct {
	// IsIncomplete is set if the text ends within a statement, a phrase of keywords or a comment.
	IsIncomplete bool
	// IsRejected is set if no continuation can make the text valid. RejectedAt is then the position of the error.
	IsRejected bool
	RejectedAt Pos
}

// Try parses src, which starts at the given position, and builds no message.
func Try(src string, at Pos) Attempt {
	p := parser{rest: src, at: at, isAttempt: true}
	p.parse()
	if p.needsMore || p.err == nil {
		return Attempt{IsIncomplete: p.needsMore}
	}
	return Attempt{IsRejected: true, RejectedAt: p.err.Pos}
}

// CannotBeCompleted reports whether no text after src can make it valid. src may end within a word or a string, so
// the error must precede the last token. A word that may be cut off does not count as that token, because the
// parser blames the first word of a phrase such as NO MINVALUE for a mistake in the second.
func CannotBeCompleted(src string) bool {
	src = strings.TrimRightFunc(src, unicode.IsLetter)
	var last Pos
	l := lexer{rest: src}
	for l.next(); l.tok.class != tEnd; l.next() {
		last = l.tok.pos
		if l.tok.class == tBad {
			break
		}
	}
	attempt := Try(src, Pos{})
	at := attempt.RejectedAt
	return attempt.IsRejected && (at.Line < last.Line || (at.Line == last.Line && at.Col < last.Col))
}

// StaysUnsupported reports whether src, which uses an unsupported feature, does so whatever text follows. src may
// end within a word or a quote, which then is not judged.
func StaysUnsupported(src string) bool {
	whole := 0
	l := lexer{rest: src}
	for l.next(); l.tok.class != tEnd; l.next() {
		mayBeCutOff := l.rest == "" && (l.tok.class == Word || l.tok.class == tBad)
		if !mayBeCutOff {
			whole = len(src) - len(l.rest)
		}
	}
	return Try(src[:whole], Pos{}).IsRejected
}

// expectAt records that the parser needs a further token at t.
func (p *parser) expectAt(t token) {
	isEnd := t.class == tEnd || (t.class == tBad && t.text == unclosedComment)
	if isEnd && p.err == nil {
		p.needsMore = true
	}
}

// GapLen returns the length of the white space and comments at the start of s. A line comment counts only
// if a line break follows it.
func GapLen(s string) int {
	for rest := s; ; {
		rest = strings.TrimLeftFunc(rest, isSpace)
		n := 0
		switch {
		case rest == "":
		case isComment(rest):
			n = strings.IndexByte(rest, '\n') + 1
		case strings.HasPrefix(rest, "/*"):
			n = CommentLen(rest)
		}
		if n == 0 {
			return len(s) - len(rest)
		}
		rest = rest[n:]
	}
}

// FirstTokens returns the first tokens of a statement, with one space for each gap between them. They are
// enough for Begins and IsOneLine, which skip no comments.
func FirstTokens(src string) string {
	const maxTokens = 12
	var b strings.Builder
	l := lexer{rest: src}
	for i := 0; i < maxTokens && !l.tok.is(";"); i++ {
		before := l.rest
		l.skipSpace()
		if l.rest == "" {
			break
		}
		if i > 0 && len(l.rest) < len(before) {
			b.WriteByte(' ')
		}
		before = l.rest
		l.next()
		b.WriteString(before[:len(before)-len(l.rest)])
	}
	return b.String()
}
