package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// checkRule checks that what the rule speaks of has happened, and that certain causes have their rule.
func (r *review) checkRule() {
	if r.account.IsHarmed { // see checkHarm
		return
	}
	for words, applies := range r.ruleConditions() {
		r.require(applies || !strings.Contains(r.account.Rule, words), "the rule %q does not apply", words)
	}
	isOfCommit := slices.ContainsFunc(rulesOfProtocols, func(name string) bool { return strings.HasSuffix(r.account.Rule, name) })
	hasBegunCommit := r.requests.exist() || r.records.exist() || r.own.of(engine.TraceSubmit, "COMMIT", "PREPARE").exist()
	r.require(!isOfCommit || hasBegunCommit, "the rule is on a commit that has not begun")
	if r.records.where(isHeuristic).exist() || r.shared.named("corrupt").exist() {
		return
	}
	for _, pair := range rulesOfCauses {
		hasCause := strings.Contains(r.account.Summary, pair.cause) && r.account.State != txntrace.Split
		hasCause = hasCause && !r.cluster.Tooling().CanOmitRule() // the rule of the cause may then be false
		r.require(!hasCause || strings.Contains(r.account.Rule, pair.rule), "%q calls for the rule %q", pair.cause, pair.rule)
	}
}

var rulesOfProtocols = []string{"-phase commit).", "(Percolator).", "(the atomic commit problem)."}

var rulesOfCauses = []struct{ cause, rule string }{
	{"wait-for cycle", "deadlock"},
	{"which had already ended", "(phantom deadlock)"},
	{"under wait-die", "(wait-die)"},
	{"wounded it", "(wound-wait)"},
	{"from the younger", "(wound-wait)"},
	{"aborted, because the range", "without a majority"},
	{"aborted, because it waited for a lock", "(lock timeout)"},
	{"no client has decided it", "(XA)"},
	{"the backup coordinator", "(termination protocol)"},
	{"because read committed", "(read committed)"},
	{"because snapshot isolation", "(snapshot isolation)"},
	{"because the mode LOCKING", "(phantom problem)"},
}

