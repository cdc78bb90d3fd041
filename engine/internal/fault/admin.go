package fault

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/node"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// members returns the committed Raft configuration of a range. A range that is not a Raft group has
// its node as the only voter.
func members(s *scheduler.Scheduler, d *ranges.Descriptor) *wal.Members {
	if g := s.World.Group(d.ID); g != nil {
		return &g.Members
	}
	return &wal.Members{Voters: []base.NodeID{d.Node}}
}

// Leader returns the name of the node that is leader of key's range.
func Leader(s *scheduler.Scheduler, key string) (string, error) {
	d := s.World.Shared.Directory.Locate(key)
	if n := s.World.Leader(d.ID); n != 0 {
		return s.World.Name(n), nil
	}
	return "", view.Errorf(view.ErrNodeDown,
		"%v, the range of %s, has no leader now. REPLICAS shows its replicas.", d.ID, key)
}

// Lead returns the admin operation that transfers leadership of key's range to the named node, or
// nil if none is needed. If the node cannot reach a leader, its replica starts an election instead.
func Lead(s *scheduler.Scheduler, key, name string) (*node.AdminOp, error) {
	w := s.World
	d := w.Shared.Directory.Locate(key)
	n, err := s.Node(name)
	if err != nil {
		return nil, err
	}
	op := &node.AdminOp{Kind: node.AdminLead, Range: d.ID, To: n.ID}
	leader := w.Leader(d.ID)
	switch {
	case !members(s, d).IsVoter(n.ID):
		return nil, noReplicaError(s, d, n)
	case n.State != node.Up:
		return nil, diagnose.DownErrorFor(w, n, view.ErrNodeDown, needOf(w, op))
	case leader == n.ID, w.Group(d.ID) == nil:
		return nil, nil
	case leader == 0 || w.Sim.Partitioned(leader, n.ID):
		w.PreCampaign(d.ID, n.ID)
		s.Settle(nil)
		return nil, nil
	}
	return op, nil
}

// Move returns the admin operation that moves a replica of key's range (rule Q11 in
// protocol.md). from may be "" in an unreplicated cluster.
func Move(s *scheduler.Scheduler, key, from, to string) (*node.AdminOp, error) {
	desc := s.World.Shared.Directory.Locate(key)
	config := members(s, desc)
	if err := CheckDirectory(s.World); err != nil {
		return nil, err
	}
	if from == "" {
		if s.World.Shared.Settings.Replicated {
			return nil, view.Errorf(view.ErrLimit,
				"%v has replicas on %s. Use FROM to choose the one to move.",
				desc.ID, s.World.JoinNames(config.Voters...))
		}
		from = s.World.Name(config.Voters[0])
	}
	source, err := s.Node(from)
	if err != nil {
		return nil, err
	}
	target, err := s.Node(to)
	if err != nil {
		return nil, err
	}
	move := &node.AdminOp{Kind: node.AdminMove, Range: desc.ID, From: source.ID, To: target.ID}
	if err := checkMove(s, desc, move); err != nil {
		return nil, err
	}
	return move, nil
}

// checkMove returns an error if a move of a replica of desc cannot start now.
func checkMove(s *scheduler.Scheduler, desc *ranges.Descriptor, move *node.AdminOp) error {
	w := s.World
	config := members(s, desc)
	source := w.Nodes[move.From]
	target := w.Nodes[move.To]
	isDown := func(n base.NodeID) bool { return scheduler.IsDown(w.Nodes[n]) }
	live := slices.DeleteFunc(slices.Clone(config.Voters), isDown)
	isMoveOfRange := func(op *node.AdminOp) bool {
		return op.Kind == node.AdminMove && op.Range == desc.ID
	}
	switch {
	// config.To is the target node of a move in progress, or 0.
	case config.To != 0 || slices.ContainsFunc(w.AdminOps(), isMoveOfRange):
		e := view.Errorf(view.ErrBusy, "%v is being moved. Try again when that is done.", desc.ID)
		if config.To != 0 && w.Sim.Partitioned(desc.Node, config.To) {
			e = view.Errorf(view.ErrBusy, "%v is being moved to %v, which is partitioned from %v.",
				desc.ID, w.Name(config.To), w.Name(desc.Node))
			return diagnose.Explain(w, e, repair.Partitioned, needOfEarlierMove(w, desc.ID))
		}
		return diagnose.Explain(w, e, repair.None, needOfEarlierMove(w, desc.ID))
	case !config.Has(source.ID):
		return noReplicaError(s, desc, source)
	case config.Has(target.ID):
		return view.Errorf(view.ErrLimit,
			"%v already has a replica of %v. Name a node that has none.", target.Name(), desc.ID)
	case isDown(target.ID):
		return diagnose.DownErrorFor(w, target, view.ErrNodeDown, needOf(w, move))
	case target.Membership == node.Draining:
		return scheduler.DrainingError(target)
	case 2*len(live) <= len(config.Voters):
		e := view.Errorf(view.ErrUnavailable, "%v has no quorum: its replicas are on %s, with %d up.",
			desc.ID, w.JoinNames(config.Voters...), len(live))
		return diagnose.Explain(w, e, repair.Down, needOf(w, move))
	case target.DiskFull() || (source.DiskFull() && w.Group(desc.ID) == nil):
		e := view.Errorf(view.ErrUnavailable, "cannot MOVE while a disk is full.")
		return diagnose.Explain(w, e, repair.FullDisk, needOf(w, move))
	}
	return nil
}

