package parse

import (
	"slices"
	"strings"

	"conclave/sql/params"
	"conclave/util/text/lazy"
)

// A script mixes SQL with conclave's key-value language (GET, PUT, ...). This file tells them apart by the first
// words of a statement.

// Begins reports whether line starts with a SQL statement. Where the key-value language has the
// same first word, it is SQL only if the rest cannot be a statement of that language.
func Begins(line string) bool {
	if len(line) < len("DO'") || strings.IndexByte(firstLetters, line[0]|0x20) < 0 {
		return false
	}
	// The most frequent statements whose first letter is also one of SQL.
	isGetOrPut := strings.HasPrefix(line, "GET ") || strings.HasPrefix(line, "PUT ")
	if isGetOrPut || strings.HasPrefix(line, "INCR ") || line == "COMMIT" {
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
	case isKeyword(first, "GRANT"), isKeyword(first, "REVOKE"):
		return grantsOnSchema(lexer{rest: rest})
	case isKeyword(first, "LOCK"):
		return locksTables(second, after)
	case isKeyword(first, "PREPARE"):
		word, _ := cutWord(after)
		return second != "" && (isKeyword(word, "AS") ||
			strings.HasPrefix(strings.TrimLeft(after, blanks), "("))
	case isKeyword(first, "TABLE"):
		return startsWithName(rest)
	case line[0] == '(':
		first, _ = cutWord(strings.TrimLeft(line, "("+blanks))
		return isKeyword(first, "SELECT") || isKeyword(first, "VALUES") || isKeyword(first, "WITH")
	}
	return slices.ContainsFunc(firstWords, func(word string) bool { return isKeyword(first, word) }) ||
		IsOneLine(line)
}

// blanks are the characters that separate the words of a line.
const blanks = " \t"

// firstLetters has the first character of every SQL statement that Begins accepts, in lower case.
const firstLetters = "acdefgilmnprstuvw("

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
var languageSettings = []string{"lock_timeout", "transaction_isolation"}

// startsWithParameter reports whether s starts with one of PostgreSQL's parameters. With
// needsValue, = or TO must follow its name, which tells SET from that of Redis.
func startsWithParameter(s string, needsValue bool) bool {
	name, rest := cutWord(s)
	for strings.HasPrefix(strings.TrimLeft(rest, blanks), ".") {
		var part string
		part, rest = cutWord(strings.TrimLeft(rest, blanks)[1:])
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
