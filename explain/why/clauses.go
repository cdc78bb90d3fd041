package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// clause describes one event of the lineage or, after merging, the events of several nodes that read alike.
//
// Its template is a predicate whose subject is who, as in "sent PREPARE to {whom}", or a whole sentence
// if there is no subject. "{was|were}" chooses by the number of the subject, or else of whom. Names of
// keys and transactions are in args, which fill the template's verbs, so they are never read as a template.
//
//	says(n1, "sent PREPARE to {whom}").to(n2)   n1 sent PREPARE to n2
//	sentence("{whom} {was|were} down").to(n2)   n2 was down; after merging, n2 and n3 were down
type clause struct {
	template  string
	args      []any
	opening   string // what precedes the subject, as in "When T2 needed bob,"
	situation string // follows the predicate of a crash, unless an earlier predicate shows it
	note      string // a template of a further sentence, which is dropped if words are short
	self      string // stands for whom on the node of the subject, if "itself" would read badly
	pronoun   string // stands for all of whom, if the sentence has just listed them
	who       []txntrace.Actor
	whom      []txntrace.Actor

	importance importance
	isTimed    bool // a timer may have caused it, so it begins with "At 100ms" if time has passed
	isInterval bool // it began before the time of its event
	isCrash    bool
	isBarrier  bool // it changes the state of nodes, so their clauses are not merged across it

	sources []*txntrace.Event // the events that it words: one, and those of the clauses merged into it
	causes  []*txntrace.Event // the nearest causes of those that have clauses of their own
	events  []uint64          // see Step
	ofOther *txntrace.Event   // see Step.OfOther
}

// importance says how readily a clause is dropped: epilogue first, then detail, routine, milestone and essential.
// The values have no order; routine is the default.
type importance uint8

const (
	routine   importance = iota // a step of the protocol
	milestone                   // a vote, a state on which the decision depends, or a part of a partial commit
	essential                   // a fault, or the reason for the outcome
	detail                      // is dropped without a notice of the omission
	epilogue                    // after the outcome is known everywhere
)

// says returns a clause with a subject, of which template is the predicate.
func says(who txntrace.Actor, template string, args ...any) *clause {
	return &clause{template: template, args: args, who: []txntrace.Actor{who}}
}

// sentence returns a clause without a subject, of which template is the whole text.
func sentence(template string, args ...any) *clause { return &clause{template: template, args: args} }

// source returns the first event that the clause words.
func (c *clause) source() *txntrace.Event { return c.sources[0] }

// to sets the actor that {whom} stands for.
func (c *clause) to(whom txntrace.Actor) *clause {
	c.whom = []txntrace.Actor{whom}
	return c
}

func (c *clause) as(i importance) *clause {
	c.importance = i
	return c
}

func (c *clause) timed() *clause {
	c.isTimed = true
	return c
}

func (c *clause) barrier() *clause {
	c.isBarrier = true
	return c
}

// showing adds the trace events of messages that have no clause of their own.
func (c *clause) showing(messages []*txntrace.Message) *clause {
	for _, m := range messages {
		c.events = append(c.events, m.Sent.Seq)
	}
	return c
}

