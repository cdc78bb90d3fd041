package database

import "conclave/internal/engineapi/enginehook"

// SetStallEvents replaces the million events that a wait lets pass without progress.
func SetStallEvents(db *DB, numEvents uint64) {
	enginehook.Engine.Tune(db.cluster(), enginehook.Tuning{Server: &db.holder, StallEvents: numEvents})
}
