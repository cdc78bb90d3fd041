package session

import (
	"fmt"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/stmt"
)

// A terminal is the session of one `conclave connect`. Its user sees no other session, and can write no session
// prefix. So a terminal is the current session while its statement runs, and has its own copy of what the
// prompt remembers between statements.

// terminalState is what the prompt would keep in Sessions.
type terminalState struct {
	subject whySubject
	offered []offeredFix

	// These are exchanged with their namesakes in Sessions while the terminal runs; see swap.
	current *client
	line    lineState
	paste   pasteState
}

// swap makes the terminal the prompt of s. A second call undoes that.
func (t *terminalState) swap(s *Sessions) {
	t.current, s.clients.current = s.clients.current, t.current
	t.line, s.line = s.line, t.line
	t.paste, s.paste = s.paste, t.paste
}

// subjectFor returns what a bare WHY explains to the user of session c.
func (cs *clientSet) subjectFor(c *client) *whySubject {
	if c.terminal != nil {
		return &c.terminal.subject
	}
	return &cs.subject
}

// offeredTo returns the fixes that the user of session c has seen.
func (s *Sessions) offeredTo(c *client) *[]offeredFix {
	if c.terminal != nil {
		return &c.terminal.offered
	}
	return &s.offered
}

// currentFor returns the session in which the user of session c runs a line without a prefix.
func (cs *clientSet) currentFor(c *client) *client {
	if c.terminal != nil {
		return c
	}
	return cs.current
}

// explainTxnIDToTerminal returns the message for a statement of the terminal c that has a transaction's ID, if
// the usual message would advise a session prefix. Otherwise it returns "".
func (cs *clientSet) explainTxnIDToTerminal(c *client, e *lang.Error) string {
	if intendedKeyword(e) == "BEGIN" {
		return "a transaction gets its ID when it begins: write " + e.Meant
	}
	for _, other := range []*client{cs.holderOf(e.Txn.String()), cs.namesakeOf(e.Txn.String())} {
		if other != nil && other != c && other.Txn != nil {
			kind := "connection"
			if other.terminal != nil {
				kind = "terminal"
			}
			return fmt.Sprintf("%s but its own. Only the %s %s can run it in %s", txnIDRule, kind, other.Name, other.TxnName())
		}
	}
	return ""
}

// MarkTerminal makes a session that of a terminal.
func (t Tooling) MarkTerminal(name string) {
	c := t.sessions.clients.find(name)
	c.terminal = &terminalState{current: c}
}

// TerminalOf returns the name of the terminal that has begun a transaction, or "" if no terminal has.
func (t Tooling) TerminalOf(txn uint64) string {
	if c := t.sessions.clients.find(t.sessions.Owner(txn)); c != nil && c.terminal != nil {
		return c.Name
	}
	return ""
}

// AsTerminal calls run while a terminal is the current session.
func (t Tooling) AsTerminal(name string, run func()) {
	s := t.sessions
	terminal := s.clients.find(name).terminal
	terminal.swap(s)
	defer terminal.swap(s)
	run()
}

// TerminalLine is Line for a terminal. Other sessions may run during a call of run, so run must use AsTerminal for
// its statement, and must report whether that has failed, even if only after a wait.
func (t Tooling) TerminalLine(name string, stmts []lang.Statement,
	run func(rest []lang.Statement) (hasFailed, more bool)) (skipped string) {
	s := t.sessions
	terminal := s.clients.find(name).terminal
	t.AsTerminal(name, func() {
		skipped = s.Line(stmts, func(rest []lang.Statement) bool {
			terminal.swap(s)
			defer terminal.swap(s)
			hasFailed, more := run(rest)
			s.script.expectFailed = false
			s.script.failedIn = ""
			if hasFailed {
				s.script.failedIn = name
			}
			return more
		})
	})
	return skipped
}

// WaitOf returns a result that says what the statement of a session is waiting for now, or nil.
func (t Tooling) WaitOf(name string) *Result {
	w := t.sessions.clients.find(name).waiting()
	if w == nil {
		return nil
	}
	r := w.result
	r.Status = Waiting
	r.File = stmt.Interactive
	r.WaitsFor = w.waitsFor()
	if waitsForLock(&r) {
		tellBlockers(t.sessions, &r)
	}
	return &r
}

// DetachAdminOps lets the statement for which a session waits, such as RECOVER, continue in the background.
// Unlike ROLLBACK, it leaves the session's transaction open. It returns the notes that say so.
func (t Tooling) DetachAdminOps(name string) (notes []string) {
	call := &callState{client: t.sessions.clients.find(name)}
	t.sessions.detachAdminOps(call)
	return call.Result.Notes
}

// TxnOptionsOf returns the options of a session's open transaction, or else those of an autocommit statement.
func (t Tooling) TxnOptionsOf(name string) engine.TxnOptions {
	c := t.sessions.clients.find(name)
	if c.Txn != nil {
		return c.conn.Txn.Options
	}
	return c.txnOptions(t.sessions)
}
