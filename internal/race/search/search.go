// Package search chooses the schedules in which concurrent commands are run.
//
// It is iterative context bounding (Musuvathi and Qadeer, PLDI 2007): schedules are tried in the order
// of their number of preemptions. A preemption is a switch away from a command that could have gone on.
// The runs so far form a tree, in which each turn is a node. A candidate is a child that no run has
// reached: it repeats the path to its parent, gives the turn to another command, and preempts no more.
//
//	●─ A:SELECT ─┬─ A:UPDATE ── B:SELECT ── B:UPDATE     the serial run
//	             ╰─ B                                    a candidate with one preemption
//
// A preemption is skipped if an equivalent schedule needs no more of them:
//
//   - The preempted command's next statement conflicts with nothing that another command does. It can
//     as well run before the switch.
//   - Nothing that the command has done since the previous switch has such a conflict. That can as well
//     run later.
//   - The switch is back to the previous command, and the two have not conflicted since that one got
//     its turn. Their turns can be exchanged, which saves a switch.
//
// What a command does is known only from the runs so far, so skipped candidates are examined again
// whenever a run adds to it.
package search

import (
	"fmt"
	"slices"
)

// MaxCommands is the largest number of commands.
const MaxCommands = 3

// node is a turn in the tree of runs.
type node struct {
	parent      *node // nil at the root, which is no turn
	children    [MaxCommands]*node
	command     int
	preemptions int   // on the path, including this turn
	started     Set   // the commands on the path
	turn        *Turn // nil in a candidate

	// For a candidate that preempts: the turn that the preempted command would have taken, and the
	// Search.version at which the candidate was last skipped.
	instead   *node
	skippedAt int
	// isContended caches that the turn conflicts with another command.
	isContended bool
}

// Search is the state of a search.
type Search struct {
	classes    []int // of each command; identical commands have the same
	root       node
	candidates [][]*node   // by their number of preemptions
	excluded   []*node     // the candidates with more preemptions than the bound
	footprints []Footprint // all that the commands of each class have been seen to do
	version    int         // counts the changes of footprints, from 1
}

// New returns a search up to bound preemptions. classes has, for each command, the index of the first
// command that is identical to it.
func New(classes []int, bound int) *Search {
	candidates := make([][]*node, bound+1)
	return &Search{classes: classes, candidates: candidates, footprints: make([]Footprint, len(classes)), version: 1}
}

// Add records a run. If its statements differ from those of an earlier run with the same turns, Add
// ignores the rest, and says how.
func (s *Search) Add(turns []Turn) (disagreement string) {
	at := &s.root
	for i := range turns {
		t := &turns[i]
		next := at.children[t.Command]
		if next == nil {
			next = at.newChild(t.Command, t)
		}
		switch {
		case next.turn == nil:
			next.turn = t
			s.addCandidates(at, next)
		case next.turn.Shape != t.Shape:
			return fmt.Sprintf("Statement %d, by %s, was once \"%.80s\", and once \"%.80s\".", i+1,
				Name(t.Command), next.turn.Shape, t.Shape)
		case next.turn.Enabled != t.Enabled:
			return fmt.Sprintf("Before statement %d, a command was once ready and once not.", i+1)
		}
		if s.footprints[s.classes[t.Command]].Merge(t.Footprint) {
			s.version++
		}
		at = next
	}
	return ""
}

// newChild adds the node in which command takes the turn after n. t is any run's turn at that place.
func (n *node) newChild(command int, t *Turn) *node {
	child := &node{parent: n, command: command, preemptions: n.preemptions}
	child.started = n.started.With(command)
	isSwitch := n.parent != nil && command != n.command
	if isSwitch && t.Enabled.Has(n.command) && !t.IsForced {
		child.preemptions++
	}
	n.children[command] = child
	return child
}

