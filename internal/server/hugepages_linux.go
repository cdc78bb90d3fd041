package server

import (
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// useHugePages asks for transparent huge pages for the next 256 MB by which the heap grows, which saves
// TLB misses. Many distributions provide them only on request, and the Go runtime makes none. The advice
// outlives the allocation, because the runtime reuses address space and never unmaps it. Memory that is
// not touched takes no pages.
var useHugePages = sync.OnceFunc(func() {
	const size = 256 << 20
	// A failed allocation is fatal, so first make sure that no limit such as ulimit -v is near.
	probe, err := unix.Mmap(-1, 0, 4*size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil || unix.Munmap(probe) != nil {
		return
	}
	_ = unix.Madvise(make([]byte, size), unix.MADV_HUGEPAGE) // fails if the kernel has none
	runtime.GC()
})
