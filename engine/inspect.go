package engine

import (
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/scheduler"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// NodeViews returns the nodes, in order.
func (c *Cluster) NodeViews() []NodeView {
	defer lock(c).Unlock()
	return inspect.Nodes(schedOf(c))
}

// ArmedCrashPoints returns the crashes set by KillAt that have not fired yet, in the order in which
// they were set.
func (c *Cluster) ArmedCrashPoints() []ArmedCrashPointView {
	defer lock(c).Unlock()
	return inspect.ArmedCrashPoints(schedOf(c))
}

// PausedAt returns the breakpoint at which the cluster is paused, if any.
func (c *Cluster) PausedAt() (v BreakpointView, paused bool) {
	defer lock(c).Unlock()
	return inspect.Breakpoint(schedOf(c))
}

// LockViews returns the locks and intents of a node, or of all live nodes for "", by key.
func (c *Cluster) LockViews(name string) ([]LockView, error) {
	defer lock(c).Unlock()
	return inspect.Locks(schedOf(c), name)
}

// VersionViews returns the versions of a key, or of all keys for "", by key and oldest first. It
// omits the keys of nodes that are down.
func (c *Cluster) VersionViews(key string) []VersionView {
	defer lock(c).Unlock()
	return inspect.Versions(schedOf(c), key)
}

// Keys returns up to limit keys that have the prefix and a value, in order.
func (c *Cluster) Keys(prefix string, limit int) []string {
	defer lock(c).Unlock()
	return inspect.Keys(schedOf(c), prefix, limit)
}

// Records returns the last n log records of a node, or of every node for "". If n is 0, it returns
// all that the log still has. The log of a node that is down is read from its disk.
func (c *Cluster) Records(name string, n int) ([]RecordView, error) {
	defer lock(c).Unlock()
	return inspect.Records(schedOf(c), name, n)
}

// RangeViews returns the ranges in key order.
func (c *Cluster) RangeViews() []RangeView {
	defer lock(c).Unlock()
	return inspect.Ranges(schedOf(c))
}

// Trace returns the last n trace events, or all that are kept if n is 0. It returns fewer if the
// trace has dropped some of those n (see TraceView.Repeats).
func (c *Cluster) Trace(n int) []TraceView {
	defer lock(c).Unlock()
	return inspect.Trace(schedOf(c), n)
}

// TraceTotal returns the number of events ever traced, including dropped ones.
func (c *Cluster) TraceTotal() uint64 {
	defer lock(c).Unlock()
	return inspect.TraceTotal(schedOf(c))
}

// LimitTrace sets the number of events that the trace keeps. It does nothing if tracing is off.
func (c *Cluster) LimitTrace(events int) {
	defer lock(c).Unlock()
	inspect.LimitTrace(schedOf(c), events)
}

// TraceOf returns the trace events of one transaction, and the other events that its diagram needs:
// crashes, recoveries, syncs, and the ends of transactions that may have blocked it.
func (c *Cluster) TraceOf(txn uint64) []TraceView {
	defer lock(c).Unlock()
	return inspect.TraceOf(schedOf(c), txn, false)
}

// TraceSinceBegin is Cluster.TraceOf without the work that preceded the transaction. Unlike an
// earlier fault, that work is not drawn, and decoding it would take most of a frame's time.
func (t Tooling) TraceSinceBegin(txn uint64) []TraceView {
	defer lock(t.cluster).Unlock()
	return inspect.TraceOf(schedOf(t.cluster), txn, true)
}

// TxnEvents returns the trace events of one transaction, and the other events that may have caused
// them.
func (t Tooling) TxnEvents(txn uint64) []TraceView {
	defer lock(t.cluster).Unlock()
	return inspect.TxnEvents(schedOf(t.cluster), txn)
}

// TraceOfKinds returns the latest events of the kinds in two lists. It stops once it has n of the
// kinds in counted, unless n is 0. isWhole reports whether the trace still has every event.
func (t Tooling) TraceOfKinds(
	n int, counted, others []TraceKind,
) (events []TraceView, isWhole bool) {
	defer lock(t.cluster).Unlock()
	return inspect.TraceOfKinds(schedOf(t.cluster), n, counted, others)
}

// FindClientEvent calls matches for the clients' statements and their replies among the last n
// trace events, newest first, and returns the first match, or nil. matches must not use the
// cluster, or keep its argument.
func (t Tooling) FindClientEvent(n int, matches func(*TraceView) bool) *TraceView {
	defer lock(t.cluster).Unlock()
	return inspect.FindClientEvent(schedOf(t.cluster), n, matches)
}

// NumHolds counts the locks of a transaction in the available ranges, and the ranges with its
// intents. The count falls whenever the transaction releases a key.
func (t Tooling) NumHolds(txn uint64) int {
	defer lock(t.cluster).Unlock()
	return inspect.NumHolds(schedOf(t.cluster), base.TxnID(txn))
}

// IsUnlocked reports whether the range of key is available, and has no lock or intent on key.
func (t Tooling) IsUnlocked(key string) bool {
	defer lock(t.cluster).Unlock()
	return inspect.IsUnlocked(schedOf(t.cluster), key)
}

// NextVersion returns the oldest version in the span [from, to) that is newer than a timestamp.
func (t Tooling) NextVersion(from, to string, after uint64) (VersionView, bool) {
	defer lock(t.cluster).Unlock()
	return inspect.NextVersion(schedOf(t.cluster), from, to, after)
}

// IsCheckpointing reports whether a node is writing a checkpoint, or will start one when the step
// that is paused at a breakpoint ends.
func (c *Cluster) IsCheckpointing(name string) bool {
	defer lock(c).Unlock()
	return inspect.IsCheckpointing(schedOf(c), name)
}

// NodeNames returns the names of all nodes that have not been removed, in order.
func (c *Cluster) NodeNames() []string {
	defer lock(c).Unlock()
	return inspect.NodeNames(schedOf(c))
}

// LiveNodes returns the names of the nodes that are not down, in order.
func (c *Cluster) LiveNodes() []string {
	defer lock(c).Unlock()
	return inspect.LiveNodes(schedOf(c))
}

// UnavailableNodes returns the nodes that are down or recovering, in order. It allocates nothing if
// all nodes are up.
func (t Tooling) UnavailableNodes() (names []string) {
	defer lock(t.cluster).Unlock()
	for _, n := range worldOf(t.cluster).Members() {
		if scheduler.IsDown(n) {
			names = append(names, n.Name())
		}
	}
	return names
}

// Messages returns the messages in flight, in order of arrival.
func (c *Cluster) Messages() []MessageView {
	defer lock(c).Unlock()
	return inspect.Messages(schedOf(c))
}

// NodeSummary returns a summary of a node, within the given limits.
func (c *Cluster) NodeSummary(name string, limits SummaryLimits) (NodeSummary, error) {
	defer lock(c).Unlock()
	return inspect.NodeSummary(schedOf(c), name, limits)
}

// ReplicaSummary is like Cluster.NodeSummary, but also has the keys of the node's followers, and
// the last LSN that a checkpoint has dropped from its log.
func (t Tooling) ReplicaSummary(node string, l SummaryLimits) (NodeSummary, uint64) {
	defer lock(t.cluster).Unlock()
	return inspect.ReplicaSummary(schedOf(t.cluster), node, l)
}

// KeyNames returns the keys of all of a node's replicas, in order.
func (t Tooling) KeyNames(node string) []string {
	defer lock(t.cluster).Unlock()
	return inspect.KeyNames(schedOf(t.cluster), node)
}

// KeysByName returns some keys of a node with all their versions, and the locks on those keys.
func (t Tooling) KeysByName(node string, names []string) ([]KeyView, []LockView) {
	defer lock(t.cluster).Unlock()
	return inspect.KeysByName(schedOf(t.cluster), node, names)
}

// LongWriteSets returns, by LSN, all writes of each record whose payload lists only some. It reads
// a node's log from firstLSN on.
func (t Tooling) LongWriteSets(node string, firstLSN uint64) map[uint64]view.List[view.Write] {
	defer lock(t.cluster).Unlock()
	return inspect.LongWriteSets(schedOf(t.cluster), node, firstLSN)
}

// Progress returns the state of a transaction on each live node.
func (t Tooling) Progress(txn uint64) tooling.ProgressByNode {
	defer lock(t.cluster).Unlock()
	return inspect.Progress(schedOf(t.cluster), txn)
}

// Waits returns all requests that are queued at a key, by node and transaction.
func (c *Cluster) Waits() []WaitView {
	defer lock(c).Unlock()
	return inspect.Waits(schedOf(c))
}

// InDoubt returns the in-doubt transactions of the live nodes, by node and transaction.
func (c *Cluster) InDoubt() []InDoubtView {
	defer lock(c).Unlock()
	return inspect.InDoubt(schedOf(c))
}

// CommitProgress returns the state of a transaction's coordinator. It returns false if no live node
// is coordinating the transaction.
func (c *Cluster) CommitProgress(id uint64) (CommitProgressView, bool) {
	defer lock(c).Unlock()
	return inspect.CommitProgress(schedOf(c), id)
}

// Reaches reports whether a message from one node can be delivered to another: the receiver is up,
// and no partition separates them.
func (c *Cluster) Reaches(from, to string) bool {
	defer lock(c).Unlock()
	return inspect.Reaches(schedOf(c), from, to)
}

// TxnViews returns, by ID, the transactions that have not finished on every node: those that their
// client has not ended, those whose decision is still being sent, and those that are in doubt while
// their coordinator is down.
func (c *Cluster) TxnViews() []TxnView {
	defer lock(c).Unlock()
	return clientsOf(c).TxnViews()
}

// Counters returns the cluster's progress counters.
func (c *Cluster) Counters() (counters Counters) {
	defer lock(c).Unlock()
	clientsOf(c).ReadCounters(&counters)
	return counters
}

// Stats returns the cluster's cumulative counters and current sizes.
func (c *Cluster) Stats() []StatView {
	defer lock(c).Unlock()
	stats := inspect.Stats(schedOf(c), &clientsOf(c).History, clientsOf(c).LastTxnID())
	return append(stats, clientsOf(c).OutcomeStats()...)
}

// Network returns the injected network faults: the groups of a partition, if there is one, and the
// faulty links.
func (c *Cluster) Network() (groups [][]string, links []LinkView) {
	defer lock(c).Unlock()
	for _, ids := range worldOf(c).Sim.Partitions() {
		var names []string
		for _, id := range ids {
			names = append(names, worldOf(c).Name(id))
		}
		groups = append(groups, names)
	}
	for _, l := range worldOf(c).Sim.LinkFaults() {
		links = append(links, LinkView{
			From: worldOf(c).Name(l.From), To: worldOf(c).Name(l.To), Drop: l.Drop, Dup: l.Dup,
			Delay: time.Duration(l.Delay),
		})
	}
	return groups, links
}

// PauseTrace drops the trace and stops recording it, or resumes that. The cluster must not be
// paused at a breakpoint.
func (t Tooling) PauseTrace(pause bool) {
	defer lock(t.cluster).Unlock()
	worldOf(t.cluster).PauseTrace(pause)
}
