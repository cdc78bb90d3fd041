package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file lists a node's roles in unfinished transactions, such as "T4 coordinator: votes 1/2".
// In an engine.TxnRoleView, Home is the coordinator's node, All counts the replies that it needs,
// and Yes those that it has.

// preparedTxn is a transaction that is prepared on a running node.
type preparedTxn struct {
	id          uint64
	coordinator string
	inDoubtOn   []string // the nodes on which it is blocked, or that cannot reach its coordinator
}

func (b *sceneBuilder) findPrepared() (txns []preparedTxn) {
	for _, summary := range b.summaries {
		for _, p := range summary.Parts {
			if p.Phase != view.PhasePrepared {
				continue
			}
			i := slices.IndexFunc(txns, func(t preparedTxn) bool { return t.id == p.Txn })
			if i < 0 {
				i = len(txns)
				txns = append(txns, preparedTxn{id: p.Txn, coordinator: p.Home})
			}
			isCutOff := summary.Node != p.Home && !b.c.Reaches(summary.Node, p.Home)
			if isCutOff || p.Stage == view.StageBlocked {
				txns[i].inDoubtOn = slices.Compact(append(txns[i].inDoubtOn, summary.Node))
			}
		}
	}
	return txns
}

func (b *sceneBuilder) isPrepared(txn uint64) bool {
	return slices.ContainsFunc(b.prepared, func(t preparedTxn) bool { return t.id == txn })
}

func (b *sceneBuilder) inDoubt(summary *nodeSummary, txn uint64) bool {
	prepared := find(b.prepared, func(t preparedTxn) bool { return t.id == txn })
	return slices.Contains(prepared.inDoubtOn, summary.Node)
}

// addRoles lists the transactions for which the node is coordinator or participant.
func (b *sceneBuilder) addRoles(n *scene.Node, summary *nodeSummary) {
	var roles []scene.Role
	numPreparedByTxn := map[uint64]int{}
	for _, p := range summary.Parts {
		if p.Coordinator {
			roles = append(roles, b.coordinatorRole(&p, summary))
		} else if !onlyHoldsOrAwaitsLocks(&p, summary) {
			role := b.participantRole(&p, summary)
			if p.Phase == view.PhasePrepared {
				b.maybeDescribePercolatorLock(&role, summary.Node, numPreparedByTxn[p.Txn])
				numPreparedByTxn[p.Txn]++
			}
			roles = append(roles, role)
		}
	}
	// A leader that has stepped down has no role in memory, but stays in doubt until it has a
	// successor.
	isOfSubject := func(r scene.Role) bool { return r.Txn == b.subject.ID }
	isReplicaInDoubt := b.c.Replicas() > 1 && b.subject.isInDoubtOn(summary.Node)
	if isReplicaInDoubt && !slices.ContainsFunc(roles, isOfSubject) {
		roles = append(roles, scene.Role{
			Txn:     b.subject.ID,
			Part:    scene.Participant,
			Phase:   scene.StatePrepared,
			Detail:  "no leader",
			InDoubt: true,
			Tone:    diagram.Doubt,
		})
	}
	slices.SortStableFunc(roles, func(x, y scene.Role) int {
		return b.rankOfRole(x, summary) - b.rankOfRole(y, summary)
	})
	// A node that is down has no roles in memory, but its participants know that it coordinates.
	for _, t := range b.prepared {
		if summary.State == view.NodeDown && t.coordinator == summary.Node {
			role := scene.Role{Txn: t.id, Part: scene.Coordinator, Tone: diagram.Bad}
			roles = append(roles, role)
		}
	}
	n.Roles = firstN(roles, maxRoles)
	n.RolesHidden = len(roles) - len(n.Roles)
}

// addVotes notes which of the prepared participants have voted. That takes a search of the trace
// for each, which is too slow for the frames of a LOAD.
func (b *sceneBuilder) addVotes(s *scene.Scene) {
	if b.isLoadRunning {
		return
	}
	votes := map[scene.Voter]bool{}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		for _, r := range n.Roles {
			if r.Phase == scene.StatePrepared {
				votes[scene.Voter{Node: n.Name, Txn: r.Txn}] = b.model(r.Txn).hasVoted(n.Name)
			}
		}
	}
	s.Step.Facts.HasVotedYes = votes
}

