package tui

import (
	"slices"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// modes returns the modes that apply while the prompt is open, from the top of the stack down.
func (p *promptLine) modes() modeStack {
	stack := modeStack{p.overlayMode(), p.tableMode()}
	if p.isEmpty() && p.m.load != nil {
		stack = append(stack, p.m.load.promptMode())
	}
	if p.isEmpty() {
		stack = append(stack,
			p.slowJobMode(), p.scheduleMode(), p.revisitMode(), p.lineInFlightMode(),
			presenterRemote{p.m}.promptMode(), p.emptyLineMode())
	}
	return append(stack, p.sqlMode(), p.typingAheadMode(), p.editingMode())
}

// escapeHint lists the key that leaves the prompt.
var escapeHint = binding{label: "esc", hint: "single keys", isHiddenInWelcome: true}

// overlayMode scrolls the overlay above the prompt. Any other key closes the overlay.
func (p *promptLine) overlayMode() mode {
	m := p.m
	return mode{
		name: "overlay", isOff: !m.overlays.isOpen(), hidesLowerHints: true,
		onUnhandled: m.overlays.close,
		bindings: []binding{
			{keys: "up", do: m.scrollAction(-1)},
			{keys: "down", do: m.scrollAction(1)},
			{keys: "pgup", do: m.scrollPageAction(backward)},
			{keys: "pgdown", do: m.scrollPageAction(forward)},
			// screen.Bottom is more lines than any content has.
			{keys: "home", do: m.scrollAction(-screen.Bottom)},
			{keys: "end", do: m.scrollAction(screen.Bottom)},
			{keys: "esc ?", do: m.overlays.close, hint: "close"},
		},
	}
}

// tableMode lists the key that closes a table or a chart. globalMode handles it.
func (p *promptLine) tableMode() mode {
	m := p.m
	showsChart := m.scene.Load != nil && m.load == nil
	isOn := (m.showsTable() || showsChart) && !m.jobs.isTakingLong()
	return mode{name: "table", isOff: !isOn, bindings: []binding{hintRow("ctrl-l", "close")}}
}

func (p *promptLine) slowJobMode() mode {
	return mode{
		name: "slow job", isOff: !p.m.jobs.isTakingLong(), hidesLowerHints: true,
		bindings: []binding{hintRow("ctrl-c", "stop")},
	}
}

// scheduleMode lists the keys for a PLAY that is paused.
func (p *promptLine) scheduleMode() mode {
	status := &p.m.status
	isOn := status.IsInSchedule && status.CanGoBack && p.m.playback.state != linePlaying
	return mode{name: "schedule", isOff: !isOn, hidesLowerHints: true, bindings: []binding{
		hintRow("← →", "one step"),
		{label: "esc n b", hint: "one message", isHiddenInWelcome: true},
		hintRow("KILL", "a node here"),
		hintRow("space", "resume"),
		hintRow("enter", "finish"),
	}}
}

// revisitMode applies while a revisit is paused. Its hint "return" marks the key that restores the
// later run.
func (p *promptLine) revisitMode() mode {
	m := p.m
	rows := []binding{
		hintRow("← →", "one step"),
		hintRow("space", "resume"),
		hintRow("enter", "return"),
	}
	if hasCommitEnded := !m.hasLineInFlight(); hasCommitEnded {
		// Every way forward now restores the later run.
		rows = []binding{
			p.backIntoCommitHint(),
			{keys: "right", cmd: m.stepLine, hint: "return"},
			{keys: "space", cmd: m.nextEvent},
			{keys: "enter", cmd: m.finishLine},
		}
	}
	rows = append(rows, escapeHint)
	isOn := m.status.IsRevisit && m.playback.state != linePlaying
	return mode{name: "revisit", isOff: !isOn, hidesLowerHints: true, bindings: rows}
}

func (p *promptLine) lineInFlightMode() mode {
	m, status := p.m, &p.m.status
	isPlaying := m.playback.state == linePlaying
	first := m.scene.Names.Name(1)
	return mode{
		name: "while a statement plays", isOff: !m.hasLineInFlight(), hidesLowerHints: true,
		bindings: []binding{
			{keys: "space", cmd: m.togglePause,
				hint: ifElse(isPlaying, "pause", "resume"), help: "pause or resume"},
			helpRow("ctrl-s", "pause while typing"),
			helpRow("KILL "+first, "in a pause: crash "+first),
			{keys: "left", cmd: m.stepLineBack, label: "← →",
				hint: onlyIf(!isPlaying && status.CanGoBack, "one step"),
				help: "step back, forward"},
			{keys: "right", cmd: m.stepLine,
				hint: onlyIf(!isPlaying && !status.CanGoBack, "one step")},
			{keys: "enter", cmd: m.finishLine, hint: "finish", help: "finish at once"},
			{keys: "+ =", do: m.playback.speedUp, label: "+ -",
				hint: onlyIf(isPlaying && !status.IsClockRunning, "speed"),
				help: "faster, slower"},
			{keys: "- _", do: m.playback.slowDown},
			{label: "ctrl-o", hint: onlyIf(isPlaying && status.IsClockRunning, "hold the clock"),
				help: "hold the clock"},
			escapeHint,
		},
	}
}

// emptyLineMode has the keys that cannot start a statement, and so are free on an empty line.
func (p *promptLine) emptyLineMode() mode {
	m := p.m
	hasScript, backHint := m.hasScript(), p.backIntoCommitHint()
	hasVerdict := m.scene.Step.IsEnding || m.scene.Step.Facts.AnnouncedSaga != ""
	suggestion, _ := p.suggestion()
	// A running LOAD cannot go back.
	canUndo := func() bool { return m.load == nil }
	hasLongTable := func() bool { return m.scene.Step.Tables != nil && m.canScroll(forward) }
	hasSuggestion := func() bool { return suggestion != "" }
	rows := []binding{
		{keys: "space", when: m.canStartClock, cmd: m.startClock},
		{keys: "space", when: m.hasScript, do: m.closeCommand, cmd: m.nextStepOrPause,
			hint: onlyIf(m.scene.Mode != scene.Ended && m.scene.Mode != scene.ScriptFailed, "next step")},
		// Any other space was meant to pause a line that has just ended, so it is not text.
		{keys: "space", do: ignore},
		// This row only supplies a hint.
		{keys: "pgdown", when: hasLongTable, fallsThrough: true,
			hint: onlyIf(!hasScript, "scroll")},
		{keys: "left", when: canUndo, cmd: m.stepLineBack, help: "back into last commit"},
		backHint,
		{keys: "tab", when: hasSuggestion, do: func() { m.editor.setText(suggestion) },
			help: "type the suggestion"},
		{keys: ":", do: p.switchToCommandLine},
		{label: "esc e", hint: onlyIf(!hasScript && hasVerdict, "why"), isHiddenInWelcome: true},
	}
	history := hintRow("↑↓", "history")
	help := binding{keys: "?", do: m.toggleHelp, hint: "help"}
	results := m.resultList.emptyLineBinding(true)
	quit := binding{
		keys: "ctrl+d", cmd: m.quitDialog.open, hint: onlyIf(!hasScript, "quit"), help: "quit",
	}
	// The footer shows the first hints that fit, and the last. If quit has a hint, it must not
	// displace ? and esc.
	if isFooterFull := quit.hint != "" && backHint.hint != ""; isFooterFull {
		rows = append(rows, help, results, history, quit, escapeHint)
	} else {
		rows = append(rows, history, help, results, escapeHint, quit)
	}
	return mode{name: "on an empty line", hidesLowerHints: true, bindings: rows}
}

// backIntoCommitHint lists the key or the statement with which the user can crash a node during a
// commit. The hint is empty before the first commit, and at a breakpoint, where the user can crash
// a node right away.
func (p *promptLine) backIntoCommitHint() binding {
	status := &p.m.status
	switch {
	case status.FollowsSchedule && status.CanGoBack:
		// A PLAY has just ended.
		return hintRow("←", "back one step")
	case !status.HasCommit || isAtBreakpoint(p.m.scene):
		return binding{}
	case status.CanGoBack:
		return hintRow("←", "back into the commit, to KILL a node")
	}
	// The run cannot go back, as with a data folder, so a breakpoint has to stop the next commit.
	return hintRow(breakStatement, "pauses a commit, to KILL a node")
}

// sqlMode lists the keys for a SQL statement that goes on over several lines.
func (p *promptLine) sqlMode() mode {
	return mode{name: "SQL", isOff: !p.continuesSQL(), hidesLowerHints: true, bindings: []binding{
		hintRow(";", "ends the SQL statement"),
		hintRow("enter", "next line"),
		hintRow("ctrl-c", "discard"),
	}}
}

// typingAheadMode applies while the user types, and an earlier line is still in flight.
func (p *promptLine) typingAheadMode() mode {
	m := p.m
	isPlaying := m.playback.state == linePlaying
	enterHint := ifElse(m.status.IsClockRunning, "run now", "finish, then run")
	return mode{
		name: "typing ahead", isOff: !m.hasLineInFlight(), hidesLowerHints: isPlaying,
		bindings: []binding{
			{keys: "ctrl+s", cmd: m.togglePause, hint: onlyIf(isPlaying, "pause")},
			hintRow("enter", onlyIf(isPlaying, enterHint)),
			hintRow("tab", onlyIf(isPlaying, "complete")),
			hintRow("ctrl-c", onlyIf(isPlaying, "discard")),
		},
	}
}

func (p *promptLine) editingMode() mode {
	m := p.m
	return mode{
		name: "at the prompt", otherKey: m.editor.edit, paste: p.handlePaste,
		bindings: slices.Concat(
			[]binding{
				{keys: "enter", cmd: p.enter, hint: "run", help: "run the line"},
				// ctrl-j is LF. The LF of a CRLF must not enter a second, empty line.
				{keys: "ctrl+j", when: func() bool { return !p.isEmpty() }, cmd: p.enter},
			},
			m.editor.bindings(),
			[]binding{
				{keys: "pgup", do: m.scrollPageAction(backward),
					label: "pgup pgdn", help: "scroll a table"},
				{keys: "pgdown", do: m.scrollPageAction(forward)},
				helpRow("ctrl-l", "close a table; redraw"),
				{keys: "esc", do: p.close, hint: escapeHint.hint, help: "single keys, and back",
					isHiddenInWelcome: true},
				{keys: "ctrl+c", do: p.interrupt, hint: "discard", help: "discard, or stop"},
			},
		),
	}
}
