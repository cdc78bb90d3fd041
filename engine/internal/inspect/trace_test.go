package inspect_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/lock"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// handTrace is a trace without a cluster, to which a test adds the events.
type handTrace struct {
	*trace.Recorder
	sched *scheduler.Scheduler
}

func newHandTrace() handTrace {
	r := trace.NewRecorder(100)
	return handTrace{r, &scheduler.Scheduler{World: &node.World{Recorder: r}}}
}

func (h handTrace) last() view.Trace { return inspect.Trace(h.sched, 1)[0] }

func (h handTrace) addRecord(header trace.Header, rec wal.Record) {
	header.What = effect.Appended
	if trace.IsLarge(rec) {
		h.AddRareRecord(header, 1, rec, nil)
	} else {
		h.AddRecord(header, 1, rec.Type(), wal.AppendRecord(nil, rec))
	}
}

func traceOfMessage(m msg.Message) view.Trace {
	h := newHandTrace()
	h.AddMessage(trace.Header{What: effect.Sent}, m, 1, 2)
	return h.last()
}

func traceOfRecord(rec wal.Record) view.Trace {
	h := newHandTrace()
	h.addRecord(trace.Header{}, rec)
	return h.last()
}

// writesOf returns a write of the value 1 for each letter.
func writesOf(letters string) (writes []base.Write) {
	for _, key := range letters {
		writes = append(writes, base.Write{Key: string(key), Value: base.Value{Data: "1"}})
	}
	return writes
}

type payload = view.Payload

var (
	peer      = base.Addr{Range: 4, Epoch: 9}
	twoRanges = []base.Addr{{Range: 3}, {Range: 1}}
	conflict  = msg.Reason{Code: msg.NewerVersion, Key: "k", Txn: 5, TS: 8, ReadTS: 6}
	uncertain = msg.Reason{Code: msg.Uncertain, Key: "k", Txn: 5, TS: 8, ReadTS: 6}
	version   = base.Version{TS: 7, Txn: 2, Value: base.Value{Data: "v"}}
	waitPath  = lock.Path{{Txn: 3}, {Txn: 12}, {Txn: 1}}

	ofPeer     = payload{Sender: "r4"}
	ofConflict = payload{Key: "k", Other: 5, Version: 8, Snapshot: 6}
	ofPath     = payload{Path: view.ListOf[uint64](3, 12, 1)}
	rangeNames = view.ListOf("r3", "r1")
)

