package remote

import (
	"context"
	"slices"

	"conclave-stores/driver"
	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/session"
)

// run executes the operation of a ticket, the handle of one submitted operation.
func (t *txn) run(ctx context.Context, tk *ticket) (r engine.Result) {
	switch {
	case tk.op.Kind == engine.OpRollback:
		t.abort(aborted)
	case t.State() != active:
		r.Err = driver.Errorf(engine.ErrTxnAborted, "T%d has failed.", t.id)
	case tk.op.Kind == engine.OpCommit:
		r.Commit, r.Err = t.finish(ctx)
	default:
		r.Err = t.operate(ctx, tk, &r)
		if r.Err != nil && t.backend.Failed() {
			t.abort(failed)
		}
	}
	return r
}

func (t *txn) operate(ctx context.Context, tk *ticket, r *engine.Result) error {
	op := &tk.op
	t.used = t.used || !op.Kind.OnSavepoint()
	if operation.Of(op.Kind).IsReadModifyWrite() {
		return t.modify(ctx, tk, r)
	}
	w := driver.Write{Key: op.Key, LockTimeout: tk.lockTimeout}
	switch op.Kind {
	case engine.OpGet, engine.OpScan, engine.OpLock:
		_, err := t.read(ctx, tk, r)
		return err
	case engine.OpPut:
		w.Value = &op.Value
		return t.write(ctx, w)
	case engine.OpDelete:
		return t.write(ctx, w)
	case engine.OpSavepoint, engine.OpRollbackTo, engine.OpRelease:
		return t.savepoint(ctx, op)
	}
	return driver.Unsupported("this statement does not run on "+t.server.Name()+".",
		"Without --store it runs on the built-in engine.")
}

// query returns the read of the ticket's operation.
func (tk *ticket) query() driver.Query {
	op := &tk.op
	q := driver.Query{
		From: op.Key, To: op.To, Range: op.Kind == engine.OpScan, Limit: op.Limit,
		Reverse: op.Reverse, Keys: op.BatchKeys(),
		NoWait: op.IfLocked == engine.NoWait, SkipLocked: op.IfLocked == engine.SkipLocked,
		LockTimeout: tk.lockTimeout,
	}
	switch {
	case operation.Of(op.Kind).IsReadModifyWrite():
		q.Lock = driver.ToWrite
	case op.Lock == engine.Shared:
		q.Lock = driver.Shared
	case op.Lock == engine.Exclusive, op.Kind == engine.OpLock:
		q.Lock = driver.Exclusive
	}
	return q
}

func (t *txn) read(ctx context.Context, tk *ticket, r *engine.Result) (driver.Snapshot, error) {
	// parts is what Narrow has set for this read, or nil.
	q, parts := tk.query(), t.parts
	t.parts = nil
	if q.Lock != driver.None && t.ReadOnly {
		return nil, t.errReadOnly()
	}
	if q.To != "" && q.To <= q.From {
		return nil, nil
	}
	rows, at, err := t.backend.Read(ctx, q)
	if err != nil || tk.op.Kind == engine.OpLock {
		return nil, err
	}
	for _, row := range rows {
		if q.Range {
			r.Pairs = append(r.Pairs, engine.Pair{Key: row.Key, Value: row.Value})
		} else {
			r.Value, r.Found = row.Value, true
		}
	}
	if q.Limit > 0 && len(rows) == q.Limit {
		q.StopAt(rows[len(rows)-1].Key)
	}
	if q.Keys != nil {
		t.recordBatch(q.Keys, rows, at)
		return at, nil
	}
	if parts == nil {
		t.record(step{Query: q, rows: rows, at: at, rowsOnly: q.SkipLocked})
	}
	for _, op := range parts {
		part := driver.Query{From: op.Key, To: op.To, Range: op.Kind == engine.OpScan}
		outside := func(r driver.Row) bool { return !part.Covers(r.Key) }
		t.record(step{Query: part, rows: slices.DeleteFunc(slices.Clone(rows), outside), at: at})
	}
	return at, nil
}

// recordBatch records a batched read as the reads of its single keys.
func (t *txn) recordBatch(keys []string, rows []driver.Row, at driver.Snapshot) {
	for _, key := range keys {
		n := 0
		if len(rows) > 0 && rows[0].Key == key {
			n = 1
		}
		t.record(step{From: key, rows: rows[:n:n], at: at})
		rows = rows[n:]
	}
}

// Narrow records only the given parts of the next scan in the history, and not the other rows that
// it passes.
func (s *Server) Narrow(t session.Txn, parts []engine.Op) { t.(*txn).parts = parts }

func (t *txn) write(ctx context.Context, w driver.Write) error {
	if t.ReadOnly {
		return t.errReadOnly()
	}
	wrote, err := t.backend.Write(ctx, w)
	if wrote && err == nil {
		t.record(step{From: w.Key, writes: true, value: w.Value})
	}
	return err
}

func (t *txn) record(s step) {
	t.server.locked(func() { t.steps, t.wrote = append(t.steps, s), t.wrote || s.writes })
}

func (t *txn) errReadOnly() error {
	return driver.Errorf(engine.ErrReadOnly, "T%d is read-only: it can neither write nor lock.", t.id)
}

// savepoint records how many reads and writes (steps) the transaction had made at SAVEPOINT.
type savepoint struct {
	name  string
	steps int
}

func (t *txn) savepoint(ctx context.Context, op *engine.Op) error {
	if op.Kind == engine.OpSavepoint {
		t.savepoints = append(t.savepoints, savepoint{op.Key, len(t.steps)})
	}
	for depth, p := range slices.Backward(t.savepoints) {
		if p.name != op.Key {
			continue
		}
		switch op.Kind {
		case engine.OpRelease:
			t.savepoints = t.savepoints[:depth]
		case engine.OpRollbackTo:
			t.savepoints = t.savepoints[:depth+1]
			t.server.locked(func() {
				t.steps = append(t.steps[:p.steps], afterRollback(t.steps[p.steps:])...)
			})
		}
		return t.backend.Savepoint(ctx, op.Kind, depth)
	}
	return driver.Errorf(engine.ErrNoSuchSavepoint, "T%d has no savepoint %s.", t.id, op.Key)
}
