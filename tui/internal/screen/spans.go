package screen

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/tui/internal/widget"
	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// span is text in one style, and spans is a line of them. The pictures that the REPL can also print
// come as cells.Span, whose tones are fewer than the inks; tonedSpans converts those.
type (
	span  = widget.Span
	spans []span
)

func (ss spans) width() int {
	w := 0
	for i := range ss {
		w += phrase.Width(ss[i].Text)
	}
	return w
}

// text returns the characters without their styles.
func (ss spans) text() string {
	var b strings.Builder
	for i := range ss {
		b.WriteString(ss[i].Text)
	}
	return b.String()
}

// draw draws the spans in w cells, truncated with a single ellipsis, and returns the column after
// them.
func (ss spans) draw(a canvas.Area, x, y, w int) int {
	end := x + w
	for i := range ss {
		if x >= end {
			break
		}
		text := ss[i].Text
		// PutIn adds no ellipsis to a span that fits exactly, so force one if more spans follow.
		if fillsRest := x+phrase.Width(text) == end; fillsRest && ss[i+1:].width() > 0 {
			text = phrase.Cut(text+"…", end-x)
		}
		x = a.PutIn(x, y, end-x, text, ss[i].Ink)
	}
	return x
}

// put is like draw, with all the cells up to the right edge of a.
func (ss spans) put(a canvas.Area, x, y int) int { return ss.draw(a, x, y, a.W-x) }

// in returns the text in one style.
func (ss spans) in(ink style.Ink) spans {
	ss = slices.Clone(ss)
	for i := range ss {
		ss[i].Ink = ink
	}
	return ss
}

// wrap breaks the text into at most limit lines of w cells, and indents all but the first. It keeps
// a short span whole. The last line holds all that is left, and may be too wide.
func (ss spans) wrap(w, indent, limit int) []spans {
	const short = 24 // cells; enough for a phrase such as "2 messages lost"
	// The lines share one array, in which the current line begins at start.
	const usualLines = 3
	all := make(spans, 0, len(ss)+usualLines)
	lines := make([]spans, 0, usualLines)
	start, x := 0, 0
	for _, s := range ss {
		width := phrase.Width(s.Text)
		for s.Text != "" && len(lines)+1 < limit {
			trailingSpaces := len(s.Text) - len(strings.TrimRight(s.Text, " "))
			if x+width-trailingSpaces <= w {
				break
			}
			// The head is the part of s that stays on this line.
			head := ""
			isLineEmpty := x <= indent
			canStayWhole := width <= min(short, w-indent)
			if isLineEmpty {
				head = cmp.Or(leadingWords(s.Text, w-x), partOfWord(s.Text, w-x))
			} else if !canStayWhole {
				head = leadingWords(s.Text, w-x)
			}
			if head != "" {
				all = append(all, span{head, s.Ink})
			} else if last := len(all) - 1; last >= start {
				// A space at its end could make the line too wide.
				all[last].Text = strings.TrimRight(all[last].Text, " ")
			}
			lines = append(lines, slices.Clip(all[start:]))
			start = len(all)
			all = append(all, span{strings.Repeat(" ", indent), s.Ink})
			x = indent
			s.Text = strings.TrimLeft(s.Text[len(head):], " ")
			width = phrase.Width(s.Text)
		}
		all = append(all, s)
		x += width
	}
	return append(lines, slices.Clip(all[start:]))
}

// breakInto is like wrap without a limit, for keys and values that must be read exactly. It breaks
// after a space, or else within a word that is wider than a line. Its cost is linear in the text.
func (ss spans) breakInto(w, indent int) (lines []spans) {
	var line spans
	x := 0
	for _, s := range ss {
		for text := s.Text; text != ""; {
			head := phrase.Head(text, w-x)
			if len(head) == len(text) {
				line = append(line, span{text, s.Ink})
				x += phrase.Width(text)
				break
			}
			wordStart := strings.LastIndexByte(text[:len(head)+1], ' ') + 1
			// The word begins a new line, unless even that would not hold it.
			ofNextLine := len(phrase.Head(text[wordStart:], w-indent))
			rest := text[wordStart+ofNextLine:]
			fitsNextLine := rest == "" || rest[0] == ' ' || strings.Contains(text[wordStart:][:ofNextLine], " ")
			if fitsNextLine && (wordStart > 0 || x > indent) {
				head = text[:wordStart]
			} else if head == "" && x <= indent {
				// Not even one character fits.
				head = text[:phrase.FirstLen(text)]
			}
			lines = append(lines, append(line, span{strings.TrimRight(head, " "), s.Ink}))
			line = spans{{strings.Repeat(" ", indent), s.Ink}}
			x = indent
			text = text[len(head):]
		}
	}
	return append(lines, line)
}

// leadingWords returns the whole words at the start of text that fit in w cells, or "".
func leadingWords(text string, w int) string {
	end := len(phrase.Head(text, w))
	// The search includes the byte after the last one that fits, because a space there ends a word
	// that fits.
	lastSpace := strings.LastIndexByte(text[:min(end+1, len(text))], ' ')
	// The ellipsis after a column of an SQL row stays with that column.
	if lastSpace > 0 && isEllipsisOfRow(text[:lastSpace], text[lastSpace+1:]) {
		lastSpace = strings.LastIndexByte(text[:lastSpace], ' ')
	}
	return text[:max(lastSpace, 0)]
}

// isEllipsisOfRow reports whether the text after a space is the last word of "a=1 …" or "a=1 …, ".
func isEllipsisOfRow(before, after string) bool {
	word, _, _ := strings.Cut(after, " ")
	return strings.TrimSuffix(word, ",") == "…" && !strings.HasSuffix(before, ",")
}

