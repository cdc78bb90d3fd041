package lang

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"conclave/internal/sql/parse"
)

// The lexer treats a whole SQL statement as one token, which package syntax parses. Only SQL
// statements can span lines: the Parser buffers the lines and parses them together once the
// statement ends.

// TreeOf returns the syntax tree of a SQL statement, or nil for any other statement.
func TreeOf(s Stmt) *parse.Statement {
	if q, is := s.(interface{ tree() *parse.Statement }); is {
		return q.tree()
	}
	return nil
}

func (q SQL) tree() *parse.Statement { return q.Tree }

func (SQL) write(*writer) {} // Canonical uses Tree.Text

func (SQL) read(c *cursor) Stmt {
	t := c.take()
	tree, err := parse.Parse(t.text, parse.Pos(t.pos))
	if err != nil {
		c.failf(Pos(err.Pos), "%s", c.sqlMessage(err))
		c.err.State = err.State
		return nil
	}
	return SQLStatement(tree)
}

// SQLStatement returns the statement for a syntax tree.
func SQLStatement(tree *parse.Statement) Stmt {
	switch q := (SQL{tree}); {
	case tree.Explain:
		return Explain{q}
	case tree.Kind == parse.Select && !tree.Writes():
		return Select{q}
	case tree.Kind == parse.Insert:
		return Insert{q}
	case tree.Kind == parse.Select, tree.Kind == parse.Update:
		return Update{q}
	case tree.Kind == parse.Delete:
		return DeleteFrom{q}
	case tree.Kind == parse.CreateTable, tree.Kind == parse.CreateIndex:
		return Create{q}
	case tree.Kind == parse.DropTable, tree.Kind == parse.DropIndex:
		return DropTable{q}
	case tree.Kind == parse.Truncate:
		return Truncate{q}
	case tree.Kind == parse.LockTable:
		return LockTable{q}
	case tree.Kind == parse.Prepare:
		return PrepareAs{q}
	case tree.Kind == parse.Execute:
		return Execute{q}
	case tree.Kind == parse.Deallocate:
		return Deallocate{q}
	case tree.Kind == parse.Declare:
		return declareCursor{q}
	case tree.Kind == parse.Fetch, tree.Kind == parse.Move:
		return fetchCursor{q}
	case tree.Kind == parse.Close:
		return closeCursor{q}
	case parse.IsUtility(tree.Kind):
		return setParameter{q}
	default:
		return Alter{q}
	}
}

func (c *cursor) sqlMessage(err *parse.Error) string {
	if err.Message != "" {
		return Escape(err.Message)
	}
	var keywords []string
	for _, w := range err.Wanted {
		if len(w) > 1 && w == upper(w) {
			keywords = append(keywords, w)
		}
	}
	text := "expected " + orList(parse.QuoteSigns(err.Wanted))
	if err.Found == "" {
		return text + ", but the statement ends"
	}
	text += ", found " + clip(err.Found)
	if near := Nearest(err.Found, keywords); near != "" {
		c.suggest(&token{pos: Pos(err.Pos), text: err.Found}, near)
		text += ": did you mean " + near + "?"
	}
	return text
}

// unsupportedSQLHint returns a better error message for unsupported SQL that starts with a keyword
// of this language, or "".
func unsupportedSQLHint(toks []token) string {
	at := func(i int, words ...string) bool {
		return i < len(toks) && toks[i].kind == kWord && foldIn(toks[i].text, words)
	}
	switch {
	case at(0, "LOCK") && at(1, "TABLES"):
		return "to lock a table, write LOCK TABLE t"
	case at(0, "DELETE") && (at(2, "WHERE") || at(1, "*")):
		return "to delete rows, write DELETE FROM t WHERE ..."
	}
	return ""
}

// unterminatedSQL is a SQL statement whose end has not been seen. The zero value means there is
// none.
type unterminatedSQL struct {
	from int // its offset in the text
	pos  Pos
	end  parse.End
	kind openKind
	do   bareDo // for openDo
}

// openKind says why a statement or comment continues on the next line.
type openKind uint8

const (
	openStatement    openKind = iota // SQL without its semicolon
	openComment                      // a block comment between statements
	openPrefix                       // first words that are SQL only if the next line continues them
	openContinuation                 // first words that are a key of continuations
	openDo                           // a DO whose next token has not been seen
)

