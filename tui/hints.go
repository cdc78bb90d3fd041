package tui

import (
	"github.com/charmbracelet/bubbles/key"

	"conclave/engine/view"
	"conclave/tui/internal/screen"
	"conclave/tui/scene"
)

// hints returns the keys for the bottom row, most useful first.
func (m *model) hints() []screen.Hint {
	switch {
	case m.ui.Command.Open:
		return []screen.Hint{{Key: "enter", Words: "run"}, {Key: "tab", Words: "complete"},
			{Key: "↑↓", Words: "history"}, {Key: "esc", Words: "close"}}
	case m.ui.Filter.Open:
		return []screen.Hint{{Key: "enter", Words: "apply"}, {Key: "esc", Words: "clear"}}
	case m.killTarget != "":
		return []screen.Hint{{Key: "y", Words: "kill " + m.killTarget}, {Key: "esc", Words: "cancel"}}
	case m.isAsking():
		return m.questionHints()
	case len(m.ui.Overlays) > 0:
		return []screen.Hint{{Key: "esc", Words: "close"}, {Key: "↑↓", Words: "scroll"},
			{Key: "space", Words: "next"}, hint(keys.Filter, "filter"), hint(keys.Save, "save"),
			hint(keys.Help, "keys"), hint(keys.Quit, "quit")}
	case m.playback.load != nil:
		return m.loadHints()
	}
	// Keep the previous hints during a short job, so that they do not flicker.
	if m.playback.busy && !m.playback.isSlow() && !m.playback.toEnd {
		return m.ui.Hints
	}
	h := m.playbackHints()
	if m.scene.OffScript && !m.playback.busy {
		h = append(h, hint(keys.Return, "return to script"))
	}
	if (len(m.scene.Groups) > 0 || m.scene.Saga != nil) && m.scene.Load == nil {
		h = append(h, hint(keys.View, "view"))
	}
	hasTable := m.scene.Step.Tables != nil && m.scene.Step.Marks == nil
	if (m.scene.Load != nil || hasTable) && !m.playback.busy {
		h = append(h, hint(keys.Close, "close"))
	}
	if len(m.scene.Alarms)+len(m.scene.Step.Waiting) > 0 && !m.playback.busy {
		h = append(h, hint(keys.Why, "why"))
	}
	h = append(h, hint(keys.Command, "command"), hint(keys.Help, "keys"))
	h = append(h, m.focusHints()...)
	return append(h, hint(keys.Quit, "quit"))
}

// hint returns a hint for b with a shorter description than the full help has.
func hint(b key.Binding, words string) screen.Hint {
	return screen.Hint{Key: b.Keys()[0], Words: words}
}

// playbackHints returns the hints for the current playback state.
func (m *model) playbackHints() []screen.Hint {
	space := func(words string) screen.Hint { return screen.Hint{Key: "space", Words: words} }
	n, b := hint(keys.Step, "step"), hint(keys.Back, "back")
	switch {
	case m.playback.toEnd || m.playback.busy:
		return []screen.Hint{{Key: "esc", Words: "stop"}}
	case m.playback.playing && !m.playback.paused:
		return []screen.Hint{space("pause"), {Key: "+ -", Words: "speed"}, hint(keys.Play, "manual")}
	case m.playback.playing:
		return []screen.Hint{space("continue"), n, b, hint(keys.Play, "manual")}
	case m.scene.Offered != "":
		return []screen.Hint{space("play the lesson")}
	case m.scene.Mode == scene.Failed:
		return []screen.Hint{hint(keys.BackStatement, "back")}
	case m.driver.Ended() && m.driver.Electing():
		return []screen.Hint{hint(keys.Step, "next event"), space("continue"), b}
	case m.scene.Mode == scene.Ended:
		return []screen.Hint{b, hint(keys.BackStatement, "step back")}
	case m.scene.Mode == scene.Free:
		return nil
	case m.driver.UnderWay():
		return []screen.Hint{n, space("finish"), b}
	case m.scene.Waits:
		return []screen.Hint{space("continue"), n, b}
	}
	return []screen.Hint{space("next"), n, b}
}

// focusHints returns the hints for the focused item.
func (m *model) focusHints() []screen.Hint {
	f := m.ui.Focus
	enter := screen.Hint{Key: "enter", Words: "open"}
	switch f.Panel {
	case screen.Cards:
		if f.Item >= len(m.scene.Nodes) || !m.cardSelected {
			return []screen.Hint{{Key: "1…9", Words: "node"}, hint(keys.Events, "events")}
		}
		first := hint(keys.Kill, "kill")
		if m.scene.Nodes[f.Item].State == view.NodeDown {
			first = hint(keys.Recover, "recover")
		}
		return []screen.Hint{first, hint(keys.Partition, "isolate"), enter}
	case screen.Wire:
		return []screen.Hint{hint(keys.Drop, "drop"), enter}
	case screen.Sessions:
		return []screen.Hint{hint(keys.Why, "why")}
	case screen.Events:
		return []screen.Hint{hint(keys.Filter, "filter"), enter}
	case screen.Diagram:
		return []screen.Hint{{Key: "[ ]", Words: "transaction"}, enter}
	}
	return []screen.Hint{enter}
}
