package parse

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/util/text/kvtext"
)

// This file splits a statement into tokens. Where a byte is compared after |0x20, that makes an
// ASCII letter lower case.

// Class is the type of a token.
type Class uint8

// The classes of tokens.
const (
	tEnd       Class = iota
	Word             // a keyword or an identifier
	QuotedName       // "a quoted identifier"
	String           // 'a string'
	Number
	Sign      // an operator or punctuation
	Parameter // $1; the text is its number
	tBad      // a lexical error; the text is the message
)

type token struct {
	class     Class
	text      string // without its quotes
	pos       Pos
	canonical string // a string literal with its quotes, if the canonical text can reuse it
}

// lexer splits a statement into tokens.
type lexer struct {
	rest string
	at   Pos // the position of rest
	tok  token
	// isWire is set for text from a PostgreSQL client instead of a script. Then # is an operator,
	// and a string can hold control characters.
	isWire bool
	// hasControlInName means that tok is bad because a quoted name has a control character, which
	// PostgreSQL would accept.
	hasControlInName bool
	// isLenient and hasEscapes are set only by NewScanner.
	isLenient, hasEscapes bool
}

// next reads the next token into tok.
func (l *lexer) next() {
	l.tok = token{pos: l.at}
	if strings.HasPrefix(l.rest, " ") {
		l.rest = l.rest[1:]
		l.at.Col++
	}
	if l.rest != "" && !wordBytes[l.rest[0]] {
		l.skipSpace()
	}
	if l.rest == "" {
		// In a script, the end is directly after the last token. PostgreSQL puts it after any
		// white space and comments.
		if l.isWire {
			l.tok.pos = l.at
		}
		return
	}
	l.tok.pos = l.at
	switch c, n := l.rest[0], l.nameLen(); {
	case c == '\'':
		from := l.rest
		l.quoted(String, l.hasEscapes)
		if kvtext.IsSafe(l.tok.text) {
			l.tok.canonical = from[:len(from)-len(l.rest)]
		}
	case c == '"':
		l.quoted(QuotedName, false)
	case c|0x20 == 'e' && strings.HasPrefix(l.rest[1:], "'"):
		l.skip(1)
		l.quoted(String, true)
	case c|0x20 == 'n' && strings.HasPrefix(l.rest[1:], "'"): // a national character string
		l.skip(1)
		l.quoted(String, l.hasEscapes)
	case isDigit(c), c == '.' && len(l.rest) > 1 && isDigit(l.rest[1]):
		l.number()
	case c == '$':
		l.dollar()
	case n > 0:
		l.tok.class, l.tok.text, l.rest = Word, l.rest[:n], l.rest[n:]
		l.at.Col += utf8.RuneCountInString(l.tok.text)
	default:
		l.sign()
	}
}

// bad makes the token a lexical error, unless the lexer is lenient.
func (l *lexer) bad(why string) {
	if !l.isLenient {
		l.fail(why)
	}
}

// fail makes the token a lexical error, and discards the remaining input.
func (l *lexer) fail(why string) { l.tok.class, l.tok.text, l.rest = tBad, why, "" }

// skipSpace skips white space and comments.
func (l *lexer) skipSpace() {
	for l.rest != "" {
		switch r, size := utf8.DecodeRuneInString(l.rest); {
		case isSpace(r) && (size == 1 || !l.isLenient):
			l.skip(size)
		case l.isWire && strings.HasPrefix(l.rest, "--"):
			l.skip(lineLen(l.rest))
		case isComment(l.rest) && (r != '#' || !l.isWire):
			line, _, _ := strings.Cut(l.rest, "\n")
			l.skip(len(line))
		case strings.HasPrefix(l.rest, "/*") && CommentLen(l.rest) > 0:
			l.skip(CommentLen(l.rest))
		default:
			return
		}
	}
}

// CommentLen returns the length of the block comment at the start of s, or 0 if it is not closed. Comments nest.
func CommentLen(s string) int {
	if n, depth := SkipComment(s, 0); depth == 0 {
		return n
	}
	return 0
}

// SkipComment reads s inside a given number of nested comments, or from the start of one. It
// returns the offset at which the outermost ends, or else len(s) and the number still open.
func SkipComment(s string, depth int) (n, open int) {
	for i := 0; i+1 < len(s); i++ {
		switch s[i : i+2] {
		case "/*":
			depth++
			i++
		case "*/":
			depth--
			i++
			if depth == 0 {
				return i + 1, 0
			}
		}
	}
	return len(s), depth
}

