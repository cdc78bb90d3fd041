package input

import (
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/sql/parse"
	"conclave/util/text/kvtext"
)

// Entry is what a user has entered between two main prompts. It is one unit, except after a missing semicolon:
// then it goes on to the end of the next statement, so that the fix has both.
type Entry struct {
	Stmts []lang.Statement // a syntax error is one of type lang.Invalid
	Text  string           // the lines, joined into one

	// IsClear means that the entry is the prompt's own command `clear`, which is not a statement.
	IsClear bool

	// HasMultiLineString means that Text has a space where a string had a line break. Text would run as
	// another statement, so it must stay out of the history.
	HasMultiLineString bool
}

// Prompt reads the lines that a user types or pastes, at the plain prompt or on the dashboard.
type Prompt struct {
	// Session is the current session. The check of a paste needs it to find the EXPECT of an error.
	Session string

	reader Reader
	// entry is the entry that is open, without its Text, and lines has its lines so far.
	entry Entry
	lines []string

	paste pastedLines
	// beforeUsage is the state before the latest entry ended, if that was a typed SET that lacks only its value.
	// The user has been shown the choices, but the next line may still complete the statement. Otherwise it is nil.
	beforeUsage *Prompt
}

// NewPrompt returns a Prompt before its first line.
func NewPrompt() *Prompt {
	return &Prompt{Session: "main", reader: Reader{parser: lang.Parser{Typed: true}, countsWithinUnit: true}}
}

// SetNames tells the prompt the names that the nodes have now.
func (p *Prompt) SetNames(names nodename.Table) { p.reader.SetNames(names) }

// Add takes the next line, and returns the entries that it completes.
func (p *Prompt) Add(line string) (entries []Entry) {
	isPasted := p.paste.advance(line)
	p.reader.parser.IsInPaste = isPasted && !p.paste.isTranscript
	if isPasted && isFence(line) {
		entries = p.endWith(p.reader.parser.EndBefore(line))
		if !p.IsOpen() {
			line = ""
		}
	}
	isResumed := p.maybeResume(line)
	entries = append(entries, p.read(line)...)
	if isResumed {
		return entries
	}
	if !isPasted && p.reader.parser.Status().HasUsage {
		p.beforeUsage = p.clone()
	}
	return append(entries, p.endWith(p.reader.parser.EndUnlessContinued(p.paste.next()))...)
}

// maybeResume returns to the state beforeUsage if line continues that statement, and reports whether so.
func (p *Prompt) maybeResume(line string) bool {
	if rest, _ := parse.SkipBlank(line, 0); p.beforeUsage == nil || rest == "" {
		return false
	}
	before := p.beforeUsage.clone()
	p.beforeUsage = nil
	if p.IsOpen() || before.reader.parser.EndBefore(line) != nil {
		return false
	}
	before.reader.lineNo = p.reader.lineNo
	p.reader = before.reader
	p.entry = before.entry
	p.lines = before.lines
	return true
}

// ForgetUsage keeps the next line from completing the latest entry, which would then run again.
func (p *Prompt) ForgetUsage() { p.beforeUsage = nil }

// endWith completes the open entry with statements that the parser has held. Without any, it returns nil.
func (p *Prompt) endWith(held []lang.Statement) []Entry {
	if held == nil {
		return nil
	}
	p.entry.Stmts = append(p.entry.Stmts, p.reader.unitOf(held).Stmts...)
	return []Entry{p.takeEntry()}
}

// end completes the entry that is open, if any, as the end of a file does.
func (p *Prompt) end() []Entry {
	held, _ := p.reader.parser.End(nil)
	return p.endWith(held)
}

