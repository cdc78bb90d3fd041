package tui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/screen"
)

// This file has the actions that change what the screen shows, and leave the run as it is.

// scrollAction returns an action that scrolls down by a number of lines, or up if the number is
// negative.
func (m *model) scrollAction(lines int) func() {
	return func() { screen.ScrollBy(m.scene, &m.ui, m.w, m.h, lines, m.styles) }
}

// The directions in a list or a text, as the change of an index.
const backward, forward = -1, 1

func (m *model) canScroll(direction int) bool {
	return screen.CanScroll(m.scene, &m.ui, m.w, m.h, direction == forward, m.styles)
}

// scrollPageAction returns an action that scrolls by one page.
func (m *model) scrollPageAction(direction int) func() {
	return func() { screen.ScrollPage(m.scene, &m.ui, m.w, m.h, direction == forward, m.styles) }
}

// closeResultPicture removes a statement's table, or the chart of a LOAD, from the screen. No job
// may be running.
func (m *model) closeResultPicture() {
	// CloseChart closes a table too.
	m.driver.CloseChart()
	m.refreshScene()
}

// showsTable reports whether the table of a result is in the picture's place. The rows of some
// tables are marked on the cards and arrows instead.
func (m *model) showsTable() bool {
	return m.scene.Step.Tables != nil && m.scene.Step.Marks == nil && !m.isListSelected()
}

// closeTableOrChart is like closeResultPicture, but waits for a running job. It leaves the chart of
// a running LOAD.
func (m *model) closeTableOrChart() tea.Cmd {
	switch {
	case m.load != nil:
	case m.isDriverAhead():
		return m.submit(func(d *drive.Driver) error {
			d.CloseChart()
			return nil
		})
	case m.scene.Step.Tables != nil || m.scene.Load != nil:
		m.closeResultPicture()
	}
	return nil
}

// toggleEvents shows the event list in the picture's place, or removes it. The list is shown while
// it has the focus.
func (m *model) toggleEvents() {
	m.overlays.close()
	if m.ui.Focus.Panel == screen.Events {
		m.ui.Focus = defaultFocus
	} else {
		m.ui.Focus = screen.Focus{Panel: screen.Events}
	}
}

// switchView shows the next or the previous picture.
func (m *model) switchView(direction int) tea.Cmd {
	m.overlays.close()
	// A focused panel may be in the picture's place.
	if m.ui.Focus.Panel != screen.Cards {
		m.ui.Focus = defaultFocus
	}
	return m.submit(func(d *drive.Driver) error {
		d.SwitchView(direction)
		return nil
	})
}

// selectTxn shows the next or the previous transaction in the diagram. After the last one, the
// diagram follows the last statement again.
func (m *model) selectTxn(direction int) {
	// Only the running job may use the driver.
	if m.jobs.isBusy {
		return
	}
	m.overlays.close()
	const noTxn = 0
	txns := m.driver.Txns()
	// If the index is -1, either direction leads to the first transaction.
	at := slices.Index(txns, m.scene.Txn)
	switch {
	case len(txns) == 0:
		m.notice = "there is no transaction to draw yet"
		return
	case direction == forward && at == len(txns)-1:
		m.driver.Choose(noTxn)
		m.notice = "the picture follows the last statement again"
	default:
		m.driver.Choose(txns[max(at+direction, 0)])
	}
	m.closeResultPicture()
}

// explain handles the key e. If the screen has the summary of an account, e shows or hides its
// numbered steps. Otherwise e runs WHY. It also does so while a session waits and the account's
// transaction has not ended, because the user is then more likely to wonder about that session.
func (m *model) explain() tea.Cmd {
	step := &m.scene.Step
	focus := m.ui.Focus
	account := step.Facts.Account
	// An overlay would cover the answer.
	m.overlays.close()
	hasAccountSteps := account != nil && len(account.Steps) > 0
	// The account's transaction may also have ended as a deadlock victim.
	hasTxnEnded := step.IsEnding || step.IsVictim
	hasWaitingSession := step.Waiting != nil
	isAboutWait := focus.Panel == screen.Sessions || (hasWaitingSession && !hasTxnEnded)
	saga := step.Facts.AnnouncedSaga
	isAboutSaga := saga != "" && !m.ui.State.ShowsSteps
	// The Raft view is about its election if that is still open, or if no transaction has run.
	raft := m.scene.Raft
	isAboutRange := raft != nil && (raft.Table.Leader == "" || !hasAccountSteps) && !m.ui.State.ShowsSteps
	if hasAccountSteps && !isAboutWait && !isAboutSaga && !isAboutRange {
		m.ui.State.ShowsSteps = !m.ui.State.ShowsSteps
		return nil
	}
	hasTxnInDiagram := m.scene.Txn != 0
	var st lang.Why
	switch {
	case focus.Panel == screen.Sessions && focus.Item < len(m.scene.Sessions):
		st = lang.Why{Session: m.scene.Sessions[focus.Item].Name}
		// The answer takes the place of the list of sessions.
		m.ui.Focus = defaultFocus
	case hasWaitingSession:
		newestSession := step.Waiting[len(step.Waiting)-1]
		st = lang.Why{Session: newestSession}
	case isAboutSaga:
		st = lang.Why{Session: saga}
	case isAboutRange:
		st = lang.Why{Session: raft.Table.Range}
	case hasTxnInDiagram:
		st = lang.Why{HasTxn: true, Txn: lang.TxnID(m.scene.Txn)}
	default:
		m.notice = "there is nothing to explain yet"
		return nil
	}
	if m.load != nil {
		// A new job would wait for the end of the LOAD, so the LOAD's own job runs the statement.
		return m.runAtOnce([]lang.Statement{{Node: st}})
	}
	return m.submit(func(d *drive.Driver) error {
		// Look runs st outside any session, and shows the result in the picture's place.
		d.Look(st)
		return nil
	})
}
