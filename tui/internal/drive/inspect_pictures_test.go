package drive

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/waitfor"
	"conclave/repl/diagram"
	"conclave/repl/diagram/txns"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// statementStart returns the start of the step or, if no client has submitted a statement in it, of
// the last statement.
func (in *inspection) statementStart() uint64 {
	isSubmit := func(e *engine.TraceView) bool { return e.EventKind() == engine.TraceSubmit }
	if e := lastOf(in.recent(0, isSubmit)); e != nil {
		return min(e.Seq, in.s.Step.Start)
	}
	return in.s.Step.Start
}

func (in *inspection) victims() []*engine.TraceView {
	from := max(in.statementStart(), in.shownPlay().From)
	return tail(in.events(from, func(e *engine.TraceView) bool {
		return in.s.Load == nil &&
			isOneOf(e.EventKind(), engine.TraceDeadlock, engine.TraceDied, engine.TraceWounded)
	}), 12)
}

func (in *inspection) wantBox(txn uint64) scene.WaitNode {
	id, owner := phrase.Txn(txn), in.d.sess.Owner(txn)
	retries := in.retries[id]
	attempt := onlyIf(retries > 0, "retry") + onlyIf(retries > 1, fmt.Sprint(" ", retries))
	box := scene.WaitNode{ID: txn, Name: in.name(txn), Attempt: attempt}
	if box.Name == id && !isOneOf(strings.ToUpper(owner), "", id) {
		box.Name, box.Label = owner, id
	}
	if e := find(in.victims(), func(e *engine.TraceView) bool { return e.Txn == txn }); e != nil {
		box.Fate = cmp.Or(
			onlyIf(e.EventKind() == engine.TraceDied, "dies"),
			onlyIf(e.EventKind() == engine.TraceWounded, "wounded"),
			"victim",
		)
	}
	return box
}

// wantEndedWait returns the edge for the last wait of one transaction for another before an abort.
func (in *inspection) wantEndedWait(from, to uint64, abort *engine.TraceView) scene.WaitEdge {
	edge := scene.WaitEdge{From: in.wantBox(from), To: in.wantBox(to), IsOver: true}
	var isShared, isBlockerKnown bool
	precedesAbort := func(e *engine.TraceView) bool { return e.Txn == from && e.Seq <= abort.Seq }
	for _, e := range in.events(0, precedesAbort) {
		isRequest := isOneOf(e.MessageType(), "LOCK", "READ", "SCAN", "PREPARE", "ONEPHASE")
		if e.EventKind() == engine.TraceSend && isRequest {
			isShared = e.MessageType() == view.MsgLock && e.Value() == view.LockShared
			isBlockerKnown = false
		}
		isSameKey := isOneOf(abort.Key(), "", e.Key())
		if e.EventKind() == engine.TraceWait && isSameKey && !isBlockerKnown {
			edge.Key = literal(e.Key())
			edge.Node = e.Node
			edge.Mode = requestMode(e.WaitingRequest(), isShared)
			isBlockerKnown = isOneOf(to, view.Items(e.Payload.Holders)...)
		}
	}
	return edge
}

func (in *inspection) checkWaitGraph() {
	requests, victims := in.c.Waits(), in.victims()
	waiters := mapped(requests, func(r engine.WaitView) uint64 { return r.Txn })
	hasGraph := len(victims) > 0
	var edges []scene.WaitEdge
	for _, r := range requests {
		hasGraph = hasGraph || slices.ContainsFunc(r.Holders, func(h view.Holder) bool {
			return !h.Prepared || isOneOf(h.Txn, waiters...)
		})
		for _, blocker := range waitfor.Blockers(&r) {
			edges = append(edges, scene.WaitEdge{
				From: in.wantBox(r.Txn),
				To:   in.wantBox(blocker),
				Mode: requestMode(r.Request, r.Shared),
				Key:  literal(r.Key),
				Node: r.Node,
			})
		}
	}
	got := in.s.Step.WaitGraph
	in.equal("has a wait-for graph", got != nil, hasGraph)
	if got == nil {
		return
	}
	var order []uint64
	cycle := waitfor.Cycle(requests)
	for _, e := range slices.Backward(victims) {
		path := view.Items(e.Payload.Path)
		if cycle == nil && e.EventKind() == engine.TraceDeadlock {
			cycle = path
		}
		path = map[engine.TraceKind][]uint64{
			engine.TraceDeadlock: slices.Concat(path, head(path, 1)),
			engine.TraceDied:     {e.Txn, e.Payload.Other},
			engine.TraceWounded:  {e.Payload.Other, e.Txn},
		}[e.EventKind()]
		order = slices.Concat(order, []uint64{e.Txn}, path)
		for i := range path[1:] {
			ended := in.wantEndedWait(path[i], path[i+1], e)
			isSameWait := func(w scene.WaitEdge) bool {
				return w.From == ended.From && w.To == ended.To && w.Key == ended.Key
			}
			if !slices.ContainsFunc(edges, isSameWait) {
				edges = append(edges, ended)
			}
		}
	}
	for cycle != nil && cycle[0] != slices.Min(cycle) {
		cycle = slices.Concat(cycle[1:], cycle[:1])
	}
	var others []uint64
	for _, w := range edges {
		order = append(order, onlyIf(w.From.ID == in.s.Txn, []uint64{w.From.ID, w.To.ID})...)
		others = append(others, w.To.ID, w.From.ID)
	}
	order = distinct(slices.Concat(cycle, order, others))
	boxes := mapped(head(order, 24), in.wantBox)
	edges = where(edges, func(w scene.WaitEdge) bool {
		return isOneOf(w.From, boxes...) && isOneOf(w.To, boxes...)
	})
	in.equal("the waits", in.s.WaitFor, edges)
	in.equal("the wait-for graph", *got, scene.WaitGraph{
		Txns:     boxes,
		CycleLen: len(cycle),
		Omitted:  len(order) - len(boxes),
		Waits:    edges,
		Rules:    in.wantRules(boxes),
	})
}

