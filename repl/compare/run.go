package compare

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// COMPARE runs one script under several configurations and prints a table with a row for each. A
// configuration is a name, such as "three-phase" or "serializable", that stands for one SET
// statement executed before the script. This file performs one run and collects its row.

// run is the execution of a script under one configuration.
type run struct {
	name     string // of the configuration
	excluded string // why the script cannot run under this configuration, or ""

	// The columns of the row. The first three count transactions by outcome, blocked counts the
	// statements that still wait at the end, and waited is the virtual time spent in statements.
	committed, aborted, unknown, blocked int64
	messages, forced, syncs              int64
	waited                               time.Duration
	anomalies                            []string
	hasViolatedInvariant                 bool
	unchecked                            bool // the script turned the history off
	// unfired lists the crashes set by KILL AT that never happened.
	unfired   []engine.ArmedCrashPointView
	loads     []string    // a sentence on the latency of each LOAD
	responses []*response // the statements' results, in order
	commits   []*response // those that have tried to commit writes, in the order in which they ended

	earlyAborts earlyAborts
	omission    omission

	setting  *settingTracker
	failures []failure
	limits   []verdict.Limit // found when a cluster was discarded

	// The remaining fields are used only while the script runs.
	sessions     *session.Sessions
	checks       scriptrun.CheckSelector // of the current cluster
	executions   map[location]int        // how often each statement has run
	waiting      map[string]*response    // by session
	began        time.Duration           // virtual time at which the current statement started
	counting     bool                    // the current cluster has run a statement since collectStats
	isReplaying  bool                    // the current statement is a BACK or a SPREAD, after which the cluster continues
	scriptLimits scriptrun.LimitTracker
	numRead      int // the later commits are those of the current cluster
	// numReadAtSpread is numRead before the current SPREAD.
	numReadAtSpread int
}

// runScript runs a script under a named configuration. It ends early once stop returns true.
func runScript(name string, script session.Script, config session.Config, stop func() bool) *run {
	r := &run{name: name, executions: map[location]int{}, waiting: map[string]*response{}}
	r.earlyAborts.isOmitted = map[uint64]bool{}
	r.setting = newSettingTracker(name)
	runner, err := scriptrun.New(r.sessionConfig(config), scriptrun.Hooks{
		Next: r.onNext, Collect: r.collectStats, Before: r.beforeStatement, Result: r.onResult,
		Stop: func() bool { return stop() || r.excluded != "" },
	})
	if err != nil {
		r.excluded = err.Error()
		if engineErr, ok := errors.AsType[*engine.Error](err); ok {
			r.excluded = engineErr.Message
		}
		return r
	}
	r.sessions = runner.Sessions
	defer interruptOn(stop, r.sessions)()
	// lang.Under returns the configuration's SET statement, or "" for replicated, so parsing cannot
	// fail. Line number 0 distinguishes that SET from the script's own statements.
	setConfig, _ := lang.ParseLine(lang.Under(name), 0)
	runner.Run(script.File, slices.Concat(setConfig, script.Stmts))
	for _, c := range r.sessions.Clients() {
		r.blocked += int64(len(c.Waits))
	}
	if r.excluded == "" {
		r.sessions.Tooling().ReportHint(config)
	}
	r.dropExpectedFailures()
	// The history may no longer show what a CHECK has found, for example if it is bounded.
	for _, f := range r.failures {
		for _, anomaly := range f.anomalies {
			r.addAnomaly(anomaly.Name)
		}
	}
	for _, placed := range r.scriptLimits.Limits() {
		r.limits = append(r.limits, placed.Limit)
	}
	r.sessions = nil // release the cluster before the next run
	return r
}

