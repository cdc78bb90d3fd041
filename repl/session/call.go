package session

import (
	"time"

	"conclave/engine"
	"conclave/repl/explain"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
)

// call is the execution state of one statement.
type call struct {
	stmt.Call
	c          *client
	emit       func(*Result)
	ticket     Ticket          // the first ticket that it ran events for
	prefix     string          // the session prefix as written, or ""
	before     engine.Counters // the cluster's counters at the start
	after      engine.Counters // the counters when the statement's own work ended
	hasAfter   bool            // after was set when the ticket completed
	reportCost bool            // the difference of the counters is this statement's cost
	generation int             // Sessions.generation at the start
	entry      int             // its journal index, or -1
	entryID    uint64          // the ID of that entry
	silent     bool            // it has no result: another statement's failure halted it
}

// run executes one statement and emits its results. Statements of sourced files also pass through
// here.
func (s *Sessions) run(st lang.Statement, at Place, emit func(*Result)) {
	if s.quit || s.script.halted {
		return
	}
	if s.server != nil {
		var done func()
		emit, done = s.server.recording.begin(s, st, emit)
		defer done()
	}
	s.maybeSnapshot()
	c, notes := s.clients.resolve(st.Session)
	switch {
	case journal.KeepsLastResult(st.Node):
	case !s.tracksFailures():
		c.openErrors = nil // the user may have typed between a statement and its EXPECT
	case len(c.openErrors) > 0 && !s.closeErrors(c):
		return
	}
	if at.Line == 0 {
		at.Line = st.Pos.Line
	}
	x := s.calls.get()
	x.c, x.Place, x.prefix, x.emit, x.before, x.generation = c, at, st.Session, emit, s.tally(),
		s.generation
	x.Result.File, x.Result.Line, x.Result.Session, x.Result.Txn = at.File, at.Line, c.Name,
		c.TxnName()
	x.Result.Statement, x.Result.Status, x.Result.Stmt = st.Canonical(), OK, st.Node
	x.Result.Time, x.Result.Real, x.Result.Notes = -1, s.server != nil, notes
	x.Note(st.Remark)
	wasDropped := s.journal.Dropped
	x.entry, x.entryID = s.record(&journal.Entry{Statement: st, At: at}, x.Result.Statement, c)
	if s.journal.Dropped && !wasDropped {
		x.Note(journal.DropNote(s.settings.Journal))
	}
	s.running, s.startTally = x.entry, x.before
	s.active, s.interrupted, s.timers.Fired = x, false, nil
	err := s.perform(x, st.Node)
	s.active = nil
	if x.silent {
		return
	}
	isNewSession := notes != nil
	if x.generation != s.generation {
		isNewSession = x.prefix != "" && s.clients.find(x.prefix) == nil
	}
	s.rebindCall(x)
	if _, isBack := st.Node.(lang.Back); isBack && isNewSession {
		s.recordSession(x)
	}
	x.finish(s, err)
	if (s.alarmSet || s.jobs.HasNotes()) && !isReadOnly(st.Node) {
		s.finishBackground(x)
	}
	own := &x.Result
	var resumed []*wait
	if x.after.Resumed || len(s.ready) > 0 {
		resumed = s.takeResumed()
	}
	for len(resumed) > 0 && resumed[0].result.Time < own.Time {
		s.deliver(resumed[0].c, &resumed[0].result, resumed[0].entry, emit)
		resumed = resumed[1:]
	}
	s.deliver(x.c, own, x.entry, emit)
	s.calls.put(x)
	for _, w := range resumed {
		s.deliver(w.c, &w.result, w.entry, emit)
	}
}

// callPool recycles calls.
type callPool struct{ spare *call }

// get returns a zeroed call, reusing the spare one if possible. A call is half a kilobyte, so
// callers fill it in place.
func (p *callPool) get() *call {
	x := p.spare
	if p.spare = nil; x == nil {
		return new(call)
	}
	*x = call{}
	return x
}

// put releases a finished call. If its result is now the last of its session, the call that held
// the previous result becomes the spare. This halves the allocations of a PUT.
func (p *callPool) put(x *call) {
	// otherwise the journal also holds the result
	if c := x.c; c.last == &x.Result && !journal.IsExternal(x.Result.Stmt) {
		p.spare, c.lastCall = c.lastCall, x
	}
}

// shareLast returns the last result to a caller that may keep it, and so prevents its reuse.
func (c *client) shareLast() *Result {
	c.lastCall = nil
	return c.last
}

