package tui

import (
	"regexp"
	"slices"
	"strings"
)

// This file finds the rows that a log which overflows must take: those that would stay blank through
// a commit, and those of all but three old results.

const numOldResults = 3

// sagaRows is the height of a saga's picture: its title, and the boxes of its steps.
const sagaRows = 6

var (
	sagaTitle   = regexp.MustCompile(`(?m)^─ saga \w+`)
	startOfAKey = regexp.MustCompile(`(?m)^ ?[\w/]+=`)
)

// numRowsForLog counts the rows outside the log that it must take.
func (p *page) numRowsForLog() int {
	return p.numSpareRowsInTable() + p.numSpareRowsBelowTable()
}

// numSpareRowsInTable counts the blank rows of the table that a commit of three keys would not fill.
func (p *page) numSpareRowsInTable() (n int) {
	const maxWrites = 3
	for part, numInCommit := range map[string]int{"phase": 2, "versions": 2, "locks": 1} {
		height := 0
		for node := range p.textWidths {
			cells, text := p.at(place{node, part})
			height = len(cells)
			numFilled := height - countBlank(cells)
			if part == "versions" {
				// Each write adds an intent.
				numFilled += len(startOfAKey.FindAllString(text, maxWrites))
			}
			numInCommit = max(numInCommit, numFilled)
		}
		// One part may have lent its rows to another.
		if height > 0 {
			n += height - numInCommit
		}
	}
	return max(n, 0)
}

// numSpareRowsBelowTable counts the surplus old results, and the blank rows that neither the results
// nor the picture of a commit would fill. A commit's diagram fills a third of the screen, and two
// rows more with replicas on a tall screen.
func (p *page) numSpareRowsBelowTable() int {
	// The divider, the last result, the footer and the prompt.
	const otherTextRows = 4
	diagram, _ := p.at(inDiagram)
	otherPicture, _ := p.at(inOtherPicture)
	text, _ := p.at(inText)
	picture := slices.Concat(diagram, otherPicture)

	pictureRows := max(len(picture)-countBlank(picture), p.height/3)
	replicas, _ := p.at(place{"n1", "replicas"})
	switch {
	case p.isSaga:
		pictureRows = sagaRows
	case len(replicas) > 0 && p.height > 40:
		pictureRows = max(pictureRows, p.height/3+2)
	}
	textRows := max(len(text)-countBlank(text), otherTextRows+numOldResults)
	numBlank := max(len(picture)+len(text)-pictureRows-textRows, 0)
	return numBlank + max(countOldResults(text)-numOldResults, 0)
}

func countBlank(cells []*pageCell) (n int) {
	for _, c := range cells {
		if c.text == "" {
			n++
		}
	}
	return n
}

// countOldResults counts the results of earlier steps. The last result is never old.
func countOldResults(text []*pageCell) (n int) {
	hasNew := false
	for _, c := range text {
		hasNew = hasNew || strings.HasPrefix(c.text, "▸")
		if earlierResult.MatchString(c.text) && !unfinishedStatement.MatchString(c.text) {
			n++
		}
	}
	if !hasNew {
		return n - 1
	}
	return n
}
