package diagram

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/account"
	"conclave/repl/lang"
)

// collector reads a trace once, in order, and extracts the events of one transaction.
type collector struct {
	txn       uint64
	account   *account.Account // whose events are never hidden
	accounted map[uint64]bool  // the messages of which it describes an event
	events    []*event
	messages  map[uint64]*message
	logs      map[string]*nodeLog
	down      map[string]bool // which nodes were down when the transaction began; nil until then
	chain     probeChain      // of the deadlock that involved it
	raftState

	coordinator        string
	requested          map[string]bool   // the nodes that were sent PREPARE or ONEPHASE
	nodeOf             map[string]string // the node that was sent each range's PREPARE or ABORT
	onePhase           bool
	onePhaseRange      string // the range of the latest one-phase request
	canTerminate       bool   // the participants can decide without the coordinator
	committing         bool   // the client has requested COMMIT
	named              bool   // the client has requested PREPARE name
	replied            bool   // the client has received the outcome
	isAborted          bool   // that outcome is an abort
	isBasic            bool   // the coordinator has written PREPARING, so every node logs an abort
	coordinatorCrashed bool   // the coordinator has crashed
	foundDown          string // the first node that was down for a message of its current statement
	noVoter            string // the first node whose no vote it has received
	// the coordinator has received a message since its last reply to the client
	received    bool
	noValue     bool // that message reported a missing key
	commitPoint bool
	waits       map[string][]string    // the lock holders that it waits for on each node
	inquiries   map[[2]string]*message // the last unanswered inquiry, by sender and receiver
	lastWait    *engine.TraceView      // the previous event, if the transaction began to wait in it
	resolution  *message               // the unanswered inquiry that such a wait has caused
	probes      int                    // number of probes that are not drawn
	redundant   int                    // number of inquiries hidden as redundant
	lateReplies int                    // number of replies hidden as redundant, whose inquiries are drawn
	repeated    int                    // number of repeated messages with no summary row
	truncated   bool
	axes        []string // the time axes of its uncertain reads and commit waits
}

func collect(trace []engine.TraceView, txn uint64) *collector {
	col := &collector{
		txn:      txn,
		account:  account.OfTrace(trace, txn, nil),
		messages: map[uint64]*message{}, logs: map[string]*nodeLog{},
		requested: map[string]bool{}, waits: map[string][]string{}, inquiries: map[[2]string]*message{},
	}
	col.raftState = raftState{
		used: map[string]bool{}, leaders: map[string]string{}, inDoubt: map[string]string{},
		acked: map[string]string{}, followers: map[string]bool{},
	}
	col.accounted = map[uint64]bool{}
	col.nodeOf = map[string]string{}
	for i := range trace {
		v := &trace[i]
		if v.Message != 0 && col.account.StepOf(v.Seq) != 0 {
			col.accounted[v.Message] = true
		}
		isToParticipant := v.Word == view.MsgPrepare || v.Word == view.MsgAbort
		if v.Txn == txn && v.Kind == engine.TraceSend && isToParticipant {
			col.nodeOf[v.Range] = v.Peer
		}
	}
	col.chain = findProbeChain(trace, txn)
	col.canTerminate = slices.ContainsFunc(trace, func(v engine.TraceView) bool {
		return v.Txn == txn &&
			(v.Event == view.PointPrecommitSend || v.Event == view.PointTerminationStarted ||
				v.Word == view.MsgStateReply)
	})
	for i := range trace {
		if !col.handleRaft(&trace[i]) {
			col.handle(&trace[i])
		}
	}
	col.placeCrashLosses()
	return col
}

// isInAccount reports whether a step of the account describes an event, or the fate of its message.
func (col *collector) isInAccount(e *event) bool {
	origin := e.origin()
	return col.account.StepOf(origin.Seq) != 0 || col.account.StepOf(origin.EndSeq) != 0
}

// handle processes one trace event.
func (col *collector) handle(v *engine.TraceView) {
	switch v.Kind {
	case engine.TraceOther:
		col.onNetworkChange(v)
		col.onCheckpoint(v)
	case engine.TraceCrash:
		col.onCrash(v)
		return
	case engine.TraceRecover:
		col.onRecover(v)
		return
	case engine.TraceSync:
		col.onSync(v)
		return
	case engine.TraceAppend:
		if v.Word == view.RecordStart {
			col.onStart(v)
		}
	}
	switch {
	case v.Kind == engine.TracePoint && (v.Txn == col.txn || v.Txn == 0):
		col.log(v.Node).lastPoint = v
	case v.Message != 0 && (v.Word == view.MsgProbe || v.Word == view.MsgDeadlockProbe ||
		v.Word == view.MsgVictim):
		col.onProbe(v)
		return
	case col.chain.event == v:
		col.onDeadlock(v)
		return
	}
	isResolution := v.Txn != col.txn && col.resolvesWait(v)
	if col.lastWait = nil; v.Txn == col.txn && v.What == engine.TraceWait {
		col.lastWait = v
	}
	if isResolution {
		col.onResolution(v)
		return
	}
	if v.Txn != col.txn {
		col.onHolderEvent(v)
		return
	}
	col.handleOwn(v)
}

