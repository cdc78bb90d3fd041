package frame

import (
	"cmp"
	"io"
	"iter"
	"net"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A server spends much of its time in system calls, and net.Conn makes more than are needed. Each
// Read first tries a socket that is known to be empty, and each call after an idle moment wakes the
// runtime's monitor thread. This file avoids both. The sockets are non-blocking, so raw system
// calls are safe.

// rawConn returns the socket of conn, or nil if conn is not a plain socket.
func rawConn(conn net.Conn) syscall.RawConn {
	if socket, ok := conn.(syscall.Conn); ok {
		if raw, err := socket.SyscallConn(); err == nil {
			return raw
		}
	}
	return nil
}

// The monitor thread preempts long computations. Once the program is idle, it sleeps until the next
// ordinary system call or the next timer. isMonitorDue says that such a timer is running.
var (
	isMonitorDue atomic.Bool
	monitorTimer = time.AfterFunc(time.Hour, func() { isMonitorDue.Store(false) })
)

// scheduleMonitor makes sure that the monitor thread runs within the scheduler's time slice.
func scheduleMonitor(fd uintptr) {
	if !isMonitorDue.Load() && !isMonitorDue.Swap(true) {
		monitorTimer.Reset(10 * time.Millisecond)
		_, _ = unix.Read(int(fd), nil) // its present sleep may be longer
	}
}

// socketSource reads in a coroutine that stays inside one call of RawConn.Read. A new call would
// forget that the poller has reported data, so it could not wait without trying the socket first.
type socketSource struct {
	raw  syscall.RawConn
	next func() (int, bool) // nil if there is no coroutine
	stop func()
	err  error // why the coroutine has ended

	// The arguments of recvmsg. With TCP_INQ, control receives the number of bytes that are left,
	// which is positive if only the end of the stream is; see tcp(7).
	message unix.Msghdr
	buffer  unix.Iovec
	control struct {
		unix.Cmsghdr
		left int32
	}
}

// NewSource returns the receiving half of conn. It must be closed before conn is.
func NewSource(conn net.Conn) io.ReadCloser {
	raw := rawConn(conn)
	if raw == nil {
		return io.NopCloser(conn)
	}
	_ = raw.Control(func(fd uintptr) { // if this fails, each read tries the socket
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_INQ, 1)
	})
	s := &socketSource{raw: raw}
	s.message.Iov, s.message.Iovlen = &s.buffer, 1
	s.message.Control = (*byte)(unsafe.Pointer(&s.control))
	return s
}

func (s *socketSource) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if s.next == nil {
		s.next, s.stop = iter.Pull(func(yield func(int) bool) {
			s.err = nil
			err := s.raw.Read(func(fd uintptr) bool { return s.receive(fd, yield) })
			s.err = cmp.Or(s.err, err)
		})
	}
	s.buffer.Base = &p[0]
	s.buffer.SetLen(len(p))
	if n, ok := s.next(); ok {
		return n, nil
	}
	s.next = nil // after an expired deadline, the caller may read again
	return 0, s.err
}

// receive yields the size of each read. It returns false to wait for the poller.
func (s *socketSource) receive(fd uintptr, yield func(int) bool) (isDone bool) {
	for {
		s.message.SetControllen(int(unsafe.Sizeof(s.control)))
		n, _, errno := unix.RawSyscall(unix.SYS_RECVMSG, fd, uintptr(unsafe.Pointer(&s.message)), 0)
		switch {
		case errno == unix.EINTR:
			continue
		case errno == unix.EAGAIN:
			return false
		case errno != 0:
			s.err = &net.OpError{Op: "read", Err: errno}
			return true
		case n == 0:
			s.err = io.EOF
			return true
		}
		scheduleMonitor(fd)
		isDrained := s.message.Controllen > 0 && s.control.Level == unix.IPPROTO_TCP &&
			s.control.Type == unix.TCP_CM_INQ && s.control.left == 0
		if !yield(int(n)) {
			return true
		}
		if isDrained { // the poller reports all that has arrived since
			return false
		}
	}
}

func (s *socketSource) Close() error {
	if s.next != nil {
		s.stop()
	}
	return nil
}

// socketSink writes with raw system calls.
type socketSink struct {
	raw  syscall.RawConn
	send func(fd uintptr) bool // the method value of sendRest, allocated once
	rest []byte
	err  error
}

// NewSink returns the sending half of conn.
func NewSink(conn net.Conn) io.Writer {
	s := &socketSink{raw: rawConn(conn)}
	if s.raw == nil {
		return conn
	}
	s.send = s.sendRest
	return s
}

func (s *socketSink) Write(p []byte) (int, error) {
	s.rest = p
	err := s.raw.Write(s.send)
	n := len(p) - len(s.rest)
	s.rest = nil
	return n, cmp.Or(err, s.err)
}

// sendRest returns false to wait for the poller.
func (s *socketSink) sendRest(fd uintptr) (isDone bool) {
	for len(s.rest) > 0 {
		n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, fd, uintptr(unsafe.Pointer(&s.rest[0])),
			uintptr(len(s.rest)), unix.MSG_NOSIGNAL, 0, 0)
		switch errno {
		case 0:
			s.rest = s.rest[n:]
			scheduleMonitor(fd)
		case unix.EINTR:
		case unix.EAGAIN:
			return false
		default:
			s.err = errno
			return true
		}
	}
	return true
}
