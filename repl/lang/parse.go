package lang

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang/notation"
	"conclave/repl/lang/saveformat"
	"conclave/util/text/kvtext"
	"conclave/util/text/textfile"
)

// MaxLine is the maximum length of a line in bytes, without its newline.
const MaxLine = 4 << 20

// maxErrors is the maximum number of errors reported for one script.
const maxErrors = 1000

// ParseFile parses a whole script. If any statement is invalid, it returns no statements and one
// error per invalid statement. name is used only in errors. src is UTF-8 or UTF-16.
//
// A script that SAVE wrote is migrated first. A line of it that does not parse is no error here: it
// becomes an Invalid, which fails when it is run.
func ParseFile(name string, src []byte) ([]Statement, []*Error) { return ParseFileFor(name, src, "") }

// ParseFileFor is ParseFile for a script that starts on a cluster whose nodes have the given names.
func ParseFileFor(name string, src []byte, names nodename.Table) ([]Statement, []*Error) {
	return parseFile(name, src, namesInForce{current: names, initial: names})
}

// ParseFileForAny is ParseFile for a caller that looks at a script without knowing the names of its cluster's
// nodes. A statement that may need them is an Invalid, but no error.
func ParseFileForAny(name string, src []byte) ([]Statement, []*Error) {
	return parseFile(name, src, namesInForce{areUnknown: true})
}

func parseFile(name string, src []byte, names namesInForce) ([]Statement, []*Error) {
	src = textfile.Decode(src)
	var all []Statement
	var errs []*Error
	if err := detectNonText(src); err != nil {
		errs = []*Error{err}
		src = nil
	}
	text, more := Migrate(string(src)), 0
	p := Parser{isFile: true, names: names}
	for no := 1; text != ""; no++ {
		var line string
		line, text, _ = strings.Cut(text, "\n")
		stmts, bad := p.Line(nil, line, no)
		if text == "" {
			var last []*Error
			stmts, last = p.End(stmts)
			bad = append(bad, last...)
		}
		if p.isSaved {
			bad = nil
		}
		if len(errs)+len(bad) > maxErrors {
			keep := maxErrors - len(errs)
			more += len(bad) - keep
			bad = bad[:keep]
		}
		errs = append(errs, bad...)
		if len(errs) == 0 {
			all = append(all, stmts...)
		}
	}
	if more > 0 {
		last := errs[len(errs)-1]
		errs = append(errs, &Error{Pos: last.Pos, Code: CodeSyntax,
			Message: fmt.Sprintf("... and %d more errors", more)})
	}
	for _, e := range errs {
		e.File = name
	}
	if len(errs) > 0 {
		return nil, errs
	}
	return all, nil
}

// ParseLine parses one line, with or without its newline. A statement that does not parse is
// returned as an Invalid, and its error is also in the error list, so the rest of the line is kept
// in order.
func ParseLine(line string, lineNo int) ([]Statement, []*Error) {
	return ParseLineFor(line, lineNo, "")
}

// ParseLineFor is ParseLine for a cluster whose nodes have the given names.
func ParseLineFor(line string, lineNo int, names nodename.Table) ([]Statement, []*Error) {
	line = strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
	p := &Parser{Typed: true}
	p.SetNames(names)
	return p.parseText(nil, line, lineNo)
}

// Parser parses lines into statements. It reuses its buffers from line to line. The zero value is
// ready to use.
type Parser struct {
	Typed bool // the lines are typed interactively, not read from a script
	// IsInPaste means that the next line belongs to a paste of several. It then waits for more lines
	// as in a file.
	IsInPaste bool

	lex             lexer
	cursor          cursor
	toks            []token       // the current statement's tokens
	session         string        // the session prefix in effect
	pending         *pendingLines // nil unless a SQL statement continues on the next line
	commentSessions commentSessions
	correctionDepth int // the number of corrections that the text has had; see reparse
	bodyEnd         int // see ParserStatus
	names           namesInForce
	// format is the Format of the next statements.
	format saveformat.Number

	isFile          bool // ParseFile is parsing
	mayContinue     bool // Line is parsing
	postgres        bool // SET dialect postgres has been parsed
	keepsWholeLine  bool // a Migrator is parsing, which needs the expectation of an invalid statement
	isSaved         bool // a header of SAVE has preceded the first statement
	hasStatement    bool // a statement has been parsed
	pasted          bool // an earlier line started with a pasted prompt
	followsSchedule bool // the latest valid line ended in SCHEDULE or PLAY
	prompted        bool // this line starts with a pasted prompt
	out             []Statement
	errs            []*Error
}

