package repl

import (
	"bytes"
	"os"
	"sync"
	"sync/atomic"

	"github.com/charmbracelet/x/term"

	"conclave/util/osfile/paths"
	"conclave/util/osfile/tty"
)

// output buffers standard output. Callers flush it before they block. It keeps the first write
// error, which ends the run.
type output struct {
	f          *os.File
	isTerminal bool

	mu   sync.Mutex // the signal handler also flushes
	buf  []byte
	err  error
	rows int // lines written to a terminal since the user last pressed a key

	stopped atomic.Bool // Ctrl-C was pressed: discard the rest of this result
	broken  atomic.Bool // err != nil, readable without the lock
}

// flushAt is the buffer size at which output to a file or a pipe is written.
const flushAt = 64 << 10

func newOutput(f *os.File) *output { return &output{f: f, isTerminal: term.IsTerminal(f.Fd())} }

// lines calls appendLines to append whole lines to the buffer.
func (o *output) lines(appendLines func(dst []byte) []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	before := len(o.buf)
	o.buf = appendLines(o.buf)
	if o.isTerminal {
		o.rows += bytes.Count(o.buf[before:], []byte("\n"))
	}
	if len(o.buf) >= flushAt || o.isTerminal {
		o.write()
	}
}

func (o *output) line(s string) {
	o.lines(func(dst []byte) []byte { return append(append(dst, s...), '\n') })
}

func (o *output) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.write()
}

// write writes the buffer in chunks, so that Ctrl-C can cut a long result short on a terminal. A
// short result, such as the error that reports the interrupt, is always written whole.
func (o *output) write() {
	const chunk = 16 << 10
	for b := o.buf; len(b) > 0 && o.err == nil; {
		n := min(chunk, len(b))
		_, o.err = o.f.Write(b[:n])
		b = b[n:]
		if len(b) > 0 && o.isTerminal && o.stopped.Swap(false) && o.err == nil {
			_, o.err = o.f.WriteString("\r\n(the rest of this result is not shown)\n")
			break
		}
	}
	o.broken.Store(o.err != nil)
	o.buf = o.buf[:0]
	// Do not keep the memory of one huge result.
	if cap(o.buf) > 16*flushAt {
		o.buf = nil
	}
}

// failed reports whether a write has failed.
func (o *output) failed() bool { return o.broken.Load() }

// exitStatus returns the exit code and message for a write error, if there was one. A closed pipe
// (`conclave ... | head`) is normal and has no message.
func (o *output) exitStatus() (code int, message string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case o.err == nil:
		return exitOK, ""
	case tty.IsClosedPipe(o.err):
		return exitPipe, ""
	}
	return exitFailed, "cannot write the results: " + paths.Cause(o.err).Error()
}
