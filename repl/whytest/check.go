// Package whytest compares the account of a transaction, and its model, with the raw trace.
//
// It reads every word of the summary and the steps back (reader.go). Each phrase has a form (forms_*.go) that says
// which events make it true, so a new phrase in package why needs a new form here. It then checks that the
// phrases are in order, that nothing is left out, and that the rule applies (this file and rules.go). The
// rule must also survive the experiments that could refute it (experiments.go). waits.go checks a waiting statement.
package whytest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/explain/why"
)

// namer calls T1 "T01", so that a sentence cannot be read if it takes a name from elsewhere.
var namer txnname.Namer = func(id uint64) txnname.Name { return txnname.Name{Session: fmt.Sprint("T0", id)} }

// Checker checks accounts. Its zero value is ready to use.
type Checker struct {
	cluster *engine.Cluster
	// trace has the events of that cluster, as far as they have been read.
	trace events
	// isUsed has the patterns of the forms, and the phrases of the experiments, that have been used.
	isUsed map[string]bool
	// precedences has what CheckWait has read on the order of that cluster's queues.
	precedences []precedence
}

// UnusedForms returns the patterns of the phrases that no account has used.
func (k *Checker) UnusedForms() (patterns []string) {
	for _, f := range grammar() {
		if !k.isUsed[f.pattern] {
			patterns = append(patterns, f.pattern)
		}
	}
	return patterns
}

// Check returns what is wrong with a model of txntrace.Of, or with its account. It checks nothing if the trace
// has dropped events.
func (k *Checker) Check(model *txntrace.Txn) error {
	if !k.readTrace(model.Cluster) || !model.HasBegun {
		return nil
	}
	if k.isUsed == nil {
		k.isUsed = map[string]bool{}
	}
	r := &review{facts: newFacts(k.cluster, k.trace, model.ID), account: why.From(model, namer), isUsed: k.isUsed}
	r.checkSummary()
	r.read(why.PartialCommit(model), nil)
	r.checkSteps()
	r.checkOmissions()
	r.checkRule()
	r.checkHarm()
	r.checkExperiments()
	r.checkModel(model)
	if r.problems == nil {
		return k.checkPrecedences()
	}
	return fmt.Errorf("%s\nin the account:\n%s", strings.Join(slices.Compact(r.problems), "\n"), r.account.Text())
}

// readTrace reads the new events of a cluster, and reports whether the checker has all of them.
func (k *Checker) readTrace(c *engine.Cluster) bool {
	if k.cluster != c {
		k.cluster = c
		k.trace = nil
		k.precedences = nil
	}
	total := int(c.TraceTotal())
	if total > len(k.trace) {
		added := c.Trace(total - len(k.trace))
		if len(k.trace)+len(added) < total {
			return false
		}
		for i := range added {
			k.trace = append(k.trace, &added[i])
		}
	}
	return true
}

// review is the check of one account.
type review struct {
	*facts
	account  *why.Account
	isUsed   map[string]bool
	summary  []finding
	causes   events // the evidence of the summary
	told     events // the evidence of the steps
	schedule events // the operations that the steps tell
	problems []string
}

func (r *review) require(holds bool, format string, args ...any) {
	if !holds {
		r.problems = append(r.problems, fmt.Sprintf(format, args...))
	}
}

// finding is a clause and its evidence.
type finding struct {
	clause
	evidence events
}

// read checks each claim of a text against some events.
func (r *review) read(text string, scope events) (findings []finding) {
	clauses, rest := parse(text)
	r.require(rest == "", "no form matches %q", rest)
	var previous events
	for _, cl := range clauses {
		r.isUsed[cl.pattern] = true
		if cl.args["whom"] == "them" {
			cl.args = maps.Clone(cl.args)
			cl.args["whom"] = clauses[1].subject // of "do not know that yet"
		}
		var evidence events
		for _, who := range actorsIn(cl.subject, "") {
			for _, whom := range actorsIn(cl.args["whom"], who.node) {
				found := cl.evidence(&claim{r.facts, cl, who, whom, scope, previous})
				r.require(found.exist(), "the trace does not show %q of %v and %v", cl.text, who, whom)
				evidence = append(evidence, found...)
			}
		}
		previous = evidence.after(noEvent)
		slices.SortFunc(previous, func(a, b *event) int { return int(a.Seq) - int(b.Seq) })
		findings = append(findings, finding{cl, previous})
		r.checkNames(finding{cl, previous})
	}
	return findings
}

