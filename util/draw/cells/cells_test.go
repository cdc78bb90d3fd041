package cells

import (
	"slices"
	"testing"
)

func TestWideCharacters(t *testing.T) {
	for _, c := range []struct {
		x     int
		text  string
		width int
		want  string
	}{
		{0, "", 6, "日本語"}, {0, "", 5, "日本"}, {0, "a", 6, "a 本語"}, {1, "a", 6, " a本語"},
		{1, "字", 6, " 字 語"}, {5, "字", 6, "日本語"}, {4, "abc", 6, "日本ab"}, {-1, "a", 6, "日本語"},
	} {
		b := NewBuffer(6)
		b.Put(0, "日本語", Plain)
		b.Put(c.x, c.text, Good)
		if got := b.Line(c.width).String(); got != c.want {
			t.Errorf("%q at %d, in %d cells: got %q, want %q", c.text, c.x, c.width, got, c.want)
		}
	}
}

func TestSpansAndBackground(t *testing.T) {
	b := NewBuffer(10)
	b.PutBackground(0, "│", Dim)
	b.Put(b.Put(2, "ab", Bad)+1, "c", Bad)
	if got, want := b.Line(10), (Line{{"│ ", Dim}, {"ab c", Bad}}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if !b.IsFree(0, 2) || b.IsFree(0, 3) || b.IsFree(8, 11) || b.IsBlank(0) || !b.IsBlank(1) {
		t.Error("IsFree or IsBlank is wrong")
	}
}

func TestGlyphOfSeveralCellsIsErasedAsAWhole(t *testing.T) {
	for x, want := range []string{"x   b", " x  b", "  x b", "   xb", "स्त्रीx"} {
		b := NewBuffer(5)
		b.Put(0, "स्त्रीb", Plain)
		b.Put(x, "x", Plain)
		if got := b.Line(5).String(); got != want {
			t.Errorf("x in cell %d gives %q, want %q", x, got, want)
		}
	}
}
