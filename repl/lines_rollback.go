package repl

import (
	"bytes"
	"io"
	"time"

	"conclave/util/text/lazy"
)

// A ROLLBACK at the end of a line is a whole statement, unless the next line continues it with TO.
// On standard input that line may not have arrived. It may also never arrive, because the writer is
// waiting for the result, so the reader looks ahead only for a moment.

// lookAheadTime is how long a ROLLBACK without a semicolon waits for more input.
const lookAheadTime = 200 * time.Millisecond

var (
	// endsInRollback matches a line up to a final ROLLBACK (submatch 1), and its comment.
	endsInRollback = lazy.Regexp(
		`(?i)^((?:[^#'"]*[;:])?\s*rollback(?:\s+work|\s+transaction)?)\s*(?:--.*|#.*)?$`)
	// startsWithTo matches lines without a statement, and then the word TO.
	startsWithTo = lazy.Regexp(`(?i)^((?:\s*(?:(?:--|#).*)?\n)*)\s*to(?:\s|$)`)
)

// completeRollback returns line, joined with the line that continues it if it ends in ROLLBACK. It
// also returns the number of further lines that it has read.
func (l *lineReader) completeRollback(line string) (string, int) {
	m := endsInRollback().FindStringSubmatch(line)
	if m == nil {
		return line, 0
	}
	for len(bytes.TrimSpace(l.buffered())) < len("TO s") && l.readAhead() {
	}
	next := startsWithTo().FindSubmatch(l.buffered())
	if next == nil {
		return line, 0
	}
	count := bytes.Count(next[1], []byte("\n")) + 1
	var last []byte
	for range count {
		last, _ = l.next()
	}
	return m[1] + " " + string(last), count
}

// buffered returns the input that has been read, but that next has not returned yet.
func (l *lineReader) buffered() []byte {
	b, _ := l.in.Peek(l.in.Buffered())
	return b
}

// readAhead adds input to the buffer, and reports whether any has arrived in time. If none has, the
// next read waits for it.
func (l *lineReader) readAhead() bool {
	if l.err != nil || l.in.Buffered() > 1<<10 {
		return false
	}
	if l.pending == nil {
		l.pending = startRead(l.source)
	}
	l.beforeRead()
	select {
	case <-l.pending.done:
	case <-time.After(lookAheadTime):
		return false
	}
	_, err := l.in.Peek(l.in.Buffered() + 1) // takes the pending read
	return err == nil
}

// pendingRead is a read that runs in the background. Its data always fits in the buffer, which is
// nearly empty when readAhead starts it.
type pendingRead struct {
	done chan struct{} // closed once data and err are set
	data []byte
	err  error
}

func startRead(r io.Reader) *pendingRead {
	p := &pendingRead{done: make(chan struct{}), data: make([]byte, 4<<10)}
	go func() {
		n, err := r.Read(p.data)
		p.data, p.err = p.data[:n], err
		close(p.done)
	}()
	return p
}