// maxRetainedTokens is the largest token buffer that is kept for the next line.
const maxRetainedTokens = 1 << 10

// parseText parses one line, or several lines joined by a multi-line SQL statement.
func (p *Parser) parseText(out []Statement, line string, lineNo int) ([]Statement, []*Error) {
	if len(line) > MaxLine {
		p.lex = lexer{}
		e := lineTooLong(lineNo)
		return append(out, Statement{Pos: e.Pos, Node: Invalid{e}}), []*Error{e}
	}
	if p.Typed {
		line = expandShortcut(line)
	}
	if size := cap(p.toks); size == 0 || size > maxRetainedTokens {
		p.toks = make([]token, 0, 8)
	}
	if e := p.readFormat(line, lineNo); e != nil {
		p.lex = lexer{}
		return append(out, Statement{Pos: e.Pos, Node: Invalid{e}}), []*Error{e}
	}
	p.lex = lexer{src: line, pos: Pos{Line: lineNo, Col: 1}, atStmtStart: true}
	p.lex.mayContinue, p.lex.postgres = p.mayContinue, p.postgres
	p.session, p.out, p.errs, p.prompted = "", out, nil, false
	for p.statement() {
	}
	if p.lex.bodyEnd != 0 && strings.Contains(line, "\n") {
		p.bodyEnd = p.lex.bodyEnd
	}
	markFollowed(p.out[len(out):])
	for _, st := range p.out[len(out):] {
		if set, is := st.Node.(Set); is && set.Name == "dialect" {
			p.postgres = set.Word == "postgres"
		}
	}
	if end := &p.toks[len(p.toks)-1]; strings.HasPrefix(end.text, "--") {
		p.commentSessions.assign(p.out[len(out):], line, end.text)
	}
	if len(p.errs) > 0 {
		p.explainInvalidLine(out, line, lineNo)
	} else if len(p.out) > len(out) {
		p.followsSchedule = endsInSchedule(p.out)
		p.hasStatement = true
	}
	return p.out, p.errs
}

// explainInvalidLine replaces the errors of a line with a single one, if they have a common cause. out
// has the statements before the line.
func (p *Parser) explainInvalidLine(out []Statement, line string, lineNo int) {
	reject := func(message string) {
		p.out, p.errs = out, nil
		p.fail(Pos{lineNo, 1}, message)
	}
	switch {
	case p.keepsWholeLine:
	case p.isSaved:
		p.reduceToFirstError(len(out))
	case p.mayBeOutput():
		p.rejectPastedOutput(out, line, lineNo)
	case p.followsSchedule && notation.BeginsWithStep(line):
		reject(p.afterSchedule(splitSchedule, straySteps))
	case p.followsSchedule && isSentence(line, p.out[len(out):]):
		reject(p.afterSchedule(sentenceAfterSchedule, straySentence))
	case isBareSchedule(line, p.out[len(out):]):
		reject("write SCHEDULE before these steps to classify them, or PLAY to run them. " + whereToPaste)
	case isPartOfExercise(line, p.out[len(out):]):
		reject("this line seems to be a part of a schedule. " + whereToPaste)
	default:
		if err := detectNonText([]byte(line[:min(len(line), headSize)])); err != nil {
			reject(err.Message)
		}
	}
}

// isCheckedFirst reports whether all lines are known, and a syntax error keeps all of them from running.
func (p *Parser) isCheckedFirst() bool { return p.isFile || p.IsInPaste }

// These are the errors for a line after a schedule that has not run.
const (
	straySteps    = "the schedule above lacks these steps: put all steps on one line. " + whereToPaste
	straySentence = "the schedule above does not take this sentence into account. " + whereToPaste
)

// afterSchedule selects the message for a line that follows a schedule.
func (p *Parser) afterSchedule(ifRun, ifRefused string) string {
	if p.isCheckedFirst() {
		return ifRefused
	}
	return ifRun
}

func lineTooLong(lineNo int) *Error {
	return &Error{Pos: Pos{lineNo, 1}, Code: CodeLimit,
		Message: fmt.Sprintf("a line can have at most %d bytes (4 MiB)", MaxLine)}
}

