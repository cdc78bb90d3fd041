package session

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/sql/conn"
	"conclave/util/text/phrase"
)

// addAdvice tells the user what to do about a transaction's error; Error.Advise appends the advice
// to its message. The engine reports what happened, but only the session knows whether a
// transaction is still open. autocommit is true for a statement that was its own transaction, and
// failed if the open transaction now needs a ROLLBACK.
func addAdvice(e *Error, r *Result, autocommit, failed bool) {
	_, commit := r.Stmt.(lang.Commit)
	_, prepares := r.Stmt.(lang.Prepare)
	_, imports := r.Stmt.(lang.Import)
	conflict := e.Code == errcode.Conflict || e.Code == errcode.Deadlock
	name := txnname.ID(ownTxnName(r))
	diagnosis := result.DiagnosisOf(e)
	switch {
	case e.Code == errcode.OutcomeUnknown && (prepares || isDecision(r.Stmt)):
		when := "After RECOVER, "
		if diagnosis.Plan.HasRepair() {
			when = "Then "
		} else if diagnosis.Need.IsTxn { // the coordinator has replied, so it has not crashed
			when = ""
		}
		e.Advise("%sPREPARED shows whether %s awaits a decision.", when, name)
	case e.Code == errcode.OutcomeUnknown && string(name) != r.Txn:
		e.Advise("Its ID is %[1]s, so STATUS %[1]s reports its outcome.", r.Txn)
	case e.Code == errcode.OutcomeUnknown && r.Txn != "" && diagnosis.Plan.HasRepair():
		e.Advise("Then STATUS %s reports it.", r.Txn)
	case e.Code == errcode.OutcomeUnknown && r.Txn != "":
		e.Advise("STATUS %s reports its outcome.", r.Txn)
	// Without a commit protocol, some participants may have committed and others not.
	case r.Torn():
		e.Advise("%s is a partial commit: CHECK shows it.", name)
	case e.Code == errcode.Locked && autocommit:
		e.Advise("Nothing has changed: try again later.")
	case e.Code == errcode.Locked:
		e.Advise("%s is still open: try again later, or ROLLBACK.", name)
	case conflict && autocommit && imports:
		e.Advise("%s has changed nothing: IMPORT again.", name)
	case e.Code == errcode.Deadlock && autocommit:
		e.Advise("Nothing has changed: try again later.")
	case conflict && autocommit:
		e.Advise("Every retry failed, and nothing was changed.")
	case e.Code == errcode.Deadlock && failed:
		e.Advise("%s has changed nothing: ROLLBACK, then BEGIN RETRY.", name)
	case e.Code == errcode.Deadlock:
		e.Advise("%s has changed nothing: BEGIN RETRY starts it again.", name)
	case conflict && failed:
		e.Advise("%s has changed nothing: ROLLBACK, then BEGIN again and retry.", name)
	case conflict:
		e.Advise("%s has changed nothing: BEGIN again and retry.", name)
	case errs.IsDiskFailure(e):
		e.Advise("Repair the disk, then RECOVER the node or restart conclave.")
	case e.Code == errcode.Unavailable:
		adviseAfterOutage(e, name, failed, commit || prepares)
	}
}

// adviseOfCommittedParts applies if the client is told of an abort, although a prepared participant has
// committed, or still may. A retry would then repeat the writes there.
func (s *Sessions) adviseOfCommittedParts(r *Result, e *Error) bool {
	if e.Code == errcode.OutcomeUnknown {
		return false
	}
	d := result.DiagnosisOf(e)
	d.Effect = repair.PartlyCommitted
	advice := s.admin.RemainingWrites(r, false)
	if advice == "" {
		nodes := nodesThatMayCommit(s.cluster, r)
		if nodes == nil {
			return false
		}
		d.Effect = repair.MayHaveCommitted
		advice = e.Mentions.Sprintf("%s is still PRECOMMITTED on %s, and may commit there: STATUS %s reports its outcome",
			txnname.ID(r.Txn), phrase.And(nodes), r.Txn)
	}
	if len(d.Plan) > 0 {
		errs.ReplaceDiagnosis(e, d)
	}
	e.Advise("%s.", advice)
	return true
}

