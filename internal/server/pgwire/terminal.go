package pgwire

import (
	"encoding/json"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/repl/session/remote"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// This file serves `conclave connect`. Package remote describes its messages.

// startTerminal makes the connection a terminal. parameters are those of its startup message.
func (c *connection) startTerminal(parameters map[string]string) *sqlerr.Error {
	if parameters[remote.Parameter] != remote.Version {
		return sqlerr.New(sqlerr.FeatureNotSupported, "the server is another version of conclave than this terminal").
			Advise("Use the same version for both.")
	}
	c.isTerminal = true
	c.db.BecomeTerminal(parameters[remote.NameParameter], c.sendReply)
	c.send(&pgproto3.ParameterStatus{Name: remote.Parameter, Value: remote.Version})
	return nil
}

// serveTerminal is the message loop of a terminal. It returns why the connection ends.
func (c *connection) serveTerminal() *sqlerr.Error {
	for {
		m, err := c.receive()
		if err != nil {
			return err
		}
		c.dropCancel()
		switch m := m.(type) {
		case *pgproto3.Query:
			err = c.handleRequest(m.String)
		case *refusedMessage:
			c.sendError("ERROR", m.err)
		case *pgproto3.Terminate:
			err = errDisconnect
		default:
			err = errProtocol("unexpected message from a terminal")
		}
		if err != nil {
			return err
		}
		c.releaseMemory()
		c.sendReady()
	}
}

// handleRequest runs one request. It returns an error only to end the connection.
func (c *connection) handleRequest(text string) *sqlerr.Error {
	var request remote.Request
	if err := json.Unmarshal([]byte(text), &request); err != nil {
		return errProtocol("invalid request from a terminal")
	}
	if err := c.sql.Memory.Resize(&c.treeCharge, parse.EstimateMemory(string(request.Line))); err != nil {
		c.sendError("ERROR", err)
		return nil
	}
	return c.db.HandleRequest(&request)
}

// sendReply sends a reply at once. It returns an error if the client is gone.
func (c *connection) sendReply(reply *remote.Reply) *sqlerr.Error {
	message, _ := json.Marshal(reply) // cannot fail for this type
	c.send(&pgproto3.NoticeResponse{
		Severity: "INFO", SeverityUnlocalized: "INFO", Code: "00000", Message: string(message),
	})
	c.flush()
	if c.err != nil {
		return errDisconnect
	}
	return nil
}
