package node

import (
	"testing"

	"conclave/engine/internal/base"
)

func TestSyncHorizonFollowsOldestSyncAndShortestTimeout(t *testing.T) {
	var w World
	var s base.Settings
	w.Shared.Settings = &s
	older, newer := &Node{world: &w}, &Node{world: &w}
	w.pendingSyncs = []pendingSync{{node: older, requestedAt: 100}, {node: newer, requestedAt: 200}}
	expect := func(want base.Time) {
		t.Helper()
		if got := w.SyncHorizon(); got != want {
			t.Errorf("U2: SyncHorizon = %d, want %d with %+v", got, want, s)
		}
	}
	timeouts := []*base.Time{&s.Inquiry, &s.ElectionTimeout, &s.VoteTimeout, &s.LockLease}
	for _, shortest := range timeouts {
		s = base.Settings{Inquiry: 900, ElectionTimeout: 900, VoteTimeout: 900, LockLease: 900}
		*shortest = 500
		expect(150)
	}
	older.dropPendingSync()
	expect(250)
	newer.dropPendingSync()
	expect(base.Forever)
}

func TestInlineSyncsNest(t *testing.T) {
	var b backgroundSyncs
	b.SetBackgroundSyncs(true)
	b.BeginInline()
	b.BeginInline()
	for _, want := range []bool{false, true} {
		b.EndInline()
		if b.SyncsInBackground() != want {
			t.Errorf("SyncsInBackground is not %t at depth %d", want, b.inline)
		}
	}
}