// The numbers within each message differ, so that the wrong one of two fields shows.
var tracedMessages = []struct {
	m    msg.Message
	text string
	want payload
}{
	{&msg.Read{Key: "k", ReadTS: 6, UncertaintyLimit: 9}, "READ k @6",
		payload{From: "k", To: "k\x00", Snapshot: 6}},
	{&msg.ReadReply{Found: true, Version: version}, "VALUE v @7", payload{}},
	{&msg.ReadReply{Found: true, Version: base.Version{TS: 7}}, "VALUE  @7", payload{}},
	{&msg.ReadReply{}, "VALUE none", payload{}},
	{&msg.ReadReply{Found: true, Version: base.Version{Value: base.Value{Tombstone: true}}},
		"VALUE none", payload{}},
	{&msg.ReadReply{Failure: uncertain}, "VALUE uncertain @8", ofConflict},
	{&msg.ReadReply{Failure: msg.Reason{Code: msg.SnapshotTooOld}}, "VALUE refused", payload{}},
	{&msg.Scan{Span: base.Span{Lo: "a"}, ReadTS: 6, UncertaintyLimit: 9}, "SCAN [a, ) @6",
		payload{From: "a", Snapshot: 6}},
	{&msg.Scan{Span: base.Span{Hi: "b"}, ReadTS: 6, Limit: 1, OwnWrites: make([]string, 65)},
		"SCAN [, b) @6 limit 1", payload{To: "b", Snapshot: 6, Limit: 1}},
	{&msg.ScanReply{Pairs: make([]msg.Pair, 2)}, "PAIRS 2", payload{NumPairs: 2}},
	{&msg.ScanReply{Pairs: make([]msg.Pair, 65)}, "PAIRS 65", payload{NumPairs: 65}},
	{&msg.ScanReply{Failure: uncertain}, "PAIRS uncertain @8", ofConflict},
	{&msg.Lock{Key: "k", NoWait: true}, "LOCK k", payload{}},
	{&msg.Lock{Key: "k", Shared: true}, "LOCK k shared", payload{}},
	{&msg.Lock{Key: "k", Parent: "p"}, "LOCK k and p shared", payload{}},
	{&msg.Lock{Key: "k", Batch: []string{"k", "l", "m"}}, "LOCK k and 2 more", payload{}},
	{&msg.LockReply{Key: "k", Batch: make([]msg.BatchGrant, 3)}, "GRANTED k and 2 more", payload{}},
	{&msg.LockReply{Key: "k"}, "GRANTED k none", payload{}},
	{&msg.LockReply{Key: "k", Grant: base.Grant{Number: 1}}, "GRANTED k", payload{}},
	{&msg.LockReply{Key: "k", Grant: base.Grant{Number: 1}, Version: version}, "GRANTED k v @7",
		payload{}},
	{&msg.LockReply{Failure: conflict}, "GRANTED no: newer version", ofConflict},
	{&msg.Waiting{Key: "k", Confirmed: true, Holders: []msg.Holder{{Txn: 5}, {Txn: 3}}},
		"WAITING k T5 T3", payload{Holders: view.ListOf[uint64](5, 3)}},
	{&msg.Waiting{Key: "k", InDoubt: true}, "WAITING k in doubt", payload{}},
	{&msg.Unlock{Key: "k"}, "UNLOCK k", payload{}},
	{&msg.Wound{Key: "k", By: 5}, "WOUND k by T5", payload{Key: "k", Other: 5}},
	{&msg.Probe{Path: waitPath}, "PROBE T3 → T12 → T1", ofPath},
	{&msg.HolderProbe{Path: waitPath}, "CHASE T3 → T12 → T1", ofPath},
	{&msg.Victim{Cycle: waitPath}, "VICTIM T3 → T12 → T1", ofPath},
	{&msg.Validate{Locks: make([]base.HeldLock, 65)}, "VALIDATE", payload{}},
	{&msg.ValidateReply{}, "VALIDATED yes", payload{}},
	{&msg.ValidateReply{Failure: conflict}, "VALIDATED no: newer version", ofConflict},

	{&msg.Prepare{Participants: twoRanges}, "PREPARE",
		payload{Ranges: rangeNames, Participants: "r3 r1"}},
	{&msg.Vote{Yes: true}, "VOTE yes", payload{}},
	{&msg.Vote{Reason: conflict}, "VOTE no: newer version", ofConflict},
	{&msg.Commit{CommitTS: 7, LowWatermark: 3}, "COMMIT @7", payload{}},
	{&msg.OnePhaseReply{CommitTS: 7}, "ENDED committed @7", payload{}},
	{&msg.OnePhaseReply{Reason: conflict}, "ENDED aborted: newer version", ofConflict},
	{&msg.PeerInquire{From: peer, Start: 3}, "ASK", ofPeer},
	{&msg.PeerInquire{From: peer, Expired: true}, "ASK expired", ofPeer},
	{&msg.Outcome{Status: msg.Pending, CommitTS: 7}, "OUTCOME pending", payload{}},
	{&msg.Outcome{From: peer, Status: msg.Committed, CommitTS: 7}, "OUTCOME committed @7", ofPeer},
	{&msg.Outcome{From: peer, Status: msg.InDoubt}, "OUTCOME prepared", ofPeer},
	{&msg.Outcome{Status: msg.NoRecord}, "OUTCOME unknown", payload{}},
	{&msg.Precommit{From: peer, CommitTS: 7}, "PRECOMMIT @7", ofPeer},
	{&msg.PreAck{}, "PREACK", payload{}},
	{&msg.PreAck{Aborted: true}, "PREACK aborted", payload{}},
	{&msg.Poll{From: peer, Start: 3}, "POLL", ofPeer},
	{&msg.State{From: peer, Polled: true, Pending: true}, "STATE prepared", ofPeer},
	{&msg.State{From: peer, WasDown: true}, "STATE prepared: was down", ofPeer},
	{&msg.State{From: peer, CommitTS: 7, WasDown: true}, "STATE precommitted: was down @7", ofPeer},
	{&msg.Decide{Start: 3, CommitTS: 7}, "DECIDE @7", payload{}},
	{&msg.DecideReply{Status: msg.Aborted}, "DECIDED aborted", payload{}},
	{&msg.AnchorCommit{From: peer, CommitTS: 7}, "COMMIT @7", ofPeer},
	{&msg.AnchorAck{From: peer}, "ACK", ofPeer},

	{&msg.GetTimestamp{Purpose: msg.ForSnapshot}, "GET_TS snapshot", payload{}},
	{&msg.Timestamp{TS: 7, Seq: 2}, "TS @7", payload{}},
	{&msg.Redirect{Hint: msg.Hint{Addr: peer, Term: 2}}, "WRONG_RANGE r4: leader unknown", payload{}},
	{&msg.LookupReply{Hint: msg.Hint{Addr: peer, Leader: 3}}, "ROUTE r4 is on n3", payload{}},
	{&msg.WrongRange{Hints: []msg.Hint{{Addr: peer, Leader: 3}, {Addr: twoRanges[1], Leader: 2}}},
		"WRONG_RANGE r4 is on n3, r1 is on n2", payload{}},
}

