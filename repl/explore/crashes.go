package explore

import (
	"math"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
)

// This file says which nodes can still crash. The search injects crashes up to its budget, and the script may have
// crashes of its own: a KILL in a thread, or a crash point that the setup has left armed.

// choosesTarget reports whether the search chooses the node of its last crash in advance, so that the events of the
// other nodes can be independent. It does not beside the script's own crashes: the states before those, in which
// nothing is independent, would be repeated for each choice.
func (o *runOptions) choosesTarget() bool { return o.reduce && !o.hasOwnCrashes }

// mayInjectAnywhere reports whether the search may still crash any node, and not only crashTarget.
func (o *runOptions) mayInjectAnywhere(used faultCounts) bool {
	left := o.limits.crashes - used.crashes
	return left > 1 || (left == 1 && !o.choosesTarget())
}

// mayAnyNodeCrash reports whether no node is certain to stay up.
func (run *runner) mayAnyNodeCrash() bool {
	return run.awaitsOwnCrash || run.mayInjectAnywhere(run.used)
}

// canStillCrash reports whether a node may crash in this state or a later one.
func (run *runner) canStillCrash(node string) bool {
	isTarget := run.crashTarget != 0 && run.program.names.Name(int(run.crashTarget)) == node
	return isTarget || run.mayAnyNodeCrash() || run.isReference
}

// findOwnCrash reports whether a crash point of the script is armed, or a KILL is still to run.
func (run *runner) findOwnCrash() bool {
	return run.hasOwnCrashes && (run.willRun(trait.CrashesNode) || len(run.cluster.ArmedCrashPoints()) > 0)
}

// willRun reports whether a statement with one of the traits is still to run.
func (run *runner) willRun(traits lang.Traits) bool {
	for i, t := range run.program.threads {
		for k := run.threads[i].next; k < len(t.stmts); k++ {
			if t.stmts[k].does.Has(traits) {
				return true
			}
		}
	}
	return false
}

// chooseTails decides how many unsynced records survive each crash of the next transition. choice numbers the
// combinations, because one transition can crash several nodes, as KILL ALL does. run.lastTails becomes the highest
// such number.
func (run *runner) chooseTails(choice int) {
	run.cluster.Explorer().ChooseTails(func(unsynced int) (kept int) {
		kept = choice % (unsynced + 1)
		choice /= unsynced + 1
		run.lastTails = min((run.lastTails+1)*(unsynced+1)-1, math.MaxUint16)
		return kept
	})
}

// maxOwnCrashes returns how many nodes the script's KILLs can crash.
func (p *Program) maxOwnCrashes() (count int) {
	for st := range p.statements {
		kill, isKill := st.(lang.Kill)
		switch {
		case isKill && kill.All:
			count += math.MaxUint8
		case isKill && !kill.Coordinator:
			count += len(kill.Nodes())
		case lang.RowOf(st).Does.Has(trait.CrashesNode):
			count++
		}
	}
	return count
}

// statements yields the statements of the setup and of the threads.
func (p *Program) statements(yield func(lang.Stmt) bool) {
	p.contains(func(st lang.Stmt) bool { return !yield(st) })
}
