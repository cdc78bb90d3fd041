package parse

import (
	"strings"

	"conclave/util/text/lazy"
)

// In a script, # starts a comment, but #>>, #> and #- are also operators of JSON, and # is one of integers.
// This file tells them apart.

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

// AmbiguousComment is a # comment within a statement that psql would read as SQL, and that was probably meant so.
type AmbiguousComment struct {
	Text string
	Pos  Pos
	// IsPathOperator means that the comment begins with exactly #- or #>, after an operand on its line, as in j #- p.
	// Otherwise it ends like a statement, as in v # 1 WHERE id = 1;
	IsPathOperator bool
}

// FindAmbiguousComment returns the first such comment of a statement that starts at the given position.
func FindAmbiguousComment(statement string, at Pos) (_ AmbiguousComment, isFound bool) {
	if strings.IndexByte(statement, '#') < 0 {
		return AmbiguousComment{}, false
	}
	needsSemicolon := !IsOneLine(FirstTokens(statement))
	l := lexer{rest: statement, at: at}
	for {
		followsOperand := l.tok.class != tEnd && l.tok.endsOperand()
		operandLine := l.at.Line
		for comment := l.nextLineComment(); comment != ""; comment = l.nextLineComment() {
			isOperator := followsOperand && l.at.Line == operandLine && startsWithPathOperator(comment)
			if isOperator || (needsSemicolon && endsLikeStatement(comment)) {
				return AmbiguousComment{Text: comment, Pos: l.at, IsPathOperator: isOperator}, true
			}
			l.skip(len(comment))
		}
		if l.next(); l.tok.class == tEnd {
			return AmbiguousComment{}, false
		}
	}
}

// nextLineComment skips white space and block comments, and returns the line comment that follows them, or "".
func (l *lexer) nextLineComment() string {
	for {
		l.skip(len(l.rest) - len(strings.TrimLeftFunc(l.rest, isSpace)))
		switch {
		case l.rest != "" && isComment(l.rest):
			comment, _, _ := strings.Cut(l.rest, "\n")
			return comment
		case !strings.HasPrefix(l.rest, "/*") || CommentLen(l.rest) == 0:
			return ""
		}
		l.skip(CommentLen(l.rest))
	}
}

// startsWithPathOperator reports whether a comment starts with #- or #>, and not with a longer sign such as #---.
func startsWithPathOperator(comment string) bool {
	return startsLikePathOperator(comment) && strings.IndexAny(comment[len("#>"):], "-=<>#*+~") != 0
}

// finalSemicolon matches a semicolon that only a comment or an expectation follows.
var finalSemicolon = lazy.Regexp(`;\s*(?:$|--|/\*|#|=>)`)

// endsLikeStatement reports whether comment starts with #, and ends in a semicolon.
func endsLikeStatement(comment string) bool {
	return strings.HasPrefix(comment, "#") && finalSemicolon().MatchString(comment)
}
