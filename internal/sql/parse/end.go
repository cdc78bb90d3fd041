package parse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/internal/sql/params"
	"conclave/internal/text/lazy"
)

// A script mixes SQL with conclave's key-value language (GET, PUT, ...). This file finds where a
// SQL statement begins and ends, without parsing it. It ends at a semicolon, or at the => that
// introduces its expected result.

// Begins reports whether line starts with a SQL statement. Where the key-value language has the
// same first word, it is SQL only if the rest cannot be a statement of that language.
func Begins(line string) bool {
	if len(line) < len("DO'") || strings.IndexByte(firstLetters, line[0]|0x20) < 0 {
		return false
	}
	// The most frequent statements whose first letter is also one of SQL.
	if strings.HasPrefix(line, "PUT ") || strings.HasPrefix(line, "INCR ") || line == "COMMIT" {
		return false
	}
	first, rest := cutWord(line)
	if strings.HasPrefix(rest, ":") || strings.HasPrefix(rest, "-") && !isComment(rest) {
		return false // the word names a session, as in "update: GET k"
	}
	switch second, after := cutWord(rest); {
	case isKeyword(first, "SELECT"), isKeyword(first, "UPDATE"):
		return true
	case isKeyword(first, "DROP"):
		return slices.Contains(droppable, strings.ToUpper(second)) ||
			unsupportedObjects[strings.ToUpper(second)] != ""
	case isKeyword(first, "DELETE"):
		return isKeyword(second, "FROM") && startsWithName(after)
	// The saga statement DO is followed by a write.
	case isKeyword(first, "DO"):
		l := lexer{rest: rest}
		l.skipSpace()
		return strings.HasPrefix(l.rest, "$") || StartsCode(l.rest)
	// These are refused either way, but only SQL keeps the text of a dollar quote together.
	case isKeyword(first, "CALL"), isKeyword(first, "NOTIFY"):
		i := strings.IndexAny(rest, "$;")
		return i >= 0 && rest[i] == '$' && dollarTag(rest[i:]) != ""
	case isKeyword(first, "LOCK"):
		return locksTables(second, after)
	case isKeyword(first, "PREPARE"):
		word, _ := cutWord(after)
		return second != "" && (isKeyword(word, "AS") ||
			strings.HasPrefix(strings.TrimLeft(after, " "), "("))
	case isKeyword(first, "TABLE"):
		return startsWithName(rest)
	case line[0] == '(':
		first, _ = cutWord(strings.TrimLeft(line, "( "))
		return isKeyword(first, "SELECT") || isKeyword(first, "VALUES") || isKeyword(first, "WITH")
	}
	return slices.ContainsFunc(firstWords, func(word string) bool { return isKeyword(first, word) }) ||
		IsOneLine(line)
}

// firstLetters has the first character of every SQL statement that Begins accepts, in lower case.
const firstLetters = "acdefilmnprstuvw("

// StartsCode reports whether s starts with a token that can follow the DO of SQL: a string, a dollar quote or
// LANGUAGE.
func StartsCode(s string) bool {
	word, rest := cutWord(s)
	switch strings.ToUpper(word) {
	case "":
		return strings.HasPrefix(rest, "'") || (strings.HasPrefix(rest, "$") && dollarTag(rest) != "")
	case "E", "N":
		return strings.HasPrefix(rest, "'")
	case "U":
		return strings.HasPrefix(rest, "&'")
	}
	return isKeyword(word, "LANGUAGE") && !strings.HasPrefix(rest, ":")
}

// SkipBlank returns a line from its first token on, or "" if it has none. depth and open count the block comments
// that are open before the line and after it.
func SkipBlank(line string, depth int) (rest string, open int) {
	for {
		line = strings.TrimLeftFunc(line, isSpace)
		switch {
		case line == "", depth == 0 && isComment(line):
			return "", depth
		case depth == 0 && !strings.HasPrefix(line, "/*"):
			return line, 0
		}
		var n int
		n, depth = SkipComment(line, depth)
		line = line[n:]
	}
}