// handleOwn processes a trace event of the transaction itself.
func (col *collector) handleOwn(v *engine.TraceView) {
	if v.Kind == engine.TraceSubmit {
		col.onSubmit(v)
		return // for most requests, the reply and the resulting messages show enough
	}
	if !col.hasBegun() {
		col.onFirstEvent(v)
	}
	switch v.Kind {
	case engine.TraceSend:
		col.onSend(v)
	case engine.TraceDeliver:
		col.onDeliver(v)
	case engine.TraceRefused, engine.TraceLost:
		col.onFailure(v)
	case engine.TraceAppend:
		col.onAppend(v)
	case engine.TraceReply:
		col.onReply(v)
	case engine.TracePoint:
		if v.Event == view.PointTerminationStarted {
			col.mark(v, kindNote, Doubt, "becomes backup coordinator", "takes over")
		}
		if v.Event == view.PointPrepareSend {
			col.beginCommit(v)
		}
	default:
		col.onNote(v)
	}
}

// beginCommit draws the client's COMMIT before the coordinator's first action, unless it is drawn.
func (col *collector) beginCommit(v *engine.TraceView) {
	if !col.committing {
		col.committing = true
		col.coordinator = v.Node
		col.addRequest(v, "COMMIT")
	}
}

// onFirstEvent records the state of the nodes when the transaction first appears.
func (col *collector) onFirstEvent(v *engine.TraceView) {
	col.down = map[string]bool{}
	for name, l := range col.logs {
		col.down[name] = l.down
	}
	col.truncated = v.What != engine.TraceTimestamp && v.Word != view.MsgGetTimestamp ||
		v.Says.Status != view.TimestampStart
}

func (col *collector) log(node string) *nodeLog {
	l := col.logs[node]
	if l == nil {
		l = &nodeLog{}
		col.logs[node] = l
	}
	return l
}

// add appends an event. If the event is drawn and is neither a log write nor a text note, it resets
// the fresh records of its nodes.
func (col *collector) add(e *event) *event {
	col.events = append(col.events, e)
	for _, name := range []string{e.at, e.with} {
		if l := col.logs[name]; l != nil && e.shape != shapeHidden && e.kind != Written &&
			e.kind != kindNote {
			l.fresh = nil
		}
	}
	return e
}

// mark appends a mark on the node of a trace event.
func (col *collector) mark(v *engine.TraceView, kind Kind, tone Tone, labels ...string) *event {
	return col.add(newMark(v, kind, tone, labels...))
}

func (col *collector) onSend(v *engine.TraceView) {
	switch v.Word {
	case view.MsgGetTimestamp:
		col.coordinator = cmp.Or(col.coordinator, v.Node)
	case view.MsgPrepare, view.MsgOnePhase:
		col.requested[v.Peer] = true
		if v.Word == view.MsgOnePhase {
			col.onOnePhase(v)
		}
	case view.MsgAbort:
		if col.isBasic { // PREPARING lists the participant, even if it was sent no PREPARE
			col.requested[v.Peer] = true
		}
	case view.MsgWaiting:
		col.waits[v.Node] = strings.Fields(v.Says.Who)
	case view.MsgVote, view.MsgValue, view.MsgPairs, view.MsgGranted, view.MsgOnePhaseReply:
		delete(col.waits, v.Node)
	case view.MsgInquire:
		col.restoreInDoubt(v.Node)
	}
	m := col.addSend(v)
	if v.Word == view.MsgInquire || v.Word == view.MsgAskPeer {
		col.inquiries[[2]string{m.from, m.to}] = m
	}
}

// onOnePhase handles a one-phase request. Without a commit protocol each range gets one, and the
// transaction as a whole has no commit point.
func (col *collector) onOnePhase(v *engine.TraceView) {
	if col.onePhase && v.Range != col.onePhaseRange {
		col.commitPoint = true
		col.events = slices.DeleteFunc(col.events, func(e *event) bool { return e.kind == kindCommitPoint })
	}
	col.onePhase, col.onePhaseRange = true, v.Range
}

// addSend appends the send of a message.
func (col *collector) addSend(v *engine.TraceView) *message {
	m := &message{
		txn: v.Txn, typ: v.Word, facts: &v.Says, from: v.Node, to: v.Peer, isToDown: col.log(v.Peer).down,
	}
	labels, tone := MessageWords(v.Txn, v.Word, m.facts)
	m.sent = col.add(&event{
		seq: v.Seq, time: v.Time, at: v.Node, shape: shapeSend, msg: m, labels: labels, tone: tone,
	})
	col.messages[v.Message] = m
	return m
}

