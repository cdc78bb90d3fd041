package proxy

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
	"conclave/sql/parse"
)

// query is a simple query. PostgreSQL would run it to its end, commits included. So if a fault
// could hit it, the proxy sends one statement at a time, and opens a block in place of the query's
// implicit transaction.
type query struct {
	conn       *conn
	text       string
	statements []statement.Statement
	lexing     lexing // when the query arrived
	isSingle   bool   // at most one statement is not a command
	isWrapped  bool   // the open block is the proxy's
	// counted is how many bytes of text have been counted, and characters the result.
	counted, characters int
}

func isCommand(st statement.Statement) bool {
	cmd, err := parseCommand(&st)
	return cmd != nil || err != nil
}

// mayWrite reports whether the upstream is to be asked about a statement. That can include every
// query, since a view or a cursor can hide a function that writes.
func (c *conn) mayWrite(st *statement.Statement) bool {
	return st.MayWrite() || c.exposure.InReads && st.Kind == statement.Query
}

// needsSteps reports whether the query has a command, or a place where a fault could hit. If
// it does, the output is held.
func (q *query) needsSteps() bool {
	c := q.conn
	hasCommand := slices.ContainsFunc(q.statements, isCommand)
	if !hasCommand && c.exposure == (fault.Exposure{}) {
		return false
	}
	c.hold()
	s := c.drain()
	if s.isSkipping || hasCommand {
		return !s.isSkipping
	}
	inBlock, mayHaveWritten := s.inBlock, s.txn != nil
	for _, st := range q.statements {
		switch {
		case c.mayWrite(&st) && c.exposure.AtStatement,
			st.Kind == statement.Commit && mayHaveWritten && c.exposure.AtCommit:
			return true
		case st.Kind == statement.Begin:
			inBlock = true
		case st.EndsTxn():
			inBlock, mayHaveWritten = st.Chains, false
		case c.mayWrite(&st):
			mayHaveWritten = true
		}
	}
	return !inBlock && mayHaveWritten && c.exposure.AtCommit
}

// runSteps runs the query one statement at a time.
func (q *query) runSteps() {
	c := q.conn
	q.isSingle = len(slices.DeleteFunc(slices.Clone(q.statements), isCommand)) <= 1
	c.holdParameters()
	ok := q.checkSyntax()
	for i := 0; ok && i < len(q.statements); i++ {
		ok = q.step(i)
	}
	after := c.state()
	hasImplicitTxn := !after.inBlock && after.txn != nil
	switch {
	case !ok && q.isWrapped:
		c.rollback()
	case ok && (q.isWrapped || hasImplicitTxn):
		q.commitImplicit()
	}
	c.releaseParameters()
	if s := c.state(); s.isSynced {
		c.answer(frame.Encode(&pgproto3.ReadyForQuery{TxStatus: s.status}))
		c.release(true)
	} else {
		c.release(false)
		c.send(syncMessage, request{})
	}
}

// checkSyntax makes sure that no statement runs if a later one has a syntax error, as in
// PostgreSQL. It then sends the whole query, for the upstream to reject, and returns false.
func (q *query) checkSyntax() bool {
	c := q.conn
	text, mayBeWrong := []byte(q.text), false
	for i, st := range q.statements {
		if isCommand(st) {
			copy(text[st.Offset:], strings.Repeat(" ", len(st.Text)))
		} else if i > 0 && st.Kind != statement.Commit {
			mayBeWrong = true
		}
	}
	if q.isSingle || !mayBeWrong || !c.hasSyntaxError(string(text)) {
		return true
	}
	c.run(frame.Encode(&pgproto3.Query{String: string(text)}), request{conceals: "Z"})
	return false
}

