package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/routing"
	"conclave/engine/internal/sim"
)

// router sends a node's requests along its cached routes while the range directory is placed, and
// searches for a range's leader when a route fails (rules X2 to X4 in protocol.md).
//
// It keeps no request. One that cannot be sent, or comes back, stays pending at its coordinator,
// which resends it when the router has a new target, as it does after an election (rule Q9).
type router struct {
	host  host // owns the timers
	cache routing.Cache
}

// router returns the node's router. It starts with an empty cache after each crash.
func (n *Node) router() *router {
	if n.routing == nil {
		n.routing = new(router)
		n.routing.host = host{node: n, machine: n.routing, Box: newOutbox}
	}
	return n.routing
}

// CachedRoutes returns the entries of the node's routing cache, in key order.
func (n *Node) CachedRoutes() []*routing.Entry {
	if n.routing == nil {
		return nil
	}
	return n.routing.cache.Entries()
}

// NeedsDirectory reports whether the node lacks a current route to a range, and cannot reach the
// placed directory to get one.
func (n *Node) NeedsDirectory(id base.RangeID) bool {
	w := n.world
	at := w.Services.DirectoryNode
	if at == 0 || n.routing == nil || w.Nodes[at].State != Down && !w.Sim.Partitioned(n.ID, at) {
		return false
	}
	e := n.routing.cache.Get(id)
	return e != nil && e.Leader != w.Shared.Directory.NodeOf(id)
}

// HasRoute reports whether the node can address a range without the placed directory.
func (n *Node) HasRoute(id base.RangeID) bool {
	if n.routing == nil {
		return false
	}
	e := n.routing.cache.Get(id)
	return e != nil && e.Leader == n.world.Shared.Directory.NodeOf(id)
}

func (r *router) copyDirectory() {
	w := r.host.node.world
	for _, d := range w.Shared.Directory.All() {
		hint := w.hintOf(d.ID)
		r.cache.Learn(&hint)
	}
}

// route returns the node to which a request goes. After a miss it returns 0, and asks the
// directory.
func (r *router) route(m msg.Message) base.NodeID {
	e := r.cache.EntryFor(m.Head().Range, r.host.node.world.Shared.Directory)
	switch {
	case e.Target == 0:
		r.countRefusal(m)
		r.lookUp(e, m.Head().Txn)
	case !e.Timer.Running:
		r.startTimer(e)
	}
	return e.Target
}

// countRefusal tells a request's coordinator that this copy of it has had no effect.
func (r *router) countRefusal(m msg.Message) {
	if t := r.host.node.Coordinator(m.Head().Txn); t != nil {
		t.HandleNoLeader(m)
	}
}

func (r *router) startTimer(e *routing.Entry) {
	e.Timer.Running = true
	timeout := r.host.node.world.Shared.Settings.Inquiry
	r.host.SetTimer(&e.Timer, 0, uint64(e.Addr.Range), timeout, effect.Background)
}

func (r *router) stopTimer(e *routing.Entry) {
	if e.Timer.Running {
		e.Timer.Running = false
		r.host.StopTimer(&e.Timer)
	}
}

// lookUp asks the directory about a range, unless a LOOKUP is in flight. txn is for the trace.
func (r *router) lookUp(e *routing.Entry, txn base.TxnID) {
	if e.State == routing.LookingUp {
		return
	}
	n := r.host.node
	e.State = routing.LookingUp
	r.startTimer(e)
	m := new(msg.Lookup)
	m.Txn, m.Range, m.Node = txn, e.Addr, n.ID
	n.world.Counters.Lookups++
	n.send(m, n.world.exec.priority.Background)
}

// failOver gives up on the node from. It tries the next cached replica, or else the directory.
func (r *router) failOver(e *routing.Entry, from base.NodeID, txn base.TxnID) {
	switch {
	case from != e.Target || e.State == routing.LookingUp: // the search has moved on already
	case e.TryNext():
		r.resend(e)
	default:
		r.lookUp(e, txn)
	}
}

// resend makes the coordinators that wait for e's range send their requests again.
func (r *router) resend(e *routing.Entry) {
	e.State = routing.Sending
	r.stopTimer(e)
	id := e.Addr.Range
	r.eachWaiter(id, func(t *Txn, l *effect.List) { t.HandleNewLeader(id, l) })
}