// bom is the UTF-8 byte order mark.
const bom = "\ufeff"

// headSize is the number of bytes that detectNonText examines.
const headSize = 8 << 10

// detectNonText returns an error if src looks like binary data, or nil. Such a
// file would otherwise produce thousands of errors, none of which names the cause.
func detectNonText(src []byte) *Error {
	head := src[:min(len(src), headSize)]
	bad := 0
	for i := 0; i < len(head); {
		r, size := utf8.DecodeRune(head[i:])
		if kvtext.IsUnsafe(r, size) && !kvtext.IsBidi(r) && r != '\n' && r != '\r' && r != '\t' {
			bad++
		}
		i += size
	}
	const few = 8 // this many may be typing mistakes, which are better reported individually
	if bad <= few || bad < len(head)/10 {
		return nil
	}
	err := &Error{Pos: Pos{1, 1}, Code: CodeSyntax, Message: "this looks like a binary file: a script must be text"}
	if bad := textfile.Check(src); bad != nil {
		err.Pos.Line = bad.Line
		err.Message = "binary data, or not UTF-8: save the script as UTF-8"
		if bad.IsNUL {
			err.Message = "a NUL byte, as in binary data: save the script as UTF-8"
		}
	}
	return err
}

// statement parses up to the next ; or the end of the line, and reports whether more follows.
func (p *Parser) statement() bool {
	p.skipPrompt()
	l := &p.lex
	start, startPos := l.i, l.pos
	numStmts, numErrs := len(p.out), len(p.errs)
	p.readStatement()
	hasWord := l.stmtStart >= start && l.stmtPos != (Pos{})
	hasGaps := len(p.errs) > numErrs && hasWord && l.mayHaveSQLGaps()
	if hasGaps {
		p.out, p.errs = p.out[:numStmts], p.errs[:numErrs]
		l.rewind(start, startPos)
		l.hasSQLGaps = true
		p.readStatement()
	}
	isValid := len(p.errs) == numErrs
	mayBeSQL := !isValid || p.postgres || hasGaps
	mayBeIncomplete := mayBeSQL && hasWord && l.openSQL.pos.Col == 0
	if mayBeIncomplete && p.holdIfIncomplete(isValid) {
		return false
	}
	return p.toks[len(p.toks)-1].kind == kSemi && len(p.errs) <= maxErrors
}

// readStatement lexes and parses a statement and its expectation, and leaves their tokens in p.toks.
func (p *Parser) readStatement() {
	toks, arrow := p.toks[:0], -1
	start, known := p.lex.i, len(p.errs)
	for {
		toks = append(toks, token{})
		last := len(toks) - 1
		t := &toks[last]
		p.lex.next(t)
		switch {
		case t.kind == kArrow && arrow < 0:
			arrow = last
			p.lex.hasSQLGaps = false
		case t.kind == kSemi && arrow < 0 && p.lex.isExpectationOf(toks[:last]):
			// The statement goes on, so `COMMIT; => OK` is `COMMIT => OK`.
			toks = toks[:last]
			p.lex.atStmtStart = false
		case t.kind == kEnd || t.kind == kSemi:
			if arrow < 0 {
				arrow = last
			}
			p.lex.hasSQLGaps = false
			p.toks = toks
			p.add(toks[:arrow+1], toks[arrow+1:])
			if len(p.errs) > known {
				p.errs[known].Message += semicolonHint(p.lex.src[start:p.lex.i])
			}
			return
		}
	}
}

// add parses a statement and the expectation after its =>, if any. Each token list ends with its
// terminator.
func (p *Parser) add(toks, expected []token) {
	var prefix *token
	twice := false // after two prefixes the expectation is still parsed, so it can match the error
	end := toks[len(toks)-1].pos
	for toks[0].kind == kPrefix {
		if prefix != nil {
			p.fail(toks[0].pos, fmt.Sprintf("two session prefixes on one statement, %s: and %s:",
				Escape(prefix.text), Escape(toks[0].text)))
			p.session = toks[0].text
			twice = true
			break
		}
		prefix, toks = &toks[0], toks[1:]
		p.session = prefix.text
	}
	switch {
	case twice:
	case len(toks) > 1:
		p.parse(toks[0].pos, toks, false)
	case len(expected) > 0:
		p.fail(end, "=> needs a statement before it; on its own, write EXPECT ...")
		return
	case prefix != nil:
		p.out = append(p.out, Statement{Pos: prefix.pos, Node: Use{Session: prefix.text}})
	}
	if len(expected) > 0 {
		p.parse(end, expected, true)
	}
}

