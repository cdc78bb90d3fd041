package lang

import (
	"strings"

	"conclave/internal/sql/parse"
)

// This file decides whether a line continues the statement before it. The SQL parser is the judge:
//
//	CREATE SEQUENCE q  /  START WITH 5;    one statement
//	DELETE FROM t      /  END;             a missing semicolon, although END could be an alias
//	SET search_path =  /  a, b;            one statement, because the first line is incomplete
//	DELETE             /  GET a            an incomplete DELETE, and a GET

// maxPrefixLen is the length up to which an openPrefix waits, because it is parsed again after each line.
const maxPrefixLen = 4 << 10

// lacksSemicolon reports whether the user forgot the semicolon: line starts another statement, and
// the buffered SQL could end here. SQL never continues with a session prefix or a psql command.
func (p *Parser) lacksSemicolon(line string) bool {
	h := p.pending
	if h.end.Quoted() || parse.InBody(&h.end) {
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
	_, err := parse.Parse(h.statement(), parse.Pos{})
	return err == nil && p.startsOwnStatement(line, first)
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
	own, end := line, h.end
	if n := end.In(line); n >= 0 {
		own = line[:n]
	}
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
	stmts, _ := (&Parser{Typed: true, postgres: p.postgres}).parseText(nil, line, 1)
	if len(stmts) == 0 {
		return false
	}
	_, isInvalid := stmts[0].Node.(Invalid)
	return !isInvalid
}

func isBefore(a, b parse.Pos) bool { return a.Line < b.Line || (a.Line == b.Line && a.Col < b.Col) }

// continuesPrefix reports whether line can belong to the buffered openPrefix.
func (p *Parser) continuesPrefix(line string) bool {
	h := p.pending
	if rest, _ := parse.SkipBlank(line, 0); rest == "" || h.end.Quoted() {
		return true
	}
	words := parse.FirstTokens(h.statement())
	joined := parse.FirstTokens(h.statement() + "\n" + line)
	needsSemicolon := parse.Begins(joined) && !parse.IsOneLine(joined)
	// A name may look like a statement. Only the postgres dialect takes it for a name even so.
	if needsSemicolon && (p.postgres || !fold(words, "TABLE")) {
		return true
	}
	if p.postgres && foldIn(words, []string{"SAVEPOINT", "RELEASE", "ROLLBACK TO"}) {
		return true
	}
	first, isForeign := firstToken(line)
	return !isForeign && !p.startsOwnStatement(line, first)
}

// holdIfIncomplete asks for more lines if the statement that has just been parsed is the start of SQL that needs
// them. It reports whether so.
func (p *Parser) holdIfIncomplete(isValid bool) bool {
	l := &p.lex
	text := l.src[l.stmtStart:]
	if !p.mayContinue || len(text) > maxPrefixLen || !p.mayWait(text, isValid) {
		return false
	}
	u := unterminatedSQL{from: l.stmtStart, pos: l.stmtPos, end: parse.NewEnd(p.postgres), kind: openPrefix}
	for line := range strings.SplitSeq(text, "\n") {
		if u.end.In(line) >= 0 {
			return false
		}
	}
	if !parse.Try(text, parse.Pos{}).IsIncomplete {
		return false
	}
	u.tentative.lineEnd = len(l.src)
	l.openSQL = u
	return true
}

// mayWait reports whether the statement in text may wait for a line that makes it SQL.
func (p *Parser) mayWait(text string, isValid bool) bool {
	if isValid {
		// The test of the first letter keeps most statements from being lexed twice.
		return p.postgres && strings.IndexByte("dlp", lower(text[0])) >= 0 && !strings.HasPrefix(text, "PUT ") &&
			foldIn(parse.FirstTokens(text), []string{"DELETE FROM", "LOCK TABLE", "PREPARE"})
	}
	// At the prompt, an incomplete statement of the conclave dialect shows its usage at once.
	words := parse.FirstTokens(text)
	return p.postgres || !p.Typed || parse.Begins(words) || foldIn(words, []string{"DELETE", "DROP"})
}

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
