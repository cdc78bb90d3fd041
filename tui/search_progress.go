package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// searchProgress says how far a long EXPLORE has got. Its job is suspended until the model has it.
type searchProgress struct {
	job       *coroutine
	statement lang.Explore
	numStates int
}

// handleSearchProgress keeps the progress for the next frame, and lets the search go on.
func (m *model) handleSearchProgress(progress searchProgress) tea.Cmd {
	m.search = &progress
	return progress.job.run
}

// showSearch puts a running search in the place of the results before it.
func (m *model) showSearch(s *scene.Scene) {
	if m.search == nil {
		return
	}
	s.Mode = scene.Searching
	s.Notice = m.searchStopKey() + " stops the search"
	s.Step.Tables = nil
	s.Step.Marks = nil
	s.Step.Results = []scene.Result{{
		Statement: lang.Escape(lang.Canonical(m.search.statement)),
		Answer:    phrase.Count(m.search.numStates, "state") + " so far",
		IsNew:     true,
	}}
}

// searchStopKey returns the key that stops a search. Away from the prompt, ctrl-c asks whether to quit.
func (m *model) searchStopKey() string { return ifElse(m.prompt.isOpen, "ctrl-c", "esc") }

// describeSearch returns what a screen reader says of a running search, or "" if there is none. It leaves out the
// number of states, or the reader would never be silent.
func (m *model) describeSearch() string {
	if m.search == nil {
		return ""
	}
	statement := lang.Escape(lang.Canonical(m.search.statement))
	return statement + " is searching. " + ifElse(m.prompt.isOpen, "Control C", "Escape") + " stops it."
}
