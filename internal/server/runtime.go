package server

import (
	"runtime"

	"conclave/repl"
	"conclave/util/gctuning"
	"conclave/util/osfile/asyncsync"
)

// tuneRuntime adapts Go's garbage collector and scheduler to a server, except where GOGC or
// GOMAXPROCS is set. It returns a function that undoes that.
func tuneRuntime(o *repl.Options, opts Options) (restore func()) {
	// A proxy keeps no data, and is faster if its heap stays in the cache.
	endTuning := func() {}
	if gctuning.IsEnabled() && opts.Upstream == nil {
		endTuning = gctuning.Use(gctuning.Server)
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
		endTuning()
		runtime.GOMAXPROCS(procs) // 0 changes nothing
	}
}

// concurrentSyncs is the number of nodes in a default cluster.
const concurrentSyncs = 3
