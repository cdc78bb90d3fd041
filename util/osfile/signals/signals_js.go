package signals

import (
	"os"
	"syscall"
	"syscall/js"
	"time"
)

// WebAssembly has one thread and no preemption, so these variables need no lock.
var (
	receivers = map[chan<- os.Signal]bool{}
	resumedAt = time.Now()  // the end of the last pause in Poll
	resumed   chan struct{} // not nil during a pause, and closed at its end
)

// timeSlice is how long Poll lets the program run without a pause.
const timeSlice = 60 * time.Millisecond

// The worker calls conclave.interrupt for Ctrl-C; see internal/web/page/worker.js.
func init() {
	js.Global().Get("conclave").Set("interrupt", js.FuncOf(func(js.Value, []js.Value) any {
		if len(receivers) == 0 {
			os.Exit(130)
		}
		for c := range receivers {
			select {
			case c <- syscall.SIGINT:
			default:
			}
		}
		return nil
	}))
}

// NotifyInterrupt relays Ctrl-C to c.
func NotifyInterrupt(c chan<- os.Signal) { receivers[c] = true }

// NotifyFatal is NotifyInterrupt, since there are no other signals.
func NotifyFatal(c chan<- os.Signal) { NotifyInterrupt(c) }

// Stop stops relaying signals to c.
func Stop(c chan<- os.Signal) { delete(receivers, c) }

// IgnoreClosedPipes does nothing, since there are no pipes.
func IgnoreClosedPipes() {}

// Poll pauses once in each time slice, so that the browser can deliver keys. The browser regains
// control only when every goroutine is blocked, so all callers wait for the same pause to end.
func Poll() {
	if resumed == nil {
		if time.Since(resumedAt) < timeSlice {
			return
		}
		resumed = make(chan struct{})
		var resume js.Func
		resume = js.FuncOf(func(js.Value, []js.Value) any {
			resume.Release()
			close(resumed)
			resumed, resumedAt = nil, time.Now()
			return nil
		})
		js.Global().Call("setTimeout", resume)
	}
	<-resumed
}

// IsPolling reports whether a computation is paused in Poll, so that its data must not be read.
func IsPolling() bool { return resumed != nil }

// StartSlice begins a new time slice, so that a short computation that follows runs without a pause.
func StartSlice() { resumedAt = time.Now() }
