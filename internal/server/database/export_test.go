package database

import "conclave/internal/engineapi/hooktype"

// SetStallEvents replaces the million events that a wait lets pass without progress.
func SetStallEvents(db *DB, numEvents uint64) {
	db.cluster().Tooling().Tune(hooktype.Tuning{Server: &db.holder, StallEvents: numEvents})
}
