package drive

import (
	"cmp"
	"slices"

	"conclave/engine/view"
	"conclave/explain/waitfor"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

const maxSessions = 100

// sessionRow is a row of the list of sessions. addSessions derives its Tone from status.
type sessionRow struct {
	scene.Session
	status scene.Status
}

// addSessions adds the most recently created sessions to a scene, with their sagas and services.
func (b *sceneBuilder) addSessions(s *scene.Scene) {
	var rows []sessionRow
	for _, c := range lastN(b.clients, maxSessions) {
		rows = append(rows, b.session(&c))
	}
	statuses := map[string]scene.Status{}
	for _, row := range b.addSagasAndServices(rows) {
		row.Tone = row.status.Tone()
		s.Sessions = append(s.Sessions, row.Session)
		// A saga may have the same name as a session.
		if !row.Saga {
			statuses[row.Name] = row.status
		}
	}
	s.Step.Facts.SessionStatus = statuses
}

// session returns the row of a session: the statement that it waits in, or else its last one, with
// a few words on the result (Answer) and their explanation (More).
func (b *sceneBuilder) session(c *session.ClientView) sessionRow {
	s := sessionRow{Session: scene.Session{
		Name:    c.Name,
		Current: c.Current,
		Txn:     c.Txn,
		Open:    c.Txn != "",
	}}
	// A statement such as KILL has nothing to do with the transaction before it.
	isAfterLastTxn := c.Last != nil && !focus.IsPartOfTxn(c.Last.Stmt)
	if !s.Open && c.LastTxn != 0 && !isAfterLastTxn {
		s.Txn = phrase.Txn(c.LastTxn)
	}
	// DASHBOARD has only opened this screen.
	if c.Last != nil && !isA[lang.Dashboard](c.Last.Stmt) {
		s.Statement = sanitizeSentence(c.Last.Statement, maxTextLen)
		s.Answer, s.More, s.status = b.summarize(c.Last)
		// "ok" would mislead, because the transaction has been aborted since.
		if c.Failed && isPlainSuccess(c.Last) {
			s.Answer, s.status = b.name(focus.ParseTxn(c.Txn))+" has failed", scene.Failed
		}
	}
	// Ago is the rank by recent activity, from 0. A session without any ranks last.
	s.Ago = slices.Index(b.driver.recentSessions, c.Name)
	if s.Ago < 0 {
		s.Ago = maxRecentSessions
	}
	// If the session has several waiting statements, the last one is shown.
	for _, w := range c.Waits {
		s.Statement = sanitizeSentence(w.Statement, maxTextLen)
		s.Answer = b.answerOfWait(c.Name, &w.For)
		s.status = scene.Unresolved
		s.More = ""
		// w.Txn is the transaction in which the statement began, or "" if it needs none, like
		// RECOVER. An autocommit statement has one of its own, and may since have been retried in
		// another, which TxnOf returns.
		s.Txn = cmp.Or(w.Txn, c.Txn)
		if current := b.driver.sess.TxnOf(c.Name); current != 0 && w.Txn != "" {
			s.Txn = phrase.Txn(current)
		}
		request := waitfor.Find(b.lockRequests, s.Txn, w.For.Key)
		// formatWait says more than the lock table could about a wait for a transaction in doubt,
		// for the expiry of a lock (its TTL), or at a breakpoint.
		reason := w.For.Reason
		isExplained := reason == view.WaitInDoubt || reason == view.WaitTTL ||
			reason == view.WaitBreakpoint
			// The statement may have waited for a key that nothing blocks any more.
		hasLeftLockQueue := w.For.Key != "" && w.For.Txn == 0
		switch {
		case request != nil && !isExplained:
			s.Answer = "waits " + waitfor.DescribeAs(request, formatData(request.Key), b.nameWithTerminal)
		case hasLeftLockQueue:
			s.Answer = "waits for a reply"
		case reason == view.WaitStep:
			// Nothing blocks the statement: its events only wait for STEP or RUN.
			s.status = scene.Neutral
			isScriptInControl := b.driver.Scripted() && !b.driver.intervened
			if b.driver.active == nil && !isScriptInControl {
				// Only the user can make it go on.
				s.More = "AUTO is OFF: RUN finishes it"
			}
		}
	}
	return s
}

// answerOfWait is formatWait, except for a retry that needs more than a RECOVER. It then names the repair.
func (b *sceneBuilder) answerOfWait(sessionName string, wait *view.Wait) string {
	if wait.Reason == view.WaitRetry {
		plan := b.driver.sess.Tooling().PlanOfWait(sessionName)
		if plan.Line() != "" && !plan.IsOnlyRecovery() {
			return "waits for " + plan.Line()
		}
	}
	return formatWait(wait, b.nameWithTerminal)
}

// nameWithTerminal is like name, but adds the terminal that has begun the transaction, as in "T1 of ann".
// The row of that terminal may not be on the screen.
func (b *sceneBuilder) nameWithTerminal(txn uint64) string {
	return phrase.TxnOf(b.name(txn), sanitize(b.driver.sess.Tooling().TerminalOf(txn)))
}

const maxRecentSessions = 16

// noteActiveSession moves the session of r to the front of recentSessions. A result with rows, text
// or a verdict, such as that of an inspection statement, does not count as activity.
func (d *Driver) noteActiveSession(r *session.Result) {
	if r.Rows != nil || r.Text != "" || isCheckResult(r) || r.Session == "" {
		return
	}
	isOwn := func(name string) bool { return name == r.Session }
	others := slices.DeleteFunc(slices.Clone(d.recentSessions), isOwn)
	d.recentSessions = slices.Insert(firstN(others, maxRecentSessions-1), 0, r.Session)
}

// client returns the session with a name, or the current one for "".
func (d *Driver) client(name string) session.ClientView {
	matches := func(c session.ClientView) bool {
		return c.Name == name || (name == "" && c.Current)
	}
	return find(d.sess.Clients(), matches)
}
