package pgwire

import (
	"cmp"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/sql/conn"
	"conclave/sql/memory"
	"conclave/sql/params"
	"conclave/sql/sqlerr"
)

// connection is one client's connection.
type connection struct {
	*socket
	server     *Server
	db         *database.Conn // nil before authentication
	sql        *conn.Conn     // the state of db's SQL
	secret     [4]byte        // the key that a cancel request must present
	canceled   chan struct{}  // holds a value while a cancel request is pending
	terminated chan struct{}  // closed by pg_terminate_backend
	isTerminal bool           // the client is `conclave connect`

	reported        map[string]string // the values last sent in ParameterStatus
	reportedVersion int               // of the settings then

	// The charges are for the latest message, and for the trees that it has been parsed into.
	messageCharge, treeCharge memory.Charge

	skipsToSync bool // an extended query has failed: messages are ignored until Sync
	// tagStart and tagEnd delimit the latest CommandComplete in the output buffer, for sync.
	tagStart, tagEnd int
	description      pgproto3.RowDescription // the latest

	// hasTakenCancel is true if Wait has taken a request from canceled. The request stays in force, because
	// the operation that waited may succeed nevertheless.
	hasTakenCancel bool

	deadline time.Time     // of statement_timeout; zero if there is none
	sleep    time.Duration // requested by pg_sleep in the current statement
	timer    *time.Timer   // reused by Wait
}

func newConnection(s *Server, socket net.Conn) *connection {
	c := &connection{
		socket: newSocket(socket), server: s, canceled: make(chan struct{}, 1),
		reported: map[string]string{}, timer: time.NewTimer(time.Hour), terminated: make(chan struct{}),
	}
	c.timer.Stop()
	return c
}

// connect opens the connection to the database.
func (c *connection) connect(identity database.Identity) {
	c.db = c.server.db.Connect(identity, c, c.functions())
	c.sql = &c.db.SQL
}

// errDisconnect ends a connection without a further message.
var errDisconnect = sqlerr.New(fault.StateDisconnect, "the connection is closed")

func errProtocol(format string, args ...any) *sqlerr.Error {
	return sqlerr.New(sqlerr.ProtocolViolation, format, args...)
}

func errShutdown() *sqlerr.Error {
	return sqlerr.New(sqlerr.AdminShutdown, "terminating connection: the server is shutting down")
}

func errTerminated() *sqlerr.Error {
	return sqlerr.New(sqlerr.AdminShutdown, "terminating connection due to administrator command")
}

// checkAlive returns an error if the server is closed or the connection has been terminated.
func (c *connection) checkAlive() *sqlerr.Error {
	switch {
	case !c.server.hasEndedConns.Load():
	case isClosed(c.server.closed):
		return errShutdown()
	case isClosed(c.terminated):
		return errTerminated()
	}
	return nil
}

// serve runs the connection to its end. A panic ends only this connection.
func (c *connection) serve() {
	var err *sqlerr.Error
	defer c.release()
	defer func() {
		if p := recover(); p != nil {
			err = sqlerr.New(sqlerr.InternalError, "internal error: %v", p)
		}
		if c.db != nil {
			c.db.Close()
		}
		if err.State != fault.StateDisconnect {
			c.sendError("FATAL", err)
			_ = c.SetWriteDeadline(time.Now().Add(time.Second))
			c.flush()
		}
		// Without TLS's closing alert, libpq reports even a successful cancel request as failed.
		if encrypted, ok := c.Conn.(*tls.Conn); ok {
			_ = encrypted.CloseWrite() // has its own deadline; fails if the client is gone
		}
	}()
	err = c.startup()
	if err == nil && c.isTerminal {
		err = c.db.ExplainEnd(c.serveTerminal())
	}
	var m pgproto3.FrontendMessage
	for err == nil {
		_, isAfterFlush := m.(*pgproto3.Flush)
		isIdle := !c.continuesPipeline(m)
		if m, err = c.receiveWhileIdle(isAfterFlush); err == nil {
			if isIdle {
				c.dropCancel()
			}
			err = c.handle(m)
			c.releaseMemory()
		}
	}
}

