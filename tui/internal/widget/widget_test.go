package widget

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

const family = "👩‍👩‍👧"

func textOf(spans []Span) (text string) {
	for _, s := range spans {
		text += s.Text
	}
	return text
}

// lineAt returns the line written with "|" at the cursor.
func lineAt(s string) Line {
	return Line{Text: strings.Replace(s, "|", "", 1), Cursor: strings.Index(s, "|")}
}

func press(code rune) tea.KeyPressMsg { return tea.KeyPressMsg{Code: code} }
func alt(code rune) tea.KeyPressMsg   { return tea.KeyPressMsg{Code: code, Mod: tea.ModAlt} }
func ctrl(code rune) tea.KeyPressMsg  { return tea.KeyPressMsg{Code: code, Mod: tea.ModCtrl} }

func TestEdit(t *testing.T) {
	for _, c := range []struct {
		before string
		key    tea.KeyPressMsg
		want   string
	}{
		{"a" + family + "|b", press(tea.KeyBackspace), "a|b"},
		{"a|" + family + "b", press(tea.KeyDelete), "a|b"},
		{"a 🇩🇪🇫🇷|", press(tea.KeyLeft), "a 🇩🇪|🇫🇷"},
		{"|e\u0301x", press(tea.KeyRight), "e\u0301|x"},
		{"a |", press(tea.KeyBackspace), "a|"},
		{"ae\u0301|b", press(tea.KeyBackspace), "a|b"},
		{"aदि|", press(tea.KeyBackspace), "a|"},
		{"a\t|b", press(tea.KeyBackspace), "a|b"},
		{"|a", press(tea.KeyBackspace), "|a"},
		{"a|", press(tea.KeyDelete), "a|"},
		{"PUT 日本| 1", ctrl('w'), "PUT | 1"},
		{" ab|", ctrl('w'), " |"},
		{"PUT |a 1", ctrl('u'), "|a 1"},
		{"PUT |a 1", ctrl('k'), "PUT |"},
		{"PUT |a 1", press(tea.KeyHome), "|PUT a 1"},
		{"PUT bob|", alt('b'), "PUT |bob"},
		{"PUT |a 1", alt('d'), "PUT | 1"},
		{"PUT a |1", alt('d'), "PUT a |"},
		{"é |日本語 1", alt('d'), "é | 1"},
		{"PUT| bob 1", alt('d'), "PUT| 1"},
		{"PUT a|", alt('d'), "PUT a|"},
		{"|PUT bob", alt('f'), "PUT| bob"},
		{"é|日", press(tea.KeyEnd), "é日|"},
		{"ab|cd", ctrl('t'), "acb|d"},
		{"|ab", ctrl('t'), "ba|"},
		{"a" + family + "|", ctrl('t'), family + "a|"},
		{"é|", ctrl('t'), "é|"},
		{"|", ctrl('t'), "|"},
		{"PUT|", alt('x'), "PUT|"},
		{"PUT|", ctrl('v'), "PUT|"},
	} {
		got := lineAt(c.before).Edit(c.key)
		if got.Text != lineAt(c.want).Text || got.Cursor != lineAt(c.want).Cursor {
			t.Errorf("%s in %q = %+v, want %q", c.key, c.before, got, c.want)
		}
	}
}

func TestYankInsertsTheLastKill(t *testing.T) {
	for kill, want := range map[tea.KeyPressMsg]string{
		ctrl('u'):               " 1PUT é",
		ctrl('k'):               "PUT é 1",
		ctrl('w'):               "PUT  1é",
		press(tea.KeyBackspace): "PUT  1",
	} {
		line := lineAt("PUT é| 1")
		for _, key := range []tea.KeyPressMsg{kill, press(tea.KeyEnd), ctrl('y')} {
			line = line.Edit(key)
		}
		if line.Text != want {
			t.Errorf("after %s, end and ctrl+y the line is %q, want %q", kill, line.Text, want)
		}
	}
}

func TestInsert(t *testing.T) {
	for _, text := range []string{family, "left", "日本語"} {
		if got, want := lineAt("é|b").Insert(text), lineAt("é"+text+"|b"); got != want {
			t.Errorf("Insert(%q) = %+v, want %+v", text, got, want)
		}
	}
}

