//go:build amd64 || arm64

package asyncsync

import (
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// request and event are struct iocb and struct io_event of linux/aio_abi.h, in little-endian order.
type (
	request struct {
		data           uint64
		_              [2]uint32 // aio_key, aio_rw_flags
		opcode         uint16
		_              int16 // aio_reqprio
		fd             uint32
		_              [4]uint64 // aio_buf, aio_nbytes, aio_offset, aio_reserved2
		flags, eventFD uint32
	}
	event struct {
		data   uint64
		_      uint64 // obj
		result int64
		_      int64 // res2
	}
)

const (
	opFdatasync = 3 // IOCB_CMD_FDSYNC
	flagEventFD = 1 // IOCB_FLAG_RESFD
	maxInFlight = 64
)

// queue is a context of asynchronous I/O; see io_setup(2). A request's data is the index of its slot.
type queue struct {
	context uintptr
	eventFD int
	slots   [maxInFlight]slot
	free    chan int // indexes of slots
}

type slot struct {
	request request
	list    [1]*request // the argument of io_submit
	result  chan int64
}

// Enable makes Fdatasync work for the rest of the process, and reports whether the system allows that.
var Enable = sync.OnceValue(func() bool {
	q := &queue{free: make(chan int, maxInFlight)}
	_, _, errno := unix.Syscall(unix.SYS_IO_SETUP, maxInFlight, uintptr(unsafe.Pointer(&q.context)), 0)
	if errno != 0 {
		return false
	}
	var err error
	if q.eventFD, err = unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK); err != nil {
		return false
	}
	for i := range q.slots {
		q.slots[i].result = make(chan int64, 1)
		q.free <- i
	}
	completions, err := os.NewFile(uintptr(q.eventFD), "eventfd").SyscallConn()
	if err != nil {
		return false
	}
	// The poller reports each increment of the counter, so that need never be read.
	go completions.Read(func(uintptr) bool { return q.collect() })
	submit.Store(new(q.fdatasync))
	return true
})

func (q *queue) fdatasync(fd uintptr) (isDone bool, err error) {
	i := <-q.free
	defer func() { q.free <- i }()
	s := &q.slots[i]
	s.request = request{
		data: uint64(i), opcode: opFdatasync, fd: uint32(fd), flags: flagEventFD, eventFD: uint32(q.eventFD),
	}
	s.list[0] = &s.request
	n, _, errno := unix.RawSyscall(unix.SYS_IO_SUBMIT, q.context, 1, uintptr(unsafe.Pointer(&s.list)))
	if errno != 0 || n != 1 { // for example, on a kernel before 4.18
		return false, nil
	}
	if result := <-s.result; result < 0 {
		return true, syscall.Errno(-result)
	}
	return true, nil
}

// collect passes on the results of the syncs that have ended. It returns false, to be called again.
func (q *queue) collect() bool {
	var events [maxInFlight]event
	var noWait unix.Timespec
	for {
		n, _, errno := unix.RawSyscall6(unix.SYS_IO_GETEVENTS, q.context, 0, maxInFlight,
			uintptr(unsafe.Pointer(&events)), uintptr(unsafe.Pointer(&noWait)), 0)
		if errno == unix.EINTR {
			continue
		} else if errno != 0 {
			panic("asyncsync: io_getevents: " + errno.Error()) // its arguments are valid
		}
		for _, e := range events[:n] {
			q.slots[e.data].result <- e.result
		}
		return false
	}
}