// step runs a statement, and reports whether the query goes on.
func (q *query) step(i int) bool {
	c, st := q.conn, &q.statements[i]
	if cmd, err := parseCommand(st); cmd != nil || err != nil {
		return c.runCommand(cmd, err, true)
	}
	q.characters += utf8.RuneCountInString(q.text[q.counted:st.Offset])
	q.counted = st.Offset
	r := request{statements: q.statements[i : i+1], conceals: "Z", shift: q.characters}
	c.expose(st) // again, since a FAULT may have come before it
	switch s := c.state(); {
	case st.Kind == statement.Begin && q.isWrapped:
		r.conceals = "ZN" // the warning that a transaction is in progress
		q.isWrapped = !c.run(frame.Encode(&pgproto3.Query{String: st.Text}), r)
		return !q.isWrapped
	case q.isWrapped && (st.Chains || st.UsesSavepoint()):
		// These are errors in an implicit transaction, as they are outside a transaction.
		c.rollback()
		q.isWrapped = false
	case st.EndsTxn():
		if st.Kind == statement.PrepareTxn && !s.inBlock && !q.isSingle {
			// As a query of its own it would have no transaction to prepare.
			c.start("BEGIN", ownRequest(statement.Begin))
			q.isWrapped = true
		}
		if q.isWrapped {
			c.answer(noTransactionWarning)
		}
		q.isWrapped = false
		if st.Kind == statement.Commit && c.injectAtCommit(false) {
			return false
		}
	case s.inBlock, st.Kind == statement.Begin, st.UsesSavepoint(),
		q.isSingle && !c.mayWrite(st) && s.txn == nil:
	case q.isSingle && (st.Kind == statement.Procedure || isDeclare(st)):
		return q.runProcedure(st, r)
	default:
		c.start("BEGIN", ownRequest(statement.Begin))
		q.isWrapped = true
	}
	text := st.Text
	if len(q.statements) == 1 { // with its comments, for pg_stat_activity and the server's log
		text, r.shift = q.text, 0
	} else if prefix := q.restoreLexing(st); prefix != "" {
		text = prefix + text
		r.shift -= len(prefix)
		r.ownTags = strings.Count(prefix, ";")
	}
	return c.run(frame.Encode(&pgproto3.Query{String: text}), r) &&
		(!c.mayWrite(st) || !c.injectAtStatement())
}

// restoreLexing makes the upstream read a statement as it would have read the whole query: with the
// settings from before its first statement. If those have changed, it sets them back, and returns
// the statements that set them again once the text has been read.
func (q *query) restoreLexing(st *statement.Statement) (prefix string) {
	s := q.conn.state()
	isPlain := !strings.ContainsFunc(st.Text, func(r rune) bool { return r == '\\' || r > 0x7f })
	canSetLocal := s.inBlock || q.isWrapped
	if s.lexing == q.lexing || isPlain || !canSetLocal {
		return ""
	}
	q.conn.run(frame.Encode(&pgproto3.Query{String: q.lexing.setLocal()}),
		request{conceals: allResults})
	return s.lexing.setLocal()
}

func (l lexing) setLocal() string {
	return fmt.Sprintf("SET LOCAL client_encoding = '%s'; SET LOCAL standard_conforming_strings = %t;",
		l.encoding, !l.hasEscapes)
}

var noTransactionWarning = frame.Encode(&pgproto3.NoticeResponse{
	Severity: "WARNING", SeverityUnlocalized: "WARNING", Code: "25P01",
	Message: "there is no transaction in progress",
})

func isDeclare(st *statement.Statement) bool {
	word, _ := parse.CutWord(st.Text)
	return word == "DECLARE"
}

// runProcedure runs a statement that a block would change: CALL and DO could not commit in it, and
// DECLARE would not fail. The extended protocol keeps the last transaction open without one.
func (q *query) runProcedure(st *statement.Statement, r request) bool {
	c := q.conn
	r.statements, r.conceals, r.portal = nil, "123n", &portal{prepared: &prepared{Statement: *st}}
	c.start(st.Text, r)
	return !c.drain().isSkipping && c.err == nil && !c.injectAtStatement()
}

// commitImplicit commits at the end of the query. An error replaces the last statement's tag.
func (q *query) commitImplicit() {
	c := q.conn
	tag := c.takeTag()
	if c.injectAtCommit(false) {
		return
	}
	if q.isWrapped {
		c.start("COMMIT", ownRequest(statement.Commit))
	}
	if c.run(syncMessage, request{conceals: "Z"}) {
		c.putResult(tag)
	}
}
