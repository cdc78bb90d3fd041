package tui

import (
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"
)

// playback is the state of the automatic stepping of a script or a line. The wait for each event is
// divided into frames, so that messages move meanwhile.
type playback struct {
	state          playState
	stateAfterLine playState // the state to return to when the line in flight ends
	speed          float64   // divides every wait; 1 is normal speed
	// pause is never nil. Each line that is entered keeps it until its job runs.
	pause *linePause

	// isPausedByError means that the last job has stopped automatic playback, or a run to the end,
	// before the script passes an error.
	isPausedByError bool
	// newError is the message of an error that the last job has returned, or "".
	newError string

	generation int // identifies the current wait
	frames     int // the number of frames in the current wait
	// timeOffset is how far those frames have moved the displayed time ahead of the scene's.
	timeOffset time.Duration
}

// playState is what moves the run forward.
//
//	manual ── key p ──▸ scriptPlaying ◂── space ──▸ scriptPaused
//	       ── key g ──▸ runningToEnd
//	any state ── a line from the prompt ──▸ linePlaying ◂── space ──▸ linePaused
type playState uint8

const (
	manual        playState = iota // nothing runs until a key is pressed
	scriptPlaying                  // the script steps on a timer
	scriptPaused                   // space returns to scriptPlaying
	runningToEnd                   // the script runs without delays
	linePlaying                    // a line from the prompt steps on a timer
	linePaused                     // that line has steps left, and a new line intervenes in it
)

// isAutoplay reports whether automatic playback of the script is on, even if it is paused.
func (s playState) isAutoplay() bool { return s == scriptPlaying || s == scriptPaused }

// hasLine reports whether a line from the prompt is playing or paused.
func (s playState) hasLine() bool { return s == linePlaying || s == linePaused }

// paused returns the state that a pause leads to.
func (s playState) paused() playState {
	switch s {
	case scriptPlaying:
		return scriptPaused
	case linePlaying:
		return linePaused
	}
	return s
}

// switchToLine changes to state, which is linePlaying or linePaused. A script that was playing will
// be paused when the line ends.
func (p *playback) switchToLine(state playState) {
	if !p.state.hasLine() {
		p.stateAfterLine = p.state.paused()
	}
	p.state = state
}

// restoreStateBeforeLine returns to the state that the line has interrupted, if there is a line.
func (p *playback) restoreStateBeforeLine() {
	if p.state.hasLine() {
		p.state = p.stateAfterLine
	}
}

// updatePlayState makes the transitions that the result of a job causes. The script stops at a
// failure or at its end, and pauses at a PAUSE and before it passes an error. A line ends with its
// last event, and going back into it pauses it.
func (m *model) updatePlayState() {
	p, d := &m.playback, m.driver
	// Only the prompt plays lines.
	lineHasSteps := m.prompt.isInUse && d.Player().InFlight()
	isAtPauseStatement := d.Waits()
	errorLine := m.scene.Step.Facts.ErrorLine
	isRunning := p.state == scriptPlaying || p.state == runningToEnd
	p.isPausedByError = errorLine > 0 && isRunning && !m.playsWithoutPauses()
	switch {
	case p.state.hasLine():
		// A queued job may be the next line.
		if !lineHasSteps && len(m.jobs.queue) == 0 {
			p.restoreStateBeforeLine()
		}
	case lineHasSteps && (p.state == manual || p.state == scriptPaused):
		// This happens after going back into a line, for example.
		p.switchToLine(linePaused)
	case m.playsWithoutPauses() && d.Failed() == nil:
		// playScriptEvent ends the playback, once the last scene has had its time.
	case d.Failed() != nil || m.hasScriptEnded():
		p.state = manual
	case p.isPausedByError:
		p.halt()
		// The command must report the error even if the user quits here, or types a statement.
		d.Sessions().Tooling().PassErrorsOfLine(errorLine)
		// Captions and other sessions' statements may have run since the error.
		script := &m.scene.Script
		m.notice = fmt.Sprintf("paused at line %d, because of the error in line %d: space goes on",
			script.Lines[script.Next].Number, errorLine)
	case isAtPauseStatement:
		p.state = p.state.paused()
	}
}

// hasScriptEnded reports whether playback has nothing left to show. If a script ends with the crash of a
// Raft leader, automatic playback goes on to show the election.
func (m *model) hasScriptEnded() bool {
	return m.driver.Ended() && (m.playback.state == runningToEnd || !m.driver.Electing())
}

