package txntrace

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// Txn is what the trace shows of one transaction.
type Txn struct {
	ID      uint64
	Cluster *engine.Cluster    // nil if there is only a trace
	Trace   []engine.TraceView // from which the model was read
	Names   nodename.Table     // of the nodes; it also orders them

	Events    []*Event // the transaction's own, except those of Raft
	HasBegun  bool     // the trace has its first event
	Protocol  protocol.ID
	Isolation string // as in view.Txn, but the level of an AS OF transaction is that of a snapshot
	Mode      string // as in view.Txn
	// Settings are those of the cluster at the transaction's latest event.
	Settings view.TraceSettings
	startTS  uint64
	// firstTS is the first start_ts. A restart after an uncertain read, or LOCK TABLE, allocates another.
	firstTS uint64

	// AreErrorsHandled is set by a caller that knows that no statement of the client has failed. SQL handles some
	// errors of the engine itself, as in pg_try_advisory_xact_lock.
	AreErrorsHandled bool

	Coordinator  Coordinator
	Participants []*Participant // in the order in which they appeared
	ByRange      map[string]*Participant
	Anchor       *Participant // the first in PREPARE, if it logs the decision; otherwise nil
	nodes        map[string]*node

	Messages      []*Message
	MessageByID   map[uint64]*Message
	lastSent      map[route]*Message
	lastDelivered map[route]*Message

	Records []*Record
	appends []*logAppend

	// Omissions has the steps that the missing rule has changed, and the votes in Raft that have cost an entry.
	Omissions    []*Event
	harm         *Harm // caches Harm
	isHarmCached bool

	Faults     []*Fault
	partition  *Fault               // the one in effect
	linkFaults map[linkFault]*Fault // those in effect

	newLeaders []*Event            // of the ranges in which the transaction was unfinished
	replicas   map[string][]string // by range: the nodes that the trace shows, and those that have one now

	replicaStates map[Actor]engine.ReplicaView // at present; nil if there is only a trace

	Doubts         []*Doubt // in the order in which they began
	Ending         *Ending
	result         *ReadResult // caches ReadResult
	isResultCached bool
	related        map[uint64]*Txn // caches Related
}

// Event is an event of the trace, or the consequence of one that the trace leaves implicit, such as the
// loss of a message in its receiver's crash.
type Event struct {
	*engine.TraceView
	Type EventType

	Msg    *Message // of a send, a delivery or a failure
	Record *Record  // of an append
	Fault  *Fault   // of a fault or its repair; for a failure or a new leader, its cause if there is one

	// trigger is the input that the node was handling: a delivery, a refusal, a timeout or a statement.
	// It is stale if a timer caused the event, so only events that react to an input may use it.
	trigger *Event
	// Waiter is, for an inquiry, the wait of another transaction that caused it.
	Waiter *Event
	// Elected is, for EventNewLeader, the event at which the leader won its election. It may be nil.
	Elected *engine.TraceView
	// IsMove means, for EventNewLeader, that the leader has taken over as the target of a move.
	IsMove bool
	// QuorumFaults are, for EventNoQuorum, the faults that left the range without a quorum. If the event has a
	// Node, the range has a quorum, and that node cannot reach it.
	QuorumFaults []*Fault
	// linkFaults has, for a timeout, the DROPs and DELAYs that were in effect.
	linkFaults map[linkFault]*Fault

	causes    []*Event // see CausesOf
	hasCauses bool
	// order, if not 0, replaces Seq as the place of the event in the lineage.
	order uint64
}

// EventType is the kind of an event.
type EventType uint8

// The types of event.
const (
	EventOther EventType = iota // TraceView.What has the kind
	EventSend
	EventDelivery
	EventDuplicate // a second delivery
	EventFailure   // a message was lost, refused or too late
	EventRefusal   // a refused message has returned to its sender
	EventRecord
	EventFault
	EventRepair // a restart or HEAL
	EventNewLeader
	EventNoQuorum
	EventMajority      // the entry that is the commit point has reached a majority, after a fault in between
	EventUnseenVersion // Payload describes a version that a read did not see
	EventRead          // see ReadResult
)

// Actor is a participant on a node, or the coordinator if Range is "".
type Actor struct{ Node, Range string }

// Coordinator holds the milestones of the transaction's coordinator. Each is nil until it is reached.
type Coordinator struct {
	Node         string
	FirstRequest *Event // the first PREPARE, one-phase request or VALIDATE
	LastAnswer   *Event // the latest reply to the client
	Abort        *Event // the first event that shows that the coordinator has aborted
	AbortReason  string // as reported to the client
	Crash        *Fault // the latest crash in which it lost the transaction
	Wait         *Event // the latest wait for a lock
	isWaiting    bool
	IsFinished   bool // it has nothing more to do
}

