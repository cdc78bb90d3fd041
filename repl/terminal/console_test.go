package terminal

import (
	"strings"
	"testing"
)

func TestConsoleDecoder(t *testing.T) {
	press := func(code uint16, char rune) []consoleKey {
		return []consoleKey{{true, 1, code, char}, {false, 1, code, char}}
	}
	for want, keys := range map[string][]consoleKey{
		"\r":     press(0x0d, '\r'),
		"\x1a":   press('Z', 0x1a),
		"":       press(0x10, 0), // Shift
		"\x1b[A": press(0x26, 0),
		"\x1b":   press(0x1b, 0),
		"aaa":    {{true, 3, 'A', 'a'}},
		"é":      {{true, 1, keyCodeAlt, 0}, {false, 1, keyCodeAlt, 'é'}},
		"😀":      append(press(0, 0xd83d), press(0, 0xde00)...),
		"\ufffd": press(0, 0xde00),
	} {
		var d consoleDecoder
		var got []byte
		for _, k := range keys {
			got = d.append(got, k)
		}
		if string(got) != want {
			t.Errorf("%v gives %q, want %q", keys, got, want)
		}
	}
}

// A console in line mode ends each line with \r\n.
func TestConsoleLines(t *testing.T) {
	k := newKeyboard(strings.NewReader("GET a\r\n"))
	if line, err := k.readLine(); line != "GET a" || err != nil {
		t.Errorf("got %q, %v", line, err)
	}
}
