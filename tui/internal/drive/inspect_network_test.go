package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagnosis"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

func (in *inspection) checkNetwork() {
	got, inFlight := in.s.Network, in.c.Messages()
	in.equal("the hidden messages", got.Hidden, max(len(inFlight)-60, 0))
	want := mapped(head(inFlight, 60), func(m engine.MessageView) scene.Message {
		id, _ := strconv.ParseUint(m.Message[1:], 10, 64)
		return in.wantMessage(&engine.TraceView{
			Message:  id,
			Node:     m.From,
			Peer:     m.To,
			Time:     m.At,
			Txn:      m.Txn,
			RawWord:  m.Kind,
			Range:    m.Range,
			Raft:     m.Raft,
			RawFacts: m.Says,
			Payload:  m.Payload,
		})
	})
	in.equal("the messages in flight", got.Messages, want)
	if m := lastOf(got.Messages); m.ID != 0 {
		label := lastOf(view.Items(m.Labels))
		route := fmt.Sprintf("%s from %s to %s, arriving at %v", label, m.From, m.To, m.At)
		text := sanitize(cmp.Or(m.Arguments, inFlight[len(got.Messages)-1].Text))
		in.equal("the details of a message", in.d.Message(m.ID), []string{text, route})
	}
	hasNewEvents := in.s.NewFrom <= in.c.TraceTotal()
	from := max(in.s.Step.Start, onlyIf(hasNewEvents, in.s.NewFrom))
	in.equal("the first event of the step", in.s.Step.From, from)
	finished := in.wantFinished(in.s.Step.From, func(e *engine.TraceView) bool {
		return in.c.Replicas() > 1 || e.Txn != 0 || e.Raft == ""
	})
	in.equal("the finished messages", got.Last, finished)

	sides, links := in.c.Network()
	cuts := mapped(got.Cuts, func(c scene.Cut) []string { return c.Nodes })
	in.equal("the sides of the partition", cuts, sides)
	var faults []string
	for _, l := range links {
		for _, fault := range []string{
			onlyIf(l.Drop > 0, phrase.Next(l.Drop, "message")+" will be dropped"),
			onlyIf(l.Dup > 0, phrase.Next(l.Dup, "message")+" will be duplicated"),
			onlyIf(l.Delay > 0, "delayed by "+l.Delay.String()),
		} {
			if fault != "" {
				faults = append(faults, l.From+" to "+l.To+": "+fault)
			}
		}
	}
	in.equal("the faults of links", head(got.Faults, 8), head(faults, 8))
}

func (in *inspection) wantFinished(
	from uint64, matches func(*engine.TraceView) bool,
) []scene.Message {
	return mapped(tail(in.recent(from, func(e *engine.TraceView) bool {
		return isOneOf(e.EventKind(), engine.TraceDeliver, engine.TraceLost, engine.TraceRefused) &&
			matches(e)
	}), 60), in.wantMessage)
}

// wantLabels returns those of the diagram's labels that are short enough, each with the name of the
// transaction.
func wantLabels(
	e *engine.TraceView, name func(uint64) string,
) (labels []string, tone diagram.Tone) {
	all, tone := sequence.MessageLabels(e, name), sequence.MessageEffect(e).Tone()
	for i, label := range all {
		hasName := isOneOf(e.MessageType(), "INQUIRE", "ASK", "WAITING") ||
			(i == 0 && isOneOf(e.Txn, view.Items(e.Payload.Path)...))
		kind := e.MessageType()
		rpcNameWidth := onlyIf(protocol.IsRaft(kind), len(protocol.MessageName(kind)))
		if phrase.Width(label)-rpcNameWidth <= 18 {
			labels = append(labels, label+onlyIf(e.Txn != 0 && !hasName, " "+name(e.Txn)))
		}
	}
	return append(labels, lastOf(all)), tone
}