func TestViewShowsCursor(t *testing.T) {
	if got := textOf(lineAt("GET |bob").View(20, false)); got != "GET ▏bob" {
		t.Errorf("bar cursor: %q", got)
	}
	got := lineAt("GET |e\u0301x").View(20, true)
	if !slices.Contains(got, Span{"e\u0301", style.BandAccent}) || textOf(got) != "GET e\u0301x" {
		t.Errorf("block cursor: %+v", got)
	}
}

// At every cursor position, a long line fits its width and shows the text on both sides of the
// cursor.
func TestViewScrolls(t *testing.T) {
	const width = 40
	for _, first := range []rune{'!', '日', '😀'} {
		var runes []rune
		for i := range rune(70) {
			runes = append(runes, first+i)
		}
		for i := range len(runes) + 1 {
			line := Line{Text: string(runes), Cursor: len(string(runes[:i]))}
			got := textOf(line.View(width, false))
			want := string(runes[max(i-1, 0):i]) + "▏" + string(runes[i:min(i+1, len(runes))])
			isTooWide := phrase.Width(got) > width
			if isTooWide || !strings.Contains(got, want) || !strings.Contains(got, "…") {
				t.Fatalf("cursor at %d: %q (%d cells), want %q in it",
					i, got, phrase.Width(got), want)
			}
			hasFirst := strings.ContainsRune(got, first)
			hasLast := strings.ContainsRune(got, runes[69])
			if strings.HasPrefix(got, "…") == hasFirst || strings.HasSuffix(got, "…") == hasLast {
				t.Fatalf("cursor at %d: the ellipses of %q are not where text is hidden", i, got)
			}
		}
	}
}

func TestShortHelpFitsWidth(t *testing.T) {
	bindings := []key.Binding{Binding("a", "one"), Binding("b", "two"), Binding("c", "three")}
	for width := 5; width < 30; width++ {
		want := "a one"
		for _, next := range []string{"a one   b two", "a one   b two   c three"} {
			if len(next) <= width {
				want = next
			}
		}
		if got := strings.TrimRight(textOf(ShortHelp(bindings, width)), " "); got != want {
			t.Errorf("width %d: %q, want %q", width, got, want)
		}
	}
}

func TestProgressBar(t *testing.T) {
	filled, empty := Span{"━", style.Accent}, Span{"───", style.Line}
	if got := ProgressBar(0.25, 4); !slices.Equal(got, []Span{filled, empty}) {
		t.Errorf("got %+v", got)
	}
}

func TestViewportKeepsStyles(t *testing.T) {
	var lines [][]Span
	for i := range 10 {
		lines = append(lines, []Span{{"  ", style.Dim}, {fmt.Sprint(i), style.Bad}})
	}
	lines[9][1].Text = "\x1b[31m"
	var v Viewport
	v.SetHeight(2)
	v.SetLines(lines)
	v.SetYOffset(100)
	got := v.Visible()
	if len(got) != 2 || !slices.Equal(got[0], lines[8]) ||
		!strings.HasSuffix(textOf(got[1]), "[31m") {
		t.Errorf("got %+v", got)
	}
}

func TestShortLineIsShownWhole(t *testing.T) {
	// Each line is shown with a bar as its cursor, and with a block.
	for line, want := range map[Line][2]string{
		lineAt("|"):              {"▏", "▏"},
		lineAt("é |"):            {"é ▏", "é ▏"},
		lineAt("a| b  "):         {"a▏ b", "a b"},
		lineAt("a|  "):           {"a▏", "a▏"},
		{Text: "ab", Cursor: -1}: {"▏ab", "ab"},
		{Text: "ab", Cursor: 9}:  {"ab▏", "ab▏"},
	} {
		got := [2]string{textOf(line.View(20, false)), textOf(line.View(20, true))}
		if got != want {
			t.Errorf("%+v is shown as %q, want %q", line, got, want)
		}
	}
}

func TestFullHelpBalancesTwoColumnsOnlyIfItMust(t *testing.T) {
	var sections []Section
	for _, n := range []int{1, 1, 1, 7} {
		bindings := slices.Repeat([]key.Binding{Binding("k", "does")}, n)
		sections = append(sections, Section{"title", bindings})
	}
	for _, c := range []struct{ numSections, width, height, want int }{
		{4, 80, 17, 17}, {4, 18, 16, 8}, {4, 17, 16, 17}, {1, 80, 1, 2}, {0, 80, 1, 0},
	} {
		if got := FullHelp(sections[:c.numSections], c.width, c.height); len(got) != c.want {
			t.Errorf("%+v has %d lines", c, len(got))
		}
	}
}
