package tui

import (
	"fmt"
	"math"
	"time"

	"conclave/repl/session/live"
	"conclave/util/text/phrase"
)

// stopDelay is the time in which the user can cancel the stop of a server.
const stopDelay = 5 * time.Second

// stopCountdown delays the stop of a server that a class is using. The user may have pressed q only
// to close an overlay, and the shell behind the dashboard may show the admin's password. The
// countdown needs no answer, so that a tape that presses q once still ends.
type stopCountdown struct {
	server   *servedModel
	deadline time.Time
}

// isStopping reports whether the dashboard is that of a server, and counts down to its stop.
func (m *model) isStopping() bool { return m.server != nil && m.server.stop != nil }

// maybeStartCountdown starts the countdown if the server has a password and a terminal, and reports
// whether it has done so.
func (s *servedModel) maybeStartCountdown() bool {
	if live.HasPassword(s.server) && s.numTerminals() > 0 {
		s.stop = &stopCountdown{server: s, deadline: s.dash.now().Add(stopDelay)}
	}
	return s.stop != nil
}

func (c *stopCountdown) cancel() {
	m := c.server.dash
	c.server.stop = nil
	// The q must not become the first letter of a statement.
	m.detector.reset()
	m.sessionName.reset()
}

func (c *stopCountdown) timeLeft() time.Duration { return c.deadline.Sub(c.server.dash.now()) }

func (c *stopCountdown) warning() string {
	seconds := max(math.Ceil(c.timeLeft().Seconds()), 1)
	return fmt.Sprintf("%s connected: the server stops in %g s. Esc cancels; q stops it now.",
		phrase.Count(c.server.numTerminals(), "terminal"), seconds)
}

// mode is the only mode during the countdown. So even Ctrl-Z, which would show the shell, is ignored.
func (c *stopCountdown) mode() mode {
	m := c.server.dash
	return mode{name: "stop countdown", bindings: []binding{
		{keys: "esc", do: c.cancel, hint: "cancel"},
		{keys: "q ctrl+c", cmd: m.quit, hint: "stop now"},
		// ctrl-d is the prompt's key for quitting.
		{keys: "ctrl+d", when: m.isEditing, cmd: m.quit},
	}}
}
