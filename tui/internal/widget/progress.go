package widget

import (
	"charm.land/bubbles/v2/progress"

	"conclave/tui/internal/style"
)

// ProgressBar renders a bar of width cells, of which the given fraction is filled. The filled part
// is a heavier line, so the bar can be read without colour.
func ProgressBar(fraction float64, width int) []Span {
	// The colours are markers, which parse turns back into inks.
	bar := progress.New(
		progress.WithWidth(width), progress.WithoutPercentage(),
		progress.WithFillCharacters('━', '─'), progress.WithColors(markerColour(style.Accent)),
	)
	bar.EmptyColor = markerColour(style.Line)
	return parse(bar.ViewAs(fraction))
}
