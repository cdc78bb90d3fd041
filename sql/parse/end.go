package parse

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// End finds the end of a statement in a script, without parsing it. It is given one line at a time. A statement
// ends at a semicolon, or at the => that introduces its expected result, unless that sign is in a quote, a comment
// or a body. So End remembers which of those is open at the end of a line:
//
//	state            opened by      closed by                 fields
//	code             (the start)                              inside is 0
//	string           ' or E'        ' that is not doubled     inside is ', escapes
//	quoted name      "              "                         inside is "
//	dollar quote     $tag$          the same $tag$            inside is $, tag
//	block comment    /*             the matching */           inside is *, comments
//
// Each state is entered from code, and returns to code. A line comment needs no state.
//
// In code, End also follows two constructs in which a sign does not end the statement:
//
//	BEGIN ATOMIC DELETE FROM t; END    a body has statements of its own (nesting)
//	make_interval(days => 1)           a named argument is no expectation (depth, followsParameter)
//
// The zero value is at the start of a statement.
type End struct {
	// inside is the character that names the state in the table above.
	inside byte
	// tag is the delimiter of the open dollar quote.
	tag string
	// escapes is set if the open string began with E', so that a backslash escapes a quote.
	escapes bool
	// comments counts the open levels of a block comment.
	comments int
	// hidesSemicolon is the result of HidesSemicolon.
	hidesSemicolon bool

	// nesting knows whether a body is open. It gets tokens only while the statement may have a body.
	nesting Nesting
	// lineHasBody is the result of LineHasBody.
	lineHasBody bool

	// depth counts the open parentheses.
	depth int
	// followsParameter is set if the last token before the latest comment, line break or =>, within parentheses,
	// names an argument of make_interval.
	followsParameter bool
}

// Quoted reports whether a quote or a comment is open.
func (e *End) Quoted() bool { return e.inside != 0 }

// Nested reports whether a parenthesis is open.
func (e *End) Nested() bool { return e.depth > 0 }

// HidesSemicolon reports whether the latest line ends in a # comment with the semicolon at which psql would end the
// statement.
func (e *End) HidesSemicolon() bool { return e.hidesSemicolon }

// AwaitsBody reports whether the statement creates a function, a procedure or a trigger whose body has not begun.
func (e *End) AwaitsBody() bool { return e.nesting.head == headRoutine && !e.nesting.hasBody }

// InBody reports whether e is among the statements that a routine or a rule contains.
func InBody(e *End) bool { return e.nesting.InBody() }

// LineHasBody reports whether the latest line that e has scanned has a part of a dollar quote, or of the statements
// that a routine or a rule contains, or continues a block comment.
func LineHasBody(e *End) bool { return e.lineHasBody }

// InString reports whether a quote is open. Unlike Quoted, it does not count a comment.
func InString(e *End) bool { return e.Quoted() && e.inside != '*' }

// EndsInBody reports whether a statement ends within a body, which may be written as a string.
func EndsInBody(statement string) bool {
	var e End
	for line := range strings.SplitSeq(statement, "\n") {
		e.In(line)
	}
	first, _ := cutWord(statement)
	takesCode := e.nesting.head == headRoutine || isKeyword(first, "DO")
	return InBody(&e) || e.inside == '$' || (takesCode && InString(&e))
}

// In scans the next line and returns the offset of the ; or => that ends the statement, or -1.
func (e *End) In(line string) int {
	e.lineHasBody = e.inside == '$' || e.comments > 0 || e.nesting.InBody()
	e.hidesSemicolon = false
	i := e.scan(line)
	if i < len(line) && !isComment(line[i:]) {
		return i
	}
	e.hidesSemicolon = !e.Nested() && !e.nesting.InBody() && endsLikeStatement(line[i:])
	return -1
}

// Uncommented scans the next line and returns it without its trailing comment.
func (e *End) Uncommented(line string) string {
	i := e.scan(line)
	for i < len(line) && !isComment(line[i:]) {
		i += 1 + e.scan(line[i+1:])
	}
	return line[:i]
}