// halt pauses automatic playback, or ends a run to the end, which has no paused form.
func (p *playback) halt() {
	if p.state == runningToEnd {
		p.state = manual
	}
	p.state = p.state.paused()
}

// pause pauses automatic playback, or the line that is playing.
func (m *model) pause() {
	// A line's moving message returns to its place in the scene. In the other states, Ahead is the
	// animation of a job's result, which is left to finish.
	if m.playback.state == linePlaying {
		m.ui.Ahead = nil
	}
	m.playback.state = m.playback.state.paused()
	m.playback.beginPause()
	// The messages that a playing script has moved return too.
	m.playback.timeOffset = 0
}

// stop interrupts the current job, drops queued jobs and pauses playback.
func (m *model) stop() {
	m.jobs.queue = nil
	m.pause()
	m.playback.halt()
	if m.jobs.isBusy {
		m.driver.Interrupt()
	}
}

// canInterrupt reports whether the user sees something run that stop would end. A playing line
// starts a short job for each event. Those jobs do not count, or the meaning of esc would depend on
// the instant at which it is pressed.
func (m *model) canInterrupt() bool {
	switch m.playback.state {
	case runningToEnd, scriptPlaying:
		return true
	case linePlaying:
		return m.jobs.isTakingLong()
	}
	return m.jobs.isBusy
}

// speeds lists the playback speeds that + and - select.
var speeds = []float64{0.25, 0.5, 1, 2, 4, 8, 16, 32}

// speedUp selects the next faster entry of speeds. After --speed, the current speed need not be an
// entry.
func (p *playback) speedUp() {
	if i := slices.IndexFunc(speeds, func(speed float64) bool { return speed > p.speed }); i >= 0 {
		p.speed = speeds[i]
	}
}

func (p *playback) slowDown() {
	numSlower, _ := slices.BinarySearch(speeds, p.speed)
	p.speed = speeds[max(numSlower-1, 0)]
}

// atSpeed converts a duration at speed 1 to real time.
func (p *playback) atSpeed(d time.Duration) time.Duration {
	return time.Duration(float64(d) / p.speed)
}

// tick ends a frame of the wait that generation identifies.
type tick struct{ generation, frame int }

const firstFrame = 1

// frameInterval is the time between two frames while messages move.
const frameInterval = 60 * time.Millisecond

// after returns a command that delivers msg after d.
func after(d time.Duration, msg tea.Msg) tea.Cmd {
	return tea.Tick(d, func(time.Time) tea.Msg { return msg })
}

// cancelWait makes handleTick ignore the pending tick, because Bubble Tea cannot stop a timer.
func (p *playback) cancelWait() { p.generation++ }

// startWait replaces the current wait. If nothing moves on the screen, one frame is enough.
func (p *playback) startWait(wait time.Duration, hasMotion bool) {
	p.cancelWait()
	p.frames = 1
	if hasMotion {
		p.frames = max(int(p.atSpeed(wait)/frameInterval), 1)
	}
}

// tickAfterFrame schedules the end of one frame of a wait, whose whole length is given at speed 1.
func (m *model) tickAfterFrame(frame int, wait time.Duration) tea.Cmd {
	p := &m.playback
	return m.after(p.atSpeed(wait)/time.Duration(p.frames), tick{p.generation, frame})
}

// handleTick shows the next frame of the wait, or plays the next event after the last frame.
func (m *model) handleTick(t tick) tea.Cmd {
	p := &m.playback
	// If the driver is ahead, a job's result is yet to be shown, and will start a new wait.
	if t.generation != p.generation || m.isDriverAhead() {
		return nil
	}
	isLastFrame := t.frame >= p.frames
	switch {
	case p.state == linePlaying && isLastFrame:
		return m.submit(playLineEvent)
	case p.state == linePlaying:
		return m.showLineFrame(t.frame + 1)
	case p.state == scriptPlaying && isLastFrame:
		return m.playScriptEvent()
	case p.state == scriptPlaying:
		p.timeOffset = timeToNextArrival(m.scene) * time.Duration(t.frame) / time.Duration(p.frames)
		return m.tickAfterFrame(t.frame+1, m.sceneDelay())
	}
	return nil
}