// clauses returns the clauses of a lineage, in order.
func (w *writer) clauses() (list []*clause) {
	settledAt := w.SettledAt()
	end := w.LastRecord(view.RecordEnd)
	byEvent := map[*txntrace.Event]*clause{}
	for _, e := range w.lineage {
		c := w.clauseOf(e)
		if c == nil {
			continue
		}
		isEarlierLoss := func(other *clause) bool {
			return other.source().Type == txntrace.EventFailure && other.source().Fault == e.Fault
		}
		if e.EventKind() == engine.TraceLost && e.Msg.Is(view.MsgCommit, view.MsgAbort) && slices.ContainsFunc(list, isEarlierLoss) {
			c.importance = routine // it is dropped only after the clause of its send
		}
		isFaultOrElection := e.Fault != nil || e.Type == txntrace.EventNewLeader
		isRepeat := e.Type == txntrace.EventDuplicate || (e.Type == txntrace.EventSend && e.Msg.IsRepeatedDecision())
		isNeverEpilogue := isFaultOrElection || isRepeat || e.EventKind() == engine.TraceReply
		isOfLastPhase := e.Msg.Is(view.MsgAck) || e.RecordType() == view.RecordEnd
		leadsToEnd := isOfLastPhase && end != nil && e.Seq <= end.Seq
		if leadsToEnd && w.harm != nil && slices.ContainsFunc(w.Messages, w.isAbortAfterEnd) {
			c.importance = milestone // the clause of that answer refers to END
		} else if isOfLastPhase && c.importance == epilogue && w.FollowsRecovery(e) {
			c.importance = detail
		} else if e.Seq > settledAt && !isNeverEpilogue && w.harm == nil {
			c.importance = epilogue
		}
		c.sources = []*txntrace.Event{e}
		byEvent[e] = c
		list = append(list, c)
	}
	w.linkClauses(byEvent)
	return list
}

// linkClauses gives each clause its trace events, and its causes. An event without a clause
// belongs to the clause of the first event that it caused.
func (w *writer) linkClauses(byEvent map[*txntrace.Event]*clause) {
	claimed := map[*txntrace.Event]bool{}
	var claim func(c *clause, e *txntrace.Event)
	claim = func(c *clause, e *txntrace.Event) {
		precedesTxn := e.Type == txntrace.EventFault && e.Fault.PrecedesTxn
		isSilentRepeat := byEvent[e] == nil && e.Msg != nil && e.Msg.IsRepeatedRequest()
		hasOwnEvent := e.Seq != 0 && !precedesTxn
		if hasOwnEvent && !isSilentRepeat && !claimed[e] {
			c.events = append(c.events, e.Seq)
		}
		claimed[e] = true
		for _, cause := range w.CausesOf(e) {
			switch {
			case byEvent[cause] != nil:
				c.causes = append(c.causes, cause)
			case cause.Type == txntrace.EventDelivery && byEvent[cause.Msg.Sent] != nil:
				c.causes = append(c.causes, cause.Msg.Sent)
			default:
				claim(c, cause)
			}
		}
	}
	for _, e := range w.lineage {
		if c := byEvent[e]; c != nil {
			claim(c, e)
		}
	}
}

// clauseOf returns the clause of an event, or nil if the clauses of its effects imply it.
func (w *writer) clauseOf(e *txntrace.Event) *clause {
	switch e.Type {
	case txntrace.EventSend:
		return w.sendClause(e.Msg)
	case txntrace.EventDelivery:
		return w.abortInMemoryClause(e)
	case txntrace.EventDuplicate:
		if e.Msg.Is(view.MsgOutcome) && !e.Msg.CarriesOutcome() {
			return says(e.Msg.To, "got the answer %q twice", e.Msg.Status()).as(detail)
		}
		return says(e.Msg.To, "got %s twice", w.nounOf(e.Msg).indefinite).as(detail)
	case txntrace.EventFailure:
		if w.isToldWithLoss(e.Msg) {
			return w.lostInquiryClause(e.Msg)
		}
		return w.failureClause(e)
	case txntrace.EventRecord:
		c := w.recordClause(e.Record)
		if c.importance == routine && w.IsOverwritten(e.Record) {
			c.importance = milestone
		}
		c.isTimed = e.Record.Input != nil && e.Record.Input.Msg.IsDelayed()
		return c
	case txntrace.EventFault:
		return w.faultClause(e.Fault)
	case txntrace.EventRepair:
		return w.repairClause(e)
	case txntrace.EventNewLeader:
		format := "became leader of %s"
		if e.IsMove {
			format = "took over %s in a move"
		}
		c := says(txntrace.Actor{Node: e.Node}, format, e.Payload.Group).as(essential).timed().barrier()
		if e.Elected != nil {
			c.events = append(c.events, e.Elected.Seq)
		}
		return c
	case txntrace.EventMajority:
		return says(txntrace.Actor{Node: e.Node}, "had that %s on a majority of %s (the commit point)",
			e.Record.RecordType(), e.Record.Range).as(essential)
	case txntrace.EventNoQuorum:
		if w.isLaterIsolation(e) {
			return nil
		}
		if e.Node != "" && w.isInSummary[e] {
			return sentence("%s reached no quorum", e.Node).as(essential)
		}
		return w.noQuorumClause(e)
	case txntrace.EventUnseenVersion, txntrace.EventRead:
		return w.readClause(e)
	}
	return w.otherClause(e)
}

