package scriptrun

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// PlacedLimit is a limit with the place of the statement that it concerns.
type PlacedLimit struct {
	verdict.Limit
	File string
	Line int
}

// LimitTracker follows the results of one script. The zero value is ready for use.
//
// It serves the checkers that give one verdict on a run of a whole script, `conclave test` and COMPARE:
//
//   - A commit whose client gets OUTCOME_UNKNOWN can violate an invariant, and under COMPARE no
//     statement returns INVARIANT.
//   - A forgotten COMMIT can keep a transaction out of a cycle, so that CHECK passes.
type LimitTracker struct {
	// cluster is that of the latest result. violations and unended describe it.
	cluster    *engine.Cluster
	violations []violation
	unended    []unendedTxn
	// earlier has the limits of the clusters that the script has discarded.
	earlier []PlacedLimit
}

// violation is an invariant that does not hold. Its place is that of the statement that has last changed its sum.
type violation struct {
	PlacedLimit
	isReported bool
}

// unendedTxn is a transaction that has been open since a CHECK passed. Its place is that of the CHECK.
type unendedTxn struct {
	PlacedLimit
	id      uint64
	session string
	// canCommit is false while the transaction has not written, has failed, or waits, as in its COMMIT.
	canCommit bool
}

// OnResult must be called with each result of the script, in order.
func (t *LimitTracker) OnResult(s *session.Sessions, res *session.Result) {
	if s.Cluster() != t.cluster && !lang.ReplaysRun(res.Stmt) {
		*t = LimitTracker{earlier: t.Limits()}
	}
	t.cluster = s.Cluster()
	if t.cluster == nil { // an external store
		return
	}
	t.updateViolations(res)
	t.updateUnended(s, res)
}

// updateViolations compares the invariants with their states after the previous result.
func (t *LimitTracker) updateViolations(res *session.Result) {
	// An INVARIANT error is either expected, or a failure. BACK returns to a state that has been judged.
	reports := lang.ReplaysRun(res.Stmt) || (res.Error != nil && res.Error.Code == errcode.Invariant)
	var now []violation
	hasChanged := false
	for _, limit := range verdict.ViolatedInvariants(t.cluster) {
		i := slices.IndexFunc(t.violations, func(v violation) bool { return verdict.Equal(v.Limit, limit) })
		if i >= 0 {
			now = append(now, t.violations[i])
			continue
		}
		hasChanged = true
		now = append(now, violation{PlacedLimit: PlacedLimit{limit, res.File, res.Line}, isReported: reports})
	}
	t.violations = now
	// The commit of a resumed statement shows in the sums one result earlier than its error.
	if reports && !hasChanged && !lang.ReplaysRun(res.Stmt) {
		t.markReported()
	}
}

// markReported says that the user knows of the invariants that do not hold now.
func (t *LimitTracker) markReported() {
	for i := range t.violations {
		t.violations[i].isReported = true
	}
}

// updateUnended adds the transactions that a CHECK has left out, and removes those that have ended.
func (t *LimitTracker) updateUnended(s *session.Sessions, res *session.Result) {
	if _, isCheck := res.Stmt.(lang.Check); isCheck && res.Error == nil {
		t.unended = nil
		for _, id := range openConflictingTxns(t.cluster) {
			limit := verdict.UnendedTxn{Session: s.Owner(id)}
			t.unended = append(t.unended, unendedTxn{PlacedLimit: PlacedLimit{limit, res.File, res.Line}, id: id, session: limit.Session})
		}
	}
	t.unended = slices.DeleteFunc(t.unended, func(txn unendedTxn) bool { return s.TxnOf(txn.session) != txn.id })
	for i, txn := range t.unended {
		t.unended[i].canCommit = s.Tooling().CanCommitWrites(txn.session)
	}
}

// Limits returns the limits of the script, if it ends after the latest result.
func (t *LimitTracker) Limits() []PlacedLimit {
	limits := t.earlier
	for _, v := range t.violations {
		if !v.isReported {
			limits = append(limits, v.PlacedLimit)
		}
	}
	for _, txn := range t.unended {
		if txn.canCommit {
			limits = append(limits, txn.PlacedLimit)
		}
	}
	return limits
}
