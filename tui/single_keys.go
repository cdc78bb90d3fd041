package tui

import (
	"fmt"
	"slices"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// singleKeys has the modes that apply while no text field is open, so that each letter is a
// shortcut.
type singleKeys struct {
	m *model
}

// modes returns its modes, from the top of the stack down.
func (k *singleKeys) modes() modeStack {
	m, shortcuts := k.m, k.shortcutModes()
	stack := modeStack{
		k.m.killDialog.mode(), m.answerInput.typedAnswerMode(), m.answerInput.questionMode(),
	}
	if m.server != nil {
		stack = append(stack, m.server.mode())
	}
	return append(append(stack, k.m.detector.mode(shortcuts)), shortcuts...)
}

// shortcutModes returns the modes whose letters the detector sees first, and may later undo.
func (k *singleKeys) shortcutModes() modeStack {
	stack := modeStack{k.overlayMode(), k.m.answerInput.labelMode(), presenterRemote{k.m}.mode()}
	if k.m.load != nil {
		stack = append(stack, k.m.load.mode())
	}
	if k.m.server == nil {
		stack = append(stack, k.playbackMode())
	}
	return append(stack, k.generalMode(), k.selectionMode(), k.screenMode())
}

func (k *singleKeys) overlayMode() mode {
	m := k.m
	// These keys change the header, which a full-screen overlay covers.
	changesSpeed := func(change func()) func() {
		return func() {
			change()
			m.notice = fmt.Sprintf("speed: %gx", m.playback.speed)
		}
	}
	hasSpeed := func() bool { return m.server == nil }
	return mode{
		name: "overlay", isOff: !m.overlays.isOpen(), hidesLowerHints: true,
		bindings: []binding{
			{keys: "esc", do: m.overlays.closeTop, hint: "close"},
			{keys: "up k", do: m.scrollAction(-1), label: "↑↓", hint: "scroll"},
			{keys: "down j", do: m.scrollAction(1)},
			{keys: "left h right l tab shift+tab 1 2 3 4 5 6 7 8 9", do: ignore},
			{keys: "K R P !", when: m.isFocusedCardHidden, do: ignore},
			{keys: "+ =", when: hasSpeed, do: changesSpeed(m.playback.speedUp)},
			{keys: "- _", when: hasSpeed, do: changesSpeed(m.playback.slowDown)},
			hintRow("space", k.spaceHintInOverlay()),
			hintRow("f", onlyIf(screen.FilterOf(&m.ui) != nil, "filter")),
			hintRow("s", "save"),
			hintRow("?", onlyIf(!m.overlays.isTop(screen.HelpKeys), "keys")),
			hintRow("q", k.quitHint()),
		},
	}
}

func (k *singleKeys) quitHint() string { return ifElse(k.m.server != nil, "stop the server", "quit") }

// spaceHintInOverlay says what space does after it has closed the overlays, or is "" if it has
// nothing to run.
func (k *singleKeys) spaceHintInOverlay() string {
	switch {
	case k.m.server != nil:
		return ""
	case k.m.load != nil:
		return ifElse(k.m.load.isWaiting(), "continue", "pause")
	}
	return spaceHints[k.situation()]
}

// A situation is a state of the run that has its own hints for the keys of playback.
type situation uint8

const (
	whileLinePlays situation = iota // a line from the prompt plays
	whileLinePaused
	whileBusy        // a job runs, or the script runs to its end
	whileInSchedule  // a PLAY is in flight
	whileScriptPlays // the script plays automatically
	whileScriptPaused
	beforeLesson     // the user has run a lesson at the plain prompt, and space replays it here
	beforeStep       // the script waits for the user to run its next step
	duringStatement  // a statement of the script has run only some of its events
	atPauseStatement // the script has stopped at a PAUSE
	afterFailure
	afterEnd
	duringFinalElection // the script has ended, but an election has not
	afterTypedLine      // there is no script, and the user has entered a line
	beforeFirstLine     // there is no script, and the prompt is not yet in use
	whileIdle           // any other situation without a script
)

func (s situation) isAny(list ...situation) bool { return slices.Contains(list, s) }

func (k *singleKeys) situation() situation {
	m, state := k.m, k.m.playback.state
	hasNoScript := m.scene.Mode == scene.Free
	isCardSelected := m.selectedCard() >= 0
	switch {
	case state == linePlaying && !m.jobs.isTakingLong():
		// Each event of a line is a short job, which does not count as busy.
		return whileLinePlays
	case state == runningToEnd || m.jobs.isBusy:
		// This case must precede those that read the driver, which a running job is using.
		return whileBusy
	case m.status.IsInSchedule && state != scriptPlaying:
		return whileInSchedule
	case m.hasLineInFlight():
		return whileLinePaused
	case state == scriptPlaying:
		return whileScriptPlays
	case state == scriptPaused:
		return whileScriptPaused
	case m.hasLessonToReplay():
		return beforeLesson
	case m.scene.Mode == scene.ScriptFailed:
		return afterFailure
	case m.driver.Ended() && m.driver.Electing():
		return duringFinalElection
	case m.scene.Mode == scene.Ended:
		return afterEnd
	case hasNoScript && m.prompt.hasEnteredLine() && !isCardSelected:
		// A selected card would need the footer for its own keys.
		return afterTypedLine
	case hasNoScript && !m.prompt.isInUse:
		return beforeFirstLine
	case hasNoScript:
		return whileIdle
	case m.driver.UnderWay():
		return duringStatement
	case m.scene.Waits:
		return atPauseStatement
	}
	return beforeStep
}

// spaceHints has the situations in which space has something to run.
var spaceHints = map[situation]string{
	whileLinePlays:      "pause",
	whileLinePaused:     "resume",
	whileInSchedule:     "the rest",
	whileScriptPlays:    "pause",
	whileScriptPaused:   "continue",
	beforeLesson:        "play the lesson",
	beforeStep:          "next",
	duringStatement:     "finish",
	atPauseStatement:    "continue",
	duringFinalElection: "continue",
}

// playbackMode has the keys that move through the run.
func (k *singleKeys) playbackMode() mode {
	m := k.m
	// Most jobs end within milliseconds. The footer would flicker if it changed to whileBusy for
	// each of them.
	isShortJob := m.jobs.isBusy && !m.jobs.isTakingLong() && m.playback.state != runningToEnd
	return mode{name: "playback", keepsPreviousFooter: isShortJob, bindings: playbackBindings(m, k.situation())}
}

// playbackBindings returns the rows of playbackMode. It reads no state of m, so that --help can
// list them. The footer has little room, so it calls an event a "step".
func playbackBindings(m *model, now situation) []binding {
	isScriptWaiting := now.isAny(whileScriptPaused, beforeStep, atPauseStatement)
	canStep := isScriptWaiting || now == whileLinePaused
	// The footer names one key for going back: B, which undoes space, or b, which undoes n.
	offersStepBack := isScriptWaiting || now.isAny(afterFailure, afterEnd)
	offersEventBack := now.isAny(
		whileLinePaused, duringStatement, duringFinalElection, afterTypedLine)
	nextEventHint := map[situation]string{
		duringStatement:     "step",
		duringFinalElection: "next event",
	}[now]
	undoEvent := func() tea.Cmd { return m.goBack((*drive.Driver).Back) }
	return []binding{
		// presenterRemote handles the arrow keys.
		hintRow("← →", onlyIf(now == whileInSchedule, "one step")),
		hintRow("n b", onlyIf(now == whileInSchedule, "one message")),
		// In the situations of nextEventHint, n comes before space in the footer.
		hintRow("n", nextEventHint),
		{keys: "space .", when: m.hasLineInFlight, do: m.overlays.close, cmd: m.togglePause},
		{keys: "space .", when: m.canStartClock, cmd: m.startClock},
		{keys: "space .", do: m.overlays.close, cmd: m.nextStepOrPause,
			hint: spaceHints[now], help: "next step"},
		hintRow("B", onlyIf(offersStepBack, "back")),
		{keys: "n", do: m.overlays.close, cmd: m.nextEvent,
			hint: onlyIf(canStep, "step"), help: "next event"},
		{keys: "b", do: m.overlays.close, cmd: undoEvent,
			hint: onlyIf(offersEventBack, "back"), help: "back one event"},
		{keys: "B", do: m.overlays.close, cmd: m.undoStep, help: "back one step"},
		{keys: "+ =", do: m.playback.speedUp, label: "+ -",
			hint: onlyIf(now.isAny(whileLinePlays, whileScriptPlays), "speed"),
			help: "faster, slower"},
		{keys: "- _", do: m.playback.slowDown},
		{keys: "p", cmd: m.toggleAutoplay,
			hint: onlyIf(now.isAny(whileScriptPlays, whileScriptPaused), "manual"),
			help: "play automatically"},
		{keys: "g", cmd: m.runToEnd, help: "run to the end"},
		helpRow("ctrl-o", "hold the clock"),
		hintRow("tab", onlyIf(now == whileLinePaused, "select")),
		hintRow("type", onlyIf(now == beforeFirstLine, "a statement")),
	}
}

// generalMode has several rows for esc, which does the first thing that applies.
func (k *singleKeys) generalMode() mode {
	m, s := k.m, k.m.scene
	// A server's mode has hints of its own.
	isLocal := m.server == nil
	isBusy := isLocal && (m.jobs.isBusy || m.playback.state == runningToEnd)
	isIdle := isLocal && !m.jobs.isBusy
	returnsToPrompt := m.prompt.isInUse && !m.canInterrupt()
	// The chart of a LOAD, or the tables of the latest results, take the picture's place until esc
	// closes them.
	canCloseResult := func() bool {
		return !m.jobs.isBusy && (s.Load != nil || s.Step.Tables != nil)
	}
	isPictureCovered := s.Load != nil || m.showsTable()
	// On its way to the prompt, esc closes these.
	showsTableOrEvents := m.showsTable() || m.ui.Focus.Panel == screen.Events
	// Otherwise esc first closes a table, even if the events hide it.
	escActsOnEvents := m.ui.Focus.Panel == screen.Events && !canCloseResult()
	// A selection needs the footer for its own keys.
	isUnselected := m.ui.Focus.Panel == screen.Cards && m.selectedCard() < 0
	hasRaftOrSaga := len(s.Groups) > 0 || s.Saga != nil
	hasOtherViews := isLocal && hasRaftOrSaga && s.Load == nil
	hasProblem := len(s.Alarms) > 0 || len(s.Step.Waiting) > 0
	return mode{name: "general", bindings: []binding{
		// The sessionNameDetector takes a name. Without the first colon, the q of q1 would quit.
		helpRow("name:", onlyIf(isLocal, "session; or :q1: GET x")),
		// This row hides the account's numbered steps, which e shows.
		{keys: "esc", when: func() bool { return m.ui.State.ShowsSteps },
			do: func() { m.ui.State.ShowsSteps = false }, hint: "close"},
		{keys: "esc", when: m.canInterrupt, do: m.stop, hint: onlyIf(isBusy, "stop")},
		{keys: "esc", when: func() bool { return m.prompt.isInUse }, cmd: m.prompt.reopen,
			hint: onlyIf(returnsToPrompt, ifElse(showsTableOrEvents, "close", "prompt"))},
		{keys: "u", do: m.overlays.close, cmd: m.returnToScript,
			hint: onlyIf(isIdle && s.OffScript, "return to script"), help: "return to the script"},
		{keys: "v", cmd: func() tea.Cmd { return m.switchView(forward) },
			hint: onlyIf(hasOtherViews, "view"), help: "next picture; V back"},
		{keys: "V", cmd: func() tea.Cmd { return m.switchView(backward) }},
		{keys: "esc", when: canCloseResult, do: m.closeResultPicture,
			hint: onlyIf(isIdle && isPictureCovered && !returnsToPrompt, "close")},
		{keys: "esc", when: func() bool { return m.ui.Filter.Text != "" }, do: m.filter.clearEvents,
			hint: onlyIf(escActsOnEvents, "clear")},
		{keys: "esc", do: m.clearSelection, hint: onlyIf(escActsOnEvents, "close"),
			help: "close, stop, or prompt"},
		{keys: "e", cmd: m.explain, hint: onlyIf(isIdle && hasProblem, "why"), help: "explain why"},
		{keys: ":", do: func() { m.openCommand("") },
			hint: onlyIf(!returnsToPrompt, "command"), help: "type one statement"},
		{keys: "#", do: func() { m.openCommand("#") }, help: "go to a step"},
		{keys: "?", do: m.toggleHelp, hint: "keys", help: "help"},
		m.resultList.openBinding(isUnselected),
	}}
}

// selectionMode has the keys that move the selection, or act on it. Its keys *, > and ! are not
// letters, because each letter that is a shortcut makes a typed statement harder to detect.
func (k *singleKeys) selectionMode() mode {
	m, panel := k.m, k.m.ui.Focus.Panel
	isOnCard := m.selectedCard() >= 0
	isOnDownNode := isOnCard && isDown(*m.focusedNode())
	isUnselected := panel == screen.Cards && !isOnCard
	moves := func(dx, dy int) func() {
		return func() { screen.Move(m.scene, &m.ui, m.w, m.h, dx, dy, m.styles) }
	}
	onNode := func(statement func(*scene.Node) string) func() tea.Cmd {
		return func() tea.Cmd { return m.runOnNode(statement) }
	}
	onMessage := func(keyword string) func() tea.Cmd {
		return func() tea.Cmd { return m.runOnMessage(keyword) }
	}
	bindings := []binding{
		{label: "1…9", hint: onlyIf(isUnselected, "node"), help: "select a node"},
		{keys: "tab", do: func() { screen.Tab(m.scene, &m.ui, forward) },
			help: "select the next part"},
		{keys: "shift+tab", do: func() { screen.Tab(m.scene, &m.ui, backward) }},
		{keys: "left h", do: moves(-1, 0), label: "← →", help: "move; also h l"},
		{keys: "right l", do: moves(1, 0)},
		{keys: "K", do: k.m.killDialog.open, hint: onlyIf(isOnCard && !isOnDownNode, "kill"),
			help: "crash the node"},
		{keys: "R", cmd: onNode(recoverStatement), hint: onlyIf(isOnDownNode, "recover"),
			help: "recover the node"},
		{keys: "z", do: m.enlargeCard, hint: onlyIf(isOnCard, "enlarge"), help: "enlarge its card"},
		{keys: "up k", do: moves(0, -1), label: "↑↓", hint: onlyIf(isOnCard, "scroll"),
			help: "scroll; also k j"},
		{keys: "down j", do: moves(0, 1)},
		{keys: "P", cmd: onNode(partitionStatement), hint: onlyIf(isOnCard, "isolate"),
			help: "isolate, or heal"},
		{keys: "!", cmd: onNode(m.faultMenu().voteStatement), help: "make it vote no"},
		{keys: "D", cmd: onMessage("DROP"), hint: onlyIf(panel == screen.Wire, "drop"),
			help: "drop a message"},
		{keys: "*", cmd: onMessage("DUP"), help: "duplicate a message"},
		{keys: ">", cmd: onMessage("DELIVER"), help: "deliver a message"},
		hintRow("e", onlyIf(panel == screen.Sessions, "why")),
		{keys: "E", do: m.toggleEvents, hint: onlyIf(isUnselected, "events"),
			help: "list the events"},
		{keys: "f /", do: m.filter.open, hint: onlyIf(panel == screen.Events, "filter"),
			help: "filter events, log, keys"},
		{keys: "[", do: func() { m.selectTxn(backward) }, label: "[ ]",
			hint: onlyIf(panel == screen.Diagram, "transaction"), help: "other transactions"},
		{keys: "]", do: func() { m.selectTxn(forward) }},
		{keys: "enter", cmd: m.openFocused,
			hint: onlyIf(!isUnselected && panel != screen.Sessions, "open"),
			help: "open log or details"},
	}
	for _, digit := range "123456789" {
		selectNode := func() { m.selectNodeNamed(m.scene.Names.Name(int(digit - '0'))) }
		bindings = append(bindings, binding{keys: string(digit), do: selectNode})
	}
	return mode{name: "nodes and faults", bindings: bindings}
}

func (k *singleKeys) screenMode() mode {
	m := k.m
	toEnd := func(direction int) func() {
		return func() { screen.MoveToEnd(m.scene, &m.ui, m.w, m.h, direction, m.styles) }
	}
	// presenterRemote takes the page keys unless they have something to scroll.
	pageHelp := "scroll, or undo, restore"
	if m.server != nil {
		pageHelp = "page up, page down"
	} else if m.hasScript() {
		pageHelp = "step, even on a card"
	}
	return mode{name: "screen", otherKey: m.handleUnboundKey, bindings: []binding{
		{keys: "pgup ctrl+u", do: m.scrollPageAction(backward),
			label: "pgup pgdn", help: pageHelp},
		{keys: "pgdown ctrl+d", do: m.scrollPageAction(forward)},
		{keys: "home", do: toEnd(backward), label: "home end", help: "top, bottom"},
		{keys: "end", do: toEnd(forward)},
		{keys: "t", do: m.nextTheme, help: "next theme"},
		{keys: "s", do: m.saveScreenshot, help: "save as text and SVG"},
		{keys: "q", cmd: m.quitDialog.open, hint: k.quitHint(), help: "quit"},
	}}
}

// handleUnboundKey takes a key that no mode has a binding for. A character outside ASCII usually comes
// from another keyboard layout or from an input method, with which no letter would be a shortcut.
func (m *model) handleUnboundKey(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	if !isText(msg) || firstRune(msg) <= unicode.MaxASCII {
		return nil, true
	}
	q := m.questions.unanswered()
	if startsAnswer := q != nil && q.hasWordWithPrefix(msg.Text); !startsAnswer {
		m.notice = "the single keys need Latin letters: switch your layout or input method"
	}
	return nil, true
}
