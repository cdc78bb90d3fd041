package engine

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine/internal/effect"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/util/testutil/testsize"
)

// In random runs, every view must agree with what the clients saw, with the trace, and with the
// simpler views. Lists are compared whole, so that a missing row fails like a wrong one.
func TestViewsOfRandomRuns(t *testing.T) {
	isReached := map[string]bool{}
	for seed := range testsize.Scale[uint64](10, 40, 500) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { newViewRun(t, seed, isReached).run() })
	}
	for rule, is := range isReached {
		if !is && !t.Failed() && testsize.IsFull() {
			t.Errorf("only empty values were compared for the rule: %s", rule)
		}
	}
}

// viewRun is a workload with the state that follows from its trace.
type viewRun struct {
	*workload
	t         *testing.T
	options   Options
	isReached map[string]bool // by rule: it has expected something other than an empty value

	events        []*TraceView
	eventsOf      map[uint64][]*TraceView // by transaction
	numEvents     map[TraceKind]int64
	nodes         map[string]*tracedNode
	sides         map[string]int // of the partition
	links         map[[2]string]LinkView
	sends         map[uint64]*TraceView // by message
	queuePosition map[uint64]int        // by the Seq of a wait event; the lowest goes first

	// These are the results of earlier inspections, which later ones must not contradict.
	inFlight    []MessageView
	inspectedAt uint64 // the length of the trace when inFlight was listed
	outcomes    map[uint64]string
	feed        Changes
}

// tracedNode is what the trace says about a node.
type tracedNode struct {
	log       []*TraceView // all records by LSN, including those that a checkpoint has dropped
	syncedLSN uint64
	isDown    bool
	crashedAt uint64 // the Seq of its latest crash
	locks     map[keyLock]bool
}

type keyLock struct {
	key string
	txn uint64
}

func newViewRun(t *testing.T, seed uint64, isReached map[string]bool) *viewRun {
	w := newWorkload(nil, seed)
	o := Options{
		Seed: seed, Nodes: 4, Trace: 1 << 20, History: true,
		KeepOutcomes: w.IntN(2) == 0, KeepVersions: w.IntN(4) > 0,
		Settings: Settings{
			Protocol:   []Protocol{TwoPhase, BasicTwoPhase, ThreePhase, Percolator, TwoPhase}[seed%5],
			Deadlock:   oneOf(w, DetectDeadlocks, DetectDeadlocks, DetectDeadlocks, WaitDie, WoundWait),
			Timestamps: oneOf(w, Oracle, Oracle, Oracle, Oracle, HybridClocks, TrueTime),
			Sync:       oneOf(w, 0, time.Millisecond), LatencyMax: oneOf(w, 0, time.Millisecond),
			VoteTimeout: 200 * time.Millisecond, AbortRecord: w.IntN(2) == 0,
		},
	}
	if seed%5 == 4 {
		o.Replicas = 3
	}
	if w.IntN(3) == 0 {
		w.keys = []string{"a1", "a2", "z"} // for long queues
	}
	w.Cluster = newHarness(t, o).Cluster
	noError(t, w.Split("d", ""), w.Split("az", "")) // n1 has three ranges, whose IDs are not in key order
	return &viewRun{
		workload: w, t: t, options: o, isReached: isReached,
		eventsOf: map[uint64][]*TraceView{}, numEvents: map[TraceKind]int64{}, nodes: map[string]*tracedNode{},
		sides: map[string]int{}, links: map[[2]string]LinkView{}, sends: map[uint64]*TraceView{},
		queuePosition: map[uint64]int{}, outcomes: map[uint64]string{},
	}
}

