package proxy

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
	"conclave/sql/sqlerr"
)

// All functions of this file are called while the queue is empty and the output is held.

// ownName names the proxy's own prepared statement, portal and savepoint. The unnamed ones may be
// in use by the client.
const ownName = "conclave_proxy"

var (
	closeStatement = frame.Encode(&pgproto3.Close{ObjectType: 'S', Name: ownName})
	closePortal    = frame.Encode(&pgproto3.Close{ObjectType: 'P', Name: ownName})
	bindPortal     = frame.Encode(&pgproto3.Bind{
		DestinationPortal: ownName, PreparedStatement: ownName,
	})
	describePortal = frame.Encode(&pgproto3.Describe{ObjectType: 'P', Name: ownName})
	executePortal  = frame.Encode(&pgproto3.Execute{Portal: ownName})
)

// ownRequest returns the request for a statement of the proxy's own. The client gets only its
// notices and its error.
func ownRequest(kind statement.Kind) request {
	p := &prepared{Kind: kind}
	return request{conceals: allResults, portal: &portal{prepared: p}}
}

// start sends a statement in the extended protocol, which does not commit it.
func (c *conn) start(sql string, r request) {
	step := request{conceals: r.conceals, shift: r.shift}
	c.parse(sql, step)
	c.send(closePortal, step) // an error may have kept it
	c.send(bindPortal, step)
	c.send(describePortal, step)
	c.send(executePortal, r)
	c.send(closePortal, step)
	c.send(closeStatement, step)
}

func (c *conn) parse(sql string, r request) {
	c.send(closeStatement, r) // an error may have kept it
	c.send(frame.Encode(&pgproto3.Parse{Name: ownName, Query: sql}), r)
}

// exec runs a statement of the proxy's own, and reports whether it succeeded.
func (c *conn) exec(sql string, kind statement.Kind) bool {
	c.start(sql, ownRequest(kind))
	return !c.drain().isSkipping && c.err == nil
}

// isTrue runs a query, and reports whether it returned true.
func (c *conn) isTrue(sql string) bool {
	return c.exec(sql, statement.Other) && bytes.HasSuffix(c.state().value, []byte("t"))
}

// The queries that tell whether the transaction has changed rows. One without an ID has not. But
// SELECT FOR UPDATE assigns an ID too, so the second looks for the lock that a write takes on a
// table outside the system catalog. ROLLBACK TO releases that lock with the write.
const (
	hasIDQuery      = `SELECT pg_catalog.txid_current_if_assigned() IS NOT NULL`
	hasWrittenQuery = `SELECT EXISTS (SELECT FROM pg_catalog.pg_locks
WHERE pid = pg_catalog.pg_backend_pid() AND mode = 'RowExclusiveLock' AND relation >= 16384
AND (pg_catalog.pg_stat_get_xact_tuples_inserted(relation) > 0
  OR pg_catalog.pg_stat_get_xact_tuples_updated(relation) > 0
  OR pg_catalog.pg_stat_get_xact_tuples_deleted(relation) > 0
  OR pg_catalog.current_setting('track_counts') = 'off'))`
)

// checkWritten asks the upstream whether a function or a trigger has changed rows, if that matters.
// It returns false if the question failed, as after a cancel request. The client then has the
// error.
func (c *conn) checkWritten(txn *fault.Txn, atCommit bool) bool {
	if txn.NeedsWriteCheck(atCommit) && c.isTrue(hasIDQuery) && c.isTrue(hasWrittenQuery) {
		txn.MarkWritten()
	}
	return c.err == nil && !c.state().isSkipping
}

// injectAtStatement is called after a statement that may have changed rows. It reports whether it
// has replaced the statement's result by an error.
func (c *conn) injectAtStatement() bool {
	txn := c.state().txn
	if txn == nil || !c.exposure.AtStatement {
		return false
	}
	result := c.takeResult()
	if !c.checkWritten(txn, false) {
		return true
	}
	kind := txn.AtStatement()
	if kind == fault.None {
		c.putResult(result)
		return false
	}
	c.fail(kind.ClientError())
	return true
}

// fail sends an error to the client, and causes one in the upstream. That fails the transaction,
// and skips the rest of a pipeline. The text of the syntax error is for the upstream's log.
func (c *conn) fail(err *sqlerr.Error) {
	c.parse(`"conclave fails this transaction on purpose"`, request{conceals: allAnswers})
	c.drain()
	c.answer(encodeError(err))
}

func encodeError(err *sqlerr.Error) frame.Message {
	return frame.Encode(&pgproto3.ErrorResponse{
		Severity: "ERROR", SeverityUnlocalized: "ERROR", Code: err.State,
		Message: strings.TrimSuffix(err.What, "."), Detail: err.Detail, Hint: err.Fix,
	})
}

