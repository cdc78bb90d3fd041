package rewind

import "unsafe"

// region is a span of tracked memory with its contents at the last snapshot.
type region struct {
	span
	saved unsafe.Pointer // in Tape.saved, padded to whole words
}

// span is size bytes of consecutive values with the same layout.
type span struct {
	live   unsafe.Pointer
	layout *layout
	size   uintptr
}

// bytesAt returns the n bytes at p, without copying them.
func bytesAt(p unsafe.Pointer, n uintptr) []byte {
	return (*[1<<31 - 1]byte)(p)[:n:n]
}

// offsetInValue converts an offset in the region to an offset in the value that contains it.
func (r *region) offsetInValue(o uintptr) uintptr {
	if o < r.layout.size {
		return o
	}
	return uintptr(uint32(o) % uint32(r.layout.size))
}

// restore writes back the saved word at offset o. A pointer is assigned as a pointer, so that the
// garbage collector's write barrier runs.
//
//go:norace
func (r *region) restore(o uintptr) {
	live, saved := unsafe.Add(r.live, o), unsafe.Add(r.saved, o)
	switch {
	case r.size-o < wordSize:
		copy(bytesAt(live, r.size-o), bytesAt(saved, r.size-o))
	case len(r.layout.links) > 0 && r.layout.isPointer[r.offsetInValue(o)/wordSize]:
		*(*unsafe.Pointer)(live) = *(*unsafe.Pointer)(saved)
	default:
		*(*uintptr)(live) = *(*uintptr)(saved)
	}
}

// byteStack is a stack allocator whose allocations never move.
type byteStack struct {
	chunks [][]byte
	top    int // the chunks after this index are empty
}

const chunkSize = 1 << 18

// roundToWords rounds size up to a multiple of the word size.
func roundToWords(size uintptr) int { return int(size + -size%wordSize) }

func (s *byteStack) push(size uintptr) unsafe.Pointer {
	for n := roundToWords(size); ; s.top++ {
		if s.top == len(s.chunks) {
			s.chunks = append(s.chunks, make([]byte, 0, max(n, chunkSize)))
		}
		if c := s.chunks[s.top]; cap(c)-len(c) >= n {
			s.chunks[s.top] = c[:len(c)+n]
			return unsafe.Pointer(&s.chunks[s.top][len(c)])
		}
	}
}

func (s *byteStack) pop(size uintptr) {
	c := s.chunks[s.top]
	s.chunks[s.top] = c[:len(c)-roundToWords(size)]
	for s.top > 0 && len(s.chunks[s.top]) == 0 {
		s.top--
	}
}
