package diagram

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/repl/lang"
)

// On a replicated range a log record is a Raft entry, and takes effect when a majority has it (Q2).
// Drawing every Raft message would hide the transaction, so only the entry that holds the decision
// is followed to the followers. For other entries the diagram shows the leader's append and the
// moment of commit.

// raftState tracks the Raft groups that a transaction uses.
type raftState struct {
	entries    []*entry
	used       map[string]bool   // the ranges that it has sent messages to
	leaders    map[string]string // the leader of each range
	inDoubt    map[string]string // the node that is in doubt on behalf of each range
	acked      map[string]string // the range of each node's last AppendEntriesReply
	followers  map[string]bool   // the nodes that were sent its entries
	replicated bool              // the trace shows that ranges have replicas
	hidden     int               // number of Raft messages that are not drawn
}

// entry is one Raft entry of the transaction.
type entry struct {
	group     string
	typ       string
	facts     engine.Facts
	replicas  []*replicaRecord // the leader's comes first
	committed bool
	marks     []*event // the marks that draw it
	labels    []string // their labels once it is committed
}

// replicaRecord is an entry in the log of one node. Its event is nil if it is not drawn.
type replicaRecord struct {
	node string
	record
}

func (e *entry) isDecision() bool {
	return e.typ == view.RecordCommit || e.facts.Status == view.StatusOnePhase
}

func (e *entry) isOn(node string) bool {
	return slices.ContainsFunc(e.replicas, func(c *replicaRecord) bool { return c.node == node })
}

// syncedOn returns the nodes that have synced the entry.
func (e *entry) syncedOn() (nodes []string) {
	for _, c := range e.replicas {
		if c.synced && !slices.Contains(nodes, c.node) {
			nodes = append(nodes, c.node)
		}
	}
	return nodes
}

// isRaft reports whether kind is a Raft message kind.
func isRaft(kind string) bool { return protocol.MessageName(kind) != kind }

// raftLabels returns the labels of a Raft message, longest first. The message has its name from the
// Raft paper; a reply whose name does not fit is labelled "Reply".
func raftLabels(kind string, f *engine.Facts) []string {
	name, group, detail := protocol.MessageName(kind), " "+f.Who, ""
	switch {
	case f.Status != "":
		detail = " " + f.Status
	case f.Index != 0:
		detail = fmt.Sprint(" #", f.Index)
	case kind == view.MsgPreVote || kind == view.MsgRequestVote:
		detail = fmt.Sprint(" t", f.Count)
	}
	if strings.HasSuffix(name, "Reply") {
		return slices.Compact([]string{
			name + group + detail, name + detail, "Reply" + group + detail, "Reply" + detail, "Reply",
		})
	}
	return slices.Compact([]string{name + group + detail, name + group, name})
}

// handleRaft processes the replication aspects of a trace event, and reports whether that consumed
// the event.
func (col *collector) handleRaft(v *engine.TraceView) bool {
	isSendWithoutTxn := v.Kind == engine.TraceSend && v.Txn == 0
	switch {
	case v.Kind == engine.TraceSync:
		col.onEntriesSync(v)
	case v.Kind == engine.TraceAppend && v.Word == view.RecordStart:
		for _, e := range col.entries {
			e.replicas = slices.DeleteFunc(e.replicas, func(c *replicaRecord) bool {
				return c.node == v.Node && c.lsn >= v.LSN
			})
		}
	case v.What == engine.TraceElected || v.What == engine.TraceStepsDown:
		col.onLeaderChange(v)
	case v.Event == "read.confirmed": // a quorum has acknowledged a ReadIndex round
		col.replicated = true
	case isSendWithoutTxn && col.accounted[v.Message] && col.hasBegun():
		col.addSend(v)
		return true
	case v.Txn != col.txn || !col.hasBegun():
	case v.Kind == engine.TraceAppend && v.Says.Count > 0:
		col.onEntryAppend(v)
		return true
	case v.Event == view.PointEntryCommitted:
		col.onEntryCommit(v)
	case v.Kind == engine.TraceDeliver && v.Word == view.MsgAppendEntriesReply:
		col.acked[v.Node] = v.Range
	case v.Kind == engine.TraceSend:
		col.used[v.Range] = true
		if v.Word == view.MsgAppendEntries {
			col.followers[v.Peer], col.replicated = true, true
		}
		if isRaft(v.Word) && !col.carriesDecision(v) && !col.accounted[v.Message] {
			col.hidden++
			return true
		}
	}
	return false
}

// carriesDecision reports whether the sender holds the range's decision entry, and that entry is
// not yet committed.
func (col *collector) carriesDecision(v *engine.TraceView) bool {
	return slices.ContainsFunc(col.entries, func(e *entry) bool {
		return e.group == v.Range && e.isDecision() && !e.committed && e.isOn(v.Node)
	})
}

