package tui

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/mattn/go-runewidth"
	"pgregory.net/rapid"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
)

var controlSequence = regexp.MustCompile(`^\x1b\[([0-9;]*)([A-Za-z])`)

// drawRow plays a line on a terminal that measures each cluster with measure, and whose cells all
// show "#". It returns the cells. The later cells of a wide cluster are "".
func drawRow(t *rapid.T, line string, width int, measure func(cluster string) int) []string {
	row := strings.Split(strings.Repeat("#", width), "")
	for x := 0; line != ""; {
		if m := controlSequence.FindStringSubmatch(line); m != nil {
			n, _ := strconv.Atoi(m[1])
			switch n = max(n, 1); m[2] {
			case "G":
				x = n - 1
			case "X":
				copy(row[x:], strings.Split(strings.Repeat(" ", n), ""))
			}
			line = line[len(m[0]):]
			continue
		}
		cluster, _ := ansi.FirstGraphemeCluster(line, ansi.GraphemeWidth)
		end := x + measure(cluster)
		if end > width {
			t.Fatalf("%+q passes the right edge", cluster)
		}
		clear(row[x:end])
		row[x] = cluster
		x = end
		line = line[len(cluster):]
	}
	return row
}

func TestEachGlyphStartsInItsColumn(t *testing.T) {
	byRune := func(cluster string) (w int) {
		for _, r := range cluster {
			w += runewidth.RuneWidth(r)
		}
		return w
	}
	words := rapid.SampledFrom([]string{
		"bob", " ", "日本", "दिन", "स्त्री", "கொடி", "น้ำ", "ကား", "\u1112\u1161\u11ab", "👩‍👩‍👧", "👍🏽", "❤\ufe0f", "e\u0301",
	})
	rapid.Check(t, func(t *rapid.T) {
		c := canvas.New(rapid.IntRange(1, 30).Draw(t, "width"), 1)
		c.All().Fill(style.BandAccent)
		for range 4 {
			text := strings.Join(rapid.SliceOfN(words, 1, 5).Draw(t, "text"), "")
			c.All().Put(rapid.IntRange(0, c.W-1).Draw(t, "x"), 0, " "+text+" ", style.BandBad)
		}
		line := realign(c.Render(style.New("dark", style.True)))
		if got := ansi.StringWidth(line); got != c.W {
			t.Fatalf("Bubble Tea measures %d cells of %d in %+q", got, c.W, line)
		}
		for _, measure := range []func(string) int{byRune, ansi.StringWidth} {
			for x, got := range drawRow(t, line, c.W, measure) {
				want := c.All().Sign(x, 0)
				if isGap := want == "" && got == " "; got != want && !isGap {
					t.Fatalf("column %d shows %+q, want %+q: %+q", x, got, want, line)
				}
			}
		}
	})
}
