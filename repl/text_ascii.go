package repl

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/ascii"
	"conclave/util/text/linear"
)

// withASCIISymbols returns r with ASCII characters in its pictures, and in those texts that have no stored value.
func withASCIISymbols(r *session.Result) *session.Result {
	replaced := *r
	pieces := slices.Clone(result.PiecesOf(r))
	for i, piece := range pieces {
		if piece.Kind == linear.KindPicture {
			pieces[i].Text = ascii.Replace(piece.Text)
		}
	}
	result.SetPieces(&replaced, pieces...)
	switch st := r.Stmt.(type) {
	case lang.Say:
		// PLAY reports an assignment of a value as a SAY.
		if !isOfPlay(r) {
			st.Text = ascii.Replace(ascii.ExpandComparisons(st.Text))
			replaced.Stmt = st
		}
	case lang.HelpOn, lang.Lesson, lang.Schedule:
		replaced.Text = ascii.Replace(r.Text)
	}
	return &replaced
}