// otherClause returns the clause of an event that concerns no message, record or fault.
func (w *writer) otherClause(e *txntrace.Event) *clause {
	node := txntrace.Actor{Node: e.Node}
	txn := w.txnName()
	switch e.EventKind() {
	case engine.TraceWait:
		return w.waitClause(e)
	case engine.TraceOmission:
		return w.omissionClause(e)
	case engine.TraceDeadlock:
		return w.deadlockClause(e).as(essential)
	case engine.TraceDied:
		return w.deathClause(e).as(essential)
	case engine.TraceWounded:
		return w.woundClause(e).as(essential)
	case engine.TraceTimeout:
		return w.timeoutClause(e)
	case engine.TraceBlocked:
		return w.blockedClause(e)
	case engine.TracePoint: // readPoint keeps only view.PointTerminationStarted
		return says(node, "{became the|each became a} backup coordinator").as(essential).timed()
	case engine.TraceStepsDown:
		return says(node, "stepped down as leader").as(detail).timed()
	case engine.TraceLeaseExpired:
		return says(node, "released the locks of %s, whose coordinator had not replied for lock-lease", txn).
			as(essential).timed()
	case engine.TraceLockExpired:
		return sentence("the {lock|locks} on {whom} expired (lock-ttl)").to(node).as(essential).timed()
	case engine.TraceReply:
		return w.answerClause(e)
	case engine.TraceSubmit:
		if e.Statement() == "ROLLBACK TO" {
			return w.savepointClause(e)
		}
		if w.Coordinator.FirstRequest != nil || len(w.Records) > 0 { // otherwise the summary says everything
			return says(node, "received %s from a client", e.Statement()).as(essential)
		}
	case engine.TraceUncertainRead:
		return w.uncertaintyClause(e).as(essential)
	case engine.TraceCommitWait:
		if !w.HasEndedCommitWait(e) {
			return says(node, "began a wait of %s for commit_ts to pass in true time (commit wait)", phrase.Duration(e.Duration()))
		}
		return says(node, "had to wait %s, until it was sure that commit_ts had passed in true time (commit wait)",
			phrase.Duration(e.Duration()))
	case engine.TraceLeaseRead:
		return says(node, "served a read without asking a quorum: by its own clock, its lease of %s had %s left",
			e.Payload.Group, phrase.Duration(e.Duration()))
	}
	return nil
}

// savepointClause returns the clause of a ROLLBACK TO, or nil if that has undone no write.
func (w *writer) savepointClause(e *txntrace.Event) *clause {
	var keys []string
	for _, key := range w.UndoneWrites(e) {
		keys = append(keys, w.quote(key))
	}
	if keys == nil {
		return nil
	}
	effect := "undid only"
	if w.HasUnlockedAt(e) {
		effect = "gave up locks and undid"
	}
	return sentence("%s rolled back to a savepoint, which %s its later %s of %s", w.txnName(), effect,
		phrase.Form(len(keys), "write", "writes"), shortList(keys)).as(essential)
}

