package topology

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/fault"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Reporter receives the progress of a run. Its methods are called during events.
type Reporter interface {
	AddStep(view.RebalanceStep) // called when a step has completed
	End(error)
}

// run is a REBALANCE or a REMOVE NODE in progress. At most one exists in a cluster.
type run struct {
	sched     *scheduler.Scheduler
	reporter  Reporter
	leaving   *node.Node // the node of REMOVE NODE; nil for REBALANCE
	placement placement
	current   step // the step in flight; zero while the run only waits
	transfers int  // the leadership transfers so far
}

// Rebalance starts REBALANCE. If it returns nil, to gets the result.
func Rebalance(s *scheduler.Scheduler, to Reporter) error {
	if err := checkIdle(s.World); err != nil {
		return err
	}
	if err := fault.CheckDirectory(s.World); err != nil {
		return err
	}
	newRun(s, to).start()
	return nil
}

// RemoveNode starts REMOVE NODE. If it returns nil, to gets the result; otherwise nothing has
// changed.
func RemoveNode(s *scheduler.Scheduler, name string, to Reporter) error {
	n, err := s.Node(name)
	if err != nil {
		return err
	}
	r := newRun(s, to)
	r.leaving = n
	if err := r.checkRemovable(); err != nil {
		return err
	}
	n.Drain()
	r.start()
	return nil
}

func checkIdle(w *node.World) error {
	switch {
	case w.IsClosed():
		return node.ClosedError()
	case w.IsWatchingPlacement():
		return view.Errorf(view.ErrBusy,
			"a REBALANCE or REMOVE NODE is in progress. Try again when it is done.")
	}
	return nil
}

// checkRemovable returns an error if the node cannot be removed now (rule N3 in protocol.md).
func (r *run) checkRemovable() error {
	w, n := r.sched.World, r.leaving
	if err := checkIdle(w); err != nil {
		return err
	}
	remaining := 0
	for _, other := range w.Members() {
		if other != n && other.AcceptsReplicas() {
			remaining++
		}
	}
	switch replicas := w.Shared.Directory.Replicas; {
	case remaining == 0 && w.Shared.Directory.FirstDataNode == firstSite:
		return view.Errorf(view.ErrLimit, "%v is the last site. ADD NODE first.", n.Name())
	case remaining == 0:
		return view.Errorf(view.ErrLimit, "%v is the last node. ADD NODE first.", n.Name())
	case remaining < replicas:
		return view.Errorf(view.ErrLimit,
			"each range needs %d nodes, and without %v there would be %d. ADD NODE first.",
			replicas, n.Name(), remaining)
	case w.Services.OracleNode == n.ID:
		return view.Errorf(view.ErrBusy, "%v holds the oracle. PLACE ORACLE on another node first.",
			n.Name())
	case w.Services.DirectoryNode == n.ID:
		return view.Errorf(view.ErrBusy,
			"%v holds the directory. PLACE DIRECTORY on another node first.",
			n.Name())
	}
	held := &r.placement.nodes[n.ID]
	for _, id := range slices.Sorted(slices.Values(slices.Concat(held.led, held.followed))) {
		if g := w.Group(id); g == nil && n.State != node.Up {
			e := view.Errorf(view.ErrUnavailable, "%v is down, and has the only replica of %v.",
				n.Name(), id)
			return diagnose.Explain(w, e, repair.Down, repair.Need{Writers: w.Names(n.ID)})
		} else if g != nil && w.Quorum(id) == nil {
			e := view.Errorf(view.ErrUnavailable, "%v has no quorum among its replicas on %s.",
				id, w.JoinNames(g.Members.Voters...))
			return diagnose.Explain(w, e, repair.Down, repair.Need{Ranges: diagnose.RangeNames(id)})
		}
	}
	if held.replicas() > 0 {
		return fault.CheckDirectory(w)
	}
	return nil
}

func newRun(s *scheduler.Scheduler, to Reporter) *run {
	r := &run{sched: s, reporter: to}
	for id := range s.World.Shared.Directory.NextID() {
		r.update(id)
	}
	return r
}

// update records where a range is now.
func (r *run) update(id base.RangeID) {
	w := r.sched.World
	leader := w.Shared.Directory.NodeOf(id)
	if leader == 0 { // the ID is not in use
		return
	}
	now := rangePlacement{holders: []base.NodeID{leader}, leader: leader}
	if g := w.Group(id); g != nil {
		now.holders, now.isMoving = g.Members.Voters, g.Members.To != 0
		if now.isMoving {
			now.holders = append(slices.Clip(now.holders), g.Members.From, g.Members.To)
		}
	}
	r.placement.set(id, now)
}

func (r *run) start() {
	w := r.sched.World
	w.WatchPlacement(true)
	r.advance()
	w.RunAdminOps()
	r.sched.AfterChange()
}

// advance starts the next operation, or ends the run.
func (r *run) advance() {
	op, err := r.next()
	if op == nil {
		r.end(err)
		return
	}
	op.Owner = r
	r.sched.World.QueueAdminOp(op)
}

func (r *run) end(err error) {
	r.sched.World.WatchPlacement(false)
	r.reporter.End(err)
}

// AdminOpEnded is called when the operation in flight has ended. A run stops at the first error
// (rule N1).
func (r *run) AdminOpEnded(op *node.AdminOp) {
	s := r.current
	switch {
	case op.Kind == node.AdminDrain:
		r.finishRemoval(op)
		return
	case s.id == 0 && op.Status == node.AdminTargetDown: // an earlier move was rolled back
	case op.Status != node.AdminDone:
		r.end(fault.AdminError(r.sched.World, op))
		return
	case s.id != 0:
		r.reporter.AddStep(view.RebalanceStep{
			Range: s.id.String(), Action: s.action,
			Source: r.sched.World.Name(s.source), Target: r.sched.World.Name(s.target),
		})
	}
	r.advance()
}

