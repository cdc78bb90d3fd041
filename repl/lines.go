package repl

import (
	"bytes"
	"io"

	"conclave/repl/lang"
)

// lineReader splits standard input into lines as it arrives. Of a line longer than lang.MaxLine it
// keeps only enough for the parser to reject it, so memory use is bounded.
type lineReader struct {
	r io.Reader
	// beforeRead is called before each read. The read may block on a user or a program that is
	// itself waiting for buffered results.
	beforeRead func()

	buf        []byte
	start, end int  // buf[start:end] has been read but not returned
	skipping   bool // discarding the rest of an overlong line
	err        error
}

func newLineReader(r io.Reader, beforeRead func()) *lineReader {
	return &lineReader{r: r, beforeRead: beforeRead, buf: make([]byte, 64<<10)}
}

// next returns the next line without its newline. The slice is valid until the next call. It
// returns false at the end of the input or after a read error; l.err tells which.
func (l *lineReader) next() ([]byte, bool) {
	from := l.start // where to resume the search for a newline
	for {
		if i := bytes.IndexByte(l.buf[from:l.end], '\n'); i >= 0 {
			line := l.buf[l.start : from+i]
			l.start = from + i + 1
			if l.skipping {
				l.skipping, from = false, l.start
				continue
			}
			return line, true
		}
		from = l.end
		switch {
		case l.skipping:
			l.start, l.end, from = 0, 0, 0
		case l.end-l.start > lang.MaxLine:
			line := l.buf[l.start:l.end]
			l.start, l.skipping = l.end, true
			return line, true
		}
		if l.err != nil {
			return l.last()
		}
		from -= l.makeSpace()
		l.beforeRead()
		var n int
		n, l.err = l.r.Read(l.buf[l.end:])
		l.end += n
	}
}

// last returns the final line if it has no newline.
func (l *lineReader) last() ([]byte, bool) {
	line := l.buf[l.start:l.end]
	l.start = l.end
	return line, len(line) > 0 && !l.skipping
}

// makeSpace frees space in a full buffer, by moving the unread bytes to the front or by growing it.
// It returns how far the bytes moved.
func (l *lineReader) makeSpace() int {
	if l.end < len(l.buf) {
		return 0
	}
	moved := l.start
	if moved > 0 {
		copy(l.buf, l.buf[l.start:l.end])
		l.start, l.end = 0, l.end-moved
		return moved
	}
	grown := make([]byte, 2*len(l.buf))
	copy(grown, l.buf)
	l.buf = grown
	return 0
}