// number lexes digits with an optional fraction and exponent.
func (l *lexer) number() {
	s, n := l.rest, 0
	digits := func() {
		for n < len(s) && isDigit(s[n]) {
			n++
		}
	}
	digits()
	if n < len(s) && s[n] == '.' {
		n++
		digits()
	}
	if n+1 < len(s) && s[n]|0x20 == 'e' {
		if isDigit(s[n+1]) || n+2 < len(s) && (s[n+1] == '-' || s[n+1] == '+') && isDigit(s[n+2]) {
			n += 2
			digits()
		}
	}
	l.tok.class, l.tok.text = Number, l.skip(n)
	if wordLen(l.rest) > 0 {
		l.bad("a number has only digits, and a name starts with a letter")
	}
}

// dollar lexes a parameter or a dollar-quoted string.
func (l *lexer) dollar() {
	tag := dollarTag(l.rest)
	if l.isLenient && tag == "" {
		n := 1
		for n < len(l.rest) && isNameByte(l.rest[n]) {
			n++
		}
		if strings.HasPrefix(l.rest[n:], "$") && !isDigit(l.rest[1]) {
			tag = l.rest[:n+1]
		}
	}
	switch n := strings.Index(l.rest[len(tag):], tag); {
	case len(l.rest) > 1 && isDigit(l.rest[1]):
		l.tok.class, l.tok.text = Parameter, l.skip(1 + wordLen(l.rest[1:]))[1:]
	case tag == "":
		l.sign()
	case n < 0:
		l.fail("this quote is not closed")
	default:
		l.tok.class, l.tok.text = String, l.skip(n + 2*len(tag))[len(tag):][:n]
	}
}

// dollarTag returns the $tag$ with which s starts, or "".
func dollarTag(s string) string {
	n := 1 + wordLen(s[1:])
	if n == len(s) || s[n] != '$' || isDigit(s[1]) {
		return ""
	}
	return s[:n+1]
}

// sign lexes an operator or a punctuation mark.
func (l *lexer) sign() {
	r, n := utf8.DecodeRuneInString(l.rest)
	switch l.rest[:min(2, len(l.rest))] {
	case "<=", ">=", "<>", "!=", "||", "::", "==", "@>", "<@", "&&", "?|", "?&", "#-", "<<", ">>":
		n = 2
		if strings.HasPrefix(l.rest, "<<=") || strings.HasPrefix(l.rest, ">>=") {
			n = 3
		}
	case "->", "#>", "~*", "!~", "~~":
		n = 2
		for _, longer := range [...]string{"->>", "#>>", "!~*", "~~*", "!~~", "!~~*"} {
			if strings.HasPrefix(l.rest, longer) {
				n = len(longer)
			}
		}
	case "/*":
		l.fail(unclosedComment)
		return
	}
	if l.isWire && strings.HasPrefix(l.rest, "#--") { // a comment ends an operator
		n = 1
	}
	l.tok.class, l.tok.text = Sign, l.skip(n)
	if r == '`' || r >= utf8.RuneSelf && unicode.Is(unicode.Quotation_Mark, r) {
		l.bad(fmt.Sprintf(`%c is not a quote character: write 'a string' or "a name"`, r))
	}
	if r == utf8.RuneError && n == 1 && !l.isWire {
		l.bad("the byte " + kvtext.Escape(l.tok.text) + notUTF8)
	}
}

const (
	unclosedComment = "this comment is not closed with */ (each /* in it needs its own */)"
	notUTF8         = " is not UTF-8: save the script as UTF-8"
)

