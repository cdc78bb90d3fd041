package raft

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
)

// leaderState is the volatile state of a leader. It is reset after each election.
type leaderState struct {
	peers      []progress
	noOpIndex  uint64 // the index of this term's no-op entry (rule Q5)
	transferee transferee
	// broadcastIndex is the last index at the latest broadcast. A peer that is sent one of those
	// entries later has missed it. Only the trace depends on it.
	broadcastIndex uint64

	// ReadIndex (rule Q6): the leader confirms its leadership in numbered rounds of heartbeats. At
	// most one round is in flight.
	readRound      uint64 // the latest round started
	confirmedRound uint64 // the latest round acknowledged by a quorum
	readPending    bool   // a read is waiting for the next round
}

// progress is the leader's view of one peer. The paper's nextIndex is sent+1, and its matchIndex is
// match.
type progress struct {
	node            base.NodeID
	isVoter         bool
	sent, match     uint64 // the last index sent, and the last known to be durable there
	sentCommit      uint64 // the last commit index sent
	sentRound       uint64 // the last ReadIndex round sent
	ackedRound      uint64 // the last ReadIndex round acknowledged
	uninitialized   bool   // the peer has no state and needs a snapshot
	pendingSnapshot bool   // a snapshot is in flight
	transferFailed  bool   // a leadership transfer to the peer timed out, and it has not replied since
	liveness
}

func (r *Raft) progressOf(n base.NodeID) *progress {
	for i := range r.leaderState.peers {
		if p := &r.leaderState.peers[i]; p.node == n {
			return p
		}
	}
	return nil
}

// rebuildProgress makes the list of peers match the configuration. A learner is added only once the
// entry that names it is committed, so that the snapshot it receives lists it as a member.
func (r *Raft) rebuildProgress() {
	var peers []progress
	for _, n := range r.members.All() {
		if n == r.Node || !r.members.IsVoter(n) && !r.committedMembers.Has(n) {
			continue
		}
		p := progress{node: n, sent: r.lastIndex(), uninitialized: !r.members.IsVoter(n)}
		if known := r.progressOf(n); known != nil {
			p = *known
		}
		p.isVoter = r.members.IsVoter(n)
		peers = append(peers, p)
	}
	r.leaderState.peers = peers
}

// Propose appends rec to the leader's log and returns its index. The caller must not modify rec
// afterwards. The WAL write and the messages go to out as effects, for the caller to perform.
func (r *Raft) Propose(rec wal.Record, out *effect.List) uint64 {
	e := slab.New(&r.entrySlab)
	e.Range, e.Term, e.Index, e.Commit, e.Record = r.Range, r.term, r.lastIndex()+1, r.commit, rec
	r.appendEntry(e)
	r.Persist(e, out)
	if out.EmitPoints {
		out.Point(crashpoint.EntryAppended, rec.TxnID())
	}
	return e.Index
}

// ReadIndex registers a read and returns the round that must be confirmed before it is answered
// (thesis §6.4; rule Q6). This is never the round in flight, whose acknowledgements may predate the
// read.
func (r *Raft) ReadIndex() (round uint64) {
	r.leaderState.readPending = true
	return r.leaderState.readRound + 1
}

// WillStartReadRound reports whether the next Flush starts a ReadIndex round.
func (r *Raft) WillStartReadRound() bool {
	return r.leaderState.readPending && r.leaderState.confirmedRound == r.leaderState.readRound
}

// LatestRound returns the latest ReadIndex round that has been started.
func (r *Raft) LatestRound() uint64 { return r.leaderState.readRound }

// ConfirmedRound returns the latest ReadIndex round that a quorum has acknowledged.
func (r *Raft) ConfirmedRound() uint64 { return r.leaderState.confirmedRound }

// broadcast sends each peer the entries, commit index and ReadIndex round that it has not been
// sent. An unreachable peer is sent a message only if it has acknowledged everything sent before,
// so it gets a single attempt.
func (r *Raft) broadcast(out *effect.List) {
	l, last := &r.leaderState, r.lastIndex()
	if r.WillStartReadRound() {
		l.readRound, l.readPending = l.readRound+1, false
		r.maybeConfirmRound(out)
	}
	peers := l.peers
	for i := range peers {
		p := &peers[i]
		needsReply := p.sent < last || p.sentRound < l.readRound || p.uninitialized
		if !needsReply && p.sentCommit == r.commit || p.pendingSnapshot {
			continue
		}
		if !p.unreachable || p.sent == p.match && p.sentRound == p.ackedRound && !p.uninitialized {
			r.sendAppend(p, needsReply, out)
		}
	}
	l.broadcastIndex = last
	if l.transferee.node != 0 {
		r.sendTimeoutNow(out)
	}
}

