package engine

import (
	"context"
	"errors"
	"runtime"
	"testing"

	"conclave/engine/view"
)

// inMemoryAndFolder runs a test on both kinds of cluster.
func inMemoryAndFolder(t *testing.T, test func(*testing.T, *Cluster)) {
	for name, o := range map[string]Options{
		"memory": {}, "replicated": {Replicas: 3}, "folder": {Dir: t.TempDir()},
	} {
		t.Run(name, func(t *testing.T) {
			c, err := New(o)
			noError(t, err)
			test(t, c)
			noError(t, c.Close())
		})
	}
}

// lockInBackground returns once a new transaction waits for the lock of key.
func lockInBackground(t *testing.T, c *Cluster, key string) <-chan error {
	waiter, err := c.Begin(TxnOptions{})
	noError(t, err)
	result := make(chan error, 1)
	go func() { result <- waiter.Lock(key) }()
	for waiter.State() != view.TxnWaiting {
		runtime.Gosched()
	}
	return result
}

func TestEndOfContextReleasesLocks(t *testing.T) {
	inMemoryAndFolder(t, func(t *testing.T, c *Cluster) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		holder, err := c.BeginContext(ctx, TxnOptions{})
		noError(t, err, holder.Lock("a"))
		other, err := c.BeginContext(ctx, TxnOptions{})
		noError(t, err)
		prepared, err := c.BeginContext(ctx, TxnOptions{})
		noError(t, err, prepared.Put("z", "1"), prepared.Prepare("p"))
		result := lockInBackground(t, c, "a")

		cancel()
		noError(t, <-result)
		_, err = holder.Commit()
		wantError(t, err, ErrCanceled, "rolled back")
		wantError(t, holder.Rollback(), ErrNoTxn, "")
		for other.State() != view.TxnEnded {
			runtime.Gosched()
		}
		_, err = c.CommitPrepared("p")
		noError(t, err, other.Rollback())
	})
}

// The rollback may come between any two calls, or during one.
func TestContextEndsAtAnyTime(t *testing.T) {
	inMemoryAndFolder(t, func(t *testing.T, c *Cluster) {
		noError(t, commitPairs(t, c, "a", "1", "z", "1"))
		for range 200 {
			ctx, cancel := context.WithCancel(t.Context())
			txn, err := c.BeginContext(ctx, TxnOptions{})
			noError(t, err)
			go cancel()
			for err == nil {
				pairs := ""
				err = txn.Scan("", "", 0, func(key, value string) bool {
					runtime.Gosched()
					pairs += key + value
					return true
				})
				if err == nil && pairs != "a1z1" {
					t.Fatalf("the scan has read %q", pairs)
				}
			}
			if !errors.Is(err, context.Canceled) {
				t.Fatal(err)
			}
		}
	})
}

func TestCloseWakesWaitingCallers(t *testing.T) {
	inMemoryAndFolder(t, func(t *testing.T, c *Cluster) {
		holder, err := c.Begin(TxnOptions{})
		noError(t, err, holder.Lock("a"))
		result := lockInBackground(t, c, "a")
		noError(t, c.Close())
		wantError(t, <-result, ErrUnavailable, "closed")
		err = c.Update(t.Context(), func(txn *Txn) error { return txn.Lock("a") })
		wantError(t, err, ErrUnavailable, "closed")
	})
}
