package txntrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// State is the state of a transaction as a whole.
type State uint8

// The states.
const (
	Unknown    State = iota // the trace does not show the outcome, or no running node knows it
	Open                    // its client has not asked to commit
	Waiting                 // it waits for a lock
	Committing              // its commit is in progress, and is not decided
	InDoubt                 // a participant has voted yes, and no running node knows the outcome
	Committed
	Aborted
	Split // it committed on some participants only
)

// Ending is the state that the events of a transaction result in.
type Ending struct {
	State State

	// Commit is the event that committed the transaction: its commit point, or the reply to a client
	// that wrote nothing. Abort is the first event after which it could only abort. A transaction that
	// is split can have both, and one that is in doubt can have either.
	Commit, Abort *Event

	Committed, Aborted []*Participant // those that have applied an outcome, heuristic ones included
	Uninformed         []*Participant // those that have prepared, and do not know the outcome
	Lacking            []*Participant // those that have not committed their writes, and never will
}

// IsSettled reports whether there is an outcome, and no participant is in doubt.
func (e *Ending) IsSettled() bool {
	hasOutcome := e.State == Committed || e.State == Aborted || e.State == Split
	return hasOutcome && len(e.Uninformed) == 0
}

// IsDecided reports whether an event has committed or aborted the transaction, be that known or not.
func (e *Ending) IsDecided() bool { return e.Commit != nil || e.Abort != nil }

// HasDamagedData reports whether a split transaction may have writes that disagree with its outcome.
// It has none if only participants without writes have applied the opposite outcome.
func (e *Ending) HasDamagedData() bool {
	hasKeptWrites := len(Writers(e.Committed)) > 0
	hasLostWrites := len(e.Lacking) > 0
	switch {
	case e.Commit != nil:
		return hasLostWrites
	case e.Abort != nil:
		return hasKeptWrites
	}
	return hasKeptWrites || hasLostWrites // either may turn out to be wrong
}

// Writers returns those of the participants that have writes. The others only hold locks, or validate reads.
func Writers(participants []*Participant) []*Participant {
	return filter(participants, func(p *Participant) bool { return p.HasWrites })
}

func (t *Txn) findEnding() *Ending {
	end := &Ending{Commit: t.firstCommit(), Abort: t.abortPoint()}
	for _, p := range t.Voters() {
		// A node that is down restarts in doubt if its crash has lost the record of a heuristic decision.
		if p.Heuristic != nil && t.IsMissingOnDisk(p.Heuristic) {
			p.Heuristic = nil
		}
		if t.lacksWrites(p, end) {
			end.Lacking = append(end.Lacking, p)
		}
		switch t.OutcomeOn(p) {
		case Committed:
			end.Committed = append(end.Committed, p)
		case Aborted:
			end.Aborted = append(end.Aborted, p)
		case InDoubt:
			end.Uninformed = append(end.Uninformed, p)
		}
	}
	end.State = t.state(end)
	return end
}

// OutcomeOn returns Committed, Aborted or InDoubt for a participant, or Unknown if it has neither
// prepared nor learned the outcome, or has committed no writes under protocol.None.
func (t *Txn) OutcomeOn(p *Participant) State {
	switch {
	case p.Heuristic != nil && p.Heuristic.IsCommit():
		return Committed
	case p.Heuristic != nil:
		return Aborted
	case t.LostWrites(p) != nil && t.firstCommit() != nil:
		return Aborted
	case !t.hasLearned(p) && p.Prepared != nil && !p.Prepared.IsLost:
		return InDoubt
	case !t.hasLearned(p):
		return Unknown
	case p.Learned.Record == nil || !p.Learned.Record.IsCommit(): // only an abort can go unlogged
		return Aborted
	case t.Protocol == protocol.None && !p.Learned.Record.HasWrites():
		return Unknown
	}
	return Committed
}

// hasLearned reports whether a participant has applied the protocol's outcome, and the record of it, if
// there is one, is durable. A heuristic decision does not count.
func (t *Txn) hasLearned(p *Participant) bool {
	return p.Learned != nil && (p.Learned.Record == nil || p.Learned.Record.IsDurable)
}

// HasEndedCommitWait reports whether a commit wait has lasted its full time.
func (t *Txn) HasEndedCommitWait(wait *Event) bool {
	end := t.LastOfKind(Now, engine.TraceCommitWaitOver)
	return end != nil && end.Seq > wait.Seq
}

// CommitPoint returns the record whose DurableAt is the commit point. It returns nil if the transaction has
// not committed, has written nothing, has several parts that commit independently, or has lost its COMMIT record.
// Nor does a transaction have a commit point if a missing rule has let it commit otherwise than by a forced record.
func (t *Txn) CommitPoint() *Record {
	if t.Ending.Commit == nil || (t.Protocol == protocol.None && len(t.Voters()) > 1) {
		return nil
	}
	if t.HasLostDecision() && !t.Protocol.Describe().CanTerminate {
		return nil
	}
	record := t.Ending.Commit.Record
	if record != nil && t.isIrregularCommit(record) {
		return nil
	}
	return record
}

