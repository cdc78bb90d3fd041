package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/schedule/pasted"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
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
	lines, tail := p.linesWith(text)
	if refusal := p.checkPaste(lines); refusal != nil {
		return p.refuse(refusal)
	}
	m.notice = lang.Escape(note)
	p.paste = pasteNotice{line: text, notice: m.notice}
	p.numPastes++
	p.joined = joinedPaste{}
	if p.isOpen {
		return p.pasteLines(lines, tail)
	}
	if !m.ui.Command.Open {
		p.open("")
		// Several lines run without playing.
		p.hasPastedNewline = len(lines) > 1
	}
	p.joinLines(lines, tail)
	return nil
}

// linesWith returns the lines that the field has once text is inserted at its cursor. The last line ends in
// tail, which is the text after the cursor.
func (p *promptLine) linesWith(text string) (lines []string, tail string) {
	field := p.m.ui.Command
	head, tail := field.Text[:field.Cursor], field.Text[field.Cursor:]
	if p.joined.isShownAs(head) && strings.Contains(text, "\n") {
		head = strings.Join(p.joined.lines, "\n")
	}
	for line := range strings.SplitSeq(head+text+tail, "\n") {
		lines = append(lines, kvtext.EscapeExceptTabs(line))
	}
	return lines, tail
}

// joinedPaste is a paste of several lines that waits for Enter. The field shows it as one line, which cannot say all
// that the lines do: PLAY takes the rest of its line, for example. So Enter runs the lines, unless the user has
// edited the field.
type joinedPaste struct {
	lines []string
	text  string
}

func (j joinedPaste) isShownAs(text string) bool { return j.lines != nil && j.text == text }

// joinLines shows the lines of a paste in the field, without running them.
func (p *promptLine) joinLines(lines []string, tail string) {
	text := input.Join(lines, currentSession(p.m.scene.Sessions))
	text = kvtext.EscapeExceptTabs(text)
	if len(text) > maxLineLen {
		p.m.notice = "the paste is too long for one line: put the text in a file, and SOURCE it"
		return
	}
	if input.HasSeveralLines(lines) {
		p.joined = joinedPaste{lines: lines, text: text}
	}
	p.showPastedLine(text, tail)
}

// takeJoinedLines returns the lines that the field stands for, or nil if it is an ordinary line.
func (p *promptLine) takeJoinedLines() []string {
	joined := p.joined
	p.joined = joinedPaste{}
	if !joined.isShownAs(p.m.ui.Command.Text) {
		return nil
	}
	return joined.lines
}

// enterJoinedLines runs the lines of a joinedPaste at the prompt.
func (p *promptLine) enterJoinedLines(lines []string) tea.Cmd {
	if lines[len(lines)-1] != "" {
		lines = append(lines, "")
	}
	// Enter has completed the last line, which may only now turn out to be wrong.
	if refusal := p.checkPaste(lines); refusal != nil {
		p.m.editor.setText("")
		p.hasPastedNewline = false
		return p.refuse(refusal)
	}
	return p.pasteLines(lines, "")
}

// showPastedLine puts a line into the field, with the cursor before tail if the line ends in that.
func (p *promptLine) showPastedLine(line, tail string) {
	p.m.editor.setText(line)
	p.m.ui.Command.Cursor = len(strings.TrimSuffix(line, tail))
	p.pastedText = line
}

// checkPaste returns why none of the lines of a paste may run, or nil.
func (p *promptLine) checkPaste(lines []string) *input.Refusal {
	reader := p.reader
	if p.m.ui.Command.Open && !p.isOpen {
		// The command line continues no statement of the prompt.
		reader = input.NewPrompt()
	}
	return p.beginPaste(reader, lines)
}

// beginPaste prepares a reader for the lines of a paste, and returns why none of them may run, or nil.
func (p *promptLine) beginPaste(reader *input.Prompt, lines []string) *input.Refusal {
	if refusal := reader.CheckLengths(lines, maxLineLen); refusal != nil {
		return refusal
	}
	reader.Session = currentSession(p.m.scene.Sessions)
	reader.SetNames(p.m.scene.Names)
	return reader.BeginPaste(lines)
}

// refuse shows why a paste does not run, and tells the sessions which writes they lack.
func (p *promptLine) refuse(refusal *input.Refusal) tea.Cmd {
	m := p.m
	p.showRefusal(refusal)
	if m.load != nil || m.server != nil {
		return nil
	}
	return m.submitEvenIfQueueFull(func(d *drive.Driver) error {
		d.Player().RefusePaste(refusal.Stmts)
		return nil
	})
}

// showRefusal lists the errors of a paste in an overlay.
func (p *promptLine) showRefusal(refusal *input.Refusal) {
	m := p.m
	const indent = "  "
	width := screen.WordsWidth(m.w)
	text := phrase.Wrap(refusal.Summary(), width)
	for _, e := range refusal.Errors {
		parts := e.Description()
		parts[0] = e.Place() + ": " + parts[0]
		if e.Fix != "" {
			parts = append(parts, "fix: "+e.Fix)
		}
		first := len(text)
		for _, part := range parts {
			for _, line := range phrase.Break(part, width-len(indent)) {
				text = append(text, onlyIf(len(text) > first, indent)+line)
			}
		}
	}
	text = append(text, phrase.Wrap(refusal.Advice(), width)...)
	m.notice = ""
	p.followsRefusal = true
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

// pasteLines runs the complete lines of a paste, without playing them. It leaves the last line in the field, with the
// cursor before tail.
func (p *promptLine) pasteLines(lines []string, tail string) tea.Cmd {
	var cmds []tea.Cmd
	complete, last := lines[:len(lines)-1], lines[len(lines)-1]
	for _, line := range complete {
		p.showPastedLine(line, "")
		p.hasPastedNewline = true
		cmds = append(cmds, p.enter())
		p.hasPastedNewline = false
		// A line such as LESSON closes the prompt.
		if !p.isOpen {
			return tea.Batch(cmds...)
		}
	}
	if last != "" {
		p.showPastedLine(last, tail)
		// Only a paste without any newline plays like a typed line.
		p.hasPastedNewline = len(complete) > 0
	}
	return tea.Batch(cmds...)
}

// singleLine joins and escapes text for a one-line field. A newline ends a statement, except in
// SQL.
func singleLine(text string) string {
	text = strings.TrimRight(lineEndings.Replace(text), "\n")
	return kvtext.EscapeUnsafe(lang.OneLine(kvtext.TabsAsSpaces(text)))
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