// checkNames checks the number of a verb, and that a node has its ranges exactly if one or two of several are meant.
func (r *review) checkNames(f finding) {
	r.require(!f.has("self") || f.number("self") == r.txn, "%q names another transaction", f.text)
	list := f.subject
	if f.has("whom") {
		list = f.args["whom"]
	}
	if f.has("ranges") {
		list = f.args["ranges"]
	}
	isPlural := strings.Contains(list, " and ")
	r.require(!f.has("singular") || !isPlural, "%q is singular", f.text)
	r.require(!f.has("plural") || isPlural, "%q is plural", f.text)

	isOfFirstPhase := slices.Contains([]string{"PREPARE", "PREPARED", "VOTE"}, typeOf(f.evidence.first()))
	if !isOfFirstPhase || !f.has("word") || r.isReplicated() {
		return
	}
	for _, a := range actorsIn(list, f.subject) {
		voters := slices.DeleteFunc(r.plan(), func(p view.PlannedParticipant) bool { return p.Node != a.node })
		meant := slices.DeleteFunc(slices.Clone(voters), func(p view.PlannedParticipant) bool { return !f.evidence.in(p.Range).exist() })
		needsRanges := len(meant) > 0 && len(meant) < min(len(voters), 3)
		isOfNode := strings.Contains(f.text, "down") || strings.HasSuffix(f.text, "twice")
		r.require(isOfNode || a.rng != "" || !needsRanges, "%q is true of only some ranges of %s", f.text, a.node)
		r.require(a.rng == "" || len(voters) != 1, "%q names the only range of %s", f.text, a.node)
	}
}

// checkSummary checks the first sentence. The causes of an abort must precede the coordinator's report of it, and
// a commit that was "already logged" must precede the faults.
func (r *review) checkSummary() {
	scope := r.all.where(func(v *event) bool { return v.Txn == 0 || v.Txn == r.txn })
	report := r.own.of(engine.TraceReply, view.ReplyAborted).on(r.coordinator).first()
	if r.account.State == txntrace.Aborted {
		scope = append(scope.before(report), report)
	}
	findings := r.read(r.account.Summary, scope)
	r.summary = findings
	for _, f := range findings {
		r.causes = append(r.causes, f.evidence...)
		if strings.Contains(r.account.Summary, "had already ") && r.account.State == txntrace.Committed && f.evidence.exist() {
			isLater := f.evidence.last().Seq >= r.commitPoint().Seq
			mayPrecede := strings.HasSuffix(f.text, "twice") || strings.HasSuffix(f.text, "partitioned")
			r.require(isLater || mayPrecede, "%q precedes the commit point", f.text)
		}
	}
	if r.account.State == txntrace.Aborted || r.account.State == txntrace.Split {
		r.require(strings.Contains(r.account.Summary, "because") || r.account.IsRolledBack, "the failure has no cause")
	}
	if r.account.State == txntrace.Aborted && report != noEvent {
		r.checkCauseOfAbort(report)
	}
	r.checkCausePrecedesOutcome(findings)
}

// checkCausePrecedesOutcome checks that the first cause that the summary gives for a commit or an abort
// has begun before that outcome took effect.
func (r *review) checkCausePrecedesOutcome(summary []finding) {
	outcome, causes, _ := strings.Cut(r.account.Summary, ", because ")
	effect := r.firstEffectOfOutcome()
	explainsOutcome := causes != "" && !strings.Contains(outcome, ", but ")
	if effect == noEvent || !explainsOutcome {
		return
	}
	before, _ := parse(outcome)
	if len(before) < len(summary) {
		cause := summary[len(before)]
		isEarlier := cause.evidence.first().Time <= effect.Time
		r.require(isEarlier, "%q happened after its effect, %s on %s", cause.text, effect.Detail, effect.Node)
	}
}

