package input

import (
	"cmp"
	"fmt"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// maxListedErrors is the number of errors that a Refusal lists.
const maxListedErrors = 5

// Refusal says why none of a paste runs.
type Refusal struct {
	Errors    []PasteError // the first ones
	NumErrors int

	// Stmts has the statements of the paste, unless it was too long to be parsed.
	Stmts []lang.Statement

	// Held has the lines of a statement that was unfinished before the paste, and still is. Otherwise it is "".
	Held string
}

// PasteError is an error in a paste.
type PasteError struct {
	// Line counts the lines of the paste from 1. It is less for a line of the statement that was unfinished
	// before the paste.
	Line int
	// Column counts the characters of the line from 1. It is 0 for an error of the whole line.
	Column int

	// Source quotes the line, and Fix has its statements as they were probably meant. Either may be "". Like
	// Message, they are escaped.
	Source, Fix string
	Message     string
}

// Description returns what to show after the place: the quoted line, and the message with its column.
func (e PasteError) Description() []string {
	if e.Source == "" {
		return []string{e.Message}
	}
	return []string{e.Source, fmt.Sprintf("%s (column %d)", e.Message, e.Column)}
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

func (r *Refusal) add(e PasteError) {
	r.NumErrors++
	if len(r.Errors) < maxListedErrors {
		r.Errors = append(r.Errors, e)
	}
}

// unlessEmpty returns r, or nil if it has no errors.
func (r *Refusal) unlessEmpty() *Refusal {
	if r.NumErrors == 0 {
		return nil
	}
	return r
}

// correction returns the statements of a unit with each syntax error corrected, or "" if one has no correction.
func correction(stmts []lang.Statement) string {
	var corrected []lang.Statement
	for _, st := range stmts {
		bad, isInvalid := st.Node.(lang.Invalid)
		if !isInvalid {
			corrected = append(corrected, st)
			continue
		}
		// What a transaction's ID was meant to say depends on the lines before it, which have not run.
		meant, _ := lang.ParseLineFor(bad.Err.Meant, 1, st.Names())
		if len(meant) == 0 || bad.Err.Txn != 0 {
			return ""
		}
		for _, own := range meant {
			own.Session = cmp.Or(own.Session, st.Session)
			corrected = append(corrected, own)
		}
	}
	return kvtext.EscapeUnsafe(lang.Ended(lang.InOneLine(corrected)))
}

// excerpt returns a line as it is quoted. Of a long line, that is the part around a column.
func excerpt(line string, column int) string {
	const maxLen = 120
	runes := []rune(kvtext.TabsAsSpaces(line))
	start := max(0, min(column-maxLen/2, len(runes)-maxLen))
	end := min(start+maxLen, len(runes))
	text := strings.TrimSpace(string(runes[start:end]))
	if start > 0 {
		text = "…" + text
	}
	if end < len(runes) {
		text += "…"
	}
	return lang.Escape(text)
}
