package session

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/conn"
	sqlexec "conclave/sql/exec"
	sqlparse "conclave/sql/parse"
	"conclave/sql/placement"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// Package sql turns a SQL statement, which it calls a Job, into a sequence of key operations. This
// file supplies the transaction, has a chain (chain.go) submit the operations, and builds the
// Result.

// handleSQL runs a SQL statement. A utility statement goes through the session's conn.Conn, which
// may answer it without the executor.
func handleSQL(s *Sessions, call *callState, st lang.Stmt) *Error {
	tree := lang.TreeOf(st)
	if !sqlparse.IsUtility(tree.Kind) {
		return s.runSQL(call, sqlexec.Job{Statement: tree}, nil)
	}
	utility, c := conn.NewStatement(tree.Text, tree), call.client.openConn(s)
	answer, next, err := c.Start(utility, nil)
	switch {
	case err != nil:
		return errs.From(err)
	case next == nil && answer.Columns != nil:
		call.Result.Rows = tableOf(answer.Columns, answer.Rows, c.Env.Zone, true)
		return nil
	case next == nil:
		return nil
	case tree.Kind == sqlparse.Execute:
		call.Result.Stmt = lang.SQLStatement(next.Prepared.Statement)
	}
	return s.runSQL(call, sqlexec.Job{Statement: next.Prepared.Statement, Call: next}, utility)
}

// handleTables runs TABLES, which is a Job without a Statement.
func handleTables(s *Sessions, call *callState, st lang.Tables) *Error {
	return s.runSQL(call, sqlexec.Job{Name: st.Table}, nil)
}

// runSQL runs a job until it finishes or blocks. utility is the statement that the job belongs to,
// or nil. runSQL reuses the memory of the previous query.
func (s *Sessions) runSQL(call *callState, job sqlexec.Job, utility *conn.Statement) *Error {
	q := s.spareQuery
	s.spareQuery = nil
	if q == nil {
		q = new(query)
	}
	q.Job, q.utility = job, utility
	err := q.run(s, call)
	// A query that has blocked or failed cannot be reused: a wait or the catalog may refer to it.
	if err == nil && call.Result.Status == OK {
		*q, s.spareQuery = query{}, q
	}
	return err
}

// query holds the state of one SQL statement in a single allocation. It is the program of its
// chain.
type query struct {
	sqlexec.Run // embeds the input, sql.Job, and the output, sql.Answer

	chain         chain
	conn          *conn.Conn      // of its session
	utility       *conn.Statement // the PREPARE, EXECUTE or DECLARE that has started it, or nil
	autocommitTxn catalog.Txn     // used if the session has no open transaction
	imported      *journal.Import // the journal's record of an IMPORT; otherwise nil
	isInterrupted bool            // Poll has seen an Interrupt
}

// run runs the query in the session of the given call, until it finishes or blocks.
func (q *query) run(s *Sessions, call *callState) *Error {
	c := call.client
	q.conn, q.chain.sessions = c.openConn(s), s
	q.conn.Attach(&q.Job)
	q.Simulated = s.cluster
	q.Poller = q
	q.Catalog = s.catalog
	q.Now = s.sqlNow()
	q.Plans = s.plans
	q.OwnsCluster = s.config.Tooling.OwnsCluster
	if s.config.observeRowRead != nil {
		q.Observer = q
	}
	if c.Txn == nil {
		q.useAutocommit(c.txnOptions(s))
	}
	if s.cluster != nil {
		open, _ := c.Txn.(clusterTxn)
		placer := func() *placement.Placer { return c.placer(s) }
		q.chain.placement = q.conn.PrepareRun(&q.Run, open.Txn, placer)
	}
	switch {
	case q.Splits() && s.cluster == nil:
		return errs.New(CodeUnsupported, "SPLIT AT needs the simulated cluster.")
	case q.Splits() && q.chain.placement.Advance() == nil:
		if err := q.chain.placement.Err; err != nil {
			return errs.From(err)
		}
		call.Result.Told = q.Told
		return nil
	case !q.Inspects():
	// On the simulated cluster the catalog has every schema cached, so an inspection needs no
	// operation and finishes in its first step.
	case s.cluster != nil:
		q.Start()
		if _, err := q.Run.Next(nil); err != nil {
			return errs.From(err)
		}
		q.fill(&call.Result)
		return nil
	// On a real database an inspection must read the schemas, which a blocked session cannot do.
	case c.waiting() != nil:
		return c.waiting().busyError(s)
	default:
		q.Cluster = new(sqlexec.Cluster) // a real database has no ranges for EXPLAIN to show
	}
	q.chain.program, q.chain.sqlTxn = q, q.Txn
	q.chain.router.SharesLockTimeout = sqlexec.SharesLockTimeout(&q.Job)
	return q.chain.run(s, call)
}

