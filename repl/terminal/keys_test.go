package terminal

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestNextRawKey(t *testing.T) {
	pasted := func(s string) string { return "<" + pasteBegin + s + pasteEnd + ">" }
	for in, want := range map[string]string{
		"nnn":                          "<n><n><n>",
		"qGET bob":                     "<q>" + pasted("GET bob"),
		"KILL n3\rq":                   pasted("KILL n3") + "<\r><q>",
		"get bob":                      pasted("get bob"),
		"kil":                          pasted("kil"),
		"COMMIT;":                      pasted("COMMIT;"),
		"bob: GET ö":                   pasted("bob: GET ö"),
		"bbb: GET x":                   "<b><b><b><:>< >" + pasted("GET x"),
		"\x1b[I\x1b[Oq":                "<\x1b[I><\x1b[O><q>",
		"\x1b]11;rgb:ff/b/g\x1b\\q":    "<\x1b]11;rgb:ff/b/g\x1b\\><q>",
		"\x1bP>|tmux 3.4\x1b\\\x1b[Aq": "<\x1bP>|tmux 3.4\x1b\\><\x1b[A><q>",
		"\x1bOz\x1bOAq":                "<\x1bOz><\x1bOA><q>",
		"\x1bOM\x1b[8~\n":              "<\x1bOM><\x1b[8~><\n>",
		"\x1b]q":                       "<\x1b]><q>",
		"\x1b[M !!\x1b[<0;5;5Mq":       "<\x1b[M !!><\x1b[<0;5;5M><q>",
		"\x1b":                         "<\x1b>",
	} {
		var got strings.Builder
		for b := []byte(in); len(b) > 0; {
			n, key := nextRawKey(b)
			if n == 0 {
				break
			}
			if b = b[n:]; len(key) > 0 {
				got.WriteString("<" + string(key) + ">")
			}
		}
		if got.String() != want {
			t.Errorf("%q is read as %q, want %q", in, got.String(), want)
		}
	}
}

// Wherever two reads divide a sequence, none of it is delivered as text.
func TestSequenceInTwoReads(t *testing.T) {
	for _, sequence := range []string{"\x1b[<65;40;10M", "\x1b[M !!", "\x1b[1;5C", "\x1bOA"} {
		for cut := 1; cut < len(sequence); cut++ {
			if cut == 1 && sequence[2] != '<' {
				continue // whether that is Escape depends on the timer
			}
			k := newKeyboard(io.MultiReader(
				strings.NewReader(sequence[:cut]), strings.NewReader(sequence[cut:]+"q")))
			var keys []string
			for key, err := k.readRawKey(alwaysReady); err == nil; key, err = k.readRawKey(alwaysReady) {
				keys = append(keys, string(key))
			}
			if cut == 1 && keys[0] == "\x1b" {
				keys = keys[1:]
			}
			if !slices.Equal(keys, []string{sequence, "q"}) {
				t.Errorf("%q, cut at %d, is read as %q", sequence, cut, keys)
			}
		}
	}
}

func TestDashboardGetsEscapesForInvalidBytes(t *testing.T) {
	for input, want := range map[string]string{
		pasteBegin + "caf\xe9\ré\ufffd" + pasteEnd: "caf\\xe9\ré\\ufffd",
		"PUT a caf\xe9 x\r":                        `PUT a caf\xe9 x`,
		"\xe9 x":                                   `\xe9`,
	} {
		if _, key := nextRawKey([]byte(input)); string(key) != pasteBegin+want+pasteEnd {
			t.Errorf("%q arrives as %q, want a paste of %q", input, key, want)
		}
	}
}