// ruleConditions maps words of each rule to a condition without which the rule does not apply.
func (r *review) ruleConditions() map[string]bool {
	state := r.account.State
	has := func(kind engine.TraceKind) bool { return r.own.of(kind).exist() }
	isAborted := state == txntrace.Aborted
	hasVoting := r.requests.sends("PREPARE").exist()
	hasHeuristic := r.records.where(isHeuristic).exist()
	hasBackup := r.own.named(view.PointTerminationStarted).exist()
	restarts := r.shared.of(engine.TraceRecover).after(r.own.first())
	outcomes := r.own.sends("OUTCOME").saying("committed", "aborted")
	hasPeerAnswer := outcomes.where(func(v *event) bool { return v.Payload.Sender != "" }).exist()
	conflicts := r.own.sends().saying(view.ReasonWriteConflict, view.ReasonReadConflict)
	isOfWrite := func(v *event) bool {
		return v.Reason() == view.ReasonWriteConflict && (v.MessageType() == "GRANTED" || r.hasWritten(r.txn, v.Payload.Key))
	}
	isTwoPhase := r.protocol.Describe().CoordinatorDecides || r.records.appends(view.RecordPreparedTxn).exist()
	return map[string]bool{
		"(two-phase commit)":        (isTwoPhase || r.protocol == protocol.Anchored) && !r.requests.sends("ONEPHASE").exist(),
		"(one-phase commit)":        r.requests.sends("ONEPHASE").exist() && r.protocol != protocol.None,
		"(three-phase commit)":      r.protocol == protocol.ThreePhase,
		"(termination protocol)":    r.protocol == protocol.ThreePhase && (hasBackup || !r.account.IsSettled),
		"(split brain)":             hasBackup && state == txntrace.Split,
		"(Percolator)":              r.protocol == protocol.Percolator,
		"(transaction record)":      r.protocol == protocol.Anchored,
		"outlives the coordinator":  r.commitPoint() != noEvent,
		"(unknown outcome)":         r.hasReplied(view.ReplyUnknown),
		"decides for itself":        !r.committedParts().exist() || len(r.plan()) < 2,
		"atomic commit problem":     r.protocol == protocol.None,
		"a part that has committed": r.committedParts().exist() && len(r.plan()) > 1,
		"One no vote":               isAborted && r.own.sends("VOTE").saying(view.ReasonVotedNo, view.ReasonDiskFull).exist(),
		"(timeout action)":          isAborted && hasVoting && has(engine.TraceTimeout),
		"that it needs is down":     isAborted && hasVoting && has(engine.TraceRefused),
		"(commit point)":            state == txntrace.Committed && hasVoting && r.account.Faults != nil,
		"(the blocking problem)":    isTwoPhase && r.isUninformed(actor{}),
		"(unilateral decision)":     r.isUninformed(actor{}) && strings.Contains(r.account.Rule, r.cluster.Tooling().Without().String()),
		"(presumed abort)":          isAborted && r.protocol == protocol.TwoPhase && restarts.on(r.coordinator).exist(),
		"(coordinator recovery)":    r.hasCoordinatorCrashed() && r.records.in("").exist(),
		"(participant recovery)":    restarts.where(func(v *event) bool { return r.logAt(v).appends("PREPARED").exist() }).exist(),
		"has not voted may abort":   isAborted && r.own.arrivals("ASK", "POLL").exist(),
		"has not voted aborts":      len(r.requests.ranges()) < len(r.plan()) && r.hasCoordinatorCrashed(),
		"The anchor range r":        strings.Contains(r.account.Rule, "range "+r.anchor()+" "),
		"outcome from another site": hasPeerAnswer || r.own.arrivals("ASK", "POLL").exist(),
		"(heuristic decision)":      hasHeuristic,
		"(stable storage)":          r.shared.named("corrupt").exist() && restarts.exist(),
		"(XA)":                      r.records.appends(view.RecordPreparedTxn).exist(),
		"(quorum)":                  r.isReplicated(),
		"serves no read or lock":    !r.requests.exist(),
		"(commit wait)":             has(engine.TraceCommitWait),
		"(first committer wins)":    conflicts.where(isOfWrite).exist() && !r.isReadCommitted(),
		"(read committed)":          r.isReadCommitted() || strings.Contains(r.account.Summary, "because read committed"),
		"(read validation)":         conflicts.where(not(isOfWrite)).exist(),
		"(phantom)":                 conflicts.where(r.isPhantom).exist() || strings.Contains(r.account.Summary, "(a phantom)"),
		"(deadlock detection)":      has(engine.TraceDeadlock) && len(r.formerWaiters()) == 0,
		"(phantom deadlock)":        len(r.formerWaiters()) > 0,
		"only if every participant": !isAborted || !r.hasOnlyYesVotes(),
		"even if every vote is yes": isAborted && hasVoting,
		"strict two-phase locking":  !r.unlocksAtRollbacks(r.txn).exist(),
		"(lock conflict)":           r.own.of(engine.TraceWait).where(not(r.isSkipped)).exist() || r.own.sends("LOCK").exist(),
		"(non-blocking read)":       r.own.of(engine.TraceWait).where(r.isSkipped).exist(),
		"(leader lease)":            has(engine.TraceLeaseRead),
		"has asked for votes":       r.protocol != protocol.None && !r.records.exist(),
		"and else abort":            !isAborted || !r.own.arrivals("STATE").saying(view.StatusPrecommitted).saying("was down").exist(),
		"still holds all its locks": r.own.saying(view.ReasonLockLost).exist() || r.requests.sends("VALIDATE").exist(),
		"(partial rollback)":        r.own.of(engine.TraceSubmit, "ROLLBACK TO").exist(),
		"(lock timeout)":            r.own.saying(view.ReasonLockTimeout).exist(),
		"exists only in memory":     r.hasCoordinatorCrashed() && !r.requests.exist(),
		"(unavailability)":          has(engine.TraceTimeout) || has(engine.TraceRefused),
		"buffered until COMMIT":     isAborted && !r.requests.exist(),
	}
}

// hasOnlyYesVotes reports whether every participant has voted yes.
func (f *facts) hasOnlyYesVotes() bool {
	numYesVotes := len(f.own.sends(view.MsgVote).saying(view.VoteYes).ranges())
	return numYesVotes > 0 && numYesVotes == len(f.plan())
}
