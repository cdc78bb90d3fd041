package lang

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/sql/parse"
	"conclave/util/text/kvtext"
)

// kind is the type of a token.
type kind uint8

const (
	kEnd    kind = iota // the end of the line; text holds the comment, if any
	kSemi               // ;
	kArrow              // =>
	kPipe               // |
	kEqual              // =
	kWord               // a bare word
	kQuoted             // a quoted word, never a keyword
	kPair               // key=value with at least one side quoted; valid only in EXPECT
	kPrefix             // name: before a statement
	kRest               // the unparsed text after SAY or SCHEDULE
	kSQL                // a whole SQL statement
	kBad                // a lexical error, described in tokenExtra
)

// token is a lexical token.
type token struct {
	kind           kind
	nonASCII       bool   // contains non-ASCII characters
	hasPunctuation bool   // has a character of the class kvtext.Punctuation
	text           string // the word, the key of a kPair, the name of a kPrefix
	pos            Pos
	extra          *tokenExtra // nil except for kPair and kBad
}

// tokenExtra holds rarely used fields, which keeps token small.
type tokenExtra struct {
	value      string // the value of a kPair
	join       Pos    // where the two halves of a kPair meet
	errMessage string // the error message of a kBad
	errPos     Pos

	hasStrayQuote bool // a quote starts or ends inside the word
	isUnclosed    bool // a quote is open at the end of the line
}

// ensureExtra returns t.extra, allocating it if necessary.
func (t *token) ensureExtra() *tokenExtra {
	if t.extra == nil {
		t.extra = new(tokenExtra)
	}
	return t.extra
}

// fail turns the token into a kBad. Only the first error is kept.
func (t *token) fail(at Pos, format string, args ...any) {
	if t.kind != kBad {
		r := t.ensureExtra()
		t.kind, r.errMessage, r.errPos = kBad, fmt.Sprintf(format, args...), at
	}
}

// lexer splits a line into tokens. It tracks just enough context to recognize a session prefix at
// the start of a statement, and to pass SQL and the text after SAY and SCHEDULE through as single
// tokens.
type lexer struct {
	mayContinue bool // further lines can follow src
	postgres    bool // SET dialect postgres is in effect
	hasSQLGaps  bool // up to the end of the statement, comments and line breaks are white space

	src           string
	i             int
	pos           Pos
	stmtStart     int             // the offset of the statement's first word
	stmtPos       Pos             // the position of that word
	atStmtStart   bool            // the next word starts a statement
	afterSay      bool            // the previous word was SAY
	afterSchedule bool            // the previous word was SCHEDULE or PLAY
	inAfterDelay  bool            // the next word is the delay of AFTER
	openSQL       unterminatedSQL // the SQL statement that src ended in, if any
	bodyEnd       int             // the last line for which parse.LineHasBody holds, or 0
}

// next stores the next token in t, which must be zero. At the end of the line it yields kEnd
// forever.
func (l *lexer) next(t *token) {
	if l.afterSchedule {
		l.steps(t)
		return
	}
	if l.afterSay {
		l.rest(t)
		return
	}
	for n := l.spaceLen(); n > 0; n = l.spaceLen() {
		if l.hasSQLGaps {
			l.skipLines(n)
		} else {
			l.skip(n)
		}
	}
	t.pos = l.pos
	if l.i == len(l.src) {
		return
	}
	switch c := l.src[l.i]; {
	case c == '#' || c == '-' && strings.HasPrefix(l.src[l.i:], "--"): // a comment
		t.text = l.scanUntil(t, 0)
	case c == ';':
		t.kind = kSemi
		l.skip(1)
		l.atStmtStart = true
	case l.atStmtStart && l.prefixLen() > 0:
		n := l.prefixLen()
		t.kind, t.text = kPrefix, l.src[l.i:l.i+n]
		l.skip(n)
		l.skip(1)
	case c == '/' && strings.HasPrefix(l.src[l.i:], "/*") &&
		(l.atStmtStart || l.postgres && strings.Contains(l.src[l.i+len("/*"):], "*/")):
		l.skipComment()
		l.next(t)
	case l.atStmtStart && parse.Begins(l.firstTokens()):
		l.stmtStart, l.stmtPos = l.i, l.pos
		l.sql(t)
	case l.atStmtStart && l.mayContinue && isBareDo(l.src[l.i:]):
		l.holdDo(t)
	default:
		from := l.i
		l.word(t)
		if l.atStmtStart {
			l.atStmtStart = false
			l.stmtStart, l.stmtPos = from, t.pos
			l.afterSay = t.kind == kWord && fold(t.text, "SAY")
			l.afterSchedule = t.kind == kWord && (fold(t.text, "SCHEDULE") || fold(t.text, "PLAY"))
			l.inAfterDelay = t.kind == kWord && fold(t.text, "AFTER")
		} else if l.inAfterDelay {
			l.inAfterDelay, l.atStmtStart = false, durationPattern().MatchString(t.text)
		}
	}
}

// rewind returns to the start of the current statement, which has the given offset and position.
func (l *lexer) rewind(offset int, pos Pos) {
	l.i = offset
	l.pos = pos
	l.atStmtStart = true
	l.inAfterDelay = false
	l.openSQL = unterminatedSQL{}
}

