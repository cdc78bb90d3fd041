package exec

import (
	"errors"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/bind"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Executor is the state of a Run. It advances in steps, each of which queues key operations or
// chooses the next step. A step is a function or a method expression, never a closure, so all state
// is in this struct and can be snapshotted. A step that halts the run is called again later.
type Executor struct {
	*Job
	*Answer
	step func(*Executor) // nil at the end
	batch
	halted       bool   // it waits for the queued operations, or has failed
	err          error  // the statement's error
	since        uint64 // the catalog's commit count at the statement's snapshot
	hasSnapshot  bool   // a read has been queued, which fixes the statement's snapshot
	needsNoPin   bool   // snapshotBeforeWait has run, or the only read of the statement locks its rows
	replacements uint64 // Catalog.Replacements at the start
	hasYielded   bool   // see Yield
	wasRefused   bool   // an operation of a batch with triesLock or isCounting would have had to wait
	restarts     int

	tableState
	parentLock
	evalState
	writeState
	plan        plan.Plan
	cached      *cachedPlan // the entry that plan comes from, or nil
	root        operator
	spareScan   *scan // see reopen
	hasSorter   bool  // a sorter has been opened
	hasAllRows  bool  // root is exhausted
	effectsDone int   // the number of Plan.Effects that have run
	sequences   sequenceState
	advisory    advisoryState
	observed    observedRows
	ddl         *definer // nil unless the statement works on whole tables
	// hasNotedSnapshot is set by noteSnapshot.
	hasNotedSnapshot bool

	// inline provides the initial slice storage, so a single-row statement allocates little.
	inline struct {
		ops    [1]engine.Op
		pairs  [1]engine.Pair
		writes [1]write
		slots  [8]types.Value
		args   [2]types.Value
		stack  [3]types.Value
		tables [1]*schema.Table
		scan   scan   // unused while its plan is nil
		update update // likewise

		// checkedKeys backs writeState.checkedKeys.
		checkedKeys [1]*schema.ForeignKey
	}
}

// batch is the operations that a step has queued.
type batch struct {
	ops   []engine.Op
	next  int           // the index of the next operation in ops
	pairs []engine.Pair // what the operations have read so far
	batchMode
}

// batchMode says how the operations of a batch are run, and what their results mean.
type batchMode struct {
	inSideTxn bool          // each runs in a transaction of its own
	skipping  *schema.Table // rows of this table that are locked are skipped
	merged    []schema.Span // the spans in place of which one covering scan is read
	// These are set if the batch locks, or reads, the key that holds a table's schema.
	locksTable bool
	loadsTable bool
	// awaitsSchema is set if that read may wait for a change of the schema; see takeDescriptor.
	awaitsSchema bool

	locksAdvisory bool
	triesLock     bool // a lock that is not free is no error
	isCounting    bool // a read that would have to wait is no error
	// lockedKeys is set if the only operation is that of enqueueLockBatch.
	lockedKeys []string
}

var defaultEnv builtin.Env

// inspect returns an executor that looks at the catalog, and runs no operation.
func inspect(j Job) *Executor {
	r := &Executor{Job: &j, Answer: new(Answer)}
	r.start()
	r.isCatalogOnly = true
	return r
}

// start implements Run.Start.
func (r *Executor) start() {
	// On a restart, keep only the job and the sequence values that it has reserved.
	if r.ops != nil {
		*r.Answer = Answer{}
		*r = Executor{Job: r.Job, Answer: r.Answer, sequences: r.sequences.restarted()}
	}
	r.ops, r.pairs, r.writes = r.inline.ops[:0], r.inline.pairs[:0], r.inline.writes[:0]
	r.stack = r.inline.stack[:0]
	r.tables = r.inline.tables[:0]
	r.checkedKeys = r.inline.checkedKeys[:0]
	if r.Env == nil {
		r.Env = &defaultEnv
	}
	r.context = builtin.Context{Env: r.Env, TxnStart: r.Txn.Start, StatementStart: r.Now,
		Seed: &r.Catalog.Random, TxnID: r.Txn.ID, Isolation: IsolationName(r.Level), Poller: r.Poller}
	r.host, _ = r.Poller.(Host)
	r.step, r.since, r.replacements = (*Executor).begin, r.Catalog.Since(r.Txn), r.Catalog.Replacements()
}

// nextOp implements Run.Next.
func (r *Executor) nextOp(last *engine.Result) (*engine.Op, error) {
	if last != nil {
		r.handleResult(&r.ops[r.next-1], last)
	}
	for r.next == len(r.ops) && r.step != nil {
		r.ops, r.next, r.batchMode, r.halted = r.ops[:0], 0, batchMode{}, false
		failed := r.err != nil
		r.step(r)
		if r.err != nil && !failed {
			r.abort(r.err)
			if r.outdated != nil {
				r.retryOutdated()
			}
		}
		if r.parent != nil {
			r.checkFirstOp()
		}
		r.pairs = r.inline.pairs[:0]
	}
	if r.next == len(r.ops) {
		if r.isAutocommit() && r.Advisory != nil {
			r.Advisory.EndTxn()
		}
		return nil, r.err
	}
	if r.Poller != nil && r.pollBeforeOp() {
		return r.nextOp(nil) // the statement was cancelled
	}
	r.next++
	// Became is the summary of the operations that a result shows.
	r.Became.add(&r.ops[r.next-1])
	return &r.ops[r.next-1], nil
}

// SideTxn returns the options of the transaction of its own in which op runs, and marks op as a
// statement. node coordinates the statement's transaction.
func SideTxn(op *engine.Op, node string, c *catalog.Catalog) engine.TxnOptions {
	if op.Kind != engine.OpIncr && op.Kind != engine.OpPut && op.Kind != engine.OpCPut {
		return engine.TxnOptions{Node: node, ReadOnly: true}
	}
	op.Part = engine.FirstPart // so that it reads the counter after any wait for its lock
	return engine.TxnOptions{Node: node, Isolation: engine.ReadCommitted, Pessimistic: !c.Lockless}
}

// SideTxnError returns the error that a statement gets from its side transaction. An unknown
// outcome of that one is not the statement's, which has not committed.
func SideTxnError(err error) error {
	e, is := err.(*engine.Error)
	if !is || e.Kind != engine.ErrOutcomeUnknown {
		return err
	}
	message := "the node of a sequence has failed."
	if e.Cause != nil {
		message = "the disk of a sequence has failed: " + e.Cause.Error() + "."
	}
	d := view.DiagnosisOf(e).ForRetry()
	converted := &engine.Error{Kind: engine.ErrUnavailable, Message: message, Cause: e.Cause, Diagnosis: &d}
	if text := d.Text(); text != "" {
		converted.Message = "the range of a sequence did not reply. " + text
	}
	return converted
}

// SharesLockTimeout reports whether the operations of a job are the parts of one locking statement
// (engine.Op.Part). With SKIP LOCKED they are not: a LOCKED error does not end the statement, which
// keeps the locks that it has.
func SharesLockTimeout(j *Job) bool {
	return (!j.Reads() || j.Locks()) && (j.Statement == nil || !j.Statement.SkipsLocked)
}

// hasStatementSnapshots reports whether each statement of the transaction takes a new snapshot: under
// READ COMMITTED, and at any level under two-phase locking.
func (r *Executor) hasStatementSnapshots() bool { return r.Txn.IsReadCommitted() }

// isAutocommit reports whether the statement is the only one of its transaction.
func (r *Executor) isAutocommit() bool { return r.Txn.Own }

// enqueue queues an operation, and halts the run until it is done.
func (r *Executor) enqueue(op engine.Op) { r.ops, r.halted = append(r.ops, op), true }

// fail ends the statement, if err is not nil. An error that arises in a halted run is ignored,
// because the values from which it was computed were missing.
func (r *Executor) fail(err *sqlerr.Error) {
	if err != nil {
		r.failWith(err)
	}
}

func (r *Executor) failWith(err error) {
	if !r.halted && err != nil {
		r.err, r.halted = err, true
	}
}

// abort drops the queued operations, and undoes the statement's writes.
func (r *Executor) abort(err error) {
	r.ops, r.next, r.batchMode, r.step, r.err = r.ops[:0], 0, batchMode{}, nil, err
	if _, isSQL := err.(*sqlerr.Error); isSQL && len(r.sequences.assigned)+len(r.sequences.reserved) > 0 {
		r.step = (*Executor).keepAssigned
	}
	if r.hasSavepoint {
		r.enqueue(engine.Op{Kind: engine.OpRollbackTo, Key: savepoint})
		r.enqueue(engine.Op{Kind: engine.OpRelease, Key: savepoint})
	}
}

func (r *Executor) handleResult(op *engine.Op, got *engine.Result) {
	hasYielded := r.hasYielded
	r.hasYielded = false
	if !r.inSideTxn && (op.Kind == engine.OpGet || op.Kind == engine.OpScan) {
		r.noteSnapshot()
	}
	if r.Observer != nil && op.Kind == engine.OpScan {
		r.noteScanned(got.Pairs)
	}
	switch {
	case r.err != nil: // rolling back to the savepoint
	case r.parent != nil && !r.takeParentLock(got.Err):
	case got.Err != nil:
		r.handleError(op, got.Err, hasYielded)
	case op.Kind == engine.OpSavepoint:
		r.hasSavepoint = !op.NoLock // that of awaitRemoval ends with its batch
	case r.locksTable:
		r.Txn.Locked(op.Key, op.Lock)
		r.forgetSchemas()
		if r.locksAdvisory {
			r.advisory.granted(r)
		}
	case r.loadsTable:
		r.takeDescriptor(op.Key, got.Value)
		r.isKeyTaken = r.isKeyTaken || got.Found && op.Key == r.Name
	case got.Found && (op.Kind == engine.OpGet || op.Kind == engine.OpIncr):
		r.pairs = slices.Grow(r.pairs, 1+len(r.ops)-r.next)
		r.pairs = append(r.pairs, engine.Pair{Key: op.Key, Value: got.Value})
	case len(r.pairs) == 0 && len(got.Pairs) > 0:
		r.pairs = slices.Clip(got.Pairs)
	default:
		r.pairs = append(r.pairs, got.Pairs...)
	}
}

func (r *Executor) handleError(op *engine.Op, err error, hasYielded bool) {
	switch {
	case r.locksAdvisory && r.advisory.absorbs(r, err):
	case hasYielded && errors.Is(err, engine.ErrLocked): // ask again
		r.next = 0
	case (r.triesLock || r.isCounting) && op.IfLocked == engine.NoWait && errors.Is(err, engine.ErrLocked):
		r.wasRefused = true
	case r.skipping != nil && errors.Is(err, engine.ErrLocked):
		r.skipLocked(*op, err)
	case r.lostUniqueKey(op, err):
		r.abort(r.duplicate(r.writeOf(op.Key), alreadyHas))
	default:
		r.Txn.ForgetLocks()
		// A conditional write (CPUT) fails if its row has changed since it was read.
		r.abort(err)
		if errors.Is(err, engine.ErrConditionFailed) {
			r.step = (*Executor).restart
		}
	}
}

// restart retries the statement under READ COMMITTED, after a row changed between its read and its
// write. An autocommit statement fails with CONFLICT instead.
func (r *Executor) restart() {
	const limit = 10
	switch n := r.restarts + 1; {
	case r.isAutocommit():
		r.step, r.err = nil, view.Errorf(engine.ErrConflict,
			"a row changed after the statement read it.")
	case n == limit:
		r.step, r.err = nil, sqlerr.New(sqlerr.ObjectInUse,
			"the rows changed %d times while the statement ran", limit).
			Advise("Nothing was changed. Lock the rows first with SELECT ... FOR UPDATE.")
	default:
		r.start()
		r.restarts = n
		r.since = r.Catalog.SinceWait(r.Txn)
	}
}

// begin is the first step.
func (r *Executor) begin() {
	st, o := r.Statement, &r.Txn.Options
	if r.Advisory != nil && !r.Inspects() {
		r.fail(r.Advisory.Verify(r.Simulated))
	}
	isLockingRead := r.Locks() && r.Reads()
	needsWrites := (r.Locks() || !r.Reads()) && !r.IsLockTable()
	switch {
	case r.halted:
	case r.restoreCounters():
	case isLockingRead && r.isAutocommit() && !r.Env.Postgres:
		r.fail(sqlerr.New(sqlerr.NoActiveTransaction,
			"FOR UPDATE and FOR SHARE need an open transaction").
			Advise("BEGIN one first."))
	case needsWrites && (o.ReadOnly || o.AsOf != 0):
		r.fail(r.readOnlyError("%s is read-only", r.commandName()))
	case r.File != nil:
		r.step = importFile
	case st == nil:
		r.step = show
	case st.Definition != nil:
		r.step = define
	case r.Call != nil && r.Call.rows != nil:
		r.step = (*Executor).copyRows
	default:
		r.step = (*Executor).prepare
	}
}

// prepare binds and plans the statement, unless its earlier plan is still valid.
func (r *Executor) prepare() {
	st := r.Statement
	r.lockAndPlan()
	if r.parent != nil && !r.halted && !r.locksOneRow(r.plan.Root) {
		r.halted = true // checkFirstOp starts the run again, and that locks the table first
	}
	if r.halted {
		return
	}
	if r.Call != nil && r.Call.OnlyPlans {
		r.step = nil
		return
	}
	if r.Call != nil && r.Call.Prepared.hasFixedResult {
		r.fail(CheckResultType(r.Call.Prepared.Columns, r.plan.Query.Columns))
	}
	r.setArguments()
	if r.halted {
		return
	}
	r.slots = r.inline.slots[:]
	if r.plan.Slots > len(r.slots) {
		r.slots = make([]types.Value, r.plan.Slots)
	}
	if st.Explain {
		r.step = explainPlan
		return
	}
	if r.plan.HasConstantArithmetic {
		r.checkConstants()
	}
	r.Columns, r.Tag = r.plan.Query.Columns, commandTags[st.Kind]
	r.root, r.step = r.open(r.plan.Root), (*Executor).pull
}

// lockAndPlan sets r.plan, unless it halts the run. It locks the tables that the statement and the
// elements of its WITH write. The binder locks those that they read.
func (r *Executor) lockAndPlan() {
	st := r.Statement
	if st.Kind != parse.Select {
		r.target = r.names().locate(st.Table)
		r.lockForWriting(r.target)
	}
	r.lockWrittenInWith(st)
	if !r.halted {
		r.isBinding = true
		r.plan = r.buildPlan()
		r.isBinding = false
	}
}

// lockWrittenInWith locks the tables that the elements of a statement's WITH write.
func (r *Executor) lockWrittenInWith(st *parse.Statement) {
	for _, element := range st.With {
		if element.Query.Kind != parse.Select {
			r.lockForWriting(r.names().locate(element.Query.Table))
		}
	}
}

// buildPlan returns the statement's plan. The plan cache, or else a prepared statement, keeps it
// for later runs.
func (r *Executor) buildPlan() plan.Plan {
	var p *Prepared
	var declared []types.Type
	if r.Call != nil {
		p = r.Call.Prepared
		if p.isCurrent(r) || r.halted {
			return p.plan
		}
		declared = r.withCurrentLabels(r.withRenamedEnums(p.Params))
	} else if r.Statement.Params > 0 {
		r.fail(sqlerr.New(sqlerr.UndefinedParameter, "there is no parameter $%d",
			r.Statement.Params))
		return plan.Plan{}
	}
	cache := r.planCache()
	if cache != nil && cache.lookUp(r) {
		return r.cached.plan
	}
	if r.halted {
		return plan.Plan{}
	}
	bound, err := bind.Bind(r.Statement, r.names(), r.Env, declared)
	r.fail(err)
	if r.halted {
		return plan.Plan{}
	}
	if cache != nil && cache.add(r, bound) {
		return r.cached.plan
	}
	planned := r.newPlan(bound)
	if p != nil {
		p.plan, p.zone = planned, r.Env.Zone
		p.Params = bound.Params
		if !p.hasFixedResult {
			p.Columns = bound.Query.Columns
		}
	}
	return planned
}

// pull collects the rows of the statement, and runs the elements of WITH that write. As in PostgreSQL,
// one runs when it is read, and the others run last and in reverse order.
func (r *Executor) pull() {
	effects := r.plan.Effects
	for !r.hasAllRows && r.root.next(r) {
		r.Rows = append(r.Rows, r.gather(r.plan.Query.Out[:len(r.Columns)]))
	}
	r.hasAllRows = !r.halted
	for ; !r.halted && r.effectsDone < len(effects); r.effectsDone++ {
		if r.subquery(effects[len(effects)-1-r.effectsDone], 0); r.halted {
			return
		}
	}
	defersErrors := r.Call != nil && r.Call.DefersError
	if err, isSQL := r.err.(*sqlerr.Error); defersErrors && isSQL && IsErrorOfRow(err) {
		r.RowError, r.err, r.halted = err, nil, false
	}
	if r.halted {
		return
	}
	// An element of WITH is computed only as far as it is read.
	for i := range r.subqueries {
		stopReading(r.subqueries[i].input)
	}
	r.step = (*Executor).validate
	if r.mayHaveMissedRow() {
		r.step = (*Executor).restart
	}
}
