package account

import (
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// record is a log record of the transaction. On a replicated range it is a Raft entry, which is durable
// once Raft has committed it.
type record struct {
	*event // its append; of a Raft entry, on the leader
	by     actor

	isDurable      bool
	isLost         bool // in a crash, or because a new leader lacked the entry
	wasUnsynced    bool // its node crashed before it was durable
	isHeuristic    bool
	isLossReported bool // the description of a restart mentions its loss
	corruption     *fault

	// input is the delivery that a participant's record reacts to, or nil if a timer or a refusal caused
	// the record.
	input      *event
	isOfAnchor bool
	// backup is, for a decision of the backup coordinator, the event at which its node became that.
	backup *event

	// replicas maps the nodes that have appended a Raft entry to its LSN there.
	replicas map[string]uint64
}

func (r *record) isEntry() bool { return r.Says.Index != 0 }

func (r *record) isPending() bool { return !r.isDurable && !r.isLost }

// isCommit reports whether the record commits the transaction, on one participant or on all.
func (r *record) isCommit() bool {
	return r.Word == view.RecordCommit || r.Word == view.RecordCommitted
}

func (r *record) isOutcome() bool { return r.isCommit() || r.Word == view.RecordAborted }

// detail returns what the log shows of the record after its commit timestamp.
func (r *record) detail() string {
	text := r.Says.Text
	if r.isEntry() {
		text = r.Says.Value
	}
	if r.Says.TS != 0 {
		_, text, _ = strings.Cut(text, " ")
	}
	return text
}

// hasWrites reports whether the record of a one-phase commit has writes.
func (r *record) hasWrites() bool { return r.detail() != view.StatusOnePhase }

// isAnchorTimeout reports whether the record is the abort of an anchor that has given up on the
// coordinator (rule Q8).
func (r *record) isAnchorTimeout() bool {
	input := r.input
	isUnknownAtCoordinator := input != nil && input.msg.is(view.MsgOutcome) && input.msg.isFromCoordinator()
	isAnchorAbort := r.isOfAnchor && r.Word == view.RecordAborted
	return isAnchorAbort && (input == nil || isUnknownAtCoordinator)
}

func (h *history) readRecord(e *event) {
	if e.Forced {
		h.forcedWrites++
	}
	if entry := h.entryAt(e.TraceView); entry != nil { // a follower appends it
		entry.replicas[e.Node] = e.LSN
		return
	}
	r := &record{event: e, by: actor{e.Node, e.Range}}
	e.kind = kindRecord
	e.rec = r
	if r.isEntry() {
		r.replicas = map[string]uint64{e.Node: e.LSN}
	}
	r.isHeuristic = r.isOutcome() && strings.HasPrefix(r.detail(), "by an operator")
	if e.Range != "" {
		h.findInput(r)
	}
	h.records = append(h.records, r)
	h.events = append(h.events, e)
	if e.Word != view.RecordEnd {
		h.locate(r.by)
	}
	if e.Range != "" {
		h.participant(e.Range).noteRecord(r)
		return
	}
	switch e.Word {
	case view.RecordAbort, view.RecordAborted:
		h.noteAbort(e)
	case view.RecordEnd:
		h.coordinator.isFinished = true
	}
}

// findInput notes what made a participant append a record.
func (h *history) findInput(r *record) {
	if t := r.trigger; t != nil && t.isArrival() && t.msg.to.rng == r.Range {
		r.input = t
	}
	// A request that waited for a lock is handled long after its delivery.
	for _, kind := range []string{view.MsgPrepare, view.MsgOnePhase} {
		request := h.lastDelivered[route{kind, "", r.Range}]
		isAccepted := r.Word == view.RecordPrepared || r.Says.Status == view.StatusOnePhase
		if request != nil && isAccepted {
			r.input = request.delivered
		}
	}
	r.isOfAnchor = h.protocol.Describe().UsesAnchor && h.anchor().rng == r.Range
	isTold := r.input != nil && r.input.msg.carriesOutcome()
	isOwnDecision := r.isOutcome() && !r.isHeuristic && !isTold
	if isOwnDecision && h.participant(r.Range).isInDoubt() {
		r.backup = h.node(r.Node).backup
	}
}

func (p *participant) noteRecord(r *record) {
	switch {
	case r.Word == view.RecordPrepared:
		p.prepared = r
		p.learned = nil
	case r.isHeuristic:
		p.heuristic = r
	case r.isOutcome():
		if p.learned != nil && p.learned == r.trigger { // it logs the abort that has just arrived
			p.learnings = p.learnings[:len(p.learnings)-1]
		}
		p.learn(r.event)
	}
}

// entryAt returns the Raft entry with the range, term and index of an append, or nil. Says.Count is the term.
func (h *history) entryAt(v *engine.TraceView) *record {
	if v.Says.Index == 0 {
		return nil
	}
	for _, r := range h.records {
		if r.Range == v.Range && r.Says.Index == v.Says.Index && r.Says.Count == v.Says.Count {
			return r
		}
	}
	return nil
}

// lastRecord returns the latest record of a type that has not been lost, or nil.
func (h *history) lastRecord(typ string) (last *record) {
	for _, r := range h.records {
		if r.Word == typ && !r.isLost {
			last = r
		}
	}
	return last
}

// lastRecordOf returns the latest record of a participant that has not been lost, or nil.
func (h *history) lastRecordOf(p *participant) (last *record) {
	for _, r := range h.records {
		if r.Range == p.rng && !r.isLost {
			last = r
		}
	}
	return last
}

func (h *history) readSync(v *engine.TraceView) {
	for _, r := range h.records {
		isCoveredBySync := r.Node == v.Node && r.LSN <= v.LSN
		if r.isPending() && !r.isEntry() && isCoveredBySync {
			r.isDurable = true
		}
	}
}

// commitEntry notes that Raft has committed the oldest pending entry of a leader.
func (h *history) commitEntry(leader string) {
	for _, r := range h.records {
		isPendingEntry := r.isPending() && r.isEntry()
		if isPendingEntry && r.Node == leader && !r.wasUnsynced {
			r.isDurable = true
			return
		}
	}
}

// readNodeRecord reads a record of no transaction.
func (h *history) readNodeRecord(v *engine.TraceView) {
	switch v.Word {
	case view.RecordStart:
		h.readSurvivors(v.Node, v.LSN)
	case view.RecordNoOp:
		latest := h.network.elections[v.Range].noOp
		if p := h.byRange[v.Range]; p != nil && (latest == nil || latest.Says.Count < v.Says.Count) {
			h.network.elections[v.Range] = election{noOp: v, oldLeader: p.node}
		}
	}
}

// readSurvivors notes which records of a node have survived its crash: those below start, the LSN of the
// START record that the node appends when it restarts.
func (h *history) readSurvivors(node string, start uint64) {
	for _, r := range h.records {
		switch {
		case r.isEntry():
			if r.replicas[node] >= start {
				delete(r.replicas, node)
			}
		case r.Node != node || r.isLost:
		case r.LSN >= start:
			h.noteCorruptLoss(r)
			h.lose(r)
		default:
			r.isDurable = true
		}
	}
	// An abort that was not logged is forgotten.
	for _, p := range h.participantsOn(node) {
		if p.learned != nil && p.learned.rec == nil {
			p.learned = nil
		}
		p.blocked = nil
	}
	h.describeRestart(node)
}

// settleEntries notes the fate of a range's pending entries once a new leader serves it. The leader has
// committed those that precede its no-op in its log, and no other can be committed (Raft §5.4.2).
func (h *history) settleEntries(rng, leader string) {
	for _, r := range h.records {
		if !r.isPending() || r.Range != rng || !r.isEntry() {
			continue
		}
		if r.replicas[leader] != 0 && r.Says.Index < h.network.elections[rng].noOp.Says.Index {
			r.isDurable = true
		} else {
			h.lose(r)
		}
	}
}

func (h *history) lose(r *record) {
	if r.Forced && !r.isDurable && !r.isEntry() { // the write never completed
		h.forcedWrites--
	}
	r.isDurable = false
	r.isLost = true
	if r.event == h.coordinator.abort {
		h.coordinator.abort = nil
	}
	p := h.byRange[r.Range]
	if p == nil {
		return
	}
	if p.learned == r.event {
		p.learned = nil
	}
	if p.heuristic == r {
		p.heuristic = nil
	}
}

// hasOwnDecision reports whether the coordinator has logged a decision that it must resend until END.
func (h *history) hasOwnDecision() bool {
	decision := h.loggedDecision()
	return decision != nil && decision.by.rng == "" && decision.Word != view.RecordAborted
}

// isResumed reports whether a coordinator has crashed, and must finish from its log. Its steps up to END
// then belong to the account, although the participants may know the outcome.
func (h *history) isResumed() bool { return h.coordinator.crash != nil && h.hasOwnDecision() }
