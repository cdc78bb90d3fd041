package admin

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/errcode"
	"conclave/engine/protocol/repair"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// This file makes a statement say what it has done to the nodes, where its status does not imply that.

// Nodes is the state of the nodes before a statement.
type Nodes struct{ down []string }

// Nodes returns the present state, for ReportChanges.
func (a *Admin) Nodes() *Nodes {
	return &Nodes{down: a.cluster.Tooling().UnavailableNodes()}
}

// ReportChanges adds to the result of a statement the nodes that have crashed or stay down and, if it has
// failed with err, those that have started or are draining all the same.
func (a *Admin) ReportChanges(r *result.Result, err *result.Error, before *Nodes) {
	for _, node := range without(a.cluster.Tooling().UnavailableNodes(), before.down) {
		a.reportCrash(r, err, node)
	}
	if st, recovers := r.Stmt.(lang.Recover); recovers {
		requested := a.namesOf(st.Nodes())
		if st.All {
			requested = before.down
		}
		a.reportRecovery(r, err, requested)
	}
	if st, removes := r.Stmt.(lang.RemoveNode); removes && err != nil {
		draining := without(a.cluster.NodeNames(), a.cluster.ActiveNodes())
		if node := a.name(st.Node); slices.Contains(draining, node) {
			reportDraining(err, node)
		}
	}
}

// reportDraining extends the error of a REMOVE NODE that has left its node draining.
func reportDraining(err *result.Error, node string) {
	// An error that names a transaction is about the draining itself.
	if err.Other == 0 {
		errs.AddFact(err, node+" stays draining: it takes no new transaction or replica.")
	}
	if plan := result.DiagnosisOf(err).Plan; len(plan) > 0 && !plan.IsImpossible() {
		err.Advise("Then repeat REMOVE NODE.")
	}
}

// reportCrash reports a node that its disk has taken down. KILL and crash points report themselves.
func (a *Admin) reportCrash(r *result.Result, err *result.Error, node string) {
	summary, _ := a.cluster.NodeSummary(node, engine.SummaryLimits{})
	if summary.Fell != crashpoint.ReasonSyncFailed && summary.Fell != crashpoint.ReasonDiskFull {
		return
	}
	if err != nil {
		errs.AddFact(err, node+" has crashed, because "+summary.Fell+".")
	} else {
		stmt.Warn(r, warning.NodeDown(node+" has crashed. "+a.describeRestart(node)))
	}
}

// reportRecovery reports what has become of the nodes of a RECOVER, unless all have started.
func (a *Admin) reportRecovery(r *result.Result, err *result.Error, requested []string) {
	if err != nil && (err.Code == errcode.NodeUp || err.Code == errcode.NoSuchNode) {
		return // the statement has tried no node
	}
	started := without(requested, a.downNodes())
	down := without(requested, started)
	if err == nil {
		for _, node := range down {
			stmt.Warn(r, warning.NodeDown(node+" is still down. "+a.describeRestart(node)))
		}
		return
	}
	if len(started) > 0 {
		errs.AddFact(err, phrase.Who(started, "has", "have")+" started.")
	}
	if len(down) > 1 {
		errs.AddFact(err, phrase.And(down)+" stay down.")
	}
}

// describeRestart says how a node that is down can restart, or why it cannot.
func (a *Admin) describeRestart(node string) string {
	plan := a.cluster.Tooling().PlanRepair(repair.Need{Coordinator: node})
	faults := plan.Faults(repair.Down)
	if plan.IsImpossible() {
		return faults
	}
	return strings.TrimSpace(faults + " " + plan.Line() + " restarts it.")
}

// without returns the nodes that are not among some others.
func without(nodes, others []string) (rest []string) {
	if slices.Equal(nodes, others) { // most statements change no node
		return nil
	}
	for _, node := range nodes {
		if !slices.Contains(others, node) {
			rest = append(rest, node)
		}
	}
	return rest
}
