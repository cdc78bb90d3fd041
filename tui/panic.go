package tui

import (
	"sync/atomic"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/session/crashreport"
)

// recoveringModel quits the program at the first panic in a model or in its commands, and keeps the
// panic. Bubble Tea's own handler only prints it.
type recoveringModel struct {
	inner  tea.Model
	quit   func()
	caught atomic.Pointer[crashreport.Panic]
}

func (m *recoveringModel) Init() (cmd tea.Cmd) {
	m.try(func() { cmd = m.inner.Init() })
	return m.wrap(cmd)
}

func (m *recoveringModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	m.try(func() { m.inner, cmd = m.inner.Update(msg) })
	return m, m.wrap(cmd)
}

func (m *recoveringModel) View() (view tea.View) {
	m.try(func() { view = m.inner.View() })
	return view
}

// wrap returns a command that runs cmd, and the commands of its batch, through try.
func (m *recoveringModel) wrap(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	return func() (msg tea.Msg) {
		m.try(func() { msg = cmd() })
		// A batch is a slice, so the loop changes msg.
		batch, _ := msg.(tea.BatchMsg)
		for i := range batch {
			batch[i] = m.wrap(batch[i])
		}
		return msg
	}
}

// try calls f, unless there has been a panic. If f panics, try keeps the panic and quits.
func (m *recoveringModel) try(f func()) {
	defer func() {
		if recovered := recover(); recovered != nil {
			m.caught.CompareAndSwap(nil, crashreport.Capture(recovered))
			// quit blocks until the event loop receives it, and this may be the event loop.
			go m.quit()
		}
	}()
	if m.caught.Load() == nil {
		f()
	}
}
