package explore

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/explain/verdict"
	"conclave/repl/lang"
)

// This file finds what a script starts and never finishes: a crash point that fires in no order, and a
// transaction without its COMMIT. The search has then not seen the crash, which is a failure, or the commit,
// which is a limit.

// armedPoint is a KILL ... AT of the script that has not fired.
type armedPoint struct {
	node, point string
	// isRepeated is true if the script needs the point to be reached more than once.
	isRepeated bool
}

func (p armedPoint) String() string {
	if p.isRepeated {
		return fmt.Sprintf("a crash of %s at %s does not happen in any order: it never reaches that point "+
			"often enough", p.node, p.point)
	}
	return fmt.Sprintf("%s does not crash at %s in any order: it never reaches that point", p.node, p.point)
}

// unfinished is what the script has left unfinished in a terminal state, or in all of those so far.
type unfinished struct {
	// hasArmed is true if a KILL ... AT has run. Only then does armed say anything.
	hasArmed bool
	// armed has the crash points that have not fired. Of several states, it has those that fired in none.
	armed []armedPoint
	// txns has the transactions that the script does not end. Of several states, it has those of any.
	txns []verdict.UnendedTxn
}

// merge adds another terminal state.
func (u *unfinished) merge(state unfinished) {
	if !u.hasArmed {
		u.hasArmed = state.hasArmed
		u.armed = state.armed
	} else if state.hasArmed {
		u.armed = slices.DeleteFunc(u.armed, func(p armedPoint) bool {
			return !slices.Contains(state.armed, p)
		})
	}
	for _, txn := range state.txns {
		if !slices.Contains(u.txns, txn) {
			u.txns = append(u.txns, txn)
		}
	}
}

// unfired describes a crash point that has fired in no order, or returns "". It needs an exhaustive search.
func (u *unfinished) unfired() string {
	if len(u.armed) == 0 {
		return ""
	}
	return u.armed[0].String()
}

// limits returns the limits of a search.
func (u *unfinished) limits() (limits []verdict.Limit) {
	slices.SortStableFunc(u.txns, func(a, b verdict.UnendedTxn) int { return cmp.Compare(a.Session, b.Session) })
	for _, txn := range u.txns {
		limits = append(limits, txn)
	}
	return limits
}

// unfinished describes the current state, which is terminal.
func (run *runner) unfinished() (u unfinished) {
	kills := run.killsAtPoints()
	u.hasArmed = len(kills) > 0
	for _, view := range run.cluster.ArmedCrashPoints() {
		p := armedPoint{node: view.Node, point: view.Point}
		p.isRepeated = timesNeeded(kills, lang.NodeID(run.program.names.Number(view.Node)), view.Point) > 1
		if !slices.Contains(u.armed, p) {
			u.armed = append(u.armed, p)
		}
	}
	for i, t := range run.program.threads {
		isDone := run.threads[i].next == len(t.stmts)
		if isDone && run.sessions.Tooling().CanCommitWrites(t.session) {
			u.txns = append(u.txns, verdict.UnendedTxn{Session: t.session})
		}
	}
	u.txns = append(u.txns, run.undecidedTxns()...)
	return u
}

// killAtPoint is a KILL ... AT.
type killAtPoint struct {
	nodes []lang.NodeID // nil if the statement does not name them, as KILL COORDINATOR does not
	point string
	times int64
}

// killsAtPoints returns the KILL ... AT statements that have run.
func (run *runner) killsAtPoints() (kills []killAtPoint) {
	add := func(st lang.Stmt) {
		var kill killAtPoint
		switch st := st.(type) {
		case lang.Kill:
			kill = killAtPoint{point: st.Point, times: st.N.V}
			if !st.Coordinator && !st.All {
				kill.nodes = st.Nodes()
			}
		case lang.KillLeader:
			kill = killAtPoint{point: st.Point, times: st.N.V}
		}
		if kill.point != "" {
			kills = append(kills, kill)
		}
	}
	for _, st := range run.program.setup {
		add(st.Node)
	}
	for i, t := range run.program.threads {
		for k := range run.threads[i].next {
			add(t.stmts[k].Node)
		}
	}
	return kills
}

// timesNeeded returns how often a node may have to reach a crash point for all of kills to fire.
func timesNeeded(kills []killAtPoint, node lang.NodeID, point string) (times int64) {
	for _, kill := range kills {
		if kill.point == point && (kill.nodes == nil || slices.Contains(kill.nodes, node)) {
			times += kill.times
		}
	}
	return times
}

// undecidedTxns returns the prepared transactions that no statement of the script commits or rolls back.
func (run *runner) undecidedTxns() (txns []verdict.UnendedTxn) {
	for _, prepared := range run.cluster.Prepared() {
		decides := func(st lang.Stmt) bool {
			return st == lang.Stmt(lang.CommitPrepared{Name: prepared.Name}) ||
				st == lang.Stmt(lang.RollbackPrepared{Name: prepared.Name})
		}
		if !run.program.contains(decides) {
			txns = append(txns, verdict.UnendedTxn{Session: run.sessions.Owner(prepared.Txn), IsPrepared: true})
		}
	}
	return txns
}
