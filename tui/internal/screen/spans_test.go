package screen

import (
	"fmt"
	"strings"
	"testing"

	"conclave/tui/internal/canvas"
)

// spansFrom returns a span for each part of text between two "^".
func spansFrom(text string) (line spans) {
	for part := range strings.SplitSeq(text, "^") {
		line = append(line, span{Text: part})
	}
	return line
}

func TestWrapAtTenColumns(t *testing.T) {
	for text, want := range map[string]string{
		"aaaa bbbbb ":                    "aaaa bbbbb ",
		"aaaa bbbbb c":                   "aaaa bbbbb|  c",
		"aaaa bbbbb cccc dddd eeee ffff": "aaaa bbbbb|  cccc|  dddd eeee ffff",
		"aaaaa^ b c d":                   "aaaaa|  b c d",
		"aaaaa^ b c d e f":               "aaaaa b c|  d e f",
		"aaaaa^bbbbbbbbb":                "aaaaa|  bbbbbbbb|  b",
		"aaaaaa ^10^ 25":                 "aaaaaa 10|  25",
		"user:42:name":                   "user:42:|  name",
		"mail=a@b.org":                   "mail=|  a@b.org",
		"123456789012":                   "1234567890|  12",
		"日本語 日本 x":                       "日本語|  日本 x",
	} {
		checkRule(t, text, joinEach(spansFrom(text).wrap(10, 2, 3), "|", func(l spans) any {
			return textOf(l)
		}), want)
	}
}

func TestTextThatIsCutEndsInOneEllipsis(t *testing.T) {
	// Each case has the results of cut, cutAtWord and draw, in eight cells.
	for text, want := range map[string]string{
		"aaa ^bbbb^":    "aaa bbbb|aaa bbbb|aaa bbbb",
		"aaa ^bbbb^^c":  "aaa bbb…|aaa…|aaa bbb…",
		"aa, ^ ^bbbbb":  "aa,  bb…|aa…|aa, bb…",
		"a b; cccc":     "a b; cc…|a b…|a b; cc…",
		"a bbbbb^ c":    "a bbbbb…|a bbbbb…|a bbbbb…",
		"a b=1234^x":    "a b=…|a…|a b=123…",
		"a b=123, x":    "a b=123…|a b=123…|a b=123…",
		"a ^bbbbb; c":   "a bbbbb…|a bbbbb…|a bbbbb…",
		"a bbbbb,^ c":   "a bbbbb…|a bbbbb…|a bbbbb…",
		"a bbbbbb, c":   "a bbbbb…|a…|a bbbbb…",
		"a bbbbb,c":     "a bbbbb…|a…|a bbbbb…",
		"a…^ ^1234567":  "a… |a…|a… 1234…",
		"a…^ b^ cccccc": "a… b cc…|a… b…|a… b cc…",
		"日 本語字幕":        "日 本語…|日…|日 本語…",
	} {
		line := spansFrom(text)
		row := drawn(20, 1, func(a canvas.Area) { line.draw(a, 3, 0, 8) })[0]
		checkRule(t, text,
			fmt.Sprint(textOf(line.cut(8)), "|", textOf(line.cutAtWord(8)), "|", row), want)
	}
	checkRule(t, "a count has its noun if that fits",
		moreLabel(1, "key", 12)+"|"+moreLabel(2, "key", 12), "… 1 more key|… 2 more")
}
