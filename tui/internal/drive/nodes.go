package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// Limits on the lists of one node, and on the writes of the subject.
const (
	maxRoles   = 6
	maxLocks   = 12
	maxWaiters = 6
	maxWrites  = 16
)

// maxVersions returns how many versions of a key a card can show. The cards share the width of the
// screen.
func (b *sceneBuilder) maxVersions() int {
	const onAllCards, minPerCard, maxPerCard = 36, 4, 12
	return min(max(onAllCards/len(b.c.NodeNames()), minPerCard), maxPerCard)
}

func (b *sceneBuilder) readNodes() {
	b.ranges = b.c.RangeViews()
	b.leaders = currentLeaders(b.c)
	for _, name := range b.c.NodeNames() {
		b.summaries = append(b.summaries, b.summary(name))
	}
	b.percolatorLocks = b.c.PercolatorLocks()
	b.txns = b.c.TxnViews()
	b.partitions, _ = b.c.Network()
	b.prepared = b.findPrepared()
}

// nodeSummary is the engine's summary of a node, with the last LSN that its checkpoint covers.
type nodeSummary struct {
	engine.NodeSummary
	checkpoint uint64
}

// numOmittedRecords counts the records before s.Log, including those that the checkpoint has
// dropped.
func (s *nodeSummary) numOmittedRecords() uint64 { return s.checkpoint + s.LogBefore }

func (s *nodeSummary) leads(keyRange string) bool {
	return slices.ContainsFunc(s.Ranges, func(r engine.RangeView) bool {
		return r.Range == keyRange
	})
}

// othersOf returns names without that of the node itself, which a card never waits for or asks.
func (s *nodeSummary) othersOf(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == s.Node })
}

// syncedLSN returns the LSN of the node's last durable record. LSNs count from 1.
func (s *nodeSummary) syncedLSN() uint64 {
	for _, r := range slices.Backward(s.Log) {
		if r.Synced && r.Type != view.RecordDamaged {
			return r.LSN
		}
	}
	return s.numOmittedRecords()
}

// summary returns the summary of a node. That of a down node comes from its disk and cannot change,
// so it is cached.
func (b *sceneBuilder) summary(name string) nodeSummary {
	limits := engine.SummaryLimits{
		Keys:     b.limits.Rows,
		Versions: b.maxVersions(),
		Records:  b.limits.Rows,
	}
	// With zero limits, a summary has no keys and no log records.
	brief, _ := b.c.NodeSummary(name, engine.SummaryLimits{})
	isDown := brief.State == view.NodeDown
	s := b.driver.cache.downSummaries[name]
	hasRestarted := s.Incarnation != brief.Incarnation
	// The summary may have been cached for a smaller screen.
	mayLackRecords := len(s.Log) < b.limits.Rows
	if !isDown || hasRestarted || mayLackRecords {
		// ReplicaSummary includes the keys of followers.
		s.NodeSummary, s.checkpoint = b.c.Tooling().ReplicaSummary(name, limits)
	}
	if isDown {
		// A node's crash points and ranges can change while it is down.
		s.Armed, s.Ranges = brief.Armed, brief.Ranges
		b.driver.cache.downSummaries[name] = s
	}
	return s
}

func (b *sceneBuilder) node(summary *nodeSummary) scene.Node {
	// AllKeys counts only keys with a version, and MoreBusy only omitted keys with a lock: each
	// gives a lower bound.
	n := scene.Node{
		Name:       summary.Node,
		State:      summary.State,
		Armed:      summary.Armed,
		LogBefore:  int(summary.LogBefore),
		KeysHidden: max(summary.AllKeys-len(summary.Keys), summary.MoreBusy),
	}
	b.setTitle(&n, summary)
	b.setState(&n, summary)
	n.Keys = slices.Grow(n.Keys, len(summary.Keys))
	for i := range summary.Keys {
		n.Keys = append(n.Keys, b.key(&summary.Keys[i], summary))
	}
	b.addKeysInFocus(&n, summary)
	n.LocksHidden = max(len(summary.Locks)-maxLocks, 0)
	for _, l := range firstN(summary.Locks, maxLocks) {
		n.Locks = append(n.Locks, lockOf(&l))
	}
	n.Log = b.records(summary.Log)
	b.addRoles(&n, summary)
	b.addCrashNotes(&n, summary)
	return n
}

// addKeysInFocus adds the node's keys that are in focus and that its summary omits. If the node is
// down, they have no versions, and are listed only because a caption may name them.
func (b *sceneBuilder) addKeysInFocus(n *scene.Node, summary *nodeSummary) {
	for _, key := range b.focus.Keys {
		if !summary.leads(view.RangeOf(b.ranges, key).Range) ||
			slices.ContainsFunc(summary.Keys, func(k engine.KeyView) bool { return k.Key == key }) {
			continue
		}
		versions := b.c.VersionViews(key)
		// A KeyView has the newest version first, and Older counts those that are left out.
		slices.Reverse(versions)
		v := engine.KeyView{Key: key, Older: max(len(versions)-b.maxVersions(), 0)}
		v.Versions = versions[:len(versions)-v.Older]
		if len(versions) > 0 {
			// The key was counted among the omitted ones.
			n.KeysHidden = max(n.KeysHidden-1, 0)
		}
		if len(versions) > 0 || (summary.State == view.NodeDown && b.hasCaption()) {
			n.Keys = append(n.Keys, b.key(&v, summary))
		}
	}
}

