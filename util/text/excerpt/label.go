package excerpt

import (
	"slices"
	"strings"
)

const ellipsis = "…"

// label is the tokens of a text that are shown. An ellipsis stands for each gap.
type label struct {
	text   string
	tokens []token
	widths []int
	isKept []bool
	width  int
}

func newLabel(text string, measure func(string) int) *label {
	l := &label{text: text, tokens: appendTokens(make([]token, 0, len(text)/2), text)}
	l.widths = make([]int, len(l.tokens))
	l.isKept = make([]bool, len(l.tokens))
	for i := range l.tokens {
		l.widths[i] = measure(l.token(i))
	}
	return l
}

func (l *label) token(i int) string { return l.text[l.tokens[i].lo:l.tokens[i].hi] }

// tokenAt returns the index of the token that has the byte at an offset, or else that of the last.
func (l *label) tokenAt(offset int) int {
	i := slices.IndexFunc(l.tokens, func(t token) bool { return t.hi > offset })
	if i < 0 {
		return len(l.tokens) - 1
	}
	return i
}

// clear leaves only an ellipsis.
func (l *label) clear() {
	clear(l.isKept)
	l.width = 1
}

// tryKeep adds the tokens from first to last if the label then has at most w cells.
func (l *label) tryKeep(first, last, w int) bool {
	if first < 0 || last >= len(l.tokens) {
		return false
	}
	isGap := func(i int) bool { return 0 <= i && i < len(l.tokens) && !l.isKept[i] }
	width := l.width
	for i := first; i <= last; i++ {
		if !isGap(i) {
			continue
		}
		// Each gap that the tokens touch loses its ellipsis, unless a part of it is left.
		width += l.widths[i]
		if i == first || !isGap(i-1) {
			width--
		}
	}
	if isGap(first) && isGap(first-1) {
		width++
	}
	if isGap(last) && isGap(last+1) {
		width++
	}
	if width > w {
		return false
	}
	for i := first; i <= last; i++ {
		l.isKept[i] = true
	}
	l.width = width
	return true
}

// fill shows the required tokens, and then as many around the first of them as fit in w cells. It
// reports whether the required ones fit.
func (l *label) fill(required []int, w int) bool {
	l.clear()
	first, last := slices.Min(required), slices.Max(required)
	if !l.tryKeep(first, last, w) {
		for _, i := range required {
			if !l.tryKeep(i, i, w) {
				return false
			}
		}
		first, last = required[0], required[0]
	}
	// If the first word tells the text from the others, the rest is shared with the end. The texts
	// that the reader has seen elsewhere may differ from it there.
	if beginsText := last <= 1 && l.tryKeep(0, last, w); beginsText {
		for l.tryKeep(last+1, last+1, w/2) {
			last++
		}
		end := len(l.tokens) - 1
		for end > last && l.tryKeep(end, end, w) {
			end--
		}
	}
	l.tryKeep(first, len(l.tokens)-1, w)
	for canGrow := true; canGrow; {
		canGrow = false
		if l.tryKeep(first-1, first-1, w) {
			first--
			canGrow = true
		}
		if l.tryKeep(last+1, last+1, w) {
			last++
			canGrow = true
		}
	}
	return true
}

// runs returns the texts between the gaps. The first or the last is "" if a gap is at that end.
func (l *label) runs() (runs []string) {
	start := 0
	for i, t := range l.tokens {
		if l.isKept[i] {
			continue
		}
		if i == 0 || l.isKept[i-1] {
			runs = append(runs, l.text[start:t.lo])
		}
		start = t.hi
	}
	return append(runs, l.text[start:])
}

func (l *label) String() string { return strings.Join(l.runs(), ellipsis) }

// couldBe reports whether another text has all that the label shows.
func (l *label) couldBe(other string) bool {
	runs := l.runs()
	lacks := func(run string) bool { return !strings.Contains(other, run) }
	hasEnds := strings.HasPrefix(other, runs[0]) && strings.HasSuffix(other, runs[len(runs)-1])
	return hasEnds && !slices.ContainsFunc(runs, lacks)
}
