package txntrace

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// These tests read hand-built traces of T1, for orders of events that few runs have. n1 coordinates.

// events is a part of a trace.
type events = []engine.TraceView

// numbered gives the events their sequence numbers, from 1.
func numbered(trace ...engine.TraceView) events {
	for i := range trace {
		trace[i].Seq = uint64(i + 1)
	}
	return trace
}

func own(what engine.TraceKind, node, word string) engine.TraceView {
	return engine.TraceView{Txn: 1, RawKind: what, Node: node, RawWord: word}
}

func crashOf(node string) engine.TraceView {
	return engine.TraceView{Event: view.EventCrash, Node: node}
}

func recoveryOf(node string) engine.TraceView {
	return engine.TraceView{Event: view.EventRecover, Node: node}
}

// startOf returns a START record that follows all other records.
func startOf(node string) engine.TraceView {
	return engine.TraceView{RawKind: engine.TraceAppend, RawWord: view.RecordStart, Node: node, LSN: 99}
}

func raftEvent(what engine.TraceKind, node, rng string) engine.TraceView {
	return engine.TraceView{RawKind: what, Node: node, Payload: view.Payload{Group: rng}}
}

// appendOf returns the append of a record of r1, which is an entry unless its index is 0.
func appendOf(node, word string, term, index uint64) engine.TraceView {
	v := own(engine.TraceAppend, node, word)
	v.Range = "r1"
	v.LSN = 1 + index
	v.Payload = view.Payload{Term: term, Index: index}
	return v
}

func point(node, name string, index uint64) engine.TraceView {
	v := own(engine.TracePoint, node, "")
	v.Event = name
	v.Payload = view.Payload{Group: "r1", Index: index}
	return v
}

// election returns the no-op of a new leader of r1, and the event that it serves.
func election(node string, term, index uint64) events {
	noOp := appendOf(node, view.RecordNoOp, term, index)
	noOp.Txn = 0
	return events{noOp, raftEvent(engine.TraceLeaderReady, node, "r1")}
}

// message returns the send and the delivery of a message between the coordinator and a range.
func message(id uint64, kind, from, to, rng, status string) events {
	send := engine.TraceView{Txn: 1, RawKind: engine.TraceSend, Message: id, RawWord: kind, Node: from, Peer: to, Range: rng}
	send.RawFacts.Status = status
	delivery := send
	delivery.RawKind = engine.TraceDeliver
	delivery.Node, delivery.Peer = to, from
	return events{send, delivery}
}

// request returns a message from the coordinator to r1 on n2.
func request(id uint64, kind string) events { return message(id, kind, "n1", "n2", "r1", "") }

// reply returns a message from r1 on n2 to the coordinator.
func reply(id uint64, kind, status string) events { return message(id, kind, "n2", "n1", "r1", status) }

// readingCase is a trace that follows BEGIN, which is event 1, and a fact about its model.
type readingCase struct {
	rule  string
	trace []events
	fact  func(*Txn) any
	want  any
}

