package lang

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang/saveformat"
	"conclave/sql/parse"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// A saved run is stored data. As it is loaded, the Migrator rewrites the lines that today's parser would read
// differently, and each line keeps its number. What a statement did differently under an old format is not rewritten:
// see package saveformat. Two more rules apply to every format, because features and reports grow without a change
// of format:
//
//	TRACE => ROWS 833                   TRACE => OK
//	SELECT gcd(4, 6) => ERROR SYNTAX    SELECT omitted() => ERROR SYNTAX; SAY Refused when ...
//
// Any other result that has changed is a difference, which the replay reports. The header stays as it is, so each
// rewrite must leave its own result unchanged.

// reduceToFirstError makes a line of a saved run that does not parse one difference: of the statements from index
// first on, only the first invalid one remains.
func (p *Parser) reduceToFirstError(first int) {
	e := p.errs[0]
	p.errs = p.errs[:1]
	p.out = append(p.out[:first], Statement{Pos: e.Pos, Session: e.Session, IsSaved: true, Node: Invalid{e}})
}

// Migrate adapts a script that SAVE has written to this version, and returns any other script unchanged. ParseFile
// calls it. A caller that passes a script to a Parser must call it first, or use a Migrator.
func Migrate(script string) string {
	var m Migrator
	var lines []string
	for line := range strings.SplitSeq(script, "\n") {
		lines = append(lines, m.Add(line)...)
		if m.isOtherScript() {
			return script
		}
	}
	return strings.Join(append(lines, m.End()...), "\n")
}

// Migrator is Migrate for a script that arrives line by line. The zero value is at the start of a script.
type Migrator struct {
	parser  Parser
	lineNo  int
	format  int
	current string // the session of the latest USE
	// hasSettingDefault is set once a run of format 1 has given a column a default that calls current_setting.
	hasSettingDefault bool
	// services has the names of the services that the run has declared.
	services map[string]bool

	// held has the lines that have not been returned. They begin with the oldest statement in waiting.
	held []string
	// waiting has, by session, the SQL statement or raw IMPORT that waits. SAVE writes its final result, which may be a
	// refusal, as an EXPECT on a later line.
	waiting map[string]waitingStatement
}

type waitingStatement struct {
	Statement
	index int // of its line in Migrator.held
}

// isOtherScript reports whether the script has turned out not to be a saved run.
func (m *Migrator) isOtherScript() bool { return m.parser.hasStatement && !m.parser.isSaved }

// Add takes the next line, and returns the lines that are ready. They are valid until the next call.
func (m *Migrator) Add(line string) []string {
	m.held = append(m.held, line)
	if !m.isOtherScript() {
		m.migrate(&m.held[len(m.held)-1])
	}
	if len(m.waiting) > 0 {
		return nil
	}
	return m.End()
}

// End returns the lines that remain at the end of the script.
func (m *Migrator) End() []string {
	ready := m.held
	m.held = m.held[:0]
	return ready
}

// migrate rewrites the latest line.
func (m *Migrator) migrate(line *string) {
	m.lineNo++
	if m.format > saveFormat {
		*line = "" // the header is an error, and nothing after it may run
		return
	}
	if format, isHeader := formatOf(*line); isHeader && !m.parser.hasStatement {
		m.format = format
	} else if m.parser.isSaved {
		*line = m.respell(*line)
	}
	m.parser.keepsWholeLine = true
	stmts, _ := m.parser.Line(nil, *line, m.lineNo)
	if m.parser.isSaved {
		m.adapt(line, slices.DeleteFunc(stmts, func(st Statement) bool { return st.Pos.Line != m.lineNo }))
	}
}

// respell returns a line of the file's format in today's spelling.
func (m *Migrator) respell(line string) string {
	if m.format == 0 {
		line = quoteWords(line)
	}
	if m.format <= 1 {
		line = markRefusedSetting(line)
	}
	if m.format <= 2 {
		line = m.skipBacklog(line)
	}
	return line
}

// adapt applies the rules for every format to a line with the given statements. SAVE writes one statement on a
// line, with at most one expectation.
func (m *Migrator) adapt(line *string, stmts []Statement) {
	if len(stmts) == 0 {
		return
	}
	st, last := stmts[0], stmts[len(stmts)-1]
	if use, isUse := st.Node.(Use); isUse {
		m.current = use.Session
	}
	session := cmp.Or(st.Session, m.current, "main")
	expected := soleExpectation(last.Node)
	refusal := refusalCode(expected, *line)
	_, countsRows := expected.(ExpectRows)
	isFinalResult := len(stmts) == 1 && expected != nil
	hasOwnResult := len(stmts) == 2 && last.Arrow
	switch {
	case isFinalResult:
		waiter, isWaiting := m.waiting[session]
		if isRawImport(waiter.Statement) {
			m.held[waiter.index] = markRefusedImport(m.held[waiter.index], expected)
		} else if isWaiting && refusal != "" {
			m.held[waiter.index] = standInLine(waiter.Statement, m.held[waiter.index])
			*line = ""
		}
		delete(m.waiting, session)
	case !hasOwnResult:
	case countsRows && isGrowingReport(st.Node):
		*line = withoutExpectation(*line) + " => OK"
	case refusal == errcode.Unsupported && m.hasSettingDefault && isInsert(st.Node):
		*line = failingInsert(*line)
	case refusal != "" && needsStandIn(st.Node, refusal):
		*line = standInLine(st, *line)
	case expected == Expectation(WordWaiting) && (TreeOf(st.Node) != nil || isRawImport(st)):
		if m.waiting == nil {
			m.waiting = map[string]waitingStatement{}
		}
		m.waiting[session] = waitingStatement{st, len(m.held) - 1}
	case isRawImport(st):
		*line = markRefusedImport(*line, expected)
	case m.format == 1 && expected == Expectation(WordOK) && strings.Contains(*line, " DEFAULT current_setting("):
		m.hasSettingDefault = true
	}
}

