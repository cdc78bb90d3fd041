package input

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// A paste of several lines is checked before it runs, like a file. After a syntax error nobody can tell what the
// other lines were meant to be: they may be the body of a procedure, or the WHERE of a DELETE.

// pastedLines has what a Prompt knows of the paste that it is reading.
type pastedLines struct {
	// ahead has the lines that are still to come, without their surrounding white space, and without blank lines. A
	// lesson's pause takes those for keys.
	ahead        []string
	isTranscript bool
}

// advance reports whether line is the next of the paste. Any other text, such as an edited last line, ends the paste.
func (p *pastedLines) advance(line string) bool {
	line = strings.TrimSpace(line)
	switch {
	case len(p.ahead) == 0:
		return false
	case line == p.ahead[0]:
		p.ahead = p.ahead[1:]
	case line != "":
		p.ahead = nil
		return false
	}
	return true
}

// next returns the next line that is not blank, or "".
func (p *pastedLines) next() string {
	if len(p.ahead) == 0 {
		return ""
	}
	return p.ahead[0]
}

// fence matches a line that opens or closes a block of code in Markdown.
var fence = lazy.Regexp("^\\s*(?:`{3,}|~{3,})\\s*[\\w+#./-]*\\s*$")

func isFence(line string) bool { return fence().MatchString(line) }

// BeginPaste prepares p for the lines of a paste, and returns why none of them may run, or nil. The first line
// includes the text before the cursor. The last line has no line break, and includes the text after the cursor. A
// paste of one line is not checked, and neither is a transcript, whose output does not parse.
func (p *Prompt) BeginPaste(lines []string) *Refusal {
	if !p.IsOpen() {
		p.EndTranscript()
	}
	p.paste = pastedLines{}
	if !HasSeveralLines(lines) {
		return nil
	}
	paste := pastedLines{ahead: withoutBlanks(lines)}
	trial := p.clone()
	trial.paste = paste
	entries := trial.tryPaste(lines)
	paste.isTranscript = trial.reader.parser.Status().InTranscript
	if refusal := p.refusalOf(entries, lines); refusal != nil && !paste.isTranscript {
		return refusal
	}
	p.paste = paste
	return nil
}

// tryPaste returns the entries of a paste. They include an unfinished last statement only if it is beyond repair.
func (p *Prompt) tryPaste(lines []string) (entries []Entry) {
	// If the open entry ends before the paste, its errors are not those of the paste.
	p.endWith(p.reader.parser.EndBefore(lines[0]))
	for _, line := range lines {
		isInText := p.reader.parser.Status().InText
		entries = append(entries, p.Add(line)...)
		if p.IsOpen() && !isInText && isFence(line) {
			entries = append(entries, p.rejectFence())
		}
	}
	if !p.IsOpen() {
		return entries
	}
	unfinished := lang.OpenSQL(strings.TrimSuffix(p.Held(), "\n"))
	held := p.reader.End().Stmts
	// The statements before the unfinished one on its lines are complete.
	if !isBeyondRepair(held[len(held)-1], unfinished) {
		held = held[:len(held)-1]
	}
	return append(entries, Entry{Stmts: append(p.entry.Stmts, held...)})
}

// rejectFence ends the open entry with an error, because its latest line is a fence.
func (p *Prompt) rejectFence() Entry {
	p.reader.parser.Abandon()
	at := lang.Pos{Line: p.reader.lineNo, Col: 1}
	err := &lang.Error{Pos: at, Message: "the statement before this fence has no `;`"}
	p.entry.Stmts = append(p.entry.Stmts, lang.Statement{Pos: at, Node: lang.Invalid{Err: err}})
	return p.takeEntry()
}

