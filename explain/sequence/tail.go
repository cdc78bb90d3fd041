package sequence

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// Tail is what the latest part of a trace says of the cluster as a whole. Its events belong to no transaction.
// It never changes.
type Tail struct {
	Faults    []Event
	Elections []Event // the changes of role and the messages of elections, without duplicates
	Messages  []Event // in the order in which they ended; a duplicated message is listed once for each copy

	// Unsynced has, by node, the appends since its last restart that no sync has covered. A crash may lose them.
	Unsynced map[string][]*engine.TraceView
	Sends    map[uint64]*engine.TraceView // by the ID of the message

	catchUps []catchUp
	firstSeq uint64     // 0 if the trace is empty
	ends     []txnEvent // the arrivals, losses and refusals of all messages
	activity []txnEvent // the replies to clients, and the events of messages between two nodes
}

// txnEvent is the sequence number of a trace event, and its transaction or 0.
type txnEvent struct{ seq, txn uint64 }

// ReadTail reads the latest part of a trace. Without replicas, Raft only serves to move a range. Of its messages,
// only the snapshot and the handover to the new node are then listed, and the handover is not an election.
func ReadTail(trace []engine.TraceView, isReplicated bool) *Tail {
	t := &Tail{Sends: map[uint64]*engine.TraceView{}, Unsynced: map[string][]*engine.TraceView{}}
	hasEnded := map[uint64]bool{}
	for i := range trace {
		v := &trace[i]
		t.firstSeq = cmp.Or(t.firstSeq, v.Seq)
		t.trackUnsynced(v)
		if isRemoteMessage := v.Message != 0 && v.Node != v.Peer; isRemoteMessage || v.EventKind() == engine.TraceReply {
			t.activity = append(t.activity, txnEvent{v.Seq, v.Txn})
		}
		switch {
		case v.EventKind() == engine.TraceSend:
			t.Sends[v.Message] = v
		case v.Message != 0:
			t.ends = append(t.ends, txnEvent{v.Seq, v.Txn})
			send := t.Sends[v.Message]
			if isOfCluster := send != nil && send.Txn == 0; isOfCluster && (isReplicated || !isDetailOfMove(send)) {
				t.addMessage(send, v, hasEnded[v.Message])
				hasEnded[v.Message] = true
			}
		default:
			if e := Fault(v); e != nil {
				t.Faults = append(t.Faults, *e)
			} else if e := ElectionEvent(v); e != nil {
				t.Elections = append(t.Elections, *e)
			}
		}
	}
	if isReplicated {
		t.catchUps = findCatchUps(trace, t.Sends)
	} else {
		t.Elections = nil
	}
	return t
}

// isDetailOfMove reports whether a message is one of Raft's that neither copies a range nor hands it over.
func isDetailOfMove(send *engine.TraceView) bool {
	kind := send.MessageType()
	return send.Raft != "" && kind != view.MsgInstallSnapshot && !slices.Contains(electionMessages, kind)
}

func (t *Tail) trackUnsynced(v *engine.TraceView) {
	switch v.EventKind() {
	case engine.TraceAppend:
		t.Unsynced[v.Node] = append(t.Unsynced[v.Node], v)
	case engine.TraceSync:
		t.Unsynced[v.Node] = slices.DeleteFunc(t.Unsynced[v.Node], func(r *engine.TraceView) bool { return r.LSN <= v.LSN })
	case engine.TraceRecover:
		delete(t.Unsynced, v.Node)
	}
}

// HasFaultAfter reports whether a crash, a partition or a restart has followed a transaction's last message or reply.
// A restart does not count if a fault has interrupted the transaction, because it is then part of its recovery.
// The events before sequence number from are ignored.
func (t *Tail) HasFaultAfter(txn, from uint64) bool {
	own := slices.DeleteFunc(slices.Clone(t.activity), func(e txnEvent) bool { return e.txn != txn || e.seq < from })
	if len(own) == 0 {
		return false
	}
	first, last := own[0].seq, own[len(own)-1].seq
	hasFault := func(after uint64, kinds ...Kind) bool {
		return slices.ContainsFunc(t.Faults, func(e Event) bool { return e.Seq > after && slices.Contains(kinds, e.Kind) })
	}
	return hasFault(last, Crash, Partition) || (hasFault(last, Restart) && !hasFault(first, Crash, Partition))
}

// addMessage adds one fate of a message. isDuplicate means that another copy has ended before.
func (t *Tail) addMessage(send, end *engine.TraceView, isDuplicate bool) {
	m := newMessage(send, ShortLabels(send, phrase.Txn)[:1])
	m.Subject = SubjectCluster
	m.Kind = fates[end.EventKind()]
	m.EndSeq = end.Seq
	m.EndTime = time.Duration(end.Time)
	if vote := ElectionEvent(send); vote != nil && !isDuplicate {
		t.Elections = append(t.Elections, *m)
		t.Elections[len(t.Elections)-1].Labels = vote.Labels
	}
	m.Entry = RaftEntry{send.Range, send.EntryIndex()}
	isRejection := m.Type == view.MsgAppendEntriesReply && m.Status == view.VoteNo
	if isRejection || m.Kind != Message {
		m.Effect = Failure
	}
	if m.Kind == Message && (isDuplicate || m.From == m.To) {
		*m = m.arrivalAlone()
	}
	t.Messages = append(t.Messages, *m)
}

var electionMessages = []string{
	view.MsgPreVote, view.MsgPreVoteReply, view.MsgRequestVote, view.MsgRequestVoteReply, view.MsgTimeoutNow,
}

// ElectionEvent returns a replica's change of role, or a message of an election. For any other trace event it
// returns nil.
func ElectionEvent(v *engine.TraceView) (e *Event) {
	group := v.Payload.Group
	switch {
	case v.EventKind() == engine.TraceCampaign:
		e = newMark(v, Note, Undecided, "campaigns for "+group, "campaigns")
	case v.EventKind() == engine.TraceElected:
		e = newMark(v, Note, Success, fmt.Sprintf("LEADER of %s, term %d", group, v.Term()), "LEADER")
		e.Subject = SubjectNewLeader
	case v.EventKind() == engine.TraceStepsDown:
		e = newMark(v, Note, Undecided, "steps down in "+group, "steps down")
	case slices.Contains(electionMessages, v.MessageType()):
		e = newMessage(v, raftLabels(v))
		e.Subject = SubjectCluster
	}
	return e
}
