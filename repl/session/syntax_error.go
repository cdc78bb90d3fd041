package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/errs"
	sqlparse "conclave/sql/parse"
	"conclave/util/text/phrase"
)

// The parser guesses what a statement with a syntax error meant. This file fits that guess to what
// only the sessions know: which transactions are open, and which nodes are running.

// reject returns the statement that fails with a syntax error in place of st. It completes e.
func reject(st lang.Statement, e *lang.Error) lang.Statement {
	e.Pos = st.Pos
	e.Session = st.Session
	e.Code = errcode.Syntax
	e.Text = lang.InOneLine([]lang.Statement{{Node: st.Node, Txn: st.Txn}})
	return lang.Statement{Pos: st.Pos, Session: st.Session, Node: lang.Invalid{Err: e}}
}

const txnIDRule = "a statement takes no transaction ID"

// checkTxnID returns a statement such as COMMIT T1 if T1 is the open transaction of c, and otherwise a syntax
// error. c is nil for a session that does not exist yet.
func (c *client) checkTxnID(st lang.Statement) lang.Statement {
	if c != nil && c.TxnName() == st.Txn.String() {
		return st
	}
	return reject(st, &lang.Error{Message: txnIDRule, Meant: st.Canonical(), Txn: st.Txn})
}

// syntaxError returns the error of session c's statement that did not parse.
func syntaxError(s *Sessions, c *client, e *lang.Error) *Error {
	message, _ := s.fitGuess(c, e)
	abortsTxn := c.Txn != nil && s.isPostgres() && mayBeSQLOrData(e)
	// Advice on how to repeat the statement in its transaction would be wrong.
	if abortsTxn && e.Txn != 0 {
		message = e.Message
	}
	err := errs.New(e.Code, "%s", message)
	err.State = e.State
	if abortsTxn {
		return err
	}
	line := s.line.rejected
	if len(line) < 2 {
		line = []lang.Statement{{Session: c.Name, Node: lang.Invalid{Err: e}}}
	}
	err.Fix = s.offer(c, s.correctLine(line))
	return err
}

