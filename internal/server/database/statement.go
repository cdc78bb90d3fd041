package database

import (
	"cmp"
	"errors"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/internal/server/fault"
	"conclave/sql/conn"
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// maxQueryText is how much of a connection's latest statement is kept, as in PostgreSQL.
const maxQueryText = 1024

// initJob makes a zero job that of a call in the connection's transaction.
func (c *Conn) initJob(job *exec.Job, call *exec.Call) {
	job.Statement, job.Call, job.Catalog = call.Prepared.Statement, call, c.db.console.Catalog()
	c.SQL.Attach(job)
	job.Simulated = c.db.cluster()
	job.OwnsCluster = true
}

// Describe implements conn.Backend. It locks the statement's tables, but begins a transaction in the
// engine only for a fixed snapshot.
func (c *Conn) Describe(p *exec.Prepared) (err *sqlerr.Error) {
	c.lock()
	defer c.unlockAndDelay()
	c.setQuery(p.Statement.Text)
	job := exec.Job{Poller: c, Plans: c.db.plans}
	c.initJob(&job, &exec.Call{Prepared: p})
	// conclave race orders only executions, so there a Parse must not decide what they see.
	isRaceBackend := c.db.accesses != nil
	if c.SQL.DescribeFixesSnapshot(p.Statement) && !isRaceBackend {
		if err := c.ensureTxn(); err != nil {
			return err
		}
		return c.clientError(c.SQL.DescribeFirst(c.txn, job))
	}
	var read func(engine.Op) string
	if c.txn != nil && !c.discarded && c.SQL.HasFixedSnapshot() {
		read = func(op engine.Op) string {
			result, failure := c.control(op)
			if failure != nil {
				err = failure
				return ""
			}
			return result.Value
		}
	}
	failure := c.clientError(exec.Describe(job, read))
	return cmp.Or(err, failure)
}

// setQuery records the statement that the connection starts to work on.
func (c *Conn) setQuery(text string) {
	c.query, c.activeAt, c.isActive = text, c.db.clock.lockedAt, true
	if len(text) > maxQueryText {
		c.query = strings.Clone(fault.Abbreviate(text, maxQueryText))
	}
}

// Run implements conn.Backend.
func (c *Conn) Run(call *exec.Call, text string) (*exec.Answer, *sqlerr.Error) {
	if key, isForced := exec.DroppedDatabase(call.Prepared.Statement); key != "" {
		if err := c.awaitDisconnects(key, isForced); err != nil {
			return nil, err
		}
	}
	c.lock()
	defer c.unlockAndDelay()
	c.setQuery(text)
	if text != "" {
		c.attempt = attempt{text: text, args: call.Args, sent: c.attempt.sent, numAnswers: c.attempt.numAnswers}
	}
	if call.Prepared.Statement.Definition != nil { // before its snapshot
		c.db.sequences.giveBackAll()
	}
	if err := c.ensureTxn(); err != nil {
		return nil, err
	}
	if err := c.checkCreatedDatabase(call.Prepared.Statement); err != nil {
		return nil, err
	}
	c.db.tracing.observe(c)
	c.Release()
	r := &c.run
	c.hasRun = true
	c.initJob(&r.Job, call)
	r.Poller, r.Plans, r.Now = c, c.db.plans, types.OfTime(c.activeAt).N
	createsAbsentObject := c.db.accesses != nil && exec.CreatesAbsentObject(r.Job)
	var written *fault.RowValues
	if c.log.WantsRows && r.Statement.Writes() {
		written = &fault.RowValues{}
	}
	err := c.clientError(c.runJob(r, written))
	c.SQL.Memory.Free(&c.runCharge)
	if err == nil {
		if isSkipped := len(r.Notices) > 0; createsAbsentObject && isSkipped {
			c.db.racingCreate = text
		}
		effect := effectOf(r.Statement)
		if effect == fault.DDL {
			c.noteDefinition(r)
		}
		kind := c.log.Record(fault.Statement{
			Text: text, Args: call.Args, Effect: effect, Rows: max(r.Count, len(r.Rows)),
			Serials: fault.Serials(text, effect, r.Rows), Prepared: preparedText(text, r.Statement), Written: written,
		})
		c.attempt.isLogged = true
		if kind != fault.None { // ROLLBACK or ROLLBACK TO undoes the statement
			err = c.inject(kind)
		}
	}
	if c.db.hasDashboard {
		c.showAnswer(text, &r.Answer, err)
	}
	if err != nil {
		c.Release()
		return nil, err
	}
	return &r.Answer, nil
}

// Release frees the memory of the latest statement, whose answer is then invalid.
func (c *Conn) Release() {
	if c.hasRun {
		c.run, c.op, c.hasRun = exec.Run{}, engine.Op{}, false
	}
}

// runJob passes the key operations of a statement to the engine, one after another. It adds the rows that
// they write to written, unless that is nil.
func (c *Conn) runJob(r *exec.Run, written *fault.RowValues) error {
	if p := c.SQL.PrepareRun(r, c.txn, c.session.Placer); p != nil {
		for step := p.Advance(); step != nil; step = p.Advance() {
			if _, abandoned := c.await(step, true); abandoned != nil {
				return c.rollbackAfter(abandoned)
			}
		}
		if r.Splits() {
			return p.Err
		}
	}
	router := conn.Router{SharesLockTimeout: exec.SharesLockTimeout(&r.Job)}
	r.Start()
	r.Executor.AllowParent()
	for last := (*engine.Result)(nil); ; {
		next, err := r.Next(last)
		if err := c.checkUsable(); err != nil { // the mutex may have been released
			return err
		}
		if next == nil {
			return err
		}
		c.op = *next
		op, parent := &c.op, r.Executor.Parent()
		lockedKeys := r.Executor.LockedKeys()
		c.measureOp(op)
		if c.db.accesses != nil {
			c.recordAccess(next, r.InSideTxn())
			for _, key := range lockedKeys[min(len(op.BatchKeys()), len(lockedKeys)):] {
				c.recordAccess(&engine.Op{Kind: engine.OpLock, Key: key}, false) // the guard of a row
			}
		}
		holder, inSideTxn, err := router.Route(r, op, c.txn)
		if err != nil {
			return err
		}
		var abandoned *sqlerr.Error
		if holder != nil {
			c.session.Own(holder)
			last, abandoned = c.await(holder.Submit(*op), true)
		} else if inSideTxn {
			last, abandoned = c.runAside(op, r)
		} else {
			c.db.sequences.giveBackFor(op)
			c.summary.hasData = c.summary.hasData || (operation.AccessesKeys(op.Kind) && op.Kind != engine.OpLock)
			if lockedKeys != nil {
				last, abandoned = c.lockBatch(op, lockedKeys)
			} else {
				last, abandoned = c.do(op, parent, true)
			}
			if parent != "" && abandoned == nil && last.Err != nil {
				router.HasBegun = false // the run may start again
			}
		}
		if abandoned != nil {
			return c.rollbackAfter(abandoned)
		}
		if inSideTxn {
			last.Err = exec.SideTxnError(last.Err)
		} else if err := c.chargeTxn(op, last); err != nil {
			return c.rollbackAfter(err) // a savepoint would not free the memory
		} else if written != nil && last.Err == nil {
			c.recordRow(*written, op)
		}
	}
}

// recordRow adds the row that an operation has written, if any. The key of an index or a sequence has @ or # before
// its first slash.
func (c *Conn) recordRow(written fault.RowValues, op *engine.Op) {
	table, _, hasSlash := strings.Cut(op.Key, "/")
	if !operation.Of(op.Kind).Writes() || !hasSlash || strings.ContainsAny(table, "@#") {
		return
	}
	value := op.Value
	if op.New != nil {
		value = *op.New
	}
	var columns map[string]types.Value
	if strings.Contains(value, "{") { // only a row with a JSON object is worth decoding
		columns = decodeColumns(c.db.console.Catalog().Look(&c.SQL.Txn, table), engine.Pair{Key: op.Key, Value: value})
	}
	written.Add(op.Key, value, columns)
}

// decodeColumns returns the values of a row by the names of their columns. It returns nil if the table is nil, or if the
// pair is no row of it.
func decodeColumns(table *schema.Table, pair engine.Pair) map[string]types.Value {
	if table == nil {
		return nil
	}
	row := make(types.Row, len(table.Columns))
	if _, ok := table.DecodeRow([]engine.Pair{pair}, row); !ok {
		return nil
	}
	columns := map[string]types.Value{}
	for i, column := range table.Columns {
		columns[column.Name] = row[i]
	}
	return columns
}

// preparedText returns the text of st if the client has sent an EXECUTE for it, and otherwise nil.
func preparedText(sent string, st *parse.Statement) *string {
	const verb = "EXECUTE"
	if len(sent) > len(verb) && strings.EqualFold(sent[:len(verb)], verb) {
		return &st.Text
	}
	return nil
}

// Hold implements exec.Host.
func (c *Conn) Hold(bytes int) *sqlerr.Error { return c.SQL.Memory.Resize(&c.runCharge, bytes) }

// chargeTxn charges for what an operation leaves with its transaction.
func (c *Conn) chargeTxn(op *engine.Op, result *engine.Result) *sqlerr.Error {
	const perKey = 300 // an entry of the write buffer, the lock table or the read set
	size := 0
	switch {
	case !operation.Of(op.Kind).OnlyReads():
		size = perKey + len(op.Key) + 2*len(op.Value) // the commit copies a value into the log
		if op.New != nil {
			size += 2 * len(*op.New)
		}
	case op.Lock != 0 || c.SQL.Txn.Options.Isolation == engine.Serializable:
		size = perKey * (1 + max(len(result.Pairs), len(op.BatchKeys())))
	}
	return c.SQL.Memory.Resize(&c.txnCharge, c.txnCharge.Size()+size)
}

// effectOf classifies a statement for package fault.
func effectOf(st *parse.Statement) fault.Effect {
	switch {
	case st.Explain:
	case st.Kind == parse.Insert:
		return fault.Insert
	case st.Writes():
		return fault.Write
	case st.Definition != nil && st.Kind != parse.LockTable && st.Kind != parse.Maintenance:
		return fault.DDL
	}
	return fault.Read
}

// clientError returns an error of the executor or the engine as the client sees it. err may be nil.
func (c *Conn) clientError(err error) *sqlerr.Error {
	if err == nil {
		return nil
	}
	if e, is := err.(*sqlerr.Error); is {
		return e
	}
	e := &sqlerr.Error{Code: errcode.Of(err)}
	if engineErr, ok := errors.AsType[*engine.Error](err); ok {
		e.What = view.DiagnosisOf(err).Symptom(engineErr.Message)
		e.State = sqlerr.DiskState(engineErr)
	} else {
		e.What = strings.TrimSpace(err.Error())
	}
	e.State = cmp.Or(e.State, sqlerr.StateOf(e.Code))
	switch {
	case view.DiagnosisOf(err).Effect == repair.PartlyCommitted:
		e.Fix = "It is a partial commit: CHECK shows it."
	case e.State == sqlerr.SerializationFailure && view.DiagnosisOf(err).Plan.IsImpossible():
		e.Fix = "The transaction has changed nothing."
	case e.State == sqlerr.SerializationFailure, e.State == fault.StateDeadlock:
		e.Fix = "The transaction has changed nothing. Retry it."
	case e.State == fault.StateOutcomeUnknown && c.txn != nil:
		e.Advise("STATUS %s reports its outcome.", phrase.Txn(c.txn.ID()))
	}
	e.Fix = strings.TrimSpace(view.DiagnosisOf(err).Text() + " " + e.Fix)
	return WithPostgresWording(e)
}

// WithPostgresWording gives an error of the engine the message that retry loops look for, and makes
// conclave's explanation the detail. It returns e.
func WithPostgresWording(e *sqlerr.Error) *sqlerr.Error {
	switch e.Code {
	case errcode.Conflict:
		e.What, e.Detail = fault.ConflictMessage, e.What
	case errcode.Deadlock:
		e.What, e.Detail = fault.DeadlockMessage, e.What
	case errcode.Locked:
		e.What, e.Detail = "could not obtain lock", e.What
	}
	return e
}
