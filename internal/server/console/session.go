package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/verdict"
	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/sql/conn"
	"conclave/sql/exec"
	"conclave/sql/placement"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// connSession implements database.Session.
type connSession struct {
	*console
	name string
	// second is the name of a session for the commands that run outside the transaction, or "".
	second string
	// terminal is nil unless the connection is that of `conclave connect`.
	terminal *terminal
	// keptAnswer is the result of a SQL statement whose client has no reply yet; see ShowAnswer.
	keptAnswer *session.Result

	running  statement                        // the command that has no result yet
	done     func(conn.Result, *sqlerr.Error) // nil if there is none
	warnings []string                         // until TakeWarnings
}

func (c *console) NewSession(application string) database.Session {
	s := &connSession{console: c}
	s.name = s.register(sessionName(application))
	return s
}

func (c *console) Owner(txn uint64) string { return c.sessions.Owner(txn) }

// maxNameLen is the number of characters at which the name of a session is cut.
const maxNameLen = 24

// sessionName derives a valid session name from an application's name.
func sessionName(application string) string {
	name := strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToLower(application))
	name = strings.TrimLeft(name, "_0123456789")
	return cmp.Or(name[:min(len(name), maxNameLen)], "client")
}

// register adds a session with the name base, followed by a number if a session or a node has it.
func (s *connSession) register(base string) string {
	taken, name := s.sessions.Names(), base
	isTaken := func(name string) bool {
		_, isNode := s.names().Lookup(name)
		return isNode || slices.Contains(taken, name)
	}
	for n := 2; isTaken(name); n++ {
		name = fmt.Sprintf("%s_%d", base, n)
	}
	s.sessions.Tooling().AddSession(name)
	s.byName[name] = s
	return name
}

func (s *connSession) Name() string { return s.name }

func (s *connSession) CommandSession() string { return s.second }

func (s *connSession) Close() {
	for _, name := range []string{s.name, s.second} {
		delete(s.byName, name)
		s.sessions.Tooling().RemoveSession(name)
	}
}

func (s *connSession) Begin(o engine.TxnOptions) (*engine.Txn, *sqlerr.Error) {
	txn, err := s.sessions.Tooling().BeginTxn(s.name, o)
	return txn, clientError(err)
}

func (s *connSession) End() { s.sessions.Tooling().EndTxn(s.name) }

func (s *connSession) NoteRollback(cause database.RollbackCause) {
	text := "its connection had closed"
	switch {
	case cause.Fault != fault.None:
		text = "of the injected FAULT " + string(cause.Fault)
	case cause.Err != nil:
		text = session.DescribeAsCause(&session.Error{Code: cause.Err.Code, Message: cause.Err.What})
	}
	s.sessions.Tooling().AddRollbackCause(s.sessions.TxnOf(s.name), text)
}

func (s *connSession) Own(txn *engine.Txn) {
	s.sessions.Tooling().AddOwner(s.name, txn.ID())
}

func (s *connSession) Placer() *placement.Placer {
	return s.sessions.Tooling().Placer(s.name)
}

func (s *connSession) SetWaiting(statement string, ticket *engine.Ticket) {
	s.sessions.Tooling().SetWaiting(s.name, statement, ticket)
}

func (s *connSession) ShowAnswer(statement string, answer *exec.Answer, err *sqlerr.Error, keep bool) {
	r := &session.Result{Statement: statement, Stmt: lang.Select{}, Became: new(answer.Became), HasValue: true}
	count, verb := answer.Count, exec.VerbOf(answer)
	if verb == "" {
		count, verb, r.HasValue = len(answer.Rows), "returned", answer.Columns != nil
	}
	r.Value.S, r.Told = strconv.Itoa(count), []string{phrase.Form(count, "row") + " " + verb}
	s.show(r, err)
	if keep {
		s.keptAnswer = r
	}
}

func (s *connSession) ShowEnd(commit *engine.CommitInfo, err *sqlerr.Error) {
	r := &session.Result{Statement: "ROLLBACK", Stmt: lang.Rollback{}, Outcome: "rolledback"}
	if commit != nil {
		r = &session.Result{Statement: "COMMIT", Stmt: lang.Commit{}}
		r.Participants, r.Phases = slices.Clone(commit.Participants), commit.Phases
	}
	if commit != nil && err == nil {
		r.Outcome, r.CommitTS, r.HasPhases = view.OutcomeCommitted, commit.CommitTS, true
	}
	s.show(r, err)
}

