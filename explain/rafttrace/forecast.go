package rafttrace

import (
	"cmp"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// Candidate is a voter, with the answers that it would get if it were the first to campaign.
type Candidate struct {
	Node   string
	IsDown bool
	// Last is the last entry of the candidate's log. It is zero if the log is empty.
	Last   view.EntryID
	CanWin bool

	// Each voter is in one of these lists, unless the candidate is down. Votes includes the candidate. The answers of
	// the voters in Slow would arrive after its election timer has expired.
	Votes, NewerLogs, Down, CutOff, Slow []string
	// SlowRoundTrip is the shortest round trip to a voter in Slow, and MaxTimeout the longest that the timer runs.
	SlowRoundTrip, MaxTimeout time.Duration

	// Spent is set if the candidate's next term would be too low to win.
	Spent *SpentTerm
}

// SpentTerm is the highest term in which a candidate cannot win, because Voters have reached it already.
type SpentTerm struct {
	Term   uint64
	Voters []string
	// HaveVoted means that all Voters have voted in Term.
	HaveVoted bool
}

// NumReachable returns how many voters a candidate can exchange messages with, including itself.
func (c *Candidate) NumReachable() int { return len(c.Votes) + len(c.NewerLogs) + len(c.Slow) }

// Forecast is what the logs and the faults of a group allow in its next election.
type Forecast struct {
	Candidates []Candidate // in node order
	// SureIndex is the index up to which every replica that could win has the same log, even if all nodes return.
	// It is 0 if a missing rule or a damaged log leaves no such guarantee.
	SureIndex uint64
	// SplitVote has the candidates of the latest term, if there are several and none can get a majority in that term.
	SplitVote []string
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

// forecaster has what a forecast depends on.
type forecaster struct {
	group  *view.Raft
	voters []view.RaftReplica
	// sides has the nodes on each side of a network partition.
	sides       [][]string
	links       []view.Link
	missingRule safety.Rule
}

// ForecastOf returns the forecast for a group of a cluster.
func ForecastOf(c *engine.Cluster, g *view.Raft) Forecast {
	voters := slices.DeleteFunc(slices.Clone(g.Replicas), func(r view.RaftReplica) bool { return r.IsLearner })
	fc := forecaster{group: g, voters: voters, missingRule: c.Tooling().Without()}
	fc.sides, fc.links = c.Network()
	var f Forecast
	for i := range voters {
		f.Candidates = append(f.Candidates, fc.candidate(&voters[i]))
	}
	f.SplitVote = fc.splitVote(f.Candidates)
	isDamaged := func(r view.RaftReplica) bool { return r.Role == view.RoleDown && hasDamagedTail(c, r.Node) }
	if !fc.missingRule.GuardsRaftLog() && !slices.ContainsFunc(voters, isDamaged) {
		f.SureIndex = commonPrefix(electable(voters, g.Quorum))
	}
	return f
}

func (fc *forecaster) candidate(r *view.RaftReplica) Candidate {
	c := Candidate{Node: r.Node, IsDown: r.Role == view.RoleDown, Last: lastEntry(r), MaxTimeout: r.MaxTimeout}
	if c.IsDown {
		return c
	}
	for _, voter := range fc.voters {
		roundTrip := fc.roundTrip(r.Node, voter.Node)
		switch {
		case voter.Role == view.RoleDown:
			c.Down = append(c.Down, voter.Node)
		case fc.sideOf(voter.Node) != fc.sideOf(r.Node):
			c.CutOff = append(c.CutOff, voter.Node)
		case isNewer(&voter, r) && fc.missingRule != engine.ElectionRestriction:
			c.NewerLogs = append(c.NewerLogs, voter.Node)
		case voter.Node != r.Node && roundTrip > r.MaxTimeout:
			c.Slow = append(c.Slow, voter.Node)
			c.SlowRoundTrip = min(cmp.Or(c.SlowRoundTrip, roundTrip), roundTrip)
		default:
			c.Votes = append(c.Votes, voter.Node)
		}
	}
	c.CanWin = len(c.Votes) >= fc.group.Quorum && c.Last.Index > 0
	// A PreVote tells a candidate the latest term, so that it spends no campaign on that.
	if c.CanWin && fc.group.IsPaper {
		c.Spent = fc.spentTerm(&c, r.Term+1)
	}
	return c
}

func (fc *forecaster) sideOf(node string) int {
	return slices.IndexFunc(fc.sides, func(side []string) bool { return slices.Contains(side, node) })
}

// roundTrip returns the shortest time in which a message between two nodes is answered.
func (fc *forecaster) roundTrip(a, b string) time.Duration {
	total := 2 * fc.group.MinLatency
	for _, link := range fc.links {
		if (link.From == a && link.To == b) || (link.From == b && link.To == a) {
			total += link.Delay
		}
	}
	return total
}

// spentTerm returns why a candidate may lose a campaign in term although it can win a later one, or nil. Either too many
// voters have voted in term, or one is in a later term, and its answer would end the campaign.
func (fc *forecaster) spentTerm(c *Candidate, term uint64) *SpentTerm {
	spent := &SpentTerm{Term: term, HaveVoted: true}
	answering := slices.DeleteFunc(slices.Clone(fc.voters), func(r view.RaftReplica) bool {
		return !slices.Contains(c.Votes, r.Node) && !slices.Contains(c.NewerLogs, r.Node)
	})
	for _, voter := range answering {
		spent.Term = max(spent.Term, voter.Term)
	}
	if spent.Term == term && fc.numVotesLeft(c, term) >= fc.group.Quorum {
		return nil
	}
	for _, voter := range answering {
		if voter.Term == spent.Term && !fc.hasVoteLeft(&voter, c.Node, term) {
			spent.Voters = append(spent.Voters, voter.Node)
			spent.HaveVoted = spent.HaveVoted && voter.VotedFor != ""
		}
	}
	return spent
}

// numVotesLeft returns how many votes a candidate can get in a term.
func (fc *forecaster) numVotesLeft(c *Candidate, term uint64) (n int) {
	for _, voter := range fc.voters {
		if slices.Contains(c.Votes, voter.Node) && fc.hasVoteLeft(&voter, c.Node, term) {
			n++
		}
	}
	return n
}

// hasVoteLeft reports whether the term and the vote of a voter allow it to vote for a candidate in a term.
func (fc *forecaster) hasVoteLeft(voter *view.RaftReplica, candidate string, term uint64) bool {
	if voter.Term != term {
		return voter.Term < term
	}
	return voter.VotedFor == "" || voter.VotedFor == candidate || fc.missingRule == engine.OneVote
}

// splitVote returns Forecast.SplitVote.
func (fc *forecaster) splitVote(candidates []Candidate) (rivals []string) {
	g := fc.group
	// Candidates that would each lose alone, as with older logs, have split nothing.
	couldWinAlone := false
	for i, r := range fc.voters {
		if r.Term != g.Term || r.VotedFor != r.Node {
			continue
		}
		if fc.numVotesLeft(&candidates[i], g.Term) >= g.Quorum {
			return nil
		}
		rivals = append(rivals, r.Node)
		couldWinAlone = couldWinAlone || candidates[i].CanWin
	}
	if len(rivals) < 2 || !couldWinAlone || g.ElectedTerm == g.Term {
		return nil
	}
	return rivals
}

// hasDamagedTail reports whether a node's next restart would drop the last record of its WAL.
func hasDamagedTail(c *engine.Cluster, node string) bool {
	records, _ := c.Records(node, 1)
	return len(records) > 0 && records[len(records)-1].Type == view.RecordDamaged
}

func lastEntry(r *view.RaftReplica) view.EntryID {
	if len(r.Log) == 0 {
		return view.EntryID{}
	}
	return view.EntryID{Index: r.LastIndex(), Term: r.Log[len(r.Log)-1].Term}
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
