package tui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// A line that is entered at the prompt plays message by message. The messages that are in flight
// together are a round, and share roundTime, so a two-phase commit takes about as long on nine
// nodes as on three: two rounds for the votes, and two at double speed for the decision. A message
// moves across the screen before its event runs, so a pause falls exactly where the user sees it.
//
// After the statements of the line, the clock runs: pending timeouts and elections play in the same
// way.
const (
	roundTime = time.Second
	// A round with fewer messages is timed as if it had minRoundMessages.
	minRoundMessages = 3
	// A line plays for at most maxPlayTime at speed 1, and its rest then runs at once.
	maxPlayTime = 8 * time.Second
	// maxClockTime is that limit for the timeouts and elections after the line.
	maxClockTime = 15 * time.Second

	scheduleStepTime = time.Second             // for a step of PLAY
	countdownTime    = 1500 * time.Millisecond // for a timer, from its start to its deadline
	minCountdownTime = 200 * time.Millisecond
)

// lineProgress is the state of the line in flight.
type lineProgress struct {
	// The line's statements are timed first. All fields then start again for the clock.
	isClock   bool
	roundSize int           // the most messages that have been in flight together
	elapsed   time.Duration // the playing time, at speed 1

	// pausesAtCommit makes the suggested commit pause once, at its commit point, so that the user
	// can try a fault.
	pausesAtCommit bool
	// pausesOnError is set if a fault has just resumed the line. maybePauseLine pauses again if the
	// fault fails, as KILL n99 does.
	pausesOnError bool
}

// resetTimeLimits gives the line its whole playing time again.
func (m *model) resetTimeLimits() {
	m.lineProgress.elapsed = 0
	m.faultTimeLimit.elapsed = 0
}

// startEventTimer starts the timer for the next event of the line that is playing.
func (m *model) startEventTimer() tea.Cmd {
	limit := maxPlayTime
	if m.status.IsClockRunning {
		limit = maxClockTime
	}
	if m.lineProgress.isClock != m.status.IsClockRunning {
		m.lineProgress = lineProgress{isClock: m.status.IsClockRunning}
	}
	// Each step of a schedule gets the time of a line.
	if m.status.IsBetweenSteps {
		m.resetTimeLimits()
	}
	hasPlayedTooLong := m.lineProgress.elapsed >= limit || m.faultTimeLimit.hasExpired()
	// Finishing the line would skip its pause at the commit point.
	if hasPlayedTooLong && !m.lineProgress.pausesAtCommit {
		return m.finishLine()
	}
	numInFlight := len(m.scene.Network.Messages)
	m.lineProgress.roundSize = max(m.lineProgress.roundSize, numInFlight, minRoundMessages)
	wait := m.eventTime()
	m.lineProgress.elapsed += wait
	m.faultTimeLimit.elapsed += wait
	hasMotion := m.isAnimated() || m.status.IsCountdown
	m.playback.startWait(wait, hasMotion)
	return m.showLineFrame(firstFrame)
}

// eventTime returns how long the next event takes at speed 1.
func (m *model) eventTime() time.Duration {
	normalSpeed := roundTime / time.Duration(m.lineProgress.roundSize)
	doubleSpeed, quadrupleSpeed := normalSpeed/2, normalSpeed/4
	s := &m.status
	switch {
	case s.IsCountdown:
		// The next event is a timer, whose remaining time is counted down on the screen.
		fractionLeft := float64(s.Deadline-m.scene.Now) / float64(max(s.Deadline-s.Started, 1))
		return max(time.Duration(fractionLeft*float64(countdownTime)), minCountdownTime)
	case s.IsBetweenSteps:
		return scheduleStepTime
	case s.IsMidEvent:
		// The event has stopped halfway, as at a commit point, and no message moves.
		return quadrupleSpeed
	case s.IsClockRunning:
		return doubleSpeed
	case m.scene.Step.Facts.HasUnsettledCommit:
		// The votes play slower than the decision, because the user may want to interrupt them.
		return normalSpeed
	}
	return doubleSpeed
}

// showLineFrame draws the scene part of the way to the time of the next event, and schedules the
// frame's end.
func (m *model) showLineFrame(frame int) tea.Cmd {
	progress := float64(frame) / float64(m.playback.frames)
	hasMotion := m.playback.frames > 1
	inFlight := m.scene.Network.Messages
	switch {
	case m.status.IsCountdown:
		m.ui.Ahead = &screen.Ahead{Now: m.status.Deadline, Part: progress}
	case len(inFlight) > 0 && hasMotion && !m.status.IsMidEvent:
		// The messages are in the order of their arrival.
		next := inFlight[0]
		m.ui.Ahead = &screen.Ahead{Now: next.At, Arriving: []uint64{next.ID}, Part: progress}
	}
	return m.tickAfterFrame(frame, m.eventTime())
}

// faultTimeLimit limits how long the consequences of a fault play, in a line or in a script. A user
// who types KILL n1 should see the outcome within eight seconds, so the rest runs at once when the
// limit expires.
type faultTimeLimit struct {
	isRunning bool
	elapsed   time.Duration // at speed 1
}

// maxFaultTime leaves time for the last event that plays, which may be a countdown.
const maxFaultTime = 8*time.Second - countdownTime

func (t *faultTimeLimit) restart() { *t = faultTimeLimit{isRunning: true} }

func (t *faultTimeLimit) stop() { t.isRunning = false }

func (t *faultTimeLimit) hasExpired() bool { return t.isRunning && t.elapsed >= maxFaultTime }

func (t *faultTimeLimit) restartOnFault(stmts []lang.Statement) {
	if slices.ContainsFunc(stmts, drive.IsFault) {
		t.restart()
	}
}

// updateFaultTimeLimit stops the count after a job if no statement is left to play. It starts the
// count if a fault that was arranged earlier has struck, as KILL n1 AT votes.in does once the votes
// have arrived.
func (m *model) updateFaultTimeLimit() {
	firstSeqOfJob := m.scene.NewFrom
	isNewFault := func(e scene.TraceEvent) bool {
		return e.Seq >= firstSeqOfJob && (e.Kind == engine.TraceCrash || e.Kind == engine.TraceLost)
	}
	switch {
	case !m.driver.UnderWay() && len(m.jobs.queue) == 0:
		m.faultTimeLimit.stop()
	case !m.faultTimeLimit.isRunning && slices.ContainsFunc(m.scene.Step.Trace, isNewFault):
		m.faultTimeLimit.restart()
	}
}
