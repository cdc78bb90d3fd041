// Package style defines the dashboard's themes. A theme has one lipgloss.Style for each Ink, and an
// Ink names a kind of text, such as an error or a title.
//
//	st := style.New("dark", style.True)
//	fmt.Print(st.Open(style.Doubt) + "in doubt" + style.Close)
//
// # Use of colour
//
// Colour never carries information alone: a word, a symbol or a border says the same. Green is
// committed or up, amber is in doubt, waiting or blocked, and red is down, lost or aborted. The
// accent marks what the last step changed and what runs next. The band styles have a background
// colour, and are for the one or two things that must be visible from across a lecture hall.
//
// The terminal's background is never set, and most text uses the terminal's default foreground, so
// it is readable on any background. With 16 colours, the user's palette applies, and bands are not
// bold. From New, the plain theme, and any theme with the profile NoColour, emit no escape
// sequences at all. The dashboard adds bold, faint and reverse video to those, unless it is started
// with --color never.
//
// The large theme is for projectors. It uses bold text and no faint text, and the screen omits
// the results of earlier steps.
package style
