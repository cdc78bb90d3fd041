package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/drive"
)

// In a script, a step forward runs again what a step back has undone. Without a script, a step back
// undoes the user's own statement. It therefore says so, and a step forward restores that statement.

// undoStep goes back by one step of the script, or else by one typed statement.
func (m *model) undoStep() tea.Cmd { return m.goBack(m.stepUndoer()) }

// stepUndoer returns the move of undoStep.
func (m *model) stepUndoer() func(*drive.Driver) (bool, error) {
	if m.hasScript() {
		return (*drive.Driver).BackBeat
	}
	// A step forward may be pressed before the job returns.
	m.mayRedo = true
	return func(d *drive.Driver) (bool, error) {
		undone, err := d.Player().UndoStep()
		if undone == "" {
			return false, err
		}
		return true, noticeError("undone: " + undone + "; pgdn or → restores it")
	}
}

// redoStep restores what undoStep has last undone.
func (m *model) redoStep() tea.Cmd {
	return m.submit(func(d *drive.Driver) error {
		undoer := d.Player()
		if !undoer.CanRedo() {
			// The key has overtaken a step back through a PLAY, which undoes no statement.
			d.Player().Schedule().Forward()
			return nil
		}
		restored, err := undoer.RedoStep()
		if restored == "" {
			return err
		}
		return noticeError("restored: " + restored)
	})
}

// updateMayRedo asks the driver, unless it is busy.
func (m *model) updateMayRedo() {
	if !m.jobs.isBusy {
		m.mayRedo = m.driver.Player().CanRedo()
	}
}