// useAutocommit gives the query a transaction of its own. o holds the default options.
func (q *query) useAutocommit(o engine.TxnOptions) {
	// A read-only transaction could not wait for the lock on a table.
	o.ReadOnly, q.Level = q.Reads() && !q.Locks() && !q.Catalog.HasExclusiveLocks(), o.Isolation
	if o.ReadOnly && !q.Inspects() && o.Isolation == engine.ReadCommitted {
		// READ COMMITTED means one snapshot per statement, however many reads that makes.
		o.Isolation = engine.Snapshot
	}
	if q.File != nil && !q.Env.Postgres {
		o.Pessimistic, o.Locking = false, false // an IMPORT does not lock its rows one by one
	}
	q.Txn = &q.autocommitTxn
	q.Txn.Own, q.Txn.Options, q.Txn.Start = true, o, q.Now
}

// Next returns the next operation, given the result of the last one. An error normally leaves the
// session's transaction open. It rolls the transaction back at once, which frees its locks, in two
// cases: after an interrupt, and in the postgres dialect if there is no savepoint to recover to.
func (q *query) Next(last *engine.Result) (*engine.Op, error) {
	op, err := q.Run.Next(last)
	if err != nil && !q.Txn.Own && (q.Env.Postgres && !q.Txn.HasSavepoint() || q.isInterrupted) {
		q.chain.loop.LeaveOpen = false
		q.chain.client.conn.SetFailed(true)
	}
	return op, err
}

// Poll implements exec.Poller: it ends a long computation after Interrupt.
func (q *query) Poll() error {
	if pollInterrupt(q.chain.sessions) {
		q.isInterrupted = true
		return sqlerr.New(sqlerr.QueryCanceled,
			"interrupted: the transaction is rolled back, and has changed nothing")
	}
	if q.Env.Poll != nil {
		return q.Env.Poll()
	}
	return nil
}

// fill copies the query's output into r.
func (q *query) fill(r *Result) {
	r.Text, r.Told = q.Text, q.Told
	r.Pieces = q.Answer.Pieces
	columns := q.Columns
	if q.utility != nil {
		columns = q.conn.Finish(q.utility, q.Call, &q.Answer).Columns
	}
	switch {
	case q.utility != nil && q.utility.Tree.Kind == sqlparse.Prepare:
		r.Told = []string{"statement " + schema.FormatName(q.utility.Tree.Prepared.Name.Is) + " prepared"}
	case q.utility != nil && q.utility.Tree.Kind == sqlparse.Declare:
		name := sqlparse.UtilityOf(q.utility.Tree).Name
		r.Told = []string{"cursor " + schema.FormatName(name) + " declared"}
	case columns != nil:
		r.Rows = tableOf(columns, q.Rows, q.Env.Zone, !q.Inspects())
	}
	if !q.Inspects() {
		became := q.Became
		r.Became = &became
	}
	// Verb is "inserted", "updated" or "deleted". The number of such rows is the result's value.
	if q.Verb != "" && q.Columns == nil {
		r.HasValue, r.Value.S = true, strconv.Itoa(q.Count)
		r.Told = append([]string{phrase.Form(q.Count, "row") + " " + sqlexec.VerbOf(&q.Answer)}, r.Told...)
	}
	if q.File != nil { // an IMPORT; File.Left lists the rows that it skipped
		q.imported.Inserted, q.imported.Created, r.ImportedInto = true, q.Created, q.File
		r.Told = append(append(r.Told, describeSkipped(q.File.Left)), q.File.Notes...)
	}
}

// kindOf returns the kind of the cells of a result's column c.
func kindOf(columns []schema.Column, rows []types.Row, c int) result.Kind {
	switch typ := columns[c].Type; {
	case typ == types.Int:
		return result.Number
	case typ == types.Bool:
		return result.Bool
	// A column of floats with a NaN or an infinity is given as strings: JSON has no such numbers.
	case typ == types.Numeric,
		typ.IsFloat() && !slices.ContainsFunc(rows, func(row types.Row) bool {
			return !row[c].IsFinite()
		}):
		return result.Decimal
	}
	return result.String
}

