package raft

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// PreCampaign starts the PreVote phase of an election: the replica asks whether it could win,
// without incrementing its term (Ongaro's thesis §9.6; rule Q4 in protocol.md). The paper's Raft
// skips that phase. Leaders and non-voters ignore the call. As everywhere in this package, messages
// and timers are appended to out as effects, which the caller performs.
func (r *Raft) PreCampaign(out *effect.List) { r.startElection("", out) }

// startElection is PreCampaign, with the Reason of its trace event.
func (r *Raft) startElection(reason string, out *effect.List) {
	if r.role == Leader || !r.members.IsVoter(r.Node) {
		return
	}
	if out.Tracing {
		out.Trace(effect.Campaigned, 0, base.Facts{Who: r.Range.String(), Count: r.term, Why: reason})
	}
	// A crash point, where a script can crash or pause the node. 0 means no transaction.
	out.Point(crashpoint.ElectionStarted, 0)
	if r.net.IsPaperRaft() {
		r.campaign(out)
		return
	}
	r.requestVotes(PreCandidate, r.term+1, out)
}

// campaign starts a new term, in which the replica votes for itself and requests votes.
func (r *Raft) campaign(out *effect.List) {
	r.setTermAndVote(r.term+1, r.Node, out)
	r.requestVotes(Candidate, r.term, out)
}

// requestVotes switches to role, Candidate or PreCandidate, and sends RequestVote for term to all
// other voters.
func (r *Raft) requestVotes(role Role, term uint64, out *effect.List) {
	r.role, r.leader, r.votes, r.dormant = role, 0, []base.NodeID{r.Node}, false
	r.net.GroupChanged()
	r.resetElectionTimer(out)
	for _, n := range r.members.Voters {
		if n != r.Node {
			m := &RequestVote{PreVote: role == PreCandidate, LastLog: r.LastLog()}
			r.address(&m.Envelope, n)
			m.Term = term
			r.send(m, out)
		}
	}
	r.tallyVotes(out)
}

// isPreVote reports whether m is a PreVote request or a granted PreVote. Such a message carries a
// term that has not started, so the receiver must not adopt that term (rule Q4).
func isPreVote(m Message) bool {
	switch m := m.(type) {
	case *RequestVote:
		return m.PreVote
	case *RequestVoteReply:
		return m.PreVote && m.Granted
	}
	return false
}

// handleRequestVote grants at most one vote per term, and only to a candidate whose log is at least
// as up to date as ours (Raft §5.4.1; rule Q1). A PreVote is not binding, and is rejected by a
// replica that has a live leader (rule Q4).
func (r *Raft) handleRequestVote(m *RequestVote, out *effect.List) {
	reply := &RequestVoteReply{PreVote: m.PreVote}
	r.address(&reply.Envelope, m.From)
	votedForOther := m.Term == r.term && r.votedFor != 0 && r.votedFor != m.From
	switch {
	case m.Term < r.term, m.PreVote && m.Term == r.term:
		reply.Reason = view.ReasonStaleTerm
	case m.LastLog.less(r.LastLog()) && !out.Settings.Omits(safety.ElectionRestriction):
		reply.Reason = view.ReasonStaleLog
	case m.PreVote && (r.role == Leader || r.hasLiveLeader()):
		reply.Reason = view.ReasonHasLeader
	case m.PreVote:
		reply.Granted, reply.Term = true, m.Term
	case votedForOther && !out.Settings.Omits(safety.OneVote):
		reply.Reason, reply.VotedFor = view.ReasonAlreadyVoted, r.votedFor
	default:
		reply.Granted = true
		if votedForOther {
			r.traceOmission(safety.OneVote, out)
		}
		if r.votedFor != m.From && m.LastLog.less(r.LastLog()) {
			r.traceVoteForOlderLog(m, out)
		}
		if r.votedFor != m.From {
			r.setTermAndVote(r.term, m.From, out)
		}
		if r.timer.Running && r.role != Leader {
			r.resetElectionTimer(out)
		}
	}
	r.send(reply, out)
}

