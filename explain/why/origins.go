package why

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// An origin is an event that needs no further explanation, such as a fault or a conflict. This file finds
// and words the origins that a summary names after "because".

// maxOrigins is the number of causes that a summary names.
const maxOrigins = 2

// isRollback reports whether an origin is the client's own wish to abort.
func isRollback(origin *txntrace.Event) bool {
	return origin.EventKind() == engine.TraceSubmit || origin.ReplyType() == view.ReplyRolledBack
}

// isElection reports whether an event is a change of leader other than that of a move.
func isElection(e *txntrace.Event) bool { return e.Type == txntrace.EventNewLeader && !e.IsMove }

// because returns ", because A, and B", or "" if there are no origins.
func (w *writer) because(origins []*clause) string {
	if len(origins) == 0 {
		return ""
	}
	if strings.Contains(w.render(origins[0]), " and ") { // a plain "and" would seem to continue its list
		return ", because " + w.renderAll(origins, ", and because ")
	}
	return ", because " + w.renderAll(origins, ", and ")
}

// renderAll returns the texts of clauses, with a conjunction between them.
func (w *writer) renderAll(clauses []*clause, conjunction string) string {
	var texts []string
	for _, c := range clauses {
		texts = append(texts, w.render(c))
	}
	return strings.Join(texts, conjunction)
}

// origins returns the first few faults, conflicts and refusals among the causes of some events. Each can
// follow "because".
func (w *writer) origins(events ...*txntrace.Event) (origins []*clause) {
	for _, e := range w.originEvents(events...) {
		c := w.originClause(e)
		c.sources = []*txntrace.Event{e}
		origins = addOrigin(origins, c)
		w.isInSummary[e] = w.isInSummary[e] || slices.ContainsFunc(origins, c.saysSame)
		if c.isCrash && w.isInSummary[e] {
			w.isInSummary[e.Fault.Event] = true
		}
	}
	return origins
}

// addOrigin merges a clause into an origin that says the same, or else appends it if there is room.
func addOrigin(origins []*clause, c *clause) []*clause {
	if i := slices.IndexFunc(origins, c.saysSame); i >= 0 {
		origins[i].absorb(c)
	} else if len(origins) < maxOrigins {
		origins = append(origins, c)
	}
	return origins
}

// originEvents follows the causes of some events back to the events that need no explanation.
func (w *writer) originEvents(events ...*txntrace.Event) (found []*txntrace.Event) {
	seen := map[*txntrace.Event]bool{}
	named := map[*txntrace.Fault]bool{} // each fault is the origin of at most one event
	var visit func(e *txntrace.Event)
	visit = func(e *txntrace.Event) {
		if e == nil || seen[e] {
			return
		}
		seen[e] = true
		if e.Type == txntrace.EventFailure && e.Msg.IsRejection() { // it would have failed without the fault too
			visit(e.Msg.Sent)
		}
		if w.originClause(e) == nil {
			for _, cause := range w.CausesOf(e) {
				visit(cause)
			}
		} else if e.Fault == nil || !named[e.Fault] {
			named[e.Fault] = true
			found = append(found, e)
			for _, f := range e.QuorumFaults {
				named[f] = true
			}
		}
	}
	for _, e := range events {
		visit(e)
	}
	return found
}

// originClause words an event as the cause of an ending. It returns nil if the event's own causes
// explain more.
func (w *writer) originClause(e *txntrace.Event) *clause {
	switch {
	case e.Type == txntrace.EventFailure, e.Type == txntrace.EventFault:
		return w.faultAsOrigin(e)
	case e.Type == txntrace.EventNoQuorum && w.Coordinator.Abort != nil:
		return w.noQuorumClause(w.AsIsolation(e))
	case e.Type == txntrace.EventNoQuorum:
		return w.noQuorumClause(e)
	case e.IsMove:
		return sentence("%s was moved to %s", e.Payload.Group, e.Node)
	case e.Type == txntrace.EventNewLeader && len(w.CausesOf(e)) == 0:
		return sentence("%s got a new leader", e.Payload.Group)
	case e.Type == txntrace.EventSend && e.Msg.IsRejection():
		return w.rejectionAsOrigin(e.Msg)
	case e.EventKind() == engine.TraceDeadlock:
		return w.deadlockAsOrigin(e)
	case e.EventKind() == engine.TraceDied:
		return sentence("under wait-die it may not wait for the older %s at %s",
			w.namer.Full(e.Payload.Other), w.quote(e.Key()))
	case e.EventKind() == engine.TraceWounded:
		return sentence("the older %s needed %s, and wounded it", w.namer.Full(e.Payload.Other), w.quote(e.Key()))
	case e.EventKind() == engine.TraceLockExpired:
		return w.expiryAsOrigin(e)
	case e.EventKind() == engine.TraceTimeout && w.originEvents(w.CausesOf(e)...) == nil:
		return sentence("%s did not reply in time", e.Payload.Node)
	case isRollback(e) && len(w.CausesOf(e)) == 0:
		return sentence("it was rolled back")
	case e.EventKind() == engine.TraceReply && e.ReplyType() != view.ReplyUnknown && w.needsReason(e):
		return sentence("%s", w.reasonOfFailure(e))
	}
	return nil
}

