package tui

import (
	"cmp"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/screen"
)

// A mode gives keys their meaning in one state of the dashboard, as a context does in lazygit. The
// active modes form a stack, and a key goes down the stack until a mode handles it. The bindings of
// the modes also supply the footer and the help, so a new key is one row of one table.
//
// A mode is built anew for each key and each frame, by the type that owns its state.
type mode struct {
	name     string // the heading of its keys in the help
	isOff    bool   // it takes no keys now, and is only listed in the help
	bindings []binding

	// These are optional. otherKey may handle a key that no binding takes. If the key is still not
	// handled, onUnhandled runs, usually to close the mode, and the key goes on to the modes below.
	otherKey    func(tea.KeyPressMsg) (cmd tea.Cmd, handled bool)
	onUnhandled func()
	// paste takes pasted text, which never matches a binding.
	paste func(text string) tea.Cmd

	// hidesLowerHints leaves the hints of the modes below out of the footer.
	hidesLowerHints bool
	// keepsPreviousFooter keeps the footer from flickering during a short job.
	keepsPreviousFooter bool
}

// A binding is a row of a mode's table. The first row whose key and condition match takes the key.
type binding struct {
	keys string      // Bubble Tea's names of the keys, separated by spaces
	when func() bool // the condition; nil means always

	// The key calls do, and then cmd. Either may be nil.
	do  func()
	cmd func() tea.Cmd
	// fallsThrough passes the key on to the modes below. Such a row has no cmd.
	fallsThrough bool

	label string // how the keys are displayed; the default is the first key
	hint  string // the words in the footer while the condition holds, or ""
	help  string // the words in the help, or ""

	// isHiddenInWelcome marks a hint about the single keys, which that page does not offer.
	isHiddenInWelcome bool
}

// hintRow returns a row that only lists a key in the footer. Another row, usually of a lower mode,
// handles the key.
func hintRow(label, hint string) binding { return binding{label: label, hint: hint} }

// helpRow is like hintRow, but lists the key in the help.
func helpRow(label, help string) binding { return binding{label: label, help: help} }

// onlyIf returns hint if isShown is true, and otherwise "", which the footer leaves out.
func onlyIf(isShown bool, hint string) string { return ifElse(isShown, hint, "") }

func ifElse(condition bool, then, otherwise string) string {
	if condition {
		return then
	}
	return otherwise
}

func (b *binding) hasKey(msg tea.KeyPressMsg) bool {
	return key.Matches(msg, key.NewBinding(key.WithKeys(strings.Fields(b.keys)...)))
}

func (b *binding) isEnabled() bool { return b.when == nil || b.when() }

// keyLabels has the keys that are not displayed by their names.
var keyLabels = map[string]string{"left": "←", "right": "→", "pgdown": "pgdn"}

// describe returns the binding's label together with words.
func (b *binding) describe(words string) screen.Hint {
	first, _, _ := strings.Cut(b.keys, " ")
	label := cmp.Or(b.label, keyLabels[first], strings.Replace(first, "ctrl+", "ctrl-", 1))
	return screen.Hint{Key: label, Words: words}
}

func (m *mode) handleKey(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	for _, b := range m.bindings {
		if !b.hasKey(msg) || !b.isEnabled() {
			continue
		}
		if b.do != nil {
			b.do()
		}
		if b.cmd != nil {
			cmd = b.cmd()
		}
		return cmd, !b.fallsThrough
	}
	if m.otherKey != nil {
		cmd, handled = m.otherKey(msg)
	}
	if !handled && m.onUnhandled != nil {
		m.onUnhandled()
	}
	return cmd, handled
}

// ignore is the action of a key that must not reach the modes below.
func ignore() {}

// modeStack is a stack of modes. Its top is the first element.
type modeStack []mode

