package layout

// Content describes what the screen shows, as far as it affects the layout.
type Content struct {
	Nodes       int
	TextRows    int  // rows that the results and the caption need
	HasCaptions bool // reserve rows for a caption, even while there is none
	HasPrompt   bool // the prompt has a row of its own
}

// Grid holds the usual height of each region, and the number of cards. Strip is 0 if every node has
// a card.
type Grid struct {
	Strip, Cards, Picture, Text int
	NumCards                    int
}

// MinRows is the least height of the cards, and of the picture.
const MinRows = 3

// MinCardWidth is the least width of a card.
const MinCardWidth = 20

const (
	preferredCardWidth = 24 // if some nodes get no card anyway
	minCards           = 3  // a coordinator and two participants
	// The cards get preferredCardRows even beyond their share, if that leaves room for a picture.
	preferredCardRows = 8
	maxCardRows       = 18
	cardPercent       = 50 // the cards' share of the rows that they divide with the picture
	// From the height tallScreen on, the prompt's row is reserved even while there is no prompt.
	tallScreen = 30
)

// For returns the grid of a screen of w columns and h rows.
func For(w, h int, c Content) Grid {
	g := Grid{NumCards: NumCards(w, c.Nodes)}
	if c.Nodes*MinCardWidth > w {
		g.Strip = 1
	}
	const header, divider = 1, 1
	free := h - header - divider - FooterRows(h, c.HasPrompt)

	usualText := UsualTextRows(h, c.HasCaptions)
	// The cards and the picture share the remaining rows.
	shared := free - usualText
	leastCardRows := min(preferredCardRows, shared-MinRows)
	usualCards := min(max(shared*cardPercent/100, leastCardRows), maxCardRows)

	// The strip and a long text take rows from the picture first, and then from the cards.
	free -= g.Strip
	g.Text = min(max(usualText, c.TextRows), free-2*MinRows)
	g.Cards = min(usualCards, free-g.Text-MinRows)
	g.Picture = free - g.Text - g.Cards
	return g
}

// NumCards returns how many of the nodes get a card on a screen of w columns.
func NumCards(w, numNodes int) int {
	if numNodes*MinCardWidth > w {
		return max(w/preferredCardWidth, minCards)
	}
	return numNodes
}

// FooterRows returns the height of the footer on a screen of h rows.
func FooterRows(h int, hasPrompt bool) int {
	if hasPrompt || h >= tallScreen {
		return 2
	}
	return 1
}

// UsualTextRows returns the usual height of the results and the caption on a screen of h rows.
func UsualTextRows(h int, hasCaptions bool) int {
	if hasCaptions {
		return textRows(h)
	}
	return textRows(h) * 2 / 3
}

// Column returns the first column and the width of the i-th of n equal cards on a screen of width
// w.
func Column(w, i, n int) (x, width int) { return w * i / n, w*(i+1)/n - w*i/n }

// textRows returns the rows that the results and the caption usually share: 6 if h is 24, and 9 if
// it is 40.
func textRows(h int) int { return min(h*3/16+2, 11) }

// CaptionLines returns the number of lines that a caption usually gets.
func CaptionLines(h int) int { return textRows(h) / 2 }

// CaptionWidth returns the maximum width of a caption line.
func CaptionWidth(w int) int {
	const margins = 3 // left and right together
	return w - margins
}
