package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"
	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/ansi"

	"conclave/repl/terminal"
)

// keySource is a terminal.Keys.
type keySource interface {
	Read() ([]byte, error)
	Next()
}

// forwardKeys sends the terminal's input to the program. It quits the program when the input ends, or a process
// that ignores SIGHUP would outlive its terminal.
//
// Bubble Tea itself is given no input, because the dashboard shares the keyboard with the plain prompt. With an
// input, it would send queries whose replies may outlast it, and turn on the Kitty keyboard protocol and
// modifyOtherKeys, in which the prompt cannot read the keys that were typed ahead.
func forwardKeys(keys keySource, send func(tea.Msg)) {
	for {
		input, err := keys.Read()
		if err != nil {
			send(tea.Quit())
			return
		}
		if msg := decodeInput(input); msg != nil {
			// The model calls Next when it has handled the message.
			send(msg)
		} else {
			keys.Next()
		}
	}
}

// decodeInput returns the message for one key, paste or mouse action, and nil for any other input.
func decodeInput(input []byte) tea.Msg {
	if text, isPaste := strings.CutPrefix(string(input), ansi.BracketedPasteStart); isPaste {
		return tea.PasteMsg{Content: strings.TrimSuffix(text, ansi.BracketedPasteEnd)}
	}
	switch event := terminal.Decode(input).(type) {
	case uv.KeyPressEvent:
		return tea.KeyPressMsg(event)
	case uv.MouseClickEvent:
		return tea.MouseClickMsg(event)
	case uv.MouseWheelEvent:
		return tea.MouseWheelMsg(event)
	}
	return nil
}
