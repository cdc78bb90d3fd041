package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/waitfor"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// This file builds the wait-for graph. It has the waits in the lock table, and those that the
// latest step has ended by aborting a victim, so that the user sees the cycle that was broken.

// maxGraphTxns is the number of transactions in the largest wait-for graph, apart from a longer
// cycle.
const maxGraphTxns = 24

// modeOf returns the mode in which a request wants its key. request is the type of its message.
func modeOf(request string, isShared bool) string {
	switch {
	case isShared:
		return scene.Shared
	case request == view.MsgRead || request == view.MsgScan:
		return scene.SnapshotRead
	}
	return scene.Exclusive
}

// currentWaits returns the edges of the lock table. A wait for a prepared transaction that does not
// wait itself needs no graph, because an alarm reports it. If all waits are such, and there is no
// victim, it returns none.
func (b *sceneBuilder) currentWaits() (waits []scene.WaitEdge) {
	isWaiting := map[uint64]bool{}
	for i := range b.lockRequests {
		isWaiting[b.lockRequests[i].Txn] = true
	}
	isUnpreparedOrWaiting := func(h view.Holder) bool { return !h.Prepared || isWaiting[h.Txn] }
	needsGraph := func(r engine.WaitView) bool {
		return slices.ContainsFunc(r.Holders, isUnpreparedOrWaiting)
	}
	if len(b.victims) == 0 && !slices.ContainsFunc(b.lockRequests, needsGraph) {
		return nil
	}
	for i := range b.lockRequests {
		r := &b.lockRequests[i]
		w := scene.WaitEdge{
			Mode: modeOf(r.Request, r.Shared),
			Key:  formatData(r.Key),
			Node: r.Node,
		}
		w.From.ID = r.Txn
		for _, blocker := range waitfor.Blockers(r) {
			w.To.ID = blocker
			waits = append(waits, w)
		}
	}
	return waits
}

// waitGraph returns the wait-for graph, or nil if there is neither a wait nor a victim.
func (b *sceneBuilder) waitGraph() *scene.WaitGraph {
	waits := b.currentWaits()
	cycle := fromSmallest(waitfor.Cycle(b.lockRequests))
	// A rival is a transaction to which a victim has lost.
	var victimsAndRivals []uint64
	for _, v := range slices.Backward(b.victims) {
		// Show the latest cycle that was broken.
		if cycle == nil && v.EventKind() == engine.TraceDeadlock {
			cycle = fromSmallest(rivalsOf(v))
		}
		victimsAndRivals = append(victimsAndRivals, v.Txn)
		victimsAndRivals = append(victimsAndRivals, rivalsOf(v)...)
		for _, past := range b.victimWaits(v) {
			isSame := func(w scene.WaitEdge) bool {
				// An empty key is unknown.
				mayBeSameKey := w.Key == past.Key || past.Key == ""
				return w.From.ID == past.From.ID && w.To.ID == past.To.ID && mayBeSameKey
			}
			if !slices.ContainsFunc(waits, isSame) {
				waits = append(waits, past)
			}
		}
	}
	if len(waits) == 0 {
		return nil
	}
	txns := b.byImportance(slices.Concat(cycle, victimsAndRivals), waits)
	shown := firstN(txns, max(maxGraphTxns, len(cycle)))
	g := &scene.WaitGraph{CycleLen: len(cycle), Omitted: len(txns) - len(shown)}
	nodes := map[uint64]scene.WaitNode{}
	for _, txn := range shown {
		nodes[txn] = b.txnLabel(txn)
		g.Txns = append(g.Txns, nodes[txn])
	}
	for _, edge := range waits {
		edge.From, edge.To = nodes[edge.From.ID], nodes[edge.To.ID]
		// An omitted transaction is not in nodes, and so gets the ID 0.
		if areBothShown := edge.From.ID != 0 && edge.To.ID != 0; areBothShown {
			g.Waits = append(g.Waits, edge)
		}
	}
	nameOf := func(txn uint64) string { return nameInGraph(g, b.txnLabel(txn)) }
	g.Rules = describeRules(b.victims, nameOf)
	return g
}

// byImportance returns the transactions of a graph, each once: the essential ones, then the one in
// focus if it waits, with its blockers, and then the others.
func (b *sceneBuilder) byImportance(essential []uint64, waits []scene.WaitEdge) (txns []uint64) {
	txns = essential
	for _, w := range waits {
		if w.From.ID == b.focus.Txn() {
			txns = append(txns, w.From.ID, w.To.ID)
		}
	}
	for _, w := range waits {
		txns = append(txns, w.To.ID, w.From.ID)
	}
	count := map[uint64]int{}
	return slices.DeleteFunc(txns, func(txn uint64) bool {
		count[txn]++
		return count[txn] > 1
	})
}

