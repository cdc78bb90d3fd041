package whytest

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// facts answers questions about a transaction. Unlike package txntrace, it keeps no state while it reads: it
// searches the trace again for each question.
type facts struct {
	cluster     *engine.Cluster
	txn         uint64
	all         events
	own         events // of the transaction
	shared      events // of no transaction, without messages
	records     events // the first append of each record of the transaction
	requests    events // the sends of its commit requests
	coordinator string
	protocol    protocol.ID
}

func newFacts(c *engine.Cluster, all events, txn uint64) *facts {
	f := &facts{cluster: c, txn: txn, all: all, own: all.ofTxn(txn), shared: all.ofTxn(0).ofMessage(noEvent)}
	f.records = f.own.appends().where(func(v *event) bool { return !isEntry(v) || f.replicasOf(v).first() == v })
	f.requests = f.own.sends("PREPARE", "ONEPHASE", "VALIDATE")
	f.coordinator = f.own.first().Node
	f.protocol = protocol.ID(slices.Concat(f.requests, f.own.of(engine.TraceSubmit)).first().Payload.Protocol)
	return f
}

func isEntry(v *event) bool     { return v.Payload.Index != 0 }
func isHeuristic(v *event) bool { return v.Payload.IsHeuristic }
func isRaft(v *event) bool      { return v.Message != 0 && protocol.IsRaft(v.MessageType()) }

func not(matches func(*event) bool) func(*event) bool {
	return func(v *event) bool { return !matches(v) }
}

func (f *facts) isReplicated() bool { return f.cluster.Replicas() > 1 }

// replicasOf returns the appends of a Raft entry on all nodes.
func (f *facts) replicasOf(entry *event) events {
	return f.own.appends().in(entry.Range).where(func(v *event) bool {
		return v.Payload.Index == entry.Payload.Index && v.Payload.Term == entry.Payload.Term
	})
}

// syncOf returns the sync that wrote an append to disk before its node crashed.
func (f *facts) syncOf(record *event) *event {
	later := f.shared.on(record.Node).after(record)
	syncs := later.before(later.crashes("").first()).of(engine.TraceSync)
	return syncs.where(func(v *event) bool { return v.LSN >= record.LSN }).first()
}

// forcedAt returns the event at which the node of a forced record has found it durable, without a crash in between.
func (f *facts) forcedAt(record *event) *event {
	if record.EventKind() != engine.TraceAppend || !record.Forced {
		return noEvent
	}
	if !isEntry(record) {
		return f.syncOf(record)
	}
	later := f.own.on(record.Node).after(record).before(f.shared.crashes(record.Node).after(record).first())
	return later.named(view.PointEntryCommitted).where(func(v *event) bool {
		return v.Payload.Group == record.Range && v.Payload.Index == record.Payload.Index
	}).first()
}

// lossOf returns the START record that took the place of a record in its log.
func (f *facts) lossOf(record *event) *event {
	starts := f.shared.appends("START").on(record.Node).after(record)
	return starts.where(func(v *event) bool { return v.LSN <= record.LSN }).first()
}

// isLogged reports whether a record was synced. Of an entry, it reports whether its leader has committed it, or
// the next leader had it.
func (f *facts) isLogged(record *event) bool {
	if !isEntry(record) {
		return f.syncOf(record) != noEvent
	}
	later := f.all.after(record).where(func(v *event) bool { return v.Payload.Group == record.Range })
	leader := later.of(engine.TraceLeaderReady).first()
	hasIndex := func(v *event) bool { return v.Payload.Index == record.Payload.Index }
	if later.before(leader).named(view.PointEntryCommitted).ofTxn(f.txn).where(hasIndex).exist() {
		return true
	}
	noOp := f.noOpOf(leader)
	return leader != noEvent && f.replicasOf(record).on(leader.Node).exist() && noOp.Payload.Index > record.Payload.Index
}

// isDurable reports whether a record is on disk now, as far as the trace shows. A record that a missing rule has
// left unsynced counts until a crash loses it.
func (f *facts) isDurable(record *event) bool {
	if isEntry(record) {
		return f.isLogged(record) && !f.isOverwrittenCommit(record)
	}
	if f.omissionOf(record) != noEvent {
		return f.crashThatLost(record) == noEvent && f.lossOf(record) == noEvent
	}
	hasRestarted := f.shared.appends("START").on(record.Node).after(record).exist()
	return f.lossOf(record) == noEvent && (hasRestarted || f.isLogged(record))
}

func (f *facts) isEmptyPart(record *event) bool {
	return f.protocol == protocol.None && record.Payload.IsOnePhase && record.Payload.NumWrites == 0
}

// commitPoint returns the first durable record of the protocol that commits the transaction.
func (f *facts) commitPoint() *event {
	return f.records.appends("COMMIT", "COMMITTED").where(not(isHeuristic)).where(not(f.isEmptyPart)).where(f.isDurable).first()
}

// committedParts returns the record with which each participant has committed, if that was its first outcome.
func (f *facts) committedParts() events {
	outcomes := f.records.appends("COMMIT", "COMMITTED", "ABORTED").where(func(v *event) bool {
		isApplied := f.isDurable(v) || (isHeuristic(v) && f.lossOf(v) == noEvent)
		return v.Range != "" && !f.isEmptyPart(v) && isApplied
	})
	return outcomes.where(func(v *event) bool { return v.RecordType() != "ABORTED" && outcomes.in(v.Range).first() == v })
}

func (f *facts) plan() []view.PlannedParticipant {
	return view.Items(f.own.named(view.PointPrepareSend).first().Payload.Plan)
}

// isDownAt reports whether a node was down just before an event, or is down now if that is noEvent.
func (f *facts) isDownAt(node string, at *event) bool {
	past := f.shared.on(node).before(at)
	return past.crashes(node).last().Seq > past.appends("START").last().Seq
}

