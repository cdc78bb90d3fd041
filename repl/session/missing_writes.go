package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// An error undoes only its own statement. This file keeps, for each open transaction, the writes that
// have failed and have not been made since, so that its COMMIT or PREPARE can warn of them.

// missingWrites is what an open transaction lacks.
type missingWrites struct {
	now          warning.MissingWrites
	atSavepoints []warning.MissingWrites // in the order of the savepoints
}

// trackSavepoints follows a statement after which the transaction has n savepoints.
func (m *missingWrites) trackSavepoints(st lang.Stmt, n int) {
	for len(m.atSavepoints) < n {
		m.atSavepoints = append(m.atSavepoints, m.now)
	}
	m.atSavepoints = m.atSavepoints[:n]
	if _, rollsBack := st.(lang.RollbackTo); rollsBack && n > 0 {
		m.now = m.atSavepoints[n-1]
	}
}

// incompleteTxn is a transaction that has begun to commit or to prepare without some writes.
type incompleteTxn struct {
	name    string
	missing warning.MissingWrites
}

// incompleteTxns has the latest such transactions.
type incompleteTxns []incompleteTxn

// track records what the transaction of session c lacks when its COMMIT or PREPARE starts.
func (list *incompleteTxns) track(c *client) {
	const maxKept = 100
	// A PREPARE that was refused may have left an entry.
	if len(c.missing.now) > 0 || (len(*list) > 0 && list.missingFrom(c.TxnName()) != nil) {
		kept := (*list)[max(len(*list)-maxKept, 0):]
		*list = append(slices.Clip(kept), incompleteTxn{c.TxnName(), c.missing.now})
	}
}

func (list incompleteTxns) missingFrom(txn string) warning.MissingWrites {
	for _, t := range slices.Backward(list) {
		if t.name == txn {
			return t.missing
		}
	}
	return nil
}

// IncompleteCommit returns the sentence that says what a committed transaction lacks, or "".
func (t Tooling) IncompleteCommit(txn uint64) string {
	if missing := t.sessions.incomplete.missingFrom(phrase.Txn(txn)); len(missing) > 0 {
		return missing.Committed(t.sessions.displayName(txn), nil).Message
	}
	return ""
}

// IncompleteTxn returns the first open transaction that lacks a write, and a sentence on it, or "" twice.
func (t Tooling) IncompleteTxn() (txn, reminder string) {
	for _, c := range t.sessions.clients.all {
		if len(c.missing.now) > 0 && c.canCommit() {
			return c.TxnName(), t.sessions.reminder(c)
		}
	}
	return "", ""
}

// lostTxnAdvice replaces the advice to retry a write, which cannot help a transaction that is lost.
const lostTxnAdvice = "%s is lost, with all its writes: ROLLBACK, then BEGIN again."

// reminder says how a session whose transaction lacks a write can go on.
func (s *Sessions) reminder(c *client) string {
	name := s.displayName(c.Txn.ID())
	if s.isTxnLost(c) {
		return fmt.Sprintf(lostTxnAdvice, name)
	}
	return c.missing.now.Reminder(name)
}

// isTxnLost reports whether the cluster has aborted a session's transaction, as after a crash of its
// coordinator or a wound. The session itself learns that only from its next statement.
func (s *Sessions) isTxnLost(c *client) bool {
	txn, isSimulated := c.Txn.(clusterTxn)
	return isSimulated && txn.Txn.IsAborted()
}

// canCommit reports whether the session has a transaction that has neither failed nor begun to end.
func (c *client) canCommit() bool {
	w := c.waiting()
	isEnding := w != nil && lang.RowOf(w.result.Stmt).Does.Has(trait.Ends)
	return c.Txn != nil && !c.conn.HasFailed() && !isEnding
}

// setMissing changes the missing writes of a session after a syntax error, an EXPECT or a skipped
// statement. A replay runs none of those, so the latest entry of the journal records the change.
func (s *Sessions) setMissing(c *client, list warning.MissingWrites) {
	c.missing.now = list
	if last := s.journal.Len() - 1; last >= 0 && !s.replaying {
		extra := s.journal.Extra(last)
		extra.Missing = append(extra.Missing, journal.Missing{Session: c.Name, Writes: list})
	}
}

// restoreMissing repeats those changes in a replay.
func (cs *clientSet) restoreMissing(changes []journal.Missing) {
	for _, change := range changes {
		if c := cs.find(change.Session); c != nil && c.Txn != nil {
			c.missing.now = change.Writes
		}
	}
}

// trackWrites updates the missing writes of session c for a result, or warns of them.
func (s *Sessions) trackWrites(c *client, r *Result) {
	switch {
	case r.Status == Waiting:
	case lang.RowOf(r.Stmt).Does.Has(trait.Ends):
		s.warnOfMissingWrites(r)
	case !c.canCommit() || r.Txn != c.TxnName():
	case r.Error != nil:
		s.addFailedWrite(c, r)
	case len(c.missing.now) > 0:
		if lang.RowOf(r.Stmt).Does.Has(trait.Writes) {
			s.forgetRefusedPaste(c)
		}
		if done, isWrite := writeOf(r.Stmt, r.Statement); isWrite && !c.missing.now.IsFull() {
			c.missing.now = c.missing.now.After(&done)
		}
	}
}

