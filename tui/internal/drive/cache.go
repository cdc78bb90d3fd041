package drive

import (
	"maps"
	"math"
	"slices"

	"conclave/engine"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/draw/timeline"
)

// sceneCache is what one scene leaves for the next: what it has shown, and data that is expensive
// to compute.
type sceneCache struct {
	lastScene *scene.Scene // nil if none has been built
	limits    Room         // of the latest scene
	// raftViewAction is the latest action that had events. The Raft view marks its changes.
	raftViewAction actionRecord
	// replicaMoves has the Raft groups that were moving a replica in the last scene.
	replicaMoves []engine.GroupView

	cluster *engine.Cluster
	// downSummaries has the summary of each node that is down, because reading its disk is slow.
	downSummaries map[string]nodeSummary
	trace         []engine.TraceView // the tail of the trace
	events        []scene.Event      // trace, formatted for display
	derived       derivedData
}

// derivedData holds what has been computed from the trace. It is dropped when the trace grows. A
// key is a transaction's ID, unless its comment says otherwise.
type derivedData struct {
	// traceDigest has the faults and messages in sceneCache.trace. It is nil until it is needed.
	traceDigest   *sequence.Tail
	sagaNames     memo[uint64, string]
	models        memo[uint64, *txnModel]
	diagrams      memo[uint64, *diagram.Diagram]
	accountNotes  memo[uint64, []sequence.Event]    // a note for each step of the account
	elections     memo[string, []*diagram.Diagram]  // by range
	victims       memo[uint64, []*engine.TraceView] // by the Seq from which they were sought
	txnsSince     memo[uint64, map[uint64]bool]     // those with an event, by the Seq from which they were sought
	eventsSince   memo[uint64, []engine.TraceView]  // by the Seq of the first, which precedes sceneCache.trace
	stepTimelines memo[uint64, *timeline.Timeline]  // those that appear by themselves
	// requestedTimelines are those that the user has asked for, which reach further back.
	requestedTimelines memo[uint64, *timeline.Timeline]
}

// memo holds the results of a function.
type memo[K comparable, V any] map[K]V

func (m *memo[K, V]) get(key K, compute func(K) V) V {
	if *m == nil {
		*m = memo[K, V]{}
	}
	if _, isKnown := (*m)[key]; !isKnown {
		(*m)[key] = compute(key)
	}
	return (*m)[key]
}

// setCluster resets the cache if the sessions have replaced their cluster.
func (sc *sceneCache) setCluster(c *engine.Cluster) {
	if sc.cluster != c {
		sc.reset(c)
	}
}

// reset drops the cached data. Going back must call it even for the same cluster, which may
// have been rewound in place.
func (sc *sceneCache) reset(c *engine.Cluster) {
	sc.cluster = c
	clear(sc.downSummaries)
	sc.derived = derivedData{}
	sc.trace, sc.events = nil, nil
	sc.replicaMoves = nil
	// No event is marked.
	sc.raftViewAction = actionRecord{firstSeq: math.MaxUint64}
}

// readTrace appends the trace events recorded since the previous scene, and keeps the last
// traceTailLen.
func (sc *sceneCache) readTrace(c *engine.Cluster) {
	unread := c.TraceTotal() - sc.lastSeq()
	if unread == 0 {
		return
	}
	sc.derived = derivedData{}
	// The other replicas may have committed an entry that a down node has in its log.
	maps.DeleteFunc(sc.downSummaries, func(_ string, s nodeSummary) bool {
		return slices.ContainsFunc(s.Log, func(r engine.RecordView) bool { return r.Uncommitted })
	})
	added := c.Trace(int(min(unread, traceTailLen)))
	sc.trace = append(lastN(sc.trace, traceTailLen-len(added)), added...)
	sc.events = append(lastN(sc.events, traceTailLen-len(added)), eventsOf(added)...)
}

// lastSeq returns the sequence number of the last trace event that a scene has read, or 0.
func (sc *sceneCache) lastSeq() uint64 {
	if len(sc.trace) == 0 {
		return 0
	}
	return sc.trace[len(sc.trace)-1].Seq
}

// Refresh must be called before Scene if something other than the driver runs statements on its
// sessions, as the connections of a server do. What they have changed is marked like an action.
func (d *Driver) Refresh() {
	c, cache := d.sess.Cluster(), &d.cache
	lastShown := cache.lastSeq()
	// Without a trace to compare, assume that a statement has run.
	hasTrace := lastShown > 0
	if hasTrace && lastShown == c.TraceTotal() {
		// Nothing has happened, so the marks of the last action stay.
		return
	}
	d.action = actionRecord{before: cache.lastScene}
	d.action.firstSeq = lastShown + 1
	cache.setCluster(c)
	// An alarm reports each move of a replica that was in progress in the last scene, and has ended
	// since.
	d.replicaMovesBefore = cache.replicaMoves
	// A table stays until it is closed.
	d.transcript = transcript{stepStart: d.action.firstSeq, tables: d.tables}
	// The cached cards of down nodes may be stale, because the driver has not seen what was done to
	// their disks.
	clear(cache.downSummaries)
}
