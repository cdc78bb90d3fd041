package tui

import (
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/tui/internal/screen"
)

// commandLine opens with a colon, and closes after one line, which runs at once. The prompt
// (prompt.go) is the same text field, kept open.
type commandLine struct {
	m      *model
	parser lang.Parser
}

// openCommand opens the command line with text, and pauses playback.
func (m *model) openCommand(text string) {
	m.pause()
	m.openEditor(text)
}

// openEditor opens the text field of the command line and the prompt.
func (m *model) openEditor(text string) {
	m.killDialog.close()
	// The letters so far were shortcuts, and not the start of a statement.
	m.detector.reset()
	m.closeCoveringOverlays()
	m.editor.open(text)
}

// closeCoveringOverlays closes the texts and diagrams, which would cover the next result.
func (m *model) closeCoveringOverlays() {
	*m.overlays = slices.DeleteFunc(*m.overlays, func(o screen.Overlay) bool {
		return o.Kind == screen.Words || o.Kind == screen.TxnDiagram
	})
}

// closeCommand closes the command line or the prompt.
func (m *model) closeCommand() {
	m.editor.close()
	m.prompt.isOpen = false
}

func (c *commandLine) mode() mode {
	m := c.m
	return mode{
		name: "command line", otherKey: m.editor.edit, paste: m.prompt.handlePaste,
		bindings: slices.Concat(
			[]binding{{keys: "enter ctrl+j", cmd: c.enter, hint: "run"}},
			m.editor.bindings(),
			[]binding{m.resultList.emptyLineBinding(m.ui.Command.Text == "")},
			[]binding{{keys: "esc", do: m.closeCommand, hint: "close"}},
		),
	}
}

// enter runs the command line, unless it answers the script's open question. A line that does
// not parse stays open, with the cursor at the error.
func (c *commandLine) enter() tea.Cmd {
	m, line := c.m, c.m.ui.Command.Text
	m.closeCoveringOverlays()
	if lines := m.prompt.takeJoinedLines(); lines != nil {
		return c.enterJoinedLines(lines)
	}
	if cmd, handled := m.enterScriptInput(line); handled {
		return cmd
	}
	// The line is parsed as complete, because SQL cannot continue on a second line here.
	c.parser.SetNames(m.scene.Names)
	stmts, errs := c.parser.Alone(line)
	if len(stmts)+len(errs) == 0 {
		// The line is empty, or only a comment.
		m.closeCommand()
		return nil
	}
	if len(errs) > 0 {
		m.ui.Command.Note = lang.Escape(errs[0].Message)
		m.ui.Command.Cursor = columnOffset(line, errs[0].Pos.Col)
		return nil
	}
	m.addToHistory(line)
	return c.run(stmts)
}

// enterJoinedLines runs the statements of a joinedPaste as one line. None of them runs if the last is incomplete.
func (c *commandLine) enterJoinedLines(lines []string) tea.Cmd {
	m, reader := c.m, input.NewPrompt()
	if refusal := m.prompt.beginPaste(reader, lines); refusal != nil {
		m.closeCommand()
		return m.prompt.refuse(refusal)
	}
	var stmts []lang.Statement
	for _, entry := range reader.ReadAll(lines) {
		if !entry.HasMultiLineString {
			m.addToHistory(entry.Text)
		}
		stmts = append(stmts, entry.Stmts...)
	}
	return c.run(slices.DeleteFunc(stmts, isPastedOutput))
}

// run closes the command line, and runs its statements.
func (c *commandLine) run(stmts []lang.Statement) tea.Cmd {
	m := c.m
	m.closeCommand()
	if len(stmts) == 0 {
		return nil
	}
	if name, ok := m.lessonNamed(stmts); ok {
		return m.startLesson(name)
	}
	if m.quitDialog.openForStatement(stmts) {
		return nil
	}
	return m.runAtOnce(stmts)
}

// enterScriptInput handles a line that answers the script's question, or is the number of a step to
// go to. "#3" is always a step, even at a question that 3 would answer.
func (m *model) enterScriptInput(line string) (cmd tea.Cmd, handled bool) {
	if !strings.HasPrefix(line, "#") && m.answerInput.enterAnswer(line) {
		return nil, true
	}
	step, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(line, "#")))
	if err != nil {
		return nil, false
	}
	m.closeCommand()
	return m.seek(step), true
}

func (m *model) addToHistory(line string) {
	if err := m.world.History.Add(line); err != nil {
		m.world.historyPath = ""
		m.notice = lang.Escape("cannot save the history: " + err.Error())
	}
	m.editor.stopBrowsingHistory()
}

// columnOffset converts a 1-based column of line to a byte offset.
func columnOffset(line string, col int) int {
	// The conversion loses nothing, because the text field holds only valid UTF-8.
	runes := []rune(line)
	numBefore := min(max(col-1, 0), len(runes))
	return len(string(runes[:numBefore]))
}
