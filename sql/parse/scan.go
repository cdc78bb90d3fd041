package parse

import (
	"iter"
	"strings"
	"unicode/utf8"
)

// Scanner returns the tokens of a text that another PostgreSQL server will run. Unlike Tokens, it
// accepts all that PostgreSQL does, and leaves errors to that server. Only a quote or a comment
// that is not closed is an error: it becomes the last token, with the class Unclosed.
type Scanner struct {
	lexer lexer
	size  int
}

// Unclosed is the class of a quote or a comment that does not end.
const Unclosed = tBad

// NewScanner returns a Scanner of src. hasEscapes says that a backslash escapes in every string, as
// when standard_conforming_strings is off.
func NewScanner(src string, hasEscapes bool) Scanner {
	return Scanner{lexer{rest: src, isWire: true, isLenient: true, hasEscapes: hasEscapes}, len(src)}
}

// Next returns the next token, or false at the end of the text.
func (s *Scanner) Next() (Token, bool) {
	s.lexer.skipSpace()
	offset := s.Offset()
	s.lexer.next()
	return Token{s.lexer.tok.class, s.lexer.tok.text, offset}, s.lexer.tok.class != tEnd
}

// Offset returns the offset of the end of the latest token.
func (s *Scanner) Offset() int { return s.size - len(s.lexer.rest) }

// Scan yields each token of a Scanner, with its source.
func Scan(src string, hasEscapes bool) iter.Seq2[Token, string] {
	return func(yield func(Token, string) bool) {
		scanner := NewScanner(src, hasEscapes)
		for t, ok := scanner.Next(); ok && yield(t, src[t.Offset:scanner.Offset()]); {
			t, ok = scanner.Next()
		}
	}
}

// IsWord reports whether t is the given keyword, in any letter case.
func (t Token) IsWord(keyword string) bool { return t.Class == Word && isKeyword(t.Text, keyword) }

// IsSign reports whether t is the given operator or punctuation.
func (t Token) IsSign(sign string) bool { return t.Class == Sign && t.Text == sign }

// nameLen returns the length of the name at the start of rest. PostgreSQL takes every byte outside
// ASCII for a letter, and allows $ after the first.
func (l *lexer) nameLen() (n int) {
	if !l.isLenient {
		return wordLen(l.rest)
	}
	for n < len(l.rest) && (isNameByte(l.rest[n]) || n > 0 && l.rest[n] == '$') {
		n++
	}
	return n
}

func isNameByte(c byte) bool { return wordBytes[c] || c >= utf8.RuneSelf }

// continuationLen returns the length of the white space and line comments at the start of s, if
// they include a line break and a quote follows. A string then continues after that quote.
// Otherwise it returns 0.
func continuationLen(s string) int {
	hasBreak := false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\n', c == '\r':
			hasBreak = true
		case c == '\'' && hasBreak:
			return i
		case strings.HasPrefix(s[i:], "--"):
			i += lineLen(s[i:]) - 1
		case c != ' ' && c != '\t' && c != '\f' && c != '\v':
			return 0
		}
	}
	return 0
}

// lineLen returns the length of the first line of s, which a carriage return also ends.
func lineLen(s string) int {
	if n := strings.IndexAny(s, "\r\n"); n >= 0 {
		return n
	}
	return len(s)
}
