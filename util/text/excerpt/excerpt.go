// Package excerpt shortens a text so that it can be told from the others of a set. It keeps a run of
// whole words around the word that the fewest others have:
//
//	https://example.com/users/00041/settings/email      …users/00041/settings…
//	https://example.com/users/00042/settings/email      …users/00042/settings…
//
// Only if another text has that run too does it add the word in which that one differs. The engine
// uses this package, which therefore imports only the standard library. Package keyfit applies it
// to a terminal.
package excerpt

import (
	"slices"
	"unicode/utf8"
)

// Set holds texts that are shown together. It is not safe for concurrent use.
type Set struct {
	texts   []string
	measure func(string) int
	// holders has the texts that have each word. It is nil until a text has to be cut.
	holders map[string][]string
	// analyses caches analyze, because a screen tries each key at several widths.
	analyses map[string]analysis
}

// analysis is what Fit knows of a text at any width.
type analysis struct {
	label  *label
	anchor int     // the index of its rarest word
	rivals []rival // the other texts that have that word
}

// rival is a text that a label could be taken for.
type rival struct {
	text string
	// difference is the index of the label's first token that differs from the text.
	difference int
}

func (s *Set) analyze(text string) analysis {
	a, isKnown := s.analyses[text]
	if !isKnown {
		a.label = newLabel(text, s.measure)
		var holders []string
		a.anchor, holders = s.rarestWord(a.label)
		for _, other := range holders {
			if other != text {
				a.rivals = append(a.rivals, rival{other, a.label.tokenAt(commonPrefixLen(text, other))})
			}
		}
		s.analyses[text] = a
	}
	return a
}

// NewSet returns a set of distinct texts. measure returns the width of a text, and 1 for an ellipsis.
func NewSet(texts []string, measure func(string) int) *Set {
	return &Set{texts: texts, measure: measure, analyses: map[string]analysis{}}
}

// maxLen is the length in bytes of the longest text that is divided into words.
const maxLen = 4096

// Fit returns text in a width of at most w, which must be at least 2, and reports whether that tells
// it from all others. The text need not be in the set.
func (s *Set) Fit(text string, w int) (fitted string, isDistinct bool) {
	if len(text) > maxLen {
		return s.fitLarge(text, w)
	}
	if s.measure(text) <= w {
		return text, true
	}
	a := s.analyze(text)
	l, rivals := a.label, a.rivals
	required := []int{a.anchor}
	if !l.fill(required, w) {
		return s.cutToken(l, a.anchor, w), false
	}
	// Each further word moves the run, which may then match an earlier rival.
	for i := 0; i < len(rivals); i++ {
		difference := rivals[i].difference
		if l.isKept[difference] || !l.couldBe(rivals[i].text) {
			continue
		}
		fitted = l.String()
		required = append(required, difference)
		if !l.fill(required, w) {
			return fitted, false
		}
		i = -1
	}
	return l.String(), true
}

// rarestWord returns the index of the word that the fewest other texts have, and those texts. Among
// equals it takes the first that is long enough to be recognized.
func (s *Set) rarestWord(l *label) (index int, rivals []string) {
	const minLen = 3
	s.indexWords()
	rivals = s.texts
	isShort := true
	for i, t := range l.tokens {
		if !t.isWord {
			continue
		}
		holders := s.holders[l.token(i)]
		isAsRare := len(holders) == len(rivals)
		if len(holders) < len(rivals) || (isAsRare && isShort) {
			index, rivals = i, holders
			isShort = t.hi-t.lo < minLen
		}
	}
	return index, rivals
}

func (s *Set) indexWords() {
	if s.holders != nil {
		return
	}
	s.holders = make(map[string][]string, len(s.texts))
	var tokens []token
	for _, text := range s.texts {
		tokens = appendTokens(tokens[:0], text[:min(len(text), maxLen)])
		for _, t := range tokens {
			if !t.isWord {
				continue
			}
			word := text[t.lo:t.hi]
			holders := s.holders[word]
			if len(holders) == 0 || holders[len(holders)-1] != text {
				s.holders[word] = append(holders, text)
			}
		}
	}
}

// cutToken returns as much of a token as fits in w cells: its start if it is the first of several, and
// otherwise its end, where numbers differ.
func (s *Set) cutToken(l *label, i, w int) string {
	if start := l.token(i); i == 0 && len(l.tokens) > 1 {
		for s.measure(start) >= w {
			_, size := utf8.DecodeLastRuneInString(start)
			start = start[:len(start)-size]
		}
		return start + ellipsis
	}
	end := l.token(i)
	if i < len(l.tokens)-1 {
		end += ellipsis
	}
	for s.measure(end) >= w {
		_, size := utf8.DecodeRuneInString(end)
		end = end[size:]
	}
	return ellipsis + end
}

// fitLarge is Fit for a large value. It reads only the part around the first difference from the
// most similar text.
func (s *Set) fitLarge(text string, w int) (fitted string, isDistinct bool) {
	at := 0
	for _, other := range s.texts {
		if other != text {
			at = max(at, commonPrefixLen(text, other))
		}
	}
	const margin = maxLen / 4
	var parts []string
	for _, other := range s.texts {
		parts = append(parts, partOf(other, at-margin, at+margin))
	}
	return NewSet(slices.Compact(parts), s.measure).Fit(partOf(text, at-margin, at+margin), w)
}

// partOf returns the characters of a text from byte lo to byte hi, with an ellipsis for the others.
func partOf(text string, lo, hi int) string {
	toRuneStart := func(i int) int {
		i = min(max(i, 0), len(text))
		for back := 0; back < utf8.UTFMax && 0 < i && i < len(text) && !utf8.RuneStart(text[i]); back++ {
			i--
		}
		return i
	}
	lo, hi = toRuneStart(lo), toRuneStart(hi)
	part := text[lo:hi]
	if lo > 0 {
		part = ellipsis + part
	}
	if hi < len(text) {
		part += ellipsis
	}
	return part
}

func commonPrefixLen(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}
