package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/sessionapi/waitfor"
	"conclave/internal/text/phrase"
	"conclave/tui/internal/detail"
)

// maxGraphTxns is the number of transactions in the largest wait-for graph, apart from a longer cycle.
const maxGraphTxns = 24

// modeOf returns the detail.Wait.Mode of a kind of request.
func modeOf(request string, isShared bool) string {
	switch {
	case isShared:
		return detail.Shared
	case request == view.MsgRead || request == view.MsgScan:
		return detail.SnapshotRead
	}
	return detail.Exclusive
}

// currentWaits returns the edges of the lock table. It returns none if there is no victim and all requests
// wait only for prepared transactions that do not wait themselves, because the alarms report those waits.
func (b *sceneBuilder) currentWaits() (waits []detail.Wait) {
	isWaiting := map[uint64]bool{}
	for i := range b.requests {
		isWaiting[b.requests[i].Txn] = true
	}
	isUnpreparedOrWaiting := func(h view.Holder) bool { return !h.Prepared || isWaiting[h.Txn] }
	needsGraph := func(r engine.WaitView) bool { return slices.ContainsFunc(r.Holders, isUnpreparedOrWaiting) }
	if b.victims == nil && !slices.ContainsFunc(b.requests, needsGraph) {
		return nil
	}
	for i := range b.requests {
		r := &b.requests[i]
		w := detail.Wait{From: r.Txn, Mode: modeOf(r.Request, r.Shared), Key: formatData(r.Key), Node: r.Node}
		for _, blocker := range waitfor.Blockers(r) {
			w.To = blocker
			waits = append(waits, w)
		}
	}
	return waits
}

// waitGraph returns the wait-for graph, or nil if there is neither a wait nor a victim.
func (b *sceneBuilder) waitGraph() *detail.WaitGraph {
	waits := b.currentWaits()
	cycle := findCycle(waits)
	var ofVictims []uint64 // the victims, and the transactions to which they have lost
	for _, v := range slices.Backward(b.victims) {
		if cycle == nil && v.event.What == engine.TraceDeadlock {
			cycle = fromSmallest(v.others())
		}
		ofVictims = append(ofVictims, v.event.Txn)
		ofVictims = append(ofVictims, v.others()...)
		for _, past := range b.victimWaits(v) {
			isSame := func(w detail.Wait) bool {
				mayBeSameKey := w.Key == past.Key || past.Key == ""
				return w.From == past.From && w.To == past.To && mayBeSameKey
			}
			if !slices.ContainsFunc(waits, isSame) {
				waits = append(waits, past)
			}
		}
	}
	if waits == nil {
		return nil
	}
	txns := b.byImportance(slices.Concat(cycle, ofVictims), waits)
	limit := max(maxGraphTxns, len(cycle))
	shown := txns[:min(len(txns), limit)]
	g := &detail.WaitGraph{CycleLen: len(cycle), Omitted: len(txns) - len(shown)}
	isShown := map[uint64]bool{}
	for _, txn := range shown {
		isShown[txn] = true
		g.Txns = append(g.Txns, b.waitTxn(txn))
	}
	g.Waits = slices.DeleteFunc(waits, func(w detail.Wait) bool { return !isShown[w.From] || !isShown[w.To] })
	g.Rules = describeRules(b.victims, func(txn uint64) string { return nameInGraph(g, b.waitTxn(txn)) })
	return g
}

// byImportance returns the transactions of a graph, each once: the essential ones, then the one in focus
// if it waits, with its blockers, and then the others.
func (b *sceneBuilder) byImportance(essential []uint64, waits []detail.Wait) (txns []uint64) {
	isListed := map[uint64]bool{}
	add := func(list ...uint64) {
		for _, txn := range list {
			if !isListed[txn] {
				isListed[txn] = true
				txns = append(txns, txn)
			}
		}
	}
	add(essential...)
	for _, w := range waits {
		if w.From == b.focus.Txn() {
			add(w.From, w.To)
		}
	}
	for _, w := range waits {
		add(w.To, w.From)
	}
	return txns
}

// findCycle returns the transactions of a cycle, or nil.
func findCycle(waits []detail.Wait) []uint64 {
	edges := make([]waitfor.Edge, len(waits))
	for i, w := range waits {
		edges[i] = waitfor.Edge{From: w.From, To: w.To}
	}
	if cycle := waitfor.FindCycle(edges); cycle != nil {
		return fromSmallest(cycle)
	}
	return nil
}

// fromSmallest rotates a cycle to its smallest ID, so that its boxes stay in place when it is broken.
func fromSmallest(cycle []uint64) []uint64 {
	first := slices.Index(cycle, slices.Min(cycle))
	return slices.Concat(cycle[first:], cycle[:first])
}

// waitTxn names a transaction after its session. T5 has the Name "alice" and the Label "T5" in session
// alice, the Name "T2" and the Label "txn T5" in a session named T2, and only the Name "T5" without a session.
func (b *sceneBuilder) waitTxn(txn uint64) detail.WaitTxn {
	id := phrase.Txn(txn)
	t := detail.WaitTxn{ID: txn, Name: sanitize(b.driver.sess.Owner(txn)), Attempt: b.driver.attemptOf(txn)}
	switch {
	case t.Name == "" || t.Name == id:
		t.Name = id
	case isTxnName(t.Name):
		t.Label = "txn " + id
	default:
		t.Label = id
	}
	for _, v := range b.victims {
		if v.event.Txn == txn {
			t.Fate = fates[v.event.What]
		}
	}
	return t
}

// isTxnName reports whether a session is named like a transaction, such as T2 or t2. Those are the only
// names that phrase.Session changes.
func isTxnName(session string) bool { return phrase.Session(session) != session }

// nameInGraph returns the name of t for a sentence, with its ID if another transaction has the same name.
func nameInGraph(g *detail.WaitGraph, t detail.WaitTxn) string {
	name := strings.TrimSpace(t.Name + " " + t.Attempt)
	isNamesake := func(o detail.WaitTxn) bool { return o.ID != t.ID && o.Name == t.Name && o.Attempt == t.Attempt }
	if t.Label != "" && slices.ContainsFunc(g.Txns, isNamesake) {
		return name + " (" + t.Label + ")"
	}
	return name
}

// edgesOf returns the graph in the form of the released field scene.Scene.WaitFor. The screen draws g itself.
func (b *sceneBuilder) edgesOf(g *detail.WaitGraph) (edges []detail.WaitEdge) {
	if g == nil {
		return nil
	}
	nodes := map[uint64]detail.WaitNode{}
	for _, t := range g.Txns {
		nodes[t.ID] = detail.WaitNode{Name: strings.TrimSpace(phrase.Txn(t.ID) + " " + b.owner(t.ID)), Fate: t.Fate}
	}
	for _, w := range g.Waits {
		edges = append(edges, detail.WaitEdge{From: nodes[w.From], To: nodes[w.To], Key: w.Key})
	}
	return edges
}
