// Package keyfit shortens keys that are shown together, so that different keys look different. It
// cuts what a key has in common with the others, and keeps the places at which it differs:
//
//	https://example.com/users/00041/settings/email      …/users/00041/sett…
//	https://example.com/users/00042/settings/email      …/users/00042/sett…
//
// Its input is text that is already quoted and escaped. Widths are in terminal cells.
package keyfit

import (
	"slices"
	"sort"
	"strings"

	"conclave/internal/text/phrase"
)

const (
	// Width is the width of a key in a text that no screen limits.
	Width = 60
	// MaxShort is the width of the longest key that is never cut within a sentence or a label.
	MaxShort = 24
	// minWidth is the least width to which a key is cut within a sentence or a label.
	minWidth = 8
)

const ellipsis = "…"

// Set holds keys that are shown together. A nil Set is empty. A Set is not safe for concurrent use.
type Set struct {
	list func() []string // is nil once it has been called
	keys []string        // sorted and distinct
}

// Of returns the set of the given keys.
func Of(keys ...string) *Set { return Lazy(func() []string { return slices.Clone(keys) }) }

// Lazy returns a set that calls list once, and only if a key has to be cut. It may reorder that list.
func Lazy(list func() []string) *Set { return &Set{list: list} }

func (s *Set) sorted() []string {
	if s == nil {
		return nil
	}
	if s.list != nil {
		s.keys = s.list()
		s.list = nil
		slices.Sort(s.keys)
		s.keys = slices.Compact(s.keys)
	}
	return s.keys
}

// Alone fits a key that is shown without any other to Width.
func Alone(key string) string { return (*Set)(nil).Fit(key, Width) }

// Fit returns key in at most w cells. The key need not be in the set. If w has no room for the
// places at which it differs from the others, it may look like one of them.
func (s *Set) Fit(key string, w int) string {
	label, _ := s.TryFit(key, w)
	return label
}

// TryFit is like Fit, and also reports whether the label tells key from all others.
func (s *Set) TryFit(key string, w int) (label string, isDistinct bool) {
	if fits(key, w) {
		return key, true
	}
	if w <= 1 {
		return phrase.Cut(key, w), false
	}
	if !IsLong(key) {
		if label, isDistinct = s.cutOneEnd(key, w); isDistinct {
			return label, true
		}
	}
	return excerptAround(key, s.branches(key), w)
}

// FitBetween fits key to the least width from lo to hi at which it is distinct, or else to hi.
func (s *Set) FitBetween(key string, lo, hi int) string {
	for w := lo; w < hi; w++ {
		if label, isDistinct := s.TryFit(key, w); isDistinct {
			return label
		}
	}
	return s.Fit(key, hi)
}

// IsLong reports whether a key is wider than MaxShort.
func IsLong(key string) bool { return !fits(key, MaxShort) }

// fits reports whether text has at most w cells. It reads only the start of a large text.
func fits(text string, w int) bool { return len(text) <= w || len(phrase.Head(text, w)) == len(text) }

// IsPath reports whether a key has parts, as accounts/7 and user:7 do.
func IsPath(key string) bool { return strings.ContainsAny(key, "/:") }

// cutOneEnd keeps the end of a path, and the start of any other key.
func (s *Set) cutOneEnd(key string, w int) (label string, isDistinct bool) {
	kept, has := phrase.Head(key, w-1), strings.HasPrefix
	label = kept + ellipsis
	if IsPath(key) {
		kept, has = phrase.Tail(key, w-1), strings.HasSuffix
		label = ellipsis + kept
	}
	looksAlike := func(other string) bool { return has(other, kept) && other != key }
	return label, !slices.ContainsFunc(s.sorted(), looksAlike)
}

// branches returns the offsets at which key first differs from each other key, in ascending order
// and each once. They are the nodes on its path through a radix tree of the set.
func (s *Set) branches(key string) (offsets []int) {
	// The rivals are the keys that agree with key at every offset so far.
	for rivals := s.sorted(); len(rivals) > 0; {
		first, last := rivals[0], rivals[len(rivals)-1]
		if first == key && last == key {
			break
		}
		at := min(commonPrefixLen(key, first), commonPrefixLen(key, last))
		offsets = append(offsets, at)
		if at == len(key) {
			break
		}
		rivals = withPrefix(rivals, key[:at+1])
	}
	return offsets
}

// withPrefix returns those of some sorted keys that begin with prefix.
func withPrefix(keys []string, prefix string) []string {
	keys = keys[sort.SearchStrings(keys, prefix):]
	return keys[:sort.Search(len(keys), func(i int) bool { return !strings.HasPrefix(keys[i], prefix) })]
}

func commonPrefixLen(a, b string) (n int) {
	// Comparing strings is much quicker than a loop over their bytes.
	const block = 16
	for n+block <= min(len(a), len(b)) && a[n:n+block] == b[n:n+block] {
		n += block
	}
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}
