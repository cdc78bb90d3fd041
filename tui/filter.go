package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/screen"
)

// listFilter edits the filter of the top overlay, or else that of the events. liveView applies it.
type listFilter struct {
	m     *model
	field textField // edits the filter that is open
}

func (f *listFilter) open() {
	m := f.m
	filter := screen.FilterOf(&m.ui)
	if filter == nil {
		m.notice = "this view has no filter"
		return
	}
	m.liveView.isSlowToFilter = false
	filter.Open = true
	filter.Cursor = len(filter.Text)
	if !m.overlays.isOpen() {
		m.ui.Focus = screen.Focus{Panel: screen.Events}
	}
}

func (f *listFilter) isOpen() bool { return screen.OpenFilter(&f.m.ui) != nil }

func (f *listFilter) clearEvents() { f.m.ui.Filter = screen.Input{} }

func (f *listFilter) mode() mode {
	// The overlays may have moved in memory since the last key.
	filter := screen.OpenFilter(&f.m.ui)
	f.field.Input = filter
	paste := func(text string) tea.Cmd {
		f.field.insert(singleLine(text))
		return nil
	}
	return mode{name: "filter", otherKey: f.field.edit, paste: paste, bindings: []binding{
		{keys: "enter tab ctrl+j", do: func() { filter.Open = false }, hint: "apply"},
		{keys: "esc", do: func() { *filter = screen.Input{} }, hint: "clear"},
	}}
}
