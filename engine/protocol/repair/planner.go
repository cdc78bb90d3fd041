// Package repair finds the faults that keep some work from succeeding, and the statements that end
// them. Errors, WHY and BUSY state only what their work needs, and take their advice from here.
//
//	Need     n1 coordinates, and writes to r2
//	Cluster  r2 is on n2, which is down and partitioned from n1
//	Plan     n2 is down. A partition separates n1 from n2. Run HEAL; RECOVER n2 first.
//
// A plan has only the faults on the path of the work, and is true only at the moment when it is
// made. Its cost does not depend on the number of other ranges, or on the size of any log.
package repair

import (
	"math"
	"slices"
)

// Need is what some work requires of the cluster. Any field may be empty.
type Need struct {
	// Coordinator must be up, and reach everything else. It does not use its disk.
	Coordinator string
	// Nodes must be up, be able to sync their logs, and reach each other and the Ranges.
	Nodes []string
	// Writers must be up, and have disk space. They need not reach anything.
	Writers []string
	// Ranges must each have a leader with a quorum.
	Ranges []string
	// Oracle and Directory are the nodes of the placed services that the work uses.
	Oracle, Directory string

	// IsTxn means that the work is a transaction. The engine then fills in Oracle and Directory for
	// each plan, because the services can move.
	IsTxn bool
	// Writes means that the leaders of the Ranges must have disk space.
	Writes bool
	// HasTimedOut means that the work has already failed for lack of a reply. If nothing else explains
	// that, a Slow link does, or a faulty link to a replica outside the best quorum.
	HasTimedOut bool
}

// Cluster answers the planner's questions on the present state.
type Cluster interface {
	Node(name string) Node
	Range(name string) Range
	// Link returns the worst fault between two different nodes, in either direction. Its Kind is None
	// if there is none.
	Link(a, b string) Obstacle
	// ActiveNodes returns the nodes that are neither draining nor removed, whether or not they are up.
	ActiveNodes() []string
}

// Node is the state of a node. Only its number is set if it is healthy.
type Node struct {
	Number int

	IsDown, IsRemoved bool
	// IsCorrupt means that the node is down, and that recovery refuses its log.
	IsCorrupt bool
	// CorruptLSN is the record that recovery refuses, or 0 if that is not known.
	CorruptLSN uint64

	HasFailingDisk, HasFullDisk bool
	// HasUsedReserve means that the full disk does not even take the record of a restart.
	HasUsedReserve bool
}

// Range is the state of a range.
type Range struct {
	// Voters has one node if the range is not replicated.
	Voters []string
	// Leader is "" while no running node leads the range.
	Leader string
	// LostBy is the running node that should serve the range, but whose log no longer has it, or "".
	LostBy string
}

// diskUse says what some work does with the disk of a node.
type diskUse uint8

const (
	reads  diskUse = iota
	syncs          // decisions and Raft's records, for which a full disk has a reserve
	writes         // new data
)

// planner collects the obstacles to one need.
type planner struct {
	cluster Cluster
	plan    Plan
	// senders are the nodes that send the requests of the work.
	senders []string
}

// PlanFor returns the obstacles to a need.
func PlanFor(c Cluster, need Need) Plan {
	p := planner{cluster: c}
	if need.Coordinator != "" {
		p.addSender(need.Coordinator, reads)
	}
	for _, node := range need.Nodes {
		p.addSender(node, syncs)
	}
	for _, node := range need.Writers {
		p.add(p.atNode(node, writes))
	}
	p.addService("ORACLE", need.Oracle)
	p.addService("DIRECTORY", need.Directory)
	for _, name := range need.Ranges {
		p.addRange(name, need.Writes)
	}
	if len(p.plan) == 0 && need.HasTimedOut {
		p.addSuspectLinks(need)
	}
	if p.plan.IsImpossible() {
		return slices.DeleteFunc(p.plan, func(o Obstacle) bool { return !o.isPermanent() })
	}
	return p.plan
}

// PlanForAny returns the plan after which one of some nodes is up. If none can be, a new node will
// do.
func PlanForAny(c Cluster, nodes []string) Plan {
	p := planner{cluster: c}
	_, best := p.cheapest(nodes, func(node string) Plan { return p.atNode(node, reads) })
	if len(nodes) == 0 {
		return Plan{{Kind: NoNode, Bypass: "ADD NODE"}}
	}
	if best.IsImpossible() {
		best[0].Bypass = "ADD NODE"
	}
	return best
}

// add adds the obstacles that the plan lacks.
func (p *planner) add(obstacles Plan) {
	// Most plans have one obstacle, and then need no second array.
	if p.plan == nil {
		p.plan = obstacles[:0]
	}
	for _, o := range obstacles {
		if !p.plan.covers(o) {
			p.plan = append(p.plan, o)
		}
	}
}

func (p *planner) addSender(node string, use diskUse) {
	p.add(p.atNode(node, use))
	if !slices.Contains(p.senders, node) {
		p.add(p.onLinks(node, p.senders...))
		p.senders = append(p.senders, node)
	}
}

