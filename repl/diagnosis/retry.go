package diagnosis

import (
	"fmt"

	"conclave/engine"
	"conclave/explain/txntrace"
	"conclave/explain/why"
)

// An autocommit statement runs again after a conflict, in a new transaction, and its client sees only the last
// attempt. This file connects the account of a retry to the first attempt.

// firstAttemptOf returns the first attempt of a retry, if the trace shows that it has aborted, and otherwise nil.
func (e *explanation) firstAttemptOf(txn uint64) *txntrace.Txn {
	c, isEngine := e.Cluster.(*engine.Cluster)
	if !isEngine {
		return nil
	}
	first := c.Tooling().FirstAttempt(txn)
	if first == 0 || !e.modelOf(first).HasBegun || e.modelOf(first).Ending.State != txntrace.Aborted {
		return nil
	}
	return e.modelOf(first)
}

// summarizeRetry replaces the summary of a retry whose own commit was uneventful. That summary would say that there
// was no conflict.
func (e *explanation) summarizeRetry(a *why.Account, first *txntrace.Txn) {
	isUndisturbed := a.Faults == nil && e.modelOf(a.Txn).Coordinator.Wait == nil && !a.HasAnomaly()
	if a.State != txntrace.Committed || !a.IsSettled || !isUndisturbed || a.Read != "" {
		return
	}
	fate := "aborted"
	if wait := first.Coordinator.Wait; wait != nil {
		fate = "waited for " + e.quoteKey(wait.Key()) + ", and then aborted"
	}
	a.Summary = fmt.Sprintf("%s committed as a retry: its first attempt, %s, %s.", e.txnWithOwner(a.Txn),
		e.name(first.ID), fate)
}

// explainFirstAttempt says why a retry was needed.
func (e *explanation) explainFirstAttempt(txn uint64, first *txntrace.Txn) {
	e.addParagraph(fmt.Sprintf("%s is a retry of %s. %s WHY %s gives the steps.", e.name(txn), e.name(first.ID),
		e.accountOf(first.ID).Summary, e.namer().Argument(first.ID)))
}
