package result

import "conclave/engine/view"

// A table of WAL keeps the log records that its rows describe. Its column "detail" cuts keys, and
// scripts compare it. The printed table has whole keys instead, and JSON adds the writes.

// recordID is the first two cells of a row of WAL.
type recordID struct {
	node string
	lsn  uint64
}

// SetRecords gives a table of WAL the records that its rows describe.
func (t *Table) SetRecords(records []view.Record) {
	t.records = make(map[recordID]*view.Record, len(records))
	for i := range records {
		r := &records[i]
		// A damaged record has no LSN.
		if r.LSN != 0 {
			t.records[recordID{r.Node, r.LSN}] = r
		}
	}
}

// RecordOf returns the log record that a row of WAL describes, and nil for any other row.
func (t *Table) RecordOf(row []Cell) *view.Record {
	const nodeColumn, lsnColumn = 0, 1
	if t.records == nil || len(row) <= lsnColumn {
		return nil
	}
	return t.records[recordID{row[nodeColumn].S, uint64(row[lsnColumn].N)}]
}
