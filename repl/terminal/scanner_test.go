package terminal

import (
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"conclave/util/testutil/fuzzseed"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// tokens scans in and returns its text, with keys written as <name>.
func tokens(in string) string {
	var s scanner
	var out strings.Builder
	for b := []byte(in); ; {
		tok, n := s.next(b)
		if n == 0 {
			return out.String()
		}
		b = b[n:]
		if out.WriteString(tok.text); tok.key != "" {
			out.WriteString("<" + tok.key + ">")
		}
	}
}

func TestScanner(t *testing.T) {
	for _, c := range []struct{ what, in, want string }{
		{"a run of text", "PUT bob 10\r", "PUT bob 10<enter>"},
		{"Ctrl-Space ends nothing", "a\x00b", "ab"},
		{"Ctrl-\\ does nothing", "a\x1cb", "ab"},
		{"CRLF is one Enter", "a\r\nb\n", "a<enter>b<enter>"},
		{"Home and End of xterm", "\x1b[H\x1b[F", "<home><end>"},
		{"Home and End in application mode", "\x1bOH\x1bOF", "<home><end>"},
		{"Home and End inside tmux", "\x1b[1~\x1b[4~", "<home><end>"},
		{"Home and End of rxvt", "\x1b[7~\x1b[8~", "<home><end>"},
		{"arrows", "\x1b[A\x1b[B\x1b[C\x1b[D", "<up><down><right><left>"},
		{"Ctrl-arrows", "\x1b[1;5C\x1b[1;5D", "<ctrl+right><ctrl+left>"},
		{"Alt-arrows", "\x1b[1;3C\x1b[1;3D", "<ctrl+right><ctrl+left>"},
		{"Shift-arrows", "\x1b[1;2C\x1b[1;2D", "<right><left>"},
		{"Ctrl-arrows of rxvt", "\x1bOc\x1bOd", "<ctrl+right><ctrl+left>"},
		{"Delete", "\x1b[3~", "<delete>"},
		{"Ctrl-Delete, also of rxvt", "\x1b[3;5~\x1b[3^", "<alt+d><alt+d>"},
		{"words", "\x1bb\x1bf\x1bd\x1b\x7f", "<alt+b><alt+f><alt+d><alt+backspace>"},
		{"function keys", "\x1b[15~\x1bOP\x1b[24;2~x", "x"},
		{"a mouse, a cursor report", "\x1b[<0;1;2M\x1b[12;40Rx", "x"},
		{"a colour report", "\x1b]11;rgb:0000/0000/0000\x1b\\x", "x"},
		{"a report ended by BEL", "\x1b]11;rgb:0/0/0\x07x", "x"},
		{"an unbound Alt key", "\x1bx\x1bé!", "!"},
		{"Alt with a letter that starts a control string", "\x1bP", ""},
		{"bidirectional override", "a\u202eb", `a\u202eb`},
		{"C1", "a\u009bb", `a\u009bb`},
		{"not UTF-8", "a\xffb", `a\xffb`},
		{"a paste", "\x1b[200~GET\tb\nGET c\x1b[201~d", "GET\tb<enter>GET cd"},
		{"a paste with keys in it", "\x1b[200~a\x1b[Ab\x03\x1b[201~", `a\x1b[Ab\x03`},
	} {
		if got := tokens(c.in); got != c.want {
			t.Errorf("%s: tokens(%q) = %q, want %q", c.what, c.in, got, c.want)
		}
	}
}

// FuzzScanner feeds the input in two pieces. The scanner must terminate, buffer a bounded amount,
// and return only text that is safe to display.
func FuzzScanner(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add("PUT bob 10\r", 3)
	f.Add("\x1b[1;5C\x1b[200~a\nb\x1b[201~", 9)
	f.Add("\x1b]11;x\x1b\\é\u202e\xff", 4)
	f.Fuzz(func(t *testing.T, in string, cut int) {
		if cut < 0 || cut > len(in) {
			return
		}
		var s scanner
		var rest []byte
		feed := func(piece string) {
			rest = append(rest, piece...)
			for {
				tok, n := s.next(rest)
				if n == 0 {
					return
				}
				rest = rest[n:]
				// Only a paste keeps its tabs, which the editor draws as spaces.
				drawn := tok.text
				if tok.pasted {
					drawn = kvtext.TabsAsSpaces(drawn)
				}
				if drawn != kvtext.EscapeUnsafe(drawn) {
					t.Fatalf("%q gives %q", in, tok.text)
				}
				if !utf8.ValidString(tok.text) {
					t.Fatalf("%q gives %q", in, tok.text)
				}
			}
		}
		feed(in[:cut])
		feed(in[cut:])
		if len(rest) > 5000 {
			t.Fatalf("%d bytes of %q were not consumed", len(rest), in)
		}
	})
}

// TestEscapeByItself checks that an Escape that arrives alone does not swallow the next letter, and
// that a sequence may still be split after its ESC.
func TestEscapeByItself(t *testing.T) {
	for next, want := range map[string]int{"GET": 1, "[A": 3} {
		var s scanner
		if _, n := s.next([]byte("\x1b")); n != 0 {
			t.Fatal("ESC was consumed before the next byte arrived")
		}
		if _, n := s.next([]byte("\x1b" + next)); n != want {
			t.Errorf("ESC, then %q: consumed %d bytes, want %d", next, n, want)
		}
	}
}

func TestKeyboardKeepsTypeahead(t *testing.T) {
	r, w := io.Pipe()
	k := newKeyboard(r)
	go func() {
		_, _ = w.Write([]byte(" PUT bob 10\rGET b\r"))
		w.Close()
	}()
	if k.waitForKey() != "space" || k.waitForKey() != typedText { // PAUSE consumes only one key
		t.Fatal("PAUSE missed the key")
	}
	var got strings.Builder
	for {
		tok, err := k.readToken(false)
		if err != nil {
			break
		}
		got.WriteString(tok.text + tok.key + ".")
	}
	if got.String() != "PUT bob 10.enter.GET b.enter." {
		t.Errorf("the editor received %q", got.String())
	}
}

func TestInterruptEndsPause(t *testing.T) {
	r, _ := io.Pipe()
	k := newKeyboard(r)
	k.setStopping(true) // before the wait starts
	if k.waitForKey() != "" {
		t.Error("waitForKey returned a key, want none")
	}
	k.setStopping(false)
	done := make(chan string)
	go func() { done <- k.waitForKey() }()
	k.setStopping(true)
	if <-done != "" {
		t.Error("waitForKey returned a key, want none")
	}
}

func TestCandidateListFitsScreen(t *testing.T) {
	words := make([]string, 100)
	for i := range words {
		words[i] = strings.Repeat("界", 1+i%30)
	}
	for _, screen := range []int{4, 20, 80, 200} {
		out := formatCandidates(words, screen, 10)
		if rows := strings.Count(out, "\n"); rows > 10 {
			t.Errorf("%d rows on a screen %d wide", rows, screen)
		}
		for line := range strings.Lines(out) {
			if w := phrase.Width(strings.TrimSpace(line)); w > max(screen, 60) {
				t.Errorf("%d cells on a screen of %d", w, screen)
			}
		}
	}
}
