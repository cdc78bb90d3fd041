package terminal

import (
	"slices"

	uv "github.com/charmbracelet/ultraviolet"
)

// Decode returns the event of one whole key or escape sequence, or nil if it is only a part of one. Keys that mean
// the same at the prompt and on the dashboard, such as Alt-Left and Ctrl-Left, become the same event.
func Decode(input []byte) uv.Event {
	var decoder uv.EventDecoder
	n, event := decoder.Decode(input)
	if n < len(input) {
		return nil
	}
	if key, isKey := event.(uv.KeyPressEvent); isKey {
		return usualKey(key)
	}
	return event
}

// keyAliases has the keys that stand for others. Some terminals tell Ctrl-M from Enter unasked, and a program
// may have left a keyboard protocol on.
var keyAliases = map[string]uv.KeyPressEvent{
	"ctrl+m":      {Code: uv.KeyEnter},
	"ctrl+i":      {Code: uv.KeyTab},
	"ctrl+[":      {Code: uv.KeyEscape},
	"alt+delete":  {Code: 'd', Mod: uv.ModAlt},
	"ctrl+delete": {Code: 'd', Mod: uv.ModAlt},
}

func usualKey(key uv.KeyPressEvent) uv.KeyPressEvent {
	switch key.Code {
	case uv.KeyKpEnter:
		return uv.KeyPressEvent{Code: uv.KeyEnter}
	case uv.KeyUp, uv.KeyDown, uv.KeyHome, uv.KeyEnd:
		return uv.KeyPressEvent{Code: key.Code}
	case uv.KeyLeft, uv.KeyRight:
		if movesByWords := key.Mod&(uv.ModCtrl|uv.ModAlt|uv.ModMeta) != 0; movesByWords {
			return uv.KeyPressEvent{Code: key.Code, Mod: uv.ModCtrl}
		}
		return uv.KeyPressEvent{Code: key.Code}
	}
	if usual, isAlias := keyAliases[key.String()]; isAlias {
		return usual
	}
	return key
}

// boundSequences names the keys of the line editor that arrive as escape sequences.
var boundSequences = []string{
	"up", "down", "left", "right", "ctrl+left", "ctrl+right", "home", "end", "delete", keyEnter,
	"alt+b", "alt+f", "alt+d", "alt+backspace",
}

// keyName returns the name of a whole sequence, or "" if the line editor does not bind it.
func keyName(sequence []byte) string {
	key, _ := Decode(sequence).(uv.KeyPressEvent)
	if !slices.Contains(boundSequences, key.String()) {
		return ""
	}
	return key.String()
}