// addFailedWrite records the statement of r if it is a write, and adds to its error how to go on.
func (s *Sessions) addFailedWrite(c *client, r *Result) {
	missing := missingWriteOf(r.Stmt, r.Statement, causeOf(r.Error))
	if missing == nil {
		return
	}
	missing.Code = r.Error.Code
	missing.IsImpossible = result.DiagnosisOf(r.Error).Plan.IsImpossible()
	if missing.Cause == warning.Invalid {
		s.setMissing(c, c.missing.now.Add(missing))
	} else {
		c.missing.now = c.missing.now.Add(missing)
	}
	if r.Error.Code == errcode.Busy || isPlayedStep(r) || missing.IsRollback {
		return
	}
	// The journal keeps the error of an IMPORT for replays, so this changes a copy.
	err := *r.Error
	r.Error = &err
	needsNewTxn := err.Code == errcode.Conflict || err.Code == errcode.Deadlock
	// The advice below replaces one that only says to try again.
	if err.Code == errcode.Locked || needsNewTxn || err.Advice == retryCanWork {
		dropAdvice(&err)
	}
	// The parser's messages have no full stop.
	if missing.Cause == warning.Invalid && strings.TrimRight(err.Message, ".?") == err.Message {
		err.Message += "."
	}
	if s.isTxnLost(c) {
		err.Advise(lostTxnAdvice, txnname.ID(r.Txn))
		return
	}
	plan := result.DiagnosisOf(&err).Plan
	choices := "retry it, or ROLLBACK"
	if err.Code == errcode.ReadOnly {
		choices = "ROLLBACK, and retry it outside"
	} else if needsNewTxn {
		choices = "ROLLBACK, then BEGIN again and retry"
	} else if plan.IsImpossible() {
		choices = "ROLLBACK ends it"
	}
	err.Advise("%s is still open without this write: %s.", txnname.ID(r.Txn), choices)
	// A retry of one statement would drop the rest of its line.
	if missing.Cause != warning.Unavailable || r.By != "" || s.line.isFollowed {
		return
	}
	if repairs := plan.Statements(); repairs != nil {
		err.Fix = s.offer(c, &warning.Fix{Statements: append(repairs, r.Statement), IsForTxn: true})
	}
}

func causeOf(err *Error) warning.Cause {
	switch err.Code {
	case errcode.Unavailable:
		return warning.Unavailable
	case errcode.Locked, errcode.Busy:
		return warning.Blocked
	}
	return warning.Rejected
}

// addSkippedWrites records the writes among the statements of a line that do not run.
func (s *Sessions) addSkippedWrites(skipped []lang.Statement) {
	s.forEachSkippedWrite(skipped, func(c *client, missing *warning.MissingWrite) {
		// A write that did not parse has been recorded with its error.
		if missing.Cause != warning.Invalid {
			s.setMissing(c, c.missing.now.Add(missing))
		}
	})
}

// RefusePaste records the writes of a paste that does not run.
func (t Tooling) RefusePaste(stmts []lang.Statement) {
	t.sessions.forEachSkippedWrite(stmts, func(c *client, missing *warning.MissingWrite) {
		missing.IsOfRefusedPaste = true
		t.sessions.setMissing(c, c.missing.now.Add(missing))
	})
}

// forgetRefusedPaste drops those writes again if a later paste is running. The corrected text may have quite different
// writes, as when a stray semicolon had cut a DELETE from its WHERE.
func (s *Sessions) forgetRefusedPaste(c *client) {
	isRefused := func(w *warning.MissingWrite) bool { return w.IsOfRefusedPaste }
	if s.paste.id != notPasted && !s.replaying && slices.ContainsFunc(c.missing.now, isRefused) {
		s.setMissing(c, slices.DeleteFunc(slices.Clone(c.missing.now), isRefused))
	}
}

// forEachSkippedWrite calls record for each write among skipped that belongs to a transaction that is open now.
func (s *Sessions) forEachSkippedWrite(skipped []lang.Statement, record func(*client, *warning.MissingWrite)) {
	current := s.clients.current.Name
	hasEnded := map[*client]bool{}
	for _, st := range skipped {
		c := s.clients.find(cmp.Or(st.Session, current))
		switch node := st.Node.(type) {
		case lang.Use:
			current = node.Session
		case lang.Begin, lang.Commit, lang.Prepare, lang.Rollback:
			hasEnded[c] = true
		default:
			if c == nil || hasEnded[c] || !c.canCommit() {
				continue
			}
			if missing := missingWriteOf(node, st.Canonical(), warning.Skipped); missing != nil {
				record(c, missing)
			}
		}
	}
}

// warnOfMissingWrites adds the warning to the final result of a statement that ends a transaction.
func (s *Sessions) warnOfMissingWrites(r *Result) {
	missing := s.incomplete.missingFrom(r.Txn)
	if len(missing) == 0 {
		return
	}
	var fix *warning.Fix
	if !isDecision(r.Stmt) {
		fix = warning.Reopen()
	}
	_, prepares := r.Stmt.(lang.Prepare)
	switch {
	case r.Outcome == view.OutcomeCommitted:
		stmt.Warn(r, missing.Committed(ownTxnName(r), fix))
	case prepares && r.Error == nil:
		stmt.Warn(r, missing.Prepared(ownTxnName(r), fix))
	case r.Error != nil && r.Error.Code == errcode.OutcomeUnknown:
		stmt.Warn(r, missing.Undecided(ownTxnName(r)))
	}
}
