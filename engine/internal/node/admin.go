package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
)

// AdminOp is a pending LEAD, MOVE or SPLIT of a Raft group. It is submitted to the group's leader,
// and again after each leader change, until it completes or `vote-timeout` expires.
type AdminOp struct {
	Kind     AdminKind
	Range    base.RangeID
	Key      string      // AdminSplit
	From, To base.NodeID // AdminMove; AdminLead and AdminSplit use only To, AdminDrain only From
	Status   AdminStatus
	Owner    interface{ AdminOpEnded(*AdminOp) } // may be nil

	started      bool   // AdminMove: its first configuration change is committed
	transferTerm uint64 // AdminLead: the term of the last leader that started a transfer
	timer        uint64
}

// AdminKind is the type of an AdminOp.
type AdminKind uint8

// The kinds of admin operation.
const (
	AdminLead AdminKind = iota
	AdminMove
	AdminSplit
	AdminDrain // waits until no transaction depends on node From (rule N4)
)

// AdminStatus is the progress or the outcome of an AdminOp.
type AdminStatus uint8

// The statuses of an admin operation.
const (
	AdminPending AdminStatus = iota
	AdminDone
	AdminTimedOut   // the operation may still complete
	AdminTargetDown // node To has crashed
	AdminRangeBusy  // the range cannot be split now
	AdminTargetFull // the disk of node To is full, so it would not stay leader (rule Q13)
)

// adminOps drives the pending admin operations.
type adminOps struct {
	world   *World
	pending []*AdminOp
}

// StartAdminOp starts op.
func (a *adminOps) StartAdminOp(op *AdminOp) {
	a.QueueAdminOp(op)
	a.RunAdminOps()
}

// RunAdminOps takes the first step of the operations that were queued outside an event.
func (a *adminOps) RunAdminOps() { a.world.exec.runDeferred() }

// QueueAdminOp starts op when the current step has ended. Its timer belongs to no node, so it
// survives all crashes.
func (a *adminOps) QueueAdminOp(op *AdminOp) {
	w := a.world
	w.exec.priority.Background = false
	w.Sim.FlushTimers()
	t := w.Sim.NewTimer(w.Shared.Settings.VoteTimeout)
	t.To, t.Owner, t.Background = 0, op, false
	op.timer, a.pending = t.ID, append(a.pending, op)
	if h := w.routes.lookup(op.Range); h != nil {
		w.exec.deferTask(h.ensureGroup)
	}
	w.exec.deferTask(func() { a.advance(op) })
}

// AdminOps returns the pending admin operations.
func (a *adminOps) AdminOps() []*AdminOp { return a.pending }

// advanceAll schedules all pending operations to advance, after a change in a group.
func (a *adminOps) advanceAll() {
	for _, op := range a.pending {
		a.world.exec.deferTask(func() { a.advance(op) })
	}
}

// advance finishes op if it has succeeded or failed, and otherwise submits it to the leader.
func (a *adminOps) advance(op *AdminOp) {
	if op.Status != AdminPending {
		return
	}
	switch op.Kind {
	case AdminLead:
		a.advanceLead(op)
	case AdminMove:
		a.advanceMove(op)
	case AdminSplit:
		a.advanceSplit(op)
	case AdminDrain:
		if a.world.Nodes[op.From].BlockingTxn() == 0 {
			a.finish(op, AdminDone)
		}
	}
}

// servingLeader returns the replica that accepts the requests of a Raft group, or nil.
func (a *adminOps) servingLeader(id base.RangeID) *host {
	if h := a.world.routes.lookup(id); h != nil && h.replica != nil && h.replica.AcceptsRequests() {
		return h
	}
	return nil
}

func (a *adminOps) advanceLead(op *AdminOp) {
	leader, target := a.servingLeader(op.Range), a.world.Nodes[op.To]
	switch {
	case target.State == Down:
		a.finish(op, AdminTargetDown)
	case leader == nil:
	case leader.node == target:
		a.finish(op, AdminDone)
	case target.DiskFull() && !leader.node.DiskFull():
		a.finish(op, AdminTargetFull)
	default:
		leader.runStep(func(*effect.List) {
			// Try once per term, because the range serves no requests during a transfer.
			if r := leader.replica.Raft; op.transferTerm != r.Status().Term {
				op.transferTerm = r.Status().Term
				r.TransferLeadership(op.To)
			}
		})
	}
}

func (a *adminOps) advanceMove(op *AdminOp) {
	w := a.world
	g, leader := w.groups.lookup(op.Range), a.servingLeader(op.Range)
	if g == nil {
		return
	}
	isMoving := g.Members.To != 0
	op.started = op.started || g.Members.To == op.To
	switch {
	case !isMoving && g.Members.Has(op.To):
		awaitsLease := leader == nil && w.Leader(op.Range) == op.To && w.Shared.Settings.LeaderLease > 0
		if !awaitsLease { // Q15
			a.finish(op, AdminDone)
		}
	// A move that started and ended without adding its target was reverted, because the target
	// crashed.
	case !isMoving && (op.started || w.Nodes[op.To].State == Down):
		a.finish(op, AdminTargetDown)
	case leader != nil:
		leader.runStep(func(l *effect.List) {
			r := leader.replica.Raft
			if !r.IsMoving() && r.Members().IsVoter(op.From) && !r.Members().Has(op.To) {
				r.StartMove(op.From, op.To, l)
			}
		})
	}
}

func (a *adminOps) advanceSplit(op *AdminOp) {
	dir := a.world.Shared.Directory
	d := dir.Locate(op.Key)
	op.Range = d.ID
	switch leader := a.servingLeader(d.ID); {
	case d.Span.Lo == op.Key:
		a.finish(op, AdminDone)
	case leader == nil:
	case leader.participant.Epoch != d.Epoch: // a split is in progress
	case leader.participant.InUse() || leader.replica.Raft.IsMoving():
		a.finish(op, AdminRangeBusy)
	default:
		leader.runStep(func(l *effect.List) { leader.replica.Split(op.Key, dir.Reserve(), l) })
	}
}

func (a *adminOps) finish(op *AdminOp, status AdminStatus) {
	w := a.world
	w.Sim.StopTimer(op.timer)
	a.pending = slices.DeleteFunc(a.pending, func(o *AdminOp) bool { return o == op })
	op.Status, w.clientReady = status, true
	if op.Owner != nil {
		op.Owner.AdminOpEnded(op)
	}
}