func checkReadings(t *testing.T, tests []readingCase) {
	for _, tt := range tests {
		t.Run(tt.rule, func(t *testing.T) {
			trace := append(events{own(engine.TraceSubmit, "n1", "BEGIN")}, slices.Concat(tt.trace...)...)
			if got := tt.fact(Read(numbered(trace...), 1)); fmt.Sprint(got) != fmt.Sprint(tt.want) {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
}

func seqsOf(list ...*Event) (seqs []uint64) {
	for _, e := range list {
		if e != nil {
			seqs = append(seqs, e.Seq)
		}
	}
	return seqs
}

func last[T any](items []T) T { return items[len(items)-1] }

func TestReadingOfRaft(t *testing.T) {
	prepared := func(node string, term uint64) engine.TraceView { return appendOf(node, view.RecordPrepared, term, 5) }
	replicated := events{prepared("n2", 1), prepared("n3", 1)}
	committed := events{point("n2", view.PointEntryCommitted, 5)}
	finished := events{appendOf("n2", view.RecordCommitted, 1, 5)}
	fates := func(t *Txn) any {
		text := ""
		for _, r := range t.Records {
			switch {
			case r.IsLost:
				text += "lost;"
			case r.IsDurable:
				text += "durable;"
			default:
				text += "pending;"
			}
		}
		return text
	}
	doubts := func(t *Txn) any {
		var all []Doubt
		for _, d := range t.Doubts {
			all = append(all, *d)
		}
		return all
	}
	elections := func(t *Txn) any { return fmt.Sprint(len(t.newLeaders), " ", t.ByRange["r1"].Node) }
	cause := func(t *Txn) any { return seqsOf(t.CausesOf(last(t.newLeaders))...) }
	partition := engine.TraceView{Event: view.EventPartition, Payload: view.Payload{Sides: view.ListOf(view.ListOf("n2"))}}
	checkReadings(t, []readingCase{
		{"a new leader commits the entries before its no-op", []events{replicated, election("n3", 2, 6)}, fates, "durable;"},
		{"a no-op replaces the entry with its index", []events{replicated, election("n3", 2, 5)}, fates, "lost;"},
		{"a new leader loses an entry that it lacks", []events{replicated, election("n4", 2, 6)}, fates, "lost;"},
		{"a committed entry stays so", []events{replicated, committed, election("n4", 2, 6)}, fates, "durable;"},
		{"an index is committed in its latest term", []events{replicated, {prepared("n2", 2)}, committed}, fates, "pending;durable;"},
		{"a lost entry is not committed", []events{replicated, election("n4", 2, 6), committed}, fates, "lost;"},
		{"doubt passes to each new leader", []events{replicated, committed, election("n3", 2, 6), election("n4", 3, 7)},
			doubts, "[{n2 r1 4 6} {n3 r1 6 8} {n4 r1 8 0}]"},
		{"only the leader's stepping down ends its doubt",
			[]events{replicated, committed, {raftEvent(engine.TraceStepsDown, "n3", "r1"), raftEvent(engine.TraceElected, "n2", "r1"),
				raftEvent(engine.TraceStepsDown, "n2", "r1")}}, doubts, "[{n2 r1 4 7}]"},
		{"an election counts while the outcome is being logged", []events{finished, election("n3", 2, 6)}, elections, "1 n3"},
		{"a later election only moves the participant", []events{finished, committed, election("n3", 2, 6)}, elections, "0 n3"},
		{"an election is due to the latest crash",
			[]events{replicated, {crashOf("n2"), recoveryOf("n2"), startOf("n2"), crashOf("n2")}, election("n3", 2, 6)}, cause, "[7]"},
		{"a second election is due to the second leader's crash",
			[]events{replicated, {crashOf("n2")}, election("n3", 2, 6), {crashOf("n3")}, election("n4", 3, 7)}, cause, "[7]"},
		{"a follower's no-op does not change the predecessor",
			[]events{replicated, {crashOf("n2")}, election("n3", 2, 6)[:1], message(1, view.MsgPrepare, "n1", "n3", "r1", ""),
				election("n4", 2, 6)[:1], election("n3", 2, 6)[1:]}, cause, "[4]"},
		{"a healed partition causes no election",
			[]events{replicated, {partition, {Event: view.EventHeal}}, election("n3", 2, 6)}, cause, "[]"},
		{"another leader's majority is late without a fault",
			[]events{finished, {appendOf("n3", view.RecordCommitted, 1, 5)}, election("n3", 2, 6)},
			func(t *Txn) any { return seqsOf(t.LateMajority()) }, "[5]"},
		{"half of the replicas are no quorum", []events{{crashOf("n2"), crashOf("n3")}}, func(t *Txn) any {
			t.addReplicas("r1", "n1", "n2", "n3", "n4")
			return []int{len(t.quorumFaults("r1", "", 3)), len(t.quorumFaults("r1", "", 4))}
		}, "[0 2]"},
	})
}

func TestReadingOfMessages(t *testing.T) {
	prepare := request(1, view.MsgPrepare)
	answered := func(t *Txn) any { return last(t.Messages).Request.Sent.Seq }
	isRepeat := func(t *Txn) any { return last(t.Messages).Previous != nil }
	otherRead := request(2, view.MsgRead)
	otherRead[0].RawFacts.Key = "other"
	inquiry := reply(1, view.MsgInquire, "")
	refusal := prepare[0]
	refusal.RawKind = engine.TraceRefused
	checkReadings(t, []readingCase{
		{"a reply answers the later of two kinds of request",
			[]events{request(1, view.MsgWithdraw), request(2, view.MsgOnePhase), reply(3, view.MsgOnePhaseReply, "")}, answered, 4},
		{"a second vote answers the same request", []events{prepare, reply(2, view.MsgVote, ""), reply(3, view.MsgVote, "")}, answered, 2},
		{"a duplicated inquiry is answered twice",
			[]events{inquiry, request(2, view.MsgOutcome), inquiry[1:], request(3, view.MsgOutcome)}, answered, 2},
		{"a participant keeps its first request, and that its first reply",
			[]events{prepare, reply(2, view.MsgVote, ""), reply(3, view.MsgVote, ""), request(4, view.MsgPrepare)},
			func(t *Txn) any { return t.Voters()[0].Request.Reply.Sent.Seq }, 4},
		{"a read is repeated within its statement",
			[]events{{own(engine.TraceReply, "n1", view.ReplyOK)}, request(1, view.MsgRead), request(2, view.MsgRead)}, isRepeat, true},
		{"the read of another key is no repeat", []events{request(1, view.MsgRead), otherRead}, isRepeat, false},
		{"a delivery or refusal without its send is ignored", []events{{prepare[1], refusal}},
			func(t *Txn) any { return len(t.Events) }, 1},
		{"a refusal shows a crash that the trace has lost", []events{{prepare[0], refusal}}, func(t *Txn) any {
			return []any{t.IsDown("n2"), t.Messages[0].Failure.Fault.PrecedesTxn, FaultsAmong(t.Lineage())}
		}, "[true true []]"},
		{"ABORT shows the abort before the client is told", []events{prepare, request(2, view.MsgAbort)},
			func(t *Txn) any { return seqsOf(t.Ending.Abort) }, "[4]"},
		{"a wound does not abort a commit", []events{prepare, {own(engine.TraceWounded, "n1", "")}},
			func(t *Txn) any { return t.Ending.State }, Committing},
		{"the rejection of a stale duplicate is no vote",
			[]events{prepare, {appendOf("n2", view.RecordCommitted, 0, 0)}, reply(2, view.MsgVote, view.VoteNo)},
			func(t *Txn) any { return t.ByRange["r1"].HasRejected() }, false},
		{"a round of inquiries begins with the latest INQUIRE, and has only earlier answers",
			[]events{message(9, view.MsgAskPeer, "n2", "n3", "r2", ""), inquiry, message(2, view.MsgStateRequest, "n2", "n4", "r3", ""),
				message(3, view.MsgStateRequest, "n2", "n4", "r3", ""), reply(4, view.MsgVote, ""),
				{own(engine.TraceBlocked, "n2", "")}, request(5, view.MsgOutcome)},
			func(t *Txn) any {
				var ids []uint64
				for _, m := range t.RoundBefore(t.LastOfKind(Now, engine.TraceBlocked)) {
					ids = append(ids, m.Sent.Message)
				}
				return ids
			}, "[3 1]"},
		{"a grant ends the wait on its node only",
			[]events{prepare, {own(engine.TraceWait, "n3", "")}, reply(2, view.MsgVote, view.VoteYes)},
			func(t *Txn) any { return t.Ending.State }, Waiting},
		{"a lookup involves no participant", []events{request(1, view.MsgLookup)}, func(t *Txn) any { return len(t.Participants) }, 0},
		{"a timeout ends the latest request to its node",
			[]events{prepare, message(2, view.MsgPrepare, "n1", "n2", "r2", ""), message(3, view.MsgPrepare, "n1", "n3", "r3", ""),
				{{Txn: 1, RawKind: engine.TraceTimeout, Payload: view.Payload{Node: "n2"}}}},
			func(t *Txn) any { return t.UnansweredRequest(last(t.Events)).To.Range }, "r2"},
		{"a later failure is no obstacle yet", []events{{prepare[0], crashOf("n3"), crashOf("n2")}},
			func(t *Txn) any { return []int{len(t.WhyUndecided(3)), len(t.WhyUndecided(Now))} }, "[0 1]"},
	})
}

func TestReadingOfRecordsAndCrashes(t *testing.T) {
	prepare := request(1, view.MsgPrepare)
	prepared := events{appendOf("n2", view.RecordPrepared, 0, 0), {RawKind: engine.TraceSync, Node: "n2", LSN: 1}}
	aborted := events{appendOf("n2", view.RecordAborted, 0, 0)}
	backup := events{point("n2", view.PointTerminationStarted, 0)}
	restart := func(node string) events { return events{crashOf(node), recoveryOf(node), startOf(node)} }
	heuristic := slices.Clone(aborted)
	heuristic[0].Payload.IsHeuristic = true
	onePhase := appendOf("n2", view.RecordCommitted, 0, 0)
	onePhase.Payload.IsOnePhase = true
	readOfOtherRange := message(2, view.MsgRead, "n1", "n2", "r2", "")
	grant := events{own(engine.TraceGrant, "n2", "")}

	input := func(t *Txn) any { return seqsOf(last(t.Records).Input) }
	isOfBackup := func(t *Txn) any { return last(t.Records).Backup != nil }
	stage := func(t *Txn) any { return last(t.Faults).Situation.Stage }
	lockLosses := func(t *Txn) any { return len(t.LockLosses(Now)) }
	causes := func(t *Txn) any { return seqsOf(t.CausesOf(last(t.Messages).Sent)...) }
	checkReadings(t, []readingCase{
		{"PREPARED reacts to its request, whatever has arrived since", []events{prepare, readOfOtherRange, prepared}, input, "[3]"},
		{"a commit in one phase reacts to its request", []events{request(1, view.MsgOnePhase), readOfOtherRange, {onePhase}}, input, "[3]"},
		{"no record reacts to the message of another range", []events{prepare, readOfOtherRange, aborted}, input, "[]"},
		{"no record reacts to a message before a crash", []events{prepare, restart("n2"), aborted}, input, "[]"},

		{"a backup coordinator decides", []events{prepared, backup, aborted}, isOfBackup, true},
		{"a crash ends the role of the backup", []events{prepared, backup, restart("n2"), aborted}, isOfBackup, false},
		{"an operator is no backup", []events{prepared, backup, heuristic}, isOfBackup, false},
		{"a backup decides only for a range in doubt", []events{backup, aborted}, isOfBackup, false},
		{"a backup that is told the outcome has not decided it",
			[]events{prepared, backup, request(2, view.MsgCommit), {appendOf("n2", view.RecordCommitted, 0, 0)}}, isOfBackup, false},
		{"PRECOMMITTED is no decision", []events{prepared, backup, {appendOf("n2", view.RecordPrecommitted, 0, 0)}}, isOfBackup, false},

		{"a crash takes the locks of each range", []events{prepare, readOfOtherRange, grant, restart("n2")}, lockLosses, 2},
		{"a prepared range keeps its locks", []events{grant, prepared, restart("n2")}, lockLosses, 0},
		{"a finished range has no locks to lose", []events{grant, aborted, restart("n2")}, lockLosses, 0},
		{"a crash during recovery ends that recovery", []events{{crashOf("n2"), recoveryOf("n2"), crashOf("n2")}},
			func(t *Txn) any { return []bool{t.Faults[0].Restart != nil, t.Faults[1].Restart != nil} }, "[true false]"},

		{"an unanswered COMMIT is a request", []events{{own(engine.TraceSubmit, "n1", "COMMIT"), crashOf("n1")}}, stage, BeforeRequest},
		{"a reported abort has yet to be sent",
			[]events{prepare, {own(engine.TraceReply, "n1", view.ReplyAborted), crashOf("n1")}}, stage, BeforeSending},
		{"a wait elsewhere is not the situation of a crash",
			[]events{request(1, view.MsgLock), {own(engine.TraceWait, "n3", ""), crashOf("n2")}}, stage, BeforeReply},
		{"an unsynced PRECOMMITTED is not logged", []events{prepare, prepared, reply(2, view.MsgVote, view.VoteYes),
			{appendOf("n2", view.RecordPrecommitted, 0, 0), crashOf("n2")}}, stage, AfterVote},
		{"a finished range that counts a lock has no stage", []events{grant, aborted, prepared[1:], {crashOf("n2")}}, stage, NoStage},
		{"a crash aborts a validation that is in flight", []events{request(1, view.MsgValidate)[:1], {crashOf("n1")}},
			func(t *Txn) any { return t.Ending.State }, Aborted},

		{"an answer without a record is due to the latest restart",
			[]events{prepare, restart("n1"), restart("n1"), request(2, view.MsgOutcome)}, causes, "[8]"},
		{"an answer after an abort is due to that", []events{prepare, request(2, view.MsgAbort), request(3, view.MsgOutcome)}, causes, "[4]"},
		{"a further ABORT is due to the first", []events{prepare, request(2, view.MsgAbort), request(3, view.MsgAbort)}, causes, "[4]"},
		{"a rejection is due to the latest abort, and to its request",
			[]events{aborted, aborted, prepare, reply(2, view.MsgVote, view.VoteNo)}, causes, "[3 5]"},
		{"a poll is due to its own node's takeover", []events{backup, {point("n3", view.PointTerminationStarted, 0)}, grant,
			message(1, view.MsgStateRequest, "n2", "n3", "r2", "")}, causes, "[2]"},
	})
}

func TestWhichInputsCanCauseAFailure(t *testing.T) {
	reasons := []string{"", view.ReasonTimeout, view.ReasonNodeDown, view.ReasonDeadlock, view.ReasonDiskFull}
	refused := func(m events) events {
		m[1] = m[0]
		m[1].RawKind = engine.TraceRefused
		return m
	}
	rejection := func(kind, status, why string) events {
		m := reply(2, kind, status)
		m[1].RawFacts.Why = why
		return m
	}
	matches := func(t *Txn) any {
		return filter(reasons, func(reason string) bool { return t.canCauseFailure(last(t.Events), reason) })
	}
	withdrawn := rejection(view.MsgOnePhaseReply, view.StatusAborted, view.ReasonWithdrawn)
	checkReadings(t, []readingCase{
		{"a timeout", []events{{own(engine.TraceTimeout, "n1", "")}}, matches, []string{"", view.ReasonTimeout}},
		{"another node's timeout", []events{{own(engine.TraceTimeout, "n2", "")}}, matches, "[]"},
		{"a wound", []events{{own(engine.TraceWounded, "n1", "")}}, matches, []string{"", view.ReasonDeadlock}},
		{"a refused request", []events{refused(request(1, view.MsgPrepare))}, matches, []string{"", view.ReasonNodeDown}},
		{"a refused ABORT", []events{refused(request(1, view.MsgAbort))}, matches, "[]"},
		{"a no vote", []events{rejection(view.MsgVote, view.VoteNo, view.ReasonDiskFull)}, matches, []string{"", view.ReasonDiskFull}},
		{"a withdrawal that the coordinator has asked for", []events{request(1, view.MsgWithdraw), withdrawn}, matches, "[]"},
		{"a request that its withdrawal has overtaken", []events{request(1, view.MsgOnePhase), withdrawn}, matches, reasons},
	})
}

func TestTheOnlyPartWithoutAProtocolHasACommitPoint(t *testing.T) {
	ask := request(1, view.MsgOnePhase)
	ask[0].Payload.Protocol = uint8(protocol.None)
	commit := appendOf("n2", view.RecordCommitted, 0, 0)
	commit.Payload.NumWrites = 1
	done := events{commit, {RawKind: engine.TraceSync, Node: "n2", LSN: 1}}
	hasPoint := func(t *Txn) any { return t.CommitPoint() != nil }
	checkReadings(t, []readingCase{
		{"one part and a reader", []events{message(2, view.MsgRead, "n1", "n3", "r2", ""), ask, done}, hasPoint, true},
		{"two parts", []events{ask, message(2, view.MsgOnePhase, "n1", "n3", "r2", ""), done}, hasPoint, false},
	})
}

func TestDataIsDamagedIfWritesMayContradictTheOutcome(t *testing.T) {
	writer, reader := []*Participant{{HasWrites: true}}, []*Participant{{}}
	decision := new(Event)
	for ending, want := range map[*Ending]bool{
		{Commit: decision, Committed: writer}:                 false,
		{Commit: decision, Lacking: writer}:                   true,
		{Abort: decision, Committed: reader, Lacking: writer}: false,
		{Abort: decision, Committed: writer}:                  true,
		{Committed: writer}:                                   true,
		{Committed: reader, Lacking: writer}:                  true,
		{Committed: reader}:                                   false,
	} {
		if got := ending.HasDamagedData(); got != want {
			t.Errorf("%+v: got %t", ending, got)
		}
	}
}
