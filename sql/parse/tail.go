package parse

import "strings"

// Tail follows the tokens of a growing statement, to tell without parsing that it cannot end yet. It reads each
// token once. The zero value is at the start of a statement.
type Tail struct {
	// numRead is the length of the text that has been read, and last is its last token.
	numRead int
	last    token
	// numOpen counts each CASE that lacks its END, and each [ that lacks its ].
	numOpen int
}

// NeedsMore reports whether statement ends within a CASE or brackets, or in a token that an operand must follow. The
// statement must extend that of the previous call, and must not end within a quote or a comment.
func (t *Tail) NeedsMore(statement string) bool {
	l := lexer{rest: statement[t.numRead:]}
	t.numRead = len(statement)
	for l.next(); l.tok.class != tEnd; l.next() {
		switch {
		case t.last.is("."), t.last.is("AS"):
			// Even a keyword is a name here.
			l.tok.class = QuotedName
		case l.tok.is("CASE"), l.tok.is("["):
			t.numOpen++
		case l.tok.is("END"), l.tok.is("]"):
			t.numOpen = max(t.numOpen-1, 0)
		}
		t.last = l.tok
	}
	endsClause := t.last.is("*") || t.last.is("DEFAULT") || t.last.is("UNIQUE")
	return t.numOpen > 0 || (!t.last.endsOperand() && !endsClause)
}

// endsOperand reports whether t can be the last token of an expression.
func (t token) endsOperand() bool {
	if t.class != Word {
		return t.class != Sign || t.is(")") || t.is("]")
	}
	word := strings.ToLower(t.text)
	switch word {
	case "null", "true", "false":
		return true
	case "union", "intersect", "except", "all", "when", "then", "else", "by", "set", "values", "join", "having", "returning":
		return false
	}
	return !isReserved(word)
}