// eachWaiter schedules a step of each coordinator that has a routed request pending at a range.
func (r *router) eachWaiter(id base.RangeID, step func(*Txn, *effect.List)) {
	for _, h := range r.host.node.coordinatorHosts() {
		if t := h.coordinator; t.AwaitsRoutedReply(id) {
			h.deferStep(func(l *effect.List) { step(t, l) })
		}
	}
}

// giveUp ends a search that has found no leader. Requests whose keys have turned out to be in other
// ranges go there. The rest fail if waiting cannot help: the only replica is down, or there is no
// route and the directory is down. Otherwise they are resent later.
func (r *router) giveUp(e *routing.Entry, directoryIsDown bool) {
	w, id := r.host.node.world, e.Addr.Range
	reason := msg.Reason{Code: msg.Refused, Range: id}
	switch {
	case e.Leader == 0 && directoryIsDown:
		reason.Node = w.Services.DirectoryNode
	case e.LeaderIsDown && !w.Shared.Settings.Replicated:
		reason.Node = e.Leader
	}
	e.BackOff()
	r.startTimer(e)
	r.eachWaiter(id, func(t *Txn, l *effect.List) {
		if !t.Reroute(id, l) && reason.Node != 0 {
			t.HandleNoRoute(reason, l)
		}
	})
}

// handleReply is called with each reply from a range's leader, before its coordinator gets it.
func (r *router) handleReply(m msg.Message, from base.NodeID) {
	if e := r.cache.Get(m.Head().Range.Range); e != nil && e.Target == from {
		e.Confirm()
		r.stopTimer(e)
	}
	if wrong, ok := m.(*msg.WrongRange); ok {
		r.host.node.world.Counters.Redirects++
		for i := range wrong.Hints {
			r.learn(&wrong.Hints[i])
		}
	}
}

// learn merges a hint into the cache. If that gives the range a new target, it resends the range's
// requests and returns true.
func (r *router) learn(h *msg.Hint) bool {
	redirected := r.cache.Learn(h)
	if redirected {
		r.resend(r.cache.Get(h.Addr.Range))
	}
	return redirected
}

// handleRedirect follows a redirect. The coordinator never sees one: it would divide its keys anew,
// although the leader may have committed another copy of the request.
func (r *router) handleRedirect(m *msg.Redirect, event *sim.Event) {
	r.host.node.world.Counters.Redirects++
	if m.RefusedOnePhase && !event.IsDuplicated() {
		refused := new(msg.OnePhase)
		refused.Header = m.Header
		r.countRefusal(refused)
	}
	if e := r.cache.Get(m.Range.Range); e != nil && !r.learn(&m.Hint) {
		r.failOver(e, event.From, m.Txn)
	}
}

func (r *router) handleLookupReply(m *msg.LookupReply) {
	if r.learn(&m.Hint) {
		return
	}
	switch e := r.cache.Get(m.Range.Range); {
	case e == nil || e.State != routing.LookingUp:
	case e.TryLeader(&m.Hint):
		r.resend(e)
	default:
		r.giveUp(e, false)
	}
}

// handleRefusal handles a request or a LOOKUP whose destination is down.
func (r *router) handleRefusal(event *sim.Event) {
	r.countRefusal(event.Msg)
	head := event.Msg.Head()
	_, isLookup := event.Msg.(*msg.Lookup)
	switch e := r.cache.Get(head.Range.Range); {
	case e == nil:
	case !isLookup:
		e.LeaderIsDown = e.LeaderIsDown || event.From == e.Leader && !event.IsRejected()
		r.failOver(e, event.From, head.Txn)
	case e.State == routing.LookingUp:
		r.giveUp(e, true)
	}
}

// HandleTimer handles the timer of the route to range arg.
func (r *router) HandleTimer(_ uint8, arg uint64, _ *effect.List) {
	e := r.cache.Get(base.RangeID(arg))
	if e == nil {
		return
	}
	e.Timer.Running = false
	switch e.State {
	case routing.Sending:
		r.failOver(e, e.Target, 0)
	case routing.LookingUp:
		r.giveUp(e, false)
	case routing.BackingOff:
		r.resend(e)
	}
}

// A router is a stateMachine only for its timers: its messages go to the methods above.

func (*router) Receive(msg.Message, *effect.List)       {}
func (*router) HandleRefused(msg.Message, *effect.List) {}
func (*router) Resend(*effect.List)                     {}
