package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/view"
)

// Update runs fn in a read-write transaction, and commits it if fn returns nil. If fn returns an
// error or panics, Update rolls the transaction back and passes the error or the panic on. fn must
// not commit or roll back itself. The isolation level is Snapshot, unless fn begins by calling
// [Txn.SetIsolation].
//
// Update calls fn again, in a new transaction, when that is safe. So fn should return the errors of
// the transaction's methods, unchanged or wrapped with %w, and have no other effect that it cannot
// repeat. An Update inside fn is such an effect: it is a separate transaction.
//
//   - After ErrConflict or ErrDeadlock, it retries until ctx ends. A retry keeps the age of the
//     first attempt, so newer transactions cannot make it the victim of a deadlock.
//   - After ErrUnavailable it retries three times, each on the next node. That outlasts the crash
//     or the partition of a coordinator or a leader before the commit, but not a range that stays
//     down. A fault during the commit can give ErrOutcomeUnknown instead. Put buffers its write,
//     so the commit may be the first to meet an earlier partition.
//     No attempt begins on a node that is cut off from every range.
//   - It never retries if the transaction may have committed: after ErrOutcomeUnknown or
//     ErrInvariant, or if one node has committed its writes under NoProtocol.
//
// ctx bounds the transaction's waits, as in [Cluster.BeginContext]. If it ends during the retries,
// the error wraps both ErrCanceled and the error of the previous attempt.
func (c *Cluster) Update(ctx context.Context, fn func(*Txn) error) error {
	return runWithRetries(ctx, c, TxnOptions{}, fn)
}

// View is like [Cluster.Update], but runs fn in a read-only transaction. All its reads see one
// snapshot, unless fn chooses ReadCommitted.
func (c *Cluster) View(ctx context.Context, fn func(*Txn) error) error {
	return runWithRetries(ctx, c, TxnOptions{ReadOnly: true}, fn)
}

// maxUnavailableRetries is how often Update and View retry after ErrUnavailable.
const maxUnavailableRetries = 3

func runWithRetries(ctx context.Context, c *Cluster, o TxnOptions, fn func(*Txn) error) error {
	var lastErr error
	var unavailableOn base.NodeID
	for retries, unavailable := 0, 0; ; retries++ {
		t, err := stateOf(c).mu.BeginAttempt(ctx, client.Options(o), unavailableOn)
		if err != nil {
			return withRetryCause(err, lastErr)
		}
		o.RetryOf = cmp.Or(o.RetryOf, uint64(t.ID()))
		hadNoEffect, err := runAttempt((*Txn)(t.Handle()), fn)
		switch {
		case !hadNoEffect || errors.Is(err, ErrOutcomeUnknown) || errors.Is(err, ErrCanceled):
			return withRetryCause(err, lastErr)
		case errors.Is(err, ErrConflict) || errors.Is(err, ErrDeadlock):
			backOff(ctx, retries)
		case errors.Is(err, ErrUnavailable) && unavailable < maxUnavailableRetries:
			unavailable++
			unavailableOn = t.Node()
		default:
			return err
		}
		lastErr = err
	}
}

// withRetryCause adds the error of the previous attempt, if any, to the ErrCanceled of a retry.
func withRetryCause(err, previous error) error {
	if previous == nil || !errors.Is(err, ErrCanceled) {
		return err
	}
	return fmt.Errorf("%w The previous attempt failed: %w", err, previous)
}

// runAttempt runs fn in t and ends t. hadNoEffect is false if a write is known to have committed,
// or if fn has ended t itself.
func runAttempt(t *Txn, fn func(*Txn) error) (hadNoEffect bool, err error) {
	hasEnded := false
	defer func() {
		if !hasEnded { // fn has panicked, or COMMIT is still waiting
			_ = t.Rollback() // the panic or the error of COMMIT says more
		}
	}()
	if err := fn(t); err != nil {
		hasEnded = true
		return !errors.Is(t.Rollback(), ErrNoTxn), err
	}
	info, err := t.Commit()
	if errors.Is(err, ErrNoTxn) {
		err = endedByFunction(t)
	}
	hasEnded = !errors.Is(err, ErrWaiting)
	return err != nil && info.WrittenOn() == nil, err
}

// endedByFunction returns the error for a function that has committed, prepared or rolled back t.
// The error must not advise a new transaction, which could repeat committed writes.
func endedByFunction(t *Txn) error {
	e := view.Errorf(ErrNoTxn, "the function has ended %v itself, and the result of that call "+
		"applies. Inside Update or View, return nil to commit, or an error to roll back.",
		base.TxnID(t.ID()))
	e.Txn = t.ID()
	return e
}

// The pauses between retries double from minBackoff to maxBackoff, after a few retries without one.
const (
	immediateRetries = 3
	minBackoff       = 10 * time.Microsecond
	maxBackoff       = 10 * time.Millisecond
)

// backOff pauses before a retry, or until ctx ends. The pause is in real time, because the
// transaction that is in the way belongs to another goroutine. Without it, a transaction that dies
// under wait-die would spin for as long as the older one holds its lock.
func backOff(ctx context.Context, retries int) {
	if retries < immediateRetries {
		return
	}
	const maxDoublings = 10
	limit := min(minBackoff<<min(retries-immediateRetries, maxDoublings), maxBackoff)
	select {
	case <-time.After(rand.N(limit)):
	case <-ctx.Done():
	}
}
