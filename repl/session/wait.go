package session

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/waitfor"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// Submitting an operation returns a ticket, a future for its result. A statement whose ticket is
// blocked becomes a wait, and is resumed when the ticket is done. A chain is the ticket of a
// statement that consists of several operations.

// waitSet holds the blocked statements, by ticket.
type waitSet map[Ticket]*wait

// chainOf returns the blocked chain whose operation in flight is op, or nil.
func (ws waitSet) chainOf(op Ticket) *chain {
	for ticket := range ws {
		if c, ok := ticket.(*chain); ok && c.ticket == op {
			return c
		}
	}
	return nil
}

// block registers the statement as waiting for ticket.
func (ws waitSet) block(call *callState, ticket Ticket) {
	w := &wait{client: call.client, ticket: ticket, entry: call.entry, result: call.Result}
	w.result.Notes = nil
	w.result.Warnings = nil
	call.Result.Status = Waiting
	call.Result.WaitsFor = w.waitsFor()
	w.result.WaitsFor = call.Result.WaitsFor
	call.client.waits = append(call.client.waits, w)
	ws[ticket] = w
}

// waitsFor returns what the statement is waiting for now. If nothing else blocks it, that is STEP.
func (w *wait) waitsFor() *result.WaitsFor {
	on, waits := w.ticket.Waits()
	switch {
	case waits:
		return &on
	case w.result.WaitsFor != nil && !w.isAdmin() && w.ticket.Done():
		return w.result.WaitsFor
	}
	return &result.WaitsFor{Reason: view.WaitStep}
}

// waitCause says what a statement waits for, with every transaction that blocks it.
type waitCause struct {
	on      result.WaitsFor
	request *engine.WaitView // its entry in a lock's queue, or nil
	outage  string           // the fault that keeps a saga waiting, or ""
}

// Named implements txnname.Sentence.
func (c waitCause) Named(names txnname.Namer) string {
	if c.request != nil {
		return waitfor.Describe(c.request, names.Short)
	}
	return cmp.Or(c.outage, diagnosis.WaitNamed(c.on, names))
}

// cause returns what the statement waits for now. cluster is nil on an external store.
func (w *wait) cause(cluster *engine.Cluster) waitCause {
	c := waitCause{on: *w.waitsFor()}
	if txn := w.ticket.Txn(); cluster != nil && txn != nil && c.on.Reason == view.WaitLock {
		c.request = waitfor.Find(cluster.Tooling().WaitsOf(txn.ID()), phrase.Txn(txn.ID()), c.on.Key)
	}
	if c.on.Reason == view.WaitRetry {
		c.outage = describeOutage(w.plan(cluster))
	}
	return c
}

// describe words the cause with the IDs of its transactions.
func (w *wait) describe(cluster *engine.Cluster) string { return w.cause(cluster).Named(nil) }

// waitsForLock reports whether r is the result of a statement that is queued at a key.
func waitsForLock(r *Result) bool { return r.WaitsFor != nil && r.WaitsFor.Reason == view.WaitLock }

// hasBlockers reports whether tellBlockers has given r a sentence.
func hasBlockers(r *Result) bool { return waitsForLock(r) && r.Told != nil }

// tellBlockers makes a waiting result name every transaction that blocks it, where WaitsFor, which
// has only one, does not say it all.
func tellBlockers(s *Sessions, r *Result) {
	const maxWaits = 100 // each call copies the lock table's queues
	r.Told = nil
	if s.cluster == nil || len(s.waiting) > maxWaits {
		return
	}
	request := waitfor.Find(s.cluster.Waits(), r.Txn, r.WaitsFor.Key)
	if request == nil {
		return
	}
	if isPlayedStep(r) {
		r.Told = []string{waitfor.Describe(request, s.displayName)}
	} else if text := waitfor.Describe(request, phrase.Txn); text != diagnosis.Wait(*r.WaitsFor) {
		r.Told = []string{text}
	}
}

// remove unregisters a wait. No further result is reported for it.
func (ws waitSet) remove(w *wait) {
	delete(ws, w.ticket)
	w.client.waits = slices.DeleteFunc(w.client.waits, func(o *wait) bool { return o == w })
}

// takeResumed removes and returns the waiting statements that have finished, in order of
// completion, with their results filled in.
func (s *Sessions) takeResumed() []*wait {
	if w := sessionDeadlockVictim(s); w != nil {
		w.ticket.(*chain).failAsVictim()
	}
	for list := s.store.Finished(); len(list) > 0; list = list[1:] {
		// A cancelled ticket, or that of the current statement, has no wait.
		if w := s.waiting[list[0]]; w != nil && list[0].Done() {
			s.enqueue(s.resume(w))
		} else if s.cluster == nil {
			// On a real database nothing else submits a chain's next operation. Doing so may finish
			// more tickets.
			if blocked := s.waiting.chainOf(list[0]); blocked != nil {
				drive(s.store, blocked, Store.Settle)
			}
			list = append(list, s.store.Finished()...)
		}
	}
	ready := s.ready
	s.ready = nil
	return ready
}

