package console

import (
	"cmp"
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/remote"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// defaultTerminalName is the name of a terminal without --as.
const defaultTerminalName = "term"

// maxShownLine is the length at which the dashboard and pg_stat_activity cut a line that has not run.
const maxShownLine = 400

// terminal implements database.Terminal. It runs the lines of one `conclave connect` in an ordinary session.
//
//	terminal.go         lines and statements
//	terminal_wait.go    blocking, Ctrl-C and disconnects
//	terminal_rules.go   what a terminal may run
//	terminal_output.go  formatting and sending results
//	terminal_help.go    the first page of HELP
type terminal struct {
	host *database.TerminalHost
	// wantedName is the name that the client has asked for, or "".
	wantedName string
	// session changes at each RESET.
	session *connSession
	output  terminalOutput

	// line is the text of the latest line.
	line string
	// running is the statement that has no final result yet, or nil.
	running *runningStatement
	// lost is set from the time when the server has ended the transaction until the user has done so too.
	// Meanwhile its statements fail. Otherwise they would commit one by one.
	lost *lostTxn
	// end is why the connection must end, or nil.
	end *sqlerr.Error

	hasQuit bool
	// wasCancelled means that a cancel request has cut the current line short.
	wasCancelled bool
	// cancelledTxn is the transaction of BEGIN that a cancel request has rolled back in the latest line, or "".
	cancelledTxn string
}

// runningStatement is a statement of a terminal.
type runningStatement struct {
	lang.Stmt
	step database.Step

	hasShownWait bool
	// shownBlockers is the latest result of describeBlockers that the user has seen, or "".
	shownBlockers string
	hasFailed     bool
	pairs         []engine.Pair // those of its result
}

// lostTxn is a transaction that the server has ended. The cause can follow "because".
type lostTxn struct{ name, cause string }

func (*language) NewTerminal(name string, host *database.TerminalHost) database.Terminal {
	return &terminal{host: host, wantedName: name}
}

// AttachTerminal gives a terminal its session, at its start and after each RESET.
func (c *console) AttachTerminal(attached database.Terminal) database.Session {
	t := attached.(*terminal)
	name := cmp.Or(t.wantedName, defaultTerminalName)
	if t.session != nil {
		name = t.session.name
		t.discardTxn()
	} else if !lang.ValidName(name) {
		name = sessionName(name)
	} else {
		name = cutName(name)
	}
	t.session = &connSession{console: c, terminal: t}
	t.session.name = t.session.register(name)
	c.sessions.Tooling().MarkTerminal(t.session.name)
	return t.session
}

// cutName cuts name to at most maxNameLen runes, and if possible not between a letter and its marks.
func cutName(name string) string {
	runes := []rune(name)
	if len(runes) <= maxNameLen {
		return name
	}
	tooLong := string(runes[:maxNameLen+1])
	return cmp.Or(tooLong[:len(tooLong)-phrase.LastLen(tooLong)], string(runes[:maxNameLen]))
}

// discardTxn fails the transaction and the waiting statement of a session whose cluster RESET has replaced.
func (t *terminal) discardTxn() {
	const cause = "RESET has discarded its cluster"
	lost := &lostTxn{t.standing().Txn, cause}
	st := t.running
	if lost.name != "" && t.lost == nil && (st == nil || !endsTxn(st.Stmt)) {
		t.lost = lost
	}
	if st == nil {
		return
	}
	err := &session.Error{Code: errcode.TxnAborted, Message: "the statement has no result, because " + cause + "."}
	if t.lost != nil {
		err = t.lost.error()
	}
	t.output.show(t, errorResult(st.Stmt, err))
	st.hasFailed = true
	t.running = nil
}

func (l *lostTxn) error() *session.Error {
	err := &session.Error{Code: errcode.TxnAborted, Message: l.name + " has failed, because " + l.cause + "."}
	return err.Advise("ROLLBACK it, then BEGIN again.")
}

// Handle implements database.Terminal.
func (t *terminal) Handle(request *remote.Request) *sqlerr.Error {
	t.output.prepare(request)
	t.wasCancelled = false
	t.asCurrent(func(s *session.Sessions) { s.Tooling().SetPaste(request.Paste) })
	switch request.Kind {
	case remote.Greet:
		t.greet()
	case remote.Run:
		t.runLine(request)
	case remote.RefusePaste:
		t.asCurrent(func(s *session.Sessions) { s.Tooling().RefusePaste(parseForTerminal(request, t.session.names())) })
	case remote.KeepFailed:
		t.keepFailed()
	case remote.End:
		if txn := t.standing().Txn; txn != "" {
			t.output.note(phrase.TxnOf(txn, t.session.name) + " was still open: it is rolled back")
		}
		t.Close()
	default:
		return sqlerr.New(sqlerr.ProtocolViolation, "unknown request from a terminal")
	}
	if t.end == nil {
		t.output.note("") // the last reply has the final status
		t.flush()
	}
	return t.end
}

// keepFailed makes the statements of the cancelled transaction fail until its ROLLBACK.
func (t *terminal) keepFailed() {
	if t.cancelledTxn == "" || t.openTxn() != 0 {
		return
	}
	t.lost = &lostTxn{t.cancelledTxn, "another connection has cancelled its statement"}
	t.output.note(t.lost.error().Message)
}

// greet adds the notes with which a terminal starts.
func (t *terminal) greet() {
	if t.wantedName != "" && t.session.name != t.wantedName {
		t.output.note(t.whyRenamed() + ", so this terminal is " + t.session.name)
	}
	if t.host.HasFaults() {
		t.output.note(fault.SparesTerminals)
	}
}

// whyRenamed says why the terminal does not have the name that it has asked for.
func (t *terminal) whyRenamed() string {
	name := t.wantedName
	if namesake := t.session.byName[name]; namesake == nil || namesake.terminal == nil {
		return "the name " + phrase.Clip(name) + " is not available"
	}
	// For a name such as all or n2, KILL would crash nodes.
	means := "pg_terminate_backend"
	stmts, _ := lang.ParseLineFor("KILL "+name, 1, t.session.names())
	if st, _ := resolveNode(stmts[0].Node); st == (lang.KillClient{Session: name}) {
		means = "KILL " + name
	}
	return fmt.Sprintf("%s is still connected (admin can end it with %s)", name, means)
}

// IsCommitting implements database.Terminal.
func (t *terminal) IsCommitting() bool {
	if t.running == nil {
		return false
	}
	_, isCommit := t.running.Stmt.(lang.Commit)
	return isCommit
}

// Close implements database.Terminal.
func (t *terminal) Close() {
	t.lost = nil
	if !t.host.IsClosed() && t.openTxn() != 0 {
		t.session.NoteRollback(database.RollbackCause{})
		t.rollBack()
	}
}

// runLine runs the statements of a line, by the rules of the prompt.
func (t *terminal) runLine(request *remote.Request) {
	t.cancelledTxn = ""
	t.line = fault.Abbreviate(string(request.Line), maxShownLine)
	if cmd := t.host.ServerCommand(strings.TrimRight(string(request.Line), "; \t\r")); cmd != nil {
		t.runServerCommand(cmd)
		return
	}
	s := t.session
	skipped := s.sessions.Tooling().TerminalLine(s.name, parseForTerminal(request, t.session.names()), t.runFirst)
	t.output.note(skipped)
}

// runFirst runs the first statement of the rest of a line, and sends its results. It reports whether that statement
// has failed, and whether the line may go on.
func (t *terminal) runFirst(rest []lang.Statement) (hasFailed, more bool) {
	if reason := t.host.Interrupted(); reason != nil {
		if isCancel(reason) {
			t.wasCancelled = true
			t.output.note("interrupted, and skipped: " + phrase.Clip(lang.InOneLine(rest)))
		} else {
			t.end = reason
		}
		return false, false
	}
	if _, isQuit := rest[0].Node.(lang.Quit); isQuit {
		t.hasQuit = true
		t.output.show(t, session.Result{Stmt: lang.Quit{}, Status: session.OK})
		return false, false
	}
	hasFailed = t.runStatement(rest[0])
	if t.end == nil {
		t.flush()
	}
	return hasFailed, t.end == nil
}

// runStatement runs a statement until it has its final result, and reports whether it has failed.
func (t *terminal) runStatement(st lang.Statement) (hasFailed bool) {
	if t.lost != nil && usesTxn(st.Node) {
		return t.runInLostTxn(st.Node)
	}
	if denial := t.denial(st.Node); denial != "" {
		st = refuse(st, denial)
	}
	switch node := st.Node.(type) {
	case lang.Reset:
		return t.reset()
	case lang.KillClient:
		return t.kill(node)
	}
	running := t.start(st.Node, cmp.Or(st.Canonical(), t.line))
	hasReachedLimit := t.session.runWithTimeLimit(func() {
		if _, isAfter := st.Node.(lang.After); isAfter {
			t.schedule(st)
		} else {
			t.asCurrent(func(s *session.Sessions) { s.Stream(st, session.Place{File: "-"}, t.session.emit) })
		}
	})
	if hasReachedLimit && t.output.reportTimeLimit(st.Node) {
		running.hasFailed = true
	}
	t.await()
	isStillOpen := running.step.Open != 0 && t.end == nil && t.lost == nil
	if !isStillOpen || running.hasFailed {
		return running.hasFailed
	}
	if err := t.host.ChargeStep(&running.step, running.pairs); err != nil {
		t.loseTxnForMemory(st.Node, err)
		return true
	}
	return false
}

// start makes st the running statement.
func (t *terminal) start(st lang.Stmt, text string) *runningStatement {
	t.running = &runningStatement{Stmt: st, step: database.Step{Text: text, Ops: session.OpsOf(st)}}
	t.host.StartStep(&t.running.step)
	return t.running
}

// schedule runs AFTER in the server's session, because the terminal may have ended when it fires.
func (t *terminal) schedule(st lang.Statement) {
	st.Session = serverSession
	r := t.session.capture(st.Node, serverSession, func(emit func(*session.Result)) {
		t.session.sessions.Stream(st, session.Place{File: "-"}, emit)
	})
	if r.Error == nil {
		r.Notes = append(r.Notes, "no terminal shows its result")
	}
	t.finish(r)
}

// finish shows the final result of the running statement, and wakes the terminal.
func (t *terminal) finish(r session.Result) {
	st := t.running
	r.Resumed = r.Resumed && st.hasShownWait
	t.output.show(t, r)
	t.recordEnd(&r)
	t.host.Wake()
}

// recordEnd ends the running statement, and tells the server what has become of the transaction.
func (t *terminal) recordEnd(r *session.Result) {
	st := t.running
	t.running = nil
	st.hasFailed = r.Error != nil
	st.pairs = r.Pairs
	st.step.Open = t.openTxn()
	st.step.Options = t.session.sessions.Tooling().TxnOptionsOf(t.session.name)
	st.step.Outcome = outcomeOf(r)
	if usesTxn(st.Stmt) {
		st.step.Txn, _ = phrase.ParseTxn(r.Txn)
	}
	if r.Error != nil {
		st.step.ErrorCode = r.Error.Code
	}
	t.host.EndStep(&st.step)
}

// outcomeOf returns the outcome of a transaction that has ended with r.
func outcomeOf(r *session.Result) fault.Outcome {
	switch {
	case r.Outcome == string(fault.Committed), r.HasAuto:
		return fault.Committed
	case r.Error != nil && r.Error.Code == errcode.OutcomeUnknown:
		return fault.Unknown
	}
	return fault.Aborted
}

// runInLostTxn runs a statement of a transaction that the server has ended, and reports whether it has failed.
func (t *terminal) runInLostTxn(st lang.Stmt) (hasFailed bool) {
	lost := t.lost
	r := errorResult(st, lost.error())
	switch st := st.(type) {
	case lang.Rollback:
		if !st.Chain {
			t.lost = nil
			r = session.Result{Stmt: st, Status: session.OK, Txn: lost.name, Outcome: "rolledback"}
		}
	case lang.Commit:
		t.lost = nil
		r.Error = &session.Error{
			Code: errcode.TxnAborted, Message: lost.name + " has changed nothing, because " + lost.cause + ".",
		}
		r.Error.Advise("BEGIN again and retry.")
	}
	t.output.show(t, r)
	return r.Error != nil
}

// loseTxnForMemory replaces the result of a statement after which the transaction exceeds the memory budget.
func (t *terminal) loseTxnForMemory(st lang.Stmt, err *sqlerr.Error) {
	t.lost = &lostTxn{t.standing().Txn, "it has exceeded the server's memory budget"}
	t.session.NoteRollback(database.RollbackCause{Err: err})
	t.rollBack()
	t.output.dropUnsent()
	failure := &session.Error{Code: errcode.Limit, Message: t.lost.name + " has failed, because " + t.lost.cause + "."}
	t.output.show(t, errorResult(st, failure.Advise("ROLLBACK it. Use smaller transactions, or raise --memory.")))
}

// reset runs RESET, and reports whether it has failed.
func (t *terminal) reset() (hasFailed bool) {
	r := session.Result{Stmt: lang.Reset{}, Statement: "RESET", Status: session.OK}
	if notes, err := t.host.Reset(); err != nil {
		r = errorResult(r.Stmt, sessionError(err))
	} else {
		r.Told = []string{"the cluster is as it was at the start, for every terminal"}
		r.Notes = notes
		if t.lost != nil {
			r.Notes = append(r.Notes, t.lost.name+" was discarded with its cluster")
		}
		t.lost = nil
	}
	t.output.show(t, r)
	return r.Error != nil
}

// kill runs KILL of a terminal, and reports whether it has failed.
func (t *terminal) kill(st lang.KillClient) (hasFailed bool) {
	told, err := t.host.KillTerminal(st.Session)
	if t.host.IsClosed() {
		t.end = errShutdown()
		return true
	}
	t.output.show(t, resultOfKill(st, told, err))
	return err != nil
}

// resultOfKill converts the results of database.DB.KillTerminal.
func resultOfKill(st lang.KillClient, told string, err *sqlerr.Error) session.Result {
	if err != nil {
		return errorResult(st, sessionError(err))
	}
	return session.Result{Stmt: st, Status: session.OK, Told: []string{told}}
}

func errShutdown() *sqlerr.Error {
	return sqlerr.New(sqlerr.AdminShutdown, "the server is shutting down")
}

// runServerCommand runs a command that the language does not have, such as FAULTS.
func (t *terminal) runServerCommand(cmd *database.Command) {
	answer, err := t.host.RunCommand(cmd)
	if t.host.IsClosed() {
		t.end = errShutdown()
		return
	}
	if err != nil {
		t.output.show(t, errorResult(nil, sessionError(err)))
		return
	}
	t.output.show(t, resultOfRows(answer))
	if cmd.Keyword() == "FAULT" && t.host.HasFaults() {
		t.output.note(fault.SparesTerminals)
	}
}

// asCurrent calls run while the terminal is the current session.
func (t *terminal) asCurrent(run func(*session.Sessions)) {
	s := t.session
	s.sessions.Tooling().AsTerminal(s.name, func() { run(s.sessions) })
}

// standing returns the state of the session. It may be called while another session runs.
func (t *terminal) standing() session.Standing {
	return t.session.sessions.Tooling().StandingOf(t.session.name)
}

// openTxn returns the transaction that BEGIN has opened, or 0.
func (t *terminal) openTxn() uint64 {
	txn, _ := phrase.ParseTxn(t.standing().Txn)
	return txn
}

// usesTxn reports whether st begins, uses or ends a transaction.
func usesTxn(st lang.Stmt) bool {
	return endsTxn(st) || lang.RowOf(st).Does.Has(lang.Begins|lang.Transactional)
}

func endsTxn(st lang.Stmt) bool {
	switch st.(type) {
	case lang.Commit, lang.Rollback:
		return true
	}
	return false
}
