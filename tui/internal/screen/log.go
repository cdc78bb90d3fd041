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

// logColumns holds the column widths of a log.
type logColumns struct{ lsn, kind int }

func measureLog(records []scene.Record) (c logColumns) {
	for i := range records {
		c.lsn = max(c.lsn, len(strconv.FormatUint(records[i].LSN, 10)))
		c.kind = max(c.kind, phrase.Width(records[i].Type))
	}
	return c
}

// spans formats a record's LSN, sync symbol, type, transaction and detail.
func (c logColumns) spans(r *scene.Record) spans {
	symbol := "● "
	ink := highlight(style.Text, r.Changed)
	state := ""
	switch {
	case r.Type == view.RecordDamaged:
		symbol = "✗ "
		ink = style.Bad
	case r.Lost:
		symbol = "✗ "
		ink = style.Bad
		state = " lost"
	case !r.Synced:
		symbol = "○ "
		state = " not synced"
	case r.Unforced:
		symbol = "· "
	}
	const maxSpans = 5
	text := append(make(spans, 0, maxSpans),
		span{padLeft(strconv.FormatUint(r.LSN, 10), c.lsn) + " ", style.Dim},
		span{symbol + padRight(r.Type, min(c.kind, len(view.RecordCommitted))), ink},
	)
	if r.Txn > 0 {
		text = append(text, span{" " + cmp.Or(r.TxnName, phrase.Txn(r.Txn)), ink})
	}
	if r.Detail != "" {
		text = append(text, span{" " + r.Detail, style.Dim})
	}
	return append(text, span{state, style.Doubt})
}

// fit formats a record in w cells. Its first write matters more than the alignment, and than the mark
// for an omitted timestamp.
func (c logColumns) fit(r *scene.Record, w int) spans {
	upToName := scene.Record{LSN: r.LSN, Type: r.Type, Txn: r.Txn, TxnName: r.TxnName, Synced: true}
	if strings.Contains(r.TxnName, " ") && c.spans(&upToName).width() >= w {
		unnamed := *r // a part of "T1 of main" would be the name of another transaction
		unnamed.Txn = 0
		r = &unnamed
	}
	writes := view.Items(r.Writes)
	if text := c.spans(r); writes == nil || text.width() <= w {
		return text.cutAtWord(w)
	}
	full, brief := *r, *r
	if len(writes) < r.NumWrites { // one ellipsis stands for the other writes, and for the rest
		full.Detail = strings.Join(writes, ", ") + "…"
	}
	brief.Detail = writes[0]
	if r.NumWrites > 1 {
		brief.Detail += "…"
	}
	text := c.spans(&brief)
	if text.width() >= w && c.kind > phrase.Width(r.Type) {
		c.kind = 0
		text = c.spans(&brief)
	}
	omitsOnlyTimestamp := r.Type != view.RecordPrepared
	if text.width() == w && (r.NumWrites > 1 || omitsOnlyTimestamp) {
		return text
	}
	return c.spans(&full).cutAtWord(w)
}