// fromSmallest rotates a cycle to its smallest ID, so that its boxes stay in place when it is
// broken.
func fromSmallest(cycle []uint64) []uint64 {
	if cycle == nil {
		return nil
	}
	first := slices.Index(cycle, slices.Min(cycle))
	return slices.Concat(cycle[first:], cycle[:first])
}

// txnLabel returns the text of a transaction's box. One that has no name but its ID, such as T4, is
// named after its session, and has the ID as its Label.
func (b *sceneBuilder) txnLabel(txn uint64) scene.WaitNode {
	id := phrase.Txn(txn)
	name := b.name(txn)
	t := scene.WaitNode{
		ID:      txn,
		Name:    name,
		Attempt: b.driver.txnRetries.describe(txn),
		Fate:    fates[b.fateOf(txn)],
	}
	// A session that is itself called t4 would only repeat the ID.
	session := b.driver.sess.Owner(txn)
	if name == id && session != "" && !strings.EqualFold(session, id) {
		t.Name = sanitize(session)
		t.Label = id
	}
	return t
}

// nameInGraph returns the name of t for a sentence, such as "alice retry 2", with its ID if another
// transaction has the same name.
func nameInGraph(g *scene.WaitGraph, t scene.WaitNode) string {
	name := strings.TrimSpace(t.Name + " " + t.Attempt)
	isNamesake := func(o scene.WaitNode) bool {
		return o.ID != t.ID && o.Name == t.Name && o.Attempt == t.Attempt
	}
	if t.Label != "" && slices.ContainsFunc(g.Txns, isNamesake) {
		return name + " (" + t.Label + ")"
	}
	return name
}

// maxVictims keeps a scene quick to build after a long step.
const maxVictims = 12

// A victim is represented by the trace event of its abort. Its fate is the kind of that event: it
// was chosen from a deadlock, has died (wait-die), or was wounded (wound-wait).

// fates has, for each kind of event that makes a victim, the word in the victim's box in the
// wait-for graph.
var fates = map[engine.TraceKind]string{
	engine.TraceDeadlock: "victim", engine.TraceDied: "dies", engine.TraceWounded: "wounded",
}

// rivalsOf returns the whole cycle of a deadlock, with the victim, or else the older transaction to
// which the victim has lost.
func rivalsOf(v *engine.TraceView) []uint64 {
	if v.EventKind() == engine.TraceDeadlock {
		return view.Items(v.Payload.Path)
	}
	return []uint64{v.Payload.Other}
}

// readVictims returns the victims of the latest step, oldest first. They stay until a client
// submits another statement.
func (b *sceneBuilder) readVictims() []*engine.TraceView {
	if b.driver.showsLoad() || b.driver.stepHasRunLoad {
		// The scene shows the report of a LOAD, and none of its victims.
		return nil
	}
	since := b.statementStart()
	// Each step of a schedule counts as a statement. From is the first event of the latest one.
	if b.play != nil {
		since = max(since, b.play.From)
	}
	events := b.traceFrom(since)
	mayBeginBeforeTail := len(events) == traceTailLen
	// Reading further back is slow. It is skipped for a step without results, such as each refresh
	// of a busy server.
	if mayBeginBeforeTail && b.driver.numStepResults > 0 {
		return b.driver.cache.derived.victims.get(since, func(since uint64) []*engine.TraceView {
			return victimsAmong(readTraceFrom(b.c, since))
		})
	}
	return victimsAmong(events)
}

func victimsAmong(events []engine.TraceView) (victims []*engine.TraceView) {
	for i := range events {
		if e := &events[i]; fates[e.EventKind()] != "" {
			victims = append(victims, e)
		}
	}
	return lastN(victims, maxVictims)
}

// fateOf returns the fate of a transaction, or 0 if it is no victim of the latest step.
func (b *sceneBuilder) fateOf(txn uint64) engine.TraceKind {
	if v := find(b.victims, func(v *engine.TraceView) bool { return v.Txn == txn }); v != nil {
		return v.EventKind()
	}
	return 0
}