// Participant is a range that the transaction involves.
type Participant struct {
	Actor // its node is the one that last acted for it, or was last addressed

	IsVoter   bool // its vote is needed, or it commits in one phase
	HasWrites bool
	Request   *Message // the first PREPARE, one-phase request or VALIDATE
	Pending   *Message // the coordinator's latest request, until the reply arrives
	Vote      *Event   // the send of its latest reply to a commit request
	Prepared  *Record
	// Learned is the event with which the participant ended the transaction: a record, or the arrival
	// of an abort that it did not log. It is nil again if a crash has undone that.
	Learned   *Event
	Learnings []*Event // every event that Learned has held, including those that a crash has undone
	Heuristic *Record
	Blocked   *Event // the end of its first fruitless round of inquiries since its latest restart
	noQuorum  *Event // caches the latest result of Txn.noQuorum
	stepDown  *Event // its leader has first stepped down while the coordinator waited for it
	lockLoss  *Event // the crash, new leader or expired lease that took the transaction's locks

	server string // the node that holds its state in memory, or "" between two leaders
	doubt  *Doubt // the interval that has not ended

	// Of the range's latest election: the win, the append of the winner's first entry, and its predecessor.
	elected, noOp *engine.TraceView
	oldLeader     string
	// moveTarget is the node to which a move in progress is taking a replica of the range, or "".
	// wasElectedInMove means that this node has won the latest election.
	moveTarget       string
	wasElectedInMove bool
	// voteForOlderLog has, by candidate, the latest vote that election-restriction would have refused.
	voteForOlderLog map[string]*Event
	// raftOmission is the latest step of a replica that another missing rule of Raft has changed.
	raftOmission *Event
}

// node is the state of a node.
type node struct {
	crash     *Fault            // while it is down
	lastPoint *engine.TraceView // the latest crash point of the transaction that it has reached
	lastInput *Event
	lastEvent *engine.TraceView // of any transaction
	waiter    *Event            // the latest request that waited for the transaction here
	backup    *Event            // it has become the backup coordinator of three-phase commit
	locks     int               // held by the transaction
	ranges    []string          // the participants for which it has acted
}

// Of returns the model of a transaction of a cluster.
func Of(c *engine.Cluster, txn uint64) *Txn {
	t := Read(c.Tooling().TxnEvents(txn), txn)
	t.Cluster = c
	t.Names = c.Tooling().Names()
	t.replicaStates = map[Actor]engine.ReplicaView{}
	for _, g := range c.Groups() {
		for _, replica := range g.Copies {
			t.addReplicas(g.Range, replica.Node)
			t.replicaStates[Actor{replica.Node, g.Range}] = replica
		}
	}
	t.loseCommitsOfDeposedLeaders()
	t.Ending = t.findEnding() // the disks of crashed nodes may show more
	return t
}

// Related returns the model of any transaction. Each is read once. Without a cluster, it has only the events
// of t.Trace.
func (t *Txn) Related(txn uint64) *Txn {
	switch {
	case t.related[txn] != nil:
	case t.Cluster == nil:
		t.related[txn] = Read(t.Trace, txn)
	default:
		t.related[txn] = Of(t.Cluster, txn)
	}
	return t.related[txn]
}

// Read returns the model of a transaction in a trace, which may have the events of others too. The model
// points into the trace.
func Read(trace []engine.TraceView, txn uint64) *Txn {
	t := &Txn{
		ID:            txn,
		Trace:         trace,
		Names:         NamesOf(trace),
		ByRange:       map[string]*Participant{},
		nodes:         map[string]*node{},
		MessageByID:   map[uint64]*Message{},
		lastSent:      map[route]*Message{},
		lastDelivered: map[route]*Message{},
		linkFaults:    map[linkFault]*Fault{},
		replicas:      map[string][]string{},
	}
	t.related = map[uint64]*Txn{txn: t}
	t.read(trace)
	if t.isAsOf() {
		t.Isolation = engine.Snapshot.String()
	}
	t.Ending = t.findEnding()
	return t
}

// NamesOf returns the names of the nodes of a trace's cluster.
func NamesOf(trace []engine.TraceView) nodename.Table {
	if len(trace) == 0 {
		return ""
	}
	return trace[len(trace)-1].Names // an earlier event may lack a node that was added since
}

func (t *Txn) node(name string) *node {
	if t.nodes[name] == nil {
		t.nodes[name] = &node{}
	}
	return t.nodes[name]
}

// participant returns the participant of a range, which it adds if necessary.
func (t *Txn) participant(rng string) *Participant {
	if t.ByRange[rng] == nil {
		t.ByRange[rng] = &Participant{Range: rng, voteForOlderLog: map[string]*Event{}}
		t.Participants = append(t.Participants, t.ByRange[rng])
	}
	return t.ByRange[rng]
}

