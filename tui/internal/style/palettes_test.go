package style

import (
	"strconv"
	"strings"
	"testing"
)

// stockTerminal has the default colours of a terminal. Each of them shows bold text in a bright colour.
type stockTerminal struct {
	name             string
	text, background string
	colours          string // the 16 ANSI colours
	isLight          bool
	// hasDarkBackgrounds means that it shows the backgrounds 8 to 15 as 0 to 7.
	hasDarkBackgrounds bool
}

const xtermColours = "000000 cd0000 00cd00 cdcd00 0000ee cd00cd 00cdcd e5e5e5 " +
	"7f7f7f ff0000 00ff00 ffff00 5c5cff ff00ff 00ffff ffffff"

// The sources are xterm's XTerm-col.ad, PuTTY's settings.c, and Linux's drivers/tty/vt/vt.c.
var stockTerminals = []stockTerminal{
	{name: "xterm", text: "000000", background: "ffffff", colours: xtermColours, isLight: true},
	{name: "XTerm-color", text: "e5e5e5", background: "000000", colours: xtermColours},
	{name: "PuTTY", text: "bbbbbb", background: "000000",
		colours: "000000 bb0000 00bb00 bbbb00 0000bb bb00bb 00bbbb bbbbbb " +
			"555555 ff5555 55ff55 ffff55 5555ff ff55ff 55ffff ffffff"},
	{name: "Linux", text: "aaaaaa", background: "000000", hasDarkBackgrounds: true,
		colours: "000000 aa0000 00aa00 aa5500 0000aa aa00aa 00aaaa aaaaaa " +
			"555555 ff5555 55ff55 ffff55 5555ff ff55ff 55ffff ffffff"},
}

// contrastOf returns the contrast of the text after an escape sequence, or 0 if that is faint, which
// each terminal shows in its own way.
func (term stockTerminal) contrastOf(t *testing.T, sequence string) float64 {
	colours := strings.Fields(term.colours)
	text, background, isBold := term.text, term.background, false
	for parameter := range strings.SplitSeq(strings.Trim(sequence, "\x1b[m"), ";") {
		n, _ := strconv.Atoi(parameter)
		switch {
		case n == 1:
			isBold = true
		case n == 2:
			return 0
		case n/10 == 9, n/10 == 3 && isBold:
			text = colours[n%10+8]
		case n/10 == 3:
			text = colours[n%10]
		case n/10 == 4, n/10 == 10 && term.hasDarkBackgrounds:
			background = colours[n%10]
		case n/10 == 10:
			background = colours[n%10+8]
		}
	}
	return contrast(t, "#"+text, "#"+background)
}

func TestContrastOnStockTerminals(t *testing.T) {
	for _, term := range stockTerminals {
		for _, name := range []string{"dark", "light", "large"} {
			st := newStyles(name, Sixteen, term.isLight)
			suitsBackground := st.Large || (name == "light") == term.isLight
			for i := range numInks {
				want := 4.5
				switch {
				case i == BandDoubt && term.name == "Linux":
					want = 4 // its yellow background is brown
				case isBand(i):
				case !suitsBackground, (i == Dim || i == Line) && !st.Large:
					continue
				case term.isLight && (i == Good || i == StrongGood):
					want = 2 // no green of this palette is darker
				case term.isLight && st.LookOf(i).Bold:
					want = 3 // as WCAG 2 asks of large bold text
				}
				if got := term.contrastOf(t, st.Open(i)); got < want {
					t.Errorf("%s, %s: style %d is %q, with a contrast of only %.1f", term.name, name, i, st.Open(i), got)
				}
			}
		}
	}
}

func TestLinesOfTheLargeThemeReachThreeToOne(t *testing.T) {
	for isLight, backgrounds := range map[bool][]string{false: {"#000000", "#12161d", "#2e3436"}, true: {"#ffffff"}} {
		st := newStyles("large", True, isLight)
		line := st.LookOf(Line).Fore
		for _, background := range backgrounds {
			for _, hex := range []string{line.Hex, hexOfIndex(line.Many)} {
				if got := contrast(t, hex, background); got < 3 {
					t.Errorf("%s on %s has a contrast of only %.1f", hex, background, got)
				}
			}
		}
		if open := NewWithAttributes("large", NoColour, isLight).Open(Line); open != "" {
			t.Errorf("without colour, a line is %q", open)
		}
	}
}
