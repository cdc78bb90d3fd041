package repl

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"conclave/util/osfile/signals"
	"conclave/util/osfile/tty"
)

// Exit ends the process. After Ctrl-C it dies from SIGINT instead of exiting, because only then
// does a calling shell stop its loop.
func Exit(code int) {
	tty.Restore()
	if code == exitInterrupted {
		signal.Reset(os.Interrupt)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(os.Interrupt) == nil {
			time.Sleep(time.Second) // returns only if the parent made the process ignore SIGINT
		}
	}
	os.Exit(code)
}

// handleSignals interrupts the script at each Ctrl-C, or the line if the prompt is open. On any other
// fatal signal, it restores the terminal and exits.
func (r *runner) handleSignals() (stop func()) {
	received := make(chan os.Signal, 4)
	signals.NotifyFatal(received)
	go func() {
		for s := range received {
			if s != os.Interrupt {
				r.restoreTerminal()
				r.flushBeforeExit()
				r.closeBeforeExit()
				// By convention, a process that a signal ends exits with 128 plus the signal's
				// number.
				Exit(128 + int(s.(syscall.Signal)))
			}
			if prompt := r.prompt.Load(); prompt != nil {
				prompt.interruptLine()
			} else {
				r.interruptScript()
			}
		}
	}()
	return func() {
		signals.Stop(received)
		close(received)
	}
}

// flushBeforeExit writes the results of the finished statements, for a signal handler that is about to exit.
// It gives up on a pipe that nobody reads.
func (r *runner) flushBeforeExit() {
	flushed := make(chan struct{})
	go func() {
		r.out.flush()
		close(flushed)
	}()
	select {
	case <-flushed:
	case <-time.After(interruptGrace):
	}
}

// interruptScript handles Ctrl-C in a script: it interrupts the running statement and ends the
// script. If that is blocked elsewhere, for example on an idle pipe, the process exits after
// interruptGrace.
func (r *runner) interruptScript() {
	r.interrupted.Store(true)
	// The server says what has become of the transaction, and the connection has its own time limit for that.
	if r.remote != nil && r.remote.interruptLine() {
		return
	}
	r.interrupt()
	time.AfterFunc(interruptGrace, func() {
		r.restoreTerminal()
		r.reportInterrupt()
		r.closeBeforeExit()
		Exit(exitInterrupted)
	})
}

// interrupt stops the running statement or PAUSE.
func (r *runner) interrupt() {
	if sess := r.sess.Load(); sess != nil {
		sess.Interrupt()
	}
	if r.remote != nil {
		r.remote.interruptLine()
	}
	if r.tty != nil {
		r.tty.Stop(true)
	}
}

// restoreTerminal restores the terminal before the process exits on a signal.
func (r *runner) restoreTerminal() {
	if restore := r.restore.Load(); restore != nil && *restore != nil {
		(*restore)()
	}
	if r.tty != nil {
		r.tty.CloseForExit()
		r.screen.line("")
	}
}
