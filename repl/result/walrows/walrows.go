// Package walrows attaches the content of log records to the table of WAL. The table's column
// "detail" cuts keys, and scripts compare it. The printed table has whole keys instead, and JSON
// adds the writes.
package walrows

import (
	"conclave/engine/view"
	"conclave/repl/lang"
)

// Attachment lets the table type that embeds it carry records. It has no exported field or method,
// so it adds nothing to the API of that type.
type Attachment struct{ records map[recordID]*view.Record }

type recordID struct {
	node string
	lsn  uint64
}

func (a *Attachment) attachment() *Attachment { return a }

// Table is a type that embeds an Attachment.
type Table interface{ attachment() *Attachment }

// Attach gives a table the records that its rows describe.
func Attach(t Table, records []view.Record) {
	byID := make(map[recordID]*view.Record, len(records))
	for i := range records {
		r := &records[i]
		// A damaged record has no LSN.
		if r.LSN != 0 {
			byID[recordID{r.Node, r.LSN}] = r
		}
	}
	t.attachment().records = byID
}

// HasRecords reports whether t is a table of WAL. Its first two columns are then node and lsn.
func HasRecords(t Table) bool { return t.attachment().records != nil }

// Find returns the record of a row, or nil.
func Find(t Table, node string, lsn uint64) *view.Record {
	return t.attachment().records[recordID{node, lsn}]
}

// AppendWrites appends the writes that a payload lists as a JSON array:
//
//	[{"key":"bob","value":"3"},{"key":"joe","deleted":true}]
func AppendWrites(dst []byte, p *view.Payload) []byte {
	dst = append(dst, '[')
	for i, w := range view.Items(p.Writes) {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = lang.AppendJSON(append(dst, `{"key":`...), w.Key, true)
		if w.Deleted {
			dst = append(dst, `,"deleted":true`...)
		} else {
			dst = lang.AppendJSON(append(dst, `,"value":`...), w.Value, true)
		}
		dst = append(dst, '}')
	}
	return append(dst, ']')
}

// NumOmitted returns the number of a record's writes that its payload does not list.
func NumOmitted(p *view.Payload) int { return p.NumWrites - len(view.Items(p.Writes)) }