// timeoutClause returns the clause of a coordinator that gives up on a reply.
func (w *writer) timeoutClause(e *txntrace.Event) *clause {
	c := says(txntrace.Actor{Node: e.Node}, "stopped waiting for {whom}").to(txntrace.Actor{Node: e.Payload.Node}).as(essential)
	request := w.UnansweredRequest(e)
	if request == nil {
		return c.timed()
	}
	isRefused := request.Failure != nil && request.Failure.Fault.Kind == txntrace.FaultCrash
	if isRefused && request.Previous != nil && find(w.CausesOf(e), txntrace.EventNoQuorum) != nil {
		c.template = "gave up resending its request"
	} else if e.Payload.Node == e.Node && request.To.Range != "" {
		c.template = "(the coordinator) stopped waiting for the range %s"
		c.args = []any{request.To.Range}
	} else if request.Is(view.MsgPrepare, view.MsgPrecommit) {
		for _, m := range w.Unanswered(e.Seq) {
			if m.Kind == request.Kind {
				c.whom = append(c.whom, txntrace.Actor{Node: m.To.Node})
			}
		}
	}
	c.opening = "At " + time.Duration(e.Time).String()
	return c
}

// answerClause returns the clause of a reply to the client.
func (w *writer) answerClause(e *txntrace.Event) *clause {
	node := txntrace.Actor{Node: e.Node}
	switch {
	case e.Node == "": // the coordinator's crash has its clause
		return nil
	case e.ReplyType() == view.ReplyUnknown:
		return says(node, "told the client that the outcome is unknown")
	case e.ReplyType() == view.ReplyError && (w.isInSummary[e] || !w.needsReason(e)):
		return sentence("the statement failed")
	case e.ReplyType() == view.ReplyError:
		return sentence("a statement failed, because %s", w.reasonOfFailure(e)).as(essential)
	case e.ReplyType() == view.ReplyCommitted && w.SplitKind() == txntrace.LostCommit:
		return says(node, `told the client "committed"`).as(essential)
	case e.ReplyType() == view.ReplyRolledBack || e.ReplyType() == view.ReplyCommitted:
		return nil
	case w.isInSummary[e]:
		return says(node, "aborted %s", w.txnName())
	case w.needsReason(e):
		return says(node, "aborted %s, because %s", w.txnName(), w.reasonOfFailure(e)).as(essential)
	case w.Protocol == protocol.None && w.Coordinator.FirstRequest != nil:
		return says(node, "reported the failure to the client").as(detail)
	case !w.HasAskedForVotes():
		return says(node, "aborted %s", w.txnName()).as(detail)
	}
	return nil // the ABORT messages show it
}

// describeCycle returns the cycle of a deadlock, as in "T2 → T1 → T2".
func (w *writer) describeCycle(deadlock *txntrace.Event) string {
	var names []string
	for _, txn := range view.Items(deadlock.Payload.Path) {
		names = append(names, w.namer.Short(txn))
	}
	if len(names) > maxNames+1 {
		return fmt.Sprintf("of %d transactions", len(names))
	}
	start := max(slices.Index(names, w.txnName()), 0)
	names = slices.Concat(names[start:], names[:start+1])
	if w.isLinear {
		return "in which " + linear.WaitChain(names)
	}
	w.hasDrawnCycle = true
	return strings.Join(names, " → ")
}

// abortInMemoryClause returns the clause of a participant that aborts without a record, or nil for any
// other delivery.
func (w *writer) abortInMemoryClause(e *txntrace.Event) *clause {
	p := w.ByRange[e.Msg.To.Range]
	switch {
	case p == nil || !slices.Contains(p.Learnings, e):
		return nil
	case e.Msg.Is(view.MsgOutcome) && w.Protocol == protocol.Percolator:
		return rollClause(e.Msg.To, false)
	case isAnswer(e.Msg):
		return says(e.Msg.To, "aborted on %s", answerOf(e.Msg))
	case e.Msg.Is(view.MsgAbort) && p.Prepared.Seq > e.Msg.Sent.Seq:
		return says(e.Msg.To, "aborted when ABORT arrived").timed()
	}
	return says(e.Msg.To, "aborted")
}