// parse parses the tokens of one statement or, if arrow is set, of an expectation.
func (p *Parser) parse(at Pos, toks []token, arrow bool) {
	st := Statement{Pos: at, Session: p.session, Arrow: arrow, IsSaved: p.isSaved, names: p.names.current}
	st.Format = p.format
	st.IsOfLesson = p.isSaved && hasLessonComment(p.lex.src)
	if !arrow {
		st.canonical = canonicalSource(p.lex.src[p.lex.stmtStart:], toks)
		st.Node = parseFast(toks)
		if st.Node != nil {
			p.accept(&st, toks)
			return
		}
	}
	c := &p.cursor
	*c = cursor{toks: toks, first: toks[0], wanted: c.wanted[:0], prefix: p.session, names: st.names}
	if arrow {
		c.row = RowOf(Expect{})
		st.Node = Expect{}.read(c)
	} else {
		st.Node = c.statement()
	}
	c.end()
	if c.err == nil {
		st.hasChosenName = c.hasChosenName
		_, isExpect := st.Node.(Expect)
		st.Spelling.HasLowerCaseOK = isExpect && slices.ContainsFunc(toks, isLowerCaseOK)
		p.accept(&st, toks)
		return
	}
	if arrow {
		p.reject(c.err)
		return
	}
	if node, id, rest := withoutTxnID(toks); node != nil {
		st.Node = node
		st.Txn = id
		st.canonical = ""
		p.accept(&st, rest)
		return
	}
	hint := cmp.Or(assignmentHint(toks), fileNameHint(c, toks), unsupportedSQLHint(toks))
	c.err.Message = cmp.Or(hint, c.err.Message)
	if hint == "" {
		correct(toks, st.names, c.err)
	}
	p.respell(toks, c.suggested, c.err)
	isUnended := toks[len(toks)-1].kind == kEnd && p.correctionDepth == 0
	if isUnended && endsInOpenChange(c.err.Meant) {
		c.err.Meant = ""
	}
	c.err.InSQL = toks[0].kind == kSQL
	c.err.dependsOnNames = !c.err.InSQL
	if p.names.areUnknown && p.isCheckedFirst() && mayBecomeValid(toks) {
		c.err.awaitsNames, c.err.Session = true, p.session
		st.Node = Invalid{c.err}
		p.out = append(p.out, st)
		return
	}
	p.reject(c.err)
}

// parseFast is the fast path for a plain GET or PUT, which make up most of a long script. It
// returns the same node as the table-driven parser, and nil for any other statement.
func parseFast(toks []token) Stmt {
	switch {
	case toks[0].kind != kWord:
	case len(toks) == 4 && toks[0].text == "PUT" && toks[1].isWord() && toks[2].isWord():
		return Put{toks[1].text, toks[2].text}
	case len(toks) == 3 && toks[0].text == "GET" && toks[1].isWord():
		return Get{Key: toks[1].text}
	}
	return nil
}

// canonicalSource returns the GET, PUT or DELETE at the start of src if it is already canonical
// (single spaces, no word that needs quotes), or "".
func canonicalSource(src string, toks []token) string {
	switch toks[0].text {
	case "GET", "PUT", "DELETE":
	default:
		return ""
	}
	if len(toks) > 4 { // has further keywords
		return ""
	}
	n := 0
	for i := range toks[:len(toks)-1] {
		t := &toks[i]
		needsQuotes := t.kind != kWord || t.nonASCII || (t.hasPunctuation && strings.HasPrefix(t.text, "/*"))
		if needsQuotes || t.pos.Col != toks[0].pos.Col+n || (n > 0 && src[n-1] != ' ') {
			return ""
		}
		n += len(t.text) + 1
	}
	return src[:n-1]
}

// fail records an error and emits an Invalid in place of the statement.
func (p *Parser) fail(at Pos, message string) {
	p.reject(&Error{Pos: at, Code: CodeSyntax, Message: message})
}

// reject is fail for an error that is already built.
func (p *Parser) reject(e *Error) {
	e.Session = p.session
	p.errs = append(p.errs, e)
	p.out = append(p.out, Statement{Pos: e.Pos, Session: p.session, Node: Invalid{e}, names: p.names.current})
}