// sidesAt returns the partition just before an event, as in "n1 n2 | n3", or "".
func (f *facts) sidesAt(at *event) string {
	return sidesOf(f.shared.named("partition", "heal").before(at).last())
}

func sidesOf(partition *event) string {
	var sides []string
	for _, side := range view.Items(partition.Payload.Sides) {
		sides = append(sides, strings.Join(view.Items(side), " "))
	}
	return strings.Join(sides, " | ")
}

func separates(sides, a, b string) bool {
	return slices.ContainsFunc(strings.Split(sides, "|"), func(side string) bool {
		return slices.Contains(strings.Fields(side), a) != slices.Contains(strings.Fields(side), b)
	})
}

func (f *facts) crossesPartition(v *event) bool {
	if send := f.own.ofMessage(v).sends().first(); send != noEvent { // a partition spares what is in flight
		v = send
	}
	return separates(f.sidesAt(v), v.Node, v.Peer)
}

// linkFaultAt returns the latest "drop" or "delay" of the link of a send, or the HEAL that followed it.
func (f *facts) linkFaultAt(name string, send *event) *event {
	return f.shared.named(name, "heal").before(send).where(func(v *event) bool {
		return v.Event == "heal" || (v.Payload.Link.From == send.Node && v.Payload.Link.To == send.Peer)
	}).last()
}

// faultOf returns the crash, partition or DROP that kept a message from arriving.
func (f *facts) faultOf(send *event) *event {
	fate := f.own.ofMessage(send)
	loss := fate.of(engine.TraceLost).first()
	switch {
	case loss != noEvent && f.crossesPartition(loss):
		return f.shared.named("partition").before(loss).last()
	case loss != noEvent && f.linkFaultAt("drop", loss).Event == "drop":
		return f.linkFaultAt("drop", loss)
	case loss != noEvent: // it was dropped by its number
		return loss
	case f.isDownAt(send.Peer, send):
		return f.shared.crashes(send.Peer).before(send).last()
	}
	return f.shared.crashes(send.Peer).after(send).before(fate.arrivals().first()).first()
}

func (f *facts) firstTransmission(send *event) *event {
	return f.own.where(func(v *event) bool {
		return v.MessageType() == send.MessageType() && v.Range == send.Range && v.Payload.Sender == send.Payload.Sender
	}).sends().first()
}

func (f *facts) isRepeat(send *event) bool { return f.firstTransmission(send) != send }

// inputOf returns the latest arrival at the node of an event, which may be that event.
func (f *facts) inputOf(v *event) *event {
	return f.own.arrivals().on(v.Node).where(func(in *event) bool { return in.Seq <= v.Seq && !isRaft(in) }).last()
}

// replyKinds maps each request of a coordinator to its reply.
var replyKinds = map[string]string{
	"READ": "VALUE", "SCAN": "PAIRS", "LOCK": "GRANTED", "GET_TS": "TS", "VALIDATE": "VALIDATED", "PREPARE": "VOTE",
	"ONEPHASE": "ENDED", "WITHDRAW": "ENDED", "PRECOMMIT": "PREACK", "DECIDE": "DECIDED",
}

// unansweredAt returns the sends of the current statement's requests that had no reply before an event.
func (f *facts) unansweredAt(at *event) events {
	past := f.own.on(f.coordinator).before(at)
	past = past.after(past.of(engine.TraceSubmit).last())
	return past.sends().where(func(v *event) bool {
		isRequest := replyKinds[v.MessageType()] != "" && v.Payload.Sender == ""
		return isRequest && !past.arrivals(replyKinds[v.MessageType()]).in(v.Range).after(v).exist()
	})
}

func (f *facts) isInDoubtOn(node string) bool {
	return slices.ContainsFunc(f.cluster.InDoubt(), func(d engine.InDoubtView) bool { return d.Txn == f.txn && d.Node == node })
}

// readsOf returns a transaction's requests to read or scan a key.
func (f *facts) readsOf(txn uint64, key string) events {
	return f.all.ofTxn(txn).sends("READ", "SCAN").where(func(v *event) bool {
		return v.Payload.From <= key && (v.Payload.To == "" || key < v.Payload.To)
	})
}

// hasWritten reports whether a transaction has a write of a key that no ROLLBACK TO has undone.
func (f *facts) hasWritten(txn uint64, key string) bool {
	statements := f.all.ofTxn(txn).of(engine.TraceSubmit)
	isUndone := func(write *event) bool {
		return statements.of(engine.TraceSubmit, "ROLLBACK TO").after(write).where(func(rollback *event) bool {
			hasName := func(v *event) bool { return v.Value() == rollback.Value() }
			savepoint := statements.of(engine.TraceSubmit, "SAVEPOINT").before(rollback).where(hasName).last()
			return savepoint != noEvent && savepoint.Seq < write.Seq
		}).exist()
	}
	return f.writesOf(txn, key).where(not(isUndone)).exist()
}

func (f *facts) writesOf(txn uint64, key string) events {
	return f.all.ofTxn(txn).forKey(key).where(f.isWrite)
}

// isOnlyScanned reports whether the transaction knows a key only from a scan.
func (f *facts) isOnlyScanned(key string) bool {
	reads := f.readsOf(f.txn, key)
	return reads.exist() && !reads.sends("READ").exist() && !f.hasWritten(f.txn, key)
}

// isWrite reports whether an event is a client's write that has not been answered with a statement's error.
func (f *facts) isWrite(v *event) bool {
	return operation.Named(v.Statement()).Writes() &&
		f.all.ofTxn(v.Txn).of(engine.TraceReply).after(v).first().ReplyType() != view.ReplyError
}