// modes returns the current stack. A closed dialog or search is on it too, but is off.
func (m *model) modes() modeStack {
	if m.isStopping() {
		return modeStack{m.server.stop.mode()}
	}
	top := modeStack{m.quitDialog.mode(), m.editor.searchMode(), m.globalMode()}
	switch {
	case m.isTooSmall():
		quit := binding{keys: "q", cmd: m.quitDialog.open}
		return append(top, mode{name: "screen too small", bindings: []binding{quit}, otherKey: m.handleUnboundKey})
	case m.filter.isOpen():
		return append(top, m.filter.mode())
	case m.resultList.isOpen():
		return append(top, m.resultList.modes()...)
	case m.prompt.isOpen:
		return append(top, m.prompt.modes()...)
	case m.ui.Command.Open:
		return append(top, m.command.mode())
	}
	return append(top, m.singleKeys.modes()...)
}

// globalMode has the keys that also work while the user types.
func (m *model) globalMode() mode {
	isInList := m.resultList.isOpen()
	// The prompt and the list of results have their own ctrl-c.
	isAwayFromPrompt := func() bool { return (!m.prompt.isOpen && !isInList) || m.isTooSmall() }
	// A server follows the wall clock.
	canHoldClock := func() bool { return m.server == nil && !m.isTooSmall() && !isInList }
	toggleClock := func() tea.Cmd {
		if m.overlays.isOpen() {
			// The overlay may cover the header, which says so.
			m.notice = ifElse(m.isClockHeld, "the clock runs", "the clock is held")
		}
		return m.holdClock(!m.isClockHeld)
	}
	return mode{name: "global", bindings: []binding{
		{keys: "ctrl+z", do: m.world.suspend},
		{keys: "ctrl+l", when: func() bool { return m.prompt.isOpen && !isInList }, cmd: m.prompt.clear},
		{keys: "ctrl+l", cmd: redraw},
		{keys: "ctrl+c", when: isAwayFromPrompt, cmd: m.quitDialog.open},
		{keys: "ctrl+o", when: canHoldClock, cmd: toggleClock},
	}}
}

// handleKey gives a key to the first mode that handles it.
func (s modeStack) handleKey(msg tea.KeyPressMsg) tea.Cmd {
	for i := range s {
		if s[i].isOff {
			continue
		}
		if cmd, handled := s[i].handleKey(msg); handled {
			return cmd
		}
	}
	return nil
}

// handlePaste gives pasted text to the first mode that takes it. The modes above treat it as an
// unhandled key.
func (s modeStack) handlePaste(text string) tea.Cmd {
	for _, mode := range s {
		switch {
		case mode.isOff:
		case mode.paste != nil:
			return mode.paste(text)
		case mode.onUnhandled != nil:
			mode.onUnhandled()
		}
	}
	return nil
}

// hasKey reports whether a key is in any table, whatever its condition.
func (s modeStack) hasKey(msg tea.KeyPressMsg) bool {
	return slices.ContainsFunc(s, func(m mode) bool {
		return slices.ContainsFunc(m.bindings, func(b binding) bool { return b.hasKey(msg) })
	})
}

// hints returns the keys for the footer, in the order of the tables. The screen draws as many as
// fit, and always the last one. Only the first hint of a key counts, as does its first binding.
func (m *model) hints() (hints []screen.Hint) {
	for _, mode := range m.modes() {
		if mode.isOff {
			continue
		}
		if mode.keepsPreviousFooter {
			return m.ui.Hints
		}
		for _, b := range mode.bindings {
			isHidden := b.isHiddenInWelcome && m.isWelcomePage
			if b.hint == "" || !b.isEnabled() || isHidden {
				continue
			}
			hint := b.describe(b.hint)
			if !slices.ContainsFunc(hints, func(h screen.Hint) bool { return h.Key == hint.Key }) {
				hints = append(hints, hint)
			}
		}
		if mode.hidesLowerHints {
			break
		}
	}
	return hints
}

// help returns a section for each mode that has words for the help. The modes that are off come
// last.
func (s modeStack) help() []screen.Group {
	var on, off []screen.Group
	for _, mode := range s {
		section := screen.Group{Title: mode.name}
		for _, b := range mode.bindings {
			if b.help != "" {
				section.Keys = append(section.Keys, b.describe(b.help))
			}
		}
		switch {
		case section.Keys == nil:
			// The mode has nothing to list.
		case mode.isOff:
			off = append(off, section)
		default:
			on = append(on, section)
		}
	}
	return append(on, off...)
}
