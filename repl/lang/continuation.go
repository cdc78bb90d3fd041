package lang

import (
	"strings"

	"conclave/sql/params"
	"conclave/sql/parse"
	"conclave/util/text/lazy"
)

// This file decides whether a line continues the statement before it. The SQL parser is the judge:
//
//	CREATE SEQUENCE q  /  START WITH 5;    one statement
//	DELETE FROM t      /  END;             a missing semicolon, although END could be an alias
//	SET search_path =  /  a, b;            one statement, because the first line is incomplete
//	DELETE             /  GET a            an incomplete DELETE, and a GET
//	DELETE / FROM      /  messages;        one statement, although FROM could be a key, and MESSAGES is a statement

// maxPrefixLen is the length up to which an openPrefix waits, because it is parsed again after each line.
const maxPrefixLen = 4 << 10

// lacksSemicolon reports whether the user forgot the semicolon: line starts another statement, and
// the buffered SQL could end here. SQL never continues with a session prefix or a psql command.
func (p *Parser) lacksSemicolon(line string) bool {
	h := p.pending
	// Before the body of a routine, what looks like a session prefix may be its label.
	if h.end.Quoted() || parse.InBody(&h.end) || h.end.AwaitsBody() {
		return false
	}
	first, isForeign := firstToken(line)
	if isForeign {
		return true
	}
	// A query in parentheses is far more often an operand than a statement.
	isSQL := first.kind == kSQL && first.text[0] != '('
	mayStartStatement := isSQL || (first.kind == kWord && beginsStatement(first.text))
	if h.end.Nested() || !mayStartStatement {
		return false
	}
	return p.couldEndBefore(line, first) && p.startsOwnStatement(line, first)
}

// endCheck keeps couldEndBefore from parsing a long statement again for each of its lines.
type endCheck struct {
	numParses int
	tail      parse.Tail
	// isRejected is set once the statement has an error that no further line can correct.
	isRejected bool
}

// couldEndBefore reports whether the buffered SQL is a whole statement. line follows it, and has the given first token.
//
// Many lines of a statement may start with a keyword, such as SELECT in a UNION, or WHEN in a CASE. After a few such
// lines, the buffer is parsed only if its last tokens allow an end, and line could be a statement. If a semicolon is
// missing before any other line, the statement gets an ordinary syntax error.
func (p *Parser) couldEndBefore(line string, first token) bool {
	const maxEagerParses = 8
	check, statement := &p.pending.endCheck, p.pending.statement()
	if check.numParses >= maxEagerParses {
		if check.isRejected || check.tail.NeedsMore(statement) || !p.couldBeStatement(line, first) {
			return false
		}
	}
	check.numParses++
	_, err := parse.Parse(statement, parse.Pos{})
	if err != nil && check.numParses > maxEagerParses {
		check.isRejected = parse.CannotBeCompleted(statement)
	}
	return err == nil
}

// couldBeStatement reports whether line, whose first token is given, starts with a valid statement or incomplete SQL.
func (p *Parser) couldBeStatement(line string, first token) bool {
	if first.kind == kSQL {
		return !parse.Try(first.text, parse.Pos{}).IsRejected
	}
	alone := Parser{Typed: true, postgres: p.postgres, names: p.names, correctionDepth: maxCorrectionDepth}
	stmts, _ := alone.parseText(nil, line, 1)
	return len(stmts) > 0 && hasValidStatement(stmts[:1])
}

// firstToken returns the first token of line, and whether it is a session prefix or a psql command.
func firstToken(line string) (t token, isForeign bool) {
	l := lexer{src: line, pos: Pos{2, 1}, atStmtStart: true}
	l.next(&t)
	hasPrefix := t.kind == kPrefix && !strings.HasPrefix(line[l.i:], ":") // :: is a cast
	isPsqlCommand := t.kind == kWord && t.text[0] == '\\'
	return t, hasPrefix || isPsqlCommand
}

func beginsStatement(word string) bool {
	return byWord[upper(word)] != nil || (spellings[upper(word)] != nil && !fold(word, "NOT"))
}

