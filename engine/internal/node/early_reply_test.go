package node

import (
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
)

// On real files, a reply leaves before a sync only if it stays true without the record (rule W4).
func TestWhichRepliesLeaveEarly(t *testing.T) {
	puts := &wal.Committed{CommitTS: 5, OnePhase: true, Writes: make([]base.Write, 1)}
	deletes := &wal.Committed{
		CommitTS: 5, OnePhase: true, Writes: []base.Write{{}, {Value: base.Value{Tombstone: true}}},
	}
	value := func(ts base.TS) msg.Message {
		return &msg.ReadReply{Found: true, Version: base.Version{TS: ts}}
	}
	for _, test := range []struct {
		rule     string
		unsynced wal.Record
		protocol protocol.ID
		reply    msg.Message
		want     bool
	}{
		{"an older version", deletes, 0, value(4), true},
		{"the record's version", puts, 0, value(5), false},
		{"no value, after a write", puts, 0, &msg.ReadReply{}, true},
		{"no value, after a deletion", deletes, 0, &msg.ReadReply{}, false},
		{"a scan of older versions", puts, 0, &msg.ScanReply{Pairs: []msg.Pair{{TS: 4}}}, true},
		{"a scan with the record's version", puts, 0,
			&msg.ScanReply{Pairs: []msg.Pair{{TS: 4}, {TS: 5}, {TS: 3}}}, false},
		{"a scan after a deletion", deletes, 0, &msg.ScanReply{Pairs: []msg.Pair{{TS: 4}}}, false},
		{"a grant", deletes, 0, &msg.LockReply{}, true},
		{"a grant with the record's version", puts, 0, &msg.LockReply{Version: base.Version{TS: 5}},
			false},
		{"a conflict", puts, 0, &msg.LockReply{Failure: msg.Reason{Code: msg.NewerVersion}}, false},
		{"a read beside an intent", &wal.Prepared{}, 0, &msg.ReadReply{}, true},
		{"a version that recovery would commit again", &wal.Committed{CommitTS: 5}, 0, value(5), true},
		{"a version of a heuristic commit", &wal.Committed{CommitTS: 5, Heuristic: true}, 0, value(5),
			false},
		{"a version of a backup coordinator", &wal.Committed{CommitTS: 5}, protocol.ThreePhase,
			value(5), false},
		{"no value, after unlisted writes", &wal.Committed{CommitTS: 5}, protocol.ThreePhase,
			&msg.ReadReply{}, false},
		{"an ACK", &wal.Committed{CommitTS: 5}, 0, &msg.Ack{}, false},
		{"a no vote", puts, 0, &msg.Vote{}, false},
	} {
		settings := &base.Settings{Protocol: test.protocol}
		shared := effect.Shared{Settings: settings, Oracle: oracle.New(), Directory: ranges.New(nil)}
		n := NewWorld(1, 1, shared, nil, nil).Nodes[1]
		n.world.SetBackgroundSyncs(true)
		h := n.participants[0]
		n.unsynced = []unsyncedRecord{
			{host: &n.self},
			{host: h, visible: visibilityOf(test.unsynced, settings)},
			{host: h, visible: visibilityOf(&wal.Prepared{}, settings)},
		}
		if got := h.mayReplyEarly(test.reply); got != test.want {
			t.Errorf("%s: leaves early is %t", test.rule, got)
		}
	}
}