// spaceLen returns the length in bytes of the white space at the current position, or 0.
func (l *lexer) spaceLen() int {
	switch {
	case l.i == len(l.src):
		return 0
	case isBlank(l.src[l.i]):
		return 1
	case l.hasSQLGaps:
		return parse.GapLen(l.src[l.i:])
	case l.src[l.i] < utf8.RuneSelf:
		return 0
	}
	return kvtext.UnicodeSpaceLen(l.src[l.i:])
}

// atWordEnd reports whether a word ends at the current position.
func (l *lexer) atWordEnd() bool {
	return l.i == len(l.src) || l.src[l.i] == ';' || l.spaceLen() > 0
}

// isExpectationOf reports whether => is next on the line, and stmt, which precedes it, has more than prefixes.
func (l *lexer) isExpectationOf(stmt []token) bool {
	rest, hasArrow := strings.CutPrefix(strings.TrimLeft(l.src[l.i:], " \t"), "=>")
	if !hasArrow || len(stmt) == 0 {
		return false
	}
	last := stmt[len(stmt)-1].kind
	// SQL cannot take a word such as =>OK for one more argument, so that word gets its own error.
	isWholeWord := (&lexer{src: rest}).atWordEnd()
	return last == kSQL || (last != kPrefix && isWholeWord)
}

// rest lexes the rest of the line as text, without the single space that precedes it.
func (l *lexer) rest(t *token) {
	l.afterSay = false
	if n := l.spaceLen(); n > 0 {
		l.skip(n)
	}
	t.kind, t.pos = kRest, l.pos
	t.text = l.scanUntil(t, 0)
}

// word lexes a bare word, a quoted word or a pair. Any directly adjoining text is an error.
func (l *lexer) word(t *token) {
	t.kind = kWord
	if isQuote(l.src[l.i]) {
		t.text = l.quoted(t)
		if t.kind != kBad {
			t.kind = kQuoted
		}
		if l.i < len(l.src) && l.src[l.i] == '=' {
			l.pair(t)
		}
	} else {
		if l.src[l.i] >= utf8.RuneSelf {
			if quote := kvtext.CurlyQuote(l.src[l.i:]); quote != "" {
				t.fail(l.pos, `%s is not a quote character: use " or '`, quote)
			}
		}
		t.text = l.scanUntil(t, kvtext.EndsBare)
		if l.atWordEnd() { // the common case
			if t.kind == kWord {
				t.kind = wordKind(t.text)
			}
			return
		}
		if key, isKey := strings.CutSuffix(t.text, "="); isKey && isBareKey(key) {
			t.ensureExtra().join = l.pos
			t.text = key
			t.extra.value = l.quoted(t)
			t.setKind(kPair)
		}
	}
	l.rejectAdjoining(t)
}

// pair lexes the =value that follows a quoted key.
func (l *lexer) pair(t *token) {
	t.ensureExtra().join = l.pos
	l.skip(1)
	if l.i < len(l.src) && isQuote(l.src[l.i]) {
		t.extra.value = l.quoted(t)
	} else {
		t.extra.value = l.scanUntil(t, kvtext.EndsBare)
	}
	t.setKind(kPair)
}

// setKind sets the token's kind unless it is kBad.
func (t *token) setKind(k kind) {
	if t.kind != kBad {
		t.kind = k
	}
}

// isBareKey reports whether key can precede = in a pair with a quoted value.
func isBareKey(key string) bool { return key != "" && !strings.Contains(key, "=") }

// rejectAdjoining skips text that follows a word without white space, and marks t as bad: a quote
// cannot start or end inside a word.
func (l *lexer) rejectAdjoining(t *token) {
	for !l.atWordEnd() {
		t.ensureExtra().hasStrayQuote = true
		if isQuote(l.src[l.i]) {
			t.fail(l.pos, "a quote cannot start inside a word: quote the whole word")
			l.quoted(t)
			continue
		}
		t.fail(l.pos, "a quote cannot end inside a word: quote the whole word, "+
			"or put white space after the quote")
		l.scanUntil(t, kvtext.EndsBare)
	}
}

// wordKind returns the kind of a bare word: one of the three operators, or kWord.
func wordKind(text string) kind {
	switch text {
	case "|":
		return kPipe
	case "=":
		return kEqual
	case "=>":
		return kArrow
	}
	return kWord
}

// quoted lexes "..." with Go escapes, or '...' without, and returns the contents.
func (l *lexer) quoted(t *token) string {
	open, quote := l.pos, l.src[l.i]
	l.skip(1)
	if quote == '\'' {
		text := l.scanUntil(t, kvtext.EndsRaw)
		l.closeQuote(t, open)
		return text
	}
	var b strings.Builder
	for {
		b.WriteString(l.scanUntil(t, kvtext.EndsQuoted))
		if l.i == len(l.src) || l.src[l.i] == '"' {
			l.closeQuote(t, open)
			return b.String()
		}
		l.escape(t, &b)
	}
}

