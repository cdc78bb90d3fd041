package account

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// fault is a crash, a partition, a fault of a link, or the corruption of a record.
type fault struct {
	kind  faultKind
	event *event // its Seq is 0 if the trace has lost it
	end   *event // the restart or HEAL, or nil

	// corrupt is the record that a corruption has damaged or, of a crash, the corrupt record that the
	// restart has dropped.
	corrupt *record

	// The remaining fields describe a crash.
	isSyncFailure    bool
	precedesTxn      bool   // it happened before the transaction began
	hasEffect        bool   // the node had unfinished work for the transaction
	isRestartInDoubt bool   // the node restarted with a PREPARED record and no outcome
	situation        string // how far that work had come, as in "before it had voted"; may be ""
	restart          string // what the node did and found at its restart, as in "restarted in doubt"
}

type faultKind uint8

const (
	faultCrash faultKind = iota
	faultPartition
	faultDrop
	faultDelay
	faultCorruption
)

// isActiveAt reports whether the fault has begun before a sequence number, and has not ended by then.
func (f *fault) isActiveAt(seq uint64) bool {
	return f.event.Seq < seq && (f.end == nil || f.end.Seq >= seq)
}

// groupOf returns the side of a partition that a node is on.
func (f *fault) groupOf(node string) int {
	for i, group := range strings.Split(f.event.Says.Who, "|") {
		if slices.Contains(strings.Fields(group), node) {
			return i
		}
	}
	return -1
}

// separates reports whether the fault is a partition between two nodes. f may be nil.
func (f *fault) separates(a, b string) bool {
	return f != nil && f.kind == faultPartition && f.groupOf(a) != f.groupOf(b)
}

type link struct{ from, to string }

// network holds the faults that are in effect, and what is known of the Raft groups.
type network struct {
	partition *fault
	drops     map[link]*fault
	delays    map[link]*fault

	replicas  map[string][]string // by range
	elections map[string]election // by range: the latest
}

// election is the beginning of a leader's term.
type election struct {
	noOp      *engine.TraceView // the append of its first entry
	oldLeader string
}

func newNetwork() network {
	return network{
		drops:     map[link]*fault{},
		delays:    map[link]*fault{},
		replicas:  map[string][]string{},
		elections: map[string]election{},
	}
}

func (n *network) addReplicas(rng string, nodes ...string) {
	for _, node := range nodes {
		if !slices.Contains(n.replicas[rng], node) {
			n.replicas[rng] = append(n.replicas[rng], node)
		}
	}
}

func (h *history) addFault(kind faultKind, v *engine.TraceView) *fault {
	f := &fault{kind: kind, precedesTxn: !h.hasBegun || v.Seq == 0}
	f.event = &event{TraceView: v, kind: kindFault, fault: f}
	h.faults = append(h.faults, f)
	return f
}

func (f *fault) repair(v *engine.TraceView) {
	if f != nil && f.end == nil {
		f.end = &event{TraceView: v, kind: kindRepair, fault: f}
	}
}

// readFault reads a fault or its repair, and ignores any other event.
func (h *history) readFault(v *engine.TraceView) {
	from, to, _ := strings.Cut(v.Says.Who, " ")
	switch v.Event {
	case view.EventCrash:
		h.readCrash(v)
	case view.EventRecover:
		h.node(v.Node).crash.repair(v)
		if !h.hasBegun { // the trace of the transaction lacks the START record
			h.node(v.Node).crash = nil
		}
	case view.EventPartition:
		if old := h.network.partition; old != nil {
			old.repair(v)
		}
		h.network.partition = h.addFault(faultPartition, v)
	case view.EventDrop:
		h.network.drops[link{from, to}] = h.addFault(faultDrop, v)
	case view.EventDelay:
		delete(h.network.delays, link{from, to})
		if v.Says.Value != "0s" {
			h.network.delays[link{from, to}] = h.addFault(faultDelay, v)
		}
	case eventCorrupt:
		h.readCorruption(v)
	case view.EventHeal:
		h.network.partition.repair(v)
		h.network.partition = nil
		clear(h.network.drops)
		clear(h.network.delays)
	}
}

// causeOfLoss returns the partition or the DROP that has lost a message. A message that was dropped by
// its number is a fault of its own.
func (h *history) causeOfLoss(v *engine.TraceView) *fault {
	if h.network.partition.separates(v.Node, v.Peer) {
		return h.network.partition
	}
	if drop := h.network.drops[link{v.Node, v.Peer}]; drop != nil {
		return drop
	}
	return h.addFault(faultDrop, v)
}