// addCandidates adds the alternatives to taken, which is a child of n.
func (s *Search) addCandidates(n, taken *node) {
	for command := range s.classes {
		mustGiveWay := taken.turn.IsForced && command == n.command
		canRun := taken.turn.Enabled.Has(command) && !mustGiveWay
		if n.children[command] != nil || !canRun || s.hasIdleTwin(n, command) {
			continue
		}
		c := n.newChild(command, taken.turn)
		if c.preemptions > n.preemptions {
			c.instead = n.children[n.command]
		}
		if c.preemptions < len(s.candidates) {
			s.candidates[c.preemptions] = append(s.candidates[c.preemptions], c)
		} else {
			s.excluded = append(s.excluded, c)
		}
	}
}

// hasIdleTwin reports whether an earlier, identical command has not started before n either.
func (s *Search) hasIdleTwin(n *node, command int) bool {
	for twin := range command {
		if s.classes[twin] == s.classes[command] && !n.started.Has(twin) {
			return true
		}
	}
	return false
}

// Next returns an untried schedule with at most limit preemptions, or false if there is none. It
// prefers a switch between a read and a write, which is where most bugs are.
func (s *Search) Next(limit int) (Schedule, bool) {
	for level, list := range s.candidates[:min(limit+1, len(s.candidates))] {
		i := slices.IndexFunc(list, func(c *node) bool { return s.isDue(c) && s.splitsCheckFromAct(c) })
		if i < 0 {
			i = slices.IndexFunc(list, s.isDue)
		}
		if i >= 0 {
			c := list[i]
			s.candidates[level] = slices.Delete(list, i, i+1)
			return c.schedule(), true
		}
	}
	return Schedule{}, false
}

// Remaining returns the number of schedules that Next is known to return. Each run can add more.
func (s *Search) Remaining() (n int) {
	for _, c := range slices.Concat(s.candidates...) {
		if s.isDue(c) {
			n++
		}
	}
	return n
}

// IsBounded reports whether the bound has excluded a schedule that would otherwise have to be run.
func (s *Search) IsBounded() bool { return slices.ContainsFunc(s.excluded, s.isDue) }

// isDue reports whether a candidate still has to be run.
func (s *Search) isDue(c *node) bool {
	switch {
	case c.turn != nil || c.skippedAt == s.version:
		return false
	case c.instead == nil || c.instead.turn == nil:
		return true
	case !s.isContended(c.instead) || s.lastContended(c.parent) == nil || c.undoesSwitch():
		c.skippedAt = s.version
		return false
	}
	return true
}

// isContended reports whether a turn conflicts with anything that another command does.
func (s *Search) isContended(n *node) bool {
	for other, class := range s.classes {
		n.isContended = n.isContended || other != n.command && n.turn.Footprint.Conflicts(s.footprints[class])
	}
	return n.isContended
}

// lastContended returns the latest contended turn of the segment that ends in n, or nil.
func (s *Search) lastContended(n *node) *node {
	for command := n.command; n.parent != nil && n.command == command; n = n.parent {
		if s.isContended(n) {
			return n
		}
	}
	return nil
}

func (s *Search) splitsCheckFromAct(c *node) bool {
	return c.instead != nil && c.instead.turn != nil && c.instead.turn.Footprint.HasWrites() &&
		!s.lastContended(c.parent).turn.Footprint.HasWrites()
}

// undoesSwitch reports whether a candidate returns to the previous command, whose latest segment does
// not conflict with the present one.
func (c *node) undoesSwitch() bool {
	var present Footprint
	n := c.parent
	for ; n.parent != nil && n.command == c.parent.command; n = n.parent {
		present.Merge(n.turn.Footprint)
	}
	if n.parent == nil || n.command != c.command {
		return false
	}
	for ; n.parent != nil && n.command == c.command; n = n.parent {
		if n.turn.Footprint.Conflicts(present) {
			return false
		}
	}
	return true
}

// schedule returns the path to a candidate.
func (c *node) schedule() (s Schedule) {
	s.Segments = []Segment{{Command: c.command}}
	for n := c.parent; n.parent != nil; n = n.parent {
		if last := &s.Segments[len(s.Segments)-1]; last.Command != n.command {
			s.Segments = append(s.Segments, Segment{n.command, 1})
		} else if last.Turns > 0 {
			last.Turns++
		}
	}
	slices.Reverse(s.Segments)
	return s
}