func (ss spans) hasWordWiderThan(w int) bool {
	for _, s := range ss {
		if len(s.Text) <= w {
			continue
		}
		for word := range strings.SplitSeq(s.Text, " ") {
			if phrase.Width(word) > w {
				return true
			}
		}
	}
	return false
}

// partOfWord returns the start of a text whose first word is wider than w cells.
func partOfWord(text string, w int) string {
	end := len(phrase.NonEmptyHead(text, w))
	// A long key breaks before its value.
	if equals := strings.IndexByte(text[:end], '='); equals > end/3 {
		return text[:equals+1]
	}
	// A name such as decision.sent.first, unlike a number such as 1.5, breaks at a dot, if half of
	// the line is filled.
	dot := strings.LastIndexByte(text[:end], '.')
	if dot > end/2 && unicode.IsLower(rune(text[dot-1])) {
		return text[:dot]
	}
	// A key that is longer than the line breaks between its parts.
	endsKey := strings.HasPrefix(text[end:], "=")
	if separator := strings.LastIndexAny(text[:end], "_/:"); separator > end/3 && !endsKey {
		return text[:separator+1]
	}
	// A number is broken only if it starts the line.
	return text[:cmp.Or(beforeNumber(text, end), end)]
}

const digits = "0123456789"

// beforeNumber returns the start of the number that a cut at byte end of text would break, or else
// end.
func beforeNumber(text string, end int) int {
	if end == len(text) || strings.IndexByte(digits, text[end]) < 0 {
		return end
	}
	return len(strings.TrimRight(text[:end], digits))
}

// cut shortens the text to w cells and marks the cut. It drops a number rather than leave a part of
// it, which would read as another number.
func (ss spans) cut(w int) spans {
	if ss.width() <= w {
		return ss
	}
	var line spans
	for _, s := range ss {
		head := phrase.Head(s.Text, max(w-ellipsisWidth-line.width(), 0))
		line = append(line, span{head[:beforeNumber(s.Text, len(head))], s.Ink})
		if head != s.Text {
			break
		}
	}
	return line.withEllipsis()
}

// head returns the first n bytes. Its last span is that of the next byte, and may be empty.
func (ss spans) head(n int) (head spans) {
	for _, s := range ss {
		if n < len(s.Text) {
			return append(head, span{s.Text[:n], s.Ink})
		}
		head = append(head, s)
		n -= len(s.Text)
	}
	return head
}

// withEllipsis marks the text as cut, unless it already ends in an ellipsis.
func (ss spans) withEllipsis() spans {
	for _, s := range slices.Backward(ss) {
		if text := strings.TrimRight(s.Text, " "); strings.HasSuffix(text, "…") {
			return ss
		} else if text != "" {
			break
		}
	}
	return append(ss, span{"…", style.Dim})
}

// cutAtWord shortens the text to w cells by whole words, and marks the cut.
func (ss spans) cutAtWord(w int) spans {
	if ss.width() <= w {
		return ss
	}
	line := make(spans, 0, len(ss)+1)
	free := w - ellipsisWidth
	for _, s := range ss {
		width := phrase.Width(s.Text)
		if width > free {
			head := phrase.Head(s.Text, free)
			// A comma or semicolon after the last word needs no cell, because the ellipsis replaces
			// it.
			rest := strings.TrimLeft(s.Text[len(head):], ",;")
			if cutsWord := rest != "" && rest[0] != ' '; cutsWord {
				head = leadingWords(s.Text, free)
			}
			line = append(line, span{head, s.Ink})
			break
		}
		line = append(line, s)
		free -= width
	}
	// The end of the line is trimmed across the spans that become empty.
	for i := len(line) - 1; i >= 0; i-- {
		if line[i].Text = strings.TrimRight(line[i].Text, " ,;"); line[i].Text != "" {
			break
		}
	}
	return line.withEllipsis()
}

// firstFit returns the first variant that fits in w cells, or else the last.
func firstFit(w int, variants ...spans) spans {
	for _, v := range variants[:len(variants)-1] {
		if v.width() <= w {
			return v
		}
	}
	return variants[len(variants)-1]
}

var inks = map[cells.Tone]style.Ink{
	cells.Dim: style.Dim, cells.Good: style.Good, cells.Doubt: style.Doubt, cells.Bad: style.Bad,
	cells.Heading: style.Strong, cells.Accent: style.Accent,
}

// inkOf returns the style for a tone. The plain tone has the zero ink, style.Text.
func inkOf(t cells.Tone) style.Ink { return inks[t] }

func tonedSpans(from []cells.Span) (line spans) {
	for _, s := range from {
		line = append(line, span{s.Text, inkOf(s.Tone)})
	}
	return line
}

// highlight returns the accent style for changed text, unless ink already conveys a status.
func highlight(ink style.Ink, changed bool) style.Ink {
	if changed && (ink == style.Text || ink == style.Dim) {
		return style.Accent
	}
	return ink
}

// moreLabel returns "… n more", followed by the noun if that fits in w cells.
func moreLabel(n int, noun string, w int) string {
	short := "… " + strconv.Itoa(n) + " more"
	return longestFit(w, short+" "+phrase.Form(n, noun), short)
}

// fitLabel returns the first label that fits in w cells with a space on each side, or else the
// last.
func fitLabel(w int, labels []string, ink style.Ink) spans {
	return spans{{padded(longestFit(w-labelPadding, labels...)), ink}}
}

// affix returns the labels with a prefix and a suffix.
func affix(prefix string, labels []string, suffix string) (affixed []string) {
	for _, label := range labels {
		affixed = append(affixed, prefix+label+suffix)
	}
	return affixed
}