// firstEffectOfOutcome returns the first event at which the client learned the outcome, or a participant
// without replicas synced it. It returns noEvent if there is none.
func (r *review) firstEffectOfOutcome() *event {
	var reply, record string
	switch r.account.State {
	case txntrace.Committed:
		reply, record = view.ReplyCommitted, view.RecordCommitted
	case txntrace.Aborted:
		reply, record = view.ReplyAborted, view.RecordAborted
	default:
		return noEvent
	}
	first := r.own.of(engine.TraceReply, reply).first()
	if r.crashThatLost(r.records.appends(view.RecordCommit).first()) != noEvent { // the reply has lost its basis
		first = noEvent
	}
	if r.protocol == protocol.None && r.account.State == txntrace.Committed && r.committedParts().exist() {
		// That outcome takes the commit of every part.
		return r.syncOf(r.committedParts().last())
	}
	for _, v := range r.records.appends(record).where(not(isHeuristic)).where(not(isEntry)) {
		if sync := r.syncOf(v); sync != noEvent && (first == noEvent || sync.Seq < first.Seq) {
			first = sync
		}
	}
	return first
}

// checkCauseOfAbort checks that the summary explains the input on which the coordinator aborted.
func (r *review) checkCauseOfAbort(report *event) {
	r.require(strings.Contains(r.account.Summary, "because"), "the abort has no cause")
	past := r.own.before(report)
	if r.isReplicated() || past.appends("ABORTED").exist() || past.sends("WITHDRAW").exist() { // it may have aborted earlier
		return
	}
	past = past.on(r.coordinator).before(past.appends("ABORT").first()).after(past.of(engine.TraceSubmit).last())
	var node string
	switch report.Reason() {
	case view.ReasonTimeout:
		node = past.of(engine.TraceTimeout).last().Payload.Node
	case view.ReasonNodeDown:
		node = past.of(engine.TraceRefused).last().Peer
	default:
		node = past.arrivals().saying(report.Reason()).first().Peer
	}
	concernsNode := func(v *event) bool { return slices.Contains([]string{v.Node, v.Peer, v.Payload.Node}, node) }
	r.require(node == "" || r.causes.where(concernsNode).exist(), "the abort is due to %s", node)
}

func (r *review) checkSteps() {
	a := r.account
	maxWords := 135
	if a.IsHarmed {
		maxWords = 161
	}
	r.require(len(a.Steps) <= 7 && len(strings.Fields(a.Text())) <= maxWords, "the account is too long")
	var findings []finding
	for i, step := range a.Steps {
		var scope events
		for _, seq := range step.Events {
			scope = append(scope, r.all[seq-1])
			r.require(a.StepOf(seq) >= 1 && a.StepOf(seq) <= i+1, "StepOf misses an event of step %d", i+1)
		}
		r.require(!scope.before(r.own.first()).exist(), "step %d has an event from before the transaction", i+1)
		for _, v := range scope.of(engine.TraceLeaderReady) {
			win := r.shared.of(engine.TraceElected).on(v.Node).before(v).where(func(win *event) bool {
				return win.Payload.Group == v.Payload.Group
			}).last()
			isOmitted := strings.Contains(a.Text(), omission)
			r.require(a.StepOf(win.Seq) != 0 || isOmitted, "no step has the election that %s won", v.Node)
		}
		if before, _, refersBack := strings.Cut(step.Text, "that partition"); refersBack {
			hasPartition := func(s why.Step) bool { return strings.Contains(s.Text, "partition") }
			isNamed := strings.Contains(before, "partition") || slices.ContainsFunc(a.Steps[:i], hasPartition)
			r.require(isNamed, "step %d refers to a partition that no step has named", i+1)
		}
		ofStep := r.read(r.checkSchedule(step.Text), scope)
		r.checkOrderInStep(ofStep)
		findings = append(findings, ofStep...)
	}
	for i, f := range findings {
		r.told = append(r.told, f.evidence...)
		if f.pattern == timePattern && i+1 < len(findings) {
			r.checkTime(f.clause, findings[i+1])
		}
		r.checkChronology(f, findings[:i])
		for _, earlier := range findings[:i] {
			r.require(!mustPrecede(f.evidence, earlier.evidence), "%q happened before %q", f.text, earlier.text)
			r.require(!r.isVoteAndOutcome(f, earlier), "%q was decided before %q", f.text, earlier.text)
			timeout := f.evidence.of(engine.TraceTimeout).first()
			isAnticipated := timeout != noEvent && earlier.evidence.appends().after(timeout).exist()
			r.require(!isAnticipated, "%q happened after %q", earlier.text, f.text)
			isRepeated := f.text == earlier.text && f.evidence.exist() && slices.Equal(f.evidence, earlier.evidence)
			r.require(!isRepeated || !f.has("range"), "%q is told twice", f.text)
		}
	}
}

