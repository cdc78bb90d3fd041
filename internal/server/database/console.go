package database

import (
	"time"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/sql/catalog"
	"conclave/sql/conn"
	"conclave/sql/exec"
	"conclave/sql/placement"
	"conclave/sql/sqlerr"
)

// The server reaches conclave's own language, and the tools that show its connections, only through
// the interfaces in this file. Package console implements them.

// Language parses conclave's own statements, and starts the clusters that they run on.
type Language interface {
	// Start starts a cluster. Until Console.Establish, its statements may read files, and a new
	// data folder counts as empty.
	Start() (Console, error)
	// IsKeyword reports whether an upper-case word starts a statement.
	IsKeyword(word string) bool
	// Parse parses a statement, and rejects one that no connection may run.
	Parse(text string) (Statement, *sqlerr.Error)
	// NewTerminal returns a terminal that asks for a name, which may be "".
	NewTerminal(name string, host *TerminalHost) Terminal
	// AnomalyTitle returns the common name of an anomaly such as G1c.
	AnomalyTitle(name string) string
}

// Statement is a statement of the language.
type Statement interface {
	Keyword() string
	// NeedsAdmin reports whether it affects other users.
	NeedsAdmin() bool
	// IsInspection reports whether it changes nothing.
	IsInspection() bool
	// IsTransactional reports whether it runs a transaction, as PUT does.
	IsTransactional() bool
	// WritesKeys reports whether that transaction writes.
	WritesKeys() bool
	// TerminalToKill returns the name in KILL ann, or "" for any other statement.
	TerminalToKill() string
}

// Console is one cluster. DB's mutex guards it and its sessions.
type Console interface {
	Cluster() *engine.Cluster
	Catalog() *catalog.Catalog
	Seed() uint64
	// IsDurable reports whether the cluster has a data folder. Recovered returns a sentence about the
	// data that was found there, or "".
	IsDurable() bool
	Recovered() string
	// TakeGCNotice returns a sentence about an offset that holds garbage collection back, or "".
	TakeGCNotice() string
	// ClosingGCNotice returns that sentence for the final report, escaped, or "". It precedes Close.
	ClosingGCNotice() string

	// Source runs a .kv script, and Establish ends the initialization.
	Source(file string) error
	Establish() error
	// InitLimits returns the limits of the settings that the initialization has made.
	InitLimits() []verdict.Limit
	// DefaultIsolation returns SQL's name of the level that the initialization has chosen with SET isolation, or "".
	DefaultIsolation() string
	// KeepHistory makes SET history unable to shorten the history.
	KeepHistory()
	// Advance advances virtual time, and Settle runs the events that are due.
	Advance(d time.Duration)
	Settle()
	// Kill and Recover run KILL and RECOVER.
	Kill(node string)
	Recover(node string)

	// Owner returns the name of the session that began a transaction, or "".
	Owner(txn uint64) string
	// NewSession adds a session, named after an application.
	NewSession(application string) Session
	// AttachTerminal adds the session of a terminal. After a RESET, it fails the terminal's transaction.
	AttachTerminal(Terminal) Session
	Close() error
}

// Session is a connection as WHY, TXNS and the dashboard know it.
type Session interface {
	Name() string
	// Begin begins the connection's transaction, and End forgets it.
	Begin(o engine.TxnOptions) (*engine.Txn, *sqlerr.Error)
	End()
	// NoteRollback tells WHY the cause for which the connection's transaction is being rolled back.
	NoteRollback(RollbackCause)
	// Own records that another transaction belongs to the session.
	Own(*engine.Txn)
	// Placer returns the cluster as the connection's next statement sees it.
	Placer() *placement.Placer
	// SetWaiting shows a statement as blocked on a ticket, or with nil, as not blocked.
	SetWaiting(statement string, ticket *engine.Ticket)
	// ShowAnswer and ShowEnd give a dashboard the outcome of a statement and of a transaction.
	// With keep, a later List can refer to the answer. commit is nil after a rollback.
	ShowAnswer(statement string, answer *exec.Answer, err *sqlerr.Error, keep bool)
	ShowEnd(commit *engine.CommitInfo, err *sqlerr.Error)
	// List adds a statement to the dashboard's list of all results.
	List(ListedStatement)

	// Run starts a statement outside the connection's transaction. It calls done at once, or later
	// from the goroutine that unblocks the statement, unless Cancel has ended that.
	Run(st Statement, done func(conn.Result, *sqlerr.Error))
	Cancel()
	// CommandSession returns the name of the session in which Run has run a statement other than an
	// inspection, or "".
	CommandSession() string
	// WritesOnlyFreeKeys reports whether a statement writes keys, and none that belongs to a table.
	WritesOnlyFreeKeys(Statement) bool
	// TakeWarnings returns the messages of the limits that the latest statement has stated.
	TakeWarnings() []string
	Close()
}