// sessionConfig returns the session options for this run: the user's, except that errors do not
// stop the script.
func (r *run) sessionConfig(c session.Config) session.Config {
	if r.name == lang.ReplicatedConfig {
		c.Replicas = lang.NumComparedReplicas
	}
	return session.Config{
		Nodes: c.Nodes, Seed: c.Seed, Splits: c.Splits, ReadFile: c.ReadFile, Lessons: c.Lessons,
		Replicas: c.Replicas, Sites: c.Sites, Names: c.Names, Policy: session.KeepGoing,
		Tooling: session.ToolingConfig{Exercises: c.Tooling.Exercises, LeavesViolations: true, TuneGC: c.Tooling.TuneGC},
	}
}

// interruptOn polls stop and interrupts a long statement once it returns true. Call cancel to stop
// polling.
func interruptOn(stop func() bool, s *session.Sessions) (cancel func()) {
	done, tick := make(chan struct{}), time.NewTicker(20*time.Millisecond)
	go func() {
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				if stop() {
					s.Interrupt()
				}
			}
		}
	}()
	return func() { close(done) }
}

func (r *run) onNext(st lang.Stmt) {
	r.isReplaying = lang.ReplaysRun(st)
	if _, isSpread := st.(lang.Spread); isSpread {
		r.beginSpread()
	}
	r.setting.beforeStatement(r.sessions, st)
}

// beforeStatement starts counting on the current cluster, unless that has already begun.
func (r *run) beforeStatement() {
	r.began = time.Duration(r.sessions.Cluster().Now())
	if !r.counting {
		r.counting = true
		// BACK restores an earlier cluster, whose counters are not zero. Subtract the initial values
		// now; collectStats adds the final ones.
		r.addCounters(-1)
	}
}

// addCounters adds the cluster's counts of messages, forced writes and syncs, times sign (1 or -1),
// to the run's.
func (r *run) addCounters(sign int64) {
	r.forced += sign * r.sessions.Cluster().Counters().ForcedWrites
	for _, stat := range r.sessions.Cluster().Stats() {
		switch stat.Name {
		case view.StatMessages:
			r.messages += sign * stat.Value
		case view.StatSyncs:
			r.syncs += sign * stat.Value
		}
	}
}

// collectStats adds the current cluster's statistics and violations to the run.
func (r *run) collectStats() {
	if !r.counting {
		return
	}
	r.counting = false
	r.addCounters(1)
	c := r.sessions.Cluster()
	r.readCommits()
	for name := range r.waiting {
		r.endWait(name, time.Duration(c.Now()))
	}
	r.judgeCluster()
	if !r.isReplaying {
		r.checks = scriptrun.CheckSelector{}
		r.setting.endOpenTxns()
		r.earlyAborts.endCluster(r.sessions)
		r.unfired = append(r.unfired, c.ArmedCrashPoints()...)
		r.collectPending()
	}
}

// judgeCluster looks for violations on the current cluster, by the rules of EXPLORE: an invariant must hold
// after every commit, and the history must pass at the levels of the script's CHECK statements.
func (r *run) judgeCluster() {
	c := r.sessions.Cluster()
	r.observeError(r.sessions.Tooling().PendingViolation())
	if len(verdict.ViolatedInvariants(c)) > 0 {
		r.hasViolatedInvariant = true
	}
	if !c.HasHistory() {
		r.unchecked = true
		return
	}
	r.limits = append(r.limits, verdict.LimitsOf(c)...)
	for _, check := range r.checks.Checks() {
		search := c.Tooling().Search(session.LevelOf(check))
		r.limits = append(r.limits, verdict.LimitsOfSearch(search)...)
		for _, anomaly := range search.Anomalies {
			r.addAnomaly(anomaly.Name)
		}
	}
}

func (r *run) addAnomaly(name string) {
	if !slices.Contains(r.anomalies, name) {
		r.anomalies = append(r.anomalies, name)
	}
}

// observeError records the violation of an invariant, even if the script expects it. err may be nil.
func (r *run) observeError(err *session.Error) {
	if err != nil && err.Code == errcode.Invariant {
		r.hasViolatedInvariant = true
	}
}