// firstCommit returns the event for Ending.Commit, or nil.
func (t *Txn) firstCommit() *Event {
	for _, r := range t.Records {
		isEmptyPart := t.Protocol == protocol.None && !r.HasWrites()
		isDurableCommit := r.IsCommit() && r.IsDurable
		if isDurableCommit && !r.IsHeuristic && !isEmptyPart {
			return r.Event
		}
	}
	if t.HasReportedCommit() {
		return t.Coordinator.LastAnswer
	}
	return nil
}

// abortPoint returns the event for Ending.Abort, or nil.
func (t *Txn) abortPoint() (first *Event) {
	keepEarliest := func(e *Event) {
		if e != nil && (first == nil || e.Seq < first.Seq) {
			first = e
		}
	}
	if abort := t.Coordinator.Abort; abort != nil && (abort.Record == nil || abort.Record.IsDurable) {
		keepEarliest(abort)
	}
	for _, p := range t.Voters() {
		for _, e := range p.Learnings {
			// An event without a record is an abort that the participant did not log.
			isFinalAbort := e.Record == nil || (e.Record.IsDurable && !e.Record.IsCommit())
			isOwnRejection := e.Record != nil && p.isRecordOfRejection(e.Record)
			if isFinalAbort && !isOwnRejection {
				keepEarliest(e)
			}
		}
		// A rejection is final, even if its reply is lost, once the request cannot be sent again.
		if p.HasRejected() && (p.Vote.Msg.Is(view.MsgOnePhaseReply) || t.Coordinator.Crash != nil) {
			keepEarliest(p.Vote)
		}
	}
	if presumed := t.presumedAbort(); presumed != nil && (first == nil || presumed.Type == EventRepair) {
		keepEarliest(presumed)
	}
	return first
}

// isRecordOfRejection reports whether a participant logged a record because it rejected the commit request.
// The reply has the reason. A no vote also decides nothing until the coordinator or a peer hears of it.
func (p *Participant) isRecordOfRejection(r *Record) bool {
	if r.Status() == view.VoteNo {
		return true
	}
	isRejected := p.HasRejected() && p.Vote.Msg.Request.isCommitRequest()
	return isRejected && p.Vote.Seq > r.Seq && !r.Input.IsPeerInquiry()
}

// presumedAbort returns the event after which a crashed coordinator's transaction can no longer commit, or
// nil. That is the restart, if only the coordinator may decide and its log has no COMMIT. Otherwise it is
// the crash, provided that no participant has prepared or may still do so.
func (t *Txn) presumedAbort() *Event {
	c := &t.Coordinator
	if c.Crash == nil || c.FirstRequest == nil || t.firstCommit() != nil {
		return nil
	}
	if c.FirstRequest.Msg.Is(view.MsgValidate) { // it wrote nothing, so no record can commit it
		return c.Crash.Event
	}
	// RecordPreparedTxn is the record of the client's PREPARE statement, after which a client decides (XA).
	mayStillCommit := t.LastRecord(view.RecordCommit) != nil || t.LastRecord(view.RecordPreparedTxn) != nil
	if mayStillCommit || slices.ContainsFunc(t.Records, (*Record).IsPending) {
		return nil
	}
	if restart := c.Crash.End; t.coordinatorDecidesAlone() && restart != nil {
		return restart
	}
	mayPrepare := func(p *Participant) bool {
		return t.MayHandleRequest(p) || p.IsInDoubt() || p.Heuristic != nil
	}
	if slices.ContainsFunc(t.Voters(), mayPrepare) {
		return nil
	}
	return c.Crash.Event
}

// state classifies an ending whose other fields are set.
func (t *Txn) state(end *Ending) State {
	c := &t.Coordinator
	isOutcomeAwaited := end.IsDecided() && len(end.Uninformed) > 0
	switch {
	case t.Protocol == protocol.None && end.Commit != nil && t.hasCommittedAllWrites():
		return Committed
	case end.isSplit():
		return Split
	case t.Protocol == protocol.None && end.Abort == nil:
		// The commit of one part decides nothing, so the state is one of those without an outcome.
	case isOutcomeAwaited && t.isAbandoned() && !t.isOutcomeKnown(end):
		return InDoubt
	case end.Commit != nil:
		return Committed
	case end.Abort != nil:
		return Aborted
	}
	isAbandoned := t.isAbandoned()
	isPreparedByClient := t.LastRecord(view.RecordPreparedTxn) != nil
	switch {
	case len(end.Uninformed) > 0 && (isAbandoned || isPreparedByClient):
		return InDoubt
	case isAbandoned:
		return Unknown
	case c.isWaiting:
		return Waiting
	case c.FirstRequest != nil || t.LastRecord(view.RecordPreparing) != nil:
		return Committing
	}
	return Open
}

// isSplit reports whether the transaction has committed in one place, and has aborted or can no longer
// commit in another.
func (e *Ending) isSplit() bool {
	hasFailedPart := len(e.Aborted) > 0 || len(e.Lacking) > 0
	if len(e.Committed) > 0 {
		return hasFailedPart || e.Abort != nil
	}
	return hasFailedPart && e.Commit != nil
}

