package exec

import (
	"errors"
	"slices"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/types"
)

// lockInput is what a rerun needs of a statement that has ended.
type lockInput struct {
	statement *parse.Statement
	plan      plan.Plan
	lock      *plan.Lock
	// slots has the rows of the enclosing queries. It is nil if the lock's query reads none.
	slots []types.Value
}

func (r *Executor) newLockInput(lock *plan.Lock) *lockInput {
	in := &lockInput{statement: r.Statement, plan: r.plan, lock: lock}
	if len(lock.Query.Outer) > 0 {
		in.slots = slices.Clone(r.slots)
	}
	return in
}

// rerun runs the input of a lock for CHECK, in an Executor of its own. Its reads go to the history, so it
// sends no message and takes no virtual time.
type rerun struct {
	executor Executor
	input    *lockInput
	root     operator
	rows     tooling.Rows
	// If pinned is not nil, it is the only row of the scan that fills pinnedSlots.
	pinned      types.Row
	pinnedSlots bind.Range
}

// errNotEvaluated ends a rerun that needs more than the history has, or more work than it may do.
var errNotEvaluated = errors.New("the statement cannot be evaluated from the history")

// newRerun starts a rerun for the predicate of a scan below the lock. pinned may be nil.
func newRerun(p *predicate, rows tooling.Rows, pinned types.Row) *rerun {
	in := p.candidates.input
	run := &rerun{input: in, rows: rows, pinned: pinned, pinnedSlots: p.row}
	r := &run.executor
	r.Job = &Job{
		Statement: in.statement, Env: p.context.Env, Poller: run, Catalog: new(catalog.Catalog), Txn: new(catalog.Txn),
	}
	r.Answer = new(Answer)
	r.plan = in.plan
	r.evalState = evalState{context: p.context, args: p.args, slots: make([]types.Value, in.plan.Slots), rerun: run}
	copy(r.slots, in.slots)
	run.root = r.open(in.lock.Input)
	return run
}

// next puts the next row into the slots. It returns false at the end, and after an error.
func (run *rerun) next() bool {
	r := &run.executor
	for r.err == nil {
		r.ops = r.ops[:0]
		r.halted = false
		hasRow := run.root.next(r)
		r.pairs = nil
		if !r.halted {
			return hasRow
		}
		for i := 0; i < len(r.ops) && r.err == nil; i++ {
			run.read(&r.ops[i])
		}
	}
	return false
}

func (run *rerun) read(op *engine.Op) {
	switch {
	case op.Kind == engine.OpGet:
		run.readKey(op.Key)
	case op.Keys != nil:
		for _, key := range *op.Keys {
			run.readKey(key)
		}
	default:
		run.readSpan(tooling.Span{From: op.Key, To: op.To}, op.Limit, op.Reverse)
	}
}

func (run *rerun) readKey(key string) {
	run.readSpan(tooling.Span{From: key, To: key + "\x00"}, 0, false)
}

func (run *rerun) readSpan(span tooling.Span, limit int, isReverse bool) {
	pairs, isKnown := run.rows.Read(span, limit, isReverse)
	if !isKnown {
		run.giveUp()
	}
	for _, pair := range pairs {
		run.executor.pairs = append(run.executor.pairs, engine.Pair{Key: pair.Key, Value: pair.Value})
	}
}

func (run *rerun) err() error { return run.executor.err }

func (run *rerun) row(slots bind.Range) types.Row { return run.executor.row(slots) }

// sortValues returns the values of ORDER BY for the latest row.
func (run *rerun) sortValues() types.Row {
	return appendSortValues(nil, &run.executor, run.input.lock.Query)
}

func (run *rerun) giveUp() {
	run.executor.err = errNotEvaluated
	run.executor.halted = true
}

// Poll implements Poller.
func (run *rerun) Poll() error {
	if !run.rows.Spend(pollEvery) {
		return errNotEvaluated
	}
	return nil
}

// open returns the operator that takes the place of a node's own, or nil. A rerun gives up at a node whose
// rows do not follow from the history.
func (run *rerun) open(n plan.Node) operator {
	isRepeatable := true
	switch n := n.(type) {
	case *plan.Scan:
		if run.pinned != nil && n.Range == run.pinnedSlots {
			row := &rowList{slots: n.Range, rows: []types.Row{run.pinned}}
			return &filter{input: input{operator: row}, terms: n.Filter}
		}
	case *plan.Lock, *plan.Write:
		isRepeatable = false
	case *bind.Relation:
		isOfEnclosingUnion := n.Working != nil && run.executor.working[n.Working] == nil
		isRepeatable = n.Virtual == nil && !isOfEnclosingUnion
	}
	if isRepeatable {
		return nil
	}
	run.giveUp()
	return new(rowList)
}
