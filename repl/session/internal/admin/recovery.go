package admin

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// replyWidth is the room for a sentence of a reply, on a screen of 80 columns.
const replyWidth = 66

// Recover submits RECOVER. With ALL, one corrupt log does not keep the other nodes down.
func (a *Admin) Recover(st lang.Recover) *engine.Ticket {
	if !st.All {
		return a.cluster.SubmitRecover(validOrFirstInvalid(a.namesOf(st.Nodes()), a.downNodes())...)
	}
	a.restarted = a.downNodes()
	return a.cluster.SubmitRecover(a.restarted...)
}

// downNodes returns the nodes that are down, and not yet recovering.
func (a *Admin) downNodes() (down []string) {
	for _, n := range a.cluster.NodeViews() {
		if n.State == view.NodeDown {
			down = append(down, n.Node)
		}
	}
	return down
}

// describeRecovery adds the state of the nodes to the result of a RECOVER or HEAL, once their
// status inquiries have been answered or cannot be.
func (a *Admin) describeRecovery(r *result.Result, err *result.Error) {
	var requested, up, absent []string
	if st, is := r.Stmt.(lang.Recover); is && !st.All {
		requested = a.namesOf(st.Nodes())
	}
	for _, n := range a.cluster.NodeViews() {
		switch {
		case n.State == view.NodeDown || n.State == view.NodeRecovering:
			absent = append(absent, n.Node+" is "+n.State)
		case slices.Contains(requested, n.Node):
			up = append(up, n.Node)
		}
	}
	switch {
	case up != nil && len(up) == len(requested):
		r.Told = []string{phrase.Who(up, "is", "are") + " up"}
	case len(absent) == 0:
		r.Told = []string{"every node is up"}
	default:
		r.Told = []string{phrase.And(absent)}
	}
	if _, heals := r.Stmt.(lang.Heal); heals {
		r.Told[0] = "the network is healed, " + r.Told[0]
	}
	if st, is := r.Stmt.(lang.Recover); is && st.All {
		up = a.restarted
	}
	if err != nil {
		up = nil
	}
	a.describeRestarts(r, up, len(requested) == 1)
}

// describeRestarts adds to r what the nodes have found in their logs, and the transactions that are in doubt now.
// isAlone means that the first sentence of r is about the only one of nodes.
func (a *Admin) describeRestarts(r *result.Result, nodes []string, isAlone bool) {
	var restarts []*why.Restart
	for _, node := range nodes {
		if restart := why.RestartOf(a.cluster, node, a.Host.TxnName); restart != nil && !restart.IsForecast {
			restarts = append(restarts, restart)
			r.Restarts = append(r.Restarts, restart.Restart)
		}
	}
	var doubt []string
	if list := a.inDoubt(r); len(list) > maxListedInDoubt {
		doubt = []string{"in doubt: " + phrase.Count(len(list), "transaction")}
	} else if len(list) > 0 {
		doubt = []string{"in doubt: " + strings.Join(list, ", ")}
	}
	if isAlone && len(restarts) == 1 {
		r.Told[0] += ": " + why.DescribeReplay(restarts[0].Restart)
		if details := describeDetails(restarts[0], doubt); details != "" {
			r.Told = append(r.Told, details)
		}
		return
	}
	r.Told[0] = joinClauses(r.Told[:1], doubt)
	for _, restart := range restarts {
		r.Told = append(r.Told, describeInOneLine(restart))
	}
}

// maxListedInDoubt is the number of transactions in doubt above which a reply only counts them.
const maxListedInDoubt = 3

// describeDetails returns the second line of the reply for one node, or "". doubt is the clause on the
// transactions that are in doubt now, if there are any.
func describeDetails(restart *why.Restart, doubt []string) string {
	if doubt != nil {
		doubt = []string{"still " + doubt[0]}
	}
	return firstThatFits(
		joinClauses(restart.Details(false), doubt),
		joinClauses(restart.Details(true), doubt),
		joinClauses(restart.Details(true)),
	)
}

// describeInOneLine returns the line for one of several nodes.
func describeInOneLine(restart *why.Restart) string {
	long := []string{restart.Node + " " + why.DescribeReplay(restart.Restart)}
	read := phrase.Count(restart.NumReplayed, "record")
	if restart.CheckpointLSN > 0 {
		read = "checkpoint, " + read
	}
	return firstThatFits(
		joinClauses(long, restart.Details(false)),
		joinClauses(long, restart.Details(true)),
		joinClauses([]string{restart.Node + ": " + read}, restart.Details(true)),
	)
}

func joinClauses(lists ...[]string) string { return strings.Join(slices.Concat(lists...), "; ") }

// firstThatFits returns the first of the sentences that takes one line, or else the last.
func firstThatFits(sentences ...string) string {
	for _, sentence := range sentences {
		if phrase.Width(sentence) <= replyWidth {
			return sentence
		}
	}
	return sentences[len(sentences)-1]
}

// inDoubt lists the transactions that are in doubt on live nodes, each with those nodes, for a sentence of r.
func (a *Admin) inDoubt(r *result.Result) (list []string) {
	var txns []uint64
	nodes := map[uint64][]string{}
	for _, d := range a.cluster.InDoubt() { // one for each range
		if nodes[d.Txn] == nil {
			txns = append(txns, d.Txn)
		}
		if !slices.Contains(nodes[d.Txn], d.Node) {
			nodes[d.Txn] = append(nodes[d.Txn], d.Node)
		}
	}
	for _, txn := range txns {
		list = append(list, r.Mentions.Sprintf("%s on %s", txnname.IDOf(txn), phrase.And(nodes[txn])))
	}
	return list
}
