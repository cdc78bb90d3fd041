package explore

import (
	"slices"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/repl/lang"
	"conclave/repl/lang/obstacle"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// This file finds the statement that turns reductions off for a whole search. It lists the statements that the
// reductions are known to cope with, and takes any other for an obstacle.

// worstObstacle returns the kind of the obstacle that rules out the most reductions, and the text of its first
// statement.
func (p *Program) worstObstacle() (worst obstacle.Kind, cause string) {
	consider := func(kind obstacle.Kind, st lang.Stmt) {
		if kind > worst {
			worst = kind
			cause = lang.CanonicalFor(st, p.names)
		}
	}
	for _, st := range p.setup {
		consider(p.obstacleInSetup(st.Node), st.Node)
	}
	for _, t := range p.threads {
		for i := range t.stmts {
			consider(obstacleInThread(t.stmts[i].Node), t.stmts[i].Node)
		}
	}
	if len(p.gates) > 0 && worst < obstacle.Background {
		return obstacle.Background, "AFTER"
	}
	return worst, cause
}

func (p *Program) obstacleInSetup(st lang.Stmt) obstacle.Kind {
	switch st := st.(type) {
	case lang.Set:
		return p.obstacleInSetting(st)
	case lang.Cluster:
		if st.HasReplicas && st.Replicas.V > 1 {
			return obstacle.Replicas
		}
		return obstacle.None
	case lang.Use, lang.Invariant:
		return obstacle.None
	}
	kind := obstacleInThread(st)
	// What these statements have done is a part of the initial state.
	if kind == obstacle.NamedPrepare || kind == obstacle.RangeChange || lang.RowOf(st).Does.Has(trait.Configures) {
		return obstacle.Preparation
	}
	return kind
}

func (p *Program) obstacleInSetting(set lang.Set) obstacle.Kind {
	rule, _ := ruleOf(set)
	switch {
	// The reductions rely on the rules, such as that a prepared transaction guards its keys.
	case rule != safety.Nothing && rule == p.missingRule():
		return obstacle.MissingRule
	// A wait can time out at any moment.
	case set.Name == "lock-timeout":
		return obstacle.LockTimeout
	case preventsDeadlocks(set):
		return obstacle.Prevention
	// The reductions assume that an inquiry changes no outcome, and Percolator's can.
	case set.Word == engine.Percolator.String(), !slices.Contains(obstacle.HarmlessSettings, set.Name):
		return obstacle.Setting
	case selectsThreePhase(set):
		return obstacle.ThreePhase
	}
	return obstacle.None
}

func preventsDeadlocks(st lang.Stmt) bool {
	set, _ := st.(lang.Set)
	return set.Name == "deadlock" && set.Word != "detect"
}

func obstacleInThread(st lang.Stmt) obstacle.Kind {
	if op, isOp := session.OpOf(st); isOp {
		switch {
		case op.Kind.OnSavepoint():
			return obstacle.Savepoint
		case op.IfLocked != 0:
			return obstacle.NoWait
		}
		return obstacle.None
	}
	switch st := st.(type) {
	case lang.Begin:
		// The reductions assume that an aborted transaction leaves nothing behind.
		if st.Retry {
			return obstacle.Retry
		}
		return obstacle.None
	case lang.Commit, lang.Rollback, lang.MSet, lang.MGet, lang.Exists,
		lang.Kill, lang.KillLeader, lang.KillClear, lang.Recover, lang.Vote, lang.Checkpoint:
		return obstacle.None
	case lang.SetTransaction:
		return obstacle.Savepoint
	case lang.Prepare, lang.CommitPrepared, lang.RollbackPrepared:
		return obstacle.NamedPrepare
	case lang.Split, lang.Move, lang.Lead:
		return obstacle.RangeChange
	}
	row := lang.RowOf(st)
	switch {
	// The write of a column also reads and writes others, to check its row, and the catalog is shared state.
	case row.Group == lang.GroupSQL:
		return obstacle.SQL
	case row.Does.Has(trait.Faults):
		return obstacle.LastingFault
	}
	return obstacle.Background
}

// adviceThreshold is the number of states from which a search says what makes it large.
const adviceThreshold = earlyPreview

// advice names what has turned reductions off, if anything has, and a quicker search. It returns "" for a search that
// is still small, or that has a budget of delays.
func (s *search) advice() string {
	if len(s.states)+s.previews.numStates < adviceThreshold || s.schedule.isBounded {
		return ""
	}
	quicker := "For a quick search that is no proof, add " + s.program.spellOption("--delays 0", "DELAYS 0") + "."
	kind, cause := s.program.worstObstacle()
	switch {
	case s.options.NoReduction:
		cause = "--no-reduction"
	case kind == obstacle.None && s.isReplicated: // by a flag
		cause = "REPLICAS"
	case kind == obstacle.None:
		return quicker
	}
	const width = 60
	return phrase.Cut(lang.Escape(cause), width) + " has turned reductions off (HELP reduction). " + quicker
}