// needOf returns what an admin operation needs: a quorum of its range, and a target that the leader
// reaches.
func needOf(w *node.World, op *node.AdminOp) repair.Need {
	need := repair.Need{
		Ranges: diagnose.RangeNames(op.Range),
		// An unreplicated range first writes a snapshot of itself.
		Writes:      w.Group(op.Range) == nil,
		HasTimedOut: op.Status == node.AdminTimedOut,
	}
	if op.To != 0 {
		need.Nodes = w.Names(op.To)
		need.Writers = need.Nodes
	}
	return need
}

// needOfEarlierMove returns what the move of a range needs in order to finish, if one is in
// progress.
func needOfEarlierMove(w *node.World, id base.RangeID) repair.Need {
	g := w.Group(id)
	if g == nil || g.Members.To == 0 {
		return repair.Need{}
	}
	need := repair.Need{Ranges: diagnose.RangeNames(id)}
	// A move to a node that is down is rolled back (rule Q11).
	if w.Nodes[g.Members.To].State != node.Down {
		need.Nodes = w.Names(g.Members.To)
	}
	return need
}

// CheckDirectory returns an error if the range directory is placed on a node that is down, so that
// no range can be split or moved (rule X4).
func CheckDirectory(w *node.World) error {
	at := w.Services.DirectoryNode
	if at == 0 || w.Nodes[at].State == node.Up {
		return nil
	}
	e := view.Errorf(view.ErrUnavailable,
		"the directory on %v is down, so no range can be split or moved.", w.Name(at))
	e.Node = w.Name(at)
	return diagnose.Explain(w, node.ExplainOutage(w, e), repair.Down, repair.Need{Directory: e.Node})
}

func noReplicaError(s *scheduler.Scheduler, d *ranges.Descriptor, n *node.Node) error {
	return view.Errorf(view.ErrLimit, "%v has no replica of %v, which is on %s.",
		n.Name(), d.ID, s.World.JoinNames(members(s, d).Voters...))
}

// AdminError returns the error of a failed admin operation, or nil if it is pending or has
// succeeded.
func AdminError(w *node.World, op *node.AdminOp) error {
	switch op.Status {
	case node.AdminTimedOut:
		e := view.Errorf(view.ErrUnavailable,
			"the operation on %v timed out, and may still complete. REPLICAS shows its state.", op.Range)
		return diagnose.Explain(w, e, repair.None, needOf(w, op))
	case node.AdminTargetDown:
		e := view.Errorf(view.ErrUnavailable,
			"%v went down, so the replica of %v stays on %v.", w.Name(op.To), op.Range, w.Name(op.From))
		if op.Kind == node.AdminLead {
			e = view.Errorf(view.ErrNodeDown,
				"%v went down before it could become leader of %v.", w.Name(op.To), op.Range)
		}
		return diagnose.Explain(w, e, repair.Down, needOf(w, op))
	case node.AdminTargetFull:
		e := view.Errorf(view.ErrUnavailable,
			"%v cannot lead %v while its disk is full.", w.Name(op.To), op.Range)
		return diagnose.Explain(w, e, repair.FullDisk, needOf(w, op))
	case node.AdminRangeBusy:
		e := view.Errorf(view.ErrBusy,
			"range %v has a lock, an intent or a waiter, or is being moved: try again when it is idle.",
			op.Range)
		if need := needOfEarlierMove(w, op.Range); len(need.Ranges) > 0 {
			return diagnose.Explain(w, e, repair.None, need)
		}
		return diagnose.ExplainRangeInUse(w, e, op.Range)
	}
	return nil
}

// planGroupSplit returns the operation that splits a Raft group. In an unreplicated cluster a range
// becomes one when it is first moved. There the operation's To is the node for the right half, if
// that is another node.
func planGroupSplit(
	s *scheduler.Scheduler, d *ranges.Descriptor, key string, to *node.Node,
) (*node.AdminOp, error) {
	op := &node.AdminOp{Kind: node.AdminSplit, Range: d.ID, Key: key}
	if to.ID != d.Node {
		if r := s.World.Serving(d.ID); r != nil && !r.EmptyFrom(key) {
			return nil, notEmptyError(key, to.Name())
		}
		op.To = to.ID
	}
	return op, nil
}

// splitGroup runs an operation of planGroupSplit, moves the right half if needed, and calls end.
func splitGroup(s *scheduler.Scheduler, op *node.AdminOp, end func(error)) {
	runAdminOp(s, op, func(err error) {
		if err != nil || op.To == 0 {
			end(err)
		} else if move, err := Move(s, op.Key, "", s.World.Name(op.To)); err != nil {
			end(err)
		} else {
			runAdminOp(s, move, end)
		}
	})
}

// runAdminOp starts op, runs events until it finishes, and calls end. If events are paused, end is
// called later, between two events.
func runAdminOp(s *scheduler.Scheduler, op *node.AdminOp, end func(error)) {
	s.World.BeginInline()
	defer s.World.EndInline()
	r := adminOperation{op, s, end}
	s.World.StartAdminOp(op)
	s.Settle(r)
	if r.Ended() {
		r.Next()
	} else {
		op.Owner = r
	}
}

// adminOperation adapts an AdminOp to scheduler.Operation.
type adminOperation struct {
	*node.AdminOp
	sched *scheduler.Scheduler
	end   func(error)
}

func (r adminOperation) IsRunnable() bool           { return r.Status == node.AdminPending }
func (r adminOperation) Ended() bool                { return !r.IsRunnable() }
func (adminOperation) MarkPaused()                  {}
func (r adminOperation) Next()                      { r.end(AdminError(r.sched.World, r.AdminOp)) }
func (r adminOperation) AdminOpEnded(*node.AdminOp) { r.sched.Defer(r) }
