package repl

import (
	"strings"

	"conclave/internal/sessionapi/celltext"
	"conclave/internal/text/linear"
	"conclave/repl/result"
	"conclave/repl/session"
)

// This file has the forms that Text uses in linear mode, which is for screen readers.

// linearMode says whether pictures and tables are printed as sentences.
type linearMode = linear.Mode

func (t *Text) isLinear() bool { return linear.IsOn(t.linearMode) }

// withoutPictures returns r with words in place of the pictures in its text.
func withoutPictures(r *session.Result) *session.Result {
	if linear.Of(r) == nil {
		return r
	}
	worded := *r
	worded.Text = linear.Apply(r.Text, linear.Of(r))
	return &worded
}

// appendRowsAsSentences appends a line for each row, in which each cell follows the name of its column:
// "node n1; key bob." Empty cells are omitted. The line is not wrapped, so a screen reader speaks it in one piece.
func appendRowsAsSentences(dst []byte, tab *result.Table) []byte {
	for _, row := range tab.Rows {
		var parts []string
		for c := range row {
			if text := celltext.Of(tab, row, c); text != "" {
				parts = append(parts, strings.TrimSpace(tab.Columns[c].Name+" "+text))
			}
		}
		dst = append(append(dst, strings.Join(parts, "; ")...), ".\n"...)
	}
	return dst
}

// appendPairsAsSentences is appendRowsAsSentences for the result of a SCAN.
func appendPairsAsSentences(dst []byte, pairs []result.Pair) []byte {
	for _, p := range pairs {
		dst = append(dst, "key "+quoteData(p.Key)+"; value "+quoteData(p.Value)+".\n"...)
	}
	return dst
}
