package style

import "charm.land/lipgloss/v2"

// theme is a Look for each Ink.
type theme struct {
	background Colour // only for SVG export
	looks      [numInks]Look

	// avoidsFaint means that a grey becomes the default foreground where it would become faint text.
	avoidsFaint bool
	// isLight means that the theme is for a light background.
	isLight bool
}

// themes maps names to themes. Every style except Line, which is not used for words, has a contrast
// ratio of at least 4.5:1 against its background.
var themes = map[string]func() theme{"dark": dark, "light": light, "plain": plain, "large": large}

// faint is used in place of a 16-colour index (0 to 15), and stands for the terminal's faint
// attribute. The user's palette may have no readable grey.
const faint = 16

// colour returns a colour with explicit values for 24-bit, 256-colour and 16-colour terminals.
func colour(hex string, many, few uint8) Colour { return Colour{Hex: hex, Many: many, Few: few} }

func fg(hex string, many, few uint8) Look { return Look{Fore: colour(hex, many, few)} }

// defaultFg returns a look in the terminal's default foreground, which is readable on any
// background. hex is used only for SVG export.
func defaultFg(hex string) Look { return Look{Fore: Colour{Hex: hex}, Own: true} }

// band returns a look with a background colour.
func band(background, text Colour) Look { return Look{Fore: text, Back: background, Bold: true} }

// resolve returns the style for a look of t on a terminal that has colours.
//
// Many terminals of 16 colours show bold text in the bright variant of its colour. The black text of
// a band would turn grey there, and green would be unreadable on white, so those are not bold.
func (t *theme) resolve(look Look, p Profile) lipgloss.Style {
	s := lipgloss.NewStyle().Bold(look.Bold)
	if look.Own {
		return s
	}
	if p == Sixteen && look.Fore.Few == faint {
		return s.Faint(!t.avoidsFaint)
	}
	s = s.Foreground(look.Fore.at(p))
	isBand := look.Back.Hex != ""
	if isBand {
		s = s.Background(look.Back.at(p))
	}
	isPaleIfBold := t.isLight && look.Fore.Few == uint8(lipgloss.Green)
	if p == Sixteen && (isBand || isPaleIfBold) {
		return s.Bold(false)
	}
	return s
}

// withoutColour returns the attributes that stand for a look of t where there is no colour: a grey
// becomes faint, and a band becomes reverse video.
func (t *theme) withoutColour(look Look) lipgloss.Style {
	isFaint := look.Fore.Few == faint && !t.avoidsFaint
	return lipgloss.NewStyle().Bold(look.Bold).Faint(isFaint).Reverse(look.Back.Hex != "")
}

func dark() theme {
	black := colour("#12161d", 233, 0)
	return theme{background: black, looks: [numInks]Look{
		Text:      defaultFg("#c6ced8"),
		Dim:       fg("#7f8b99", 245, faint),
		Line:      fg("#3d4855", 239, faint),
		Strong:    defaultFg("#f0f4f8").bold(),
		Good:      fg("#79d6a0", 115, 2),
		Doubt:     fg("#f5bd4f", 215, 3).bold(),
		Bad:       fg("#ff7d76", 210, 9).bold(),
		Accent:    fg("#6fc3ff", 117, 14).bold(),
		Speech:    defaultFg("#f0f4f8").bold(),
		BandDoubt: band(colour("#f5bd4f", 215, 3), black),
		// The Linux console has no bright backgrounds, and black is unreadable on its red.
		BandBad:    band(colour("#ff7d76", 210, 1), colour("#12161d", 233, 15)),
		BandAccent: band(colour("#6fc3ff", 117, 14), black),
		BandGood:   band(colour("#79d6a0", 115, 2), black),
		StrongGood: fg("#79d6a0", 115, 2).bold(),
	}}
}

func light() theme {
	white := colour("#fdfcf9", 231, 15)
	return theme{background: white, isLight: true, looks: [numInks]Look{
		Text:   defaultFg("#2c343d"),
		Dim:    fg("#69737e", 243, faint),
		Line:   fg("#89929d", 246, faint),
		Strong: defaultFg("#0d1319").bold(),
		Good:   fg("#18793a", 28, 2),
		// ANSI yellow is unreadable on white.
		Doubt:      fg("#955f00", 94, 5).bold(),
		Bad:        fg("#c4232f", 160, 1).bold(),
		Accent:     fg("#0a63c9", 26, 4).bold(),
		Speech:     defaultFg("#0d1319").bold(),
		BandDoubt:  band(colour("#ffd27a", 222, 3), colour("#2c1d00", 233, 0)),
		BandBad:    band(colour("#c4232f", 160, 1), white),
		BandAccent: band(colour("#0a63c9", 26, 4), white),
		// White is unreadable on ANSI green.
		BandGood:   band(colour("#18793a", 28, 2), colour("#fdfcf9", 231, 0)),
		StrongGood: fg("#18793a", 28, 2).bold(),
	}}
}

// plain is black on white in SVG export. On a terminal, New drops its colours.
func plain() theme {
	t := theme{background: colour("#ffffff", 231, 15)}
	for i := range t.looks {
		t.looks[i] = fg("#1a1a1a", 234, 0)
	}
	return t
}

func large() theme {
	t := dark()
	// Lines need a contrast ratio of 3:1, as WCAG 2 asks of graphics. Those of the light theme have it.
	t.looks[Line] = t.looks[Dim]
	return emphasize(t, "#e6ebf1", "#98a3b0")
}

func largeOnLight() theme { return emphasize(light(), "#1a212a", "#505a65") }

// emphasize returns t with bold normal text, with dim text in the default foreground, and
// without the faint attribute.
func emphasize(t theme, textHex, dimHex string) theme {
	t.avoidsFaint = true
	t.looks[Text] = defaultFg(textHex).bold()
	t.looks[Dim] = defaultFg(dimHex)
	t.looks[Good] = t.looks[Good].bold()
	return t
}
