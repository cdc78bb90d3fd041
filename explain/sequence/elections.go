package sequence

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// The types of the WAL records that hold an installed snapshot, and a membership change.
const recordSnapshot, recordMembers = "SNAPSHOT", "MEMBERS"

// The limits of one chart of a range. Under load, the entries after the first few show nothing new.
const (
	maxRangeEvents  = 160
	maxRangeEntries = 5 // distinct entries, apart from membership changes
)

// OfRange returns the charts of a range's Raft group: one for each election, with the
// log changes that follow it. The events before the first election get a chart only if they
// include a lost or rejected AppendEntries, or a snapshot. Heartbeats are not drawn.
func OfRange(trace []engine.TraceView, nodes []string, group string) []*Chart {
	c := &rangeCollector{
		group: group, nodes: nodes, names: txntrace.NamesOf(trace),
		down: map[string]bool{},
	}
	c.startDraft()
	for i := range trace {
		c.handle(&trace[i])
	}
	c.finishDraft()
	return c.charts
}

// rangeCollector extracts the events of one Raft group from a trace.
type rangeCollector struct {
	group  string
	nodes  []string
	names  nodename.Table
	down   map[string]bool
	charts []*Chart
	draft  chartDraft
}

func entryName(e view.EntryID) string { return fmt.Sprintf("#%d/%d", e.Index, e.Term) }

// chartDraft is the chart that is being collected.
type chartDraft struct {
	events         []*Event
	numDrawn       int             // of the marks, sends and arrivals
	owesReply      map[string]bool // by node: it has just received or logged something, so its next reply answers no heartbeat
	faults         []*Event        // crashes and recoveries since the last event of the group
	messages       map[uint64]*Event
	downBefore     map[string]bool
	entries        map[view.EntryID]bool // those appended
	omitted        int
	isUndecided    bool   // a replica has campaigned, and none has won
	summary        string // of the election, if there is one
	isWorthDrawing bool   // it has an election, a snapshot, or a failure to replicate
}

func (c *rangeCollector) startDraft() {
	c.draft = chartDraft{
		messages: map[uint64]*Event{}, entries: map[view.EntryID]bool{}, owesReply: map[string]bool{},
		downBefore: maps.Clone(c.down),
	}
}

func (c *rangeCollector) handle(v *engine.TraceView) {
	switch {
	// A crash or a recovery is held back, so that it is drawn with the election that it causes.
	case v.EventKind() == engine.TraceCrash, v.EventKind() == engine.TraceRecover:
		c.draft.faults = append(c.draft.faults, Fault(v))
	case v.Range == c.group && v.EventKind() == engine.TraceAppend:
		c.onRecord(v)
	case v.Range == c.group && v.Message != 0 && protocol.IsRaft(v.MessageType()):
		c.onMessage(v)
	case v.Payload.Group == c.group:
		c.onRoleChange(v)
	}
}

func (d *chartDraft) isFull() bool {
	return d.numDrawn >= maxRangeEvents || len(d.entries) > maxRangeEntries
}

// addFaults appends the pending faults, as far as the draft has room.
func (c *rangeCollector) addFaults() {
	d := &c.draft
	for _, f := range d.faults {
		c.down[f.From] = f.Kind == Crash
		if !d.isFull() {
			d.add(f)
		}
	}
	d.faults = nil
}

func (d *chartDraft) add(e *Event) {
	d.events = append(d.events, e)
	d.numDrawn++
	d.owesReply[e.From] = e.Kind == Note
}

// add appends an event after the pending faults. It reports false if the draft is full.
func (c *rangeCollector) add(e *Event) bool {
	c.addFaults()
	if c.draft.isFull() {
		c.draft.omitted++
		return false
	}
	c.draft.add(e)
	return true
}

func (c *rangeCollector) mark(v *engine.TraceView, kind Kind, effect Effect, labels ...string) {
	c.add(newMark(v, kind, effect, labels...))
}

// beginElection starts a new draft, unless the current one has an election with no winner yet. The
// pending faults move to the new draft.
func (c *rangeCollector) beginElection() {
	if d := c.draft; !d.isUndecided {
		c.finishDraft()
		c.startDraft()
		c.draft.faults = d.faults
		c.draft.isUndecided, c.draft.isWorthDrawing = true, true
		c.draft.summary = "election without a winner"
	}
}

func (c *rangeCollector) onRoleChange(v *engine.TraceView) {
	term := fmt.Sprint("term ", v.Term())
	switch v.EventKind() {
	case engine.TraceCampaign:
		c.beginElection()
		c.mark(v, Note, Undecided, "pre-candidate", "campaigns")
	case engine.TraceElected:
		c.draft.isUndecided = false
		c.draft.summary = "election: " + v.Node + " wins " + term
		c.mark(v, Note, Success, "leader of "+term, "leader")
	case engine.TraceLeaderReady:
		c.mark(v, Note, Success, "commits its no-op", "commits")
	case engine.TraceStepsDown:
		c.mark(v, Note, Undecided, "steps down")
	}
}

