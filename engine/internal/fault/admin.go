package fault

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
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
		return n.String(), nil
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
	switch leader := w.Leader(d.ID); {
	case err != nil:
		return nil, err
	case !members(s, d).IsVoter(n.ID):
		return nil, noReplicaError(s, d, n)
	case n.State != node.Up:
		return nil, node.DownError(n)
	case leader == n.ID, w.Group(d.ID) == nil:
		return nil, nil
	case leader == 0 || w.Sim.Partitioned(leader, n.ID):
		w.PreCampaign(d.ID, n.ID)
		s.Settle(nil)
		return nil, nil
	}
	return &node.AdminOp{Kind: node.AdminLead, Range: d.ID, To: n.ID}, nil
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
				desc.ID, base.JoinNames(config.Voters...))
		}
		from = config.Voters[0].String()
	}
	source, err := s.Node(from)
	if err != nil {
		return nil, err
	}
	target, err := s.Node(to)
	down := func(n base.NodeID) bool { return scheduler.IsDown(s.World.Nodes[n]) }
	switch live := slices.DeleteFunc(slices.Clone(config.Voters), down); {
	case err != nil:
		return nil, err
	// config.To is the target node of a move in progress, or 0.
	case config.To != 0 && s.World.Sim.Partitioned(desc.Node, config.To):
		return nil, view.Errorf(view.ErrBusy,
			"%v is being moved to %v, which is partitioned from %v. HEAL lets that move finish.",
			desc.ID, config.To, desc.Node)
	case config.To != 0 || slices.ContainsFunc(s.World.AdminOps(), func(op *node.AdminOp) bool {
		return op.Kind == node.AdminMove && op.Range == desc.ID
	}):
		return nil, view.Errorf(view.ErrBusy, "%v is being moved. Try again when that is done.", desc.ID)
	case !config.Has(source.ID):
		return nil, noReplicaError(s, desc, source)
	case config.Has(target.ID):
		return nil, view.Errorf(view.ErrLimit,
			"%s already has a replica of %v. Name a node that has none.", to, desc.ID)
	case down(target.ID):
		return nil, node.DownError(target)
	case target.Membership == node.Draining:
		return nil, scheduler.DrainingError(target)
	case 2*len(live) <= len(config.Voters):
		return nil, view.Errorf(view.ErrUnavailable,
			"%v has no quorum: its replicas are on %s, with %d up. RECOVER a node first.",
			desc.ID, base.JoinNames(config.Voters...), len(live))
	case target.DiskFull() || source.DiskFull() && s.World.Group(desc.ID) == nil:
		return nil, view.Errorf(view.ErrUnavailable,
			"cannot MOVE while a disk is full. Free the disk first.")
	}
	return &node.AdminOp{Kind: node.AdminMove, Range: desc.ID, From: source.ID, To: target.ID}, nil
}

// CheckDirectory returns an error if the range directory is placed on a node that is down, so that
// no range can be split or moved (rule X4).
func CheckDirectory(w *node.World) error {
	at := w.Services.DirectoryNode
	if at == 0 || w.Nodes[at].State == node.Up {
		return nil
	}
	e := view.Errorf(view.ErrUnavailable,
		"the directory on %v is down, so no range can be split or moved. RECOVER %v first.", at, at)
	e.Node = at.String()
	return node.ExplainOutage(w, e)
}

func noReplicaError(s *scheduler.Scheduler, d *ranges.Descriptor, n *node.Node) error {
	return view.Errorf(view.ErrLimit, "%v has no replica of %v, which is on %s.",
		n.ID, d.ID, base.JoinNames(members(s, d).Voters...))
}

// AdminError returns the error of a failed admin operation, or nil if it is pending or has
// succeeded.
func AdminError(op *node.AdminOp) error {
	switch op.Status {
	case node.AdminTimedOut:
		if op.MissingVoters != nil {
			return view.Errorf(view.ErrUnavailable,
				"the operation on %v timed out, and may still complete: "+
					"the range has no quorum with %s down. RECOVER %[2]s lets it continue.",
				op.Range, base.JoinNames(op.MissingVoters...))
		}
		return view.Errorf(view.ErrUnavailable,
			"the operation on %v timed out, and may still complete. REPLICAS shows its state.",
			op.Range)
	case node.AdminTargetDown:
		if op.Kind == node.AdminLead {
			return view.Errorf(view.ErrNodeDown,
				"%v went down before it could become leader of %v.", op.To, op.Range)
		}
		return view.Errorf(view.ErrUnavailable,
			"%v went down, so the replica of %v stays on %v.", op.To, op.Range, op.From)
	case node.AdminTargetFull:
		return view.Errorf(view.ErrUnavailable,
			"%v cannot lead %v while its disk is full. DISK %v OK frees it.", op.To, op.Range, op.To)
	case node.AdminRangeBusy:
		return view.Errorf(view.ErrBusy,
			"range %v has a lock, an intent or a waiter, or is being moved: try again when it is idle.",
			op.Range)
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
			return nil, notEmptyError(key, to.ID)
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
		} else if move, err := Move(s, op.Key, "", op.To.String()); err != nil {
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
func (r adminOperation) Next()                      { r.end(AdminError(r.AdminOp)) }
func (r adminOperation) AdminOpEnded(*node.AdminOp) { r.sched.Defer(r) }
