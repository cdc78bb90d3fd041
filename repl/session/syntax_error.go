package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/errcode"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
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
	message, meant := s.fitGuess(c, e)
	err := errs.New(e.Code, "%s", message)
	err.State = e.State
	if len(s.line.rejected) > 1 {
		err.Fix = s.correctLine(s.line.rejected)
	} else if meant.text != "" {
		err.Fix = lang.Ended(s.fixer(meant.client, noJournalEntry).Next(meant.text))
	}
	return err
}

// guess has the statements that were probably meant, or "", and the session in which they must run.
type guess struct {
	text   string
	client *client
}

// fitGuess returns the message for session c's statement that did not parse, and what was meant.
func (s *Sessions) fitGuess(c *client, e *lang.Error) (message string, meant guess) {
	node, meansRecover := strings.CutPrefix(e.Meant, "RECOVER ")
	switch {
	case e.InSQL:
		return fmt.Sprintf("%s (line %d, column %d)", e.Message, e.Pos.Line, e.Pos.Col), guess{e.Meant, c}
	case e.Txn != 0:
		if e.Meant == "COMMIT" || e.Meant == "ROLLBACK" {
			if advice, decision := decisionAdvice(s, uint64(e.Txn), e.Meant); advice != "" {
				return advice, guess{decision, c}
			}
		}
		return s.clients.explainTxnID(c, e)
	case meansRecover && s.isRunning(node):
		restart := fmt.Sprintf("KILL %s; RECOVER %[1]s", node)
		return node + " is running: to restart it, use " + restart, guess{restart, c}
	}
	return e.Message, guess{e.Meant, c}
}

// correctLine returns a line with each syntax error corrected, or "" if one of them cannot be.
func (s *Sessions) correctLine(line []lang.Statement) string {
	const maxStatements = 100 // each error of the line has the whole fix
	if len(line) > maxStatements {
		return ""
	}
	var corrected []lang.Statement
	for _, st := range line {
		bad, isInvalid := st.Node.(lang.Invalid)
		if !isInvalid {
			corrected = append(corrected, st)
			continue
		}
		c := cmp.Or(s.clients.find(st.Session), s.clients.current)
		_, meant := s.fitGuess(c, bad.Err)
		if meant.text == "" || meant.client != c {
			return ""
		}
		stmts, _ := lang.ParseLine(warning.Fixer{Session: st.Session}.Next(meant.text), 1)
		corrected = append(corrected, stmts...)
	}
	return lang.Ended(lang.InOneLine(corrected))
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
		return fmt.Sprintf("%s. To run it in %s, write %s", rule, holder.TxnName(), meant), guess{e.Meant, holder}
	case !strings.HasPrefix(e.Message, txnIDRule): // the ID may be a part of the data
		return e.Message, guess{}
	case c.Txn != nil:
		return fmt.Sprintf("%s, and %s is not open. To run it in %s, write %s",
			rule, id, c.TxnName(), e.Meant), guess{e.Meant, c}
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
