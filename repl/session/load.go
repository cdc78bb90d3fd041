package session

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/repl/lang"
	"conclave/repl/load"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/gctuning"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// loadHistoryLimit is the number of transactions after which a LOAD starts to discard old versions
// and history.
const loadHistoryLimit = 50_000

// Watcher is called repeatedly while a LOAD runs. It returns the statements that the user wants run
// now.
type Watcher func(*load.Report) []lang.After

// Watch sets the Watcher of later LOADs; nil removes it.
func (s *Sessions) Watch(w Watcher) { s.watcher = w }

// Meanwhile converts a statement that the user enters during a LOAD to an AFTER, the form that a
// Watcher returns. It fails if the statement cannot run during a LOAD.
func Meanwhile(st lang.Statement) (lang.After, error) {
	after := lang.After{Session: st.Session, Then: st.Node}
	if _, syntaxErrs := lang.ParseLine(lang.CanonicalFor(after, ""), 1); len(syntaxErrs) > 0 ||
		journal.IsExternal(st.Node) {
		return after, errors.New(lang.Keyword(st.Node) + " cannot run during a LOAD")
	}
	return after, nil
}

// loadRun is a LOAD in progress.
type loadRun struct {
	*load.Run
	sessions *Sessions
	call     *callState
	input    *journal.LoadInput
	bounded  bool // it has started to discard old versions and history
	// nextCut is the value of Begun at which the history is next checked and cut.
	nextCut int
	// endGCPolicy ends the garbage collector's policy for a long load. It is nil until the history has been cut.
	endGCPolicy func()
}

var chartFormats = map[string]func(*load.Report) string{
	".svg": (*load.Report).SVG,
	".txt": func(r *load.Report) string { return r.Text() + "\n" },
}

// handleLoad runs a workload, and reports its figures and chart.
func handleLoad(s *Sessions, call *callState, st lang.Load) *Error {
	draw := chartFormats[strings.ToLower(filepath.Ext(st.File))]
	switch {
	case st.File != "" && draw == nil:
		return errs.New(errcode.IO, "cannot write %s: a chart must be .svg or .txt.", st.File)
	case s.cluster.Paused():
		return errs.New(errcode.Busy, "time does not advance at a breakpoint.").Advise("RUN continues.")
	}
	if s.settings.Sync == 0 && s.settings.EffectiveLatency().Max == 0 {
		call.Note("messages and syncs take no time: try SET latency 1ms 3ms")
	}
	l := startLoad(s, call, st)
	l.run()
	report := l.end()
	call.Result.Load = report
	call.Draw(report.Text(), report.Sentences())
	call.Result.Rows, call.Result.Total = loadRows(report, report.Intervals()...),
		loadRows(report, report.Total())
	if draw != nil && !s.replaying {
		chart := userfile.File{Path: st.File, Data: []byte(draw(report))}
		if err := s.config.writeFile(call.shared(), chart); err != nil {
			return err
		}
		call.Note("the chart is in " + st.File)
	}
	// Broken is the violation of an INVARIANT.
	if report.Broken != nil {
		return errs.From(report.Broken)
	}
	return nil
}

// startLoad starts the workload. A replay repeats the user input that the journal has recorded.
func startLoad(s *Sessions, call *callState, st lang.Load) *loadRun {
	plan := load.PlanOf(st)
	plan.Seed, plan.Txn, plan.Tables = s.Seed(), s.settings.TxnOptions(), s.catalog.Names()
	l := &loadRun{sessions: s, call: call, input: new(journal.LoadInput)}
	switch {
	case s.replaying:
		l.input = cmp.Or(s.journal.Extra(s.runningEntry).Load, l.input)
	case call.entry >= 0:
		s.journal.Extra(call.entry).Load = l.input
	}
	l.Run = load.Start(s.cluster, plan)
	id, _ := protocol.Lookup(s.settings.Value("protocol"))
	l.Setting = id.String()
	if !id.Describe().Atomic {
		l.Setting = id.Describe().Title
	}
	l.Setting += ", " + phrase.Count(len(s.cluster.NodeNames()), "node")
	if n := s.cluster.Replicas(); n > 1 {
		l.Setting += fmt.Sprintf(", %d replicas", n)
	}
	l.Setting += fmt.Sprintf(", latency %s, sync %s",
		strings.Replace(s.settings.Value("latency"), " ", " to ", 1), s.settings.Sync)
	if s.settings.Mode != lang.Optimistic {
		l.Setting += ", " + string(s.settings.Mode)
	}
	if policy := s.settings.Engine().Deadlock; policy != engine.DetectDeadlocks {
		l.Setting += ", " + policy.String()
	}
	for _, after := range l.input.Afters {
		l.schedule(after)
	}
	return l
}

