package rafttrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Entry identifies a log entry.
type Entry struct{ Index, Term uint64 }

// Candidate is a voter, with the answers that it would get if it were the first to campaign.
type Candidate struct {
	Node   string
	IsDown bool
	Last   Entry // of its log; zero if it has none
	CanWin bool

	// Each voter is in one of these lists, unless the candidate is down. Votes includes the candidate.
	Votes, NewerLogs, Down, CutOff []string
}

// Forecast is what the logs and the faults of a group allow in its next election.
type Forecast struct {
	Candidates []Candidate // in node order
	// SureIndex is the index up to which every replica that could win has the same log, even if all nodes return.
	// It is 0 if a missing rule or a damaged log leaves no such guarantee.
	SureIndex uint64
}

// maxEntries is how many entries at the end of each log are compared.
const maxEntries = 10_000

// Group returns the Raft group of the named range, or nil if that is not replicated or does not exist.
func Group(c *engine.Cluster, name string) *view.Raft {
	for _, r := range c.RangeViews() {
		if r.Range != name {
			continue
		}
		// The smallest key is "\x00", because "" would select all ranges.
		if groups := c.RaftViews(cmp.Or(r.From, "\x00"), maxEntries); len(groups) > 0 {
			return &groups[0]
		}
	}
	return nil
}

// ForecastOf returns the forecast for a group of a cluster.
func ForecastOf(c *engine.Cluster, g *view.Raft) Forecast {
	voters := slices.DeleteFunc(slices.Clone(g.Replicas), func(r view.RaftReplica) bool { return r.IsLearner })
	sides, _ := c.Network()
	sideOf := func(node string) int {
		return slices.IndexFunc(sides, func(side []string) bool { return slices.Contains(side, node) })
	}
	missingRule := c.Tooling().Without()
	var f Forecast
	for _, r := range voters {
		candidate := Candidate{Node: r.Node, IsDown: r.Role == view.RoleDown, Last: lastEntry(&r)}
		for _, voter := range voters {
			switch {
			case candidate.IsDown:
			case voter.Role == view.RoleDown:
				candidate.Down = append(candidate.Down, voter.Node)
			case sideOf(voter.Node) != sideOf(r.Node):
				candidate.CutOff = append(candidate.CutOff, voter.Node)
			case isNewer(&voter, &r) && missingRule != engine.ElectionRestriction:
				candidate.NewerLogs = append(candidate.NewerLogs, voter.Node)
			default:
				candidate.Votes = append(candidate.Votes, voter.Node)
			}
		}
		candidate.CanWin = len(candidate.Votes) >= g.Quorum && candidate.Last.Index > 0
		f.Candidates = append(f.Candidates, candidate)
	}
	isDamaged := func(r view.RaftReplica) bool { return r.Role == view.RoleDown && hasDamagedTail(c, r.Node) }
	if !missingRule.GuardsRaftLog() && !slices.ContainsFunc(voters, isDamaged) {
		f.SureIndex = commonPrefix(electable(voters, g.Quorum))
	}
	return f
}

// hasDamagedTail reports whether a node's next restart would drop the last record of its WAL.
func hasDamagedTail(c *engine.Cluster, node string) bool {
	records, _ := c.Records(node, 1)
	return len(records) > 0 && records[len(records)-1].Type == view.RecordDamaged
}

func lastEntry(r *view.RaftReplica) Entry {
	if len(r.Log) == 0 {
		return Entry{}
	}
	return Entry{r.LastIndex(), r.Log[len(r.Log)-1].Term}
}

// isNewer reports whether the log of a is more up to date than that of b (Raft §5.4.1).
func isNewer(a, b *view.RaftReplica) bool {
	x, y := lastEntry(a), lastEntry(b)
	return cmp.Or(cmp.Compare(x.Term, y.Term), cmp.Compare(x.Index, y.Index)) > 0
}

// electable returns the voters that could win if all were up and connected.
func electable(voters []view.RaftReplica, quorum int) (winners []view.RaftReplica) {
	for _, r := range voters {
		votes := 0
		for _, voter := range voters {
			if !isNewer(&voter, &r) {
				votes++
			}
		}
		if votes >= quorum && len(r.Log) > 0 {
			winners = append(winners, r)
		}
	}
	return winners
}

// commonPrefix returns the last index at which all logs agree. By Log Matching they then agree on all earlier entries.
// An entry in a snapshot is committed, so it agrees with the log of any replica that can win.
func commonPrefix(replicas []view.RaftReplica) uint64 {
	if replicas == nil {
		return 0
	}
	index := replicas[0].LastIndex()
	for _, r := range replicas {
		index = min(index, r.LastIndex())
	}
	for ; index > 1; index-- {
		terms := map[uint64]bool{}
		for _, r := range replicas {
			if index >= r.FirstIndex {
				terms[r.Log[index-r.FirstIndex].Term] = true
			}
		}
		if len(terms) <= 1 {
			break
		}
	}
	return index
}
