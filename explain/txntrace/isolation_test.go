package txntrace

import (
	"slices"
	"testing"

	"conclave/engine"
	"conclave/engine/cycles"
)

// The cycle has an edge from T1, an anti-dependency under read committed, and one from T2, which ends later.
func TestWhichReadOfACycleWasUnchecked(t *testing.T) {
	tests := []struct {
		rule, cycle string
		kind        cycles.Kind
		level       engine.Level
		reader      uint64
	}{
		{"the later reader is blamed", "G2-item", cycles.RW, engine.CheckSnapshot, 2},
		{"a scan is a read", "G2", cycles.RWRange, engine.CheckRepeatableRead, 2},
		{"a write is no read", "G-single", cycles.WW, engine.CheckReadCommitted, 1},
		{"a serializable read was checked", "G2-item", cycles.RW, engine.CheckSerializable, 1},
		{"snapshot isolation forbids G-single", "G-single", cycles.RW, engine.CheckSnapshot, 1},
		{"read committed allows G-single", "G-single", cycles.RW, engine.CheckReadCommitted, 2},
	}
	for _, tt := range tests {
		txns := map[uint64]*engine.HistoryTxn{
			1: {Began: 2, Ended: 3, Level: engine.CheckReadCommitted},
			2: {Began: 1, Ended: 4, Level: tt.level},
		}
		cycle := engine.Anomaly{Name: tt.cycle}
		cycle.Edges = slices.Grow(cycle.Edges, 3)[:3] // the history lacks T3
		for i, kind := range []cycles.Kind{cycles.RW, tt.kind, cycles.RW} {
			cycle.Edges[i].From = uint64(i + 1)
			cycle.Edges[i].Kind = kind
		}
		for range 2 {
			if got := uncheckedRead(cycle, txns); got.Reader != tt.reader || got.Level != txns[tt.reader].Level {
				t.Errorf("%s: got T%d at level %v", tt.rule, got.Reader, got.Level)
			}
			slices.Reverse(cycle.Edges)
		}
	}
}
