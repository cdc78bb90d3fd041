// Package keyfit shortens keys that are shown together, so that different keys look different. It
// applies package excerpt, which keeps the words in which they differ, to the cells of a terminal
// and to the keys within a sentence.
//
// Its input is text that is already quoted and escaped. Widths are in terminal cells.
package keyfit

import (
	"slices"
	"strings"

	"conclave/util/text/excerpt"
	"conclave/util/text/phrase"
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
	list     func() []string // is nil once it has been called
	keys     []string        // sorted and distinct
	excerpts *excerpt.Set    // of keys; nil until a key needs it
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
	if s == nil {
		s = Of()
	}
	oneEnd, isOneEndDistinct := "", false
	if !IsLong(key) {
		oneEnd, isOneEndDistinct = s.cutOneEnd(key, w)
	}
	if isOneEndDistinct && !s.dependsOnFragment(key, oneEnd) {
		return oneEnd, true
	}
	if s.excerpts == nil {
		s.excerpts = excerpt.NewSet(s.sorted(), phrase.Width)
	}
	label, isDistinct = s.excerpts.Fit(key, w)
	if isOneEndDistinct && !isDistinct {
		return oneEnd, true
	}
	// A sequence of emoji may be wider than its parts.
	return phrase.Cut(label, w), isDistinct
}

// FitBetween fits key to the least width from lo to hi at which it is distinct, or else to hi.
func (s *Set) FitBetween(key string, lo, hi int) string {
	label, _ := s.TryFitBetween(key, lo, hi)
	return label
}

// TryFitBetween is like FitBetween, and also reports whether the label tells key from all others.
func (s *Set) TryFitBetween(key string, lo, hi int) (label string, isDistinct bool) {
	for w := lo; w < hi; w++ {
		if label, isDistinct := s.TryFit(key, w); isDistinct {
			return label, true
		}
	}
	return s.TryFit(key, hi)
}

// IsLong reports whether a key is wider than MaxShort.
func IsLong(key string) bool { return !fits(key, MaxShort) }

// fits reports whether text has at most w cells. It reads only the start of a large text.
func fits(text string, w int) bool { return len(text) <= w || len(phrase.Head(text, w)) == len(text) }

// IsPath reports whether a key has parts, as accounts/7 and user:7 do.
func IsPath(key string) bool { return strings.ContainsAny(key, "/:") }

// cutOneEnd keeps the end of a path, and the start of any other key. That is not distinct if it divides
// a number, which would read as another.
func (s *Set) cutOneEnd(key string, w int) (label string, isDistinct bool) {
	kept, has := phrase.Head(key, w-1), strings.HasPrefix
	label = kept + ellipsis
	cut := len(kept)
	if IsPath(key) {
		kept, has = phrase.Tail(key, w-1), strings.HasSuffix
		label = ellipsis + kept
		cut = len(key) - len(kept)
	}
	if 0 < cut && cut < len(key) && strings.Trim(key[cut-1:cut+1], "0123456789") == "" {
		return label, false
	}
	looksAlike := func(other string) bool { return has(other, kept) && other != key }
	return label, !slices.ContainsFunc(s.sorted(), looksAlike)
}

// dependsOnFragment reports whether only the last one or two letters of a word tell the end of a path
// from another key. "…o/SKU-10001" is harder to read than "…tokyo…10001".
func (s *Set) dependsOnFragment(key, label string) bool {
	const maxFragmentWidth = 2
	kept := strings.TrimPrefix(label, ellipsis)
	separator := strings.IndexAny(kept, "/:")
	if separator <= 0 || !fits(kept[:separator], maxFragmentWidth) {
		return false
	}
	hasSameEnd := func(other string) bool { return strings.HasSuffix(other, kept[separator:]) && other != key }
	return slices.ContainsFunc(s.sorted(), hasSameEnd)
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