func TestTraceOfEachMessage(t *testing.T) {
	for _, test := range tracedMessages {
		got := traceOfMessage(test.m)
		if got.Detail != "m1 "+test.text+" to n2" || got.Payload != test.want {
			t.Errorf("got %s with %+v, want %s with %+v", got.Detail, got.Payload, test.text, test.want)
		}
	}
}

func TestTraceOfRaftMessages(t *testing.T) {
	last := raft.EntryID{Term: 2, Index: 6}
	entries := []*wal.RaftEntry{{Index: 7, Record: &wal.NoOp{}}, {Index: 8, Record: &wal.Aborted{}}}
	for _, test := range []struct {
		m    raft.Message
		kind string
		want view.Facts
	}{
		{&raft.AppendEntries{PrevLog: last, NeedsReply: true}, "HEARTBEAT",
			view.Facts{Value: "still leader?"}},
		{&raft.AppendEntries{PrevLog: last, LeaderCommit: 5}, "HEARTBEAT",
			view.Facts{Value: "committed #5"}},
		{&raft.AppendEntries{PrevLog: last, Entries: entries[:1]}, "APPEND",
			view.Facts{Value: "#7 EMPTY", Index: 7}},
		{&raft.AppendEntries{PrevLog: last, Entries: entries}, "APPEND",
			view.Facts{Value: "#7 to #8", Index: 7}},
		{&raft.AppendEntriesReply{Index: 5}, "APPENDED", view.Facts{Value: "#5", Index: 5}},
		{&raft.AppendEntriesReply{Index: 5, RejectedIndex: 8, Reject: true}, "APPENDED",
			view.Facts{Value: "no: lacks #8", Status: "no"}},
		{&raft.InstallSnapshot{Snapshot: &wal.Snapshot{Term: 2, Index: 6}}, "SNAPSHOT",
			view.Facts{Value: "up to #6"}},
		{&raft.RequestVote{LastLog: last}, "ELECT", view.Facts{Value: "has #6 of term 2"}},
		{&raft.RequestVote{LastLog: last, PreVote: true}, "PREVOTE",
			view.Facts{Value: "has #6 of term 2"}},
		{&raft.RequestVoteReply{Granted: true}, "BALLOT", view.Facts{Value: "yes", Status: "yes"}},
		{&raft.RequestVoteReply{PreVote: true, Reason: "older log"}, "PREBALLOT",
			view.Facts{Value: "no: older log", Status: "no", Why: "older log"}},
	} {
		test.m.Env().Range = peer
		test.m.Env().Term = 3
		want := test.want
		want.Who = "r4"
		want.Count = 3
		want.Text = "r4 term 3 " + want.Value
		got := traceOfMessage(test.m)
		if got.RawWord != test.kind || got.RawFacts != want || got.Payload.Group != "r4" {
			t.Errorf("got %s %+v, want %s %+v", got.RawWord, got.RawFacts, test.kind, want)
		}
	}
}