// endWait ends the wait of the named session's statement, adds its duration to the run, and returns
// its response. It returns nil if the session is not waiting.
func (r *run) endWait(name string, now time.Duration) *response {
	resp := r.waiting[name]
	if resp != nil {
		r.waited += now - resp.began
		delete(r.waiting, name)
	}
	return resp
}

// onResult records one statement result. A statement that blocks has two: one with the status
// Waiting, and later its final result, which is marked Resumed.
func (r *run) onResult(res *session.Result) {
	r.setting.onResult(r.sessions, res)
	r.scriptLimits.OnResult(r.sessions, res)
	r.omission.onResult(r.sessions, res)
	r.observeError(res.Error)
	if res.By == "" && !res.Resumed {
		r.checks.Add(res.Session, res.Stmt)
	}
	resp := r.recordResponse(res)
	if res.Error != nil {
		r.recordFailure(res, resp)
	}
	if _, isSet := res.Stmt.(lang.Set); isSet {
		r.limits = append(r.limits, warning.LimitsOfSet(verdict.Statement{Text: res.Statement}, res.Warnings)...)
	}
	// The restored cluster is collected even if no statement follows.
	if r.isReplaying && lang.ReplaysRun(res.Stmt) {
		r.isReplaying = false
		if _, isSpread := res.Stmt.(lang.Spread); isSpread {
			r.endSpread()
		}
		r.beforeStatement()
	}
}

// beginSpread takes the current cluster's costs out of the row. A row counts the work that BACK has undone,
// but the run of a SPREAD replaces the original one.
func (r *run) beginSpread() {
	r.numReadAtSpread = r.numRead
	r.waited -= r.sessions.Tooling().TimeInStatements()
	r.addCounters(-1)
}

// endSpread adds the costs of the cluster that a SPREAD has left, and has its commits read again.
func (r *run) endSpread() {
	r.addCounters(1)
	r.waited += r.sessions.Tooling().TimeInStatements()
	r.numRead = r.numReadAtSpread
}

// recordResponse adds a result to the row. It returns nil if the statement's results are not compared.
func (r *run) recordResponse(res *session.Result) *response {
	isClientStmt := lang.RowOf(res.Stmt).Does.Has(trait.Begins | trait.Transactional | trait.Ends)
	switch res.Stmt.(type) {
	case lang.Status, lang.Check: // not client statements, but their results are compared too
	case lang.Cluster, lang.Set:
		if r.conflictsWithConfig(res) {
			r.excluded = res.Error.Message
		}
		return nil
	case lang.Load: // a generated workload, of which only the totals are counted
		if res.Load != nil {
			sum := res.Load.Total()
			r.committed += sum.Committed
			r.aborted += sum.Retried + sum.GivenUp
			r.unknown += sum.Unknown
			r.loads = append(r.loads, fmt.Sprintf("LOAD %s: p50 %v, p99 %v, %d given up.",
				r.wholeScope(), sum.Percentile(50), sum.Percentile(99), sum.GivenUp))
		}
		return nil
	case lang.Rollback:
		// ROLLBACK cancels the session's waiting statement, which then gets no final result. But if
		// that statement is a COMMIT that is already decided, ROLLBACK fails with NO_TXN, and the
		// COMMIT does get its result.
		if res.Error != nil && res.Error.Code == errcode.NoTxn {
			break
		}
		if resp := r.endWait(res.Session, res.Time); resp != nil {
			resp.text = "waits until it is rolled back"
		}
	default:
		if !isClientStmt {
			return nil
		}
	}
	var resp *response
	if res.Resumed {
		resp = r.endWait(res.Session, res.Time)
	}
	if resp == nil {
		resp = r.newResponse(res)
	}
	resp.update(res)
	resp.isAfterOverride = r.setting.isOverridden()
	if res.Status == session.Waiting {
		r.waiting[res.Session] = resp
	} else if isClientStmt {
		r.countOutcome(res, resp)
		r.earlyAborts.onResult(r.sessions, res, resp)
	}
	return resp
}

