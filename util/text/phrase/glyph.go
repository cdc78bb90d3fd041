package phrase

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
	"github.com/mattn/go-runewidth"
)

// Glyph is a grapheme cluster and its width in terminal cells.
type Glyph struct {
	Text  string
	Width int
}

// replacement is shown for characters that terminals cannot display reliably.
const replacement = "\uFFFD"

// runeWidths measures single runes, like a terminal without grapheme cluster support. It does not
// depend on the locale.
var runeWidths = &runewidth.Condition{StrictEmojiNeutral: true}

// First splits a non-empty string into its first glyph and the rest.
func First(s string) (Glyph, string) {
	r, size := utf8.DecodeRuneInString(s)
	if startsNewCluster(s[size:]) {
		if isSimple(r) {
			return Glyph{s[:size], 1}, s[size:]
		}
		if r < 0x80 {
			return Glyph{replacement, 1}, s[size:]
		}
	}
	cluster, w := ansi.FirstGraphemeCluster(s, ansi.GraphemeWidth)
	return portableGlyph(cluster, w), s[len(cluster):]
}

// FirstLen returns the length in bytes of the first grapheme cluster of s, which may be empty.
func FirstLen(s string) int {
	if s == "" {
		return 0
	}
	_, rest := First(s)
	return len(s) - len(rest)
}

// LastLen is like FirstLen for the last cluster. It scans from the last space, because a cluster
// never continues into a space.
func LastLen(s string) (n int) {
	for s = s[max(strings.LastIndexByte(s, ' '), 0):]; s != ""; s = s[n:] {
		n = FirstLen(s)
	}
	return n
}

// startsNewCluster reports whether the start of s certainly cannot combine with the preceding rune.
func startsNewCluster(s string) bool {
	if s == "" || s[0] < 0x80 {
		return true
	}
	r, _ := utf8.DecodeRuneInString(s)
	return isSimple(r)
}

// isSimple reports whether r is known to take one cell and never combine: printable ASCII, box
// drawing and conclave's other symbols. These keep their cell even with RUNEWIDTH_EASTASIAN, which widens
// them for package ansi, because package ascii then replaces each by one character.
func isSimple(r rune) bool {
	if r < 0x7f {
		return r >= ' '
	}
	switch r {
	case '✗', '✓', '⋮', '…', '←', '→', '↑', '↓', '↺', '↻', '·', '•', '–', '×', '‖', '“', '”', '»', '§', '≤', '≥',
		'\u00a0':
		return true
	}
	return r >= 0x2500 && r < 0x25fd // box drawing, blocks, and shapes such as ● and ○
}

// portableGlyph returns cluster with a width in which every terminal can draw it. Some terminals
// measure a cluster as a whole (w), and others rune by rune, so it takes the larger of the two: दि
// gets two cells. What cannot be drawn by itself becomes the replacement character.
func portableGlyph(cluster string, w int) Glyph {
	first, _ := utf8.DecodeRuneInString(cluster)
	w = max(w, sumRuneWidths(cluster))
	isVisible := unicode.IsGraphic(first) && w > 0
	if !isVisible || !utf8.ValidString(cluster) || needsNeighbour(cluster) {
		return Glyph{replacement, 1}
	}
	return Glyph{cluster, w}
}

func sumRuneWidths(s string) (w int) {
	for _, r := range s {
		w += runeWidths.RuneWidth(r)
	}
	return w
}

// needsNeighbour reports whether cluster would merge with the text around it. A combining mark
// without its letter does, and so do a skin tone modifier and half of a flag.
func needsNeighbour(cluster string) bool {
	first, size := utf8.DecodeRuneInString(cluster)
	if size == len(cluster) && unicode.Is(unicode.Regional_Indicator, first) {
		return true
	}
	firstClusterIs := func(s string, size int) bool {
		first, _ := ansi.FirstGraphemeCluster(s, ansi.GraphemeWidth)
		return len(first) == size
	}
	return !firstClusterIs("a"+cluster, 1) || !firstClusterIs(cluster+"a", len(cluster))
}
