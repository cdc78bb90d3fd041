package tui

import (
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/internal/schedule/pasted"
	"conclave/internal/sessionapi/input"
	"conclave/internal/text/kvtext"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
	"conclave/tui/internal/screen"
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
	m.closeCoveringOverlays()
	text, note, err := p.joinPastedSchedule(lineEndings.Replace(text))
	if err != nil {
		p.paste = pasteNotice{line: m.ui.Command.Text, notice: err.Error(), isError: true}
		m.notice = err.Error()
		return nil
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = kvtext.EscapeExceptTabs(line)
	}
	if refusal := p.checkPaste(lines); refusal != nil {
		p.showRefusal(refusal)
		return nil
	}
	m.notice = lang.Escape(note)
	p.paste = pasteNotice{line: text, notice: m.notice}
	p.numPastes++
	if p.isOpen {
		return p.pasteLines(lines)
	}
	if !m.ui.Command.Open {
		p.open("")
		// Several lines run without playing.
		p.hasPastedNewline = len(lines) > 1
	}
	// "bob: GET x" runs the rest of its line in the session bob. As Pasted joins the lines, it
	// therefore puts the current session's name before the next one: "bob: GET x; main: GET y".
	joinedLines := lang.Pasted(strings.TrimRight(text, "\n"), currentSession(m.scene.Sessions))
	if fits := m.editor.field.insert(kvtext.EscapeExceptTabs(joinedLines)); !fits {
		m.notice = "the paste is too long for one line: put the text in a file, and SOURCE it"
	}
	p.pastedText = m.ui.Command.Text
	m.editor.clearCompletions()
	return nil
}

// checkPaste returns why none of the lines of a paste may run, or nil.
func (p *promptLine) checkPaste(pasted []string) *input.Refusal {
	reader, field := p.reader, p.m.ui.Command
	if field.Open && !p.isOpen {
		// The command line continues no statement of the prompt.
		reader = input.NewPrompt()
	}
	// At the open prompt, the first line break enters all that the field has. Otherwise the lines are joined there.
	lines, endsInField := slices.Clone(pasted), len(pasted)-1
	if p.isOpen {
		endsInField = 0
	}
	lines[0] = field.Text[:field.Cursor] + lines[0]
	lines[endsInField] += field.Text[field.Cursor:]
	if refusal := reader.CheckLengths(lines, maxLineLen); refusal != nil {
		return refusal
	}
	return reader.BeginPaste(lines)
}

// showRefusal lists the errors of a paste in an overlay.
func (p *promptLine) showRefusal(refusal *input.Refusal) {
	m := p.m
	const indent = "  "
	width := screen.WordsWidth(m.w)
	text := phrase.Wrap(refusal.Summary(), width)
	for _, e := range refusal.Errors {
		for i, line := range phrase.Wrap(e.Place()+": "+e.Message, width-len(indent)) {
			text = append(text, onlyIf(i > 0, indent)+line)
		}
	}
	text = append(text, phrase.Wrap(refusal.Advice(), width)...)
	m.notice = ""
	m.overlays.push(screen.Overlay{Kind: screen.Words, Title: "paste refused", MayCoverCaption: true, Text: text})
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
func (p *promptLine) pasteLines(lines []string) tea.Cmd {
	m := p.m
	var cmds []tea.Cmd
	m.editor.clearCompletions()
	for i, line := range lines {
		isComplete := i < len(lines)-1
		if !isComplete && line == "" {
			break
		}
		m.editor.field.insert(line)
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
func singleLine(text string) string {
	text = strings.TrimRight(lineEndings.Replace(text), "\n")
	return lang.Escape(lang.OneLine(kvtext.TabsAsSpaces(text)))
}

// lineEndings converts line endings to "\n".
var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")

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
	line, note, err = pasted.Schedules(m.ui.Command.Text, text)
	if line == "" {
		// The text has no schedule, or err says why it cannot be read.
		return text, "", err
	}
	m.editor.setText("")
	return line, note, nil
}