// escape lexes one escape sequence in a "..." word.
func (l *lexer) escape(t *token, b *strings.Builder) {
	r, multibyte, tail, err := strconv.UnquoteChar(l.src[l.i:], '"')
	if err != nil {
		t.fail(l.pos, `%s is not a valid Go escape, such as \n \t \" \\ \x00 \u00e9`,
			badEscape(l.src[l.i:]))
		l.skip(1)
		if l.i < len(l.src) {
			l.rune(t)
		}
		return
	}
	l.skip(len(l.src) - len(tail) - l.i)
	if multibyte {
		b.WriteRune(r)
	} else {
		b.WriteByte(byte(r))
	}
}

// badEscape returns the invalid escape sequence at the start of s, for an error message.
func badEscape(s string) string {
	n := len(`\`)
	if len(s) > n && (s[n] == 'x' || s[n] == 'u' || s[n] == 'U') {
		n++
		for n < len(s) && n < len(`\U00000000`) && isHex(s[n]) {
			n++
		}
		return s[:n]
	}
	if len(s) > n {
		_, size := utf8.DecodeRuneInString(s[n:])
		n += size
	}
	return Escape(s[:n])
}

// closeQuote skips the closing quote, or marks t as bad if it is missing.
func (l *lexer) closeQuote(t *token, open Pos) {
	if l.i == len(l.src) {
		t.ensureExtra().isUnclosed = true
		t.fail(open, "this quote is not closed on the same line")
		return
	}
	l.skip(1)
}

// scanUntil consumes and returns the characters up to the first byte of class ends.
func (l *lexer) scanUntil(t *token, ends kvtext.Class) string {
	from, stops := l.i, ends|kvtext.NotPlainASCII|kvtext.Punctuation
	for {
		rest, n := l.src[l.i:], 0
		for n < len(rest) && kvtext.Classes[rest[n]]&stops == 0 {
			n++
		}
		l.i += n
		l.pos.Col += n
		if n == len(rest) || kvtext.Classes[rest[n]]&ends != 0 {
			return l.src[from:l.i]
		}
		if kvtext.Classes[rest[n]]&kvtext.Punctuation != 0 {
			mayStartComment := l.hasSQLGaps && ends == kvtext.EndsBare
			if mayStartComment && l.spaceLen() > 0 {
				return l.src[from:l.i]
			}
			t.hasPunctuation = true
			if mayStartComment {
				l.skip(1)
			} else {
				stops &^= kvtext.Punctuation
			}
			continue
		}
		if ends == kvtext.EndsBare && l.spaceLen() > 0 {
			return l.src[from:l.i]
		}
		l.rune(t)
	}
}

// rune consumes one character, and marks t as bad if it is not allowed in a script.
func (l *lexer) rune(t *token) {
	t.nonASCII = true
	r, size := utf8.DecodeRuneInString(l.src[l.i:])
	if kvtext.IsControl(r) && r != '\t' || r == utf8.RuneError && size == 1 {
		shown := kvtext.EscapeRune(r, size, l.src[l.i])
		problem := "a raw control byte: write it as an escape,"
		if r == utf8.RuneError {
			problem = "not UTF-8: save the script as UTF-8. In binary data, write"
		} else if r == 0 {
			problem = "a NUL byte: save the script as UTF-8. In binary data, write"
		}
		t.fail(l.pos, `the byte %s is %s "%s"`, shown, problem, shown)
	}
	l.i += size
	l.pos.Col++
}

// skip consumes n bytes that are known to be valid UTF-8.
func (l *lexer) skip(n int) {
	if n == 1 {
		l.pos.Col++
		l.i++
		return
	}
	l.pos.Col += utf8.RuneCountInString(l.src[l.i : l.i+n])
	l.i += n
}

// prefixLen returns the length of the session name at the current position if a colon follows it,
// or 0.
func (l *lexer) prefixLen() int {
	for n, r := range l.src[l.i:] {
		switch {
		case 'A' <= r && r <= 'Z':
		case r == ':':
			return n
		case r == ' ' || !isNameRune(r, n == 0):
			return 0
		}
	}
	return 0
}

func isBlank(c byte) bool { return c == ' ' || c == '\t' }
func isQuote(c byte) bool { return c == '"' || c == '\'' }

func isHex(c byte) bool {
	return strings.IndexByte("0123456789abcdefABCDEF", c) >= 0
}

// isNameRune reports whether r is allowed in a session name: a letter first, then letters, digits,
// _ and -. A letter includes its combining marks, and the joiners of Persian and Sinhala spelling.
func isNameRune(r rune, first bool) bool {
	if first {
		return unicode.IsLetter(r)
	}
	isPartOfLetter := r >= utf8.RuneSelf && unicode.In(r, unicode.Mark, unicode.Join_Control)
	isSeparator := r == '_' || r == '-'
	return unicode.IsLetter(r) || isPartOfLetter || unicode.IsDigit(r) || isSeparator
}

// ValidName reports whether s is a valid session name.
func ValidName(s string) bool {
	for i, r := range s {
		if !isNameRune(r, i == 0) {
			return false
		}
	}
	return s != ""
}
