package database

import (
	"runtime"

	"conclave/internal/engineapi/enginehook"
)

// SetStallEvents replaces the million events that a wait lets pass without progress.
func SetStallEvents(db *DB, numEvents uint64) {
	enginehook.Engine.Tune(db.cluster(), enginehook.Tuning{Server: &db.contention, StallEvents: numEvents})
}

// AwaitContention returns when a goroutine waits for the mutex.
func AwaitContention(db *DB) {
	for db.contention.numWaiting.Load() == 0 {
		runtime.Gosched()
	}
}
