package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/screen"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// promptLine is the prompt. Unlike the command line, it stays open after a line, and plays its
// lines message by message (line_playback.go). Its text is in the model's lineEditor, and its keys
// are in prompt_keys.go.
type promptLine struct {
	m *model

	// isOpen is set while the prompt has the text field, ui.Command, which it shares with the
	// command line.
	isOpen bool
	// isInUse is set if the prompt keeps its row while it is closed, and esc returns to it.
	isInUse bool
	// hasUnsaved is set if a line has changed the cluster since the last SAVE.
	hasUnsaved bool
	// hasPastedNewline is set if the line was pasted with a newline. Such a line does not play.
	hasPastedNewline bool
	numPastes        int
	pastedText       string // the line as the latest paste has left it
	joined           joinedPaste
	// followsRefusal is set from a refused paste until the next statement. Tab types nothing meanwhile, because the
	// user would take an earlier fix for that of the paste.
	followsRefusal bool

	label  string        // the text before the line, such as "kv> "
	draft  string        // the line while the prompt is closed
	reader *input.Prompt // holds the earlier lines of an unfinished SQL statement

	// firstCommit is the suggested commit. There is none once the cluster has data, or is set up
	// for an exercise.
	firstCommit firstCommit
	paste       pasteNotice // how a pasted schedule was read, or why it was rejected
}

// open opens the prompt with text on its line. On a server, where clients run the transactions, it
// opens the command line instead.
func (p *promptLine) open(text string) {
	m := p.m
	// The user may type ahead while a line plays.
	if m.playback.state != linePlaying {
		m.pause()
	}
	m.openEditor(text)
	p.isOpen = m.server == nil
	p.draft = ""
}

// close switches to the single keys, and keeps the line for reopen.
func (p *promptLine) close() {
	if p.isInUse {
		p.draft = p.m.ui.Command.Text
	}
	p.m.closeCommand()
}

// reopen closes the list or the table in the picture's place, and opens the prompt again. An
// enlarged card stays, so that the user can watch it while typing.
func (p *promptLine) reopen() (cmd tea.Cmd) {
	m := p.m
	if m.showsTable() {
		cmd = m.closeTableOrChart()
	}
	m.filter.clearEvents()
	if !m.ui.State.IsCardEnlarged() || m.isListSelected() {
		m.clearSelection()
	}
	p.open(p.draft)
	return cmd
}

// clear handles ctrl-l, which does what the line "clear" does, and redraws the screen.
func (p *promptLine) clear() tea.Cmd {
	m := p.m
	if m.ui.Focus.Panel == screen.Events {
		m.ui.Focus = defaultFocus
	}
	return tea.Batch(m.closeTableOrChart(), redraw())
}

// switchToCommandLine replaces the prompt by the command line. The prompt stays in use only if it
// has run a line.
func (p *promptLine) switchToCommandLine() {
	p.m.closeCommand()
	p.isInUse = p.hasEnteredLine()
	p.m.openCommand("")
}

func (p *promptLine) hasEnteredLine() bool { return p.reader.NumLines() > 0 }

// continuesSQL reports whether the line continues an unfinished SQL statement.
func (p *promptLine) continuesSQL() bool { return p.reader.IsOpen() }

// isEmpty reports whether nothing of a statement has been typed.
func (p *promptLine) isEmpty() bool { return p.m.ui.Command.Text == "" && !p.continuesSQL() }

// interrupt discards the line, or else stops what is running.
func (p *promptLine) interrupt() {
	m := p.m
	switch {
	case !p.isEmpty():
		p.reader.Discard()
		p.joined = joinedPaste{}
		p.hasPastedNewline = false
		m.editor.open("")
	case m.jobs.isBusy || m.playback.state == linePlaying:
		m.stop()
	default:
		m.notice = "Use Ctrl-D or QUIT to exit."
	}
}

// enter runs the line as the REPL would, unless it answers the script's question or names a step to
// go to.
func (p *promptLine) enter() tea.Cmd {
	if lines := p.takeJoinedLines(); lines != nil {
		return p.enterJoinedLines(lines)
	}
	m, line := p.m, p.m.ui.Command.Text
	paste := p.paste
	p.paste = pasteNotice{}
	if isUnedited := paste.isAbout(line); isUnedited {
		m.notice = paste.notice
		// A rejected paste is not inserted, so the line has only what was typed before it, such as
		// "PLAY ". The first enter repeats the reason, instead of hiding it behind a syntax error.
		if paste.isError {
			return nil
		}
	}
	if !p.isEmpty() && !p.continuesSQL() && m.hasScript() {
		if cmd, handled := m.enterScriptInput(line); handled {
			return cmd
		}
	}
	// The user has typed a single key's q, as the help lists it.
	if strings.TrimSpace(line) == "q" && !p.continuesSQL() && !p.hasPastedNewline {
		m.editor.setText("")
		return m.quitDialog.open()
	}
	return p.parseAndRun(line)
}