// handleRequestVoteReply counts a granted vote if it belongs to the current election.
func (r *Raft) handleRequestVoteReply(m *RequestVoteReply, out *effect.List) {
	role, term := Candidate, r.term
	if m.PreVote {
		role, term = PreCandidate, r.term+1
	}
	if m.Granted && r.role == role && m.Term == term && r.members.IsVoter(m.From) &&
		!slices.Contains(r.votes, m.From) {
		r.votes = append(r.votes, m.From)
		r.tallyVotes(out)
	}
}

// tallyVotes advances the election once a quorum has voted for this replica. A candidate wins only
// after its vote for itself is durable.
func (r *Raft) tallyVotes(out *effect.List) {
	switch {
	// Too few votes so far: keep waiting.
	case len(r.votes) < r.quorum():
	case r.role == PreCandidate:
		r.campaign(out)
	case r.termRecord <= r.durableRecords:
		r.becomeLeader(out)
	}
}

// becomeLeader makes the replica the leader and appends a no-op entry of the new term (Raft §8;
// rule Q5).
func (r *Raft) becomeLeader(out *effect.List) {
	r.role, r.leader, r.votes = Leader, r.Node, nil
	r.leaderState = leaderState{noOpIndex: r.lastIndex() + 1, broadcastIndex: r.lastIndex()}
	out.StopTimer(&r.timer)
	r.rebuildProgress()
	r.net.GroupChanged()
	r.traceElected(out)
	out.Point(crashpoint.ElectionWon, 0)
	if out.Settings.Without == safety.OwnTermCommit {
		r.leadWithoutNoOp(out)
		return
	}
	r.Propose(&wal.NoOp{}, out)
}

// TransferLeadership starts a leadership transfer to another voter (thesis §3.10). The leader stops
// accepting requests, waits until the transferee has every entry, and sends it TimeoutNow. It
// abandons the transfer after one election timeout.
func (r *Raft) TransferLeadership(to base.NodeID) {
	if r.role == Leader && to != r.Node && !r.IsTransferring() && r.members.IsVoter(to) {
		r.leaderState.transferee = transferee{node: to}
	}
}

// transferToHealthyPeer starts a leadership transfer from a leader whose disk is full to the most
// up-to-date voter that can accept writes, if there is one (rule Q13). The source of a move is not
// eligible, because it would transfer leadership back.
func (r *Raft) transferToHealthyPeer() {
	var best *progress
	for i := range r.leaderState.peers {
		p := &r.leaderState.peers[i]
		_, reachable := r.net.Reachable(p.node)
		responsive := reachable && !r.net.IsDropping(p.node) && !p.transferFailed
		isEligible := p.isVoter && p.node != r.members.From
		if !responsive || !isEligible || !r.net.HasHealthyDisk(p.node) {
			continue
		}
		if best == nil || p.match > best.match {
			best = p
		}
	}
	if best != nil {
		r.TransferLeadership(best.node)
	}
}

// abandonTransfer ends a leadership transfer that has timed out.
func (r *Raft) abandonTransfer() {
	if p := r.progressOf(r.leaderState.transferee.node); p != nil {
		p.transferFailed = true
	}
	r.leaderState.transferee = transferee{}
}

// IsTransferring reports whether a leadership transfer is in progress.
func (r *Raft) IsTransferring() bool { return r.leaderState.transferee.node != 0 }

// transferee is the target of a leadership transfer. The zero value means there is no transfer.
type transferee struct {
	node           base.NodeID
	timeoutNowSent bool
	ticks          int // heartbeat ticks since the transfer started
}

// sendTimeoutNow sends TimeoutNow to the transferee once its log is up to date.
func (r *Raft) sendTimeoutNow(out *effect.List) {
	t := &r.leaderState.transferee
	if p := r.progressOf(t.node); p != nil && !t.timeoutNowSent && p.match == r.lastIndex() {
		t.timeoutNowSent = true
		m := new(TimeoutNow)
		r.address(&m.Envelope, t.node)
		out.Send(m)
	}
}