// onlyHoldsOrAwaitsLocks reports whether a participant only holds locks, or waits for one on its
// card. It then needs no role, because the card's list of locks shows it.
func onlyHoldsOrAwaitsLocks(p *engine.TxnRoleView, summary *nodeSummary) bool {
	isAwaited := func(l engine.LockView) bool {
		return slices.Contains(l.Waiters, phrase.Txn(p.Txn))
	}
	isQueued := p.Phase == view.PhaseWaiting && slices.ContainsFunc(summary.Locks, isAwaited)
	return p.Phase == view.PhaseHoldingLocks || isQueued
}

// rankOfRole returns the sort key of a role. A card may have room for only the first roles.
func (b *sceneBuilder) rankOfRole(r scene.Role, summary *nodeSummary) int {
	const inFocus, waiting, working, open = 0, 1, 2, 3
	isOfRole := func(p engine.TxnRoleView) bool {
		return p.Txn == r.Txn && p.Coordinator == (r.Part == scene.Coordinator)
	}
	switch {
	case slices.Contains(b.focus.Txns, r.Txn):
		return inFocus
	case r.InDoubt, r.IsLock && b.inDoubt(summary, r.Txn):
		// A Percolator lock never has InDoubt set.
		return waiting
	}
	switch find(summary.Parts, isOfRole).Phase {
	case view.PhaseWaiting, view.PhaseAwaitingDecision, view.PhaseCommitWait,
		view.PhaseQuerying, view.PhaseNotifyingAbort:
		// An abort deserves a row as much as a wait.
		return waiting
	case view.PhaseActive:
		return open
	}
	return working
}

func (b *sceneBuilder) coordinatorRole(p *engine.TxnRoleView, summary *nodeSummary) scene.Role {
	phase := coordinatorPhases[p.Phase]
	r := scene.Role{
		Txn: p.Txn, Part: scene.Coordinator,
		Phase: cmp.Or(phase.name, p.Phase), Detail: phase.remark,
		Tone: scene.CoordinatorTones[p.Phase],
	}
	switch p.Phase {
	case view.PhaseActive:
		r.Unsent = b.formatBufferedWrites(p)
		t := b.txnView(p.Txn)
		hasSnapshot := p.Snapshot != 0
		readsBeforeBegin := p.Snapshot < t.StartTS
		if hasSnapshot && (readsSnapshot(t) || readsBeforeBegin) {
			r.Phase = "open, snapshot " + timestamp.Format(p.Snapshot)
		}
	case view.PhaseVoting:
		r.IsVoting = true
		r.Phase = fmt.Sprintf("votes %d/%d", p.Yes, p.All)
		r.Detail = b.describeAwaited(p, summary)
	case view.PhasePrecommitting:
		r.Phase, r.Detail = fmt.Sprintf("precommit acks %d/%d", p.Yes, p.All), b.describeAwaited(p, summary)
	case view.PhaseOnePhase, view.PhaseValidating:
		r.Detail = b.describeAwaited(p, summary)
	case view.PhaseNotifyingAbort:
		// Yes includes the participants that have voted no, which send no ACK.
		r.Detail = "needs " + phrase.Count(p.All-p.Yes, "ACK")
	case view.PhaseNotifying:
		r.Phase = "committed " + timestamp.Format(p.CommitTS)
		r.Detail = fmt.Sprintf("acks %d/%d", p.Yes, p.All)
	case view.PhaseQuerying:
		// The coordinator asks for an outcome that it does not know.
		if others := summary.othersOf(p.Missing); len(others) > 0 {
			r.Detail = "asks " + strings.Join(others, ", ")
		}
	case view.PhaseCommitWait:
		// The coordinator delays its reply until the commit timestamp has certainly passed in
		// true time.
		r.Detail = rafttable.FormatLeft(p.CommitWait)
		// The time that is left matters more than the uncertainty limit.
		return r
	}
	// With skewed clocks, a version up to this timestamp may precede the transaction.
	if p.UncertaintyLimit != 0 {
		r.Detail = "uncertain to " + timestamp.Format(p.UncertaintyLimit)
	}
	return r
}

// readsSnapshot reports whether all reads of a transaction are as of its start.
func readsSnapshot(t engine.TxnView) bool {
	return t.Mode != view.ModeLocking && t.Isolation != engine.ReadCommitted.String()
}

// formatBufferedWrites formats the writes buffered at the coordinator: "bob=3 joe deleted".
func (b *sceneBuilder) formatBufferedWrites(p *engine.TxnRoleView) string {
	var text []string
	for _, w := range p.Unsent {
		w = b.abridge(w, p.Txn)
		if w.Deleted {
			text = append(text, formatData(w.Key)+" deleted")
		} else {
			text = append(text, formatData(w.Key)+"="+formatValue(w.Value, maxTextLen))
		}
	}
	if p.MoreUnsent > 0 {
		text = append(text, fmt.Sprintf("and %d more", p.MoreUnsent))
	}
	return strings.Join(text, " ")
}