// sendAppend sends p its unsent entries and the commit index, or a snapshot if those entries are
// compacted. The leader does not wait for its own sync, which counts toward the quorum like any
// follower's (thesis §10.2.1; rule Q2).
func (r *Raft) sendAppend(p *progress, needsReply bool, out *effect.List) {
	if p.uninitialized || p.sent < r.compacted.Index {
		r.sendSnapshot(p, out)
		return
	}
	m := slab.New(&r.arena.appends)
	r.address(&m.Envelope, p.node)
	m.PrevLog = r.entryID(p.sent)
	m.LeaderCommit, m.Compacted = r.commit, r.compacted.Index
	m.ReadRound, m.NeedsReply = r.leaderState.readRound, needsReply
	if p.sent < r.lastIndex() {
		m.Entries = slices.Clip(r.entriesAfter(p.sent))
		m.Txn = m.Entries[len(m.Entries)-1].TxnID()
		m.MissedIndex = r.leaderState.broadcastIndex
	}
	p.sent, p.sentCommit, p.sentRound = r.lastIndex(), r.commit, r.leaderState.readRound
	out.Send(m)
}

// sendSnapshot sends p the state machine as of the commit index (Raft §7; rule Q10).
func (r *Raft) sendSnapshot(p *progress, out *effect.List) {
	at := r.entryID(r.commit)
	m := &InstallSnapshot{Snapshot: &wal.Snapshot{
		Range: r.Range, Term: at.Term, Index: at.Index, Members: r.committedMembers,
		State: r.machine.Snapshot(),
	}}
	r.address(&m.Envelope, p.node)
	p.sent, p.sentCommit, p.sentRound = at.Index, at.Index, p.ackedRound
	p.uninitialized, p.pendingSnapshot = false, true
	out.Send(m)
	if p.node == r.members.To {
		out.Point(crashpoint.MoveSnapshot, 0)
	}
}

// handleAppendEntriesReply updates the sender's progress, and advances the commit index and the
// ReadIndex round if it can. After a rejection the next Flush retries from an earlier index.
func (r *Raft) handleAppendEntriesReply(m *AppendEntriesReply, out *effect.List) {
	p := r.progressOf(m.From)
	if p == nil || m.Term != r.term {
		return
	}
	switch {
	case !m.Reject:
		if p.pendingSnapshot && m.Index >= p.sent {
			p.pendingSnapshot = false
		}
		if m.Index > p.match {
			p.match, p.sent = m.Index, max(p.sent, m.Index)
			r.maybeCommit(out)
			if p = r.progressOf(m.From); p == nil { // a configuration change removed the peer
				return
			}
		}
	// The remaining cases are rejections. One that precedes a snapshot in flight is obsolete.
	case p.pendingSnapshot:
	case m.Uninitialized:
		p.uninitialized = true
	// The logs differ after the known match, so retry from the hint in the reply.
	case m.RejectedIndex > p.match:
		p.sent = min(p.sent, max(p.match, m.Index))
	case p.stale: // the peer lost a synced entry: its last WAL record was corrupted (rule W2)
		p.match = min(p.match, m.Index)
		p.sent = p.match
	}
	r.markActive(p)
	if m.ReadRound > p.ackedRound {
		p.ackedRound = m.ReadRound
		r.maybeConfirmRound(out)
	}
}

// maybeCommit advances the commit index. An entry of the current term is committed once it is
// durable on a quorum, and commits all earlier entries with it (Raft §5.4.2; rule Q2). Entries that
// every replica has are then compacted.
func (r *Raft) maybeCommit(out *effect.List) {
	for r.commit < r.lastIndex() {
		next := max(r.commit+1, r.leaderState.noOpIndex)
		if out.Settings.Omits(safety.OwnTermCommit) {
			next = r.commit + 1
		}
		if r.countAcks(next) < r.quorum() && !r.commitsWithoutQuorum(next, out) {
			break
		}
		r.commitTo(next, out)
	}
	minMatch := r.commit
	for i := range r.leaderState.peers {
		minMatch = min(minMatch, r.leaderState.peers[i].match)
	}
	r.compactTo(minMatch)
}

// countAcks returns the number of voters on which the entry at index is durable.
func (r *Raft) countAcks(index uint64) (n int) {
	if r.stable >= index {
		n++
	}
	for i := range r.leaderState.peers {
		if p := &r.leaderState.peers[i]; p.isVoter && p.match >= index {
			n++
		}
	}
	return n
}

// maybeConfirmRound confirms the ReadIndex round in flight once a quorum has acknowledged it (rule
// Q6).
func (r *Raft) maybeConfirmRound(out *effect.List) {
	// n counts the acknowledgements, starting with that of the leader itself.
	l, n := &r.leaderState, 1
	for i := range l.peers {
		if p := &l.peers[i]; p.isVoter && p.ackedRound == l.readRound {
			n++
		}
	}
	if l.confirmedRound < l.readRound && n >= r.quorum() {
		l.confirmedRound = l.readRound
		out.Point(crashpoint.ReadConfirmed, 0)
	}
}

// Compact discards the entries that a checkpoint covers. A leader keeps those that a reachable peer
// still needs.
func (r *Raft) Compact() {
	upTo := r.commit
	for i := range r.leaderState.peers {
		if p := &r.leaderState.peers[i]; !p.unreachable {
			upTo = min(upTo, p.match)
		}
	}
	r.compactTo(upTo)
	r.entries, r.snapshotIndex = slices.Clone(r.entries), r.compacted.Index
}