// skipComment skips a block comment before a statement. One that is not closed takes the rest of
// the text, and asks for more lines.
func (l *lexer) skipComment() {
	rest := l.src[l.i:]
	n := parse.CommentLen(rest)
	// In the postgres dialect, a comment of several lines waits for the end of its nested ones.
	_, open := parse.SkipComment(rest, 0)
	awaitsNested := open > 0 && l.postgres && strings.Contains(rest[:n], "\n")
	if n == 0 || awaitsNested {
		l.openSQL, n = unterminatedSQL{from: l.i, pos: l.pos, kind: openComment}, len(rest)
	}
	end := l.i + n
	if last := strings.LastIndexByte(l.src[l.i:end], '\n'); last >= 0 {
		l.pos, l.i = Pos{l.pos.Line + strings.Count(rest[:n], "\n"), 1}, l.i+last+1
	}
	l.skip(end - l.i)
}

// isSQLPrefix reports whether text is only the first words of a SQL statement, which the key-value
// language also has.
func isSQLPrefix(text string, postgres bool) bool {
	// Most statements are ruled out without an allocation: only DELETE and DROP apply to all
	// dialects.
	if len(text) > 40 || !postgres && text[0] != 'd' && text[0] != 'D' {
		return false
	}
	switch normalizeWords(text) {
	case "DELETE", "DROP":
		return true
	case "DELETE FROM", "LOCK", "LOCK TABLE", "TABLE", "PREPARE":
		return postgres
	}
	return false
}

// normalizeWords returns text in upper case, with single spaces between its words.
func normalizeWords(text string) string { return strings.Join(strings.Fields(upper(text)), " ") }

// continuations has the first words of transaction statements that PostgreSQL's users break across
// lines, each with the starts of the lines that can follow. Alone, the first words are an error.
var continuations = map[string][]string{
	"START":            {"TRANSACTION"},
	"SET":              {"TRANSACTION", "SESSION"},
	"SET TRANSACTION":  {"ISOLATION", "READ"},
	"SHOW TRANSACTION": {"ISOLATION"},
	"SAVEPOINT":        {anyWord},
	"RELEASE":          {anyWord},
	"ROLLBACK TO":      {anyWord},
}

const anyWord = "*"

// fileContinuations is like continuations, for first words that are a statement by themselves. Only
// in a file can such a statement wait for the next line.
var fileContinuations = map[string][]string{
	"ROLLBACK": {"TO"},
	"SHOW":     {"TRANSACTION", "TRANSACTION_ISOLATION"},
}

// holdForContinuation buffers line if it ends in a key of continuations, and reports whether so.
func (p *Parser) holdForContinuation(line string, lineNo int) bool {
	if !p.postgres || len(line) > 60 {
		return false
	}
	last := normalizeWords(line[strings.LastIndexAny(line, ";:")+1:])
	next := continuations[last]
	if next == nil && p.isFile {
		next = fileContinuations[last]
	}
	mayEndInText := strings.ContainsAny(line, `#'"`) || strings.Contains(line, "--") ||
		strings.Contains(upper(line), "SAY") // a comment, a quoted word or a caption
	if next == nil || mayEndInText || OpenSQL(line) != "" {
		return false
	}
	p.pending = &pendingLines{first: lineNo, continuations: next}
	p.pending.kind = openContinuation
	p.pending.text.WriteString(line)
	return true
}

// sql lexes a SQL statement. In "; =>" it skips the semicolon, so the expectation stays attached.
func (l *lexer) sql(t *token) {
	u := unterminatedSQL{from: l.i, pos: l.pos, end: parse.NewEnd(l.postgres)}
	isOneLine := parse.IsOneLine(l.src[l.i:])
	for l.atStmtStart = false; ; l.pos = (Pos{l.pos.Line + 1, 1}) {
		line, _, more := strings.Cut(l.src[l.i:], "\n")
		n := u.end.In(line)
		if parse.LineHasBody(&u.end) {
			l.bodyEnd = l.pos.Line
		}
		if n >= 0 {
			l.skip(n)
			break
		}
		l.skip(len(line))
		if isOneLine && !u.end.Quoted() {
			break
		}
		if !more {
			l.openSQL = u
			break
		}
		l.i++
	}
	t.kind, t.text = kSQL, strings.TrimRight(l.src[u.from:l.i], " ")
	if rest, is := strings.CutPrefix(l.src[l.i:], ";"); is {
		if strings.HasPrefix(strings.TrimLeft(rest, " \t"), "=>") {
			l.skip(1)
		}
	}
}