// receiveWhileIdle is receive between two statements, where idle_in_transaction_session_timeout
// applies. As in PostgreSQL, a Flush stops that timer.
func (c *connection) receiveWhileIdle(isAfterFlush bool) (pgproto3.FrontendMessage, *sqlerr.Error) {
	if limit := c.sql.Timeouts().Idle; limit > 0 && c.sql.InBlock() && !isAfterFlush {
		_ = c.SetReadDeadline(time.Now().Add(limit))
		defer c.SetReadDeadline(time.Time{})
	}
	return c.receive()
}

// receive returns the next message. It is valid until the next call.
func (c *connection) receive() (pgproto3.FrontendMessage, *sqlerr.Error) {
	if c.err != nil {
		return nil, errDisconnect
	}
	if err := c.checkAlive(); err != nil {
		return nil, err
	}
	kind, length, err := c.nextMessage()
	if err != nil {
		return nil, c.readError(err)
	}
	if m := c.decodeBuffered(kind, length); m != nil {
		return m, nil
	}
	// The decoded message is a copy. Receive refuses one that is too long, without reading it.
	if refusal := c.sql.Memory.Resize(&c.messageCharge, 2*length); refusal != nil &&
		length <= maxMessageSize {
		if _, err := io.Copy(io.Discard, &c.message); err != nil {
			return nil, c.readError(err)
		}
		return &refusedMessage{kind: kind, err: refusal}, nil
	}
	m, err := c.backend.Receive()
	if err != nil {
		return nil, c.readError(err)
	}
	return m, nil
}

// refusedMessage stands for a message that has been skipped for lack of memory.
type refusedMessage struct {
	pgproto3.FrontendMessage // nil: no method is called
	kind                     byte
	err                      *sqlerr.Error
}

// releaseMemory frees what the latest message has needed.
func (c *connection) releaseMemory() {
	if c.messageCharge.Size() > flushSize { // the decoder keeps the latest message of each type
		c.backend = pgproto3.NewBackend(&c.message, nil)
		c.backend.SetMaxBodyLen(maxMessageSize)
	}
	c.sql.Memory.Free(&c.messageCharge)
	c.sql.Memory.Free(&c.treeCharge)
	c.sql.ReleaseResult()
	c.db.Attempt("")
}

// readError returns the reason for ending a connection that could not be read.
func (c *connection) readError(err error) *sqlerr.Error {
	var tooLong *pgproto3.ExceededMaxBodyLenErr
	var network net.Error
	switch {
	case c.checkAlive() != nil:
		return c.checkAlive()
	case errors.Is(err, os.ErrDeadlineExceeded) && c.sql != nil && c.sql.InBlock():
		return sqlerr.New(sqlerr.IdleInTransaction, "terminating connection due to idle-in-transaction timeout")
	case errors.As(err, &tooLong):
		return errProtocol("a message has %d bytes; the limit is %d", tooLong.ActualBodyLen,
			tooLong.MaxExpectedBodyLen)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &network):
		return errDisconnect
	}
	return errProtocol("%v", err)
}

// handle runs one message. It returns an error only to end the connection.
func (c *connection) handle(m pgproto3.FrontendMessage) *sqlerr.Error {
	switch m.(type) {
	case *pgproto3.Terminate:
		return errDisconnect
	case *pgproto3.Sync:
		c.skipsToSync = false
		return c.finishQuery(c.sync())
	}
	if c.skipsToSync {
		return nil
	}
	var err *sqlerr.Error
	switch m := m.(type) {
	case *pgproto3.Query:
		return c.finishQuery(c.handleQuery(m.String))
	case *refusedMessage:
		if m.kind == 'Q' || m.kind == 'F' { // Query or FunctionCall
			return c.finishQuery(m.err)
		} else if m.kind != 'd' { // CopyData is the rest of a failed COPY
			err = m.err
		}
	case *pgproto3.FunctionCall:
		return c.finishQuery(sqlerr.Unsupported("the function call protocol"))
	case *pgproto3.Parse:
		err = c.handleParse(m)
	case *pgproto3.Bind:
		err = c.handleBind(m)
	case *pgproto3.Describe:
		err = c.handleDescribe(m)
	case *pgproto3.Execute:
		err = c.handleExecute(m)
	case *pgproto3.Close:
		c.handleClose(m)
	case *pgproto3.Flush:
		if err = c.readBoundPortals(); err == nil {
			c.flush()
		}
	case *pgproto3.CopyData, *pgproto3.CopyDone, *pgproto3.CopyFail: // the rest of a failed COPY
	default:
		return errProtocol("unexpected message")
	}
	if err != nil {
		c.skipsToSync = true
		if err = c.fail(err); err == nil {
			c.flush()
		}
	}
	if !c.endsWithBindOf(c.lastBind.portal) {
		c.flushIfFull()
	}
	return err
}

