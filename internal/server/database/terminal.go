package database

import (
	"time"

	"conclave/repl/session/remote"
	"conclave/sql/conn"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// A terminal is the connection of `conclave connect`. It has no SQL transaction: its Session runs
// transactions on keys, as at the prompt.

// Terminal runs the requests of a terminal. All its methods need DB's mutex.
type Terminal interface {
	// Handle runs a request, and sends its replies. It returns an error only to end the connection.
	Handle(*remote.Request) *sqlerr.Error
	// Close rolls back the open transaction.
	Close()
	// IsCommitting reports whether its COMMIT is in flight, which goes on without the client.
	IsCommitting() bool
}

// TerminalHost is what a Terminal needs of its connection. All its methods need DB's mutex. Those that
// release it meanwhile say so. After them, RESET may have replaced the cluster.
type TerminalHost struct {
	c        *Conn
	terminal Terminal
	send     func(*remote.Reply) *sqlerr.Error
	txns     terminalTxns
	isKilled bool // KILL has ended the terminal
}

// BecomeTerminal makes a new connection a terminal that asks for a name, which may be "". send writes a
// reply to the client, and is called without the mutex.
func (c *Conn) BecomeTerminal(name string, send func(*remote.Reply) *sqlerr.Error) {
	c.lock()
	defer c.db.unlock()
	c.host = &TerminalHost{c: c, send: send, txns: terminalTxns{c: c}}
	c.host.terminal = c.db.config.Language.NewTerminal(name, c.host)
	// The dashboard shows the most recently active connections, and so shows a terminal that has just joined.
	c.activeAt = c.db.clock.lockedAt
	c.session.Close()
	c.session = c.db.console.AttachTerminal(c.host.terminal)
	c.db.tracing.keep(c.db)
}

// HandleRequest runs a request of a terminal. It returns an error only to end the connection.
func (c *Conn) HandleRequest(request *remote.Request) *sqlerr.Error {
	c.lock()
	defer c.db.unlock()
	if c.db.isClosed() {
		return errShutdown()
	}
	c.db.commands++
	defer func() { c.db.commands-- }()
	return c.host.terminal.Handle(request)
}

// IsAdmin reports whether the user may affect other users.
func (h *TerminalHost) IsAdmin() bool { return h.c.IsAdmin }

// AdviseAdminLogin returns the sentence that tells the user how to become admin.
func (h *TerminalHost) AdviseAdminLogin() string { return h.c.AdviseAdminLogin() }

// KillTerminal runs KILL of a terminal, and returns what it has done. It releases the mutex meanwhile.
func (h *TerminalHost) KillTerminal(name string) (string, *sqlerr.Error) {
	return h.c.killTerminal(name)
}

// AllowsKeyWrites reports whether other users may write and lock the keys that belong to no table.
func (h *TerminalHost) AllowsKeyWrites() bool { return h.c.db.config.AllowsKeyWrites }

// HasFaults reports whether a fault of package fault is armed.
func (h *TerminalHost) HasFaults() bool { return h.c.db.faults.HasArmed() }

// IsClosed reports whether the server has closed its cluster, which then must not be used.
func (h *TerminalHost) IsClosed() bool { return h.c.db.isClosed() }

// Interrupted returns why the terminal must run no further statement, or nil.
func (h *TerminalHost) Interrupted() *sqlerr.Error { return h.c.client.Interrupted() }

// Send writes a reply, without the mutex. It returns an error if the connection or the server has ended.
func (h *TerminalHost) Send(reply *remote.Reply) *sqlerr.Error {
	h.c.db.unlock()
	err := h.send(reply)
	h.c.lock()
	if h.IsClosed() {
		return errShutdown()
	}
	return err
}

// HoldOutput charges for results that have yet to be sent, in place of the previous charge.
func (h *TerminalHost) HoldOutput(bytes int) *sqlerr.Error { return h.c.Hold(bytes) }

// Block releases the mutex until Wake is called, or for at most limit if that is not 0. It returns an error
// if the server closes or, with mayInterrupt, if the client cancels or disconnects.
func (h *TerminalHost) Block(mayInterrupt bool, limit time.Duration) *sqlerr.Error {
	if limit > 0 {
		// A timer that fires too late ends the next Block early, which its caller must expect.
		defer time.AfterFunc(limit, func() {
			h.c.db.lock()
			defer h.c.db.unlock()
			h.Wake()
		}).Stop()
	}
	reason := h.c.block(mayInterrupt)
	if h.IsClosed() {
		return errShutdown()
	}
	return reason
}

// Wake ends Block.
func (h *TerminalHost) Wake() { h.c.wake() }

// ServerCommand returns the command of a line that only a server knows, such as FAULTS, or nil.
func (h *TerminalHost) ServerCommand(line string) *Command {
	switch word, _ := parse.CutWord(line); word {
	case "FAULT", "FAULTS", "HELP", "BACKUP":
		parsed, _ := h.c.db.ParseCommand(line)
		if cmd, isValid := parsed.(*Command); isValid && cmd.statement == nil {
			return cmd
		}
	}
	return nil
}

// RunCommand runs a result of ServerCommand, without the mutex.
func (h *TerminalHost) RunCommand(cmd *Command) (conn.Result, *sqlerr.Error) {
	h.c.db.unlock()
	defer h.c.lock()
	return h.c.RunCommand(cmd)
}

// Reset runs RESET, without the mutex.
func (h *TerminalHost) Reset() (notes []string, _ *sqlerr.Error) {
	if err := h.c.checkPermission(&Command{word: "RESET"}); err != nil {
		return nil, err
	}
	h.c.db.unlock()
	defer h.c.lock()
	return h.c.db.reset()
}
