package resultlog

import "testing"

func TestLogKeepsTheLatestRows(t *testing.T) {
	var log, snapshot Log
	const total = 3*MaxRows + 7
	for i := 1; i <= total; i++ {
		log = log.Add(&Row{TxnID: uint64(i)}, i)
		if i == 10 {
			snapshot = log
		}
		if log.last.numKept > maxEntries {
			t.Fatalf("%d entries are kept after row %d", log.last.numKept, i)
		}
	}
	check := func(log Log, wantFirst, wantLast int) {
		t.Helper()
		rows, numDropped := log.Rows()
		if numDropped != wantFirst-1 || len(rows) != wantLast-numDropped {
			t.Fatalf("%d rows and %d dropped; want rows %d to %d", len(rows), numDropped, wantFirst, wantLast)
		}
		for i, r := range rows {
			if r.Number != wantFirst+i || r.TxnID != uint64(r.Number) {
				t.Fatalf("row %d is %+v", wantFirst+i, r)
			}
		}
	}
	check(log, total-MaxRows+1, total)
	check(snapshot, 1, 10)
	check(snapshot.Truncate(4), 1, 4)
	check(snapshot.Rebase(4).Truncate(4), 1, 10)
	check(snapshot.Rebase(4).Truncate(3), 1, 3)
	if rows, numDropped := log.Truncate(5).Rows(); rows != nil || numDropped == 0 {
		t.Errorf("%d rows and %d dropped after going back into the dropped rows", len(rows), numDropped)
	}
}
