// Package compare implements COMPARE: it runs one script under several configurations, such as
// commit protocols or isolation levels, and tabulates the results.
//
// Each row comes from a run on a new cluster with the same seed:
//
//	             ┌─ SET protocol none ────────▸ run ─┐
//	one script ──┼─ SET protocol two-phase ───▸ run ─┼─▸ a row of statistics for each,
//	             └─ SET protocol three-phase ─▸ run ─┘   and a summary of the differences
//
// A run (run.go) records the result of every client statement. Two runs differ if the same
// execution of a statement has different results (diff.go). Timestamps and the number of phases
// always differ, so they are not compared.
//
// A script can override a configuration (override.go). That and the other limits of a comparison
// are reported as warnings (limits.go).
//
// The crash table (crash.go) compares one transfer, with a coordinator crash at each crash point.
//
// A run has no effects outside its cluster. It writes no files and skips EXPLORE and COMPARE, so a
// script may compare itself.
package compare
