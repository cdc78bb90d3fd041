package serve

import (
	"runtime"
	"runtime/debug"

	"conclave/repl"
)

// tuneRuntime adapts Go's garbage collector and scheduler to a server, except where GOGC or
// GOMAXPROCS is set. It returns a function that undoes that.
func tuneRuntime(o *repl.Options, hasDashboard bool) (restore func()) {
	var ballast []byte
	gcPercent, procs := 0, 0
	// Between two collections, the heap grows by half of its live size plus 32 MB. The small
	// percentage suits a large database, and the constant keeps a small one from being collected all
	// the time. It comes from a ballast: an array that counts as live, but is never touched and so
	// takes no memory.
	if _, isSet := o.LookupEnv("GOGC"); !isSet {
		ballast, gcPercent = make([]byte, 64<<20), debug.SetGCPercent(50)
	}
	// Only one statement computes at a time, and the clients usually run on the same machine, so
	// they get half of the processors. On two, a second thread of the server makes a transaction a
	// quarter more expensive: it has to be woken, and it moves the cluster to another cache. With
	// a data folder all are needed, because a sync keeps its processor until the runtime notices.
	if _, isSet := o.LookupEnv("GOMAXPROCS"); !isSet && !hasDashboard && o.Data == "" {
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
