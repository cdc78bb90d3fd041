package terminal

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	uv "github.com/charmbracelet/ultraviolet"
)

// slowKeyboard returns a keyboard that receives each piece after a delay. It is for the fake
// clock of package synctest, and the test must read it to its end.
func slowKeyboard(delay time.Duration, pieces ...string) *keyboard {
	r, w := io.Pipe()
	go func() {
		for _, piece := range pieces {
			time.Sleep(delay)
			_, _ = io.WriteString(w, piece)
		}
		w.Close()
	}()
	return newKeyboard(r)
}

// promptInput returns all that the line editor receives.
func promptInput(k *keyboard) (input string) {
	for tok, err := k.readToken(false); err == nil; tok, err = k.readToken(false) {
		input += tok.text + tok.key
	}
	return input
}

// dashboardInput returns the text, the editing keys and the Escapes that the dashboard receives.
func dashboardInput(k *keyboard) (input string) {
	for key, err := k.readRawKey(alwaysReady); err == nil; key, err = k.readRawKey(alwaysReady) {
		event, _ := Decode(key).(uv.KeyPressEvent)
		input += event.Text + keyName(key)
		if event.Code == uv.KeyEscape {
			input += keyEscape
		}
	}
	return input
}

func TestLineEndsDoNotDependOnReads(t *testing.T) {
	const lines = "a\r\n\r\nb\r\n\nc\r\rd"
	const want = "aenterenterbenterentercenterenterd"
	synctest.Test(t, func(t *testing.T) {
		for _, input := range []string{lines, pasteBegin + lines + pasteEnd} {
			splits := [][]string{strings.Split(input, "")}
			for i := 1; i < len(input); i++ {
				splits = append(splits, []string{input[:i], input[i:]})
			}
			for _, reads := range splits {
				if got := promptInput(slowKeyboard(0, reads...)); got != want {
					t.Errorf("the reads %q give %q, want %q", reads, got, want)
				}
			}
		}
	})
}

func TestUnboundSequencesLeaveTheLineAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, sequence := range []string{
			"\x1b[[A", "\x1b[[E", "\x1bOP", "\x1b[3@", "\x1b[97;5u", "\x1b[?2004;1$y", "\x1b[M !A",
			"\x1bO2P", "\x1bO1;2P", "\x1bO ", "\x1b[[Z", "\x1b[3$", "\x1b[23$", "\x1b[I", "\x1b[ 1x",
			"\x1b]10;rgb:0/0/0\a", "\x1bP>|tmux\x1b\\",
		} {
			for cut := range len(sequence) {
				pieces := []string{"a" + sequence[:cut], sequence[cut:] + "b"}
				if got := promptInput(slowKeyboard(time.Millisecond, pieces...)); got != "ab" {
					t.Errorf("the prompt reads %q as %q", pieces, got)
				}
				if got := dashboardInput(slowKeyboard(time.Millisecond, pieces...)); got != "ab" {
					t.Errorf("the dashboard reads %q as %q", pieces, got)
				}
			}
		}
	})
}

func TestAltKeyDoesNotSwallowTheNextKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, key := range []string{"[", "O", "]", "P", "X", "^", "_", "\x1b[15~"} {
			for _, read := range []func(*keyboard) string{promptInput, dashboardInput} {
				if got := read(slowKeyboard(time.Second, esc+key, "1", "b")); got != "1b" {
					t.Errorf("after Alt and %q, 1b is read as %q", key, got)
				}
			}
		}
	})
}