// victimWaits returns the waits for which a victim was aborted, as edges of the wait-for graph. The
// abort has ended them (IsOver). The event v has a key under wait-die and wound-wait; a cycle's
// keys come from the waiters' requests.
func (b *sceneBuilder) victimWaits(v *engine.TraceView) (waits []scene.WaitEdge) {
	// Each transaction of the path waits for the next.
	path := rivalsOf(v)
	switch v.EventKind() {
	case engine.TraceDied:
		path = []uint64{v.Txn, path[0]}
	case engine.TraceWounded:
		path = []uint64{path[0], v.Txn}
	default:
		// Close the cycle.
		path = append(path, path[0])
	}
	for i, to := range path[1:] {
		waiter, blocker := scene.WaitNode{ID: path[i]}, scene.WaitNode{ID: to}
		w := scene.WaitEdge{From: waiter, To: blocker, Key: v.Key(), IsOver: true}
		// A model is slow to read, and a cycle can be very long.
		if i < maxGraphTxns {
			fillFromRequest(&w, b.model(path[i]).Txn, v.Seq)
		}
		if w.Key != "" {
			w.Key = formatData(w.Key)
		}
		waits = append(waits, w)
	}
	return waits
}

// fillFromRequest sets the key, the node and the lock mode of w from the last request that its
// waiter has queued before event seq. Going backwards, it finds the wait, and then the message that
// has brought the request, which has the mode. A commit may be queued at several keys, so it
// prefers the wait that was blocked by w.To. If w.Key is already set, only the waits for that key
// count.
func fillFromRequest(w *scene.WaitEdge, waiter *txntrace.Txn, seq uint64) {
	var queued *txntrace.Event
	for _, e := range slices.Backward(waiter.Events) {
		isSend := e.Type == txntrace.EventSend
		switch {
		case e.Seq > seq:
			// The event came after the abort.
		case e.EventKind() == engine.TraceWait && (w.Key == "" || w.Key == e.Key()):
			if queued == nil || slices.Contains(view.Items(e.Payload.Holders), w.To.ID) {
				queued = e
			}
		case queued != nil && isSend && e.MessageType() == queued.WaitingRequest():
			w.Key = queued.Key()
			w.Node = queued.Node
			asksForSharedLock := e.MessageType() == view.MsgLock && e.Value() == view.LockShared
			w.Mode = modeOf(e.MessageType(), asksForSharedLock)
			return
		}
	}
}

// describeRules returns sentences that say by which rule each victim was chosen. Victims with the
// same fate and the same rivals share one sentence.
func describeRules(victims []*engine.TraceView, name func(txn uint64) string) (rules []string) {
	for rest := slices.Clone(victims); len(rest) > 0; {
		first := rest[0]
		var names []string
		rest = slices.DeleteFunc(rest, func(v *engine.TraceView) bool {
			isAlike := v.EventKind() == first.EventKind() &&
				slices.Equal(rivalsOf(v), rivalsOf(first))
			if isAlike {
				names = append(names, name(v.Txn))
			}
			return isAlike
		})
		var rule string
		other := name(rivalsOf(first)[0])
		switch first.EventKind() {
		case engine.TraceDied:
			rule = phrase.Who(names, "dies", "die") +
				" rather than wait for the older " + other + " (wait-die)"
		case engine.TraceWounded:
			rule = phrase.Who(names, "is", "are") +
				" wounded by the older " + other + " (wound-wait)"
		default:
			rule = phrase.And(names) + " is the victim: the youngest in the cycle"
			if first.Reason() == protocol.VictimByPriority {
				rule = phrase.And(names) + " is the victim: the lowest priority in the cycle"
			}
		}
		rules = append(rules, rule)
	}
	return rules
}

// deadlockAlarm names a cycle and its victim: "deadlock: T1 → T2 → T1; T2 is the victim".
func (b *sceneBuilder) deadlockAlarm(v *engine.TraceView) scene.Alarm {
	cycle := b.names(rivalsOf(v))
	cycle = append(cycle, cycle[0])
	describe := func(path string) string { return "deadlock: " + path + "; " + b.name(v.Txn) + " is the victim" }
	return scene.Alarm{
		Words:       describe(strings.Join(cycle, " → ")),
		LinearWords: describe(linear.WaitChain(cycle)),
		Tone:        diagram.Bad,
	}
}

// isDeadlockVictim reports whether this step has aborted a transaction to end a deadlock.
// The wait-for graph and an alarm say so, and nothing else needs to.
func (b *sceneBuilder) isDeadlockVictim(txn uint64) bool {
	return slices.ContainsFunc(b.traceFrom(b.driver.stepStart), func(v engine.TraceView) bool {
		return v.EventKind() == engine.TraceDeadlock && v.Txn == txn
	})
}
