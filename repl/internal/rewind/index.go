package rewind

// index finds the region that contains an address. It is a chained hash table keyed by memory page.
// Regions are removed in reverse order of insertion, so each chain is a stack.
type index struct {
	heads   []int32 // per bucket, the newest entry, from 1; the length is a power of two
	entries []pageEntry
}

// pageEntry records that a region overlaps a page.
type pageEntry struct {
	region int32
	next   int32 // the next entry in the chain, from 1; 0 ends it
}

const (
	pageBits       = 9
	initialBuckets = 1 << 11
)

func (x *index) head(page uintptr) *int32 { return &x.heads[page&uintptr(len(x.heads)-1)] }

// pages returns the first and the last page that s overlaps.
func (s *span) pages() (first, last uintptr) {
	return uintptr(s.live) >> pageBits, (uintptr(s.live) + s.size - 1) >> pageBits
}

// push adds the last of regions to the index, and rehashes if the table is too full.
func (x *index) push(regions []region) {
	from := len(regions) - 1
	if len(x.entries) >= 2*len(x.heads) {
		x.heads, x.entries, from = make([]int32, 8*len(x.heads)), x.entries[:0], 0
	}
	for i := from; i < len(regions); i++ {
		for page, last := regions[i].pages(); page <= last; page++ {
			head := x.head(page)
			x.entries = append(x.entries, pageEntry{int32(i), *head})
			*head = int32(len(x.entries))
		}
	}
}

// pop removes r, which must be the region added last.
func (x *index) pop(r *region) {
	first, last := r.pages()
	for back := range last - first + 1 {
		top := len(x.entries) - 1
		*x.head(last - back), x.entries = x.entries[top].next, x.entries[:top]
	}
}

// contains reports whether the size bytes at address from lie within one region.
func (x *index) contains(regions []region, from, size uintptr) bool {
	for i := *x.head(from >> pageBits); i != 0; i = x.entries[i-1].next {
		r := &regions[x.entries[i-1].region]
		if uintptr(r.live) <= from && from+size <= uintptr(r.live)+r.size {
			return true
		}
	}
	return false
}