// addService adds the obstacles to a placed service. Unlike a range, a service can leave a node
// that will never restart.
func (p *planner) addService(service, node string) {
	if node == "" {
		return
	}
	toReach := func(node string) Plan {
		return append(p.atNode(node, reads), p.onLinks(node, p.senders...)...)
	}
	obstacles := toReach(node)
	if obstacles.IsImpossible() {
		other, atOther := p.cheapest(p.cluster.ActiveNodes(), toReach)
		if other != "" && !atOther.IsImpossible() {
			obstacles[0].Bypass = "PLACE " + service + " ON " + other
			obstacles = append(obstacles[:1], atOther...)
		}
	}
	p.add(obstacles)
}

// addRange adds the obstacles to the quorum of a range that needs the least repair.
func (p *planner) addRange(name string, isWritten bool) {
	r := p.cluster.Range(name)
	if r.LostBy != "" {
		p.add(Plan{{Kind: LostRange, Node: r.LostBy, Range: name}})
		return
	}
	// The other side of a partition can elect its own leader. A leader behind a faulty link keeps its
	// quorum, so the requests must use that link.
	if r.Leader != "" {
		if toLeader := p.onLinks(r.Leader, p.senders...); !toLeader.Has(Partitioned) {
			p.add(toLeader)
		}
	}
	use := reads
	if isWritten {
		use = writes
	} else if len(r.Voters) > 1 {
		use = syncs
	}
	candidates := r.Voters
	if len(r.Voters) > 1 && slices.Contains(r.Voters, r.Leader) {
		candidates = append([]string{r.Leader}, r.Voters...)
	}
	_, best := p.cheapest(candidates, func(leader string) Plan {
		return p.toLead(leader, use, r.Voters)
	})
	p.add(best)
}

// toLead returns what keeps a node from serving the senders as the leader of the cheapest majority.
func (p *planner) toLead(leader string, use diskUse, voters []string) Plan {
	obstacles := append(p.atNode(leader, use), p.onLinks(leader, p.senders...)...)
	var followers []Plan
	for _, voter := range voters {
		if voter != leader {
			followers = append(followers, append(p.atNode(voter, syncs), p.onLinks(voter, leader)...))
		}
	}
	slices.SortStableFunc(followers, func(a, b Plan) int { return p.cost(a) - p.cost(b) })
	for _, follower := range followers[:len(voters)/2] {
		obstacles = append(obstacles, follower...)
	}
	return obstacles
}

// addSuspectLinks adds a faulty link between any two nodes that may have taken part in the work.
func (p *planner) addSuspectLinks(need Need) {
	check := func(nodes []string) {
		for i, a := range nodes {
			for _, b := range nodes[i+1:] {
				if a == b || p.cluster.Node(a).IsDown || p.cluster.Node(b).IsDown {
					continue
				}
				if o := p.cluster.Link(a, b); o.Kind != None && o.Kind != Partitioned {
					p.add(Plan{o})
				}
			}
		}
	}
	if need.Directory != "" {
		check(append(slices.Clip(p.senders), need.Directory))
	}
	for _, name := range need.Ranges {
		check(slices.Concat(p.senders, p.cluster.Range(name).Voters))
	}
}

// atNode returns the obstacles on a node. A permanent one is the only one.
func (p *planner) atNode(name string, use diskUse) (obstacles Plan) {
	n := p.cluster.Node(name)
	switch {
	case n.IsRemoved:
		return Plan{{Kind: Removed, Node: name}}
	case n.IsCorrupt:
		return Plan{{Kind: CorruptLog, Node: name, LSN: n.CorruptLSN}}
	case n.IsDown:
		obstacles = Plan{{Kind: Down, Node: name, NodeNumber: n.Number}}
		// A restart logs a record.
		use = max(use, syncs)
	}
	if n.HasFailingDisk && use >= syncs {
		obstacles = append(obstacles, Obstacle{Kind: FailingDisk, Node: name, NodeNumber: n.Number})
	}
	if n.HasFullDisk && (use == writes || n.HasUsedReserve) {
		obstacles = append(obstacles, Obstacle{Kind: FullDisk, Node: name, NodeNumber: n.Number})
	}
	return obstacles
}

// onLinks returns the first obstacle between a node and some others.
func (p *planner) onLinks(node string, others ...string) Plan {
	for _, other := range others {
		if other == node {
			continue
		}
		if o := p.cluster.Link(other, node); o.Kind != None && o.Kind != Slow {
			return Plan{o}
		}
	}
	return nil
}

// cheapest returns the first of the nodes whose obstacles cost least, and those obstacles.
func (p *planner) cheapest(
	nodes []string, obstaclesOf func(node string) Plan,
) (chosen string, best Plan) {
	lowest := math.MaxInt
	for _, node := range nodes {
		obstacles := obstaclesOf(node)
		if cost := p.cost(obstacles); cost < lowest {
			chosen = node
			best = obstacles
			lowest = cost
		}
		if lowest == 0 {
			break
		}
	}
	return chosen, best
}

// cost counts the repairs that some obstacles would add to the plan.
func (p *planner) cost(obstacles Plan) (cost int) {
	const permanentCost = 1000 // more than all the repairs of the largest cluster
	for i, o := range obstacles {
		if o.isPermanent() {
			cost += permanentCost
		} else if !p.plan.covers(o) && !obstacles[:i].covers(o) {
			cost++
		}
	}
	return cost
}
