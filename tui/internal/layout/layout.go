package layout

// The minimum screen size, in columns and rows.
const (
	LeastWidth  = 60
	LeastHeight = 16
)

// MinRows is the least height of the cards, and of the picture.
const MinRows = 3

// MinCardWidth is the least width of a card.
const MinCardWidth = 20

const (
	preferredCardWidth = 24 // if some nodes get no card anyway
	minCards           = 3  // a coordinator and two participants
	// From the height tallScreen on, the prompt's row is reserved even while there is no prompt.
	tallScreen = 30
)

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
