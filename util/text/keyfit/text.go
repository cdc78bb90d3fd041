package keyfit

import (
	"iter"
	"slices"
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file fits the long keys within a text, such as a statement or the label of an arrow.

// LongWords yields the long words and literals of a statement. Any of them may be a key.
func LongWords(statement string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word := range kvtext.Words(statement) {
			if IsLong(word) && !yield(word) {
				return
			}
		}
	}
}

// KeyAt returns the longest key of the set with which text begins, if that has more than minLen
// bytes, or else "".
func (s *Set) KeyAt(text string, minLen int) string {
	// Every prefix of text sorts before it. The last key before text is such a prefix, or else
	// agrees with text at least as far as any of them.
	for len(text) > minLen {
		keys := s.sorted()
		i, found := slices.BinarySearch(keys, text)
		if found {
			return text
		}
		if i == 0 {
			break
		}
		text = text[:commonPrefixLen(text, keys[i-1])]
	}
	return ""
}

// LongKeyAt is KeyAt for long keys.
func (s *Set) LongKeyAt(text string) string {
	if key := s.KeyAt(text, MaxShort); IsLong(key) {
		return key
	}
	return ""
}

// Replace replaces each long key of the set that begins a word of text by label(key).
func (s *Set) Replace(text string, label func(key string) string) string {
	var b strings.Builder
	copied := 0
	for i := 0; i < len(text)-MaxShort; i++ {
		if beginsWord := i == 0 || strings.IndexByte(` (['"`, text[i-1]) >= 0; !beginsWord {
			continue
		}
		if key := s.LongKeyAt(text[i:]); key != "" {
			b.WriteString(text[copied:i])
			b.WriteString(label(key))
			copied = i + len(key)
			i = copied - 1
		}
	}
	if copied == 0 {
		return text
	}
	return b.String() + text[copied:]
}

// FitEach fits each long key in text to w cells. A key may take up to MaxShort cells to stay distinct.
func (s *Set) FitEach(text string, w int) string {
	return s.Replace(text, func(key string) string { return s.FitBetween(key, w, max(w, MaxShort)) })
}

// FitText cuts the widest of the long keys in text, as far as text needs to fit in w cells. The
// result is wider than w if too little of a key would be left.
func (s *Set) FitText(text string, w int) string {
	if fits(text, w) {
		return text
	}
	var widths []int
	room := w - phrase.Width(s.Replace(text, func(key string) string {
		widths = append(widths, phrase.Width(key))
		return ""
	}))
	// A key that needs less than an equal share leaves the rest to the others.
	slices.Sort(widths)
	for len(widths) > 0 && widths[0] <= room/len(widths) {
		room -= widths[0]
		widths = widths[1:]
	}
	if len(widths) == 0 {
		return text
	}
	return s.FitEach(text, max(room/len(widths), minWidth))
}

// Wordings takes alternative labels, longest first. It replaces each label that has a long key by
// several, in which the keys are ever narrower, from Width on.
func (s *Set) Wordings(labels []string) (wordings []string, hasLongKey bool) {
	for _, label := range labels {
		narrowest := s.FitEach(label, minWidth)
		if narrowest != label {
			hasLongKey = true
			for _, w := range []int{Width, MaxShort, 2 * minWidth} {
				wordings = append(wordings, s.FitEach(label, w))
			}
		}
		wordings = append(wordings, narrowest)
	}
	if !hasLongKey {
		return labels, false
	}
	return slices.Compact(wordings), true
}