// setState sets the tone of a node and the reason for its state.
func (b *sceneBuilder) setState(n *scene.Node, summary *nodeSummary) {
	n.Tone = diagram.Good
	switch {
	case summary.State == view.NodeDown:
		n.Tone = diagram.Bad
		n.Reason = downReason(summary)
		return
	case summary.State == view.NodeRecovering:
		n.Tone = diagram.Doubt
	case summary.Disk != "":
		n.Tone, n.Reason = diagram.Doubt, "disk is "+summary.Disk
	}
	if side, isCutOff := b.partitionSideOf(n.Name); isCutOff {
		n.State, n.Tone = scene.Isolated, diagram.Doubt
		n.Reason = scene.SideName(side) + ": " + b.describeUnreachable(side)
	}
}

func downReason(summary *nodeSummary) string {
	// With a crash point, Fell is like "at decision.logged", and otherwise like "killed".
	if summary.CrashPoint != "" {
		return "crashed " + summary.Fell
	}
	return summary.Fell
}

// partitionSideOf returns a node's index in b.partitions, if a partition separates it from any
// other node.
func (b *sceneBuilder) partitionSideOf(node string) (side int, isCutOff bool) {
	hasNode := func(nodes []string) bool { return slices.Contains(nodes, node) }
	side = slices.IndexFunc(b.partitions, hasNode)
	return side, side >= 0 && len(b.partitions[side]) < len(b.summaries)
}

// describeUnreachable names the nodes on the other sides of a partition, or counts them if there
// are many.
func (b *sceneBuilder) describeUnreachable(side int) string {
	const maxNamedNodes = 4
	isOnSide := func(other string) bool { return slices.Contains(b.partitions[side], other) }
	others := slices.DeleteFunc(slices.Clone(b.c.NodeNames()), isOnSide)
	if len(others) > maxNamedNodes {
		return "cannot reach " + phrase.Count(len(others), "node")
	}
	return "cannot reach " + strings.Join(others, ", ")
}

func (b *sceneBuilder) key(v *engine.KeyView, summary *nodeSummary) scene.Key {
	k := scene.Key{Name: formatData(v.Key), Older: v.Older}
	for _, ver := range v.Versions {
		// A version that is installed, but not synced yet, is still shown as an intent.
		if hasUndurableCommit(summary, ver.Txn) {
			value := b.formatVersion(v.Key, ver.Value)
			k.Intent = &scene.Intent{
				Txn:     ver.Txn,
				TxnName: b.name(ver.Txn),
				Value:   value,
				Deleted: ver.Deleted,
			}
			continue
		}
		k.Versions = append(k.Versions, scene.Version{
			Value:   b.formatVersion(v.Key, ver.Value),
			Deleted: ver.Deleted,
			TS:      ver.CommitTS,
		})
	}
	// Under Percolator, an intent is never in doubt, because a reader can resolve it.
	isInDoubt := func(txn uint64) bool { return b.inDoubt(summary, txn) && !b.usesPercolator(txn) }
	if txn := v.Intent; txn != 0 {
		k.Intent = &scene.Intent{
			Txn:     txn,
			TxnName: b.name(txn),
			Deleted: v.Deleted,
			InDoubt: isInDoubt(txn),
		}
		k.Intent.Value = b.formatVersion(v.Key, v.Value)
		return k
	}
	for _, l := range summary.Locks {
		// A read intent keeps writers from a key that a prepared transaction has only read.
		if l.Key == v.Key && l.Mode == view.LockReadIntent {
			k.Intent = &scene.Intent{
				Txn:     l.Txn,
				TxnName: b.name(l.Txn),
				Read:    true,
				InDoubt: isInDoubt(l.Txn),
			}
		}
	}
	return k
}

func lockOf(v *engine.LockView) scene.Lock {
	l := scene.Lock{Key: formatData(v.Key), Holder: v.Txn, Mode: v.Mode, Waiters: v.Waiters}
	if more := len(l.Waiters) - maxWaiters; more > 0 {
		l.Waiters = append(l.Waiters[:maxWaiters:maxWaiters], fmt.Sprintf("%d more", more))
	}
	return l
}

// rangesInTitle returns the ranges that the title of a card names: with replicas, those that the node leads.
// If it leads none now, they are the ranges that it has led, and that no successor serves yet.
func (b *sceneBuilder) rangesInTitle(summary *nodeSummary) (ranges []engine.RangeView, isFormerLeader bool) {
	for _, r := range b.ranges {
		if b.leaders[r.Range] == summary.Node {
			ranges = append(ranges, r)
		}
	}
	if ranges == nil {
		return summary.Ranges, b.c.Replicas() > 1
	}
	return ranges, false
}

// setTitle describes what a node holds, which is usually its ranges. After CLUSTER SITES, as in a
// textbook's example, each node has a few chosen keys (items) instead, and n1 only coordinates.
func (b *sceneBuilder) setTitle(n *scene.Node, summary *nodeSummary) {
	// siteKeys is nil unless this is a cluster of sites.
	siteKeys := b.c.Tooling().SiteKeys()
	ranges, _ := b.rangesInTitle(summary)
	var items []string
	for _, key := range siteKeys {
		name := view.RangeOf(b.ranges, key).Range
		if slices.ContainsFunc(ranges, func(r engine.RangeView) bool { return r.Range == name }) {
			items = append(items, formatData(key))
		}
	}
	switch {
	case items != nil:
		n.Items = strings.Join(items, ", ")
		n.Range = "has " + n.Items
	case len(ranges) > 0:
		n.Range, n.Span = formatSpan(ranges[0].From, ranges[0].To)
		if more := len(ranges) - 1; more > 0 {
			others := ", +" + phrase.Count(more, "range")
			n.Range, n.Span = n.Range+others, n.Span+others
		}
	case siteKeys != nil && summary.Node == b.c.Tooling().Names().Name(1):
		n.Range = scene.Coordinator
	case b.c.Replicas() == 1:
		// With replication, a node that leads no range may have replicas, which its card lists.
		n.Range = "no range"
	}
}
