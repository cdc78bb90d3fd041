package terminal

import (
	"slices"
	"strings"

	"github.com/chzyer/readline"

	"conclave/util/text/phrase"
)

// maxQuery is the longest search query, in glyphs. readline searches again for each one.
const maxQuery = 256

// search is the state of an incremental history search that is needed to draw or cancel it.
// readline does the searching, but does not expose its query.
type search struct {
	direction rune // readline.CharBckSearch or readline.CharFwdSearch
	query     string
	line      []rune // the line and cursor before the search
	cursor    int
}

func (e *editor) startSearch(direction rune) {
	e.loadHistory()
	e.search = &search{direction: direction, line: e.buf.line, cursor: e.buf.cursor}
	e.buf.press(direction)
}

// handleSearchKey handles a key during a search and reports whether it was consumed. Any other key
// ends the search and then acts on the line that was found.
func (e *editor) handleSearchKey(key string) bool {
	s := e.search
	switch key {
	case "ctrl+r", "ctrl+s":
		s.direction = readlineKeys[key]
		e.buf.press(s.direction)
	case "backspace", "ctrl+h":
		e.setQuery(s.query[:len(s.query)-phrase.LastLen(s.query)])
	case keyInterrupt, "ctrl+g":
		e.revertSearch()
		e.search = nil
	default:
		e.buf.sync()
		e.search = nil
		return false
	}
	return true
}

// setQuery continues the search if query extends the current query. Otherwise it starts again
// from the newest entry, so that Backspace returns to the most recent match.
func (e *editor) setQuery(query string) {
	s, b := e.search, e.buf
	old, now := b.glyphs.encode(s.query), b.glyphs.encode(query)
	now = now[:min(len(now), maxQuery)]
	if len(now) < len(old) || !slices.Equal(now[:len(old)], old) {
		e.revertSearch()
		s.direction, old = readline.CharBckSearch, nil
		b.press(s.direction)
	}
	s.query = b.glyphs.decode(now)
	b.press(now[len(old):]...)
}

// revertSearch ends readline's search and restores the original line. readline's own Ctrl-G would
// go back only as far as the latest Ctrl-R.
func (e *editor) revertSearch() {
	e.buf.set(e.search.line, e.search.cursor)
	e.buf.loadHistory(e.History.Lines)
}

// searchPrompt returns the text that replaces the prompt during a search.
func (e *editor) searchPrompt() string {
	line, query := e.buf.glyphs.decode(e.buf.line), e.search.query
	if !strings.Contains(strings.ToLower(line), strings.ToLower(query)) {
		return "failed search " + query + ": "
	}
	return "search " + query + ": "
}