// soleExpectation returns the alternative of an EXPECT that has exactly one, or nil.
func soleExpectation(st Stmt) Expectation {
	if expect, _ := st.(Expect); len(expect.Alternatives) == 1 {
		return expect.Alternatives[0]
	}
	return nil
}

// withoutExpectation returns the text of a line before its last arrow.
func withoutExpectation(line string) string {
	return strings.TrimSpace(line[:strings.LastIndex(line, "=>")])
}

// isGrowingReport reports whether the number of rows of st depends on the version as much as on the run.
func isGrowingReport(st Stmt) bool {
	switch st.(type) {
	case Trace, Wal, Show, Stats:
		return true
	}
	return false
}

// LessonComment ends the saved line of a declaration that a lesson or an exercise has made.
const LessonComment = "# of a lesson or an exercise"

func hasLessonComment(line string) bool {
	return strings.HasSuffix(strings.TrimSpace(line), LessonComment)
}

func isInsert(st Stmt) bool {
	tree := TreeOf(st)
	return tree != nil && tree.Kind == parse.Insert && !tree.Explain
}

// failingInsert returns the line of a refused INSERT, changed so that it fails after it has computed its first row.
// Format 1 may record that current_setting was refused in a column's default. The row had drawn its SERIAL values
// by then, which a stand-in would not, and the IDs of all later rows depend on that.
func failingInsert(line string) string {
	const failure = "1 / (0 * txid_current()) => ERROR TYPE | ERROR UNSUPPORTED"
	insert := withoutExpectation(line)
	if strings.Contains(insert, " RETURNING ") {
		return insert + ", " + failure
	}
	return insert + " RETURNING " + failure
}

var (
	format0Say  = lazy.Regexp(`^(?:\S+: )?(?:SAY |#)`)
	format0Word = lazy.Regexp(`"(?:\\.|[^"\\])*"|[^\s"=]+`)
	format0Scan = lazy.Regexp(`^((?:\S+: )?SCAN (?:PREFIX )?)((?i:for))( |$)`)
)

// quoteWords quotes what format 0 has left bare: words with Unicode spaces or curly quotes, and the key `for` in a
// SCAN, where it is a keyword.
func quoteWords(line string) string {
	if format0Say().MatchString(line) {
		return line
	}
	line = format0Word().ReplaceAllStringFunc(line, func(word string) string {
		if word[0] == '"' || kvtext.ClassesOf(word)&kvtext.NotPlainASCII == 0 {
			return word
		}
		return Quote(word)
	})
	return format0Scan().ReplaceAllString(line, `$1"$2"$3`)
}

var unmarkedRefusal = lazy.Regexp(`(?i)^(\S+: )?(CREATE|ALTER) .*current_setting *\([^()]*,.* => ERROR TYPE\s*$`)

// markRefusedSetting adds RefusalComment to a refusal that format 1 may have without it: current_setting with two
// arguments, in a schema.
func markRefusedSetting(line string) string {
	if strings.Contains(line, "=> ERROR TYPE") && unmarkedRefusal().MatchString(line) {
		return strings.TrimSpace(line) + " " + RefusalComment
	}
	return line
}

// savedImport matches an IMPORT up to the name of its file, and then the rest.
var savedImport = lazy.Regexp(`^((?:\S+: )?IMPORT (?:"(?:\\.|[^"\\])*"|\S+))( .*)?$`)

// importAttachment matches the name of a file that SAVE has put next to the script.
var importAttachment = lazy.Regexp(`^import-[0-9a-f]{16}\.[ct]sv$`)

// HasRawFile reports whether SAVE, under the given format, has stored the file of st as the user gave it: in the line,
// or in an attachment. It is no part of the supported API.
func HasRawFile(st Import, format saveformat.Number) bool {
	if !format.Has(saveformat.ImportOfFormat5) || st.IsCanonical {
		return false
	}
	return st.HasData || importAttachment().MatchString(st.File)
}

// isRawImport reports whether st is an IMPORT INTO that would read a raw file.
func isRawImport(st Statement) bool {
	file, _ := st.Node.(Import)
	return file.Table != "" && file.Refusal == "" && HasRawFile(file, st.Format)
}

// markRefusedImport adds REFUSED to the line of a raw IMPORT if its expected error means that its file was refused.
// So the rules that have refused it need not be kept.
func markRefusedImport(line string, expected Expectation) string {
	code, _ := expected.(ExpectError)
	switch code {
	case errcode.Syntax, errcode.Unsupported, errcode.NoSuchTable, errcode.NoSuchColumn:
		return savedImport().ReplaceAllString(line, "$1 REFUSED "+string(code)+"$2")
	}
	return line
}

// savedWhen matches a WHEN up to its prefix, the name of the service within that, and the next keyword.
var savedWhen = lazy.Regexp(`^((?:\S+: |AFTER \S+ )*WHEN (\S+) PREFIX (?:"(?:\\.|[^"\\])*"|\S+)) (RESUME|DO) `)

// skipBacklog adds FROM NOW to a WHEN without RESUME that declares a service again. Up to format 2, such a service
// ignored its stored offset.
func (m *Migrator) skipBacklog(line string) string {
	match := savedWhen().FindStringSubmatch(line)
	if match == nil {
		return line
	}
	head := match[1]
	name := match[2]
	keyword := match[3]
	if m.services[name] && keyword == "DO" {
		return head + " FROM NOW" + line[len(head):]
	}
	if m.services == nil {
		m.services = map[string]bool{}
	}
	m.services[name] = true
	return line
}