// locate notes that a node acts for a participant, or is addressed in its place.
func (t *Txn) locate(a Actor) {
	if a.Range == "" {
		return
	}
	t.participant(a.Range).Node = a.Node
	if n := t.node(a.Node); !slices.Contains(n.ranges, a.Range) {
		n.ranges = append(n.ranges, a.Range)
	}
}

func (t *Txn) read(trace []engine.TraceView) {
	for i := range trace {
		v := &trace[i]
		if v.Txn == t.ID {
			t.readOwn(v)
		} else {
			t.readOther(v)
		}
		for _, rng := range t.node(v.Node).ranges {
			t.updateDoubt(t.ByRange[rng], v.Seq)
		}
		if v.Node != "" && v.EventKind() != engine.TracePoint && v.EventKind() != engine.TraceSend {
			t.node(v.Node).lastEvent = v
		}
	}
}

// readOwn reads an event of the transaction.
func (t *Txn) readOwn(v *engine.TraceView) {
	e := &Event{TraceView: v, trigger: t.node(v.Node).lastInput}
	t.Settings = v.Settings
	switch v.EventKind() {
	case engine.TraceSend:
		t.HasBegun = t.HasBegun || v.Status() == view.TimestampStart // it asks a placed oracle
		t.readSend(e)
	case engine.TraceDeliver:
		t.readDelivery(e)
	case engine.TraceLost, engine.TraceRefused:
		t.readFailure(e)
	case engine.TraceAppend:
		t.readRecord(e)
	case engine.TracePoint:
		t.node(v.Node).lastPoint = v
		t.readPoint(e)
	case engine.TraceSubmit, engine.TraceTimestamp, engine.TraceReply:
		t.readClientEvent(e)
	default:
		t.readNodeEvent(e)
	}
}

// readClientEvent reads a statement, its result, or the allocation of a timestamp.
func (t *Txn) readClientEvent(e *Event) {
	c := &t.Coordinator
	switch e.EventKind() {
	case engine.TraceTimestamp:
		if e.Status() == view.TimestampStart {
			t.HasBegun = true
			t.startTS = e.Timestamp()
			t.firstTS = cmp.Or(t.firstTS, t.startTS)
		}
		return
	case engine.TraceSubmit:
		t.HasBegun = t.HasBegun || e.Statement() == "BEGIN"
		c.Node = e.Node
		if c.FirstRequest == nil {
			t.Protocol = protocol.ID(e.Payload.Protocol)
			t.Isolation = e.Payload.Isolation
			t.Mode = e.Payload.Mode
		}
		t.node(e.Node).lastInput = e
	case engine.TraceReply:
		c.LastAnswer = e
		c.isWaiting = false
		if e.IsErrorFor(view.ReasonLocked) || e.IsErrorFor(view.ReasonLockTimeout) {
			t.cancelStatement()
		}
		if e.ReplyType() == view.ReplyAborted || e.ReplyType() == view.ReplyRolledBack {
			t.noteAbort(e)
			c.AbortReason = cmp.Or(c.AbortReason, e.Reason())
		}
		isOver := e.ReplyType() == view.ReplyCommitted && t.LastRecord(view.RecordPrepared) == nil
		c.IsFinished = c.IsFinished || isOver
	}
	t.Events = append(t.Events, e)
}

// cancelStatement notes that the coordinator no longer expects a reply to the requests of a statement.
func (t *Txn) cancelStatement() {
	for _, p := range t.Participants {
		if p.Pending.IsOfStatement() {
			p.Pending = nil
		}
	}
}

// noteAbort notes an event which shows that the coordinator has aborted the transaction.
func (t *Txn) noteAbort(e *Event) { t.Coordinator.Abort = cmp.Or(t.Coordinator.Abort, e) }

func (t *Txn) readPoint(e *Event) {
	switch e.Event {
	case view.PointPrepareSend:
		for _, planned := range view.Items(e.Payload.Plan) {
			t.locate(Actor{planned.Node, planned.Range})
			p := t.ByRange[planned.Range]
			p.IsVoter = true
			p.HasWrites = planned.NumWrites > 0
		}
	case view.PointEntryCommitted:
		t.commitEntry(e.TraceView)
	case view.PointTerminationStarted:
		t.node(e.Node).backup = e
		t.Events = append(t.Events, e)
	}
}

