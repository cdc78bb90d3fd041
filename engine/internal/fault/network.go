package fault

import (
	"cmp"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/view"
)

// Partition splits the network into the given groups, plus one group of all nodes not named.
func Partition(s *scheduler.Scheduler, groups [][]string) error {
	// groupOf maps a node ID to its group. Group 0 has the nodes that are not named.
	groupOf := make([]int, len(s.World.Nodes))
	for i, names := range groups {
		for _, name := range names {
			n, err := s.Node(name)
			if err != nil {
				return err
			}
			groupOf[n.ID] = i + 1
		}
	}
	s.World.Sim.Partition(groupOf)
	s.World.Trace(effect.Partitioned, base.Facts{Who: partitionText(s, groups, groupOf)})
	s.World.TopologyChanged()
	// Run the events that the change causes. nil means that no client operation is waited for.
	s.Settle(nil)
	return nil
}

// partitionText formats the groups of a partition, with the unnamed nodes last.
func partitionText(s *scheduler.Scheduler, groups [][]string, groupOf []int) string {
	parts := make([]string, 0, len(groups)+1)
	for _, names := range groups {
		parts = append(parts, strings.Join(names, " "))
	}
	var rest []string
	for _, n := range s.World.Members() {
		if groupOf[n.ID] == 0 {
			rest = append(rest, n.Name())
		}
	}
	if len(rest) > 0 {
		parts = append(parts, strings.Join(rest, " "))
	}
	return strings.Join(parts, base.ListSeparator)
}

// Heal removes all network faults, makes all nodes send their pending inquiries now, and calls done
// when those are answered.
func Heal(s *scheduler.Scheduler, done func()) {
	s.World.Sim.Heal()
	s.World.Trace(effect.Healed, base.Facts{})
	s.World.TopologyChanged()
	s.Resend(nil, done)
}

// ClearLinks removes all network faults but the partitions.
func ClearLinks(s *scheduler.Scheduler) {
	if len(s.World.Sim.LinkFaults()) > 0 {
		s.World.Sim.ClearLinks()
		s.World.TopologyChanged()
	}
}

// Drop drops the next n messages from one node to another.
func Drop(s *scheduler.Scheduler, from, to string, n int) error {
	if n < 0 {
		return view.Errorf(view.ErrLimit, "a number of messages cannot be negative.")
	}
	return onLink(s, from, to, func(a, b base.NodeID) {
		s.World.Sim.Drop(a, b, n)
		s.World.Trace(effect.Dropping, base.Facts{Count: uint64(n), Who: s.World.JoinNames(a, b)})
		s.World.FaultsChanged()
	})
}

// Duplicate delivers the next n messages from one node to another twice.
func Duplicate(s *scheduler.Scheduler, from, to string, n int) error {
	if n < 0 {
		return view.Errorf(view.ErrLimit, "a number of messages cannot be negative.")
	}
	return onLink(s, from, to, func(a, b base.NodeID) {
		s.World.Sim.Duplicate(a, b, n)
		s.World.Trace(effect.Duplicating, base.Facts{Count: uint64(n), Who: s.World.JoinNames(a, b)})
	})
}

// Delay sets the extra latency of messages from one node to another.
func Delay(s *scheduler.Scheduler, from, to string, d base.Time) error {
	if d < 0 {
		return view.Errorf(view.ErrLimit, "a duration cannot be negative.")
	}
	return onLink(s, from, to, func(a, b base.NodeID) {
		s.World.Sim.Delay(a, b, d)
		s.World.Trace(effect.Delaying,
			base.Facts{Value: view.Duration(d).String(), Count: uint64(d), Who: s.World.JoinNames(a, b)})
	})
}

func onLink(s *scheduler.Scheduler, from, to string, fn func(a, b base.NodeID)) error {
	a, err := s.Node(from)
	if err != nil {
		return err
	}
	b, err := s.Node(to)
	if err != nil {
		return err
	}
	fn(a.ID, b.ID)
	return nil
}

// DropMessage drops a message in flight.
func DropMessage(s *scheduler.Scheduler, id uint64) error {
	return withMessage(s, id, func(e sim.Event) { s.World.DropMessage(e) })
}

// DuplicateMessage duplicates a message in flight.
func DuplicateMessage(s *scheduler.Scheduler, id uint64) error {
	return withMessage(s, id, func(e sim.Event) { s.World.Sim.DuplicateEvent(e) })
}

// Deliver delivers a message in flight now, ahead of any earlier events.
func Deliver(s *scheduler.Scheduler, id uint64) error {
	_, err := findMessage(s, id)
	if err != nil {
		return err
	}
	// If a breakpoint has paused an event halfway, that event finishes first. It may remove the
	// message, so the message is looked up again.
	pausedErr := s.FinishPausedEvent()
	e, err := findMessage(s, id)
	if err := cmp.Or(err, pausedErr); err != nil {
		return err
	}
	e, _ = s.World.Sim.Take(e.Seq)
	s.Fire(e)
	return nil
}

func withMessage(s *scheduler.Scheduler, id uint64, fn func(sim.Event)) error {
	e, err := findMessage(s, id)
	if err != nil {
		return err
	}
	fn(e)
	s.Settle(nil)
	return nil
}

// findMessage returns the delivery event of the message in flight with the given number.
func findMessage(s *scheduler.Scheduler, id uint64) (sim.Event, error) {
	e := s.World.Sim.Find(func(e *sim.Event) bool { return e.Kind == sim.Deliver && e.ID == id })
	if e != nil {
		return *e, nil
	}
	return sim.Event{}, view.Errorf(view.ErrNoSuchMessage,
		"no message m%d is in flight. MESSAGES lists those that are.", id)
}
