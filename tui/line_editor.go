package tui

import (
	"strings"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/terminal"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/widget"
	"conclave/util/text/phrase"
)

// maxLineLen limits the text of a field, in bytes.
const maxLineLen = 64 << 10

// textField edits a screen.Input.
type textField struct {
	*screen.Input
	killed string // the text that Ctrl-K or a similar key has cut, which Ctrl-Y inserts
}

// insert inserts text at the cursor, and reports whether it did. Text that would exceed maxLineLen
// is rejected as a whole, because a truncated statement might still parse.
func (f *textField) insert(text string) bool {
	if len(f.Text)+len(text) > maxLineLen {
		return false
	}
	line := widget.Line{Text: f.Text, Cursor: f.Cursor}.Insert(text)
	f.Text, f.Cursor = line.Text, line.Cursor
	return true
}

// edit handles a character, or a key that moves the cursor or changes the text.
func (f *textField) edit(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	if isText(msg) {
		f.insert(singleLine(msg.Text))
		return nil, true
	}
	line := widget.Line{Text: f.Text, Cursor: f.Cursor, Killed: f.killed}.Edit(msg)
	if len(line.Text) <= maxLineLen {
		f.Text, f.Cursor = line.Text, line.Cursor
		f.killed = line.Killed
	}
	return nil, true
}

// isText reports whether a key types a character.
func isText(msg tea.KeyPressMsg) bool { return msg.Text != "" }

// firstRune returns the character that a key types, without any combining marks.
func firstRune(msg tea.KeyPressMsg) rune {
	r, _ := utf8.DecodeRuneInString(msg.Text)
	return r
}

// lineEditor edits the line of the prompt and of the command line. It adds the history and
// completion to a text field.
type lineEditor struct {
	field textField       // edits line.Input
	line  *screen.Command // is part of the model's screen.UI
	world *World          // has the history and the completer
	jobs  *jobQueue       // tells whether a job is using the cluster, which completion reads

	// historyIndex is the index of the entry on the line. The draft counts as one more entry after
	// the newest.
	historyIndex int
	// draft is the line as it was typed, before an entry of the history replaced it.
	draft  string
	search *historySearch // nil unless a search is in progress

	wordStart int // byte offset of the word that is being completed
	// awaitsCompletion is set if the last key was a tab, which is repeated when the running job
	// returns.
	awaitsCompletion bool
}

func (e *lineEditor) bindings() []binding {
	hasCandidates := func() bool { return len(e.line.Candidates) > 0 }
	return []binding{
		{keys: "esc", when: hasCandidates, do: e.clearCompletions},
		{keys: "tab", do: func() { e.complete(forward) },
			hint: "complete", help: "complete a word"},
		{keys: "shift+tab", do: func() { e.complete(backward) }},
		{keys: "up ctrl+p", do: func() { e.recall(backward) },
			label: "↑↓", hint: "history", help: "history"},
		{keys: "down ctrl+n", do: func() { e.recall(forward) }},
		{keys: "ctrl+r", do: func() { e.startSearch(backward) }, help: "search the history"},
		{keys: "ctrl+s", do: func() { e.startSearch(forward) }},
	}
}

// edit handles the keys that have no binding.
func (e *lineEditor) edit(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	old := e.line.Input
	e.field.edit(msg)
	if e.line.Text != old.Text {
		e.clearCompletions()
	} else if e.line.Cursor != old.Cursor {
		// The candidates are for the word that the cursor has left.
		e.line.Candidates = nil
		e.line.Chosen = noChoice
	}
	return nil, true
}

// open starts a new line with text.
func (e *lineEditor) open(text string) {
	e.close()
	e.line.Open = true
	e.stopBrowsingHistory()
	e.setText(text)
}

func (e *lineEditor) close() {
	*e.line = screen.Command{Chosen: noChoice}
	e.search = nil
}

// setText replaces the text, and moves the cursor to its end.
func (e *lineEditor) setText(text string) {
	e.line.Text, e.line.Cursor = text, len(text)
	e.clearCompletions()
}

// stopBrowsingHistory makes the line the draft, so that ↑ recalls the newest entry.
func (e *lineEditor) stopBrowsingHistory() { e.historyIndex = len(e.world.History.Lines) }

// recall shows the next older (backward) or newer (forward) entry of the history.
func (e *lineEditor) recall(direction int) {
	lines := e.world.History.Lines
	if e.historyIndex == len(lines) {
		e.draft = e.line.Text
	}
	index := e.historyIndex + direction
	if index < 0 || index > len(lines) {
		return
	}
	e.historyIndex = index
	if index == len(lines) {
		e.setText(e.draft)
		return
	}
	e.setText(lines[index])
}

// maxQueryLen limits the query of a search, in bytes.
const maxQueryLen = 1 << 10

// historySearch is an incremental search, as at the plain prompt.
type historySearch struct {
	query     string
	direction int

	// These are the line and the historyIndex from before the search.
	startLine  screen.Input
	startIndex int
}

// startSearch handles ctrl-r and ctrl-s. After the user has typed "KILL", each ctrl-r recalls the
// next older entry that contains KILL. If nothing is typed, or no entry contains it, an incremental
// search asks for a query.
func (e *lineEditor) startSearch(direction int) {
	lines := e.world.History.Lines
	isRecalled := e.historyIndex < len(lines) && lines[e.historyIndex] == e.line.Text
	if !isRecalled {
		// The line is typed or edited, so it is the new draft.
		e.draft = e.line.Text
		e.stopBrowsingHistory()
	}
	// find changes the line, so the start is noted first.
	search := &historySearch{
		direction: direction, startLine: e.line.Input, startIndex: e.historyIndex,
	}
	e.find(e.draft, e.historyIndex+direction, direction)
	hasNoMatch := e.historyIndex == len(lines)
	if e.draft == "" || hasNoMatch {
		e.search = search
	}
}

