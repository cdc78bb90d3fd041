package repl

import (
	"time"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/repl/lang"
)

// closeGrace is how long a process that a signal ends waits for its data folder to close.
const closeGrace = 5 * time.Second

// reportRecovery prints to standard error what the data folder held, if anything.
func (r *runner) reportRecovery() {
	if found := r.sess.Load().Tooling().Recovered(); found != "" {
		r.printError("conclave: " + lang.Escape(found))
	}
}

// printGCNotice prints to standard error which offset holds garbage collection back, unless notice is "".
func (r *runner) printGCNotice(notice string) {
	if notice != "" {
		r.printError("conclave: " + lang.Escape(notice))
	}
}

// reportDiskError prints the first I/O error of the data folder to standard error, once, and makes
// the run fail. The statement that met the error may have succeeded, or have expected one.
func (r *runner) reportDiskError() {
	sess := r.sess.Load()
	if sess == nil || sess.Tooling().DataDir() == "" {
		return
	}
	if e, ok := sess.Cluster().DiskError().(*engine.Error); ok && e.Message != r.diskError {
		r.diskError = e.Message
		r.verdict = verdict.Fail
		r.printError("conclave: " + lang.Escape(e.Message))
	}
}

// closeBeforeExit closes the data folder, if there is one, for a signal handler that is about to
// exit. If that fails or takes too long, nothing is lost: the next start recovers as after a crash.
func (r *runner) closeBeforeExit() {
	sess := r.sess.Load()
	if sess == nil || r.opts.Data == "" {
		return
	}
	r.exiting.Store(true)
	r.interrupted.Store(true)
	closed := make(chan error, 1)
	go func() { closed <- sess.Tooling().CloseDir() }()
	select {
	case <-closed:
	case <-time.After(closeGrace):
	}
}

// yieldToSignal blocks forever if a signal handler is closing the data folder, so that the handler
// decides the exit code.
func (r *runner) yieldToSignal() {
	if r.exiting.Load() {
		select {}
	}
}
