package engine

import (
	"sync/atomic"
	"testing"
	"time"

	"conclave/engine/internal/vfs/memfs"
)

// commitInBackground commits tx on a cluster whose syncs run in the background.
func commitInBackground(t *testing.T, c *Cluster, synced <-chan struct{}, tx *Txn) {
	t.Helper()
	commit := tx.Submit(Op{Kind: OpCommit})
	for c.Settle(commit); !commit.Done(); c.Settle(commit) {
		<-synced
	}
	noError(t, commit.Result().Err)
}

// The sync of the decision also covers the PREPARED records of the coordinator's node, but not those
// of another.
func TestDirSharesTheSyncOfALocalVote(t *testing.T) {
	for _, tc := range []struct {
		coordinator string
		syncs       int32
	}{{"n1", 2}, {"n2", 3}} {
		fs := memfs.New()
		c := openIn(t, fs, Options{})
		var syncs atomic.Int32
		released := make(chan struct{})
		fs.Before = func(op, _ string) error {
			if op == "Sync" && syncs.Add(1) > tc.syncs {
				<-released
			}
			return nil
		}
		beginWriting(t, c) // an open transaction makes the other syncs wait
		tx, err := c.Begin(TxnOptions{Node: tc.coordinator})
		noError(t, err, tx.Put("ann", "1"), tx.Put("zoe", "2"))
		commitInBackground(t, c, c.SyncInBackground(), tx)
		wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann=1 zoe=2")
		if n := syncs.Load(); n < tc.syncs {
			t.Errorf("with coordinator %s, the commit took only %d syncs", tc.coordinator, n)
		}
		close(released)
	}
}

// The second phase ends although the open transaction for which its syncs wait never commits.
func TestDirEndsDelayedSyncs(t *testing.T) {
	c := openIn(t, memfs.New(), Options{})
	beginWriting(t, c)
	synced := c.SyncInBackground()
	commitInBackground(t, c, synced, beginWriting(t, c, "max", "1", "zoe", "2"))
	for c.Settle(nil); len(c.TxnViews()) > 1; c.Settle(nil) {
		<-synced
	}
}

// An idle cluster does not skip past a timeout while a sync is in flight (rule U2).
func TestDirSlowSyncHoldsBackTime(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	tx := beginWriting(t, c, "ann", "1")
	released := make(chan struct{})
	defer close(released)
	fs.Before = func(op, _ string) error {
		if op == "Sync" {
			<-released
		}
		return nil
	}
	c.SyncInBackground()
	c.Settle(tx.Submit(Op{Kind: OpCommit}))
	const tenthOfInquiry = 10 * time.Millisecond
	if (hooks{}).AdvanceIfIdle(c, tenthOfInquiry+1) || !(hooks{}).AdvanceIfIdle(c, tenthOfInquiry) {
		t.Errorf("time does not advance by exactly %v during a sync", tenthOfInquiry)
	}
}
