package account

import (
	"slices"
	"strings"

	"conclave/engine/view"
)

// This file words faults, their repairs, and the failures of messages. A function that returns a clause
// words a step; see the type clause for templates such as "{whom} {was|were} down". A describe function
// returns text that can follow "because" in the summary. A barrier is a clause that changes the state of
// nodes, so their clauses are not merged across it.

// faultClause returns the clause of a fault, as in "n1 crashed before it had decided". It returns nil for
// a fault that failureClause names instead: a drop, a delay, a partition that lost a message, or a crash
// before the transaction began.
func (h *history) faultClause(f *fault) *clause {
	node := actor{node: f.event.Node}
	switch {
	case f.kind == faultPartition && !h.hasFailure(f): // it has only caused an election, or ended a quorum
		return sentence("the network was partitioned into %s", f.event.Says.Who).as(essential).barrier()
	case f.kind == faultCorruption:
		return sentence("the %s record on {whom} was corrupted", f.corrupt.Word).to(node).as(essential).barrier()
	case f.kind != faultCrash || f.precedesTxn:
		return nil
	case f.isSyncFailure:
		return says(node, "crashed when a sync of its disk failed").as(essential).barrier()
	}
	c := says(node, "crashed").as(essential).barrier()
	if !strings.HasPrefix(f.situation, "after ") { // the earlier steps show what it had done
		c.situation = f.situation
	}
	return c
}

// hasFailure reports whether the lineage has a message that a fault kept from arriving.
func (h *history) hasFailure(f *fault) bool {
	for _, m := range h.messages {
		if m.failure != nil && m.failure.fault == f && m.failure.isInLineage {
			return true
		}
	}
	return false
}

// repairClause returns the clause of a restart, as in "n2 restarted in doubt", or of the end of a partition.
func repairClause(e *event) *clause {
	f := e.fault
	switch {
	case f.kind == faultCrash && f.restart == "": // its recovery has not finished
		return says(actor{node: e.Node}, "began to restart").barrier()
	case f.kind == faultCrash:
		return says(actor{node: e.Node}, f.restart).as(essential).barrier()
	case e.Event == view.EventHeal:
		return sentence("the partition was healed").barrier()
	}
	return sentence("the partition changed to %s", e.Says.Who).barrier()
}

// failureClause returns the clause of a message that did not arrive in time, as in "the vote of n2 was
// lost", or nil if the message needs no mention.
func (h *history) failureClause(e *event) *clause {
	m := e.msg
	f := e.fault
	subject, whom := subjectOf(m)
	switch f.kind {
	case faultDrop:
		return sentence(subject + " {was|were} lost").to(whom).as(essential)
	case faultPartition:
		c := sentence(subject+" {was|were} lost in the partition %s", f.event.Says.Who).to(whom).as(essential)
		c.partition = f
		return c
	case faultDelay:
		return sentence(subject+" {was|were} delayed by %s", f.event.Says.Value).to(whom).as(essential)
	}
	// The fault is a crash of the receiver.
	isRequest := m.isFromCoordinator() && (m.expectsReply() || m.is(view.MsgAbort))
	receiver := actor{node: m.to.node}
	switch {
	case m.isRaft:
		return nil
	case !isRequest && f.precedesTxn:
		return sentence("{whom} {was|were} down").to(receiver).as(essential)
	case !isRequest, m.from.node == m.to.node: // the clause of the crash implies it
		return nil
	case e.Seq == f.event.Seq: // the message was in flight at the crash
		return sentence(subject + " {was|were} lost in that crash").to(whom).as(detail)
	case f.precedesTxn:
		return sentence("{whom} {was|were} down, and did not get %s", nounOf(m).definite()).to(receiver).as(essential)
	}
	return sentence("{whom} {was|were} down, and did not get %s", nounOf(m).definite()).to(receiver).as(detail)
}

// describeNoQuorum words an event of kindNoQuorum: "the range r1 had no quorum with n2 and n3 down".
func (h *history) describeNoQuorum(e *event) string {
	var down []actor
	var reasons []string
	for _, f := range e.quorumFaults {
		if f.kind == faultCrash {
			down = append(down, actor{node: f.event.Node})
		} else {
			reasons = append(reasons, "in the partition "+f.event.Says.Who)
		}
	}
	if down != nil {
		reasons = append(reasons, "with "+h.names(down)+" down")
	}
	return "the range " + e.Range + " had no quorum " + strings.Join(reasons, ", ")
}

// describeFailure words the failure of a message, together with the messages of its kind that failed in
// the same way: "the votes of n2 and n3 were lost".
func (h *history) describeFailure(e *event) string {
	switch {
	case e.fault.kind != faultCrash:
	case e.msg.is(view.MsgGetTimestamp):
		return "the oracle on " + e.msg.to.node + " was down"
	case e.msg.is(view.MsgLookup):
		return "the directory on " + e.msg.to.node + " was down"
	default:
		return h.describeCrashAsCause(e.fault)
	}
	c := h.failureClause(e)
	for _, m := range h.messages {
		if m.kind != e.msg.kind || m.failure == nil || !m.failure.isInLineage {
			continue
		}
		areDropped := m.failure.fault.kind == faultDrop && e.fault.kind == faultDrop
		if m.failure.fault == e.fault || areDropped {
			_, whom := subjectOf(m)
			c.whom = append(c.whom, whom)
		}
	}
	return h.render(c)
}

// foldElections tells a new leader together with the crash that it follows, as in "n1 crashed, and n2
// became leader of r1", unless the state of another node has changed in between.
func foldElections(clauses []*clause) (folded []*clause) {
	var barrier *clause // the latest clause that changed the state of a node
	for _, c := range clauses {
		isAfterItsCause := c.election != "" && barrier != nil && slices.Contains(c.causes, barrier)
		if isAfterItsCause && barrier.template == "crashed" {
			barrier.elections = append(barrier.elections, c.election)
			barrier.events = append(barrier.events, c.events...)
			c.mergedInto = barrier
			continue
		}
		if c.isBarrier {
			barrier = c
		}
		folded = append(folded, c)
	}
	return folded
}

// describeCrashAsCause words a crash for the summary.
func (h *history) describeCrashAsCause(f *fault) string {
	node := f.event.Node
	switch {
	case f.corrupt != nil:
		return describeCorruptLoss(f.corrupt)
	case f.precedesTxn:
		return node + " was down"
	case f.isSyncFailure:
		return node + " crashed when a sync of its disk failed"
	case f.situation == "":
		return node + " crashed"
	}
	return node + " crashed " + f.situation
}

// shortenPartitions replaces "the partition n1 n2 | n3" by "that partition" after its first mention.
func shortenPartitions(clauses []*clause) {
	named := map[*fault]bool{}
	for _, c := range clauses {
		if c.partition != nil && named[c.partition] {
			c.template = strings.Replace(c.template, "the partition %s", "that partition", 1)
			c.args = nil
		}
		named[c.partition] = true
	}
}
