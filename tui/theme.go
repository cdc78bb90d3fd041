package tui

import (
	"cmp"
	"strconv"
	"strings"

	"conclave/repl"
	"conclave/repl/course/webpage"
	"conclave/tui/internal/style"
)

// defaultTheme returns the theme to use until the terminal has reported its background. Some
// terminals put their colours in COLORFGBG, such as "0;15" for black on white.
func defaultTheme(lookup func(string) (string, bool)) string {
	text, _ := lookup("COLORFGBG")
	// The ANSI colours after dark grey are bright.
	const lightGrey, darkGrey = 7, 8
	background, _ := strconv.Atoi(text[strings.LastIndexByte(text, ';')+1:])
	return themeFor(background == lightGrey || background > darkGrey)
}

func themeFor(isLight bool) string { return ifElse(isLight, "light", "dark") }

// applyThemeFlag sets the theme from --theme, which may be "". Only dark and light say what the
// background is, and plain does not need to know.
func (w *World) applyThemeFlag(name string, lookup func(string) (string, bool)) {
	if name == "dark" || name == "light" {
		w.Theme = name
		return
	}
	w.Theme = defaultTheme(lookup)
	w.startTheme = name
	w.followsBackground = name != "plain"
}

// applyColourFlag sets the colour depth from --color and the environment. NO_COLOR concerns only
// colour (no-color.org), so only --color never also turns off bold, faint and reverse video.
func (w *World) applyColourFlag(c repl.Colour, lookup func(string) (string, bool)) {
	w.Profile = colourProfile(c, lookup)
	w.keepsAttributes = c != repl.ColourNever
}

// backgroundMsg is the terminal's answer about its background.
type backgroundMsg struct{ isLight bool }

// queryTerminal asks the terminal for the width of a symbol, and for its background, as far as the
// screen depends on them. A web page is not asked for its background, because it keeps COLORFGBG up to date.
func (w *World) queryTerminal() {
	if w.Terminal == nil {
		return
	}
	if w.symbols == measuredSymbols {
		w.Terminal.QuerySymbolWidth(func() { w.program.Send(wideSymbolsMsg{}) })
	}
	if w.followsBackground && w.Profile != style.NoColour && webpage.Current == nil {
		w.Terminal.QueryBackground(func(isLight bool) { w.program.Send(backgroundMsg{isLight}) })
	}
}

func (m *model) handleBackground(msg backgroundMsg) {
	m.world.Theme = themeFor(msg.isLight)
	m.chooseTheme(m.chosenTheme)
}

// chooseTheme switches to the theme that the user has chosen, or to World.Theme if name is "".
func (m *model) chooseTheme(name string) {
	m.chosenTheme = name
	isLight := m.world.Theme == "light"
	theme := cmp.Or(name, m.world.Theme)
	if m.profile == style.NoColour && !m.world.keepsAttributes {
		m.styles = style.NewForBackground(theme, m.profile, isLight)
		return
	}
	m.styles = style.NewWithAttributes(theme, m.profile, isLight)
}

func (m *model) nextTheme() {
	m.chooseTheme(style.Next(m.styles.Name))
	m.notice = "theme: " + m.styles.Name
}
