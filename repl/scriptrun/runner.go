// Package scriptrun runs a script for a tool that reports on the whole run, such as `conclave diagram`
// or COMPARE. CLUSTER, RESET, LESSON and BACK discard a cluster with its trace, history and
// counters, so the tool is called before each of them, also inside a SOURCE or LESSON.
//
// A LimitTracker finds what such a script can get wrong without a failing statement, and InputFiles
// finds the files that it reads.
package scriptrun

import (
	"slices"

	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
)

// Hooks are the functions that a Runner calls. All but Collect may be nil.
type Hooks struct {
	// Next is called with each statement that is about to run, before Collect or Before.
	Next func(lang.Stmt)
	// Collect is called before a statement that discards the cluster, and after the last statement.
	Collect func()
	// Before is called before every other statement.
	Before func()
	// Result is called with each result, in order.
	Result func(*session.Result)
	// Stop is called before each statement of the script itself. The run ends if it returns true.
	Stop func() bool
}

// Runner runs a script in its own sessions.
type Runner struct {
	Sessions *session.Sessions
	config   session.Config
	hooks    Hooks

	hasSubstituted bool // a statement has run as another one
}

// New returns a runner on a new cluster. The files that its statements write are discarded.
func New(config session.Config, hooks Hooks) (r *Runner, err error) {
	r = &Runner{config: config, hooks: hooks}
	if hooks.Result == nil {
		r.hooks.Result = func(*session.Result) {}
	}
	// A COMPARE in the script inherits this configuration, and its runs must not report their warnings.
	config.Tooling.HandleWarning = nil
	config.WriteFile = func(string, []byte) error { return nil }
	config.Sourced = func(rest []lang.Statement, _ bool) { r.before(rest[0].Node) }
	r.Sessions, err = session.New(config)
	return r, err
}

// Run runs the statements of the named file, until one quits or halts the script.
func (r *Runner) Run(file string, stmts []lang.Statement) {
	for i, st := range stmts {
		if r.Sessions.Halted() || r.Sessions.Quit() || r.hooks.Stop != nil && r.hooks.Stop() {
			r.Sessions.Tooling().LeaveOut(stmts[i:])
			break
		}
		r.before(st.Node)
		r.Sessions.Stream(st, session.Place{File: file}, r.handleResult)
	}
	r.hooks.Collect()
}

// End ends the run, and returns its failures after the errors that it has passed. If the sessions pass
// errors, the failure that has halted the script also says how to go on.
func (r *Runner) End() []session.Failure {
	r.Sessions.End()
	r.Sessions.Tooling().ReportHint(r.config)
	report := r.Sessions.Tooling().ScriptReport()
	failures := slices.Clone(report.Failures)
	if advice := report.StopSentences(); advice != "" {
		failures[0].Message += " " + advice
	}
	return append(report.PassedErrors(), failures...)
}

// Notes returns what a reader of the tool's report must know of how the script has run.
func (r *Runner) Notes() []string {
	if !r.hasSubstituted {
		return nil
	}
	return []string{result.SubstitutionNote + "."}
}

func (r *Runner) handleResult(res *session.Result) {
	r.hasSubstituted = r.hasSubstituted || res.HasSubstitution()
	r.Sessions.Tooling().ReportWarnings(r.config, res)
	r.hooks.Result(res)
}

func (r *Runner) before(st lang.Stmt) {
	if r.hooks.Next != nil {
		r.hooks.Next(st)
	}
	if discardsCluster(st) {
		r.hooks.Collect()
	} else if r.hooks.Before != nil {
		r.hooks.Before()
	}
}

func discardsCluster(st lang.Stmt) bool {
	if lesson, is := st.(lang.Lesson); is {
		return !syllabus.IsList(lesson.Name)
	}
	return lang.RowOf(st).Does.Has(trait.ReplacesCluster | trait.Replays)
}
