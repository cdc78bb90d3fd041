package phrase

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
)

func TestPhrases(t *testing.T) {
	for _, c := range [][2]string{
		{Count(0, "message"), "0 messages"},
		{Count(1, "message"), "1 message"},
		{Count(-1234, "end is", "ends are"), "-1,234 ends are"},
		{Number(123), "123"},
		{Number(1234567), "1,234,567"},
		{Next(1, "message"), "the next message"},
		{Next(3, "message"), "the next 3 messages"},
		{And(nil), ""},
		{And([]string{"n1", "n2"}), "n1 and n2"},
		{Who([]string{"n1"}, "waits", "wait"), "n1 waits"},
		{Who([]string{"n1", "n2", "n3"}, "waits", "wait"), "n1, n2 and n3 wait"},
		{Txn(0) + Txn(4), "T4"},
		{Duration(0), "0"},
		{Duration(1234567 * time.Nanosecond), "1.23ms"},
		{Duration(12345678 * time.Nanosecond), "12.3ms"},
		{Duration(75500 * time.Millisecond), "1m15.5s"},
		{Cut("eleven cells", 7), "eleven…"},
		{"|" + Pad("日本", 6) + "|", "|  |"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func TestWrapKeepsWordsWhole(t *testing.T) {
	got := Wrap("a bb  ccc\n"+strings.Repeat("k", 30)+" d", 6)
	want := []string{"a bb", "ccc", strings.Repeat("k", 30), "d"}
	if strings.Join(got, "|") != strings.Join(want, "|") {
		t.Errorf("%q", got)
	}
}

func TestNoLetterIsDropped(t *testing.T) {
	for word, width := range map[string]int{
		"दिन": 3, "दुम": 2, "स्त्री": 4, "जगत्": 3, "கொடி": 4, "কোন": 3, "น้ำ": 2, "สมศักดิ์": 5, "ကား": 3, "ｶﾞ": 2,
		"\u1100\u1161\u11a8": 4, "Jose\u0301": 4, "👩‍👩‍👧": 6, "👍🏽": 4, "🇩🇪": 2, "1\ufe0f\u20e3": 2, "می\u200cرو": 4,
	} {
		drawn := ""
		for rest := word; rest != ""; {
			var g Glyph
			g, rest = First(rest)
			drawn += g.Text
		}
		if drawn != word || Width(word) != width {
			t.Errorf("%+q is drawn as %+q in %d cells, want %d", word, drawn, Width(word), width)
		}
		if lines := Break(word+word, 2); strings.Join(lines, "") != word+word {
			t.Errorf("%+q twice is broken into %+q", word, lines)
		}
	}
}

func TestCutAndBreakRespectWidth(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.StringOf(rapid.SampledFrom([]rune("ab  é日\u0301👩\u200d👧🇩🇪\x00\u202e"))).Draw(t, "text")
		w := rapid.IntRange(1, 20).Draw(t, "w")
		got := Cut(s, w)
		if Width(got) > w {
			t.Fatalf("%q takes %d cells of %d", got, Width(got), w)
		}
		if Width(s) <= w && got != s {
			t.Fatalf("%q fits in %d cells, and became %q", s, w, got)
		}
		for _, l := range Break(s, w) {
			if Width(l) > max(w, 2) {
				t.Fatalf("a line of %d cells of %d: %q", Width(l), w, l)
			}
		}
	})
}
