package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Record is a log record of the transaction. On a replicated range it is a Raft entry, which is durable
// once Raft has committed it.
type Record struct {
	*Event // its append; of a Raft entry, on the leader
	By     Actor

	IsDurable   bool
	IsLost      bool // in a crash, or because a new leader lacked the entry
	WasUnsynced bool // its node crashed before it was durable
	IsHeuristic bool
	Corruption  *Fault
	// Omission is the event at which a missing rule has exposed the record to loss, or nil. If the rule is to force the
	// record, the protocol takes it for durable from that event on, and so do IsDurable and DurableAt.
	Omission *Event
	// LeaderWithout is the node that has become leader without this committed entry, or "". corruptReplica is the
	// event at which CORRUPT has damaged the entry on one replica, or nil.
	LeaderWithout  string
	corruptReplica *engine.TraceView

	// DurableAt is the event that made the record durable, or showed that it is: a sync, the START record of a
	// restart, the commit of an entry, or a new leader. LostAt is the event that showed its loss.
	DurableAt, LostAt *engine.TraceView

	// Input is the delivery that a participant's record reacts to, or nil if a timer or a refusal caused
	// the record.
	Input      *Event
	IsOfAnchor bool
	// Backup is, for a decision of the backup coordinator, the event at which its node became that.
	Backup *Event

	// LSNOn maps each node whose log has the record to its LSN there.
	LSNOn map[string]uint64
}

// logAppend is the append of a record to one node's log. A Raft entry has one on each replica, and none of
// their syncs makes it durable by itself.
type logAppend struct {
	*engine.TraceView
	record     *Record
	syncSeq    uint64            // of the sync that has written it to disk, or 0
	hasCrashed bool              // its node has crashed since, so that no later sync covers it
	restart    *engine.TraceView // the next START record of its node, or nil
}

// IsEntry reports whether the record is an entry of a Raft log.
func (r *Record) IsEntry() bool { return r.Payload.Index != 0 }

// IsPending reports whether the record is neither durable nor lost yet.
func (r *Record) IsPending() bool { return !r.IsDurable && !r.IsLost }

// IsCommit reports whether the record commits the transaction, on one participant or on all.
func (r *Record) IsCommit() bool {
	return r.RecordType() == view.RecordCommit || r.RecordType() == view.RecordCommitted
}

// IsOutcome reports whether the record commits or aborts the transaction.
func (r *Record) IsOutcome() bool { return r.IsCommit() || r.RecordType() == view.RecordAborted }

// HasWrites reports whether the record of a one-phase commit has writes.
func (r *Record) HasWrites() bool { return r.Payload.NumWrites > 0 }

// IsAnchorTimeout reports whether the record is the abort of an anchor that has given up on the
// coordinator (rule Q8).
func (r *Record) IsAnchorTimeout() bool {
	input := r.Input
	isUnknownAtCoordinator := input != nil && input.Msg.Is(view.MsgOutcome) && input.Msg.IsFromCoordinator()
	isAnchorAbort := r.IsOfAnchor && r.RecordType() == view.RecordAborted
	return isAnchorAbort && (input == nil || isUnknownAtCoordinator)
}

func (t *Txn) readRecord(e *Event) {
	entry := findFirst(t.Records, func(r *Record) bool {
		isSameEntry := r.Payload.Index == e.Payload.Index && r.Payload.Term == e.Payload.Term
		return r.IsEntry() && r.Range == e.Range && isSameEntry
	})
	r := cmp.Or(entry, &Record{Event: e, By: Actor{e.Node, e.Range}, LSNOn: map[string]uint64{}})
	r.LSNOn[e.Node] = e.LSN
	t.appends = append(t.appends, &logAppend{TraceView: e.TraceView, record: r})
	if entry != nil { // a follower appends it
		return
	}
	e.Type = EventRecord
	e.Record = r
	r.IsHeuristic = e.Payload.IsHeuristic
	t.Records = append(t.Records, r)
	t.Events = append(t.Events, e)
	if e.RecordType() != view.RecordEnd {
		t.locate(r.By)
	}
	switch {
	case e.Range != "":
		t.findInput(r)
		t.participant(e.Range).noteRecord(r)
	case e.RecordType() == view.RecordAbort, e.RecordType() == view.RecordAborted:
		t.noteAbort(e)
	case e.RecordType() == view.RecordEnd:
		t.Coordinator.IsFinished = true
	}
}

