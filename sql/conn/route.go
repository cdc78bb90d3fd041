package conn

import (
	"cmp"

	"conclave/engine"
	"conclave/sql/exec"
	"conclave/sql/placement"
)

// Scripts and sockets decide here where a statement's operations run. Nothing in this file blocks:
// a script keeps a waiting statement as data, and a socket blocks its goroutine.

// PrepareRun does what precedes the operations of a run on the simulated cluster. If it returns a
// placement, the caller must complete that first. It is all that SPLIT AT does. For a new table its
// error is only a note, because the table works on one node too. txn is nil if it has yet to begin,
// and placer is called only if the statement needs it.
func (c *Conn) PrepareRun(
	r *exec.Run, txn *engine.Txn, placer func() *placement.Placer,
) (p *placement.Run) {
	switch {
	case r.Splits():
		return placer().Split(&r.Job, &r.Answer)
	case r.Inspects():
		r.Cluster = placer().Planner
		return nil
	case placement.MayCreateTable(&r.Job):
		p = placer().Spread(&r.Job)
	}
	if txn != nil {
		c.takeSnapshot(txn, &r.Job)
	}
	return p
}

// Router assigns the operations of one attempt at a statement to transactions.
type Router struct {
	// SharesLockTimeout makes the operations in the statement's transaction the parts of one statement.
	SharesLockTimeout bool
	HasBegun          bool // one of them has been routed
}

// Route says where op runs, and sets its Part. It runs in holder if that is not nil, or else in a
// transaction of its own with inSideTxn (see exec.SideTxn), or else in txn, the statement's
// transaction. r is nil if op does not come from SQL. An error means that no holder could begin.
func (rt *Router) Route(r *exec.Run, op *engine.Op, txn interface{ Node() string }) (
	holder *engine.Txn, inSideTxn bool, err error,
) {
	if r != nil && r.InSideTxn() {
		return nil, true, nil
	}
	if r != nil && r.Executor.LocksForSession() {
		if holder, err = r.Advisory.Holder(op.Key, r.Simulated, txn.Node()); err == nil {
			op.Part = engine.FirstPart
			return holder, false, nil
		}
	}
	if rt.SharesLockTimeout && rt.HasBegun {
		op.Part = cmp.Or(op.Part, engine.NextPart)
	} else if rt.SharesLockTimeout {
		op.Part = cmp.Or(op.Part, engine.FirstPart)
	}
	rt.HasBegun = true
	return nil, false, err
}