// startsOwnStatement reports whether line, whose first token is given, is no part of the buffered statement. That
// is so if SQL rejects that token there. It is also so if line is a valid statement by itself, which SQL
// rejects later on, or accepts only because its first word can be a name.
func (p *Parser) startsOwnStatement(line string, first token) bool {
	h := p.pending
	own := h.partIn(line)
	// Number the lines such that line is the second, as it is for firstToken.
	text := h.statement() + "\n"
	at := parse.Pos{Line: 2 - strings.Count(text, "\n")}
	joined := parse.Try(text+own, at)
	if joined.IsRejected && !isBefore(parse.Pos(first.pos), joined.RejectedAt) {
		return true
	}
	// A first word that no name can replace is a keyword here, like that of FETCH FIRST.
	_, rest := parse.CutWord(own)
	if !joined.IsRejected && parse.Try(text+"name"+rest, at).IsRejected {
		return false
	}
	if first.kind == kSQL {
		alone := parse.Try(own, parse.Pos{Line: 2, Col: 1})
		if !joined.IsRejected {
			return !alone.IsRejected && !alone.IsIncomplete
		}
		// The line may be incomplete or unsupported, so take the reading in which the parser gets further.
		return !alone.IsRejected || !isBefore(alone.RejectedAt, joined.RejectedAt)
	}
	return p.couldBeStatement(line, first)
}

// partIn returns the part of the next line that would belong to the buffered statement.
func (h *pendingLines) partIn(line string) string {
	end := h.end
	if n := end.In(line); n >= 0 {
		return line[:n]
	}
	return line
}

func isBefore(a, b parse.Pos) bool { return a.Line < b.Line || (a.Line == b.Line && a.Col < b.Col) }

// continuesPrefix reports whether line can belong to the buffered openPrefix.
func (p *Parser) continuesPrefix(line string) bool {
	h := p.pending
	if h.tentative.mayEndInKey {
		return p.continuesAsComment(line)
	}
	if rest, _ := parse.SkipBlank(line, 0); rest == "" || h.end.Quoted() {
		return true
	}
	words := parse.FirstTokens(h.statement())
	joined := parse.FirstTokens(h.statement() + "\n" + line)
	needsSemicolon := parse.Begins(joined) && !parse.IsOneLine(joined)
	first, isForeign := firstToken(line)
	if !p.postgres && fold(words, "DELETE FROM") {
		// The key FROM is meant only before a statement that cannot be a table with its clauses.
		isTable := !parse.Try(words+" "+h.partIn(line), parse.Pos{}).IsRejected
		return isTable || (!isForeign && !p.couldBeStatement(line, first))
	}
	// A name may look like a statement. After TABLE, only the postgres dialect takes it for a name even so.
	if needsSemicolon && (p.postgres || !fold(words, "TABLE")) {
		return true
	}
	if p.postgres && foldIn(words, []string{"SAVEPOINT", "RELEASE", "ROLLBACK TO"}) {
		return true
	}
	return !isForeign && !p.startsOwnStatement(line, first)
}

// continuesAsComment reports whether a /* within a word of the buffered statement may still start a comment, given
// the next line.
func (p *Parser) continuesAsComment(line string) bool {
	statement := p.pending.statement()
	if !strings.Contains(line, "*/") {
		return len(statement) <= maxPrefixLen
	}
	trial := Parser{postgres: p.postgres, names: p.names, correctionDepth: maxCorrectionDepth}
	stmts, _ := trial.Line(nil, statement+"\n"+line, 1)
	return len(stmts) == 0 || hasValidStatement(stmts[:1])
}

