package tui

import (
	"fmt"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/session/traffic"
	"conclave/util/text/phrase"
)

const (
	// A second is busy if at least busyRate transactions have ended in it.
	busyRate = 10
	// recentSeconds is how long a busy second affects the screen.
	recentSeconds = 60
	// After sustainedSeconds busy seconds in a row, single messages cannot be followed, so the traffic
	// view opens by itself. A class that commits all at once must not open it.
	sustainedSeconds = 3
)

// trafficView is the state of a server's traffic view, which shows rates and latencies instead of
// messages.
type trafficView struct {
	report     *traffic.Report // nil before the first refresh
	visibility visibility
}

type visibility uint8

const (
	shownWhileBusy visibility = iota // until the user first switches the view
	shownByUser
	hiddenByUser
)

// longestBusyRun returns the length of the longest run of busy seconds among the recent ones.
func (t *trafficView) longestBusyRun() (longest int) {
	if t.report == nil {
		return 0
	}
	run := 0
	for _, s := range lastN(t.report.Seconds, recentSeconds) {
		run++
		if s.Commits+s.Aborts < busyRate {
			run = 0
		}
		longest = max(longest, run)
	}
	return longest
}

// isShown reports whether the traffic view is on the screen. By default it is after sustained
// traffic, but not in a pause, which shows messages.
func (t *trafficView) isShown(isPaused bool) bool {
	if t.visibility == shownWhileBusy {
		return t.longestBusyRun() >= sustainedSeconds && !isPaused
	}
	return t.visibility == shownByUser && t.report != nil
}

// summary returns the rates in one line, for the other views, or "" if no recent second was busy.
func (t *trafficView) summary(isPaused bool) string {
	if isPaused || t.longestBusyRun() == 0 {
		return ""
	}
	lastSecond := t.report.Last()
	return fmt.Sprintf("%s commits/s   %s aborts/s   latency p50 %s, p99 %s",
		phrase.Number(lastSecond.Commits), phrase.Number(lastSecond.Aborts),
		phrase.Duration(lastSecond.Median), phrase.Duration(lastSecond.Tail))
}

// switchView shows the next or the previous picture. The traffic view comes after the timeline,
// which is the last of the driver's pictures, and covers the driver's picture while it is on.
func (s *servedModel) switchView(direction int) tea.Cmd {
	t := &s.traffic
	goesPastTimeline := s.dash.scene.Timeline != nil && direction == forward
	wasShown := t.isShown(s.isPaused)
	t.visibility = hiddenByUser
	switch {
	case goesPastTimeline && !wasShown:
		t.visibility = shownByUser
		return nil
	case !goesPastTimeline && wasShown:
		// The picture that the traffic view has covered shows again.
		return nil
	}
	// Move among the driver's pictures, or from the traffic view on to the first of them.
	return s.dash.switchView(direction)
}