// checkOrderInStep checks that a step tells what each of its subjects did in the order of the trace.
func (r *review) checkOrderInStep(step []finding) {
	for i, f := range step {
		for _, earlier := range step[:i] {
			hasSameSubject := f.subject != "" && f.subject == earlier.subject
			// A new leader resends its range's messages before the trace says that it leads.
			isElection := earlier.evidence.of(engine.TraceLeaderReady).exist()
			if !hasSameSubject || isElection || r.isVoteAndOutcome(earlier, f) {
				continue
			}
			for _, who := range actorsIn(f.subject, "") {
				last, first := f.evidence.by(who).last(), earlier.evidence.by(who).first()
				r.require(last == noEvent || first.Seq <= last.Seq, "%q happened before %q on %s", f.text, earlier.text, who.node)
			}
		}
	}
}

// isVoteAndOutcome reports whether one finding has a yes vote that was sent after its participant knew the outcome,
// and the other has the record of that outcome. The vote had only waited for the log, so it must be told first.
func (r *review) isVoteAndOutcome(vote, outcome finding) bool {
	return vote.text == "voted yes" && vote.evidence.where(r.followsOutcome).where(func(v *event) bool {
		return outcome.evidence.appends("ABORTED").where(not(isHeuristic)).in(v.Range).exist()
	}).exist()
}

// followsOutcome reports whether the sender of a vote had learned of an abort, or had a heuristic decision, since
// its PREPARED record and its last crash.
func (f *facts) followsOutcome(vote *event) bool {
	past := f.own.on(vote.Node).in(vote.Range).before(vote)
	past = past.after(past.appends("PREPARED").first()).after(f.shared.crashes(vote.Node).before(vote).last())
	return past.appends("ABORTED").exist() || past.arrivals("ABORT").exist() || past.appends().where(isHeuristic).exist()
}

// checkChronology checks the orders that mustPrecede cannot see: of the restarts of different nodes, of the votes and
// the commit wait, and of a crash and the commit of another transaction.
func (r *review) checkChronology(f finding, earlier []finding) {
	restarts := f.evidence.of(engine.TraceRecover)
	hasAllNodes := func(v *event) bool {
		return slices.Equal(restarts.where(func(other *event) bool { return other.Time == v.Time }).nodes(), restarts.nodes())
	}
	r.require(!restarts.exist() || restarts.where(hasAllNodes).exist(), "%s restarted at different times", f.subject)
	for _, e := range earlier {
		isWait := e.evidence.of(engine.TraceCommitWait).exist()
		r.require(!isWait || !strings.HasPrefix(f.text, "had all votes"), "the votes preceded the commit wait")
		if crash := f.evidence.crashes("").last(); crash != noEvent && e.has("other") && e.has("version") {
			commit := r.all.ofTxn(e.number("other")).saying(view.TimestampCommit).last()
			r.require(commit.Seq < crash.Seq, "%q happened after the crash of %s", e.text, crash.Node)
		}
	}
}

// mustPrecede reports whether all of some events came before all others on one node, and concern the same range or
// the whole node. The clauses of different nodes and ranges may be merged out of order.
func mustPrecede(some, others events) bool {
	return slices.ContainsFunc(some, func(a *event) bool {
		isRelated := func(b *event) bool {
			isSameRole := a.Range == b.Range && a.EventKind() == b.EventKind() && a.EventKind() == engine.TraceAppend
			return isSameRole || events{a, b}.named("crash", "recover").exist()
		}
		related := others.on(a.Node).where(isRelated).where(not(isRaft)) // the sender of a Raft message is not named
		return a.Node != "" && some.on(a.Node).last().Seq < related.first().Seq
	})
}

