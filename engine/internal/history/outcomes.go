package history

import (
	"conclave/engine/blobs"
	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
)

// outcomeTable holds the outcome reported to each client, by serial number. STATUS consults it
// first. It has a row for every transaction, so when a new page starts, the earlier pages are
// packed to about 4 bytes a row. A page is unpacked again when one of its rows is written.
type outcomeTable struct {
	packed   blobs.List // indexed by page number
	unpacked []*outcomePage
	first    base.TxnID // earlier rows have been dropped
	// skipped is the last transaction from before the cluster was recovered. Rows are numbered from
	// the next one, as row 1.
	skipped base.TxnID
}

// part is a range that a transaction writes, and one of the keys that it writes there.
type part struct {
	rangeID    base.RangeID
	key        string
	isReported bool // the client was told that this part has committed
	isRejected bool // this part has failed or was never sent, so it cannot commit
}

// pageRows is the number of rows in a page.
const pageRows = 256

type outcomePage struct {
	number int
	rows   []outcomeRow // the first page grows on demand, because most runs are short
}

func (page *outcomePage) row(i base.TxnID) *outcomeRow {
	for int(i) >= len(page.rows) {
		page.rows = append(page.rows, outcomeRow{})
	}
	return &page.rows[i]
}

type outcomeRow struct {
	start   base.TS
	commit  base.TS // 0 if nothing was written
	phases  int8
	outcome check.Outcome // Open if no outcome, or an unknown one, was reported
}

// row returns a transaction's row for writing. The pointer is valid until the next call. Writes to
// the row of a dropped transaction are discarded.
func (table *outcomeTable) row(id base.TxnID) *outcomeRow {
	if id < table.first || id <= table.skipped {
		return new(outcomeRow)
	}
	id -= table.skipped
	number := int(id / pageRows)
	for _, page := range table.unpacked {
		if page.number == number {
			return page.row(id % pageRows)
		}
	}
	if number >= table.packed.End() {
		table.packAll()
	}
	page := table.unpack(number)
	table.unpacked = append(table.unpacked, page)
	return page.row(id % pageRows)
}

// read returns a copy of a transaction's row.
func (table *outcomeTable) read(id base.TxnID) outcomeRow {
	if id < table.first || id <= table.skipped {
		return outcomeRow{}
	}
	id -= table.skipped
	number := int(id / pageRows)
	for _, page := range table.unpacked {
		if page.number == number {
			return *page.row(id % pageRows)
		}
	}
	return *table.unpack(number).row(id % pageRows)
}

// packAll packs all unpacked pages.
func (table *outcomeTable) packAll() {
	for _, page := range table.unpacked {
		if page.number == table.packed.End() {
			table.packed.Add(page.pack)
		} else {
			table.packed.Set(page.number, page.pack(nil))
		}
	}
	clear(table.unpacked)
	table.unpacked = table.unpacked[:0]
}

// pack appends the page's rows. Each is one byte with the phases and the outcome, then the start
// timestamp as a delta from the previous row's, then the commit timestamp as a delta from that.
func (page *outcomePage) pack(b []byte) []byte {
	prev := uint64(0)
	for i := range base.TxnID(pageRows) {
		row := page.row(i)
		b = appendDelta(append(b, byte(row.phases)<<4|byte(row.outcome)), uint64(row.start), prev)
		prev = uint64(row.start)
		b = appendDelta(b, uint64(row.commit), prev)
	}
	return b
}

// unpack returns a decoded copy of a page, or an empty page if it has never been packed.
func (table *outcomeTable) unpack(number int) *outcomePage {
	page := &outcomePage{number: number}
	if number > 0 {
		page.rows = make([]outcomeRow, pageRows)
	}
	if number >= table.packed.End() {
		return page
	}
	d := codec.NewDecoder(table.packed.At(number))
	prev := uint64(0)
	for i := range base.TxnID(pageRows) {
		row, head := page.row(i), d.Byte()
		prev = readDelta(d, prev)
		row.start, row.commit = base.TS(prev), base.TS(readDelta(d, prev))
		row.phases, row.outcome = int8(head>>4), check.Outcome(head&15)
	}
	return page
}

// dropBefore drops the rows of the transactions before first.
func (table *outcomeTable) dropBefore(first base.TxnID) {
	table.first = max(table.first, first)
	if oldest := int((table.first - table.skipped) / pageRows); oldest > table.packed.First() {
		table.packAll()
		table.packed.Drop(oldest)
	}
}

// size returns the number of rows up to transaction last, and their memory use.
func (table *outcomeTable) size(last base.TxnID) (rows, bytes int64) {
	bytes = table.packed.Bytes() + int64(len(table.unpacked))*pageRows*24 // an outcomeRow has 24 bytes
	return int64(last + 1 - max(table.first, table.skipped+1)), bytes
}
