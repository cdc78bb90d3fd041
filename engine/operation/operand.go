package operation

import (
	"slices"
	"strconv"

	"conclave/engine/view"
)

// Operand names a field of view.Op that holds an argument of a write.
type Operand uint8

// The operands.
const (
	FieldValue Operand = iota // a string
	FieldBy                   // an integer
	FieldOld                  // the value that the key must have, or none
	FieldNew                  // a string, or none
)

// In returns the operand's value in op.
func (o Operand) In(op *view.Op) Value {
	switch o {
	case FieldBy:
		return Some(strconv.FormatInt(op.By, 10))
	case FieldOld:
		return optional(op.Old)
	case FieldNew:
		return optional(op.New)
	}
	return Some(op.Value)
}

// Has reports whether the operation has an operand.
func (d *Descriptor) Has(o Operand) bool { return slices.Contains(d.Operands, o) }

// EndsInValue reports whether the last operand is a string, as in PUT and CPUT.
func (d *Descriptor) EndsInValue() bool { return d.Has(FieldValue) || d.Has(FieldNew) }

// FormatOperands returns the operands of op as the trace has them: unquoted, and joined by spaces.
func FormatOperands(op *view.Op) (text string) {
	for i, o := range Of(op.Kind).Operands {
		if i == 0 {
			text = o.In(op).String()
		} else {
			text += " " + o.In(op).String()
		}
	}
	return text
}
