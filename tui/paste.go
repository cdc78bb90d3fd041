package tui

import (
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/internal/schedule/pasted"
	"conclave/repl/lang"
	"conclave/tui/scene"
)

// pasteNotice says how a pasted schedule was read, or why it could not be. The next key removes a
// notice, so Enter shows this one again beside the result, unless the line has been edited.
type pasteNotice struct {
	notice string // or ""
	line   string // the prompt's line after the paste
	// isError is set if the paste was rejected. Enter then does not run what was typed before the
	// paste, such as PLAY.
	isError bool
}

func (n pasteNotice) isAbout(line string) bool { return n.notice != "" && n.line == line }

// handlePaste gives pasted text to the prompt or the command line. If neither is open, it opens the
// prompt with the text as one line.
func (p *promptLine) handlePaste(text string) tea.Cmd {
	m := p.m
	text, note, err := p.joinPastedSchedule(text)
	if err != nil {
		p.paste = pasteNotice{line: m.ui.Command.Text, notice: err.Error(), isError: true}
		m.notice = err.Error()
		return nil
	}
	m.notice = lang.Escape(note)
	p.paste = pasteNotice{line: text, notice: m.notice}
	p.numPastes++
	if p.isOpen {
		return p.pasteLines(text)
	}
	if !m.ui.Command.Open {
		p.open("")
		// Several lines run without playing.
		p.hasPastedNewline = strings.ContainsAny(text, "\r\n")
	}
	// "bob: GET x" runs the rest of its line in the session bob. As Pasted joins the lines, it
	// therefore puts the current session's name before the next one: "bob: GET x; main: GET y".
	joinedLines := lang.Pasted(normalizeLines(text), currentSession(m.scene.Sessions))
	m.editor.field.insert(lang.Escape(joinedLines))
	p.pastedText = m.ui.Command.Text
	m.editor.clearCompletions()
	return nil
}

// currentSession returns the session that runs a statement without a session's name before it.
func currentSession(sessions []scene.Session) string {
	for _, s := range sessions {
		if s.Current {
			return s.Name
		}
	}
	const defaultSession = "main"
	return defaultSession
}

// pasteLines runs the complete lines of a paste, without playing them, and leaves the rest on the
// line.
func (p *promptLine) pasteLines(text string) tea.Cmd {
	m := p.m
	var cmds []tea.Cmd
	m.editor.clearCompletions()
	for line := range strings.Lines(lineEndings.Replace(text)) {
		line, isComplete := strings.CutSuffix(line, "\n")
		if fits := m.editor.field.insert(lang.Escape(line)); !fits {
			m.notice = "a pasted line is too long: put the text in a file, and SOURCE it"
			break
		}
		p.pastedText = m.ui.Command.Text
		followsPastedLine := len(cmds) > 0
		// Only a paste without any newline plays like a typed line.
		p.hasPastedNewline = isComplete || followsPastedLine
		// An earlier line, such as LESSON, may have closed the prompt.
		if isComplete && p.isOpen {
			cmds = append(cmds, p.enter())
			p.hasPastedNewline = false
		}
	}
	return tea.Batch(cmds...)
}

// singleLine joins and escapes text for a one-line field. A newline ends a statement, except in
// SQL.
func singleLine(text string) string { return lang.Escape(lang.OneLine(normalizeLines(text))) }

// lineEndings converts line endings to "\n", and tabs to spaces.
var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\t", " ")

// normalizeLines applies lineEndings, and drops trailing newlines.
func normalizeLines(text string) string {
	return lineEndings.Replace(strings.TrimRight(text, "\r\n"))
}

// joinPastedSchedule converts a textbook exercise. If the line so far and text have schedules, it
// clears the line, and returns statements for them, with a note on what was assumed. Otherwise it
// returns text as it is.
func (p *promptLine) joinPastedSchedule(text string) (line, note string, err error) {
	m := p.m
	isInsideLine := m.ui.Command.Cursor < len(m.ui.Command.Text)
	mayAnswerQuestion := m.questions.current != nil && p.isEmpty()
	isOtherInput := isInsideLine || mayAnswerQuestion || p.continuesSQL()
	if isOtherInput || len(text) > maxLineLen {
		return text, "", nil
	}
	// Unlike lineEndings, this keeps the tabs between a table's cells.
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	line, note, err = pasted.Schedules(m.ui.Command.Text, text)
	if line == "" {
		// The text has no schedule, or err says why it cannot be read.
		return text, "", err
	}
	m.editor.setText("")
	return line, note, nil
}