// Drain emits the results of waiting statements that have finished since the caller advanced the
// cluster directly. The sessions keep no last result afterwards, so no EXPECT may follow.
func (s *Sessions) Drain(emit func(*Result)) {
	for _, w := range s.takeResumed() {
		emit(&w.result)
	}
	for _, c := range s.clients.all {
		if c.lastCall != nil {
			*c.lastCall, s.calls.spare = call{}, c.lastCall
		}
		c.last, c.lastCall, c.openErrors = nil, nil, nil
	}
}

// perform runs a statement's handler, and adds notes on the crash points and breakpoints that were
// hit meanwhile.
func (s *Sessions) perform(x *call, st lang.Stmt) *Error {
	x.after = x.before
	if err := x.checkAllowed(); err != nil {
		return err
	}
	if s.script.sandboxed {
		if err := checkSandbox(st); err != nil {
			return err
		}
	}
	if s.server != nil {
		if done, err := s.server.intercept(x, st, s.jobs); done {
			return err
		}
	}
	s.jobs.Observe(st)
	before := s.admin.Triggers(x.before.Held)
	err := s.dispatch(x, st)
	if !x.hasAfter {
		x.after = s.tally()
	}
	if x.reportCost {
		x.Result.Cost = cost(&x.before, &x.after)
	}
	if x.generation == s.generation {
		s.admin.NoteTriggered(&x.Call, x.after.Held, before)
	}
	return err
}

// rebindCall looks up a call's session again if the statement replaced the state (CLUSTER, RESET,
// BACK).
func (s *Sessions) rebindCall(x *call) {
	if x.generation == s.generation {
		return
	}
	x.c, _ = s.clients.resolve(x.prefix)
	x.Result.Txn = ""
	if x.entry >= 0 && s.journal.ID(x.entry) != x.entryID {
		x.entry = -1 // a BACK inside the file has undone its SOURCE
	}
}

// finish fills in the remaining fields of the statement's own result.
func (x *call) finish(s *Sessions, err *Error) {
	if err != nil {
		x.Result.Status, x.Result.Error = Failed, err
	}
	if x.Result.Txn == "" {
		x.Result.Txn = x.c.TxnName()
	}
	if x.Result.Time < 0 {
		x.Result.Time = time.Duration(s.store.Now())
	}
}

// deliver records a result as the last of its session, and emits it.
func (s *Sessions) deliver(c *client, r *Result, entry int, emit func(*Result)) {
	c.applyErrorRules(r, &s.settings)
	switch {
	case r.By != "":
	// it disconnected during this statement, so an error does not fail the script
	case c.successor != nil:
		c.successor.last, c.successor.lastEntry = r, entry
	default:
		s.trackResult(c, r, entry)
	}
	emit(r)
}

// checkAllowed rejects a statement that may not run now. The order of the checks is specified in
// docs/language.md: syntax, BUSY, failed transaction, limits.
func (x *call) checkAllowed() *Error {
	st := x.Result.Stmt
	if bad, is := st.(lang.Invalid); is {
		if e := bad.Err; e.InSQL {
			err := errs.New(e.Code, "%s (line %d, column %d)", e.Message, e.Pos.Line, e.Pos.Col)
			err.State = e.State
			return err
		}
		return errs.New(bad.Err.Code, "%s", bad.Err.Message)
	}
	traits := lang.RowOf(st).Does
	if w := x.c.waiting(); w != nil && traits.Has(lang.Begins|lang.Works|lang.Ends) {
		return w.busyError()
	}
	if x.c.failed && traits.Has(lang.Begins|lang.Works) && !x.c.canRecover(st) {
		return errs.New(errs.TxnAborted, "%s has failed.", x.c.TxnName()).
			Todo("ROLLBACK it, then BEGIN again.")
	}
	if problem := lang.CheckLimits(st); problem != "" {
		return errs.New(errs.Limit, "%s.", problem)
	}
	return nil
}

// busyError returns the BUSY error for a session that is blocked in w.
func (w *wait) busyError() *Error {
	on := w.waitsFor()
	err := errs.New(errs.Busy, "%s is still waiting %s.", w.result.Statement, explain.Wait(*on))
	if stmt.IsPaused(*on) {
		return err
	}
	return err.Todo("ROLLBACK cancels it; AWAIT %s advances time.", w.c.Name)
}

// tally returns the cluster's counters. On a Server only the time is meaningful.
func (s *Sessions) tally() engine.Counters {
	if s.cluster == nil {
		return engine.Counters{Now: s.store.Now(), Resumed: true, AllUp: s.server != nil}
	}
	return s.cluster.Counters()
}

// cost returns the messages and log records between two tallies.
func cost(before, after *engine.Counters) result.Cost {
	return result.Cost{
		Messages: after.Messages - before.Messages, Records: after.Records - before.Records,
	}
}