// fail reports an error and fails the transaction. It returns the error if that ends the
// connection.
func (c *connection) fail(err *sqlerr.Error) *sqlerr.Error {
	c.db.ListFailure(err)
	switch err.State {
	case fault.StateDisconnect, sqlerr.AdminShutdown, sqlerr.CrashShutdown, sqlerr.IdleInTransaction:
		return err
	}
	c.db.Abort(err)
	c.sendNotices()
	c.sendError("ERROR", err)
	return nil
}

// finishQuery ends a simple query or a pipeline. err may be nil.
func (c *connection) finishQuery(err *sqlerr.Error) *sqlerr.Error {
	if err != nil {
		if err = c.fail(err); err != nil {
			return err
		}
	}
	c.sendReady()
	return nil
}

// sendReady sends the changed settings and ReadyForQuery, and flushes the output.
func (c *connection) sendReady() {
	if c.sql.SettingsVersion() != c.reportedVersion {
		c.reportSettings()
	}
	status := byte('I') // idle
	if c.sql.HasFailed() {
		status = 'E'
	} else if c.sql.InBlock() {
		status = 'T'
	}
	c.out = append(c.out, 'Z', 0, 0, 0, 5, status) // the type and the length come first
	c.db.YieldBeforeReply()
	c.flush()
	c.tagEnd = 0 // the buffer holds no CommandComplete now
}

func (c *connection) sendError(severity string, err *sqlerr.Error) {
	wire := err.Wire
	c.send(&pgproto3.ErrorResponse{
		Severity: severity, SeverityUnlocalized: severity, Code: err.State,
		Message: database.Sanitize(sqlerr.WireMessage(err)),
		Detail:  database.Sanitize(cmp.Or(wire.Detail, err.Detail)),
		Hint:    database.Sanitize(hintOf(err)),

		Position: int32(wire.Position), Routine: wire.Routine,
		SchemaName: wire.Schema, TableName: err.Table, ColumnName: err.Column,
		ConstraintName: err.Constraint,
	})
}

// hintOf returns the advice of an error. For a feature that PostgreSQL has and the embedded cluster
// lacks, it points to the proxy.
func hintOf(err *sqlerr.Error) string {
	hint := cmp.Or(err.Wire.Hint, err.Fix)
	if !sqlerr.IsUnsupported(err) {
		return hint
	}
	return strings.TrimSpace(hint +
		" To use all of PostgreSQL, run conclave serve --upstream with the URL of your own server.")
}

// sendNotices sends the notices that statements have queued.
func (c *connection) sendNotices() {
	for _, n := range c.sql.Notices {
		c.send(&pgproto3.NoticeResponse{
			Severity: n.Severity, SeverityUnlocalized: n.Severity, Code: n.State,
			Message: database.Sanitize(n.Message),
		})
	}
	c.sql.Notices = nil
}

// reportSettings sends ParameterStatus for the reported parameters that have changed. It also
// renames the session after a change of application_name.
func (c *connection) reportSettings() {
	c.reportedVersion = c.sql.SettingsVersion()
	report := func(name, value string) {
		if last, known := c.reported[name]; !known || last != value {
			c.reported[name] = value
			c.send(&pgproto3.ParameterStatus{Name: name, Value: value})
		}
	}
	for _, p := range params.All {
		if p.IsReported {
			report(p.Name, c.sql.Setting(p.Name))
		}
	}
	report("is_superuser", params.OnOff(c.db.IsAdmin))
	report("session_authorization", c.db.User)
	if application := c.sql.Setting("application_name"); application != c.db.Application {
		c.db.Rename(application)
	}
}