// describeAwaited names the other nodes whose replies a coordinator lacks, or returns "". If its request
// waits for a lock on its own node, the transactions that block it take the place of that node.
func (b *sceneBuilder) describeAwaited(coordinator *engine.TxnRoleView, summary *nodeSummary) string {
	var blockers []uint64
	for _, p := range summary.Parts {
		if p.Txn == coordinator.Txn && p.Phase == view.PhaseWaiting {
			blockers = append(blockers, p.Holders...)
		}
	}
	slices.Sort(blockers)
	awaited := slices.Clone(coordinator.Missing)
	if i := slices.Index(awaited, summary.Node); i >= 0 && len(blockers) > 0 {
		awaited = slices.Replace(awaited, i, i+1, b.names(slices.Compact(blockers))...)
	}
	awaited = summary.othersOf(awaited)
	if len(awaited) == 0 {
		return ""
	}
	return "waits for " + strings.Join(awaited, ", ")
}

func (b *sceneBuilder) participantRole(p *engine.TxnRoleView, summary *nodeSummary) scene.Role {
	r := scene.Role{Txn: p.Txn, Part: scene.Participant}
	switch p.Phase {
	case view.PhasePrepared:
		r.Phase = "PREPARED"
		// A prepared participant has a commit timestamp only from the PRECOMMIT of three-phase
		// commit.
		if p.CommitTS != 0 {
			r.Phase = "PRECOMMITTED"
		}
		if b.inDoubt(summary, p.Txn) {
			b.describeDoubt(&r, p, summary.Node)
		}
	case view.PhaseWaiting:
		r.Phase, r.Tone = "waits for "+strings.Join(b.names(p.Holders), ", "), diagram.Doubt
		r.Detail = p.Request + " " + formatData(p.Key)
	}
	return r
}

// describeDoubt says how long a transaction has been in doubt, and which stage of the termination
// protocol the participant has reached.
func (b *sceneBuilder) describeDoubt(r *scene.Role, p *engine.TxnRoleView, node string) {
	stages := map[string]string{
		view.StageAskingCoordinator: "asks " + p.Home,
		view.StageAskingPeers:       "asks peers",
		view.StageBlocked:           "blocked",
		view.StageLeading:           "takes over",
		view.StageFollowing:         "follows peer",
	}
	// With replication, a participant asks no peers, but the one range that records the decision.
	if b.c.Replicas() > 1 {
		stages[view.StageAskingPeers] = "asks for outcome"
	}
	if p.Home == node {
		delete(stages, view.StageAskingCoordinator)
	}
	r.Stage = stages[p.Stage]
	r.InDoubt = true
	r.Tone = diagram.Doubt
	r.Detail = "in doubt"
	// Since is -1 if it is unknown.
	if since := time.Duration(b.now - p.Since); p.Since >= 0 && since > 0 {
		r.Detail += " " + phrase.Duration(since)
	}
	if r.Stage != "" {
		r.Detail += ", " + r.Stage
	}
}

// maybeDescribePercolatorLock rewords a prepared participant if it uses Percolator. A transaction
// has one role and one lock in each range that it has prepared on the node, and the two lists are
// paired by position. numEarlier is the position of r.
func (b *sceneBuilder) maybeDescribePercolatorLock(r *scene.Role, node string, numEarlier int) {
	var locks []engine.PercolatorLockView
	for _, l := range b.percolatorLocks {
		if l.Txn == r.Txn && l.Node == node {
			locks = append(locks, l)
		}
	}
	if numEarlier >= len(locks) {
		// The transaction uses another protocol.
		return
	}
	l := locks[numEarlier]
	r.Phase, r.Detail = "secondary lock", "ttl "+rafttable.FormatLeft(l.TTL)
	// Any reader can resolve the lock from the primary.
	r.InDoubt = false
	r.IsLock = true
	if l.IsPrimary {
		r.Phase = "primary lock"
	}
	// TTL is the time that is left.
	if l.TTL == 0 {
		r.Detail = "expired"
	}
}

func (b *sceneBuilder) usesPercolator(txn uint64) bool {
	return slices.ContainsFunc(b.percolatorLocks, func(l engine.PercolatorLockView) bool {
		return l.Txn == txn
	})
}
