package account

import (
	"slices"
	"sort"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
)

// history is what the trace shows of one transaction.
type history struct {
	txn     uint64
	name    func(txn uint64) string
	cluster *engine.Cluster // nil if there is only a trace

	events   []*event // the transaction's own, except those of Raft
	hasBegun bool     // the trace has its first event
	protocol protocol.ID

	coordinator  coordinator
	participants []*participant // in the order in which they appeared
	byRange      map[string]*participant
	nodes        map[string]*node

	messages      []*message
	messageByID   map[uint64]*message
	lastSent      map[route]*message
	lastDelivered map[route]*message

	records    []*record
	network    network
	faults     []*fault
	newLeaders []*event // of the ranges in which the transaction was unfinished
	hasGroups  bool     // replicasOf has added the cluster's current Raft groups to network.replicas

	forcedWrites int
}

// event is an event of the trace, or the consequence of one that the trace leaves implicit, such as the
// loss of a message in its receiver's crash.
type event struct {
	*engine.TraceView
	kind kind

	msg   *message // of a send, a delivery or a failure
	rec   *record  // of an append
	fault *fault   // of a fault or its repair; for a failure or a new leader, its cause if there is one

	// trigger is the input that the node was handling: a delivery, a refusal, a timeout or a statement.
	// It is stale if a timer caused the event, so only events that react to an input may use it.
	trigger *event
	// waiter is, for an inquiry, the wait of another transaction that caused it.
	waiter *event
	// quorumFaults are, for kindNoQuorum, the faults that left the range without a quorum.
	quorumFaults []*fault
	// unserved has, for kindNoQuorum, the range's last request. A diagram shows it for that step.
	unserved []*message

	causes      []*event // see causesOf
	hasCauses   bool
	isInLineage bool
	// order, if not 0, replaces Seq as the place of the event in the lineage.
	order uint64
}

// kind is the kind of an event.
type kind uint8

const (
	kindOther kind = iota // TraceView.What has the kind
	kindSend
	kindDelivery
	kindDuplicate // a second delivery
	kindFailure   // a message was lost, refused or too late
	kindRefusal   // a refused message has returned to its sender
	kindRecord
	kindFault
	kindRepair // a restart or HEAL
	kindNewLeader
	kindNoQuorum
	kindUnseenVersion // Payload describes a version that a read did not see
)

// actor is a participant on a node, or the coordinator if rng is "".
type actor struct{ node, rng string }

// coordinator holds the milestones of the transaction's coordinator. Each is nil until it is reached.
type coordinator struct {
	node         string
	firstRequest *event // the first PREPARE, one-phase request or VALIDATE
	lastAnswer   *event // the latest reply to the client
	abort        *event // the first event that shows that the coordinator has aborted
	abortReason  string // as reported to the client
	crash        *fault // the latest crash in which it lost the transaction
	wait         *event // the latest wait for a lock
	isWaiting    bool
	isFinished   bool // it has nothing more to do
}

// participant is a range that the transaction involves.
type participant struct {
	actor // its node is the one that last acted for it, or was last addressed

	isVoter  bool     // its vote is needed, or it commits in one phase
	request  *message // the first PREPARE, one-phase request or VALIDATE
	pending  *message // the coordinator's latest request, until the reply arrives
	vote     *event   // the send of its latest reply to a commit request
	prepared *record
	// learned is the event with which the participant ended the transaction: a record, or the arrival
	// of an abort that it did not log. It is nil again if a crash has undone that.
	learned   *event
	learnings []*event // every event that learned has held, including those that a crash has undone
	heuristic *record
	blocked   *event // the end of its first fruitless round of inquiries since its latest restart
	noQuorum  *event // caches the latest result of history.noQuorum
	lockLoss  *event // the crash, new leader or expired lease that took the transaction's locks
}

// node is the state of a node.
type node struct {
	crash     *fault // while it is down
	lastInput *event
	lastEvent *engine.TraceView // of any transaction
	waiter    *event            // the latest request that waited for the transaction here
	backup    *event            // it has become the backup coordinator of three-phase commit
	locks     int               // held by the transaction
	ranges    []string          // the participants for which it has acted
}

func newHistory(txn uint64, name func(uint64) string, c *engine.Cluster) *history {
	if name == nil {
		name = phrase.Txn
	}
	return &history{
		txn:           txn,
		name:          name,
		cluster:       c,
		byRange:       map[string]*participant{},
		nodes:         map[string]*node{},
		messageByID:   map[uint64]*message{},
		lastSent:      map[route]*message{},
		lastDelivered: map[route]*message{},
		network:       newNetwork(),
	}
}

func (h *history) node(name string) *node {
	if h.nodes[name] == nil {
		h.nodes[name] = &node{}
	}
	return h.nodes[name]
}

// participant returns the participant of a range, which it adds if necessary.
func (h *history) participant(rng string) *participant {
	if h.byRange[rng] == nil {
		h.byRange[rng] = &participant{actor: actor{rng: rng}}
		h.participants = append(h.participants, h.byRange[rng])
	}
	return h.byRange[rng]
}

// locate notes that a node acts for a participant, or is addressed in its place.
func (h *history) locate(a actor) {
	if a.rng == "" {
		return
	}
	h.participant(a.rng).node = a.node
	if n := h.node(a.node); !slices.Contains(n.ranges, a.rng) {
		n.ranges = append(n.ranges, a.rng)
	}
}

// read builds the history from a trace, which may have the events of other transactions too.
func (h *history) read(trace []engine.TraceView) {
	for i := range trace {
		v := &trace[i]
		if v.Txn == h.txn {
			h.readOwn(v)
		} else {
			h.readOther(v)
		}
		if v.Node != "" && v.What != engine.TracePoint && v.What != engine.TraceSend {
			h.node(v.Node).lastEvent = v
		}
	}
}

