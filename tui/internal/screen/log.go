package screen

import (
	"cmp"
	"strconv"
	"strings"

	"conclave/engine/view"
	"conclave/internal/text/phrase"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// This file formats the records of a write-ahead log, for the cards and the overlay:
//
//	12 ○ PREPARED T4 bob=3 not on disk yet      LSN, symbol, type, transaction, detail, state
//
// A record is Synced once it is on the disk, and Unforced if its node does not wait for that. Its Detail begins with
// its Writes, which are the first of NumWrites, and ends with the keys that were read (PREPARED) or a timestamp.

// logColumns holds the widths of a log's LSNs and types. A narrow card uses the zero value, with which records
// have no LSN and are not aligned.
type logColumns struct{ lsn, kind int }

func measureLog(records []scene.Record) (c logColumns) {
	for i := range records {
		c.lsn = max(c.lsn, len(strconv.FormatUint(records[i].LSN, 10)))
		c.kind = max(c.kind, phrase.Width(records[i].Type))
	}
	return c
}

// An unforced record on the disk has unforcedSymbol where the word "unforced" may not fit.
const onDiskSymbol, unforcedSymbol = "●", "·"

// recordState returns the symbol that says whether a record is on the disk, and alternative wordings of its state,
// longest first. The last is always "", and a record that is forced and on the disk has no other.
func recordState(r *scene.Record) (symbol string, words []string) {
	switch {
	case r.Type == view.RecordDamaged:
		return "✗", []string{""}
	case r.Lost:
		return "✗", []string{" lost in the crash", " lost", ""}
	case !r.Synced:
		return "○", []string{" not on disk yet", " not on disk", " in memory", " in RAM", ""}
	case r.Unforced:
		return onDiskSymbol, []string{" unforced", ""}
	}
	return onDiskSymbol, []string{""}
}

// recordHead is the text of a record before its detail. lsn and txn include their spaces, and may be "".
type recordHead struct {
	lsn, symbol, kind, txn string
	kindWidth              int // kind is padded to this width
	ink                    style.Ink
}

func (c logColumns) head(r *scene.Record) recordHead {
	const maxKindWidth = len(view.RecordCommitted) // the few longer types must not widen the column
	h := recordHead{kind: r.Type, kindWidth: min(c.kind, maxKindWidth), ink: highlight(style.Text, r.Changed)}
	h.symbol, _ = recordState(r)
	if r.Type == view.RecordDamaged || r.Lost {
		h.ink = style.Bad
	}
	if c.lsn > 0 {
		h.lsn = padLeft(strconv.FormatUint(r.LSN, 10), c.lsn) + " "
	}
	if r.Txn > 0 {
		h.txn = " " + cmp.Or(r.TxnName, phrase.Txn(r.Txn))
	}
	return h
}

// with returns the head, followed by a detail unless that is "".
func (h recordHead) with(detail string) spans {
	text := spans{{h.lsn, style.Dim}, {h.symbol + " " + padRight(h.kind, h.kindWidth), h.ink}, {h.txn, h.ink}}
	if detail != "" {
		text = append(text, span{" " + detail, style.Dim})
	}
	return text
}

// spans formats a record in full.
func (c logColumns) spans(r *scene.Record) spans { return c.fit(r, unlimited) }

// fit formats a record in w cells. Its state matters more than its detail.
func (c logColumns) fit(r *scene.Record, w int) spans {
	head := c.head(r)
	// A node logs an outcome but does not apply it if an operator has forced the opposite one (a heuristic decision).
	// The Detail says so, but may be cut off, so at a limited width the warning comes first.
	if r.IsUnapplied && w != unlimited {
		head.kind = "ignored: " + r.Type
		return head.with("")
	}
	_, wordings := recordState(r)
	state := span{longestFit(w-head.with("").width(), wordings...), style.Doubt}
	if r.Synced {
		state.Ink = style.Dim
	}
	if state.Text == "" { // it needs no words, or none fit
		if r.Unforced && head.symbol == onDiskSymbol {
			head.symbol = unforcedSymbol
		}
		return head.fitDetail(r, w)
	}
	if whole := append(head.with(r.Detail), state); whole.width() <= w {
		return whole
	}
	return append(head.with(""), state)
}

// fitDetail returns the head and as much of r's detail as fits in w cells.
func (h recordHead) fitDetail(r *scene.Record, w int) spans {
	fitsWithEllipsis := func(detail string) bool { return h.with(detail).width()+ellipsisWidth <= w }
	if hasSeveralWords := strings.Contains(r.TxnName, " "); hasSeveralWords && !fitsWithEllipsis("") {
		h.txn = "" // "T1 of alice" must not be cut to "T1", which is another transaction
	}
	writes := view.Items(r.Writes)
	if text := h.with(r.Detail); writes == nil || text.width() <= w {
		return text.cutAtWord(w)
	}
	firstWrite := writes[0]
	hasEllipsis := r.NumWrites > 1
	if hasEllipsis {
		firstWrite += "…"
	}
	if !fitsWithEllipsis(firstWrite) { // the write matters more than the alignment
		h.kindWidth = 0
	}
	brief := h.with(firstWrite)
	// Omitted reads always need an ellipsis. An omitted timestamp matters less, and may go without one.
	endsInTimestamp := r.Type != view.RecordPrepared
	isNarrowCard := h.lsn == ""
	switch {
	case brief.width() == w && (hasEllipsis || endsInTimestamp): // adding an ellipsis would displace the write
		return brief
	case brief.width() < w && endsInTimestamp && isNarrowCard: // else nearly every row there would end in "…"
		return brief
	case len(writes) < r.NumWrites: // one ellipsis stands for the other writes, and for what follows them
		return h.with(strings.Join(writes, ", ") + "…").cutAtWord(w)
	}
	return h.with(r.Detail).cutAtWord(w)
}
