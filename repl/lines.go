package repl

import (
	"bufio"
	"bytes"
	"io"
	"slices"

	"conclave/repl/lang"
	"conclave/util/text/textfile"
)

// lineReader splits standard input into lines as it arrives. Of a line longer than lang.MaxLine it
// keeps only enough for the parser to reject it, so memory use is bounded.
type lineReader struct {
	source io.Reader
	// beforeRead is called before each read. The read may block on a user or a program that is
	// itself waiting for buffered results.
	beforeRead func()
	pending    *pendingRead // a read that readAhead has started, or nil
	err        error        // of the last read; once it is set, source is not read again

	in       *bufio.Reader // buffers Read
	skipping bool          // the rest of an overlong line is still to be discarded
}

func newLineReader(source io.Reader, beforeRead func()) *lineReader {
	l := &lineReader{source: textfile.NewReader(source), beforeRead: beforeRead}
	l.in = bufio.NewReaderSize(l, 64<<10)
	return l
}

// Read fills the buffer of l.in.
func (l *lineReader) Read(b []byte) (n int, err error) {
	if l.err != nil {
		return 0, l.err
	}
	l.beforeRead()
	if p := l.pending; p != nil {
		<-p.done
		n, l.err, l.pending = copy(b, p.data), p.err, nil
	} else {
		n, l.err = l.source.Read(b)
	}
	return n, l.err
}

// next returns the next line without its newline. The slice is valid until the next call. It
// returns false at the end of the input or after a read error; l.err tells which.
func (l *lineReader) next() ([]byte, bool) {
	for l.skipping {
		_, err := l.in.ReadSlice('\n')
		l.skipping = err == bufio.ErrBufferFull
	}
	line, err := l.in.ReadSlice('\n')
	if err == bufio.ErrBufferFull {
		line = slices.Clone(line)
		for err == bufio.ErrBufferFull && len(line) <= lang.MaxLine {
			var more []byte
			more, err = l.in.ReadSlice('\n')
			line = append(line, more...)
		}
		l.skipping = err == bufio.ErrBufferFull
	}
	return bytes.TrimSuffix(line, []byte("\n")), len(line) > 0
}