func (r *viewRun) run() {
	firstFault := oneOf(r.workload, 10, 30, 80)
	for step := range 120 {
		switch {
		case step > firstFault && r.IntN(4) == 0:
			r.stepOperator()
		case r.IntN(12) == 0:
			r.SetAuto(r.IntN(3) > 0)
		default:
			r.stepClient()
		}
		if !r.Auto() {
			r.Step(r.IntN(10))
		}
		r.takeResults()
		r.readTrace()
		checkBetweenEvents(r.t, r.Cluster)
		if step%5 == 4 {
			r.checkViews()
		}
	}
	r.finish()
	r.readTrace()
	r.checkViews()
	r.checkHistory()
	r.checkInvariants()
	if len(r.events) < 2500 { // it decodes them all
		r.checkSelectedEvents(oneOf(r.workload, r.txns...).ID())
	}
}

func (r *viewRun) checkViews() {
	r.checkNodes()
	r.checkNetwork()
	r.checkMessages()
	r.checkStats()
	r.checkRaft(oneOf(r.workload, workloadKeys...))
	r.checkVersions()
	r.checkChanges(oneOf(r.workload, "", "", "a", "p", "z"))
	r.checkInDoubt()
	if r.isSynced() { // the events of grants and waits can be held back with a node's messages (rule W4)
		r.checkLocks()
		r.checkWaits()
	}
	r.checkClients()
	r.checkLog(r.anyNode())
	r.checkSummary(r.anyNode())
	if len(r.txns) > 0 {
		r.checkStatus(oneOf(r.workload, r.txns...))
	}
	if doubt := oneOf(r.workload, r.InDoubt()...); doubt.Txn != 0 {
		r.checkStatus(r.txn(doubt.Txn))
	}
	if e := lastOf(r.events, func(e *TraceView) bool { return e.EventKind() == TraceResolved }); e != nil {
		r.checkStatus(r.txn(e.Txn))
	}
}

// expect compares two values. An empty list equals nil.
func (r *viewRun) expect(rule string, got, want any) {
	r.isReached[rule] = r.isReached[rule] || !reflect.ValueOf(want).IsZero()
	if !reflect.DeepEqual(got, want) && fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Helper()
		r.t.Fatalf("after event %d: %s\n got %+v\nwant %+v", len(r.events), rule, got, want)
	}
}

// require fails unless a rule holds for its subject.
func (r *viewRun) require(rule string, holds bool, subject any) {
	if !holds {
		r.t.Helper()
		r.t.Fatalf("after event %d: %s\n%+v", len(r.events), rule, subject)
	}
}

func (r *viewRun) txn(id uint64) *clientTxn { return r.txns[id-1] }

func (r *viewRun) node(name string) *tracedNode {
	if r.nodes[name] == nil {
		r.nodes[name] = &tracedNode{locks: map[keyLock]bool{}}
	}
	return r.nodes[name]
}

func (r *viewRun) rangeNamed(name string) RangeView {
	return lastOf(r.RangeViews(), func(v RangeView) bool { return v.Range == name })
}

