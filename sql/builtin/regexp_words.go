package builtin

import (
	"slices"
	"unicode/utf8"
)

// The word edges of package regexp know only ASCII. So a pattern with \y or \Y searches a copy of its text, in
// which each other letter is replaced by an ASCII letter or digit that the text does not have.

// substitution maps characters to their replacements.
type substitution map[rune]rune

func (s substitution) of(r rune) rune {
	if replacement, isReplaced := s[r]; isReplaced {
		return replacement
	}
	return r
}

func (s substitution) inverse() substitution {
	inverse := substitution{}
	for from, to := range s {
		inverse[to] = from
	}
	return inverse
}

// asciiLettersFor returns the substitution for a text with an alphabet, or false if too few letters are unused.
func asciiLettersFor(alphabet []rune) (s substitution, ok bool) {
	var unused []rune
	for r := range rune(utf8.RuneSelf) {
		if _, isUsed := slices.BinarySearch(alphabet, r); isWordChar(r) && !isUsed {
			unused = append(unused, r)
		}
	}
	s = substitution{}
	for _, r := range alphabet {
		if r < utf8.RuneSelf || !isWordChar(r) {
			continue
		}
		if len(s) == len(unused) {
			return nil, false
		}
		s[r] = unused[len(s)]
	}
	return s, true
}

// apply returns the copy of a text, and for each offset in the copy that in the text.
func (s substitution) apply(text string) (copied string, offsets []int) {
	var b []byte
	for offset, r := range text {
		b = utf8.AppendRune(b, s.of(r))
		for len(offsets) < len(b) {
			offsets = append(offsets, offset)
		}
	}
	return string(b), append(offsets, len(text))
}