var tracedRecords = []struct {
	rec    wal.Record
	text   string
	action string // as a Raft entry; "" if it is never one
	want   payload
}{
	{&wal.Preparing{Participants: twoRanges}, "PREPARING r3, r1", "", payload{Ranges: rangeNames}},
	{&wal.Abort{Participants: twoRanges}, "ABORT r3, r1", "",
		payload{Ranges: rangeNames}},
	{&wal.PreparedTxn{Name: "p", Participants: twoRanges}, "PROMISED p r3, r1", "",
		payload{Name: "p", Ranges: rangeNames}},
	{&wal.Commit{StartTS: 3, CommitTS: 7, Participants: twoRanges}, "COMMIT @7 r3, r1", "",
		payload{CommitTS: 7, Ranges: rangeNames}},
	{&wal.AnchorCommit{StartTS: 3, CommitTS: 7, Participants: twoRanges},
		"COMMIT @7 r3, r1", "commit @7", payload{CommitTS: 7, Ranges: rangeNames}},
	{&wal.Prepared{Writes: []base.Write{{Key: "a", Value: base.Value{Tombstone: true}}}},
		"PREPARED a deleted", "prepare a deleted",
		payload{Writes: view.ListOf(view.Write{Key: "a", Deleted: true}), NumWrites: 1}},
	{&wal.Prepared{Reads: []base.Read{{Span: base.Span{Lo: "a"}, Point: true}}}, "PREPARED read a",
		"prepare read a", payload{Reads: view.ListOf(view.KeySpan{From: "a", To: "a\x00"}), NumReads: 1}},
	{&wal.Precommitted{CommitTS: 7}, "PRECOMMITTED @7", "precommitted @7", payload{CommitTS: 7}},
	{&wal.Committed{StartTS: 3, CommitTS: 7, Heuristic: true}, "COMMITTED @7 by an operator",
		"commit @7", payload{CommitTS: 7, IsHeuristic: true}},
	{&wal.Committed{CommitTS: 7, OnePhase: true, Writes: writesOf("a")},
		"COMMITTED @7 one phase a=1", "a=1", payload{
			CommitTS: 7, IsOnePhase: true,
			Writes: view.ListOf(view.Write{Key: "a", Value: "1"}), NumWrites: 1,
		}},
	{&wal.Aborted{IsDecision: true}, "ABORTED", "abort", payload{IsDecision: true}},
	{&wal.Aborted{Heuristic: true}, "ABORTED by an operator", "abort", payload{IsHeuristic: true}},
	{&wal.Aborted{IsNoVote: true}, "ABORTED vote no", "abort", payload{}},
	{&wal.AdoptRange{Epoch: 2, Span: base.Span{Lo: "j", Hi: "s"}}, "RANGE [j, s), epoch 2", "",
		payload{From: "j", To: "s"}},
	{&wal.Term{Term: 3}, "TERM term 3", "", payload{}},
	{&wal.Term{Term: 3, Vote: 2}, "TERM vote for n2; term 3", "", payload{Node: "n2"}},
	{&wal.Snapshot{Term: 2, Index: 6}, "SNAPSHOT the replica is removed; term 2 #6", "",
		payload{Term: 2, Index: 6}},
	{&wal.Snapshot{Term: 2, Index: 6, State: "abc", Members: wal.Members{Voters: []base.NodeID{1}}},
		"SNAPSHOT 3 bytes; term 2 #6", "", payload{Term: 2, Index: 6}},
	{&wal.Members{Voters: []base.NodeID{1, 2}, From: 2, To: 4}, "MEMBERS n1 n2, moving n2 to n4",
		"members n1 n2, moving n2 to n4", payload{Node: "n4"}},
	{&wal.NoOp{}, "EMPTY", "no-op", payload{}},
	{&wal.AnchorEnd{}, "END", "end", payload{}},
}

