package server

import (
	"os"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// useHugePages asks for transparent huge pages for the next 256 MB by which the heap grows, which saves
// TLB misses. Many distributions provide them only on request, and the Go runtime makes none. The advice
// outlives the allocation, because the runtime reuses address space and never unmaps it. Memory that is
// not touched takes no pages.
var useHugePages = sync.OnceFunc(func() {
	if disablesHugePages(os.Getenv("GODEBUG")) {
		return
	}
	const size = 256 << 20
	// A failed allocation is fatal, so first make sure that no limit such as ulimit -v is near.
	probe, err := unix.Mmap(-1, 0, 4*size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil || unix.Munmap(probe) != nil {
		return
	}
	_ = unix.Madvise(make([]byte, size), unix.MADV_HUGEPAGE) // fails if the kernel has none
	runtime.GC()
})

// disablesHugePages reports whether a value of GODEBUG sets disablethp. The last setting counts.
func disablesHugePages(godebug string) (isDisabled bool) {
	for setting := range strings.SplitSeq(godebug, ",") {
		if value, isFound := strings.CutPrefix(setting, "disablethp="); isFound {
			isDisabled = value != "0"
		}
	}
	return isDisabled
}
