package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/tui/internal/drive"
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

// counterexampleName is the name of the script of DASHBOARD COUNTEREXAMPLE.
const counterexampleName = "counterexample"

// counterexampleQuit reports that the user has quit a counterexample.
type counterexampleQuit struct{}

// suspendedRun is the dashboard as the user has left it for a counterexample.
type suspendedRun struct {
	model model
	// script is the text of the counterexample.
	script string
	// isOnlyForCounterexample means that the statement was typed at the plain prompt, to which quitting returns.
	isOnlyForCounterexample bool
}

// maybeOpenCounterexample implements DASHBOARD COUNTEREXAMPLE, if that statement has just run. The script gets
// sessions of its own, and the model is set aside until the user quits. It returns nil if nothing was opened.
func (m *model) maybeOpenCounterexample() tea.Cmd {
	sessions, source := m.driver.Sessions().Tooling().TakeCounterexample()
	if sessions == nil {
		return nil
	}
	script, errs := drive.Parse(counterexampleName, []byte(source))
	if len(errs) > 0 {
		m.notice = lang.Escape(errs[0].Error())
		return nil
	}
	m.pause()
	m.overlays.close()
	m.suspended = &suspendedRun{model: *m, script: source}
	m.closeCommand()
	// A script is played with the single keys.
	m.prompt.isInUse = false
	m.playback.state = manual
	m.replaceDriver(drive.New(sessions, script))
	return m.submit(func(*drive.Driver) error {
		return noticeOf("space plays the counterexample; q returns to your cluster")
	})
}

// isInCounterexample reports whether the screen shows a counterexample in place of the user's run.
func (m *model) isInCounterexample() bool { return m.suspended != nil }

// exit ends the program, or else the counterexample. No job may be running.
func (m *model) exit() tea.Cmd {
	if m.isInCounterexample() && !m.suspended.isOnlyForCounterexample {
		// The model is not replaced at once, because the caller may still change it.
		return func() tea.Msg { return counterexampleQuit{} }
	}
	return tea.Quit
}

// handleCounterexampleQuit returns to the user's run. If a job has started meanwhile, its end quits again.
func (m *model) handleCounterexampleQuit() {
	if m.jobs.isBusy || !m.isInCounterexample() || !m.mustQuit() {
		return
	}
	isInputHeld := m.isQuitting
	m.closeCounterexample()
	m.refreshScene()
	if isInputHeld {
		m.requestNextKey()
	}
}

// closeCounterexample restores the suspended model, but keeps what it has learned of the terminal since.
func (m *model) closeCounterexample() {
	inner := *m
	*m = m.suspended.model
	m.world.Sessions = m.driver.Sessions()
	m.w, m.h = inner.w, inner.h
	m.styles, m.chosenTheme = inner.styles, inner.chosenTheme
	m.ui.State.IsASCII = inner.ui.State.IsASCII
}