// injectAtCommit is called before a commit. It reports whether it has ended the transaction itself,
// and sent an error or closed the connection.
//
// At a Sync, a fault's error replaces the tag of the last statement. PostgreSQL would send both,
// but some drivers lose track of a pipeline whose Sync fails.
func (c *conn) injectAtCommit(isSync bool) bool {
	s := c.state()
	if s.txn == nil || s.isFailed || !c.exposure.AtCommit {
		return false
	}
	if !c.checkWritten(s.txn, true) {
		c.rollback()
		return true
	}
	kind := s.txn.AtCommit(false)
	if kind == fault.None {
		return false
	}
	if !s.inBlock {
		c.start("BEGIN", ownRequest(statement.Begin)) // makes the implicit transaction a block
	}
	var ok bool
	if kind.Commits() {
		ok = c.exec("COMMIT", statement.Commit)
	} else {
		// A deferred constraint that would fail the commit is reported instead of the fault.
		ok = c.checkConstraints(s.txn)
	}
	c.rollback()
	switch err := kind.ClientError(); {
	case !ok:
	case err.State == fault.StateDisconnect:
		c.disconnect()
	default:
		if isSync {
			c.takeTag()
		}
		c.answer(encodeError(err))
	}
	return true
}

// checkConstraints checks the deferred constraints. If one is violated, the fault is withdrawn.
func (c *conn) checkConstraints(txn *fault.Txn) bool {
	c.mu.Lock()
	c.txn = nil // so that an error does not end it yet
	c.mu.Unlock()
	ok := c.exec("SET CONSTRAINTS ALL IMMEDIATE", statement.Other)
	if !ok {
		txn.Withdraw()
	}
	c.mu.Lock()
	c.txn = txn
	c.mu.Unlock()
	return ok
}

// rollback leaves the upstream idle, whatever its state.
func (c *conn) rollback() {
	if c.state().isSkipping {
		c.run(syncMessage, request{conceals: "Z"})
	}
	if c.state().inBlock {
		c.exec("ROLLBACK", statement.Rollback)
	}
}

// hasSyntaxError reports whether the upstream's grammar rejects a text. Parse checks the grammar of
// all statements before it objects to their number. The transaction is left as it was.
func (c *conn) hasSyntaxError(text string) bool {
	s := c.state()
	if !s.inBlock && !s.isSynced {
		return false // the error would abort the statements of an unfinished pipeline
	}
	needsSavepoint := s.inBlock && !s.isFailed
	if needsSavepoint {
		c.start("SAVEPOINT "+ownName, ownRequest(statement.Other))
	}
	c.drain()
	c.mu.Lock()
	c.txn, c.failure = nil, nil // so that the error does not end the transaction's log
	c.mu.Unlock()
	c.parse("SELECT;"+text, request{conceals: allAnswers + "N"})
	c.run(syncMessage, request{conceals: "Z"})
	failure := c.state().failure
	if needsSavepoint {
		c.start("ROLLBACK TO "+ownName, ownRequest(statement.Other))
		c.start("RELEASE "+ownName, ownRequest(statement.Other))
		c.run(syncMessage, request{conceals: "Z"})
	}
	c.mu.Lock()
	c.txn = s.txn
	c.mu.Unlock()
	return failure != nil && failure.Code != sqlerr.QueryCanceled &&
		failure.Routine != "exec_parse_message"
}

// parseCommand returns nil and no error if st is for the upstream.
func parseCommand(st *statement.Statement) (*fault.Command, *sqlerr.Error) {
	const prefix = "CONCLAVE"
	if st.Kind != statement.Own {
		return nil, nil
	}
	if len(st.Text) < len(prefix) || !strings.EqualFold(st.Text[:len(prefix)], prefix) {
		return fault.ParseCommand(st.Text)
	}
	cmd, err := fault.ParseCommand(st.Text[len(prefix):])
	if cmd == nil && err == nil {
		err = sqlerr.New(sqlerr.FeatureNotSupported, "this statement needs the embedded cluster").
			Advise("With --upstream, conclave's statements are FAULT, FAULT CLEAR and FAULTS.")
	}
	return cmd, err
}

// runCommand answers a command, or the error of parsing it. It reports whether it succeeded.
func (c *conn) runCommand(cmd *fault.Command, err *sqlerr.Error, describes bool) bool {
	var rows [][]string
	if err == nil {
		rows, err = c.server.faults.Run(cmd)
	}
	if err != nil {
		c.fail(err)
		return false
	}
	c.exposeText("")
	if describes {
		c.answer(describeCommand(cmd))
	}
	for _, row := range rows {
		var fields pgproto3.DataRow
		for _, field := range row {
			fields.Values = append(fields.Values, []byte(field))
		}
		c.answer(frame.Encode(&fields))
	}
	tag := "SELECT " + strconv.Itoa(len(rows))
	c.answer(frame.Encode(&pgproto3.CommandComplete{CommandTag: []byte(tag)}))
	return true
}

func describeCommand(cmd *fault.Command) frame.Message {
	const textOID = 25
	var description pgproto3.RowDescription
	for _, name := range cmd.Columns() {
		description.Fields = append(description.Fields, pgproto3.FieldDescription{
			Name: []byte(name), DataTypeOID: textOID, DataTypeSize: -1, TypeModifier: -1,
		})
	}
	return frame.Encode(&description)
}
