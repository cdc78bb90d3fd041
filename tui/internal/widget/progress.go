package widget

import (
	"github.com/charmbracelet/bubbles/progress"
	"github.com/muesli/termenv"

	"conclave/tui/internal/style"
)

// ProgressBar renders a bar of width cells, of which the given fraction is filled. The filled part
// is a heavier line, so the bar can be read without colour.
func ProgressBar(fraction float64, width int) []Span {
	// The colours are markers, which parse turns back into inks. They are indexes among 256
	// colours.
	bar := progress.New(
		progress.WithWidth(width), progress.WithoutPercentage(),
		progress.WithFillCharacters('━', '─'), progress.WithColorProfile(termenv.ANSI256),
		progress.WithSolidFill(markerColour(style.Accent)),
	)
	bar.EmptyColor = markerColour(style.Line)
	return parse(bar.ViewAs(fraction))
}