// nodesOf returns the nodes of some ranges, each once.
func (r *viewRun) nodesOf(ranges []string) (nodes []string) {
	for _, name := range ranges {
		if node := r.rangeNamed(name).Node; !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// eventsLike returns the events of a transaction that have a kind and a word.
func (r *viewRun) eventsLike(txn uint64, what TraceKind, word string) []*TraceView {
	return where(r.eventsOf[txn], func(e *TraceView) bool { return e.EventKind() == what && typeOf(e) == word })
}

// mayBreakAtomicity reports whether participants may have decided differently (rules D7 and H4).
func (r *viewRun) mayBreakAtomicity() bool {
	return r.numEvents[TraceResolved] > 0 || (r.hasFaults && r.options.Settings.Protocol == ThreePhase)
}

func (r *viewRun) readTrace() {
	n := int(r.TraceTotal()) - len(r.events)
	if n == 0 {
		return
	}
	trace := r.Trace(n)
	for i := range trace {
		e := &trace[i]
		r.events = append(r.events, e)
		r.eventsOf[e.Txn] = append(r.eventsOf[e.Txn], e)
		r.numEvents[e.EventKind()]++
		r.applyToNode(e)
		r.applyToNetwork(e)
		r.checkVictim(e)
	}
}

func (r *viewRun) applyToNode(e *TraceView) {
	n := r.node(e.Node)
	lock := keyLock{e.Key(), e.Txn}
	switch e.EventKind() {
	case TraceAppend:
		n.log = append(n.log[:e.LSN-1], e)
		if e.RecordType() == view.RecordStart {
			n.syncedLSN = e.LSN - 1
		} else if e.RecordType() == view.RecordPrepared { // P2.6
			span := r.rangeNamed(e.Range)
			for _, key := range keysBetween(span.From, span.To) {
				delete(n.locks, keyLock{key, e.Txn})
			}
		}
	case TraceSync:
		n.syncedLSN = e.LSN
	case TraceCrash:
		n.isDown = true
		n.crashedAt = e.Seq
		clear(n.locks)
	case TraceRecover:
		n.isDown = false
	case TraceGrant:
		n.locks[lock] = true
	case TraceUnlock:
		delete(n.locks, lock)
	case TraceWait:
		r.queuePosition[e.Seq] = int(e.Seq)
		if n.locks[lock] { // L7: an upgrade goes to the front
			r.queuePosition[e.Seq] = -int(e.Seq)
		}
	case TracePoint:
		for i, a := range r.armed {
			if a.Node == e.Node && a.Point == e.Event {
				r.armed[i].Count--
			}
		}
		r.armed = where(r.armed, func(a ArmedCrashPointView) bool { return a.Count > 0 })
	}
}

func (r *viewRun) applyToNetwork(e *TraceView) {
	switch e.EventKind() {
	case effect.Healed:
		clear(r.sides)
		clear(r.links)
	case effect.Partitioned:
		for i, side := range view.Items(e.Payload.Sides) {
			for _, node := range view.Items(side) {
				r.sides[node] = (i + 1) % len(view.Items(e.Payload.Sides)) // a new node joins the last side
			}
		}
	case effect.Dropping, effect.Duplicating, effect.Delaying:
		link := e.Payload.Link
		ends := [2]string{link.From, link.To}
		link.Drop += r.links[ends].Drop
		link.Dup += r.links[ends].Dup
		if e.EventKind() != effect.Delaying {
			link.Delay = r.links[ends].Delay
		}
		r.links[ends] = link
	case TraceSend:
		r.sends[e.Message] = e
		ends := [2]string{e.Node, e.Peer}
		link := r.links[ends]
		switch {
		case e.Node == e.Peer, r.sides[e.Node] != r.sides[e.Peer]:
		case link.Drop > 0:
			link.Drop--
		case link.Dup > 0:
			link.Dup--
		}
		r.links[ends] = link
	case TraceDeliver:
		isThis := func(m MessageView) bool { return m.Message == fmt.Sprint("m", e.Message) && m.At == e.Time }
		if r.sends[e.Message].Seq <= r.inspectedAt {
			r.require("MESSAGES lists each message with its arrival", slices.ContainsFunc(r.inFlight, isThis), e)
		}
	}
}

func TestEachValueSkipsDeletedKeys(t *testing.T) {
	c := newHarness(t, Options{KeepVersions: true}).Cluster
	keys := []string{"a", "b"}
	noError(t, c.Update(t.Context(), func(x *Txn) error { return putAll(x, keys, "1") }))
	noError(t, c.Update(t.Context(), func(x *Txn) error { return x.Delete("a") }))
	got := ""
	c.EachValue(func(key, value string) { got += key + "=" + value })
	if got != "b=1" {
		t.Errorf("EachValue gives %s, want b=1", got)
	}
}

// typeOf returns the type of an event's message, record, statement or reply.
func typeOf(v *TraceView) string {
	return cmp.Or(v.MessageType(), v.RecordType(), v.Statement(), v.ReplyType())
}

// The following checks of TestViewsOfRandomRuns cover nodes, the network, logs and Raft.

func (r *viewRun) checkNodes() {
	var want []NodeView
	replicas, doubts := r.ReplicaViews(""), r.InDoubt()
	for _, name := range r.NodeNames() {
		v := NodeView{Node: name, State: view.NodeUp}
		if r.node(name).isDown {
			v.State = view.NodeDown
		}
		v.Ranges = len(where(replicas, func(v ReplicaView) bool { return v.Node == name }))
		v.InDoubt = len(where(doubts, func(v InDoubtView) bool { return v.Node == name }))
		for _, a := range r.armed {
			if a.Node == name {
				v.Armed = append(v.Armed, strings.TrimSuffix(fmt.Sprint(a.Point, " ", a.Count), " 1"))
			}
		}
		want = append(want, v)
	}
	r.expect("NODES", r.NodeViews(), want)
	r.expect("each crash point counts down on its own", r.ArmedCrashPoints(), r.armed)
	r.expect("AllUp", r.Counters().AllUp, len(r.LiveNodes()) == len(want))
	source, clocks := r.Clocks()
	for _, c := range clocks {
		e := lastOf(r.events, func(e *TraceView) bool { return e.EventKind() == TraceTimestamp && e.Node == c.Node })
		if source != Oracle && e != nil && !r.hasFaults {
			r.expect("a clock has its node's last timestamp", c.LastTS, e.Timestamp())
			r.require("K2: a logical clock is not behind it", c.Logical >= timestamp.Reading(c.LastTS), c)
		}
	}
}

// record returns the node's last record of a transaction and type, or an empty event.
func (n *tracedNode) record(txn uint64, word string) *TraceView {
	if e := lastOf(n.log, func(e *TraceView) bool { return e.Txn == txn && e.RecordType() == word }); e != nil {
		return e
	}
	return &TraceView{}
}

func (r *viewRun) isUp(node string) bool { return !r.node(node).isDown }

func (r *viewRun) checkNetwork() {
	var wantSides [][]string
	var wantLinks []LinkView
	nodes := r.NodeNames()
	for _, from := range nodes {
		side := where(nodes, func(to string) bool { return r.sides[from] == r.sides[to] })
		if side[0] == from && len(side) < len(nodes) {
			wantSides = append(wantSides, side)
		}
		reached := where(nodes, func(to string) bool { return r.Reaches(from, to) })
		r.expect("a node reaches the live nodes on its side", reached, where(side, r.isUp))
		for _, to := range nodes {
			if l := r.links[[2]string{from, to}]; l.Drop+l.Dup > 0 || l.Delay > 0 {
				wantLinks = append(wantLinks, l)
			}
		}
	}
	sides, links := r.Network()
	r.expect("the sides of the partition", sides, wantSides)
	r.expect("drops and duplications add up, and each message uses one", links, wantLinks)
}

func (r *viewRun) checkMessages() {
	r.inFlight = r.Messages()
	r.inspectedAt = r.TraceTotal()
	arrival := r.NextEventAt()
	for _, m := range r.inFlight {
		id, _ := strconv.ParseUint(m.Message[1:], 10, 64)
		e := r.sends[id]
		arrival = max(arrival, m.At)
		r.expect("MESSAGES has what was sent, in order of arrival", m, MessageView{
			Message: m.Message, From: e.Node, To: e.Peer, Kind: e.MessageType(), Txn: e.Txn, At: arrival,
			Text: m.Text, Says: e.RawFacts, Range: cmp.Or(e.Range, m.Range), Raft: e.Raft, Payload: e.Payload,
		})
	}
	deadline := r.NextEventAt()
	for _, timer := range r.Cluster.Tooling().Pending().Timers {
		r.require("timers are in order, and none precedes the next event", timer.Deadline >= deadline, timer)
		deadline = timer.Deadline
	}
}

func (r *viewRun) checkLog(name string) {
	n := r.node(name)
	records, _ := r.Records(name, 0)
	if !n.isDown && r.numEvents[TraceCheckpoint] == 0 {
		r.expect("WAL has each record", len(records), len(n.log))
	}
	for _, v := range records {
		if v.Type == view.RecordDamaged {
			continue
		}
		e := n.log[v.LSN-1]
		want := RecordView{
			Node: name, LSN: e.LSN, Range: e.Range, Type: e.RecordType(), Txn: e.Txn, Payload: e.Payload,
			Synced: n.isDown || e.LSN <= n.syncedLSN, Forced: e.Forced, Heuristic: e.Payload.IsHeuristic,
			Detail: v.Detail, Content: v.Content, Uncommitted: v.Uncommitted && e.Raft != "",
		}
		want.Payload.InDoubt, want.Payload.Raft = view.List[uint64]{}, view.RaftFacts{}
		if v != want {
			r.expect("WAL has what was appended", v, want)
		}
	}
	limit := 1 + r.IntN(40)
	numOmitted := max(0, len(records)-limit)
	tail, _ := r.Records(name, limit)
	summary, checkpointLSN := r.Cluster.Tooling().ReplicaSummary(name, SummaryLimits{Records: limit})
	r.require("WAL n has the last n records", slices.Equal(tail, records[numOmitted:]), limit)
	r.require("a summary has the last records", slices.Equal(summary.Log, tail), limit)
	r.expect("a summary counts the other records", summary.LogBefore, uint64(numOmitted))
	if len(records) > 0 {
		r.expect("the log begins after the checkpoint", checkpointLSN, records[0].LSN-1)
	}
}

func (r *viewRun) checkRaft(key string) {
	if r.Replicas() == 1 {
		return
	}
	limit := 1 + r.IntN(6)
	v := r.RaftViews(key, limit)[0]
	group := lastOf(r.Groups(), func(g GroupView) bool { return isBetween(key, g.From, g.To) })
	r.expect("a group lists its replicas", group.Copies, r.ReplicaViews(key))
	r.expect("RAFT has each replica", len(v.Replicas), len(group.Copies))
	slices.SortFunc(group.Copies, func(a, b ReplicaView) int { return cmp.Compare(a.Node, b.Node) })
	var leader ReplicaView
	var term uint64
	var voters []string
	for i, replica := range group.Copies {
		term = max(term, replica.Term)
		if replica.Role == view.RoleLeader && replica.Term > leader.Term {
			leader = replica
		}
		voters = append(voters, replica.Node)
		r.checkReplica(v.Replicas[i], replica, limit)
	}
	name, _ := r.Leader(key)
	r.expect("the leader is the one with the highest term", []string{name, v.Leader}, []string{leader.Node, leader.Node})
	r.expect("a group has the highest term of its replicas", v.Term, term)
	isReady := func(e *TraceView) bool { return e.EventKind() == TraceLeaderReady && e.Payload.Group == v.Range }
	if e := lastOf(r.eventsOf[0], isReady); e != nil {
		r.expect("a group names its latest ready leader", []any{group.Leader, group.Term}, []any{e.Node, e.Term()})
	}
	if group.MovesTo != "" {
		return
	}
	var majority []string
	for _, replica := range v.Replicas {
		side := where(voters, func(node string) bool { return r.sides[node] == r.sides[replica.Node] })
		isCutOff := len(side) < 2
		if leader.Node != "" {
			isCutOff = r.sides[leader.Node] != r.sides[replica.Node]
		}
		r.expect("CutOff", replica.CutOff, isCutOff && r.isUp(replica.Node))
		if live := where(side, r.isUp); len(live) >= 2 {
			majority = live
		}
	}
	r.expect("a quorum is live voters on one side", slices.Sorted(slices.Values(group.Majority)), majority)
}

func (r *viewRun) checkReplica(v view.RaftReplica, want ReplicaView, limit int) {
	r.expect("RAFT agrees with REPLICAS", ReplicaView{
		Range: want.Range, Node: v.Node, Role: strings.TrimPrefix(v.Role, "pre-"),
		Term: v.Term, Last: v.LastIndex(), Committed: v.Commit,
	}, want)
	r.expect("a replica is down with its node", v.Role == view.RoleDown, !r.isUp(v.Node))
	r.require("RAFT shows the last entries", len(v.Log) == min(limit, int(want.Last+1-max(v.Snapshot, 1))), v)
	if v.Role == view.RoleDown {
		return
	}
	timer := lastOf(r.Cluster.Tooling().Pending().Timers, func(t tooling.Timer) bool {
		return t.TimerID == tooling.TimerID{Node: v.Node, Purpose: tooling.Election, Range: want.Range}
	})
	r.expect("a replica has its own election timer", v.Deadline, timer.Deadline)
	log := where(r.node(v.Node).log, func(e *TraceView) bool { return e.Range == want.Range })
	if e := lastOf(log, func(e *TraceView) bool { return e.RecordType() == view.RecordTerm }); e != nil {
		r.expect("a replica's vote is in its log", v.VotedFor, e.Payload.Node)
	}
	for i, entry := range v.Log {
		e := lastOf(log, func(e *TraceView) bool { return e.Raft != "" && e.Payload.Index == v.FirstIndex+uint64(i) })
		if e == nil || e.Payload.Index <= v.Snapshot {
			continue
		}
		isRecent := int(e.LSN)+32 > len(r.node(v.Node).log) && r.numEvents[TraceCheckpoint] == 0
		if isRecent || entry.Action != "" {
			r.expect("a replica's entries are in its log", entry, view.RaftEntry{
				Term: e.Payload.Term, Txn: e.Txn, Action: e.Raft, IsNoOp: e.RecordType() == view.RecordNoOp,
			})
		}
	}
}

// checkSelectedEvents checks the parts of the trace from which WHY and DIAGRAM are made.
func (r *viewRun) checkSelectedEvents(txn uint64) {
	own := r.eventsOf[txn]
	needed := slices.Clone(own)
	for _, e := range r.events[own[0].Seq:] {
		isFault := slices.Contains([]string{"crash", "recover", "partition", "heal", "drop", "delay", "elected"}, e.Event)
		if isFault {
			needed = append(needed, e)
		} else if e.Txn == txn && e.EventKind() == TraceAppend {
			later := r.events[e.Seq:]
			isSync := func(s *TraceView) bool { return s.EventKind() == TraceSync && s.Node == e.Node && s.LSN >= e.LSN }
			if i := slices.IndexFunc(later, isSync); i >= 0 && r.node(e.Node).crashedAt < e.Seq {
				needed = append(needed, later[i])
			}
		}
	}
	for _, selected := range [][]TraceView{r.TraceOf(txn), r.Cluster.Tooling().TxnEvents(txn)} {
		for _, e := range needed {
			_, found := slices.BinarySearchFunc(selected, e.Seq, func(v TraceView, seq uint64) int { return cmp.Compare(v.Seq, seq) })
			r.require("a transaction's trace has its events, its syncs and the faults", found, e)
		}
	}
	inDiagram := map[uint64]bool{}
	for _, e := range r.TraceOf(txn) {
		inDiagram[e.Seq] = true
	}
	for _, e := range r.events[own[0].Seq:] {
		if endsTransaction(e) {
			r.require("a transaction's trace has the ends of those that may have blocked it", inDiagram[e.Seq], e)
		}
	}
}

// endsTransaction reports whether an event logs an outcome, or sends ABORT.
func endsTransaction(e *TraceView) bool {
	if e.EventKind() == TraceAppend {
		return e.RecordType() == view.RecordCommitted || e.RecordType() == view.RecordAborted
	}
	return e.EventKind() == TraceSend && e.MessageType() == view.MsgAbort
}