// locksTables reports whether the word after LOCK, and the rest of the line, name tables. The
// key-value statement is LOCK key [SHARED | EXCLUSIVE] [NOWAIT], and its key may be called table.
func locksTables(word, rest string) bool {
	next, after := cutWord(rest)
	if isKeyword(word, "public") && next == "" && strings.HasPrefix(after, ".") {
		_, rest = cutWord(after[1:])
		next, after = cutWord(rest)
	}
	switch {
	case next == "" && strings.HasPrefix(after, ","): // LOCK a, b
		return startsWithName(after[1:])
	case !startsWithName(rest):
		return false
	case isKeyword(next, "IN"): // LOCK a IN SHARE MODE
		return true
	}
	isOption := slices.Contains([]string{"SHARED", "EXCLUSIVE", "NOWAIT"}, strings.ToUpper(next))
	return isKeyword(word, "TABLE") && !isOption
}

// droppable lists what DROP can name in SQL.
var droppable = []string{"TABLE", "INDEX", ClassDatabase, ClassSchema, ClassType, ClassSequence}

// IsOneLine reports whether line starts with a short utility statement: SET, SHOW or RESET of one
// of PostgreSQL's parameters, DISCARD, FETCH, MOVE or CLOSE. In a script it ends with its line, as
// the key-value statements with the same first words do.
func IsOneLine(line string) bool {
	first, rest := cutWord(line)
	second, after := cutWord(rest)
	switch {
	case isKeyword(first, "SET") && (isKeyword(second, "SESSION") || isKeyword(second, "LOCAL")):
		return startsWithParameter(after, true)
	case isKeyword(first, "SET"):
		return isKeyword(second, "CONSTRAINTS") || startsWithParameter(rest, true)
	case isKeyword(first, "SHOW"):
		return startsWithParameter(rest, false)
	case isKeyword(first, "RESET"):
		return isKeyword(second, "ALL") || startsWithParameter(rest, false)
	case isKeyword(first, "DISCARD"):
		return slices.Contains(discarded, strings.ToUpper(second))
	case isKeyword(first, "MOVE"):
		return movesCursor().MatchString(rest)
	}
	return isKeyword(first, "FETCH") || isKeyword(first, "CLOSE")
}

// movesCursor matches what follows MOVE in SQL. The key-value statement ends in TO and a node.
var movesCursor = lazy.Regexp(`(?i)^(\s+(forward|next|all|\d+))*\s+(in|from)\s+(\w+|"[^"]+")` +
	`\s*($|[;#\n]|--|=>)`)

// languageSettings are the parameters that the key-value language has as settings of its own.
var languageSettings = []string{
	"lock_timeout", "default_transaction_isolation", "transaction_isolation",
}

// startsWithParameter reports whether s starts with one of PostgreSQL's parameters. With
// needsValue, = or TO must follow its name, which tells SET from that of Redis.
func startsWithParameter(s string, needsValue bool) bool {
	name, rest := cutWord(s)
	for strings.HasPrefix(strings.TrimLeft(rest, " "), ".") {
		var part string
		part, rest = cutWord(strings.TrimLeft(rest, " ")[1:])
		name += "." + part
	}
	next, after := cutWord(rest)
	switch name = strings.ToLower(name); {
	case name == "time":
		return isKeyword(next, "ZONE")
	case needsValue && !isKeyword(next, "TO") && (next != "" || !strings.HasPrefix(after, "=")):
		return false
	}
	_, err := params.Find(name)
	return err == nil && !slices.Contains(languageSettings, name)
}

// firstWords start only SQL statements.
var firstWords = []string{
	"INSERT", "CREATE", "EXPLAIN", "WITH", "VALUES", "ALTER", "TRUNCATE", "VACUUM", "ANALYZE",
	"COMMENT", "EXECUTE", "DEALLOCATE", "MERGE", "DECLARE",
}

// startsWithName reports whether s is white space followed by an identifier.
func startsWithName(s string) bool {
	name := strings.TrimLeftFunc(s, isSpace)
	return name != s && (wordLen(name) > 0 || strings.HasPrefix(name, `"`))
}

// cutWord skips white space, and splits s after its first word.
func cutWord(s string) (word, rest string) {
	if s != "" && !wordBytes[s[0]] {
		s = strings.TrimLeftFunc(s, isSpace)
	}
	n := wordLen(s)
	return s[:n], s[n:]
}

