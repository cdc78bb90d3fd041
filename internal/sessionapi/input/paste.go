package input

import (
	"fmt"
	"strings"

	"conclave/internal/sql/parse"
	"conclave/internal/sql/sqlerr"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
)

// A paste of several lines is checked before it runs, like a file. After a syntax error nobody can tell what the
// other lines were meant to be: they may be the body of a procedure, or the WHERE of a DELETE.

// maxListedErrors is the number of errors that a Refusal lists.
const maxListedErrors = 5

// Refusal says why none of a paste runs.
type Refusal struct {
	Errors    []PasteError // the first ones
	NumErrors int

	// Held has the lines of a statement that was unfinished before the paste, and still is. Otherwise it is "".
	Held string
}

// PasteError is an error in a paste.
type PasteError struct {
	// Line counts the lines of the paste from 1. It is less for a line of the statement that was unfinished
	// before the paste.
	Line    int
	Message string // escaped
}

// Place returns where e is, such as "line 2".
func (e PasteError) Place() string {
	if e.Line < 1 {
		return "earlier line"
	}
	return fmt.Sprint("line ", e.Line)
}

// Summary returns the sentence that precedes the errors.
func (r *Refusal) Summary() string {
	text := "none of the paste was run, because it has " + phrase.Count(r.NumErrors, "error")
	if r.NumErrors > len(r.Errors) {
		text += fmt.Sprintf("; the first %d follow", len(r.Errors))
	}
	return text
}

// Advice returns the sentence that follows the errors.
func (r *Refusal) Advice() string {
	const advice = "correct the text, and paste it again"
	if r.Held == "" {
		return advice
	}
	// The terminal has shown the first pasted line as if it continued that statement.
	open := phrase.Clip(lang.Escape(strings.TrimSpace(lang.OneLine(r.Held))))
	return advice + ". The statement before it is still open, and so far is only " + open + ". Ctrl-C discards it"
}

func (r *Refusal) add(line int, message string) {
	r.NumErrors++
	if len(r.Errors) < maxListedErrors {
		r.Errors = append(r.Errors, PasteError{line, message})
	}
}

// addSyntaxErrors adds the errors among stmts. offset is the number of the lines before the paste.
func (r *Refusal) addSyntaxErrors(stmts []lang.Statement, offset int) {
	for _, st := range stmts {
		if bad, isInvalid := st.Node.(lang.Invalid); isInvalid {
			r.add(st.Pos.Line-offset, bad.Err.Message)
		}
	}
}

// unlessEmpty returns r, or nil if it has no errors.
func (r *Refusal) unlessEmpty() *Refusal {
	if r.NumErrors == 0 {
		return nil
	}
	return r
}

// BeginPaste prepares p for the lines of a paste, and returns why none of them may run, or nil. The first line
// includes what was typed before the paste. The last line has no line break, and is usually empty. A paste of
// one line is not checked, and neither is a transcript, whose output does not parse.
func (p *Prompt) BeginPaste(lines []string) *Refusal {
	if !p.IsOpen() {
		p.EndTranscript()
	}
	if !hasSeveralLines(lines) {
		return nil
	}
	trial, offset := p.clone(), p.reader.lineNo
	refusal := &Refusal{Held: p.Held()}
	if held := langHooks.EndBefore(&trial.reader.parser, lines[0]); held != nil {
		// The open entry ends before the paste, so its errors are not those of the paste.
		trial.takeEntry()
	}
	for _, line := range lines {
		for _, entry := range trial.Add(line) {
			refusal.addSyntaxErrors(entry.Stmts, offset)
		}
	}
	if trial.IsOpen() {
		// The statements before the unfinished one on its lines are complete.
		unfinished := lang.OpenSQL(strings.TrimSuffix(trial.Held(), "\n"))
		held := trial.reader.End().Stmts
		if !isBeyondRepair(held[len(held)-1], unfinished) {
			held = held[:len(held)-1]
		}
		refusal.addSyntaxErrors(append(trial.entry.Stmts, held...), offset)
	}
	if langHooks.StatusOf(&trial.reader.parser).InTranscript {
		return nil
	}
	return refusal.unlessEmpty()
}

// isBeyondRepair reports whether an unfinished statement has an error that no further text can correct. st is
// its text, parsed as if it had ended. For example, a forgotten quote leaves this statement open, but Brien is
// wrong whatever follows:
//
//	INSERT INTO t VALUES ('O'Brien');
//
// Unsupported SQL does not count. It stays open, so that the rest of its body is refused with it.
func isBeyondRepair(st lang.Statement, text string) bool {
	bad, isInvalid := st.Node.(lang.Invalid)
	switch {
	case !isInvalid, bad.Err.State == sqlerr.FeatureNotSupported:
		return false
	case bad.Err.Code == lang.CodeLimit:
		return true
	}
	return bad.Err.InSQL && parse.CannotBeCompleted(text)
}

// hasSeveralLines reports whether more than one of lines is not blank.
func hasSeveralLines(lines []string) bool {
	n := 0
	for _, line := range lines {
		if strings.TrimSpace(line) != "" {
			n++
		}
	}
	return n > 1
}

// CheckLengths refuses a paste that has a line of more than maxLen bytes, and otherwise returns nil.
func (p *Prompt) CheckLengths(lines []string, maxLen int) *Refusal {
	refusal := &Refusal{Held: p.Held()}
	for i, line := range lines {
		if len(line) > maxLen {
			refusal.add(i+1, fmt.Sprintf("the line is too long, over %d KiB: put the text in a file, and SOURCE it",
				maxLen>>10))
		}
	}
	return refusal.unlessEmpty()
}