func TestTraceOfEachRecord(t *testing.T) {
	for _, test := range tracedRecords {
		got, want := traceOfRecord(test.rec), test.want
		if got.Detail != "LSN 1 "+test.text || got.Payload != want || got.RawFacts.TS != want.CommitTS {
			t.Errorf("got %+v, want %s with %+v", got, test.text, want)
		}
		if test.action == "" {
			continue
		}
		entry := &wal.RaftEntry{Range: 4, Term: 2, Index: 6, Commit: 5, Record: test.rec}
		want.Term, want.Index = 2, 6
		got = traceOfRecord(entry)
		if got.Raft != test.action || got.Payload != want || got.Range != "r4" {
			t.Errorf("got %+v, want the entry %s with %+v", got, test.action, want)
		}
		row := inspect.Record(1, wal.Entry{Record: entry}, "")
		isSame := row.Payload == want && row.Heuristic == want.IsHeuristic
		if base.JoinWords(row.Type, row.Content) != test.text || !isSame {
			t.Errorf("WAL has %+v for the entry %s", row, test.text)
		}
	}
}

// The lists of a large transaction have only their first items, but the numbers count them all.
func TestTraceOfLargeCommits(t *testing.T) {
	for _, size := range [][2]int{{3, 0}, {4, 1}, {60, 4}, {60, 5}, {1, 70}, {70, 0}} {
		batch := msg.Batch{Writes: writesOf("a" + strings.Repeat("b", size[0]-1)),
			Reads: make([]base.Read, size[1])}
		prepare := &msg.Prepare{Batch: batch, Participants: twoRanges}
		prepare.Protocol = protocol.Basic
		onePhase := &msg.OnePhase{Batch: batch}
		onePhase.Protocol = protocol.Basic
		record := &wal.Prepared{Writes: batch.Writes, Reads: batch.Reads, Protocol: protocol.Basic}
		entry := traceOfRecord(&wal.RaftEntry{Record: record})
		for _, v := range []view.Trace{traceOfMessage(prepare), traceOfMessage(onePhase),
			traceOfRecord(record), entry} {
			p := v.Payload
			writes, reads := view.Items(p.Writes), view.Items(p.Reads)
			if [2]int{p.NumWrites, p.NumReads} != size || p.Protocol != uint8(protocol.Basic) {
				t.Errorf("%s of size %v has %+v", v.RawWord, size, p)
			}
			isWhole := [2]int{len(writes), len(reads)} == size
			hasFirst := writes[0].Key == "a" && (reads != nil) == (size[1] > 0)
			if isWhole != (size[0]+size[1] <= 64) || !hasFirst {
				t.Errorf("%s of size %v lists %v and %v", v.RawWord, size, writes, reads)
			}
		}
		if entry.Raft != "prepare "+record.Detail("") || len(record.Writes) != size[0] {
			t.Errorf("the entry of size %v does %q", size, entry.Raft)
		}
		want := map[int]string{1: "a", 3: "a b b", 4: "a b b and 1 more", 60: "a b b and 57 more",
			70: "a b b and 67 more"}
		if v := traceOfMessage(prepare); v.RawFacts.Text != want[size[0]] || v.Payload.Ranges != rangeNames {
			t.Errorf("PREPARE of size %v is %+v", size, v)
		}
	}
}