const timePattern = "(At|(?P<by>By)) $time"

// checkTime checks that TRACE has the clause after "At 1s" at that time, or the clause after "By 1s" earlier too.
// A forced record counts as logged once it is durable.
func (r *review) checkTime(opening clause, next finding) {
	stated, _ := time.ParseDuration(opening.args["time"])
	var isAtTime, beginsEarlier bool
	for _, v := range next.evidence {
		if durable := r.forcedAt(v); durable != noEvent && !strings.HasPrefix(next.text, "appended") {
			v = durable
		}
		isAtTime = isAtTime || v.Time == int64(stated)
		beginsEarlier = beginsEarlier || v.Time < int64(stated)
	}
	for _, blocked := range next.evidence.of(engine.TraceBlocked) { // its round began with an inquiry
		inquiries := r.own.sends("INQUIRE", "ASK", "POLL").on(blocked.Node).before(blocked)
		began := inquiries.sends("INQUIRE").last()
		if began == noEvent {
			began = inquiries.last()
		}
		beginsEarlier = beginsEarlier || began.Time < int64(stated)
		isExact := opening.has("by") || began.Time == int64(stated)
		r.require(isExact || !strings.HasPrefix(next.text, "asked the coordinator"), "%q began earlier", next.text)
	}
	r.require(isAtTime && (beginsEarlier || !opening.has("by")), "%q did not happen %s", next.text, opening.text)
}

// checkOmissions checks that the steps have the first phase, the decision, and the faults that hit them, unless
// they say that they are incomplete.
func (r *review) checkOmissions() {
	if strings.Contains(r.account.Text(), omission) || strings.Contains(r.account.Text(), " more") {
		return
	}
	if r.schedule.exist() { // it takes the place of a commit without faults, and has its outcome
		isOutcome := func(v *event) bool { return v == r.commitPoint() || v.Reason() == view.ReasonWriteConflict }
		isTold := slices.Concat(r.schedule, r.told).where(isOutcome).exist()
		r.require(r.account.Faults == nil && (isTold || !r.own.where(isOutcome).exist()), "the schedule hides the outcome")
		return
	}
	decision := r.records.appends("COMMIT", "COMMITTED", "ABORT", "ABORTED").where(not(isHeuristic)).first()
	undecided := r.own.before(decision).before(r.own.of(engine.TraceReply, view.ReplyAborted).first())
	needed := slices.Concat(
		undecided.sends("PREPARE", "ONEPHASE", "VALIDATE", "VOTE", "DECIDE").where(not(r.isRepeat)),
		r.records.before(undecided.last()),
		r.records.where(isHeuristic),
		r.committedParts(),
		r.records.appends("COMMIT"),
		undecided.of(engine.TraceSubmit, "ROLLBACK").provided(r.records.appends(view.RecordPreparedTxn).exist()),
		undecided.of(engine.TraceDeadlock),
		events{undecided.after(r.requests.sends("PREPARE").first()).of(engine.TraceTimeout).last()}.
			provided(r.requests.sends("PREPARE").exist() && !r.own.sends("DECIDE", "PRECOMMIT").exist()).after(noEvent),
		events{r.own.of(engine.TraceWait).last()}.before(decision).after(noEvent),
	)
	for _, prepared := range r.records.appends("PREPARED").where(not(isEntry)).where(r.isDurable) {
		needed = append(needed, r.shared.crashes(prepared.Node).after(prepared).before(undecided.last())...)
	}
	for _, v := range needed {
		r.require(slices.Contains(r.told, v), "no step has %s %s on %s", v.Event, v.Detail, v.Node)
	}
	for _, send := range undecided.sends("PREPARE", "ONEPHASE", "VOTE", "PRECOMMIT") {
		fault := r.faultOf(send)
		r.require(fault == noEvent || slices.Contains(r.account.Faults, fault.Seq), "Faults lacks what hit %s", send.Detail)
		if arrivals := r.own.ofMessage(send).arrivals(); len(arrivals) > 1 && !r.isRepeat(send) {
			r.require(slices.Contains(r.account.Faults, arrivals.last().Seq), "Faults lacks the duplicate of %s", send.Detail)
		}
	}
}