// pendingLines buffers lines until their last statement, which is SQL, ends.
type pendingLines struct {
	unterminatedSQL
	text    strings.Builder
	first   int    // the line number of the first line
	session string // the SQL statement's session prefix
	tooLong bool   // the text exceeded MaxLine and is no longer buffered

	continuations []string // for openContinuation: the words that may start the next line
}

// Open reports whether a SQL statement continues on the next line.
func (p *Parser) Open() bool { return p.pending != nil }

// Abandon discards an unfinished SQL statement and the other statements on its lines.
func (p *Parser) Abandon() { p.pending = nil }

// Line is like ParseLine, but appends the statements to out and supports multi-line SQL. If a SQL
// statement is unfinished, it and the other statements of its line are returned by a later call of
// Line or End.
func (p *Parser) Line(out []Statement, line string, lineNo int) ([]Statement, []*Error) {
	line = strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
	if p.pending != nil {
		return p.continueSQL(out, line, lineNo)
	} else if p.holdForContinuation(line, lineNo) {
		return out, nil
	}
	p.mayContinue = true
	stmts, errs := p.parseText(out, line, lineNo)
	p.mayContinue = false
	if p.lex.openSQL.pos.Col == 0 {
		return stmts, errs
	}
	p.pending = &pendingLines{unterminatedSQL: p.lex.openSQL, first: lineNo, session: p.session}
	p.pending.text.WriteString(line)
	return out, nil
}

// End marks the end of the input, which terminates an unfinished SQL statement.
func (p *Parser) End(out []Statement) ([]Statement, []*Error) {
	h := p.pending
	if h == nil {
		return out, nil
	}
	if h.kind == openDo {
		out, errs := p.rejectDo(out)
		out, more := p.End(out)
		return out, append(errs, more...)
	}
	p.pending = nil
	if h.tooLong {
		return h.fail(out, CodeLimit, "is longer than 4 MiB")
	}
	if h.kind == openComment {
		return h.fail(out, CodeSyntax, "is not closed with */")
	}
	return p.parseText(out, h.text.String(), h.first)
}

// continueSQL handles the next line of an unfinished SQL statement.
func (p *Parser) continueSQL(out []Statement, line string, lineNo int) ([]Statement, []*Error) {
	h := p.pending
	if p.endsBefore(line) {
		out, errs := p.rejectDo(out)
		out, more := p.Line(out, line, lineNo)
		return out, append(errs, more...)
	}
	line = p.withoutPastedPrompt(line)
	switch {
	case h.kind == openDo:
		h.continueDo(line)
	case h.kind == openContinuation && h.isContinuedBy(line):
		p.pending = nil
		return p.Line(out, h.text.String()+" "+line, h.first)
	case h.kind == openContinuation, h.kind == openPrefix && !h.becomesSQLWith(line):
		out, errs := p.End(out)
		out, more := p.Line(out, line, lineNo)
		return out, append(errs, more...)
	case h.kind != openComment && h.lacksSemicolon(line):
		out, errs := p.End(out)
		last := len(out) - 1 // only the SQL statement fails, not the others on its line
		if _, invalid := out[last].Node.(Invalid); !invalid {
			var missing []*Error
			meant := out[last].Canonical()
			out, missing = h.fail(out[:last], CodeSyntax, "has no `;`"+
				semicolonHint(h.text.String()[h.from:]))
			missing[0].Text = meant
			if !endsInOpenChange(meant) {
				missing[0].Meant = meant
			}
			errs = append(errs, missing...)
		}
		out, more := p.Line(out, line, lineNo)
		return out, append(errs, more...)
	}
	h.tooLong = h.tooLong || h.text.Len()+len(line) >= MaxLine
	if !h.tooLong {
		h.text.WriteString("\n" + line)
	}
	switch {
	case !h.mayEndIn(line):
		return out, nil
	case h.tooLong:
		return p.End(out)
	}
	p.pending = nil
	return p.Line(out, h.text.String(), h.first)
}

// withoutPastedPrompt removes the continuation prompt from a line of a transcript.
func (p *Parser) withoutPastedPrompt(line string) string {
	if rest, is := strings.CutPrefix(strings.TrimLeft(line, " "), "->"); is && p.pasted {
		return rest
	}
	return line
}