var tracedFacts = []struct {
	what  effect.What
	facts view.Facts
	text  string
	want  payload
}{
	{effect.Answered, view.Facts{Status: "value", Value: "v", TS: 7}, "v", payload{}},
	{effect.Answered, view.Facts{Status: "committed", TS: 7}, "committed @7", payload{}},
	{effect.Answered, view.Facts{Status: "aborted", Why: "deadlock"}, "deadlock", payload{}},
	{effect.Answered, view.Facts{Value: "2 pairs", Count: 2}, "2 pairs", payload{NumPairs: 2}},
	{effect.LockWait, view.Facts{Request: "LOCK", Key: "k", Who: "T12 T3", Count: 5},
		"LOCK at k, for T12 T3", payload{Holders: view.ListOf[uint64](12, 3), Other: 5}},
	{effect.Deadlocked, view.Facts{Who: "T3 T12 T1"}, "T3 → T12 → T1", ofPath},
	{effect.Died, view.Facts{Key: "k", Who: "T5"}, "at k, younger than T5",
		payload{Key: "k", Other: 5}},
	{effect.Wounded, view.Facts{Key: "k", Who: "T5"}, "at k, by T5", payload{Key: "k", Other: 5}},
	{effect.TimedOut, view.Facts{Who: "n2"}, "n2 did not reply", payload{Node: "n2"}},
	{effect.LateDecision, view.Facts{Status: "commit", TS: 7, Value: "abort"},
		"commit @7; the heuristic decision was abort", payload{}},
	{effect.Checkpointed, view.Facts{Count: 4, Status: "synced"}, "up to LSN 4: synced", payload{}},
	{effect.Corrupted, view.Facts{Count: 4}, "a bit of LSN 4", payload{}},
	{effect.Dropping, view.Facts{Who: "n3 n10", Count: 2}, "the next 2 from n3 to n10",
		payload{Link: view.Link{From: "n3", To: "n10", Drop: 2}}},
	{effect.Duplicating, view.Facts{Who: "n3 n1", Count: 2}, "the next 2 from n3 to n1",
		payload{Link: view.Link{From: "n3", To: "n1", Dup: 2}}},
	{effect.Partitioned, view.Facts{Who: "n2 | n4 n1 | n3"}, "n2 | n4 n1 | n3", payload{
		Sides: view.ListOf(view.ListOf("n2"), view.ListOf("n4", "n1"), view.ListOf("n3")),
	}},
	{effect.ClockSet, view.Facts{Value: "5ms", Count: 90}, "offset 5ms, rate 90%", payload{}},
	{effect.UncertaintySet, view.Facts{TS: 7, Count: 9}, "from @7 to @9", payload{}},
	{effect.UncertainRead, view.Facts{Key: "k", TS: 7, Count: 9, Status: "restart", Value: "1s"},
		"k @7 is below the limit @9: restart", payload{Reading: time.Second}},
	{effect.CommitWaitBegan, view.Facts{TS: 7, Count: 2e6, Value: "1s"}, "2ms, until @7 has passed",
		payload{Reading: time.Second}},
	{effect.Prewritten, view.Facts{Key: "k", Status: "primary", Count: 2e6},
		"k: primary lock, ttl 2ms", payload{}},
	{effect.RolledForward, view.Facts{Key: "k", Who: "r4", TS: 7}, "k: primary r4 has committed @7",
		payload{Group: "r4"}},
	{effect.RolledBack, view.Facts{Key: "k", Who: "r4"}, "k: primary r4 has aborted",
		payload{Group: "r4"}},
	{effect.Campaigned, view.Facts{Who: "r4", Count: 2}, "r4 term 2", payload{Group: "r4"}},
	{effect.Elected, view.Facts{Who: "r4", Count: 2}, "r4 term 2", payload{Group: "r4"}},
	{effect.SteppedDown, view.Facts{Who: "r4", Count: 2}, "r4 term 2", payload{Group: "r4"}},
	{effect.NotLeader, view.Facts{Who: "r4"}, "r4", payload{Group: "r4"}},
	{effect.LeaseAcquired, view.Facts{Who: "r4", Count: 2e6}, "r4, 2ms left", payload{Group: "r4"}},
	{effect.LeaseRead, view.Facts{Who: "r4", Count: 2e6}, "r4, 2ms left", payload{Group: "r4"}},
	{effect.LeaseWaitBegan, view.Facts{Who: "r4", Count: 2e6}, "r4, 2ms left", payload{Group: "r4"}},
}

func TestTraceOfOtherEvents(t *testing.T) {
	h := newHandTrace()
	for _, test := range tracedFacts {
		h.AddFacts(trace.Header{Time: 1 << 50, Node: 99, What: test.what, Txn: 1 << 40}, &test.facts)
		got := h.last()
		if got.Detail != test.text || got.Payload != test.want {
			t.Errorf("got %s with %+v, want %s with %+v", got.Detail, got.Payload, test.text, test.want)
		}
		if got.Time != 1<<50 || got.Node != "n99" || got.Txn != 1<<40 {
			t.Errorf("the header of %v is lost: %+v", test.what, got)
		}
	}
}

