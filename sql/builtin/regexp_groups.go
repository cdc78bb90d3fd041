package builtin

import (
	"math/big"
	"slices"
	"strings"
)

// PostgreSQL and package regexp both find the longest match, but can divide it differently among the groups.
// PostgreSQL gives each part of the pattern, from the left, the longest text that lets the rest match. Package
// regexp takes the first division that backtracking would try. So (Mr|Mrs)(.*) divides "Mrs" as "Mrs" and "" in
// PostgreSQL, and as "Mr" and "s" in Go.
//
// The two agree if each part is ordered: backtracking tries its longer matches first, or with non-greedy
// quantifiers its shorter ones. This file sorts alternatives to that end, and has sufficient conditions for it.

// unbounded is the maximum of a length or a count that has none.
const unbounded = 1 << 30

// part is a translated part of a pattern.
type part struct {
	text           string
	minLen, maxLen int // in characters
	// chars has the characters that a match can contain, and first and last those with which it can begin and end.
	// Each bit is an index into translation.alphabet.
	chars, first, last *big.Int

	isOrdered bool
	// isChain means that it is a sequence of single characters, each with any quantifier. A chain is ordered:
	// of two divisions of a text, the later of each pair of boundaries make a division too.
	isChain bool
	// isDelimited means that it begins or ends with a character that occurs nowhere else in a match.
	isDelimited bool

	hasGroups bool
	// hasOptionalGroups means that a match can leave out one of its groups.
	hasOptionalGroups bool
	// hasAmbiguousGroups means that its groups can differ from PostgreSQL's, even if its own span does not.
	hasAmbiguousGroups bool
}

func emptyPart(text string) part {
	none := new(big.Int)
	return part{text: text, chars: none, first: none, last: none, isOrdered: true, isChain: true}
}

func characterPart(text string, set *big.Int) part {
	return part{text: text, minLen: 1, maxLen: 1, chars: set, first: set, last: set, isOrdered: true, isChain: true}
}

func (p *part) hasFixedLen() bool { return p.minLen == p.maxLen && p.maxLen < unbounded }

func unionOf(a, b *big.Int) *big.Int { return new(big.Int).Or(a, b) }
func areDisjoint(a, b *big.Int) bool { return new(big.Int).And(a, b).Sign() == 0 }

// addGroupsOf makes the groups of inner groups of p.
func (p *part) addGroupsOf(inner part) {
	p.hasGroups = p.hasGroups || inner.hasGroups
	p.hasOptionalGroups = p.hasOptionalGroups || inner.hasOptionalGroups
	p.hasAmbiguousGroups = p.hasAmbiguousGroups || inner.hasAmbiguousGroups
}

func parenthesize(inner part, captures bool) part {
	opening := "(?:"
	if captures {
		opening = "("
	}
	inner.text = opening + inner.text + ")"
	inner.hasGroups = inner.hasGroups || captures
	return inner
}

// followedBy describes the sequence of p and next, except for its text and its groups.
func (p part) followedBy(next part) part {
	isChain := p.isChain && next.isChain
	// After a shorter match of p, next cannot reach beyond a longer one.
	isSeparate := areDisjoint(p.chars, next.first) || areDisjoint(p.last, next.chars)
	hasOneBoundary := p.hasFixedLen() || next.hasFixedLen() || isSeparate
	p.isOrdered = isChain || (p.isOrdered && next.isOrdered && hasOneBoundary)
	p.isChain = isChain
	if p.minLen == 0 {
		p.first = unionOf(p.first, next.first)
	}
	if next.minLen == 0 {
		p.last = unionOf(p.last, next.last)
	} else {
		p.last = next.last
	}
	p.chars = unionOf(p.chars, next.chars)
	p.minLen = addLengths(p.minLen, next.minLen)
	p.maxLen = addLengths(p.maxLen, next.maxLen)
	return p
}

func addLengths(a, b int) int   { return int(min(int64(a)+int64(b), unbounded)) }
func scaleLength(a, by int) int { return int(min(int64(a)*int64(by), unbounded)) }