// isContinuedBy reports whether line starts with one of h.continuations.
func (h *pendingLines) isContinuedBy(line string) bool {
	word, _, _ := strings.Cut(strings.TrimLeft(line, " \t"), " ")
	return h.continuations[0] == anyWord || foldIn(strings.TrimSuffix(word, ";"), h.continuations)
}

// becomesSQLWith reports whether the buffered words, followed by line, can still be SQL.
func (h *pendingLines) becomesSQLWith(line string) bool {
	text := h.text.String()[h.from:] + " " + line
	return strings.TrimSpace(line) == "" || parse.Begins(text) || isSQLPrefix(text, true)
}

// mayEndIn reports whether the statement or comment may end in line, and advances h.end over it.
func (h *pendingLines) mayEndIn(line string) bool {
	if h.kind == openComment {
		return strings.Contains(line, "*/")
	}
	return h.end.In(line) >= 0
}

// lacksSemicolon reports whether the user forgot the semicolon: line starts another statement, and
// the buffered SQL could end here. SQL never continues with a session prefix or a psql command.
func (h *pendingLines) lacksSemicolon(line string) bool {
	if h.end.Quoted() || parse.InBody(&h.end) || strings.HasPrefix(strings.TrimSpace(line), "(") {
		return false
	}
	l, t := lexer{src: line, atStmtStart: true}, token{}
	l.next(&t)
	hasPrefix := t.kind == kPrefix && !strings.HasPrefix(line[l.i:], ":") // :: is a cast
	isPsqlCommand := t.kind == kWord && t.text[0] == '\\'
	if hasPrefix || isPsqlCommand {
		return true
	}
	startsStatement := t.kind == kSQL || t.kind == kWord && beginsStatement(t.text)
	if h.end.Nested() || !startsStatement {
		return false
	}
	_, err := parse.Parse(h.text.String()[h.from:], parse.Pos{})
	return err == nil
}

func beginsStatement(word string) bool {
	return byWord[upper(word)] != nil || spellings[upper(word)] != nil && !fold(word, "NOT")
}

func (h *pendingLines) fail(out []Statement, code, what string) ([]Statement, []*Error) {
	text := h.text.String()[h.from:] + " "
	word := upper(text[:strings.IndexFunc(text, func(r rune) bool {
		return r >= utf8.RuneSelf || !isNameRune(r, true)
	})])
	if h.kind == openComment {
		word = "comment"
	}
	e := &Error{Pos: h.pos, Session: h.session, Code: code,
		Message: fmt.Sprintf("the %s on line %d %s", word, h.pos.Line, what)}
	return append(out, Statement{Pos: e.Pos, Session: e.Session, Node: Invalid{e}}), []*Error{e}
}

// OpenSQL returns the unterminated SQL statement at the end of text, or "".
func OpenSQL(text string) string {
	l := lexer{src: text, pos: Pos{1, 1}, atStmtStart: true}
	l.all()
	if l.openSQL.pos.Col == 0 {
		return ""
	}
	return text[l.openSQL.from:]
}

// endsInOpenChange reports whether text ends in an UPDATE or DELETE without its semicolon. No fix may add that:
// the statement may lack a part of its condition, or the user may have typed it again.
func endsInOpenChange(text string) bool {
	tree, err := parse.Parse(OpenSQL(text), parse.Pos{})
	return err == nil && parse.UpdatesOrDeletes(tree)
}

// Ended appends a semicolon to line if it ends in an unterminated SQL statement.
func Ended(line string) string {
	if OpenSQL(line) != "" {
		return line + ";"
	}
	return line
}

// Held returns the buffered lines of an unfinished SQL statement, or "".
func (p *Parser) Held() string {
	if p.pending == nil {
		return ""
	}
	return p.pending.text.String() + "\n"
}

// OneLine joins lines into one, with semicolons between them except inside a SQL statement.
func OneLine(text string) string {
	var b strings.Builder
	var p Parser
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if p.endsBefore(line) {
			b.WriteString("; ")
		}
		var end parse.End
		if p.pending != nil {
			end = p.pending.end
		}
		switch p.Line(nil, line, i+1); {
		case i == len(lines)-1:
			b.WriteString(line)
		case p.Open():
			b.WriteString(strings.TrimSpace(end.Uncommented(line)) + " ")
		default:
			b.WriteString(strings.TrimSuffix(line, ";") + "; ")
		}
	}
	return b.String()
}
