package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/screen"
)

// searchPreview has the first results of a long EXPLORE, whose job is now suspended.
type searchPreview struct {
	job  *coroutine
	text string
}

const previewTitle = "first results"

// showPreview opens the first results in an overlay, and lets the search go on.
func (m *model) showPreview(preview searchPreview) tea.Cmd {
	lines := strings.Split(strings.TrimSpace(preview.text), "\n")
	m.overlays.push(screen.Overlay{Kind: screen.Words, Title: previewTitle, Text: lines, MayCoverCaption: true})
	return preview.job.run
}

// closePreview closes the first results, which the report of the search replaces.
func (m *model) closePreview() {
	*m.overlays = slices.DeleteFunc(*m.overlays, func(o screen.Overlay) bool { return o.Title == previewTitle })
}