// deadlockAsOrigin says why the transaction was the victim of a deadlock.
func (w *writer) deadlockAsOrigin(e *txntrace.Event) *clause {
	c := sentence("it was the youngest in the wait-for cycle %s", w.describeCycle(e))
	if e.Reason() == protocol.VictimByPriority {
		c.template = "it had the lowest priority in the wait-for cycle %s"
	}
	if len(w.FormerWaiters(e)) > 0 {
		c.template += ", which had already ended"
	}
	return c
}

// faultAsOrigin words a fault, or the failure of a message together with the messages of its kind that failed in
// the same way: "the votes of n2 and n3 were lost".
func (w *writer) faultAsOrigin(e *txntrace.Event) *clause {
	isCrash := e.Fault.Kind == txntrace.FaultCrash
	switch {
	case isCrash && e.Msg.Is(view.MsgGetTimestamp):
		return sentence("the oracle on %s was down", e.Msg.To.Node)
	case isCrash && e.Msg.Is(view.MsgLookup):
		return sentence("the directory on %s was down", e.Msg.To.Node)
	case isCrash && e.Fault.Corrupt != nil:
		return sentence("%s", w.describeCorruptLoss(e.Fault.Corrupt))
	case isCrash:
		return w.crashClause(e.Fault)
	case e.Fault.Kind == txntrace.FaultPartition && (e.Type == txntrace.EventFault || w.failureClause(e) == nil):
		return sentence("the network was partitioned into %s", sidesOf(e.Fault.Event))
	case slices.Contains(w.ElectionDelays(), e):
		return w.faultClause(e.Fault)
	case e.Type == txntrace.EventFault:
		return nil
	}
	c := w.failureClause(e)
	for _, other := range w.lineage {
		isSimilar := other.Type == txntrace.EventFailure && other.Fault.Kind == e.Fault.Kind && other.Msg.Is(e.Msg.Kind)
		if !isSimilar {
			continue
		}
		if similar := w.failureClause(other); similar != nil && c.saysSame(similar) {
			c.absorb(similar)
		}
	}
	return c
}

// expiryAsOrigin names the request that has met an expired lock of Percolator, or returns nil. Without a request,
// the lock would have stayed.
func (w *writer) expiryAsOrigin(expiry *txntrace.Event) *clause {
	for _, e := range w.lineage {
		if e.Waiter != nil && e.Node == expiry.Node && e.Seq > expiry.Seq {
			return sentence("%s found the lock on %s expired", w.namer.Full(e.Waiter.Txn), w.quote(e.Waiter.Key()))
		}
	}
	return nil
}

// rejectionAsOrigin words a participant's own reason to reject a request, or returns nil.
func (w *writer) rejectionAsOrigin(m *txntrace.Message) *clause {
	why := m.Sent.Reason()
	isConflict := why == view.ReasonWriteConflict || why == view.ReasonReadConflict
	switch {
	case why == view.ReasonVotedNo && m.Is(view.MsgVote):
		return sentence("%s voted no%s", m.From.Node, noVoteSuffix(m))
	case why == view.ReasonVotedNo:
		return sentence("%s refused to commit%s", m.From.Node, noVoteSuffix(m))
	case why == view.ReasonDiskFull:
		return sentence("the disk of %s was full", m.From.Node)
	case why == view.ReasonLockLost:
		if losses := w.origins(w.LockLosses(m.Sent.Seq)...); losses != nil {
			for _, loss := range losses {
				loss.situation = "" // the lost lock implies it
			}
			return sentence("%s, which cost %s a lock", w.renderAll(losses, ", and "), w.txnName())
		}
		return sentence("%s", w.reasonOf(m))
	case isConflict && m.Sent.Payload.Key == "":
		return sentence("%s had found a conflict", m.From.Node)
	case isConflict, why == view.ReasonBelowWatermark, why == view.ReasonHeuristicAbort, m.Is(view.MsgValue, view.MsgPairs):
		return sentence("%s", w.reasonOf(m))
	}
	return nil // it had aborted for another cause
}

// needsReason reports whether the causes of a reply to the client fail to explain it. A wait alone does not say
// why the statement gave up.
func (w *writer) needsReason(reply *txntrace.Event) bool {
	return len(w.CausesOf(reply)) == 0 || reply.IsErrorFor(view.ReasonLocked) || reply.IsErrorFor(view.ReasonLockTimeout)
}
