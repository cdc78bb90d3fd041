// Package conn holds the state of one SQL connection: its transaction block, savepoints, settings,
// prepared statements, portals and cursors. The server has a Conn for each socket, and a script has
// one for each session.
//
//	socket ─▸ pgwire ─▸ Conn.Execute ─▸ Backend ─▸ exec.Run ─▸ engine
//	script ─▸ session ─▸ Conn.Start ─────────────▸ exec.Run ─▸ engine or another store
//	                     Conn.Finish ◂────────────┘
//
// A socket has a goroutine, so Execute blocks in its Backend. A script has none. It calls the two
// halves of Execute itself, and runs the executor in between, perhaps over many other statements.
// BEGIN, COMMIT and the savepoints of a script are statements of the key-value language, which
// report to the Conn through the methods in block.go.
//
// A Conn is plain data, so BACK and EXPLORE can snapshot and restore it.
package conn

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/advisory"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/exec"
	"conclave/sql/memory"
	"conclave/sql/pgcatalog"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
	"conclave/sql/types"
)

// The limits of a connection. docs/reference/serve.md lists them.
const (
	maxStatements  = 10_000   // prepared statements
	maxPreparedSQL = 32 << 20 // their total text
	maxPortals     = 64
	maxSavepoints  = 10_000
	maxSettings    = 1000
	maxSettingSize = 4 << 10
)

// Conn is the state of a connection. The zero value has no transaction and the default settings;
// Open must be called before it runs SQL.
type Conn struct {
	Identity
	Env builtin.Env // what the executor sees: dialect, time zone, catalog, functions
	// Txn is the catalog's state of the transaction. Its ID is 0 until the transaction has begun in
	// the store, which for a socket is at the first statement that needs it.
	Txn      catalog.Txn
	Aborted  AbortedTxn // for BEGIN RETRY
	Advisory advisory.Locks
	// TableLocks has the locks of a socket, which its Backend takes and releases.
	TableLocks tablelock.Owner
	Notices    []Notice // for the caller to send and clear
	Memory     memory.Account
	// SharedIsolation is, in a script, the default level of the sessions that have set none.
	SharedIsolation engine.Isolation

	backend        Backend // nil in a script
	beginStatement func()  // tells the catalog
	block          block
	settings       settings
	statements     statementSet
	portals        map[string]*Portal // the named ones
	unnamed        Portal             // closed if it has no statement
	call           exec.Call          // of a socket's latest plain statement
	result         memory.Charge      // for the latest result
	lastValues     exec.LastValues    // of sequences
}

// Identity describes a connection to the catalog.
type Identity struct {
	ID             uint32 // the process ID
	User, Database string
}

// Notice is a message that does not fail its statement.
type Notice struct{ Severity, State, Message string }

// Result is the answer to a statement.
type Result struct {
	Columns []schema.Column // nil if there is no result set
	Rows    []types.Row
	Tag     string // the command tag, such as "UPDATE 1"
}

// Backend runs what a statement of a socket needs from the database. Its methods may block.
type Backend interface {
	// BeginBlock is called when a transaction block opens. Its transaction begins only with Run.
	BeginBlock()
	// Run runs a call in the connection's transaction, which it begins if necessary. text is what
	// the client sent. The answer is valid until the next call.
	Run(call *exec.Call, text string) (*exec.Answer, *sqlerr.Error)
	// Describe determines the types of a statement's parameters and result columns. It locks the
	// statement's tables until the transaction ends, so the types stay valid.
	Describe(*exec.Prepared) *sqlerr.Error
	// Savepoint runs OpSavepoint, OpRelease or OpRollbackTo.
	Savepoint(op engine.OpKind, name string) *sqlerr.Error
	// Commit, Rollback and PrepareTxn end the transaction in the store, and set Conn.Txn.ID to 0.
	// If it has not begun, the first two only release the table locks of Describe.
	Commit() *sqlerr.Error
	Rollback()
	PrepareTxn(gid string) *sqlerr.Error
	// FinishPrepared runs COMMIT PREPARED or ROLLBACK PREPARED.
	FinishPrepared(gid string, commit bool) *sqlerr.Error
	// HoldsAdvisoryLocks reads Conn.Advisory, which other connections can change.
	HoldsAdvisoryLocks() bool
	// Copy exchanges the data of a COPY with the client.
	Copy(*Statement) (Result, *sqlerr.Error)
	// DescribeCommand returns the columns of a command's answer, and RunCommand runs it outside the
	// transaction.
	DescribeCommand(Command) ([]schema.Column, *sqlerr.Error)
	RunCommand(Command) (Result, *sqlerr.Error)
}

