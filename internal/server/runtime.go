package server

import (
	"runtime"
	"runtime/debug"

	"conclave/repl"
	"conclave/util/osfile/asyncsync"
)

// tuneRuntime adapts Go's garbage collector and scheduler to a server, except where GOGC or
// GOMAXPROCS is set. It returns a function that undoes that.
func tuneRuntime(o *repl.Options, opts Options) (restore func()) {
	// A small database would be collected all the time. A ballast adds 32 MB to the growth of the
	// heap between two collections: it counts as live, but is never touched and so takes no memory.
	// A proxy keeps no data, and is faster if its heap stays in the cache.
	var ballast []byte
	gcPercent := 0
	if _, isSet := o.LookupEnv("GOGC"); !isSet && opts.Upstream == nil {
		ballast, gcPercent = make([]byte, 32<<20), debug.SetGCPercent(100)
		useHugePages()
	}
	procs := 0
	switch _, isSet := o.LookupEnv("GOMAXPROCS"); {
	case isSet:
	// A blocking sync keeps its processor until the runtime notices, and all nodes can sync at once.
	case o.Data != "" && !asyncsync.Enable():
		procs = runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + concurrentSyncs)
	// Only one statement computes at a time, and the clients usually run on the same machine, so
	// they get half of the processors. On two, a second thread of the server makes a transaction a
	// quarter more expensive: it has to be woken, and it moves the cluster to another cache.
	case !opts.Dash:
		procs = runtime.GOMAXPROCS(max(1, runtime.GOMAXPROCS(0)/2))
	}
	return func() {
		if ballast != nil {
			debug.SetGCPercent(gcPercent)
		}
		runtime.GOMAXPROCS(procs) // 0 changes nothing
		runtime.KeepAlive(ballast)
	}
}

// concurrentSyncs is the number of nodes in a default cluster.
const concurrentSyncs = 3