func TestTraceOfStatements(t *testing.T) {
	h := newHandTrace()
	var x txn.Txn
	x.Protocol = protocol.Percolator
	x.Isolation = base.ReadCommitted
	x.Pessimistic = true
	old, empty := "v", ""
	for op, want := range map[*txn.Op]payload{
		{Kind: view.OpCPut, New: &old}:              {ExpectsNil: true, Writes: view.ListOf(view.Write{Value: "v"})},
		{Kind: view.OpCPut, Old: &empty}:            {Writes: view.ListOf(view.Write{Deleted: true})},
		{Kind: view.OpCPut, Old: &old, New: &empty}: {Expected: "v", Writes: view.ListOf(view.Write{})},
		{Kind: view.OpScan, To: "b", Limit: 300, Lock: view.Exclusive, IfLocked: view.NoWait}: {
			To: "b", Limit: 300, LockClause: "FOR UPDATE NOWAIT",
		},
		{Kind: view.OpScan, Lock: view.Shared, IfLocked: view.SkipLocked}: {
			LockClause: "FOR SHARE SKIP LOCKED",
		},
	} {
		want.Protocol = uint8(protocol.Percolator)
		want.Isolation = "read-committed"
		want.Mode = view.ModePessimistic
		facts := op.Facts()
		h.AddStatement(trace.Header{What: effect.Submitted}, &facts, &x, op)
		if got := h.last(); got.Payload != want || got.RawKind != effect.Submitted {
			t.Errorf("%+v has %+v, want %+v", op, got, want)
		}
	}
	h.AddStart(trace.Header{What: effect.Appended}, 1, &wal.Start{}, []base.TxnID{300, 2, 300})
	if got := view.Items(h.last().Payload.InDoubt); !slices.Equal(got, []uint64{2, 300}) {
		t.Errorf("START lists %v in doubt, want each transaction once and in order", got)
	}
	h.AddEntryCommit(trace.Header{What: effect.PointReached}, 300, 400)
	if got := h.last().Payload; got != (payload{Group: "r300", Index: 400}) {
		t.Errorf("the commit of an entry has %+v", got)
	}
}

// Facts.Count and the word of an event each reach only the accessor that names them.
func TestTraceAccessors(t *testing.T) {
	type details struct {
		message, record, statement, reply, waiting string
		term, limit, lsn                           uint64
		duration                                   time.Duration
	}
	of := func(what effect.What, facts view.Facts) view.Trace {
		h := newHandTrace()
		facts.Count = 4
		h.AddFacts(trace.Header{What: what}, &facts)
		return h.last()
	}
	vote := &raft.RequestVote{}
	vote.Env().Term = 4
	h := newHandTrace()
	h.AddStatement(trace.Header{What: effect.Submitted}, &view.Facts{Request: "COMMIT"}, &txn.Txn{}, &txn.Op{})
	for _, test := range []struct {
		event view.Trace
		want  details
	}{
		{traceOfMessage(&msg.Commit{}), details{message: "COMMIT"}},
		{traceOfRecord(&wal.Commit{}), details{record: "COMMIT"}},
		{h.last(), details{statement: "COMMIT"}},
		{traceOfMessage(&msg.ScanReply{Pairs: make([]msg.Pair, 4)}), details{message: "PAIRS"}},
		{traceOfMessage(vote), details{message: "ELECT", term: 4}},
		{traceOfRecord(&wal.Term{Term: 4}), details{record: "TERM", term: 4}},
		{traceOfRecord(&wal.RaftEntry{Term: 4, Record: &wal.NoOp{}}), details{record: "EMPTY", term: 4}},
		{of(effect.Answered, view.Facts{Status: "ok"}), details{reply: "ok"}},
		{of(effect.LockWait, view.Facts{Request: "LOCK"}), details{waiting: "LOCK"}},
		{of(effect.Elected, view.Facts{Who: "r1"}), details{term: 4}},
		{of(effect.LeaseRead, view.Facts{Who: "r1"}), details{duration: 4}},
		{of(effect.CommitWaitBegan, view.Facts{}), details{duration: 4}},
		{of(effect.UncertaintySet, view.Facts{}), details{limit: 4}},
		{of(effect.Corrupted, view.Facts{}), details{lsn: 4}},
		{of(effect.ClockSet, view.Facts{}), details{}},
	} {
		e := &test.event
		got := details{
			e.MessageType(), e.RecordType(), e.Statement(), e.ReplyType(), e.WaitingRequest(),
			e.Term(), e.UncertaintyLimit(), e.AffectedLSN(), e.Duration(),
		}
		if got != test.want {
			t.Errorf("%v %s: got %+v, want %+v", e.EventKind(), e.Detail, got, test.want)
		}
	}
}
