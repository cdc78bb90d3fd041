package base

import (
	"fmt"
	"testing"

	"conclave/engine/protocol/timestamp"
)

// The minimums are those of rules U2 and Q15 in protocol.md.
func TestClampTimeouts(t *testing.T) {
	type timeouts struct{ inquiry, election, vote, lease Time }
	for _, test := range []struct {
		rule  string
		given Settings
		want  timeouts
	}{
		{"the largest latency counts 4 times", Settings{LatencyMin: 1, LatencyMax: 10},
			timeouts{40, 40, 80, 80}},
		{"a sync counts 5 times", Settings{Sync: 10}, timeouts{50, 50, 100, 100}},
		{"latency and syncs add up", Settings{LatencyMax: 10, Sync: 1}, timeouts{45, 45, 90, 90}},
		{"longer timeouts stay",
			Settings{Sync: 1, Inquiry: 70, ElectionTimeout: 80, VoteTimeout: 11, LockLease: 12},
			timeouts{70, 80, 11, 12}},
		{"replicas double all but election", Settings{Replicated: true, Sync: 10},
			timeouts{100, 50, 300, 200}},
		{"a vote outlasts 6 elections", Settings{Replicated: true, ElectionTimeout: 7},
			timeouts{0, 7, 42, 0}},
		{"a lease adds its wait and a fifth", Settings{Sync: 1, LeaderLease: 100, MaxOffset: 50},
			timeouts{5, 5, 130, 10}},
		{"a lease adds to the elections",
			Settings{Replicated: true, ElectionTimeout: 7, LeaderLease: 100}, timeouts{0, 7, 162, 0}},
		{"a lease adds to a resend", Settings{Inquiry: 30, LeaderLease: 100}, timeouts{30, 0, 150, 0}},
		{"a lease raises only the minimum", Settings{VoteTimeout: 121, LeaderLease: 100},
			timeouts{0, 0, 121, 0}},
		{"hlc adds max-offset to a lease",
			Settings{Timestamps: timestamp.HLC, LeaderLease: 100, MaxOffset: 50}, timeouts{vote: 180}},
		{"so does local", Settings{Timestamps: timestamp.Local, LeaderLease: 100, MaxOffset: 50},
			timeouts{vote: 180}},
		{"max-offset alone adds nothing", Settings{Timestamps: timestamp.HLC, MaxOffset: 50}, timeouts{}},
	} {
		s := test.given
		s.ClampTimeouts()
		got := timeouts{s.Inquiry, s.ElectionTimeout, s.VoteTimeout, s.LockLease}
		if got != test.want {
			t.Errorf("%s: got %+v, want %+v", test.rule, got, test.want)
		}
	}
}

func TestSlowerThan(t *testing.T) {
	for after, want := range map[Settings]bool{
		{LatencyMax: 1, Inquiry: 1}:      true,
		{LatencyMax: 1, VoteTimeout: 1}:  true,
		{Sync: 1, Inquiry: 1}:            true,
		{LeaderLease: 1, VoteTimeout: 1}: true,
		{LatencyMax: 1, Sync: 1}:         false, // the old timeouts suffice
		{Inquiry: 1, VoteTimeout: 1}:     false, // replies are as fast as before
	} {
		var before Settings
		if after.SlowerThan(&before) != want || before.SlowerThan(&after) {
			t.Errorf("%+v: want slower = %t, and not the reverse", after, want)
		}
	}
}

func TestIntervals(t *testing.T) {
	for _, test := range []struct {
		rule      string
		got, want Time
	}{
		{"a backoff doubles", Backoff(3 * Second), 6 * Second},
		{"a backoff is capped", Backoff(6 * Second), 10 * Second},
		{"a backoff never shrinks", Backoff(11 * Second), 11 * Second},
		{"P5: a queued request has vote-timeout",
			(&Settings{VoteTimeout: 9, Inquiry: 4}).QueuedTimeout(), 9},
		{"P5: it has at least two inquiries", (&Settings{VoteTimeout: 9, Inquiry: 5}).QueuedTimeout(),
			10},
	} {
		if test.got != test.want {
			t.Errorf("%s: got %d, want %d", test.rule, test.got, test.want)
		}
	}
}

func TestNamesOfIdentifiers(t *testing.T) {
	got := fmt.Sprint(NodeID(10), NodeID(99), NodeID(100), RangeID(70000), TxnID(1<<32), TS(12))
	if want := "n10 n99 n100 r70000 T4294967296 @12"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
