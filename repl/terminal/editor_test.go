package terminal

import (
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
	"conclave/util/text/kvtext"
)

const (
	left, right, up, down = "\x1b[D", "\x1b[C", "\x1b[A", "\x1b[B"
	home, del, backspace  = "\x1b[H", "\x1b[3~", "\x7f"
	esc                   = "\x1b"
	astronaut             = "👩\u200d🚀"
)

// ctrl returns the byte that the terminal sends for Ctrl and a letter.
func ctrl(letter byte) string { return string(rune(letter - 'a' + 1)) }

// newTestEditor returns an editor that reads input and draws to a file.
func newTestEditor(t *testing.T, vi bool, input string) *editor {
	t.Helper()
	out, err := os.CreateTemp(t.TempDir(), "screen")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { out.Close() })
	term := &Terminal{
		History: &History{Lines: []string{"PUT abd 1", "GET " + astronaut, "put abc 2", "SCAN"}},
		modes:   &modes{}, keys: newKeyboard(strings.NewReader(input)), out: out,
		Complete: func(before string, _ int) (typed string, words []string, after string) {
			typed = before[strings.LastIndexByte(before, ' ')+1:]
			for _, w := range []string{"COMMIT", "COMPARE", "GET", `"my key"`} {
				if strings.HasPrefix(strings.Trim(w, `"`), typed) {
					words = append(words, w)
				}
			}
			return typed, words, " "
		},
	}
	term.keys.scan.vi, term.editor.Terminal = vi, term
	return &term.editor
}

type editCase struct{ name, keys, want string }

// checkEdits types each case's keys and Enter, and compares the line that is returned.
func checkEdits(t *testing.T, vi bool, cases []editCase) {
	for _, c := range cases {
		got, err := newTestEditor(t, vi, c.keys+"\r").edit("> ")
		if got != c.want || err != nil {
			t.Errorf("%s: keys %q gave %q, %v; want %q", c.name, c.keys, got, err, c.want)
		}
	}
}

func TestEmacsKeys(t *testing.T) {
	checkEdits(t, false, []editCase{
		{"move", "bd" + left + "c" + home + "a" + ctrl('e') + "e", "abcde"},
		{"Left by glyph", "a" + astronaut + left + "X", "aX" + astronaut},
		{"Right by glyph", astronaut + "b" + home + right + "X", astronaut + "Xb"},
		{"Backspace by glyph", "a" + astronaut + "e\u0301" + backspace + backspace, "a"},
		{"accent typed later", "ae" + ctrl('e') + "\u0301" + backspace, "a"},
		{"rune in the range of aliases", astronaut + "\U00040000", astronaut + "\U00040000"},
		{"Delete by glyph", astronaut + "b" + home + del, "b"},
		{"Delete on an empty line", del + "a" + del, "a"},
		{"Ctrl-D deletes", "ab" + home + ctrl('d'), "b"},
		{"Ctrl-T", "GTE" + ctrl('t'), "GET"},
		{"Ctrl-T by glyph", "a" + astronaut + ctrl('t'), astronaut + "a"},
		{"Ctrl-T on one character", "a" + ctrl('t') + "b", "ab"},
		{"kill and yank", "b a" + ctrl('w') + home + ctrl('y'), "ab "},
		{"Ctrl-W on the first word", "GET x" + left + left + ctrl('w'), " x"},
		{"Ctrl-W on a non-ASCII word", "PUT größe:漢字" + ctrl('w'), "PUT "},
		{"Ctrl-U", "ab" + left + ctrl('u') + ctrl('e') + ctrl('y'), "ba"},
		{"Delete keeps the kill", "abc" + left + ctrl('k') + home + del + ctrl('y'), "cb"},
		{"words", "a öb c" + esc + "b" + esc + "b" + esc + "d" + esc + "fX", "a  cX"},
		{"unbound keys", "a" + esc + "x" + ctrl('o') + ctrl('g') + "b", "ab"},
		{"a tab ends a word", pasteBegin + "PUT\ta\tb" + pasteEnd + ctrl('w'), "PUT\ta\t"},
		{"paste", pasteBegin + "GE\t" + ctrl('c') + pasteEnd + "x", "GE\t\\x03x"},
	})
}

func TestHistoryKeys(t *testing.T) {
	search := ctrl('r')
	checkEdits(t, false, []editCase{
		{"Up", up + up + up, "GET " + astronaut},
		{"Up stops at the oldest", strings.Repeat(up, 9), "PUT abd 1"},
		{"Down restores the draft", "dr" + up + up + down + down + down + "aft", "draft"},
		{"search ignores case", search + "PUT", "put abc 2"},
		{"search again", search + "put" + search, "PUT abd 1"},
		{"search forward", search + "put" + search + ctrl('s') + ctrl('s'), "put abc 2"},
		{"search for a glyph", search + astronaut, "GET " + astronaut},
		{"Backspace in the query", search + "abd" + ctrl('r') + backspace, "put abc 2"},
		{"Backspace in an empty query", "x" + search + backspace, "x"},
		{"a key ends the search", search + "abd" + ctrl('e') + "0", "PUT abd 10"},
		{"Esc keeps the line", search + "abd\x1b" + ctrl('e') + "0", "PUT abd 10"},
		{"text after Esc is inserted", search + "abd\x1bx", "PUT xabd 1"},
		{"Up after a search", search + "abc" + up, "GET " + astronaut},
		{"Ctrl-G", "x" + search + "put" + search + ctrl('g') + "y", "xy"},
		{"Ctrl-C", "x" + search + "put" + ctrl('c') + up, "SCAN"},
	})
}