// quoted lexes up to the closing quote. A doubled quote stands for one.
func (l *lexer) quoted(as Class, escapes bool) {
	quote, end, doubled := l.rest[:1], 1, false
	for ; end < len(l.rest); end++ {
		if escapes && l.rest[end] == '\\' {
			end++
		} else if l.rest[end] == quote[0] {
			if l.isLenient && escapes && continuationLen(l.rest[end+1:]) > 0 {
				end += 1 + continuationLen(l.rest[end+1:]) // the next part has escapes too
				continue
			}
			if !strings.HasPrefix(l.rest[end+1:], quote) {
				break
			}
			end, doubled = end+1, true
		}
	}
	if end >= len(l.rest) {
		l.fail("this quote is not closed")
		return
	}
	text := l.skip(end + 1)[1:end]
	l.tok.class, l.tok.text = as, text
	switch {
	case l.isLenient && escapes: // the text is left as it is
	case !l.isLenient && as == QuotedName && text == "":
		l.bad("a quoted name must not be empty")
	case !l.isWire && as == QuotedName && !utf8.ValidString(text):
		l.bad("this name" + notUTF8)
	case !l.isLenient && as == QuotedName && !kvtext.IsSafe(text):
		l.hasControlInName = true
		l.bad("a quoted name must not contain control characters")
	case !l.isWire && !utf8.ValidString(text):
		l.bad("this string" + notUTF8 + `. In binary data, write E'\xff'`)
	case !l.isWire && !kvtext.IsSafe(text) && strings.ContainsFunc(text, isControl):
		l.bad(`this string has a raw control byte: write it with escapes, E'\x1b'`)
	case escapes:
		l.unescape(text)
	case doubled:
		l.tok.text = strings.ReplaceAll(text, quote+quote, quote)
	}
}

// unescape decodes the contents of E'...'.
func (l *lexer) unescape(text string) {
	var b []byte
	for text != "" {
		if text[0] == '\'' || strings.HasPrefix(text, `\"`) {
			b, text = append(b, text[1]), text[2:]
			continue
		}
		if l.isWire && text[0] == '\\' {
			if c, n := postgresEscape(text[1:]); n > 0 {
				b, text = append(b, c), text[1+n:]
				continue
			}
		}
		r, wide, rest, err := strconv.UnquoteChar(text, '\'')
		switch {
		case err != nil && l.isWire && !strings.ContainsAny(text[1:2], "xuU01234567"):
			rest = text[1:] // the backslash quotes an ordinary character
		case err != nil:
			l.bad(`invalid escape: E'...' accepts escapes such as \n \t \\ \x00 \u00e9`)
			return
		case wide:
			b = utf8.AppendRune(b, r)
		default:
			b = append(b, byte(r))
		}
		text = rest
	}
	l.tok.text = string(b)
}

// postgresEscape decodes an escape, without its backslash, that PostgreSQL reads differently from Go.
// n is its length, or 0 for any other.
func postgresEscape(s string) (c byte, n int) {
	if s[0] == 'a' || s[0] == 'v' {
		return s[0], 1
	}
	base, start := 8, 0
	if s[0] == 'x' {
		base, start = 16, 1
	}
	for n = min(3, len(s)); n > start; n-- {
		if code, err := strconv.ParseUint(s[start:n], base, 16); err == nil {
			return byte(code), n
		}
	}
	return s[0], start
}

// skip consumes n bytes and returns them.
func (l *lexer) skip(n int) (text string) {
	text, l.rest = l.rest[:n], l.rest[n:]
	at := l.at
	for i := range len(text) {
		if text[i] == '\n' {
			at = Pos{Line: at.Line + 1, Col: 1}
		} else if utf8.RuneStart(text[i]) {
			at.Col++
		}
	}
	l.at = at
	return text
}

// wordBytes marks the ASCII letters, digits and _.
var wordBytes = func() (all [256]bool) {
	for c := range byte(utf8.RuneSelf) {
		all[c] = isDigit(c) || c == '_' || unicode.IsLetter(rune(c))
	}
	return all
}()

// wordLen returns the length in bytes of the leading letters, digits and underscores of s.
func wordLen(s string) (n int) {
	for n < len(s) && wordBytes[s[n]] {
		n++
	}
	if n == len(s) || s[n] < utf8.RuneSelf {
		return n
	}
	return len(s) - len(strings.TrimLeftFunc(s, func(r rune) bool {
		return r == '_' || unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark)
	}))
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isSpace includes the zero-width space and the byte order mark, which pasted text can contain.
func isSpace(r rune) bool   { return unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' }
func isControl(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }

// isKeyword reports whether word equals keyword, ignoring case.
func isKeyword(word, keyword string) bool {
	return len(word) == len(keyword) && (word == keyword || strings.EqualFold(word, keyword))
}
