// Package gctuning owns the settings of Go's garbage collector.
//
// The settings belong to the process, so only conclave's commands call this package. A library such as package
// session names the [Policy] that its work needs, and leaves the call to the command.
//
// The environment comes first. If GOGC is set, no policy has an effect, and no limit exceeds GOMEMLIMIT.
package gctuning

import (
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
)

// Policy says how often garbage is collected during one kind of work.
type Policy struct {
	// percent has the meaning of GOGC.
	percent int
	// ballast is the size of an allocation that delays the collections of a small heap. It counts as live, but is
	// never touched, and so takes no physical memory.
	ballast int
	// collectsAtEnd means that the work doubles the live heap for a moment. The collector must not plan its next
	// cycle with that size.
	collectsAtEnd bool
}

// The policies.
var (
	// Command trades memory for speed. It applies while a command has chosen no other policy.
	Command = Policy{percent: 200}
	// Dashboard allows less garbage, because a dashboard stays open for hours and keeps its whole run. Without the
	// ballast, a small heap would be collected in almost every frame.
	Dashboard = Policy{percent: 100, ballast: 8 << 20}
	// Server has a ballast, because a small database would be collected all the time.
	Server = Policy{percent: 100, ballast: 32 << 20}
	// ServerUnderPressure applies while much of the memory budget is in use. Garbage would take as much again.
	ServerUnderPressure = Policy{percent: 25}
	// Search is for the model checker, which at first keeps little and makes much garbage.
	Search = Policy{percent: 200, ballast: 16 << 20}
	// Simulation is for simulation tests, which have a small live heap and make much garbage.
	Simulation = Policy{percent: 400}
	// LargeCheck limits the peak of a CHECK that allocates a lot, once.
	LargeCheck = Policy{percent: 40}
	// LongLoad applies to a LOAD from the first cut of its history.
	LongLoad = Policy{percent: 100}
	// HistoryCut applies while a LOAD checks and drops the older part of its history.
	HistoryCut = Policy{percent: 40, collectsAtEnd: true}
)

// use is a policy that is in use.
type use struct {
	Policy
	ballast []byte
}

var (
	mu sync.Mutex
	// uses has the policies in use, oldest first. The last one sets the percentage.
	uses []*use
	// untunedPercent is the percentage from before the first of them.
	untunedPercent int
)

// IsEnabled reports whether policies have an effect.
func IsEnabled() bool { return os.Getenv("GOGC") == "" }

// ClearSettings returns the environment of a child process that must not depend on the user's GOGC and GOMEMLIMIT.
// It relies on package os/exec, which keeps the last value of a variable.
func ClearSettings(environment []string) []string {
	return append(environment, "GOGC=", "GOMEMLIMIT=")
}

// Use applies a policy until end is called. Uses may overlap, and may end in any order.
func Use(p Policy) (end func()) {
	if !IsEnabled() {
		return func() {}
	}
	u := &use{Policy: p}
	// A ballast would count against the limit.
	if os.Getenv("GOMEMLIMIT") == "" {
		u.ballast = make([]byte, p.ballast)
	}
	mu.Lock()
	defer mu.Unlock()
	if before := debug.SetGCPercent(p.percent); len(uses) == 0 {
		untunedPercent = before
	}
	uses = append(uses, u)
	return u.end
}

func (u *use) end() {
	if u.collectsAtEnd {
		runtime.GC()
	}
	mu.Lock()
	defer mu.Unlock()
	uses = slices.DeleteFunc(uses, func(other *use) bool { return other == u })
	percent := untunedPercent
	if len(uses) > 0 {
		percent = uses[len(uses)-1].percent
	}
	debug.SetGCPercent(percent)
}

// LimitMemory lowers the runtime's soft memory limit to the given number of bytes, until end is called.
func LimitMemory(bytes int64) (end func()) {
	before := debug.SetMemoryLimit(-1) // a negative limit only reads the setting
	debug.SetMemoryLimit(min(before, bytes))
	return func() { debug.SetMemoryLimit(before) }
}
