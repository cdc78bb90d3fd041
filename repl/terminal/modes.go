package terminal

import (
	"os"

	"github.com/charmbracelet/x/ansi"
)

// mode is a set of terminal settings. The type modes, which each system has in a file of its own,
// switches between them.
type mode int

const (
	modeOriginal mode = iota // the settings found at startup
	modeEdit                 // raw: every key is input, including Ctrl-C
	modeRunning              // a statement is running: no echo; Ctrl-C and Ctrl-\ send signals
	modeLine                 // like modeOriginal, but Ctrl-C ends the line instead of sending a signal
)

// isCanonical reports whether the terminal edits the line in mode m.
func (m mode) isCanonical() bool { return m == modeOriginal || m == modeLine }

// writeBracketedPaste turns bracketed paste on or off. Terminals without it ignore the request.
func writeBracketedPaste(f *os.File, on bool) {
	if on {
		_, _ = f.WriteString(ansi.SetModeBracketedPaste)
	} else {
		_, _ = f.WriteString(ansi.ResetModeBracketedPaste)
	}
}
