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
	From, To base.NodeID // AdminMove; AdminLead uses only To, and AdminDrain only From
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
	w := a.world
	if op.Kind == AdminDrain {
		if n := w.Nodes[op.From]; op.Status == AdminPending && n.BlockingTxn() == 0 {
			a.finish(op, AdminDone)
		}
		return
	}
	if op.Kind == AdminSplit {
		op.Range = w.Shared.Directory.Locate(op.Key).ID
	}
	g, h := w.groups.lookup(op.Range), w.routes.lookup(op.Range)
	if op.Status != AdminPending || g == nil {
		return
	}
	serving := h != nil && h.replica != nil && h.replica.AcceptsRequests()
	// Members.To is the target node of the move in progress, or 0 if there is none.
	op.started = op.started || g.Members.To == op.To
	switch noMoveInProgress := op.Kind == AdminMove && g.Members.To == 0; {
	case op.Kind == AdminLead && serving && h.node.ID == op.To,
		op.Kind == AdminSplit && w.Shared.Directory.Locate(op.Key).Span.Lo == op.Key,
		noMoveInProgress && g.Members.Has(op.To):
		a.finish(op, AdminDone)
	// A move that started and ended without adding its target was reverted, because the target
	// crashed.
	case noMoveInProgress && op.started,
		(noMoveInProgress || op.Kind == AdminLead) && w.Nodes[op.To].State == Down:
		a.finish(op, AdminTargetDown)
	case op.Kind == AdminLead && serving && w.Nodes[op.To].DiskFull() && !h.node.DiskFull():
		a.finish(op, AdminTargetFull)
	case serving:
		h.runStep(func(l *effect.List) { a.submit(op, h, l) })
	}
}

// submit makes the leader h start op, unless it already has.
func (a *adminOps) submit(op *AdminOp, h *host, l *effect.List) {
	r, dir := h.replica.Raft, a.world.Shared.Directory
	switch {
	case op.Kind == AdminLead:
		// Try once per term, because the range serves no requests during a transfer.
		if term := r.Status().Term; op.transferTerm != term {
			op.transferTerm = term
			r.TransferLeadership(op.To)
		}
	case op.Kind == AdminMove:
		if !r.IsMoving() && r.Members().IsVoter(op.From) && !r.Members().Has(op.To) {
			r.StartMove(op.From, op.To, l)
		}
	// the leader's epoch is ahead: a split is in progress
	case h.participant.Epoch != dir.Locate(op.Key).Epoch:
	case h.participant.InUse() || r.IsMoving():
		a.finish(op, AdminRangeBusy)
	default:
		h.replica.Split(op.Key, dir.Reserve(), l)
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
