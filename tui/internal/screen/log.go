package screen

import (
	"cmp"
	"strconv"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file formats the records of a write-ahead log, for the cards and the overlay:
//
//	12 ○ PREPARED T4 bob=3 not on disk yet      LSN, symbol, type, transaction, detail, state
//
// A record is Synced once it is on the disk, and Unforced if its node does not wait for that. Its
// Detail begins with its Writes, which are the first of NumWrites, and ends with the keys that were
// read (PREPARED) or a timestamp.

// logColumns holds the widths of a log's LSNs and types. A narrow card uses the zero value, with
// which records have no LSN and are not aligned.
type logColumns struct{ lsn, kind int }

func measureLog(records []scene.Record) (c logColumns) {
	for i := range records {
		c.lsn = max(c.lsn, len(strconv.FormatUint(records[i].LSN, 10)))
		c.kind = max(c.kind, phrase.Width(records[i].Type))
	}
	return c
}

// The symbols of a record on the disk, on the cards and in the diagram.
const onDiskSymbol, unforcedSymbol = "●", "·"

// recordState returns the symbol that says whether a record is on the disk, and alternative
// wordings of its state, longest first. The last is always "", and a record that is forced and on
// the disk has no other.
func recordState(r *scene.Record) (symbol string, words []string) {
	switch {
	case r.Type == view.RecordDamaged:
		return "✗", []string{""}
	case r.Lost:
		return "✗", []string{" lost in the crash", " lost", ""}
	case !r.Synced:
		return "○", []string{" not on disk yet", " not on disk", " in memory", " in RAM", ""}
	case r.Unforced:
		return unforcedSymbol, []string{" unforced", ""}
	}
	return onDiskSymbol, []string{""}
}

// recordHead is the text of a record before its detail. lsn and txn include their spaces, and may
// be "".
type recordHead struct {
	lsn, symbol, kind, txn string
	kindWidth              int // kind is padded to this width
	ink                    style.Ink
	stateInk               style.Ink // of the words for the record's state
}

func (p *painter) headOf(r *scene.Record, c logColumns) recordHead {
	// The few longer types must not widen the column.
	const maxKindWidth = len(view.RecordCommitted)
	h := recordHead{
		kind:      r.Type,
		kindWidth: min(c.kind, maxKindWidth),
		ink:       highlight(style.Text, r.Changed && !p.reservesBold()),
		stateInk:  style.Dim,
	}
	h.symbol, _ = recordState(r)
	if !r.Synced {
		h.stateInk = style.Doubt
	}
	switch {
	case r.Type == view.RecordDamaged, r.Lost:
		h.ink = style.Bad
	case p.isDimmed(r), r.Type == scene.OverwrittenEntry:
		h.ink = style.Dim
		h.stateInk = style.Dim
	}
	if c.lsn > 0 {
		h.lsn = padLeft(strconv.FormatUint(r.LSN, 10), c.lsn) + " "
	}
	if r.Txn > 0 {
		h.txn = " " + cmp.Or(r.TxnName, phrase.Txn(r.Txn))
	}
	return h
}

// isDimmed reports whether a record is of an earlier transaction, which the screen is not about. A
// LOAD is about all its transactions.
func (p *painter) isDimmed(r *scene.Record) bool {
	return p.s.Load == nil && r.Txn != 0 && !p.s.Step.Facts.IsCurrent[r.Txn]
}

// isDeciding reports whether a record on a node's disk is the one that the diagram marks as the
// commit point.
func (p *painter) isDeciding(node string, r *scene.Record) bool {
	lsn, hasRecord := p.s.Step.Facts.DecidingLSN[node]
	isOnDisk := r.Synced && !r.Lost && r.Type != view.RecordDamaged
	return hasRecord && r.LSN == lsn && isOnDisk
}

// reservesBold reports whether the records that have changed go without their highlight. Without
// colour it is bold, like the record that decides, which would no longer stand out.
func (p *painter) reservesBold() bool {
	if len(p.s.Step.Facts.DecidingLSN) == 0 {
		return false
	}
	return p.st.Open(style.Accent) == p.st.Open(style.StrongGood)
}

// with returns the head, followed by data unless that is "".
func (h recordHead) with(data string) spans {
	kind := h.symbol + " " + padRight(h.kind, h.kindWidth)
	// A detail and a state usually follow.
	const usualSpans = 5
	text := make(spans, 0, usualSpans)
	text = append(text, span{h.lsn, style.Dim}, span{kind, h.ink}, span{h.txn, h.ink})
	if data != "" {
		text = append(text, span{" " + data, style.Dim})
	}
	return text
}

// inFull formats the whole record of which h is the head.
func (h recordHead) inFull(r *scene.Record) spans {
	_, wordings := recordState(r)
	return append(h.with(r.Detail), span{wordings[0], h.stateInk})
}
