// Package blobs keeps many small byte strings in order: the stories of a history, the statements of
// a journal. A million structs cost the garbage collector a million visits and each of them its
// rounding up. Here they lie one behind the other, a page of them in one piece.
//
//	list      0 ··········· 255   256 ········· 290                indexes, good for ever
//	pages     [ ann 1|bob 2| ...] [ kim 7|lee 3| ...  ──▸ Add
//	          └ Drop forgets whole pages from here
//
// A list only grows at its end and may be dropped from its front. To gives its beginning as a list
// of its own: the two share their pages, and each goes on by itself.
package blobs

import (
	"cmp"
	"slices"
)

// List is a list of byte strings. The zero value is ready. A copy of one must not be added to: To
// makes one for that.
type List struct {
	pages []*page
	first int  // the index of the oldest that is there
	end   int  // the index of the next
	room  page // for the next page to grow in
	lent  bool // another list has pages of this one, too
}

// page is so many of them. Behind those that a list sees there may be others of another list.
type page struct {
	first int // the index of its oldest
	text  []byte
	ends  []uint32
}

// A page is full when it has so many, or so many bytes.
const (
	fullCount = 256
	fullText  = 16 << 10
)

func (p *page) full() bool { return len(p.ends) == fullCount || len(p.text) >= fullText }

// First is the index of the oldest.
func (l *List) First() int { return l.first }

// End is one beyond the index of the newest.
func (l *List) End() int { return l.end }

// Len is how many there are.
func (l *List) Len() int { return l.end - l.first }

// Add appends what write appends.
func (l *List) Add(write func(b []byte) []byte) { l.Close(write(l.Open())) }

// Open is the bytes to which the next one is appended; Close then has them all. Nothing may be done
// to the list in between.
func (l *List) Open() []byte {
	if n := len(l.pages) - 1; n >= 0 {
		if p := l.pages[n]; l.end-p.first == len(p.ends) && !p.full() {
			return p.text
		}
	}
	return l.turn().text
}

// Close ends what Open has begun.
func (l *List) Close(text []byte) {
	p := l.pages[len(l.pages)-1]
	p.text, p.ends = text, append(p.ends, uint32(len(text)))
	if l.end++; p.full() && l.room.text == nil {
		l.room.take(p)
		p.text, p.ends = slices.Clone(p.text), slices.Clone(p.ends)
	}
}

// take takes the memory of another page, unless that is much.
func (p *page) take(other *page) {
	if cap(other.text) <= 2*fullText {
		p.text, p.ends = other.text[:0], other.ends[:0]
	}
}

// turn makes the page that the next one goes to: a copy of what this list sees of the last one,
// where another list has gone on behind that.
func (l *List) turn() *page {
	n := len(l.pages)
	if n > 0 {
		p := l.pages[n-1]
		if sees := l.end - p.first; sees < len(p.ends) {
			p = &page{p.first, slices.Clone(p.text[:p.start(sees)]), slices.Clone(p.ends[:sees])}
			l.pages = append(l.pages[:n-1:n-1], p)
		}
		if !p.full() {
			return p
		}
	}
	p := &page{l.end, l.room.text, l.room.ends}
	l.pages, l.room = append(l.pages, p), page{}
	return p
}

// start is where the i-th of a page begins.
func (p *page) start(i int) uint32 {
	if i == 0 {
		return 0
	}
	return p.ends[i-1]
}

// Backward yields each one with its index, newest first.
func (l *List) Backward(yield func(int, []byte) bool) {
	for i := l.end - 1; i >= l.first; {
		for p, at := l.find(i); at >= 0 && i >= l.first; at, i = at-1, i-1 {
			if !yield(i, p.text[p.start(at):p.ends[at]:p.ends[at]]) {
				return
			}
		}
	}
}

// find is the page of an index, and where it stands there.
func (l *List) find(i int) (p *page, at int) {
	k := len(l.pages) - 1
	if i < l.pages[k].first {
		found := false
		k, found = slices.BinarySearchFunc(l.pages, i, func(p *page, i int) int {
			return cmp.Compare(p.first, i)
		})
		if !found {
			k--
		}
	}
	return l.pages[k], i - l.pages[k].first
}

// At is the one of that index. It is good until the list changes.
func (l *List) At(i int) []byte {
	p, at := l.find(i)
	return p.text[p.start(at):p.ends[at]:p.ends[at]]
}

// Set puts other bytes in the place of those of an index, for all lists that share them.
func (l *List) Set(i int, b []byte) {
	p, at := l.find(i)
	from, to := p.start(at), p.ends[at]
	p.text = slices.Replace(p.text, int(from), int(to), b...)
	for ; at < len(p.ends); at++ {
		p.ends[at] += uint32(len(b)) - (to - from)
	}
}

// To is the list up to an index. Both may be added to.
func (l *List) To(end int) List {
	end, l.lent = max(end, l.first), true
	k := len(l.pages)
	for k > 0 && l.pages[k-1].first >= end {
		k--
	}
	return List{pages: l.pages[:k:k], first: l.first, end: end, lent: true}
}

// Drop forgets all before an index. Their memory goes page by page, and is used again where no
// other list has it.
func (l *List) Drop(first int) {
	l.first = min(first, l.end)
	gone := 0
	for gone < len(l.pages) && l.pages[gone].first+len(l.pages[gone].ends) <= l.first {
		gone++
	}
	switch {
	case gone == 0:
	case l.lent:
		l.pages = slices.Clone(l.pages[gone:])
	default:
		l.room.take(l.pages[0])
		l.pages = slices.Delete(l.pages, 0, gone)
	}
}

// Bytes is how much they take, the room to grow not counted: the same on every machine.
func (l *List) Bytes() (n int64) {
	for _, p := range l.pages {
		n += int64(len(p.text) + 4*len(p.ends))
	}
	return n
}
