package why

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// This file words faults, their repairs, and the failures of messages. A function that returns a clause
// words a step; see the type clause for templates such as "{whom} {was|were} down". A describe function
// returns text that can follow "because" in the summary. A barrier is a clause that changes the state of
// nodes, so their clauses are not merged across it.

// faultClause returns the clause of a fault, as in "n1 crashed before it had decided". It returns nil for
// a fault that failureClause names instead: a drop, a delay, a partition that lost a message or ended a quorum,
// or a crash before the transaction began.
func (w *writer) faultClause(f *txntrace.Fault) *clause {
	isItsFailure := func(e *txntrace.Event) bool {
		return (e.Type == txntrace.EventFailure && e.Fault == f) || slices.Contains(e.QuorumFaults, f)
	}
	switch {
	case f.Kind == txntrace.FaultPartition && !w.has(isItsFailure): // it has only caused an election
		return w.originClause(f.Event).as(essential).barrier()
	case slices.Contains(w.ElectionDelays(), f.Event):
		link := f.Event.Payload.Link
		return sentence("the link from %s to %s was delayed by %s", link.From, link.To, link.Delay).as(essential)
	case f.Kind == txntrace.FaultCorruption:
		return sentence("the %s {record|records} on {whom} {was|were} corrupted", w.term(f.Corrupt.RecordType())).
			to(txntrace.Actor{Node: f.Event.Node}).as(essential).barrier()
	case f.Kind != txntrace.FaultCrash || f.PrecedesTxn:
		return nil
	}
	c := w.crashClause(f).as(essential).barrier()
	isShownByEarlierSteps := f.Situation.Stage >= txntrace.AfterLogging
	if isShownByEarlierSteps || w.isInSummary[f.Event] {
		c.situation = ""
	}
	if f.Event == w.Coordinator.Abort && len(w.Records) == 0 { // no other step shows its role
		c.template = "was the coordinator, and " + c.template
	}
	return c
}

// repairClause returns the clause of a restart, as in "n2 restarted in doubt", or of the end of a partition.
func (w *writer) repairClause(e *txntrace.Event) *clause {
	f := e.Fault
	switch {
	case f.Kind == txntrace.FaultCrash && f.Restart == nil: // its recovery has not finished
		return says(txntrace.Actor{Node: e.Node}, "began to restart").barrier()
	case f.Kind == txntrace.FaultCrash:
		return says(txntrace.Actor{Node: e.Node}, w.describeRestart(f.Restart)).as(essential).barrier()
	case e.Event == view.EventHeal:
		return sentence("the partition was healed").barrier()
	}
	return sentence("the partition changed to %s", sidesOf(e)).barrier()
}

// failureClause returns the clause of a message that did not arrive in time, as in "the vote of n2 was
// lost", or nil if the message needs no mention.
func (w *writer) failureClause(e *txntrace.Event) *clause {
	m := e.Msg
	f := e.Fault
	switch f.Kind {
	case txntrace.FaultDrop:
		return w.fateClause(m, "lost")
	case txntrace.FaultPartition:
		if w.isIsolatedBy(f) {
			return nil
		}
		return w.fateClause(m, "lost in %s", "the partition "+sidesOf(f.Event))
	case txntrace.FaultDelay:
		return w.fateClause(m, "delayed by %s", f.Event.Payload.Link.Delay)
	}
	// The fault is a crash of the receiver.
	isRequest := m.IsFromCoordinator() && (m.ExpectsReply() || m.Is(view.MsgAbort))
	receiver := txntrace.Actor{Node: m.To.Node}
	switch {
	case m.IsRaft:
		return nil
	case !isRequest && f.PrecedesTxn:
		return sentence("{whom} {was|were} down").to(receiver).as(essential)
	case !isRequest, m.From.Node == m.To.Node: // the clause of the crash implies it
		return nil
	case e.Seq == f.Event.Seq: // the message was in flight at the crash
		return w.fateClause(m, "lost in that crash").as(detail)
	case f.PrecedesTxn:
		return sentence("{whom} {was|were} down, and did not get %s", w.nounOf(m).definite).to(receiver).as(essential)
	}
	return sentence("{whom} {was|were} down, and did not get %s", w.nounOf(m).definite).to(receiver).as(detail)
}

