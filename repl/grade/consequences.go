package grade

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// What a student has set in motion can continue after the submission, as the rubric advances time or repairs the
// cluster. SCAN sees those consequences, so the event log has them too, but never those of the rubric's own actions
// or of the set-up alone:
//
//	event                                      is the student's
//	of a transaction of the submission         unless the rubric or the clean-up has ended it
//	of a later transaction                     if it belongs to the student's saga or service, or is the reaction
//	                                           of the set-up's service to a transaction of the student
//	of a transaction of the set-up             if the student has continued it, or else as the next row
//	an election, a torn tail, a removed node   if the student has disturbed the cluster, until the rubric does
//	any other, such as a recovery              never
//
// The log reads each trace event once, and judges it by the phase at that time. So run.go must call it in this order:
//
//	call                when                           what depends on that
//	record              after each result of the       its transactions are bySetup
//	                    set-up
//	beginSubmission     once                           setupFaults has none of the student's faults
//	record              after each result of the       its transactions and its repairs are the student's
//	                    submission
//	endSubmission       before the clean-up            the clean-up's events are not taken for the submission's
//	recordCleanUp       before the rubric's next       each rollback in the unread trace is the clean-up's
//	                    statement
//	recordConsequences  after each of those            a fault of the rubric affects only the events from then on
//	                    statements
//	update              before a line reads events     the events are sorted, and have their outcomes
//
// The order within recordConsequences matters too. It first notes the statement's own faults, repairs and jobs, so
// that the elections and transactions which they cause are not the student's. addConsequences then attributes the
// statement's whole trace before it adds an event, because a late event can show that the rubric has ended a
// transaction. The results come last, since they refer to the transactions and the events of the trace.

// author says who has caused a transaction, or is running statements.
type author int

const (
	bySetup author = iota
	byStudent
	byRubric
)

// actions is what the student has done, or what the rubric has done since the submission.
type actions struct {
	// jobOwners has the sessions in which the author has run a saga, and the services that it has declared.
	jobOwners []string
	// hasDisturbed means that the author has injected a fault, has repaired one of the set-up, or has changed the
	// ranges or their leaders.
	hasDisturbed bool
}

// note takes a result of one of the author's statements.
func (a *actions) note(r *session.Result) {
	isRefused := r.Error != nil && r.Txn == "" && !errcode.IsTransient(r.Error.Code)
	if isRefused || isLate(r) {
		return
	}
	switch st := r.Stmt.(type) {
	case lang.Saga, lang.Do, lang.SagaEnd, lang.SagaCancel:
		a.addJobOwner(r.Session)
	case lang.When:
		a.addJobOwner(st.Name)
	case lang.Split:
		a.hasDisturbed = true
	default:
		// noteRepairs judges a repair by its effect, and the crash of a client leaves the nodes alone.
		does := lang.RowOf(st).Does
		if does.Has(trait.Faults|trait.AdminOp) && !does.Has(trait.Repairs|trait.CrashesClient) {
			a.hasDisturbed = true
		}
	}
}

func (a *actions) addJobOwner(name string) {
	if !slices.Contains(a.jobOwners, name) {
		a.jobOwners = append(a.jobOwners, name)
	}
}

// faults identifies the faults that outlast the clean-up: each node that is down, and the partition.
func (l *eventLog) faults() []string {
	live := l.cluster.LiveNodes()
	isLive := func(node string) bool { return slices.Contains(live, node) }
	faults := slices.DeleteFunc(slices.Clone(l.cluster.NodeNames()), isLive)
	if groups, _ := l.cluster.Network(); len(groups) > 0 {
		faults = append(faults, fmt.Sprint(groups))
	}
	return faults
}

// noteRepairs attributes to a the faults of the set-up that have ended since its last call.
func (l *eventLog) noteRepairs(a *actions) {
	if len(l.setupFaults) == 0 {
		return
	}
	faults, numBefore := l.faults(), len(l.setupFaults)
	l.setupFaults = slices.DeleteFunc(l.setupFaults, func(f string) bool { return !slices.Contains(faults, f) })
	if len(l.setupFaults) < numBefore {
		a.hasDisturbed = true
	}
}

// isAfterStudentsFault reports whether the nodes' own work, such as an election or an inquiry, is the student's.
func (l *eventLog) isAfterStudentsFault() bool {
	return l.student.hasDisturbed && !l.rubric.hasDisturbed
}

// follows reports whether the log takes the further events of a transaction. t may be nil.
func (l *eventLog) follows(t *loggedTxn) bool {
	switch {
	case t == nil:
		return false
	case t.author == bySetup:
		return l.phase != byRubric || l.isAfterStudentsFault()
	}
	return t.author == byStudent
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
			t.author = byRubric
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
		l.rubric.note(r)
	}
	l.noteRepairs(&l.rubric)
	l.addConsequences(sess, trace, results)
}

// addConsequences adds those of a statement's trace events and results that are the student's.
func (l *eventLog) addConsequences(sess *session.Sessions, trace []engine.TraceView, results []session.Result) {
	for i := range trace {
		l.attribute(sess, &trace[i])
	}
	for i := range trace {
		e := &trace[i]
		if l.isAfterStudentsFault() {
			l.addRaftEvents(e)
		}
		if l.isConsequence(e) {
			l.addTraced(sess, e)
		}
		l.addRowReads(e.Seq)
	}
	for i := range results {
		r := &results[i]
		if isLate(r) && l.follows(l.txns[r.Txn]) {
			l.addResult(sess, r)
			l.isStale = true
		}
	}
	// After the rubric's next fault, the outcomes of the set-up's transactions are no longer read.
	if l.isAfterStudentsFault() {
		l.update()
	}
}

// attribute finds the author of a transaction that begins with e, an event after the submission. A transaction
// becomes the rubric's if e shows that the rubric ends it, as ROLLBACK, COMMIT PREPARED and RESOLVE do.
func (l *eventLog) attribute(sess *session.Sessions, e *engine.TraceView) {
	if e.Txn == 0 {
		return
	}
	name := phrase.Txn(e.Txn)
	isJob := sess.Tooling().JobKey(e.Txn) != ""
	// A ROLLBACK can come too late, so it counts only by its reply.
	isEnding := e.Statement() == "COMMIT" || e.ReplyType() == view.ReplyRolledBack
	t := l.txns[name]
	switch {
	case t == nil && isJob && l.isStudentsJob(sess, e.Txn):
		l.txns[name] = newLoggedTxn(sess, e.Txn, byStudent)
	case t == nil:
		l.txns[name] = &loggedTxn{id: e.Txn, author: byRubric}
	case isEnding && !isJob, e.EventKind() == engine.TraceResolved:
		t.author = byRubric
	}
}

// isStudentsJob reports whether the student has caused txn, which a saga or a service has just begun.
func (l *eventLog) isStudentsJob(sess *session.Sessions, txn uint64) bool {
	owner := sess.Owner(txn)
	if slices.Contains(l.rubric.jobOwners, owner) {
		return false
	}
	cause := l.txns[phrase.Txn(sess.Tooling().JobCause(txn))]
	return slices.Contains(l.student.jobOwners, owner) || l.follows(cause)
}

// isConsequence reports whether an event after the submission is the student's.
func (l *eventLog) isConsequence(e *engine.TraceView) bool {
	if e.Txn != 0 {
		return l.follows(l.txns[phrase.Txn(e.Txn)]) && e.Statement() != "ROLLBACK"
	}
	isReaction := slices.Contains(reactionOps, e.Event) || slices.Contains(reactionMessages, e.MessageType())
	return isReaction && l.isAfterStudentsFault()
}