func (col *collector) onDeliver(v *engine.TraceView) {
	m := col.messages[v.Message]
	if m == nil {
		return // it was sent before the trace begins
	}
	e := m.arrive(v)
	l := col.log(v.Node)
	switch m.typ {
	case view.MsgRelease, view.MsgAbort, view.MsgWithdraw:
		delete(col.waits, v.Node)
	case view.MsgOutcome:
		col.onOutcome(m, l)
	case view.MsgStateReply:
		delete(col.inquiries, [2]string{m.to, m.from})
	}
	reportsAbort := m.typ == view.MsgAbort ||
		(m.typ == view.MsgOutcome && m.facts.Status == view.StatusAborted)
	if reportsAbort && l.inDoubt > 0 && !col.isBasic {
		l.inDoubt--
		e.life = lifeOf(l)
	}
	if v.Node == col.coordinator {
		col.received = true
		if m.typ == view.MsgVote && m.facts.Why != "" {
			col.noVoter = cmp.Or(col.noVoter, m.from)
		}
		col.noValue = m.facts.Status == view.StatusNoValue
	}
	col.add(e)
	e.redundant = m.sent.redundant
}

// onFailure records that a message was refused or lost.
func (col *collector) onFailure(v *engine.TraceView) {
	m := col.messages[v.Message]
	if m == nil {
		return
	}
	m.failedAt, m.lost = v.Seq, m.lost || v.Kind == engine.TraceLost
	if v.Kind == engine.TraceRefused {
		m.refused = true
		m.sent.with = m.to
		if m.from == col.coordinator && !isRaft(m.typ) {
			col.foundDown = cmp.Or(col.foundDown, m.to)
		}
	}
}

// onOutcome handles the reply to an inquiry. If the decision reached the node first, the inquiry
// and its reply have no effect, and are hidden unless the account describes them.
func (col *collector) onOutcome(m *message, l *nodeLog) {
	ends := [2]string{m.to, m.from}
	q := col.inquiries[ends]
	delete(col.inquiries, ends)
	if q == nil || l.inDoubt > 0 || !l.has(view.RecordPrepared) {
		return
	}
	hidden := []*message{m}
	switch {
	case col.isInAccount(m.sent):
		return
	case col.isInAccount(q.sent):
		col.lateReplies++
	default:
		col.redundant++
		hidden = append(hidden, q)
	}
	for _, x := range hidden {
		x.sent.redundant = true
		for _, e := range x.arrivals {
			e.redundant = true
		}
	}
}

// onNote draws any other trace event, such as a timestamp allocation or a heuristic decision.
func (col *collector) onNote(v *engine.TraceView) {
	if col.onClockEvent(v) {
		return
	}
	detail := lang.Escape(v.Detail)
	switch v.What {
	case engine.TraceTimestamp:
		col.coordinator = cmp.Or(col.coordinator, v.Node)
		if v.Says.Status != view.TimestampSnapshot {
			col.mark(v, kindNote, Dim, detail)
		}
	case engine.TraceBlocked:
		col.mark(v, Blocked, Doubt, "blocked")
	case engine.TraceResolved: // it follows the append of its record
		if records := col.log(v.Node).records; len(records) > 0 {
			records[len(records)-1].isHeuristic = true
		}
		col.mark(v, kindNote, Doubt, "heuristic decision: "+v.Says.Status, detail)
	case engine.TraceDecision:
		if v.Says.Status == v.Says.Value { // the real decision, and the heuristic one
			col.mark(v, kindNote, Good, "the heuristic decision was right", "as resolved")
		} else {
			col.markNotApplied(v)
		}
	case engine.TraceLeaseExpired:
		col.mark(v, kindNote, Doubt, "lock lease expired")
	case engine.TraceTimeout:
		if v.Node == col.coordinator { // the next inquiry already shows an inquiry's timeout
			col.mark(v, kindNote, Bad, "timeout: "+detail, "timeout")
		}
	case engine.TraceDeadlock: // not the deadlock in col.chain, which onDeadlock draws
	case engine.TraceWait, engine.TraceGrant, engine.TraceUnlock: // the messages already show these
	default:
		col.mark(v, kindNote, Plain, strings.TrimSpace(v.Event+" "+detail), v.Event)
	}
}

func (col *collector) participants(nodes []string) (names []string) {
	for _, name := range nodes {
		if col.requested[name] {
			names = append(names, name)
		}
	}
	return names
}

func lifeOf(l *nodeLog) *Life {
	life := Up
	switch {
	case l.down:
		life = Down
	case l.inDoubt > 0:
		life = InDoubt
	}
	return &life
}