func (in *inspection) wantRules(boxes []scene.WaitNode) (rules []string) {
	name := func(txn uint64) string {
		box := in.wantBox(txn)
		namesakes := where(boxes, func(other scene.WaitNode) bool {
			return other.Name == box.Name && other.Attempt == box.Attempt
		})
		return joined(" ", box.Name, box.Attempt, onlyIf(len(namesakes) > 1, "("+box.Label+")"))
	}
	for _, e := range in.victims() {
		alike := where(in.victims(), func(other *engine.TraceView) bool {
			return other.EventKind() == e.EventKind() && other.Payload.Other == e.Payload.Other
		})
		names := mapped(alike, func(e *engine.TraceView) string { return name(e.Txn) })
		isByPriority := e.Reason() == protocol.VictimByPriority
		choice := cmp.Or(onlyIf(isByPriority, "lowest priority"), "youngest")
		rules = append(rules, map[engine.TraceKind]string{
			engine.TraceDeadlock: name(e.Txn) + " is the victim: the " + choice + " in the cycle",
			engine.TraceDied: phrase.Who(names, "dies", "die") +
				" rather than wait for the older " + name(e.Payload.Other) + " (wait-die)",
			engine.TraceWounded: phrase.Who(names, "is", "are") +
				" wounded by the older " + name(e.Payload.Other) + " (wound-wait)",
		}[e.EventKind()])
	}
	return distinct(rules)
}

// order returns the result of a PLAY that only inspections other than SCHEDULE have followed, or
// nil.
func (in *inspection) order() *session.Result {
	last := lastOf(where(in.d.recentResults, func(r *session.Result) bool {
		return r.Precedence != nil || !lang.RowOf(r.Stmt).Does.Has(lang.Inspects)
	}))
	return onlyIf(last != nil && isA[play.Stmt](last.Stmt) && last.HasValue, last)
}

// shownPlay returns the PLAY that has not ended or has just ended, or the zero value.
func (in *inspection) shownPlay() play.View {
	v := in.d.sess.Tooling().Playing()
	return onlyIf(!v.IsOver || in.order() != nil, v)
}

func isFault(e *engine.TraceView) bool { return isOneOf(e.Event, "crash", "recover", "lost") }

func (in *inspection) checkSchedule() {
	var want scene.Schedule
	v, isAtStop := in.shownPlay(), in.d.isAtScheduleStop()
	if order := in.order(); order != nil {
		want.Order = order.Value.S
		want.Values = strings.Join(order.Told, "; ")
	}
	for i, e := range v.Entries {
		textbook := onlyIf(e.DiffersFromTextbook(), " (textbook: "+e.Textbook+")")
		want.Steps = append(want.Steps, scene.ScheduleStep{
			Text:      e.String(),
			State:     e.State,
			Failure:   e.Failure,
			IsCurrent: i == v.Next || (i == v.Running && !isAtStop),
			Result:    onlyIf(e.Result != e.Value, e.Result) + textbook,
		})
		problem := onlyIf(e.State == play.Done, e.Problem)
		want.Values = cut(cmp.Or(want.Values, problem), maxDetailLen)
		if e.State == play.Waiting {
			want.Sessions = append(want.Sessions, e.Session())
		}
	}
	if v.Entries != nil {
		owner := onlyIf(in.d.active.isSchedule(), []string{v.Session})
		want.Sessions = append(want.Sessions, owner...)
		faults := in.recent(v.From, func(e *engine.TraceView) bool {
			isDisturbed := e.MessageType() == view.MsgPrepare && in.s.Network.Faults != nil
			return isFault(e) || isDisturbed || e.Reason() == view.ReasonVotedNo
		})
		hasFault := faults != nil || v.HasFailedByFault || len(in.prepared) > 0
		isInsideStep := in.d.UnderWay() && !isAtStop
		want.ShowsMessages = isInsideStep || (hasFault && in.s.WaitFor == nil)
	}
	in.equal("the schedule", in.s.Step.Schedule, want)
}

