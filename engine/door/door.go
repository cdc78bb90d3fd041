// Package door forwards to the mutex of a cluster. Programs do not need it, because the methods of
// package engine lock the cluster themselves.
//
// Deprecated: use package engine.
package door

import (
	"context"

	"conclave/engine/internal/client"
	"conclave/engine/internal/mutex"
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
)

// Door is the mutex of a cluster.
type Door mutex.Mutex

func (d *Door) inner() *mutex.Mutex { return (*mutex.Mutex)(d) }

// Init connects the zero Door to a cluster.
func (d *Door) Init(s *scheduler.Scheduler, c *client.Clients) { d.inner().Init(s, c) }

// Of returns the mutex that guards c.
func Of(c *client.Clients) *Door { return (*Door)(mutex.Of(c)) }

// Lock locks the cluster.
func (d *Door) Lock() { d.inner().Lock() }

// Unlock unlocks the cluster.
func (d *Door) Unlock() { d.inner().Unlock() }

// Enter locks the cluster and returns d, for use as defer d.Enter().Unlock().
func (d *Door) Enter() *Door {
	d.Lock()
	return d
}

// Visit is the same as Enter.
func (d *Door) Visit() *Door { return d.Enter() }

// EnterToRun is like Enter, and also clears an earlier Interrupt.
func (d *Door) EnterToRun() *Door {
	d.inner().LockToRun()
	return d
}

// Interrupt asks the caller that is running events to stop.
func (d *Door) Interrupt() { d.inner().Interrupt() }

// Skips reports whether a write of t may skip the mutex.
func Skips(t *client.Txn) bool { return mutex.CanWriteUnlocked(t) }

// Begin starts a transaction.
func (d *Door) Begin(o *client.Options) (*client.Txn, error) { return d.inner().Begin(o) }

// BeginContext starts a transaction whose waits end when ctx does.
func (d *Door) BeginContext(ctx context.Context, o *client.Options) (*client.Txn, error) {
	return d.inner().BeginContext(ctx, o)
}

// Do runs an operation to completion.
func Do(t *client.Txn, op *view.Op, result *view.Result) { mutex.Do(t.Handle(), op, result) }

// Scan runs a scan to completion and calls fn for its pairs.
func Scan(t *client.Txn, op *view.Op, fn func(key, value string) bool) error {
	return mutex.Scan(t, op, fn)
}

// Decide runs COMMIT PREPARED or ROLLBACK PREPARED to completion.
func (d *Door) Decide(op view.Op) view.Result { return d.inner().Decide(op) }
