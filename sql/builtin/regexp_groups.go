package builtin

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"

	"conclave/sql/sqlerr"
)

// PostgreSQL gives each part of a pattern, from the left, the longest text that lets the rest match.
// Package regexp takes the first division that backtracking would try: (Mr|Mrs)(.*) gives "Mr" and "s".
// The two agree if each part is ordered, that is, if backtracking tries its longer matches first
// (with non-greedy quantifiers, its shorter ones). This file has sufficient conditions for that.

// checkOrder refuses a valid pattern whose span, or whose groups if they are used, could be wrong.
func (t *translation) checkOrder(usesGroups bool) *sqlerr.Error {
	if t.hasLazy && t.hasGreedy {
		// PostgreSQL then chooses the whole match by the first of them, and the groups by other rules.
		return unsupportedInRegexp("non-greedy quantifiers together with greedy ones or |").
			Advise(`Use one kind: write "[^"]*" for ".*?".`)
	}
	if !t.hasLazy && !usesGroups {
		return nil
	}
	// The parser would drop the parentheses of (?:...), by which PostgreSQL divides a match too.
	tree, err := syntax.Parse(strings.ReplaceAll(t.out.String(), "(?:", "(?P<plain>"), syntax.Perl)
	if err != nil {
		return unsupportedInRegexp("so many nested parentheses")
	}
	whole := t.describe(tree)
	if (t.hasLazy && whole.isUnordered) || (usesGroups && t.isAmbiguous) {
		return unsupportedInRegexp("alternatives or repeated groups that can divide a text in several ways").
			Advise(`Put the longer alternative first, as in (Mrs|Mr), and begin or end a repeated group ` +
				`with a character of its own, as in \w+(,\w+)*.`)
	}
	return nil
}

// unbounded is the maximum of a length or a count that has none.
const unbounded = 1 << 30

// part describes the matches of a part of a pattern. Its zero value describes the empty pattern.
type part struct {
	minLen, maxLen int64
	// These are the characters that can be anywhere in a match, first, last, and elsewhere than first
	// or last. A bit is an index into the alphabet; the characters from the 64th on share a bit.
	chars, first, last, afterFirst, beforeLast uint64
	// isComposite is false for a sequence of single characters, each with any quantifier. That is
	// ordered: of two divisions of a text, the later of each pair of boundaries make a division too.
	isComposite, isUnordered     bool
	hasGroups, hasOptionalGroups bool
}

func (p part) hasFixedLen() bool { return p.minLen == p.maxLen && p.maxLen < unbounded }

// hasOneBoundary reports whether a text can be divided between p and next in at most one way.
func (p part) hasOneBoundary(next part) bool {
	isSeparate := p.chars&next.first == 0 || p.last&next.chars == 0
	return isSeparate || p.hasFixedLen() || next.hasFixedLen()
}

// or describes the choice of p or else q.
func (p part) or(q part) part {
	mayBothMatch := p.minLen == 0 || p.first&q.first != 0
	return part{
		minLen: min(p.minLen, q.minLen), maxLen: max(p.maxLen, q.maxLen),
		chars: p.chars | q.chars, first: p.first | q.first, last: p.last | q.last,
		afterFirst: p.afterFirst | q.afterFirst, beforeLast: p.beforeLast | q.beforeLast,
		isComposite: true, isUnordered: p.isUnordered || q.isUnordered || (mayBothMatch && q.maxLen > p.minLen),
		hasGroups: p.hasGroups || q.hasGroups, hasOptionalGroups: p.hasGroups || q.hasGroups,
	}
}

// then describes the sequence of p and q.
func (p part) then(q part) part {
	both := p.or(q)
	both.minLen, both.maxLen = min(p.minLen+q.minLen, unbounded), min(p.maxLen+q.maxLen, unbounded)
	if p.minLen > 0 {
		both.first = p.first
	}
	if q.minLen > 0 {
		both.last = q.last
	}
	if p.maxLen > 0 && q.maxLen > 0 {
		both.afterFirst |= q.chars
		both.beforeLast |= p.chars
	}
	both.isComposite = p.isComposite || q.isComposite
	both.isUnordered = p.isUnordered || q.isUnordered || (both.isComposite && !p.hasOneBoundary(q))
	both.hasOptionalGroups = p.hasOptionalGroups || q.hasOptionalGroups
	return both
}

// describe describes a tree, and sets t.isAmbiguous if its groups could differ from PostgreSQL's.
func (t *translation) describe(re *syntax.Regexp) (p part) {
	switch re.Op {
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			p = p.then(t.describeSet(syntax.Inst{Rune: []rune{r}, Arg: uint32(re.Flags)}))
		}
	case syntax.OpCharClass:
		p = t.describeSet(syntax.Inst{Rune: re.Rune})
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		p = t.describeSet(syntax.Inst{Rune: []rune{0, unicode.MaxRune}})
	case syntax.OpCapture:
		p = t.describe(re.Sub[0])
		p.hasGroups = p.hasGroups || re.Name == ""
	case syntax.OpAlternate:
		p = t.describe(re.Sub[0])
		for _, sub := range re.Sub[1:] {
			p = p.or(t.describe(sub))
		}
	case syntax.OpConcat:
		var run, rest part // PostgreSQL treats a run of pieces without groups as one part
		for _, sub := range slices.Backward(re.Sub) {
			piece := t.describe(sub)
			if piece.hasGroups || run.hasGroups {
				run, rest = part{}, run.then(rest)
			}
			run = piece.then(run)
			t.isAmbiguous = t.isAmbiguous || (run.isUnordered && !run.hasOneBoundary(rest))
		}
		p = run.then(rest)
	case syntax.OpQuest:
		p = t.describeRepeat(re.Sub[0], 0, 1)
	case syntax.OpStar:
		p = t.describeRepeat(re.Sub[0], 0, -1)
	case syntax.OpPlus:
		p = t.describeRepeat(re.Sub[0], 1, -1)
	case syntax.OpRepeat:
		p = t.describeRepeat(re.Sub[0], int64(re.Min), int64(re.Max))
	}
	return p
}

func (t *translation) describeSet(set syntax.Inst) part {
	var chars uint64
	for i, r := range t.alphabet {
		if set.MatchRune(r) {
			chars |= 1 << min(i, 63)
		}
	}
	return part{minLen: 1, maxLen: 1, chars: chars, first: chars, last: chars}
}

// describeRepeat describes from least to most repetitions; most is -1 if there is no limit.
func (t *translation) describeRepeat(re *syntax.Regexp, least, most int64) part {
	atom := t.describe(re)
	if most < 0 {
		most = unbounded
	}
	isDelimited := atom.first&atom.afterFirst == 0 || atom.last&atom.beforeLast == 0
	hasOneDivision := atom.minLen > 0 && (most <= 1 || atom.hasFixedLen() || isDelimited)
	// Package regexp keeps a group of an earlier repetition if the last one leaves it out.
	mayKeepOldGroup := most > 1 && atom.hasOptionalGroups
	t.isAmbiguous = t.isAmbiguous || (atom.hasGroups && !hasOneDivision) || mayKeepOldGroup
	p := atom
	if most > 1 {
		p = atom.then(atom)
	}
	p.minLen, p.maxLen = min(atom.minLen*least, unbounded), min(atom.maxLen*most, unbounded)
	p.isComposite = atom.isComposite || atom.minLen != 1 || atom.maxLen != 1
	p.isUnordered = atom.isUnordered || (most > 1 && !hasOneDivision)
	p.hasOptionalGroups = atom.hasOptionalGroups || (atom.hasGroups && least == 0)
	return p
}