// refusalOf lists the syntax errors that no EXPECT names, among the entries that the lines of a paste would give.
func (p *Prompt) refusalOf(entries []Entry, lines []string) *Refusal {
	var rest []lang.Statement
	for _, entry := range entries {
		rest = append(rest, entry.Stmts...)
	}
	refusal := &Refusal{Held: p.Held(), Stmts: rest}
	current := p.Session
	for _, unit := range splitAtMissingSemicolons(entries) {
		numListed := len(refusal.Errors)
		for _, st := range unit {
			rest = rest[1:]
			switch node := st.Node.(type) {
			case lang.Use:
				current = node.Session
			case lang.Invalid:
				expect := lang.NextExpect(cmp.Or(st.Session, current), current, rest)
				if expect == nil || !expect.Names(node.Err.Code) {
					refusal.add(PasteError{Line: st.Pos.Line - p.reader.lineNo, Column: st.Pos.Col, Message: node.Err.Message})
				}
			}
		}
		if len(refusal.Errors) > numListed {
			refusal.Errors[len(refusal.Errors)-1].Fix = correction(unit)
		}
	}
	for i, e := range refusal.Errors {
		if e.Line >= 1 && e.Line <= len(lines) {
			refusal.Errors[i].Source = excerpt(lines[e.Line-1], e.Column)
		}
	}
	return refusal.unlessEmpty()
}

// splitAtMissingSemicolons returns the statements of each entry. If an entry goes on after a missing semicolon, the
// later lines are separate, because a correction that repeated them would make the user paste them twice.
func splitAtMissingSemicolons(entries []Entry) (units [][]lang.Statement) {
	for _, entry := range entries {
		stmts, start := entry.Stmts, 0
		for i := 1; i < len(stmts); i++ {
			bad, isInvalid := stmts[i-1].Node.(lang.Invalid)
			if isInvalid && !bad.Err.InSQL && stmts[i].Pos.Line > stmts[i-1].Pos.Line {
				units = append(units, stmts[start:i])
				start = i
			}
		}
		units = append(units, stmts[start:])
	}
	return units
}

// isBeyondRepair reports whether an unfinished statement has an error that no further text can correct. st is
// its text, parsed as if it had ended. For example, a forgotten quote leaves this statement open, but Brien is
// wrong whatever follows:
//
//	INSERT INTO t VALUES ('O'Brien');
//
// Unsupported SQL stays open within a body, so that the rest of that body is refused with it.
func isBeyondRepair(st lang.Statement, text string) bool {
	bad, isInvalid := st.Node.(lang.Invalid)
	switch {
	case !isInvalid:
		return false
	case bad.Err.State == sqlerr.FeatureNotSupported:
		return !parse.EndsInBody(text) && parse.StaysUnsupported(text)
	case bad.Err.Code == lang.CodeLimit:
		return true
	}
	return bad.Err.InSQL && parse.CannotBeCompleted(text)
}

// HasSeveralLines reports whether more than one of lines is not blank.
func HasSeveralLines(lines []string) bool { return len(withoutBlanks(lines)) > 1 }

// withoutBlanks trims lines, and leaves out those that are then empty.
func withoutBlanks(lines []string) (trimmed []string) {
	for _, line := range lines {
		if text := strings.TrimSpace(line); text != "" {
			trimmed = append(trimmed, text)
		}
	}
	return trimmed
}

// Join returns a paste as one line, for a field that cannot show several. session is the current session.
func Join(lines []string, session string) string {
	if len(lines) == 1 {
		return lines[0]
	}
	lines = slices.DeleteFunc(slices.Clone(lines), isFence)
	text := strings.TrimRight(strings.Join(lines, "\n"), "\n")
	joined := cmp.Or(lang.Pasted(text, session), lang.OneLine(text))
	var reader Reader
	var last lang.Stmt
	for unit := range reader.Read(lines) {
		for _, st := range unit.Stmts {
			last = st.Node
		}
	}
	// The canonical form of SQL has no semicolon.
	endsInWholeSQL := lang.TreeOf(last) != nil && !reader.parser.Open()
	if endsInWholeSQL && joined != text {
		return strings.TrimSuffix(joined, ";") + ";"
	}
	return joined
}

// CheckLengths refuses a paste that has a line of more than maxLen bytes, and otherwise returns nil.
func (p *Prompt) CheckLengths(lines []string, maxLen int) *Refusal {
	refusal := &Refusal{Held: p.Held()}
	for i, line := range lines {
		if len(line) > maxLen {
			message := fmt.Sprintf("the line is too long, over %d KiB: put the text in a file, and SOURCE it", maxLen>>10)
			refusal.add(PasteError{Line: i + 1, Message: message})
		}
	}
	return refusal.unlessEmpty()
}
