package sequence

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Chart has the events of one transaction, or of one election in a Raft group. Its labels have whole
// keys. It never changes.
type Chart struct {
	Txn          uint64 // 0 for a Raft group
	Name         string // of the transaction or of the group
	Summary      string // what happens in the group; "" for a transaction
	Coordinator  string // "" if the trace does not show it
	Participants []string

	Names         nodename.Table // of all nodes of the cluster
	Nodes         []string       // that have a lifeline, in order
	IsDownAtStart map[string]bool
	Events        []Event // by Seq
	Doubts        []Doubt
	Notes         linear.Pieces // sentences that say what the events leave out, and time axes

	// decisionLSNs has, by node, the LSN of the record whose durability is the commit point, if there is one.
	decisionLSNs map[string]uint64

	// longKeys has the long keys that the labels name. If there are any, keys has all keys of the chart's part
	// of the trace.
	longKeys, keys []string
}

// findLongKeys marks the events whose labels have a long key.
func (c *Chart) findLongKeys(trace []engine.TraceView) {
	var all []string
	keys := keyfit.Lazy(func() []string {
		all = txntrace.KeysOf(trace, kvtext.Escape)
		return all
	})
	for i := range c.Events {
		e := &c.Events[i]
		for _, label := range e.Labels {
			keys.Replace(label, func(key string) string {
				e.HasLongKey = true
				c.longKeys = append(c.longKeys, key)
				return key
			})
		}
	}
	if c.longKeys != nil {
		c.keys = all
	}
}

// LongKeys returns the long keys that the chart's labels name.
func (c *Chart) LongKeys() []string { return c.longKeys }

// Fitted returns the chart with several wordings for each label that has a long key. The time for one key grows
// with the number of similar keys, so a caller that draws only the latest events uses Merge instead.
func (c *Chart) Fitted() *Chart {
	if len(c.longKeys) == 0 {
		return c
	}
	fitted := *c
	fitted.Events = slices.Clone(c.Events)
	fitKeys(fitted.Events, keyfit.Of(c.keys...))
	return &fitted
}

// fitKeys gives each label that has a long key several wordings, in which that key is told from the others.
func fitKeys(events []Event, keys *keyfit.Set) {
	for i := range events {
		if e := &events[i]; e.HasLongKey {
			e.Labels, e.HasLongKey = keys.Wordings(e.Labels)
		}
	}
}

// DecidingRecord returns, by node, the LSN of the log record for which Merge has the chart's commit point. On a
// replicated range, each replica that has appended the entry has one. It returns nil if Merge has no commit point.
func (c *Chart) DecidingRecord(a *why.Account) map[string]uint64 {
	isShown := func(e Event) bool { return e.Kind == CommitPoint && c.needsCommitPoint(e.From, a) }
	if !slices.ContainsFunc(c.Events, isShown) {
		return nil
	}
	return c.decisionLSNs
}

// Of returns the chart of a transaction. nodes lists all nodes in order, and name gives the names of
// transactions. If the trace has nothing of the transaction, the chart has no events.
func Of(trace []engine.TraceView, nodes []string, txn uint64, name func(txn uint64) string) *Chart {
	col := collect(trace, txn, name)
	c := &Chart{
		Txn: txn, Name: name(txn), Coordinator: col.model.Coordinator.Node,
		Names: col.model.Names, IsDownAtStart: col.downAtStart, Events: col.visibleEvents(),
	}
	if len(c.Events) == 0 {
		return c
	}
	c.findLongKeys(trace)
	c.Participants = participantNodes(col.model)
	c.Doubts = col.doubts()
	if commit := col.model.CommitPoint(); commit != nil {
		c.decisionLSNs = commit.LSNOn
	}
	others := c.addNodes(nodes, nodesOf(c.Events, c.Participants...))
	c.addNotes(col, others)
	return c
}

// participantNodes returns the nodes that take part in the commit of writes. For a range whose leader has changed,
// that is the node that has voted, or else the last one that was asked to.
func participantNodes(t *txntrace.Txn) (nodes []string) {
	for _, p := range t.Voters() {
		switch {
		case p.Node == "", p.Request.Is(view.MsgValidate):
		case p.Vote != nil:
			nodes = append(nodes, p.Vote.Node)
		default:
			nodes = append(nodes, lastAsked(t, p))
		}
	}
	slices.SortFunc(nodes, t.Names.Compare)
	return slices.Compact(nodes)
}

