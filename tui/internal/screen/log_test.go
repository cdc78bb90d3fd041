package screen

import (
	"testing"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

func TestInkOfRecords(t *testing.T) {
	p := &painter{s: new(scene.Scene)}
	facts := &p.s.Step.Facts
	facts.IsCurrent = map[uint64]bool{2: true}
	for name, test := range map[string]struct {
		record scene.Record
		symbol string
		ink    style.Ink
	}{
		"ended":          {scene.Record{Txn: 1, Synced: true}, "●", style.Dim},
		"ended unsynced": {scene.Record{Txn: 1}, "○", style.Dim},
		"ended lost":     {scene.Record{Txn: 1, Lost: true}, "✗", style.Bad},
		"damaged":        {scene.Record{Txn: 1, Type: view.RecordDamaged}, "✗", style.Bad},
		"pending":        {scene.Record{Txn: 2, Synced: true}, "●", style.Text},
		"restart":        {scene.Record{Type: view.RecordStart, Synced: true}, "●", style.Text},
	} {
		head := p.headOf(&test.record, logColumns{})
		checkEqual(t, name+": symbol", head.symbol, test.symbol)
		checkEqual(t, name+": ink", head.ink, test.ink)
	}
}
