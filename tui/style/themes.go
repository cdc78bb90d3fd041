package style

import (
	"strconv"

	"github.com/charmbracelet/lipgloss"
)

// theme is a lipgloss style for each Ink.
type theme struct {
	background lipgloss.CompleteColor // only for SVG export
	styles     [numInks]lipgloss.Style
}

// themes maps names to themes. Every style except Line, which is not used for words, has a contrast
// ratio of at least 4.5:1 against its background.
var themes = map[string]func() theme{"dark": dark, "light": light, "plain": plain, "large": large}

// faint is used in place of a 16-colour index (0 to 15), and stands for the terminal's faint
// attribute. The user's palette may have no readable grey.
const faint = 16

// colour returns a colour with explicit values for 24-bit, 256-colour and 16-colour terminals.
func colour(hex string, ansi256, ansi int) lipgloss.CompleteColor {
	return lipgloss.CompleteColor{
		TrueColor: hex, ANSI256: strconv.Itoa(ansi256), ANSI: strconv.Itoa(ansi),
	}
}

func fg(hex string, ansi256, ansi int) lipgloss.Style {
	return lipgloss.NewStyle().Foreground(colour(hex, ansi256, ansi))
}

// defaultFg returns a style in the terminal's default foreground, which is readable on any
// background. hex is used only for SVG export.
func defaultFg(hex string) lipgloss.Style {
	return lipgloss.NewStyle().Foreground(lipgloss.CompleteColor{TrueColor: hex})
}

// band returns a style with a background colour.
func band(background, text lipgloss.CompleteColor) lipgloss.Style {
	return lipgloss.NewStyle().Background(background).Foreground(text).Bold(true)
}

// resolveForeground resolves defaultFg and faint in a theme's style for profile p.
func resolveForeground(s lipgloss.Style, p Profile) lipgloss.Style {
	look := lookOf(s)
	switch {
	case look.Own:
		return s.UnsetForeground()
	case look.Fore.Few == faint && p == Sixteen:
		return s.UnsetForeground().Faint(true)
	}
	return s
}

// withoutColour returns the attributes that stand for a theme's style where there is no colour: a
// grey becomes faint, and a band becomes reverse video.
func withoutColour(s lipgloss.Style) lipgloss.Style {
	look := lookOf(s)
	return lipgloss.NewStyle().Bold(look.Bold).Faint(look.Fore.Few == faint).Reverse(look.Back.Hex != "")
}

func dark() theme {
	black := colour("#12161d", 233, 0)
	return theme{background: black, styles: [numInks]lipgloss.Style{
		Text:       defaultFg("#c6ced8"),
		Dim:        fg("#7f8b99", 245, faint),
		Line:       fg("#3d4855", 239, faint),
		Strong:     defaultFg("#f0f4f8").Bold(true),
		Good:       fg("#79d6a0", 115, 2),
		Doubt:      fg("#f5bd4f", 215, 3).Bold(true),
		Bad:        fg("#ff7d76", 210, 9).Bold(true),
		Accent:     fg("#6fc3ff", 117, 14).Bold(true),
		Speech:     defaultFg("#f0f4f8").Bold(true),
		BandDoubt:  band(colour("#f5bd4f", 215, 3), black),
		BandBad:    band(colour("#ff7d76", 210, 9), black),
		BandAccent: band(colour("#6fc3ff", 117, 14), black),
		BandGood:   band(colour("#79d6a0", 115, 2), black),
		strongGood: fg("#79d6a0", 115, 2).Bold(true),
	}}
}

func light() theme {
	white := colour("#fdfcf9", 231, 15)
	return theme{background: white, styles: [numInks]lipgloss.Style{
		Text:   defaultFg("#2c343d"),
		Dim:    fg("#69737e", 243, faint),
		Line:   fg("#89929d", 246, faint),
		Strong: defaultFg("#0d1319").Bold(true),
		Good:   fg("#18793a", 28, 2),
		// ANSI yellow is unreadable on white.
		Doubt:      fg("#955f00", 94, 5).Bold(true),
		Bad:        fg("#c4232f", 160, 1).Bold(true),
		Accent:     fg("#0a63c9", 26, 4).Bold(true),
		Speech:     defaultFg("#0d1319").Bold(true),
		BandDoubt:  band(colour("#ffd27a", 222, 3), colour("#2c1d00", 233, 0)),
		BandBad:    band(colour("#c4232f", 160, 1), white),
		BandAccent: band(colour("#0a63c9", 26, 4), white),
		BandGood:   band(colour("#18793a", 28, 2), white),
		strongGood: fg("#18793a", 28, 2).Bold(true),
	}}
}

// plain is black on white in SVG export. On a terminal, New drops its colours.
func plain() theme {
	t := theme{background: colour("#ffffff", 231, 15)}
	for i := range t.styles {
		t.styles[i] = fg("#1a1a1a", 234, 0)
	}
	return t
}

func large() theme { return emphasize(dark(), "#e6ebf1", "#98a3b0") }

func largeOnLight() theme { return emphasize(light(), "#1a212a", "#505a65") }

// emphasize returns t with bold normal text, and with dim text in the default foreground.
func emphasize(t theme, textHex, dimHex string) theme {
	t.styles[Text] = defaultFg(textHex).Bold(true)
	t.styles[Dim] = defaultFg(dimHex)
	t.styles[Good] = t.styles[Good].Bold(true)
	return t
}