// show makes r, with an error that may be nil, the session's last result.
func (s *connSession) show(r *session.Result, err *sqlerr.Error) {
	r.Session, r.Txn, r.Status = s.name, phrase.Txn(s.sessions.TxnOf(s.name)), session.OK
	if err != nil {
		r.Status = session.Failed
		r.Error = &session.Error{Code: err.Code, State: err.State, Message: cmp.Or(err.Detail, err.What)}
	}
	s.sessions.Tooling().SetLastResult(s.name, r)
}

// Run uses the connection's session for an inspection, so that WHY and STATUS refer to its last
// transaction. Any other statement runs in a second session.
func (s *connSession) Run(command database.Statement, done func(conn.Result, *sqlerr.Error)) {
	st, name := command.(statement), s.name
	if after, isAfter := st.Stmt.(lang.After); isAfter {
		if set, isSet := after.Then.(lang.Set); isSet {
			if limit, _ := s.reviewSet(set); limit != nil {
				s.warnings = append(s.warnings, limit.Message())
			}
		}
		// The server owns the timer, because the connection may end before AFTER fires.
		if err := s.runAsServer(st.Stmt); err != nil {
			done(conn.Result{}, clientError(err))
			return
		}
		s.List(database.ListedStatement{Text: lang.CanonicalFor(st.Stmt, s.names())})
		done(database.TextResult("ok"), nil)
		return
	}
	if !st.IsInspection() {
		if s.second == "" {
			s.second = s.register(s.name + "_cmd")
		}
		name = s.second
	}
	s.running, s.done = st, done
	hasReachedLimit := s.runWithTimeLimit(func() {
		s.sessions.Stream(lang.Statement{Session: name, Node: st.Stmt}, session.Place{}, s.emit)
	})
	if hasReachedLimit {
		s.warnings = append(s.warnings, timeLimitMessage())
	}
}

// deliver passes the result of a command to the connection.
func (s *connSession) deliver(r *session.Result) {
	done := s.done
	s.done = nil
	switch {
	case done == nil:
	case r.Error != nil && r.Error.Code == errcode.NoTxn && s.running.IsTransactional():
		// It has asked for a lock. The usual advice is BEGIN, which would begin a SQL transaction.
		err := clientError(r.Error)
		err.What = "a lock needs an open transaction, and conclave's own statements run outside that of the connection."
		err.Fix = "Lock keys in conclave connect, and rows with SELECT ... FOR UPDATE."
		done(conn.Result{}, err)
	case r.Error != nil:
		done(conn.Result{}, clientError(r.Error))
	default:
		s.list(r)
		done(s.running.resultOf(s.withoutLimits(*r)), nil)
	}
}

// withoutLimits moves the limits of a result to s.warnings, so that they do not change its rows.
func (s *connSession) withoutLimits(r session.Result) session.Result {
	all := r.Warnings
	r.Warnings = nil
	for _, w := range all {
		if w.Code == verdict.CodeNoEffect || w.Code == verdict.CodeNotChecked {
			s.warnings = append(s.warnings, w.Message)
		} else {
			r.Warnings = append(r.Warnings, w)
		}
	}
	return r
}

func (s *connSession) TakeWarnings() []string {
	warnings := s.warnings
	s.warnings = nil
	return warnings
}

func (s *connSession) Cancel() {
	s.done = nil
	s.sessions.Stream(lang.Statement{Session: s.second, Node: lang.Rollback{}}, session.Place{}, s.emit)
}

// clientError converts the error of a command, which may be nil.
func clientError(e *session.Error) *sqlerr.Error {
	if e == nil {
		return nil
	}
	return database.WithPostgresWording(&sqlerr.Error{
		Code: e.Code, State: cmp.Or(e.State, sqlerr.StateOf(e.Code)), Fix: e.Advice,
		What: strings.TrimSpace(strings.TrimSuffix(e.Message, e.Advice)),
	})
}
