package explore

import (
	"slices"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/text/lazy"
)

// dependsOnKeepalive reports whether the run that has led to the current state, which is terminal, may go on or have
// other results once the keepalive of a killed client expires. The search has no such transition. To find out, it may
// let time pass.
func (run *runner) dependsOnKeepalive() bool {
	keepalives := run.sessions.Tooling().Keepalives()
	// Keepalives omits a failed block, which may still hold locks.
	mayHaveWaiter := run.firstBusy() >= 0 && run.program.hasTrait(trait.CrashesClient)
	if len(keepalives) == 0 && !mayHaveWaiter {
		return false
	}
	if _, passesTime := run.program.lastPassageOfTime(); passesTime && run.mayHaveGivenUpOnLock() {
		return true
	}
	var untilExpiry time.Duration
	for _, expiry := range keepalives {
		untilExpiry = max(untilExpiry, expiry-time.Duration(run.cluster.Now()))
	}
	run.results = run.results[:0]
	run.cluster.SetAuto(true)
	run.cluster.Advance(untilExpiry + time.Minute)
	run.sessions.Drain(run.onResult)
	return len(run.results) > 0
}

var skipLocked = lazy.Regexp(`(?i)\bSKIP\s+LOCKED\b`)

// mayHaveGivenUpOnLock reports whether a statement may have met a lock, and not waited for its release.
func (run *runner) mayHaveGivenUpOnLock() bool {
	isOfLock := func(e indexedError) bool { return errcode.IsTransient(e.err.Code) }
	skipsLocked := func(st lang.Stmt) bool { return skipLocked().MatchString(lang.CanonicalFor(st, run.program.names)) }
	return slices.ContainsFunc(run.threads, func(t threadState) bool { return slices.ContainsFunc(t.errors, isOfLock) }) ||
		run.program.explores(skipsLocked)
}
