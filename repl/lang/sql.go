package lang

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"conclave/sql/parse"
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
	if comment, isFound := parse.FindAmbiguousComment(t.text, parse.Pos(t.pos)); isFound {
		c.failf(Pos(comment.Pos), "%s", ambiguousCommentMessage(comment))
		return nil
	}
	tree, err := parse.Parse(t.text, parse.Pos(t.pos))
	if err != nil {
		c.failf(Pos(err.Pos), "%s", c.sqlMessage(err))
		c.err.State = err.State
		return nil
	}
	return SQLStatement(tree)
}

func ambiguousCommentMessage(comment parse.AmbiguousComment) string {
	message := "# starts a comment, so the statement would lack " + clip(comment.Text)
	if comment.IsPathOperator {
		return message + ". For the operator, write " + comment.Text[:len("#-")] + " CAST(path AS text[]). For a comment, write --"
	}
	return message + ". If that is meant as a comment, start it with --"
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

	tentative tentative // for openPrefix and openDo
}

// openKind says why a statement or comment continues on the next line.
type openKind uint8

const (
	openStatement    openKind = iota // SQL without its semicolon
	openComment                      // a block comment between statements
	openPrefix                       // an incomplete statement that needs no semicolon, or is not yet known to be SQL
	openContinuation                 // first words that are a key of continuations
	openDo                           // a DO whose next token has not been seen
)

// skipComment skips a block comment before a statement. One that is not closed takes the rest of
// the text, and asks for more lines.
func (l *lexer) skipComment() {
	rest := l.src[l.i:]
	var end parse.End
	n := end.SkipComment(rest)
	if end.Quoted() {
		l.openSQL = unterminatedSQL{from: l.i, pos: l.pos, end: end, kind: openComment}
	}
	firstLine := l.pos.Line
	l.skipLines(n)
	if l.pos.Line > firstLine {
		l.bodyEnd = l.pos.Line
	}
}

// skipLines is skip for bytes that may include line breaks.
func (l *lexer) skipLines(n int) {
	text := l.src[l.i : l.i+n]
	if last := strings.LastIndexByte(text, '\n'); last >= 0 {
		l.pos = Pos{l.pos.Line + strings.Count(text, "\n"), 1}
		l.i += last + 1
		n -= last + 1
	}
	l.skip(n)
}

// normalizeWords returns text in upper case, with single spaces between its words.
func normalizeWords(text string) string { return strings.Join(strings.Fields(upper(text)), " ") }

// continuations has the statements that PostgreSQL's users continue on the next line although they are whole,
// each with the starts of the lines that can follow. Such a statement waits only in a file or a paste.
var continuations = map[string][]string{
	"ROLLBACK": {"TO"},
	"SHOW":     {"TRANSACTION", "TRANSACTION_ISOLATION"},
}

// holdForContinuation buffers line if it ends in a key of continuations, and reports whether so.
func (p *Parser) holdForContinuation(line string, lineNo int) bool {
	if !p.postgres || !p.isCheckedFirst() || len(line) > 60 {
		return false
	}
	last := normalizeWords(line[strings.LastIndexAny(line, ";:")+1:])
	next := continuations[last]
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

// firstTokens returns the source at the current position, in the form that parse.Begins needs.
func (l *lexer) firstTokens() string {
	if l.hasSQLGaps {
		return parse.FirstTokens(l.src[l.i:])
	}
	return l.src[l.i:]
}

// sql lexes a SQL statement.
func (l *lexer) sql(t *token) {
	u := unterminatedSQL{from: l.i, pos: l.pos}
	isOneLine := parse.IsOneLine(l.firstTokens())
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
		mayEnd := isOneLine && !u.end.Quoted()
		if mayEnd && (!more || !parse.Try(l.src[u.from:l.i], parse.Pos{}).IsIncomplete) {
			break
		}
		// The statement will be refused, so it need not wait for more lines.
		if !more && u.end.HidesSemicolon() && !isOneLine {
			break
		}
		if !more {
			if isOneLine {
				u.kind = openPrefix
				u.tentative.lineEnd = len(l.src)
			}
			l.openSQL = u
			break
		}
		l.i++
	}
	t.kind, t.text = kSQL, strings.TrimRight(l.src[u.from:l.i], " ")
}

