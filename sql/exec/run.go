// Package exec runs SQL statements as reads and writes of keys.
//
// It never calls a store. A Run returns its next key operation and receives the result. A statement
// can therefore wait for a lock or for STEP without a goroutine, can be snapshotted and restored,
// and runs on every store. Isolation, waiting and commit come from the key operations.
//
// The work is done by an Executor, which hands schema changes to a definer (ddl.go) and a migrator
// (ddl_migrate.go), and EXPLAIN to an explainer (explain.go).
//
// Rows come from a tree of operators. One that needs keys queues their reads and halts the run;
// each operator above it keeps its place and returns. When the results are there, the root is asked
// again.
//
// A statement reads, then validates, and writes last, so it never sees its own writes. Foreign keys
// are enforced after that, which can cause further rounds of writes.
//
//	prepare ─▸ pull rows ─▸ validate ─▸ apply ─▸ enforce foreign keys ─▸ finish
//	                           ▴──────── cascade ──────────┘
//
// # Files
//
// The name of a file starts with its subject. The subjects share the state of the Executor, which is why they
// are one package.
//
//	run       the steps of a statement, its host, and how it finds names, tables and plans
//	query     the operators that return rows: scans, joins, groups, sorts and subqueries
//	eval      expressions
//	write     INSERT, UPDATE, DELETE and COPY, with their constraints and foreign keys
//	lock      table, row and advisory locks, and the recheck of a row after a wait
//	ddl       schema changes: the new descriptors, and the migration of rows
//	sequence  draws from sequences, and the DDL on them
//	commit    what a statement records for COMMIT (docs/internals/schema-changes.md)
//	check     which changes of the rows that a statement has read matter to CHECK
//	explain   EXPLAIN and TABLES
package exec

import (
	"conclave/engine"
	"conclave/sql/advisory"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/importer"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/linear"
	"fmt"
)

// Job describes what to run: a statement, an import, or TABLES if both are nil.
type Job struct {
	Statement *parse.Statement
	File      *importer.File // IMPORT
	Name      string         // the table of IMPORT and TABLES; the name that PREPARE gives
	// Catalog caches the schemas. Txn.Own is set in an autocommit transaction.
	Catalog *catalog.Catalog
	Txn     *catalog.Txn
	Cluster *Cluster // for EXPLAIN

	Env  *builtin.Env // nil is conclave's dialect
	Call *Call        // set if Statement is prepared
	Now  int64        // the time at which the statement starts, as a timestamp
	// Level is the isolation level that the session has asked for. Txn may have a stronger one.
	Level  engine.Isolation
	Poller Poller      // may be nil
	Drawn  *LastValues // the session's latest values of sequences; may be nil
	Plans  *PlanCache  // may be nil
	// Observer, if not nil, receives the scanned rows that the statement selects.
	Observer RowObserver
	// DefersSnapshot is set for a LOCK TABLE that precedes the transaction's snapshot.
	DefersSnapshot bool
	// OwnsCluster is set if Catalog sees every write. A program that embeds the engine can write keys without
	// telling it.
	OwnsCluster bool

	// Advisory has the session's advisory locks, which need the simulated cluster. Both may be nil.
	Advisory  *advisory.Locks
	Simulated *engine.Cluster
}

// IsolationName returns PostgreSQL's name for an isolation level.
func IsolationName(level engine.Isolation) string {
	switch level {
	case engine.ReadCommitted:
		return "read committed"
	case engine.Serializable:
		return "serializable"
	}
	return "repeatable read"
}

// Inspects reports whether the job only inspects: EXPLAIN, PREPARE or TABLES. These run no operations,
// except on PostgreSQL and etcd, where they must read the schemas.
func (j *Job) Inspects() bool {
	return j.File == nil && (j.Statement == nil || j.Statement.Explain ||
		j.Call != nil && j.Call.OnlyPlans)
}

// Reads reports whether the job changes no table.
func (j *Job) Reads() bool {
	st := j.Statement
	return j.Inspects() || j.File == nil && (st.Kind == parse.Select && !st.Writes() ||
		st.Kind == parse.Maintenance)
}

// Locks reports whether the job is a query that needs a read-write transaction.
func (j *Job) Locks() bool { return !j.Inspects() && j.File == nil && j.Statement.HasLocks }

// Answer is the result of a job.
type Answer struct {
	Columns  []schema.Column // nil if it returns no rows
	Rows     []types.Row
	RowError *sqlerr.Error // see Call.DefersError
	Verb     string        // "inserted", "updated" or "deleted", with Count
	Count    int
	Told     []string // the summary lines of a change of the schema, or of IMPORT
	Created  bool     // IMPORT created its table
	Text     string   // EXPLAIN
	// Became is the operation summary: the key operations that the statement was translated into.
	Became Became

	Tag      string   // PostgreSQL's command tag, without its count
	Notices  []string // what IF EXISTS and IF NOT EXISTS have skipped
	Warnings []string

	numUpdated int // the rows of Count that ON CONFLICT DO UPDATE has updated

	// Pieces holds the parts of Text, if that is an EXPLAIN with a tree.
	Pieces linear.Pieces
}

// VerbOf is a.Verb for people: it says so if an INSERT has updated rows.
func VerbOf(a *Answer) string {
	switch a.numUpdated {
	case 0:
		return a.Verb
	case a.Count:
		return "updated"
	}
	return fmt.Sprintf("written: %d inserted, %d updated", a.Count-a.numUpdated, a.numUpdated)
}

// Run is a job in progress. It must not be copied after Start.
type Run struct {
	Job
	Answer
	Executor Executor
}

// Start starts the job, or restarts it, possibly in another transaction.
func (r *Run) Start() {
	r.Executor.Job, r.Executor.Answer = &r.Job, &r.Answer
	r.Executor.start()
}

// Next takes the result of the previous operation (nil on the first call) and returns the next
// operation. When the statement is finished it returns nil and the statement's error.
func (r *Run) Next(last *engine.Result) (*engine.Op, error) { return r.Executor.nextOp(last) }

// InSideTxn reports whether the latest operation must run in a transaction of its own, and not in
// that of the statement. Sequences and the checks of foreign keys need that.
func (r *Run) InSideTxn() bool { return r.Executor.inSideTxn }

// TakeMerged returns the reads that the latest operation replaces, if it is one scan that covers
// several spans so that they share a snapshot. It returns them only once.
func (r *Run) TakeMerged() (reads []engine.Op) {
	for _, s := range r.Executor.merged {
		reads = append(reads, s.Read())
	}
	r.Executor.merged = nil
	return reads
}
