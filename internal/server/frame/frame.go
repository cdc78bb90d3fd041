// Package frame reads and writes the messages of the PostgreSQL protocol without decoding them, as
// a proxy needs to. Package pgproto3 decodes the few that matter. NewSource and NewSink make fewer
// system calls than a net.Conn.
package frame

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

const (
	// MaxSize is the size of the largest message that PostgreSQL sends or accepts.
	MaxSize    = 1<<30 + headerSize
	headerSize = 5
	bufferSize = 32 << 10
	// maxIdleBufferSize is the most that a Reader keeps after a large message.
	maxIdleBufferSize = 1 << 20
)

// Serve calls handle with each connection of a listener, until that is closed.
func Serve(listener net.Listener, handle func(net.Conn)) {
	for {
		switch conn, err := listener.Accept(); {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // probably out of file descriptors
			time.Sleep(50 * time.Millisecond)
		default:
			handle(conn)
		}
	}
}

// Message is a whole message: its type, its length and its body.
type Message []byte

// Type returns the byte that identifies the kind of message.
func (m Message) Type() byte { return m[0] }

// Body returns the message without its type and length.
func (m Message) Body() []byte { return m[headerSize:] }

// Encode returns the bytes of m. It returns nil if m is larger than MaxSize.
func Encode(m pgproto3.Message) Message {
	encoded, _ := m.Encode(nil)
	return encoded
}

// Reader reads messages from a connection. It must be closed before the connection is.
type Reader struct {
	// Limit is the size of the largest message that is accepted.
	Limit int
	// BeforeRead, if not nil, is called when the buffered messages are used up. It is the time to
	// flush what they have produced.
	BeforeRead func() error

	source     io.ReadCloser
	buf        []byte
	start, end int // buf[start:end] is unread
	last       int // the size of the latest message, which ends at start
}

// NewReader returns a Reader of messages up to MaxSize.
func NewReader(conn net.Conn) *Reader {
	return &Reader{Limit: MaxSize, source: NewSource(conn), buf: make([]byte, bufferSize)}
}

// Close releases the connection, and does not close it.
func (r *Reader) Close() { r.source.Close() }

// Next returns the next message, which is valid until the next call.
func (r *Reader) Next() (Message, error) { return r.next(1) }

// The codes that take the place of the protocol version in a startup packet.
const (
	cancelCode = 80877102
	sslCode    = 80877103
	gssCode    = 80877104
)

// maxStartupSize is PostgreSQL's limit, with the length itself.
const maxStartupSize = 10_000 + 4

// Startup returns the StartupMessage or the CancelRequest that begins a connection, or nil if there
// is none. That packet has a length and a body, but no type, and is valid until the next read.
// Startup answers requests for encryption with a refusal, which it writes to client.
func (r *Reader) Startup(client io.Writer) []byte {
	defer func(limit int) { r.Limit = limit }(r.Limit)
	r.Limit = maxStartupSize
	for range 3 { // a client may ask for both kinds of encryption first
		packet, err := r.next(0)
		if err != nil || len(packet) < 8 {
			break
		}
		if code := binary.BigEndian.Uint32(packet[4:]); code != sslCode && code != gssCode {
			return packet
		}
		_, _ = client.Write([]byte{'N'}) // the next read fails too
	}
	return nil
}

// IsCancelRequest reports whether a packet that Startup has returned is a CancelRequest.
func IsCancelRequest(packet []byte) bool { return binary.BigEndian.Uint32(packet[4:]) == cancelCode }

// Unread makes Next return the latest message again.
func (r *Reader) Unread() { r.start, r.last = r.start-r.last, 0 }

// next reads a message whose length follows typeSize bytes: 1, or 0 in a startup packet.
func (r *Reader) next(typeSize int) ([]byte, error) {
	r.last = 0
	if err := r.fill(typeSize + 4); err != nil {
		return nil, err
	}
	length := int64(binary.BigEndian.Uint32(r.buf[r.start+typeSize:]))
	if length < 4 || length+int64(typeSize) > int64(r.Limit) {
		return nil, fmt.Errorf("invalid message length %d", length)
	}
	size := int(length) + typeSize
	if err := r.fill(size); err != nil {
		return nil, err
	}
	r.start, r.last = r.start+size, size
	return r.buf[r.start-size : r.start : r.start], nil
}

// fill reads until n bytes are buffered. The buffer grows with the data that arrives, and not with
// the length that a message claims.
func (r *Reader) fill(n int) error {
	for r.end-r.start < n {
		if r.BeforeRead != nil {
			if err := r.BeforeRead(); err != nil {
				return err
			}
		}
		unread := r.buf[r.start:r.end]
		switch {
		case len(unread) == len(r.buf): // the buffer is full, and at most doubles
			growth := min(len(r.buf), n-len(unread))
			r.buf = slices.Concat(unread, make([]byte, growth))
		case len(unread) == 0 && len(r.buf) > maxIdleBufferSize:
			r.buf = make([]byte, bufferSize)
		case r.start > 0:
			copy(r.buf, unread)
		}
		r.start, r.end = 0, len(unread)
		got, err := r.source.Read(r.buf[r.end:])
		if got == 0 && err != nil {
			return err
		}
		r.end += got
	}
	return nil
}

// Writer buffers messages for a connection. After an error it drops them.
type Writer struct {
	sink io.Writer
	buf  []byte
	err  error
}

// NewWriter returns a Writer to conn.
func NewWriter(conn net.Conn) *Writer { return &Writer{sink: NewSink(conn)} }

// Send appends whole messages. It writes large ones at once.
func (w *Writer) Send(messages []byte) {
	if len(w.buf)+len(messages) > 2*bufferSize {
		_ = w.Flush() // the error stays in w.err
	}
	if len(messages) > 2*bufferSize {
		w.write(messages)
	} else {
		w.buf = append(w.buf, messages...)
	}
}

// Flush writes the buffered messages. It returns the first error of any write.
func (w *Writer) Flush() error {
	w.write(w.buf)
	w.buf = w.buf[:0]
	return w.err
}

func (w *Writer) write(p []byte) {
	if w.err == nil && len(p) > 0 {
		_, w.err = w.sink.Write(p)
	}
}
