package admin

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// Lead submits LEAD, a leadership transfer.
func (a *Admin) Lead(st lang.Lead) *engine.Ticket {
	return a.cluster.SubmitLead(st.Key, a.name(st.Node))
}

// Logs stages the logs of an exercise, and says who can win.
func (a *Admin) Logs(call *stmt.Call, st lang.Logs) *result.Error {
	logs := make([][]tooling.StagedEntry, len(st.Terms))
	for i, terms := range st.Terms {
		for _, term := range terms {
			logs[i] = append(logs[i], tooling.StagedEntry{Term: uint64(term.V)})
		}
	}
	for _, w := range st.Writes {
		e := &logs[w.Log][w.Entry]
		e.Key, e.Value = w.Key, w.Value
	}
	if err := a.act(call, func() error { return a.cluster.Tooling().StageLogs(logs) }); err != nil {
		return err
	}
	a.stagedLogs = a.stagedNow(st)
	g := rafttrace.Group(a.cluster, a.cluster.RangeViews()[0].Range)
	account := &result.Account{
		Summary: fmt.Sprintf("%s has %d followers in term %d, and the clock is held", g.Range, g.Voters, g.Term),
		Steps:   why.DescribeCandidates(rafttrace.ForecastOf(a.cluster, g)),
	}
	call.Result.Account = account
	call.Tell(account.Summary)
	call.Tell(account.Steps...)
	return nil
}

// stagedLogs is a LOGS statement, with the cluster's counts of events and of trace events after it.
type stagedLogs struct {
	statement            string
	numEvents, numTraced uint64
}

func (a *Admin) stagedNow(st lang.Logs) stagedLogs {
	return stagedLogs{statement: lang.Canonical(st), numEvents: a.cluster.EventCount(), numTraced: a.cluster.TraceTotal()}
}

// HasStagedLogs reports whether a LOGS has succeeded on this cluster.
func (a *Admin) HasStagedLogs() bool { return a.stagedLogs != stagedLogs{} }

// RepeatsLogs reports whether st would change nothing: it equals the latest LOGS, and nothing has happened since.
func (a *Admin) RepeatsLogs(st lang.Logs) bool {
	return a.HasStagedLogs() && a.stagedLogs == a.stagedNow(st)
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
			if g := rafttrace.Group(a.cluster, c.Range); g != nil && c.Term < g.ElectedTerm {
				return fmt.Sprintf("%s is a stale leader of %s: it has not learned of term %d", node, c.Range, g.ElectedTerm)
			}
			return leaderSentence(node, c.Range, c.Term) + a.pointToWhy(c.Range)
		default:
			return a.describeCampaign(node, c.Range)
		}
	}
	return ""
}

// describeCampaign reports how the campaign of a node that does not lead has gone.
func (a *Admin) describeCampaign(node, rangeName string) string {
	if !a.cluster.IsQuiescent() {
		return node + " is campaigning in " + rangeName
	}
	var campaign *rafttrace.Campaign
	g := rafttrace.Group(a.cluster, rangeName)
	if g != nil {
		campaign = rafttrace.LastCampaign(a.cluster.Trace(0), g, node)
	}
	switch {
	case campaign == nil:
		return node + " does not lead " + rangeName
	case campaign.HasWon:
		return fmt.Sprintf("%s won term %d in %s, but no longer leads", node, campaign.Term, rangeName)
	}
	return node + " campaigned in " + rangeName + " and was not elected" +
		why.DescribeDefeat(campaign, rafttrace.ForecastOf(a.cluster, g))
}

func leaderSentence(node, rangeName string, term uint64) string {
	return fmt.Sprintf("%s leads %s now, in term %d", node, rangeName, term)
}

// noteLeaders adds a note for each leader elected during the statement.
func (a *Admin) noteLeaders(call *stmt.Call) {
	for _, g := range a.cluster.NewLeaders() {
		sentence := leaderSentence(g.Leader, g.Range, g.Term)
		isSentence := func(told string) bool { return strings.HasPrefix(told, sentence) }
		if g.Serves && !slices.ContainsFunc(call.Result.Told, isSentence) {
			call.Note(sentence + a.pointToWhy(g.Range))
		}
	}
}

// pointToWhy returns the end of the first sentence on a new leader, and later "".
func (a *Admin) pointToWhy(rangeName string) string {
	if a.hasPointedToWhy || !a.replicated {
		return ""
	}
	a.hasPointedToWhy = true
	return ": see WHY " + rangeName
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
