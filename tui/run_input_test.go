package tui

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
)

// Each key has its usual bytes, and then those of the Kitty keyboard protocol and of xterm's modifyOtherKeys.
func TestKeysHaveTheirNamesInEveryEncoding(t *testing.T) {
	for want, encodings := range map[string][]string{
		"esc":       {"\x1b", "\x1b[27u", "\x1b[91;5u", "\x1b[27;5;91~"},
		"enter":     {"\r", "\x1bOM", "\x1b[109;5u", "\x1b[27;5;109~"},
		"tab":       {"\t", "\x1b[105;5u", "\x1b[27;5;105~"},
		"shift+tab": {"\x1b[Z", "\x1b[9;2u", "\x1b[27;2;9~"},
		"ctrl+h":    {"\b", "\x1b[104;5u", "\x1b[27;5;104~"},
		"ctrl+j":    {"\n", "\x1b[106;5u", "\x1b[27;5;106~"},
		"ctrl+c":    {"\x03", "\x1b[99;5u", "\x1b[1089::99;5u"},
		"?":         {"?", "\x1b[47:63;2u", "\x1b[27;2;63~"},
		"K":         {"K", "\x1b[107;2u", "\x1b[27;2;75~"},
		"alt+b":     {"\x1bb", "\x1b[98;3u"},
		"left":      {"\x1b[D", "\x1bOD", "\x1b[1;2D"},
		"ctrl+left": {"\x1b[1;5D", "\x1b[1;3D", "\x1b[1;9D", "\x1bOd", "\x1b\x1b[D"},
		"home":      {"\x1b[H", "\x1bOH", "\x1b[1~", "\x1b[7~"},
		"end":       {"\x1bOF", "\x1b[8~"},
		"alt+d":     {"\x1bd", "\x1b[3;3~", "\x1b[3;5~", "\x1b\x1b[3~"},
		"backspace": {"\x7f"},
		"space":     {" "},
		"pgdown":    {"\x1b[6~"},
		"т":         {"т"},
	} {
		for _, input := range encodings {
			if key, _ := decodeInput([]byte(input)).(tea.KeyPressMsg); key.String() != want {
				t.Errorf("%q is read as %q, want %q", input, key, want)
			}
		}
	}
}

// scriptedKeys is a keySource that records its calls.
type scriptedKeys struct {
	inputs []string
	log    []string
}

func (k *scriptedKeys) Next() { k.log = append(k.log, "next") }

func (k *scriptedKeys) Read() ([]byte, error) {
	if len(k.inputs) == 0 {
		return nil, io.EOF
	}
	input := k.inputs[0]
	k.inputs = k.inputs[1:]
	return []byte(input), nil
}

func TestEachInputIsOneMessageOrIsSkipped(t *testing.T) {
	// A paste is text, whatever escape sequences it contains or leaves open.
	pasted := "q\r\x1b[31m\x1b]0;" + strings.Repeat("ü", 5000)
	keys := &scriptedKeys{inputs: []string{
		"n", "\x1b[200~" + pasted + "\x1b[201~", "\x1b[<0;5;6M", "\x1b[<0;5;6m", "\x1b[<65;1;1M", "\x1b[12;40R",
		"\x1b[I", "\x1b[[A", "\x1b]10;rgb:0/0/0\a",
	}}
	forwardKeys(keys, func(msg tea.Msg) {
		if paste, isPaste := msg.(tea.PasteMsg); isPaste && paste.Content != pasted {
			t.Errorf("the paste is %.40q", paste.Content)
		}
		keys.log = append(keys.log, fmt.Sprintf("%T", msg))
	})
	want := []string{
		"tea.KeyPressMsg", "tea.PasteMsg", "tea.MouseClickMsg", "next", "tea.MouseWheelMsg", "next",
		"next", "next", "next", "tea.QuitMsg",
	}
	if !slices.Equal(keys.log, want) {
		t.Errorf("got %v, want %v", keys.log, want)
	}
}