// parseAndRun clears the prompt, and runs the statements that text completes.
func (p *promptLine) parseAndRun(text string) tea.Cmd {
	m := p.m
	isPasted := p.hasPastedNewline
	if !isPasted {
		// From now on, an invalid line is an error, and not output that was pasted along.
		p.reader.EndTranscript()
	}
	p.isInUse = true
	p.hasPastedNewline = false
	m.editor.setText("")
	line := drive.Line{IsPasted: isPasted}
	if isPasted && text == p.pastedText {
		line.Paste = p.numPastes
	}
	var cmds []tea.Cmd
	if !isPasted { // the lines of a paste may be ahead of the screen
		p.reader.SetNames(m.scene.Names)
	}
	for _, entry := range p.reader.Add(text) {
		cmds = append(cmds, p.runEntry(entry, line))
	}
	return tea.Batch(cmds...)
}

// runEntry runs a complete entry. line says whether it was pasted.
func (p *promptLine) runEntry(entry input.Entry, line drive.Line) tea.Cmd {
	m, stmts := p.m, entry.Stmts
	if entry.HasMultiLineString {
		m.editor.stopBrowsingHistory()
	} else {
		m.addToHistory(entry.Text)
	}
	// The shell's "clear" removes the table or chart.
	if entry.IsClear {
		return m.submit(func(d *drive.Driver) error { d.CloseChart(); return nil })
	}
	if len(stmts) == 0 || isPastedOutput(stmts[0]) {
		return nil
	}
	if name, ok := m.lessonNamed(stmts); ok {
		return m.startLesson(name)
	}
	if !line.IsPasted && m.quitDialog.openForStatement(stmts) {
		return nil
	}
	if slices.ContainsFunc(stmts, drive.ChangesCluster) {
		// The user may quit before the results arrive.
		p.hasUnsaved = true
	}
	line.Text = kvtext.TabsAsSpaces(entry.Text)
	line.Stmts = stmts
	return m.playLine(line)
}

// isPastedOutput reports whether st is a line of output that was pasted with its statements.
func isPastedOutput(st lang.Statement) bool {
	bad, isInvalid := st.Node.(lang.Invalid)
	// Answer holds the line only if it looks like output.
	return isInvalid && bad.Err.Answer != ""
}

// copyToScreen passes the prompt's state to the screen, for the next frame.
func (p *promptLine) copyToScreen() {
	m := p.m
	shown := screen.Prompt{
		IsShown: p.isOpen || p.isInUse, IsOpen: p.isOpen, Label: p.label, Draft: kvtext.TabsAsSpaces(p.draft),
	}
	if p.continuesSQL() {
		shown.Label = prompt.Continuation(p.label)
		shown.EarlierLines = kvtext.TabsAsSpaces(lang.OneLine(p.reader.Held()))
	}
	shown.SearchLabel = m.editor.searchLabel()
	if p.isOpen && p.isEmpty() && shown.SearchLabel == "" {
		shown.Suggestion, shown.Purpose = p.suggestion()
	}
	if p.isOpen {
		shown.Invitation = p.firstCommit.invitation
	}
	// Without a suggested commit, the screen must not suggest a first statement of its own.
	shown.HidesExample = !p.firstCommit.exists()
	shown.Note = p.partitionOrClockNote()
	shown.Buttons = m.faultButtons()
	shown.IsClockHeld = m.isClockHeld
	m.ui.State.Prompt = shown
}

// updateFromSessions takes the prompt's label and suggestion from the sessions, which no job may be
// using.
func (p *promptLine) updateFromSessions(sess *session.Sessions) {
	// The label shows the current session and its transaction.
	p.label = prompt.Text(sess.Standing())
	p.firstCommit = suggestCommit(sess)
}

// trackUnsavedWork notes the changes and the SAVE statements among the results of a job.
func (p *promptLine) trackUnsavedWork(results []session.Result) {
	for _, r := range results {
		save, isSave := r.Stmt.(lang.Save)
		// SAVE HISTORY does not keep the run.
		hasSavedRun := isSave && !save.History && r.Error == nil
		switch {
		case hasSavedRun && p.m.status.IsRevisit:
			p.hasUnsaved = true
			p.m.notice = "the file ends at this step: " +
				"to save the whole run, press enter and SAVE again"
		case hasSavedRun:
			p.hasUnsaved = false
		case p.hasEnteredLine() && drive.ChangesCluster(lang.Statement{Node: r.Stmt}):
			// Changes before the first line do not count: they are the script's, which can run
			// again.
			p.hasUnsaved = true
		}
	}
}

// partitionOrClockNote returns a sentence on what a partition does not stop, or why time does not
// pass.
func (p *promptLine) partitionOrClockNote() string {
	m := p.m
	var drops []string
	for _, msg := range m.scene.Network.Messages {
		if m.faultMenu().crossesPartition(msg) {
			drops = append(drops, "DROP "+messageName(&msg))
		}
	}
	switch {
	case !p.isInUse || m.load != nil:
		return ""
	case drops != nil && m.hasLineInFlight():
		return "messages already sent still arrive, unless you pause and " + phrase.And(drops)
	case m.hasLineInFlight():
		// The screen describes a pause elsewhere.
		return ""
	case m.status.NeedsTime && m.isClockHeld:
		return "the clock is held, and a timer is waiting: ctrl-o lets time run"
	case m.status.NeedsTime:
		return "a timer is waiting: space lets time run"
	}
	// The driver may know another reason why time has stopped.
	return m.status.Note
}
