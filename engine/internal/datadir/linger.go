package datadir

import (
	"sync/atomic"
	"time"
)

// lingerTime is how long a sync that no client waits for is put off, if no other one starts.
const lingerTime = 10 * time.Millisecond

// linger is the state of Dir.Linger.
type linger struct {
	isWaiting atomic.Bool // a goroutine will call OnSync
	hasWaited bool        // no sync has started since that goroutine did
}

// Linger implements node.Store.
func (d *Dir) Linger() bool {
	l := &d.linger
	if l.isWaiting.Load() {
		return true
	}
	if l.hasWaited {
		return false
	}
	l.hasWaited = true
	l.isWaiting.Store(true)
	d.running.Go(func() {
		<-time.After(lingerTime)
		l.isWaiting.Store(false)
		d.OnSync()
	})
	return true
}
