package repl

import (
	"os"
	"os/signal"
	"syscall"
	"time"
)

// ignoreClosedPipes turns SIGPIPE into an ordinary write error. The exit code is still 141, but the
// terminal is restored first.
func ignoreClosedPipes() { signal.Ignore(syscall.SIGPIPE) }

// Exit ends the process. After Ctrl-C it dies from SIGINT instead of exiting, because only then
// does a calling shell stop its loop.
func Exit(code int) {
	if code == exitInterrupted {
		signal.Reset(os.Interrupt)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(os.Interrupt) == nil {
			time.Sleep(time.Second) // returns only if the parent made the process ignore SIGINT
		}
	}
	os.Exit(code)
}

// catchSignals makes Ctrl-C interrupt the running statement and end the script. If the script is
// blocked elsewhere, for example on an idle pipe, the process exits after interruptGrace.
func catchSignals(r *runner) (stop func()) {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP,
		syscall.SIGQUIT)
	go func() {
		for s := range signals {
			if s != os.Interrupt {
				r.restoreTerminal()
				r.closeBeforeExit()
				// By convention, a process that a signal ends exits with 128 plus the signal's
				// number.
				os.Exit(128 + int(s.(syscall.Signal)))
			}
			r.interrupted.Store(true)
			r.interrupt()
			time.AfterFunc(interruptGrace, func() {
				r.restoreTerminal()
				r.reportInterrupt()
				r.closeBeforeExit()
				Exit(exitInterrupted)
			})
		}
	}()
	return func() {
		signal.Stop(signals)
		close(signals)
	}
}

// interrupt stops the running statement or PAUSE.
func (r *runner) interrupt() {
	if sess := r.sess.Load(); sess != nil {
		sess.Interrupt()
	}
	if r.tty != nil {
		r.tty.Stop(true)
	}
}

// restoreTerminal restores the terminal before the process exits on a signal.
func (r *runner) restoreTerminal() {
	if restore := r.restore.Load(); restore != nil {
		(*restore)()
	}
	if r.tty != nil {
		r.tty.Close()
		r.out.line("")
	}
}
