package raft_test

import (
	"reflect"
	"testing"

	_ "conclave/engine/enginetest/steady"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

var (
	testMembers  = wal.Members{Voters: []base.NodeID{3, 1, 200}, From: 1, To: 4}
	testSnapshot = &wal.Snapshot{
		Range: 2, Term: 3, Index: 1 << 40, Members: testMembers, State: "a\x00b",
	}
)

func testEntries() (list []*wal.RaftEntry) {
	for i, rec := range []wal.Record{
		&wal.NoOp{}, &testMembers, &wal.AnchorEnd{Range: 2, Txn: 5, StartTS: 6},
		&wal.Aborted{Range: 2, Txn: 5, StartTS: 6, IsDecision: true, Reason: 9},
		&wal.AnchorCommit{
			Range: 2, Txn: 5, StartTS: 6, CommitTS: 8,
			LowWatermark: 4, TxnWatermark: 3, Coordinator: 7,
			Participants: []base.Addr{{Range: 2, Epoch: 1}, {Range: 1, Epoch: 3}},
		},
	} {
		e := &wal.RaftEntry{Range: 2, Term: 3, Index: uint64(300 + i), Commit: 7, Record: rec}
		list = append(list, e)
	}
	return list
}

func TestRecordRoundTrip(t *testing.T) {
	records := []wal.Record{testSnapshot, &wal.Term{Range: 2, Term: 300, Vote: 4}}
	for _, e := range testEntries() {
		records = append(records, e)
	}
	for _, rec := range records {
		b := wal.AppendRecord(nil, rec)
		if got, err := wal.DecodeRecord(new(codec.Decoder), rec.Type(), b); err != nil || !reflect.DeepEqual(got, rec) {
			t.Errorf("%+v decodes as %+v, %v", rec, got, err)
		}
		for n := range b {
			if _, err := wal.DecodeRecord(new(codec.Decoder), rec.Type(), b[:n]); err == nil {
				t.Errorf("a %d-byte prefix of %+v decodes without error", n, rec)
			}
		}
	}
}

func TestMessageRoundTrip(t *testing.T) {
	for _, m := range []raft.Message{
		&raft.AppendEntries{
			PrevLog: raft.EntryID{Term: 2, Index: 299}, Entries: testEntries(),
			LeaderCommit: 7, Compacted: 5, ReadRound: 9, NeedsReply: true,
		},
		&raft.AppendEntriesReply{Index: 1, RejectedIndex: 2, ReadRound: 3, Reject: true},
		&raft.AppendEntriesReply{Uninitialized: true},
		&raft.InstallSnapshot{Snapshot: testSnapshot},
		&raft.RequestVote{PreVote: true, LastLog: raft.EntryID{Term: 2, Index: 3}},
		&raft.RequestVoteReply{PreVote: true, Reason: view.ReasonStaleLog},
		&raft.RequestVoteReply{Granted: true}, &raft.TimeoutNow{},
	} {
		e := m.Env()
		e.Txn, e.Range.Range, e.Node, e.From, e.Term = 11, 12, 13, 14, 15
		b := raft.AppendMessage(nil, m)
		for n := range len(b) + 1 {
			d := codec.NewDecoder(b[:n])
			got, whole := raft.DecodeMessage(d), n == len(b)
			if (d.Done() == nil) != whole || whole && !reflect.DeepEqual(got, m) {
				t.Errorf("%d of %d bytes of %+v decode as %+v, %v", n, len(b), m, got, d.Done())
			}
		}
	}
}