// isIsolatedBy reports whether the lineage says that a partition has kept the coordinator from a quorum. That
// implies the loss of the messages across it.
func (w *writer) isIsolatedBy(partition *txntrace.Fault) bool {
	return len(w.isolations(partition)) > 0
}

// isolations returns the events of the lineage in which a partition keeps the coordinator from the quorum of a range.
func (w *writer) isolations(partition *txntrace.Fault) []*txntrace.Event {
	return slices.DeleteFunc(slices.Clone(w.lineage), func(e *txntrace.Event) bool {
		return e.Node == "" || !slices.Contains(e.QuorumFaults, partition)
	})
}

// isLaterIsolation reports whether the clause of an earlier event has an EventNoQuorum too.
func (w *writer) isLaterIsolation(e *txntrace.Event) bool {
	return e.Node != "" && w.isolations(e.QuorumFaults[0])[0] != e
}

// noQuorumClause words an event of EventNoQuorum: "the range r1 had no quorum with n2 and n3 down".
func (w *writer) noQuorumClause(e *txntrace.Event) *clause {
	if e.Node != "" {
		c := sentence("%s could not reach a quorum of the {range|ranges} {whom} in the partition %s", e.Node,
			sidesOf(e.QuorumFaults[0].Event)).to(asActor(e.Range))
		for _, other := range w.isolations(e.QuorumFaults[0]) {
			c.whom = append(c.whom, asActor(other.Range))
		}
		return c.as(essential)
	}
	var down []txntrace.Actor
	var reasons []string
	for _, f := range e.QuorumFaults {
		if f.Kind == txntrace.FaultCrash {
			down = append(down, txntrace.Actor{Node: f.Event.Node})
		} else {
			reasons = append(reasons, "in the partition "+sidesOf(f.Event))
		}
	}
	if down != nil {
		reasons = append(reasons, "with "+w.names(down)+" down")
	}
	return sentence("the {range|ranges} {whom} had no quorum %s", strings.Join(reasons, ", ")).to(asActor(e.Range)).as(essential)
}

// crashClause returns the clause of a crash, with its situation.
func (w *writer) crashClause(f *txntrace.Fault) *clause {
	node := txntrace.Actor{Node: f.Event.Node}
	switch {
	case f.PrecedesTxn:
		return says(node, "{was|were} down")
	case f.IsSyncFailure:
		return says(node, "crashed when a sync of {its|their} disk failed")
	}
	c := says(node, "crashed")
	c.isCrash = true
	peers := w.expand(&clause{who: c.who, whom: f.Situation.Peers}, "{whom}", nil)
	fields := strings.NewReplacer("$word", w.term(f.Situation.Word), "$peers", peers, "$txn", w.txnName())
	c.situation = fields.Replace(stageTemplates[f.Situation.Stage])
	return c
}

