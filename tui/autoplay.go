package tui

import (
	"cmp"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// Automatic playback runs a script on a timer. How long a scene stays on the screen depends on its
// content: text needs time to be read, and virtual time is slowed down enough to watch.
const (
	eventDelay         = 350 * time.Millisecond  // between two events of a statement
	statementDelay     = 900 * time.Millisecond  // between two statements
	captionDelay       = 1200 * time.Millisecond // base delay of a caption or a table
	delayPerRune       = 45 * time.Millisecond   // per character of a caption
	delayPerLine       = 400 * time.Millisecond  // per line of a table
	maxLatencyDelay    = 1500 * time.Millisecond // limit for a scene in which virtual time passes
	realPerVirtualTime = 60

	// A run that the user has changed has no captions to read, so it plays as fast as a line from
	// the prompt.
	offScriptDelay = 80 * time.Millisecond // per event, besides its animation
)

// toggleAutoplay turns automatic playback on or off.
func (m *model) toggleAutoplay() tea.Cmd {
	if m.playback.state.isAutoplay() {
		m.playback.state = manual
		return nil
	}
	m.playback.state = scriptPlaying
	return m.playScriptEvent()
}

// playScriptEvent plays the next event, several events of a long statement, or the next step of a
// schedule. If the consequences of a fault have played for too long, it runs the rest of the
// statement instead.
func (m *model) playScriptEvent() tea.Cmd {
	m.playback.cancelWait()
	if m.playsWithoutPauses() && !m.isDriverAhead() && m.hasScriptEnded() {
		// The last scene has had its time.
		m.playback.state = manual
		return nil
	}
	// An overlay would cover the event.
	m.overlays.close()
	hasPlayedTooLong := m.faultTimeLimit.hasExpired()
	return m.submit(func(d *drive.Driver) error {
		if hasPlayedTooLong && d.UnderWay() {
			// Next runs to the end of the script's step.
			d.Next()
		} else if hasRunScheduleStep := d.Player().Schedule().Play(); !hasRunScheduleStep {
			runEventsOfTick(d)
		}
		return nil
	})
}

// runEventsOfTick runs one event, or ever more of them as a statement gets long. It stops at the
// statement's end.
func runEventsOfTick(d *drive.Driver) {
	const accelerateAfter, maxEvents = 30, 64
	numEvents := 1
	if eventsSoFar := d.Steps(); d.UnderWay() && eventsSoFar > accelerateAfter {
		numEvents = min(eventsSoFar-accelerateAfter, maxEvents)
	}
	for range numEvents {
		if hasRunEvent := d.Step(); !hasRunEvent || !d.UnderWay() {
			return
		}
	}
}

// startSceneTimer starts the wait for the script's next event. During the wait, the displayed time
// advances to the first arrival of a message, so that messages move. The cluster's virtual time
// changes only with events.
func (m *model) startSceneTimer() tea.Cmd {
	delay := m.sceneDelay()
	// The event's animation counts too. The sum has no effect until a fault starts the limit.
	m.faultTimeLimit.elapsed += delay + minAnimation
	hasMotion := timeToNextArrival(m.scene) > 0
	m.playback.startWait(delay, hasMotion)
	return m.tickAfterFrame(firstFrame, delay)
}

// sceneDelay returns how long the current scene stays on the screen at speed 1.
func (m *model) sceneDelay() time.Duration {
	if m.playsWithoutPauses() {
		return m.contentDelay() + m.pauseDelay()
	}
	return m.contentDelay()
}

// contentDelay is the part of sceneDelay for the scene's caption, table or messages.
func (m *model) contentDelay() time.Duration {
	hasNewCaption := m.driver.Spoke()
	isInStatement := m.driver.UnderWay() || m.driver.IsInRecordedSteps()
	isBetweenScheduleSteps := m.status.IsBetweenSteps
	latency := timeToNextArrival(m.scene)
	switch {
	case isBetweenScheduleSteps && !hasNewCaption:
		return scheduleStepTime
	case m.scene.OffScript && isInStatement:
		return offScriptDelay
	case hasNewCaption:
		return readingTime(m.scene.Caption)
	case m.scene.Step.Tables != nil && !isInStatement:
		lines := 0
		for _, r := range m.scene.Step.Tables {
			lines += len(screen.ResultLines(r, m.w))
		}
		return captionDelay + time.Duration(min(lines, m.h))*delayPerLine
	case latency > 0:
		return min(max(latency*realPerVirtualTime, eventDelay), maxLatencyDelay)
	case isInStatement:
		return eventDelay
	}
	return statementDelay
}

// timeToNextArrival returns the virtual time until the first message in flight arrives, or 0 if
// there is none.
func timeToNextArrival(s *scene.Scene) time.Duration {
	if len(s.Network.Messages) == 0 {
		return 0
	}
	byArrival := func(a, b scene.Message) int { return cmp.Compare(a.At, b.At) }
	first := slices.MinFunc(s.Network.Messages, byArrival)
	return first.At - s.Now
}