// holdIfIncomplete asks for more lines if the statement that has just been parsed is the start of SQL that needs
// them. It reports whether so.
func (p *Parser) holdIfIncomplete(isValid bool) bool {
	l := &p.lex
	text := l.src[l.stmtStart:]
	if !p.mayContinue || len(text) > maxPrefixLen || !p.mayWait(text, isValid) {
		return false
	}
	u := unterminatedSQL{from: l.stmtStart, pos: l.stmtPos, kind: openPrefix}
	for line := range strings.SplitSeq(text, "\n") {
		if u.end.In(line) >= 0 {
			return false
		}
	}
	if !parse.Try(text, parse.Pos{}).IsIncomplete {
		return false
	}
	words := parse.FirstTokens(text)
	beforeComment, _, _ := strings.Cut(words, "/*")
	mayEndInKey := u.end.Quoted() && !strings.HasSuffix(beforeComment, " ")
	if mayEndInKey && setsKey(beforeComment) {
		return false
	}
	u.tentative = tentative{
		lineEnd:     len(l.src),
		hasUsage:    !isValid && (!p.waitsIfTyped(words) || lacksValueOfSetting(words)),
		mayEndInKey: mayEndInKey,
	}
	l.openSQL = u
	return true
}

// mayWait reports whether the statement in text may wait for a line that makes it SQL.
func (p *Parser) mayWait(text string, isValid bool) bool {
	switch {
	case !isValid:
		return !p.Typed || p.IsInPaste || p.waitsIfTyped(parse.FirstTokens(text))
	case !p.postgres:
		// On one line, DELETE FROM deletes a key.
		return strings.Contains(text, "\n") && fold(parse.FirstTokens(text), "DELETE FROM")
	}
	// The test of the first letter keeps most statements from being lexed twice.
	return strings.IndexByte("dlp", lower(text[0])) >= 0 && !strings.HasPrefix(text, "PUT ") &&
		foldIn(parse.FirstTokens(text), []string{"DELETE FROM", "LOCK TABLE", "PREPARE"})
}

// waitsIfTyped reports whether the next typed line may complete an invalid statement with these first tokens.
func (p *Parser) waitsIfTyped(words string) bool {
	first, _ := parse.CutWord(words)
	opensComment := (parse.StartsUtility(first) || first == "LOCK") && strings.Contains(words, " /*")
	return p.postgres || opensComment || parse.Begins(words) || foldIn(words, []string{"DELETE", "DROP"})
}

// setWithoutValue matches the tokens of a SET that ends before its value, and captures the name.
var setWithoutValue = lazy.Regexp(`(?i)^SET (?:SESSION )?(\S+?)(?: TO| ?=)?$`)

// lacksValueOfSetting reports whether words are a SET, without a value, of a setting that PostgreSQL does not have.
func lacksValueOfSetting(words string) bool {
	match := setWithoutValue().FindStringSubmatch(words)
	if match == nil {
		return false
	}
	_, isSetting := settingNamed(match[1])
	_, err := params.Find(match[1])
	return isSetting && err != nil
}

// setsKey reports whether words are SET and a word that it does not accept, as in the SET of Redis.
func setsKey(words string) bool {
	match := setWithoutValue().FindStringSubmatch(words)
	if match == nil || foldIn(match[1], wordsAfterSet) {
		return false
	}
	_, isSetting := settingNamed(match[1])
	_, err := params.Find(match[1])
	return !isSetting && err != nil
}

// wordsAfterSet are the keywords that can take the place of a name in SET.
var wordsAfterSet = []string{"SESSION", "LOCAL", "GLOBAL", "CHARACTERISTICS", "TRANSACTION", "CONSTRAINTS", "TIME"}

// mayHaveSQLGaps reports whether the statement that has just been lexed, and is invalid as words of the key-value
// language, may be valid once comments and line breaks count as white space. They do in each statement of SQL.
func (l *lexer) mayHaveSQLGaps() bool {
	text := l.src[l.stmtStart:l.i]
	if !strings.Contains(text, "/*") && !strings.Contains(text, "\n") {
		return false
	}
	words := parse.FirstTokens(l.src[l.stmtStart:])
	first, _ := parse.CutWord(words)
	return parse.Begins(words) || parse.StartsUtility(first) || first == "LOCK" ||
		parse.Try(words, parse.Pos{}).IsIncomplete
}