// stageTemplates words the stages of a crash. $word and $peers stand for the fields of the situation.
var stageTemplates = map[txntrace.Stage]string{
	txntrace.WhileOpen:           "while $txn was open",
	txntrace.WhileLocking:        "while {it|they} held locks of $txn",
	txntrace.WhileWaiting:        "while $txn was waiting there",
	txntrace.DuringCommit:        "during the commit",
	txntrace.BeforeRequest:       "before it had sent any request",
	txntrace.BeforePrepare:       "before it had asked $peers to vote",
	txntrace.BeforeAsking:        "before it had asked $peers to commit",
	txntrace.BeforeVote:          "before {it|they} had voted",
	txntrace.BeforeDecision:      "before it had decided",
	txntrace.BeforeAskingPrimary: "before it had asked to commit the primary lock",
	txntrace.BeforePrimaryCommit: "before it had committed the primary lock",
	txntrace.BeforeLogging:       "before {it|they} had logged $word",
	txntrace.BeforeSync:          "before {its|their} $word record was synced",
	txntrace.BeforeMajority:      "before a majority had confirmed $word",
	txntrace.BeforeSending:       "before it had sent $word",
	txntrace.BeforePrecommit:     "before it had sent PRECOMMIT to another site",
	txntrace.BeforeAck:           "before {it|they} had acknowledged",
	txntrace.BeforeReply:         "before {it|they} had replied",
	txntrace.BeforeResult:        "before it had replied to the client",
	txntrace.AfterLogging:        "after {it|they} had logged $word",
	txntrace.AfterVote:           "after {its yes vote|their yes votes}",
	txntrace.AfterPrecommit:      "after it had sent PRECOMMIT to $peers",
	txntrace.AfterAskingPrimary:  "after it had asked to commit the primary lock",
	txntrace.AfterAskingAnchor:   "after it had sent its decision to the anchor range",
}

// describeRestart returns a predicate such as "restarted in doubt".
func (w *writer) describeRestart(r *txntrace.Restart) string {
	var details []string
	if r.IsInDoubt {
		details = append(details, " in doubt")
	}
	if found := w.describeLog(r); found != "" {
		details = append(details, " "+found)
	}
	return "restarted" + strings.Join(details, ",")
}

// describeLog describes a restarted node's log, as in "with COMMIT in its log", or returns "".
func (w *writer) describeLog(restart *txntrace.Restart) string {
	for _, r := range slices.Backward(restart.Lost) {
		if r.Corruption != nil {
			return "without that record, which it took for a torn write"
		}
		if r.RecordType() != view.RecordEnd {
			return "without the " + w.term(r.RecordType()) + " record"
		}
	}
	switch restart.Finding {
	case txntrace.NoFinding:
		return ""
	case txntrace.FoundDecision:
		return "with " + restart.Decision.RecordType() + " in its log"
	case txntrace.FoundPreparedTxn:
		return "with " + view.RecordPreparedTxn + " in its log"
	}
	return "with no decision in its log"
}

// shortenPartitions replaces "the partition n1 n2 | n3" by "that partition" after its first mention in the steps.
// That first mention leaves out the sides if the summary has them.
func (w *writer) shortenPartitions(clauses []*clause) {
	named := map[*txntrace.Fault]bool{}
	for _, c := range clauses {
		e := c.source()
		for _, f := range e.QuorumFaults {
			named[f] = true
		}
		if e.Type != txntrace.EventFailure || e.Fault.Kind != txntrace.FaultPartition {
			continue
		}
		if named[e.Fault] {
			c.args = []any{"that partition"}
		} else if w.isInSummary[e] && w.isOnlyPartition(e.Fault) {
			c.args = []any{"the partition"}
		}
		named[e.Fault] = true
	}
}

// isOnlyPartition reports whether no other partition has affected the transaction.
func (w *writer) isOnlyPartition(partition *txntrace.Fault) bool {
	affecting := txntrace.FaultsAmong(w.lineage)
	return !slices.ContainsFunc(w.Faults, func(f *txntrace.Fault) bool {
		return f.Kind == txntrace.FaultPartition && f != partition && slices.Contains(affecting, f.Event.Seq)
	})
}

// describeCorruptLoss words the loss of a corrupt record for the summary.
func (w *writer) describeCorruptLoss(r *txntrace.Record) string {
	if r.IsEntry() {
		return fmt.Sprintf("the %s record of %s was corrupted, and %s became leader of %s without that entry",
			w.term(r.RecordType()), r.Corruption.Event.Node, r.LeaderWithout, r.Range)
	}
	return fmt.Sprintf("the %s record of %s was corrupted, and recovery dropped it", w.term(r.RecordType()), r.Node)
}