func (h *history) readCrash(v *engine.TraceView) {
	n := h.node(v.Node)
	f := h.addFault(faultCrash, v)
	f.isSyncFailure = n.lastEvent != nil && n.lastEvent.What == engine.TraceSyncFailed
	if n.crash != nil && n.crash.restart == "" { // it crashed during its recovery
		n.crash.restart = "restarted"
	}
	n.crash = f
	if !h.hasBegun {
		return
	}
	h.describeCrash(f)
	for _, m := range h.messages {
		if m.to.node == v.Node && m.delivered == nil && m.failure == nil {
			h.fail(m, v, f)
		}
	}
	for _, r := range h.records {
		if r.Node == v.Node && r.isPending() {
			r.wasUnsynced = true
		}
	}
	h.loseLocks(v.Node, f.event)
	n.backup = nil
	n.lastInput = nil
	n.waiter = nil
	if c := &h.coordinator; v.Node == c.node && !c.isFinished {
		c.crash = f
		c.isWaiting = false
		if c.firstRequest == nil && !h.hasReportedCommit() {
			h.noteAbort(f.event)
		}
	}
}

// hasReportedCommit reports whether the client has been told that the transaction is committed.
func (h *history) hasReportedCommit() bool {
	answer := h.coordinator.lastAnswer
	return answer != nil && answer.Word == view.ReplyCommitted
}

// loseLocks notes that an event has taken the transaction's locks on a node, if it had any.
func (h *history) loseLocks(node string, cause *event) {
	n := h.node(node)
	if n.locks == 0 {
		return
	}
	n.locks = 0
	for _, p := range h.participantsOn(node) {
		if p.prepared == nil && p.learned == nil {
			p.lockLoss = cause
		}
	}
}

// readNewLeader reads the event that a range has a new leader, which is ready to serve.
func (h *history) readNewLeader(v *engine.TraceView) {
	p := h.byRange[v.Says.Who]
	won := h.network.elections[v.Says.Who]
	if p == nil || won.oldLeader == "" {
		return
	}
	old := won.oldLeader
	isMidProtocol := p.pending != nil || p.isInDoubt()
	hadLocks := h.node(old).locks > 0 || p.lockLoss != nil
	isLoggingOutcome := p.learned != nil && p.learned.rec != nil && p.learned.rec.isPending()
	isUnfinished := isMidProtocol || hadLocks || isLoggingOutcome
	h.settleEntries(p.rng, v.Node)
	if !isUnfinished && !h.hasParticipantInDoubt() {
		p.node = v.Node
		return
	}
	e := &event{TraceView: v, kind: kindNewLeader, fault: h.causeOfElection(old, v.Node)}
	e.order = won.noOp.Seq // it resends the range's messages before it announces that it leads
	h.newLeaders = append(h.newLeaders, e)
	if len(h.participantsOn(old)) == 1 {
		h.loseLocks(old, e)
	} else if h.node(old).locks > 0 && p.prepared == nil {
		p.lockLoss = e
	}
	h.locate(actor{v.Node, p.rng})
}

// causeOfElection returns the fault that ended the term of a leader, or nil if there is none.
func (h *history) causeOfElection(old, successor string) *fault {
	for _, f := range slices.Backward(h.faults) {
		isRelevant := f.end == nil || !f.precedesTxn
		isOwnCrash := f.kind == faultCrash && f.event.Node == old && isRelevant
		if isOwnCrash || (f.end == nil && f.separates(old, successor)) {
			return f
		}
	}
	return nil
}

func (h *history) hasParticipantInDoubt() bool {
	return slices.ContainsFunc(h.participants, (*participant).isInDoubt)
}

// quorumFaults returns the faults that leave a replicated range without a quorum just before a sequence
// number, or nil if it has one.
func (h *history) quorumFaults(rng string, seq uint64) (faults []*fault) {
	replicas := h.replicasOf(rng)
	if len(replicas) < 2 {
		return nil
	}
	live := slices.Clone(replicas)
	var partition *fault
	for _, f := range h.faults {
		switch {
		case !f.isActiveAt(seq):
		case f.kind == faultPartition:
			partition = f
		case f.kind == faultCrash && slices.Contains(live, f.event.Node):
			live = slices.DeleteFunc(live, func(node string) bool { return node == f.event.Node })
			faults = append(faults, f)
		}
	}
	largest := 0
	for _, a := range live {
		reached := slices.DeleteFunc(slices.Clone(live), func(b string) bool { return partition.separates(a, b) })
		largest = max(largest, len(reached))
	}
	if 2*largest > len(replicas) {
		return nil
	}
	if largest < len(live) {
		faults = append(faults, partition)
	}
	return faults
}

// replicasOf returns the nodes with a replica of a range: those that the trace shows, and those that
// have one now.
func (h *history) replicasOf(rng string) []string {
	if h.cluster != nil && !h.hasGroups {
		h.hasGroups = true
		for _, g := range h.cluster.Groups() {
			for _, replica := range g.Copies {
				h.network.addReplicas(g.Range, replica.Node)
			}
		}
	}
	return h.network.replicas[rng]
}