// readOwn reads an event of the transaction.
func (h *history) readOwn(v *engine.TraceView) {
	e := &event{TraceView: v, trigger: h.node(v.Node).lastInput}
	switch v.What {
	case engine.TraceSend:
		h.readSend(e)
	case engine.TraceDeliver:
		h.readDelivery(e)
	case engine.TraceLost, engine.TraceRefused:
		h.readFailure(e)
	case engine.TraceAppend:
		h.readRecord(e)
	case engine.TracePoint:
		h.readPoint(e)
	case engine.TraceSubmit, engine.TraceTimestamp, engine.TraceReply:
		h.readClientEvent(e)
	default:
		h.readNodeEvent(e)
	}
}

// readClientEvent reads a statement, its result, or the allocation of a timestamp.
func (h *history) readClientEvent(e *event) {
	c := &h.coordinator
	switch e.What {
	case engine.TraceTimestamp:
		h.hasBegun = h.hasBegun || e.Says.Status == view.TimestampStart
		return
	case engine.TraceSubmit:
		h.hasBegun = h.hasBegun || e.Word == "BEGIN"
		c.node = e.Node
		h.node(e.Node).lastInput = e
	case engine.TraceReply:
		c.lastAnswer = e
		c.isWaiting = false
		if e.Word == view.ReplyAborted || e.Word == view.ReplyRolledBack {
			h.noteAbort(e)
			if c.abortReason == "" {
				c.abortReason = e.Says.Why
			}
		}
		isOver := e.Word == view.ReplyCommitted && h.lastRecord(view.RecordPrepared) == nil
		c.isFinished = c.isFinished || isOver
	}
	h.events = append(h.events, e)
}

// noteAbort notes an event which shows that the coordinator has aborted the transaction.
func (h *history) noteAbort(e *event) {
	if h.coordinator.abort == nil {
		h.coordinator.abort = e
	}
}

func (h *history) readPoint(e *event) {
	switch e.Event {
	case view.PointEntryCommitted:
		h.commitEntry(e.Node)
	case view.PointTerminationStarted:
		h.node(e.Node).backup = e
		h.events = append(h.events, e)
	}
}

// readNodeEvent reads an event that concerns no message, record or client.
func (h *history) readNodeEvent(e *event) {
	n := h.node(e.Node)
	switch e.What {
	case engine.TraceTimeout, engine.TraceDeadlock, engine.TraceDied, engine.TraceLockExpired:
		n.lastInput = e
	case engine.TraceWounded:
		n.lastInput = e
		if h.coordinator.firstRequest == nil { // an idle client gets no reply
			h.noteAbort(e)
		}
	case engine.TraceWait:
		h.coordinator.wait = e
		h.coordinator.isWaiting = true
	case engine.TraceGrant:
		n.locks++
	case engine.TraceUnlock:
		n.locks = max(n.locks-1, 0)
	case engine.TraceLeaseExpired:
		h.loseLocks(e.Node, e)
	case engine.TraceBlocked:
		for _, p := range h.participantsOn(e.Node) {
			if p.isInDoubt() && p.blocked == nil {
				p.blocked = e
			}
		}
	}
	h.events = append(h.events, e)
}

// readOther reads an event of another transaction, or of none.
func (h *history) readOther(v *engine.TraceView) {
	switch {
	case v.What == engine.TraceWait:
		if h.isBlockerOf(v) {
			h.node(v.Node).waiter = &event{TraceView: v}
		}
	case v.Txn != 0:
	case v.What == engine.TraceSync:
		h.readSync(v)
	case v.What == engine.TraceAppend:
		h.readNodeRecord(v)
	case v.What == engine.TraceLost:
		h.readRaftLoss(v)
	case v.What == engine.TraceLeaderReady:
		h.readNewLeader(v)
	default:
		h.readFault(v)
	}
}

// participantsOn returns the participants for which a node acts now.
func (h *history) participantsOn(node string) (on []*participant) {
	for _, rng := range h.node(node).ranges {
		if p := h.byRange[rng]; p.node == node {
			on = append(on, p)
		}
	}
	return on
}

// voters returns the participants that take part in the commit protocol.
func (h *history) voters() (voters []*participant) {
	for _, p := range h.participants {
		if p.isVoter {
			voters = append(voters, p)
		}
	}
	return voters
}

// last returns the latest event before a sequence number that satisfies a predicate, or nil.
func (h *history) last(before uint64, matches func(*event) bool) *event {
	end := sort.Search(len(h.events), func(i int) bool { return h.events[i].Seq >= before })
	for _, e := range slices.Backward(h.events[:end]) {
		if matches(e) {
			return e
		}
	}
	return nil
}

// now is a sequence number after all events.
const now = ^uint64(0)

// isInDoubt reports whether the participant has prepared, and knows no outcome.
func (p *participant) isInDoubt() bool {
	isPrepared := p.prepared != nil && !p.prepared.isLost
	return isPrepared && p.learned == nil && p.heuristic == nil
}

// learn notes the event with which the participant ends the transaction.
func (p *participant) learn(e *event) {
	p.learned = e
	p.learnings = append(p.learnings, e)
}

// hasRejected reports whether the participant's latest reply to the commit request is a no.
func (p *participant) hasRejected() bool {
	hasCommitted := p.learned != nil && p.learned.rec != nil && p.learned.rec.isCommit()
	return p.vote != nil && p.vote.msg.isRejection() && !hasCommitted // else a stale duplicate was rejected
}