// hasCommittedAllWrites reports whether every participant with writes has committed them.
func (t *Txn) hasCommittedAllWrites() bool {
	isMissing := func(p *Participant) bool { return p.HasWrites && t.OutcomeOn(p) != Committed }
	return !slices.ContainsFunc(t.Participants, isMissing)
}

// lacksWrites reports whether a participant has writes that it can no longer commit.
func (t *Txn) lacksWrites(p *Participant, end *Ending) bool {
	outcome := t.OutcomeOn(p)
	switch {
	case !p.HasWrites || outcome == Committed:
		return false
	case outcome == Aborted:
		return true
	case t.Protocol != protocol.None:
		return (end.Abort != nil && end.Commit == nil) || t.hasMissedCommit(p, end)
	case p.Learned != nil: // its record may yet become durable, or may have survived a crash
		return !p.Learned.Record.IsCommit() || t.IsMissingOnDisk(p.Learned.Record)
	}
	hasStoppedAsking := t.isAbandoned() || t.Coordinator.Abort != nil
	return p.HasRejected() || (hasStoppedAsking && !t.MayHandleRequest(p))
}

// IsMissingOnDisk reports whether the log of a crashed node lacks an unsynced record. The trace shows that only
// once the node restarts, so it returns false without a cluster. A record that has become durable after the crash is
// not missing: the restart has read it, or a new leader has committed the entry from its own log.
func (t *Txn) IsMissingOnDisk(r *Record) bool {
	if t.Cluster == nil || !r.WasUnsynced || r.IsDurable {
		return false
	}
	log, _ := t.Cluster.Records(r.Node, 0)
	return !slices.ContainsFunc(log, func(v engine.RecordView) bool { return v.LSN == r.LSN && v.Txn == t.ID })
}

// isAbandoned reports whether the coordinator has crashed, or has given up waiting for the outcome.
// Coordinator.Crash stays set after a restart, whereas node.crash is set only while the node is down.
func (t *Txn) isAbandoned() bool {
	c := &t.Coordinator
	return c.Crash != nil || (c.LastAnswer != nil && c.LastAnswer.ReplyType() == view.ReplyUnknown)
}

// MayHandleRequest reports whether a participant's request is in flight, or waits there for a lock.
func (t *Txn) MayHandleRequest(p *Participant) bool {
	if p.Request == nil {
		return false
	}
	latest := t.lastSent[p.Request.route()]
	if latest.Delivered == nil {
		return latest.Failure == nil
	}
	return p.Vote == nil && !t.HasCrashedBetween(latest.Delivered.Node, latest.Delivered.Seq, Now)
}

// isOutcomeKnown reports whether the client or a running node knows the outcome.
func (t *Txn) isOutcomeKnown(end *Ending) bool {
	c := &t.Coordinator
	if answer := c.LastAnswer; answer != nil && c.FirstRequest != nil && answer.Seq > c.FirstRequest.Seq {
		// OK answers the client's PREPARE, and tells no outcome.
		if answer.ReplyType() != view.ReplyUnknown && answer.ReplyType() != view.ReplyOK {
			return true
		}
	}
	for _, p := range t.Voters() {
		isReplicated := p.Learned != nil && p.Learned.Record != nil && p.Learned.Record.IsEntry()
		knowsOutcome := t.hasLearned(p) || p.HasRejected()
		if knowsOutcome && (!t.IsDown(p.Node) || isReplicated) {
			return true
		}
	}
	for _, decision := range []*Event{end.Commit, end.Abort} {
		if decision != nil && decision.Node == c.Node && !t.IsDown(c.Node) {
			return true
		}
	}
	return false
}

// SettledAt returns the sequence number of the event after which every participant knew the outcome. Later
// clauses are the epilogue. It returns Now, which follows all events, if there is to be none.
func (t *Txn) SettledAt() (seq uint64) {
	if !t.Ending.IsSettled() || t.HasHeuristic() || t.IsResumed() {
		return Now
	}
	for _, e := range []*Event{t.Ending.Commit, t.LateMajority(), t.Ending.Abort} {
		if e != nil {
			seq = max(seq, e.Seq)
		}
	}
	for _, p := range t.Voters() {
		if p.Learned == nil { // it has nothing to log, so only the coordinator's messages end its part
			return Now
		}
		seq = max(seq, p.Learned.Seq)
	}
	return seq
}

// HasHeuristic reports whether a participant has made a heuristic decision.
func (t *Txn) HasHeuristic() bool {
	return slices.ContainsFunc(t.Participants, func(p *Participant) bool { return p.Heuristic != nil })
}

// IsOver reports whether the transaction is settled, and no decision awaits its acknowledgements.
func (t *Txn) IsOver() bool {
	awaitsAcks := t.HasOwnDecision() && t.LastRecord(view.RecordEnd) == nil
	return t.Ending.IsSettled() && !awaitsAcks
}