// conflictsWithConfig reports whether a CLUSTER or SET was rejected because of the run's
// configuration, and not because of a mistake in the script. The error code LIMIT means an invalid
// value or combination of values.
func (r *run) conflictsWithConfig(res *session.Result) bool {
	if res.Error == nil || res.Error.Code != errcode.Limit {
		return false
	}
	st, isCluster := res.Stmt.(lang.Cluster)
	switch {
	// A SET failed: either the configuration's own (line 0), or the script's choice of a protocol
	// that cannot use replicas.
	case !isCluster:
		return res.Line == 0 || r.name == lang.ReplicatedConfig && res.Stmt.(lang.Set).Name == "protocol"
	case r.name == lang.ReplicatedConfig:
		// The script asks for one or two nodes, too few for the configuration's three replicas.
		return !st.HasReplicas && st.HasNodes && st.Nodes.In(1, 2)
	}
	// The script asks for replicas, and the configuration's protocol does not support them.
	id, isProtocol := protocol.Lookup(r.name)
	return st.Replicas.V > 1 && isProtocol && !id.Describe().AllowsReplicas &&
		r.sessions.Setting("protocol") == r.name
}

// newResponse records a statement when its first result arrives.
func (r *run) newResponse(res *session.Result) *response {
	loc := locationOf(res)
	r.executions[loc]++
	resp := &response{execution: execution{loc, r.executions[loc]}, stmt: res.Stmt, began: r.began}
	// A background or resumed statement did not start when the script's current one did.
	if res.By != "" || res.Resumed {
		resp.began = res.Time
	}
	if res.Status != session.Waiting {
		r.waited += res.Time - resp.began
	}
	r.responses = append(r.responses, resp)
	return resp
}

// countOutcome counts the outcome of a COMMIT or of an autocommit write.
func (r *run) countOutcome(res *session.Result, resp *response) {
	info := lang.RowOf(res.Stmt)
	// HasAuto is set only if an autocommit statement succeeded. One that failed is recognized by
	// its session having no open transaction.
	autocommit := res.HasAuto || res.Error != nil && r.sessions.TxnOf(res.Session) == 0
	switch {
	case info.Word != "COMMIT" && !(autocommit && info.Does.Has(trait.Writes)): // commits no write
	// A commit that violates an INVARIANT returns an error, but has committed.
	case res.Error == nil, res.Outcome == view.OutcomeCommitted:
		r.committed++
		resp.column = "committed"
	case res.Error.Code == errcode.OutcomeUnknown:
		r.unknown++
		resp.column = "unknown"
	// These three codes reject a statement before it runs. Any other error is an abort.
	case !slices.Contains([]string{errcode.NoTxn, errcode.Busy, errcode.Limit}, res.Error.Code):
		r.aborted++
		resp.column = "aborted"
	}
	resp.txn, _ = phrase.ParseTxn(res.Txn)
	hasWritten := res.Error != nil || res.Phases > 0 || res.HasAuto
	if resp.column != "" && resp.txn != 0 && hasWritten {
		r.commits = append(r.commits, resp)
	}
}

// violations returns the names of the run's anomalies, and INVARIANT if it has violated one.
func (r *run) violations() []string {
	if r.hasViolatedInvariant {
		return append(slices.Clip(r.anomalies), errcode.Invariant)
	}
	return r.anomalies
}

// checkColumn returns the run's value for the check column.
func (r *run) checkColumn() string {
	switch {
	case len(r.violations()) > 0:
		return strings.Join(r.violations(), ", ")
	case r.unchecked:
		return "no history"
	case verdict.Judge(false, r.limits) == verdict.None:
		return "no verdict"
	}
	return "pass"
}
