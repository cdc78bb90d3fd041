package admin

import (
	"slices"

	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// RemainingWrites returns a sentence, without a full stop, if a prepared participant has committed the
// transaction of r although its client is told of an abort. Otherwise it returns "". A heuristic decision can
// cause that, and so can three-phase commit in a partition. mayPredateRun is true if an earlier run of the
// program may have prepared and resolved the transaction.
func (a *Admin) RemainingWrites(r *result.Result, mayPredateRun bool) string {
	lacksYes := func(p result.Participant) bool { return p.Vote != view.VoteYes }
	hasSentPrecommit := r.Phases == 3 && !slices.ContainsFunc(r.Participants, lacksYes)
	// Status reads every log, which an ordinary abort must not pay for.
	mayHaveCommitted := a.heuristicCommits[r.Txn] || hasSentPrecommit || mayPredateRun
	if a.cluster == nil || !mayHaveCommitted {
		return ""
	}
	id, _ := phrase.ParseTxn(r.Txn)
	status, err := a.cluster.Status(id)
	if err != nil {
		return ""
	}
	var committed []string
	for _, h := range status.Heuristics {
		if h.Commit {
			committed = append(committed, h.Participant)
		}
	}
	if committed != nil {
		return r.Mentions.Sprintf("RESOLVE had committed %s on %s, so any writes there remain",
			txnname.ID(r.Txn), phrase.And(committed))
	}
	for _, record := range status.Records {
		if status.Split && record.Record == view.RecordCommitted {
			committed = append(committed, record.Node)
		}
	}
	if committed == nil {
		return ""
	}
	return r.Mentions.Sprintf("%s had committed on %s, so any writes there remain",
		txnname.ID(r.Txn), phrase.And(slices.Compact(committed)))
}