// readNodeEvent reads an event that concerns no message, record or client.
func (t *Txn) readNodeEvent(e *Event) {
	n := t.node(e.Node)
	switch e.EventKind() {
	case engine.TraceTimeout:
		n.lastInput = e
		e.linkFaults = maps.Clone(t.linkFaults)
	case engine.TraceDeadlock, engine.TraceDied, engine.TraceLockExpired:
		n.lastInput = e
	case engine.TraceWounded:
		n.lastInput = e
		if t.Coordinator.FirstRequest == nil { // an idle client gets no reply
			t.noteAbort(e)
		}
	case engine.TraceWait:
		t.Coordinator.Wait = e
		t.Coordinator.isWaiting = true
	case engine.TraceGrant:
		n.locks++
	case engine.TraceUnlock:
		n.locks = max(n.locks-1, 0)
	case engine.TraceLeaseExpired:
		t.loseLocks(e.Node, e)
	case engine.TraceNotLeader:
		if request := n.lastInput; request != nil && request.Type == EventDelivery {
			request.Msg.NotLeader = e
		}
	case engine.TraceOmission:
		t.readOmission(e)
	case engine.TraceBlocked:
		for _, p := range t.ParticipantsOn(e.Node) {
			if p.IsInDoubt() && p.Blocked == nil {
				p.Blocked = e
			}
		}
	}
	t.Events = append(t.Events, e)
}

// readOther reads an event of another transaction, or of none.
func (t *Txn) readOther(v *engine.TraceView) {
	p := t.ByRange[cmp.Or(v.Range, v.Payload.Group)] // of an event of Raft
	switch {
	case v.EventKind() == engine.TraceWait:
		if slices.Contains(view.Items(v.Payload.Holders), t.ID) {
			t.node(v.Node).waiter = &Event{TraceView: v}
		}
	case v.Txn != 0:
	case v.EventKind() == engine.TraceSync:
		t.readSync(v)
	case v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordStart:
		t.readRestart(v)
	case p != nil:
		t.readRaftEvent(p, v)
	default:
		t.readFault(v)
	}
}

// ParticipantsOn returns the participants for which a node acts now.
func (t *Txn) ParticipantsOn(node string) (on []*Participant) {
	for _, rng := range t.node(node).ranges {
		if p := t.ByRange[rng]; p.Node == node {
			on = append(on, p)
		}
	}
	return on
}

// Voters returns the participants that take part in the commit protocol.
func (t *Txn) Voters() []*Participant {
	return filter(t.Participants, func(p *Participant) bool { return p.IsVoter })
}

// Last returns the latest event before a sequence number that satisfies a predicate, or nil.
func (t *Txn) Last(before uint64, matches func(*Event) bool) *Event {
	end := sort.Search(len(t.Events), func(i int) bool { return t.Events[i].Seq >= before })
	return findLast(t.Events[:end], matches)
}

// LastOfKind returns the latest event of a kind before a sequence number, or nil.
func (t *Txn) LastOfKind(before uint64, kind engine.TraceKind) *Event {
	return t.Last(before, func(e *Event) bool { return e.EventKind() == kind })
}

// eventsAfter returns the events after a sequence number.
func (t *Txn) eventsAfter(seq uint64) []*Event {
	return t.Events[sort.Search(len(t.Events), func(i int) bool { return t.Events[i].Seq > seq }):]
}

// Now is a sequence number after all events.
const Now = ^uint64(0)

// IsInDoubt reports whether the participant has prepared, and knows no outcome.
func (p *Participant) IsInDoubt() bool {
	isPrepared := p.Prepared != nil && !p.Prepared.IsLost
	return isPrepared && p.Learned == nil && p.Heuristic == nil
}

// learn notes the event with which the participant ends the transaction.
func (p *Participant) learn(e *Event) {
	p.Learned = e
	p.Learnings = append(p.Learnings, e)
}

// HasRejected reports whether the participant's latest reply to the commit request is a no.
func (p *Participant) HasRejected() bool {
	hasCommitted := p.Learned != nil && p.Learned.Record != nil && p.Learned.Record.IsCommit()
	return p.Vote != nil && p.Vote.Msg.IsRejection() && !hasCommitted // else a stale duplicate was rejected
}

// IsDown reports whether a node has crashed, and has not finished its recovery.
func (t *Txn) IsDown(node string) bool { return t.node(node).crash != nil }

// HasAskedForVotes reports whether the coordinator has sent a PREPARE.
func (t *Txn) HasAskedForVotes() bool {
	return t.Coordinator.FirstRequest != nil && t.Coordinator.FirstRequest.Msg.Is(view.MsgPrepare)
}

// CountVoters returns the number of voting participants for which a node has acted.
func (t *Txn) CountVoters(node string) int {
	return len(filter(t.node(node).ranges, func(rng string) bool { return t.ByRange[rng].IsVoter }))
}

// IsWriteOf reports whether an event is a client's statement that asks to write a key.
func IsWriteOf(v *engine.TraceView, key string) bool {
	isWrite := operation.Named(v.Statement()).Writes()
	return v.EventKind() == engine.TraceSubmit && isWrite && v.Key() == key
}

// hasEvents reports whether an event of the transaction has been read, be it its first or not.
func (t *Txn) hasEvents() bool { return t.HasBegun || len(t.Events) > 0 }