func (in *inspection) wantMessage(e *engine.TraceView) scene.Message {
	labels, tone := wantLabels(e, in.name)
	m := scene.Message{
		ID:        e.Message,
		From:      e.Node,
		To:        e.Peer,
		Range:     e.Range,
		Kind:      e.MessageType(),
		Words:     labels[0],
		Labels:    view.ListOf(labels...),
		Tone:      tone,
		Sent:      time.Duration(min(e.Time, in.c.Now())),
		At:        time.Duration(e.Time),
		Arguments: e.Raft,
		Request:   e.Payload.RaftRequest,
		RPC:       onlyIf(e.Raft != "", protocol.MessageName(e.MessageType())+" "+e.Raft),
	}
	switch e.EventKind() {
	case engine.TraceDeliver:
		m.Fate = "arrived"
		m.From, m.To = e.Peer, e.Node
	case engine.TraceLost:
		m.Fate = "lost"
	case engine.TraceRefused:
		m.Fate = "refused"
	}
	isRejection := e.MessageType() == view.MsgAppendEntriesReply && e.Status() == "no"
	if isOneOf(m.Fate, "lost", "refused") || isRejection {
		m.Tone = diagram.Bad
	}
	m.Changed = m.Fate != ""
	isSend := func(e *engine.TraceView) bool {
		return e.EventKind() == engine.TraceSend && e.Message == m.ID
	}
	for _, send := range in.recent(0, isSend) {
		m.Sent = time.Duration(send.Time)
		m.Changed = m.Changed || send.Seq >= in.s.NewFrom
		if m.Kind == view.MsgHeartbeat && in.followsRequest(send) {
			m.RPC = "Heartbeat for ReadIndex"
			m.Request = view.RaftRequest{}
		}
	}
	return m
}

// followsRequest reports whether a leader has sent only heartbeats since it received a request of a
// transaction.
func (in *inspection) followsRequest(send *engine.TraceView) bool {
	cause := lastOf(in.recent(0, func(e *engine.TraceView) bool {
		return e.Seq < send.Seq && e.Range == send.Range && e.MessageType() != view.MsgHeartbeat
	}))
	isRequest := cause != nil && cause.EventKind() == engine.TraceDeliver &&
		!protocol.IsRaft(cause.MessageType())
	return isRequest && cause.Node == send.Node
}

var eventTones = map[diagram.Tone][]engine.TraceKind{
	diagram.Plain: {engine.TraceSubmit, engine.TraceAppend, engine.TraceRecover},
	diagram.Doubt: {
		engine.TraceWait, engine.TraceTimeout, engine.TraceBlocked, engine.TraceResolved,
	},
	diagram.Bad: {
		engine.TraceLost, engine.TraceRefused,
		engine.TraceCrash, engine.TraceTornTail, engine.TraceSyncFailed,
		engine.TraceDeadlock, engine.TraceDied, engine.TraceWounded,
	},
}

func (in *inspection) wantEvent(e *engine.TraceView) scene.Event {
	want := scene.Event{
		Seq:      e.Seq,
		Time:     time.Duration(e.Time),
		Node:     e.Node,
		Txn:      e.Txn,
		Tone:     diagram.Dim,
		IsStep:   e.Seq >= in.s.NewFrom,
		NamesTxn: e.Message != 0 || isOneOf(e.Txn, view.Items(e.Payload.Path)...),
	}
	labels := []string{""}
	if e.Message != 0 {
		labels, want.Tone = wantLabels(e, phrase.Txn)
	}
	for tone, kinds := range eventTones {
		if isOneOf(e.EventKind(), kinds...) {
			want.Tone = tone
		}
	}
	if e.EventKind() == engine.TraceReply {
		want.Tone = map[string]diagram.Tone{
			"committed": diagram.Good,
			"aborted":   diagram.Bad,
			"error":     diagram.Bad,
			"unknown":   diagram.Doubt,
		}[e.ReplyType()]
	}
	want.Words = sanitize(diagnosis.Short(e, labels[0]))
	if e.EventKind() == engine.TraceAppend && e.EntryIndex() != 0 {
		want.Words = sanitize(fmt.Sprintf("appends %s #%d: %s", e.Range, e.EntryIndex(), e.Raft))
	}
	return want
}

