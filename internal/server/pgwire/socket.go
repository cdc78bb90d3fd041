package pgwire

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
)

const (
	// flushSize is how much output is buffered before it is sent without a Sync or Flush.
	flushSize = 64 << 10
	// maxReadAhead is how much input is buffered while a statement waits.
	maxReadAhead = 1 << 20
)

// socket is a connection with its buffers. Input is read one message at a time, so that the length of
// each is known before pgproto3 allocates it.
type socket struct {
	net.Conn
	// source and sink stand in for Conn's Read and Write. After the login they make fewer system calls.
	source  io.ReadCloser
	sink    io.Writer
	backend *pgproto3.Backend // decodes the messages that it gets from message
	in      *bufio.Reader     // reads from socket.Read
	message io.LimitedReader  // the rest of the current message in in
	ahead   []byte            // input that watch has read
	out     []byte
	// frequent has the messages that are decoded in place.
	frequent struct {
		query    pgproto3.Query
		bind     pgproto3.Bind
		describe pgproto3.Describe
		execute  pgproto3.Execute
		sync     pgproto3.Sync
	}
	err error // the first failure to write; later output is dropped
	// numFlushes counts the calls of flush. Output can be withdrawn for as long as it is unchanged.
	numFlushes int

	lastBind bindReplies
}

func newSocket(conn net.Conn) *socket {
	s := &socket{Conn: conn, source: io.NopCloser(conn), sink: conn}
	s.in = bufio.NewReaderSize(s, 8<<10)
	s.message.R = s.in
	s.backend = pgproto3.NewBackend(&s.message, nil)
	s.backend.SetMaxBodyLen(maxLoginSize)
	return s
}

// endLogin must be called when Conn has become the connection that carries the messages.
func (s *socket) endLogin() {
	s.source, s.sink = frame.NewSource(s.Conn), frame.NewSink(s.Conn)
	s.backend.SetMaxBodyLen(maxMessageSize)
}

// release must be called before Conn is closed.
func (s *socket) release() { s.source.Close() }

// Read returns first the input that watch has read ahead.
func (s *socket) Read(p []byte) (int, error) {
	if len(s.ahead) == 0 {
		return s.source.Read(p)
	}
	n := copy(p, s.ahead)
	s.ahead = s.ahead[n:]
	return n, nil
}

// nextMessage waits for a message, and returns its type and its length with the header. The message
// must then be read from s.message, to its end.
func (s *socket) nextMessage() (kind byte, length int, err error) {
	header, err := s.in.Peek(5)
	if err != nil {
		return 0, 0, err
	}
	s.message.N = max(1+int64(binary.BigEndian.Uint32(header[1:])), 5)
	return header[0], int(s.message.N), nil
}

// executeAll is the Execute of the unnamed portal without a limit.
const executeAll = "E\x00\x00\x00\x09\x00\x00\x00\x00\x00"

// decodeBuffered decodes the next message without copying it, if it is of a frequent kind and whole
// in the buffer. Otherwise it returns nil and consumes nothing.
func (s *socket) decodeBuffered(kind byte, length int) (m pgproto3.FrontendMessage) {
	if length > s.in.Buffered() {
		return nil
	}
	switch f := &s.frequent; kind {
	case 'Q':
		m = &f.query
	case 'B':
		m = &f.bind
	case 'D':
		m = &f.describe
	case 'E':
		m = &f.execute
	case 'S':
		m = &f.sync
	default:
		return nil
	}
	whole, _ := s.in.Peek(length)    // these cannot fail for buffered bytes
	if string(whole) == executeAll { // Decode would allocate
		s.frequent.execute = pgproto3.Execute{}
	} else if binary.BigEndian.Uint32(whole[1:]) < 4 || m.Decode(whole[5:]) != nil {
		return nil // backend reports the error
	}
	_, _ = s.in.Discard(length)
	return m
}

// receiveStartup returns a message that has no type. pgproto3 refuses an unknown minor version of the
// protocol, so it is told 3.0, and isNewer is set.
func (s *socket) receiveStartup() (m pgproto3.FrontendMessage, isNewer bool, err error) {
	header, err := s.in.Peek(8)
	if err != nil {
		return nil, false, err
	}
	s.message.N = max(int64(binary.BigEndian.Uint32(header)), 4)
	if version := binary.BigEndian.Uint32(header[4:]); version>>16 == 3 {
		isNewer = version != pgproto3.ProtocolVersion30
		binary.BigEndian.PutUint32(header[4:], pgproto3.ProtocolVersion30)
	}
	m, err = s.backend.ReceiveStartupMessage()
	return m, isNewer, err
}

// send appends a message to the output buffer.
func (s *socket) send(m pgproto3.BackendMessage) {
	out, err := m.Encode(s.out)
	if err != nil {
		s.err = err
		return
	}
	s.out = out
}

// flush writes the output buffer. It frees a buffer that a large message has grown.
func (s *socket) flush() {
	s.lastBind = bindReplies{}
	s.numFlushes++
	if s.err == nil && len(s.out) > 0 {
		_, s.err = s.sink.Write(s.out)
	}
	s.out = s.out[:0]
	if cap(s.out) > 4*flushSize {
		s.out = nil
	}
}

func (s *socket) flushIfFull() {
	if len(s.out) >= flushSize {
		s.flush()
	}
}

// watch reads ahead in another goroutine until stop is called, and closes gone if the client
// disconnects.
func (s *socket) watch() (gone <-chan struct{}, stop func()) {
	closed, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		buf := make([]byte, 4<<10)
		for len(s.ahead) < maxReadAhead {
			n, err := s.source.Read(buf)
			s.ahead = append(s.ahead, buf[:n]...)
			if err != nil {
				if !errors.Is(err, os.ErrDeadlineExceeded) {
					close(closed)
				}
				return
			}
		}
	}()
	return closed, func() {
		// An expired deadline ends the goroutine's Read.
		_ = s.SetReadDeadline(time.Now()) // fails only on a closed socket, whose Read has returned
		<-stopped
		_ = s.SetReadDeadline(time.Time{})
	}
}