// scan returns the offset of the first terminator or line comment, or len(line).
func (e *End) scan(line string) int {
	code := 0 // the offset after the latest comment
	for i := 0; i < len(line); i++ {
		if e.nesting.head != headOther && !e.Quoted() {
			i = e.trackNesting(line, i)
		}
		for i < len(line) && (wordBytes[line[i]] || line[i] == ' ') {
			i++
		}
		if i == len(line) {
			break
		}
		c := line[i]
		two := line[i:min(i+2, len(line))]
		isInComment := e.inside == '*' || two == "/*"
		isInParentheses := e.depth > 0 && !e.Quoted()
		if isInParentheses && (two == "=>" || isInComment || isComment(line[i:])) {
			e.noteLastToken(line[code:i])
		}
		switch {
		// In a comment or a quote, only its end matters.
		case e.comments > 0:
			i += e.SkipComment(line[i:]) - 1
		case e.inside == '$':
			if strings.HasPrefix(line[i:], e.tag) {
				e.inside, i = 0, i+len(e.tag)-1
			}
		case e.inside == '\'' && (two == "''" || c == '\\' && e.escapes):
			i++
		case e.inside != 0:
			if c == e.inside {
				e.inside = 0
			}
		// In code, a terminator counts unless it belongs to a body or a named argument.
		case (c == ';' || two == "=>") && e.nesting.InBody():
		case two == "=>" && e.depth > 0 && (e.nesting.head == headRoutine || e.followsParameter):
		case c == ';', two == "=>", isComment(line[i:]):
			return i
		// Any other sign may open a quote, a comment or a parenthesis.
		case c == '\'', c == '"':
			e.inside = c
			e.escapes = i > 0 && line[i-1]|0x20 == 'e' && (i == 1 || !wordBytes[line[i-2]])
		case c == '$' && dollarTag(line[i:]) != "":
			e.inside, e.tag = '$', dollarTag(line[i:])
			e.lineHasBody = true
			i += len(e.tag) - 1
		case two == "/*":
			i += e.SkipComment(line[i:]) - 1
		case c == '(':
			e.depth++
		case c == ')':
			e.depth--
		}
		if isInComment {
			code = i + 1
		}
	}
	if e.depth > 0 && !e.Quoted() {
		e.noteLastToken(line[code:])
	}
	return len(line)
}

// noteLastToken sets followsParameter, unless code, which has no comments, is blank.
func (e *End) noteLastToken(code string) {
	code = strings.TrimRightFunc(code, isSpace)
	if code == "" {
		return
	}
	word := code[strings.LastIndexAny(code, "(, \t")+1:]
	e.followsParameter = slices.ContainsFunc(intervalParameters, func(p string) bool {
		return isKeyword(word, p)
	})
}

// trackNesting passes the words from line[i] on to e.nesting, and the sign after them, as long as the statement
// may have a body. It returns the offset after the words.
func (e *End) trackNesting(line string, i int) int {
	e.nesting.isScript = true
	for i < len(line) && e.nesting.head != headOther {
		rest := line[i:]
		r, size := utf8.DecodeRuneInString(rest)
		n := wordLen(rest)
		switch {
		case n > 0:
			e.nesting.Add(Token{Class: Word, Text: rest[:n]})
			e.lineHasBody = e.lineHasBody || e.nesting.bodies > 0
			i += n
		case isSpace(r):
			i += size
		case isComment(rest), strings.HasPrefix(rest, "/*"):
			return i
		default:
			e.nesting.Add(Token{Class: Sign, Text: rest[:size]})
			return i
		}
	}
	return i
}

// SkipComment returns the length of the part of s that is in a comment, which s starts or continues.
func (e *End) SkipComment(s string) (n int) {
	n, e.comments = SkipComment(s, e.comments)
	e.inside = 0
	if e.comments > 0 {
		e.inside = '*'
	}
	return n
}