// run advances the load in short strides of virtual time, between which the user can act. l.For is
// the load's duration, and l.Passed the part that has run.
func (l *loadRun) run() {
	const stride = 10 * time.Millisecond
	s, end := l.sessions, cmp.Or(l.input.InterruptedAt, l.For)
	for l.Passed < end {
		next := min(l.Passed+stride, end)
		if s.watcher != nil {
			l.addMarks()
			for _, after := range s.watcher(&l.Report) {
				after.Delay = lang.D(next)
				l.input.Afters = append(l.input.Afters, after)
				l.schedule(after)
			}
		}
		// To runs the load up to that time, and returns false if it could not.
		if !l.To(next) {
			l.call.Note("a breakpoint ended the load")
			return
		}
		s.deliverResumed(l.call.emit)
		l.limitMemory()
		if s.cancelled() && next < end {
			if !s.replaying { // a replay shares the input with the journal
				l.input.InterruptedAt = next
			}
			l.call.Note("interrupted")
			return
		}
	}
}

// schedule runs an AFTER whose delay is measured from the start of the load.
func (l *loadRun) schedule(after lang.After) {
	after.Delay = lang.D(after.Delay.D - l.Passed)
	call := &callState{client: l.call.client}
	call.Place.File = stmt.Interactive
	_ = l.sessions.dispatch(call, after) // validated by Meanwhile
}

// addMarks marks on the chart the statements that AFTER has run.
func (l *loadRun) addMarks() {
	for _, t := range l.sessions.Fired()[len(l.Marks):] {
		l.Marks = append(l.Marks, load.Mark{At: t.Time - l.Start, What: lang.Escape(t.Statement)})
	}
}

// limitMemory keeps the memory of a long load constant, by discarding old versions and history
// while it runs. It checks the history before it drops any, unless SET history n drops it anyway.
func (l *loadRun) limitMemory() {
	set := &l.sessions.settings
	// Do nothing until the load has begun more transactions than the limit, or if the settings
	// bound memory already.
	if l.Begun <= max(loadHistoryLimit, set.History.Max()) || !set.KeepVersions &&
		set.History != settings.KeepAll {
		return
	}
	if !l.bounded && set.KeepVersions {
		l.sessions.jobs.RetainBacklogs(true)
	}
	l.bounded = true
	l.sessions.cluster.SetKeepVersions(false)
	if l.Begun >= l.nextCut {
		l.cutHistory()
	}
}

// cutHistory checks the history and drops its older part, unless the settings bound it or keep it whole.
func (l *loadRun) cutHistory() {
	s := l.sessions
	if s.settings.History == settings.KeepAll && !s.config.Tooling.KeepsWholeHistory {
		if l.endGCPolicy == nil {
			l.endGCPolicy = s.config.Tooling.UseGCPolicy(gctuning.LongLoad)
		}
		defer s.config.Tooling.UseGCPolicy(gctuning.HistoryCut)()
		s.cluster.Tooling().CheckAndDropHistory(loadHistoryLimit)
	}
	l.nextCut = l.Begun + loadHistoryLimit
}

// end stops the load, restores the retention settings, and returns the report.
func (l *loadRun) end() *load.Report {
	l.addMarks()
	s, report := l.sessions, l.End()
	// Run the remaining foreground events. nil means that no particular ticket is awaited.
	s.settle(nil)
	if l.bounded {
		l.cutHistory()
		if l.endGCPolicy != nil {
			l.endGCPolicy()
		}
		s.cluster.SetKeepVersions(s.settings.KeepVersions)
		l.call.Note("old versions and history were dropped; a high SET history n keeps them")
		if hold, isHeld := s.jobs.OldestHold(); isHeld {
			l.call.Note("the versions after the offset " + lang.Quote(hold.Key) + " were kept for its service")
		}
		if s.dir == nil { // a data folder always retains them
			s.jobs.RetainBacklogs(false)
		}
	}
	return report
}

// loadRows returns a table with one row for each interval.
func loadRows(r *load.Report, intervals ...load.Figures) *result.Table {
	// The suffix :n marks a column of numbers, and :l one of lists.
	t := result.NewTable("time", "committed:n", "retried:n", "given_up:n", "unknown:n",
		"blocked:n", "p50", "p95", "p99", "messages:n", "syncs:n", "after:l")
	for _, f := range intervals {
		latency := func(p int64) any {
			if f.Committed == 0 {
				return nil
			}
			return f.Percentile(p).String()
		}
		var after result.Cell
		for _, m := range r.Marks {
			if f.From <= m.At && (m.At < f.To || f.To == r.Passed) {
				after.State, after.L = result.Present, append(after.L, m.What)
			}
		}
		t.Add(f.To.String(), f.Committed, f.Retried, f.GivenUp, f.Unknown,
			f.Blocked, latency(50), latency(95), latency(99), f.Messages, f.Syncs, after)
	}
	return t
}

// savedLoad returns the statements that SAVE writes for a LOAD: the user's input as AFTER
// statements, then the LOAD.
func savedLoad(st lang.Statement, input *journal.LoadInput) (script []lang.Statement) {
	if input == nil {
		return nil // the LOAD never started
	}
	saved := st.Node.(lang.Load)
	saved.File = ""
	if input.InterruptedAt > 0 {
		saved.HasFor, saved.For = true, lang.D(input.InterruptedAt)
	}
	for _, after := range input.Afters {
		script = append(script, lang.Statement{Session: st.Session, Format: st.Format, Node: after})
	}
	return append(script, lang.Statement{Session: st.Session, Format: st.Format, Node: saved})
}
