package warning

import (
	"slices"
	"strings"
)

// Fix corrects a mistake. A rule gives its statements, and package session adds where they apply.
type Fix struct {
	// Session runs the statements. A rule leaves it empty, unless the session was the mistake.
	Session    string
	Statements []string // in canonical form; none if the fix only undoes
	// Undoes means that BACK must first undo the mistaken statement, whose ID in the journal is Entry.
	Undoes bool
	Entry  uint64
	// IsForTxn means that the statements act on the session's present transaction or saga.
	IsForTxn bool
	// Advice is a sentence that the warning gains if the fix is offered, or "".
	Advice string
}

// Next returns the fix that runs statements, or nil if they are not known.
func Next(statements ...string) *Fix { return newFix(Fix{Statements: statements}) }

// Instead is like Next, but the fix first undoes the mistaken statement.
func Instead(statements ...string) *Fix { return newFix(Fix{Statements: statements, Undoes: true}) }

func newFix(f Fix) *Fix {
	if len(f.Statements) == 0 || slices.Contains(f.Statements, "") {
		return nil
	}
	return &f
}

// Line formats the fix for a prompt whose session is current.
func (f *Fix) Line(current string) string {
	if len(f.Statements) == 0 {
		return "BACK"
	}
	line := strings.Join(f.Statements, "; ")
	firstWord, _, _ := strings.Cut(line, " ")
	if hasPrefix := strings.HasSuffix(firstWord, ":"); f.Session != current && !hasPrefix {
		line = f.Session + ": " + line
	}
	if f.Undoes {
		return "BACK; " + line
	}
	return line
}

// WithFix returns w with a fix, which may be nil.
func (w Warning) WithFix(fix *Fix) Warning {
	w.pending = fix
	return w
}

// FixOf returns the fix that WithFix has given to w.
func FixOf(w Warning) *Fix { return w.pending }
