package diagnosis

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// suggestForTermination says how the termination protocol of three-phase commit can go on.
func (e *explanation) suggestForTermination(t *txntrace.Txn, d *engine.InDoubtView) {
	if !d.WasDown {
		nodes := slices.DeleteFunc(e.nodesInDoubt(d.Txn), func(node string) bool { return node != d.Node && e.isCutOff(d.Node, node) })
		e.advise(t, advice{nodes: nodes, needsTime: true, result: letsLearn(nodes, "") + " by the termination protocol"})
		return
	}
	nodes := append([]string{d.Node, d.Coordinator}, d.Others...)
	e.advise(t, advice{nodes: nodes, needsTime: true, result: letsLearn(e.nodesInDoubt(d.Txn), "")})
}

// Precommitted returns a phrase such as "T4 is PRECOMMITTED on n2" for each in-doubt transaction in
// that state.
func Precommitted(doubts []engine.InDoubtView) (phrases []string) {
	for _, d := range doubts {
		if d.Precommit != 0 {
			phrases = append(phrases, fmt.Sprintf("%s is PRECOMMITTED on %s", phrase.Txn(d.Txn), d.Node))
		}
	}
	return slices.Compact(phrases)
}

// describePrecommit says which participants a coordinator waits for in the PRECOMMIT phase.
func describePrecommit(progress *engine.CommitProgressView) string {
	if len(progress.Missing) == 0 {
		return "has sent PRECOMMIT and needs no more replies"
	}
	return "has all votes and is waiting until " + phrase.Who(progress.Missing, "is", "are") +
		" PRECOMMITTED"
}

// Split describes a transaction that committed on only some nodes, or that has a heuristic decision.
// It returns "" for any other.
func Split(status *engine.StatusView) string {
	if clause, isWrong := describeHeuristics(status); isWrong {
		return "but " + clause
	} else if clause != "" {
		return clause
	}
	return describeSplit(status)
}

func describeSplit(status *engine.StatusView) string {
	nodesWith := func(records ...string) (nodes []string) {
		for _, r := range status.Records {
			if slices.Contains(records, r.Record) && !r.ReadOnly && !slices.Contains(nodes, r.Node) {
				nodes = append(nodes, r.Node)
			}
		}
		return nodes
	}
	committed := nodesWith(view.RecordCommitted)
	switch {
	// COMMITTED records without any PREPARED mean that each node decided alone.
	case status.Outcome == view.OutcomeAborted && len(committed) > 0 && !wasPrepared(status):
		return "it ran without a commit protocol: " + phrase.And(committed) + " committed anyway"
	case !status.Split, nodesWith(view.RecordCommit, view.RecordCommitted) == nil: // a checkpoint drops the records
		return ""
	case !wasPrepared(status):
		return "it ran without a commit protocol: only the part on " + phrase.And(committed) + " committed"
	}
	kind := txntrace.PartialCommit
	if committed == nil {
		kind = txntrace.LostCommit
	}
	return fmt.Sprintf("the result is a %s: %s committed, %s aborted", kind,
		phrase.And(nodesWith(view.RecordCommit, view.RecordCommitted)),
		phrase.And(nodesWith(view.RecordAborted)))
}

func wasPrepared(status *engine.StatusView) bool {
	return slices.ContainsFunc(status.Records, func(r view.NodeRecord) bool {
		return r.Record == view.RecordPrepared
	})
}