// resume fills in the result of a waiting statement that has finished.
func (s *Sessions) resume(w *wait) *wait {
	s.waiting.remove(w)
	w.result.Resumed, w.result.WaitsFor = !w.unreported, nil
	if _, err := s.takeResult(w.client, &w.result, w.ticket); err != nil {
		w.result.Status, w.result.Error = Failed, err
	}
	s.violations.observe(w.client, &w.result)
	if w.nodesBefore != nil {
		s.admin.ReportChanges(&w.result, w.result.Error, w.nodesBefore)
	}
	return w
}

// cancel runs ROLLBACK on a blocked statement and its transaction. If the transaction is already
// decided, the statement still gets its result. If the outcome is unknown, that error is final.
func (s *Sessions) cancel(call *callState, w *wait, st lang.Rollback) *Error {
	cancelErr := w.ticket.Cancel()
	// Afterwards, run the events that the cancellation causes.
	defer s.settle(nil)
	call.Result.Txn = w.result.Txn
	s.trackAutocommit(call.client, &call.Result, w.ticket) // an autocommit retry has a new transaction
	if cancelErr == nil {
		s.waiting.remove(w)
		call.client.endAndChain(s, &call.Result, false, st.Chain && call.client.Txn != nil)
		reportRollback(s, &call.Result)
		return nil
	}
	if committed := takePartialCommit(s, w); committed != "" {
		r := &call.Result
		r.Outcome, r.Phases, r.Participants = stmt.RolledBack, w.result.Phases, w.result.Participants
		r.Told = []string{r.Mentions.Sprintf("%s had already committed on %s", txnname.ID(r.Txn), committed)}
		return nil
	}
	err := errorFor(s, &call.Result, cancelErr)
	if err.Code == errcode.OutcomeUnknown {
		s.waiting.remove(w)
		call.client.clearTxn()
		trackAbort(s, call.client, w.ticket, false, err)
		addAdvice(err, &call.Result, false, false)
	}
	return err
}

// takePartialCommit ends the wait of a cancelled statement if some parts of its transaction have
// committed anyway (SET protocol none). It returns their nodes, or "" if that is not the case.
func takePartialCommit(s *Sessions, w *wait) string {
	var outcome engine.Completion
	if s.cluster == nil || !w.ticket.Take(&outcome) || !errors.Is(outcome.Err, engine.ErrTxnAborted) {
		return ""
	}
	nodes := outcome.Commit.WrittenOn()
	if nodes == nil {
		return ""
	}
	if s.waiting[w.ticket] == w {
		s.resume(w)
	} else { // a chain has resumed itself, but ROLLBACK reports the outcome in its place
		s.ready = slices.DeleteFunc(s.ready, func(o *wait) bool { return o == w })
	}
	return phrase.And(nodes)
}

// detachAdminOps runs ROLLBACK on a session that waits only for admin operations. They continue,
// but the session stops waiting. It returns true if no transaction is left to roll back.
func (s *Sessions) detachAdminOps(call *callState) bool {
	for _, w := range slices.Clone(call.client.waits) {
		_ = w.ticket.Cancel() // cannot fail: there is no transaction
		s.waiting.remove(w)
		call.Note(w.result.Statement + " continues in the background")
	}
	if call.client.Txn != nil {
		return false
	}
	call.Result.Outcome = stmt.RolledBack
	return true
}

// handleAwait advances time until the named session is no longer blocked.
func handleAwait(s *Sessions, call *callState, st lang.Await) *Error {
	c := s.clients.find(st.Session)
	if c == nil {
		return errs.New(errcode.NoSuchSession, "there is no session %s.", st.Session).
			Advise("Sessions: %s.", s.clients.describe())
	}
	for _, w := range slices.Clone(c.waits) {
		completed := s.recordStop(s.awaitTicket(w.ticket))
		switch {
		case w.ticket.Done():
			continue
		case !completed:
			call.Note("interrupted: " + phrase.Session(c.Name) + " is still waiting")
		default:
			call.Note(phrase.Session(c.Name) + " is still waiting " + w.describe(s.cluster))
		}
		break
	}
	return nil
}

// abortInterrupted ends a statement that was interrupted before it finished or blocked. Its
// transaction is rolled back unless it is already decided.
func (s *Sessions) abortInterrupted(call *callState, ticket Ticket) *Error {
	c := call.client
	if isAdminOp(call.Result.Stmt) {
		call.Note("interrupted: the replies arrive later")
		return nil
	}
	cancelErr := ticket.Cancel()
	s.settle(nil)
	if cancelErr != nil && ticket.Done() {
		call.Note("interrupted too late: the statement had finished")
		_, err := s.takeResult(c, &call.Result, ticket)
		return err
	}
	auto := s.trackAutocommit(c, &call.Result, ticket)
	call.Result.Time = time.Duration(s.store.Now())
	id := call.Result.Txn
	switch call.Result.Stmt.(type) {
	case lang.Commit, lang.Rollback, lang.Prepare:
		c.clearTxn()
	default:
		c.conn.SetFailed(!auto)
	}
	if cancelErr != nil {
		c.clearTxn()
		err := errs.From(cancelErr)
		trackAbort(s, c, ticket, false, err)
		return err
	}
	err := errs.New(errcode.Unavailable, "interrupted: %s is rolled back, and has changed nothing.", id)
	if c.conn.HasFailed() {
		return err.Advise("ROLLBACK, then BEGIN again.")
	}
	return err
}
