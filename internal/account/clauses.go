package account

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/protocol/timestamp"
	"conclave/internal/text/phrase"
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
	who       []actor
	whom      []actor

	partition *fault   // that the text names with its groups
	election  string   // of a new leader: the whole clause
	elections []string // of a crash: the clauses of the new leaders that follow it

	importance importance
	isTimed    bool // a timer may have caused it, so it begins with "After 100ms" if time has passed
	isBarrier  bool // it changes the state of nodes, so their clauses are not merged across it

	time       int64
	events     []uint64
	causes     []*clause
	mergedInto *clause
}

// importance says how readily a clause is dropped: epilogue first, then detail, routine and essential.
// The values have no order; routine is the default.
type importance uint8

const (
	routine   importance = iota // a step of the protocol
	essential                   // a fault, or the reason for the outcome
	detail                      // is dropped without a notice of the omission
	epilogue                    // after the outcome is known everywhere
)

// says returns a clause with a subject, of which template is the predicate.
func says(who actor, template string, args ...any) *clause {
	return &clause{template: template, args: args, who: []actor{who}}
}

// sentence returns a clause without a subject, of which template is the whole text.
func sentence(template string, args ...any) *clause { return &clause{template: template, args: args} }

// to sets the actor that {whom} stands for.
func (c *clause) to(whom actor) *clause {
	c.whom = []actor{whom}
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
func (c *clause) showing(messages []*message) *clause {
	for _, m := range messages {
		c.events = append(c.events, m.sent.Seq)
	}
	return c
}

// clauses returns the clauses of a lineage, in order.
func (h *history) clauses(end *ending, events []*event) (list []*clause) {
	settledAt := h.settledAt(end)
	byEvent := map[*event]*clause{}
	for _, e := range events {
		c := h.clauseOf(e)
		if c == nil {
			continue
		}
		isFault := e.fault != nil && e.kind != kindRepair
		isNeverEpilogue := isFault || e.kind == kindDuplicate || e.What == engine.TraceReply
		if e.Seq > settledAt && !isNeverEpilogue {
			c.importance = epilogue
		}
		c.time = e.Time
		byEvent[e] = c
		list = append(list, c)
	}
	h.linkClauses(events, byEvent)
	return list
}

// linkClauses gives each clause its trace events, and the clauses that caused it. An event without a clause
// belongs to the clause of the first event that it caused.
func (h *history) linkClauses(events []*event, byEvent map[*event]*clause) {
	claimed := map[*event]bool{}
	var claim func(c *clause, e *event)
	claim = func(c *clause, e *event) {
		precedesTxn := e.kind == kindFault && e.fault.precedesTxn
		isSilentRepeat := byEvent[e] == nil && e.msg != nil && e.msg.isRepeatedRequest()
		hasOwnEvent := e.Seq != 0 && !precedesTxn && e.kind != kindNoQuorum
		if hasOwnEvent && !isSilentRepeat && !claimed[e] {
			c.events = append(c.events, e.Seq)
		}
		claimed[e] = true
		for _, cause := range h.causesOf(e) {
			switch {
			case cause == nil:
			case byEvent[cause] != nil:
				c.causes = append(c.causes, byEvent[cause])
			case cause.kind == kindDelivery && byEvent[cause.msg.sent] != nil:
				c.causes = append(c.causes, byEvent[cause.msg.sent])
			default:
				claim(c, cause)
			}
		}
	}
	for _, e := range events {
		if c := byEvent[e]; c != nil {
			claim(c, e)
		}
	}
}

// clauseOf returns the clause of an event, or nil if the clauses of its effects imply it.
func (h *history) clauseOf(e *event) *clause {
	switch e.kind {
	case kindSend:
		return h.sendClause(e.msg)
	case kindDelivery:
		return h.abortInMemoryClause(e)
	case kindDuplicate:
		return says(e.msg.to, "got %s twice", nounOf(e.msg).indefinite()).as(detail)
	case kindFailure:
		return h.failureClause(e)
	case kindRecord:
		return h.recordClause(e.rec)
	case kindFault:
		return h.faultClause(e.fault)
	case kindRepair:
		return repairClause(e)
	case kindNewLeader:
		c := says(actor{node: e.Node}, "became leader of %s", e.Says.Who).as(essential).timed().barrier()
		c.election = h.render(c)
		return c
	case kindNoQuorum:
		return sentence("%s", h.describeNoQuorum(e)).showing(e.unserved).as(essential)
	case kindUnseenVersion:
		p := &e.Payload
		return sentence("%s read at its snapshot %s, so it did not see the newer version %s of %s, which %s wrote",
			h.txnName(), timestamp.Format(p.Snapshot), timestamp.Format(p.Version), quote(p.Key), h.writerName(p.Other)).
			showing([]*message{e.msg}).as(essential)
	}
	return h.otherClause(e)
}

// otherClause returns the clause of an event that concerns no message, record or fault.
func (h *history) otherClause(e *event) *clause {
	node := actor{node: e.Node}
	txn := h.txnName()
	key := quote(e.Says.Key)
	switch e.What {
	case engine.TraceWait:
		return h.waitClause(e)
	case engine.TraceDeadlock:
		return sentence("that closed the wait-for cycle %s. %s, so it was the victim", h.describeCycle(e),
			h.describeVictim(e)).as(essential)
	case engine.TraceDied:
		return sentence("%s is younger than %s, so it died instead of waiting", txn, h.nameOf(e.Says.Who)).as(essential)
	case engine.TraceWounded:
		return sentence("%s blocked the older %s at %s, so it was wounded", txn, h.nameOf(e.Says.Who), key).as(essential)
	case engine.TraceTimeout:
		return h.timeoutClause(e)
	case engine.TraceBlocked:
		return h.blockedClause(e)
	case engine.TracePoint: // readPoint keeps only view.PointTerminationStarted
		return says(node, "{became the|each became a} backup coordinator").as(essential)
	case engine.TraceLeaseExpired:
		return says(node, "released the locks of %s, whose coordinator had not replied for lock-lease", txn).
			as(essential).timed()
	case engine.TraceLockExpired:
		return sentence("the {lock|locks} on {whom} expired (lock-ttl)").to(node).as(essential).timed()
	case engine.TraceReply:
		return h.answerClause(e)
	case engine.TraceSubmit:
		if h.coordinator.firstRequest != nil { // otherwise the summary says everything
			return says(node, "received %s from a client", e.Word).as(essential)
		}
	}
	return h.clockClause(e)
}

// waitClause returns the clause of a request that met a lock.
func (h *history) waitClause(e *event) *clause {
	verb := "had to wait for"
	hasDied := h.last(now, func(other *event) bool { return other.What == engine.TraceDied }) != nil
	if hasDied || h.lastResult().isErrorFor(reasonLocked) {
		verb = "needed"
	}
	if e.Says.Who == "" { // it could share the lock, but is behind a waiting writer
		return sentence("%s "+verb+" %s on %s, behind a waiting writer", h.name(e.Txn), quote(e.Says.Key), e.Node)
	}
	return sentence("%s "+verb+" %s on %s, which %s held", h.name(e.Txn), quote(e.Says.Key), e.Node, h.namesOf(e.Says.Who))
}

// timeoutClause returns the clause of a coordinator that gives up on a reply.
func (h *history) timeoutClause(e *event) *clause {
	c := says(actor{node: e.Node}, "stopped waiting for {whom}").to(actor{node: e.Says.Who}).as(essential)
	request := h.unansweredRequest(e)
	if request == nil {
		return c.timed()
	}
	if e.Says.Who == e.Node && request.to.rng != "" {
		c.template = "stopped waiting for the range %s"
		c.args = []any{request.to.rng}
	} else {
		c.whom = append(c.whom, h.silentNodes(request.kind, e.Seq)...)
	}
	c.opening = strings.TrimSpace(openingAfter(e.Time - request.first().sent.Time))
	return c
}

// clockClause returns the clause of an event that depends on a clock, or nil for any other.
func (h *history) clockClause(e *event) *clause {
	node := actor{node: e.Node}
	switch e.What {
	case engine.TraceUncertainRead:
		consequence := "It had already read at its snapshot, so it could not take a later one"
		if e.Says.Status == view.UncertainRestart {
			consequence = "It had read nothing yet, so it took a later snapshot and read again"
		}
		return sentence("%s found a version of %s in its uncertainty interval, which a node with a faster clock "+
			"may have committed before %[1]s began. %[3]s", h.txnName(), quote(e.Says.Key), consequence).as(essential)
	case engine.TraceCommitWait:
		return says(node, "had to wait %s, until commit_ts had passed on every clock (commit wait)",
			phrase.Duration(time.Duration(e.Says.Count)))
	case engine.TraceLeaseRead:
		return says(node, "served a read without asking a quorum: by its own clock, its lease of %s had %s left",
			e.Says.Who, phrase.Duration(time.Duration(e.Says.Count)))
	}
	return nil
}

// answerClause returns the clause of a reply to the client.
func (h *history) answerClause(e *event) *clause {
	node := actor{node: e.Node}
	hasCause := slices.ContainsFunc(h.causesOf(e), func(cause *event) bool { return cause != nil })
	isWait := e.Says.Why == reasonLocked || e.Says.Why == reasonLockTimeout
	switch {
	case e.Node == "": // the coordinator's crash has its clause
		return nil
	case e.Word == view.ReplyUnknown:
		return says(node, "told the client that the outcome is unknown")
	case e.Word == view.ReplyError && hasCause && !isWait:
		return sentence("the statement failed")
	case e.Word == view.ReplyError:
		return sentence("a statement failed, because %s", plainReason(e.Says.Why)).as(essential)
	case e.Word == view.ReplyRolledBack || e.Word == view.ReplyCommitted:
		return nil
	case !hasCause || isWait:
		return says(node, "aborted %s, because %s", h.txnName(), plainReason(e.Says.Why)).as(essential)
	case h.protocol == protocol.None:
		return says(node, "reported the failure to the client").as(detail)
	case h.coordinator.firstRequest == nil || !h.coordinator.firstRequest.msg.is(view.MsgPrepare):
		return says(node, "aborted %s", h.txnName()).as(detail)
	}
	return nil // the ABORT messages show it
}

// describeCycle returns the cycle of a deadlock, as in "T2 → T1 → T2".
func (h *history) describeCycle(deadlock *event) string {
	var names []string
	for name := range strings.FieldsSeq(deadlock.Says.Who) {
		names = append(names, h.nameOf(name))
	}
	names = slices.Compact(names)
	if len(names) > 1 && names[0] == names[len(names)-1] {
		names = names[:len(names)-1]
	}
	if len(names) > maxNames+1 {
		return fmt.Sprintf("of %d transactions", len(names))
	}
	start := max(slices.Index(names, h.txnName()), 0)
	return strings.Join(slices.Concat(names[start:], names[:start+1]), " → ")
}

func (h *history) describeVictim(deadlock *event) string {
	if deadlock.Says.Why == protocol.VictimByPriority {
		return h.txnName() + " had the lowest priority in it"
	}
	return h.txnName() + " was the youngest in it"
}

// abortInMemoryClause returns the clause of a participant that aborts without a record, or nil for any
// other delivery.
func (h *history) abortInMemoryClause(e *event) *clause {
	p := h.byRange[e.msg.to.rng]
	switch {
	case p == nil || !slices.Contains(p.learnings, e):
		return nil
	case e.msg.is(view.MsgOutcome) && h.protocol == protocol.Percolator:
		return rollClause(e.msg.to, false)
	case e.msg.is(view.MsgOutcome):
		return says(e.msg.to, "aborted on %s", answerOf(e.msg))
	}
	return says(e.msg.to, "aborted")
}

// rollClause returns the clause of a Percolator secondary that follows its primary.
func rollClause(who actor, isForward bool) *clause {
	if isForward {
		return says(who, "rolled {its lock|their locks} forward")
	}
	return says(who, "rolled {its lock|their locks} back")
}

// answerOf names an answer by its sender, as in "n4's answer".
func answerOf(m *message) string {
	switch {
	case m.from.node == m.to.node:
		return "that answer"
	case m.request == nil:
		return m.from.node + "'s decision"
	}
	return m.from.node + "'s answer"
}

// describeAppend returns the predicate for a record. It says "logged" only of one that became durable in the
// ordinary way, and otherwise "appended".
func describeAppend(r *record) string {
	switch {
	case r.isEntry() && r.isLost:
		return "appended " + r.Word + ", which Raft never committed"
	case r.isEntry() && !r.isDurable:
		return "appended " + r.Word + ", which Raft has not committed"
	case r.corruption != nil && !r.wasUnsynced: // it was durable until then
		return "logged " + r.Word
	case r.wasUnsynced || r.isLost:
		return "appended " + r.Word
	case !r.isDurable:
		return "appended " + r.Word + ", which is not synced yet"
	}
	return "logged " + r.Word
}

// recordClause returns the clause of a log record.
func (h *history) recordClause(r *record) *clause {
	logged := describeAppend(r)
	switch {
	case r.Word == view.RecordEnd && h.isResumed():
		return says(r.by, logged).as(detail)
	case r.Word == view.RecordEnd:
		return says(r.by, logged).as(epilogue)
	case r.isHeuristic && r.isCommit():
		return sentence("an operator committed %s on {whom}, without knowing the outcome", h.txnName()).
			to(r.by).as(essential).barrier()
	case r.isHeuristic:
		return sentence("an operator aborted %s on {whom}, without knowing the outcome", h.txnName()).
			to(r.by).as(essential).barrier()
	case r.Word == view.RecordCommit && r.isDurable && !r.wasUnsynced:
		return says(r.by, logged+" (the commit point)").as(essential)
	case r.Word == view.RecordCommit, r.Word == view.RecordAbort:
		return says(r.by, logged).as(essential)
	case r.Word == view.RecordPreparedTxn:
		return says(r.by, logged+", so that only a client could decide").as(essential)
	case r.isOutcome() && r.by.rng != "":
		return h.outcomeClause(r, logged)
	}
	return says(r.by, logged)
}

// outcomeClause returns the clause of a participant's COMMITTED or ABORTED record.
func (h *history) outcomeClause(r *record, logged string) *clause {
	p := h.participant(r.by.rng)
	isOnAnswer := r.input != nil && r.input.msg.is(view.MsgOutcome)
	isOnePhaseCommit := r.Says.Status == view.StatusOnePhase && h.protocol != protocol.None
	switch {
	case p.heuristic != nil && p.heuristic.isCommit() != r.isCommit():
		return says(r.by, "learned the opposite decision, and left {its|their} data as it was").as(essential)
	case h.protocol == protocol.None && r.isCommit() && !r.hasWrites():
		return says(r.by, logged+" for a part without writes")
	case r.backup != nil && r.isCommit() && h.isPrecommitted(p.rng, r.backup.Seq):
		return says(r.by, "was PRECOMMITTED, so it "+logged).showing(h.roundBefore(r.event)).as(essential)
	case r.backup != nil && r.isCommit():
		return says(r.by, "found a PRECOMMITTED participant, so it "+logged).showing(h.roundBefore(r.event)).as(essential)
	case r.backup != nil:
		return says(r.by, "reached no PRECOMMITTED participant, so it "+logged).showing(h.roundBefore(r.event)).
			as(essential)
	case r.isAnchorTimeout():
		return says(r.by, "was the anchor and had no decision, so it "+logged).as(essential)
	case r.input.isPeerInquiry():
		return says(r.by, h.stateWhenAsked(p, r)+", so {it|they} "+logged).as(essential)
	case r.input != nil && r.input.msg.is(view.MsgWithdraw):
		return says(r.by, "had not committed, so it "+logged).as(essential)
	case isOnAnswer && h.protocol == protocol.Percolator && r.isDurable:
		return rollClause(r.by, r.isCommit())
	case isOnAnswer:
		return says(r.by, logged+" on %s", answerOf(r.input.msg))
	case isOnePhaseCommit && r.isDurable && !r.wasUnsynced:
		return says(r.by, "found no conflict, and "+logged+" (the commit point)").as(essential)
	}
	return says(r.by, logged)
}

// stateWhenAsked says why a participant logged ABORTED when a peer asked it.
func (h *history) stateWhenAsked(p *participant, r *record) string {
	hasVotedNo := p.hasRejected() && p.vote.Seq < r.Seq
	switch {
	case r.isOfAnchor && h.protocol == protocol.Percolator && r.input.msg.from == r.by:
		return "found it uncommitted"
	case r.isOfAnchor && h.protocol == protocol.Percolator:
		return "had not committed the primary lock"
	case r.isOfAnchor:
		return "was the anchor and had no decision"
	case hasVotedNo:
		return "had voted no"
	case p.prepared != nil && !p.prepared.isLost:
		return "had already aborted"
	}
	return "had not voted"
}
