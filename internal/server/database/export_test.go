package database

import "conclave/engine/tooling"

// SetStallEvents replaces the million events that a wait lets pass without progress.
func SetStallEvents(db *DB, numEvents uint64) {
	db.cluster().Tooling().Tune(tooling.Tuning{Server: &db.holder, StallEvents: numEvents})
}
