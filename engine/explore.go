package engine

import (
	"slices"

	"conclave/engine/internal/transition"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// This file is the interface for the model checker (package repl/explore), which runs a script in
// every order of its events. Normally the cluster chooses the next event by virtual time. After
// SetAuto(false) it runs none by itself, and the model checker chooses each one with
// Explorer.Apply.
type (
	// Transition is one event that can happen next. [view.Transition] has the fields.
	Transition = view.Transition
	// TransitionKind says what a Transition does: deliver a message, fire a timer, and so on.
	// [view.TransitionKind] has the values.
	TransitionKind = view.TransitionKind
	// PendingInput lists the statements that clients have yet to submit and the faults that may
	// still be injected. The cluster cannot know them, so the model checker supplies them.
	// [view.PendingInput] has the fields.
	PendingInput = view.PendingInput
	// KeyAccess is a span of keys that one of those future statements will read or write.
	// [view.KeyAccess] has the fields.
	KeyAccess = view.KeyAccess
	// Fingerprint is a hash of a state. The model checker uses it to recognize a visited state.
	// [view.Fingerprint] has the definition.
	Fingerprint = view.Fingerprint
	// ClientState is the part of a state that lies outside the cluster: each client's position in
	// its script, its open transaction, and the results that it has received. [view.ClientState]
	// has the fields.
	ClientState = view.ClientState
)

// The kinds of Transition.
const (
	TransitionDeliver = view.TransitionDeliver
	TransitionDrop    = view.TransitionDrop
	TransitionDup     = view.TransitionDup  // duplicates a message
	TransitionStep    = view.TransitionStep // a node's local event; see Cluster.StepNode
	TransitionTimer   = view.TransitionTimer
	TransitionKill    = view.TransitionKill
	TransitionRecover = view.TransitionRecover
)

// Explorer is a Cluster with a different method set: the methods that only a model checker needs.
type Explorer Cluster

// Explorer returns the methods of c that only a model checker needs.
func (c *Cluster) Explorer() *Explorer { return (*Explorer)(c) }

func (e *Explorer) cluster() *Cluster { return (*Cluster)(e) }

// Transitions returns the events that can happen next: a message between two nodes arrives, a log
// sync completes, or a timer fires. The caller adds faults itself, and must have called
// RunImmediate first.
//
// Timers exist to retransmit or give up when a reply does not come. To keep the number of states
// small, a timer is listed only if the reply that it waits for can no longer arrive, because a
// message was lost or a node is unreachable.
func (e *Explorer) Transitions() []Transition {
	defer lock(e.cluster()).Unlock()
	return transition.List(schedOf(e.cluster()))
}

// Oldest returns the delivery or sync of Transitions that has been pending for the longest time.
func (e *Explorer) Oldest() (oldest Transition, found bool) {
	defer lock(e.cluster()).Unlock()
	return transition.Oldest(schedOf(e.cluster()))
}

// Apply performs a transition.
func (e *Explorer) Apply(t Transition) error {
	defer lock(e.cluster()).Unlock()
	return transition.Apply(schedOf(e.cluster()), t)
}

// RunImmediate runs the events whose order the model checker does not vary, and returns them: a
// node's messages to itself, Raft messages, and the refusals of messages sent to a node that is
// down.
//
// It also completes a log sync that no message or reply is waiting for, if mayCrash is false for
// its node: only a crash could reveal whether that sync had happened. The same goes for the steps
// of a checkpoint. In a replicated cluster it completes every sync.
func (e *Explorer) RunImmediate(mayCrash func(node string) bool) []Transition {
	defer lock(e.cluster()).Unlock()
	return transition.RunImmediate(schedOf(e.cluster()), mayCrash)
}

// StepNode runs a node's next local event. That is either the completion of its log sync, or a
// refusal: the notice that a message which it sent was not delivered, because the receiver is down.
func (c *Cluster) StepNode(name string) (StepView, error) {
	defer lock(c).Unlock()
	return transition.StepNode(schedOf(c), name)
}

// StepTimer fires the first timer that a node has set for a transaction. timeout is the name of the
// timer's setting: vote-timeout, inquiry or lock-lease.
func (c *Cluster) StepTimer(name, timeout string, txn uint64) (StepView, error) {
	defer lock(c).Unlock()
	return transition.StepTimer(schedOf(c), name, timeout, txn)
}

// OnPoint calls fn whenever a node reaches a crash point, a named place in the protocol at which
// KillAt can crash it. fn receives the value of ExternalEffects at that moment. A nil fn removes
// the callback.
func (e *Explorer) OnPoint(fn func(node, point string, externalEffects uint64)) {
	defer lock(e.cluster()).Unlock()
	transition.OnPoint(schedOf(e.cluster()), fn)
}

// ExternalEffects returns a counter of the actions of nodes that would survive their crash:
// messages to other nodes, replies to clients, log records, and calls of the timestamp oracle. If
// the counter is the same at two crash points of a node, a crash at either leads to the same state.
func (e *Explorer) ExternalEffects() uint64 {
	defer lock(e.cluster()).Unlock()
	return transition.ExternalEffects(schedOf(e.cluster()))
}

// ChooseTails lets fn decide what a crash does to the tail of a log, the records that are appended
// but not yet synced. fn receives their number and returns how many survive. Without it, the
// cluster's seeded random source decides.
func (e *Explorer) ChooseTails(fn func(unsynced int) (kept int)) {
	defer lock(e.cluster()).Unlock()
	worldOf(e.cluster()).ChooseTail = fn
}

// HadUnsyncedTail reports whether any node has crashed with unsynced log records.
func (e *Explorer) HadUnsyncedTail() bool {
	defer lock(e.cluster()).Unlock()
	return len(worldOf(e.cluster()).TailCuts) > 0
}

// SeedForTails returns the smallest seed with which the random source would have made the same
// choices as the ChooseTails callback has made so far. A script can then reproduce those crashes
// with that seed alone. It returns an error if none of the first few million seeds does.
func (e *Explorer) SeedForTails() (seed uint64, err error) {
	defer lock(e.cluster()).Unlock()
	return transition.SeedForTails(schedOf(e.cluster()))
}

// Independent returns the enabled transitions whose order does not matter. A transition is
// independent if no other event can disable it, and running it before or after any other event
// leads to the same state. That includes the future events described by pending. The model checker
// may perform such a transition first and skip the other orders (partial-order reduction).
func (e *Explorer) Independent(pending *PendingInput) []Transition {
	defer lock(e.cluster()).Unlock()
	return slices.Collect(func(yield func(Transition) bool) {
		transition.Independent(schedOf(e.cluster()), pending, yield)
	})
}

// FirstIndependent returns the first result of Independent, if there is one.
func (e *Explorer) FirstIndependent(pending *PendingInput) (first Transition, found bool) {
	defer lock(e.cluster()).Unlock()
	transition.Independent(schedOf(e.cluster()), pending, func(t Transition) bool {
		first, found = t, true
		return false
	})
	return first, found
}

// OpIndependent reports whether submitting op in transaction id would be an independent transition
// (see Independent). It is false unless the transaction is open and has no operation in progress.
func (e *Explorer) OpIndependent(id uint64, op Op, pending *PendingInput) bool {
	defer lock(e.cluster()).Unlock()
	return clientsOf(e.cluster()).IsIndependent(id, op, pending)
}

// TrackReadOnly starts recording which transactions only read. Two such transactions cannot affect
// each other, so Fingerprinter.Of can then ignore which of them began first.
func (e *Explorer) TrackReadOnly() {
	defer lock(e.cluster()).Unlock()
	clientsOf(e.cluster()).ReadOnlyTxns.Enabled = true
}

// Reduce tells the cluster what the model checker guarantees about the rest of a run, so that it
// can offer fewer transitions and give more states the same fingerprint. It does nothing if ranges
// are replicated, if garbage collection is on, or unless the history is recorded and TrackReadOnly
// has been called.
func (e *Explorer) Reduce(r tooling.Reductions) {
	defer lock(e.cluster()).Unlock()
	settings := worldOf(e.cluster()).Shared.Settings
	clients := clientsOf(e.cluster())
	if settings.KeepVersions && !settings.Replicated && clients.History.IsEnabled() &&
		clients.ReadOnlyTxns.Enabled {
		worldOf(e.cluster()).Reductions = r
	}
}

// NeedsProbes reports whether deadlock probes are being skipped although one might find a cycle.
// The search must then start again without Reductions.SkipProbes.
func (e *Explorer) NeedsProbes() bool {
	defer lock(e.cluster()).Unlock()
	return worldOf(e.cluster()).Reductions.SkipProbes && worldOf(e.cluster()).NeedsProbes()
}

// HasFailed reports whether the open transaction id has been aborted or has lost its coordinator,
// so that its remaining operations fail without reaching any node.
func (e *Explorer) HasFailed(id uint64) bool {
	defer lock(e.cluster()).Unlock()
	return clientsOf(e.cluster()).HasFailed(id)
}

// Fingerprinter computes fingerprints. It reuses its buffers between calls.
type Fingerprinter struct {
	state any // a *transition.Fingerprinter, once it has been used; see Cluster
	// KeepsReadOnlyOrder makes the order among read-only transactions part of a fingerprint.
	KeepsReadOnlyOrder bool
	// KeepsEventOrder makes the order of the pending messages and syncs part of a fingerprint. A
	// search that calls Explorer.Oldest needs that.
	KeepsEventOrder bool
}

func fingerprinterOf(f *Fingerprinter) *transition.Fingerprinter {
	if f.state == nil {
		f.state = new(transition.Fingerprinter)
	}
	return f.state.(*transition.Fingerprinter)
}

// Of returns the fingerprint of a cluster and its clients. It is valid only with SetAuto(false).
// States that will behave alike should get the same fingerprint, so Of leaves out:
//
//   - the virtual time;
//   - the numbers of events, messages and transactions, of which it keeps only the order;
//   - the order among read-only transactions, after TrackReadOnly and unless f.KeepsReadOnlyOrder;
//   - the log of a live node for which mayCrash is false, because only recovery reads a log.
func (f *Fingerprinter) Of(
	c *Cluster, clients ClientState, mayCrash func(node string) bool,
) Fingerprint {
	defer lock(c).Unlock()
	s := transition.State{
		Scheduler: schedOf(c), ReadOnly: &clientsOf(c).ReadOnlyTxns, Users: &clients,
		MayCrash: mayCrash, Clients: clientsOf(c).AppendState,
		Histories: clientsOf(c).History.EachTxn, KeepsEventOrder: f.KeepsEventOrder,
	}
	if f.KeepsReadOnlyOrder {
		s.ReadOnly = nil
	}
	return fingerprinterOf(f).Fingerprint(&s)
}

// Omitted counts the parts of the history that the last fingerprint left out, because their checks
// are final (see Reduce). If a transition increases the count, the model checker must
// check the new state even if its fingerprint is known.
func (f *Fingerprinter) Omitted() int { return fingerprinterOf(f).Omitted }