func (c *rangeCollector) onRecord(v *engine.TraceView) {
	for _, e := range slices.Backward(view.Items(v.Payload.Raft.Discarded)) {
		c.mark(v, RecordLost, Failure, entryName(e)+" overwritten", entryName(e))
		c.draft.isWorthDrawing = true
	}
	switch {
	case v.RecordType() == recordSnapshot:
		c.draft.isWorthDrawing = true
		c.mark(v, Note, Neutral, "installs the snapshot", "snapshot")
	case v.EntryIndex() != 0:
		c.onEntry(v)
	case v.RecordType() == view.RecordTerm && v.Payload.Node == v.Node: // it votes for itself
		c.mark(v, Note, Undecided, fmt.Sprintf("candidate in term %d", v.Term()), "candidate")
	}
}

// onEntry adds an appended entry as #index/term.
func (c *rangeCollector) onEntry(v *engine.TraceView) {
	e := view.EntryID{Index: v.EntryIndex(), Term: v.Term()}
	if v.RecordType() != recordMembers {
		c.draft.entries[e] = true
	}
	c.mark(v, Note, Neutral, "+ "+entryName(e)+" "+phrase.Cut(kvtext.Escape(v.Raft), 36), "+ "+entryName(e))
}

func (c *rangeCollector) onMessage(v *engine.TraceView) {
	d := &c.draft
	m := d.messages[v.Message]
	switch {
	case v.EventKind() == engine.TraceSend:
		c.onSend(v)
	case m == nil: // its send is not on this draft
	case v.EventKind() == engine.TraceDeliver: // even on a full draft
		c.addFaults()
		if duplicate := m.end(v); duplicate != nil {
			d.events = append(d.events, duplicate)
		}
		d.numDrawn++
		d.owesReply[v.Node] = true
	default:
		m.end(v)
		d.isWorthDrawing = d.isWorthDrawing || (v.EventKind() == engine.TraceLost && m.Type == view.MsgAppendEntries)
	}
}

func (c *rangeCollector) onSend(v *engine.TraceView) {
	rejects := v.MessageType() == view.MsgAppendEntriesReply && v.Status() == view.VoteNo
	switch {
	case v.MessageType() == view.MsgTimeoutNow:
		c.beginElection()
	case v.MessageType() == view.MsgHeartbeat,
		v.MessageType() == view.MsgAppendEntriesReply && !rejects && !c.draft.owesReply[v.Node]: // it answers a heartbeat
		return
	}
	m := newMessage(v, rpcLabels(v))
	if rejects {
		m.Effect = Failure
		c.draft.isWorthDrawing = true
	}
	if c.add(m) {
		c.draft.messages[v.Message] = m
	}
}

// rpcLabels returns the labels of a Raft message with its arguments, longest first.
func rpcLabels(v *engine.TraceView) []string {
	name := protocol.MessageName(v.MessageType())
	if !protocol.IsRaftReply(v.MessageType()) {
		return []string{name + " " + v.Raft, name, strings.TrimSuffix(name, "Entries")}
	}
	verdict := "ok"
	switch {
	case v.MessageType() != view.MsgAppendEntriesReply:
		verdict = v.Status()
	case v.Status() == view.VoteNo:
		verdict = "rejected"
	case v.EntryIndex() == 0: // it tells a stale leader the term
		verdict = v.Raft
	}
	return slices.Compact([]string{name + " " + v.Raft, v.Raft, verdict})
}

// finishDraft turns the draft into a chart, if it is worth drawing.
func (c *rangeCollector) finishDraft() {
	d := &c.draft
	if !d.isWorthDrawing {
		return
	}
	chart := &Chart{
		Name: c.group, Summary: cmp.Or(d.summary, "log replication"), Names: c.names, IsDownAtStart: d.downBefore,
	}
	for _, e := range d.events {
		chart.Events = append(chart.Events, *e)
	}
	isReplica := nodesOf(slices.DeleteFunc(slices.Clone(chart.Events), func(e Event) bool { return e.IsFault() }))
	chart.Events = slices.DeleteFunc(chart.Events, func(e Event) bool { return !isReplica[e.From] })
	chart.addNodes(c.nodes, isReplica)
	chart.addNote("+ appends an entry, named #index/term. Heartbeats are not drawn.")
	chart.addOmitted(d.omitted, "later event")
	c.charts = append(c.charts, chart)
}
