package watch

import (
	"github.com/aymanbagabas/go-udiff/lcs"

	"conclave/tui/internal/drive"
)

// Outline has an element for each statement of a script.
type Outline []drive.OutlineEntry

// StepAt returns the number of the step that contains a position. Step 0 is the start.
func (o Outline) StepAt(p drive.Position) int {
	if p.Stmt < 0 {
		return 0
	}
	return o[p.Stmt].Step
}

func (o Outline) end() drive.Position { return drive.Position{Stmt: len(o) - 1} }

// Bookmark is a position in one version of a script.
type Bookmark struct {
	Outline  Outline
	Position drive.Position
}

// IsAtEnd reports whether the script's last step has run.
func (b Bookmark) IsAtEnd() bool {
	return !b.Position.IsInside && b.Outline.StepAt(b.Position) == b.Outline.StepAt(b.Outline.end())
}

// Find returns the position in an edited script that corresponds to the bookmark, and the bookmark for
// the next edit. The end corresponds to the end, and any other position to the same statement.
//
// If the edit has removed that statement, or everything after it, the file may be half-written. The
// bookmark then stays in its old version, so that a later save can return to it. But if the screen is at the
// end of such a version (isShownAtEnd), and the removed statements do not come back, the author is writing a
// new ending, which the position follows.
func (b Bookmark) Find(edited Outline, isShownAtEnd bool) (target drive.Position, next Bookmark) {
	if b.IsAtEnd() {
		return edited.end(), Bookmark{edited, edited.end()}
	}
	target = b.Position
	match := matchStatement(b.Outline, edited, b.Position.Stmt)
	target.Stmt = match.index
	target.IsInside = target.IsInside && !match.isRemoved
	next = Bookmark{edited, target}
	switch {
	case isShownAtEnd && match.isRestChanged:
		return edited.end(), b
	case match.isRemoved || next.IsAtEnd():
		return target, b
	}
	return target, next
}

// match says what an edit has done to a statement.
type match struct {
	// index is that of the statement in the edited script or, if it is removed, of the statement before it.
	index     int
	isRemoved bool
	// isRestChanged means that the edit has changed or removed every later statement.
	isRestChanged bool
}

// matchStatement finds statement i of old in edited. i may be -1, the start.
func matchStatement(old, edited Outline, i int) match {
	m := match{index: i}
	symbols := symbolTable{}
	for _, hunk := range lcs.DiffRunes(symbols.encode(old), symbols.encode(edited)) {
		m.isRestChanged = hunk.Start <= i+1 && hunk.End == len(old)
		switch {
		case i < hunk.Start:
		case i >= hunk.End:
			m.index = hunk.ReplEnd + (i - hunk.End)
		case hunk.ReplStart == hunk.ReplEnd:
			m.index = hunk.ReplStart - 1
			m.isRemoved = true
		default:
			m.index = hunk.ReplStart + mostSimilar(edited[hunk.ReplStart:hunk.ReplEnd], old[i], i-hunk.Start)
		}
	}
	return m
}

// symbolTable numbers the distinct statements, for the diff. A statement's line counts too, because it
// distinguishes the many BEGINs and COMMITs of a script.
type symbolTable map[[3]string]rune

func (t symbolTable) encode(o Outline) []rune {
	symbols := make([]rune, len(o))
	for i, entry := range o {
		key := [3]string{entry.Session, entry.Text, entry.Line}
		if _, isKnown := t[key]; !isKnown {
			t[key] = rune(len(t))
		}
		symbols[i] = t[key]
	}
	return symbols
}

// mostSimilar returns the index of the candidate that shares the most with entry. Among equals, it prefers
// the index nearest to expected.
func mostSimilar(candidates Outline, entry drive.OutlineEntry, expected int) (best int) {
	distance := func(i int) int { return max(i-expected, expected-i) }
	bestScore := -1.0
	for i, c := range candidates {
		score := similarity(c.Session+": "+c.Text, entry.Session+": "+entry.Text)
		if score > bestScore || (score == bestScore && distance(i) < distance(best)) {
			best, bestScore = i, score
		}
	}
	return best
}

// similarity returns the fraction of the longer text that is a common prefix or suffix.
func similarity(a, b string) float64 {
	shorter := min(len(a), len(b))
	prefix, suffix := 0, 0
	for prefix < shorter && a[prefix] == b[prefix] {
		prefix++
	}
	for prefix+suffix < shorter && a[len(a)-1-suffix] == b[len(b)-1-suffix] {
		suffix++
	}
	return float64(prefix+suffix) / float64(max(len(a), len(b)))
}
