package parse

import (
	"cmp"
	"strings"
)

// This file works on the canonical text of an expression in a stored schema.

// StoredExpr parses the text of a default or a check, and returns nil if it is invalid. The text
// starts at the zero Pos.
func StoredExpr(text string) *Expr {
	const prefix = "SELECT "
	st, err := run(lexer{rest: prefix + text, at: Pos{Col: -len(prefix)}}, true)
	if err != nil {
		return nil
	}
	return st.Items[0].Expr
}

// Respell returns text with new spellings for some literals and names. Each is given by the position
// of one of its tokens in StoredExpr. A name with dots is replaced as a whole. A spelling that starts
// with :: is a cast, which is added after the literal or the name.
func Respell(text string, spellings map[Pos]string) string {
	var b strings.Builder
	for l := (lexer{rest: text}); l.rest != ""; {
		from := l.rest
		l.skipSpace()
		b.WriteString(from[:len(from)-len(l.rest)])
		from = l.rest
		l.next()
		spelling := spellings[l.tok.pos]
		if l.tok.is("-") && strings.HasPrefix(spelling, "::") { // the sign of a number
			l.next()
		}
		for strings.HasPrefix(l.rest, ".") {
			l.next()
			l.next()
			spelling = cmp.Or(spelling, spellings[l.tok.pos])
		}
		original := from[:len(from)-len(l.rest)]
		if strings.HasPrefix(spelling, "::") {
			spelling = original + spelling
		}
		b.WriteString(cmp.Or(spelling, original))
	}
	return b.String()
}
