package server

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"conclave/util/osfile/signals"
)

var signalNames = map[os.Signal]string{os.Interrupt: "SIGINT", syscall.SIGTERM: "SIGTERM", syscall.SIGHUP: "SIGHUP"}

// stopSignals catches the signals that end the server.
type stopSignals struct {
	// received is read by whatever the server waits for: its dashboard, its program, or Run itself.
	received chan os.Signal
	// log gets the same signals, and keeps them for report.
	log chan os.Signal
}

func newStopSignals() stopSignals {
	return stopSignals{received: make(chan os.Signal, 4), log: make(chan os.Signal, 64)}
}

func (s stopSignals) catch() {
	signal.Notify(s.received, signals.Terminating()...)
	signal.Notify(s.log, signals.Terminating()...)
}

// release makes the next signal end the process at once.
func (s stopSignals) release() {
	signal.Stop(s.received)
	signal.Stop(s.log)
}

// report names the signal that has stopped the server, if any. It must follow release. A program may survive a
// signal that it was passed, so only the signal that its exit code names has stopped the server.
func (s stopSignals) report(w io.Writer, hasProgram bool, exitCode int) {
	for len(s.log) > 0 {
		received := <-s.log
		if !hasProgram || exitCode == 128+int(received.(syscall.Signal)) {
			fmt.Fprintln(w, "conclave: stopped by "+signalNames[received])
			return
		}
	}
}
