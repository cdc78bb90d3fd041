package drive

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/repl/lang"
)

// txnModel is what the trace says of a transaction: its events, messages and log records.
type txnModel struct {
	*txntrace.Txn
	account *why.Account // nil until it is needed
	// anomalyKeys has the keys of the anomaly that the account names. It is set with the account.
	anomalyKeys []string
}

// model returns the model of a transaction, which is cached until the trace grows. ID 0 stands for
// no transaction, and has an empty model.
func (b *sceneBuilder) model(txn uint64) *txnModel {
	return b.driver.cache.derived.models.get(txn, func(txn uint64) *txnModel {
		if txn == 0 {
			return &txnModel{Txn: txntrace.Read(nil, 0), account: &why.Account{}}
		}
		return &txnModel{Txn: txntrace.Of(b.c, txn)}
	})
}

// diagram returns the sequence diagram of a transaction, or nil if the trace has none of its
// events. It also returns nil while a LOAD runs, whose chart has the diagram's place: each frame
// would read the whole trace.
func (b *sceneBuilder) diagram(txn uint64) *diagram.Diagram {
	if txn == 0 || b.isLoadRunning {
		return nil
	}
	if d := b.driver.cache.derived.diagrams.get(txn, b.driver.diagramOf); !d.Empty() {
		return d
	}
	return nil
}

// diagramOf returns the diagram of a transaction. Its records abridge long SQL rows as the cards do.
func (d *Driver) diagramOf(txn uint64) *diagram.Diagram {
	c := d.sess.Cluster()
	trace := c.Tooling().TraceSinceBegin(txn)
	for i := range trace {
		v := &trace[i]
		if v.Txn != txn || v.EventKind() != engine.TraceAppend {
			continue
		}
		writes := view.Items(v.Payload.Writes)
		for k, w := range writes {
			writes[k] = fitWrite(keepChangedColumns(c, w, txn))
		}
		v.Payload.Writes = view.ListOf(writes...)
	}
	return diagram.OfChart(sequence.Of(trace, c.NodeNames(), txn, d.namer().Short))
}

// hasEventInStep reports whether the latest step has an event of a transaction.
func (b *sceneBuilder) hasEventInStep(txn uint64) bool {
	// The model also has other events, such as crashes.
	isOwn := func(e *txntrace.Event) bool { return e.Txn == txn }
	last := b.model(txn).Last(txntrace.Now, isOwn)
	return last != nil && last.Seq >= b.driver.stepStart
}

// hasMetFaultAndActsInStep reports whether a transaction has met a fault, and has an event in the
// latest step.
func (b *sceneBuilder) hasMetFaultAndActsInStep(txn uint64) bool {
	t := b.model(txn)
	// Lineage has the events on which the ending depends, if the trace has the beginning.
	return b.hasEventInStep(txn) && t.HasBegun && txntrace.FaultsAmong(t.Lineage()) != nil
}

// clientWasTold reports whether the coordinator's latest reply to the client is one of replies.
func (t *txnModel) clientWasTold(replies ...string) bool {
	answer := t.Coordinator.LastAnswer
	return answer != nil && slices.Contains(replies, answer.ReplyType())
}

// isSingleStatement reports whether the transaction has begun without BEGIN.
func (t *txnModel) isSingleStatement() bool {
	isBegin := func(e *txntrace.Event) bool { return e.Txn == t.ID && e.Statement() == "BEGIN" }
	return t.HasBegun && !slices.ContainsFunc(t.Events, isBegin)
}

// hasEndedForClient reports whether the client has had its last reply.
func (t *txnModel) hasEndedForClient() bool {
	return t.clientWasTold(
		view.ReplyCommitted, view.ReplyAborted, view.ReplyRolledBack, view.ReplyUnknown)
}

// wasSentCommitOrLockRequest reports whether a node was sent a request to prepare, to commit in one
// phase, or to lock.
func (t *txnModel) wasSentCommitOrLockRequest(node string) bool {
	return slices.ContainsFunc(t.Messages, func(m *txntrace.Message) bool {
		return m.To.Node == node && m.Is(view.MsgPrepare, view.MsgOnePhase, view.MsgLock)
	})
}

// hasReached reports whether a message has arrived on a node. If kinds are given, it must be of one
// of them.
func (t *txnModel) hasReached(node string, kinds ...string) bool {
	return slices.ContainsFunc(t.Messages, func(m *txntrace.Message) bool {
		hasArrived := m.To.Node == node && m.Delivered != nil
		return hasArrived && (kinds == nil || m.Is(kinds...))
	})
}

// account returns the account of a transaction, with its text escaped.
func (b *sceneBuilder) account(txn uint64) *why.Account {
	t := b.model(txn)
	if t.account == nil {
		t.account = why.From(t.Txn, b.driver.namer())
		t.account.Summary = lang.Escape(cmp.Or(b.incompleteCommit(t.account), t.account.Summary))
		t.account.Rule = lang.Escape(t.account.Rule)
		for i := range t.account.Steps {
			t.account.Steps[i].Text = lang.Escape(t.account.Steps[i].Text)
		}
		if t.account.HasAnomaly() {
			t.anomalyKeys = keysOfAnomaly(t.Anomaly())
		}
	}
	return t.account
}

// keysOfAnomaly returns the keys of an anomaly's dependencies. The anomaly may be nil.
func keysOfAnomaly(anomaly *txntrace.Anomaly) (keys []string) {
	if anomaly == nil {
		return nil
	}
	for _, edge := range anomaly.Edges {
		if edge.Key != "" {
			keys = append(keys, edge.Key)
		}
	}
	return keys
}

// txnView returns an unfinished transaction, or the zero value.
func (b *sceneBuilder) txnView(txn uint64) engine.TxnView {
	return find(b.txns, func(t engine.TxnView) bool { return t.Txn == txn })
}
