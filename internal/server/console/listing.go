package console

import (
	"cmp"
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/internal/server/database"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// This file passes results to the dashboard's list of all results.

// ObserveResults implements live.Cluster.
func (l *liveCluster) ObserveResults(observe live.Observer) { l.console.language.observe = observe }

// list passes on a result of conclave's own language, which may be large.
func (c *console) list(r *session.Result) {
	if observe := c.language.observe; observe != nil && r.Status != session.Waiting {
		observe(c.sessions, r, false)
	}
}

// listSQL passes on the result of a SQL statement, of which only the text and the error may be large.
func (c *console) listSQL(r *session.Result) {
	const maxKeptText = 400
	observe := c.language.observe
	if observe == nil {
		return
	}
	mayKeep := r.Error == nil && len(r.Statement) <= maxKeptText
	if mayKeep {
		// The text may be a part of a long query.
		r.Statement = strings.Clone(r.Statement)
	}
	observe(c.sessions, r, mayKeep)
}

// List implements database.Session.
func (s *connSession) List(st database.ListedStatement) {
	answer := s.keptAnswer
	s.keptAnswer = nil
	if s.language.observe == nil {
		return
	}
	// A RESET replaces the session, and with it the answer.
	if st.HasAnswer && answer != nil {
		s.listSQL(answer)
		return
	}
	r := &session.Result{Session: s.name, Statement: st.Text, Stmt: lang.Select{}, Status: session.OK}
	if st.Txn != 0 {
		r.Txn = phrase.Txn(st.Txn)
	}
	switch {
	case st.Err != nil:
		r.Status = session.Failed
		message := strings.TrimSpace(st.Err.What + " " + st.Err.Detail)
		r.Error = &session.Error{Code: listedCode(st.Err), State: st.Err.State, Message: message}
	case st.Tag == "COMMIT":
		r.Outcome = view.OutcomeCommitted
		r.CommitTS = st.CommitTS
		r.Phases = st.Phases
	case st.Tag == "ROLLBACK" && s.sessions.TxnOf(s.name) == 0:
		// ROLLBACK TO has the same tag, but leaves the transaction open.
		r.Outcome = "rolledback"
	}
	s.listSQL(r)
}

// listedCode returns the code of which the list makes an error's answer. TYPE is also the code of every SQLSTATE
// without one of its own, such as that of a failed transaction, so the list says only "error".
func listedCode(err *sqlerr.Error) string {
	if err.Code == "" || err.Code == errcode.Type {
		return "ERROR"
	}
	return err.Code
}

// list passes on a result that the terminal shows. A result that the server has made up names no session.
func (t *terminal) list(r session.Result) {
	r.Session = t.session.name
	if r.Statement == "" && r.Stmt != nil {
		r.Statement = lang.CanonicalFor(r.Stmt, t.session.names())
	}
	r.Statement = cmp.Or(r.Statement, t.line)
	t.session.list(&r)
}