// isComment reports whether s starts a line comment. #>> is an operator of JSON, and so are #> and
// #- before a path.
func isComment(s string) bool {
	if !strings.HasPrefix(s, "#>") && !strings.HasPrefix(s, "#-") {
		return s[0] == '#' || strings.HasPrefix(s, "--")
	}
	path := strings.TrimLeft(s[2:], " ")
	word, _ := cutWord(path)
	return !strings.HasPrefix(s, "#>>") && !strings.HasPrefix(path, "'") &&
		!strings.HasPrefix(path, "$") && !isKeyword(word, "ARRAY")
}

// End finds the end of a statement that may span lines. The zero value is at the start of a
// statement, and lets comments nest only within a line; see NewEnd.
type End struct {
	inside      byte   // the open quote (', " or $), * inside a block comment, or 0
	tag         string // the open dollar quote
	escapes     bool   // the open quote is E'
	depth       int    // the nesting depth of parentheses
	comments    int    // the nesting depth of comments, with nestsAlways
	nestsAlways bool
	nesting     Nesting
	lineHasBody bool // see LineHasBody

	// followsParameter is set if the last token before the latest comment, line break or =>, within parentheses,
	// names an argument of make_interval.
	followsParameter bool
}

// NewEnd returns an End at the start of a statement. In the postgres dialect, comments nest across
// lines too.
func NewEnd(isPostgres bool) End { return End{nestsAlways: isPostgres} }

// Quoted reports whether a quote or a comment is open.
func (e *End) Quoted() bool { return e.inside != 0 }

// Nested reports whether a parenthesis is open.
func (e *End) Nested() bool { return e.depth > 0 }

// InBody reports whether e is among the statements that a routine or a rule contains.
func InBody(e *End) bool { return e.nesting.InBody() }

// LineHasBody reports whether the latest line that e has scanned has a part of a dollar quote, or of the statements
// that a routine or a rule contains.
func LineHasBody(e *End) bool { return e.lineHasBody }

// InString reports whether a quote is open. Unlike Quoted, it does not count a comment.
func InString(e *End) bool { return e.Quoted() && e.inside != '*' }

// In scans the next line and returns the offset of the ; or => that ends the statement, or -1.
func (e *End) In(line string) int {
	e.lineHasBody = e.inside == '$' || e.nesting.InBody()
	if i := e.scan(line); i < len(line) && !isComment(line[i:]) {
		return i
	}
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
		case e.comments > 0:
			i += e.skipComment(line[i:]) - 1
		case e.inside == '*':
			if two == "*/" {
				e.inside, i = 0, i+1
			}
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
		case (c == ';' || two == "=>") && e.nesting.InBody():
		case two == "=>" && e.depth > 0 && (e.nesting.head == headRoutine || e.followsParameter):
		case c == ';', two == "=>", isComment(line[i:]):
			return i
		case c == '\'', c == '"':
			e.inside = c
			e.escapes = i > 0 && line[i-1]|0x20 == 'e' && (i == 1 || !wordBytes[line[i-2]])
		case c == '$' && dollarTag(line[i:]) != "":
			e.inside, e.tag = '$', dollarTag(line[i:])
			e.lineHasBody = true
			i += len(e.tag) - 1
		case two == "/*" && e.nestsAlways && !endsAfterComment(line[i:]):
			i += e.skipComment(line[i:]) - 1
		case two == "/*" && CommentLen(line[i:]) > 0:
			i += CommentLen(line[i:]) - 1
		case two == "/*":
			e.inside, i = '*', i+1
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
	e.nesting.allowsEarlyEnd = true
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

// skipComment returns the length of the part of s that is in a comment, which s starts or continues.
func (e *End) skipComment(s string) (n int) {
	n, e.comments = SkipComment(s, e.comments)
	e.inside = 0
	if e.comments > 0 {
		e.inside = '*'
	}
	return n
}

// endsAfterComment reports whether line starts with a comment whose nested ones are not closed, and
// ends the statement after its first */, as in SELECT 1 /* files/*.kv */;
func endsAfterComment(line string) bool {
	_, open := SkipComment(line, 0)
	return open > 0 && new(End).In(line) >= 0
}
