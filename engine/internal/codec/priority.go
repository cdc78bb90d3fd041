package codec

import (
	"errors"

	"conclave/engine/internal/base"
)

var errPriority = errors.New("codec: unknown priority")

// AppendPriority appends a transaction's priority as one byte.
func AppendPriority(b []byte, p base.Priority) []byte { return append(b, byte(p)) }

// Priority reads what AppendPriority wrote.
func Priority(d *Decoder) base.Priority {
	p := base.Priority(d.Byte())
	if !p.IsValid() {
		d.Fail(errPriority)
	}
	return p
}