// findInput notes what made a participant append a record.
func (t *Txn) findInput(r *Record) {
	if t := r.trigger; t != nil && t.isArrival() && t.Msg.To.Range == r.Range {
		r.Input = t
	}
	// A request that waited for a lock is handled long after its delivery.
	for _, kind := range []string{view.MsgPrepare, view.MsgOnePhase} {
		request := t.lastDelivered[route{kind, "", r.Range}]
		isAccepted := r.RecordType() == view.RecordPrepared || r.Payload.IsOnePhase
		if request != nil && isAccepted {
			r.Input = request.Delivered
		}
	}
	r.IsOfAnchor = t.Anchor != nil && t.Anchor.Range == r.Range
	isTold := r.Input != nil && r.Input.Msg.CarriesOutcome()
	isOwnDecision := r.IsOutcome() && !r.IsHeuristic && !isTold
	if isOwnDecision && t.participant(r.Range).IsInDoubt() {
		r.Backup = t.node(r.Node).backup
	}
}

func (p *Participant) noteRecord(r *Record) {
	switch {
	case r.RecordType() == view.RecordPrepared:
		p.Prepared = r
		p.server = r.Node
		p.Learned = nil
	case r.IsHeuristic:
		p.Heuristic = r
	case r.IsOutcome():
		if p.Learned != nil && p.Learned == r.trigger { // it logs the abort that has just arrived
			p.Learnings = p.Learnings[:len(p.Learnings)-1]
		}
		p.learn(r.Event)
	}
}

// LastRecord returns the latest record of a type that has not been lost, or nil.
func (t *Txn) LastRecord(typ string) *Record {
	return findLast(t.Records, func(r *Record) bool { return r.RecordType() == typ && !r.IsLost })
}

func (t *Txn) readSync(v *engine.TraceView) {
	for _, a := range t.appends {
		awaitsSync := a.syncSeq == 0 && !a.hasCrashed
		if awaitsSync && a.Node == v.Node && a.LSN <= v.LSN {
			a.syncSeq = v.Seq
			if !a.record.IsEntry() {
				a.record.becomeDurable(v)
			}
		}
	}
}

// SyncedBy returns the sequence numbers of the appends that a sync has written to disk.
func (t *Txn) SyncedBy(seq uint64) (appends []uint64) {
	for _, a := range t.appends {
		if a.syncSeq == seq {
			appends = append(appends, a.Seq)
		}
	}
	return appends
}

func (r *Record) becomeDurable(at *engine.TraceView) {
	r.IsDurable = true
	r.DurableAt = cmp.Or(r.DurableAt, at)
}

func (t *Txn) lose(r *Record, at *engine.TraceView) {
	r.IsDurable = false
	r.IsLost = true
	r.LostAt = at
	if r.Event == t.Coordinator.Abort {
		t.Coordinator.Abort = nil
	}
	p := t.ByRange[r.Range]
	if p == nil {
		return
	}
	if p.Learned == r.Event {
		p.Learned = nil
	}
	if p.Heuristic == r {
		p.Heuristic = nil
	}
}

// HasOwnDecision reports whether the coordinator has logged a decision that it must resend until END.
func (t *Txn) HasOwnDecision() bool {
	decision := t.loggedDecision()
	return decision != nil && decision.By.Range == "" && decision.RecordType() != view.RecordAborted
}

// IsResumed reports whether a coordinator has crashed, and must finish from its log. Its steps up to END
// then belong to the account, although the participants may know the outcome.
func (t *Txn) IsResumed() bool { return t.Coordinator.Crash != nil && t.HasOwnDecision() }

// FollowsRecovery reports whether an event of a node comes after a restart that has made the coordinator resend its
// decision: that of the coordinator or, if the event is a participant's, that of its own node.
func (t *Txn) FollowsRecovery(e *Event) bool {
	return t.HasOwnDecision() && slices.ContainsFunc(t.Faults, func(f *Fault) bool {
		concernsEvent := f.Event.Node == e.Node || f.losesTxn || e.Node == t.Coordinator.Node
		return f.Kind == FaultCrash && f.HasEffect && concernsEvent && f.End.isBetween(0, e.Seq)
	})
}

// RecordAt returns the record that an event appends, on a leader or on a follower, or nil.
func (t *Txn) RecordAt(seq uint64) *Record {
	if a := findFirst(t.appends, func(a *logAppend) bool { return a.Seq == seq }); a != nil {
		return a.record
	}
	return nil
}

// RecordsOn returns the records in the log of a node, including the entries that it has as a follower.
func (t *Txn) RecordsOn(node string) []*Record {
	return filter(t.Records, func(r *Record) bool { return r.LSNOn[node] != 0 && !r.IsLost })
}
