package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/view"
)

// This is the general scenario on ranges with three or five replicas, plus the faults specific to
// Raft. One seed in four is mild: nodes crash and replicas move, but every range keeps a quorum.
var replicaScenario = &scenario{
	name: "replicas", events: raftEvents, checkers: checkers{newRaftChecker},
	plan: func(p *plan, r *rand.Rand) {
		p.nodes = max(p.nodes, 3+r.IntN(3))
		p.addRaftCrashPoints(r)
	},
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		if r.IntN(3) == 0 {
			lines = append(lines, "SET election "+millis(20+r.IntN(300)))
		}
		if p.nodes >= 5 && r.IntN(3) == 0 {
			return withReplicas(lines, 5)
		}
		return withReplicas(lines, 3)
	},
	next: func(gen *generator) string {
		switch {
		case gen.chance(6):
			return gen.quietPeriod()
		case gen.isMild() && gen.chance(60):
			return gen.crashOne()
		case gen.chance(gen.faultRate / 2):
			return gen.leaderFault()
		case gen.chance(60), gen.isAdminHeavy() && gen.chance(150):
			return gen.adminStatement()
		case gen.isAdminHeavy() && gen.chance(150):
			return gen.advanceGroups()
		}
		return ""
	},
}

// This is the general scenario on unreplicated ranges that move between nodes.
var moveScenario = &scenario{
	name: "moves", checkers: checkers{newRaftChecker},
	plan: func(p *plan, r *rand.Rand) {
		p.nodes = max(p.nodes, 2)
		p.addRaftCrashPoints(r)
	},
	next: func(gen *generator) string {
		switch {
		case gen.chance(60), gen.isAdminHeavy() && gen.chance(100):
			return gen.asOperator("MOVE " + gen.letter() + "m TO " + gen.anyNode())
		case gen.isAdminHeavy() && gen.chance(150):
			return gen.advanceGroups()
		}
		return ""
	},
}

// variant returns a number from 0 to 7 derived from the seed. It is not seed%8, because the seed's
// remainder already selects the scenario.
func (p *plan) variant() int { return rand.New(rand.NewPCG(p.seed, 7)).IntN(8) }

func (p *plan) isMild() bool { return p.variant()%4 == 0 }

func withReplicas(lines []string, replicas int) []string {
	lines[0] = strings.Replace(lines[0], " SEED", fmt.Sprintf(" REPLICAS %d SEED", replicas), 1)
	return lines
}

// isAdminHeavy reports whether the run consists mostly of MOVE, LEAD and SPLIT, with faults that
// are healed quickly.
func (p *plan) isAdminHeavy() bool { return p.variant() < 3 }

// addRaftCrashPoints adds half as many Raft crash points as the plan has crash points, the named
// protocol steps at which KILL can crash a node. It removes the general faults from a mild plan.
func (p *plan) addRaftCrashPoints(r *rand.Rand) {
	if p.isMild() {
		p.faultRate, p.restartRate, p.theme = 0, 0, noTheme
	}
	all := crashpoint.NamesIn(crashpoint.Raft)
	p.points = slices.Clone(p.points)
	for range 1 + len(p.points)/2 {
		p.points = append(p.points, all[r.IntN(len(all))])
	}
}

// asOperator runs a statement that may block in a session that no client uses.
func (gen *generator) asOperator(line string) string {
	return gen.oneOf("olga", "otto", "owen") + ": " + line
}

// randomGroup returns a random key and the Raft group of its range.
func (gen *generator) randomGroup() (key string, g engine.GroupView) {
	key = gen.letter() + "m"
	for _, one := range gen.Cluster().Groups() {
		if one.From <= key {
			g = one
		}
	}
	return key, g
}

func (gen *generator) randomMember(g *engine.GroupView) string {
	return g.Copies[gen.IntN(len(g.Copies))].Node
}

// nonMembers returns the nodes that have no replica in a group.
func (gen *generator) nonMembers(g *engine.GroupView) []string {
	return slices.DeleteFunc(nodes(gen.Cluster(), ""), func(n string) bool {
		return slices.ContainsFunc(g.Copies, func(c engine.ReplicaView) bool { return c.Node == n })
	})
}

// adminStatement returns a random MOVE, LEAD, CHECKPOINT or SPLIT.
func (gen *generator) adminStatement() string {
	key, g := gen.randomGroup()
	switch free, n := gen.nonMembers(&g), gen.IntN(10); {
	case n < 4 && len(free) > 0:
		return gen.asOperator("MOVE " + key + " FROM " + gen.randomMember(&g) + " TO " +
			gen.oneOf(free...))
	case n < 7:
		return gen.asOperator("LEAD " + key + " ON " + gen.randomMember(&g))
	case n < 9:
		return "CHECKPOINT " + g.Leader // a lagging follower will then need a snapshot
	}
	return gen.splitRange()
}

// advanceGroups lets the Raft groups make progress, possibly up to a breakpoint where the next
// statement interferes.
func (gen *generator) advanceGroups() string {
	return gen.oneOf("HEAL", "RECOVER ALL", "STEP 12", "RUN", "ADVANCE 30ms", gen.splitRange(),
		"BREAK CLEAR; BREAK "+gen.randomPoint())
}

// leaderFault injects a fault at a leader, or heals a group that has lost its quorum.
func (gen *generator) leaderFault() string {
	key, g := gen.randomGroup()
	if g.Majority == nil {
		return gen.oneOf("RECOVER ALL", "HEAL")
	}
	switch gen.IntN(5) {
	case 0:
		return "KILL LEADER " + key
	case 1:
		return "KILL LEADER " + key + " AT " + gen.randomPoint()
	case 2:
		return gen.isolate(g.Leader)
	case 3:
		return "BREAK " + gen.randomPoint()
	}
	return gen.oneOf("RECOVER ALL", "HEAL", "BREAK CLEAR")
}

// isolate returns a PARTITION that separates the given nodes from the rest.
func (gen *generator) isolate(group ...string) string {
	rest := slices.DeleteFunc(nodes(gen.Cluster(), ""), func(n string) bool {
		return slices.Contains(group, n)
	})
	if len(rest) == 0 {
		return "HEAL"
	}
	return "PARTITION " + strings.Join(group, " ") + " | " + strings.Join(rest, " ")
}

// crashOne crashes a leader, but never leaves more than one node down.
func (gen *generator) crashOne() string {
	if len(nodes(gen.Cluster(), view.NodeUp)) < gen.nodes {
		return "RECOVER ALL"
	}
	return "KILL CLEAR; KILL LEADER " + gen.letter() + "m" + gen.oneOf("", " AT "+gen.randomPoint())
}

// quietPeriod lets a long time pass with no new fault and no RECOVER; see
// raftChecker.checkProgress.
func (gen *generator) quietPeriod() string {
	gen.manual = false
	return "BREAK CLEAR; KILL CLEAR; AUTO ON; RUN; " + gen.oneOf("", "HEAL; ") + longWait
}
