package parse

// Nesting follows the tokens of a statement, to find the semicolons that do not end it:
//
//	CREATE PROCEDURE p() BEGIN ATOMIC DELETE FROM t; DELETE FROM u; END;
//	CREATE RULE r AS ON INSERT TO t DO (DELETE FROM u; DELETE FROM v);
//
// The zero value is at the start of a statement.
type Nesting struct {
	// allowsEarlyEnd lets END close a body whose last statement has no semicolon, as psql does. A server would
	// take that END for the name of a column.
	allowsEarlyEnd bool

	head         head
	followsBegin bool // the previous token is BEGIN
	expectsName  bool // the previous token is AS or a dot
	startsInner  bool // the next token starts a statement of a body

	parentheses int
	bodies      int // the open BEGIN ATOMIC
	cases       int // the open CASE in the current statement of a body
}

// head is what the first words of a statement have shown it to be.
type head uint8

const (
	headNone    head = iota
	headCreate       // CREATE [OR REPLACE], before the kind of object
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
	case h != headCreate, t.IsWord("OR"), t.IsWord("REPLACE"), t.IsWord("CONSTRAINT"):
		return h
	case t.IsWord("FUNCTION"), t.IsWord("PROCEDURE"), t.IsWord("TRIGGER"):
		return headRoutine
	case t.IsWord("RULE"):
		return headRule
	}
	return headOther
}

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
	isFirst := n.startsInner
	n.startsInner = false
	switch {
	case t.IsWord("ATOMIC") && n.followsBegin:
		n.bodies++
		n.startsInner = true
	case t.IsSign(";"):
		n.cases = 0
		n.startsInner = true
	case n.bodies == 0 || n.expectsName:
	case t.IsWord("CASE"):
		n.cases++
	case t.IsWord("END") && n.cases > 0:
		n.cases--
	case t.IsWord("END") && (isFirst || n.allowsEarlyEnd):
		n.bodies--
	}
	n.followsBegin = t.IsWord("BEGIN")
	n.expectsName = t.IsWord("AS") || t.IsSign(".")
}

// InParentheses reports whether a parenthesis is open.
func (n *Nesting) InParentheses() bool { return n.parentheses > 0 }

// InBody reports whether a semicolon would end only a statement within this one.
func (n *Nesting) InBody() bool { return n.bodies > 0 || (n.head == headRule && n.InParentheses()) }
