package diagnose

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clock"
	"conclave/engine/internal/node"
	"conclave/engine/protocol/repair"
)

// A range can lack a leader although a quorum of its replicas is up and connected. Fast clocks and
// slow links make its elections time out before the replies arrive. Slow clocks make them begin
// late. A wrong clock is harmless in most runs, so it is an obstacle only while its range shows
// such a symptom.

// maxSuggestedElection is the longest election timeout that is better advice than the repair.
const maxSuggestedElection = 60 * base.Second

// PlanForStall returns the faults that keep a stalled cluster busy.
func PlanForStall(w *node.World) repair.Plan {
	need := repair.Need{HasTimedOut: true}
	for _, d := range w.Shared.Directory.All() {
		if w.KeepsElecting(d.ID) {
			need.Ranges = append(need.Ranges, d.ID.String())
		}
	}
	return withElections(w, need, nil)
}

// withElections adds to a plan what keeps the ranges of a need from electing and keeping a leader.
func withElections(w *node.World, need repair.Need, plan repair.Plan) repair.Plan {
	if !need.HasTimedOut || plan.IsImpossible() {
		return plan
	}
	for _, name := range need.Ranges {
		id := rangeID(name)
		if w.Group(id) == nil {
			continue
		}
		var obstacles repair.Plan
		if quorum := w.Quorum(id); quorum != nil {
			obstacles = append(endlessElections(w, id, quorum, need), lateElection(w, id, quorum)...)
		} else {
			obstacles = afterRepair(w, id, plan)
		}
		for _, o := range obstacles {
			if !slices.Contains(plan, o) && (o.Peer == "" || !plan.NeedsHeal()) {
				plan = append(plan, o)
			}
		}
	}
	return plan
}

// afterRepair returns what would fail the election of a range after a plan has restored its quorum.
// There is no symptom yet, so it leaves out the margin of Settings.RoundTrip.
func afterRepair(w *node.World, id base.RangeID, plan repair.Plan) repair.Plan {
	settings := w.Shared.Settings
	staysDown := func(n base.NodeID) bool {
		return w.Nodes[n].State != node.Up && !slices.Contains(plan.Nodes(repair.Down), w.Name(n))
	}
	voters := slices.DeleteFunc(slices.Clone(w.Voters(id)), staysDown)
	link, delay := slowestLink(w, voters)
	roundTrip := settings.RoundTrip()/2 + delay
	obstacles := append(fastClocks(w, voters, roundTrip), slowClocks(w, voters)...)
	if roundTrip >= settings.ElectionTimeout {
		obstacles = append(obstacles, link)
	}
	if wait := waitForTimers(w, id); wait > 0 {
		obstacles = append(obstacles, newLateElection(id, wait))
	}
	return obstacles
}

// endlessElections returns the fast clocks and a slow link that make the elections of a range time
// out.
func endlessElections(
	w *node.World, id base.RangeID, quorum []base.NodeID, need repair.Need,
) (plan repair.Plan) {
	settings := w.Shared.Settings
	if !w.KeepsElecting(id) {
		return nil
	}
	link, delay := slowestLink(w, quorum)
	roundTrip := settings.RoundTrip() + 2*delay
	plan = fastClocks(w, quorum, roundTrip)
	if delay > 0 && (plan != nil || roundTrip > settings.ElectionTimeout) {
		plan = append(plan, link)
	}
	if plan == nil {
		return nil
	}
	return append(plan, repair.Obstacle{
		Kind: repair.EndlessElections, Range: id.String(),
		Nanoseconds: int64(sufficientElection(w, quorum, need)),
	})
}

// fastClocks returns the nodes whose election timeout is shorter than a round trip, because their
// clock is fast.
func fastClocks(w *node.World, nodes []base.NodeID, roundTrip base.Time) (plan repair.Plan) {
	clocks := w.Shared.Clocks
	for _, n := range nodes {
		timeout := clocks.Duration(n, w.Shared.Settings.ElectionTimeout)
		if clocks.Rate(n) > clock.NormalRate && timeout < roundTrip {
			plan = append(plan, repair.Obstacle{Kind: repair.FastClock, Node: w.Name(n), NodeNumber: int(n)})
		}
	}
	return plan
}

// slowestLink returns the link between two of some nodes that adds most to a round trip, and how
// much it adds.
func slowestLink(w *node.World, nodes []base.NodeID) (link repair.Obstacle, delay base.Time) {
	for _, from := range nodes {
		for _, to := range nodes {
			there, back := w.Sim.DelayOf(from, to), w.Sim.DelayOf(to, from)
			if there >= back && there+back > delay {
				link = repair.Obstacle{Kind: repair.Slow, Node: w.Name(from), Peer: w.Name(to)}
				delay = there + back
			}
		}
	}
	return link, delay
}

// sufficientElection returns an election timeout with which a quorum keeps its leader, and serves a
// need, despite its clocks and links. It returns 0 if there is none to suggest.
func sufficientElection(w *node.World, quorum []base.NodeID, need repair.Need) base.Time {
	settings := w.Shared.Settings
	nodes := slices.Clone(quorum)
	others := append([]string{need.Coordinator, need.Oracle, need.Directory}, need.Nodes...)
	for _, name := range others {
		if name != "" {
			nodes = append(nodes, w.NodeID(name))
		}
	}
	_, delay := slowestLink(w, nodes)
	timeout := settings.RoundTrip() + 2*delay
	// Without replication, `vote-timeout` does not grow with the election timeout.
	if !settings.Replicated || timeout > maxSuggestedElection {
		return 0
	}
	rate := clock.NormalRate
	for _, n := range quorum {
		rate = max(rate, w.Shared.Clocks.Rate(n))
	}
	return roundUp(timeout*base.Time(rate)/clock.NormalRate, 100*base.Millisecond)
}

// lateElection returns the slow clocks that keep a range without a leader for longer than a request
// waits, and the time that their timers still take.
func lateElection(w *node.World, id base.RangeID, quorum []base.NodeID) repair.Plan {
	if serving := w.Serving(id); serving != nil && slices.Contains(quorum, serving.Node) {
		return nil
	}
	plan, wait := slowClocks(w, quorum), waitForTimers(w, id)
	if plan == nil && wait == 0 {
		return nil
	}
	return append(plan, newLateElection(id, wait))
}

func newLateElection(id base.RangeID, wait base.Time) repair.Obstacle {
	return repair.Obstacle{Kind: repair.LateElection, Range: id.String(), Nanoseconds: int64(wait)}
}

// slowClocks returns the nodes that take longer to become leader than a request waits, because
// their clock is slow.
func slowClocks(w *node.World, nodes []base.NodeID) (plan repair.Plan) {
	for _, n := range nodes {
		isSlow := w.Shared.Clocks.Rate(n) < clock.NormalRate
		if isSlow && w.LongestElection(n) > w.Shared.Settings.VoteTimeout {
			plan = append(plan, repair.Obstacle{Kind: repair.SlowClock, Node: w.Name(n), NodeNumber: int(n)})
		}
	}
	return plan
}

// waitForTimers returns the time until the timers that slow clocks have set in a range expire. It
// returns 0 if a request would outlast them.
func waitForTimers(w *node.World, id base.RangeID) base.Time {
	if left := w.LatestRaftTimer(id); left > w.Shared.Settings.VoteTimeout/2 {
		return roundUp(left, base.Second)
	}
	return 0
}

func roundUp(d, unit base.Time) base.Time { return (d + unit - 1) / unit * unit }