// nodesThatMayCommit returns the participants of an aborted three-phase commit that have not learned of the abort,
// and would commit as backup coordinators (rule H4 in protocol.md).
func nodesThatMayCommit(cluster *engine.Cluster, r *Result) (nodes []string) {
	lacksYes := func(p result.Participant) bool { return p.Vote != view.VoteYes }
	if cluster == nil || r.Phases != 3 || slices.ContainsFunc(r.Participants, lacksYes) {
		return nil
	}
	for _, d := range cluster.InDoubt() {
		if phrase.Txn(d.Txn) == r.Txn && d.Precommit != 0 && !d.WasDown {
			nodes = append(nodes, d.Node)
		}
	}
	return slices.Compact(nodes)
}

// retryCanWork is the advice after a fault that has passed, such as a DROP that is used up.
const retryCanWork = "No fault is in the way now, so a retry can work."

// adviseAfterOutage continues the repair of an UNAVAILABLE error with what the transaction needs.
func adviseAfterOutage(e *Error, txn txnname.ID, hasFailed, hasEnded bool) {
	diagnosis := result.DiagnosisOf(e)
	canRetry := !diagnosis.Plan.IsImpossible()
	switch {
	case hasFailed && canRetry:
		e.Advise("ROLLBACK, then BEGIN again and retry.")
	case hasFailed:
		e.Advise("ROLLBACK ends %s.", txn)
	case hasEnded && canRetry:
		e.Advise("%s has changed nothing: BEGIN again and retry.", txn)
	case hasEnded:
		e.Advise("%s has changed nothing.", txn)
	case diagnosis.Need.IsTxn && len(diagnosis.Plan) == 0:
		e.Advise(retryCanWork)
	}
}

// widenRepair makes the repair of a failed statement cover all its keys. The engine has seen only the
// request that failed, or none if no node was up.
func widenRepair(cluster *engine.Cluster, r *Result) {
	d := result.DiagnosisOf(r.Error)
	if len(d.Plan) == 0 {
		return
	}
	ops, mayAccessAny := AccessOf(r.Stmt)
	if mayAccessAny {
		return
	}
	// The node of a key can also coordinate, unless it is draining.
	needsAnyNode := !d.Need.IsTxn && len(ops) > 0 && !cluster.Counters().HasRetiredNode
	hasFurtherKeys := d.Need.IsTxn && len(ops) > 1
	if !needsAnyNode && !hasFurtherKeys {
		return
	}
	ranges := slices.Clone(d.Need.Ranges)
	for _, op := range ops {
		ranges = append(ranges, cluster.ReplicaViews(op.Key)[0].Range)
	}
	d.Need.Ranges = slices.Compact(ranges)
	d.Need.IsTxn = true
	d.Plan = cluster.Tooling().PlanRepair(d.Need)
	// The rest of the advice assumes a repair.
	if d.Plan.HasRepair() {
		errs.ReplaceDiagnosis(r.Error, d)
	}
}

// failedTxnError returns the error of a statement in the failed transaction of session c.
func (s *Sessions) failedTxnError(c *client) *Error {
	return errs.New(errcode.TxnAborted, "%s has failed.", c.TxnID()).Advise("%s", s.recoveryAdvice(c))
}

// recoveryAdvice says how session c can go on once its transaction has failed.
func (s *Sessions) recoveryAdvice(c *client) string {
	name, exists := conn.LatestSavepoint(&c.conn)
	if exists && c.canRecover(lang.RollbackTo{}) && !s.isTxnLost(c) {
		return lang.Canonical(lang.RollbackTo{Name: name}) + " continues it, and ROLLBACK ends it."
	}
	return "ROLLBACK it, then BEGIN again."
}
