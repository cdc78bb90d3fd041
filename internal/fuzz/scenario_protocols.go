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

// These scenarios check the other commit protocols, each against its own guarantees.

// Three-phase commit keeps every invariant as long as the only faults are node crashes.
var threePhaseScenario = &scenario{
	name: "three-phase", events: []string{covTerminationCommit, covTerminationAbort},
	plan: func(p *plan, r *rand.Rand) {
		addThreePhaseCrashes(p, r)
		p.shares[faultNetwork], p.theme = 0, noTheme // no lost or delayed messages
	},
	setup: withProtocol("three-phase"), next: crashCoordinatorAndBackup,
	checkers: checkers{newThreePhaseChecker},
}

// With network faults, three-phase commit can commit on some nodes and abort on others.
// Inconsistent data is allowed only if CHECK finds such a partial commit, and every transaction must
// still terminate.
var threePhaseCutScenario = &scenario{
	name: "three-phase-cut", events: []string{covPartialCommit},
	plan: func(p *plan, r *rand.Rand) {
		addThreePhaseCrashes(p, r)
		p.favour(faultNetwork)
	},
	setup: withProtocol("three-phase"), next: partitionAtPrecommit, checkers: checkers{newThreePhaseChecker},
	allows: func(sim *simulation, kind string) bool {
		return (followsFromPartialCommit(kind) || kind == "durability") && hasPartialCommit(sim)
	},
}

// Without a commit protocol there is no atomicity, but a transaction reported as committed must
// still be durable, and one reported as aborted must have written nothing.
var noProtocolScenario = &scenario{
	name: "no-protocol", setup: withProtocol("none"), next: interruptQueuedPart,
	allows: func(sim *simulation, kind string) bool {
		if kind == "reported ABORTED" {
			return false
		}
		// With gc on, a failed transaction's partial write can cause the committed version below it
		// to be collected.
		return followsFromPartialCommit(kind) && (kind != "CHECK durability" || sim.ledger.gcUsed)
	},
}

const (
	covTerminationCommit = "three-phase: the termination protocol commits"
	covTerminationAbort  = "three-phase: the termination protocol aborts"
	covPartialCommit     = "three-phase: partial commit"
)

func withProtocol(protocol string) func(*plan, *rand.Rand, []string) []string {
	return func(_ *plan, _ *rand.Rand, lines []string) []string {
		return append(lines, "SET protocol "+protocol)
	}
}

// interruptQueuedPart makes one part of a COMMIT wait for a lock. Around the lock's release, the
// reply of that part is lost, its node crashes, or its client rolls back.
func interruptQueuedPart(gen *generator) string {
	if !gen.chance(40) {
		return ""
	}
	key, coordinator := gen.letter()+"1", gen.anyNode()
	node := view.RangeOf(gen.Cluster().RangeViews(), key).Node
	gen.queue = append(gen.queue, "holder: LOCK "+key, "queued: BEGIN ON "+coordinator)
	for _, letter := range gen.letters {
		gen.queue = append(gen.queue, "queued: PUT "+letter+"1 "+gen.freshValue())
	}
	gen.queue = append(gen.queue, "queued: COMMIT",
		gen.oneOf("DROP "+node+" "+coordinator, "KILL "+node+" AT onephase.logged", "queued: ROLLBACK"),
		"holder: ROLLBACK", "ADVANCE "+millis(gen.IntN(200)), "queued: ROLLBACK")
	return "holder: BEGIN ON " + node
}

// workloadViolations are those of SQL, sagas and services, which all rely on atomic transactions.
var workloadViolations = []string{
	"table", "reaction", "saga", "step lost", "step twice", "failed step", "compensation",
	"compensation twice",
}

// followsFromPartialCommit reports whether a partially applied transaction can cause this kind of
// violation.
func followsFromPartialCommit(kind string) bool {
	return strings.HasPrefix(kind, "CHECK ") ||
		slices.Contains([]string{"INVARIANT", "atomicity", "reported ABORTED", "STATUS"}, kind) ||
		slices.Contains(workloadViolations, kind)
}

// hasPartialCommit reports whether CHECK finds an atomicity violation in a transaction that some
// node decided to abort.
func hasPartialCommit(sim *simulation) bool {
	return slices.ContainsFunc(sim.Cluster().Tooling().Search(engine.CheckOwn).Anomalies, func(a engine.Anomaly) bool {
		aborts := func(d engine.Decision) bool {
			return !d.Commit && !d.Guess && slices.Contains(a.Txns, d.Txn)
		}
		return a.Name == "atomicity" && slices.ContainsFunc(sim.Cluster().History().Decisions, aborts)
	})
}

func addThreePhaseCrashes(p *plan, r *rand.Rand) {
	p.nodes = max(p.nodes, 3+r.IntN(2))
	p.favour(faultCrash)
	p.points = append(slices.Clip(p.points), crashpoint.NamesIn(crashpoint.ThreePhase)...)
}

// crashCoordinatorAndBackup crashes a coordinator while its participants are in different states,
// and then the participant that takes over from it.
func crashCoordinatorAndBackup(gen *generator) string {
	switch {
	case gen.chance(5):
		return fmt.Sprintf("DUP %s %s %d", gen.anyNode(), gen.anyNode(), manyMessages)
	case !gen.chance(40) || len(gen.Cluster().ArmedCrashPoints()) > 2:
		return ""
	}
	gen.queue = append(gen.queue,
		"KILL "+gen.anyNode()+" AT "+gen.oneOf("precommit.sent", "precommit.sent", "decision.logged",
			"votes.in"),
		"KILL "+gen.anyNode()+" AT "+gen.oneOf("termination.decided", "termination.started",
			"precommit.logged"))
	return "RECOVER ALL"
}

// partitionAtPrecommit partitions the network as PRECOMMIT is about to be sent, for long enough
// that timeouts can fire.
func partitionAtPrecommit(gen *generator) string {
	if at, held := gen.Cluster().PausedAt(); held && at.Now && at.Point == view.PointPrecommitSend {
		gen.queue = append(gen.queue, "BREAK CLEAR", "RUN "+millis(gen.IntN(4000)), "HEAL")
		return gen.partition()
	}
	if gen.chance(10) {
		return "BREAK precommit.send"
	}
	return ""
}

// newThreePhaseChecker checks that PREACK is sent only after PRECOMMITTED is durable (rule W4 in
// docs/internals/protocol.md), and counts the decisions of the termination protocol.
func newThreePhaseChecker() checker {
	return checker{
		onTrace: func(sim *simulation, e *engine.TraceView) {
			switch {
			case e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgPrecommitAck:
				sim.protocol.requireDurable(sim, e, view.RecordPrecommitted)
			case e.Event != view.PointTerminationDecided:
			case sim.protocol.written[txnEvent{e.Node, view.RecordCommitted, e.Txn}]:
				sim.covered[covTerminationCommit]++
			default:
				sim.covered[covTerminationAbort]++
			}
		},
		onEnd: func(sim *simulation) {
			if hasPartialCommit(sim) {
				sim.covered[covPartialCommit] = 1
			}
		},
	}
}
