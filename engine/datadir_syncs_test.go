package engine

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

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

func TestDirPadsALongLog(t *testing.T) {
	const log = "data/n1/log"
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	size := func(fs *memfs.FS) int {
		b, err := fs.ReadFile(log)
		noError(t, err)
		return len(b)
	}
	noError(t, commitPairs(t, c, "big", strings.Repeat("x", 300<<10)))
	padded := size(fs)
	for i := range 20 {
		noError(t, commitPairs(t, c, "k", fmt.Sprint(i)))
	}
	if size(fs) != padded {
		t.Errorf("the log has grown from %d to %d bytes", padded, size(fs))
	}
	for i := range 20 { // beyond the padding
		noError(t, commitPairs(t, c, "big", strings.Repeat("y", 10<<10), "k", fmt.Sprint(i)))
	}
	noError(t, commitPairs(t, c, "big", "z"))

	crashed := fs.AfterPowerFailure(nil)
	if view, err := inspectDir("data", crashed); err != nil || view.Logs[0].TornTail != "" ||
		view.Logs[0].Damage != nil {
		t.Errorf("the padding is taken for a torn tail or damage: %v, %+v", err, view.Logs[0].TornTail)
	}
	reopened := openIn(t, crashed, Options{Nodes: 1})
	noError(t, commitPairs(t, reopened, "l", "1"))
	wantPairs(t, openIn(t, crashed.AfterPowerFailure(nil), Options{Nodes: 1}), "big=z k=19 l=1")

	padded = size(fs)
	if noError(t, c.Close()); size(fs) >= padded {
		t.Errorf("a closed log has %d bytes, and had %d with its padding", size(fs), padded)
	}
}
