package diagnosis

import (
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// ExplainTransaction explains a transaction that has no waiting statement: its account, and then what
// would end it if it is unfinished.
func (w *World) ExplainTransaction(txn uint64) Explanation {
	c, isEngine := w.Cluster.(*engine.Cluster)
	if isEngine && c.Tooling().IsStagedWrite(txn) {
		return Explanation{Text: describeStagedWrite(c, txn)}
	}
	if isEngine && txntrace.IsInitial(c, txn) {
		return Explanation{Text: phrase.Txn(txn) + " stands for the initial values of CLUSTER SITES. " +
			"The cluster began with them, so no commit ran."}
	}
	return w.explain("", func(e *explanation) { e.addTransaction(txn) })
}

// describeStagedWrite explains a write of LOGS, whose outcome only Raft decides.
func describeStagedWrite(c *engine.Cluster, txn uint64) string {
	outcome := "It commits if a leader commits its entry."
	status, _ := c.Status(txn)
	switch {
	case status.Outcome == view.OutcomeCommitted:
		outcome = "It committed, because a leader committed its entry."
	case c.Tooling().RaftAnomalies() != nil:
		outcome = "One of Raft's properties is violated, so it can be lost even after a leader has committed it."
	case status.Outcome == view.OutcomeAborted:
		outcome = "It is lost, because a leader without its entry has committed a newer one."
	}
	return phrase.Txn(txn) + " is a write that LOGS has staged. " + outcome + " WHY r1 tells the election."
}

func (e *explanation) addTransaction(txn uint64) {
	if id := phrase.Txn(txn); !strings.EqualFold(e.namer().Argument(txn), id) {
		e.addf("%s stands for the latest transaction of session %[1]s. Its ID in results and tables is %[2]s.", e.name(txn), id)
	}
	a := e.accountOf(txn)
	firstAttempt := e.firstAttemptOf(txn)
	if firstAttempt != nil {
		e.summarizeRetry(a, firstAttempt)
	}
	// Of an open transaction to which nothing has happened, the present state says everything.
	if a.State != txntrace.Open || len(a.Steps) > 0 || a.Read != "" || a.IsTruncated {
		e.addAccount(a)
	}
	if firstAttempt != nil {
		e.explainFirstAttempt(txn, firstAttempt)
	}
	if a.Faults == nil && !a.IsTruncated {
		t := e.modelOf(txn)
		e.explainFormerHolder(t)
		e.explainOlderRival(t)
		e.explainHarmlessFaults(t)
	}
	if a.State == txntrace.Committed && a.IsSettled {
		e.explainEarlierAttempt(e.modelOf(txn))
	}
	if a.IsDueToSkew() {
		e.explainExceededOffset()
	}
	e.suggestRemedy(txn)
	e.addTimeAxes(txn)
}

// suggestRemedy says what would end an unfinished transaction. The most specific state comes first.
func (e *explanation) suggestRemedy(txn uint64) {
	progress, _ := e.Cluster.CommitProgress(txn) // zero if no running node coordinates it
	doubt := e.findInDoubt(txn, "")
	row := e.txnView(txn)
	a := e.account
	switch {
	case a != nil && a.State == txntrace.Split && (doubt == nil || a.IsHarmed):
		e.explainSplit(txn)
		if t := e.modelOf(txn); len(t.Ending.Uninformed) > 0 && !t.HasHeuristic() && !a.IsHarmed {
			e.suggestRecovery(t)
		}
	case e.explainUnbackedCommit(e.modelOf(txn)):
	case e.explainPreparedByName(txn):
	case progress.Phase == view.PhaseNotifying, progress.Phase == view.PhaseNotifyingAbort:
		e.explainUnacknowledged(txn, &progress)
	case progress.Phase == view.PhaseQuerying:
		e.explainOnePhaseUnknown(txn, &progress)
	case doubt != nil:
		e.suggestResolution(doubt)
	case row != nil && row.State == view.TxnFailed:
		e.explainFailed(row)
	case e.explainDisconnected(txn):
	case row != nil && e.ownerState(txn).Txn == txn:
		e.explainActive(txn)
	case a == nil:
		e.addf("%s is open. It ends with its statement.", e.txnWithOwner(txn))
	case a.IsTruncated:
	case a.IsSettled:
		e.suggestRetry(e.modelOf(txn))
	case e.isPaused():
		e.suggestNext()
	default:
		e.suggestRecovery(e.modelOf(txn))
	}
}

// suggestRetry says what the client of a settled transaction needs before it can try again.
func (e *explanation) suggestRetry(t *txntrace.Txn) {
	if t.Ending.State != txntrace.Aborted {
		return
	}
	e.suggestRepair(t)
	if e.ownerState(t.ID).Txn == t.ID {
		e.addf("ROLLBACK in session %s lets that session go on.", e.Owner(t.ID))
	}
}

// suggestRecovery says what would settle a transaction for which no running node acts.
func (e *explanation) suggestRecovery(t *txntrace.Txn) {
	if wait := e.findWait(t.ID); wait != nil {
		e.addf("Its request waits on %s for %s, %s.", wait.Node, e.quoteKey(wait.Key), e.describeHolder(wait))
		e.explainHolderOpen(wait)
		return
	}
	uninformed := t.Ending.Uninformed
	if t.HasHeuristic() && len(uninformed) == 0 { // no participant is left that would ask for the real decision
		return
	}
	if t.Protocol == protocol.Percolator && len(uninformed) > 0 {
		e.suggestForPercolator(t, uninformed[0])
		return
	}
	if len(uninformed) > 0 && e.suggestLastResort(t, uninformed[0].Node) {
		return
	}
	a := e.adviceFor(t.Voters())
	isByBackup := func(r *txntrace.Record) bool { return r.Backup != nil && r.IsDurable }
	switch {
	case slices.ContainsFunc(t.Records, isByBackup): // the sites no longer need their coordinator
		a.needsTime = true
	case t.Protocol.Describe().CanTerminate && t.HasAskedForVotes():
		a = e.adviceFor(t.Voters(), t.Coordinator.Node)
		a.needsTime = !t.Ending.IsDecided()
	case t.Anchor == nil && len(uninformed) > 0:
		a = e.adviceFor(uninformed, t.Coordinator.Node)
	case t.Anchor == nil && t.HasAskedForVotes():
		a = e.adviceFor(t.Voters(), t.Coordinator.Node)
	}
	a.result = "settles the outcome"
	if unaware := t.Unaware(); len(unaware) > 0 {
		a.result = letsLearn(e.placesOf(unaware), outcomeOf(t))
	} else if len(uninformed) > 0 {
		a.result = "lets " + phrase.And(e.placesOf(uninformed)) + " apply the outcome in its log"
	}
	e.advise(t, a)
}

// explainSplit explains a transaction that has committed on some participants only.
func (e *explanation) explainSplit(txn uint64) {
	t := e.modelOf(txn)
	// Without a rule, a participant's COMMITTED record is no decision that the others will follow.
	hasKeptWrites := t.Harm() != nil && t.Harm().Damage == txntrace.KeptWrites && len(txntrace.Writers(t.Ending.Committed)) > 0
	undecided := txntrace.Writers(t.Ending.Uninformed)
	switch {
	case !t.HasBegun, t.Ending.HasDamagedData(), hasKeptWrites && t.HasReportedAbort():
	case hasKeptWrites && len(undecided) > 0:
		e.addf("If %s, the data must be fixed manually.", phrase.Who(e.placesOf(undecided), "aborts", "abort"))
		return
	default:
		e.addf("No write has the wrong outcome, so there is no data to repair.")
		return
	}
	e.addf("Nothing repairs that: the data must be fixed manually.")
	// If operators have committed every part, the data is whole, and the history may not show the abort.
	if hidden := e.hiddenDamage(t); hidden != nil {
		e.addf("CHECK reports it once %s up.", phrase.Who(hidden, "is", "are"))
	} else if !t.HasHeuristic() || len(t.Ending.Lacking) > 0 {
		e.addf("CHECK reports it.")
	} else if t.Coordinator.Abort == nil && t.LastRecord(view.RecordAborted) == nil {
		e.addf("CHECK finds no anomaly, because every part has committed and no log records the abort.")
	}
}

// explainUnacknowledged explains a decision that some participants have not acknowledged.
func (e *explanation) explainUnacknowledged(txn uint64, progress *engine.CommitProgressView) {
	if len(progress.Missing) == 0 || e.isPaused() {
		if nodes := e.nodesInDoubt(txn); len(nodes) > 0 && len(nodes) <= maxListed {
			e.addf("%s still in doubt.", phrase.Who(nodes, "is", "are"))
		}
		e.suggestNext()
		return
	}
	e.addf("%s still waits for an ACK from %s.", progress.Node, phrase.And(progress.Missing))
	a := e.adviceToReach(progress)
	a.result = "ends that wait"
	e.advise(e.modelOf(txn), a)
}

// adviceToReach returns advice that needs a coordinator and the participants for which it waits.
func (e *explanation) adviceToReach(progress *engine.CommitProgressView) advice {
	if e.Cluster.Replicas() > 1 {
		return advice{nodes: []string{progress.Node}, ranges: progress.Ranges}
	}
	return advice{nodes: append([]string{progress.Node}, progress.Missing...), ranges: progress.Ranges}
}

// explainOnePhaseUnknown explains a one-phase request that got no reply.
func (e *explanation) explainOnePhaseUnknown(txn uint64, progress *engine.CommitProgressView) {
	t := e.modelOf(txn)
	a := e.adviceToReach(progress)
	a.result = letsLearn([]string{progress.Node}, outcomeOf(t))
	e.advise(t, a)
	if status, _ := e.Cluster.Status(txn); status.Outcome == view.OutcomeAborted && !t.Ending.IsDecided() {
		e.addf("STATUS already says aborted: it reads every log, and finds no commit that can take effect.")
	}
}

// explainFailed explains a transaction that an error or the loss of its coordinator has aborted, and that
// its client has not ended.
func (e *explanation) explainFailed(row *engine.TxnView) {
	if locks, _ := e.describeLocks(row.Txn); locks != "" {
		e.addf("It holds %s until another transaction has waited there for the lock-lease (%s), "+
			"or until %s recovers.", locks, e.LockLease, row.Coordinator)
	}
	e.suggestRepair(e.modelOf(row.Txn))
	e.addf("ROLLBACK in session %s lets that session go on.", e.Owner(row.Txn))
}

// explainActive explains an open transaction.
func (e *explanation) explainActive(txn uint64) {
	if e.account == nil {
		e.addf("%s is open and idle.", e.txnWithOwner(txn))
	}
	if locks, waiting := e.describeLocks(txn); locks != "" {
		e.addf("%s has locked %s, and %s.", e.name(txn), locks, waiting)
	}
	if !e.suggestRelease(txn) && !e.suggestRepair(e.modelOf(txn)) {
		e.addf("COMMIT or ROLLBACK in session %s ends %s.", e.Owner(txn), e.name(txn))
	}
}

// suggestRelease applies if a transaction's last statement has not got a lock whose holders are still open.
func (e *explanation) suggestRelease(txn uint64) bool {
	c := &e.modelOf(txn).Coordinator
	hasGivenUp := c.LastAnswer.IsErrorFor(view.ReasonLockTimeout) || c.LastAnswer.IsErrorFor(view.ReasonLocked)
	if !hasGivenUp || c.Wait == nil || txn == e.TxnWithoutError {
		return false
	}
	var sessions []string
	for _, holder := range e.contendersFor(c.Wait.Key()) {
		if holder != txn && e.ownerState(holder).Txn == holder {
			sessions = append(sessions, "session "+e.Owner(holder))
		}
	}
	if len(sessions) == 0 || len(sessions) > maxListed {
		return false
	}
	e.addf("COMMIT or ROLLBACK in %s releases %s. Then repeat the statement in session %s.", phrase.And(sessions),
		e.quoteKey(c.Wait.Key()), e.Owner(txn))
	return true
}

// txnView returns the transaction's row of TXNS, or nil.
func (e *explanation) txnView(txn uint64) *engine.TxnView {
	return findView(e.Cluster.TxnViews(), func(v engine.TxnView) bool { return v.Txn == txn })
}

// describeLocks words a transaction's locks ("bob on n1 and 2 more keys") and their queues ("T2 waits for it").
// Both are "" if it has no locks.
func (e *explanation) describeLocks(txn uint64) (held, waiting string) {
	locks, _ := e.Cluster.LockViews("")
	locks = slices.DeleteFunc(slices.Clone(locks), func(l engine.LockView) bool { return l.Txn != txn })
	if len(locks) == 0 {
		return "", ""
	}
	held = e.quoteKey(locks[0].Key) + " on " + locks[0].Node
	if len(locks) == 2 {
		held += " and " + e.quoteKey(locks[1].Key) + " on " + locks[1].Node
	} else if len(locks) > 2 {
		held += " and " + phrase.Count(len(locks)-1, "more key")
	}
	return held, e.describeQueues(txn, locks)
}

// explainDisconnected applies if the client was killed and the coordinator has not noticed yet.
func (e *explanation) explainDisconnected(txn uint64) bool {
	until, gone := e.Vanished[txn]
	if gone {
		e.addf("%s has disconnected without notice, and %s stays open with its locks.",
			phrase.Session(e.Owner(txn)), e.name(txn))
		e.addf("Its coordinator rolls it back when the keepalive expires at %s: %s.",
			until, advance(until-time.Duration(e.Cluster.Now())))
	}
	return gone
}
