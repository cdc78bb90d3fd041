package parse

import "slices"

// Nesting follows the tokens of a statement, to find the semicolons that do not end it:
//
//	CREATE PROCEDURE p() BEGIN ATOMIC DELETE FROM t; DELETE FROM u; END;
//	CREATE RULE r AS ON INSERT TO t DO (DELETE FROM u; DELETE FROM v);
//
// The zero value is at the start of a statement.
type Nesting struct {
	// isScript selects the rules of psql: a BEGIN without ATOMIC also opens a body, and END closes a body whose last
	// statement has no semicolon. A server would take that END for the name of a column.
	isScript bool

	head        head
	previous    Token // the latest token of a routine that is outside parentheses
	closedBody  bool  // that token has closed a body
	hasBody     bool  // the body of the routine has begun, in any of its forms
	startsInner bool  // the next token starts a statement of a body

	parentheses int
	bodies      int // the open BEGIN
	cases       int // the open CASE in the current statement of a body
}

// head is what the first words of a statement have shown it to be.
type head uint8

const (
	headNone    head = iota
	headCreate       // CREATE [OR REPLACE], before the kind of object
	headDefiner      // CREATE DEFINER = user, as MySQL has it before the kind of object
	headRoutine      // a function, a procedure or a trigger
	headRule
	headOther // it cannot contain statements
)

func (h head) after(t Token) head {
	switch {
	case h == headNone && t.IsWord("CREATE"):
		return headCreate
	case h == headNone:
		return headOther
	case h != headCreate && h != headDefiner:
		return h
	case t.isAnyWord("FUNCTION", "PROCEDURE", "PROC", "TRIGGER"):
		return headRoutine
	case h == headDefiner, t.IsWord("DEFINER"):
		return headDefiner
	case t.isAnyWord("OR", "REPLACE", "ALTER", "CONSTRAINT", "TEMP", "TEMPORARY"):
		return h
	case t.IsWord("RULE"):
		return headRule
	}
	return headOther
}

func (t Token) isAnyWord(keywords ...string) bool { return slices.ContainsFunc(keywords, t.IsWord) }

// Add advances over the next token.
func (n *Nesting) Add(t Token) {
	n.head = n.head.after(t)
	switch {
	case t.IsSign("("):
		n.parentheses++
	case t.IsSign(")"):
		n.parentheses--
	}
	if n.head == headRoutine && !n.InParentheses() {
		n.trackBodies(t)
	}
}

// trackBodies advances over a token of a routine that is outside parentheses.
func (n *Nesting) trackBodies(t Token) {
	isFirst, followsEnd := n.startsInner, n.closedBody
	n.startsInner = false
	n.closedBody = false
	switch {
	case t.IsSign(";"):
		n.cases = 0
		n.startsInner = true
	case n.expectsName():
	case n.opensBody(t):
		n.bodies++
		n.startsInner = true
	// The END of END IF has closed a control statement, so the body is still open.
	case n.isScript && followsEnd && t.isAnyWord("IF", "CASE", "LOOP", "WHILE", "REPEAT", "FOR"):
		n.bodies++
	case n.bodies == 0:
	case t.IsWord("CASE"):
		n.cases++
	case t.IsWord("END") && n.cases > 0:
		n.cases--
	case t.IsWord("END") && (isFirst || n.isScript):
		n.bodies--
		n.closedBody = true
	}
	isQuotedBody := n.previous.IsWord("AS") && t.Class == Sign
	isCall := n.previous.IsWord("EXECUTE") && t.isAnyWord("FUNCTION", "PROCEDURE")
	n.hasBody = n.hasBody || n.bodies > 0 || isQuotedBody || isCall
	n.previous = t
}

// expectsName reports whether the next token of a routine is a name, even if it is spelled like a keyword.
func (n *Nesting) expectsName() bool {
	if n.bodies > 0 {
		return n.previous.IsSign(".") || n.previous.IsWord("AS")
	}
	return n.previous.IsSign(".") || n.previous.isAnyWord("FUNCTION", "PROCEDURE", "TRIGGER", "OF", "ON")
}

func (n *Nesting) opensBody(t Token) bool {
	if n.isScript {
		// After the body, a BEGIN shows a missing semicolon, except in END TRY BEGIN CATCH of SQL Server.
		isAfterBody := n.hasBody && n.bodies == 0 && !n.previous.IsWord("TRY")
		return t.IsWord("BEGIN") && !isAfterBody
	}
	return t.IsWord("ATOMIC") && n.previous.IsWord("BEGIN")
}

// InParentheses reports whether a parenthesis is open.
func (n *Nesting) InParentheses() bool { return n.parentheses > 0 }

// InBody reports whether a semicolon would end only a statement within this one.
func (n *Nesting) InBody() bool { return n.bodies > 0 || (n.head == headRule && n.InParentheses()) }
