package tui

import (
	"runtime"
	"runtime/debug"
)

// tuneGC limits the heap to about twice the live memory, unless GOGC is set. The program's other commands allow
// three times as much, but a dashboard stays open for hours and keeps its whole run. It returns a function that
// restores the setting.
func tuneGC(lookup func(string) (string, bool)) (restore func()) {
	if _, isSet := lookup("GOGC"); isSet {
		return func() {}
	}
	// A small heap would be collected in almost every frame. The ballast counts as live, but is never touched.
	ballast := make([]byte, 8<<20)
	previous := debug.SetGCPercent(100)
	return func() {
		debug.SetGCPercent(previous)
		runtime.KeepAlive(ballast)
	}
}