// checkEvents checks the first event of the scene, and those from just before the last action on.
func (in *inspection) checkEvents() {
	trace := tail(in.trace, 300)
	in.equal("the numbers of events", []int{in.s.Earlier, len(in.s.Events), len(in.s.Step.Trace)},
		[]int{len(in.trace) - len(trace), len(trace), len(trace)})
	for i := range trace {
		if e := &trace[i]; i == 0 || e.Seq+1 >= in.s.NewFrom {
			in.equal("an event", in.s.Events[i], in.wantEvent(e))
			in.equal("the kind of an event", in.s.Step.Trace[i], scene.TraceEvent{Seq: e.Seq, Kind: e.EventKind()})
			in.checkElectionEvent(e)
		}
	}
}

// checkElectionEvent checks how the sequence diagram shows e, if that is a step of an election.
func (in *inspection) checkElectionEvent(e *engine.TraceView) {
	election := sequence.Event{Effect: sequence.Undecided, Type: e.MessageType()}
	switch {
	case e.EventKind() == engine.TraceCampaign:
		election.Labels = []string{"campaigns for " + e.Payload.Group, "campaigns"}
	case e.EventKind() == engine.TraceStepsDown:
		election.Labels = []string{"steps down in " + e.Payload.Group, "steps down"}
	case e.EventKind() == engine.TraceElected:
		label := fmt.Sprint("LEADER of ", e.Payload.Group, ", term ", e.Term())
		election.Labels = []string{label, "LEADER"}
		election.Subject = sequence.SubjectNewLeader
		election.Effect = sequence.Success
	case isOneOf(e.MessageType(), "PREVOTE", "PREBALLOT", "ELECT", "BALLOT", "TAKE_OVER"):
		election.Labels = sequence.MessageLabels(e, phrase.Txn)
		election.Effect = sequence.MessageEffect(e)
		election.Subject = sequence.SubjectCluster
	}
	var got sequence.Event
	if shown := sequence.ElectionEvent(e); shown != nil {
		got = sequence.Event{Subject: shown.Subject, Effect: shown.Effect, Labels: shown.Labels, Type: shown.Type}
	}
	in.equal("a step of an election", got, onlyIf(election.Labels != nil, election))
}

func (in *inspection) checkReplicas() {
	groups := onlyIf(in.c.Replicas() > 1, in.c.Groups())
	in.equal("the number of Raft groups", len(in.s.Groups), len(groups))
	for i, g := range groups {
		got := in.s.Groups[i]
		keys, _ := formatSpan(g.From, g.To)
		term := slices.Max(mapped(g.Copies, func(r engine.ReplicaView) uint64 { return r.Term }))
		in.equal("a Raft group",
			[]any{got.Name, got.Keys, got.Term, got.Tone},
			[]any{g.Range, keys, term, in.wantRaftAlarm(g).Tone})
		replicas := mapped(g.Copies, func(r engine.ReplicaView) scene.Copy {
			isStale := r.Role == view.RoleLeader && r.Term < g.Term
			inTable := find(in.c.RaftViews("", 1)[i].Replicas, func(v view.RaftReplica) bool {
				return v.Node == r.Node
			})
			isPreCandidate := inTable.Role == "pre-candidate"
			role := cmp.Or(
				onlyIf(isStale, "stale leader"), onlyIf(isPreCandidate, "pre-candidate"), r.Role)
			return scene.Copy{
				Node:      r.Node,
				Role:      role,
				Term:      r.Term,
				Committed: r.Committed,
				Ahead:     r.Last - r.Committed,
			}
		})
		in.equal("the replicas of "+g.Range, withoutMarks(got.Copies), replicas)
	}
}
