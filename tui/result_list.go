package tui

import (
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/resultlog"
	"conclave/tui/internal/screen"
	"conclave/util/text/phrase"
)

// resultList is the list of all results, which @ opens. Looking at it changes nothing, so it
// submits no job, takes all keys, and holds playback while it is open.
type resultList struct {
	m *model
	// log is the driver's, as of the last job. Unlike the driver, it may be read at any time.
	log resultlog.Log
	// served takes the place of log on a server, and is otherwise nil.
	served *servedResults
	// heldTick is the tick of playback that has arrived while the list was open, or nil.
	heldTick *tick
}

// openBinding returns the row for the key that opens the list. If isOffered, the footer has the key
// once there are results.
func (l *resultList) openBinding(isOffered bool) binding {
	hasResults := l.served != nil || l.log.NumRows() > 0
	// The footer of a server has less room.
	hint := ifElse(l.served != nil, "list", "results")
	return binding{
		keys: "@", when: func() bool { return !l.m.isWelcomePage }, do: l.open,
		hint: onlyIf(isOffered && hasResults, hint), help: "list all results",
	}
}

// emptyLineBinding is openBinding for a text field. There @ is text after other text, or if it may
// begin the answer to a question.
func (l *resultList) emptyLineBinding(isEmpty bool) binding {
	q := l.m.questions.unanswered()
	mayBeginAnswer := q != nil && (len(q.Choices) == 0 || q.hasWordWithPrefix("@"))
	b := l.openBinding(true)
	b.when = func() bool { return isEmpty && !mayBeginAnswer && !l.m.isWelcomePage }
	return b
}

func (l *resultList) open() {
	log := l.log
	if l.served != nil {
		log = l.served.log
		// The list takes the waiting statements from the scene, which must be as new as the log.
		l.m.server.refreshScene()
		l.served.listedSessions = l.served.sessions
	}
	l.m.overlays.push(screen.ResultsOverlay(log, l.m.scene))
}

// overlay returns the list, or nil if it is closed. Other overlays may be above it.
func (l *resultList) overlay() *screen.Overlay {
	stack := *l.m.overlays
	if i := slices.IndexFunc(stack, func(o screen.Overlay) bool { return o.Kind == screen.AllResults }); i >= 0 {
		return &stack[i]
	}
	return nil
}

func (l *resultList) isOpen() bool { return l.overlay() != nil }

// update follows every message. It takes the driver's log, and lets playback go on if the list has
// closed. An open list gets the rows of jobs that were submitted before it opened, as by a paste.
func (l *resultList) update() tea.Cmd {
	m := l.m
	if l.served == nil && !m.isDriverAhead() {
		previous := l.log
		l.log = m.driver.Player().Results()
		if o := l.overlay(); o != nil && l.log != previous {
			screen.SetResults(o, l.log, m.scene)
		}
	}
	if l.served != nil && !l.isOpen() {
		l.served.listedSessions = nil
	}
	if held := l.heldTick; held != nil && !l.isOpen() {
		l.heldTick = nil
		return m.after(frameInterval, *held)
	}
	return nil
}

// maybeHold keeps a tick of playback until the list closes, and reports whether it is open.
func (l *resultList) maybeHold(t tick) bool {
	if l.isOpen() && t.generation == l.m.playback.generation {
		l.heldTick = &t
	}
	return l.isOpen()
}

// modes returns the modes that apply while the list is open, from the top of the stack down.
func (l *resultList) modes() modeStack {
	m := l.m
	// The @ that has opened the list may be the start of an answer, such as @7.
	return modeStack{m.answerInput.typedAnswerMode(), l.mode()}
}

func (l *resultList) mode() mode {
	m := l.m
	isOnTop := func() bool { return m.overlays.isTop(screen.AllResults) }
	var selected resultlog.Row
	if row := screen.SelectedResult(l.overlay()); row != nil {
		selected = *row
	}
	hasRow := func() bool { return isOnTop() && selected.Statement+selected.Answer != "" }
	hasTxn := selected.TxnID != 0
	toFailure := func(direction int) func() { return func() { l.selectFailure(direction) } }
	return mode{
		name: "all results", hidesLowerHints: true,
		otherKey: m.handleUnboundKey,
		paste:    l.refusePaste,
		bindings: []binding{
			{keys: "esc ctrl+c", do: m.overlays.closeTop, hint: ifElse(isOnTop(), "close", "back"),
				help: "back, or close"},
			{keys: "@", when: isOnTop, do: m.overlays.closeTop},
			{keys: "enter", when: hasRow, do: func() { l.openRow(&selected) },
				hint: ifElse(hasTxn, "diagram", "text"), help: "diagram, or whole text"},
			{keys: "e", when: hasRow, do: func() { l.explain(&selected) },
				hint: onlyIf(hasTxn, "why"), help: "explain why"},
			{keys: "[", when: isOnTop, do: toFailure(backward), label: "[ ]",
				hint: "failures", help: "previous, next failure"},
			{keys: "]", when: isOnTop, do: toFailure(forward)},
			{keys: "f /", when: isOnTop, do: m.filter.open, hint: "filter", help: "filter; also /"},
			{keys: "up k", do: m.scrollAction(-1), label: "↑↓", hint: ifElse(isOnTop(), "move", "scroll"),
				help: "move; also k j"},
			{keys: "down j", do: m.scrollAction(1)},
			{keys: "pgup ctrl+u", do: m.scrollPageAction(backward), label: "pgup pgdn", help: "page up, page down"},
			{keys: "pgdown ctrl+d", do: m.scrollPageAction(forward)},
			{keys: "home", do: m.scrollAction(-screen.Bottom), label: "home end", help: "top, bottom"},
			{keys: "end", do: m.scrollAction(screen.Bottom)},
			{keys: "t", do: m.nextTheme, help: "next theme"},
			{keys: "s", do: m.saveScreenshot, help: "save as text and SVG"},
			{keys: "q", cmd: m.quitDialog.open, help: "quit"},
			{keys: "?", do: m.toggleHelp, hint: onlyIf(!m.overlays.isTop(screen.HelpKeys), "keys"), help: "help"},
		},
	}
}

