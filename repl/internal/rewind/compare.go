package rewind

import (
	"slices"
	"unsafe"
)

// pieces divides the regions (the spans of memory that a Tape tracks) for comparison with their
// saved copies, which takes most of a Tape's time. A loop per region would end in a mispredicted
// branch, because region sizes vary. The regions are therefore cut into pieces of three fixed
// sizes, and each size is compared in one long loop.
type pieces struct {
	blocks []piece // blockSize bytes
	lines  []piece // lineSize bytes; a region's last line may overlap the previous one
	words  []piece // one word, of a region smaller than a line
	tails  []piece // less than a word, at the end of a region
}

const (
	lineWords = 8
	lineSize  = lineWords * wordSize
	blockSize = 8 * lineSize
)

// piece is the part of a region that starts at offset.
type piece struct {
	live, saved    unsafe.Pointer
	region, offset uint32
}

// push adds the pieces of r, which must be the newest region.
func (p *pieces) push(r *region, number int) {
	add := func(list *[]piece, o uintptr) {
		*list = append(*list,
			piece{unsafe.Add(r.live, o), unsafe.Add(r.saved, o), uint32(number), uint32(o)})
	}
	o, whole := uintptr(0), r.size-r.size%wordSize
	for ; o+blockSize <= whole; o += blockSize {
		add(&p.blocks, o)
	}
	for ; o < whole && whole >= lineSize; o += lineSize {
		add(&p.lines, min(o, whole-lineSize))
	}
	for ; o < whole; o += wordSize {
		add(&p.words, o)
	}
	if whole < r.size {
		add(&p.tails, whole)
	}
}

// truncate removes the pieces of all but the first n regions.
func (p *pieces) truncate(n int) {
	for _, list := range [...]*[]piece{&p.blocks, &p.lines, &p.words, &p.tails} {
		i := len(*list)
		for i > 0 && int((*list)[i-1].region) >= n {
			i--
		}
		*list = (*list)[:i]
	}
}

// appendChanges appends a change for each word that differs from its saved copy.
//
//go:norace
func (p *pieces) appendChanges(list []change, regions []region) []change {
	for _, b := range p.blocks {
		if *(*[blockSize]byte)(b.live) == *(*[blockSize]byte)(b.saved) {
			continue
		}
		for o := uintptr(0); o < blockSize; o += lineSize {
			live, saved := (*line)(unsafe.Add(b.live, o)), (*line)(unsafe.Add(b.saved, o))
			if !live.equal(saved) {
				list = live.appendChanges(list, saved, b.region, b.offset+uint32(o))
			}
		}
	}
	for _, l := range p.lines {
		if live, saved := (*line)(l.live), (*line)(l.saved); !live.equal(saved) {
			list = live.appendChanges(list, saved, l.region, l.offset)
		}
	}
	for _, w := range p.words {
		if bits := *(*uintptr)(w.live) ^ *(*uintptr)(w.saved); bits != 0 {
			list = append(list, change{w.region, w.offset, bits})
		}
	}
	for _, t := range p.tails {
		saved := *(*uintptr)(t.saved)
		now, n := saved, regions[t.region].size%wordSize
		copy(bytesAt(unsafe.Pointer(&now), n), bytesAt(t.live, n))
		if now != saved {
			list = append(list, change{t.region, t.offset, now ^ saved})
		}
	}
	return list
}

// line is a cache line: lineWords words.
type line struct{ a, b, c, d, e, f, g, h uintptr }

//go:norace
func (l *line) equal(o *line) bool {
	return (l.a^o.a)|(l.b^o.b)|(l.c^o.c)|(l.d^o.d)|(l.e^o.e)|(l.f^o.f)|(l.g^o.g)|(l.h^o.h) == 0
}

// appendChanges appends the changed words of a line, except those that overlap the previous line.
//
//go:norace
func (l *line) appendChanges(list []change, saved *line, region, offset uint32) []change {
	list = slices.Grow(list, lineWords)
	found, n := (*[lineWords]change)(list[len(list):cap(list)]), uintptr(0)
	// A region's last line may start at an unaligned offset. Its words before the next multiple of
	// lineSize belong to the previous line too, so the loop starts after them.
	for o := -uintptr(offset) % lineSize; o < lineSize; o += wordSize {
		c := &found[n%lineWords]
		bits := *(*uintptr)(unsafe.Add(unsafe.Pointer(l), o)) ^
			*(*uintptr)(unsafe.Add(unsafe.Pointer(saved), o))
		c.region, c.offset, c.xor = region, offset+uint32(o), bits
		// This adds 1 if bits is not zero, which keeps the slot. A branch would be unpredictable.
		n += (bits | -bits) >> (8*wordSize - 1)
	}
	return list[:len(list)+int(n)]
}