func TestCompletionKeys(t *testing.T) {
	checkEdits(t, false, []editCase{
		{"one candidate", "G\tx", "GET x"},
		{"complete word", "GET\tx", "GET x"},
		{"common prefix", "C\t", "COM"},
		{"a list changes nothing", "COM\t\t\tM\t", "COMMIT "},
		{"no candidate", "x\t", "x"},
		{"quoted candidate", "GET my!" + left + "\t", `GET "my key" !`},
	})
}

func TestViKeys(t *testing.T) {
	checkEdits(t, true, []editCase{
		{"insert", "ac" + esc + "ib" + esc + "Ad" + esc + "I>", ">abcd"},
		{"x by glyph", "a" + astronaut + esc + "x", "a"},
		{"r", "GOT" + esc + "hr" + astronaut, "G" + astronaut + "T"},
		{"cw", "GET a b" + esc + "0wcwkey", "GET key b"},
		{"dd and p", "ab" + esc + "ddix" + esc + "p", "xab"},
		{"f and D", "GET a b" + esc + "0faD", "GET "},
		{"history", esc + "kkkj", "put abc 2"},
		{"arrows in command mode", "abc" + esc + left + "x", "ac"},
		{"Escape cancels an operator", "ab" + esc + "d" + esc + "x", "a"},
		{"paste in command mode", "b" + esc + pasteBegin + "dd" + pasteEnd, "ddb"},
		{"commands at the end of the line", esc + "rxeia" + esc + "e", "a"},
		{"unbound commands", "a" + esc + "qX^", "a"},
	})
}

func TestLineEndings(t *testing.T) {
	e := newTestEditor(t, true, "a"+esc+"\r"+"b"+ctrl('c')+ctrl('d')+"c\r")
	for _, want := range []struct {
		line string
		err  error
	}{{"a", nil}, {"b", ErrInterrupted}, {"", io.EOF}, {"c", nil}, {"", io.EOF}} {
		if line, err := e.edit("> "); line != want.line || !errors.Is(err, want.err) {
			t.Fatalf("got %q, %v; want %q, %v", line, err, want.line, want.err)
		}
	}
}

func TestHistoryChangesBetweenLines(t *testing.T) {
	e := newTestEditor(t, false, ctrl('r')+"x\r"+up+"\r")
	e.History = &History{}
	if line, _ := e.edit("> "); line != "" {
		t.Errorf("a search of an empty history found %q", line)
	}
	_ = e.History.Add("GET a")
	if line, _ := e.edit("> "); line != "GET a" {
		t.Errorf("Up recalled %q", line)
	}
}

// TestOverlongPaste checks that the line is cut, but not to a length that the parser would accept.
func TestOverlongPaste(t *testing.T) {
	testsize.NeedFull(t)
	input := pasteBegin + strings.Repeat("x", lang.MaxLine+100_000) + pasteEnd + "\r"
	line, err := newTestEditor(t, false, input).edit("> ")
	if err != nil || len(line) <= lang.MaxLine || len(line) > lang.MaxLine+10_000 {
		t.Errorf("got %d bytes, %v", len(line), err)
	}
}

// TestRandomKeys checks that no sequence of keys makes readline panic or hang, or lets a control
// character or a glyph's alias into the line.
func TestRandomKeys(t *testing.T) {
	keys := []string{left, right, up, down, home, del, backspace, esc, esc, astronaut, "\u0301"}
	for _, c := range "hjkl0$xrdpbweftFTiIaAsScCD  \t" {
		keys = append(keys, string(c))
	}
	for _, c := range []byte("abcdefgkmnprstuwy") {
		keys = append(keys, ctrl(c))
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, vi := range []bool{false, true} {
		var input strings.Builder
		for range 20_000 {
			input.WriteString(keys[random.IntN(len(keys))])
		}
		e := newTestEditor(t, vi, input.String()+ctrl('c')+ctrl('c')+"the end\r")
		for line := ""; line != "the end"; {
			line, _ = e.edit("> ")
			hasAlias := strings.ContainsFunc(line, func(r rune) bool { return r >= firstAlias })
			if kvtext.EscapeUnsafe(line) != line || hasAlias {
				t.Fatalf("vi=%v: got line %q", vi, line)
			}
		}
	}
}