// rollClause returns the clause of a Percolator secondary that follows its primary.
func rollClause(who txntrace.Actor, isForward bool) *clause {
	if isForward {
		return says(who, "rolled {its lock|their locks} forward")
	}
	return says(who, "rolled {its lock|their locks} back")
}

// isAnswer reports whether a message is told as an answer with the outcome. A coordinator and a participant on one
// node are told as one, so neither asks or answers the other.
func isAnswer(m *txntrace.Message) bool {
	isOfOwnCoordinator := m.IsFromCoordinator() && m.From.Node == m.To.Node
	return m.Is(view.MsgOutcome) && !isOfOwnCoordinator
}

// answerOf names an answer by its sender, as in "n4's answer".
func answerOf(m *txntrace.Message) string {
	switch {
	case m.From.Node == m.To.Node:
		return "that answer"
	case m.Request == nil:
		return m.From.Node + "'s decision"
	}
	return m.From.Node + "'s answer"
}

// describeAppend returns the predicate for a record. It says "logged" only of one that became durable in the
// ordinary way, and otherwise "appended".
func (w *writer) describeAppend(r *txntrace.Record) string {
	name := w.term(r.RecordType())
	logged := "logged " + name
	if name != r.RecordType() {
		logged += " (" + r.RecordType() + " in the WAL)"
	}
	switch {
	case r.IsUnforced():
		return "appended " + name + " without forcing it"
	case r.LeaderWithout != "": // it was committed, and a later leader has lost it
		return logged + ", which Raft committed"
	case w.IsOverwritten(r):
		return "appended " + name + ", which Raft never committed and has overwritten"
	case r.IsEntry() && r.IsLost:
		return "appended " + name + ", which Raft never committed"
	case r.IsEntry() && !r.IsDurable:
		return "appended " + name + ", which Raft has not committed"
	case r.DurableAt != nil && !r.WasUnsynced: // even if a corruption has destroyed it since
		return logged
	case r.WasUnsynced || r.IsLost:
		return "appended " + name
	case !r.IsDurable:
		return "appended " + name + ", which is not synced yet"
	}
	return logged
}

// recordClause returns the clause of a log record.
func (w *writer) recordClause(r *txntrace.Record) *clause {
	logged := w.describeAppend(r)
	if r.RecordType() == view.RecordCommit && r.IsDurable && w.Protocol == protocol.Percolator {
		logged += " for the primary lock"
	}
	switch {
	case r.RecordType() == view.RecordEnd && w.IsResumed():
		return says(r.By, logged).as(detail)
	case r.RecordType() == view.RecordEnd:
		return says(r.By, logged).as(epilogue)
	case r.IsHeuristic:
		return sentence("an operator %s %s on {whom}, without knowing the outcome", strings.ToLower(r.RecordType()), w.txnName()).
			to(r.By).as(essential).barrier()
	case r.Omission != nil && r.IsLost, r.RecordType() == view.RecordCommit && w.Omissions != nil && r != w.CommitPoint():
		return says(r.By, logged).as(essential)
	case r == w.CommitPoint() && w.Omits(safety.CommitQuorum):
		return says(r.By, logged+" without waiting for a majority of %s (the commit point)", r.Range).as(essential)
	case r == w.CommitPoint() && w.LateMajority() != nil:
		return says(r.By, "appended "+r.RecordType()).as(essential)
	case r == w.CommitPoint() && r.IsEntry():
		c := says(r.By, logged+" on a majority of %s (the commit point)", r.Range).as(essential)
		c.events = append(c.events, r.DurableAt.Seq)
		return c
	case r.RecordType() == view.RecordCommit && r.IsDurable && !r.WasUnsynced:
		return says(r.By, logged+" (the commit point)").as(essential)
	case r.RecordType() == view.RecordCommit, r.RecordType() == view.RecordAbort:
		return says(r.By, logged).as(essential)
	case r.RecordType() == view.RecordPreparedTxn:
		return says(r.By, logged+", so that only a client could decide").as(essential)
	case r.RecordType() == view.RecordPrecommitted:
		return says(r.By, logged).as(milestone)
	case r.IsOutcome() && r.By.Range != "":
		c := w.outcomeClause(r, logged)
		if w.Ending.State == txntrace.Split && c.importance == routine {
			return c.as(milestone)
		}
		return c
	}
	return says(r.By, logged)
}