func concatenate(pieces []part) part {
	if len(pieces) == 1 {
		return pieces[0]
	}
	var text strings.Builder
	whole := emptyPart("")
	// PostgreSQL treats adjacent pieces without groups as one part, which is run.
	run := emptyPart("")
	for i, piece := range pieces {
		text.WriteString(piece.text)
		whole = whole.followedBy(piece)
		whole.addGroupsOf(piece)
		if !piece.hasGroups {
			run = run.followedBy(piece)
			continue
		}
		// The end of the whole decides where a piece ends, if the rest has a fixed length.
		isVariable := func(p part) bool { return !p.hasFixedLen() }
		if !run.isOrdered || (!piece.isOrdered && slices.ContainsFunc(pieces[i+1:], isVariable)) {
			whole.hasAmbiguousGroups = true
		}
		run = emptyPart("")
	}
	whole.text = text.String()
	whole.isDelimited = len(pieces) > 1 &&
		(isDelimiter(pieces[0], pieces[1:]) || isDelimiter(pieces[len(pieces)-1], pieces[:len(pieces)-1]))
	return whole
}

// isDelimiter reports whether p is one character that none of the others can contain.
func isDelimiter(p part, others []part) bool {
	overlaps := func(other part) bool { return !areDisjoint(p.chars, other.chars) }
	return p.minLen == 1 && p.maxLen == 1 && !slices.ContainsFunc(others, overlaps)
}

func alternate(branches []part) part {
	if len(branches) == 1 {
		return branches[0]
	}
	whole := emptyPart("")
	whole.minLen = unbounded
	whole.isChain = false
	for _, branch := range branches {
		whole.addGroupsOf(branch)
	}
	whole.hasOptionalGroups = whole.hasGroups
	if !whole.hasGroups { // groups are numbered by their position
		slices.SortStableFunc(branches, func(a, b part) int { return b.minLen - a.minLen })
	}
	var texts []string
	for i, branch := range branches {
		isLongerRival := func(earlier part) bool {
			mayBothMatch := earlier.minLen == 0 || !areDisjoint(earlier.first, branch.first)
			return branch.maxLen > earlier.minLen && mayBothMatch
		}
		mayBeLonger := branch.maxLen > whole.minLen && slices.ContainsFunc(branches[:i], isLongerRival)
		whole.isOrdered = whole.isOrdered && branch.isOrdered && !mayBeLonger
		whole.minLen = min(whole.minLen, branch.minLen)
		whole.maxLen = max(whole.maxLen, branch.maxLen)
		whole.chars = unionOf(whole.chars, branch.chars)
		whole.first = unionOf(whole.first, branch.first)
		whole.last = unionOf(whole.last, branch.last)
		texts = append(texts, branch.text)
	}
	whole.text = strings.Join(texts, "|")
	return whole
}

// repeat describes from least to most repetitions of atom, except for their text.
func repeat(atom part, least, most int) part {
	if least == 1 && most == 1 {
		return atom
	}
	// Nothing but the text itself decides where a repetition ends.
	hasClearRepetitions := atom.minLen > 0 && (most <= 1 || atom.hasFixedLen() || atom.isDelimited)
	// Package regexp keeps a group of an earlier repetition if the last one leaves it out.
	mayKeepOldGroup := most > 1 && atom.hasOptionalGroups
	whole := atom
	whole.minLen = scaleLength(atom.minLen, least)
	whole.maxLen = scaleLength(atom.maxLen, most)
	whole.isChain = atom.isChain && atom.minLen == 1 && atom.maxLen == 1
	whole.isDelimited = false
	// Without a group, it does not matter that (?:\s*,?)? can match an empty string in two ways.
	whole.isOrdered = atom.isOrdered && (hasClearRepetitions || (most <= 1 && !atom.hasGroups))
	if atom.hasGroups {
		whole.hasOptionalGroups = atom.hasOptionalGroups || least == 0
		whole.hasAmbiguousGroups = atom.hasAmbiguousGroups || !hasClearRepetitions || mayKeepOldGroup
	}
	return whole
}
