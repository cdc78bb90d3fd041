package repair

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Kind is a kind of obstacle.
type Kind uint8

// The kinds of obstacle.
const (
	None Kind = iota
	Down
	FailingDisk
	FullDisk
	Partitioned
	Dropping
	Delayed // one round trip exceeds a timeout
	Slow    // only several round trips exceed a timeout
	CorruptLog
	Removed
	LostRange
	NoNode // the cluster has no node that could do the work

	// The remaining kinds concern the timing of Raft (elections.go).
	EndlessElections
	LateElection
	FastClock
	SlowClock
)

// Obstacle is a fault that is in force.
type Obstacle struct {
	Kind Kind
	Node string
	// Peer is the node to which a faulty link leads from Node.
	Peer string
	// NodeNumber is the number of Node, if the obstacle is on that node alone. It orders the nodes.
	NodeNumber int
	// Range is the range that Node has lost, or that lacks a leader.
	Range string
	// Nanoseconds is the election timeout that would end EndlessElections, or the time that a
	// LateElection still takes. It is 0 if there is none to suggest.
	Nanoseconds int64
	// LSN is the first corrupt record of the log, or 0 if that is not known.
	LSN uint64
	// Bypass is a statement after which the work no longer needs a node that is gone for good, or "".
	Bypass string
}

func (o Obstacle) isOnLink() bool { return o.Peer != "" }

func (o Obstacle) isPermanent() bool {
	isBeyondRepair := o.Kind == CorruptLog || o.Kind == Removed || o.Kind == LostRange
	return isBeyondRepair && o.Bypass == ""
}

// sentence returns "" for an obstacle that has no sentence of its own.
func (o Obstacle) sentence() string {
	switch o.Kind {
	case FailingDisk:
		return "The disk of " + o.Node + " is failing."
	case FullDisk:
		return "The disk of " + o.Node + " is full."
	case Partitioned:
		return "A partition separates " + o.Node + " from " + o.Peer + "."
	case Dropping:
		return "The link from " + o.Node + " to " + o.Peer + " drops messages."
	case Delayed, Slow:
		return "The link from " + o.Node + " to " + o.Peer + " delays messages."
	case CorruptLog:
		place := ""
		if o.LSN != 0 {
			place = " at LSN " + strconv.FormatUint(o.LSN, 10)
		}
		return o.Node + " cannot restart, because its log is corrupt" + place + "."
	case Removed:
		return o.Node + " is still needed, but has been removed."
	case LostRange:
		return o.Node + " has lost range " + o.Range + " with the tail of its WAL."
	}
	return ""
}

// Plan is the obstacles to some work. It is empty if no fault is in the way.
type Plan []Obstacle

// Informant is a source from which a participant in doubt can learn the outcome.
type Informant struct {
	// Node is the node that would report the outcome. It is "" if the source is the anchor range, or
	// takes several nodes.
	Node string
	// Plan is what keeps the participant from that source.
	Plan Plan
}

// covers reports whether the repairs of the plan also end o. HEAL repairs every link.
func (p Plan) covers(o Obstacle) bool {
	return slices.Contains(p, o) || (o.isOnLink() && p.NeedsHeal())
}

// Has reports whether the plan has an obstacle of a kind.
func (p Plan) Has(kind Kind) bool {
	return slices.ContainsFunc(p, func(o Obstacle) bool { return o.Kind == kind })
}

// NeedsHeal reports whether a fault of the network is in the way.
func (p Plan) NeedsHeal() bool { return slices.ContainsFunc(p, Obstacle.isOnLink) }

// IsImpossible reports whether no repair lets the work succeed.
func (p Plan) IsImpossible() bool { return slices.ContainsFunc(p, Obstacle.isPermanent) }

// HasRepair reports whether a fault is in the way, and statements end it.
func (p Plan) HasRepair() bool { return len(p) > 0 && !p.IsImpossible() }

// IsOnlyRecovery reports whether one RECOVER is the whole repair.
func (p Plan) IsOnlyRecovery() bool {
	return len(p) > 0 && !slices.ContainsFunc(p, func(o Obstacle) bool { return o.Kind != Down })
}

// Nodes returns the nodes that have an obstacle of one of some kinds, in the order of their
// numbers.
func (p Plan) Nodes(kinds ...Kind) (nodes []string) {
	byNumber := func(a, b Obstacle) int { return cmp.Compare(a.NodeNumber, b.NodeNumber) }
	for _, o := range slices.SortedStableFunc(slices.Values(p), byNumber) {
		if slices.Contains(kinds, o.Kind) {
			nodes = append(nodes, o.Node)
		}
	}
	return nodes
}

// Statements returns the repairs. RECOVER follows DISK and HEAL, because a node that restarts syncs
// its log, and then asks the others about its transactions.
func (p Plan) Statements() (statements []string) {
	statements = p.clockRepairs()
	for _, o := range p {
		if o.Kind == FailingDisk || o.Kind == FullDisk {
			statements = append(statements, "DISK "+o.Node+" OK")
		}
	}
	if p.NeedsHeal() {
		statements = append(statements, "HEAL")
	}
	if down := p.Nodes(Down); len(down) > 0 {
		statements = append(statements, "RECOVER "+strings.Join(down, " "))
	}
	for _, o := range p {
		if o.Bypass != "" {
			statements = append(statements, o.Bypass)
		}
	}
	return append(statements, p.waitForElection()...)
}

// Line returns the repairs as one line of input.
func (p Plan) Line() string { return strings.Join(p.Statements(), "; ") }

// Faults names the obstacles in sentences, except those of the kind that the caller has stated.
func (p Plan) Faults(stated Kind) string {
	const maxSentences = 3
	var sentences []string
	if stated != Down && p.Has(Down) {
		sentences = append(sentences, describeDown(p.Nodes(Down)))
	}
	if sentence := p.DescribeElections(); sentence != "" {
		sentences = append(sentences, sentence)
	}
	for _, o := range p {
		if o.Kind == stated || len(sentences) == maxSentences {
			continue
		}
		if sentence := o.sentence(); sentence != "" && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return strings.Join(sentences, " ")
}

func describeDown(nodes []string) string {
	if len(nodes) == 1 {
		return nodes[0] + " is down."
	}
	return joinWithAnd(nodes) + " are down."
}

// Instruction says what to do before a retry, or that nothing helps. alternative is another way
// out, such as "begin on another node", or "". The result is "" for an empty plan.
func (p Plan) Instruction(alternative string) string {
	switch {
	case len(p) == 0:
		return ""
	case p.IsImpossible() && alternative != "":
		return "Instead, " + alternative + "."
	case p.IsImpossible() && p.Has(CorruptLog):
		// A second CORRUPT does restore the record, so the next sentence would be false.
		return "No retry helps."
	case p.IsImpossible():
		return "No statement repairs that, and no retry helps."
	}
	verb := "Run "
	if p.IsOnlyRecovery() {
		verb = ""
	}
	alternative = cmp.Or(alternative, p.LongerElection())
	if alternative != "" {
		return verb + p.Line() + ", or " + alternative + "."
	}
	return verb + p.Line() + " first."
}
