package tui

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
)

// sessionNameDetector notices that single keys have spelled a session's prefix, as in "t1: BEGIN".
// There t changes the theme, 1 selects a node, and the colon opens the command line, so the statement
// would run in the wrong session. At the space, the detector undoes those keys, and moves the prefix to
// the prompt.
//
// It sees each key before the modes do, because a dialog or the prompt may take a part of the name, as
// in "Kyle" or "t1a".
type sessionNameDetector struct {
	m *model

	// name is the burst so far. It is "" if the last key was no part of a name or its colon.
	name     string
	hasColon bool
	// before is the state before the first key of name.
	before    undoPoint
	lastKeyAt time.Time
	// hasPaused means that the user has paused before or after the colon.
	hasPaused bool
	// hasActedForGood means that q or f has acted as a key, so the later keys were meant for the quit
	// dialog or the filter.
	hasActedForGood bool
}

func (d *sessionNameDetector) reset() { *d = sessionNameDetector{m: d.m} }

// handleKey records a key, and takes it if it is the space after a prefix.
func (d *sessionNameDetector) handleKey(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	m, key := d.m, msg.String()
	isInBurst := m.now().Sub(d.lastKeyAt) <= maxBurstGap
	endsWithQOrF := strings.HasSuffix(d.name, "q") || strings.HasSuffix(d.name, "f")
	if endsWithQOrF && !d.hasColon && !m.ui.Command.Open {
		d.hasActedForGood = true
	}
	isCharacter := isText(msg)
	isInName := d.name != "" && !d.hasColon
	acceptsShortcuts := !m.isEditing() && !m.isTooSmall() && !m.resultList.isOpen()
	switch {
	case m.isStopping():
		d.reset()
	case d.hasColon && key == "space":
		d.hasPaused = d.hasPaused || !isInBurst
		return d.finish()
	case isInName && key == ":":
		d.hasColon = true
		d.hasPaused = !isInBurst
	case isInName && isInBurst && isCharacter && lang.ValidName(d.name+msg.Text):
		d.name += msg.Text
	case isCharacter && lang.ValidName(msg.Text) && acceptsShortcuts:
		*d = sessionNameDetector{m: m, name: msg.Text, before: newUndoPoint(m)}
	default:
		d.reset()
	}
	d.lastKeyAt = m.now()
	return nil, false
}

// finish moves the prefix to the prompt, unless it is there already, or its keys were meant as keys.
func (d *sessionNameDetector) finish() (cmd tea.Cmd, handled bool) {
	defer d.reset()
	line := &d.m.ui.Command
	isOnLine := line.Open && strings.HasSuffix(line.Text, d.name+":")
	if isOnLine || !d.isName() {
		return nil, false
	}
	return d.before.undoAndType(d.name + ": "), true
}

// isName reports whether the keys before the colon were meant as a name. Tapes rely on the exceptions.
func (d *sessionNameDetector) isName() bool {
	isWord := len(d.name) > 1 && !strings.ContainsFunc(d.name, func(r rune) bool { return !isLetter(r) })
	switch {
	case d.hasActedForGood:
		return false
	case isWord:
		return true
	case d.name == "g", d.name == "n":
		// A tape runs the script, or one event of it, and types a command at once.
		return false
	}
	return !d.hasPaused && d.m.server == nil
}
