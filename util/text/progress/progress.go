// Package progress shows how far a long command has come, on one line of a terminal.
package progress

import (
	"fmt"
	"os"
	"time"

	"github.com/charmbracelet/x/term"

	"conclave/util/text/kvtext"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// logInterval is the time between two lines of progress that do not go to a terminal.
const logInterval = 5 * time.Second

// Line is a progress line. It is not safe for concurrent use.
type Line struct {
	// Prefix precedes every text. It can name the part of the work that is running.
	Prefix string

	out        *os.File
	isTerminal bool
	isLogged   bool
	loggedAt   time.Time
}

// New returns a line that is shown only if out is a terminal. For a screen reader the line is not overwritten,
// but printed anew every few seconds.
func New(out *os.File) *Line {
	isTerminal := term.IsTerminal(out.Fd())
	if isTerminal && linear.IsRequested(os.LookupEnv) {
		return &Line{out: out, isLogged: true, loggedAt: time.Now()}
	}
	return &Line{out: out, isTerminal: isTerminal}
}

// NewLogged is like New, but a file or pipe gets a new line every few seconds, as a CI log needs.
func NewLogged(out *os.File) *Line {
	l := New(out)
	l.isLogged, l.loggedAt = true, time.Now()
	return l
}

// Show replaces the line's text, and escapes its control characters. An empty text clears the line.
func (l *Line) Show(text string) {
	if text != "" {
		text = kvtext.Escape(l.Prefix + text)
	}
	switch {
	case l.isTerminal:
		// A line that has wrapped cannot be overwritten.
		if columns, _, _ := term.GetSize(l.out.Fd()); columns > 1 {
			text = phrase.Cut(text, columns-1)
		}
		fmt.Fprint(l.out, "\r\x1b[K"+text)
	case l.isLogged && text != "" && time.Since(l.loggedAt) >= logInterval:
		l.loggedAt = time.Now()
		fmt.Fprintln(l.out, "conclave: "+text)
	}
}

// Print writes whole lines in the place of the progress line, if that is shown. They stay on the screen. The
// caller must have escaped their control characters.
func (l *Line) Print(lines string) {
	if l.IsShown() {
		l.Clear()
		fmt.Fprint(l.out, lines)
	}
}

// IsShown reports whether the line writes anything.
func (l *Line) IsShown() bool { return l.isTerminal || l.isLogged }

// Clear removes the line from the terminal.
func (l *Line) Clear() { l.Show("") }
