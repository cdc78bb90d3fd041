package report

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"conclave/repl/diagram"
	"conclave/util/text/phrase"
)

// The limits of a fold.
const (
	maxPeriod     = 60 // rows
	minRepeats    = 2  // after the first time
	minFoldedRows = 4
)

// looksLike reports whether two rows show the same event. Debug output may differ in its numbers,
// since it often has a counter.
func (r *row) looksLike(other *row) bool {
	isSameKind := r.Kind == other.Kind && r.From == other.From && r.To == other.To
	if !isSameKind || r.print == "" {
		return isSameKind && slices.Equal(r.Labels, other.Labels)
	}
	return slices.Equal(strings.FieldsFunc(r.print, unicode.IsDigit), strings.FieldsFunc(other.print, unicode.IsDigit))
}

// longestRepetition returns the period and the number of repeats that cover the most rows from the first.
func longestRepetition(rows []*row) (period, repeats int) {
	for p := 1; p <= maxPeriod; p++ {
		same := 0
		for p+same < len(rows) && rows[same].looksLike(rows[p+same]) {
			same++
		}
		if n := same / p; n >= minRepeats && n*p > repeats*period {
			period, repeats = p, n
		}
	}
	return period, repeats
}

// fold replaces the repeats of a sequence of rows, such as a round of timeouts, by one row that counts them.
func fold(rows []*row) (folded []*row) {
	for len(rows) > 0 {
		period, repeats := longestRepetition(rows)
		if period*repeats < minFoldedRows {
			folded = append(folded, rows[0])
			rows = rows[1:]
			continue
		}
		subject := "the row above repeats"
		if period > 1 {
			subject = fmt.Sprintf("the %d rows above repeat", period)
		}
		label := fmt.Sprintf("%s %s more times", subject, phrase.Number(repeats))
		folded = append(folded, rows[:period]...)
		count := diagram.Item{Kind: diagram.Across, IsRepeatCount: true, Tone: diagram.Dim, Labels: []string{label}}
		folded = append(folded, &row{Item: count})
		rows = rows[period*(repeats+1):]
	}
	return folded
}