// mayBeSQLOrData reports whether a statement that did not parse may have been meant as a part of a transaction. That
// holds unless it is a command of psql, pasted output, or starts with a keyword that only controls or inspects the cluster.
func mayBeSQLOrData(e *lang.Error) bool {
	word, _, _ := strings.Cut(strings.ToUpper(e.Text), " ")
	switch {
	case e.InSQL, e.State != "", sqlparse.StartsUtility(word), word == "DROP":
		return true
	case e.Answer != "", strings.HasPrefix(word, `\`):
		return false
	}
	return !slices.Contains(lang.Keywords(), word) || slices.ContainsFunc(lang.Rows(), func(row *lang.Row) bool {
		return (row.Word == word || row.Also == word) && row.Does.Has(trait.Begins|trait.Transactional|trait.Ends)
	})
}

// guess has the statements that were probably meant, or "", and the session in which they must run.
type guess struct{ text, session string }

// fitGuess returns the message for session c's statement that did not parse, and what was meant.
func (s *Sessions) fitGuess(c *client, e *lang.Error) (message string, meant guess) {
	if c.terminal != nil && e.Txn != 0 {
		if message := s.clients.explainTxnIDToTerminal(c, e); message != "" {
			return message, guess{}
		}
	}
	node, meansRecover := strings.CutPrefix(e.Meant, "RECOVER ")
	switch {
	case e.InSQL:
		return fmt.Sprintf("%s (line %d, column %d)", e.Message, e.Pos.Line, e.Pos.Col), guess{e.Meant, c.Name}
	case e.Txn != 0 && intendedKeyword(e) == "BEGIN":
		if c.Txn != nil {
			return fmt.Sprintf("%s is open, and a session has one transaction: write %s: %s, and %[2]s: before "+
				"each of its statements", c.TxnName(), e.Txn, e.Meant), guess{}
		}
		// The ID may or may not be meant as the name of a session.
		return e.Message, guess{}
	case intendedKeyword(e) == "BACK" && e.Meant != "" && !s.canGoBack():
		return phrase.Clip(lang.Escape(e.Text)) + " is not a statement, and this run cannot go back", guess{}
	case e.Txn != 0:
		if e.Meant == "COMMIT" || e.Meant == "ROLLBACK" {
			if advice, decision := decisionAdvice(s, uint64(e.Txn), e.Meant); advice != "" {
				return advice, guess{decision, c.Name}
			}
		}
		return s.clients.explainTxnID(c, e)
	case meansRecover && s.isRunning(node):
		restart := fmt.Sprintf("KILL %s; RECOVER %[1]s", node)
		return node + " is running: to restart it, use " + restart, guess{restart, c.Name}
	}
	return e.Message, guess{e.Meant, c.Name}
}

// correctLine returns the fix that runs a line with each syntax error corrected, or nil.
func (s *Sessions) correctLine(line []lang.Statement) *warning.Fix {
	const maxStatements = 100 // each error of the line has the whole fix
	if len(line) > maxStatements {
		return nil
	}
	var corrected []lang.Statement
	for _, st := range line {
		bad, isInvalid := st.Node.(lang.Invalid)
		if !isInvalid {
			corrected = append(corrected, st)
			continue
		}
		c := s.clients.findOrIdle(st.Session)
		_, meant := s.fitGuess(c, bad.Err)
		stmts, _ := lang.ParseLineFor(meant.text, 1, s.names())
		if len(stmts) == 0 {
			return nil
		}
		if meant.session != c.Name {
			if len(line) > 1 || endsTxn(stmts[0].Node) {
				return nil
			}
			st.Session = meant.session
		}
		for _, own := range stmts {
			own.Session = cmp.Or(own.Session, st.Session)
			corrected = append(corrected, own)
		}
	}
	return s.fixOfLine(corrected)
}

// fixOfLine returns the fix that runs stmts, or nil if it is known to fail or would discard the cluster.
func (s *Sessions) fixOfLine(stmts []lang.Statement) *warning.Fix {
	current := s.clients.current.Name
	hasPrefix := false
	latest := map[string]lang.Stmt{} // each session's latest statement of a transaction
	for i := range stmts {
		st := &stmts[i]
		name := cmp.Or(st.Session, current)
		// A prefix lasts to the end of the line, so the statements after it need their own.
		hasPrefix = hasPrefix || name != current
		st.Session = ""
		if hasPrefix {
			st.Session = name
		}
		isRefused := latest[name] == nil && !s.clients.findOrIdle(name).accepts(st.Node)
		_, isBegin := st.Node.(lang.Begin)
		_, followsBegin := latest[name].(lang.Begin)
		beginsTwice := isBegin && followsBegin
		discardsWork := lang.RowOf(st.Node).Does.Has(trait.ReplacesCluster) && len(s.owners) > 0
		if s.isRefusedForRealData(st.Node) {
			return nil
		}
		if isRefused || beginsTwice || discardsWork {
			return nil
		}
		if use, isUse := st.Node.(lang.Use); isUse {
			current = use.Session
		} else if usesTxn(st.Node) {
			latest[name] = st.Node
		}
	}
	return &warning.Fix{Session: s.clients.current.Name, Statements: []string{lang.InOneLine(stmts)}}
}

// findOrIdle is like resolve, but does not add a new session to the set.
func (cs *clientSet) findOrIdle(name string) *client {
	if c := cs.find(cmp.Or(name, cs.current.Name)); c != nil {
		return c
	}
	return &client{Name: name}
}

// isRunning reports whether the cluster has a running node of that name.
func (s *Sessions) isRunning(name string) bool {
	if s.cluster == nil {
		return false
	}
	return slices.ContainsFunc(s.cluster.NodeViews(), func(n engine.NodeView) bool {
		return n.Node == name && n.State == view.NodeUp
	})
}

// explainTxnID returns the message for a statement of session c that was given a transaction's ID, and
// what was meant.
func (cs *clientSet) explainTxnID(c *client, e *lang.Error) (message string, _ guess) {
	rule := txnIDRule + " but its own"
	id := e.Txn.String()
	holder := cs.holderOf(id)
	namesake := cs.namesakeOf(id)
	if holder != c && namesake != nil && namesake.Txn != nil {
		holder = namesake // the user calls the transaction by the name of its session
	}
	if c.TxnName() == id {
		rule = txnIDRule + " in this position"
	}
	switch {
	case holder != nil:
		meant := e.Meant
		if holder != cs.current || holder != c {
			meant = holder.Name + ": " + meant
		}
		return fmt.Sprintf("%s. To run it in %s, write %s", rule, holder.TxnName(), meant), guess{e.Meant, holder.Name}
	case e.IsTxnUncertain:
		return e.Message, guess{}
	case c.Txn != nil:
		return fmt.Sprintf("%s, and %s is not open. To run it in %s, write %s",
			rule, id, c.TxnName(), e.Meant), guess{e.Meant, c.Name}
	}
	return rule + ", and " + id + " is not open. BEGIN opens a transaction for the statements after it", guess{}
}

// holderOf returns the session in which the named transaction is open, or nil.
func (cs *clientSet) holderOf(txn string) *client {
	for _, c := range cs.all {
		if c.Txn != nil && strings.EqualFold(c.TxnName(), txn) {
			return c
		}
	}
	return nil
}