// tableOf converts the rows of a query. isUserData is false for the output of EXPLAIN and TABLES.
func tableOf(columns []schema.Column, rows []types.Row, zone *time.Location,
	isUserData bool) *result.Table {
	n := len(columns)
	withRow := new(struct { // saves an allocation if there is one row
		result.Table
		rows [1][]result.Cell
	})
	t := &withRow.Table
	t.Columns = make([]result.Column, n)
	t.Rows = slices.Grow(withRow.rows[:0], len(rows))[:len(rows)]
	for c := range columns {
		t.Columns[c] = result.Column{Name: bind.UniqueName(columns, c), Kind: kindOf(columns, rows, c),
			Data: isUserData, SQL: isUserData}
	}
	cells := make([]result.Cell, n*len(rows))
	for i, row := range rows {
		t.Rows[i], cells = cells[:n:n], cells[n:]
		for c, v := range row {
			cell := &t.Rows[i][c]
			cell.State = result.Present
			switch v.Type {
			case types.Null:
				cell.State = result.Null
			case types.Int:
				cell.N = v.N
			case types.Bool:
				cell.B = v.N != 0
			default:
				cell.S = v.String()
				if zone != nil && (v.Type == types.TimestampTZ || v.Type == types.Array) {
					cell.S = v.Text(zone)
				}
			}
		}
	}
	return t
}

// Tables returns the SQL tables visible to the current session.
func (s *Sessions) Tables() []*schema.Table { return s.catalog.Tables(&s.clients.current.conn.Txn) }

// catalogStore adapts a Store to the SQL catalog.
type catalogStore struct{ Store }

// previewingStore is the catalogStore of a Server on which COMMIT can validate overlapping schema changes.
type previewingStore struct {
	catalogStore
	catalog.Previewer
}

// newCatalog returns the cache of table schemas for a store. seed drives random() and UUIDs.
func newCatalog(store Store, seed uint64) *catalog.Catalog {
	_, isSimulated := store.(clusterStore)
	if !isSimulated { // processes that share a store must not generate the same UUIDs
		seed = rand.Uint64()
	}
	locker, mayLackLocks := store.(interface{ HasLocks() bool })
	var inspected catalog.Store = catalogStore{store}
	if previewer, canPreview := store.(catalog.Previewer); canPreview {
		inspected = previewingStore{catalogStore{store}, previewer}
	}
	return &catalog.Catalog{Store: inspected, Shared: !isSimulated, Random: seed,
		Lockless: mayLackLocks && !locker.HasLocks()}
}

// Outcome returns the outcome of a transaction whose client did not learn it.
func (c catalogStore) Outcome(txn uint64) catalog.Outcome {
	var v engine.StatusView
	var err error
	// The catalog asks before every statement until it learns the outcome, so this must be cheap.
	if store, isSimulated := c.Store.(clusterStore); isSimulated {
		v.Outcome = store.cluster.Outcome(txn)
	} else {
		v, err = c.Status(txn)
	}
	switch {
	case v.Outcome == view.OutcomeCommitted:
		return catalog.Committed
	case v.Outcome == view.OutcomeAborted:
		return catalog.Aborted
	case v.Outcome == view.OutcomePartial: // only the stored data shows which changes have taken effect
		return catalog.Forgotten
	case err != nil, v.Outcome == view.OutcomeUnknown && c.isDiscarded(txn):
		return catalog.Forgotten
	}
	return catalog.Undecided
}

// isDiscarded reports whether a transaction that no running node knows has ended, and its record is gone. It may
// yet commit if a node is down, or if its coordinator has given up on a request that is still in flight.
func (c catalogStore) isDiscarded(txn uint64) bool {
	if len(c.LiveNodes()) < len(c.NodeNames()) {
		return false
	}
	store, isSimulated := c.Store.(clusterStore)
	isOfTxn := func(m engine.MessageView) bool { return m.Txn == txn }
	return !isSimulated || !slices.ContainsFunc(store.cluster.Messages(), isOfTxn)
}

// IsAbandoned reports whether a transaction that is in doubt can no longer commit.
func (c catalogStore) IsAbandoned(txn uint64) bool {
	store, isSimulated := c.Store.(clusterStore)
	return isSimulated && store.cluster.Tooling().IsAbandoned(txn)
}

// IsDown reports whether the node that has a key is down, so that Newest cannot read the key.
func (c catalogStore) IsDown(key string) bool {
	if store, isSimulated := c.Store.(clusterStore); isSimulated && len(c.LiveNodes()) < len(c.NodeNames()) {
		for _, r := range store.cluster.RangeViews() {
			if r.To == "" || key < r.To {
				return !slices.Contains(c.LiveNodes(), r.Node)
			}
		}
	}
	return false
}

// Newest returns the latest committed value of a key, or "". On a real database it is always "".
func (c catalogStore) Newest(key string) string {
	version, _ := c.newestVersion(key)
	return version.Value
}

// Exists reports whether a key has a committed value. On a real database it is always false.
func (c catalogStore) Exists(key string) bool {
	version, found := c.newestVersion(key)
	return found && !version.Deleted
}

func (c catalogStore) newestVersion(key string) (_ engine.VersionView, found bool) {
	if store, isSimulated := c.Store.(clusterStore); isSimulated {
		return store.cluster.NewestVersion(key)
	}
	return engine.VersionView{}, false
}
