package admin

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// Lead submits LEAD, a leadership transfer.
func (a *Admin) Lead(st lang.Lead) *engine.Ticket {
	return a.cluster.SubmitLead(st.Key, a.name(st.Node))
}

// Move submits MOVE, which moves a replica.
func (a *Admin) Move(st lang.Move) *engine.Ticket {
	return a.cluster.SubmitMove(st.Key, stmt.OptionalNode(st.HasFrom, st.From, a.names()), a.name(st.To))
}

// KillLeader is Kill for the leader of the range of a key.
func (a *Admin) KillLeader(call *stmt.Call, st lang.KillLeader) *result.Error {
	node, err := a.cluster.Leader(st.Key)
	if err != nil && st.HasRange { // the engine's message names a key that the user has not given
		return errs.New(errcode.NodeDown, "%s has no leader now. REPLICAS shows its replicas.", st.Range)
	}
	if err != nil {
		return errs.From(err)
	}
	return a.killNode(call, node, st.Point, st.N)
}

// describeElection reports in a sentence whether node leads the range of key.
func (a *Admin) describeElection(key, node string) string {
	for _, c := range a.cluster.ReplicaViews(key) {
		switch {
		case c.Node != node:
		case c.Role == view.RoleLeader:
			return leaderSentence(node, c.Range, c.Term)
		case a.cluster.IsQuiescent():
			return node + " campaigned in " + c.Range + " and was not elected"
		default:
			return node + " is campaigning in " + c.Range
		}
	}
	return ""
}

func leaderSentence(node, rangeName string, term uint64) string {
	return fmt.Sprintf("%s leads %s now, in term %d", node, rangeName, term)
}

// noteLeaders adds a note for each leader elected during the statement.
func (a *Admin) noteLeaders(call *stmt.Call) {
	for _, g := range a.cluster.NewLeaders() {
		if sentence := leaderSentence(g.Leader, g.Range, g.Term); g.Serves &&
			!slices.Contains(call.Result.Told, sentence) {
			call.Note(sentence)
		}
	}
}

// Split splits a range at a key.
func (a *Admin) Split(call *stmt.Call, st lang.Split) *result.Error {
	err := a.act(call, func() error {
		return a.cluster.Split(st.Key, stmt.OptionalNode(st.HasNode, st.Node, a.names()))
	})
	startsAtKey := func(r engine.RangeView) bool { return r.From == st.Key }
	if err == nil && !slices.ContainsFunc(a.cluster.RangeViews(), startsAtKey) {
		call.Note("the split has only begun, and can still fail: RANGES shows when it is done")
	}
	call.Result.Time = stmt.AtEnd // the split ends when its log record is durable
	return err
}
