package screen

import (
	"math"
	"slices"
)

// entryID identifies a line of a list before it is wrapped, in any scene and under any filter.
type entryID struct {
	// key is the name of a key. It is "" for a record or an event, which are ordered by number.
	key string
	// number is an LSN, the sequence number of an event or the timestamp of a version, or else 0.
	number uint64
}

// numberedEntry returns the entry of a record or an event. It returns nil for 0, which identifies neither.
func numberedEntry(number uint64) *entryID {
	if number == 0 {
		return nil
	}
	return &entryID{number: number}
}

// intentNumber is the number of a key's intent, which has no timestamp yet.
const intentNumber = math.MaxUint64

// place is the entry to which the user has scrolled. Unlike an offset, it stays the same when the
// list is wrapped to another width, or gains and loses entries.
type place struct {
	// entry is at the top of the view, or is nil. row counts its wrapped rows above the top.
	entry *entryID
	row   int
	// isAtEnd means that the view stays at the end of its list.
	isAtEnd bool
	// offset is the index that the top line had when the user scrolled.
	offset int
}

// placeAt returns the place of lines[offset]. The top of a list that grows there, as the keys do, is
// the place of no entry.
func placeAt(lines []displayLine, offset int, isAtEnd, growsAtEnd bool) place {
	at := place{offset: offset, isAtEnd: isAtEnd && growsAtEnd}
	if at.isAtEnd || (offset == 0 && !growsAtEnd) {
		return at
	}
	// A blank line or a note has no entry, and so the place is before the next one.
	hasEntry := func(l displayLine) bool { return l.entry != nil }
	if i := slices.IndexFunc(lines[offset:], hasEntry); i >= 0 {
		at.entry = lines[offset+i].entry
		at.row = offset - slices.IndexFunc(lines, func(l displayLine) bool { return l.entry == at.entry })
	}
	return at
}

// offsetIn returns the index in lines of the place. If its entry is gone, that is the index of the next
// record or event, or of the key of a version, or else of the first key.
func (at place) offsetIn(lines []displayLine) int {
	if at.isAtEnd {
		return Bottom
	}
	if at.entry == nil {
		return at.offset
	}
	want := *at.entry
	isWanted := func(l displayLine) bool { return l.entry != nil && *l.entry == want }
	if first := slices.IndexFunc(lines, isWanted); first >= 0 {
		// The entry may have fewer rows than it had.
		last := first
		for last+1 < len(lines) && isWanted(lines[last+1]) {
			last++
		}
		return min(first+at.row, last)
	}
	isOfKey := func(l displayLine) bool { return l.entry != nil && l.entry.key == want.key }
	if want.key != "" {
		return max(slices.IndexFunc(lines, isOfKey), 0)
	}
	isLater := func(l displayLine) bool { return l.entry != nil && l.entry.number > want.number }
	if next := slices.IndexFunc(lines, isLater); next >= 0 {
		return next
	}
	return Bottom
}