// pendingLines buffers lines until their last statement, which is SQL, ends.
type pendingLines struct {
	unterminatedSQL
	text    strings.Builder
	first   int    // the line number of the first line
	session string // the SQL statement's session prefix
	tooLong bool   // the text exceeded MaxLine and is no longer buffered

	continuations []string // for openContinuation: the words that may start the next line

	endCheck endCheck
}

// statement returns the buffered text of the last statement.
func (h *pendingLines) statement() string { return h.text.String()[h.from:] }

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
	if h.isTentative() {
		out, errs := p.endTentative(out)
		out, more := p.End(out)
		return out, append(errs, more...)
	}
	p.pending = nil
	if h.tooLong {
		return p.failPending(h, out, CodeLimit, "is longer than 4 MiB")
	}
	if h.kind == openComment {
		p.bodyEnd = h.first + strings.Count(h.text.String(), "\n")
		return p.failPending(h, out, CodeSyntax, "is not closed with */ (each /* in it needs its own */)")
	}
	return p.parseText(out, h.text.String(), h.first)
}

// continueSQL handles the next line of an unfinished SQL statement.
func (p *Parser) continueSQL(out []Statement, line string, lineNo int) ([]Statement, []*Error) {
	h := p.pending
	if p.endsBefore(line) {
		out, errs := p.endTentative(out)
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
	case h.kind == openContinuation:
		out, errs := p.End(out)
		out, more := p.Line(out, line, lineNo)
		return out, append(errs, more...)
	case h.kind == openStatement && p.lacksSemicolon(line):
		out, errs := p.End(out)
		last := len(out) - 1 // only the SQL statement fails, not the others on its line
		if _, invalid := out[last].Node.(Invalid); !invalid {
			var missing []*Error
			meant := out[last].Canonical()
			out, missing = p.failPending(h, out[:last], CodeSyntax, "has no `;`"+semicolonHint(h.statement()))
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
	if rest, is := strings.CutPrefix(strings.TrimLeft(line, " \t"), "->"); is && p.pasted {
		return rest
	}
	return line
}

// isContinuedBy reports whether line starts with one of h.continuations.
func (h *pendingLines) isContinuedBy(line string) bool {
	words := strings.Fields(line)
	return len(words) > 0 && foldIn(strings.TrimSuffix(words[0], ";"), h.continuations)
}

// mayEndIn reports whether the statement or comment may end in line, and advances h.end over it.
func (h *pendingLines) mayEndIn(line string) bool {
	if h.kind == openComment {
		h.end.SkipComment(line)
		return !h.end.Quoted()
	}
	if h.kind != openPrefix {
		return h.end.In(line) >= 0 || h.end.HidesSemicolon()
	}
	rest, _ := parse.SkipBlank(line, 0)
	isPart := rest != "" || h.end.Quoted()
	if isPart && !h.tentative.mayEndInKey {
		h.tentative.lineEnd = h.text.Len()
	}
	return h.end.In(line) >= 0 || (isPart && !h.end.Quoted())
}

// failPending rejects the last statement of h. what is the predicate of the message, such as "has no `;`".
func (p *Parser) failPending(h *pendingLines, out []Statement, code, what string) ([]Statement, []*Error) {
	text := h.statement() + " "
	word := upper(text[:strings.IndexFunc(text, func(r rune) bool {
		return r >= utf8.RuneSelf || !isNameRune(r, true)
	})])
	if h.kind == openComment {
		word = "comment"
	}
	subject := "the " + word
	// The lines at a prompt have no numbers that the user could see.
	if !p.Typed {
		subject += fmt.Sprint(" on line ", h.pos.Line)
	}
	e := &Error{Pos: h.pos, Session: h.session, Code: code, Message: subject + " " + what}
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

// endsInOpenChange reports whether text ends in SQL that may write rows, without its semicolon. No fix may add that:
// the statement may lack a part, such as of its condition, or the user may have typed it again.
func endsInOpenChange(text string) bool {
	tree, err := parse.Parse(OpenSQL(text), parse.Pos{})
	return err == nil && parse.MayWrite(tree)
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
			code := end.Uncommented(line)
			// Without its ambiguous comment, a statement that is refused would become valid.
			if _, isAmbiguous := parse.FindAmbiguousComment(line, parse.Pos{}); isAmbiguous && code != line {
				return b.String() + line
			}
			b.WriteString(strings.TrimSpace(code) + " ")
		default:
			b.WriteString(strings.TrimSuffix(line, ";") + "; ")
		}
	}
	return b.String()
}
