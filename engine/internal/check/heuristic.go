package check

import (
	"fmt"
	"slices"

	"conclave/engine/cycles"
)

// A heuristic commit cannot know the real commit timestamp, so it uses a new one (rule D7). Even if
// commit is the right outcome, other transactions then see the writes too early or too late.

// attributeToHeuristics finds the anomalies with an edge that exists only because of a heuristic
// commit. It names that cause in the edge's sentence, and reports the heuristic decision.
func (an *analysis) attributeToHeuristics() {
	for _, name := range reportOrder {
		for i, s := range an.steps[name] {
			for _, t := range []int32{s.To, s.From} {
				d, found := an.heuristicCommit(t, an.keys[s.Key])
				if !found || !an.contradictsCommitTS(&s, t) {
					continue
				}
				id := txnName(d.Txn)
				a := an.found[name]
				a.Edges[i].heuristic = d
				a.Words[i] = a.Edges[i].Explain(txnName)
				an.reportTxn(Heuristic, &an.txns[t], d.fact(), fact{"causes", name, fmt.Sprintf(
					"RESOLVE did not commit %s at its real timestamp, which caused the %s", id, name)})
				break
			}
		}
	}
}

// heuristicCommit returns a heuristic decision to commit t, preferably on the node that has key.
func (an *analysis) heuristicCommit(t int32, key string) (best Decision, found bool) {
	if !an.txns[t].heuristic {
		return best, false
	}
	r := an.rangeOf(key)
	for _, d := range an.decisions {
		node := an.nodes[d.node]
		isHeuristicCommit := d.txn == t && d.heuristic && d.commit
		hasKey := r != nil && r.Node == node
		if isHeuristicCommit && (hasKey || !found) {
			best = Decision{Node: node, Txn: an.txns[t].ID, Commit: true, Guess: true}
			found = true
		}
	}
	return best, found
}

// contradictsCommitTS reports whether edge s of transaction t would not exist if t had taken effect
// everywhere at its commit timestamp. A transaction without one has not really committed.
func (an *analysis) contradictsCommitTS(s *step, t int32) bool {
	tx, other := &an.txns[t], &an.txns[s.To]
	before := func(ts uint64) bool { return ts != 0 && (tx.Commit == 0 || ts < tx.Commit) }
	isAntiDependency := s.Kind == cycles.RW || s.Kind == cycles.RWRange
	switch {
	case s.From == s.To:
		return false
	case t == s.To: // the reader missed a write that its snapshot includes
		return isAntiDependency && slices.ContainsFunc(an.snapshotsOf(s.From, s.Key),
			func(at uint64) bool { return at != 0 && !before(at) })
	case s.Kind == cycles.WR: // the reader saw a write that its snapshot excludes
		return slices.ContainsFunc(an.snapshotsOf(s.To, s.Key), before)
	case s.Kind == cycles.WW: // the intent did not stop a concurrent writer
		return before(other.Commit) || other.Level >= Snapshot && before(other.Start)
	}
	// An anti-dependency from t: its read intent did not stop a writer.
	return isAntiDependency && tx.Level >= Serializable && before(other.Commit)
}

// snapshotsOf returns the snapshots at which t read key.
func (an *analysis) snapshotsOf(t, key int32) (snapshots []uint64) {
	for _, obs := range an.observationsOf(t, key) {
		snapshots = append(snapshots, obs.op.At)
	}
	return snapshots
}
