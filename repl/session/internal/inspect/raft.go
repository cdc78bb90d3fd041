package inspect

import (
	"strconv"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/explain/rafttrace"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// maxRaftEntries is how many entries at the end of each log RAFT reports.
const maxRaftEntries = 1000

// Raft shows the logs and timers of the replicas of one range, or of all. The result has the table
// both as text and as rows.
func (in *Inspector) Raft(x *stmt.Call, st lang.Raft) *result.Error {
	groups := in.Cluster.RaftViews(st.Key, maxRaftEntries)
	columns := []string{
		"range", "node", "role", "term:n", "commit:n", "first_index:n", "log:nl", "next:n", "match:n",
		"votes:n", "voted_for", "timer",
	}
	hasLeases := len(groups) > 0 && groups[0].LeaderLease > 0
	if hasLeases {
		columns = append(columns, "lease", "lease_wait")
	}
	t := x.Table(columns...)
	now := time.Duration(in.Cluster.Now())
	var tables, sentences []string
	for _, g := range groups {
		for _, r := range g.Replicas {
			var next, match, votes, timer any
			if g.Leader != "" && r.Role != view.RoleLeader && r.Role != view.RoleDown {
				match = r.Match
			}
			if r.Next != 0 && r.Role != view.RoleLeader {
				next = r.Next
			}
			if r.Votes > 0 {
				votes = r.Votes
			}
			if r.Deadline != 0 {
				timer = (time.Duration(r.Deadline) - now).String()
			}
			row := []any{
				g.Range, r.Node, r.Role, r.Term, r.Commit, r.FirstIndex, termsOf(r.Log), next, match, votes,
				stmt.OrAbsent(r.VotedFor), timer,
			}
			if hasLeases && r.Role == view.RoleLeader {
				row = append(row, r.Lease.String(), r.LeaseWait.String())
			}
			t.Add(row...)
		}
		table := rafttable.Table{Raft: g, Now: now}
		tables = append(tables, strings.TrimRight(table.Text(79), "\n"))
		sentences = append(sentences, table.Sentences())
	}
	x.Draw(strings.Join(tables, "\n\n"), strings.Join(sentences, "\n\n"))
	if tables == nil {
		x.Note("not replicated: CLUSTER REPLICAS 3 RANGES 1 creates a Raft group")
	}
	return nil
}

// drawElection runs DIAGRAM for a range.
func (in *Inspector) drawElection(x *stmt.Call, st lang.Diagram) *result.Error {
	g := rafttrace.Group(in.Cluster, st.Range)
	if g == nil {
		return errs.New(errcode.Limit, "there is no range %s with replicas.", phrase.Clip(st.Range)).
			Advise("RANGES lists the ranges.")
	}
	x.Result.Subject = g.Range
	election := rafttrace.Read(in.Cluster.Trace(0), g)
	d := diagram.OfElection(election, g, in.Cluster.NodeNames())
	switch {
	case d.Empty() && election.IsForgotten:
		return errs.New(errcode.Limit, "the trace no longer has the election of term %d in %s.", election.Term, g.Range).
			Advise("SET trace keeps more events from now on.")
	case d.Empty():
		return errs.New(errcode.Limit, "%s has held no election yet.", g.Range).
			Advise("WHY %s tells its state, and LEAD starts an election.", g.Range)
	}
	return in.draw(x, d, st)
}

// termsOf returns the terms of log as a cell of kind result.Numbers.
func termsOf(log []view.RaftEntry) string {
	terms := make([]string, len(log))
	for i, e := range log {
		terms[i] = strconv.FormatUint(e.Term, 10)
	}
	return strings.Join(terms, ",")
}
