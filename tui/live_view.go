package tui

import (
	"time"

	"conclave/tui/internal/screen"
)

// liveView keeps the open log, keys or events up to date with the scene and with their filter.
type liveView struct {
	// nextRead is the time before which a cluster that keeps changing is not read again.
	nextRead time.Time
	// isSlowToFilter means that the filter that is being typed applies only after enter.
	isSlowToFilter bool
}

const (
	// A reading that takes longer than minPacedRead is followed by a pause of pausePerRead times its
	// length. It holds a server's lock, and delays a LOAD.
	minPacedRead = 10 * time.Millisecond
	pausePerRead = 10
	// maxReadPerKey is the longest reading that may follow each letter of a filter.
	maxReadPerKey = 200 * time.Millisecond
)

// updateLiveView reads the live view again, if one is open and is out of date.
func (m *model) updateLiveView() {
	view, v := screen.LiveView(&m.ui), &m.liveView
	if view == nil || !m.canReadDriver() {
		return
	}
	last, start := screen.LastRead(&m.ui, view), m.now()
	isTooSoon := last != nil && m.expectsNextScene() && start.Before(v.nextRead)
	if last == m.scene || isTooSoon || (v.isSlowToFilter && m.filter.isOpen()) {
		return
	}
	screen.ReadView(&m.ui, view, m.scene, m.driver.Player())
	elapsed := m.now().Sub(start)
	*v = liveView{isSlowToFilter: elapsed > maxReadPerKey}
	if elapsed > minPacedRead {
		v.nextRead = m.now().Add(pausePerRead * elapsed)
	}
}

// canReadDriver reports whether the driver is in the state of the scene, and no job is using it. The job
// of a LOAD is suspended between its scenes.
func (m *model) canReadDriver() bool {
	return !m.isDriverAhead() || (m.load != nil && m.load.suspended != nil)
}

// expectsNextScene reports whether another message will follow without a key.
func (m *model) expectsNextScene() bool {
	state := m.playback.state
	isPlaying := state == linePlaying || state == runningToEnd
	return isPlaying || m.server != nil || m.load != nil || len(m.jobs.queue) > 0
}
