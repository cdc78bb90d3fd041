package console

import (
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/waitfor"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

const (
	// recheckInterval is how often a wait that is not worth a line is examined again. A COMMIT that waits for a
	// sync may next stop at a breakpoint, which produces no result. Neither does a lock that passes to another waiter.
	recheckInterval = 100 * time.Millisecond
	// decisionGrace is how long Ctrl-C waits for the result of a commit that it can no longer cancel.
	decisionGrace = time.Second
)

func isCancel(reason *sqlerr.Error) bool { return reason.State == sqlerr.QueryCanceled }

// receive takes a result of the terminal's session, from the goroutine that has produced it.
func (t *terminal) receive(r *session.Result) {
	switch {
	case t.running == nil:
	case r.Status != session.Waiting:
		t.finish(*r)
	case r.WaitsFor.Reason != view.WaitSync && !t.running.hasShownWait:
		t.running.hasShownWait = true
		t.host.NoteWait(r.WaitsFor)
		t.showWait(t.withPauseNote(*r), t.describeBlockers(r))
	}
}

// showWait shows a wait. blockers is its result of describeBlockers.
func (t *terminal) showWait(r session.Result, blockers string) {
	t.running.shownBlockers = blockers
	if blockers != "" {
		r.Told = []string{blockers}
	}
	t.output.show(t, r)
}

// maybeShowNewBlockers shows the wait of the running statement again if other transactions block it now.
func (t *terminal) maybeShowNewBlockers() {
	r := t.wait()
	if r == nil {
		return
	}
	if blockers := t.describeBlockers(r); blockers != "" && blockers != t.running.shownBlockers {
		// The first line has had these.
		r.Notes = nil
		r.Warnings = nil
		t.showWait(*r, blockers)
	}
}

// describeBlockers words the wait for a lock, with the client of each transaction that blocks it. At the local prompt,
// the user has seen which session began a transaction. It returns "" for any other wait.
func (t *terminal) describeBlockers(r *session.Result) string {
	on := r.WaitsFor
	if on.Reason != view.WaitLock || on.Txn == 0 {
		return ""
	}
	waiter, _ := phrase.ParseTxn(r.Txn)
	request := waitfor.Find(t.session.Cluster().Tooling().WaitsOf(waiter), r.Txn, on.Key)
	if request == nil && t.running.shownBlockers != "" {
		// The request has left the queue, so on.Txn may have released the lock.
		return ""
	}
	if request == nil {
		request = &engine.WaitView{Key: on.Key, Holders: []view.Holder{{Txn: on.Txn}}}
	}
	withOwner := func(txn uint64) string { return phrase.TxnOf(phrase.Txn(txn), t.session.Owner(txn)) }
	return waitfor.Describe(request, withOwner)
}

// withPauseNote tells a terminal that waits for STEP or RUN why it does, and who can enter those.
func (t *terminal) withPauseNote(r session.Result) session.Result {
	if reason := r.WaitsFor.Reason; reason != view.WaitStep && reason != view.WaitBreakpoint {
		return r
	}
	note := "the cluster is paused: this goes on when admin resumes it"
	if t.mayType("RUN") {
		note = "the cluster is paused, and this terminal is blocked: use another one, or the dashboard"
	}
	r.Notes = append(slices.Clip(r.Notes), note)
	return r
}

// wait returns what the session is waiting for, or nil.
func (t *terminal) wait() *session.Result {
	return t.session.sessions.Tooling().WaitOf(t.session.name)
}

// await blocks until the running statement has ended, or the server has.
func (t *terminal) await() {
	for t.running != nil && !t.host.IsClosed() {
		if t.end == nil && t.output.hasUnsent() {
			t.flush()
			continue
		}
		switch {
		case t.end == nil:
			t.awaitNews()
		case t.IsCommitting():
			// A COMMIT goes on without its client.
			_ = t.host.Block(false, 0) // fails only if the server is closed
		default:
			t.interrupt()
		}
	}
}

// awaitNews blocks once, and reacts to a cancel request or a disconnect.
func (t *terminal) awaitNews() {
	limit := recheckInterval
	// A pipe gets one line for a wait, so that its output does not depend on the timing of other clients.
	isWatched := t.output.isTyped && t.output.display.Width > 0
	if t.running.hasShownWait && !isWatched {
		limit = 0
	}
	reason := t.host.Block(true, limit)
	switch {
	case reason != nil && !isCancel(reason):
		t.end = reason
	case t.running == nil:
	case reason != nil:
		t.wasCancelled = true
		t.interrupt()
	case t.running.hasShownWait && isWatched:
		t.maybeShowNewBlockers()
	default:
		t.session.Settle()
		if wait := t.wait(); wait != nil {
			t.receive(wait)
		}
	}
}

// interrupt ends the wait of the running statement. It rolls the transaction back, unless that has been decided.
// In either case the statement's result says what has become of the transaction.
func (t *terminal) interrupt() {
	// The statement may have finished already. ROLLBACK would then find no transaction, or end one that need not end.
	t.session.Settle()
	st := t.running
	if st == nil {
		return
	}
	if lang.RowOf(st.Stmt).Does.Has(lang.Asks) {
		t.leaveAdminOp()
		return
	}
	txn := t.session.sessions.TxnOf(t.session.name)
	if !endsTxn(st.Stmt) {
		t.cancelledTxn = t.standing().Txn
	}
	r := t.runQuietly(lang.Rollback{})
	switch {
	case t.running == nil:
	case t.wait() != nil:
		t.leaveDecidedTxn(txn)
	default:
		r.Notes = append(r.Notes, "interrupted")
		t.finishInterrupted(r)
		st.hasFailed = true
	}
}

// finishInterrupted is finish with the result of a statement that the user has not entered, such as the ROLLBACK of
// Ctrl-C. The dashboard shows that result beside the user's statement.
func (t *terminal) finishInterrupted(r session.Result) {
	shown := r
	shown.Stmt = t.running.Stmt
	shown.Statement = t.running.step.Text
	t.session.sessions.Tooling().SetLastResult(t.session.name, &shown)
	t.finish(r)
}

// leaveAdminOp ends the wait of a statement such as RECOVER, which belongs to no transaction.
func (t *terminal) leaveAdminOp() {
	st := t.running
	r := session.Result{Stmt: st.Stmt, Status: session.OK, Notes: []string{"interrupted"}}
	r.Told = t.session.sessions.Tooling().DetachAdminOps(t.session.name)
	if txn := t.standing().Txn; txn != "" {
		r.Told = append(r.Told, txn+" is still open")
	}
	t.finish(r)
	st.hasFailed = true
}

// leaveDecidedTxn ends the wait for a transaction that can no longer be cancelled, and reports its outcome.
func (t *terminal) leaveDecidedTxn(txn uint64) {
	if cluster := t.session.Cluster(); cluster.Auto() && !cluster.Paused() {
		if err := t.host.Block(false, decisionGrace); err != nil {
			t.end = err
			return
		}
	}
	st := t.running
	if st == nil {
		return
	}
	t.detach()
	name := phrase.Txn(txn)
	status, _ := lang.ParseLine("STATUS "+name, 1)
	r := t.runQuietly(status[0].Node)
	if r.Outcome == view.OutcomeCommitted || r.Outcome == view.OutcomeAborted || r.Outcome == view.OutcomePartial {
		r.Rows = nil
		r.Notes = append(r.Notes, "interrupted too late: it had been decided")
	} else {
		err := &session.Error{Code: errcode.OutcomeUnknown, Message: "interrupted: " + name + " goes on without this terminal."}
		r = errorResult(st.Stmt, err.Advise("STATUS %s reports its outcome.", name))
	}
	r.Txn = name
	t.finishInterrupted(r)
	st.hasFailed = r.Outcome != view.OutcomeCommitted
}

// rollBack rolls back the open transaction of a terminal that has no running statement. It shows no result.
func (t *terminal) rollBack() {
	t.start(lang.Rollback{}, "ROLLBACK")
	r := t.runQuietly(lang.Rollback{})
	if t.wait() != nil { // the cluster is paused
		t.detach()
	}
	t.recordEnd(&r)
}

// detach lets the waiting statement and its transaction go on without the session.
func (t *terminal) detach() { t.session.runAsServer(lang.KillClient{Session: t.session.name}) }

// runQuietly runs a statement in the terminal's session, and returns its result without showing it.
func (t *terminal) runQuietly(st lang.Stmt) session.Result {
	return t.session.capture(st, t.session.name, func(emit func(*session.Result)) {
		t.asCurrent(func(s *session.Sessions) { s.Stream(lang.Statement{Node: st}, session.Place{}, emit) })
	})
}

// capture returns the result of st in the named session, which run must emit. It routes all other results.
func (c *console) capture(st lang.Stmt, name string, run func(emit func(*session.Result))) (own session.Result) {
	run(func(r *session.Result) {
		isDirect := r.Session == name && !r.Resumed && r.By == ""
		if isDirect && lang.RowOf(r.Stmt) == lang.RowOf(st) {
			own = *r
		} else {
			c.route(r)
		}
	})
	return own
}