// read passes a line to the reader, and returns the entries that it completes.
func (p *Prompt) read(line string) (entries []Entry) {
	units := p.reader.Add(line)
	if len(units) > 0 && units[0].Last < p.reader.lineNo {
		// The line is no part of the entry that was open.
		p.entry.Stmts = append(p.entry.Stmts, units[0].Stmts...)
		entries = append(entries, p.takeEntry())
		units = units[1:]
	}
	p.lines = append(p.lines, line)
	for _, unit := range units {
		p.entry.Stmts = append(p.entry.Stmts, unit.Stmts...)
		mayContinue := p.paste.next() != "" && !p.paste.isTranscript
		if p.IsOpen() && !mayContinue {
			p.endSecondStatement()
		}
	}
	if !p.IsOpen() {
		return append(entries, p.takeEntry())
	}
	if p.reader.parser.Status().InString {
		p.entry.HasMultiLineString = true
	}
	return entries
}

// takeEntry returns the entry that is complete, and starts the next.
func (p *Prompt) takeEntry() Entry {
	entry := p.entry
	entry.Text = kvtext.UnquotedTabsAsSpaces(lang.OneLine(strings.Join(p.lines, "\n")))
	entry.IsClear = strings.EqualFold(strings.TrimRight(strings.TrimSpace(entry.Text), "; "), "clear")
	if entry.IsClear {
		entry.Stmts = nil
	}
	p.entry = Entry{}
	p.lines = nil
	return entry
}

// endSecondStatement ends the SQL that is still open after a missing semicolon, so that the fix has both
// statements. SQL that may write rows becomes an error that has no fix. SQL that does not parse stays open, because
// the rest of it, such as the body of a DO, would otherwise run.
func (p *Prompt) endSecondStatement() {
	tree, syntaxErr := parse.Parse(lang.OpenSQL(p.Held()), parse.Pos{})
	if syntaxErr != nil {
		return
	}
	p.entry.Stmts = append(p.entry.Stmts, p.reader.End().Stmts...)
	if parse.MayWrite(tree) {
		last := &p.entry.Stmts[len(p.entry.Stmts)-1]
		err := &lang.Error{Pos: last.Pos, Code: lang.CodeSyntax, Text: tree.Text}
		err.Message = "the " + lang.Keyword(lang.SQLStatement(tree)) + " that follows has no `;` either"
		*last = lang.Statement{Pos: last.Pos, Session: last.Session, Node: lang.Invalid{Err: err}}
	}
}

// IsOpen reports whether the next line continues an unfinished SQL statement.
func (p *Prompt) IsOpen() bool { return p.reader.parser.Open() }

// Held returns the lines of the unfinished statement, each with its line break, or "".
func (p *Prompt) Held() string { return p.reader.Held() }

// Discard drops the entry that is open.
func (p *Prompt) Discard() {
	p.reader.parser.Abandon()
	p.paste = pastedLines{}
	p.beforeUsage = nil
	p.entry = Entry{}
	p.lines = nil
}

// NumLines returns the number of lines that p has taken.
func (p *Prompt) NumLines() int { return p.reader.lineNo }

// CountLine counts a line that has run without p, so that the numbers of the later lines include it.
func (p *Prompt) CountLine() { p.reader.lineNo++ }

// EndTranscript says that the next line does not belong to a transcript that was pasted earlier. If it does not
// parse, it is therefore an error, and not output.
func (p *Prompt) EndTranscript() { p.reader.parser.Typing() }

// SkipRestOfPaste returns the statements of the lines that are left of a paste, which p then does not expect.
func (p *Prompt) SkipRestOfPaste(lines []string) (stmts []lang.Statement) {
	for _, entry := range p.clone().ReadAll(lines) {
		stmts = append(stmts, entry.Stmts...)
	}
	p.paste = pastedLines{}
	return stmts
}

// ReadAll returns the entries of lines after which no other can follow.
func (p *Prompt) ReadAll(lines []string) (entries []Entry) {
	for _, line := range lines {
		entries = append(entries, p.Add(line)...)
	}
	return append(entries, p.end()...)
}

// clone returns a Prompt that reads the next lines as p would, without any effect on p.
func (p *Prompt) clone() *Prompt {
	c := *p
	c.reader = p.reader.clone()
	c.entry.Stmts = slices.Clone(p.entry.Stmts)
	c.lines = slices.Clip(p.lines)
	return &c
}
