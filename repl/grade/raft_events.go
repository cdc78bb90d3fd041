package grade

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/view"
)

// These ops name facts within trace events, which have other ops of their own. Only a line that names one sees its
// events, and the log has them only if the rubric has such a line, so they change nothing for other rubrics.
const (
	opVoteRefused    = "vote.refused"
	opEntryDiscarded = "entry.discarded"
)

func isRaftOp(op string) bool { return op == opVoteRefused || op == opEntryDiscarded }

// namesRaftOp reports whether a term is op=vote.refused or op=entry.discarded.
func (t term) namesRaftOp() bool { return t.column == colOp && t.relation == "=" && isRaftOp(t.value) }

// addRaftEvents adds the vote that a trace event refuses, or the entries that it discards.
func (l *eventLog) addRaftEvents(e *engine.TraceView) {
	if !l.hasRaftEvents {
		return
	}
	isVote := e.MessageType() == view.MsgRequestVoteReply || e.MessageType() == view.MsgPreVoteReply
	if isVote && e.EventKind() == engine.TraceSend && e.Status() == view.VoteNo {
		l.add(e.Seq, cells{colOp: opVoteRefused, colNode: e.Node, colBy: e.Peer, colValue: e.Reason()})
	}
	for _, entry := range view.Items(e.Payload.Raft.Discarded) {
		value := fmt.Sprintf("range=%s index=%d term=%d", e.Range, entry.Index, entry.Term)
		l.add(e.Seq, cells{colOp: opEntryDiscarded, colNode: e.Node, colBy: e.Payload.Raft.Peer, colValue: value})
	}
}
