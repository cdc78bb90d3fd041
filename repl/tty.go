package repl

import (
	"io/fs"
	"os"
	"time"

	"github.com/charmbracelet/x/term"

	"conclave/repl/session/crashreport"
	"conclave/repl/terminal"
	"conclave/util/osfile/tty"
)

// hasKeyboard reports whether a user types the statements on standard input.
func (o *Options) hasKeyboard() bool { return o.Changes == nil && term.IsTerminal(o.Stdin.Fd()) }

// isInteractive reports whether a user can see the output and press keys.
func (o *Options) isInteractive() bool { return o.hasKeyboard() && term.IsTerminal(o.Stdout.Fd()) }

// openTerminal opens the terminal for interactive input. If it succeeds, the caller must defer
// closeTerminal.
func (r *runner) openTerminal() (err error) {
	switch {
	case r.out.isTerminal:
		r.screen = r.out
	case term.IsTerminal(r.opts.Stderr.Fd()):
		r.screen = newOutput(r.opts.Stderr)
	default:
		f, err := os.OpenFile(tty.OutputName, os.O_RDWR, 0) // stays open until the process exits
		if err != nil {
			f = r.opts.Stdin // a terminal that does not control the process
		}
		r.screen = newOutput(f)
	}
	r.tty, err = terminal.Open(r.opts.Stdin, r.screen.f, r.opts.LookupEnv)
	if err == nil {
		r.tty.Complete = Completion(r.sess.Load, r.opts.Lessons)
	}
	return err
}

// closeTerminal restores the terminal. After a panic, it saves the statements and sets the exit code.
func (r *runner) closeTerminal(code *int) {
	r.tty.Close()
	sess := r.sess.Load()
	if sess == nil {
		return
	}
	if recovered := recover(); recovered != nil {
		r.out.flush()
		crashreport.Capture(recovered).Save(sess, r.opts.Stderr)
		*code = exitPanic
	}
}

// pipeDelay is the time that a program such as tee gets to copy the results to the terminal. Nothing
// signals that it has done so.
const pipeDelay = 50 * time.Millisecond

// flushBeforePrompt writes the results, so that they appear above the next prompt.
func (r *runner) flushBeforePrompt() {
	r.out.flush()
	if r.out.isTerminal {
		return
	}
	if info, err := r.opts.Stdout.Stat(); err == nil && info.Mode()&fs.ModeNamedPipe != 0 {
		time.Sleep(pipeDelay)
	}
}
