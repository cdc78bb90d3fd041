// Package asyncsync syncs files without blocking a thread.
//
// A goroutine in fdatasync keeps its processor until the runtime notices. A server therefore needs a
// processor for each sync in flight, and its work then moves between threads and cores, which takes
// a third of its time. With Linux's asynchronous I/O, the kernel runs the sync, and the goroutine
// waits in the network poller.
package asyncsync

import "sync/atomic"

// submit is set by Enable. It returns false if it could not start the sync.
var submit atomic.Pointer[func(fd uintptr) (isDone bool, err error)]

// Fdatasync syncs a file as that system call does. It does nothing and returns false before Enable,
// and if the system cannot sync the file asynchronously.
func Fdatasync(fd uintptr) (isDone bool, err error) {
	if f := submit.Load(); f != nil {
		return (*f)(fd)
	}
	return false, nil
}