// lastAsked returns the receiver of the latest commit request to p. p.Node may be a later leader, which has never
// heard of the transaction. It is returned only if the trace has no such request.
func lastAsked(t *txntrace.Txn, p *txntrace.Participant) string {
	for _, m := range slices.Backward(t.Messages) {
		if m.To.Range == p.Range && m.Is(view.MsgPrepare, view.MsgOnePhase) {
			return m.To.Node
		}
	}
	return p.Node
}

// nodesOf returns the given nodes and the ends of the events, which may include Client and "".
func nodesOf(events []Event, nodes ...string) map[string]bool {
	isInvolved := map[string]bool{}
	for _, node := range nodes {
		isInvolved[node] = true
	}
	for i := range events {
		isInvolved[events[i].From] = true
		isInvolved[events[i].To] = true
	}
	return isInvolved
}

// addNodes gives a lifeline to each involved node, and returns the other nodes.
func (c *Chart) addNodes(nodes []string, isInvolved map[string]bool) (others []string) {
	for name := range isInvolved { // a node may have left the cluster since
		at, found := slices.BinarySearchFunc(nodes, name, c.Names.Compare)
		if !found && name != "" && name != Client {
			nodes = slices.Insert(slices.Clip(nodes), at, name)
		}
	}
	for _, name := range nodes {
		if isInvolved[name] {
			c.Nodes = append(c.Nodes, name)
		} else {
			others = append(others, name)
		}
	}
	return others
}

// addNotes adds the time axes, and describes what is not drawn. others are the nodes without a
// lifeline.
func (c *Chart) addNotes(col *collector, others []string) {
	if split := why.PartialCommit(col.model); split != "" {
		c.addNote("%s is a %s.", c.Name, split)
	}
	c.Notes = append(c.Notes, col.axes...)
	if col.model.Protocol == protocol.Percolator && col.model.HasAskedForVotes() {
		c.addNote("PREWRITE is Percolator's name for PREPARE and PREPARED.")
	}
	var idle, followers []string
	for _, name := range others {
		isSentEntry := func(m *txntrace.Message) bool { return m.Is(view.MsgAppendEntries) && m.To.Node == name }
		if slices.ContainsFunc(col.model.Messages, isSentEntry) {
			followers = append(followers, name)
		} else {
			idle = append(idle, name)
		}
	}
	if len(followers) > 0 {
		c.addNote("%s its entries.", phrase.Who(followers, "only replicates", "only replicate"))
	}
	const numNamed = 5
	if more := len(idle) - numNamed; more > 1 {
		idle = append(idle[:numNamed], fmt.Sprintf("%d more", more))
	}
	if len(idle) > 0 && !col.replicated { // the trace does not show every replica of a range
		c.addNote("%s not involved in %s.", phrase.Who(idle, "is", "are"), c.Name)
	}
	c.addOmitted(col.omitted.probes, "probe that found no deadlock", "probes that found no deadlock")
	c.addOmitted(col.omitted.inquiries, "inquiry answered after the outcome was known",
		"inquiries answered after the outcome was known")
	c.addOmitted(col.omitted.lateReplies, "reply that the decision overtook", "replies that the decision overtook")
	c.addOmitted(col.omitted.raft, "Raft message")
	c.addOmitted(col.omitted.repeats, "retransmitted message")
	if !col.model.HasBegun {
		c.addNote("The trace does not go back to the beginning of %s.", c.Name)
	}
}

// addOmitted notes that n items are not drawn, unless n is 0. many is an irregular plural.
func (c *Chart) addOmitted(n int, one string, many ...string) {
	if n > 0 {
		c.addNote("Not drawn: %s.", phrase.Count(n, one, many...))
	}
}

func (c *Chart) addNote(format string, args ...any) {
	c.Notes = append(c.Notes, linear.Text(fmt.Sprintf(format, args...)))
}
