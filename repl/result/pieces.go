package result

import (
	"slices"

	"conclave/util/text/linear"
)

// SetPieces makes pieces the text of r.
func SetPieces(r *Result, pieces ...linear.Piece) {
	r.Text = linear.Pieces(pieces).Text()
	r.Pieces = nil
	if slices.ContainsFunc(pieces, func(p linear.Piece) bool { return p.Kind != linear.KindText }) {
		r.Pieces = pieces
	}
}

// PiecesOf returns the text of r as pieces. A Text that was set without SetPieces is one piece.
func PiecesOf(r *Result) linear.Pieces {
	if r.Pieces.Text() != r.Text {
		return linear.Pieces{linear.Text(r.Text)}
	}
	return r.Pieces
}

// Surround adds text before and after the text of r.
func Surround(r *Result, before, after string) {
	SetPieces(r, slices.Concat(linear.Pieces{linear.Text(before)}, PiecesOf(r), linear.Pieces{linear.Text(after)})...)
}
