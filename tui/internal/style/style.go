package style

import (
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
)

// Ink is a semantic style: it says what a piece of text means, and a theme says how it looks.
type Ink uint8

// The styles. Those named Band have a background colour.
const (
	Text   Ink = iota // normal text
	Dim               // past or secondary information
	Line              // borders and lifelines
	Strong            // names and titles
	Good              // yes, committed, up
	Doubt             // in doubt, waiting, blocked
	Bad               // no, aborted, lost, down
	Accent            // what the last step changed, and what runs next
	Speech            // the caption
	BandDoubt
	BandBad
	BandAccent
	BandGood
	StrongGood // Good in bold: the log record that decides a transaction
	numInks
)

// Profile is the colour depth of a terminal.
type Profile uint8

// The profiles.
const (
	NoColour Profile = iota // no escape sequences, as for a file
	Sixteen                 // the 16 ANSI colours
	Many                    // 256 colours
	True                    // 24-bit colour
)

// Themes lists the theme names, in the order in which Next cycles through them.
var Themes = []string{"dark", "light", "plain", "large"}

// Next returns the name of the theme after name.
func Next(name string) string { return Themes[(slices.Index(Themes, name)+1)%len(Themes)] }

// Styles is a theme prepared for one colour profile. It is immutable.
type Styles struct {
	Name  string
	Large bool            // the large theme, which omits earlier results
	Paper Colour          // the background in SVG export; a terminal keeps its own
	open  [numInks]string // the escape sequence that starts each style
	looks [numInks]Look
	// hasGround is set for the styles that a terminal shows with a background, or in reverse video.
	hasGround [numInks]bool
	// usesReverseVideo means that bands are in reverse video, for lack of colour.
	usesReverseVideo bool
}

// New returns the named theme for a colour profile. An unknown name selects dark.
func New(name string, profile Profile) *Styles { return newStyles(name, profile, false) }

// NewForBackground is New for a known background, on which the colours of the large theme depend.
func NewForBackground(name string, profile Profile, isLight bool) *Styles {
	return newStyles(name, profile, isLight)
}

// NewWithAttributes is like NewForBackground. But where that has no escape sequences, for lack of
// colour, it has those of bold, faint and reverse video.
func NewWithAttributes(name string, profile Profile, isLight bool) *Styles {
	st := newStyles(name, profile, isLight)
	if profile != NoColour && st.Name != "plain" {
		return st
	}
	st.usesReverseVideo = true
	// The plain theme has no attributes of its own, and those of dark and light are equal.
	t := dark()
	if st.Large {
		t = large()
	}
	// Colour alone sets a success apart from normal text.
	t.looks[Good] = t.looks[StrongGood]
	for i, look := range t.looks {
		s := t.withoutColour(look)
		st.open[i] = openingOf(s)
		st.hasGround[i] = s.GetReverse()
	}
	return st
}

// newStyles is New for a light or a dark background.
func newStyles(name string, profile Profile, isLight bool) *Styles {
	newTheme, ok := themes[name]
	if !ok {
		name, newTheme = "dark", dark
	}
	if name == "large" && isLight {
		newTheme = largeOnLight
	}
	if name == "plain" {
		profile = NoColour
	}
	t := newTheme()
	st := &Styles{Name: name, Large: name == "large", Paper: t.background, looks: t.looks}
	if profile == NoColour {
		return st
	}
	for i, look := range t.looks {
		st.open[i] = openingOf(t.resolve(look, profile))
		st.hasGround[i] = look.Back.Hex != ""
	}
	return st
}

// openingOf returns the escape sequence that starts text in a style. Style.Render takes microseconds
// and a frame changes style hundreds of times, so it is called only once, for a placeholder.
func openingOf(s lipgloss.Style) string {
	opening, _, _ := strings.Cut(s.Render("x"), "x")
	return opening
}

// LookOf returns the attributes of a style, for SVG export.
func (st *Styles) LookOf(i Ink) Look { return st.looks[i] }

// Open returns the escape sequence that starts text in style i. It is empty if none is needed.
func (st *Styles) Open(i Ink) string { return st.open[i] }

// Close is the escape sequence that ends text started with Open.
const Close = ansi.ResetStyle

// Ground reports whether style i has a background, which makes its spaces visible. No style has one
// where Open is empty.
func (st *Styles) Ground(i Ink) bool { return st.hasGround[i] }

// HasColouredGround is like Ground, but is false for reverse video.
func (st *Styles) HasColouredGround(i Ink) bool { return st.hasGround[i] && !st.usesReverseVideo }
