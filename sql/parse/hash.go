package parse

import "strings"

// In a script, # starts a comment, but #>>, #> and #- are also operators of JSON. This file tells them apart.

// isComment reports whether s starts a line comment. #>> is always an operator, and so are #> and
// #- before a path.
func isComment(s string) bool {
	if !startsLikePathOperator(s) {
		return s[0] == '#' || strings.HasPrefix(s, "--")
	}
	return !strings.HasPrefix(s, "#>>") && !startsPath(strings.TrimLeft(s[len("#>"):], blanks))
}

func startsLikePathOperator(s string) bool {
	return strings.HasPrefix(s, "#>") || strings.HasPrefix(s, "#-")
}

// startsPath reports whether s starts with CAST(, or with a string, a $ or ARRAY, which may be in parentheses.
func startsPath(s string) bool {
	if n := wordLen(s); isKeyword(s[:n], "CAST") {
		return strings.HasPrefix(strings.TrimLeft(s[n:], blanks), "(")
	}
	if strings.HasPrefix(s, "(") {
		s = strings.TrimLeft(s, "(\n"+blanks)
		if strings.HasPrefix(s, "E'") || strings.HasPrefix(s, "e'") {
			return true
		}
	}
	word, _ := cutWord(s)
	return strings.HasPrefix(s, "'") || strings.HasPrefix(s, "$") || isKeyword(word, "ARRAY")
}

// OperatorLikeComment returns the first comment of a statement that may be meant as an operator, or "". Such a
// comment begins with exactly #- or #>, after an operand on its line, as in j #- p.
func OperatorLikeComment(statement string) string {
	if strings.IndexByte(statement, '#') < 0 {
		return ""
	}
	l := lexer{rest: statement}
	for l.next(); l.tok.class != tEnd; l.next() {
		rest := skipGapInLine(l.rest)
		if !startsLikePathOperator(rest) || !isComment(rest) || !l.tok.endsOperand() {
			continue
		}
		comment := rest[:lineLen(rest)]
		if isLongerSign := strings.IndexAny(comment[len("#>"):], "-=<>#*+~") == 0; !isLongerSign {
			return comment
		}
	}
	return ""
}

// skipGapInLine skips the blanks at the start of s, and the block comments that have no line break.
func skipGapInLine(s string) string {
	for {
		s = strings.TrimLeft(s, blanks)
		if !strings.HasPrefix(s, "/*") {
			return s
		}
		n := CommentLen(s)
		if n == 0 || strings.Contains(s[:n], "\n") {
			return s
		}
		s = s[n:]
	}
}
