// Package walrows formats the writes of a log record for the JSON of WAL and of `conclave inspect`.
package walrows

import (
	"conclave/engine/view"
	"conclave/repl/lang"
)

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