func (in *inspection) checkPictures() {
	in.equal("the timeline", in.s.Timeline, in.wantTimeline())
	if in.s.Saga != nil {
		in.checkSaga()
	}
	if in.s.Raft == nil {
		// A long trace is slow to draw.
		if in.s.Diagram != nil && len(in.trace) < 100 {
			trace := in.c.TraceOf(in.s.Txn)
			want := diagram.OfNamed(trace, in.c.NodeNames(), in.s.Txn, in.d.namer().Short)
			in.equal("the diagram", in.s.Diagram, want)
		}
		return
	}
	table := in.s.Raft.Table
	isInView := func(g engine.RaftView) bool { return g.Range == in.d.currentView() }
	in.equal("the Raft table", table.Raft, find(in.c.RaftViews("", 64), isInView))
	in.equal("the time of the Raft table", table.Now, in.s.Now)
	election := lastOf(diagram.OfRange(tail(in.trace, 300), in.c.NodeNames(), table.Range))
	if election != nil {
		showsElection := reflect.DeepEqual(in.s.Diagram, election)
		in.equal("the diagram is of the last election", showsElection, in.chosen == 0)
	}
	if before := in.d.action.before; before != nil && in.s.NewFrom <= in.c.TraceTotal() {
		var was *engine.RaftView
		if before.Raft != nil && before.Raft.Table.Range == table.Range {
			was = &before.Raft.Table.Raft
		}
		in.equal("the Raft table before the step", table.Before, was)
		finished := in.wantFinished(in.s.NewFrom, func(e *engine.TraceView) bool {
			return e.Range == table.Range
		})
		for i := range finished {
			m := &finished[i]
			m.IsRejection = in.events(0, func(e *engine.TraceView) bool {
				return e.Message == m.ID && protocol.IsRaftReply(e.MessageType()) && e.Status() == view.VoteNo
			}) != nil
		}
		in.equal("the messages of the Raft table", in.s.Raft.Finished, finished)
	}
}

func (in *inspection) wantTimeline() *timeline.Timeline {
	read := func(trace []engine.TraceView, history *engine.History) *txns.Run {
		return txns.Read(in.c, trace, history, in.d.sess.Owner, in.d.namer())
	}
	switch {
	case in.d.currentView() == viewTimeline:
		run := read(in.trace, in.c.History())
		return cmp.Or(run.Around(in.d.timeline.txn), run.Latest(), new(timeline.Timeline))
	case in.s.Raft != nil, in.s.Saga != nil, in.s.WaitFor != nil,
		in.s.Step.IsRequested, in.s.Step.Schedule.ShowsMessages:
		return nil
	case in.shownPlay().Entries != nil:
		played := in.shownPlay()
		return read(in.trace, nil).Schedule(&played)
	case in.s.Txn == 0, in.d.UnderWay(), len(in.prepared) > 0, len(in.c.Messages()) > 0:
		return nil
	}
	from := in.s.Step.Start
	if from > in.c.TraceTotal() {
		from = in.statementStart()
	}
	faults := in.recent(from, func(e *engine.TraceView) bool {
		return isFault(e) || isOneOf(e.MessageType(), "INQUIRE", "WRONG_RANGE")
	})
	isPrepare := func(e *engine.TraceView) bool { return e.MessageType() == view.MsgPrepare }
	hasVotes := in.recent(from, isPrepare) != nil
	operations := in.recent(from, func(e *engine.TraceView) bool {
		isProtocol := e.Statement() == "COMMIT" && hasVotes
		isInFocus := isOneOf(e.Txn, in.s.Step.Focus.Txns...)
		return e.EventKind() == engine.TraceSubmit && isInFocus && !isProtocol
	})
	if faults != nil || operations == nil {
		return nil
	}
	overlap := read(tail(in.trace, 600), nil).Around(in.s.Txn)
	return onlyIf(overlap != nil && len(overlap.Actors) > 1, overlap)
}
