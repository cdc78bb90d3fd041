package style

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"charm.land/lipgloss/v2"
)

// luminance returns the relative luminance of a colour, as WCAG 2 defines it.
func luminance(t *testing.T, hex string) float64 {
	t.Helper()
	n, err := strconv.ParseUint(strings.TrimPrefix(hex, "#"), 16, 32)
	if err != nil || len(hex) != 7 {
		t.Fatalf("%q is not a colour", hex)
	}
	sum := 0.0
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		c := float64(n>>(16-8*i)&255) / 255
		if c <= 0.03928 {
			c /= 12.92
		} else {
			c = math.Pow((c+0.055)/1.055, 2.4)
		}
		sum += weight * c
	}
	return sum
}

// hexOfIndex returns the colour that xterm gives to one of its 256 indexes.
func hexOfIndex(index uint8) string {
	r, g, b, _ := lipgloss.ANSIColor(index).RGBA()
	return fmt.Sprintf("#%02x%02x%02x", r>>8, g>>8, b>>8)
}

func contrast(t *testing.T, a, b string) float64 {
	x, y := luminance(t, a), luminance(t, b)
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

func TestContrast(t *testing.T) {
	all := map[string]*Styles{"large on light": newStyles("large", True, true)}
	for _, name := range Themes {
		all[name] = New(name, True)
	}
	for name, st := range all {
		for i := range numInks {
			look, background := st.LookOf(i), st.Paper.Hex
			if i == Line {
				continue
			}
			if look.Back.Hex != "" {
				background = look.Back.Hex
			}
			if got := contrast(t, look.Fore.Hex, background); got < 4.5 {
				t.Errorf("%s: style %d has a contrast of only %.1f", name, i, got)
			}
		}
	}
}

// WCAG 2 asks for 4.5 for text, and 3 for lines.
func TestLightThemeOnWhiteTerminal(t *testing.T) {
	st := New("light", Many)
	for ink, want := range map[Ink]float64{
		Line: 3, Dim: 4.5, Good: 4.5, Doubt: 4.5, Bad: 4.5, Accent: 4.5,
	} {
		c := st.LookOf(ink).Fore
		for _, hex := range []string{c.Hex, hexOfIndex(c.Many)} {
			if got := contrast(t, hex, "#ffffff"); got < want {
				t.Errorf("style %d in %s has a contrast of only %.1f", ink, hex, got)
			}
		}
	}
}

func TestEscapeSequences(t *testing.T) {
	for _, c := range []struct {
		theme   string
		profile Profile
		ink     Ink
		want    string
	}{
		{"dark", True, Bad, "\x1b[1;38;2;255;125;118m"},
		{"dark", Many, Bad, "\x1b[1;38;5;210m"},
		{"dark", Sixteen, Bad, "\x1b[1;91m"},
		{"dark", Sixteen, Dim, "\x1b[2m"},
		// Text has the terminal's default foreground.
		{"dark", True, Text, ""},
		{"light", Sixteen, Speech, "\x1b[1m"},
		{"large", Many, Dim, ""},
		{"dark", Sixteen, BandDoubt, "\x1b[30;43m"},
		{"dark", NoColour, Bad, ""},
		{"plain", True, Bad, ""},
		{"no such theme", True, Good, "\x1b[38;2;121;214;160m"},
	} {
		if got := New(c.theme, c.profile).Open(c.ink); got != c.want {
			t.Errorf("%s, profile %d: got %q, want %q", c.theme, c.profile, got, c.want)
		}
	}
}

func isBand(i Ink) bool { return BandDoubt <= i && i <= BandGood }

func TestAttributesWithoutColour(t *testing.T) {
	const bold, faint, band = "\x1b[1m", "\x1b[2m", "\x1b[1;7m"
	want := [numInks]string{
		Dim: faint, Line: faint, Strong: bold, Good: bold, Doubt: bold, Bad: bold, Accent: bold, Speech: bold,
		BandDoubt: band, BandBad: band, BandAccent: band, BandGood: band, StrongGood: bold,
	}
	for name, profile := range map[string]Profile{"dark": NoColour, "light": NoColour, "plain": True} {
		st := NewWithAttributes(name, profile, false)
		for i := range numInks {
			if st.Open(i) != want[i] || st.Ground(i) != isBand(i) {
				t.Errorf("%s, style %d: got %q and ground %t, want %q", name, i, st.Open(i), st.Ground(i), want[i])
			}
		}
	}
	if st := NewWithAttributes("dark", Many, false); *st != *New("dark", Many) {
		t.Error("a theme with colours has changed")
	}
}

func TestNextCycles(t *testing.T) {
	name := Themes[0]
	for range Themes {
		name = Next(name)
	}
	if name != Themes[0] || Next("no such theme") != Themes[0] {
		t.Errorf("the cycle ends at %s", name)
	}
}

func TestStylesKeepTheirMeaningAtEveryDepth(t *testing.T) {
	for _, name := range Themes {
		for profile := range True + 1 {
			st := New(name, profile)
			hasColour := name != "plain" && profile != NoColour
			seen := map[string]bool{}
			for i := range numInks {
				check := func(rule string, holds bool) {
					if !holds {
						t.Errorf("%s, profile %d, style %d is %q: %s",
							name, profile, i, st.Open(i), rule)
					}
				}
				isGrey := (i == Line || i == Dim) && name != "large"
				isFaint := hasColour && profile == Sixteen && isGrey
				hasOwnColour := hasColour && i >= Good && i != Speech && i != StrongGood
				check("only bands have a background", st.Ground(i) == (hasColour && isBand(i)))
				check("there are no escape sequences without colour", hasColour || st.Open(i) == "")
				check("only the greys of 16 colours are faint",
					(st.Open(i) == "\x1b[2m") == isFaint)
				check("each meaning has its own colour", !hasOwnColour || !seen[st.Open(i)])
				isBoldOrGrey := i == Dim || i == Line || st.LookOf(i).Bold
				check("the large theme is bold",
					st.Large == (name == "large") && (!st.Large || isBoldOrGrey))
				check("text has the terminal's colour",
					!hasColour || st.LookOf(i).Own || (i != Text && i != Strong && i != Speech))
				seen[st.Open(i)] = true
			}
		}
	}
	if name := New("no such theme", True).Name; name != "dark" {
		t.Errorf("an unknown theme is called %q", name)
	}
}

// hueOf names a colour by its red, green and blue.
func hueOf(r, g, b uint8) string {
	switch {
	case b > r && b >= g:
		return "blue"
	case g > r:
		return "green"
	case int(g)-int(b) > int(r)/5:
		return "amber"
	}
	return "red"
}

func TestColoursHaveTheDocumentedHues(t *testing.T) {
	// Magenta replaces yellow on white.
	const magenta = "amber"
	ansiHues := []string{"black", "red", "green", "amber", "blue", magenta, "blue", "white"}
	for _, name := range []string{"dark", "light", "large"} {
		st := New(name, True)
		for want, pair := range map[string][2]Ink{
			"green": {Good, BandGood},
			"amber": {Doubt, BandDoubt},
			"red":   {Bad, BandBad},
			"blue":  {Accent, BandAccent},
		} {
			for _, c := range []Colour{st.LookOf(pair[0]).Fore, st.LookOf(pair[1]).Back} {
				rgb, _ := strconv.ParseUint(c.Hex[1:], 16, 32)
				cube := c.Many - 16
				got := [3]string{
					hueOf(uint8(rgb>>16), uint8(rgb>>8), uint8(rgb)),
					hueOf(cube/36, cube/6%6, cube%6),
					ansiHues[c.Few%8],
				}
				if got != [3]string{want, want, want} {
					t.Errorf("%s: %+v is %s, want %s", name, c, got, want)
				}
			}
		}
	}
}