func (col *collector) onEntryAppend(v *engine.TraceView) {
	i := slices.IndexFunc(col.entries, func(e *entry) bool {
		return e.group == v.Range && e.facts == v.Says
	})
	isLeader := i < 0
	if isLeader {
		i, col.entries = len(col.entries),
			append(col.entries, &entry{group: v.Range, typ: v.Word, facts: v.Says})
		col.leaders[v.Range] = v.Node
	}
	e := col.entries[i]
	facts := &engine.Facts{Text: v.Says.Value, TS: v.Says.TS}
	c := &replicaRecord{v.Node, record{lsn: v.LSN, typ: v.Word, facts: facts}}
	e.replicas = append(e.replicas, c)
	if !isLeader && (!e.isDecision() || e.committed) {
		return
	}
	c.event = col.mark(v, Written, recordTone(v), entryLabels(v, &c.record)...)
	e.marks, e.labels = append(e.marks, c.event), recordLabels(&c.record)
	if v.Says.Status == view.StatusOnePhase { // it would say COMMITTED above the commit point
		e.labels = c.event.labels
	}
	l := col.log(v.Node)
	l.fresh = append(l.fresh, &c.record)
	if isLeader && (e.typ == view.RecordCommitted || e.typ == view.RecordAborted) {
		delete(col.inDoubt, e.group)
		col.updateInDoubt(c.event)
	}
}

// entryLabels returns the labels of an entry that is not committed yet. A record of type COMMIT or
// COMMITTED is drawn under that name only once the entry is committed.
func entryLabels(v *engine.TraceView, r *record) []string {
	if r.typ != view.RecordCommit && r.typ != view.RecordCommitted {
		return recordLabels(r)
	}
	name := fmt.Sprint("entry #", v.Says.Index)
	return []string{name + " " + lang.Escape(v.Raft), name, fmt.Sprint("#", v.Says.Index)}
}

func (col *collector) onEntriesSync(v *engine.TraceView) {
	for _, e := range col.entries {
		for _, c := range e.replicas {
			if c.node != v.Node || c.synced || c.lsn > v.LSN {
				continue
			}
			switch c.synced = true; {
			case c.event == nil:
			case slices.Contains(col.log(v.Node).fresh, &c.record) && c.event.time == v.Time:
				c.event.kind = Synced
			default:
				e.marks = append(e.marks, col.mark(v, Synced, c.event.tone, c.event.labels...))
			}
		}
	}
}

// nextToCommit returns the entry that a leader is committing. The entry.committed event does not
// name its range, so if the node leads several, this prefers an entry that a follower has synced,
// and then the range of the latest acknowledgement.
func (col *collector) nextToCommit(leader string) (found *entry) {
	best := 0
	for _, e := range col.entries {
		if e.committed || col.leaders[e.group] != leader {
			continue
		}
		score := 2 * min(len(e.syncedOn()), 2)
		if e.group == col.acked[leader] {
			score++
		}
		if score > best {
			found, best = e, score
		}
	}
	return found
}

func (col *collector) onEntryCommit(v *engine.TraceView) {
	e := col.nextToCommit(v.Node)
	if e == nil {
		return // a new leader is learning what its predecessor committed
	}
	e.committed = true
	for _, m := range e.marks {
		m.labels = e.labels
	}
	mark := col.mark(v, kindNote, Dim, "on a majority", "majority")
	aborted := slices.ContainsFunc(col.entries, func(o *entry) bool {
		return o.group == e.group && o.typ == view.RecordAborted
	})
	switch {
	case e.typ == view.RecordPrepared && !aborted:
		col.inDoubt[e.group] = v.Node
	case e.isDecision() && !col.commitPoint:
		col.commitPoint = true
		delete(col.inDoubt, e.group)
		col.mark(v, kindCommitPoint, Good, "commit point")
	}
	col.updateInDoubt(mark)
}

// onLeaderChange draws an election or a step-down in a range that the transaction still depends on.
// The in-doubt state moves to the new leader, and uncommitted entries that the new leader lacks are
// dropped.
func (col *collector) onLeaderChange(v *engine.TraceView) {
	group := v.Says.Who
	old, inDoubt := col.inDoubt[group]
	uncommitted := slices.ContainsFunc(col.entries,
		func(e *entry) bool { return e.group == group && !e.committed })
	isUnfinished := !col.replied || inDoubt || uncommitted
	isNeeded := col.used[group] && isUnfinished
	if !isNeeded && col.account.StepOf(v.Seq) == 0 {
		return
	}
	if v.What == engine.TraceStepsDown {
		col.mark(v, kindNote, Doubt, "steps down in "+group, "steps down")
		return
	}
	col.leaders[group] = v.Node
	col.entries = slices.DeleteFunc(col.entries, func(e *entry) bool {
		return e.group == group && !e.committed && !slices.Contains(e.syncedOn(), v.Node)
	})
	if inDoubt {
		col.inDoubt[group] = v.Node
		col.updateInDoubt(col.add(&event{seq: v.Seq, time: v.Time, at: old, shape: shapeHidden}))
	}
	leads := "leads " + group
	col.updateInDoubt(col.mark(v, kindNote, Plain, fmt.Sprint(leads, ", term ", v.Says.Count), leads))
}

// updateInDoubt sets whether the event's node is in doubt from this event on.
func (col *collector) updateInDoubt(e *event) {
	l := col.log(e.at)
	l.inDoubt = l.unresolved() // unreplicated ranges
	for _, node := range col.inDoubt {
		if node == e.at && !l.down {
			l.inDoubt++
		}
	}
	e.life = lifeOf(l)
}