// next returns the next operation, or nil if the run is over.
func (r *run) next() (*node.AdminOp, error) {
	targets := r.refresh()
	r.current = step{}
	if r.leaving != nil {
		return r.nextForRemoval(targets)
	}
	if moving := r.placement.moving; len(moving) > 0 {
		return r.awaitMove(moving[0]), nil
	}
	if s, ok := r.placement.nextMove(targets); ok {
		return r.move(s)
	}
	s, ok := r.placement.nextLead(targets)
	if !ok {
		return nil, nil
	}
	// Without elections, the transfers end long before this limit.
	r.transfers++
	if r.transfers > 4*len(r.placement.ranges) {
		e := view.Errorf(view.ErrUnavailable, "elections keep undoing the leadership transfers.")
		need := repair.Need{Nodes: r.sched.World.Names(s.target), Ranges: diagnose.RangeNames(s.id)}
		need.HasTimedOut = true
		need.Writers = need.Nodes
		return nil, diagnose.Explain(r.sched.World, e, repair.None, need)
	}
	r.current = s
	return &node.AdminOp{Kind: node.AdminLead, Range: s.id, To: s.target}, nil
}

// refresh brings the placement up to date, and returns the nodes that can take a replica.
func (r *run) refresh() (targets []base.NodeID) {
	w := r.sched.World
	for _, id := range w.TakePlacementChanges() {
		r.update(id)
	}
	for _, n := range w.Members() {
		if n.State == node.Up && n.AcceptsReplicas() {
			targets = append(targets, n.ID)
		}
	}
	return targets
}

func (r *run) nextForRemoval(targets []base.NodeID) (*node.AdminOp, error) {
	n := r.leaving
	s, ok := r.placement.nextDrain(n.ID, targets)
	switch {
	case !ok:
		return &node.AdminOp{Kind: node.AdminDrain, From: n.ID}, nil
	case r.placement.ranges[s.id].isMoving:
		return r.awaitMove(s.id), nil
	case s.target == 0:
		return nil, r.noTargetError(s.id)
	}
	return r.move(s)
}

// noTargetError returns the error for a replica of the leaving node that no running node can take.
func (r *run) noTargetError(id base.RangeID) error {
	var candidates []string
	for _, n := range r.sched.World.Members() {
		if n.AcceptsReplicas() && !slices.Contains(r.placement.ranges[id].holders, n.ID) {
			candidates = append(candidates, n.Name())
		}
	}
	e := view.Errorf(view.ErrUnavailable,
		"no running node can take the replica of %v from %v.", id, r.leaving.Name())
	return diagnose.ExplainForAny(r.sched.World, e, candidates, "ADD NODE")
}

func (r *run) move(s step) (*node.AdminOp, error) {
	r.current = s
	firstKey := r.sched.World.Shared.Directory.ByID(s.id).Span.Lo
	return fault.Move(r.sched, firstKey, r.sched.World.Name(s.source), r.sched.World.Name(s.target))
}

// awaitMove returns an operation that waits for a move which something else has started, such as a
// run that a crash has interrupted.
func (r *run) awaitMove(id base.RangeID) *node.AdminOp {
	m := &r.sched.World.Group(id).Members
	return &node.AdminOp{Kind: node.AdminMove, Range: id, From: m.From, To: m.To}
}

// finishRemoval removes the node once no transaction depends on it (rule N4).
func (r *run) finishRemoval(op *node.AdminOp) {
	n := r.leaving
	r.refresh()
	switch source := n.UnsettledSplitSource(); {
	case op.Status != node.AdminDone:
		r.end(busyError(r.sched.World, n))
	case r.placement.nodes[n.ID].replicas() > 0: // an earlier MOVE has reached it meanwhile
		r.advance()
	case r.isMoveTarget(n.ID):
		r.end(view.Errorf(view.ErrBusy,
			"a MOVE to %v is in progress. Let it end, and repeat REMOVE NODE.", n.Name()))
	case source != nil:
		e := view.Errorf(view.ErrBusy, "%v crashed while it split a range onto %v.",
			source.Name(), n.Name())
		need := repair.Need{Nodes: r.sched.World.Names(source.ID)}
		r.end(diagnose.Explain(r.sched.World, e, repair.Down, need))
	default:
		r.end(n.Remove())
	}
}

// isMoveTarget reports whether a MOVE to a node is in progress. The placement shows it only once
// its first configuration is committed.
func (r *run) isMoveTarget(id base.NodeID) bool {
	return slices.ContainsFunc(r.sched.World.AdminOps(), func(op *node.AdminOp) bool {
		return op.Kind == node.AdminMove && op.To == id
	})
}

// busyError explains which transaction keeps a draining node from being removed.
func busyError(w *node.World, n *node.Node) error {
	id := n.BlockingTxn()
	t := n.Coordinator(id)
	need := repair.Need{Coordinator: n.Name()}
	why := "which is still open. Let it end, and repeat REMOVE NODE"
	switch {
	case t == nil:
		why = "whose decision may be in its log"
	case t.AwaitsClient():
		why = "which is prepared as " + t.Name() +
			". COMMIT PREPARED or ROLLBACK PREPARED it, and repeat REMOVE NODE"
	case t.IsRetransmitting():
		why = "whose participants have not all answered"
		need.Ranges = diagnose.RangeNames(t.Unanswered()...)
		need.HasTimedOut = true
	}
	e := view.Errorf(view.ErrBusy, "%v is draining, but coordinates %v, %s.", n.Name(), id, why)
	e.Node = n.Name()
	e.Other = uint64(id)
	return diagnose.Explain(w, e, repair.Down, need)
}