// outcomeClause returns the clause of a participant's COMMITTED or ABORTED record.
func (w *writer) outcomeClause(r *txntrace.Record, logged string) *clause {
	p := w.ByRange[r.By.Range]
	isOnAnswer := r.Input != nil && isAnswer(r.Input.Msg)
	isOnePhaseCommit := r.Payload.IsOnePhase && w.Protocol != protocol.None
	switch {
	case p.Heuristic != nil && p.Heuristic.IsCommit() != r.IsCommit():
		return says(r.By, "learned the opposite decision, and left {its|their} data as it was").as(essential)
	case w.Protocol == protocol.None && r.IsCommit() && !r.HasWrites():
		return says(r.By, logged+" for a part without writes")
	case r.Backup != nil:
		return says(r.By, w.findingOfBackup(r)+", so {it|they} "+logged).showing(w.RoundBefore(r.Event)).as(essential)
	case r.IsAnchorTimeout():
		return says(r.By, "was the anchor and had no decision, so it "+logged).as(essential)
	case r.Input.IsPeerInquiry():
		return says(r.By, w.stateWhenAsked(p, r)+", so {it|they} "+logged).as(essential)
	case r.Input != nil && r.Input.Msg.Is(view.MsgWithdraw):
		return says(r.By, "had not committed %s, so it "+logged, w.txnName()).as(essential)
	case isOnAnswer && w.Protocol == protocol.Percolator && r.IsDurable:
		return rollClause(r.By, r.IsCommit())
	case isOnAnswer:
		return says(r.By, logged+" on %s", answerOf(r.Input.Msg))
	case isOnePhaseCommit && r.IsDurable && !r.WasUnsynced:
		return says(r.By, logged+" (the commit point)").as(essential)
	}
	return says(r.By, logged)
}

// findingOfBackup returns a template that says why a backup coordinator logged its decision.
func (w *writer) findingOfBackup(r *txntrace.Record) string {
	switch {
	case !r.IsCommit() && w.IgnoredPrecommits(r) != nil:
		return "did not count a PRECOMMITTED participant that had crashed"
	case !r.IsCommit():
		return "reached no PRECOMMITTED participant"
	case w.IsPrecommitted(r.Range, r.Backup.Seq):
		return "{was|were} PRECOMMITTED"
	}
	return "found a PRECOMMITTED participant"
}

// stateWhenAsked says why a participant logged ABORTED when a peer asked it.
func (w *writer) stateWhenAsked(p *txntrace.Participant, r *txntrace.Record) string {
	hasVotedNo := p.HasRejected() && p.Vote.Seq < r.Seq
	switch {
	case r.IsOfAnchor && w.Protocol == protocol.Percolator && r.Input.Msg.From == r.By:
		return "found it uncommitted"
	case r.IsOfAnchor && w.Protocol == protocol.Percolator:
		return "had not committed the primary lock"
	case r.IsOfAnchor:
		return "was the anchor and had no decision"
	case hasVotedNo:
		return "had voted no"
	case p.Prepared != nil && !p.Prepared.IsLost:
		return "had already aborted"
	case p.Prepared != nil && p.Prepared.IsUnforced() && p.Vote != nil:
		return "had forgotten {its|their} vote"
	}
	return "had not voted"
}
