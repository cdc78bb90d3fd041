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
	case restart != nil && !isOnlyInterrupted(s.cluster, txn, restart):
		setAccount(r, restart.Account())
		if txns := restart.Txns(); len(txns) > 0 {
			call.Note("WHY " + txnname.Namer(s.txnName).Argument(txns[0]) + " tells more of that transaction")
		}
	case txn != 0:
		call.Note(txnname.Namer(s.txnName).Full(txn) + " " + relation)
		if err := explainTxn(s, r, txn); err != nil {
			return err
		}
		if restart != nil {
			result.Surround(r, strings.Join(restart.Findings(), " ")+"\n", "")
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

// isOnlyInterrupted reports whether a node's latest crash has interrupted txn, and no other transaction. The
// account of txn then tells more than that of the restart.
func isOnlyInterrupted(cluster *engine.Cluster, txn uint64, restart *why.Restart) bool {
	isOther := func(other uint64) bool { return other != txn }
	if txn == 0 || slices.ContainsFunc(restart.Txns(), isOther) {
		return false
	}
	for _, f := range slices.Backward(txntrace.Of(cluster, txn).Faults) {
		if f.Kind == txntrace.FaultCrash && f.Event.Node == restart.Node {
			// A read that has found the node down was not interrupted.
			return !f.PrecedesTxn && f.HasEffect
		}
	}
	return false
}

// setAccount makes the account of a range or of a restart the text of r.
func setAccount(r *Result, account *why.Account) {
	r.Text = account.Text()
	r.Account = &result.Account{Summary: account.Summary, Rule: account.Rule}
	for _, step := range account.Steps {
		r.Account.Steps = append(r.Account.Steps, step.Text)
	}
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
