package session

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/result"
	"conclave/repl/session/internal/inspect"
	"conclave/util/text/phrase"
)

// explainNode explains a node's restart, or else its transaction. It begins with the node's present faults, because the
// account of a transaction has only the faults that affected it.
func explainNode(s *Sessions, call *callState, node view.Node) *Error {
	r := &call.Result
	txn, relation := inspect.TxnAt(s.cluster, node.Node)
	restart := latestRestart(s, node.Node)
	switch {
	case restart != nil:
		if err := explainRestart(s, call, restart, txn); err != nil {
			return err
		}
	case txn != 0:
		call.Note(txnname.Namer(s.txnName).Full(txn) + " " + relation)
		if err := explainTxn(s, r, txn); err != nil {
			return err
		}
	default:
		r.Text = fmt.Sprintf("%s is %s, and no transaction is known to have used it.", node.Node, node.State)
		plan := s.cluster.Tooling().PlanRepair(repair.Need{Coordinator: node.Node})
		if plan.IsImpossible() {
			r.Text += " " + plan.Faults(repair.None)
		} else if len(plan) > 0 {
			r.Text += " " + plan.Line() + " restarts it."
		}
	}
	faults := append(describeNetworkFaults(s.cluster, node.Node), describeLocalFaults(s.cluster, node.Node)...)
	if len(faults) > 0 {
		result.Surround(r, strings.Join(faults, " ")+"\n", "")
	}
	return nil
}

// latestRestart returns the restart of a node that is down, or on which no statement has run since that
// restart. It returns nil for any other node.
func latestRestart(s *Sessions, node string) *why.Restart {
	restart := why.RestartOf(s.cluster, node, s.txnName)
	if restart == nil || restart.IsForecast {
		return restart
	}
	usesNode := map[uint64]bool{} // after the event at hand
	for _, v := range slices.Backward(s.cluster.Trace(0)) {
		if v.Txn != 0 && (v.Node == node || v.Peer == node) {
			usesNode[v.Txn] = true
		}
		switch {
		case v.EventKind() == engine.TraceRecover && v.Node == node:
			return restart
		case v.EventKind() == engine.TraceSubmit && usesNode[v.Txn]:
			return nil
		}
	}
	return nil
}

// maxExamined is how many of the transactions that a crash has left unfinished are looked up in the trace.
const maxExamined = 8

// explainRestart gives the account of a restart, and then that of a commit that it affects. latest is the
// transaction that inspect.TxnAt has chosen for the node, or 0.
func explainRestart(s *Sessions, call *callState, restart *why.Restart, latest uint64) *Error {
	r := &call.Result
	account := restart.Account()
	txns := restart.Txns()
	candidates := append([]uint64{latest}, txns[:min(len(txns), maxExamined)]...)
	var transition string
	i := slices.IndexFunc(candidates, func(txn uint64) bool {
		transition = describeEffectOnCommit(s, restart, txn)
		return transition != ""
	})
	// The account of a transaction would tell of a recovery that cannot happen.
	if i < 0 || restart.IsCorrupt {
		r.Text = account.Text()
	} else {
		if err := explainTxn(s, r, candidates[i]); err != nil {
			return err
		}
		result.Surround(r, account.Text()+"\n"+transition+"\n", "")
		txns = slices.DeleteFunc(txns, func(txn uint64) bool { return txn == candidates[i] })
	}
	r.Account = resultAccount(account)
	if len(txns) > 0 {
		call.Note("WHY " + txnname.Namer(s.txnName).Argument(txns[0]) + " tells more of that transaction")
	}
	return nil
}

// describeEffectOnCommit returns a sentence on how a crash or its restart affects a transaction that had begun to commit.
// It returns "" for any other transaction.
func describeEffectOnCommit(s *Sessions, restart *why.Restart, txn uint64) string {
	if txn == 0 {
		return ""
	}
	t := txntrace.Of(s.cluster, txn)
	var crash *txntrace.Fault
	for _, f := range t.Faults {
		if f.Kind == txntrace.FaultCrash && f.Event.Node == restart.Node {
			crash = f
		}
	}
	if crash == nil || crash.PrecedesTxn || !crash.HasEffect {
		return ""
	}
	request := t.Coordinator.FirstRequest
	hasRequested := request != nil && request.Seq < crash.Event.Seq
	if !hasRequested && crash.Situation.Stage != txntrace.BeforeRequest {
		return ""
	}
	// A coordinator that has reported an unknown outcome has no further answer to mark its end.
	answer := t.Coordinator.LastAnswer
	hadGivenUp := answer != nil && answer.ReplyType() == view.ReplyUnknown && answer.Seq < crash.Event.Seq
	hadSettled := hadGivenUp && restart.Node == t.Coordinator.Node && t.SettledAt() < crash.Event.Seq
	hadFinished := hadSettled && !slices.Contains(restart.Unfinished, txn)
	isAffectedByRestart := crash.IsRestartInDoubt() || crash.Corrupt != nil
	name := txnname.Namer(s.txnName).Short(txn)
	switch {
	case isAffectedByRestart && (hadFinished || crash.Situation.Stage == txntrace.NoStage):
		return "The restart affected " + name + "."
	case hadFinished:
		return ""
	}
	return "The crash interrupted the commit of " + name + "."
}

// resultAccount converts the account of a range or of a restart.
func resultAccount(account *why.Account) *result.Account {
	converted := &result.Account{Summary: account.Summary, Rule: account.Rule}
	for _, step := range account.Steps {
		converted.Steps = append(converted.Steps, step.Text)
	}
	return converted
}

// describeNetworkFaults returns sentences on the partition and on the faulty links of a node.
func describeNetworkFaults(cluster *engine.Cluster, node string) (sentences []string) {
	sides, links := cluster.Network()
	otherSides := slices.DeleteFunc(sides, func(side []string) bool { return slices.Contains(side, node) })
	if unreachable := slices.Concat(otherSides...); len(unreachable) > 0 {
		sentences = append(sentences, fmt.Sprintf("A partition separates %s from %s.", node, phrase.And(unreachable)))
	}
	for _, link := range links {
		if link.From == node || link.To == node {
			sentences = append(sentences, describeLinkFaults(link))
		}
	}
	if len(sentences) > 0 {
		sentences = append(sentences, "HEAL repairs the network.")
	}
	return sentences
}

func describeLinkFaults(link view.Link) string {
	var faults []string
	if link.Drop > 0 {
		faults = append(faults, "drops "+phrase.Next(link.Drop, "message"))
	}
	if link.Dup > 0 {
		faults = append(faults, "duplicates "+phrase.Next(link.Dup, "message"))
	}
	if link.Delay > 0 {
		faults = append(faults, "has a delay of "+phrase.Duration(link.Delay))
	}
	return fmt.Sprintf("The link from %s to %s %s.", link.From, link.To, phrase.And(faults))
}

// describeLocalFaults returns sentences on the disk and the armed crash points of a node.
func describeLocalFaults(cluster *engine.Cluster, node string) (sentences []string) {
	summary, _ := cluster.NodeSummary(node, engine.SummaryLimits{})
	switch summary.Disk {
	case view.DiskIsFull:
		sentences = append(sentences, fmt.Sprintf("The disk of %s is full.", node))
	case view.DiskIsFailing:
		sentences = append(sentences, fmt.Sprintf("The next sync on %s will fail.", node))
	}
	if summary.Disk != "" {
		sentences = append(sentences, fmt.Sprintf("DISK %s OK repairs the disk.", node))
	}
	if len(summary.Armed) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s is set to crash at %s.", node, phrase.Or(summary.Armed)))
	}
	return sentences
}
