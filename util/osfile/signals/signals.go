//go:build !js

// Package signals is package os/signal for code that also runs in a browser. There, the only signal
// is Ctrl-C, and it can arrive only while the program waits or calls Poll.
package signals

import (
	"os"
	"os/signal"
	"syscall"
)

// NotifyInterrupt relays Ctrl-C to c.
func NotifyInterrupt(c chan<- os.Signal) { signal.Notify(c, os.Interrupt) }

// Terminating returns the signals that a command catches in order to end cleanly: Ctrl-C, SIGTERM and SIGHUP.
// It leaves SIGHUP out if the process was started with it ignored, as by nohup, because signal.Notify would
// undo that, also for child processes.
func Terminating() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}

// NotifyFatal relays the signals of Terminating, and SIGQUIT, to c.
func NotifyFatal(c chan<- os.Signal) { signal.Notify(c, append(Terminating(), syscall.SIGQUIT)...) }

// Stop stops relaying signals to c.
func Stop(c chan<- os.Signal) { signal.Stop(c) }

// IgnoreClosedPipes turns SIGPIPE into an ordinary write error.
func IgnoreClosedPipes() { signal.Ignore(syscall.SIGPIPE) }

// Poll must be called regularly during a long computation. It does nothing outside a browser.
func Poll() {}
