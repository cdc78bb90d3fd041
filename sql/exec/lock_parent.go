package exec

import (
	"errors"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
)

// An UPDATE of one row can take its table's lock in the request that locks and reads the
// row. It must then be planned without that lock. If its first operation turns out to be another, or the
// table is not free, it starts again and locks the table first. It has had no effect until then.

// parentLock is the state of that attempt.
type parentLock struct {
	parent       *schema.Table // the schema that the plan assumes; nil once the table is locked
	mayDeferLock bool          // false once the run has started again
}

// AllowParent may follow Run.Start, if the caller passes Parent to the engine with each operation.
func (r *Executor) AllowParent() { r.mayDeferLock = true }

// deferTableLock reports whether the statement leaves the lock on its table to its first operation.
func (r *Executor) deferTableLock(name string) bool {
	st := r.Statement
	if !r.mayDeferLock || r.halted || !r.usesTableLocks() {
		return false
	}
	hasLock := r.Txn.LockOf(name) != 0 || r.Advisory.Has(name)
	if hasLock || r.Txn.Options.Isolation != engine.ReadCommitted {
		return false
	}
	// A large statement, which has no Nodes, is too expensive to plan twice.
	isSmallUpdate := st.Kind == parse.Update && len(st.With) == 0 && st.Nodes != nil
	if isExecute := r.Call != nil && r.Call.Exprs != nil; !isSmallUpdate || isExecute {
		return false
	}
	if isWanted, _ := r.Catalog.OtherExclusive(r.Txn, name); !isWanted {
		r.parent = r.Catalog.Cached(r.Txn, r.since, name)
	}
	return r.parent != nil
}

// locksOneRow reports whether n does nothing before a locking scan of one key.
func (r *Executor) locksOneRow(n plan.Node) (isDirect bool) {
	switch n := n.(type) {
	case *plan.Project:
		return r.locksOneRow(n.Input)
	case *plan.Write:
		return r.locksOneRow(n.Input)
	case *plan.Lock:
		_, isDirect = r.lockingOf(n)
	}
	return isDirect && len(r.plan.Subqueries) == 0
}

// Parent returns the key that the latest operation must lock too, as engine.Txn.Do describes, or "".
func (r *Executor) Parent() string {
	if r.parent == nil {
		return ""
	}
	return r.parent.Name
}

// checkFirstOp is called after each step while the lock on the table is deferred.
func (r *Executor) checkFirstOp() {
	locksRow := r.err == nil && len(r.ops) == 1 && r.ops[0].Kind == engine.OpScan && r.ops[0].Lock != 0
	if (r.halted || r.step == nil) && !locksRow {
		r.start()
	}
}

// takeParentLock handles the result of the first operation, and reports whether the run goes on with it.
func (r *Executor) takeParentLock(err error) bool {
	t := r.parent
	r.parent = nil
	if err != nil {
		if e, ok := errors.AsType[*engine.Error](err); !ok || e.Kind != engine.ErrLocked || e.Key != t.Name {
			return true
		}
	} else {
		r.Txn.Locked(t.Name, engine.Shared)
		if r.Catalog.Cached(r.Txn, r.since, t.Name) == t {
			return true
		}
	}
	r.start() // the table was not free, or has changed while the request was in flight
	return false
}
