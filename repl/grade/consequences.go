package grade

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// What a student has set in motion can continue after the submission, as the rubric advances time or repairs the
// cluster. SCAN sees those consequences, so the event log has them too, but never the rubric's own actions:
//
//	event                                      is the student's
//	of a transaction of the submission         unless the rubric or the clean-up has ended it
//	of a later transaction                     if a saga or a service has begun it, and the rubric did not ask for that
//	an election, a torn tail, a removed node   until the rubric disturbs the cluster itself
//	any other, such as a recovery              never

// rubricActions is what the rubric has done since the submission.
type rubricActions struct {
	// jobOwners has the sessions in which it has run a saga, and the services that it has declared.
	jobOwners []string
	// hasDisturbed means that it has injected a fault, or has changed the ranges or their leaders.
	hasDisturbed bool
}

// note takes a result of one of the rubric's statements.
func (a *rubricActions) note(r *session.Result) {
	switch st := r.Stmt.(type) {
	case lang.Saga, lang.Do, lang.SagaEnd, lang.SagaCancel:
		a.jobOwners = append(a.jobOwners, r.Session)
	case lang.When:
		a.jobOwners = append(a.jobOwners, st.Name)
	case lang.Recover, lang.Heal, lang.KillClear:
	case lang.Split:
		a.hasDisturbed = true
	default:
		if row := lang.RowOf(st); row.Group == lang.GroupFault || row.Does.Has(trait.AdminOp) {
			a.hasDisturbed = true
		}
	}
}

// The events outside any transaction with which the nodes react to a fault.
var (
	reactionOps      = []string{"stands", "elected", "leads", "steps down", "torn tail", "removed"}
	reactionMessages = []string{view.MsgPreVote, view.MsgPreVoteReply, view.MsgRequestVote, view.MsgRequestVoteReply}
)

// isLate reports whether r is the result of a statement that had been waiting, or of a service's reaction.
func isLate(r *session.Result) bool { return r.Resumed || r.By == result.ByService }

// recordCleanUp adds the student's events during the clean-up, which has returned the results late. l may be nil.
func (l *eventLog) recordCleanUp(sess *session.Sessions, late []session.Result) {
	if l == nil {
		return
	}
	trace := l.readTrace()
	for i := range trace {
		// The clean-up also cancels a saga's waiting statement.
		e := &trace[i]
		if t := l.txns[phrase.Txn(e.Txn)]; t != nil && e.ReplyType() == view.ReplyRolledBack {
			t.isRubrics = true
		}
	}
	l.addConsequences(sess, trace, late)
}

// recordConsequences adds the student's events during a statement of the rubric, given all its results. l may be nil.
func (l *eventLog) recordConsequences(sess *session.Sessions, results []session.Result) {
	if l == nil || sess.Cluster() != l.cluster {
		return
	}
	hadGap := l.hasGap
	trace := l.readTrace()
	for i := range results {
		r := &results[i]
		if _, isLoad := r.Stmt.(lang.Load); isLoad { // the rubric's own transactions have filled the trace
			l.hasGap = hadGap
		}
		if !isLate(r) {
			l.rubric.note(r)
		}
	}
	l.addConsequences(sess, trace, results)
}

// addConsequences adds those of a statement's trace events and results that are the student's.
func (l *eventLog) addConsequences(sess *session.Sessions, trace []engine.TraceView, results []session.Result) {
	for i := range trace {
		l.markRubricsTxn(sess, &trace[i])
	}
	for i := range trace {
		if e := &trace[i]; l.isConsequence(e) {
			l.addTraced(sess, e)
		}
	}
	for i := range results {
		r := &results[i]
		if t := l.txns[r.Txn]; t != nil && !t.isRubrics && isLate(r) {
			l.addResult(sess, r)
			l.isStale = true
		}
	}
}

// markRubricsTxn marks the transaction of e if e shows that the rubric has begun it, or ends it as ROLLBACK,
// COMMIT PREPARED and RESOLVE do.
func (l *eventLog) markRubricsTxn(sess *session.Sessions, e *engine.TraceView) {
	if e.Txn == 0 {
		return
	}
	name := phrase.Txn(e.Txn)
	isJob := sess.Tooling().JobKey(e.Txn) != ""
	// A ROLLBACK can come too late, so it counts only by its reply.
	isEnding := e.Statement() == "COMMIT" || e.ReplyType() == view.ReplyRolledBack
	switch t := l.txns[name]; {
	case t == nil && isJob && !slices.Contains(l.rubric.jobOwners, sess.Owner(e.Txn)):
	case t == nil:
		l.txns[name] = &loggedTxn{id: e.Txn, isRubrics: true}
	case isEnding && !isJob, e.EventKind() == engine.TraceResolved:
		t.isRubrics = true
	}
}

// isConsequence reports whether an event after the submission is the student's.
func (l *eventLog) isConsequence(e *engine.TraceView) bool {
	if e.Txn != 0 {
		t := l.txns[phrase.Txn(e.Txn)]
		if t == nil { // a job has just begun it
			return true
		}
		return !t.isRubrics && e.Statement() != "ROLLBACK"
	}
	isReaction := slices.Contains(reactionOps, e.Event) || slices.Contains(reactionMessages, e.MessageType())
	return isReaction && !l.rubric.hasDisturbed
}
