package canvas

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/tui/internal/style"
)

// Each case draws in an area of five columns and two rows, in the middle of a canvas of dots.
func TestDrawingIsClippedToItsArea(t *testing.T) {
	const ink = style.Text
	for _, c := range []struct {
		rule string
		draw func(Area)
		want string
	}{
		{"text is cut at the edge", func(a Area) {
			a.Put(2, 0, "abc", ink)
			a.PutIn(2, 1, 9, "abcd", ink)
		}, "..abc|..ab…"},
		{"or at its width", func(a Area) {
			a.Put(a.PutIn(1, 0, 2, "abc", ink), 1, "x", ink)
		}, ".a…..|...x."},
		{"text outside", func(a Area) {
			a.Put(0, -1, "a", ink)
			a.Put(0, 2, "a", ink)
			a.Put(5, 0, "a", ink)
		}, ".....|....."},
		{"text from the left", func(a Area) {
			a.Put(-2, 0, "abcd", ink)
			a.Put(-1, 1, "日b", ink)
		}, "cd...|.b..."},
		{"right-aligned", func(a Area) {
			a.Put(a.PutRight(4, 0, "日é", ink), 1, "x", ink)
		}, ".日é.|.x..."},
		{"centred", func(a Area) {
			a.PutCentre(0, "日é", ink)
			a.PutCentre(1, "abcdefg", ink)
		}, ".日é.|abcd…"},
		{"half of a wide glyph", func(a Area) {
			a.Put(0, 0, "日本", ink)
			a.Put(1, 0, "語", ink)
		}, " 語 .|....."},
		{"a row", func(a Area) {
			a.Across(-1, 2, 0, "-", ink)
			a.Across(4, 9, 1, "-", ink)
		}, "--...|....-"},
		{"no row", func(a Area) {
			a.Across(0, 5, -1, "-", ink)
			a.Across(0, 5, 2, "-", ink)
			a.Across(3, 1, 0, "-", ink)
		}, ".....|....."},
		{"a column", func(a Area) {
			a.Column(0, -1, 1, "!", ink)
			a.Column(4, 1, 9, "//", ink)
		}, "!....|..../"},
		{"a wide glyph at the edge", func(a Area) { a.Column(4, 0, 2, "日", ink) }, ".....|....."},
		{"a part before the origin", func(a Area) {
			a.In(Rect{-2, -1, 4, 2}).Fill(ink)
		}, "  ...|....."},
		{"a part beyond the corner", func(a Area) {
			a.In(Rect{3, 1, 4, 2}).Fill(ink)
		}, ".....|...  "},
		{"a part outside", func(a Area) {
			a.In(Rect{6, 0, 1, 1}).Fill(ink)
			Area{}.In(a.Rect).Fill(ink)
		}, ".....|....."},
		{"the smallest box", func(a Area) {
			a.In(Rect{1, 0, 2, 2}).Box(Double, ink).Fill(ink)
		}, ".╔╗..|.╚╝.."},
		{"no box", func(a Area) {
			a.In(Rect{W: 5, H: 1}).Box(Round, ink).Fill(ink)
			a.In(Rect{W: 1, H: 2}).Box(Round, ink)
		}, ".....|....."},
	} {
		canvas := New(9, 4)
		canvas.All().Column(0, 0, 4, ".........", ink)
		c.draw(canvas.At(Rect{2, 1, 5, 2}))
		want := ".........\n.." + strings.ReplaceAll(c.want, "|", "..\n..") + "..\n........."
		if got := canvas.Text(); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", c.rule, got, want)
		}
	}
}

func TestAreaReadsOnlyItsOwnCells(t *testing.T) {
	c := New(8, 4)
	inside := c.At(Rect{1, -2, 20, 6}).Box(Dashed, style.Line)
	inside.Put(0, 0, "a日bc", style.Text)
	inside.Put(0, 1, "defgh", style.Text)
	got := ""
	for y := -1; y <= 2; y++ {
		for x := -1; x <= 5; x++ {
			got += inside.Sign(x, y)
		}
	}
	if got != "a日bcdefgh" || c.Text() != " ┌╌╌╌╌╌┐\n ┊a日bc┊\n ┊defgh┊\n └╌╌╌╌╌┘" {
		t.Errorf("read %q from\n%s", got, c.Text())
	}
	for r, want := range map[Rect]string{
		{-2, -1, 5, 3}: "3 2",
		{6, 3, 5, 3}:   "2 1",
		{8, 0, 1, 1}:   "0 0",
		{0, 4, 1, 1}:   "0 0",
	} {
		if a := c.At(r); fmt.Sprint(a.W, a.H) != want {
			t.Errorf("%v is clipped to %v, want the size %s", r, a.Rect, want)
		}
	}
}

func TestOnlySpacesWithoutABackgroundJoinARun(t *testing.T) {
	c, st := New(12, 1), style.New("dark", style.True)
	want := []Run{
		{"a 日", style.Bad, 0, 4},
		{" b", style.BandBad, 4, 2},
		{" c", style.Text, 6, 2},
		{"  ", style.BandGood, 8, 2},
	}
	rendered := ""
	for _, run := range want {
		c.All().Put(run.X, 0, run.Text, run.Ink)
		if rendered += st.Open(run.Ink) + strings.Replace(run.Text, "  ", "\x1b[8m  \x1b[28m", 1); run.Ink != style.Text {
			rendered += style.Close
		}
	}
	c.All().Put(1, 0, " ", style.Dim)
	if got := c.Runs(0, st); !slices.Equal(got, want) || c.Render(st) != rendered {
		t.Errorf("got %v, rendered as %q", got, c.Render(st))
	}
	c.Mute(style.Line)
	if got := c.Runs(0, st); !slices.Equal(got, []Run{{"a 日 b c", style.Line, 0, 8}}) {
		t.Errorf("muted: %v", got)
	}

	c.All().Put(10, 0, "日", style.BandBad)
	c.All().Put(10, 0, "x", style.Line)
	if got := c.Runs(0, st); got[len(got)-1] != (Run{" ", style.BandBad, 11, 1}) {
		t.Errorf("the other half of a wide glyph has lost its background: %v", got)
	}
}
