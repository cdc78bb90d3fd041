package diagnosis

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/timeaxis"
	"conclave/explain/txntrace"
)

// This file writes the sentences of WHY for clocks, leader leases and Percolator.

// clockViews is the part of *engine.Cluster that these sentences need in addition to Cluster.
type clockViews interface {
	RaftViews(key string, entries int) []view.Raft
	PercolatorLocks() []engine.PercolatorLockView
}

// addTimeAxes draws a transaction's uncertain read, or else its uncertainty interval while it is open,
// and its commit wait.
func (e *explanation) addTimeAxes(txn uint64) {
	if txn == 0 {
		return
	}
	t := e.modelOf(txn)
	read := t.LastOfKind(txntrace.Now, engine.TraceUncertainRead)
	interval := t.LastOfKind(txntrace.Now, engine.TraceUncertainty)
	switch {
	case read != nil:
		e.addAxis(timeaxis.Of(read.TraceView), timeaxis.Sentences(read.TraceView))
	case interval != nil && e.txnView(txn) != nil:
		e.addf("A version in its uncertainty interval would restart or abort it.")
		e.addAxis(timeaxis.Of(interval.TraceView), timeaxis.Sentences(interval.TraceView))
	}
	if wait := t.LastOfKind(txntrace.Now, engine.TraceCommitWait); wait != nil {
		progress, _ := e.Cluster.CommitProgress(txn)
		draw, word := timeaxis.OfInterruptedWait, timeaxis.SentencesOfInterruptedWait
		if t.HasEndedCommitWait(wait) {
			draw, word = timeaxis.OfEndedWait, timeaxis.SentencesOfEndedWait
		} else if progress.Phase == view.PhaseCommitWait {
			draw, word = timeaxis.Of, timeaxis.Sentences
		}
		e.addAxis(draw(wait.TraceView), word(wait.TraceView))
	}
}

// addAxis adds a time axis, or in linear text its words.
func (e *explanation) addAxis(drawing, words string) {
	e.hasPicture = true
	if e.isLinear {
		e.addParagraph(words)
	} else {
		e.addParagraph(drawing)
	}
}

// explainExceededOffset names the two clocks that differ most, if they break the bound on which the timestamp source
// relies. The account may name other nodes, because a message advances the clock of its receiver (rule K4).
func (e *explanation) explainExceededOffset() {
	c, isEngine := e.Cluster.(*engine.Cluster)
	if !isEngine {
		return
	}
	source, clocks := c.Clocks()
	if source == engine.LocalClocks || len(clocks) == 0 || e.MaxOffset == 0 {
		return
	}
	byOffset := func(a, b engine.ClockView) int { return cmp.Compare(a.Offset, b.Offset) }
	fastest := slices.MaxFunc(clocks, byOffset)
	slowest := slices.MinFunc(clocks, byOffset)
	if skew := fastest.Offset - slowest.Offset; skew > e.MaxOffset {
		e.addf("The physical clock of %s is %v ahead of that of %s, but %s assumes at most max-offset (%v). "+
			"A message advances its receiver's clock to its sender's.", fastest.Node, skew, slowest.Node, source, e.MaxOffset)
	}
}

// explainLeaseWait applies if a range's new leader is waiting for the lease of its predecessor.
func (e *explanation) explainLeaseWait(g *engine.GroupView) bool {
	c, ok := e.Cluster.(clockViews)
	if !ok {
		return false
	}
	for _, group := range c.RaftViews(g.From, 1) {
		for _, r := range group.Replicas {
			if group.Range == g.Range && r.LeaseWait > 0 {
				e.addf("%s won term %d of %s, and waits another %v: the old leader may still serve reads "+
					"under its lease.", r.Node, r.Term, g.Range, r.LeaseWait)
				return true
			}
		}
	}
	return false
}

// suggestForPercolator says how a request resolves the lock of a participant in doubt, which asks the primary
// only then.
func (e *explanation) suggestForPercolator(t *txntrace.Txn, p *txntrace.Participant) {
	lock := e.percolatorLock(t, p)
	key := e.quoteKey(lock.Key)
	a := e.adviceFor([]*txntrace.Participant{p, t.Anchor}, e.Cluster.LiveNodes()...) // the request may come from any node
	hasWaiter := slices.ContainsFunc(e.Cluster.Waits(), func(w engine.WaitView) bool {
		return w.Node == p.Node && len(w.Holders) > 0 && w.Holders[0].Txn == t.ID
	})
	if hasWaiter {
		a.needsTime = true
	} else {
		a.requests = []string{"GET " + key}
	}
	hasAskedToCommit := slices.ContainsFunc(t.Messages, func(m *txntrace.Message) bool { return m.Is(view.MsgDecide) })
	switch {
	case outcomeOf(t) == "commit":
		a.result = "rolls the lock on " + key + " forward, because the primary has committed"
	case outcomeOf(t) == "abort" && e.primaryKnowsAbort(t):
		a.result = "rolls the lock on " + key + " back, because the primary has aborted"
	default:
		expiry := " when it has expired (lock-ttl)"
		if lock.TTL == 0 {
			expiry = ", because it has expired (lock-ttl)"
		}
		a.result = "resolves the lock on " + key + expiry
		if outcomeOf(t) == "abort" || (t.Coordinator.Crash != nil && !hasAskedToCommit) {
			a.result = "rolls the lock on " + key + " back" + expiry
		}
		a.needsTime = false
		if lock.TTL > 0 || hasWaiter {
			a.requests = append(a.requests, advance(max(lock.TTL, e.VoteTimeout)))
		}
	}
	if e.client != "" && lock.PrimaryKey != "" {
		e.addf("The waiting request can clean up once it finds the primary lock, on %s, decided or expired.", e.quoteKey(lock.PrimaryKey))
	}
	e.advise(t, a)
}

// primaryKnowsAbort reports whether the primary of an aborted transaction has that outcome in its log or, without
// replicas, in its memory (rule C5).
func (e *explanation) primaryKnowsAbort(t *txntrace.Txn) bool {
	if learned := t.Anchor.Learned; learned != nil && learned.Record != nil && learned.Record.IsDurable {
		return true
	}
	abort := t.Last(txntrace.Now, func(v *txntrace.Event) bool {
		return v.Type == txntrace.EventDelivery && v.Msg.Is(view.MsgAbort) && v.Msg.To == t.Anchor.Actor
	})
	return abort != nil && e.Cluster.Replicas() == 1 && !t.HasCrashedBetween(abort.Node, abort.Seq, txntrace.Now)
}

// percolatorLock returns the key of a participant's lock, and the time until it expires. That time begins again
// when its node restarts or its range gets a new leader (rule E4).
func (e *explanation) percolatorLock(t *txntrace.Txn, p *txntrace.Participant) (lock engine.PercolatorLockView) {
	if c, ok := e.Cluster.(clockViews); ok && e.Cluster.Replicas() == 1 {
		isOwn := func(l engine.PercolatorLockView) bool { return l.Txn == t.ID && l.Node == p.Node }
		if running := findView(c.PercolatorLocks(), isOwn); running != nil {
			return *running
		}
	}
	if writes := view.Items(p.Prepared.Payload.Writes); len(writes) > 0 {
		lock.Key = writes[0].Key
	}
	if prewrite := t.LastOfKind(txntrace.Now, engine.TracePrewrite); prewrite != nil {
		lock.TTL = prewrite.Duration()
	}
	return lock
}
