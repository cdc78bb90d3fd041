package tui

import (
	"strings"
	"time"
	"unicode/utf8"

	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// Under --no-pause, a script plays without any key, for a recording. Where automatic playback would
// pause, it only waits until the screen can have been read. The header says "finished" after the last such
// wait, and examples/record.tape ends the recording at that word.

// playsWithoutPauses reports whether a script is playing under --no-pause.
func (m *model) playsWithoutPauses() bool {
	return m.world.skipsPauses && m.playback.state == scriptPlaying && m.hasScript()
}

// pauseDelay returns how long the current scene stays in place of a pause: at a title page, a question, a
// PAUSE, an error or a substitution. Elsewhere it returns 0.
func (m *model) pauseDelay() time.Duration {
	text := []string{m.playback.newError}
	if page := m.titlePage(); page != nil && m.scene.Step.Number == 0 {
		text = append(text, page.Title, page.Summary)
	}
	if m.questions.current != nil {
		text = append(text, m.questions.captionLines(m.w)...)
	}
	if m.scene.Notice == result.SubstitutionNote && !m.driver.UnderWay() {
		text = append(text, m.scene.Notice)
	}
	if m.scene.Waits {
		for _, r := range m.scene.Step.Results {
			if r.IsNew && !m.driver.Spoke() {
				text = append(text, r.Statement, r.Answer)
			}
		}
	}
	if strings.Join(text, "") == "" && !m.scene.Waits {
		return 0
	}
	return readingTime(text)
}

// readingTime returns how long a text stays on the screen at speed 1.
func readingTime(lines []string) time.Duration {
	letters := utf8.RuneCountInString(strings.Join(lines, ""))
	return captionDelay + time.Duration(letters)*delayPerRune
}

// lastErrorOf returns the message of the last error among the results of a job, or "".
func lastErrorOf(results []session.Result) (message string) {
	for i := range results {
		if err := results[i].Error; err != nil {
			message = err.Message
		}
	}
	return message
}

// modeWithoutPauses returns the mode for the header under --no-pause. ok is false unless the script has
// run its last statement without a failure.
func (m *model) modeWithoutPauses() (mode scene.Mode, ok bool) {
	s := m.scene
	hasEnded := s.Script.All > 0 && s.Script.Done == s.Script.All && !s.Step.IsRunning
	switch {
	case !m.world.skipsPauses || !hasEnded:
		return s.Mode, false
	case s.Mode == scene.ScriptFailed || s.OffScript || m.load != nil:
		return s.Mode, false
	case m.playback.state == scriptPlaying:
		return scene.Playing, true
	}
	// The script may have left the cluster at a breakpoint.
	return scene.Ended, true
}