// searchMode edits the query of a search. Any other key ends the search, and acts on the line that
// was found.
func (e *lineEditor) searchMode() mode {
	s := e.search
	if s == nil {
		return mode{name: "search", isOff: true}
	}
	end := func() { e.search = nil }
	cancel := func() {
		e.undoSearch()
		end()
	}
	addText := func(text string) tea.Cmd {
		e.setQuery(s.query + singleLine(text))
		return nil
	}
	deleteLetter := func() { e.setQuery(s.query[:len(s.query)-phrase.LastLen(s.query)]) }
	return mode{
		name: "search", hidesLowerHints: true, onUnhandled: end, paste: addText,
		bindings: []binding{
			hintRow("enter", "run"),
			{keys: "ctrl+r", do: func() { e.findNext(backward) }, hint: "older"},
			{keys: "ctrl+s", do: func() { e.findNext(forward) }, hint: "newer"},
			{keys: "backspace ctrl+h", do: deleteLetter},
			{keys: "ctrl+g ctrl+c", do: cancel, hint: "cancel"},
			{keys: "esc", do: end, hint: "edit the line"},
		},
		otherKey: func(msg tea.KeyPressMsg) (tea.Cmd, bool) {
			if isText(msg) {
				addText(msg.Text)
			}
			return nil, isText(msg)
		},
	}
}

// setQuery goes on from the current match if the query has grown, and otherwise starts the search
// again.
func (e *lineEditor) setQuery(query string) {
	s := e.search
	if len(query) > maxQueryLen {
		return
	}
	// An empty query has no match to go on from.
	extendsMatch := s.query != "" && len(query) > len(s.query)
	s.query = query
	if !extendsMatch {
		e.undoSearch()
		// A search usually starts after the newest entry, so it goes backward even after ctrl-s.
		s.direction = backward
	}
	if query != "" {
		newest := len(e.world.History.Lines) - 1
		// The draft is not searched.
		e.findQuery(min(e.historyIndex, newest))
	}
}

func (e *lineEditor) undoSearch() {
	e.line.Input = e.search.startLine
	e.historyIndex = e.search.startIndex
}

func (e *lineEditor) findNext(direction int) {
	e.search.direction = direction
	e.findQuery(e.historyIndex + direction)
}

// findQuery shows the first entry from an index on that contains the query, with the cursor at the
// match.
func (e *lineEditor) findQuery(index int) {
	e.find(e.search.query, index, e.search.direction)
	if at := lastIndexFold(e.line.Text, e.search.query); at >= 0 {
		e.line.Cursor = at
	}
}

// find shows the first entry from an index on that contains text, if there is one.
func (e *lineEditor) find(text string, index, direction int) {
	lines := e.world.History.Lines
	for i := index; i >= 0 && i < len(lines); i += direction {
		if lastIndexFold(lines[i], text) >= 0 {
			e.historyIndex = i
			e.setText(lines[i])
			return
		}
	}
}

// searchLabel returns the text that replaces the line's label during a search, or "".
func (e *lineEditor) searchLabel() string {
	if e.search == nil {
		return ""
	}
	query := e.search.query
	if lastIndexFold(e.line.Text, query) < 0 {
		return "failed search " + query + ": "
	}
	return "search " + query + ": "
}

// lastIndexFold is like strings.LastIndex, but ignores case.
func lastIndexFold(s, substr string) int {
	for i := len(s) - len(substr); i >= 0; i-- {
		if strings.EqualFold(s[i:i+len(substr)], substr) {
			return i
		}
	}
	return -1
}

// maxCandidateWidth is the width of the widest word that completion offers.
const maxCandidateWidth = 50

// complete handles tab. It first inserts the candidates' common prefix, then lists the candidates,
// and then cycles through them in a direction.
func (e *lineEditor) complete(direction int) {
	line := e.line
	e.awaitsCompletion = e.jobs.isBusy
	if e.world.Complete == nil || e.jobs.isBusy {
		return
	}
	if n := len(line.Candidates); n > 0 {
		line.Chosen = cycleChoice(line.Chosen, direction, n)
		e.replaceWord(line.Candidates[line.Chosen])
		return
	}
	// prefix is the typed part of the word, and suffix is what follows a finished word, such as a
	// space.
	prefix, words, suffix := e.world.Complete(line.Text[:line.Cursor], maxCandidateWidth)
	e.wordStart = line.Cursor - len(prefix)
	if len(words) == 0 {
		return
	}
	commonPrefix := terminal.Shared(words)
	switch {
	case len(words) == 1:
		e.replaceWord(words[0] + suffix)
	case len(commonPrefix) > len(prefix):
		e.replaceWord(commonPrefix)
	default:
		line.Candidates = words
	}
}

// replaceWord replaces the word before the cursor, and hides the syntax error (Note).
func (e *lineEditor) replaceWord(word string) {
	line := e.line
	line.Text = line.Text[:e.wordStart] + word + line.Text[line.Cursor:]
	line.Cursor = e.wordStart + len(word)
	line.Note = ""
}

// clearCompletions hides the completions and the syntax error, which an edit has made stale.
func (e *lineEditor) clearCompletions() {
	e.line.Candidates = nil
	e.line.Chosen = noChoice
	e.line.Note = ""
}
