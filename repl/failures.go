package repl

import (
	"fmt"
	"slices"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// maxHeldFailures bounds each list in which failures wait to be reported, so that the memory of an
// endless script does not grow.
const maxHeldFailures = 1000

// reportFailures prints the failures that are ready to standard error.
func (r *runner) reportFailures() {
	failures := r.sess.Load().Tooling().TakeFailures()
	if r.opts.Changes != nil && r.out.failed() {
		return // the failure is only the interrupt caused by the closed output
	}
	r.reportDiskError()
	if passed := r.takePassedErrors(); len(passed) > 0 {
		failures = slices.Concat(passed, failures)
	}
	for _, f := range failures {
		if r.diskError != "" && f.Message == r.diskError { // closing the folder has repeated it
			continue
		}
		if !r.shown.summarize(f) {
			r.printError(lang.Escape(fmt.Sprintf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message)))
		}
		r.verdict = max(r.verdict, verdict.OfError(f.Code))
	}
}

// takePassedErrors returns the errors that the script has passed, once it has ended. At the prompt there
// are none, because they become notes of LESSON.
func (r *runner) takePassedErrors() []session.Failure {
	sess := r.sess.Load()
	hasScriptEnded := sess.Halted() || r.hasEnded
	if r.hasReportedPassed || !hasScriptEnded || r.prompt.Load() != nil {
		return nil
	}
	r.hasReportedPassed = true
	return sess.Tooling().ScriptReport().PassedErrors()
}

// reportLastFailures reports the remaining failures at the end of a script.
func (r *runner) reportLastFailures() {
	r.reportFailures()
	r.reportSummary()
}

// reportStop tells the user of a script that has halted how many statements were not run, and how to
// go on. It also ends a replay that has differed. isPartial means that the statements could not all be
// counted.
func (r *runner) reportStop(isPartial bool) {
	isGenerated := r.opts.Hides != nil && len(r.opts.Exprs) > 0 // by conclave load, from its flags
	if isGenerated || r.out.failed() || r.interrupted.Load() {
		return
	}
	lines := r.sess.Load().Tooling().ScriptReport().Describe(isPartial)
	for i, line := range lines {
		if i == 0 {
			line = "conclave: " + line
		}
		r.printError(lang.Escape(line))
	}
	if len(lines) > 0 && r.opts.Data != "" {
		r.printError(lang.Escape("What has committed stays in " + r.opts.Data + ": a second run would repeat it."))
	}
}

// reportPlacement tells the user of `conclave lesson` how the script can commit on several nodes, if it never does.
func (r *runner) reportPlacement() {
	if !r.opts.IsLesson || r.out.failed() || r.interrupted.Load() {
		return
	}
	if hint := r.sess.Load().Tooling().PlacementHint(); hint != "" {
		r.printError("conclave: " + lang.Escape(hint))
	}
}

// maybeReportBacklog reports failures early if many have accumulated. Otherwise those of a SOURCE
// wait for the end of its file, and the summary on a terminal waits for the end of the script.
func (r *runner) maybeReportBacklog() {
	if len(r.sess.Load().Failures()) > maxHeldFailures {
		r.reportFailures()
	}
	if len(r.shown.summary) > maxHeldFailures {
		r.reportSummary()
	}
}

// reportSummary prints the places of the failures whose errors have been shown as results.
func (r *runner) reportSummary() {
	for _, line := range r.shown.summary {
		r.printError(lang.Escape(line))
	}
	r.shown.summary = nil
}
