package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
)

// A dialog asks for confirmation in the row of notices. The key that opened it may have been meant
// as text: a user who types "quit" or "KILL n1" among the single keys opens a dialog with the first
// letter. So a key that is neither yes nor no closes the dialog, and goes on to the statement
// detector, which has kept that first letter. After an answer, the detector forgets the letter.

// quitDialog asks before the dashboard quits and loses work.
type quitDialog struct {
	m      *model
	isOpen bool
	// typedQuit is the QUIT statement that has opened the dialog, or nil if a key has.
	typedQuit []lang.Statement
}

// open quits, unless that would lose work done at the prompt. It asks first then. A server that a
// class is using counts down instead.
func (d *quitDialog) open() tea.Cmd {
	m := d.m
	if m.server != nil && m.server.maybeStartCountdown() {
		return nil
	}
	isWorkKept := m.world.returnsToREPL || m.world.hasDataDir || m.isInCounterexample()
	if isWorkKept || !m.prompt.hasUnsaved {
		return m.quit()
	}
	d.ask(nil, "quit without saving? y quits, esc stays. SAVE run.kv would keep this run")
	return nil
}

// openForStatement asks, and reports true, if a typed line is a QUIT that would lose work. After DASHBOARD, that
// statement ends the whole program, whereas the user may only want to return to the plain prompt.
func (d *quitDialog) openForStatement(stmts []lang.Statement) bool {
	m := d.m
	_, isQuit := stmts[0].Node.(lang.Quit)
	hasWork := m.prompt.hasUnsaved || m.world.hasTxnFromREPL
	endsREPL := isQuit && m.world.returnsToREPL && !m.isInCounterexample()
	if !endsREPL || !hasWork || m.world.hasDataDir {
		return false
	}
	d.ask(stmts, "quit without saving? y quits, esc stays. The line q returns to the prompt")
	return true
}

func (d *quitDialog) ask(typedQuit []lang.Statement, question string) {
	d.m.pause()
	d.isOpen = true
	d.typedQuit = typedQuit
	d.m.notice = question
}

func (d *quitDialog) confirm() tea.Cmd {
	if d.typedQuit != nil {
		return d.m.runAtOnce(d.typedQuit)
	}
	return d.m.quit()
}

func (d *quitDialog) mode() mode {
	m, detector := d.m, &d.m.detector
	answer := func() {
		d.isOpen = false
		detector.reset()
	}
	return mode{
		name: "quit dialog", isOff: !d.isOpen, hidesLowerHints: true,
		bindings: []binding{
			{keys: "y Y ctrl+c", do: answer, cmd: d.confirm, hint: "quit"},
			// ctrl-d is the prompt's key for quitting.
			{keys: "ctrl+d", when: m.isEditing, do: answer, cmd: d.confirm},
			{keys: "esc n", do: answer, hint: "stay"},
			// A second q repeats the question.
			{keys: "q", when: func() bool { return !m.isEditing() }, cmd: d.open},
		},
		onUnhandled: func() {
			d.isOpen = false
			// If more letters follow, q begins a typed word, such as "quit".
			detector.startWordAtLastLetter()
		},
	}
}

// killDialog asks before the key K kills a node.
type killDialog struct {
	m    *model
	node string // "" while the dialog is closed
}

// open asks about the focused node, if there is one.
func (d *killDialog) open() {
	m := d.m
	node := m.focusedNode()
	if node == nil {
		m.notice = noNodeNotice
		return
	}
	d.node = node.Name
	// Selecting the node highlights its card.
	m.selectNode(m.ui.Focus.Item)
	m.pause()
	m.notice = "kill " + d.node + "? y or K confirms, n or esc cancels"
}

func (d *killDialog) isOpen() bool { return d.node != "" }

func (d *killDialog) close() { d.node = "" }

func (d *killDialog) mode() mode {
	m := d.m
	node := d.node
	detector := &d.m.detector
	answer := func() {
		d.close()
		detector.reset()
	}
	kill := func() tea.Cmd { return m.runText("KILL " + node) }
	return mode{
		name: "kill dialog", isOff: !d.isOpen(), hidesLowerHints: true,
		bindings: []binding{
			{keys: "y Y K enter", do: answer, cmd: kill, hint: "kill " + node},
			{keys: "esc n N", do: answer, hint: "cancel"},
		},
		onUnhandled: func() {
			d.close()
			// The time spent on reading the dialog does not end a word that begins with K.
			detector.ignoreGap()
		},
	}
}
