package fault

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/node"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Split splits the range that contains key at key. The right half goes to node to, or stays in
// place if to is "". While events are paused, the split of a Raft group completes later.
func Split(s *scheduler.Scheduler, key, to string) error {
	op, err := beginSplit(s, key, to)
	switch {
	case op == nil:
		return err
	case op.To != 0 && (s.Manual || s.Paused || s.InAlarm):
		return view.Errorf(view.ErrBusy,
			"%v was moved before, and events are paused: SPLIT, then MOVE.", op.Range)
	}
	splitGroup(s, op, func(result error) { err = result })
	return err
}

// SubmitSplit is like Split, but calls end with the result, which may be after it has returned.
func SubmitSplit(s *scheduler.Scheduler, key, to string, end func(error)) {
	if op, err := beginSplit(s, key, to); op == nil {
		end(err)
	} else {
		splitGroup(s, op, end)
	}
}

// beginSplit checks a split. It completes that of an unreplicated range, and returns the operation
// for that of a Raft group.
func beginSplit(s *scheduler.Scheduler, key, to string) (*node.AdminOp, error) {
	s.World.BeginInline()
	defer s.World.EndInline()
	inquireAboutHolders(s, key)
	d := *s.World.Shared.Directory.Locate(key)
	from := s.World.Nodes[d.Node]
	target := from
	if to != "" {
		n, err := s.Node(to)
		if err != nil {
			return nil, err
		}
		if n.Membership == node.Draining {
			return nil, scheduler.DrainingError(n)
		}
		target = n
	}
	if err := CheckDirectory(s.World); err != nil {
		return nil, err
	}
	need := repair.Need{Writers: s.World.Names(from.ID, target.ID)}
	switch {
	case d.Span.Lo == key && target != from:
		return nil, view.Errorf(view.ErrLimit, "a range already starts at %s. To put it on %v, use %s.",
			key, target.Name(), placingStatement(s, &d, key, target.ID))
	case d.Span.Lo == key:
		return nil, view.Errorf(view.ErrLimit, "a range already starts at %s.", key)
	case s.World.Shared.Settings.Replicated && to != "":
		return nil, view.Errorf(view.ErrLimit,
			"both halves stay on the nodes that have the replicas. Use SPLIT %s, then %s.",
			quoteKey(key), placingStatement(s, &d, key, target.ID))
	case s.World.Shared.Settings.Replicated:
		return planGroupSplit(s, &d, key, from)
	case from.State != node.Up:
		return nil, unavailableError(s, from, need)
	case target.State != node.Up:
		return nil, unavailableError(s, target, need)
	case from.DiskFull() || target.DiskFull():
		e := view.Errorf(view.ErrUnavailable, "cannot SPLIT while a disk is full.")
		return nil, diagnose.Explain(s.World, e, repair.FullDisk, need)
	case s.World.Group(d.ID) != nil:
		return planGroupSplit(s, &d, key, target)
	}
	if err := checkSplittable(s.World, &d, key, target.ID); err != nil {
		return nil, err
	}
	from.Split(d.ID, key, target)
	s.Settle(nil)
	for _, n := range []*node.Node{from, target} {
		if n.State != node.Up {
			return nil, unavailableError(s, n, need) // a sync of the split failed, which crashes the node
		}
	}
	return nil, nil
}

// inquireAboutHolders releases the locks that ended transactions have left in key's range.
func inquireAboutHolders(s *scheduler.Scheduler, key string) {
	d := s.World.Shared.Directory.Locate(key)
	if r := s.World.Serving(d.ID); r != nil && r.InUse() && d.Span.Lo != key {
		s.World.InquireAboutHolders(d.ID)
		s.Settle(nil)
	}
}

// checkSplittable returns an error if range d cannot be split now (rule X1 in protocol.md).
// The right half is to go to node to. The node of d may even have lost the range:
// recovery truncates a corrupt last record as if it were torn (W2), and that record can be a SPLIT.
func checkSplittable(w *node.World, d *ranges.Descriptor, key string, to base.NodeID) error {
	r := w.Serving(d.ID)
	switch {
	case r == nil || r.Node != d.Node || r.Epoch != d.Epoch:
		e := view.Errorf(view.ErrUnavailable,
			"%v has lost range %v with the tail of its WAL.", w.Name(d.Node), d.ID)
		e.Node = w.Name(d.Node)
		return diagnose.Explain(w, e, repair.LostRange, repair.Need{Ranges: diagnose.RangeNames(d.ID)})
	case r.InUse():
		e := view.Errorf(view.ErrBusy,
			"range %v has a lock, an intent or a waiter: try again when it is idle.", d.ID)
		return diagnose.ExplainRangeInUse(w, e, d.ID)
	case to != d.Node && !r.EmptyFrom(key):
		return notEmptyError(key, w.Name(to))
	}
	return nil
}

func unavailableError(s *scheduler.Scheduler, n *node.Node, need repair.Need) error {
	return diagnose.DownErrorFor(s.World, n, view.ErrUnavailable, need)
}

func notEmptyError(key, to string) error {
	return view.Errorf(view.ErrBusy, "there is data at or above %s, and ON places only an empty "+
		"range. Use SPLIT %s, then MOVE %[2]s TO %v.", key, quoteKey(key), to)
}

// placingStatement returns the statement that makes node to serve the range of key, which has the
// replicas of d.
func placingStatement(
	s *scheduler.Scheduler, d *ranges.Descriptor, key string, to base.NodeID,
) string {
	key = quoteKey(key)
	switch {
	case !s.World.Shared.Settings.Replicated:
		return fmt.Sprintf("MOVE %s TO %v", key, s.World.Name(to))
	case slices.Contains(members(s, d).Voters, to):
		return fmt.Sprintf("LEAD %s ON %v", key, s.World.Name(to))
	}
	return fmt.Sprintf("MOVE %s FROM %v TO %v", key, s.World.Name(d.Node), s.World.Name(to))
}

// quoteKey returns key as it can be typed in a statement: bare only if it is plainly one word.
func quoteKey(key string) string {
	needsQuotes := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("/_.", r)
	}
	if strings.ContainsFunc(key, needsQuotes) {
		return strconv.Quote(key)
	}
	return key
}