func (l *resultList) refusePaste(string) tea.Cmd {
	l.m.notice = "the paste was not run: close the list with esc, and paste it again"
	return nil
}

func (l *resultList) selectFailure(direction int) {
	if !screen.SelectFailure(l.overlay(), direction) {
		l.m.notice = "there is no " + ifElse(direction == forward, "later", "earlier") + " failure"
	}
}

// openRow shows the diagram of a row's transaction, or else the row's text.
func (l *resultList) openRow(row *resultlog.Row) {
	if row.TxnID == 0 {
		l.showText(row, nil)
	} else if l.checkTrace(row) {
		picture := l.m.driver.Picture(phrase.Txn(row.TxnID))
		l.m.overlays.push(screen.Overlay{Kind: screen.TxnDiagram, Title: picture.Name(), Picture: picture})
	}
}

// explain shows what WHY says of a row's transaction.
func (l *resultList) explain(row *resultlog.Row) {
	if row.TxnID == 0 {
		l.m.notice = "this statement is part of no transaction: enter shows its text"
	} else if l.checkTrace(row) {
		// Driver.Look would replace the table of the main screen.
		r := l.m.driver.Sessions().Look(lang.Why{HasTxn: true, Txn: lang.TxnID(row.TxnID)})
		l.showText(row, screen.ResultLines(&r, screen.WordsWidth(l.m.w)))
	}
}

// checkTrace reports whether the trace can be read, and has a row's transaction. If not, it shows the
// row's text with the reason.
func (l *resultList) checkTrace(row *resultlog.Row) bool {
	m := l.m
	isReset := l.served != nil && l.served.listedSessions != m.driver.Sessions()
	var sentences []string
	name := phrase.Txn(row.TxnID)
	switch {
	case m.jobs.isBusy:
		sentences = []string{"The trace of " + name + " cannot be read while a statement is running."}
	case row.IsOfOldCluster || isReset:
		sentences = []string{"The trace no longer has " + name + ", because the cluster has been replaced."}
	default:
		sentences = m.driver.Player().DescribeIfLost(row.TxnID)
	}
	if sentences == nil {
		return true
	}
	var lines []string
	for _, sentence := range sentences {
		lines = append(lines, phrase.Wrap(sentence, screen.WordsWidth(m.w))...)
	}
	l.showText(row, lines)
	return false
}

// showText opens a box with the whole text of a row, followed by more.
func (l *resultList) showText(row *resultlog.Row, more []string) {
	text := screen.WholeText(row, screen.WordsWidth(l.m.w))
	if more != nil {
		text = slices.Concat(text, []string{""}, more)
	}
	title := ifElse(row.Number > 0, fmt.Sprint("result ", row.Number), "waiting")
	l.m.overlays.push(screen.Overlay{Kind: screen.Words, Title: title, Text: text, MayCoverCaption: true})
}

// servedResults collects the results of a server's clients. The server's lock guards it.
type servedResults struct {
	log resultlog.Log
	// sessions has produced the latest result, and listedSessions the latest of the open list. RESET
	// replaces the server's sessions.
	sessions, listedSessions *session.Sessions
}

// observeServer makes the list show the results of a server. The caller holds the server's lock.
func (l *resultList) observeServer(server *live.Server) {
	l.served = &servedResults{}
	server.Cluster.ObserveResults(l.served.add)
}

// add is a live.Observer.
func (s *servedResults) add(sess *session.Sessions, r *session.Result, mayKeep bool) {
	// A server keeps no journal, and cannot go back.
	const journalLen = 0
	if sess != s.sessions {
		s.sessions = sess
		s.log = s.log.StartCluster(journalLen)
	}
	if mayKeep {
		s.log = s.log.Add(&unformattedResult{r}, journalLen)
		return
	}
	row := drive.FormatResult(r)
	s.log = s.log.Add(&row, journalLen)
}

// unformattedResult is a resultlog.Source. Formatting every result would slow a busy server down.
type unformattedResult struct {
	result *session.Result
}

func (u *unformattedResult) Row() resultlog.Row { return drive.FormatResult(u.result) }