// Functions holds the overloads of SQL functions, by name.
type Functions map[string][]*builtin.Func

// Open connects c to the database that its catalog describes. A socket also passes its backend and
// its own functions; a script passes nil for both.
func (c *Conn) Open(source pgcatalog.Source, backend Backend, own Functions) {
	c.backend, c.Env.User, c.Env.DatabaseName = backend, c.User, c.Database
	// Only the closures refer to these, so that snapshots skip them. They hold no state.
	pg := pgcatalog.New(source, c.Database, c.User,
		pgcatalog.Connection{Env: &c.Env, Settings: c.allSettings, Cursors: c.allCursors})
	c.beginStatement = pg.BeginStatement
	var all Functions
	c.Env.Functions = func(name string) []*builtin.Func {
		if all == nil {
			all = c.functions(pg, own)
		}
		return all[name]
	}
	c.Env.Virtual = func(schemaName, name string) *builtin.Virtual {
		if backend == nil && schemaName == "" && hasTable(source, name) {
			return nil // a script's own table hides that of the catalog
		}
		return pg.Table(schemaName, name)
	}
}

// Reset forgets all that the client has done, as if it had connected again.
func (c *Conn) Reset() {
	c.Advisory.UnlockAll()
	c.Advisory.EndTxn()
	*c = Conn{Identity: c.Identity, Env: c.Env, backend: c.backend, beginStatement: c.beginStatement}
	c.Env.Zone, c.Env.SearchPath, c.Env.CatalogPosition, c.Env.SkipsForeignKeys = nil, nil, 0, false
}

// IsOpen reports whether Open has been called.
func (c *Conn) IsOpen() bool { return c.Env.Functions != nil }

func hasTable(source pgcatalog.Source, name string) bool {
	return slices.ContainsFunc(source.Tables(), func(t *schema.Table) bool {
		return t.Name == name && t.IsTable()
	})
}

// Attach makes a job run on this connection, in its transaction.
func (c *Conn) Attach(job *exec.Job) {
	job.Env, job.Txn, job.Drawn, job.Level = &c.Env, &c.Txn, &c.lastValues, c.Txn.Options.Isolation
	job.Advisory = &c.Advisory
	if c.beginStatement != nil {
		c.beginStatement()
	}
}

// Warn queues a WARNING of the backend.
func (c *Conn) Warn(message string) { c.notify("WARNING", sqlerr.Warning, message) }

// notify queues a NOTICE or WARNING, unless client_min_messages suppresses it.
func (c *Conn) notify(severity, state, message string) {
	level := c.Setting("client_min_messages")
	if level != "error" && (level != "warning" || severity != "NOTICE") {
		c.Notices = append(c.Notices, Notice{severity, state, message})
	}
}

// Fingerprint encodes, for the model checker, the state of c that later statements can show.
//
// The checker has Txn and Aborted in other forms. In a script with SQL its state also has each result, from
// which the prepared statements, the savepoints and the rest of the block follow. The remaining fields are
// constant, belong to a socket, or last for only one statement.
func (c *Conn) Fingerprint() string {
	text := c.Advisory.Fingerprint()
	if c.block.hasFailed {
		text += "failed"
	}
	if c.lastValues == nil && len(c.portals) == 0 && c.settings.version == 0 &&
		c.settings.customNames == nil {
		return text
	}
	var b strings.Builder
	fmt.Fprint(&b, text, c.lastValues, c.settings.session, c.settings.local, c.settings.customNames)
	for _, name := range c.cursorNames() {
		fmt.Fprint(&b, name, c.portals[name].current, c.portals[name].result.Rows)
	}
	return b.String()
}
