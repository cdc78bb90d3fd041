package keyfit

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/internal/text/phrase"
)

// part is the bytes of a key from lo up to hi.
type part struct{ lo, hi int }

// excerpt is the parts of a key that its label shows, in ascending order. An ellipsis stands for
// each gap.
type excerpt struct {
	key   string
	parts []part
}

// excerptAround returns a label of at most w cells that shows key at each of some ascending offsets,
// and reports whether there was room for them all. Spare cells go first to the words at those
// offsets, and then to the text around the last one, which tells key from its nearest neighbour.
func excerptAround(key string, offsets []int, w int) (label string, showsAll bool) {
	if label, ok := bothEnds(key, offsets, w); ok {
		return label, true
	}
	e := excerpt{key: key}
	for _, at := range offsets {
		e = e.with(runeAt(key, at))
	}
	showsAll = e.width() <= w
	for len(e.parts) > 1 && e.width() > w {
		e.parts = e.parts[1:]
	}
	if e.width() > w {
		return phrase.Cut(ellipsis+key[e.parts[0].lo:], w), false
	}
	// tryAdd keeps a further part if it fits.
	tryAdd := func(p part) bool {
		if slices.ContainsFunc(e.parts, func(kept part) bool { return kept.lo <= p.lo && p.hi <= kept.hi }) {
			return true
		}
		larger := e.with(p)
		hasRoom := larger.width() <= w
		if hasRoom {
			e = larger
		}
		return hasRoom
	}
	for _, at := range slices.Backward(offsets) {
		tryAdd(wordAround(key, runeAt(key, at)))
	}
	last := runeAt(key, offsets[len(offsets)-1])
	last = e.parts[slices.IndexFunc(e.parts, func(p part) bool { return p.hi >= last.hi })]
	// The whole end needs no ellipsis, and so has one more cell.
	if spare := w - e.width(); !fits(key[last.hi:], spare+1) || !tryAdd(part{last.lo, len(key)}) {
		tryAdd(part{last.lo, last.hi + len(phrase.Head(key[last.hi:], spare/3))})
	}
	tryAdd(part{last.lo - len(tail(key[:last.lo], w-e.width())), last.hi})
	// The start of the key may have left cells over.
	end := e.parts[len(e.parts)-1]
	tryAdd(part{end.lo, end.hi + len(phrase.Head(key[end.hi:], w-e.width()))})
	return e.String(), showsAll
}

// bothEnds cuts the middle of a key, if its start has all the offsets. The keys that the reader has
// seen elsewhere may differ from it at either end.
func bothEnds(key string, offsets []int, w int) (label string, ok bool) {
	head := phrase.Head(key, w/3)
	if len(offsets) == 0 {
		return head + ellipsis + tail(key, w-1-phrase.Width(head)), true
	}
	last := offsets[len(offsets)-1]
	if last >= len(head) {
		return "", false
	}
	// A part of a number, or of a group of a UUID, would read as another one.
	word := wordAround(key, runeAt(key, last))
	if strings.ContainsAny(key[word.lo:word.hi], "0123456789") && word.hi > len(head) {
		head = key[:word.hi]
	}
	if !fits(head, w-1) {
		return "", false
	}
	return head + ellipsis + tail(key, w-1-phrase.Width(head)), true
}

// tail is phrase.Tail, but reads only the end of a large text.
func tail(text string, w int) string {
	const ampleBytesPerCell = 16
	from := max(len(text)-ampleBytesPerCell*max(w, 0), 0)
	for from < len(text) && !utf8.RuneStart(text[from]) {
		from++
	}
	return phrase.Tail(text[from:], w)
}

// runeAt returns the character that has the byte at an offset, or else the last character. It
// includes the combining marks, and the character on which they stand.
func runeAt(key string, at int) part {
	lo := min(at, len(key)-1)
	for lo > 0 {
		r, _ := utf8.DecodeRuneInString(key[lo:])
		if utf8.RuneStart(key[lo]) && !unicode.IsMark(r) {
			break
		}
		lo--
	}
	return part{lo, max(lo+phrase.FirstLen(key[lo:]), min(at+1, len(key)))}
}

// wordAround extends a part over the letters and digits next to it, but not over a whole sentence
// of a script that has no spaces.
func wordAround(key string, p part) part {
	const maxCells = 12
	isInWord := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }
	before, after := tail(key[:p.lo], maxCells), phrase.Head(key[p.hi:], maxCells)
	return part{
		lo: p.lo - len(before) + len(strings.TrimRightFunc(before, isInWord)),
		hi: p.hi + len(after) - len(strings.TrimLeftFunc(after, isInWord)),
	}
}

// with returns e with a further part. It closes a gap of one byte, whose ellipsis would save nothing.
func (e excerpt) with(added part) excerpt {
	if added.lo == 1 {
		added.lo = 0
	}
	if added.hi == len(e.key)-1 {
		added.hi++
	}
	parts := make([]part, 0, len(e.parts)+1)
	rest := e.parts
	for ; len(rest) > 0 && rest[0].lo <= added.hi+1; rest = rest[1:] {
		if p := rest[0]; p.hi+1 < added.lo {
			parts = append(parts, p)
		} else {
			added = part{min(added.lo, p.lo), max(added.hi, p.hi)}
		}
	}
	return excerpt{e.key, append(append(parts, added), rest...)}
}

func (e excerpt) width() (w int) {
	end := 0
	for _, p := range e.parts {
		if p.lo > end {
			w++
		}
		w += phrase.Width(e.key[p.lo:p.hi])
		end = p.hi
	}
	if end < len(e.key) {
		w++
	}
	return w
}

func (e excerpt) String() string {
	var b strings.Builder
	end := 0
	for _, p := range e.parts {
		if p.lo > end {
			b.WriteString(ellipsis)
		}
		b.WriteString(e.key[p.lo:p.hi])
		end = p.hi
	}
	if end < len(e.key) {
		b.WriteString(ellipsis)
	}
	return b.String()
}
